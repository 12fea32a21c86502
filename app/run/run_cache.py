"""Snapshots of runs in the user's cache, so that a run opens without being computed again.

A snapshot is a shortcut, never a source of truth. A save is still compared with the state that it leads to, and a
snapshot that is missing, damaged or from another installation is ignored. Its file is named

    ORIGIN-RECORDS-COMMANDS-HISTORY.run

``ORIGIN`` is a hash of rules, scenario and seed; ``HISTORY`` one of the digests of so many records, and of so many
commands. So the name says which saves pass through this state, such as that of a program that was killed later.
"""

import hashlib
import hmac
import os
import re
import shutil
import sys
import time
from collections.abc import Sequence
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
from app.storage.atomic import make_directory, read_whole, write_whole
from app.storage.errors import StorageError
from app.storage.paths import get_cache
from chain.replay import Replay
from chain.scenario import Scenario, to_table
from chain.simulation.commands import CommandEntry
from chain.simulation.history import SHORT_DIGEST_BYTES
from chain.simulation.simulation import Simulation

MAX_TOTAL_BYTES = 500_000_000
MAX_FILES: Final = 100
DISK_SHARE: Final = 0.1
"""How much of the free space the cache may take. Saves need it more."""
MIN_WORK = 500
"""Runs with fewer events and commands, for every dozen nodes, are computed again in a moment."""
_SEAL_BYTES: Final = 32
_NAME: Final = re.compile(r"[0-9a-f]+-(\d+)-(\d+)-[0-9a-f]+\.run")
_PACKAGES: Final = ("app", "array", "builtins", "chain", "collections", "copyreg", "functools", "msgspec", "numpy")
"""Those whose version a snapshot is tied to. A run with someone's own protocol is always computed again."""
_STARTED_NS: Final = time.time_ns()


class CachedRun(NamedTuple):
    """A run's state, ready to be written."""

    name: str
    data: bytes

    def write(self) -> None:
        """Put it into the cache, and make room by removing what was used least recently. Never fails."""
        with suppress(OSError, StorageError):
            content = _compute_seal(self.name, self.data) + self.data
            if _make_room(self.name, len(content)):
                try:
                    write_whole(_get_folder() / self.name, content)
                except StorageError:  # probably the user's quota, which the free space doesn't show
                    shutil.rmtree(_get_folder(), ignore_errors=True)


def take_snapshot(simulation: Simulation) -> CachedRun | None:
    """Return the snapshot of a run, or None if it needs none or can't have one. The run must not change meanwhile."""
    world = simulation.world
    work = (world.kernel.steps + len(simulation.log)) * max(1, world.node_count // 12)
    if not IS_POSSIBLE or work < MIN_WORK or simulation.failure is not None:
        return None
    from chain.snapshot import write_snapshot

    try:
        name = _name_state(_name_origin(simulation), bytes(simulation.history.short_digests), simulation.log)
        return CachedRun(name, write_snapshot(simulation, get_index(world)))
    except Exception:  # such as a protocol whose agents can't be pickled
        return None


def cache_run(simulation: Simulation) -> None:
    """Take a run's snapshot and write it."""
    if snapshot := take_snapshot(simulation):
        snapshot.write()


def skip_ahead(replay: Replay) -> None:
    """Move a new replay to the latest state of its run that is in the cache, if there is one."""
    if not (IS_POSSIBLE and replay.is_comparable):
        return
    for path in _list_snapshots(replay):
        with suppress(Exception):  # whatever is wrong with it, the run can still be computed
            simulation, index = _read(path)
            if replay.skip_to(simulation):
                get_index.put(simulation.world, index)
                os.utime(path)
                return


def _list_snapshots(replay: Replay) -> list[Path]:
    """Return the snapshots that a saved run passes through, the latest first."""
    document = replay.document
    origin = _name_origin(replay.simulation)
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

    if hasattr(os, "getuid") and path.stat().st_uid != os.getuid():
        raise StorageError("belongs to another user", path)
    content = read_whole(path, MAX_TOTAL_BYTES)
    data = content[_SEAL_BYTES:]
    if not hmac.compare_digest(content[:_SEAL_BYTES], _compute_seal(path.name, data)):
        raise StorageError("is damaged, or from another installation", path)
    return read_snapshot(data, lambda module: module.partition(".")[0] in _PACKAGES)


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


def _name_origin(simulation: Simulation) -> str:
    assert isinstance(simulation.scenario, Scenario)
    origin = (simulation.rules_version, to_table(simulation.scenario), simulation.seed)
    return _hash(msgspec.json.encode(origin, order="sorted"))


def _name_state(origin: str, short_digests: bytes, commands: Sequence[CommandEntry]) -> str:
    history = _hash(short_digests + msgspec.json.encode(commands))
    return f"{origin}-{len(short_digests) // SHORT_DIGEST_BYTES}-{len(commands)}-{history}.run"


def _hash(data: bytes) -> str:
    return hashlib.blake2b(data, digest_size=12).hexdigest()


def _compute_seal(name: str, data: bytes) -> bytes:
    return hmac.digest(_identify_installation() + name.encode(), data, "sha256")


@cache
def _identify_installation() -> bytes:
    """Return a value that changes with any file of the engine, and that someone on another computer can't know.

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
