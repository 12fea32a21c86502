"""A moment of a run as a line of text, with the scenario, seed, commands and a digest to verify it.

A line is ``moment:`` followed by a compressed MessagePack array (``_Packed``) in URL-safe Base64 (RFC 4648, section 5).
The scenario is stored as changes to the packaged one of the same name. Lines are untrusted input.
"""

import re
import zlib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Final, NamedTuple
from urllib.parse import parse_qsl, unquote

import msgspec

from app.base.commands import name_key
from app.base.storage.installation import name_command
from app.base.storage.paths import get_shipped_scenarios
from app.run.snapshots.run_cache import iter_cached
from chain.consensus.protocol_file import find_file_name
from chain.encoding import build_reader, encode
from chain.errors import ChainroomError, InvalidInput, InvalidProtocol, InvalidReplay, describe_error
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION, merge_tables
from chain.scenario import Scenario, build, convert_scenario, to_table
from chain.schema import read_toml
from chain.simulation.commands import CommandEntry, PublishContract
from chain.simulation.history import SHORT_DIGEST_BYTES
from chain.simulation.simulation import Simulation
from chain.snapshot import Report, ignore_progress
from chain.units import TimeUs

PREFIX: Final = "moment:"
LONGEST: Final = 8_000
"""Maximum length in characters. Longer runs must be shared as files."""
LONGEST_WITH_SOURCES: Final = 100_000
"""The same for a run with the user's contracts, whose sources and imports alone are longer than ``LONGEST``, and for a
lesson, which is opened as a line however many contracts it deploys first."""
MAX_BYTES: Final = 1024 * 1024
"""Maximum size after decompression."""
_MOMENT: Final = 1
_STORY: Final = 2
"""The versions of a line. They differ only in how it opens: at its moment, or as a replay that leads there."""


class _Packed(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    version: int
    rules_version: int
    scenario: str
    changes: dict[str, Any]
    seed: int
    at_us: TimeUs
    events: int
    digest: bytes
    commands: tuple[CommandEntry, ...]


class MomentLine(NamedTuple):
    """A parsed line."""

    simulation: Simulation
    """The run at its beginning. It must be run until ``at_us`` to reach the moment."""
    at_us: TimeUs
    events: int
    digest: bytes
    commands: tuple[CommandEntry, ...]
    is_story: bool

    def skip_ahead(self, report: Report = ignore_progress) -> None:
        """Move the run to the latest state before the moment that is in the cache, if there is one."""
        if (run := next(iter_cached(self.simulation, self.commands, self.at_us, report=report), None)) is not None:
            self.simulation.become(run)

    def check(self) -> None:
        """Check that the run has reached the shared state. Raises InvalidReplay."""
        if _get_digest(self.simulation, self.events) != self.digest:
            raise InvalidReplay("this line does not reproduce the moment that was shared")


def is_link(text: str) -> bool:
    """Return whether a text looks like a link (app/course/homework/links.py)."""
    return text.strip().startswith(("http://", "https://", "#"))


def read_entry(text: str) -> str:
    """Return what a link shows first: a view, ``pay`` or the hash of a transaction. Empty for the usual view."""
    return dict(parse_qsl(text.strip().partition("#")[2])).get("view", "") if is_link(text) else ""


def asks_to_present(text: str) -> bool:
    """Return whether a link opens its recording as a slide show."""
    return is_link(text) and text.strip().endswith("&present")


def is_line(text: str) -> bool:
    """Return whether a text looks like a line or a link that contains one."""
    return find_line(text).startswith(PREFIX)


def find_line(text: str) -> str:
    """Return the line in a text or link, without frames copied by the mouse. Other texts stay as they are."""
    line = re.sub(r"[\s│▊▎]+", "", text)
    if line.startswith(("http://", "https://", "#")):
        line = unquote(line.partition("#")[2]).partition("&")[0]  # a link also names the view
    return line if line.startswith(PREFIX) else text


def write_line(simulation: Simulation, at_us: TimeUs, *, is_story: bool = False) -> str:
    """Return the line for a moment of a run. Raises InvalidInput if it would be too long.

    At the end of a run that a failure has stopped, the line leads into that failure.
    """
    assert isinstance(simulation.scenario, Scenario)
    name = simulation.scenario.name
    version = simulation.rules_version
    changes = _find_changes(to_table(simulation.scenario), _read_base(name, version))
    events = bisect_right(simulation.history.records, at_us, key=lambda record: record.time_us)
    commands = tuple(entry for entry in simulation.log if entry.time_us <= at_us)
    failure = simulation.failure
    if failure is not None and at_us >= simulation.now_us:
        at_us = failure.at_us
        events = bisect_left(simulation.history.records, at_us, key=lambda record: record.time_us)
        commands += (failure.entry,) if failure.entry else ()
    digest = _get_digest(simulation, events)
    packed = _Packed(
        version=_STORY if is_story else _MOMENT,
        rules_version=version,
        scenario=name,
        changes=changes,
        seed=simulation.seed,
        at_us=at_us,
        events=events,
        digest=digest,
        commands=commands,
    )
    data = encode(packed)
    line = PREFIX + urlsafe_b64encode(zlib.compress(data, 9)).decode().rstrip("=")
    has_sources = any(isinstance(entry.command, PublishContract) for entry in commands)
    longest = LONGEST_WITH_SOURCES if has_sources or simulation.scenario.kind == "lesson" else LONGEST
    if len(line) > longest or len(data) > MAX_BYTES:
        allowed = "short enough for a line; ctrl+s saves it as a file"
        sentence = f"This run is too long to be shared as a line. Press {name_key('run.save')} to save it as a file."
        raise InvalidInput("moment", "a run with too many commands", allowed, sentence=sentence)
    return line


def describe_failure(simulation: Simulation) -> str:
    """Return what has stopped a run, and the line that reproduces it."""
    assert simulation.failure is not None
    what = simulation.failure.describe()
    file_name = find_file_name(simulation.world.consensus.name)
    try:
        line = write_line(simulation, simulation.now_us)
    except InvalidInput:
        advice = "" if file_name else ", so attach its save to your bug report"
        return f"{what}. The run has too many commands to be shared as a line{advice}."
    if file_name:
        return f"{what}. To see that moment, run: {name_command('play', line, '--protocol', f'./{file_name}')}"
    return f"{what}. To report the bug, include this line, which reproduces it: {line}"


def read_line(text: str) -> MomentLine:
    """Parse a line. Raises InvalidReplay."""
    packed, scenario = _unpack(text)
    with _explaining_errors():
        simulation = build(scenario, packed.seed, rules_version=packed.rules_version)
    simulation.feed(packed.commands)
    is_story = packed.version == _STORY
    return MomentLine(simulation, packed.at_us, packed.events, packed.digest, packed.commands, is_story=is_story)


def is_reproduced(text: str, simulation: Simulation) -> bool:
    """Return whether a run has passed the moment of a line with the same digest. Raises InvalidReplay."""
    packed, _ = _unpack(text)
    return simulation.now_us >= packed.at_us and _get_digest(simulation, packed.events) == packed.digest


def find_line_scenario(text: str) -> Scenario | None:
    """Return the scenario of a line without building its run, or None if the text is not a valid line."""
    try:
        return _unpack(text)[1] if is_line(text) else None
    except InvalidReplay:
        return None


def _unpack(text: str) -> tuple[_Packed, Scenario]:
    code = find_line(text).removeprefix(PREFIX)
    with _explaining_errors():
        reader = zlib.decompressobj()
        data = reader.decompress(urlsafe_b64decode(code + "=" * (-len(code) % 4)), MAX_BYTES)
        if len(text) > 2 * LONGEST_WITH_SOURCES or not reader.eof or reader.unused_data:
            raise InvalidReplay("part of this line is missing, or something was added to it")
        packed = build_reader(_Packed)(data)
        if packed.version not in (_MOMENT, _STORY) or not OLDEST_RULES_VERSION <= packed.rules_version <= RULES_VERSION:
            raise InvalidReplay("this line was made by a newer version of chainroom")
        table = merge_tables(_read_base(packed.scenario, packed.rules_version), packed.changes)
        return packed, convert_scenario(table, packed.rules_version)


@contextmanager
def _explaining_errors() -> Iterator[None]:
    try:
        yield
    except InvalidReplay, InvalidProtocol:
        raise
    except ChainroomError as error:
        raise InvalidReplay(f"this line is invalid: {describe_error(error)}") from None
    except ValueError, zlib.error, RecursionError:
        raise InvalidReplay("this line is damaged: copy it again in full") from None


def _get_digest(simulation: Simulation, events: int) -> bytes:
    return bytes(simulation.history.short_digests[: events * SHORT_DIGEST_BYTES][-SHORT_DIGEST_BYTES:])


def _read_base(name: str, rules_version: int) -> dict[str, Any]:
    """Return the packaged scenario as a table, or the defaults if there is none."""
    paths = {path.stem: path for path in get_shipped_scenarios().glob("*.toml")}
    table = read_toml(paths[name].read_text(encoding="utf-8")) if name in paths else {}
    return _plain(to_table(convert_scenario({"name": name} | table, rules_version)))


def _find_changes(table: dict[str, Any], base: dict[str, Any]) -> dict[str, Any]:
    """Return the values in ``table`` that differ from ``base``."""
    changes = {}
    for key, value in _plain(table).items():
        if isinstance(value, dict) and isinstance(base.get(key), dict):
            if within := _find_changes(value, base[key]):
                changes[key] = within
        elif key not in base or value != base[key]:
            changes[key] = value
    return changes


def _plain(table: dict[str, Any]) -> dict[str, Any]:
    """Return a table with lists instead of tuples, for comparison."""
    plain: dict[str, Any] = msgspec.json.decode(msgspec.json.encode(table))
    return plain
