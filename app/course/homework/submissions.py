"""The files that students have handed in, from folders and from zip files inside zip files.

Mail programs and school platforms rename files, so saves and archives are known by their first bytes. Archives come
from students: no name in them becomes a path, and what they unpack to is limited.
"""

import os
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import count
from pathlib import Path
from typing import Final, NamedTuple
from unicodedata import normalize

from app.base.storage.archives import (
    ZIP_HEAD,
    Allowance,
    ArchiveEntry,
    RefusedArchive,
    UnreadableArchive,
    is_litter,
    list_entries,
)
from app.base.storage.database import HEADER_TABLE
from app.base.storage.saves import IMPORT_LIMIT_BYTES, SAVE
from app.base.text import clean
from app.course.homework.own_failure import check_cause, explain_failure

MAX_BYTES: Final = 2**30
"""What a zip file may unpack to, with those inside it."""
MAX_SAVE_BYTES: Final = IMPORT_LIMIT_BYTES
TOO_LARGE: Final = f"it is larger than {MAX_SAVE_BYTES // 2**20} MB, which is too much for a saved lesson"
MAX_NAME_LETTERS: Final = 500
HEAD_BYTES: Final = 256
FILE_KIND: Final = re.compile(rf'"{HEADER_TABLE}":.*"kind": ?"([^"]*)"'.encode(), re.DOTALL)
NO_SAVE: Final = "it is not a saved lesson, and contains none"


class Submission(NamedTuple):
    """A file that was handed in."""

    parts: tuple[str, ...]
    """The names of its folders and zip files, and its own."""
    path: Path | None
    """Where to read the save; None if there is a problem."""
    problem: str = ""
    is_other_file: bool = False
    """Whether it is no homework at all, such as a photo."""


def find_submissions(paths: Iterable[Path], scratch: Path) -> list[Submission]:
    """Return what is in files, folders and zip files, which are unpacked into ``scratch``. Raises OwnFailure."""
    finder = Finder(scratch)
    found: list[Submission] = []
    for path in paths:
        if not path.is_dir():
            submissions = finder.iter_file(path, (path.parent.name, path.name))
            is_named = _pass_over((path.parent.name, path.name))  # reading it says what it is instead
            found += [Submission(entry.parts, path) if entry == is_named else entry for entry in submissions]
            continue
        for file in _list_files(path):
            parts = file.relative_to(path).parts
            if file.is_file() and not is_litter(parts):
                found += finder.iter_file(file, (path.name, *parts))
    return found


def _list_files(folder: Path) -> list[Path]:
    """Return all files in a folder. One that can't be listed would make its students miss their marks."""

    def fail(error: OSError) -> None:
        if not is_litter(Path(error.filename).relative_to(folder).parts):
            raise explain_failure(error, error.filename)

    return sorted(Path(parent, name) for parent, _, names in os.walk(folder, onerror=fail) for name in names)


def is_hand_in(path: Path) -> bool:
    """Return whether a file is a save or a zip file, whatever it is called. Raises OwnFailure."""
    head = _read_head(path, path.name)
    return _is_archive("", head) or _is_save("", head)


def _read_head(path: Path, name: str) -> bytes:
    try:
        if path.is_file():
            with path.open("rb") as file:
                return file.read(HEAD_BYTES)
    except OSError as error:
        check_cause(error, name)  # otherwise grading says why
    return b""


def name_files(submissions: Sequence[Submission]) -> list[str]:
    """Return the files' names, with their folder where several have the same name."""
    counts = Counter(submission.parts[-1] for submission in submissions)
    shown = (entry.parts[-2:] if counts[entry.parts[-1]] > 1 else entry.parts[-1:] for entry in submissions)
    return [clean(normalize("NFC", "/".join(filter(None, parts))), MAX_NAME_LETTERS) for parts in shown]


def _is_save(name: str, head: bytes) -> bool:
    """Return whether a file is a save, or is named like one and may be a damaged one."""
    kind = FILE_KIND.search(head)
    return kind[1] == SAVE.name.encode() if kind else ".json" in name.casefold()


def _is_archive(name: str, head: bytes) -> bool:
    return head.startswith(ZIP_HEAD) or (name.casefold().endswith(".zip") and not FILE_KIND.search(head))


def _pass_over(parts: tuple[str, ...]) -> Submission:
    return Submission(parts, None, NO_SAVE, is_other_file=True)


def _refuse(parts: tuple[str, ...], error: UnreadableArchive) -> Submission:
    check_cause(error, parts[-1])
    advice = ". Unpack it, and use the folder" if isinstance(error, RefusedArchive) else ""
    return Submission(parts, None, f"{error}{advice}")


class Finder:
    """Unpacks into files that it numbers. Its methods raise OwnFailure."""

    def __init__(self, scratch: Path) -> None:
        self._free_paths = (scratch / str(number) for number in count())

    def iter_file(self, path: Path, parts: tuple[str, ...], outer: Allowance | None = None) -> Iterator[Submission]:
        """Yield what is in a file that was handed in under these names. ``outer`` is of the zip file around it."""
        head = _read_head(path, parts[-1])
        if _is_archive(parts[-1], head):
            yield from self._list_archive(path, parts, Allowance(MAX_BYTES, outer))
        else:
            yield Submission(parts, path) if _is_save(parts[-1], head) else _pass_over(parts)

    def _list_archive(self, path: Path, parts: tuple[str, ...], allowance: Allowance) -> list[Submission]:
        try:
            with path.open("rb") as file:
                entries = list_entries(file, allowance)
                # Files that use up the allowance come last, and so cost only their own rows.
                by_size = sorted(entries, key=lambda entry: entry.size_bytes)
                unpacked = {entry: self._unpack(entry, parts + entry.parts, allowance) for entry in by_size}
        except UnreadableArchive as error:
            return [_refuse(parts, error)]
        except OSError as error:
            check_cause(error, parts[-1])
            return [Submission(parts, None, f"it can't be unpacked: {error.strerror}")]
        found = [submission for entry in entries for submission in unpacked[entry]]
        is_document = all(entry.is_other_file for entry in found) and not parts[-1].casefold().endswith(".zip")
        return [_pass_over(parts)] if is_document or not found else found

    def _unpack(self, entry: ArchiveEntry, parts: tuple[str, ...], allowance: Allowance) -> list[Submission]:
        try:
            head = entry.read_head(HEAD_BYTES)
            if not (_is_archive(parts[-1], head) or _is_save(parts[-1], head)):
                return [_pass_over(parts)]
            if entry.size_bytes > MAX_SAVE_BYTES and not _is_archive(parts[-1], head):
                return [Submission(parts, None, TOO_LARGE)]
            path = next(self._free_paths)
            with path.open("wb") as target:
                entry.copy_to(target)
        except UnreadableArchive as error:
            return [_refuse(parts, error)]
        except (OSError, MemoryError) as error:
            raise explain_failure(error, parts[-1]) from None
        return list(self.iter_file(path, parts, allowance))
