"""Byzantine nodes, which wrap an honest agent and alter its effects, and the simplest behaviours.

A behaviour can suppress, delay, duplicate or falsify what the honest agent would do. It can do only what a real node
could: it signs with its own keys, and its neighbours refuse anything invalid (chain/simulation/publishing.py). Evidence
and slashing follow from the protocol's rules.

Source: Lamport, Shostak and Pease, The Byzantine Generals Problem (TOPLAS 1982), with signed messages: a traitor can do
anything except forge signatures.
"""

from collections.abc import Callable
from typing import Any, Final, cast

from msgspec.structs import replace

from chain.consensus.base import Agent, Await, Broadcast, Effect, Effects, LocalView, Publish, SetTimer
from chain.consensus.block_tree import BlockRecord
from chain.ledger.block import Block
from chain.ledger.transaction import SignedTransaction
from chain.units import Address, Hash, TimeUs

RELEASE: Final = "release (dishonest)"
"""The timer of a behaviour, under a name that no protocol gives to one of its own."""
Handler = Callable[[Agent, LocalView], Effects]
"""A handler call without its agent and view, so that a behaviour can vary both or call it repeatedly."""


class OtherView:
    """A node's view with a different time or best block, or with other transactions for new blocks, or none."""

    def __init__(
        self,
        view: LocalView,
        now_us: int | None = None,
        best: BlockRecord | None = None,
        is_empty: bool = False,
        instead: tuple[SignedTransaction, ...] = (),
    ) -> None:
        self._view = view
        self._best = best
        self._is_empty = is_empty
        self._instead = instead
        self.now_us = TimeUs(view.now_us if now_us is None else now_us)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._view, name)

    def heaviest(self) -> BlockRecord:
        return self._best or self._view.heaviest()

    def build_block(
        self,
        parent: Hash,
        consensus: bytes,
        later_us: int = 0,
        is_empty: bool = False,
        instead: tuple[SignedTransaction, ...] = (),
        proposer: Address | None = None,
    ) -> Block:
        least_us = self._get_parent(parent).block.header.time_us + 1
        shift_us = max(self.now_us, least_us) - max(self._view.now_us, least_us)
        what = is_empty or self._is_empty, instead or self._instead
        return self._view.build_block(parent, consensus, later_us + shift_us, *what, proposer)

    def _get_parent(self, parent: Hash) -> BlockRecord:
        """Return the block to build on. As with a plain view, the node may so far know only its hash."""
        record = self._best or self.get_published(parent)
        if record is None:
            raise KeyError(parent)
        return record


class Byzantine(Agent):
    """A node that deviates from the protocol. Each behaviour overrides ``act``."""

    name = ""
    """Name in the command TurnByzantine."""
    summary = "breaks the protocol"
    """Description shown after the node's name."""
    timers: tuple[str, ...] = ()
    """Names of further timers that end with the behaviour, as ``RELEASE`` does."""

    def __init__(self, honest: Agent) -> None:
        self.honest = honest
        """The wrapped honest agent, which keeps the protocol's state."""

    def __getattr__(self, name: str) -> Any:
        if name == "honest":
            raise AttributeError(name)  # not set yet during copying
        return getattr(self.honest, name)

    def act(self, view: LocalView, handle: Handler) -> Effects:
        """Return the node's effects in place of ``handle(self.honest, view)``."""
        return handle(self.honest, view)

    def start(self, view: LocalView) -> Effects:
        return self.act(view, lambda agent, seen: agent.start(seen))

    def stop(self, view: LocalView) -> None:
        self.honest.stop(view)

    def on_block(self, view: LocalView, block: BlockRecord) -> Effects:
        return self.act(view, lambda agent, seen: agent.on_block(seen, block))

    def on_message(self, view: LocalView, message: Any) -> Effects:
        return self.act(view, lambda agent, seen: agent.on_message(seen, message))

    def on_quorum(self, view: LocalView, quorum: Await) -> Effects:
        return self.act(view, lambda agent, seen: agent.on_quorum(seen, quorum))

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        return self.act(view, lambda agent, seen: agent.on_timer(seen, name, data))

    def on_refused(self, view: LocalView) -> Effects:
        return self.act(view, lambda agent, seen: agent.on_refused(seen))

    def on_resume(self, view: LocalView) -> Effects:
        return self.act(view, lambda agent, seen: agent.on_resume(seen))

    def on_demand(self, view: LocalView) -> Effects:
        return self.act(view, lambda agent, seen: agent.on_demand(seen))

    def compute_energy_joules(self, now_us: TimeUs) -> int:
        return self.honest.compute_energy_joules(now_us)

    def copy(self) -> Byzantine:
        other = super().copy()
        assert isinstance(other, Byzantine)
        other.honest = self.honest.copy()
        return other


def unwrap(agent: Agent) -> Agent:
    """Return the honest agent inside any behaviour and wrong clock."""
    while isinstance(agent, Byzantine):
        agent = agent.honest
    return agent


class Silent(Byzantine):
    """Follows the chain but sends no blocks or messages. To others it looks as if it had crashed."""

    name = "silent"
    summary = "says nothing, though it runs"

    def act(self, view: LocalView, handle: Handler) -> Effects:
        return [effect for effect in handle(self.honest, view) if not isinstance(effect, Publish | Broadcast)]


class Censoring(Byzantine):
    """Proposes empty blocks. The more proposers do, the longer users wait for inclusion."""

    name = "censoring"
    summary = "leaves all payments out of its blocks"

    def act(self, view: LocalView, handle: Handler) -> Effects:
        return handle(self.honest, cast(LocalView, OtherView(view, is_empty=True)))


class Withholding(Byzantine):
    """Delays its blocks by one interval, or the proposals that carry them (Tendermint, Raft). Votes are on time."""

    name = "withholding"
    summary = "keeps what it makes to itself for a while"
    timer = RELEASE

    def __init__(self, honest: Agent) -> None:
        super().__init__(honest)
        self.withheld: tuple[Effect, ...] = ()
        """Effects to release later."""

    def act(self, view: LocalView, handle: Handler) -> Effects:
        effects = list[Effect]()
        kept = list[Effect]()
        for effect in handle(self.honest, view):
            has_block = isinstance(effect, Publish) or (isinstance(effect, Broadcast) and effect.block is not None)
            (kept if has_block else effects).append(effect)
        if not kept:
            return effects
        self.withheld = (*self.withheld, *kept)
        return [*effects, SetTimer(self.timer, TimeUs(view.now_us + get_interval_us(self.honest)))]

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        if name != self.timer:
            return super().on_timer(view, name, data)
        released = self.withheld
        self.withheld = ()
        return released


def get_interval_us(agent: Any) -> int:
    """Return the interval of an agent's protocol."""
    return int(agent.rules.interval_us)


class Forging(Byzantine):
    """Publishes blocks with a false state root, as if it had credited itself coins.

    Its neighbours execute the block, get a different state, and neither accept nor relay it. Under proof of work, the
    falsified header also invalidates the nonce.
    """

    name = "forging"
    summary = "makes blocks that break a rule"

    def act(self, view: LocalView, handle: Handler) -> Effects:
        return [_falsify(effect) for effect in handle(self.honest, view)]


def _falsify(effect: Effect) -> Effect:
    if isinstance(effect, Publish):
        return Publish(falsify(effect.block))
    if isinstance(effect, Broadcast) and effect.block is not None:
        return Broadcast(effect.message, effect.wakes, falsify(effect.block), effect.target)
    return effect


def falsify(block: Block) -> Block:
    """Return the block with a false state root, which also invalidates its signature."""
    false_root = Hash(bytes(byte ^ 0xFF for byte in block.header.state_root))
    return Block(replace(block.header, state_root=false_root), block.transactions)


class WrongClock(Byzantine):
    """Follows the protocol with a wrong clock, so it always acts too early or too late."""

    name = "clock-skew"
    summary = "has a wrong clock"

    def __init__(self, honest: Agent, ahead_us: int, *, keeps_delays: bool = False) -> None:
        super().__init__(honest)
        self.ahead_us = ahead_us
        self.keeps_delays = keeps_delays
        """Whether its timers run on while the clock is before the start of the run, and therefore reads zero."""

    def act(self, view: LocalView, handle: Handler) -> Effects:
        # Runs of rules version 4 depend on this being a generator: see `leave_stray` in chain/simulation/apply.py.
        read_us = max(0, view.now_us + self.ahead_us)
        ahead_us = read_us - view.now_us if self.keeps_delays else self.ahead_us
        for effect in list(handle(self.honest, cast(LocalView, OtherView(view, read_us)))):
            if isinstance(effect, SetTimer):
                yield replace(effect, at_us=TimeUs(max(view.now_us, effect.at_us - ahead_us)))
            else:
                yield effect


def is_dishonest(agent: Agent | None) -> bool:
    """Return whether an agent breaks the protocol. One that only has a wrong clock follows it."""
    while isinstance(agent, WrongClock):
        agent = agent.honest
    return isinstance(agent, Byzantine)
