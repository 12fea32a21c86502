"""Decides whether .venv holds the present source, from a record of the last installation.

The record describes both the source and what it became in the environment. So it notices a change to either, such as
another command installing another version. File times play no part, since git and archives set them freely.
"""

import json
from dataclasses import asdict, dataclass, field
from hashlib import sha256
from pathlib import Path
from typing import Final

from prepare_venv import ENVIRONMENT, PROJECT

RECORD: Final = ENVIRONMENT / "chainroom-installed.json"
BUILD_FILES: Final = ("pyproject.toml", "setup.py", "MANIFEST.in", "requirements.lock")
COPIED: Final = ("app", "chain", "chainroom", "pytest_chainroom.py", "docs", "saves", "themes", "try")
"""The files and folders that a wheel is built from. An editable installation reads them where they are."""


@dataclass(frozen=True)
class Record:
    """What an installation was made from, and what it left in the environment."""

    source: str
    """The digest of the project's files."""
    files: str
    """The digest of chainroom's installed files."""
    packages: list[str]
    """The name and version of each package that the lock file lists."""
    has_tests: bool
    incomplete: list[str] = field(default_factory=list)
    """Packages that looked damaged even then, as when two share a file. Installing again wouldn't change that."""


def read_record() -> Record | None:
    """Return the record of the last installation, if there is a readable one."""
    try:
        return Record(**json.loads(RECORD.read_bytes()))
    except OSError, ValueError, TypeError:
        return None


def write_record(source: str, has_tests: bool, incomplete: list[str]) -> None:
    """Record the installation that has just been made from this source."""
    record = Record(source, compute_files_digest(), list_locked_packages(), has_tests, incomplete)
    RECORD.write_text(json.dumps(asdict(record), indent=1), encoding="utf-8")


def is_current(record: Record, source: str) -> bool:
    """Return whether the source and the environment are still as recorded. Packages may have been added."""
    has_same_packages = set(record.packages) <= set(list_locked_packages())
    return record.source == source and record.files == compute_files_digest() and has_same_packages


def compute_source_digest(editable: bool) -> str:
    """Return a digest of the project's location, and of all files that the installation depends on."""
    digest = sha256(bytes(PROJECT))
    for name in BUILD_FILES if editable else BUILD_FILES + COPIED:
        for path in _list_files(PROJECT / name):
            digest.update(bytes(path) + sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def compute_files_digest() -> str:
    """Return a digest of the hashes that pip or uv noted for chainroom's files. It is the same for both tools."""
    lines = [line for text in _read_metadata("RECORD") for line in text.splitlines()]
    of_wheel = [line for line in lines if "sha256=" in line and ".dist-info/" not in line and not line.startswith("..")]
    return sha256("\n".join(sorted(of_wheel)).encode()).hexdigest()


def is_editable() -> bool:
    """Return whether chainroom's present installation is editable. PEP 610 defines the file that says so."""
    try:
        origins = [json.loads(text) for text in _read_metadata("direct_url.json")]
    except ValueError:  # an interrupted installation left it unfinished
        return False
    return any(origin.get("dir_info", {}).get("editable") for origin in origins)


def list_locked_packages() -> list[str]:
    """Return the installed packages that the lock file has a version for, as ``name-version``."""
    locked = _list_locked_names()
    installed = [folder.stem.lower() for folder in list_metadata_folders("*")]
    return [package for package in installed if package.partition("-")[0] in locked]


def list_names() -> set[str]:
    """Return the names of the installed packages."""
    return {folder.name.lower().partition("-")[0] for folder in list_metadata_folders("*")}


def list_added_names() -> set[str]:
    """Return the names of the packages that the user has added: those that neither lock file, old or new, lists."""
    last = read_record()
    earlier = {package.partition("-")[0] for package in last.packages} if last else set()
    return list_names() - _list_locked_names() - earlier - {"chainroom", "pip"}


def _list_locked_names() -> set[str]:
    lock = (PROJECT / "requirements.lock").read_text(encoding="utf-8")
    return {line.partition("==")[0].replace("-", "_") for line in lock.splitlines()}


def list_metadata_folders(package: str) -> list[Path]:
    """Return the folders that describe an installed package, or all packages for ``*``."""
    patterns = ("lib/*/site-packages", "Lib/site-packages")
    return sorted(path for pattern in patterns for path in ENVIRONMENT.glob(f"{pattern}/{package}-*.dist-info"))


def _list_files(path: Path) -> list[Path]:
    if path.name.startswith(".") or path.name == "__pycache__":
        return []
    if path.is_dir():
        return [file for child in sorted(path.iterdir()) for file in _list_files(child)]
    return [path] if path.is_file() else []


def _read_metadata(name: str) -> list[str]:
    paths = [folder / name for folder in list_metadata_folders("chainroom")]
    return [path.read_text(encoding="utf-8", errors="replace") for path in paths if path.is_file()]
