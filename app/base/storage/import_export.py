"""Import and export of text files at paths that users type or paste."""

import os
import re
from itertools import chain, count
from pathlib import Path
from typing import Final

from app.base.storage import texts
from app.base.storage.atomic import make_directory, write_new
from app.base.storage.file_names import names_folder
from app.base.storage.paths import get_home, make_absolute
from chain.errors import InvalidInput

READ_LIMIT_BYTES: Final = 16 * 1024 * 1024


def get_exports() -> Path:
    """Return the default directory for exports: the user's downloads, where other programs find them."""
    from platformdirs import user_downloads_path

    downloads = user_downloads_path()
    is_own = "CHAINROOM_HOME" in os.environ or not downloads.is_dir()
    return get_home() / "exports" if is_own else downloads


def propose_path(name: str) -> Path:
    """Return the path of a new file for exports: ``history.csv``, ``history-2.csv`` …"""
    path = get_exports() / name
    numbered = (path.with_stem(f"{path.stem}-{number}") for number in count(2))
    return next(candidate for candidate in chain((path,), numbered) if not candidate.exists())


def write_text(path: str, text: str) -> Path:
    """Write a new file and return its path. Raises InvalidInput, ExistingFile, StorageError."""
    target = read_path(path)
    make_directory(target.parent)
    encoding = "utf-8-sig" if target.suffix.lower() == ".csv" else "utf-8"  # Excel needs the byte-order mark
    write_new(target, text.encode(encoding, "replace"))
    return target


def read_text(path: str) -> str:
    """Return the text of a file. Raises InvalidInput, MissingFile, StorageError."""
    return texts.read_text(read_path(path), READ_LIMIT_BYTES)


def read_target(text: str, file_name: str) -> Path:
    """Parse the typed path of a file to write. A folder gets this file. Raises InvalidInput, StorageError."""
    path = read_path(text, file_name)
    is_folder = names_folder(text.strip().rstrip("'\"")) or path.is_dir()
    return path / file_name if is_folder else path


def read_path(text: str, example: str = "labels.jsonl") -> Path:
    """Parse a typed path. Raises InvalidInput, StorageError."""
    if not text.strip() or re.search(r"[\x00-\x1f\x7f-\x9f\ud800-\udfff]", text.strip()):
        raise InvalidInput("file", text, f"the path of a file, such as ~/{example}, of printable characters")
    try:
        return make_absolute(texts.find_path(text.strip()))
    except RuntimeError:
        raise InvalidInput("file", text, "a path whose ~ refers to an existing user") from None
