"""Finds packages that are only partly there, as after a full disk. pip and uv take those for installed."""

import csv
import os
import shutil
from collections.abc import Iterator
from pathlib import Path

from installer.record import list_locked_packages, list_metadata_folders


def list_damaged_packages() -> list[str]:
    """Return the names of the locked packages, and of chainroom, that lack a file or a part of one."""
    return [_get_name(folder) for folder in _list_folders() if is_damaged(folder)]


def is_damaged(folder: Path) -> bool:
    """Return whether the package with this folder of metadata is missing, or lacks a file or a part of one."""
    return any(_iter_damaged_files(folder))


def remove_damaged_metadata() -> None:
    """Remove the metadata that is itself incomplete, since pip and uv refuse to replace such a package."""
    for folder in _list_folders():
        if any(file.startswith(folder.name) for file in _iter_damaged_files(folder)):
            shutil.rmtree(folder)


def _get_name(folder: Path) -> str:
    return folder.name.partition("-")[0].lower()


def _list_folders() -> list[Path]:
    names = {"chainroom", *(package.partition("-")[0] for package in list_locked_packages())}
    return [folder for folder in list_metadata_folders("*") if _get_name(folder) in names]


def _iter_damaged_files(folder: Path) -> Iterator[str]:
    """Yield the files that are missing, or shorter than the package's own list of files says."""
    listing = folder / "RECORD"
    text = listing.read_text(encoding="utf-8", errors="replace") if listing.is_file() else ""
    sizes = {row[0]: row[2] for row in csv.reader(text.splitlines()) if len(row) == 3}
    if f"{folder.name}/RECORD" not in sizes:  # a whole list includes itself
        yield f"{folder.name}/RECORD"
    packages = str(folder.parent)
    for file, size in sizes.items():
        is_fixed = not file.startswith("..") and not file.endswith(".pyc")  # commands and caches are rewritten
        if is_fixed and size.isdecimal() and measure_file(os.path.join(packages, file)) < int(size):
            yield file


def measure_file(path: str | Path) -> int:
    """Return the size of a file, or -1 if it is missing."""
    try:
        return os.path.getsize(path)
    except OSError:
        return -1
