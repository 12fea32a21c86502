"""The tampering page: edit a block in one node's storage, and see how other nodes react.

It shows the node's chain close up, the edited block's fields, and the cost of re-mining. All edits are made in a copy,
so the run is not affected. Until the first edit, the copy follows the run. ``u`` restores it, like a re-sync.
"""

from typing import Final

from msgspec.structs import replace
from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal
from textual.content import Content
from textual.widgets import Static

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import format_bytes, name_node, plural
from app.base.models import Explanation
from app.base.text import clean
from app.figures.blocks import BlocksFigure
from app.run.blocks.heads import get_node_head
from app.run.blocks.index import get_block
from app.run.session import Session
from app.terminal.figures.view import FigureView
from app.terminal.shell.bindings import CommandButtons, get_bindings
from app.terminal.shell.dialogs import NameDialog
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.run_screen import RunScreen
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.transport_bar import TransportBar
from app.timeline.locations import Location
from app.views.explorer.tampering import (
    build_cost,
    build_fields,
    build_figure,
    explain_block,
    explain_cost,
    find_payment,
    get_value,
    name_field,
    open_copy,
)
from chain.consensus.block_tree import BlockRecord
from chain.simulation.tampering import StoredCopy
from chain.units import Hash

PAUSE_S: Final = 0.02
"""Delay between re-mined blocks, so that the user can watch the progress."""


class TamperPage(Panels, RunScreen):
    """Edit a block, and see the effect on later blocks and the cost of hiding the change."""

    app: WalletProgram

    BINDINGS = get_bindings("tamper")
    BESIDE = (0, 2)
    DEFAULT_CSS = """
    TamperPage #tamper-title { height: auto; min-height: 3; max-height: 5; padding: 0 1; }
    TamperPage #tamper-chain.panel { height: 16; }
    TamperPage.-folded #tamper-chain.panel { height: 1fr; }
    """

    _chain = getters.query_one(FigureView)
    _fields = getters.query_one("#tamper-fields", FieldList)
    _cost = getters.query_one("#tamper-cost", FieldList)
    _copy: OfRun[StoredCopy | None] = None
    _problem = ""
    _height = 0
    """That of the selected block. Until there is an edit, the copy begins with it."""
    _head: OfRun[BlockRecord | None] = None
    """The node's head when the copy was made."""
    _is_mining = False
    _is_on_fields = False
    """Whether the fields were used after the figure. A button takes the focus from either."""

    def __init__(self, block: Hash, node: int = 0, payment: Hash | None = None) -> None:
        """``payment`` is the one to begin with."""
        super().__init__()
        self._block = block
        self._node = node
        self._payment = payment

    def compose_body(self) -> ComposeResult:
        """Lay out the title and buttons above the chain, the fields and the cost."""
        yield Static(id="tamper-title", markup=False)
        yield CommandButtons("tamper")
        yield FigureView(has_foot=False, id="tamper-chain", classes="panel")
        with Horizontal(classes="panels"):
            yield FieldList(id="tamper-fields", classes="panel", empty="There is no stored block to change")
            yield FieldList(id="tamper-cost", classes="panel")

    def on_mount(self) -> None:
        """Open the copy at the current moment."""
        self._open()

    def _open(self) -> None:
        session = self.app.run_shown
        world = session.simulation.world
        at_us = session.cursor_us
        record = get_block(world, self._block, at_us)
        found = open_copy(world, self._node, record, at_us) if record is not None else "This block does not exist yet."
        was_missing = self._copy is None
        self._copy, self._problem = (None, found) if isinstance(found, str) else (found, "")
        self._height = 0 if record is None else record.height
        self._head = get_node_head(world, self._node, at_us)
        self._is_mining = False
        self._refresh()
        if (was_missing or self._copy is None) and not isinstance(self.focused, TransportBar):
            self.active = 0
            self.fold()
            (self._fields if self._copy is None else self._chain).focus()

    def show_body(self, session: Session) -> None:
        """Take the node's new blocks, unless that would discard an edit, or the copy that a dialog or a menu names."""
        world = session.simulation.world
        is_edited = self._copy is not None and self._copy.is_changed
        is_named = self._copy is not None and (not self.is_active or self.aim is not None)
        if is_edited or is_named or not self.pace.is_due(session):
            return
        self._node %= world.node_count
        if get_node_head(world, self._node, session.cursor_us) is not self._head:
            self._open()

    def _refresh(self) -> None:
        copy = self._copy
        title = self.query_one("#tamper-title", Static)
        if copy is None:
            title.update(Content.assemble(("Tamper", "bold"), (f"\n{clean(self._problem, 160)}", "$warning")))
            self._fields.show(())
        else:
            holders = get_holders(self.app, copy.world)
            figure = build_figure(copy, holders, self._height, self._payment)
            heading = f"Tamper with #{copy.records[0].height} as stored by {name_node(copy.world, self._node)}"
            notice = (clean(figure.sentence, 300), "$warning") if figure.sentence else (self._invite(copy), "$muted")
            title.update(Content.assemble((heading, "bold"), "\n", notice))
            self._chain.show([figure])
            self._fields.show(build_fields(copy, holders, self._payment))
            self._cost.show(build_cost(copy, self._node, self.app.run_shown.cursor_us))
        self.fold()

    def _invite(self, copy: StoredCopy) -> str:
        if find_payment(copy) is None:
            return (
                "This block has no payment to change. Choose another with ← →, or press enter to change this block's "
                "time."
            )
        return "Choose a block with ← →, and press enter to change its payment. The run is not affected."

    def get_panels(self) -> list[Panel]:
        """Return the stored chain, the block's fields and the cost."""
        has_copy = self._copy is not None
        return [
            Panel(self._chain, "Blocks", has_copy),
            Panel(self._fields, "Fields"),
            Panel(self._cost, "What it takes", has_copy),
        ]

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_turn(self, step: int) -> None:
        """Switch to another node's copy, discarding edits."""
        self._node = (self._node + step) % self.app.world.node_count
        self._open()

    def _find_field(self) -> str:
        """Return the key of the selected field, or on the figure, of its block's amount. Say why if there is none."""
        copy = self._copy
        if copy is None:
            return ""
        if self._is_on_fields:
            return self._fields.fields[self._fields.cursor].key
        edited = copy.records[0].height
        if self._height != edited:
            resync = name_key("tamper.resync")
            self.app.show_notice(f"You have changed block {edited}. To change another, press {resync} first.")
            return ""
        payment = find_payment(copy, self._payment)
        return "time_us" if payment is None else f"amount-{payment}"

    def action_edit(self) -> None:
        """Ask for a new value of the selected field."""
        copy = self._copy
        key = self._find_field()
        if copy is None or not key:
            return
        lead = "This changes the block in a copy of one node's storage. All other nodes keep the original."

        def edit(text: str) -> None:
            copy.edit(key, text)
            self._refresh()

        self.app.push_screen(NameDialog(f"Edit {name_field(copy, key)}", lead, get_value(copy, key), edit))

    def action_drop(self) -> None:
        """Remove the selected transaction from the block."""
        copy = self._copy
        key = self._find_field()
        if copy is None or not key:
            return
        _, _, number = key.partition("-")
        if not number:
            self.app.show_notice(f"Select a payment or one of its fields, then press {name_key('tamper.drop')}.")
            return
        copy.drop(int(number))
        self._refresh()

    def action_mine_again(self) -> None:
        """Re-mine the first refused block."""
        self._mine_next()

    def action_mine_all(self) -> None:
        """Re-mine all refused blocks one by one, or stop doing so."""
        self._is_mining = not self._is_mining
        if self._is_mining:
            self._mine_on()

    def _mine_on(self) -> None:
        if self._is_mining and self.is_current:
            self._is_mining = self._mine_next()
            if self._is_mining:
                self.set_timer(PAUSE_S, self._mine_on)

    def _mine_next(self) -> bool:
        copy = self._copy
        if copy is None:
            return False
        index = copy.find_broken()
        if index is None:
            self.app.show_notice("All blocks have been mined again." if copy.mined else "Edit a block first.")
            return False
        if not copy.can_mine():
            self.app.show_notice("These blocks can't be recreated without their proposers' keys.", "warning")
            return False
        copy.mine_again(index)
        self._height = copy.records[index].height
        self._refresh()
        return True

    def action_resync(self) -> None:
        """Discard the edits, as if the node had synced again."""
        if self._copy is not None:
            size = sum(record.block.size_bytes for record in self._copy.records)
            count = plural(len(self._copy.blocks), "block")
            name = name_node(self.app.world, self._node)
            self.app.show_notice(f"{name} restored {count} ({format_bytes(size)}) from its peers.")
            self._open()

    # Selection -------------------------------------------------------------------------------------------------------

    def on_descendant_focus(self) -> None:
        """Select the block that the figure's cursor has moved to."""
        if self._fields.has_focus or self._chain.has_focus:
            self._is_on_fields = self._fields.has_focus
        copy = self._copy
        figures = (figure for figure in self._chain.figures if isinstance(figure, BlocksFigure))
        wagons = (wagon for figure in figures for wagon in figure.wagons)
        height = next((int(wagon.label) for wagon in wagons if wagon.id == self._chain.cursor), self._height)
        if copy is None or height == self._height:
            return
        self._height = height
        if copy.is_changed:
            self._refresh()
        else:
            self._block = copy.records[-1].get_ancestor(height).hash
            self._open()

    @on(FigureView.Touched)
    def on_block_picked(self) -> None:
        """Edit the block under the cursor."""
        self.action_edit()

    @property
    def shows_own_result(self) -> bool:
        """Whether the copy is edited, which a second screen doesn't show."""
        return self._copy is not None and self._copy.is_changed

    def get_subject(self) -> Entity | None:
        """Return the network's block at the selected height."""
        return None if self._copy is None else Entity("block", self._copy.records[-1].get_ancestor(self._height).hash)

    def get_location(self) -> Location:
        """Add whose copy it is."""
        return replace(super().get_location(), viewer=self._node)

    def show_location(self, location: Location) -> None:
        """Open the copy of a caption's node."""
        node = location.viewer
        if node is not None and node != self._node and node < self.app.world.node_count:
            self._node = node
            self._open()
        super().show_location(location)

    def get_why(self) -> Explanation | None:
        """Return an explanation of the selected block's verdict, or of the cost."""
        copy = self._copy
        if copy is None:
            return None
        if self._cost.has_focus:
            return super().get_why() or explain_cost(copy)
        position = self._height - copy.records[0].height if self._chain.has_focus else 0
        return explain_block(copy, position) if position >= 0 else None

    @on(FieldList.Opened)
    def on_field_opened(self, message: FieldList.Opened) -> None:
        """Edit a field of the block. Fields of the cost are explained instead."""
        if self._fields.has_focus:
            message.prevent_default()
            self.action_edit()
