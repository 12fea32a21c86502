"""The mining game of a class: taps become tries in the race, and its winner's node makes the next block.

The race decides who may make a block. The block itself is built by the engine, which searches its own nonce. The
simulated miners go on all the while, so blocks keep coming whether or not anybody taps. Theirs pay no student.
"""

from dataclasses import dataclass
from time import monotonic
from typing import Final

from app.server.classroom.accounts import Accounts
from app.server.classroom.block_text import write_block, write_parent
from app.server.classroom.pace import check_secret_blocks
from app.server.classroom.pools import PoolNotes, Pools
from app.server.classroom.race import BURST_TAPS, HASHES_PER_TAP, MIN_ODDS, HashRace, Round, Try
from app.server.errors import Refusal
from app.server.host import SessionHost
from chain.adversary.byzantine import Byzantine
from chain.consensus.block_tree import BlockRecord
from chain.simulation.commands import MineBlock
from chain.units import Hash, NodeId

MINE_EVERY_S: Final = 5
"""Seconds that a thumb needs for a block at the lowest difficulty."""


@dataclass
class Win:
    """The end of a round."""

    round: Round
    node: int
    found: Try
    pool: str
    at_s: float
    block: BlockRecord | None = None
    """None if it is kept secret."""


class MiningGame:
    """The race, the pools and the latest winner."""

    def __init__(self, host: SessionHost, accounts: Accounts, notes: PoolNotes) -> None:
        self._host = host
        self.race = HashRace()
        self.pools = Pools(host, accounts, notes)
        self.win: Win | None = None
        self._winning: dict[Hash, str] = {}  # the hash that won each block
        self._served_s: dict[int, float] = {}  # when the server last did a node's work

    def deal(self, node: int, *, has_tapped: bool = False, is_shown: bool = True) -> None:
        """Bring the block that a node hashes up to date, just before its page gets to see it.

        New payments are taken in only while it ``is_shown`` there.
        """
        if self._is_stale(node) or (is_shown and self.race.round.is_job_old(node, has_tapped=has_tapped)):
            self._renew(node)

    def _is_stale(self, node: int) -> bool:
        job = self.race.round.jobs.get(node)
        return job is None or job.block.parent != self._write_parent(node)

    def _renew(self, node: int) -> None:
        self.race.round.deal(node, write_block(self._host.world, node, self._write_parent(node)))

    def _write_parent(self, node: int) -> str:
        return write_parent(self._host.world, node, self._winning, self.race.round.target)

    def find_class_node(self) -> int | None:
        """Return the node at which the teacher taps for the whole class: a running one that is nobody's."""
        world = self._host.world
        free = (node for node in world.consensus.agents if node not in world.tables.owners)
        return max(filter(world.network.links.is_online_now, free), default=None)

    def _begin_round(self) -> None:
        self.race.begin_round()
        self.pools.apply_choices()

    def restart(self) -> None:
        """Begin anew in another run."""
        self.win = None
        self._begin_round()

    def follow(self) -> None:
        """Adjust the difficulty, and pay the pools' shares."""
        if self.race.is_unfair:
            self._begin_round()
        elif not self.race.is_running and self.pools.active != self.pools.notes.chosen:
            self.pools.apply_choices()
        self.pools.pay_due()

    def forget(self, node: int) -> None:
        """Drop a student who has left."""
        self.pools.forget(node)
        self.race.round.runners.pop(node, None)
        self.race.round.jobs.pop(node, None)
        if self.win is not None and self.win.node == node:
            self.win = None

    def _get_pool(self, node: int) -> str:
        """Return the pool that a node's work is for. Secret blocks can't be shared, so their miners are alone."""
        is_honest = not isinstance(self._host.world.consensus.agents.get(NodeId(node)), Byzantine)
        return self.pools.active.get(node, "") if is_honest else ""

    async def tap(self, node: int, taps: int) -> tuple[list[Try], bool]:
        """Return the tries of the taps that count, and whether the last one has won. The host must have settled."""
        check_secret_blocks(self._host.world, node)
        if not self.race.is_running:
            self.pools.apply_choices()
        counted = self.race.allow(node, taps)
        if not counted:
            return [], False
        self.race.measure(node, counted)
        if self._get_pool(node):
            self.pools.credit(node, counted)
        if self._is_stale(node):
            self._renew(node)
        made = self.race.round.search(node, counted * HASHES_PER_TAP)
        has_won = self.race.round.wins(made[-1])
        if has_won:
            await self._make_block(node, made[-1])
        else:
            self.deal(node, has_tapped=True)
        return made, has_won

    async def work(self, node: int) -> Try:
        """Mine for a terminal or a program, which has no button to tap. The host must have settled.

        During a race, this counts as all the taps that the node could have made. Otherwise the server searches until it
        has a block, and the node then waits as long as a thumb would have needed. Raises Refusal without a block.
        """
        check_secret_blocks(self._host.world, node)
        now_s = monotonic()
        if self.race.is_running:
            target = self.race.round.target
            made, has_won = await self.tap(node, BURST_TAPS)
            if has_won:
                return made[-1]
            if not made:
                raise Refusal("moment", "The class is racing for a block. Wait a second before your next tries.")
            text = f"No luck in the class's race: none of your {len(made)} hashes is below {target}…"
            raise Refusal("moment", f"{text} Try again.")
        if now_s < self._served_s.get(node, -MINE_EVERY_S) + MINE_EVERY_S:
            raise Refusal("moment", f"You have just found a block. You can find one every {MINE_EVERY_S} seconds.")
        self.follow()
        self._renew(node)
        while not self.race.round.wins(found := self.race.round.search(node, MIN_ODDS)[-1]):
            continue
        self._served_s[node] = now_s
        if self._get_pool(node):
            self.pools.credit(node, MIN_ODDS // HASHES_PER_TAP)
        await self._make_block(node, found)
        return found

    async def _make_block(self, node: int, found: Try) -> None:
        """End the round before anything is awaited, so that it has only one winner."""
        host = self._host
        records = host.world.tree.records
        known = len(records)
        win = Win(self.race.round, node, found, self._get_pool(node), monotonic())
        has_templates = host.world.setup.rules_version >= 6  # saved classes of earlier rules have none
        template = win.round.jobs[node].block.transactions if has_templates else None
        try:
            host.session.submit(MineBlock(node, template))
        finally:
            self._begin_round()
        self.win = win
        await host.settle()
        if block := next((record for record in records[known:] if record.origin == node), None):
            win.block = block
            self._winning[block.hash] = found.hash
            self.pools.record(block, win.pool)
        await host.store()
