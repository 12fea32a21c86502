"""Finds the file that an import such as ``@scope/package/Token.sol`` means in a Foundry or Hardhat project."""

import os
import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final

from app.base.storage.errors import StorageError
from app.base.storage.texts import read_text
from chain.contracts.compiler_output import get_list
from chain.schema import read_toml

MARKS: Final = ("foundry.toml", "remappings.txt", "hardhat.config.js", "hardhat.config.ts", "package.json", ".git")
"""Files at the top of a project."""
MAX_SETTINGS_BYTES: Final = 100_000
_REMAPPING: Final = re.compile(r"(?:([^:=]*):)?([^=]+)=(.*)")


class SolidityProject:
    """The folders around a source. A file that belongs to no project is one by itself."""

    def __init__(self, folder: Path) -> None:
        tops = (top for top in (folder, *folder.parents) if any(os.path.exists(top / mark) for mark in MARKS))
        self.root = next(tops, folder)
        matches = (_REMAPPING.fullmatch(line.strip()) for line in self._iter_remappings())
        self._remappings = [(found[1] or "", found[2], found[3]) for found in matches if found]
        """Context, prefix and target, as solc defines them."""

    def _iter_remappings(self) -> Iterator[str]:
        with suppress(StorageError):
            yield from read_text(self.root / "remappings.txt", MAX_SETTINGS_BYTES).splitlines()
        with suppress(StorageError, ValueError):
            settings = read_toml(read_text(self.root / "foundry.toml", MAX_SETTINGS_BYTES))
            yield from map(str, get_list(settings, "profile", "default", "remappings"))

    def contains(self, file: Path) -> bool:
        """Return whether a resolved file is in the project, or in the packages that it shares with those around it."""
        folders = (self.root, *(above / "node_modules" for above in self.root.parents))
        return any(map(file.is_relative_to, folders))

    def locate(self, path: str, importer: str, folder: Path) -> Path | None:
        """Return where an import that isn't relative leads, or None if the project has no such package.

        ``importer`` is the name of the importing source, and ``folder`` contains it. The file need not exist: a package
        that lacks it is not completed from another version.
        """
        fits = [rule for rule in self._remappings if importer.startswith(rule[0]) and path.startswith(rule[1])]
        if fits:
            _, prefix, target = max(fits, key=lambda rule: (len(rule[0]), len(rule[1])))
            rest = path.removeprefix(prefix)
            return self.root / (f"{target}/{rest}" if prefix.endswith("/") and target else target + rest)
        parts = path.split("/")
        length = 2 if path.startswith("@") else 1
        packages = [home for home in self._iter_homes("/".join(parts[:length]), folder) if os.path.exists(home)]
        files = [home.joinpath(*parts[length:]) for home in packages]
        return next(filter(os.path.isfile, files), next(iter(files), None))

    def _iter_homes(self, package: str, folder: Path) -> Iterator[Path]:
        """Yield the folders in which the tools keep a package."""
        yield self.root / package
        yield folder / package
        for above in (folder, *folder.parents, self.root):
            yield above / "node_modules" / package
        library = self.root / "lib" / package.removeprefix("@").replace("/", "-")
        yield from (library / "contracts", library / "src", library)
