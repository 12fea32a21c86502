"""Robust TinyDB files that survive crashes, full disks, concurrent writers and damage.

TinyDB rewrites its file in place on every update, caches ids and queries, and has no locking. So here it only works on
tables in memory. Each change reads the file, modifies the tables and writes the result atomically
(``app.base.storage.atomic``), all under an inter-process lock. A change that raises writes nothing.

A file is a JSON object in TinyDB's format. Its table ``chainroom`` is the header, with the kind of file, the format
version and, for kinds that must not be edited by hand, a checksum. The previous version is kept as ``NAME.bak``, and is
read with a notice if the file is damaged or missing. The next change then keeps the damaged file as
``NAME.damaged-DATE``. Without a backup, it begins a new file if the kind allows that. Files in a newer format are
refused. Readers take no lock, because writes are atomic and packaged files may be in a read-only directory.
"""

import contextlib
import hashlib
import itertools
import json
import logging
import os
import threading
from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, NamedTuple, NoReturn

from tinydb import TinyDB
from tinydb.storages import MemoryStorage
from tinydb.table import Document

from app.base.storage.atomic import (
    explain_errors,
    keep_copy,
    make_directory,
    name_helper,
    read_whole,
    remove_file,
    remove_leftovers,
    write_whole,
)
from app.base.storage.errors import DamagedFile, MissingFile, NewerFile, StorageBusy, StorageError
from app.base.storage.paths import NOWHERE, make_absolute
from chain.errors import ChainroomError

Tables = dict[str, dict[str, Any]]
"""TinyDB's data: table name → document id (decimal digits) → document."""
Notice = Callable[[str], None]
"""Receives a message for the user, such as that a backup was used."""

LOCK_TIMEOUT_S = 10.0
HEADER_TABLE = "chainroom"
LIMIT_BYTES = 256 * 1024 * 1024
"""Largest file that is read, and therefore written."""
_held: set[tuple[int, Path]] = set()
"""The files that ``hold_file`` has locked, with their threads."""


def log_notice(text: str) -> None:
    """Log a notice as a warning. This is the default handler."""
    logging.getLogger("chainroom.storage").warning("%s", text)


class FileKind(NamedTuple):
    """A kind of file."""

    name: str
    """Name in the header and in messages: ``wallet``, ``save``, ``settings``."""
    format: int
    """Newest supported format version, from 1."""
    is_checked: bool = False
    """Whether the header contains a checksum."""
    begins_anew: bool = False
    """Whether a change may replace a damaged file that has no good backup. It is kept beside the new one."""
    bare: tuple[str, str] | None = None
    """The ``format`` of a document that may also stand alone in a file, and the table that it belongs in."""
    describe_excess: Callable[[bytes], str] = lambda _: ""
    """Says what a file's content has too much of, if anything. It is then neither parsed nor written."""


def read_database(path: Path, kind: FileKind, on_notice: Notice = log_notice) -> TinyDB:
    """Return the file as an in-memory TinyDB; changes to it are not saved. A missing file gives an empty database.

    Raises DamagedFile, NewerFile, StorageError.
    """
    return open_tables({} if path.parent == NOWHERE else _load(follow_links(path), kind, on_notice)[0])


def read_entries[T](
    path: Path, kind: FileKind, table: str, what: str, read: Callable[[Document], T], on_notice: Notice
) -> list[T]:
    """Return the valid entries of a table. Reports the others, or a file that cannot be read."""
    entries = list[T]()
    reason = ""
    try:
        for document in read_database(path, kind, on_notice).table(table):
            try:
                entries.append(read(document))
            except ChainroomError, KeyError, IndexError, TypeError, ValueError, AttributeError:
                reason = f"{path}: entry {document.doc_id} is not valid"
    except StorageError as error:
        reason = str(error)
    if reason:
        on_notice(describe_damage(reason, f"some {what}" if entries else f"the {what}"))
    return entries


def describe_damage(reason: object, what: str) -> str:
    """Return a message with the reason, what is unreadable, and a remedy."""
    remedy = "You can restore the file from a copy. The damaged file has been kept."
    return f"{reason}. As a result, {what} cannot be read. {remedy}"


def open_tables(tables: Tables) -> TinyDB:
    database = TinyDB(storage=MemoryStorage)
    database.storage.write(tables)
    return database


def get_document(database: TinyDB, table: str) -> dict[str, Any] | None:
    """Return the document of a single-document table, or None."""
    document = database.table(table).get(doc_id=1)
    return dict(document) if isinstance(document, dict) else None


def put_document(database: TinyDB, table: str, document: Mapping[str, Any]) -> None:
    """Replace all documents of a table with one."""
    database.table(table).truncate()
    database.table(table).insert(document)


@contextlib.contextmanager
def change_database(
    path: Path,
    kind: FileKind,
    *,
    on_notice: Notice = log_notice,
    timeout_s: float = LOCK_TIMEOUT_S,
    forget_previous: bool = False,
) -> Iterator[TinyDB]:
    """Read the file, let the caller modify it, and write it atomically under its lock. Exceptions discard the change.

    ``forget_previous`` overwrites the backup too, so that it cannot be opened with an old password.

    Raises StorageBusy if the lock is not free within ``timeout_s`` seconds, DamagedFile, NewerFile, StorageError. The
    file is then unchanged.
    """
    if path.parent == NOWHERE:
        raise StorageError("This terminal is for an audience, so it has no wallet. Use the other terminal.")
    path = make_absolute(path).resolve()  # replace the target of a symbolic link, not the link
    make_directory(path.parent)
    with lock_file(path, timeout_s):
        try:
            tables, is_damaged = _load(path, kind, on_notice)
        except DamagedFile:
            if not kind.begins_anew:
                raise
            tables = {}
            is_damaged = True
        before = write_tables(tables, kind)
        database = open_tables(tables)
        yield database
        after = write_tables(database.storage.read() or {}, kind)
        if after == before and not is_damaged:
            return
        is_long = len(after) > LIMIT_BYTES
        if excess := f"{len(after):,} bytes; the limit is {LIMIT_BYTES:,}" if is_long else kind.describe_excess(after):
            raise StorageError(
                f"This {kind.name} is too large ({excess}). "
                "Nothing was changed. Try again with less data, such as a shorter run",
                path,
            )
        keep_as = get_free_name(path, "damaged") if is_damaged else backup_of(path)
        if forget_previous:  # backup first, so that a crash in between leaves the old file
            write_whole(backup_of(path), after)
            write_whole(path, after, keep_as=keep_as if is_damaged else None)
        else:
            write_whole(path, after, keep_as=keep_as)
        if is_damaged and keep_as.exists():
            on_notice(f"{path}: the damaged file was kept as {keep_as.name}")


def get_lock_path(path: Path) -> Path:
    """Return the empty file that ``lock_file`` locks."""
    return path.with_name(f"{name_helper(path)}.lock")


@contextlib.contextmanager
def lock_file(path: Path, timeout_s: float = LOCK_TIMEOUT_S) -> Iterator[None]:
    """Hold the inter-process lock of ``path``. Raises StorageBusy, StorageError."""
    if (threading.get_ident(), path) in _held:
        yield
        return
    from filelock import FileLock, Timeout  # imported here because it takes 80 ms and readers don't need it

    lock = FileLock(str(get_lock_path(path)), timeout=timeout_s, mode=0o600, thread_local=False)
    with explain_errors(path, "cannot be locked: %s. Nothing was changed"):
        try:
            lock.acquire()
        except Timeout:
            raise StorageBusy(
                f"is still in use by another chainroom after {timeout_s:g} seconds. Close that one and try again", path
            ) from None
    try:
        yield
    finally:
        lock.release()


@contextlib.contextmanager
def hold_file(path: Path, timeout_s: float = LOCK_TIMEOUT_S) -> Iterator[None]:
    """Keep a file locked over several reads and changes by this thread. Raises StorageBusy, StorageError."""
    path = follow_links(path)
    key = (threading.get_ident(), path)
    if key in _held:
        yield
        return
    make_directory(path.parent)
    with lock_file(path, timeout_s):
        _held.add(key)
        try:
            yield
        finally:
            _held.remove(key)


def delete_database(path: Path, on_notice: Notice = log_notice) -> None:
    """Delete a file and its backup. Of a symbolic link, the target stays with its backup. Raises StorageError."""
    target = follow_links(path)
    is_link = path.is_symlink()
    with lock_file(follow_links(path.parent) / path.name), explain_errors(path, "cannot be deleted: %s"):
        remove_leftovers(path)
        for file in (backup_of(path), path):  # the backup first, so that it cannot restore the file
            if os.path.lexists(file):
                remove_file(file)
    if is_link and os.path.exists(target):
        on_notice(f"{path.name} was a link. The file it pointed to has been kept: {target}")


def set_aside(path: Path, mark: str = "damaged") -> Path:
    """Rename a file and its backup to make way for a new one. Return the new name. Raises StorageError."""
    path = make_absolute(path).resolve()
    kept = get_free_name(path, mark)
    with lock_file(path), explain_errors(path, "cannot be set aside: %s"):
        for old, new in ((backup_of(path), backup_of(kept)), (path, kept)):
            if old.exists():
                old.rename(new)
    return kept


def replace_file(new: Path, path: Path, mark: str) -> Path:
    """Replace a file atomically with another. Return the old one's new name. Raises StorageError."""
    path = make_absolute(path).resolve()
    kept = get_free_name(path, mark)
    with lock_file(path), explain_errors(path, "cannot be replaced: %s"):
        keep_copy(path, kept)
        if backup_of(path).exists():
            backup_of(path).replace(backup_of(kept))
        new.replace(path)
    return kept


def follow_links(path: Path) -> Path:
    """Return the file that a path leads to. Unlike ``Path.resolve``, this doesn't fail on links in a circle."""
    return Path(os.path.realpath(make_absolute(path)))


def backup_of(path: Path) -> Path:
    """Return the path of a file's backup."""
    return path.with_name(path.name + ".bak")


def get_free_name(path: Path, mark: str) -> Path:
    """Return an unused name beside a file, with a mark and the time."""
    name = f"{path.name}.{mark}-{datetime.now(UTC):%Y%m%d-%H%M%S}"
    names = (f"{name}-{number}" if number else name for number in itertools.count())
    return next(kept for kept in map(path.with_name, names) if not kept.exists())


def _load(path: Path, kind: FileKind, on_notice: Notice) -> tuple[Tables, bool]:
    """Return the tables, and whether they come from the backup."""
    try:
        return read_tables(path, kind), False
    except MissingFile:
        problem = ""
    except DamagedFile as error:
        problem = str(error)
    backup = backup_of(path)
    try:
        tables = read_tables(backup, kind)
    except MissingFile, DamagedFile:
        if not problem:
            return {}, False
        raise DamagedFile(f"{problem}. There is no usable backup, so the file was left as it is") from None
    on_notice(f"{problem or f'{path} is missing'}. Using the backup {backup.name}, which lacks the latest change")
    return tables, True


def read_tables(path: Path, kind: FileKind, limit_bytes: int = LIMIT_BYTES) -> Tables:
    """Return the tables of a file, without its header.

    Raises MissingFile, DamagedFile, NewerFile, StorageError.
    """
    return parse_tables(read_whole(path, limit_bytes), kind, str(path))


def parse_tables(data: bytes, kind: FileKind, where: str) -> Tables:
    """Parse the tables in ``data``. ``where`` names the source in errors. Raises DamagedFile, NewerFile."""
    if excess := kind.describe_excess(data):
        raise DamagedFile(f"is damaged or too large: it has {excess}. Get a new copy from whoever saved it", where)
    tables: Any = _parse_json(data, where)
    if kind.bare and isinstance(tables, dict):
        bare_format, table = kind.bare
        if tables.get("format") == bare_format:
            return {table: {"1": tables}}
    header = tables.pop(HEADER_TABLE, None) if isinstance(tables, dict) else None
    header = header.get("1") if isinstance(header, dict) else None
    if not isinstance(header, dict):
        raise DamagedFile("is not a chainroom file (it has no header)", where)
    name = header.get("kind")
    version = header.get("format")
    if name != kind.name:
        raise DamagedFile(f"is a chainroom {str(name)[:40]!r} file, not a {kind.name}", where)
    if type(version) is not int or version < 1:
        raise DamagedFile(f"has the format {str(version)[:40]!r}, not a positive number", where)
    if version > kind.format:
        raise NewerFile(
            f"was written by a newer version (format {version}; this one reads up to {kind.format}). "
            "Update chainroom to open it. The file was left as it is",
            where,
        )
    _check_tables(tables, where)
    if kind.is_checked and header.get("checksum") != _compute_checksum(tables):
        raise DamagedFile("has the wrong checksum, so it has been changed or damaged", where)
    return tables  # type: ignore[no-any-return]


def write_tables(tables: Tables, kind: FileKind) -> bytes:
    """Serialize tables to a file's content. Raises StorageError if they are nested too deeply."""
    header: dict[str, object] = {"kind": kind.name, "format": kind.format}
    if kind.is_checked:
        header["checksum"] = _compute_checksum(tables)
    try:
        text = json.dumps({HEADER_TABLE: {"1": header}, **tables}, separators=(",", ":"), allow_nan=False)
    except RecursionError:
        raise StorageError(f"This {kind.name} is nested too deeply to be written.") from None
    return text.encode() + b"\n"


def _compute_checksum(tables: Tables) -> str:
    text = json.dumps(tables, separators=(",", ":"), sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()


def _check_tables(tables: dict[str, Any], where: str) -> None:
    for name, table in tables.items():
        if not isinstance(table, dict):
            raise DamagedFile(f"has an entry {name[:40]!r} that is not a table", where)
        for key, document in table.items():
            if not (key.isascii() and key.isdecimal() and len(key) <= 9 and isinstance(document, dict)):
                raise DamagedFile(f"has a broken document {key[:40]!r} in the table {name[:40]!r}", where)


def _parse_json(data: bytes, where: str) -> object:
    if not data.strip():
        raise DamagedFile("is empty", where)
    try:
        return json.loads(data.decode(json.detect_encoding(data)), parse_constant=_refuse_constant)
    except UnicodeDecodeError as error:
        raise DamagedFile(f"is not text (byte {error.start} of {len(data)})", where) from None
    except json.JSONDecodeError as error:
        is_cut = error.pos >= len(data.rstrip()) - 1 or error.msg.startswith("Unterminated string")
        what = f"is cut off after {len(data)} bytes" if is_cut else f"is not JSON (at character {error.pos})"
        raise DamagedFile(what, where) from None
    except RecursionError:
        raise DamagedFile("is nested too deeply", where) from None
    except ValueError:
        raise DamagedFile("contains an invalid number", where) from None


def _refuse_constant(text: str) -> NoReturn:
    raise ValueError(text)
