"""Stands between the engine and a user's rules and agents, so that their mistakes raise InvalidProtocol with a line.

Each object moves to a subclass of its own class, whose methods check the original ones. Unlike a wrapper, it remains
what the engine takes it for, such as a miner, or rules with a keyring. Shipped protocols don't pay for any of this.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field
from functools import wraps
from typing import Any, Final

from chain.consensus.agent_copies import copy_into
from chain.consensus.base import Agent, Envelope, Finality, Rules, Setup
from chain.consensus.block_tree import BlockRecord
from chain.consensus.file_effects import INTEGER, Expected, check_topic, check_type, read_effects
from chain.consensus.protocol_file import Misuse, ProtocolFile
from chain.consensus.quorums import Quorum
from chain.consensus.validators import HasKeyring, Holdings, Keyring, ProtocolContext
from chain.errors import CommandRefused, InvalidBlock, InvalidEncoding, InvalidMessage
from chain.units import TimeUs, format_time

Method = Callable[..., Any]

MAX_CALLS_AT_ONCE: Final = {
    **dict.fromkeys(("start", "on_timer", "on_refused", "on_resume"), 1_000),
    **dict.fromkeys(("on_block", "on_quorum", "on_demand"), 10_000),
    "on_message": 100_000,
}
"""How often each handler may act in one microsecond. When a partition heals, its whole backlog can arrive in one."""
_ANYTHING: Final[Expected] = (object, "anything")
_NO_VERDICT: Final[Expected] = (type(None), "None (to refuse a block, raise InvalidBlock)")
_RECORD: Final[Expected] = (BlockRecord, "a BlockRecord")
_RULES_RESULTS: Final[dict[str, Expected]] = {
    "genesis": _ANYTHING,
    "check": _NO_VERDICT,
    "check_references": _NO_VERDICT,
    "compute_rewards": (Iterable, "a tuple of rewards"),
    "apply": _ANYTHING,
    "weight": INTEGER,
    "head": _RECORD,
    "finalized": _RECORD,
    "wakes_agents": (bool | Collection, "True, False or a list of nodes"),
    "get_holdings": (Holdings, "Holdings"),
    "get_quorum": (Quorum, "a Quorum"),
    "check_message": (Envelope, "an Envelope"),
}
_AGENT_RESULTS: Final[dict[str, Expected]] = {
    "stop": _ANYTHING,
    "compute_energy_joules": (int | float, "a number"),
    "build_twin": (Agent, "an Agent"),
}
_REFUSALS: Final[dict[str, tuple[type[Exception], ...]]] = {
    **dict.fromkeys(("check", "check_references", "compute_rewards"), (InvalidBlock, InvalidEncoding)),
    "check_message": (InvalidMessage,),
    "on_demand": (CommandRefused,),
}
"""Exceptions that are answers, not mistakes."""


@dataclass(slots=True)
class _Watch:
    """What the guard remembers of an agent."""

    now_us: int = -1
    calls: Counter[str] = field(default_factory=Counter)
    """How often each handler has acted at ``now_us``."""
    has_clock_jumped: bool = False
    """If so, a timer in the past need not be the author's mistake."""
    is_acting: bool = False
    is_copy: bool = False
    """Whether its block records may still be those of the run that it was copied from."""

    def count(self, handler: str, now_us: TimeUs) -> None:
        if now_us != self.now_us:
            self.now_us = now_us
            self.calls.clear()
        self.calls[handler] += 1
        if self.calls[handler] > MAX_CALLS_AT_ONCE[handler]:
            raise Misuse(
                f"it has acted {MAX_CALLS_AT_ONCE[handler]} times at {format_time(now_us)}, so time can't advance. "
                "Its effects keep waking it, as a timer for view.now_us does"
            )


def guard_setup(file: ProtocolFile, setup: Setup[Any], context: ProtocolContext, interval_us: int) -> None:
    """Check what ``build`` has returned, and guard its rules and agents. Raises Misuse, InvalidProtocol."""
    check_type("the result", setup, (Setup, "a Setup"))
    check_type("Setup.rules", setup.rules, (Rules, "an instance of Rules"))
    check_type("Setup.agents", setup.agents, (dict, "a dictionary of agents by node"))
    check_type("Setup.depth", setup.depth, INTEGER)
    if not setup.agents:
        raise Misuse("no node has an agent")
    for node, agent in setup.agents.items():
        check_type("each of Setup.agents", agent, (Agent, "an instance of Agent"))
        if node not in range(context.nodes):
            raise Misuse(f"there is an agent for node {node!r}, but the nodes are 0 to {context.nodes - 1}")
    _guard_rules(file, setup.rules, interval_us)
    _guard_agents(file, setup, context)


def _guard_rules(file: ProtocolFile, rules: Rules[Any], interval_us: int) -> None:
    kind = type(rules)
    with file.blaming(kind):
        kinds = ", ".join(map(str, Finality))
        check_type("the attribute finality", getattr(rules, "finality", None), (Finality, f"one of {kinds}"))
        if isinstance(rules, HasKeyring):
            check_type("the attribute keyring", rules.keyring, (Keyring, "the result of build_keyring"))
    if not hasattr(rules, "interval_us"):
        object.__setattr__(rules, "interval_us", int(interval_us))
    object.__setattr__(rules, "__class__", _derive(kind, _guard_methods(file, kind, Rules, _RULES_RESULTS)))


def _guard_agents(file: ProtocolFile, setup: Setup[Any], context: ProtocolContext) -> None:
    chooses_woken = setup.ensemble is not None or type(setup.rules).wakes_agents is not Rules.wakes_agents
    guarded = {}
    for kind in dict.fromkeys(type(agent) for agent in setup.agents.values()):
        members: dict[str, Any] = _guard_methods(file, kind, Agent, _AGENT_RESULTS)
        members |= {name: _guard_handler(file, kind, name, setup.rules, context) for name in MAX_CALLS_AT_ONCE}
        members["copy"] = _build_copy(file, kind)
        if kind.on_block is not Agent.on_block and not chooses_woken:  # it would never be called
            members["hears_blocks"] = True
        guarded[kind] = _derive(kind, members)
    for agent in setup.agents.values():
        object.__setattr__(agent, "__class__", guarded.get(type(agent), type(agent)))  # nodes may share an agent
        object.__setattr__(agent, "_guard_watch", _Watch())
        if not hasattr(agent, "rules"):  # Byzantine behaviours find the interval there
            object.__setattr__(agent, "rules", setup.rules)


def _derive(kind: type, members: dict[str, Any]) -> type:
    return type(kind.__name__, (kind,), members | {"__slots__": (), "__module__": kind.__module__})


def _guard_methods(file: ProtocolFile, kind: type, base: type, results: dict[str, Expected]) -> dict[str, Method]:
    """Return guards for the methods that a class overrides. The engine takes shortcuts for some of the others."""
    overridden = [name for name in results if getattr(kind, name) is not getattr(base, name)]
    return {name: _guard_method(file, kind, name, results[name]) for name in overridden}


def _bind(owner: Any, kind: type, name: str) -> Any:
    """Return the original method, which may be a static one."""
    member = next(vars(base)[name] for base in kind.__mro__ if name in vars(base))
    return member.__get__(owner, kind)


def _guard_method(file: ProtocolFile, kind: type, name: str, expected: Expected) -> Method:
    @wraps(getattr(kind, name))
    def guarded(owner: Any, /, *arguments: Any, **options: Any) -> Any:
        try:
            result = _bind(owner, kind, name)(*arguments, **options)
            check_type("the result", result, expected)
            if isinstance(result, Envelope):
                _check_envelope(result)
        except (Exception, SystemExit) as error:
            file.blame(error, getattr(kind, name), _REFUSALS.get(name, ()))
        return result

    return guarded


def _check_envelope(envelope: Envelope) -> None:
    check_topic(envelope.topic)
    check_type("Envelope.value", envelope.value, (bytes, "bytes"))
    check_type("Envelope.sender", envelope.sender, INTEGER)
    check_type("Envelope.weight", envelope.weight, INTEGER)


def _guard_handler(file: ProtocolFile, kind: type, name: str, rules: Rules[Any], context: ProtocolContext) -> Method:
    handler = getattr(kind, name)

    @wraps(handler)
    def guarded(agent: Any, /, view: Any, *arguments: Any, **options: Any) -> Any:
        if agent._guard_watch.is_acting:  # one handler calls another, and may do what it likes with the result
            return handler(agent, view, *arguments, **options)
        if agent._guard_watch.is_copy:
            copy_into(agent, agent, lambda record: view.get_published(record.hash) or record)
        watch = agent._guard_watch
        watch.is_copy = False
        true_us = view.get_true_us()
        watch.has_clock_jumped |= view.now_us != true_us
        watch.is_acting = True
        try:
            result = handler(agent, view, *arguments, **options)
            effects = read_effects(result, view, rules, context, has_clock_jumped=watch.has_clock_jumped)
            if effects:
                watch.count(name, true_us)
        except (Exception, SystemExit) as error:
            file.blame(error, handler, _REFUSALS.get(name, ()))
        finally:
            watch.is_acting = False
        return effects

    return guarded


def _build_copy(file: ProtocolFile, kind: type) -> Method:
    def copy(agent: Agent) -> Any:
        other: Any = object.__new__(type(agent))
        with file.blaming(kind):
            try:
                copy_into(agent, other)
            except TypeError as error:
                raise Misuse(f"an attribute can't be copied, which going back in time needs ({error})") from None
        other._guard_watch.is_acting = False
        other._guard_watch.is_copy = True
        return other

    return copy
