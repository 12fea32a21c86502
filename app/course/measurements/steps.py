"""The step: its time, its commands, and what the learner has entered."""

import re

from app.course.probe import Probe, get_command_name
from chain.units import SECOND


def measure_field(probe: Probe, key: str) -> str:
    """Return what the learner has entered in a field of a puzzle, as text."""
    return probe.fields.get(key, "").strip()


def measure_number(probe: Probe, key: str) -> int:
    """Return the whole number in a field of a puzzle; -1 if there is none."""
    text = measure_field(probe, key)
    return int(text) if re.fullmatch(r"[0-9]{1,18}", text) else -1


def measure_which(_: Probe, words: str, *conditions: bool) -> str:
    """Return the words whose conditions hold, as a pick of several choices has them: `which('a b', 1 > 2, 2 > 1)`."""
    return " ".join(word for word, holds in zip(str(words).split(), conditions, strict=True) if holds)


def measure_seconds(probe: Probe) -> float:
    """Return the time since the step began."""
    return (probe.at_us - probe.since_us) / SECOND


def measure_commands(probe: Probe, name: str = "") -> int:
    """Return the number of commands given during the step, or of those with a name such as ``mine-block``."""
    return sum(name in ("", get_command_name(command)) for _, command in probe.iter_commands())


def measure_seconds_since_command(probe: Probe, name: str = "") -> float:
    """Return the time since the step's latest command, or the latest with a name; -1 if there is none."""
    times = (time_us for time_us, command in probe.iter_commands() if name in ("", get_command_name(command)))
    latest_us = next(times, None)
    return -1 if latest_us is None else (probe.at_us - latest_us) / SECOND


def measure_seconds_between_commands(probe: Probe, name: str = "") -> float:
    """Return the time from the step's first command to its latest, or between those with a name."""
    times = [time_us for time_us, command in probe.iter_commands() if name in ("", get_command_name(command))]
    return (times[0] - times[-1]) / SECOND if times else 0


def measure_command_value(probe: Probe, name: str, field: str) -> float | str:
    """Return a field of the step's latest command with a name; -1 if there is none."""
    for _, command in probe.iter_commands():
        if get_command_name(command) == name and field in command.__struct_fields__:
            value = getattr(command, field)
            return value if isinstance(value, int | float) else str(value)
    return -1


def measure_nodes(probe: Probe) -> int:
    """Return the number of nodes."""
    return probe.world.node_count


def measure_online(probe: Probe) -> int:
    """Return the number of nodes that are running."""
    return sum(probe.world.network.links.is_online(node, probe.at_us) for node in range(probe.world.node_count))
