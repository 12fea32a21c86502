"""Collects a Solidity source and all that it imports, because the compiler is not allowed to read files.

Sources are named relative to their project, since a run that is shared carries their names.
Source: Solidity documentation, "Import Path Resolution".
"""

import os
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from types import MappingProxyType
from typing import Final, NamedTuple

from app.base.background import IS_POSSIBLE
from app.base.storage.errors import StorageError
from app.base.storage.texts import read_text
from app.base.syntax import blank_comments
from app.run.contracts.compiler_problem import CompilerProblem
from app.views.contracts.compiler import CompileFailed
from app.views.contracts.console_log import get_console_sources
from app.views.contracts.solidity import openzeppelin
from app.views.contracts.solidity.packages import OPENZEPPELIN, NpmPackage, read_members
from app.views.contracts.solidity.pragmas import Pragma, list_pragmas
from app.views.contracts.solidity.project import SolidityProject
from chain.errors import ChainroomError, InvalidInput

MAX_FILE_BYTES: Final = 1_000_000
MAX_FILES: Final = 500
_IMPORT: Final = re.compile(
    r"""(?<![\w$])import(?![\w$])[\w\s$,*{}]{0,10000}(?P<quote>["'])(?P<path>.*?)(?P=quote)
    |"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'""",
    re.VERBOSE,
)
"""Strings match too, so that nothing within them is taken for an import."""
_CONSOLE: Final = re.compile(r"(?:lib/)?(hardhat|forge-std)/(?:src/)?(console2?\.sol)")
_SCOPED_PACKAGE: Final = re.compile(r"@[\w.-]+/[\w.-]+(?=/)", re.ASCII)
_OPENZEPPELIN: Final = f"{OPENZEPPELIN.name}/"
_PASTE: Final = "paste the file's text in place of this import"


class NeedsPackage(ChainroomError):
    """A source imports OpenZeppelin's contracts, and its project has no copy of them."""

    def __init__(self, package: NpmPackage) -> None:
        self.package = package
        super().__init__(f"This source needs {package.spec}.")


class LeavesProject(CompileFailed):
    """An import leads to a file outside the project, which the user has not allowed."""

    def __init__(self, problem: CompilerProblem, file: Path) -> None:
        self.file = file
        super().__init__((problem,))


class _NotImported(ChainroomError):
    """Why an import leads to no source."""


@dataclass(frozen=True, slots=True)
class SourceOrigin:
    """Where a source comes from, which decides what its imports mean."""

    file: Path | None = None
    """Without one, imports start from the current folder."""
    name: str = "Contract.sol"
    """The name of a source that has no file."""
    carried: Mapping[str, str] = field(default_factory=dict)
    """The files that came with its artifact, by name. They stand in for those that this computer doesn't have."""


class _Unit(NamedTuple):
    """A source as the compiler sees it."""

    name: str
    location: Path | str
    """A file, or the name of a source that chainroom supplies."""
    text: str
    entry: int | None
    """The offset of the import in the main source that leads here; None for the main source."""


class _Import(NamedTuple):
    importer: _Unit
    path: str
    offset: int


class SourceSet:
    """A source and its imports. Raises CompileFailed.

    After NeedsPackage, try again with that package in ``archives``, and after LeavesProject with a folder ``allowed``.
    """

    def __init__(
        self,
        text: str,
        origin: SourceOrigin,
        archives: Mapping[NpmPackage, bytes] = MappingProxyType({}),
        allowed: Collection[Path] = (),
    ) -> None:
        if len(text.encode()) > MAX_FILE_BYTES:
            raise InvalidInput("size of the source", len(text.encode()), f"at most {MAX_FILE_BYTES} bytes")
        self._origin = origin
        self._allowed = allowed
        self.package: NpmPackage | None = None
        """chainroom's copy of OpenZeppelin, if one is used."""
        self._package_files: Mapping[str, bytes] = {}
        self._postponed: dict[_Import, openzeppelin.PackageImport] = {}
        """Imports from OpenZeppelin. Only all of them together tell which version is meant."""
        if origin.file is None:
            self._project = SolidityProject(_get_current_folder())
            self.main = origin.name
            file = _get_current_folder() / origin.name
        else:
            file = Path(os.path.realpath(origin.file))
            self._project = SolidityProject(file.parent)
            self.main = file.relative_to(self._project.root).as_posix()
        self._units = {self.main: _Unit(self.main, file, text, None)}
        self._names: dict[Path | str, str] = {file: self.main}
        self._targets: dict[tuple[str, str], Path | str] = {}
        """Where a name leads in a source."""
        self.remappings: list[str] = []
        """For solc, which would otherwise read a file twice under two names, or take two files for one."""
        self._follow(list(_iter_imports(self._units[self.main])))
        if self._postponed:
            self.package = openzeppelin.choose_package(list(self._postponed.values()))
            if self.package not in archives:
                raise NeedsPackage(self.package)
            self._package_files = read_members(archives[self.package], lambda path: path.endswith(".sol"))
            self._follow(list(self._postponed))

    def get_texts(self) -> dict[str, str]:
        """Return all sources by name."""
        return {name: unit.text for name, unit in self._units.items()}

    def list_pragmas(self) -> list[Pragma]:
        """Return the version pragmas of all sources, those of the main one first."""
        return [pragma for name, unit in self._units.items() for pragma in list_pragmas(name, unit.text)]

    def is_own(self, name: str) -> bool:
        """Return whether a source is the user's, and not a package's."""
        location = self._units[name].location if name in self._units else None
        return isinstance(location, Path) and (name == self.main or "node_modules" not in location.parts)

    def locate_problem(self, message: str, name: str, offset: int) -> CompilerProblem:
        """Return a problem at a character of a source."""
        unit = self._units[name]
        line, column = _find_position(unit.text, offset)
        if unit.entry is None:
            return CompilerProblem(message, line, column)
        import_line, _ = _find_position(self._units[self.main].text, unit.entry)
        return CompilerProblem(message, line, column, file=unit.name, import_line=import_line)

    def _follow(self, imports: list[_Import]) -> None:
        """Add the sources of some imports, and all that they import."""
        for statement in imports:
            try:
                unit = self._add(statement)
            except (_NotImported, StorageError, ValueError) as error:
                raise CompileFailed((self._refuse(statement, str(error)),)) from None
            if unit is not None:
                imports.extend(_iter_imports(unit))

    def _refuse(self, statement: _Import, reason: str) -> CompilerProblem:
        message = f"{statement.path} cannot be imported: {reason}"
        return self.locate_problem(message, statement.importer.name, statement.offset)

    def _add(self, statement: _Import) -> _Unit | None:
        """Follow an import. Return its source if that is new."""
        importer, path, offset = statement
        is_relative = path.startswith(("./", "../"))
        name = _join(importer.name, path) if is_relative else path
        location = self._locate(importer, path, is_relative)
        if isinstance(location, openzeppelin.PackageImport):
            if self.package is None:
                self._postponed[statement] = location
                return None
            location = _OPENZEPPELIN + location.path
        if self._targets.setdefault((importer.name, name), location) != location:
            raise _NotImported(f"the compiler would confuse it with the other {name}. Rename one of them.")
        unit = None
        if location not in self._names:
            if len(self._units) >= MAX_FILES:
                raise _NotImported(f"that would exceed the limit of {MAX_FILES} files.")
            own_name = location if isinstance(location, str) else name
            if own_name in self._units:
                own_name = f"{len(self._units)}/{own_name}"
            text = self._supply(location) if isinstance(location, str) else self._read(location, name, statement)
            entry = offset if importer.entry is None else importer.entry
            unit = _Unit(own_name, location, text, entry)
            self._units[own_name] = unit
            self._names[location] = own_name
        if self._names[location] != name:
            self.remappings.append(f"{importer.name}:{name}={self._names[location]}")
        return unit

    def _locate(self, importer: _Unit, path: str, is_relative: bool) -> Path | str | openzeppelin.PackageImport:
        if isinstance(importer.location, str):
            return _join(importer.location, path)
        folder = importer.location.parent
        file = folder / path if is_relative else self._project.locate(path, importer.name, folder)
        if (console := _CONSOLE.fullmatch(path)) and not (file and os.path.isfile(file)):
            return "/".join(console.groups())
        if file is None and (wanted := openzeppelin.parse_import(path)):
            if not wanted.is_available:
                raise _NotImported("only versions 4 and 5 are supported. Import it from “@openzeppelin/contracts@4/”.")
            return wanted
        if "://" in path:
            raise _NotImported(f"chainroom doesn't follow links. Open it in a browser and {_PASTE}.")
        return Path(os.path.realpath(file or self._project.root / path))

    def _supply(self, name: str) -> str:
        if name in get_console_sources():
            return get_console_sources()[name]
        if self.package is None:
            raise _NotImported(f"the available consoles are {', '.join(get_console_sources())}.")
        path = name.removeprefix(_OPENZEPPELIN)
        if path not in self._package_files:
            raise _NotImported(openzeppelin.explain_missing(self.package, path, self._package_files))
        return self._package_files[path].decode()

    def _read(self, file: Path, name: str, statement: _Import) -> str:
        """Read a resolved file. A source from someone else could name any, and a run would publish it."""
        if file.suffix != ".sol":
            raise _NotImported(f"only .sol files are allowed, but this path points to {file.name}.")
        if not os.path.exists(file):
            if name not in self._origin.carried:
                raise _NotImported(self._explain_missing(file, statement.path))
            return self._origin.carried[name]
        if not self._project.contains(file) and file.parent not in self._allowed:
            raise LeavesProject(self._refuse(statement, f"it is outside {self._project.root}. Copy it there."), file)
        return read_text(file, MAX_FILE_BYTES)

    def _explain_missing(self, file: Path, path: str) -> str:
        if path.startswith("forge-std/"):
            return "run tests and scripts in Foundry instead. To print messages, import “forge-std/console.sol”."
        if not IS_POSSIBLE:
            return f"the file isn't available in this browser tab, so {_PASTE}."
        package = _SCOPED_PACKAGE.match(path)
        if package and file == self._project.root / path:
            return f"run “npm install {package[0]}” in {self._project.root}, or {_PASTE}."
        return f"there is no file {file}. Save it there, or {_PASTE}."


def _iter_imports(unit: _Unit) -> Iterator[_Import]:
    for found in _IMPORT.finditer(blank_comments(unit.text)):
        if found["path"]:
            yield _Import(unit, found["path"], found.start())


def _get_current_folder() -> Path:
    try:
        return Path.cwd().resolve()
    except OSError:  # it has been deleted
        return Path.home()


def _join(importer: str, path: str) -> str:
    """Return the name that solc gives to a relative import. It ignores a ``..`` that leads above the top."""
    parts = importer.split("/")[:-1]
    for part in path.split("/"):
        if part == "..":
            del parts[-1:]
        elif part not in ("", "."):
            parts.append(part)
    return "/".join(parts)


def _find_position(text: str, offset: int) -> tuple[int, int]:
    """Return the line, from 1, and the column, from 0."""
    return text.count("\n", 0, offset) + 1, offset - text.rfind("\n", 0, offset) - 1
