"""The strip of blocks, fed by the open run."""

from functools import cached_property
from typing import Final

from app.base.models import ChainPicture
from app.run.blocks.heads import get_node_head
from app.run.blocks.index import get_block, get_index
from app.run.blocks.known_chain import KnownChain
from app.run.blocks.tree import build_intake, build_tree, list_followers, list_own_transactions
from app.run.session import Session
from app.terminal.shell.panels import Pace
from app.terminal.shell.program import Program
from app.terminal.widgets.block_strip import BlockStrip
from app.terminal.widgets.run_memory import OfRun

WINDOW_HEIGHTS: Final = 40
"""Only so many heights on each side of the selected block are read, so long chains are as fast as short ones."""
WAITING_EVERY: Final = 5
"""Calls between updates of the mempool and the followers, which are slower to compute than blocks."""
FAST: Final = 100
"""Speed from which single blocks are too fast to follow."""


class LiveStrip(BlockStrip):
    """The chain at the cursor, with the user's transactions and blocks marked."""

    app: Program
    _node: OfRun[int | None] = None
    _read: OfRun[object] = None
    """What the blocks were built from."""
    _contest: OfRun[object] = None

    @cached_property
    def _waiting_pace(self) -> OfRun[Pace]:
        return Pace(WAITING_EVERY)

    def show_run(self, session: Session, node: int | None = None) -> None:
        """Show the blocks that a node knows, and its mempool. Without a node: all blocks, and the user's mempool."""
        self._node = node
        world = session.simulation.world
        at_us = session.cursor_us
        known = KnownChain(world, at_us, node)
        head = known.head
        chosen = get_block(world, self.chosen, at_us) if self.chosen is not None else None
        if chosen is None and get_block(world, self.chosen or "", session.now_us) is None:
            self.chosen = None
        middle = (chosen or head).height
        commands = len(world.history.commands)  # people who join give their names to blocks
        addresses = self.app.own_addresses if commands else ()  # without a command, the wallet needn't be loaded
        read = (node, head.index, known.final.index, world.tree.count_published(at_us), middle, commands, addresses)
        watched = self._choose_node(session) if node is None else node
        emptied_by = get_node_head(world, watched, at_us).index if session.speed < FAST else None
        is_waiting_due = self._waiting_pace.is_due(session, node, watched, commands, emptied_by)
        if is_waiting_due:  # a fork may end between two blocks, as the winner reaches the nodes
            self._contest = self._read_contest(known, middle)
        if (read, self._contest) == self._read and not is_waiting_due:
            return
        picture = self.picture
        mine = list_own_transactions(world, addresses, at_us)
        if (read, self._contest) != self._read:
            self._read = read, self._contest
            low = middle - WINDOW_HEIGHTS
            blocks = build_tree(
                world,
                at_us,
                low=low,
                high=middle + WINDOW_HEIGHTS,
                node=node,
                mine=mine,
                paid=self.app.list_mining_accounts(),
            )
            picture = picture._replace(blocks=blocks)
        if is_waiting_due:
            picture = ChainPicture(
                blocks=picture.blocks,
                followers=list_followers(world, at_us) if node is None else (),
                intake=build_intake(world, watched, at_us, mine),
            )
        whose = "the author's" if addresses and self.app.shows_author else "yours"
        self.show(picture._replace(height=head.height, whose=whose))

    def _read_contest(self, known: KnownChain, middle: int) -> object:
        """Return the status of each known block that is shown beside the chain."""
        heights = get_index(known.world).heights[max(0, middle - WINDOW_HEIGHTS) : middle + WINDOW_HEIGHTS + 1]
        shown = (record for records in heights for record in records if known.knows(record))
        return [(record.index, known.get_status(record)) for record in shown if not known.is_on_chain(record)]

    def _choose_node(self, session: Session) -> int:
        """Return the user's node or, while that is off, a running one: its mempool would say that nothing waits."""
        world = session.simulation.world
        own = min(self.app.own_node, world.node_count - 1)
        links = world.network.links
        if links.is_online(own, session.cursor_us):
            return own
        return int(next(iter(links.get_online(session.cursor_us)), own))

    def on_block_strip_block_chosen(self) -> None:
        """Read the blocks around the new selection."""
        self.show_run(self.app.run_shown, self._node)

    def on_block_strip_next_opened(self) -> None:
        """Show how the next block is being made."""
        self.app.action_page("views.explorer.mining:MiningPage")
