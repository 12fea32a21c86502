"""Notes on events that don't do what their author may expect: they come too late, or meet a simplification."""

from collections.abc import Iterable

from app.base.formatting import plural
from app.run.protocols.presentation import find_presentation
from chain.scenario import Scenario, get_consensus_parameters
from chain.simulation.commands import ClockSkew, Command
from chain.simulation.fault_base import read_span
from chain.units import Span


def describe_simplification(command: Command, protocol: str) -> str:
    """Return how the real protocol would react differently to a command; empty if no difference is known."""
    if not isinstance(command, ClockSkew):
        return ""
    rule = find_presentation(protocol).clock_rule
    if rule is None or abs(read_span(command.by)) <= rule.tolerance_us:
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
