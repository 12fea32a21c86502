"""The events of a scenario that a run has refused, such as an attack that its protocol doesn't have."""

from bisect import bisect_left
from collections.abc import Iterator
from typing import Final, NamedTuple

from app.base.formatting import format_clock_seconds, insert_names, to_sentence
from app.base.text import clean
from app.run.commands.command_words import name_command
from chain.simulation import commands as c
from chain.simulation.planned_payment import Pay
from chain.simulation.world import World
from chain.units import TimeUs

_REQUESTS: Final = (c.SubmitTransaction, c.RequestCoins, c.SharePayload)
"""Scenarios about permissions have these refused on purpose."""


class SkippedEvent(NamedTuple):
    """An event without effect."""

    position: int
    """That of its refusal in the history."""
    command: c.Command

    def describe(self, world: World) -> str:
        """Return the event and the reason, as sentences."""
        record = world.history.records[self.position]
        event = clean(name_command(world, self.command), 120)  # nothing has accepted its values
        reason = to_sentence(clean(insert_names(world, record.reason), 200))
        return f"Skipped “{event}”, planned for {format_clock_seconds(record.time_us)}. {reason}"


def list_skipped(world: World, since_us: int, until_us: int) -> list[SkippedEvent]:
    """Return the events that were refused between two times, inclusive."""
    planned: dict[TimeUs, list[c.Command]] = {}
    for at_us, command in world.setup.events:
        if since_us <= at_us <= until_us:
            planned.setdefault(at_us, []).append(command)
    skipped = (event for at_us in sorted(planned) for event in _iter_skipped(world, at_us, planned[at_us]))
    return [event for event in skipped if not isinstance(event.command, _REQUESTS)]


def _iter_skipped(world: World, at_us: TimeUs, commands: list[c.Command]) -> Iterator[SkippedEvent]:
    """A refusal doesn't keep its command. But the events of a moment each leave a record, in their order."""
    records = world.history.records
    start, stop = (bisect_left(records, bound, key=lambda record: record.time_us) for bound in (at_us, at_us + 1))
    indices = iter(range(start, stop))
    for command in commands:
        for index in indices:
            if records[index].kind == "refused-command":
                yield SkippedEvent(index, command)
                break
            if world.history.commands.get(index) == command:
                if isinstance(command, Pay) and index + 1 < stop and records[index + 1].kind == "refused-transaction":
                    yield SkippedEvent(index + 1, command)
                break
