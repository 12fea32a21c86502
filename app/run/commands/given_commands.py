"""The commands that a run was given."""

from collections.abc import Iterator

from chain.simulation.commands import Command
from chain.simulation.world import World
from chain.units import TimeUs


def iter_commands(world: World, since_us: int, at_us: int) -> Iterator[tuple[TimeUs, Command]]:
    """Yield the commands of a time span, newest first.

    The end is excluded: a command at that moment exists when a save is graded, but not yet when the goal was reached.
    """
    for index, command in reversed(world.history.commands.items()):
        time_us = world.history.records[index].time_us
        if since_us <= time_us < at_us:
            yield time_us, command
