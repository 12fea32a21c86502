"""Saved runs, one file per run.

``chain.replay`` defines the content (scenario, seed, commands, digests), which is an opaque JSON object here. For
names, see save_names.py. Packaged runs are read-only, and a user's run with the same name takes precedence. Saves
contain signed transactions and public addresses but no keys or phrases, so they are not encrypted.

A file that was copied into the folder may have any name. It is listed under the nearest valid one, and is renamed to
that only when the program changes it.

A file records when it was saved, because copying a folder changes the files' times. Tables of later releases are kept.
It also records an identity, which it keeps when it is renamed or brought up to date, and which an export lacks.
An automatic save records the name that the program gave it, so under any other name it is a named save.
"""

import hashlib
import json
import os
import re
import stat
import time
import unicodedata
from collections.abc import Callable, Container, Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, nullcontext
from datetime import UTC, datetime
from itertools import chain, count
from pathlib import Path
from typing import Any, NamedTuple

from tinydb import TinyDB

from app.base.storage.activity import describe_activity
from app.base.storage.atomic import (
    BROKEN_LINK,
    SHARED_MODE,
    explain_errors,
    read_whole,
    write_new,
)
from app.base.storage.database import (
    LIMIT_BYTES,
    LOCK_TIMEOUT_S,
    FileKind,
    Notice,
    Tables,
    backup_of,
    change_database,
    delete_database,
    get_document,
    hold_file,
    log_notice,
    open_tables,
    parse_tables,
    put_document,
    read_database,
    write_tables,
)
from app.base.storage.errors import (
    ChangedFile,
    DamagedFile,
    ExistingSave,
    MissingFile,
    StorageError,
    UnknownName,
)
from app.base.storage.file_names import choose_free, find_name, list_files, remove_suffix
from app.base.storage.installation import name_command, name_program
from app.base.storage.save_limits import FOREIGN, OWN, SaveLimits
from app.base.storage.save_names import (
    BEFORE,
    FUTURE,
    LAST,
    NAME_LIMIT,
    SUFFIX,
    build_stem,
    check_name,
    fit_name,
    is_automatic_name,
    is_left,
    is_name,
    means_last,
    name_file,
)
from chain.errors import InvalidInput, format_value

SaveDocument = dict[str, Any]
"""A run as a JSON object, defined by ``chain.replay``."""

_TABLE = "run"
SAVE = FileKind("save", format=1, bare=("chainroom-run", _TABLE), describe_excess=OWN.describe_excess)
IMPORT_LIMIT_BYTES = LIMIT_BYTES
CLASS_TABLE = "class"
"""Table of an exported class that holds its encrypted keys. It is never copied into a save."""
RECORD_NAME = re.compile(r"[0-9a-f]{8}\.class(-.*)?")
"""The names, without the suffix, of the records of classes and of their copies. They lie beside the saves."""
_CLASS_LETTERS = 20  # of the name of a class, in those of its saves
_STAMP_TABLE = "saved"
_IDENTITY_BYTES = 8
_IDENTITY = re.compile(r"[0-9a-f]{16}")
_LATEST_S = 2**34  # a time that every system can convert
_SET_ASIDE = f"{LAST}{SUFFIX}.unreadable-"
"""How a last run is renamed that a release can't read. Another release may."""


class SaveEntry(NamedTuple):
    """Summary of a saved run."""

    name: str
    path: Path
    is_shipped: bool
    size_bytes: int
    changed_at: datetime
    """When it was saved. For files that do not record this, their modification time."""
    summary: Mapping[str, str | int]
    """Short top-level values of the document, such as ``seed`` and ``rules_version``; empty if it is damaged."""
    error: StorageError | None
    """Why the file cannot be read, if so."""
    identity: str = ""
    """Tells it from other saves that have had its name. Empty if it is packaged or damaged."""
    is_automatic: bool = False
    """Whether the program has saved it when its run was left."""
    is_guessed: bool = False
    """Whether only its name suggests that, as with earlier releases. It may be a save of the user's."""
    document: SaveDocument | None = None
    """What it held when it was read, so that lists needn't read it again."""

    @property
    def problem(self) -> str | None:
        """The message of ``error``, which names the file."""
        return None if self.error is None else str(self.error)

    @property
    def is_protected(self) -> bool:
        """Whether its file is write-protected."""
        return _is_protected(self.path)

    @property
    def version(self) -> object:
        """What differs once the save has been replaced or changed. A damaged file has only its size and time."""
        return self.path, self.identity, self.document, self.size_bytes, self.changed_at


def is_record_file(path: Path) -> bool:
    """Return whether a file among the saves, or its backup, is a class's record. A save may have a similar name."""
    if not RECORD_NAME.fullmatch(path.stem):
        return False
    present = next(filter(os.path.lexists, (path, backup_of(path))), None)
    return present is not None and not _holds_run(present)


def make_identity() -> str:
    """Return the identity for a new save."""
    return os.urandom(_IDENTITY_BYTES).hex()


def read_save_file(path: Path, limits: SaveLimits = FOREIGN) -> SaveDocument:
    """Read a run from any file. Raises MissingFile, DamagedFile, NewerFile, StorageError."""
    return get_run(open_save_file(path, limits), path)


def encode_save(document: SaveDocument, other_tables: Tables | None = None) -> bytes:
    """Return the content of a run's file."""
    return write_tables({_TABLE: {"1": document}} | (other_tables or {}), SAVE)


def open_save_file(path: Path, limits: SaveLimits = FOREIGN) -> TinyDB:
    """Read all tables of a save. Raises MissingFile, DamagedFile, NewerFile, StorageError."""
    data = read_whole(path, IMPORT_LIMIT_BYTES)
    try:
        return open_tables(parse_tables(data, SAVE._replace(describe_excess=limits.describe_excess), str(path)))
    except DamagedFile:
        if path.suffix.lower() != ".toml":
            raise
        command = name_command("play", str(path))
        raise DamagedFile(f"looks like a scenario, not a saved run. Use “{command}” to open it", path) from None


def get_other_tables(database: TinyDB) -> Tables:
    """Return the tables of a save that this release doesn't know. Copies of the save keep them."""
    tables = database.storage.read() or {}
    return {name: table for name, table in tables.items() if name not in (_TABLE, _STAMP_TABLE, CLASS_TABLE)}


def read_entry(path: Path, name: str = "", *, is_shipped: bool = False) -> SaveEntry:
    """Return the summary of a file, even if it is damaged. ``name`` is by default that of the file."""
    name = name or remove_suffix(path.name, SUFFIX)
    is_automatic = is_guessed = False
    summary = {}
    document = failure = None
    identity = ""
    size_bytes = 0
    changed_s = 0.0
    try:
        with explain_errors(path, "cannot be read: %s"):
            status = path.stat() if os.path.exists(path) else path.lstat()
            size_bytes = status.st_size
            changed_s = status.st_mtime
        database = open_save_file(path, OWN)
        document = get_run(database, path)
        summary = summarize(document)
        stamp = get_document(database, _STAMP_TABLE) or {}
        saved_s = stamp.get("at_s")
        if isinstance(saved_s, int | float) and 0 <= saved_s < _LATEST_S:
            changed_s = saved_s
        if "automatic" in stamp:
            is_automatic = stamp["automatic"] == name
        elif name != LAST and (stamp or not _has_tag(document)):  # otherwise it is a copy of an export
            is_automatic = is_guessed = is_automatic_name(name, summary.get("scenario"))
        identity = str(stamp.get("id"))
        if not _IDENTITY.fullmatch(identity):  # earlier releases recorded none; an update records this one
            identity = hashlib.sha256(repr((changed_s, summary)).encode()).hexdigest()[: 2 * _IDENTITY_BYTES]
    except StorageError as error:
        failure = error
    changed_at = datetime.fromtimestamp(changed_s, UTC)
    return SaveEntry(
        name=name,
        path=path,
        is_shipped=is_shipped,
        size_bytes=size_bytes,
        changed_at=changed_at,
        summary=summary,
        error=failure,
        identity="" if is_shipped else identity,
        is_automatic=(is_automatic or name == LAST) and not is_shipped,
        is_guessed=is_guessed,
        document=document,
    )


def _has_tag(document: SaveDocument) -> bool:
    """Return whether a run has a tag (app/run/tag.py), as those of 0.7.0 and later do."""
    highlights = document.get("highlights")
    return isinstance(highlights, list) and any(
        isinstance(one, dict) and one.get("kind") == "tag" for one in highlights
    )


def _write_shared(path: Path, data: bytes) -> None:
    write_new(path, data, mode=SHARED_MODE)


class _SaveFile(NamedTuple):
    """Where a save is."""

    name: str
    path: Path
    is_shipped: bool = False


class Saves:
    """The user's saved runs and the packaged ones."""

    def __init__(self, directory: Path, shipped: Path | None = None, on_notice: Notice = log_notice) -> None:
        self.directory = directory
        self.shipped = shipped
        self.on_notice = on_notice

    def get_entries(self) -> list[SaveEntry]:
        """Return all saves by name, the user's first, including damaged ones."""
        entries = {entry.name: entry for entry in self._get_entries_in(self.shipped, is_shipped=True)}
        entries |= {entry.name: entry for entry in self._get_entries_in(self.directory, is_shipped=False)}
        return sorted(entries.values(), key=_get_position)

    def get_own_entries(self) -> list[SaveEntry]:
        """Return the user's part of ``get_entries``, without reading the shipped saves."""
        return sorted(self._get_entries_in(self.directory, is_shipped=False), key=_get_position)

    def get_shipped_entries(self) -> list[SaveEntry]:
        """Return the rest of ``get_entries``."""
        own = _name_saves(self.directory)
        entries = self._get_entries_in(self.shipped, is_shipped=True)
        return sorted((entry for entry in entries if entry.name not in own), key=_get_position)

    def get_entry(self, name: str) -> SaveEntry:
        """Return the summary of a save. Raises MissingFile, InvalidInput."""
        found = self._find(name)
        return read_entry(found.path, found.name, is_shipped=found.is_shipped)

    def find_entry(self, identity: str, former_name: str) -> SaveEntry | None:
        """Return the user's save with an identity, whatever it is called now. Raises StorageError.

        Copies of a file share their identity. Of several, only one with the former name is taken.
        """
        if not identity:
            return None
        if self.is_own(former_name) and (entry := self.get_entry(former_name)).identity == identity:
            return entry
        found = [entry for entry in self.get_own_entries() if entry.identity == identity and entry.name != LAST]
        return found[0] if len(found) == 1 else None

    def is_unchanged(self, entry: SaveEntry) -> bool:
        """Return whether a save still has the name, file and content with which it was read. Raises StorageError."""
        try:
            return self.get_entry(entry.name).version == entry.version
        except MissingFile:
            return False

    def check_unchanged(self, entry: SaveEntry, outcome: str) -> None:
        """Raise ChangedFile, with ``outcome`` as its last sentence, if a save has changed. Raises StorageError."""
        if not self.is_unchanged(entry):
            raise ChangedFile(f"The selected run or save has changed in the meantime. {outcome}")

    @contextmanager
    def hold_unchanged(self, entry: SaveEntry, outcome: str) -> Iterator[None]:
        """Lock a save that the user has selected. Raises the errors of ``check_unchanged``."""
        is_elsewhere = entry.is_shipped or entry.path.is_symlink()  # such a file is never touched, and may be read-only
        with nullcontext() if is_elsewhere else hold_file(entry.path):
            self.check_unchanged(entry, outcome)
            yield

    def find_spelling(self, name: str) -> str:
        """Return a name as its file spells it. That can differ on file systems that ignore case."""
        if not os.path.lexists(self._get_path(name)) or name in (own := _name_saves(self.directory)):
            return name
        return next((other for other in own if other.casefold() == name.casefold()), name)

    def is_own(self, name: str) -> bool:
        """Return whether the user has a save of this name, as opposed to a packaged one."""
        return os.path.lexists(self._get_path(name)) or name in _name_saves(self.directory)

    def is_free(self, name: str) -> bool:
        """Return whether a name is neither that of one of the user's saves, nor that of a backup which is left over."""
        return not (self.is_own(name) or backup_of(self._get_path(name)).exists())

    def read(self, name: str) -> SaveDocument:
        """Return a saved run.

        Raises MissingFile, DamagedFile, NewerFile, StorageError, InvalidInput.
        """
        path = self._find(name).path
        if path.is_symlink() and not os.path.exists(path):
            raise MissingFile(BROKEN_LINK, path)
        return get_run(read_database(path, SAVE, self.on_notice), path)

    def lock(self, name: str, timeout_s: float = LOCK_TIMEOUT_S) -> AbstractContextManager[None]:
        """Keep others from changing a save between reading and writing it. Raises StorageError, InvalidInput."""
        return hold_file(self._get_path(check_name(name, is_stored=True)), timeout_s)

    def read_other_tables(self, name: str) -> Tables:
        """Return the tables of a save that this release doesn't know. Raises the same errors as ``read``."""
        path = self._find(name).path
        return get_other_tables(read_database(path, SAVE, self.on_notice))

    def write(
        self,
        name: str,
        document: SaveDocument,
        *,
        overwrite: bool = False,
        saved_s: float | None = None,
        other_tables: Tables | None = None,
        identity: str = "",
        is_automatic: bool = False,
    ) -> Path:
        """Save a run and return its file. Only app/run/destroying.py may overwrite; the old run becomes the backup.

        ``saved_s`` is the time to record, by default the present one if the run has changed. Without an
        ``identity``, an overwritten save is brought up to date: it keeps its own, and stays automatic or named.
        Without ``other_tables``, it keeps its own too.

        Raises ExistingFile, StorageError, InvalidInput.
        """
        name = check_name(name, is_stored=True)
        path = self._get_path(name)
        _check_is_no_record(path)
        taken = ExistingSave(path)
        if not overwrite and self.is_own(name):
            raise taken
        if not os.path.lexists(path) and (copied := _name_saves(self.directory).get(name)):
            _move(copied, path)
        with change_database(path, SAVE, on_notice=self.on_notice) as database:
            if not overwrite and database.tables():  # created by another process while we waited for the lock
                raise taken
            is_replaced = not _is_same(get_document(database, _TABLE), document)
            was_protected = _is_protected(path)
            if saved_s is not None or is_replaced:
                stamp = {
                    "at_s": time.time() if saved_s is None else saved_s,
                    "id": identity or make_identity(),
                    "automatic": name if is_automatic else "",
                }
                if not identity and (former := read_entry(path)).identity:
                    stamp |= {"id": former.identity, "automatic": name if former.is_automatic else ""}
                    if former.is_guessed:  # a guess must not become a record
                        del stamp["automatic"]
                put_document(database, _STAMP_TABLE, stamp)
            put_document(database, _TABLE, document)
            if other_tables is not None:
                for table in get_other_tables(database):
                    database.drop_table(table)
                database.storage.write((database.storage.read() or {}) | other_tables)
        if was_protected and is_replaced:
            self.on_notice(
                f"The write-protected save {name} has been replaced. Its backup contains the previous version."
            )
        return path

    def rename(self, name: str, new_name: str) -> None:
        """Give one of the user's saves another name. Raises MissingFile, ExistingFile, StorageError, InvalidInput."""
        found = self._find(name)
        new_name = check_name(new_name)
        if new_name != found.name and self.find_spelling(new_name) == found.name:  # only the case changes
            with self.lock(found.name):
                _move_with_backup(found.path, self._get_path(new_name))
            return
        if found.path.is_symlink() and not found.is_shipped:  # it stays a link, and its target is not touched
            if self.is_own(new_name):
                raise ExistingSave(self._get_path(new_name))
            _move(found.path, self._get_path(new_name))
            return
        with self.lock(found.name):
            identity = self.get_entry(name).identity
            path = self.write(new_name, self.read(name), other_tables=self.read_other_tables(name), identity=identity)
            if _is_protected(found.path):
                with explain_errors(path, "cannot be write-protected: %s"):
                    path.chmod(stat.S_IRUSR)
            self._delete(found)

    def move_aside(self, name: str, wanted: str) -> str:
        """Rename a save without reading it, and return its new name. Raises StorageError."""
        new_name = choose_free(wanted, _name_saves(self.directory), NAME_LIMIT)
        _move_with_backup(self._get_path(name), self._get_path(new_name))
        return new_name

    def propose_name(
        self, document: SaveDocument, left_s: float, class_name: str | None = None, free: Container[str] = ()
    ) -> str:
        """Return an unused or ``free`` name for a run that was left at a time: ``classroom 22 Dec, 3 payments``."""
        left = datetime.fromtimestamp(left_s).astimezone()
        summary = summarize(document)
        stem = build_stem(f"{(class_name or '')[:_CLASS_LETTERS]} {summary.get('scenario', '')}")
        done = summary.get("done", "only watched" if class_name is None else "1 class")
        day = f"{left.day} {left:%b}"
        days = chain((day, f"{day} {left:%H.%M}"), (f"{day} {left:%H.%M} {number}" for number in count(2)))
        names = (f"{stem} {day}, {done}"[:NAME_LIMIT].rstrip(" ,") for day in days)
        return next(name for name in names if name in free or self.is_free(name))

    def propose_future(self, document: SaveDocument) -> str:
        """Return an unused name for a future: ``classroom future 2``."""
        stem = build_stem(document["scenario"].get("name"))
        return next(name for number in count(1) if self.is_free(name := f"{stem}{FUTURE}{number}"))

    def export(
        self,
        name: str,
        target: Path,
        *,
        write: Callable[[Path, bytes], None] = _write_shared,
        more: Tables | None = None,
        document: SaveDocument | None = None,
    ) -> Path:
        """Write a copy of a save to ``target``, a file or directory, and return the file.

        It gets ``more`` tables, and ``document`` in place of its run.
        Raises MissingFile, DamagedFile, ExistingFile, StorageError, InvalidInput.
        """
        path = self._find(name).path
        database = open_save_file(path, OWN)
        data = encode_save(document or get_run(database, path), get_other_tables(database) | (more or {}))
        if target.is_dir():
            target = target / path.name
        write(target, data)
        return target

    def choose_name(self, source: Path) -> str:
        """Return the name for a file that is imported. One that had to be changed is never that of another save."""
        name = name_file(source)
        if name == unicodedata.normalize("NFC", source.name).removesuffix(SUFFIX) and not means_last(name):
            return name
        return choose_free(name, [LAST, BEFORE, *_name_saves(self.directory)], NAME_LIMIT)

    def delete(self, name: str) -> Path:
        """Delete one of the user's saves and its backup. Raises MissingFile, StorageError, InvalidInput.

        Only app/run/destroying.py calls this.
        """
        found = self._find(name)
        self._delete(found)
        return found.path

    def _delete(self, found: _SaveFile) -> None:
        if found.is_shipped:
            raise StorageError("This run is part of chainroom and cannot be deleted.", found.path)
        delete_database(found.path, self.on_notice)

    def _get_path(self, name: str) -> Path:
        return self.directory / f"{name}{SUFFIX}"

    def _find(self, typed: str) -> _SaveFile:
        """Return the save with a name, or with a file of that name."""
        if is_name(typed, is_stored=True) and os.path.lexists(self._get_path(typed)):  # spares listing the folder
            _check_is_no_record(self._get_path(typed))
            return _SaveFile(typed, self._get_path(typed))
        own = _name_saves(self.directory)
        name = find_name(own, typed, SUFFIX) or check_name(typed)
        if name == BEFORE and self.is_free(BEFORE):
            left = (read_entry(path, other) for other, path in own.items() if is_left(other))
            times = {entry.name: entry.changed_at for entry in left if entry.is_automatic}
            name = max(times, key=times.__getitem__, default=name)
        path = own.get(name, self._get_path(name))
        _check_is_no_record(path)
        if os.path.lexists(path) or backup_of(path).exists():
            return _SaveFile(name, path)
        if self.shipped is not None and (self.shipped / path.name).exists():
            return _SaveFile(name, self.shipped / path.name, is_shipped=True)
        fact = f"There is no save called '{name}'"
        raise UnknownName(typed, fact, f"Run '{name_program()} saves list' to see your saves")

    def _get_entries_in(self, directory: Path | None, *, is_shipped: bool) -> Iterator[SaveEntry]:
        if directory is not None:
            for name, path in _name_saves(directory).items():
                yield read_entry(path, name, is_shipped=is_shipped)


def _name_saves(directory: Path) -> dict[str, Path]:
    """Return the files in a folder by the names of their saves. Raises StorageError."""
    listed = list_files(directory, SUFFIX)
    records = {*filter(is_record_file, listed)}
    paths = [path for path in listed if path not in records]
    reserved = [LAST, BEFORE, *(path.stem for path in records)]
    files = {path.stem: path for path in paths if path.suffix == SUFFIX and is_name(path.stem, is_stored=True)}
    for path in sorted({*paths} - {*files.values()}):
        files[choose_free(name_file(path), [*reserved, *files], NAME_LIMIT)] = path
    for path in filter(_holds_run, sorted(directory.glob(f"{_SET_ASIDE}*[0-9]"))):
        files[choose_free(fit_name(f"last set aside {path.name.removeprefix(_SET_ASIDE)}"), files, NAME_LIMIT)] = path
    return files


def _holds_run(path: Path) -> bool:
    try:
        read_save_file(path)
    except StorageError:
        return False
    return True


def _move(path: Path, target: Path) -> None:
    with explain_errors(path, "cannot be renamed: %s", is_writing=True):
        path.rename(target)


def _move_with_backup(path: Path, target: Path) -> None:
    for old, new in (backup_of(path), backup_of(target)), (path, target):
        if os.path.lexists(old):
            _move(old, new)


def _check_is_no_record(path: Path) -> None:
    if is_record_file(path):
        sentence = f"The name '{format_value(path.stem)}' is used for a class's record. Choose another name."
        raise InvalidInput(
            "name of a save", path.stem, "any name that is not that of a class's record", sentence=sentence
        )


def _is_protected(path: Path) -> bool:
    """Return whether a file is write-protected. The system doesn't enforce that, since files are replaced whole."""
    try:
        return not path.stat().st_mode & stat.S_IWUSR
    except OSError:
        return False


def _get_position(entry: SaveEntry) -> tuple[bool, str, str]:
    return entry.is_shipped, entry.name.lower(), entry.name


def _is_same(saved: SaveDocument | None, document: SaveDocument) -> bool:
    """Return whether two runs are written alike. Tuples are read back as lists, so ``==`` can't tell."""
    return (
        saved is not None
        and saved.get("digest") == document.get("digest")
        and json.dumps(saved) == json.dumps(document)
    )


def get_run(database: TinyDB, path: Path) -> SaveDocument:
    """Return the run among the tables of a save. Raises DamagedFile."""
    document = get_document(database, _TABLE)
    if document is None:
        raise DamagedFile("contains no run", path)
    return document


def summarize(document: SaveDocument) -> dict[str, str | int]:
    """Return what lists say about a run."""
    scenario = document.get("scenario")
    named = document
    if isinstance(scenario, dict):
        named = document | {"scenario": scenario.get("name"), "description": scenario.get("description")}
        named["is_own"] = scenario.get("is_own")
        named["done"] = describe_activity(document)
        consensus = scenario.get("consensus")
        named["protocol"] = consensus.get("protocol") if isinstance(consensus, dict) else None
    return {
        key: value
        for key, value in named.items()
        if (isinstance(value, str) and len(value) <= 240) or isinstance(value, int)
    }
