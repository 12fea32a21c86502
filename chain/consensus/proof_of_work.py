"""Nakamoto's proof of work: the chain with the most work wins.

Rules. A header must carry the compact target computed from its parent's state, and its hash must meet that target,
scaled as described below. The state tracks total work and the start of the difficulty window
(chain/consensus/difficulty.py). A free block (chain/consensus/mining.py) counts as if it had taken one interval.

Agents. A miner with ``h`` hashes per second finds a block after an exponential time with mean ``work / h``. Waiting is
memoryless, so a new head restarts the timer only if it changes the difficulty. When the timer fires, the miner builds
on its current head.

Simplification. Waiting times are drawn, so runs are reproducible at any hash rate. The nonce is really searched for,
but the target is easier by a constant factor, set at genesis so that the search takes about ``grind_hashes`` hashes.
The leading zeros are real and checked. However high the difficulty, no block takes more than ``MAX_GRIND_HASHES``
hashes on average, a fraction of a second. With ``grind_hashes = 0``, for large studies, the nonce stays zero and the
hash unchecked.

Sources: S. Nakamoto, Bitcoin: A Peer-to-Peer Electronic Cash System, sections 4 and 5; Bitcoin Core for first-seen ties
(``CBlockIndexWorkComparator``).
"""

from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta

from chain.consensus.base import CancelTimer, Effects, LocalView, Publish, SetTimer, Setup, Timed
from chain.consensus.block_tree import BlockRecord
from chain.consensus.difficulty import (
    BITCOIN_POW_LIMIT,
    MAX_HASH,
    compute_next_bits,
    compute_work,
    decode_compact,
    encode_compact,
)
from chain.consensus.mining import MAX_GRIND_HASHES, HashingAgent, HashingRules, decode_seal, grind_nonce, is_free
from chain.consensus.validators import ProtocolContext
from chain.encoding import encode
from chain.errors import InvalidBlock, InvalidScenario
from chain.ledger.block import Block
from chain.ledger.context import StakeChange
from chain.rules_version import RULES_VERSION
from chain.units import SECOND, Span, TimeUs

TOLERATED_INTERVALS: Final = 12
"""How far ahead a timestamp may be: Bitcoin's two hours (``MAX_FUTURE_BLOCK_TIME``), at its ten minutes per block."""
_MINE: Final = "mine"


class ProofOfWorkParameters(Timed, frozen=True, forbid_unknown_fields=True):
    """The ``[consensus]`` table of a scenario for proof of work."""

    protocol: str = "proof-of-work"
    interval: Span = Span(600 * SECOND)
    """Expected time between blocks at the initial hash rate. Bitcoin: 10 minutes."""
    mining: Literal["automatic", "manual"] = "automatic"
    """Whether miners find blocks by themselves, or only on command (``mine-block``)."""
    retarget_window: Annotated[int, Meta(ge=0, le=1_000_000)] = 0
    """Blocks between difficulty adjustments (at least 3). Use 0 to disable them. Bitcoin: 2016."""
    confirmations: Annotated[int, Meta(ge=0, le=10_000)] = 6
    """Confirmations after which a block is called final by depth (Nakamoto, section 11)."""
    grind_hashes: Annotated[int, Meta(ge=0, le=MAX_GRIND_HASHES)] = 4096
    """Average number of hashes really computed per block at the initial difficulty; 0 computes none."""
    joules_per_terahash: Annotated[int, Meta(ge=0, le=10**9)] = 50
    """Energy of 10¹² hashes, in joules. 50 is a round figure for machines of 2020 (CBECI)."""

    def __post_init__(self) -> None:
        """Check the parameters. Raises InvalidScenario naming the key."""
        super().__post_init__()
        if self.retarget_window in (1, 2):  # the measured time spans window - 1 intervals, too few for an equilibrium
            raise InvalidScenario(
                "consensus.retarget_window",
                self.retarget_window,
                "0 (never), or 3 to 1000000",
                phrase="0 (never) or between 3 and 1000000",
            )


class WorkSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Proof of work's part of the header (``consensus``)."""

    bits: int
    """The compact target."""


class WorkState(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """The consensus state after a block."""

    height: int
    time_us: TimeUs
    total_work: int
    """Expected number of hashes for the whole branch."""
    window_start_us: TimeUs
    """Header time of the first block of the current difficulty window."""
    bits: int
    """This block's compact target."""
    next_bits: int
    """The compact target for a child."""
    free_blocks: int = 0
    """Number of free blocks in the current difficulty window."""


class ProofOfWorkRules(HashingRules[WorkState]):
    """Checks and counts work. One object serves every node."""

    parameters: ProofOfWorkParameters

    def __init__(
        self, parameters: ProofOfWorkParameters, hash_rate_per_s: int, rules_version: int = RULES_VERSION
    ) -> None:
        super().__init__(parameters)
        self.clock_tolerance_us = TOLERATED_INTERVALS * parameters.interval
        is_adjusted = parameters.retarget_window > 0 and parameters.mining == "automatic"
        self.marks_free_blocks = is_adjusted and rules_version >= 5
        hashes = max(1, hash_rate_per_s * parameters.interval // SECOND)
        initial_target = min(MAX_HASH, (1 << 256) // hashes)
        # Slow simulated networks start above Bitcoin's limit. Let them get up to 2**16 times easier.
        self.pow_limit = max(BITCOIN_POW_LIMIT, min(MAX_HASH, initial_target << 16))
        self.initial_bits = encode_compact(initial_target)
        initial_work = compute_work(decode_compact(self.initial_bits))
        self.grind_scale = max(1, initial_work // parameters.grind_hashes) if parameters.grind_hashes else 0

    def genesis(self, block: Block) -> WorkState:
        time_us = TimeUs(block.header.time_us)
        return WorkState(
            height=0,
            time_us=time_us,
            total_work=0,
            window_start_us=time_us,
            bits=self.initial_bits,
            next_bits=self.initial_bits,
        )

    def check(self, parent: WorkState, block: Block) -> None:
        seal = decode_seal(WorkSeal, block.header.consensus)
        if seal.bits != parent.next_bits:
            message = f"the header claims target {seal.bits:08x}, the chain demands {parent.next_bits:08x}"
            raise InvalidBlock("proof-of-work/bits", message)
        target = self.get_ground_target(seal.bits)
        if int.from_bytes(block.hash) > target:
            message = f"hash {block.hash.hex()[:16]}… exceeds the target {target:064x}"[:120]
            raise InvalidBlock("proof-of-work/target", message)

    def apply(self, parent: WorkState, block: Block, changes: tuple[StakeChange, ...] = ()) -> WorkState:
        return self.advance(parent, TimeUs(block.header.time_us), is_block_free=is_free(block))

    def advance(self, parent: WorkState, time_us: TimeUs, *, is_block_free: bool) -> WorkState:
        """Return the state after a block that is found at a time."""
        height = parent.height + 1
        window = self.parameters.retarget_window
        bits = parent.next_bits
        is_first = window > 0 and height % window == 0
        window_start_us = time_us if is_first else parent.window_start_us
        free_blocks = 0 if is_first else parent.free_blocks
        if is_block_free:
            free_blocks += 1
        next_bits = bits
        if window and (height + 1) % window == 0:
            expected_us = window * self.parameters.interval
            elapsed_us = time_us - window_start_us + free_blocks * self.parameters.interval
            next_bits = compute_next_bits(bits, elapsed_us, expected_us, self.pow_limit)
        total_work = parent.total_work + compute_work(decode_compact(bits))
        return WorkState(
            height=height,
            time_us=time_us,
            total_work=total_work,
            window_start_us=window_start_us,
            bits=bits,
            next_bits=next_bits,
            free_blocks=free_blocks,
        )

    def wakes_agents(self, parent: WorkState, state: WorkState) -> bool:
        return parent.next_bits != state.next_bits

    def weight(self, state: WorkState) -> int:
        return state.total_work

    def get_ground_target(self, bits: int) -> int:
        """Return the scaled target for a header's hash."""
        return self.limit_target((decode_compact(bits) + 1) * self.grind_scale - 1)

    def compute_next_work(self, state: WorkState) -> int:
        return compute_work(decode_compact(state.next_bits))

    def build_seal(self, parent: WorkState, time_us: int) -> bytes:
        return encode(WorkSeal(parent.next_bits))

    def seal(self, block: Block) -> Block:
        return grind_nonce(block, self.get_ground_target(decode_seal(WorkSeal, block.header.consensus).bits))


class Miner(HashingAgent):
    """An honest miner. It mines on the heaviest chain it knows."""

    __slots__ = ()
    rules: ProofOfWorkRules

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        return self.work(view)

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        return [*self.publish_find(view), *self.work(view)]

    def on_demand(self, view: LocalView) -> Effects:
        head = view.heaviest()
        seal = self.encode_seal(view, WorkSeal(head.state.next_bits))
        return [Publish(self.rules.seal(view.build_block(head.hash, seal)))]

    def work(self, view: LocalView) -> Effects:
        if not self.hash_rate_per_s or self.rules.parameters.mining == "manual":
            return [CancelTimer(_MINE)]
        work = self.rules.compute_next_work(view.heaviest().state)
        mean_us = work * SECOND // self.hash_rate_per_s
        wait_us = max(1, view.draw_exponential(mean_us, _MINE))  # time must advance, whatever the hash rate
        return [SetTimer(_MINE, TimeUs(view.now_us + wait_us))]


def build(parameters: ProofOfWorkParameters, context: ProtocolContext) -> Setup[WorkState]:
    """Return the rules and a miner for every node. Hash rates may be zero."""
    rules = ProofOfWorkRules(parameters, sum(context.hash_rates_per_s.values()), context.rules_version)
    agents = {node: Miner(rules, rate) for node, rate in context.hash_rates_per_s.items()}
    return Setup(parameters.protocol, rules, dict(agents), parameters.confirmations)
