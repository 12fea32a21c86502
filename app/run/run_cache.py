"""Snapshots of runs in the user's cache, so that a run opens without being computed again.

A snapshot is a shortcut, never a source of truth. A save is still compared with the state that it leads to, and a
snapshot that is missing, damaged or from another installation is ignored. Its file is named

    ORIGIN-RECORDS-COMMANDS-HISTORY.run

``ORIGIN`` is a hash of rules, scenario and seed; ``HISTORY`` one of the digests of so many records, and of so many
commands. So the name says which saves pass through this state, such as that of a program that was killed later.

Reading a snapshot can execute anything, so each begins with a seal: an HMAC under a random key that only the user can
read. The seal also covers the installation, since a snapshot fits only the code that wrote it.
"""

import hashlib
import hmac
import os
import re
import shutil
import sys
import time
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Final, NamedTuple

import msgspec
import nacl
import numpy as np

import chain
from app.background import IS_POSSIBLE
from app.run.index import RunIndex, get_index
from app.storage.atomic import explain_errors, make_directory, read_whole, write_whole
from app.storage.errors import StorageError
from app.storage.paths import get_cache, get_home
from chain.consensus.protocol_file import find_file_name
from chain.errors import ChainroomError
from chain.replay import Replay, RunDocument
from chain.scenario import Scenario, convert_scenario, to_table
from chain.simulation.commands import CommandEntry
from chain.simulation.history import SHORT_DIGEST_BYTES
from chain.simulation.simulation import Simulation
from chain.simulation.world import World

MAX_TOTAL_BYTES = 500_000_000
MAX_FILES: Final = 100
DISK_SHARE: Final = 0.1
"""How much of the free space the cache may take. Saves need it more."""
MIN_WORK = 500
"""Runs with fewer events and commands, for every dozen nodes, are computed again in a moment."""
KEY_FILE: Final = "cache.key"
_KEY_BYTES: Final = 32
_SEAL_BYTES: Final = 32
_NAME: Final = re.compile(r"[0-9a-f]+-(\d+)-(\d+)-[0-9a-f]+\.run")
_STARTED_NS: Final = time.time_ns()


class CachedRun(NamedTuple):
    """A run's state, ready to be written."""

    name: str
    data: bytes

    def write(self) -> None:
        """Put it into the cache, and make room by removing what was used least recently. Never fails."""
        with suppress(OSError, StorageError):
            content = _compute_seal(_provide_key(), self.name, self.data) + self.data
            if _make_room(self.name, len(content)):
                try:
                    write_whole(_get_folder() / self.name, content)
                except StorageError:  # probably the user's quota, which the free space doesn't show
                    shutil.rmtree(_get_folder(), ignore_errors=True)


def take_snapshot(simulation: Simulation) -> CachedRun | None:
    """Return the snapshot of a run, or None if it needs none or can't have one. The run must not change meanwhile."""
    world = simulation.world
    work = (world.kernel.steps + len(simulation.log)) * max(1, world.node_count // 12)
    if not IS_POSSIBLE or work < MIN_WORK or simulation.failure is not None or _has_foreign_code(world):
        return None
    from chain.snapshot import write_snapshot

    try:
        name = _name_state(_name_run(simulation), bytes(simulation.history.short_digests), simulation.log)
        return CachedRun(name, write_snapshot(simulation, get_index(world)))
    except Exception:  # such as a protocol whose agents can't be pickled
        return None


def _has_foreign_code(world: World) -> bool:
    """Return whether a run has someone's own protocol or actors. Their code can change without breaking the seal."""
    if find_file_name(world.consensus.name):
        return True
    parts = (world.consensus.rules, *world.consensus.agents.values(), *world.actors)
    return any(not type(part).__module__.startswith("chain.") for part in parts)


def cache_run(simulation: Simulation) -> None:
    """Take a run's snapshot and write it."""
    if snapshot := take_snapshot(simulation):
        snapshot.write()


def skip_ahead(replay: Replay) -> None:
    """Move a new replay to the latest state of its run that is in the cache, if there is one."""
    if not (IS_POSSIBLE and replay.is_comparable):
        return
    for path in _list_snapshots(_name_run(replay.simulation), replay.document):
        with suppress(Exception):  # whatever is wrong with it, the run can still be computed
            simulation, index = _read(path)
            if replay.skip_to(simulation):
                get_index.put(simulation.world, index)
                os.utime(path)
                return


def keep_only(documents: Iterable[RunDocument]) -> None:
    """Delete all files of the cache, except the snapshots that these runs pass through. Raises StorageError.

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
        for path in set(_get_folder().iterdir()) - kept:
            path.unlink(missing_ok=True)


def _list_snapshots(origin: str, document: RunDocument) -> list[Path]:
    """Return the snapshots that a saved run passes through, the latest first."""
    short = bytes.fromhex(document.digests.short)
    found = []
    with suppress(OSError):
        for path in _get_folder().glob(f"{origin}-*"):
            if match := _NAME.fullmatch(path.name):
                records, commands = map(int, match.groups())
                digests = short[: records * SHORT_DIGEST_BYTES]
                if path.name == _name_state(origin, digests, document.commands[:commands]):
                    found.append((records, commands, path))
    return [path for _, _, path in sorted(found, reverse=True)]


def _read(path: Path) -> tuple[Simulation, RunIndex]:
    from chain.snapshot import read_snapshot

    content = read_whole(path, MAX_TOTAL_BYTES)
    data = content[_SEAL_BYTES:]
    if not hmac.compare_digest(content[:_SEAL_BYTES], _compute_seal(_read_key(), path.name, data)):
        raise StorageError("is damaged, or from another user or installation", path)
    return read_snapshot(data)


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
    return _hash(msgspec.json.encode((rules_version, to_table(scenario), seed), order="sorted"))


def _name_state(origin: str, short_digests: bytes, commands: Sequence[CommandEntry]) -> str:
    history = _hash(short_digests + msgspec.json.encode(commands))
    return f"{origin}-{len(short_digests) // SHORT_DIGEST_BYTES}-{len(commands)}-{history}.run"


def _hash(data: bytes) -> str:
    return hashlib.blake2b(data, digest_size=12).hexdigest()


def _compute_seal(key: bytes, name: str, data: bytes) -> bytes:
    seal = hmac.new(key, _identify_installation() + f"{name}/".encode(), "sha256")
    seal.update(data)
    return seal.digest()


def _read_key() -> bytes:
    """Return the user's key. Raises OSError, or StorageError if it is damaged or others may know it."""
    path = get_home() / KEY_FILE
    status = path.stat()
    if hasattr(os, "getuid") and (status.st_uid != os.getuid() or status.st_mode & 0o077):
        raise StorageError("is not private", path)
    key = read_whole(path, _KEY_BYTES)
    if len(key) != _KEY_BYTES:
        raise StorageError("is cut off", path)
    return key


def _provide_key() -> bytes:
    """Return the user's key, or a new one if there is none that can be trusted. Raises OSError, StorageError."""
    with suppress(OSError, StorageError):
        return _read_key()
    write_whole(get_home() / KEY_FILE, os.urandom(_KEY_BYTES))
    return _read_key()


@cache
def _identify_installation() -> bytes:
    """Return a value that changes with any file of the engine, or with a library whose objects it stores.

    Raises StorageError after an upgrade while this program is running, since the files are then not its code.
    """
    files = [str(Path(__file__).with_name("index.py"))]
    for folder, subfolders, names in os.walk(Path(chain.__file__).parent):
        subfolders[:] = sorted(set(subfolders) - {"__pycache__"})
        files += [os.path.join(folder, name) for name in sorted(names)]
    statuses = [os.stat(file) for file in files]
    if any(_STARTED_NS < status.st_mtime_ns <= time.time_ns() for status in statuses):
        raise StorageError("chainroom has changed since it was started")
    stamps = [(status.st_ino, status.st_size, status.st_mtime_ns) for status in statuses]
    versions = (sys.version, np.__version__, msgspec.__version__, nacl.__version__)
    return hashlib.sha256(repr((files, stamps, versions)).encode()).digest()
