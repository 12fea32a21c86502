"""Finds and deletes every file of one class: saves, backups, journals, its record, and what crashes have left.

Files are searched as bytes instead of being parsed, because names are still readable in a damaged one. Most have the
class's id. Some saves of earlier releases and files that are cut off have none, and are known by their people.
"""

import re
from base64 import b64decode
from collections.abc import Collection, Iterable
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from app.base.storage.atomic import explain_errors
from app.base.storage.database import backup_of, get_lock_path
from app.base.storage.errors import StorageError
from app.base.storage.file_names import list_files
from app.base.storage.paths import get_saves
from app.base.storage.save_names import SUFFIX, is_left
from app.base.storage.saves import SaveDocument, Saves
from app.run.classes.migration import find_class_of
from app.run.classes.record import read_records
from app.run.destroying import erase_file
from app.run.saves.erasing import erase_snapshots
from app.run.saves.journal import SUFFIX as JOURNAL
from app.run.saves.journal import delete_unless_open
from app.run.saves.states import list_states
from app.run.tag import LESSON, NOTES

_OWN_FILE: Final = re.compile(r".+\.(json(\.bak|\.(damaged|unreadable)-.+|\..+\.tmp)*|journal)")
_ID: Final = re.compile(rb'"(?:class_id\\": ?\\"|id\\?": ?\\?"(?=.{8}\\?", ?\\?"opened_s))([0-9a-f]{8})')
"""In a run's tag, in its notes, or in a record. A text of a student's would have other backslashes in these places."""
_RECORD_NAME: Final = re.compile(r"^\.?([0-9a-f]{8})\.class\b")
_ORIGIN: Final = re.compile(rb'"(?:seed|chain_id)": ?(\d+)')
_ADDRESS: Final = re.compile(rb'"take-node".{0,500}?"address": ?"([A-Za-z0-9+/]{27}=)"', re.DOTALL)
_LESSON: Final = re.compile(rb'"name": ?"' + LESSON.encode())
_NOTES: Final = re.compile(rb'"kind": ?"' + NOTES.encode())


class _Traits(NamedTuple):
    """What tells the class of a file."""

    class_ids: set[str]
    origin: frozenset[bytes]
    """Its seeds and chain ID."""
    addresses: set[bytes]
    """Of all who have joined. They derive from names, so namesakes in other classes have the same."""
    is_lesson: bool
    has_notes: bool

    @property
    def is_only_a_run(self) -> bool:
        """Whether it has neither people nor questions."""
        return not (self.addresses or self.has_notes)


class ClassFiles(NamedTuple):
    """What a computer has of a class."""

    paths: list[Path]
    addresses: set[bytes]
    """Of those students who are in no other saved class."""


def _read_traits(content: bytes) -> _Traits:
    return _Traits(
        class_ids={found.decode() for found in _ID.findall(content)},
        origin=frozenset(_ORIGIN.findall(content)),
        addresses={b64decode(found) for found in _ADDRESS.findall(content)},
        is_lesson=_LESSON.search(content) is not None,
        has_notes=_NOTES.search(content) is not None,
    )


def _read_folders(saves: Saves) -> dict[Path, _Traits]:
    files = {}
    for folder in {saves.directory.resolve(), get_saves().resolve()}:
        own = [path for path in folder.glob("*") if _OWN_FILE.fullmatch(path.name)]
        for path in {*own, *list_files(folder, SUFFIX)}:
            if path.is_file():
                with explain_errors(path, "cannot be read: %s"), suppress(FileNotFoundError):
                    files[path] = _read_traits(path.read_bytes())
                    files[path].class_ids.update(_RECORD_NAME.findall(path.name))  # it may be cut off
    return files


def find_class_files(saves: Saves, class_id: str, runs: Iterable[SaveDocument], *, is_early: bool) -> ClassFiles:
    """Return the files of a class, of which ``runs`` are known. Raises StorageError.

    ``is_early`` means that it began in a release without ids, so its lessons of that time have only its people.
    """
    files = _read_folders(saves)
    records = read_records(saves)
    for state in list_states(saves):
        path = state.entry.path.parent.resolve() / state.entry.path.name
        if path not in files:
            continue
        record = find_class_of(records, state.document)
        if files[path].is_only_a_run and (state.is_named or record is None):
            del files[path]  # such as a demonstration that the class has watched
            if (backup := backup_of(path)) in files and files[backup].is_only_a_run:
                del files[backup]
        elif record is not None:  # then nothing is left to a likeness
            files[path].class_ids.add(record.id)
    known = [_read_traits(msgspec.json.encode(run)) for run in runs]
    known += [traits for traits in files.values() if class_id in traits.class_ids]
    origins = {traits.origin for traits in known}
    addresses = {address for traits in known for address in traits.addresses}

    def belongs(traits: _Traits) -> bool:
        if traits.class_ids:
            return class_id in traits.class_ids
        is_related = traits.origin in origins or (is_early and traits.is_lesson)
        return is_related and bool(traits.addresses) and traits.addresses <= addresses

    own = {student.address for record in records if record.id == class_id for student in record.students}
    others = {address for traits in files.values() if not belongs(traits) for address in traits.addresses}
    others.update(student.address for record in records if record.id != class_id for student in record.students)
    return ClassFiles([path for path, traits in files.items() if belongs(traits)], (addresses | own) - others)


def erase_files(saves: Saves, paths: Collection[Path]) -> None:
    """Delete files with their snapshots. A journal that is being written is its program's. Raises StorageError."""
    for path in sorted(paths, key=_is_record):  # last, so that the class can still be opened after a failure
        if path.suffix == JOURNAL:
            delete_unless_open(path)
        else:
            for file in (path, get_lock_path(path)):
                erase_file(file, saves.on_notice)
    _delete_stray_locks(saves.directory)
    erase_snapshots(saves)


def _is_record(path: Path) -> bool:
    return _RECORD_NAME.match(path.name) is not None


def _delete_stray_locks(folder: Path) -> None:
    """Delete the empty files that replaced saves have left, since they are named after their class."""
    for lock in folder.glob(f".*{SUFFIX}.lock"):
        save = folder / lock.stem.removeprefix(".")
        if is_left(save.stem) and not save.exists():
            with suppress(StorageError):
                erase_file(lock)
