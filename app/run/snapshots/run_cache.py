"""Snapshots of runs in the user's cache, so that a run opens without being computed again.

A snapshot is a shortcut, never a source of truth. A save is still compared with the state that it leads to, and a
snapshot that is missing, damaged or from another installation is ignored. Its file is named

    ORIGIN-RECORDS-COMMANDS-HISTORY.run

``ORIGIN`` is a hash of rules, untitled scenario and seed; ``HISTORY`` one of the digests of so many records, and of so
many commands. So the name says which saves pass through this state, such as that of a program that was killed later.

A snapshot also has the checkpoints that the run has passed since it was opened. The head of the file lists these
states, for moments and branches. Files are sealed (cache_seal.py).
"""

import hashlib
import os
import re
import shutil
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from app.base.background import IS_POSSIBLE
from app.base.storage.atomic import explain_errors, make_directory, write_whole
from app.base.storage.errors import DamagedFile, StorageError
from app.base.storage.paths import get_cache
from app.run.blocks.index import get_index
from app.run.snapshots.cache_seal import read_body, read_head, seal
from app.run.snapshots.checkpoints import Checkpoints
from chain.consensus.protocol_file import find_file_name
from chain.errors import ChainroomError
from chain.replay import Replay, RunDocument
from chain.scenario import Scenario, convert_scenario, to_table
from chain.simulation.commands import CommandEntry
from chain.simulation.history import SHORT_DIGEST_BYTES
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.snapshot import Report, ignore_progress, read_snapshot, write_with_checkpoints
from chain.units import TimeUs

MAX_TOTAL_BYTES = 500_000_000
MAX_FILES: Final = 100
DISK_SHARE: Final = 0.1
"""How much of the free space the cache may take. Saves need it more."""
MIN_WORK = 500
"""Runs with fewer events and commands, for every dozen nodes, are computed again in a moment."""
SPEEDUP: Final = 100
"""Reading or writing a snapshot takes longer than computing one part in so many of its run."""
_NAME: Final = re.compile(r"[0-9a-f]+-(\d+)-(\d+)-[0-9a-f]+\.run")


class _State(NamedTuple):
    """A state that a snapshot can restore."""

    now_us: TimeUs
    steps: int
    commands: int
    log_hash: str

    @property
    def work(self) -> int:
        return self.steps + self.commands


class _Contents(msgspec.Struct, frozen=True):
    """The head of a snapshot's file."""

    states: list[_State]
    """The end of the run, followed by its checkpoints."""
    is_pure: bool
    """Whether it holds nothing beyond its run. Futures share their ledger, and a replay has its later commands."""


class _Shortcut(NamedTuple):
    """A cached state that a run passes through."""

    work: int
    checkpoint: int
    """Its position among the file's states."""
    path: Path
    file_work: int


class CachedRun(NamedTuple):
    """A run's state, ready to be written."""

    name: str
    head: bytes
    data: bytes

    def write(self) -> None:
        """Put it into the cache, and make room by removing what was used least recently. Never fails."""
        with suppress(OSError, StorageError):
            content = seal(self.name, self.head, self.data)
            if _make_room(self.name, len(content)):
                try:
                    write_whole(_get_folder() / self.name, content)
                except StorageError:  # probably the user's quota, which the free space doesn't show
                    shutil.rmtree(_get_folder(), ignore_errors=True)


def measure_work(simulation: Simulation) -> int:
    """Return the events and commands of a run, for every dozen nodes."""
    return _count_work(simulation) * max(1, simulation.world.node_count // 12)


def _count_work(simulation: Simulation) -> int:
    return simulation.world.kernel.steps + len(simulation.log)


def take_snapshot(
    simulation: Simulation, checkpoints: Checkpoints | None = None, report: Report = ignore_progress
) -> CachedRun | None:
    """Return the snapshot of a run, or None if it needs none or can't have one. The run must not change meanwhile."""
    world = simulation.world
    is_short = measure_work(simulation) < MIN_WORK
    if not IS_POSSIBLE or is_short or simulation.failure is not None or _has_foreign_code(world):
        return None
    try:
        if _is_nearly_cached(simulation):
            return None
        name = _name_state(_name_run(simulation), bytes(simulation.history.short_digests), simulation.log)
        points = [] if checkpoints is None else checkpoints.list_own(simulation)
        data, count = write_with_checkpoints(simulation, get_index(world), [point.build for point in points], report)
    except Exception:  # such as a protocol whose agents can't be pickled
        return None
    hashes = _hash_beginnings(simulation.log)
    states = [_State(simulation.now_us, world.kernel.steps, len(simulation.log), hashes[-1])]
    states += [
        _State(point.now_us, point.steps, point.build.commands, hashes[point.build.commands])
        for point in points[:count]
    ]
    is_pure = world.ledger.count_blocks() <= len(world.tree) and not simulation.has_inputs
    return CachedRun(name, msgspec.json.encode(_Contents(states, is_pure)), data)


def _is_nearly_cached(simulation: Simulation) -> bool:
    """Return whether a snapshot ends so shortly before this state that another one would save no time."""
    work = _count_work(simulation)
    shortcuts = _iter_shortcuts(simulation, simulation.log, simulation.now_us)
    return any(not found.checkpoint and 0 <= (work - found.work) * SPEEDUP <= work for found in shortcuts)


def _has_foreign_code(world: World) -> bool:
    """Return whether a run has someone's own protocol or actors. Their code can change without breaking the seal."""
    if find_file_name(world.consensus.name):
        return True
    parts = (world.consensus.rules, *world.consensus.agents.values(), *world.actors)
    return any(not type(part).__module__.startswith("chain.") for part in parts)


def cache_run(simulation: Simulation, checkpoints: Checkpoints | None = None) -> None:
    """Take a run's snapshot and write it."""
    if snapshot := take_snapshot(simulation, checkpoints):
        snapshot.write()


def skip_ahead(replay: Replay, report: Report = ignore_progress) -> None:
    """Move a new replay to the latest state of its run that is in the cache, if there is one."""
    if replay.is_comparable:
        document = replay.document
        for run in iter_cached(replay.simulation, document.commands, document.end_us, report=report):
            if replay.skip_to(run):
                return


def find_passed(cached: Iterable[Simulation], short_digests: bytes | bytearray, steps: int) -> Simulation | None:
    """Return the first of some cached states that a run has passed through, given its digests and events so far."""
    within = (run for run in cached if run.world.kernel.steps <= steps)
    return next((run for run in within if short_digests.startswith(run.history.short_digests)), None)


def iter_cached(
    origin: Simulation,
    commands: Sequence[CommandEntry],
    at_us: TimeUs,
    *,
    done_work: int = 0,
    report: Report = ignore_progress,
) -> Iterator[Simulation]:
    """Yield cached states on the way to a moment, the latest first, each with the commands that it has yet to apply.

    The run has the rules, scenario and seed of ``origin``. The caller has a state with ``done_work`` events and
    commands, so only those that save time over that one are read.
    """
    tried = set[Path]()
    for found in sorted(_iter_shortcuts(origin, commands, at_us), key=lambda found: (-found.work, found.checkpoint)):
        if found.path not in tried and (found.work - done_work) * SPEEDUP > found.file_work:
            tried.add(found.path)
            if (run := _restore(found, report)) is not None:
                run.scenario = origin.scenario  # the title may differ
                run.feed(commands)
                yield run


def _iter_shortcuts(origin: Simulation, commands: Sequence[CommandEntry], at_us: TimeUs) -> Iterator[_Shortcut]:
    """Yield the cached states up to a time that have applied the first of these commands, and missed none."""
    if not (IS_POSSIBLE and isinstance(origin.scenario, Scenario)) or _has_foreign_code(origin.world):
        return
    paths = []
    with suppress(OSError):
        paths = sorted(_get_folder().glob(f"{_name_run(origin)}-*"))
    hashes = _hash_beginnings(commands) if paths else []
    for path in paths:
        states = _read_contents(path).states
        for checkpoint, state in enumerate(states):
            has_commands = state.commands <= len(commands) and state.log_hash == hashes[state.commands]
            following = commands[state.commands : state.commands + 1]
            has_missed = any(entry.step < state.steps or entry.time_us < state.now_us for entry in following)
            if state.now_us <= at_us and has_commands and not has_missed:
                yield _Shortcut(state.work, checkpoint, path, states[0].work)


def _read_contents(path: Path) -> _Contents:
    try:
        return msgspec.json.decode(read_head(path), type=_Contents)
    except OSError, StorageError, msgspec.DecodeError:
        return _Contents([], is_pure=False)


def _restore(shortcut: _Shortcut, report: Report) -> Simulation | None:
    """Return a cached state with its index. Remove a damaged file, so that the run is cached anew."""
    try:
        run, index = read_snapshot(read_body(shortcut.path, MAX_TOTAL_BYTES), shortcut.checkpoint, report)
        get_index.put(run.world, index.copy_for(run.world) if shortcut.checkpoint else index)
    except DamagedFile:
        with suppress(OSError):
            shortcut.path.unlink()
        return None
    except Exception:  # whatever is wrong with it, the run can still be computed
        return None
    with suppress(OSError):
        os.utime(shortcut.path)
    return run if _count_work(run) == shortcut.work else None  # another program may just have replaced the file


def keep_only(documents: Iterable[RunDocument]) -> None:
    """Delete all files of the cache, except the pure snapshots that these runs pass through. Raises StorageError.

    Those hold nothing that the runs don't. Of any other file, it can't be known what it holds without unpickling it.
    """
    if not (IS_POSSIBLE and _get_folder().is_dir()):
        return
    kept: set[Path] = set()
    for document in documents:
        with suppress(ChainroomError, ValueError, OSError):  # this release can't open it
            scenario = convert_scenario(document.scenario, document.rules_version)
            kept.update(_list_snapshots(_name_origin(document.rules_version, scenario, document.seed), document))
    with explain_errors(_get_folder(), "cannot be emptied: %s"):
        for path in list(_get_folder().iterdir()):
            if not (path in kept and _read_contents(path).is_pure):
                path.unlink(missing_ok=True)


def _list_snapshots(origin: str, document: RunDocument) -> list[Path]:
    """Return the snapshots that a saved run passes through."""
    short = bytes.fromhex(document.digests.short)
    found = []
    with suppress(OSError):
        for path in _get_folder().glob(f"{origin}-*"):
            if match := _NAME.fullmatch(path.name):
                records, commands = map(int, match.groups())
                digests = short[: records * SHORT_DIGEST_BYTES]
                if path.name == _name_state(origin, digests, document.commands[:commands]):
                    found.append(path)
    return found


def _make_room(name: str, size_bytes: int) -> bool:
    """Remove snapshots until the cache is within its limits, with a new one if that can fit. Return whether it can."""
    folder = _get_folder()
    make_directory(folder)
    files = [(path.stat(), path) for path in folder.iterdir() if path.name != name]
    files.sort(key=lambda file: file[0].st_mtime, reverse=True)
    room_bytes = shutil.disk_usage(folder).free + sum(status.st_size for status, _ in files)
    limit_bytes = min(MAX_TOTAL_BYTES, room_bytes * DISK_SHARE)
    is_fitting = size_bytes <= limit_bytes
    total_bytes = size_bytes if is_fitting else 0
    for count, (status, path) in enumerate(files, start=2):
        total_bytes += status.st_size
        if total_bytes > limit_bytes or count > MAX_FILES:
            path.unlink(missing_ok=True)
    return is_fitting


def _get_folder() -> Path:
    return get_cache() / "runs"


def _name_run(simulation: Simulation) -> str:
    assert isinstance(simulation.scenario, Scenario)
    return _name_origin(simulation.rules_version, simulation.scenario, simulation.seed)


def _name_origin(rules_version: int, scenario: Scenario, seed: int) -> str:
    table = to_table(scenario) | {"title": ""}  # an export changes it, and the run doesn't depend on it
    return _hash(msgspec.json.encode((rules_version, table, seed), order="sorted"))


def _name_state(origin: str, short_digests: bytes, commands: Sequence[CommandEntry]) -> str:
    history = _hash(short_digests + msgspec.json.encode(commands))
    return f"{origin}-{len(short_digests) // SHORT_DIGEST_BYTES}-{len(commands)}-{history}.run"


def _hash_beginnings(commands: Sequence[CommandEntry]) -> list[str]:
    """Return a hash for each beginning of a log, by its length."""
    hashes = [""]
    for entry in commands:
        hashes.append(_hash(hashes[-1].encode() + msgspec.json.encode(entry)))
    return hashes


def _hash(data: bytes) -> str:
    return hashlib.blake2b(data, digest_size=12).hexdigest()
