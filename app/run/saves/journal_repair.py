"""Restores the run of a journal beyond its damaged lines.

A run follows from its scenario, seed and commands, and each line has a digest of all that went before. So the run is
executed again with the commands that can still be read, and the digests of the later lines show how far that is the
run that was recorded. Nothing is guessed: the result ends before a command that is lost.
"""

import json
import re
from collections.abc import Sequence
from contextlib import suppress
from typing import Any, Final, NamedTuple

import msgspec

from chain.errors import ChainroomError
from chain.replay import Bookmark
from chain.scenario import build, convert_scenario
from chain.simulation.commands import CommandEntry
from chain.simulation.simulation import Simulation
from chain.units import Span


class _RecordedLine(msgspec.Struct):
    """What is needed of a line. The digests of single events are computed again."""

    rules_version: int = 0
    scenario: dict[str, Any] = {}
    seed: int = 0
    commands: list[CommandEntry] = []
    end_us: int | None = None
    steps: int | None = None
    digest: str = ""
    bookmarks: tuple[Bookmark, ...] | None = None
    is_playing: bool | None = None
    is_recording: bool | None = None
    notes: str | None = None
    scheduled: str | None = None
    tag: str | None = None
    origin: str | None = None
    written_s: float | None = None


_VIEW_KEYS: Final = ("is_playing", "is_recording", "notes", "scheduled", "tag", "origin", "written_s")


class RepairedRun(NamedTuple):
    """A run as it was when a line was written."""

    simulation: Simulation
    line_count: int
    """How many lines it covers."""
    bookmarks: tuple[Bookmark, ...]
    view: dict[str, Any]


def repair_run(lines: Sequence[bytes]) -> RepairedRun | None:
    """Return the run up to the last line whose digest can be reproduced, or None if there is no such line."""
    recorded = [_salvage(line) for line in lines]
    try:
        simulation, count = _execute(recorded)
        if 0 < count < len(recorded):
            simulation, count = _execute(recorded[:count])
    except ChainroomError, OSError:  # the scenario or its rules version is lost
        return None
    if not count:
        return None
    known: dict[str, Any] = {}
    for line in recorded[:count]:
        known |= {key: value for key, value in msgspec.structs.asdict(line).items() if value is not None}
    view: dict[str, Any] = {key: known[key] for key in _VIEW_KEYS if key in known}
    return RepairedRun(simulation, count, known.get("bookmarks", ()), view)


def _salvage(line: bytes) -> _RecordedLine:
    """Return those values of a line that are intact, whatever has happened to the others."""
    text = line.decode(errors="replace")
    values = {}
    for field in msgspec.structs.fields(_RecordedLine):
        for match in re.finditer(rf'"{field.name}":\s*', text):
            with suppress(ValueError, RecursionError):  # the last one counts, since a scenario has a seed too
                value, _ = json.JSONDecoder().raw_decode(text, match.end())
                values[field.name] = msgspec.convert(value, field.type)
    return _RecordedLine(**values)


def _execute(lines: Sequence[_RecordedLine]) -> tuple[Simulation, int]:
    """Execute lines. Return the run, and the number of the last line whose digest it has had."""
    first = lines[0]
    scenario = convert_scenario(first.scenario, first.rules_version)
    simulation = build(scenario, first.seed, rules_version=first.rules_version)
    commands = []
    count = 0
    for number, line in enumerate(lines, 1):
        commands += line.commands
        if line.end_us is None or line.steps is None:
            continue
        simulation.feed(commands)
        try:
            simulation.run_until(Span(line.end_us), max(0, line.steps - simulation.world.kernel.steps))
        except Exception:  # after a lost command, the later ones may lead anywhere
            break
        if simulation.compute_digest() == line.digest:
            count = number
    return simulation, count
