"""Snowman, Avalanche's linear chain protocol: nodes poll random peers until they are confident in a block.

Rules. A block must be signed by its window's proposer. For height h and a parent at time t, window i starts at
t + interval + i · window and lasts ``window``. Its proposer is drawn by stake from (h, i). Of competing blocks, a node
prefers the one it received first until its polls favour another.

Polls. While a node knows a block that it has not accepted, it polls ``sample_size`` peers, and keeps up to
``concurrent_polls`` polls open, so that one begins every quarter of a round trip. A peer answers with its current
preference, which is a vote for that block and all its ancestors. The children of each block form one Snowball instance
(chain/consensus/snowball.py). A block is accepted after ``beta`` consecutive successful polls.

Finality. An accepted block is final: the node never reverts it. Conflicting acceptance is possible but very unlikely,
up to a Byzantine share that depends on k, alpha and beta (arXiv:1906.08936, section 4). If more than 1 - alpha / k of
the stake is silent, a quarter by default, hardly any poll succeeds and the chain halts instead of forking. There is no
slashing.

Sources: arXiv:1906.08936; AvalancheGo: snow/consensus/snowman (``Topological.RecordPoll``), snow/consensus/snowball
(K = 20, alpha = 15, beta = 20, ConcurrentRepolls = 4), vms/proposervm (Snowman++, windows of 5 s, one
proposer per slot).

Simplifications:

- All nodes poll at the same times, which follow the network's mean round trip. A poll is counted when the slowest
  answer is due, and connectivity is checked then. With a fixed ``poll_interval``, answers that take longer than
  ``concurrent_polls`` intervals are ignored.
- Queries and answers go directly from node to node, since Avalanche's validators are fully connected. As in Avalanche,
  they are not signed, because only the querying node relies on them.
- Blocks spread by gossip, not inside queries. A peer that lacks a block votes for its parent.
- After ``beta`` failed polls in a row, a node forgets the strengths of competing blocks (from rules version 5 on). This
  is not in the paper, where an even split among few nodes can last for very long.
- A node that returns polls only about the last ``max_processing`` heights. Accepting a block accepts its ancestors.
"""

from itertools import accumulate
from math import comb
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from chain.consensus.base import Agent, Effects, Finality, LocalView, Publish, Rules, SetTimer, Setup, Timed
from chain.consensus.block_tree import BlockRecord
from chain.consensus.quorums import Quorum
from chain.consensus.snowball import ALPHA, BETA, K
from chain.consensus.snowman_polls import PollParameters, Polls
from chain.consensus.traits import Counted, Production, Traits
from chain.consensus.uptime import RunningAgent
from chain.consensus.validators import Agents, Holdings, Keyring, ProtocolContext, build_keyring, is_signed, sign_block
from chain.encoding import decode, encode
from chain.errors import InvalidBlock, InvalidScenario
from chain.ledger.block import Block
from chain.ledger.context import StakeChange
from chain.randomness import draw_weighted
from chain.units import SECOND, NodeId, Span, TimeUs

LEAST_CHANCE: Final = 0.002
"""A series of polls that succeeds less often than this takes minutes to come."""
SEAL_DOMAIN: Final = "snowman-seal"
LOOKAHEAD: Final = 8
"""Number of windows whose proposers a new block wakes. Later proposers check periodically."""
KEPT_PROPOSERS: Final = 1_000
"""Size of the cache of drawn proposers."""
_PROPOSE: Final = "propose"
_WATCH: Final = "watch"


class SnowmanParameters(Timed, frozen=True, forbid_unknown_fields=True):
    """The ``[consensus]`` table of a scenario for Snowman."""

    spans = ("interval", "window", "poll_interval")
    automatic = ("poll_interval",)
    protocol: str = "snowman"
    interval: Span = Span(2 * SECOND)
    """Minimum time between a block and its parent. Avalanche's C-Chain: about 2 s."""
    window: Span = Span(5 * SECOND)
    """How long a proposer has before the next one may propose too (proposervm, ``WindowDuration``)."""
    sample_size: Annotated[int, Meta(ge=1, le=1000)] = K
    """K: number of peers asked in a poll."""
    alpha: Annotated[int, Meta(ge=1, le=1000)] = ALPHA
    """Number of equal answers that make a poll successful; more than half of ``sample_size``."""
    beta: Annotated[int, Meta(ge=1, le=10_000)] = BETA
    """Number of successful polls in a row that accept a block."""
    poll_interval: Span = Span(0)
    """Time between two polls of a node. With 0, a poll begins whenever an earlier one has been answered."""
    concurrent_polls: Annotated[int, Meta(ge=1, le=100)] = 4
    """Number of polls a node may have open (``ConcurrentRepolls``). If ``poll_interval`` is set, an answer must arrive
    within this many intervals."""
    max_processing: Annotated[int, Meta(ge=1, le=1000)] = 10
    """Nodes do not propose on top of this many blocks that are not yet accepted (``OptimalProcessing``)."""
    watts_per_node: Annotated[int, Meta(ge=0, le=10**6)] = 100
    """Power of a running node, in watts."""

    def __post_init__(self) -> None:
        """Check the parameters. Raises InvalidScenario naming the key."""
        super().__post_init__()
        if not self.sample_size < 2 * self.alpha <= 2 * self.sample_size:
            allowed = f"more than half of sample_size, which is {self.sample_size}, and not more than all"
            phrase = f"between {self.sample_size // 2 + 1} and {self.sample_size} (a majority of sample_size)"
            raise InvalidScenario("consensus.alpha", self.alpha, allowed, phrase=phrase)


# Blocks --------------------------------------------------------------------------------------------------------------


class SnowmanSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Snowman's part of the header (``consensus``)."""

    window: int
    """The window that contains the header's time, counted from 0."""
    signature: bytes = b""
    """The proposer's signature of the header without this field."""


class SnowmanState(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """The consensus state after a block."""

    height: int
    time_us: TimeUs


class SnowmanRules(Rules[SnowmanState], Traits):
    """Checks windows and proposers. One object serves every node."""

    finality = Finality.INSTANT
    production = Production.IN_TURNS
    counted = Counted.POLLS
    may_idle = False
    counts_energy = True
    has_overlapping_quorums = False
    clock_tolerance_us = 10 * SECOND  # proposervm, maxSkew

    def __init__(self, parameters: SnowmanParameters, keyring: Keyring, seed: int) -> None:
        self.parameters = parameters
        self.keyring = keyring
        self.seed = seed
        self.timeout_us = parameters.window
        self.cumulative = list(accumulate(validator.power for validator in keyring.validators))
        self._proposers: dict[tuple[int, int], int] = {}  # a cache, since many nodes look up the same windows

    def genesis(self, block: Block) -> SnowmanState:
        return SnowmanState(0, TimeUs(block.header.time_us))

    def get_proposer(self, height: int, window: int) -> int:
        """Return the index of a window's proposer, drawn by stake."""
        index = self._proposers.get((height, window))
        if index is None:
            if len(self._proposers) >= KEPT_PROPOSERS:
                self._proposers.clear()
            index = draw_weighted(self.seed, self.cumulative, "snowman-proposer", height, window)
            self._proposers[height, window] = index
        return index

    def get_window(self, parent: SnowmanState, time_us: int) -> int:
        """Return the window at a time for a child of ``parent``; negative before the first window."""
        return (time_us - parent.time_us - self.parameters.interval) // self.parameters.window

    def check(self, parent: SnowmanState, block: Block) -> None:
        header = block.header
        seal = decode(SnowmanSeal, block.header.consensus)
        window = self.get_window(parent, header.time_us)
        if window < 0 or seal.window != window:
            message = f"window {seal.window} claimed {header.time_us - parent.time_us} µs after the parent: {window}"
            raise InvalidBlock("snowman/window", message)
        proposer = self.keyring.validators[self.get_proposer(parent.height + 1, window)]
        if header.proposer != proposer.account:
            message = f"window {window} is that of {proposer.account.hex()[:16]}…, not of {header.proposer.hex()[:16]}…"
            raise InvalidBlock("snowman/proposer", message)
        if not is_signed(header, seal, self.keyring, proposer.index, SEAL_DOMAIN):
            message = f"{seal.signature.hex()[:16]}… is no signature of this header by {proposer.account.hex()[:16]}…"
            raise InvalidBlock("snowman/signature", message)

    def apply(self, parent: SnowmanState, block: Block, changes: tuple[StakeChange, ...] = ()) -> SnowmanState:
        return SnowmanState(parent.height + 1, TimeUs(block.header.time_us))

    def get_holdings(self, state: SnowmanState, agents: Agents) -> Holdings:
        staked = [validator for validator in self.keyring.validators if validator.power]
        powers = tuple(validator.power for validator in staked)
        nodes = tuple(validator.node for validator in staked)
        size = self.parameters.sample_size
        silent = self.parameters.sample_size - self.parameters.alpha
        return Holdings("stake", powers, silent, size, is_reached_by_equal=False, nodes=nodes)

    def get_quorum(self, total: int) -> Quorum:
        """Return the stake that answers ``alpha`` times in an average poll. Without it, proposals soon stop."""
        return Quorum(-(-total * self.parameters.alpha // self.parameters.sample_size), is_needed_for_blocks=True)

    def may_decide(self, share: float) -> bool:
        """Return whether enough polls in a row succeed soon, if a share of the stake answers. No run depends on it."""
        size = self.parameters.sample_size
        answers = range(self.parameters.alpha, size + 1)
        success = sum(comb(size, count) * share**count * (1 - share) ** (size - count) for count in answers)
        return bool(success**self.parameters.beta >= LEAST_CHANCE)

    def weight(self, state: SnowmanState) -> int:
        return state.height

    def head(self, view: LocalView) -> BlockRecord:
        """Return the preferred tip: from the last accepted block, follow the children that polls or arrival favour."""
        tip = view.latest_final()
        children: dict[int, list[BlockRecord]] = {}
        for record in view.iter_known(tip):
            assert record.parent is not None
            children.setdefault(record.parent.index, []).append(record)
        while tip.index in children:
            known = children[tip.index]
            chosen = view.get_choice(tip) if len(known) > 1 else None
            tip = chosen or min(known, key=lambda record: (view.get_known_us(record), record.hash))
        return tip

    def wakes_agents(self, parent: SnowmanState, state: SnowmanState) -> list[int]:
        """Return the proposers of the first windows after a block."""
        indexes = [self.get_proposer(state.height + 1, window) for window in range(LOOKAHEAD)]
        return [self.keyring.validators[index].node for index in dict.fromkeys(indexes)]


class Proposer(RunningAgent):
    """An honest validator. In its window it builds on its preferred block."""

    __slots__ = ("index", "rules")

    def __init__(self, rules: SnowmanRules, index: int) -> None:
        self.rules = rules
        self.index = index
        super().__init__(rules.parameters.watts_per_node)

    def start(self, view: LocalView) -> Effects:
        return [*super().start(view), self._watch(view)]

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        return self.plan(view)

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        if name == _WATCH:
            state = view.heaviest().state
            is_late = self.rules.get_window(state, view.now_us) >= LOOKAHEAD
            return [*(self.plan(view) if is_late else ()), self._watch(view)]
        head = self.rules.head(view)
        window = self.rules.get_window(head.state, view.now_us)
        if window < 0 or self.rules.get_proposer(head.height + 1, window) != self.index:
            return self.plan(view)  # its preference has changed since the timer was set
        if head.height - view.latest_final().height >= self.rules.parameters.max_processing:
            return ()
        seal = SnowmanSeal(window)
        block = view.build_block(head.hash, encode(seal))
        return [Publish(sign_block(block, seal, self.rules.keyring, self.index, SEAL_DOMAIN))]

    def plan(self, view: LocalView) -> Effects:
        """Return a timer for this proposer's next window after the preferred block, if it is near."""
        rules = self.rules
        head = self.rules.head(view)
        first = max(0, rules.get_window(head.state, view.now_us))
        for window in range(first, first + LOOKAHEAD):
            if rules.get_proposer(head.height + 1, window) == self.index:
                begin_us = head.state.time_us + rules.parameters.interval + window * rules.parameters.window
                return [SetTimer(_PROPOSE, TimeUs(max(view.now_us, begin_us)))]
        return ()

    def _watch(self, view: LocalView) -> SetTimer:
        return SetTimer(_WATCH, TimeUs(view.now_us + LOOKAHEAD * self.rules.parameters.window))


class Bystander(RunningAgent):
    """A node without stake. It polls others but is never polled."""


def build(parameters: SnowmanParameters, context: ProtocolContext) -> Setup[SnowmanState]:
    """Return the rules, a proposer for every node with stake, and the polls of all nodes."""
    staking = [NodeId(node) for node, stake in enumerate(context.stakes) if stake]
    keyring = build_keyring(context, staking, [context.stakes[node] for node in staking])
    rules = SnowmanRules(parameters, keyring, context.seed)
    agents: dict[NodeId, Agent] = {NodeId(node): Bystander(parameters.watts_per_node) for node in range(context.nodes)}
    agents |= {validator.node: Proposer(rules, validator.index) for validator in keyring.validators}
    p = parameters
    polls = PollParameters(
        sample_size=p.sample_size,
        alpha=p.alpha,
        beta=p.beta,
        interval_us=p.poll_interval,
        concurrent=p.concurrent_polls,
        max_processing=p.max_processing,
    )
    if context.rules_version >= 5:
        polls = polls._replace(patience=p.beta)
    return Setup(name=p.protocol, rules=rules, agents=agents, depth=0, ensemble=Polls(polls, context.stakes))
