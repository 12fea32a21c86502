"""Analytics: the verdict, the grades, the newest blocks, and the metrics with a chart."""

from functools import cached_property
from time import perf_counter
from typing import Final

from msgspec.structs import replace
from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal

from app.base import chart_export
from app.base.entities import Entity
from app.base.formatting import plural
from app.base.models import Choice, Explanation, Series
from app.base.text import wrap
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.dialogs import ChoiceDialog, TextDialog, build_save_dialog
from app.terminal.shell.next_slice import SLICE_S, NextSlice
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.view import View
from app.terminal.views.analytics.table_export import ask_to_save_table
from app.terminal.views.analytics.widgets import (
    NARROW_CELLS,
    BlockInclusion,
    GradeTiles,
    HistoryChart,
    InclusionStrip,
    MomentNote,
    VerdictPanel,
)
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.virtual_table import VirtualTable
from app.timeline.analysed_run import AnalysedRun, describe_moment, find_authors_us
from app.timeline.locations import Location
from app.views.analytics.history import GAP_INTERVALS
from app.views.analytics.readings import Readings
from app.views.analytics.tables import (
    GRADE_GROUP,
    Item,
    MetricGroup,
    build_choices,
    build_table,
    explain,
    find_shown,
    list_block_choices,
    list_points,
)
from app.views.analytics.verdict import Finding, NetworkVerdict, build_verdict
from chain.analytics.grades import WEIGHTS, read_weights
from chain.simulation.commands import CutLink, CutNode, DoubleSpend, StopNode, TurnByzantine
from chain.simulation.fault_base import Fault
from chain.simulation.simulation import Simulation
from chain.units import MINUTE

STRIP_BLOCKS: Final = 100
OVERVIEW_ROWS: Final = 24
"""Lower windows have no room for the table below the tiles and the strip."""
STACKED_TILES_ROWS: Final = 28
"""The rows below the verdict from which a narrow window has room for two rows of large tiles."""
REST_S: Final = 0.4
"""Pause between two readings of the present while the run is playing."""
PLAYING_SLICE_S: Final = 0.01
READING: Final = "Reading the chain …"
GROUP: Final = "group "
"""Before the name of a heading in a caption, since some grades have the same names."""
TROUBLES: Final = (Fault, TurnByzantine, DoubleSpend, StopNode, CutNode, CutLink)


class AnalyticsView(Panels, View):
    """The verdict on the network, its grades, the newest blocks, and the metrics behind them."""

    BINDINGS = get_bindings("analytics")
    BESIDE = (1, 1)
    BESIDE_FROM = 116
    SCOPED_CSS = False  # the rules match size classes of the screen
    DEFAULT_CSS = """
    AnalyticsView VerdictPanel { height: auto; max-height: 9; border: round $line; border-subtitle-color: $muted; }
    AnalyticsView VerdictPanel.-good { border: heavy $success; background: $success 12%; }
    AnalyticsView VerdictPanel.-warning { border: heavy $warning; background: $warning 12%; }
    AnalyticsView VerdictPanel.-bad { border: heavy $error; background: $error 12%; }
    .-short AnalyticsView VerdictPanel { max-height: 5; border-top: none !important; border-bottom: none !important; }
    .-short AnalyticsView.-detailed GradeTiles, .-short AnalyticsView.-detailed InclusionStrip { display: none; }
    AnalyticsView GradeTiles { height: 8; }
    .-short AnalyticsView GradeTiles { height: 6; }
    .-tall AnalyticsView.-phone VerdictPanel { max-height: 50%; }
    .-tall AnalyticsView.-phone.-roomy GradeTiles { height: 14; }
    AnalyticsView InclusionStrip {
        height: 4; border: round $line; border-title-color: $primary; border-subtitle-color: $muted;
    }
    AnalyticsView InclusionStrip:focus { border: round $primary; }
    .-short AnalyticsView InclusionStrip { height: 3; }
    AnalyticsView VirtualTable.panel { width: 80; }
    AnalyticsView.-folded VirtualTable.panel { width: 1fr; }
    """
    _table = getters.query_one(VirtualTable)
    _chart = getters.query_one(HistoryChart)
    _readings: OfRun[Readings]
    _newest: OfRun[Readings]
    """After a jump in time, these replace ``_readings`` as soon as they have values."""
    _shown: OfRun[object] = None
    _weights = WEIGHTS
    _unfolded: OfRun[frozenset[MetricGroup]] = frozenset()
    _rest_until_s: OfRun[float] = 0.0
    _node: OfRun[int | None] = None
    """The node whose diagnosis the user has asked for."""
    _wanted: OfRun[Location | None] = None
    """A caption's selection, until the run has been read."""

    @cached_property
    def _next_slice(self) -> NextSlice:
        return NextSlice(self.app, self)

    @cached_property
    def _run(self) -> OfRun[AnalysedRun]:
        return AnalysedRun()

    def compose(self) -> ComposeResult:
        yield VerdictPanel()
        yield GradeTiles()
        yield InclusionStrip()
        with Horizontal():
            yield VirtualTable((), classes="panel")
            yield HistoryChart(x_label="minute", empty=READING, classes="panel")
        yield MomentNote()

    def get_panels(self) -> list[Panel]:
        """Return the table and the chart, which are tabs on small screens."""
        return [Panel(self._table, "Metrics"), Panel(self._chart, "Chart")]

    def fold(self) -> None:
        """In a low window, an unfolded group or the chart takes the room of the tiles and the strip."""
        super().fold()
        is_crowded_out = self._table.has_focus and self.screen.size.height < OVERVIEW_ROWS
        self.set_class(bool(self._unfolded) or not self._table.display or is_crowded_out, "-detailed")
        self.set_class(self._is_narrow, "-phone")
        verdict_rows = self.query_one(VerdictPanel).outer_size.height
        self.set_class(self.size.height - verdict_rows >= STACKED_TILES_ROWS, "-roomy")

    @property
    def _is_narrow(self) -> bool:
        return self.screen.size.width < NARROW_CELLS

    def show(self, session: Session) -> None:
        """Continue the analysis for a fraction of the frame, and show new results."""
        simulation = self._run.advance(session, SLICE_S)
        if self._shown is None:
            self._readings = self._newest = Readings(simulation or session.simulation, read_weights(self._weights))
        if self._run.is_behind:
            self._next_slice.ask()
        if simulation is not None:
            self._read(simulation, may_lag=session.may_lag)
        readings = self._readings
        if self.is_new("narrow", self._is_narrow) or readings.samples is not self._shown:
            self._shown = readings.samples
            self._show_table()
            if readings.now:
                self._show_present()
        self.query_one(MomentNote).show(describe_moment(session, readings.at_us))
        if not readings.now:
            behind = self._newest.analysis.count_unread()
            if simulation is not None and behind > STRIP_BLOCKS:
                reading = Finding(f"Reading the chain: {behind} blocks to go …")
                self.query_one(VerdictPanel).show(NetworkVerdict(reading, "muted"))
        elif self._wanted is not None and readings.analysis.simulation is simulation:
            self._select_wanted(self._wanted)
        self.fold()

    def _read(self, simulation: Simulation, *, may_lag: bool) -> None:
        if self._newest.analysis.simulation is not simulation:
            self._newest = Readings(simulation, read_weights(self._weights))
        readings = self._newest
        is_hurried = not (may_lag and readings.now)
        if is_hurried or perf_counter() >= self._rest_until_s:
            if not readings.read(SLICE_S if is_hurried else PLAYING_SLICE_S):
                self._rest_until_s = perf_counter() + REST_S
            elif is_hurried:
                self._next_slice.ask()
        if readings.now:
            self._readings = readings

    def _show_present(self) -> None:
        readings = self._readings
        self.query_one(VerdictPanel).show(build_verdict(readings, self._node))
        self.query_one(GradeTiles).show(readings)
        view = readings.analysis.open_view()
        included, skipped = (view.inclusions[column][-STRIP_BLOCKS:].tolist() for column in ("included", "skipped"))
        records = view.reader.path[1:][-STRIP_BLOCKS:]
        rows = zip(records, included, skipped, strict=True)
        blocks = tuple(BlockInclusion(record, count, expected=count + left_out) for record, count, left_out in rows)
        silence = readings.now["time_since_block"]
        overdue = 0 if isinstance(silence, str) else max(0, int(silence) - GAP_INTERVALS)
        self.query_one(InclusionStrip).show(blocks, overdue)

    def _show_table(self) -> None:
        self._table.show_table(build_table(self._readings, self._unfolded, is_narrow=self._is_narrow))
        self.show_curve()
        self.fold()

    def _get_item(self) -> Item:
        model = self._table.model
        item: Item = model.items[self._table.cursor] if model.count else GRADE_GROUP
        return item

    def select(self, name: str) -> None:
        """Unfold the group of a grade or metric, and select its row."""
        readings = self._readings
        self._unfolded |= {
            GRADE_GROUP if name in readings.grades else MetricGroup(readings.analysis.metrics[name].group)
        }
        self._show_table()
        self._table.choose(self._table.model.items.index(name))

    def get_location(self) -> Location:
        """Name the selected metric, since its line depends on what is unfolded."""
        item = self._get_item()
        subject = f"{GROUP}{item.name}" if isinstance(item, MetricGroup) else item
        at_us = find_authors_us(self.app.run_shown)
        return replace(super().get_location(), subject=subject, row=None, viewer=self._node, analysed_us=at_us)

    def show_location(self, location: Location) -> None:
        """Select a caption's metric and node, as soon as there are values."""
        self._wanted = location
        super().show_location(location)

    def _select_wanted(self, location: Location) -> None:
        self._wanted = None
        self._node = location.viewer if location.viewer in range(self.app.world.node_count) else None
        self._show_present()
        if location.subject in (*self._readings.grades, *self._readings.analysis.metrics):
            self.select(location.subject)
        else:  # a caption without a subject has shown the chart of the grades
            heading = MetricGroup(location.subject.removeprefix(GROUP))
            items = self._table.model.items
            self._table.choose(items.index(heading if heading in items else GRADE_GROUP))

    def get_curve(self) -> Series:
        """Return the selected row's grade or metric by minute."""
        name = find_shown(self._readings, self._get_item())
        return Series(name, tuple((at_us / MINUTE, value) for at_us, value in list_points(self._readings, name)))

    @on(VirtualTable.RowChosen)
    def show_curve(self) -> None:
        curve = self.get_curve()
        history = self._readings.analysis.simulation.world.history
        troubles = (index for index, command in history.commands.items() if isinstance(command, TROUBLES))
        chart = self._chart
        chart.marks = tuple(history.records[index].time_us / MINUTE for index in troubles)
        chart.has_letters = curve.label in self._readings.grades
        chart.y_range = (0, 100) if chart.has_letters else None
        chart.empty = "No values yet" if self._readings.now else READING
        chart.show([Series(curve.label.replace("_", " "), curve.points)])

    @on(GradeTiles.GradeChosen)
    def on_grade_chosen(self, message: GradeTiles.GradeChosen) -> None:
        """Show a grade's chart, and what it consists of."""
        if message.name in self._readings.grades and (why := explain(self._readings, message.name)):
            self.select(message.name)
            self.app.show_why(why)

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the block that is selected in the strip, or else what the focused panel has selected."""
        strip = self.query_one(InclusionStrip)
        if self.screen.focused is strip and (selected := strip.selected):
            return Entity("block", selected.block.hash), None
        return super().get_chosen()

    def open_chosen(self) -> None:
        """Open a block or a finding's blocks, fold or unfold a group, show a metric's formula, or explain a grade."""
        panel = self.query_one(VerdictPanel)
        item = self._get_item()
        if isinstance(self.screen.focused, InclusionStrip):
            super().open_chosen()
        elif panel.has_focus:
            finding = panel.findings[min(panel.cursor, len(panel.findings) - 1)]
            if finding.blocks:
                lead = [Choice("", line) for line in wrap(finding.sentence, 66)]
                self._offer_blocks("Blocks", [*lead, *list_block_choices(finding.blocks)])
        elif isinstance(item, MetricGroup):
            self._unfolded ^= {item}
            self._show_table()
        elif item in self._readings.grades:
            super().open_chosen()
        else:
            choices = build_choices(self._readings.analysis, item, self._readings.read_signals(item))
            self._offer_blocks(item.replace("_", " "), choices)

    def _offer_blocks(self, title: str, choices: list[Choice]) -> None:
        self.app.push_screen(
            ChoiceDialog(title, choices),
            lambda digest: digest and self.app.open_entity(Entity("block", bytes.fromhex(digest))),
        )

    def action_next_node(self) -> None:
        """Show the diagnosis of the next node."""
        readings = self._readings
        if readings.now:
            self._node = (readings.diagnose(self._node).node + 1) % readings.analysis.simulation.world.node_count
            self._show_present()

    def action_portfolio(self) -> None:
        """Open the ratings of tokens, the frontier, and the holdings of the wallet's account."""
        from app.terminal.views.analytics.portfolio import PortfolioPage

        self.app.push_screen(PortfolioPage())

    @property
    def shows_own_result(self) -> bool:
        """Whether the grades have other weights than on a second screen."""
        return self._weights != WEIGHTS

    def action_weights(self) -> None:
        """Edit the weights of the grades for this session."""

        def use(text: str) -> None:
            self._readings = self._newest = Readings(self._newest.analysis.simulation, read_weights(text))
            self._weights = text

        lead = (
            "These weights set how much each metric counts towards the grades. Save this text to use it with "
            "chainroom analyse --weights."
        )
        self.app.push_screen(
            TextDialog(title="Weights", lead=lead, text=self._weights, button="Use", act=use), lambda _: self.app.show()
        )

    def action_export(self, kind: str) -> None:
        """Write the chart as a picture, or all values as a table with a row for every block."""
        if not self._readings.now:
            self.app.show_notice("The chain is still being read. Try again in a moment.")
            return
        if kind == "csv":
            ask_to_save_table(self.app, self._readings)
            return
        curve = self.get_curve()
        if not curve.points:
            self.app.show_notice("This metric has no values, so there is no chart to save.")
            return
        points = tuple(chart_export.DataPoint(*point) for point in curve.points)
        line = chart_export.DataSeries(curve.label, points, has_dots=False)
        text = chart_export.build_svg(curve.label, "minute", "", [line])
        lead = (
            f"The chart shows {plural(len(points), 'sampled moment')}. To export every block, save the table instead."
        )
        self.app.push_screen(build_save_dialog(f"{curve.label}.svg", text, lead=lead))
