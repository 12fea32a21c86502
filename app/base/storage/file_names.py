"""The names of files, as browsers, mail programs and people leave them: ``run (1).JSON``, ``plan.toml.txt``.

Such a name is never refused. This module tells which kind of file it means, and what the file is called without that.
"""

import os
import re
from collections.abc import Iterable, Mapping
from itertools import chain, count
from pathlib import Path
from typing import Final
from unicodedata import normalize

from app.base.storage.atomic import explain_errors
from chain.characters import is_storable

_ADDED: Final = r"\.txt|\.\d+|\(\d+\)|[ .]"
"""What editors and downloads add after a suffix."""
_LITTER: Final = ("._", ".#", "~$")
"""Beginnings of the files that macOS and editors put beside others."""


def _find_suffix(file_name: str, suffix: str) -> re.Match[str] | None:
    return re.search(rf"{re.escape(suffix)}({re.escape(suffix)}|{_ADDED})*\Z", file_name, re.IGNORECASE)


def has_suffix(file_name: str, suffix: str) -> bool:
    """Return whether a name ends with a suffix, in any case and whatever an editor or a download has added."""
    return _find_suffix(file_name, suffix) is not None


def remove_suffix(file_name: str, suffix: str) -> str:
    """Return a name without this suffix and its additions. Bytes that are not text become question marks."""
    found = _find_suffix(file_name, suffix)
    stem = file_name[: found.start()] if found else file_name
    return (stem or file_name).encode(errors="replace").decode()


def choose_free(name: str, taken: Iterable[str], limit: int = 255) -> str:
    """Return a name, with a number if it is taken, in at most ``limit`` letters. Many file systems ignore case."""
    folded = {other.casefold() for other in taken}
    endings = (f" {number}" for number in count(2))
    numbered = (name[: limit - len(ending)].rstrip() + ending for ending in endings)
    return next(free for free in chain([name], numbered) if free.casefold() not in folded)


def list_files(folder: Path, suffix: str) -> list[Path]:
    """Return the files in a folder that have this suffix or none, readable or not. Raises StorageError."""
    if not os.path.isdir(folder):
        return []
    with explain_errors(folder, "cannot be listed: %s"):
        paths = sorted(path for path in folder.iterdir() if not path.name.startswith(_LITTER))
    return [path for path in paths if has_suffix(path.name, suffix) or ("." not in path.name and os.path.isfile(path))]


def name_files(folder: Path, suffix: str) -> dict[str, Path]:
    """Return the result of ``list_files`` by names without the suffix. Raises StorageError.

    ``NAME.toml`` is always called NAME. A file such as ``NAME.toml.txt`` gets a number if both are there.
    """
    paths = list_files(folder, suffix)
    files = {path.stem: path for path in paths if path.suffix == suffix and is_storable(path.name)}
    for path in sorted({*paths} - {*files.values()}):
        files[choose_free(remove_suffix(path.name, suffix), files)] = path
    return files


def find_name(files: Mapping[str, Path], typed: str, suffix: str) -> str | None:
    """Return the name that someone means by a name, or by that of its file, however its accents are composed."""
    if typed in files:
        return typed
    spellings = [(name, name) for name in files]
    spellings += [(path.name, name) for name, path in files.items()]
    spellings += [(remove_suffix(path.name, suffix), name) for name, path in files.items()]
    return next((name for spelling, name in spellings if normalize("NFC", spelling) == normalize("NFC", typed)), None)


def names_folder(typed: str) -> bool:
    """Return whether a typed path means a folder: one that exists, or any that ends in a slash, which Path drops."""
    return typed.endswith(("/", os.sep)) or os.path.isdir(typed)
