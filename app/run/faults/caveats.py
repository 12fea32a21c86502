"""Notes on events that don't do what their author may expect: they come too late, or meet a simplification."""

from collections.abc import Iterable
from typing import Final, NamedTuple

from app.base.formatting import plural
from chain.scenario import Scenario, get_consensus_parameters
from chain.simulation.commands import ClockSkew, Command
from chain.simulation.fault_base import read_span
from chain.units import HOUR, SECOND, Span

_ACCEPTS: Final = "nodes accept blocks from the future"
_STALLS: Final = f"{_ACCEPTS}, so one fast clock can stall the chain"


class _ClockRule(NamedTuple):
    """How a wrong clock is treated here and in the real protocol. Each protocol's page names the source."""

    simulated: str
    real: str
    tolerance_us: int = 0
    """The skew that real nodes accept too."""


_CLOCK_RULES: Final = {
    "proof-of-work": _ClockRule(_ACCEPTS, "Bitcoin rejects blocks over 2 hours ahead of a node's clock", 2 * HOUR),
    "ghost": _ClockRule(_ACCEPTS, "Ethereum did not accept blocks over 15 s ahead of a node's clock", 15 * SECOND),
    "proof-of-stake": _ClockRule(_STALLS, "Ethereum ignores a block until its slot begins"),
    "delegated-proof-of-stake": _ClockRule(_STALLS, "EOS rejects blocks that are 7 s or more ahead"),
    "proof-of-authority": _ClockRule(_STALLS, "Real Clique and Aura nodes accept no block before its time"),
    "snowman": _ClockRule(_STALLS, "Avalanche rejects blocks that are over 10 s ahead", 10 * SECOND),
    "tendermint": _ClockRule(
        "validators wait for the last block's timestamp, so one fast clock can halt the chain",
        "Real validators use their own timers, and would keep going",
    ),
}


def describe_simplification(command: Command, protocol: str) -> str:
    """Return how the real protocol would react differently to a command; empty if no difference is known."""
    rule = _CLOCK_RULES.get(protocol)
    if rule is None or not isinstance(command, ClockSkew) or abs(read_span(command.by)) <= rule.tolerance_us:
        return ""
    return f"Simplified in {protocol}: {rule.simulated}. {rule.real}."


def list_caveats(runs: Iterable[Scenario], until_us: int) -> list[str]:
    """Return the notes on the events of some runs that end at a time, each note once."""
    notes = []
    for run in runs:
        protocol = get_consensus_parameters(run).protocol
        notes.append(_describe_late_events(run, until_us))
        notes += [describe_simplification(event.command, protocol) for event in run.event if event.at <= until_us]
    return [note for note in dict.fromkeys(notes) if note]


def _describe_late_events(scenario: Scenario, until_us: int) -> str:
    """Return which events come too late to affect a run; empty if none does."""
    late = [event for event in scenario.event if event.at > until_us]
    if not late:
        return ""
    first = min(late, key=lambda event: event.at)
    name = first.command.__struct_config__.tag
    others = f" and {plural(len(late) - 1, 'further event')}" if len(late) > 1 else ""
    return f"The run ends at {Span(until_us)}, so it never reaches the event '{name}' at {first.at}{others}."
