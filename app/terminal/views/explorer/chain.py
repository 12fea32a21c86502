"""The chain view: the strip of blocks, and the selected block with its transactions, Merkle tree and fields.

It follows the newest block unless the user has selected another one. The last tab, the overview, has the whole view to
itself, and is where presenter mode begins.
"""

from typing import Final

from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.models import Explanation
from app.run.blocks.heads import get_canonical, get_finalized
from app.run.blocks.index import get_block
from app.run.blocks.known_chain import KnownChain
from app.run.session import Session
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.live_strip import LiveStrip
from app.terminal.shell.panels import FRAME, Panel, Panels
from app.terminal.shell.view import View
from app.terminal.views.explorer.merkle_tree import MerkleTree
from app.terminal.views.explorer.overview import Overview
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import bind
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.selection import Selection
from app.terminal.widgets.virtual_table import VirtualTable
from app.timeline.locations import OVERVIEW, Location, read_key, read_location
from app.timeline.slides import find_slide
from app.views.explorer.block import build_block_fields, build_transactions_table, summarize_block
from chain.consensus.block_tree import BlockRecord
from chain.crypto.merkle import compute_levels

FIELDS: Final = 0
TRANSACTIONS: Final = 1
"""The numbers of two tabs. Captions store them, so the tabs keep their order although the second is shown first."""


class ChainStrip(LiveStrip):
    """The strip whose selected block the panels below show."""

    BINDINGS = [bind("home", "first", "blocks.first", "Choose the first block")]
    is_always_marked = True

    @property
    def is_behind(self) -> bool:
        """The panels hide the newest block's content, even while the strip shows its box."""
        selected = self.selected
        return self.chosen is not None and selected is not None and selected.height < self.picture.height

    def action_first(self) -> None:
        self.choose(self.app.world.tree.records[0].hash.hex())


class ChainView(Panels, View):
    """The blocks and their branches, and the content of the selected block."""

    app: WalletProgram

    BINDINGS = [
        *get_bindings("chain"),
        bind("left", "turn(-1)", "chain.left", "Choose the previous block, even when a list has focus"),
        bind("right", "turn(1)", "chain.right", "Choose the next block"),
    ]
    BESIDE = (0, 2)
    SCOPED_CSS = False  # the rules match size classes of the screen
    DEFAULT_CSS = """
    ChainView { layout: vertical; }
    ChainView #chain-block { height: 1fr; }
    ChainView #chain-content { width: 47%; max-width: 84; }
    ChainView #chain-strip.panel { height: 11; }
    ChainView MerkleTree.panel { height: 11; max-height: 45%; }
    .-wide ChainView #chain-strip.panel { height: 14; max-height: 40%; }
    ChainView.-folded #chain-content { width: 1fr; max-width: 100%; }
    ChainView.-folded #chain-strip.panel { height: 9; }
    ChainView.-folded MerkleTree.panel { height: 1fr; max-height: 100%; }
    """

    active = TRANSACTIONS
    _has_turned = False
    """Whether the user has chosen a tab."""
    _strip = getters.query_one(ChainStrip)
    _fields = getters.query_one(FieldList)
    _merkle = getters.query_one(MerkleTree)
    _transactions = getters.query_one(VirtualTable)
    _overview = getters.query_one(Overview)
    _chosen: OfRun[BlockRecord | None] = None
    _picked: OfRun[str] = ""
    """The block that the user has moved to last. A tip that is merely followed isn't their choice."""
    _aside: OfRun[tuple[str, Selection | None]] = ("", None)
    """The held block and its chosen transaction, while a look at the past shows another block."""

    def compose(self) -> ComposeResult:
        """Lay out the strip in full width above the block's three panels, which are tabs on small screens."""
        yield ChainStrip(id="chain-strip", classes="panel")
        with Horizontal(id="chain-block"):
            with Vertical(id="chain-content", classes="panels"):
                yield VirtualTable((), classes="panel")
                yield MerkleTree(classes="panel")
            yield FieldList(empty="No block selected", classes="panel")
        yield Overview(classes="panel")

    def on_mount(self) -> None:
        """Stay on a block whose transactions the user scrolls."""
        self.watch(self._transactions, "scroll_y", self._hold_if_scrolled, init=False)

    # Display ---------------------------------------------------------------------------------------------------------

    def show(self, session: Session) -> None:
        """Update the strip and the block to the cursor."""
        world = session.simulation.world
        at_us = session.cursor_us
        if self.is_new("presenting", self.app.is_presenting):
            self._turn_for_audience(session)
        if self.active != OVERVIEW.panel:
            self._strip.show_run(session)
        elif self.pace.is_due(session):
            self._overview.show(world, at_us)
        head = get_canonical(world, at_us)
        chosen = self._find_aimed_block() or get_block(world, self._strip.chosen or "", at_us) or head
        final = get_finalized(world, at_us)
        status = KnownChain(world, at_us).get_status(chosen)
        shown = chosen.index, world.tree.count_published(at_us), head.index, final.index, status
        if self.is_new("block", (shown, self.size.width)):
            self._show_block(session, chosen)

    def _find_aimed_block(self) -> BlockRecord | None:
        """Return the block on which a menu was opened. It stays on show, even if it was only the followed tip."""
        subject = None if self.aim is None else self.aim.subject
        return subject and get_block(self.app.world, subject.key, self.app.run_shown.cursor_us)

    def _turn_for_audience(self, session: Session) -> None:
        """Give an audience the overview in place of one block, unless a block or a panel has been chosen."""
        slide = find_slide(session)
        is_chosen = self._strip.chosen is not None or (slide is not None and read_location(slide).screen == self.id)
        is_first_tab = self.active == FIELDS or (self.active == TRANSACTIONS and not self._has_turned)
        if self.app.is_presenting and is_first_tab and not is_chosen:
            self.open_tab(OVERVIEW.panel)

    def fold(self) -> None:
        """Let the strip and the block make way for the overview, and hand the focus to what is visible."""
        is_far = self.active == OVERVIEW.panel
        is_turned = self._strip.display == is_far
        had_focus = self.has_focus_within
        self._strip.display = self.query_one("#chain-block").display = not is_far
        super().fold()
        if is_turned:
            self.pace.reset()
            self.show(self.app.run_shown)
        if is_turned and had_focus:
            (self._overview if is_far else self._strip).focus()

    def action_panel(self) -> None:
        """Switch to the next panel. Where the others stand side by side, the overview follows the last of them."""
        if self.active == OVERVIEW.panel - 1:
            self.open_tab(OVERVIEW.panel)
        elif self.active == TRANSACTIONS and not (self._has_turned or self.has_class("-folded")):
            self.turn_to(TRANSACTIONS)  # all are in view, so the first press only leads into them
        else:
            super().action_panel()

    def turn_to(self, index: int) -> None:
        """Switch to the tab that the user has chosen."""
        self._has_turned = True
        super().turn_to(index)

    def _show_block(self, session: Session, record: BlockRecord) -> None:
        world = session.simulation.world
        at_us = session.cursor_us
        holders = get_holders(self.app, world)
        width = self.size.width or self.screen.size.width  # a view that was hidden has no size yet
        self._fields.show(build_block_fields(world, holders, record, at_us))
        self._strip.show_activity(summarize_block(world, record, at_us, width - FRAME))
        if record is not self._chosen:
            self._turn_transactions(record)
            self._chosen = record
            own = self.app.own_addresses if world.history.commands else ()  # or the wallet needn't be loaded
            self._transactions.show_table(build_transactions_table(world, holders, record, own))
            ids = [signed.id for signed in record.block.transactions]
            levels = tuple(tuple(digest.hex()[:4] for digest in level) for level in compute_levels(ids))
            self._merkle.show(levels, self._transactions.cursor)
        self.fold()

    def _turn_transactions(self, record: BlockRecord) -> None:
        """Begin another block's transactions afresh. The held block keeps its chosen one."""
        held = self._strip.chosen
        if self._chosen is not None and self._chosen.hash.hex() == held:
            self._aside = held, self._transactions.selection
        self._transactions.forget_selection()
        block, selection = self._aside
        if block == held == record.hash.hex():
            self._transactions.selection = selection
        if block != held or block == record.hash.hex():
            self._aside = "", None

    def get_panels(self) -> list[Panel]:
        """Return the panels of the selected block, and the overview."""
        title = f"Block #{self._chosen.height}" if self._chosen is not None else "Block"
        transactions = Panel(self._transactions, self._transactions.model.title)
        overview = Panel(self._overview, "Overview", is_alone=True)
        return [Panel(self._fields, title), transactions, Panel(self._merkle, "Merkle tree"), overview]

    def action_turn(self, step: int) -> None:
        """Select a neighbouring block, which the overview can't show."""
        self._leave_overview()
        self._strip.action_move(step)

    def _leave_overview(self) -> None:
        if self.active == OVERVIEW.panel:
            self.open_tab(TRANSACTIONS)

    def action_tamper(self) -> None:
        """Open the tampering page for what was chosen or a menu names, or else for a block with links to break."""
        from app.terminal.views.explorer.tampering import TamperPage
        from app.views.explorer.tampering import suggest_block

        is_on_payment = self._transactions.has_focus or self._merkle.has_focus
        selected = self.get_focused_entity() if is_on_payment else None
        named = selected if self.aim is None else self.aim.item
        block = self._chosen
        if named is not None and named.kind == "block":
            block = get_block(self.app.world, named.key, self.app.run_shown.cursor_us)
        if block is None or block.parent is None:
            self.app.show_notice(f"Select a block after genesis, then press {name_key('chain.tamper')}.")
            return
        payment = named.key if named is not None and named.kind == "transaction" else None
        is_named = named is not None and named.kind in ("block", "transaction")
        is_picked = is_named or block.hash.hex() in (self._strip.chosen, self._picked)
        self.app.push_screen(TamperPage((block if is_picked else suggest_block(block)).hash, block.origin, payment))

    # Selection -------------------------------------------------------------------------------------------------------

    def get_subject(self) -> Entity | None:
        """Return the selected block."""
        return Entity("block", self._chosen.hash) if self._chosen is not None else None

    def show_location(self, location: Location) -> None:
        """Select a caption's block. Without one, follow the newest."""
        block = read_key(location, "block")
        self._strip.chosen = None if block is None else block.hex()
        self.show(self.app.run_shown)
        super().show_location(location)

    def choose(self, record: BlockRecord) -> None:
        """Select a block, and stay on it."""
        self._strip.chosen = record.hash.hex()
        self._leave_overview()
        self.show(self.app.run_shown)

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the selected entity, including the transaction of a Merkle leaf."""
        index = self._merkle.cursor
        table = self._transactions.model
        if self._merkle.has_focus and index < table.count:
            return table.get_entity(index), None
        return super().get_chosen()

    @on(LiveStrip.BlockChosen)
    def on_block_chosen(self, message: LiveStrip.BlockChosen) -> None:
        """Show the selected block."""
        self._picked = message.block
        self.show(self.app.run_shown)

    @on(VirtualTable.RowChosen)
    def on_row_chosen(self, message: VirtualTable.RowChosen) -> None:
        """Highlight the Merkle path of the selected transaction, and stay on its block."""
        self.hold_block()
        self._merkle.show(self._merkle.levels, message.row)

    def _hold_if_scrolled(self, row: float) -> None:
        if row:
            self.hold_block()

    @on(FieldList.FieldChosen)
    def hold_block(self) -> None:
        """Stay on the block in which the user has chosen something."""
        self._strip.chosen = self._chosen.hash.hex() if self._chosen is not None else None

    @on(MerkleTree.LeafChosen)
    def on_leaf_chosen(self, message: MerkleTree.LeafChosen) -> None:
        """Select the transaction of the leaf."""
        self._transactions.choose(message.leaf)
