"""Mining pools of students, who share the reward of a block in proportion to their taps since the pool's last one.

The finder gets the whole reward, as always. Once another block has confirmed it, the server signs a payment from the
finder to the others. So every share is on the chain, and a lost block pays nobody.
"""

from collections import Counter, defaultdict
from contextlib import suppress
from typing import Final

from pydantic import BaseModel, Field

from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.payments.signing import sign_action
from app.server.classroom.accounts import Accounts
from app.server.errors import Refusal
from app.server.host import SessionHost
from app.web.payments import POOL_MEMO
from chain.consensus.block_tree import BlockRecord
from chain.errors import ChainroomError
from chain.ledger.actions import MAX_TRANSFERS, Batch, Transfer
from chain.ledger.transaction import encode_transaction
from chain.simulation.commands import SubmitTransaction
from chain.simulation.world import World
from chain.units import Address, Hash

POOLS: Final = ("Otters", "Falcons", "Tigers", "Bees", "Wolves", "Pandas")
"""Students can't name pools, as the projector shows them."""
RECENT_FINDS: Final = 12
"""Number of the class's latest blocks for which pages show who has earned what."""
MAX_UNPAID: Final = 50
PARTS: Final = 5000
"""Shares are multiples of this part of a reward: 0.001 of the usual 5 coins."""


class Find(BaseModel):
    """A block that a student has found, and who shares its reward."""

    block: str = Field(pattern="^[0-9a-f]{64}$")
    node: int
    reward: int
    """In units."""
    pool: str = ""
    taps: dict[int, int]
    """By node."""
    total_taps: int = Field(gt=0)
    payment: str = Field(default="", pattern="^([0-9a-f]{64})?$")
    """The id of the transaction that pays the shares."""

    def compute_share(self, node: int) -> int:
        """Return a node's part of the reward, in units. The finder keeps what rounding leaves."""
        return self.reward // PARTS * (PARTS * self.taps.get(node, 0) // self.total_taps)

    def get_block(self, world: World) -> BlockRecord | None:
        """Return the block if it is on the best chain."""
        record = world.tree.get(Hash(bytes.fromhex(self.block)))
        is_on_chain = record is not None and get_index(world).is_on_branch(record, get_canonical(world, world.now_us))
        return record if is_on_chain else None

    def is_unpaid(self, world: World) -> bool:
        """Return whether others wait for their shares. Going back in time can undo the payment."""
        is_shared = bool(self.taps.keys() - {self.node})
        return is_shared and not (self.payment and world.transactions.get(Hash(bytes.fromhex(self.payment))))


class PoolNotes(BaseModel):
    """The saved part of a class's pools."""

    chosen: dict[int, str] = {}
    """Pools by node."""
    finds: list[Find] = []


class Pools:
    """The pools of a class, and their payments."""

    def __init__(self, host: SessionHost, accounts: Accounts, notes: PoolNotes) -> None:
        self._host = host
        self._accounts = accounts
        self.notes = notes
        self.active = dict(notes.chosen)
        """Pools by node in this round. Otherwise, one could leave just before one's winning hash."""
        self._taps = defaultdict[str, Counter[int]](Counter)
        self._checked: BlockRecord | None = None

    def choose(self, node: int, pool: str) -> None:
        """Put a student in a pool from the next round on; an empty name means mining alone. Raises Refusal."""
        if not pool:
            self.notes.chosen.pop(node, None)
            return
        if pool not in POOLS:
            raise Refusal("pool", f"Choose one of these pools: {', '.join(POOLS)}.")
        if self._accounts.find_signer(self._host.world.tables.owners[node].address) is None:
            raise Refusal("pool", "A pool pays the shares from your account, so this server needs to have your key.")
        if self.notes.chosen.get(node) != pool and [*self.notes.chosen.values()].count(pool) >= MAX_TRANSFERS:
            raise Refusal("pool", "This pool is full. Choose another one.")
        self.notes.chosen[node] = pool

    def apply_choices(self) -> None:
        """Let all changes of pools take effect."""
        self.active = dict(self.notes.chosen)

    def forget(self, node: int) -> None:
        """Drop a student who has left, so that the node's next owner gets nothing of theirs."""
        self.notes.chosen.pop(node, None)
        self.active.pop(node, None)
        for taps in (*self._taps.values(), *(find.taps for find in self.notes.finds)):
            taps.pop(node, None)

    def credit(self, node: int, taps: int) -> None:
        """Count a student's taps towards their pool's next block."""
        if pool := self.active.get(node):
            self._taps[pool][node] += taps

    def record(self, block: BlockRecord, pool: str) -> None:
        """Note a student's block, with the shares of their pool if they have one."""
        world = self._host.world
        counted = self._taps.pop(pool, Counter())
        taps = dict(counted.most_common(MAX_TRANSFERS)) or {int(block.origin): 1}
        reward = world.ledger.execution(block.hash).subsidy
        find = Find(
            block=block.hash.hex(),
            node=block.origin,
            reward=reward,
            pool=pool,
            taps=taps,
            total_taps=sum(taps.values()),
        )
        finds = [*self.notes.finds, find]
        unpaid = [old for old in finds[:-RECENT_FINDS] if old.is_unpaid(world)]
        self.notes.finds = unpaid[-MAX_UNPAID:] + finds[-RECENT_FINDS:]

    def list_recent(self) -> list[Find]:
        """Return the latest blocks of students that are on the best chain, oldest first."""
        return [find for find in self.notes.finds[-RECENT_FINDS:] if find.get_block(self._host.world)]

    def compute_debt(self, node: int) -> int:
        """Return the units that a student has yet to pass on to their pool."""
        world = self._host.world
        due = (find for find in self.notes.finds if find.node == node and find.is_unpaid(world))
        return sum(find.reward - find.compute_share(node) for find in due if find.get_block(world))

    def pay_due(self) -> None:
        """After each new block, send the shares of confirmed blocks. They are stored together with the notes."""
        session = self._host.session
        if not self.notes.finds or not session.is_at_work or session.is_busy:
            return
        world = self._host.world
        head = get_canonical(world, world.now_us)
        if head is self._checked:
            return
        self._checked = head
        for find in self.notes.finds:
            block = find.get_block(world) if find.is_unpaid(world) else None
            if block is not None and block is not head:
                with suppress(ChainroomError):  # the finder's node may be off; try again after the next block
                    self._pay(find, block)

    def _pay(self, find: Find, block: BlockRecord) -> None:
        world = self._host.world
        signer = self._accounts.find_signer(block.block.header.proposer)
        shares = {owner.address: find.compute_share(node) for node, owner in world.tables.owners.items()}
        transfers = tuple(
            Transfer(Address(address), units, f"{POOL_MEMO} {block.height}")
            for address, units in shares.items()
            if units and address != block.block.header.proposer
        )
        if signer is None or not transfers or not world.network.links.is_online_now(block.origin):
            return
        signed = sign_action(world, block.origin, Batch(transfers), signer)
        world.view(block.origin).check_admissible(signed)  # a refused payment would be recorded in the run
        self._host.session.submit(SubmitTransaction(block.origin, encode_transaction(signed)))
        find.payment = signed.id.hex()
