"""The Lab: experiments with the run, and a comparison of its scenario under several protocols.

``c`` starts a comparison of the selected protocols, and ``x`` stops it. The runs are computed in a thread, in slices of
a few milliseconds, so that the interface stays responsive. They start from the beginning of the scenario with the same
seed and faults, and do not affect the run on screen.
"""

import asyncio
import time
from collections.abc import Sequence
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Final

import tomli
from textual import events, getters, on
from textual.actions import SkipAction
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.widgets import Button, Input, Static
from textual.worker import Worker

from app.base.background import run_beside
from app.base.commands import name_key
from app.base.crash_report import OUT_OF_MEMORY
from app.base.models import Cell, Column, Explanation, Table
from app.base.text import clean
from app.run.futures.switching import advance
from app.run.protocols.presentation import find_presentation, rank_protocols
from app.run.saves.starting import forget_chain
from app.run.session import Session
from app.terminal.shell.bindings import CommandButtons, get_bindings
from app.terminal.shell.dialogs import build_save_dialog
from app.terminal.shell.experiments import is_experimenting, stop_experiment
from app.terminal.shell.panels import Pace, Panel, Panels
from app.terminal.shell.view import View
from app.terminal.views.lab.notes import ResultNotes, ResultPanel
from app.terminal.widgets.charts import Histogram
from app.terminal.widgets.gallery import Exhibit, Gallery
from app.terminal.widgets.keys import bind
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.run_memory import LASTING, OfRun
from app.terminal.widgets.virtual_table import VirtualTable
from app.terminal.widgets.wheel import on_wheel, read_notch
from app.terminal.widgets.workers import start_worker
from app.views.lab import scoreboard as present
from app.views.lab.captions import describe_comparison
from app.views.lab.duration import choose_duration, compute_fault_duration
from app.views.lab.experiments import COMPARE, EXPERIMENTS, Experiment, find_result, summarize_scores
from chain.errors import ChainroomError, InvalidInput, InvalidScenario, describe_error
from chain.lab.compare import Comparison
from chain.lab.fault_plan import FaultStep, get_healed_number, plan_faults
from chain.scenario import Scenario
from chain.simulation.commands import CommandEntry
from chain.units import DAY, MINUTE, Span, TimeUs, parse_span

SLICE_S: Final = 0.012
"""Maximum duration of a slice, after which the interface gets its turn."""
PAUSE_S: Final = 0.004
SLICE_EVENTS: Final = 10
USUAL_US: Final = 30 * MINUTE
"""Proof of stake needs more than 20 minutes until its first blocks are final."""
FIRST_CHOICE: Final = tuple(name for name in rank_protocols() if find_presentation(name).is_compared)
HINT: Final = "enter: select · c: compare"


class LabView(Panels, View):
    """Choose protocols on the left. Results appear on the right."""

    BINDINGS = [
        *get_bindings("lab"),
        bind("escape", "leave_comparison", "lab.leave", "Go back to all experiments"),
    ]
    DEFAULT_CSS = """
    LabView Horizontal { height: 1fr; width: 1fr; }
    LabView.-comparing ExperimentMenu, LabView > Horizontal { display: none; }
    LabView.-comparing > Horizontal { display: block; }
    LabView #lab-failures { display: none; max-height: 30%; }
    LabView #lab-caption { display: none; max-height: 30%; }
    LabView.-comparing.-scored #lab-caption { display: block; }
    LabView.-comparing.-failed #lab-failures { display: block; }
    LabView #lab-failures Static { color: $text-warning; }
    LabView #lab-choice { width: 34; }
    LabView #lab-choice Static { height: auto; padding: 0 1; color: $foreground; }
    LabView #lab-choice Input { height: 1; border: none; padding: 0 1; background: $panel; }
    LabView #lab-choice VirtualTable { height: 10; }
    LabView #lab-board { width: 1fr; }
    LabView.-folded #lab-choice, LabView.-folded #lab-board { width: 1fr; }
    """

    _choice = getters.query_one("#lab-protocols", VirtualTable)
    _board = getters.query_one("#lab-board", VirtualTable)
    _chosen: Sequence[str] = FIRST_CHOICE
    _offered = str(Span(USUAL_US))
    """The duration that the Lab last entered in the field. Any other text there is the user's choice."""
    _comparison: OfRun[Comparison | None] = None
    _worker: OfRun[Worker[None] | None] = None
    _scores: OfRun[Sequence[present.Score]] = ()
    _caption: OfRun[str] = ""
    _first: OfRun[int] = 0

    def compose(self) -> ComposeResult:
        """Lay out the experiments and the initially hidden comparison."""
        yield ExperimentMenu()
        yield ResultNotes(id="lab-failures")
        with Horizontal():
            with Vertical(id="lab-choice", classes="panel"):
                yield VirtualTable((Column("protocol", 24, is_flexible=True),), id="lab-protocols", classes=LASTING)
                yield Static("duration of each run", markup=False)
                yield PlainInput(self._offered, placeholder="20m, 2h, 1d", max_length=12, compact=True)
                yield Static(id="lab-state", markup=False)
                yield CommandButtons("lab")
            yield VirtualTable((), id="lab-board", classes="panel")
        yield ResultNotes(id="lab-caption")

    def on_mount(self) -> None:
        """Show the protocols."""
        self._show_choice()
        self._show_state()

    def on_resize(self, event: events.Resize) -> None:
        """Redraw the board after the layout, because the number of columns depends on its size."""
        self.call_after_refresh(self._show_board)

    # Display ---------------------------------------------------------------------------------------------------------

    def show(self, session: Session) -> None:
        """Update the progress of a comparison and the experiments."""
        if self.is_new("run", None):
            self._offer_duration(_choose_duration(session))
            self._show_state()
            self._show_board()
        if self.is_new("width", self._board.size.width):  # folding the panels changes it after a resize
            self._show_board()
        if self._worker is not None:
            self._show_state()
        if not self.has_class("-comparing"):
            self.query_one(ExperimentMenu).show(session)

    def _offer_duration(self, span_us: int) -> None:
        """Enter a duration, unless the user has chosen one."""
        field = self.query_one(PlainInput)
        if field.value == self._offered:
            self._offered = str(Span(span_us))
            field.value = self._offered

    def _show_choice(self) -> None:
        table = Table(
            "", self._choice.columns, rank_protocols(), self._build_choice_row, explain=present.explain_protocol
        )
        self._choice.show_table(table)

    def _build_choice_row(self, name: str) -> list[Cell]:
        is_chosen = name in self._chosen
        return [Cell(f"{'✓' if is_chosen else '○'} {present.name_protocol(name)}", "accent" if is_chosen else "text")]

    def _show_state(self, problem: str = "") -> None:
        comparison = self._comparison
        state = self.query_one("#lab-state", Static)
        if problem:
            text = f"✗ {problem}"
        elif comparison is not None and self._worker is not None:
            percent = int(100 * comparison.get_progress())
            count = len(comparison.protocols)
            name = present.name_protocol(comparison.protocol)
            text = f"◔ {percent} %  {name}, {min(len(comparison.scores) + 1, count)} of {count}"
        elif self._scores:
            text = f"✓ {len(self._scores)} compared · press {name_key('thing.why')} to explain a row"
        else:
            text = HINT
        if state.content != text:
            state.update(clean(text, 160))
        self.query_one("#lab-compare", Button).disabled = self.is_comparing
        self.query_one("#lab-stop", Button).disabled = not self.is_comparing

    @property
    def is_comparing(self) -> bool:
        """Whether a comparison is running."""
        return self._worker is not None

    @property
    def shows_own_result(self) -> bool:
        """Whether it shows more than the Lab of a second screen, which has run no experiment and selects none."""
        menu = self.query_one(ExperimentMenu)
        is_measured = menu.has_class("-tried") and menu.chosen is not EXPERIMENTS[0]
        is_kept = find_result(self.app.run_shown, menu.chosen.title) is not None
        return self.has_class("-comparing") or is_measured or is_kept

    def _show_board(self) -> None:
        self._first = min(self._first, self._count_positions() - 1)
        board = present.build_board(self._scores, self._first, self._board.size.width, is_comparing=self.is_comparing)
        self._board.show_table(board)
        failures = present.describe_failed_runs(self._scores) + present.describe_noted_runs(self._scores)
        self.query_one("#lab-failures", ResultNotes).show("\n".join(failures))
        self.query_one("#lab-caption", ResultNotes).show(self._caption)
        self.set_class(bool(self._scores), "-scored")
        self.set_class(bool(failures), "-failed")
        self.fold()

    def _count_positions(self) -> int:
        """Return the number of scroll positions."""
        return max(1, len(self._scores) - present.count_fitting(self._board.size.width) + 1)

    def get_panels(self) -> list[Panel]:
        """Return the selection and the scoreboard."""
        board = f"Side by side · {self.app.run_shown.simulation.scenario.name}"
        shown = len(self._board.columns) - 1
        if len(self._scores) > shown:
            board += f" · [ ] {self._first + 1}–{self._first + shown} of {len(self._scores)}"
        return [Panel(self.query_one("#lab-choice"), "Compare"), Panel(self._board, board)]

    # Actions ---------------------------------------------------------------------------------------------------------

    @on(Gallery.ExhibitChosen)
    def on_experiment_chosen(self) -> None:
        """Show the selected experiment's latest result."""
        self.app.show()

    def get_why(self) -> Explanation | None:
        """Return what the selected experiment shows, or the explanation of a row of the comparison."""
        if self.has_class("-comparing"):
            return super().get_why()
        experiment = self.query_one(ExperimentMenu).chosen
        return Explanation(experiment.title, text=experiment.why)

    @on(Gallery.Opened)
    def on_experiment_opened(self, message: Gallery.Opened) -> None:
        """Start the selected experiment."""
        message.prevent_default()
        if page := self.query_one(ExperimentMenu).chosen.page:
            self.app.action_page(page)
        else:
            self._enter_comparison()

    def _enter_comparison(self) -> None:
        if not self.has_class("-comparing"):
            self.add_class("-comparing")
            self._choice.focus()
            self.call_after_refresh(self._show_board)

    def action_leave_comparison(self) -> None:
        """Return to the experiments. A running comparison continues."""
        if not self.has_class("-comparing"):
            raise SkipAction
        self.remove_class("-comparing")
        self.query_one("#lab-experiments").focus()
        self.app.show()

    def on_hide(self) -> None:
        """Show the experiments when the Lab is opened again."""
        self.remove_class("-comparing")

    @on(VirtualTable.RowOpened, "#lab-protocols")
    def on_protocol_opened(self, message: VirtualTable.RowOpened) -> None:
        """Select or deselect a protocol."""
        message.prevent_default()
        name = rank_protocols()[message.row]
        self._chosen = [protocol for protocol in rank_protocols() if (protocol in self._chosen) != (protocol == name)]
        self._show_choice()

    @on(Input.Submitted)
    def on_span_submitted(self) -> None:
        """Start the comparison on Enter."""
        self.action_compare()

    def action_compare(self) -> None:
        """Start a comparison of the selected protocols."""
        self._enter_comparison()
        session = self.app.run_shown
        if self._worker is not None:
            return
        try:
            field = self.query_one(PlainInput)
            if field.excess:
                raise ChainroomError(field.excess)
            until_us = None if field.value == self._offered else read_span(field.value)
            scenario = session.simulation.scenario
            if not isinstance(scenario, Scenario):
                sentence = "This only works in a run that was started from a scenario."
                raise InvalidScenario("run", "this one", "a run created from a scenario", sentence=sentence)
            if not self._chosen:
                sentence = "Press enter to select at least one protocol."
                raise InvalidInput("protocols", "none", "one or more: select them with enter", sentence=sentence)
        except ChainroomError as error:
            self._show_state(describe_error(error))
            return
        chosen = tuple(self._chosen)
        seed = session.simulation.seed
        self._worker = start_worker(
            self, partial(self._compare, forget_chain(scenario, seed), chosen, seed, until_us), exclusive=True
        )
        self._show_state()
        self._show_board()

    async def _compare(self, scenario: Scenario, chosen: tuple[str, ...], seed: int, until_us: TimeUs | None) -> None:
        """Run slice by slice in a thread, and show each result as soon as it is available.

        Without ``until_us``, the runs last long enough for the scenario's events and the user's faults.
        """
        problem = ""
        session = self.app.run_shown
        try:
            session.settle()
            entries = session.simulation.list_commands()
            faults = await _plan_faults(session, entries)
            planned_us = until_us or _choose_duration(session)
            comparison = await run_beside(Comparison, scenario, chosen, seed, planned_us, faults=faults)
            if until_us is None:
                comparison.until_us = max(planned_us, compute_fault_duration(comparison))
                self._offer_duration(comparison.until_us)
            self._comparison = comparison
            self._scores = []
            self._show_board()
            while not await run_beside(run_slice, comparison):
                if len(comparison.scores) > len(self._scores):
                    self._take_scores(session, comparison, entries)
                await asyncio.sleep(PAUSE_S)
            self._take_scores(session, comparison, entries)
        except ChainroomError as error:
            problem = describe_error(error)
        except MemoryError:
            problem = OUT_OF_MEMORY
        finally:
            self._worker = None
        self._show_state(problem)
        self._show_board()
        if not problem and self.has_class("-folded") and not self.active:
            self.action_panel()
        if not problem and self._choice.has_focus:
            self._board.focus()  # where ? explains a row

    def _take_scores(self, session: Session, comparison: Comparison, entries: Sequence[CommandEntry]) -> None:
        self._scores = list(comparison.shown_scores)
        self._caption = describe_comparison(session.simulation.world, comparison, entries)
        session.results[COMPARE] = summarize_scores(self._scores, self._caption)
        self._show_board()

    def action_stop(self) -> None:
        """Stop what is running, but keep its finished results."""
        if is_experimenting(self.app):
            stop_experiment(self.app)
            self.app.show_notice("The experiment was stopped.")
        if self._worker is not None:
            self._enter_comparison()
            self._worker.cancel()
            self._worker = None
            self._show_state(f"stopped; press {name_key('lab.compare')} to start again")
            self._show_board()

    def action_export(self) -> None:
        """Write the results to a file."""
        if self._scores:
            lead = "The file contains the figures, but not the caption describing the scenario and its faults."
            self.app.push_screen(build_save_dialog("comparison.csv", present.build_scores_csv(self._scores), lead=lead))
        elif self.is_comparing:
            self.app.show_notice("There is nothing to save until the first protocol has finished.")
        else:
            self.app.show_notice(f"There is nothing to save yet. Press {name_key('lab.compare')} to compare protocols.")

    def action_turn(self, step: int) -> None:
        """Scroll through the protocols in a small window."""
        if self._scores:
            self._first = (self._first + step) % self._count_positions()
            self._show_board()

    @on_wheel
    def _scroll_protocols(self, event: events.MouseEvent) -> None:
        """Take the notches that the board has no more rows for, and those that go sideways."""
        first = self._first + read_notch(event).direction
        if self._board.region.contains_point(event.screen_offset) and 0 <= first < self._count_positions():
            self._first = first
            self._show_board()

    def action_panel(self) -> None:
        """Switch to the other panel in a small window."""
        if self.has_class("-comparing"):
            super().action_panel()
        self.call_after_refresh(self._show_board)  # the number of columns depends on the new size


def _choose_duration(session: Session) -> TimeUs:
    scenario = session.simulation.scenario
    return choose_duration(scenario, USUAL_US) if isinstance(scenario, Scenario) else TimeUs(USUAL_US)


async def _plan_faults(session: Session, entries: Sequence[CommandEntry]) -> list[FaultStep]:
    """Return the faults of the whole run. If a replay heals one that it hasn't reached yet, a copy runs ahead."""
    run = session.simulation
    unknown_us = [entry.time_us for entry in entries if get_healed_number(entry.command) > len(run.world.faults)]
    if unknown_us:
        run = run.copy()
        for _ in advance(run, unknown_us[-1]):
            await asyncio.sleep(0)
    return plan_faults(run.world, entries)


def run_slice(comparison: Comparison) -> bool:
    """Run for a few milliseconds. Return whether the comparison is finished."""
    deadline = time.perf_counter() + SLICE_S
    while time.perf_counter() < deadline:
        if comparison.advance(SLICE_EVENTS):
            return True
    return False


def read_span(text: str) -> TimeUs:
    """Parse the duration. Raises InvalidInput."""
    span_us = parse_span(text.strip())
    if not 0 < span_us <= DAY:
        sentence = "The duration must be more than 0 and at most 1d, such as 20m or 2h."
        raise InvalidInput("duration", text, "a span up to 1d, such as 20m or 2h", sentence=sentence)
    return TimeUs(span_us)


# The experiments ---------------------------------------------------------------------------------------------------


FRAMES_PER_MEASUREMENT: Final = 10


@cache
def read_sketches() -> tuple[Exhibit, ...]:
    """Return a diagram of each experiment."""
    sketches = tomli.loads(Path(__file__).with_name("sketches.toml").read_text(encoding="utf-8"))
    pairs = ((experiment, sketches[experiment.title]) for experiment in EXPERIMENTS)
    return tuple(
        Exhibit(experiment.title, sketch["picture"], sketch["question"], experiment.key) for experiment, sketch in pairs
    )


class ExperimentMenu(Vertical):
    """A card for each experiment. Below them is the selected one's latest result, if it has one."""

    SCOPED_CSS = False  # a rule matches classes of the screen
    DEFAULT_CSS = """
    ExperimentMenu Histogram, ExperimentMenu Gallery { height: 1fr; }
    ExperimentMenu.-tried Gallery { height: 16; }
    .-short ExperimentMenu.-tried Gallery { height: 8; }
    .-short.-captioned ExperimentMenu.-tried Gallery { height: 6; }
    ExperimentMenu #lab-result { display: none; }
    ExperimentMenu.-tried #lab-result { display: block; }
    """

    _known: OfRun[frozenset[str]] = frozenset()

    @cached_property
    def _pace(self) -> OfRun[Pace]:
        return Pace(FRAMES_PER_MEASUREMENT)

    def compose(self) -> ComposeResult:
        yield Gallery(read_sketches(), id="lab-experiments")
        with ResultPanel(id="lab-result", classes="panel"):
            yield ResultNotes()
            yield Histogram(empty="")

    @property
    def chosen(self) -> Experiment:
        """The selected experiment."""
        return EXPERIMENTS[self.query_one(Gallery).cursor]

    def show(self, session: Session) -> None:
        """Show the latest result of the selected experiment. One started by its key is selected."""
        if started := session.results.keys() - self._known:
            self._known |= started
            self.query_one(Gallery).cursor = next(
                n for n, experiment in enumerate(EXPERIMENTS) if experiment.title in started
            )
        chosen = self.chosen
        kept = find_result(session, chosen.title)
        if not self._pace.is_due(session, chosen, kept):
            return
        result = kept or chosen.measure(session.simulation.world, session.cursor_us)
        self.set_class(result is not None, "-tried")
        if result is None:
            return
        text, bars, unit = result
        self.query_one("#lab-result").border_title = f"Last result · {unit or chosen.unit}" if bars else "Last result"
        headline = str(self.screen.query_one("#caption", Static).content)
        lines = (line for line in text.splitlines() if not (bars and line in headline))  # the bars need the room
        self.query_one(ResultNotes).show("\n".join(lines))
        self.query_one(Histogram).show(bars)
