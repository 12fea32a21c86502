"""Proof of work in the style of Ethereum 1: short intervals, uncle rewards and the GHOST rule.

Difficulty. Each block adjusts its parent's difficulty: up by 1/2048 if it comes soon, and down by 1/2048 for each
further 9 s, at most 99 times. If the parent has uncles, the adjustment is one step higher (Byzantium, EIP-100).
A free block (chain/consensus/mining.py) keeps its parent's difficulty, and the time counts from the last mined block.

Uncles. A block may include up to two stale blocks whose parent is one of its ancestors and that are k = 1 to 6
generations older. The uncle's miner gets (8 - k)/8 of the subsidy, and the including miner 1/32.

Fork choice. From genesis, follow the child whose subtree has the most work, so stale blocks also secure their
ancestors. Alternatives: the branch with the highest total difficulty, including its uncles or, as in Ethereum's
clients, without them.

Agents. As in proof of work, waiting times are exponential and memoryless. A block's difficulty depends on its parent
and its time. So a miner draws its waiting time for a difficulty below any possible one, then accepts the block with
probability (drawn difficulty) / (actual difficulty). This is called thinning (Lewis and Shedler, 1979). Under rules
version 2, it draws again on every new head and whenever the difficulty steps down.

Sources: Sompolinsky and Zohar, Secure High-Rate Transaction Processing in Bitcoin (FC 2015), algorithm 1; Ethereum
Yellow Paper, Byzantium version: equations of sections 4.3.4 (difficulty), 11.1 (ommer validation), 11.3 (rewards);
EIP-2 (Homestead), EIP-100 (Byzantium); go-ethereum consensus/ethash (``VerifyUncles``, ``accumulateRewards``).

Simplifications. There is no ice age. A seal describes an uncle by hash, parent, height, miner and difficulty instead of
its header, and the uncle must be a fully valid block. The 9 s (Homestead: 10 s) apply to an interval of 13 s and scale
with it. Time is in microseconds, not seconds. Ties between subtrees go to the smaller hash. Mining is simulated as in
chain/consensus/proof_of_work.py.
"""

from collections.abc import Callable
from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta

from chain.consensus.base import Agent, CancelTimer, Effects, LocalView, Publish, SetTimer, Setup, Timed
from chain.consensus.block_tree import BlockRecord
from chain.consensus.fork_choice import choose_ghost_head
from chain.consensus.mining import MAX_GRIND_HASHES, HashingAgent, HashingRules, decode_seal, grind_nonce, is_free
from chain.consensus.validators import ProtocolContext
from chain.encoding import encode
from chain.errors import InvalidBlock
from chain.ledger.block import Block
from chain.ledger.context import Reward, StakeChange
from chain.rules_version import RULES_VERSION
from chain.units import SECOND, Address, Hash, NodeId, Span, TimeUs

MIN_DIFFICULTY: Final = 131_072
"""Yellow Paper, D_0."""
BOUND_DIVISOR: Final = 2_048
MAX_STEPS_DOWN: Final = 99
MAX_UNCLES: Final = 2
MAX_GENERATIONS: Final = 6
"""Maximum height difference between a block and its uncle."""
NEPHEW_DIVISOR: Final = 32
_MINE: Final = "mine"


class GhostParameters(Timed, frozen=True, forbid_unknown_fields=True):
    """The ``[consensus]`` table of a scenario for GHOST."""

    protocol: str = "ghost"
    interval: Span = Span(13 * SECOND)
    """Time between blocks that the difficulty aims at, without uncles. Ethereum: 13 s."""
    fork_choice: Literal["ghost", "total-difficulty", "yellow-paper"] = "ghost"
    """The heaviest subtree; the highest total difficulty including uncles; or without them, as Ethereum's clients had
    it."""
    difficulty_rule: Literal["byzantium", "homestead"] = "byzantium"
    """Byzantium (EIP-100) counts uncles; Homestead (EIP-2) does not, and leads to 14.4 s instead of 13 s."""
    mining: Literal["automatic", "manual"] = "automatic"
    """Whether miners find blocks by themselves, or only on command (``mine-block``)."""
    confirmations: Annotated[int, Meta(ge=1, le=10_000)] = 12
    """Confirmations after which a block is called final by depth; 12 was usual in Ethereum's wallets."""
    grind_hashes: Annotated[int, Meta(ge=0, le=MAX_GRIND_HASHES)] = 4096
    """Average number of hashes really computed per block at the initial difficulty; 0 computes none."""
    joules_per_terahash: Annotated[int, Meta(ge=0, le=10**9)] = 50
    """Energy of 10¹² hashes, in joules."""

    @property
    def step_us(self) -> int:
        """Time per downward step of the difficulty: 9/13 of the interval under Byzantium, 10/13 under Homestead."""
        return self.interval * (9 if self.difficulty_rule == "byzantium" else 10) // 13


class Uncle(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True, gc=False):
    """A stale block included by a later one."""

    hash: Annotated[Hash, Meta(min_length=32, max_length=32)]
    parent: Annotated[Hash, Meta(min_length=32, max_length=32)]
    height: int
    proposer: Annotated[Address, Meta(min_length=20, max_length=20)]
    difficulty: Annotated[bytes, Meta(max_length=32)]


class GhostSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """GHOST's part of the header (``consensus``)."""

    difficulty: Annotated[bytes, Meta(max_length=32)]
    """Expected number of hashes, as a big-endian integer."""
    uncles: tuple[Uncle, ...] = ()


class GhostState(msgspec.Struct, frozen=True, array_like=True):
    """The consensus state after a block."""

    height: int
    time_us: TimeUs
    difficulty: int
    total_difficulty: int
    """Total of the branch, including uncles if the fork choice counts them."""
    ancestors: tuple[Hash, ...]
    """The branch's last seven blocks, newest first."""
    uncles: tuple[tuple[Hash, ...], ...] = ((),)
    """The uncles of each of these blocks."""
    free_us: int = 0
    """For a free block, the time since the last mined block of its branch; otherwise 0."""


def compute_difficulty(parent_difficulty: int, elapsed_us: int, step_us: int, has_uncles: bool) -> int:
    """Return the difficulty of a block ``elapsed_us`` after its parent (Yellow Paper 4.3.4, without the ice age)."""
    steps = max((2 if has_uncles else 1) - elapsed_us // step_us, -MAX_STEPS_DOWN)
    return max(MIN_DIFFICULTY, parent_difficulty + parent_difficulty // BOUND_DIVISOR * steps)


def get_least_difficulty(state: GhostState) -> int:
    """Return a lower bound for the difficulty of blocks near this one: an eighth to a quarter of its own."""
    return 1 << state.difficulty.bit_length() - 3


class GhostRules(HashingRules[GhostState]):
    """Checks difficulty, work and uncles. One object serves every node."""

    parameters: GhostParameters
    pays_uncles = True
    clock_tolerance_us = 15 * SECOND  # go-ethereum, allowedFutureBlockTimeSeconds

    def __init__(self, parameters: GhostParameters, hash_rate_per_s: int, rules_version: int = RULES_VERSION) -> None:
        super().__init__(parameters)
        self.rules_version = rules_version
        self.marks_free_blocks = parameters.mining == "automatic" and rules_version >= 5
        self.initial_difficulty = max(MIN_DIFFICULTY, hash_rate_per_s * parameters.interval // SECOND)
        self.grind_scale = max(1, self.initial_difficulty // parameters.grind_hashes) if parameters.grind_hashes else 0

    def genesis(self, block: Block) -> GhostState:
        return GhostState(
            height=0,
            time_us=TimeUs(block.header.time_us),
            difficulty=self.initial_difficulty,
            total_difficulty=0,
            ancestors=(block.hash,),
        )

    def compute_difficulty(self, parent: GhostState, time_us: int) -> int:
        """Return the difficulty of a mined child with this header time."""
        elapsed_us = time_us - parent.time_us + parent.free_us
        return compute_difficulty(parent.difficulty, elapsed_us, self.parameters.step_us, self.counts_uncles(parent))

    def counts_uncles(self, parent: GhostState) -> bool:
        """Return whether a block's uncles raise the difficulty of its mined child."""
        return self.parameters.difficulty_rule == "byzantium" and bool(parent.uncles[0]) and not parent.free_us

    def check(self, parent: GhostState, block: Block) -> None:
        seal = decode_seal(GhostSeal, block.header.consensus)
        difficulty = parent.difficulty if is_free(block) else self.compute_difficulty(parent, block.header.time_us)
        if seal.difficulty != _encode_number(difficulty):
            message = f"the header claims {int.from_bytes(seal.difficulty)}, the chain demands {difficulty}"
            raise InvalidBlock("ghost/difficulty", message)
        target = self.get_ground_target(difficulty)
        if int.from_bytes(block.hash) > target:
            message = f"hash {block.hash.hex()[:16]}… exceeds the target {target:064x}"[:120]
            raise InvalidBlock("ghost/work", message)
        if len(seal.uncles) > MAX_UNCLES:
            raise InvalidBlock("ghost/uncle-count", f"{len(seal.uncles)} uncles; a block names at most {MAX_UNCLES}")
        named = [uncle.hash for uncle in seal.uncles]
        for index, uncle in enumerate(seal.uncles):
            _check_uncle(parent, uncle, named[:index])

    def check_references(self, block: Block, get_valid: Callable[[Hash], BlockRecord | None]) -> None:
        for uncle in decode_seal(GhostSeal, block.header.consensus).uncles:
            record = get_valid(uncle.hash)
            if record is None:
                raise InvalidBlock("ghost/uncle-unknown", f"uncle {uncle.hash.hex()[:16]}… is no valid block")
            if describe_uncle(record) != uncle:
                message = f"uncle {uncle.hash.hex()[:16]}… of height {record.height} is not as the seal describes it"
                raise InvalidBlock("ghost/uncle-claims", message)

    def compute_rewards(
        self, parent: GhostState, proposer: Address, consensus: bytes, subsidy: int
    ) -> tuple[Reward, ...]:
        """Pay (8 - k)/8 of the subsidy to each uncle's miner, and 1/32 to the proposer (Yellow Paper 11.3)."""
        rewards: list[Reward] = []
        for uncle in decode_seal(GhostSeal, consensus).uncles:
            generations = parent.height + 1 - uncle.height
            rewards.append(Reward(uncle.proposer, (8 - generations) * subsidy // 8))
            rewards.append(Reward(proposer, subsidy // NEPHEW_DIVISOR))
        return tuple(rewards)

    def apply(self, parent: GhostState, block: Block, changes: tuple[StakeChange, ...] = ()) -> GhostState:
        seal = decode_seal(GhostSeal, block.header.consensus)
        difficulty = int.from_bytes(seal.difficulty)
        total = parent.total_difficulty + difficulty
        if self.parameters.fork_choice == "total-difficulty":
            total += sum(int.from_bytes(uncle.difficulty) for uncle in seal.uncles)
        ancestors = (block.hash, *parent.ancestors[:MAX_GENERATIONS])
        uncles = (tuple(uncle.hash for uncle in seal.uncles), *parent.uncles[:MAX_GENERATIONS])
        time_us = TimeUs(block.header.time_us)
        free_us = parent.free_us + time_us - parent.time_us if is_free(block) else 0
        return GhostState(
            height=parent.height + 1,
            time_us=time_us,
            difficulty=difficulty,
            total_difficulty=total,
            ancestors=ancestors,
            uncles=uncles,
            free_us=free_us,
        )

    def wakes_agents(self, parent: GhostState, state: GhostState) -> bool:
        return self.rules_version < 3 or get_least_difficulty(parent) != get_least_difficulty(state)

    def weight(self, state: GhostState) -> int:
        return state.total_difficulty

    def head(self, view: LocalView) -> BlockRecord:
        return choose_ghost_head(view) if self.parameters.fork_choice == "ghost" else view.heaviest()

    def get_ground_target(self, difficulty: int) -> int:
        """Return the scaled target for a header's hash."""
        return self.limit_target((1 << 256) * self.grind_scale // difficulty - 1)

    def compute_next_work(self, state: GhostState) -> int:
        return state.difficulty

    def build_seal(self, parent: GhostState, time_us: int) -> bytes:
        difficulty = self.compute_difficulty(parent, max(time_us, parent.time_us + 1))
        return encode(GhostSeal(_encode_number(difficulty)))

    def seal(self, block: Block) -> Block:
        difficulty = int.from_bytes(decode_seal(GhostSeal, block.header.consensus).difficulty)
        return grind_nonce(block, self.get_ground_target(difficulty))

    def list_uncles(self, record: BlockRecord) -> tuple[Hash, ...]:
        state: GhostState = record.state
        return state.uncles[0]


def _encode_number(number: int) -> bytes:
    return number.to_bytes((number.bit_length() + 7) // 8)


def _check_uncle(parent: GhostState, uncle: Uncle, named: list[Hash]) -> None:
    """Raise InvalidBlock unless a child may name the uncle (Yellow Paper 11.1; go-ethereum ``VerifyUncles``)."""
    shown = f"uncle {uncle.hash.hex()[:16]}…"
    if uncle.hash in parent.ancestors:
        raise InvalidBlock("ghost/uncle-ancestor", f"{shown} is an ancestor of the block that names it")
    if uncle.hash in named or any(uncle.hash in earlier for earlier in parent.uncles):
        raise InvalidBlock("ghost/uncle-twice", f"{shown} is named a second time")
    generations = parent.height + 1 - uncle.height
    if uncle.parent not in parent.ancestors[1:] or not 1 <= generations <= MAX_GENERATIONS:
        message = (
            f"{shown} is {generations} generations older; its parent must be an ancestor, it 1 to {MAX_GENERATIONS}"
        )
        raise InvalidBlock("ghost/uncle-generation", message)


def describe_uncle(record: BlockRecord) -> Uncle:
    """Return a stale block's description for a seal."""
    header = record.block.header
    difficulty = decode_seal(GhostSeal, header.consensus).difficulty
    return Uncle(record.hash, header.parent, record.height, header.proposer, difficulty)


def choose_uncles(view: LocalView, head: BlockRecord) -> tuple[Uncle, ...]:
    """Return the uncles for a child of ``head``: the first published of the eligible stale blocks a node knows."""
    state: GhostState = head.state
    taken = {*state.ancestors, *(uncle for named in state.uncles for uncle in named)}
    chosen = []
    for record in view.iter_known(head.get_ancestor(head.height - MAX_GENERATIONS)):
        if record.block.header.parent in state.ancestors[1:] and record.hash not in taken:
            chosen.append(describe_uncle(record))
            if len(chosen) == MAX_UNCLES:
                break
    return tuple(chosen)


class GhostMiner(HashingAgent):
    """An honest miner. It mines on the head it knows and includes the uncles it knows."""

    __slots__ = ("_armed",)
    rules: GhostRules

    def __init__(self, rules: GhostRules, hash_rate_per_s: int) -> None:
        super().__init__(rules, hash_rate_per_s)
        self._armed = Hash(b"")  # the head it mines on

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        head = self.rules.head(view)
        return () if head.hash == self._armed else self._arm(view, head)

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        """Handle a find at difficulty ``data``, which counts only if it also meets the actual difficulty.

        Under rules version 2, the miner has found a block, or, if ``data`` is set, the difficulty has stepped down.
        """
        if self.rules.rules_version < 3:
            return self.work(view) if data else self.on_demand(view)
        state: GhostState = self.rules.head(view).state
        difficulty = self.rules.compute_difficulty(state, max(view.now_us, state.time_us + 1))
        is_found = view.draw_below(difficulty, "difficulty") < data
        return [*(self.publish_find(view) if is_found else ()), *self.work(view)]

    def on_demand(self, view: LocalView) -> Effects:
        head = self.rules.head(view)
        difficulty = self.rules.compute_difficulty(head.state, max(view.now_us, head.state.time_us + 1))
        if self.is_block_free(view):
            difficulty = head.state.difficulty
        seal = self.encode_seal(view, GhostSeal(_encode_number(difficulty), choose_uncles(view, head)))
        return [Publish(self.rules.seal(view.build_block(head.hash, seal)))]

    def work(self, view: LocalView) -> Effects:
        return self._arm(view, self.rules.head(view))

    def _arm(self, view: LocalView, head: BlockRecord) -> Effects:
        self._armed = head.hash
        if not self.hash_rate_per_s or self.rules.parameters.mining == "manual":
            return [CancelTimer(_MINE)]
        if self.rules.rules_version >= 3:
            least = get_least_difficulty(head.state)
            wait_us = max(1, view.draw_exponential(least * SECOND // self.hash_rate_per_s, _MINE))
            return [SetTimer(_MINE, TimeUs(view.now_us + wait_us), least)]
        time_us = max(view.now_us, head.state.time_us + 1)
        step_us = self.rules.parameters.step_us
        difficulty = self.rules.compute_difficulty(head.state, time_us)
        found_us = view.now_us + max(1, view.draw_exponential(difficulty * SECOND // self.hash_rate_per_s, _MINE))
        next_step_us = time_us + step_us - (time_us - head.state.time_us) % step_us
        if found_us < next_step_us or self.rules.compute_difficulty(head.state, next_step_us) == difficulty:
            return [SetTimer(_MINE, TimeUs(found_us))]
        return [SetTimer(_MINE, TimeUs(next_step_us), 1)]


def build(parameters: GhostParameters, context: ProtocolContext) -> Setup[GhostState]:
    """Return the rules and a miner for every node. Hash rates may be zero."""
    rules = GhostRules(parameters, sum(context.hash_rates_per_s.values()), context.rules_version)
    agents: dict[NodeId, Agent] = {node: GhostMiner(rules, rate) for node, rate in context.hash_rates_per_s.items()}
    return Setup(parameters.protocol, rules, agents, parameters.confirmations)
