"""The mempool view: a node's waiting transactions, projected blocks, fee estimates, and differences between nodes.

Select a node with ``[`` and ``]`` or in the table. While the run is playing, the charts are updated every second frame
and the lists less often.
"""

from typing import Any, Final

from textual import events, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.widgets import Input, Static

from app.base.entities import Entity
from app.base.formatting import format_price, name_node, read_price
from app.base.models import Bar
from app.run.index import get_index
from app.run.outlook import compute_outlook
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.panels import Pace, Panel, Panels
from app.terminal.shell.view import View
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.charts import Histogram, LineChart, StackedBands
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.mempool.fee_statistics import build_fee_history, build_histogram, build_ladder, describe_quote
from app.views.mempool.mempool import Mempool, build_fields, compute_interval_us, get_mempool
from app.views.mempool.next_blocks import (
    ProjectedBlock,
    build_block_bars,
    build_mined_bars,
    build_waiting_table,
    list_bands,
    project_blocks,
)
from app.views.mempool.nodes import build_nodes_table
from chain.errors import InvalidInput
from chain.units import NodeId

FRAMES_PER_LIST: Final = 6
"""Frames between updates of the lists, which are slower to compute."""
BOX_CELLS: Final = 17
"""Width of a block in the chart of blocks."""
EMPTY_BARS: Final = (Bar("next", (0.0,), "nothing is ready"),)


class MempoolView(Panels, View):
    """Waiting transactions, projected blocks and fees."""

    app: WalletProgram

    BINDINGS = get_bindings("mempool")
    BESIDE = (0, 5)
    BESIDE_FROM = 90
    FRAMES = 2  # between updates of the charts
    SCOPED_CSS = False  # the rules match size classes of the screen
    DEFAULT_CSS = """
    MempoolView { layout: vertical; }
    MempoolView Horizontal { height: 1fr; width: 1fr; }
    MempoolView #mempool-top { height: 11; }
    MempoolView #mempool-middle { height: 11; }
    MempoolView .panel.-side { width: 46; }
    .-wide MempoolView .panel.-side { width: 62; }
    .-wide MempoolView #mempool-top, .-wide MempoolView #mempool-middle { height: 13; }
    MempoolView #mempool-ladder Input { width: 1fr; height: 1; border: none; padding: 0 1; background: $panel; }
    MempoolView #mempool-ladder Static { height: 1; color: $foreground; padding: 0 1; }
    MempoolView #mempool-ladder VirtualTable { height: 1fr; }
    MempoolView.-folded .panel, MempoolView.-folded .panel.-side { width: 1fr; }
    MempoolView.-folded #mempool-top { layout: vertical; height: 9; }
    MempoolView.-folded.-fields #mempool-top { height: 1fr; }
    MempoolView.-folded StackedBands { height: 9; }
    """

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self._node = NodeId(0)
        self._list_pace = Pace(FRAMES_PER_LIST)
        self._mempool: Mempool | None = None
        self._blocks: tuple[ProjectedBlock, ...] = ()
        self._tip: int | None = None

    def compose(self) -> ComposeResult:
        """Lay out three rows: blocks, fees and lists."""
        with Horizontal(id="mempool-top", classes="panels"):
            yield StackedBands(classes="panel")
            yield FieldList(classes="panel -side")
        with Horizontal(id="mempool-middle", classes="panels"):
            yield Histogram(unit="tip", empty="Nothing waits", classes="panel")
            yield LineChart(x_label="block", y_label="", is_area=True, empty="No blocks yet", classes="panel")
            with Vertical(id="mempool-ladder", classes="panel -side"):
                yield PlainInput(placeholder="your tip per gas", type="number", max_length=10, compact=True)
                yield Static(id="mempool-answer", markup=False)
                yield VirtualTable((), id="mempool-tips")
        with Horizontal(id="mempool-bottom", classes="panels"):
            yield VirtualTable((), id="mempool-list", classes="panel")
            yield VirtualTable((), id="mempool-nodes", classes="panel -side")

    def _get_table(self, name: str) -> VirtualTable:
        return self.query_one(f"#mempool-{name}", VirtualTable)

    def on_resize(self, event: events.Resize) -> None:
        """Redraw after the layout, because the number of blocks that fit depends on the new size."""
        self.pace.reset()
        self.call_after_refresh(self.app.show)

    # Display ---------------------------------------------------------------------------------------------------------

    def show(self, session: Session) -> None:
        """Update the panels to the cursor."""
        world = session.simulation.world
        at_us = session.cursor_us
        self._node = NodeId(min(self._node, world.node_count - 1))
        if self.pace.is_due(session, self._node, self._tip):
            self._mempool = get_mempool(world, self._node, at_us)
            self._blocks = project_blocks(self._mempool)
            self._show_pictures(session, self._mempool)
        if self._list_pace.is_due(session, self._node, self._tip):
            assert self._mempool is not None
            holders = get_holders(self.app, world)
            self._get_table("list").show_table(build_waiting_table(world, holders, self._mempool, self._blocks))
            self._get_table("nodes").cursor = self._node
            self._get_table("nodes").show_table(build_nodes_table(world, self._node, at_us))
        was_folded = self.has_class("-folded")
        self.fold()
        self.set_class(self.query_one(FieldList).display, "-fields")
        if was_folded != self.has_class("-folded"):  # the blocks have another width now
            self.call_after_refresh(self.renew)

    def _show_pictures(self, session: Session, mempool: Mempool) -> None:
        """Update charts and fee estimates, skipping those that have not changed."""
        world = session.simulation.world
        index = get_index(world)
        bands = self.query_one(StackedBands)
        histogram = self.query_one(Histogram)
        chart = self.query_one(LineChart)
        bars = build_block_bars(self._blocks)
        counts = build_histogram(mempool)
        room = (bands.size.width + 1) // BOX_CELLS - max(1, len(bars))
        bars = (bars or EMPTY_BARS) + build_mined_bars(world, index, mempool.head, max(0, room))
        if bars != bands.bars:
            bands.bands = list_bands(mempool.ledger)
            bands.show(bars)
        if counts != histogram.bars:
            histogram.show(counts)
        line = build_fee_history(index, mempool)
        if (line,) != chart.series:
            chart.show((line,))
        self.query_one(FieldList).show(build_fields(world, index, mempool))
        tips = self._get_table("tips")
        outlook = compute_outlook(world, self._node, session.cursor_us)
        interval_us = compute_interval_us(world, index, mempool.head) if outlook.interval_us else 0
        ladder = build_ladder(mempool, interval_us, self._tip)
        if tips.model.items != ladder.items:
            tips.show_table(ladder)
        own = next((quote for quote in ladder.items if quote.tip == self._tip), None)
        self.query_one("#mempool-answer", Static).update(describe_quote(own, mempool.ledger))

    def get_panels(self) -> list[Panel]:
        """Return all panels except the chart of blocks, which is always visible."""
        name = name_node(self.app.world, self._node)
        waiting = self._get_table("list")
        nodes = self._get_table("nodes")
        title = f"Next blocks as {name} would build them · ✓ done"
        bands = self.query_one(StackedBands)
        if bands.border_title != title:  # setting it repaints the whole chart
            bands.border_title = title
        return [
            Panel(waiting, waiting.model.title),
            Panel(self.query_one(FieldList), f"At {name}"),
            Panel(self.query_one("#mempool-ladder"), "What a fee buys"),
            Panel(nodes, nodes.model.title),
            Panel(self.query_one(Histogram), "Tips"),
            Panel(self.query_one(LineChart), "Base fee"),
        ]

    def get_subject(self) -> Entity | None:
        """Return the node."""
        return Entity("node", self._node)

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_turn(self, step: int) -> None:
        """Switch to the next or previous node."""
        self._choose_node((self._node + step) % self.app.world.node_count)

    def _choose_node(self, node: int) -> None:
        if node != self._node:
            self._node = NodeId(node)
            self.app.show()

    @on(VirtualTable.RowChosen, "#mempool-nodes")
    def on_node_chosen(self, message: VirtualTable.RowChosen) -> None:
        """Switch to the selected node."""
        self._choose_node(message.row)

    @on(VirtualTable.RowOpened, "#mempool-tips")
    def on_tip_opened(self, message: VirtualTable.RowOpened) -> None:
        """Copy a quoted tip to the input."""
        message.prevent_default()
        price = format_price(message.table.model.items[message.row].tip, self.app.ledger)
        self.query_one(Input).value = price.replace(" ", "")

    @on(Input.Changed)
    def on_tip_changed(self, message: Input.Changed) -> None:
        """Update the estimate for the typed tip."""
        try:
            self._tip = read_price(message.value, self.app.ledger) if message.value.strip() else None
        except InvalidInput:
            self._tip = None
        self.app.show()
