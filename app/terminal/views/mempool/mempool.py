"""The mempool view: the bids for a node's next block, and its tables and charts, as tabs or beside them.

Select a node with ``[`` and ``]`` or in the table. While the run is playing, the visible panels are updated every
second frame, and the lists, if they are tabs, less often.
"""

from functools import cached_property
from typing import Final

from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Vertical
from textual.geometry import Size
from textual.widgets import Input, Static

from app.base.entities import Entity
from app.base.formatting import format_price, name_node, read_price
from app.base.models import Explanation
from app.run.blocks.index import get_index
from app.run.payments.outlook import compute_outlook
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import explain_transaction
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.live_strip import LiveStrip
from app.terminal.shell.panels import Pace, Panel, Panels
from app.terminal.shell.view import View
from app.terminal.views.mempool.figure import BidQueue
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.charts import Histogram, LineChart
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import bind
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.virtual_table import VirtualTable
from app.timeline.locations import Location, read_key
from app.views.mempool.bids import read_bids
from app.views.mempool.fee_statistics import build_fee_history, build_histogram, build_ladder, describe_quote
from app.views.mempool.mempool import Mempool, build_fields, compute_interval_us, get_mempool
from app.views.mempool.next_blocks import build_waiting_table, name_waiting, project_blocks
from app.views.mempool.nodes import build_nodes_table
from chain.errors import InvalidInput
from chain.units import NodeId

FRAMES_PER_LIST: Final = 6
"""Frames between updates of the lists, which are slower to compute."""


class TipInput(PlainInput):
    """A tip to get a quote for. Escape moves on to the quotes, so that digits switch screens again."""

    BINDINGS = [bind("escape", "app.focus('mempool-tips')", "mempool.leave", "Leave the tip field")]


class MempoolView(Panels, View):
    """Shows one node's chain and the transactions competing for its next block."""

    app: WalletProgram

    BINDINGS = get_bindings("mempool")
    BESIDE = (0, 0)
    ALL_FROM = Size(170, 44)
    FRAMES = 2  # between updates of the figure and the charts
    SCOPED_CSS = False  # the rules match size classes of the screen
    DEFAULT_CSS = """
    MempoolView { layout: vertical; }
    MempoolView LiveStrip { height: 1; }
    .-tall MempoolView LiveStrip { height: 5; }
    MempoolView .panel { height: 1fr; }
    MempoolView.-spread { layout: grid; grid-size: 3; grid-rows: 5 1fr 1fr 1fr; }
    MempoolView.-spread > LiveStrip { column-span: 3; }
    MempoolView.-spread > #mempool-list { column-span: 2; }
    MempoolView.-spread > #mempool-queue { row-span: 2; }
    MempoolView #mempool-ladder Input { width: 1fr; height: 1; border: none; padding: 0 1; background: $panel; }
    MempoolView #mempool-ladder Static { height: 1; color: $foreground; padding: 0 1; }
    MempoolView #mempool-ladder VirtualTable { height: 1fr; }
    """

    queue = getters.query_one(BidQueue)
    _node: OfRun[NodeId] = NodeId(0)
    _mempool: OfRun[Mempool | None] = None
    _tip: int | None = None

    @cached_property
    def _list_pace(self) -> OfRun[Pace]:
        return Pace(FRAMES_PER_LIST)

    def compose(self) -> ComposeResult:
        """Lay out the strip, and below it the panels."""
        yield LiveStrip()
        yield BidQueue(id="mempool-queue", classes="panel entry")
        yield VirtualTable((), id="mempool-list", classes="panel")
        yield FieldList(classes="panel")
        with Vertical(id="mempool-ladder", classes="panel"):
            yield TipInput(placeholder="your tip per gas", type="number", max_length=10, compact=True)
            yield Static(id="mempool-answer", markup=False)
            yield VirtualTable((), id="mempool-tips")
        yield VirtualTable((), id="mempool-nodes", classes="panel")
        yield Histogram(unit="tip", empty="No payments are pending", classes="panel")
        yield LineChart(x_label="block", y_label="", is_area=True, empty="No blocks yet", classes="panel")

    def _get_table(self, name: str) -> VirtualTable:
        return self.query_one(f"#mempool-{name}", VirtualTable)

    def turn_to(self, index: int) -> None:
        """Switch to a panel, which wasn't updated while it was hidden."""
        super().turn_to(index)
        self.app.show()

    # Display ---------------------------------------------------------------------------------------------------------

    def show(self, session: Session) -> None:
        """Update the panels to the cursor."""
        world = session.simulation.world
        at_us = session.cursor_us
        if is_due := self.pace.is_due(session, self._node, self._tip, self.active, self.is_spread):
            self._mempool = get_mempool(world, self._node, at_us)
        mempool = self._mempool
        assert mempool is not None
        # Side by side, all panels must show the same moment. Hidden lists are updated too, since their tabs count.
        are_lists_due = is_due if self.is_spread else self._list_pace.is_due(session, self._node)
        if are_lists_due:
            waiting = build_waiting_table(world, get_holders(self.app, world), mempool, project_blocks(mempool))
            self._get_table("list").show_table(waiting)
            self._get_table("nodes").show_table(build_nodes_table(world, self._node, at_us))
            self._get_table("nodes").choose_quietly(self._node)
        self.fold()
        if is_due:
            self.query_one(LiveStrip).show_run(session, self._node)
            self._show_panels(session, mempool)

    def _show_panels(self, session: Session, mempool: Mempool) -> None:
        """Update the visible ones of the figure, the summary, the quotes and the charts."""
        world = session.simulation.world
        if self.queue.display:
            self.queue.show(read_bids(world, mempool, self.app.own_addresses), get_holders(self.app, world))
        if (fields := self.query_one(FieldList)).display:
            fields.show(build_fields(world, get_index(world), mempool))
        if self.query_one("#mempool-ladder").display:
            self._show_quotes(session, mempool)
        if (histogram := self.query_one(Histogram)).display:
            histogram.show(build_histogram(mempool))
        if (chart := self.query_one(LineChart)).display:
            chart.show((build_fee_history(get_index(world), mempool),))

    def _show_quotes(self, session: Session, mempool: Mempool) -> None:
        world = session.simulation.world
        index = get_index(world)
        tips = self._get_table("tips")
        outlook = compute_outlook(world, self._node, session.cursor_us)
        interval_us = compute_interval_us(world, index, mempool.head) if outlook.interval_us else 0
        ladder = build_ladder(mempool, interval_us, self._tip)
        if tips.model.items != ladder.items:
            tips.show_table(ladder)
        own = next((quote for quote in ladder.items if quote.tip == self._tip), None)
        self.query_one("#mempool-answer", Static).update(describe_quote(own, mempool.ledger))

    def get_panels(self) -> list[Panel]:
        """Return all panels. The strip is always visible."""
        name = name_node(self.app.world, self._node)
        waiting = self._get_table("list")
        nodes = self._get_table("nodes")
        # The list is updated less often than the other panels, and its tab must agree with the one on screen.
        waiting_title = waiting.model.title if waiting.display or self._mempool is None else name_waiting(self._mempool)
        return [
            Panel(self.queue, f"Bids at {name}"),
            Panel(waiting, waiting_title),
            Panel(self.query_one(FieldList), "Numbers"),
            Panel(self.query_one("#mempool-ladder"), "What a fee buys"),
            Panel(nodes, nodes.model.title),
            Panel(self.query_one(Histogram), "Tips"),
            Panel(self.query_one(LineChart), "Base fee"),
        ]

    def get_subject(self) -> Entity | None:
        """Return the node."""
        return Entity("node", self._node)

    def show_location(self, location: Location) -> None:
        """Show the mempool of a caption's node."""
        if (node := read_key(location, "node")) in range(self.app.world.node_count):
            self._choose_node(node)
        super().show_location(location)

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the selected bid or line, and why it waits."""
        transaction = self.queue.selected
        if not self.queue.has_focus or transaction is None:
            return super().get_chosen()
        world = self.app.world
        views = TransactionViews(world, self.app.run_shown.cursor_us, self._node)
        why = explain_transaction(views, transaction, f"As {name_node(world, self._node)} sees it")
        return Entity("transaction", transaction), why

    def get_focused_entity(self) -> Entity | None:
        """Return the selected entity, without the cost of explaining a bid."""
        if self.aim is None and self.queue.has_focus and self.queue.selected is not None:
            return Entity("transaction", self.queue.selected)
        return super().get_focused_entity()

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
        is_usable = message.value.strip() and not self.query_one(PlainInput).excess
        try:
            self._tip = read_price(message.value, self.app.ledger) if is_usable else None
        except InvalidInput:
            self._tip = None
        self.app.show()
