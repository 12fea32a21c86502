"""The tampering page: edit a block in one node's storage, and see how other nodes react.

It shows the block's fields, the node's chain from there on, and the cost of re-mining. All edits are made in a copy, so
the run is not affected. ``u`` restores the original blocks, like a re-sync.
"""

from typing import Final

from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.content import Content
from textual.widgets import Static

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import format_bytes, name_node, plural
from app.base.models import Explanation, Table
from app.base.text import clean
from app.run.index import get_block
from app.run.session import Session
from app.terminal.shell.bindings import CommandButtons, get_bindings
from app.terminal.shell.dialogs import NameDialog
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.run_screen import RunScreen
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.explorer.tampering import (
    build_cost,
    build_fields,
    build_stored_table,
    describe_verdict,
    explain_cost,
    explain_row,
    get_value,
    open_copy,
)
from chain.simulation.tampering import StoredCopy
from chain.units import Hash

PAUSE_S: Final = 0.02
"""Delay between re-mined blocks, so that the user can watch the progress."""


class TamperPage(Panels, RunScreen):
    """Edit a block, and see the effect on later blocks and the cost of hiding the change."""

    app: WalletProgram

    BINDINGS = get_bindings("tamper")
    BESIDE = (2, 2)
    DEFAULT_CSS = """
    TamperPage #tamper-title { height: auto; max-height: 5; padding: 0 1; }
    TamperPage #tamper-right { width: 1fr; height: 1fr; }
    TamperPage #tamper-cost.panel { height: 10; }
    TamperPage.-narrow #tamper-cost.panel { height: 1fr; }
    """

    _fields = getters.query_one("#tamper-fields", FieldList)
    _table = getters.query_one(VirtualTable)
    _cost = getters.query_one("#tamper-cost", FieldList)

    def __init__(self, block: Hash, node: int = 0, payment: Hash | None = None) -> None:
        """``payment`` is the one to begin with."""
        super().__init__()
        self._block = block
        self._node = node
        self._payment = payment
        self._copy: StoredCopy | None = None
        self._problem = ""
        self._is_mining = False

    def compose_body(self) -> ComposeResult:
        """Lay out the title and buttons above the fields, chain and cost."""
        yield Static(id="tamper-title", markup=False)
        yield CommandButtons("tamper")
        with Horizontal(id="tamper-body"):
            yield FieldList(id="tamper-fields", classes="panel")
            with Vertical(id="tamper-right", classes="panels"):
                yield VirtualTable((), id="tamper-chain", classes="panel")
                yield FieldList(id="tamper-cost", classes="panel")

    def on_mount(self) -> None:
        """Open the copy at the current moment. It does not follow the clock."""
        self._open()
        self._fields.focus()

    def _open(self) -> None:
        session = self.app.run_shown
        world = session.simulation.world
        at_us = session.cursor_us
        record = get_block(world, self._block, at_us)
        found = open_copy(world, self._node, record, at_us) if record is not None else "this block does not exist yet"
        self._copy, self._problem = (None, found) if isinstance(found, str) else (found, "")
        self._is_mining = False
        self._refresh()

    def show_body(self, session: Session) -> None:
        """Reopen the copy after a switch to another run."""
        if self._copy is not None and self._copy.world is not session.simulation.world:
            self._open()

    def _refresh(self) -> None:
        session = self.app.run_shown
        copy = self._copy
        title = self.query_one("#tamper-title", Static)
        if copy is None:
            title.update(Content.assemble(("Tamper", "bold"), (f"\n{clean(self._problem, 160)}", "$warning")))
            self._fields.show(())
            self._cost.show(())
            empty = "No blocks are stored from here on"
            name = name_node(self.app.world, self._node)
            self._table.show_table(Table(f"Stored by {name}", (), (), list, empty=empty))
        else:
            heading = f"Tamper with #{copy.records[0].height} as {name_node(self.app.world, self._node)} stores it"
            words = "A copy of this node's blocks, to try it out: esc drops your changes. Press enter to edit a field"
            fields = build_fields(copy, get_holders(self.app, session.simulation.world), self._payment)
            if not fields[0].key.startswith("amount-"):
                words = (
                    "This block has no payment to change. Press esc, choose another block, "
                    f"and press {name_key('chain.tamper')} again."
                )
            verdict = clean(describe_verdict(copy), 300)
            notice = (f"\n{verdict}", "$warning") if verdict else (f"\n{words}", "$muted")
            title.update(Content.assemble((heading, "bold"), notice))
            self._fields.show(fields)
            self._cost.show(build_cost(copy, self._node, session.cursor_us))
            self._table.show_table(build_stored_table(copy, self._node))
        self.fold()

    def get_panels(self) -> list[Panel]:
        """Return the block's fields, the stored chain and the cost."""
        chain = Panel(self._table, self._table.model.title)
        return [Panel(self._fields, "Fields"), chain, Panel(self._cost, "What it takes")]

    # Actions ---------------------------------------------------------------------------------------------------------

    def action_turn(self, step: int) -> None:
        """Switch to another node's copy, discarding edits."""
        self._node = (self._node + step) % self.app.world.node_count
        self._open()

    def action_edit(self) -> None:
        """Ask for a new value of the selected field."""
        copy = self._copy
        fields = self._fields
        if copy is None or not fields.fields:
            return
        field = fields.fields[fields.cursor]
        lead = "This changes the block in a copy of one node's storage. All other nodes keep the original."
        value = get_value(copy, field.key)

        def edit(text: str) -> None:
            copy.edit(field.key, text)
            self._refresh()

        self.app.push_screen(NameDialog(f"Edit {field.label}", lead, value, edit))

    def action_drop(self) -> None:
        """Remove the selected transaction from the block."""
        copy = self._copy
        fields = self._fields
        if copy is None or not fields.fields:
            return
        _, _, number = fields.fields[fields.cursor].key.partition("-")
        if not number:
            self.app.show_notice(f"Select a field of a transaction, then press {name_key('tamper.drop')}.")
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
            self.app.show_notice("All blocks have been mined again." if copy.mined else "Edit a field first.")
            return False
        if not copy.can_mine():
            self.app.show_notice("This is not possible: each block needs the key of its proposer.", "warning")
            return False
        copy.mine_again(index)
        self._table.choose(index)
        self._refresh()
        return True

    def action_resync(self) -> None:
        """Discard the edits, as if the node had synced again."""
        if self._copy is not None:
            size = sum(record.block.size_bytes for record in self._copy.records)
            self._copy.heal()
            self._is_mining = False
            count = plural(len(self._copy.blocks), "block")
            name = name_node(self.app.world, self._node)
            self.app.show_notice(f"{name} restored {count} ({format_bytes(size)}) from its peers.")
            self._refresh()

    # Selection -------------------------------------------------------------------------------------------------------

    def get_subject(self) -> Entity | None:
        """Return the network's block at the selected height."""
        if self._copy is None:
            return None
        index = self._table.cursor if self._table.has_focus else 0
        return Entity("block", self._copy.records[min(index, len(self._copy.records) - 1)].hash)

    def get_why(self) -> Explanation | None:
        """Return an explanation of the selected block's verdict, or of the cost."""
        if self._copy is None:
            return None
        return super().get_why() or (explain_cost(self._copy) if self._cost.has_focus else explain_row(self._copy, 0))

    @on(FieldList.Opened)
    def on_field_opened(self, message: FieldList.Opened) -> None:
        """Edit a field of the block. Fields of the cost are explained instead."""
        if self._fields.has_focus:
            message.prevent_default()
            self.action_edit()
