"""A node that holds the keys of its accomplices, and takes part in their names as well as in its own.

The accomplices are on the other side of a partition, where they follow the protocol, too. So each of their keys signs
one history there, and another one here. No single message is invalid, and neither side can tell that it is being lied
to until it hears the other.

Source of the method: Bano et al., "Twins: BFT Systems Made Robust" (arXiv:2004.10617).
"""

from collections.abc import Iterator
from typing import Any, Final, cast

from msgspec.structs import replace

from chain.adversary.byzantine import Byzantine, Handler
from chain.consensus.base import Agent, Await, Broadcast, CancelTimer, Effect, Effects, LocalView, SetTimer
from chain.consensus.delegated_proof_of_stake import DelegatedRules
from chain.ledger.block import Block
from chain.units import Address, Hash

SEPARATOR: Final = "@"
"""Joins the name of a twin's timer or quorum and the twin's index."""


class _TwinView:
    """The host's view, in which new blocks name the twin as their proposer."""

    def __init__(self, view: LocalView, account: Address, later_us: int) -> None:
        self._view = view
        self._account = account
        self._later_us = later_us

    def __getattr__(self, name: str) -> Any:
        return getattr(self._view, name)

    def build_block(self, parent: Hash, consensus: bytes) -> Block:
        return self._view.build_block(parent, consensus, self._later_us, proposer=self._account)


class Colluding(Byzantine):
    """Runs a twin of each absent accomplice beside its own agent."""

    name = "colluding"
    summary = "also signs for its accomplices on the other side"
    hears_blocks = True

    def __init__(self, honest: Agent, twins: tuple[Agent, ...], accounts: tuple[Address, ...]) -> None:
        super().__init__(honest)
        self.twins = twins
        self.accounts = accounts
        """The account of each twin."""
        self.has_started = False

    def act(self, view: LocalView, handle: Handler) -> Effects:
        effects = list(handle(self.honest, view))
        handle_twin = handle if self.has_started else _start
        self.has_started = True
        for index in range(len(self.twins)):
            effects += self._run_twin(view, index, handle_twin)
        return effects

    def on_timer(self, view: LocalView, name: str, data: int) -> Effects:
        own_name, index = _split(name)
        if index is None:
            return self.honest.on_timer(view, name, data)
        return self._run_twin(view, index, lambda twin, seen: twin.on_timer(seen, own_name, data))

    def on_quorum(self, view: LocalView, quorum: Await) -> Effects:
        own_name, index = _split(quorum.name)
        if index is None:
            return self.honest.on_quorum(view, quorum)
        if index >= len(self.twins):
            return ()  # awaited during an earlier collusion
        return self._run_twin(view, index, lambda twin, seen: twin.on_quorum(seen, replace(quorum, name=own_name)))

    def _run_twin(self, view: LocalView, index: int, handle: Handler) -> list[Effect]:
        twin = self.twins[index]
        is_timed = isinstance(getattr(twin, "rules", None), DelegatedRules)  # the slot determines a header's time
        later_us = 0 if is_timed else 1  # so that its block differs from the accomplice's
        seen = cast(LocalView, _TwinView(view, self.accounts[index], later_us))
        return list(self._mark(handle(twin, seen), index))

    def _mark(self, effects: Effects, index: int) -> Iterator[Effect]:
        """Keep a twin's effects apart from those of the host and of the accomplice."""
        for effect in effects:
            if isinstance(effect, SetTimer | CancelTimer | Await):
                name = f"{effect.name}{SEPARATOR}{index}"
                if isinstance(effect, SetTimer) and name not in self.timers:
                    self.timers = (*self.timers, name)
                yield replace(effect, name=name)
            elif isinstance(effect, Broadcast):
                yield replace(effect, is_from_twin=True)
            else:
                yield effect

    def copy(self) -> Colluding:
        other = super().copy()
        assert isinstance(other, Colluding)
        other.twins = tuple(twin.copy() for twin in self.twins)
        return other


def _start(agent: Agent, view: LocalView) -> Effects:
    return agent.start(view)


def _split(name: str) -> tuple[str, int | None]:
    """Return the name that an agent gave to a timer or quorum, and its index if it is a twin."""
    own_name, _, index = name.partition(SEPARATOR)
    return own_name, int(index) if index else None
