"""The chain view: a block tree, and the selected block with fields, transactions and Merkle tree.

It follows the newest block until the user selects another one, and ``end`` follows again. The tree gets only a window
of heights, which moves when the user scrolls near its edge, so that long chains are as fast as short ones. Data is
recomputed only when the branch, the window or the selection changes.
"""

from typing import Any, Final

from textual import getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.models import Explanation
from app.run.heads import get_canonical, get_finalized
from app.run.index import get_block
from app.run.session import Session
from app.run.tree import build_tree, list_followers
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.panels import Panel, Panels
from app.terminal.shell.view import View
from app.terminal.views.explorer.merkle_tree import MerkleTree
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.block_tree import BlockTreeWidget
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import bind
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.explorer.block import build_block_fields, build_transactions_table
from chain.consensus.block_tree import BlockRecord
from chain.crypto.merkle import compute_levels

WINDOW_HEIGHTS: Final = 120
WINDOW_STEP: Final = 40
"""The window moves in steps of this many heights, so that it does not change with every block."""
EDGE_HEIGHTS: Final = 6


class ChainView(Panels, View):
    """The blocks and their branches, and the content of the selected block."""

    app: WalletProgram

    BINDINGS = [
        *get_bindings("chain"),
        bind("left", "turn(-1)", "chain.left", "Choose the previous block, also while a list has the focus"),
        bind("right", "turn(1)", "chain.right", "Choose the next block"),
    ]
    BESIDE = (0, 2)
    SCOPED_CSS = False  # the rules match size classes of the screen
    DEFAULT_CSS = """
    ChainView { layout: vertical; }
    ChainView #chain-block { height: 1fr; }
    ChainView #chain-right { width: 47%; max-width: 84; }
    ChainView BlockTreeWidget.panel { height: 11; }
    ChainView.-branching BlockTreeWidget.panel { height: 14; }
    ChainView MerkleTree.panel { height: 11; max-height: 60%; }
    .-wide ChainView BlockTreeWidget.panel { height: 17; max-height: 40%; }
    ChainView.-folded #chain-right { width: 1fr; max-width: 100%; }
    ChainView.-folded BlockTreeWidget.panel { height: 10; }
    ChainView.-folded.-branching BlockTreeWidget.panel { height: 13; }
    ChainView.-folded MerkleTree.panel { height: 1fr; max-height: 100%; }
    """

    _tree = getters.query_one(BlockTreeWidget)
    _fields = getters.query_one(FieldList)
    _merkle = getters.query_one(MerkleTree)
    _transactions = getters.query_one(VirtualTable)
    _is_pinned = False
    _window = (0, WINDOW_HEIGHTS)
    _chosen: BlockRecord | None = None

    def compose(self) -> ComposeResult:
        """Lay out the tree in full width above the block's three panels, which are tabs on small screens."""
        yield BlockTreeWidget(classes="panel")
        with Horizontal(id="chain-block"):
            yield FieldList(empty="No block selected", classes="panel")
            with Vertical(id="chain-right", classes="panels"):
                yield VirtualTable((), classes="panel")
                yield MerkleTree(classes="panel")

    # Display ---------------------------------------------------------------------------------------------------------

    def show(self, session: Session) -> None:
        """Update the tree and the block to the cursor."""
        world = session.simulation.world
        at_us = session.cursor_us
        if self.is_new("world", world):
            self._parts = {"world": world}
            self._is_pinned = False
            self._chosen = None
        head = get_canonical(world, at_us)
        published = world.tree.count_published(at_us)
        final = get_finalized(world, at_us)
        chosen = get_block(world, self._chosen.hash, at_us) if self._is_pinned and self._chosen is not None else None
        if chosen is None:
            self._is_pinned = False
            chosen = head
        self._move_window(head, chosen)
        if self.is_new("tree", (published, head.index, final.index, self._window)):
            self._show_tree(build_tree(world, at_us, *self._window))
        if self.pace.is_due(session, published):
            followers = list_followers(world, at_us)
            self._tree.show_followers(followers)
            self.set_class(len(followers) > 2, "-branching")
        if self.is_new("block", (chosen.index, published, head.index, final.index)):
            self._show_block(session, chosen)

    def _move_window(self, head: BlockRecord, chosen: BlockRecord) -> None:
        """Update the tree's window: the newest heights, or those around the visible part."""
        if not self._is_pinned and self._tree.is_following:
            low = max(0, head.height - WINDOW_HEIGHTS) // WINDOW_STEP * WINDOW_STEP
            self._window = (low, low + WINDOW_HEIGHTS + WINDOW_STEP)
            return
        low, high = self._window
        if not low <= chosen.height <= high:
            low = max(0, chosen.height - WINDOW_HEIGHTS // 2) // WINDOW_STEP * WINDOW_STEP
        first_seen, last_seen = self._get_visible_heights()
        near_low = min(first_seen, chosen.height) if self._is_pinned else first_seen
        if low > 0 and near_low < low + EDGE_HEIGHTS:
            low = max(0, low - WINDOW_STEP * 2)
        elif (
            head.height > low + WINDOW_HEIGHTS + WINDOW_STEP
            and last_seen > low + WINDOW_HEIGHTS + WINDOW_STEP - EDGE_HEIGHTS
        ):
            low += WINDOW_STEP * 2
        self._window = (low, low + WINDOW_HEIGHTS + WINDOW_STEP)

    def _get_visible_heights(self) -> tuple[int, int]:
        tree = self._tree
        step = tree.step
        first = tree.first + tree.scroll_offset.x // step
        return first, first + tree.size.width // step

    def _show_tree(self, blocks: tuple[Any, ...]) -> None:
        tree = self._tree
        first = tree.first
        is_following = tree.is_following and not self._is_pinned
        left = tree.scroll_offset.x
        tree.is_following = is_following
        tree.show(blocks)
        if not is_following and tree.first != first:
            left += (first - tree.first) * tree.step
            tree.scroll_to(x=left, animate=False, force=True, immediate=True)
            tree.is_following = False

    def _show_block(self, session: Session, record: BlockRecord) -> None:
        world = session.simulation.world
        at_us = session.cursor_us
        holders = get_holders(self.app, world)
        self._fields.show(build_block_fields(world, holders, record, at_us))
        self._mark_chosen(record)
        if record is not self._chosen:
            self._chosen = record
            self._transactions.cursor = 0
            self._transactions.show_table(build_transactions_table(world, holders, record))
            ids = [signed.id for signed in record.block.transactions]
            self._merkle.show(tuple(tuple(digest.hex()[:4] for digest in level) for level in compute_levels(ids)), 0)
        self.fold()

    def _mark_chosen(self, record: BlockRecord) -> None:
        """Mark the selected block in the tree without triggering a message."""
        if self._tree.chosen != record.hash.hex():
            self._tree.chosen = record.hash.hex()
            self._tree.refresh()

    def get_panels(self) -> list[Panel]:
        """Return the panels of the selected block."""
        title = f"Block #{self._chosen.height}" if self._chosen is not None else "Block"
        transactions = Panel(self._transactions, self._transactions.model.title)
        return [Panel(self._fields, title), transactions, Panel(self._merkle, "Merkle tree")]

    def action_turn(self, step: int) -> None:
        """Select a neighbouring block."""
        self._tree.action_move(step)

    def action_tamper(self) -> None:
        """Open the tampering page for the selected block."""
        from app.terminal.views.explorer.tampering import TamperPage

        if self._chosen is None or self._chosen.parent is None:
            self.app.show_notice(f"Select a block above genesis, then press {name_key('chain.tamper')}.")
        else:
            self.app.push_screen(TamperPage(self._chosen.hash, self._chosen.origin))

    # Selection -------------------------------------------------------------------------------------------------------

    def get_subject(self) -> Entity | None:
        """Return the selected block."""
        return Entity("block", self._chosen.hash) if self._chosen is not None else None

    def choose(self, record: BlockRecord) -> None:
        """Select a block, and scroll to it."""
        session = self.app.run_shown
        self._is_pinned = True
        self._show_block(session, record)
        self.show(session)
        self._tree.show_chosen()

    def get_chosen(self) -> tuple[Entity | None, Explanation | None]:
        """Return the selected entity, including the transaction of a Merkle leaf."""
        index = self._merkle.cursor
        table = self._transactions.model
        if self._merkle.has_focus and index < table.count:
            return table.get_entity(index), None
        return super().get_chosen()

    @on(BlockTreeWidget.BlockChosen)
    def on_block_chosen(self, message: BlockTreeWidget.BlockChosen) -> None:
        """Stay on the selected block unless it is the tip."""
        session = self.app.run_shown
        at_us = session.cursor_us
        record = get_block(session.simulation.world, message.block, at_us)
        if record is None:
            return
        self._is_pinned = record is not get_canonical(session.simulation.world, at_us)
        self._tree.is_following = not self._is_pinned
        self._show_block(session, record)
        self._parts.pop("block", None)
        self.show(session)

    @on(BlockTreeWidget.EndAsked)
    def on_end_asked(self, message: BlockTreeWidget.EndAsked) -> None:
        """Go to the first block, or follow the tip again."""
        session = self.app.run_shown
        self._is_pinned = message.end < 0
        if message.end < 0:
            self._show_block(session, session.simulation.world.tree.records[0])
            self._window = (0, WINDOW_HEIGHTS + WINDOW_STEP)
        self._tree.is_following = message.end > 0
        self._parts = {"world": session.simulation.world}
        self.show(session)
        if message.end < 0:
            self._tree.scroll_to(x=0, animate=False, force=True, immediate=True)
            self._tree.is_following = False

    @on(VirtualTable.RowChosen)
    def on_row_chosen(self, message: VirtualTable.RowChosen) -> None:
        """Highlight the Merkle path of the selected transaction, and stay on its block."""
        self._is_pinned = True
        self._merkle.show(self._merkle.levels, message.row)

    @on(MerkleTree.LeafChosen)
    def on_leaf_chosen(self, message: MerkleTree.LeafChosen) -> None:
        """Select the transaction of the leaf."""
        self._transactions.choose(message.leaf)
