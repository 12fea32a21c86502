"""Base classes of proof-of-work protocols: their rules, and miners with hash rate and energy use.

A protocol derives its miner from ``HashingAgent`` and schedules the next block in ``work``. See
chain/consensus/proof_of_work.py for how mining is simulated.

Free blocks. A block that the user asks for costs no work, so it says nothing about the hash rate. Where it would change
the difficulty for miners who do work, its seal is marked, and the adjustment leaves it out (from rules version 5).
"""

from abc import abstractmethod
from typing import Any, Final

from chain.consensus.base import Agent, Effects, Finality, LocalView, Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.difficulty import MAX_HASH
from chain.consensus.traits import Counted, Production, Traits
from chain.consensus.validators import Agents, Holdings
from chain.crypto.hashing import grind
from chain.encoding import decode, encode
from chain.ledger.block import HEADER_DOMAIN, Block, encode_header_prefix, set_nonce
from chain.units import NEVER, SECOND, TimeUs

MAX_GRIND_HASHES: Final = 1 << 17
"""Upper limit of the average number of hashes per block: a fraction of a second, whatever the difficulty."""
_FREE_MARK: Final = encode(True)
"""Precedes the seal of a free block. A seal is an array, so it never begins with this byte."""
_REMEMBERED_FINDS: Final = 256
"""Number of its finds that a miner remembers: more than it would keep secret."""


def is_free(block: Block) -> bool:
    """Return whether a block is marked as found without work."""
    return block.header.consensus.startswith(_FREE_MARK)


def decode_seal[Seal](kind: type[Seal], consensus: bytes) -> Seal:
    """Return the seal in a header's ``consensus``. Raises InvalidEncoding."""
    return decode(kind, consensus.removeprefix(_FREE_MARK))


def grind_nonce(block: Block, target: int) -> Block:
    """Return the block with a nonce that makes its hash meet a target."""
    if target >= MAX_HASH:
        return block
    return set_nonce(block, grind(HEADER_DOMAIN, encode_header_prefix(block.header), target).to_bytes(8))


def get_hash_rates(agents: Agents) -> Holdings:
    """Return the miners' hash rates. More than half is enough to control the longest chain (Nakamoto, section 4)."""
    rates = tuple(agent.hash_rate_per_s for agent in agents.values())
    return Holdings("hash rate", rates, 1, 2, is_reached_by_equal=False, nodes=tuple(agents))


class HashingRules[S](Rules[S], Traits):
    """Rules under which blocks need work. Confirmations make them final."""

    finality = Finality.DEPTH
    proposes_on_demand = True
    counted = Counted.BLOCKS
    may_idle = False
    counts_energy = True
    grind_scale: int
    """Factor by which nonces are easier to find than the difficulty says; 0 accepts any nonce."""
    marks_free_blocks = False
    """Whether miners mark the blocks that they find on demand."""

    def __init__(self, parameters: Any) -> None:
        self.parameters = parameters
        self.production = Production.MINED_ON_COMMAND if parameters.mining == "manual" else Production.MINED

    @abstractmethod
    def build_seal(self, parent: S, time_us: int) -> bytes:
        """Return the ``consensus`` of a plain block that work finds at a time."""

    @abstractmethod
    def seal(self, block: Block) -> Block:
        """Return the block with a nonce that meets the target which its header claims."""

    def finalized(self, view: LocalView) -> BlockRecord:
        head = self.head(view)
        return head.get_ancestor(head.height - max(0, self.parameters.confirmations - 1))

    def get_holdings(self, state: S, agents: Agents) -> Holdings:
        return get_hash_rates(agents)

    def limit_target(self, target: int) -> int:
        """Return a scaled target within the limits for the search; without grinding, any hash meets it."""
        return max(MAX_HASH // MAX_GRIND_HASHES, min(MAX_HASH, target)) if self.grind_scale else MAX_HASH


class HashingAgent(Agent):
    """A node that mines whenever it is online, or only on command if ``mining = "manual"``."""

    __slots__ = ("_earlier", "_found_us", "_hashes", "_since_us", "hash_rate_per_s", "rules")

    def __init__(self, rules: Any, hash_rate_per_s: int) -> None:
        self.rules = rules
        self.hash_rate_per_s = hash_rate_per_s
        self._hashes = 0
        self._since_us = NEVER  # hashes up to _since_us, the start of the current session
        self._earlier: tuple[tuple[int, int], ...] = ()  # (time of its end, hash rate)
        self._found_us: tuple[int, ...] = ()  # times of its latest finds by work

    @abstractmethod
    def work(self, view: LocalView) -> Effects:
        """Return the effects that schedule the node's next block on its current head."""

    def publish_find(self, view: LocalView) -> Effects:
        """Return the effects that publish a block which the node's work has found now."""
        if self.rules.marks_free_blocks:
            self._found_us = (view.now_us, *self._found_us[: _REMEMBERED_FINDS - 1])
        return self.on_demand(view)

    def is_block_free(self, view: LocalView) -> bool:
        """Return whether a block built in this view is marked as free: unless work found one at the view's time.

        The time decides, because a secret miner builds its blocks later, in a view of the time when it found them.
        """
        return self.rules.marks_free_blocks and view.now_us not in self._found_us

    def encode_seal(self, view: LocalView, seal: object) -> bytes:
        """Return the ``consensus`` of a header built in this view."""
        return _FREE_MARK + encode(seal) if self.is_block_free(view) else encode(seal)

    def start(self, view: LocalView) -> Effects:
        self._since_us = view.now_us
        return self.work(view)

    def stop(self, view: LocalView) -> None:
        self._hashes = self._count_hashes(view.now_us)
        self._since_us = NEVER

    def set_hash_rate(self, view: LocalView, hash_rate_per_s: int) -> Effects:
        """Change the hash rate from now on. Redrawing the waiting time is exact because it is memoryless."""
        self._hashes = self._count_hashes(view.now_us)
        self._since_us = NEVER if self._since_us == NEVER else view.now_us
        if hash_rate_per_s != self.hash_rate_per_s:
            self._earlier = (*self._earlier, (view.now_us, self.hash_rate_per_s))
        self.hash_rate_per_s = hash_rate_per_s
        return self.work(view)

    def get_hash_rate(self, at_us: int) -> int:
        """Return the hash rate at a time."""
        return next((rate for end_us, rate in self._earlier if at_us < end_us), self.hash_rate_per_s)

    def list_rate_changes(self) -> list[int]:
        """Return the times at which the hash rate has changed, in order."""
        return [end_us for end_us, _ in self._earlier]

    def compute_energy_joules(self, now_us: TimeUs) -> int:
        return self._count_hashes(now_us) * int(self.rules.parameters.joules_per_terahash) // 10**12

    def _count_hashes(self, now_us: TimeUs) -> int:
        is_working = self.rules.parameters.mining == "automatic" and self._since_us <= now_us
        return self._hashes + (self.hash_rate_per_s * (now_us - self._since_us) // SECOND if is_working else 0)
