"""A run as a plain document (scenario, seed, commands and digests), and its re-execution.

Save files contain this document (app/base/storage/saves.py)::

    format          "chainroom-run", format_version 1; the command ``set-payee`` requires 4
    rules_version   the rules that the run follows, also when it is replayed
    scenario, seed  the input of the run
    end_us, steps   its end: virtual time, and number of kernel events
    commands        [{time_us, step, command: {command: "mine-block", node: 3}}, …]
    bookmarks       [{time_us, name}, …]; a ``note`` requires format_version 2, and ``values`` 3
    digests         rolling: [events, time_us, hash] at intervals; short: its first 4 bytes after every event, in hex
    digest          the final one
    highlights      [{time_us, kind, text}, …]: a summary for programs that do not have the run's rules

Verification re-executes the run and compares the digest after each event, so an error names the first event that
differs, its virtual time and its node.
"""

import re
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial
from itertools import zip_longest
from typing import Any, Final

import msgspec

from chain import scenario as scenarios
from chain.consensus.protocol_file import MissingProtocol
from chain.errors import ChainroomError, InvalidProtocol, InvalidReplay, ReplayDiverged, describe_error
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION
from chain.simulation.commands import CommandEntry, SetPayee
from chain.simulation.history import SHORT_DIGEST_BYTES, History
from chain.simulation.simulation import Simulation
from chain.simulation.unlogged_commands import Hints, find_stray, may_have_strays
from chain.units import NEVER, TimeUs, format_time

FORMAT: Final = "chainroom-run"
FORMAT_VERSION: Final = 4
MAX_HIGHLIGHTS: Final = 500
LINE: Final = "line"
"""Highlight kind that records the number of events at the time a journal line was written."""
_SLICE_EVENTS: Final = 200
_REQUEST: Final = re.compile(r"(mine-block|reorg) n(\d{2,5})")


class Bookmark(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """A point in time that the user marked."""

    time_us: TimeUs
    name: str
    """The caption."""
    note: str = ""
    """Notes that only the presenter sees."""
    values: dict[str, Any] = {}
    """What a program records here, such as a step of a lesson or a caption's screen. The texts are only for people."""


class Digests(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Digests recorded during a run."""

    rolling: tuple[tuple[int, int, str], ...]
    """(events, virtual time, digest) at intervals."""
    short: str
    """The first bytes of the digest after each event, in hex."""


class Highlight(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A notable event as text, readable without re-executing the run."""

    time_us: TimeUs
    kind: str
    text: str


class RunDocument(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The complete document."""

    format: str
    format_version: int
    rules_version: int
    scenario: dict[str, Any]
    seed: int
    end_us: TimeUs
    steps: int
    commands: tuple[CommandEntry, ...]
    digests: Digests
    digest: str
    bookmarks: tuple[Bookmark, ...] = ()
    highlights: tuple[Highlight, ...] = ()


# Recording -------------------------------------------------------------------------------------------------------


def get_format_version(bookmarks: Iterable[Bookmark], commands: Iterable[CommandEntry] = ()) -> int:
    """Return the lowest format version that can hold a run, so that older releases open it or say why they can't."""
    if any(isinstance(entry.command, SetPayee) for entry in commands):
        return 4
    bookmarks = list(bookmarks)
    if any(bookmark.values for bookmark in bookmarks):
        return 3
    return 2 if any(bookmark.note for bookmark in bookmarks) else 1


def record(simulation: Simulation, bookmarks: tuple[Bookmark, ...] = ()) -> dict[str, Any]:
    """Return a run's document as plain values."""
    assert isinstance(simulation.scenario, scenarios.Scenario)
    document = RunDocument(
        format=FORMAT,
        format_version=get_format_version(bookmarks, simulation.log),
        rules_version=simulation.rules_version,
        scenario=scenarios.to_table(simulation.scenario),
        seed=simulation.seed,
        end_us=simulation.now_us,
        steps=simulation.world.kernel.steps,
        commands=tuple(simulation.log),
        digests=Digests(tuple(simulation.history.rolling), simulation.history.short_digests.hex()),
        digest=simulation.compute_digest(),
        bookmarks=bookmarks,
        highlights=compute_highlights(simulation),
    )
    plain: dict[str, Any] = msgspec.to_builtins(document)
    return plain


def compute_highlights(simulation: Simulation) -> tuple[Highlight, ...]:
    """Return commands, rejections and the latest blocks, at most ``MAX_HIGHLIGHTS``."""
    world = simulation.world
    chosen: list[Highlight] = []
    for entry in reversed(world.history.records):
        if len(chosen) == MAX_HIGHLIGHTS:
            break
        if entry.kind == "block":
            block = world.tree[entry.subject].block  # type: ignore[index]  # a block record's subject is its hash
            text = (
                f"#{block.header.height} {entry.subject.hex()[:12]} by n{entry.node:02d}, {len(block.transactions)} tx"
            )
            chosen.append(Highlight(entry.time_us, entry.kind, text))
        elif entry.kind != "transaction":
            chosen.append(Highlight(entry.time_us, entry.kind, f"{entry.detail} n{entry.node:02d}"))
    return tuple(reversed(chosen))


# Reading ---------------------------------------------------------------------------------------------------------


def read(document: object) -> RunDocument:
    """Return the typed document. Raises InvalidReplay with the reason."""
    if not isinstance(document, dict) or document.get("format") != FORMAT:
        raise InvalidReplay(f"this is not a chainroom run: its format is not '{FORMAT}'")
    version = document.get("format_version")
    if isinstance(version, int) and version > FORMAT_VERSION:
        raise InvalidReplay(
            f"this run has format version {version}, but this release can only read versions up to {FORMAT_VERSION}"
        )
    try:
        typed = msgspec.convert(document, RunDocument)
    except (msgspec.ValidationError, ValueError, RecursionError) as error:
        check_rules_version(document.get("rules_version"))  # a newer release may use unknown fields
        raise InvalidReplay(f"this run is damaged: {error}") from None
    if typed.format_version < 1:
        raise InvalidReplay(f"this run is damaged: its format version is {typed.format_version}; the first one is 1")
    if not _is_written_so(typed.commands, document["commands"]):
        raise InvalidReplay("this run is damaged: its commands are not in the form that chainroom writes")
    return typed


def check_rules_version(version: object) -> None:
    """Raise InvalidReplay if this release does not have a version of the rules."""
    if isinstance(version, int) and not OLDEST_RULES_VERSION <= version <= RULES_VERSION:
        known = f"{OLDEST_RULES_VERSION} to {RULES_VERSION}"
        raise InvalidReplay(
            f"this run was recorded with rules version {version}, but this release supports only versions {known}"
        )


def _is_written_so(value: object, plain: object) -> bool:
    """Return whether a value serializes to exactly this plain form. Base64, for example, allows several spellings."""
    return msgspec.json.encode(value, order="sorted") == msgspec.json.encode(plain, order="sorted")


def _read_hex(text: str) -> bytes:
    data = bytes.fromhex(text)
    if data.hex() != text or len(data) % SHORT_DIGEST_BYTES:
        raise ValueError(f"the short digests are not {SHORT_DIGEST_BYTES} bytes per event in lower-case hex")
    return data


class Replay:
    """Re-executes a saved run and compares it event by event."""

    def __init__(self, document: object) -> None:
        self.document = read(document)
        self.is_comparable = OLDEST_RULES_VERSION <= self.document.rules_version <= RULES_VERSION
        """Whether this release has the run's rules. If not, the run is re-executed under the current ones."""
        version = self.document.rules_version if self.is_comparable else RULES_VERSION
        try:
            scenario = scenarios.convert_scenario(self.document.scenario, version)
            self.simulation = scenarios.build(scenario, self.document.seed, rules_version=version)
            self._short = _read_hex(self.document.digests.short)
        except MissingProtocol, InvalidProtocol:
            raise
        except (ChainroomError, ValueError) as error:
            self.check_comparable()
            raise InvalidReplay(f"this run is damaged: {describe_error(error)}") from None
        self.simulation.feed(self.document.commands)
        self.is_finished = False
        """Whether the run has reached its recorded end and all comparisons have passed."""
        self._compared = 0
        setup = replace(self.simulation.world.setup, is_storable=False)  # the search copies its hash millions of times
        self._build: Callable[[], Simulation] = partial(Simulation, setup, scenario)
        """Builds the run as it was before the next unlogged command."""

    def check_comparable(self) -> None:
        """Raise InvalidReplay if this release does not have the run's rules."""
        check_rules_version(self.document.rules_version)

    def skip_to(self, run: Simulation) -> bool:
        """Continue from a later state of the saved run instead of computing it. Return whether it is one.

        The saved digests are compared with those that this state has recorded.
        """
        document = self.document
        later = document.commands[len(run.log) :]
        is_within = run.world.kernel.steps <= document.steps and run.now_us <= document.end_us
        has_missed = bool(later) and (later[0].step < run.world.kernel.steps or later[0].time_us < run.now_us)
        has_commands = tuple(run.log) == document.commands[: len(run.log)]
        if not (is_within and has_commands and self._short.startswith(run.history.short_digests)) or has_missed:
            return False
        self.simulation.become(run)
        self.simulation.feed(document.commands)
        self._compared = len(run.history.records)
        return True

    def advance(self, max_events: int = _SLICE_EVENTS, target_us: TimeUs | None = None) -> bool:
        """Re-execute up to ``max_events`` and compare. Return True at ``target_us`` or at the recorded end.

        Raises ReplayDiverged at the first event that differs, and InvalidReplay if the engine fails.
        """
        while True:
            try:
                return self._advance(max_events, target_us)
            except ReplayDiverged:
                if not self._restore_stray():
                    raise
            except Exception as error:
                if self.simulation.failure is None:
                    raise
                raise InvalidReplay(self.simulation.failure.describe()) from error

    def _restore_stray(self) -> bool:
        """Restore a command that is missing from the log if it explains the difference. Return whether it does."""
        if not may_have_strays(self.simulation.world):
            return False
        document = self.document
        offset = self._compared * SHORT_DIGEST_BYTES
        run = self._build()
        run.feed(document.commands)
        digest = self._short[offset:][:SHORT_DIGEST_BYTES]
        hints = _read_hints(document.highlights, self._compared)
        try:
            found = find_stray(run, self._compared, digest, document.end_us, hints)
        except ReplayDiverged:
            return False
        if found is None:
            return False
        entry, self._build = found
        run = self._build()
        before = document.commands[: len(run.log)]
        after = document.commands[len(run.log) :]
        self.document = msgspec.structs.replace(document, commands=(*before, entry, *after))
        run.feed(self.document.commands)
        run.run_until(self.simulation.now_us, self.simulation.world.kernel.steps - run.world.kernel.steps)
        self.simulation.become(run)
        return True

    def _advance(self, max_events: int, target_us: TimeUs | None) -> bool:
        simulation = self.simulation
        document = self.document
        target_us = document.end_us if target_us is None else min(target_us, document.end_us)
        left = max(0, document.steps - simulation.world.kernel.steps)
        try:
            has_reached = simulation.run_until(target_us, min(max_events, left))
        except ReplayDiverged:
            self._compare()  # report the first difference rather than the command that fails because of it
            raise
        is_end = target_us == document.end_us
        if is_end:  # the recorded run may have stopped between events of the same microsecond
            has_reached = has_reached or simulation.world.kernel.steps >= document.steps
        self._compare()
        if is_end and has_reached and self.is_comparable:
            self._compare_end()
        self.is_finished = self.is_finished or (is_end and has_reached)
        return has_reached

    def _compare(self) -> None:
        if not self.is_comparable:
            return
        history = self.simulation.history
        size = SHORT_DIGEST_BYTES
        for index in range(self._compared, len(history.records)):
            span = slice(index * size, index * size + size)
            if self._short[span] != history.short_digests[span]:
                self._compared = index
                raise ReplayDiverged(index, history.records[index].time_us, history.describe(index))
        self._compared = len(history.records)

    def _compare_end(self) -> None:
        simulation = self.simulation
        history = self.simulation.history
        document = self.document
        values: dict[str, tuple[object, object]] = {  # here and in the save
            "commands": (len(simulation.log), len(document.commands)),
            "events": (len(history.records), len(self._short) // SHORT_DIGEST_BYTES),
            "steps": (simulation.world.kernel.steps, document.steps),
            "end_us": (simulation.now_us, document.end_us),
            "final digest": (simulation.compute_digest(), document.digest),
        }
        self._compare_rolling()
        for name, (here, saved) in values.items():
            if here != saved:
                _diverge(history, f"{name}: {_shorten(here)} here, {_shorten(saved)} in the save")

    def _compare_rolling(self) -> None:
        history = self.simulation.history
        for here, saved in zip_longest(history.rolling, self.document.digests.rolling):
            if here != saved:
                events = here[0] if here else len(history.records)
                why = f"rolling digest: {_describe_rolling(here)} here, {_describe_rolling(saved)} in the save"
                _diverge(history, why, events - 1)


def _read_hints(highlights: tuple[Highlight, ...], event_index: int) -> Hints:
    """Extract from highlights when the missing command to propose or replace blocks may have been given."""
    lines = [
        (int(highlight.text), highlight.time_us)
        for highlight in highlights
        if highlight.kind == LINE and highlight.text.isdecimal()
    ]
    first_us = max((at_us for events, at_us in lines if events <= event_index), default=0)
    last_us = min((at_us for events, at_us in lines if events > event_index), default=NEVER)
    requests = []
    for highlight in highlights:
        match = _REQUEST.fullmatch(highlight.text) if highlight.kind == "command" else None
        if match:
            requests.append((highlight.time_us, match[1], int(match[2])))
    is_journal = not any(highlight.kind in ("block", "command") for highlight in highlights)
    if lines or is_journal:
        complete_since_us: int = NEVER
    elif len(highlights) < MAX_HIGHLIGHTS:
        complete_since_us = 0
    else:
        complete_since_us = highlights[0].time_us + 1
    return Hints(tuple(requests), complete_since_us, first_us, last_us)


def _describe_rolling(entry: tuple[int, int, str] | None) -> str:
    return "none" if entry is None else f"{entry[2][:16]}… after {entry[0]} events at {format_time(entry[1])}"


def _shorten(value: object) -> str:
    text = str(value)
    return text if len(text) <= 40 else f"{text[:39]}…"


def _diverge(history: History, why: str, event: int | None = None) -> None:
    """Raise ReplayDiverged at an event, by default the last one."""
    index = len(history.records) - 1 if event is None else event
    time_us, where = (history.records[index].time_us, history.describe(index)) if index >= 0 else (0, "the beginning")
    raise ReplayDiverged(max(index, 0), time_us, f"{where}: {why}")
