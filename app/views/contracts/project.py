"""The contracts of the Foundry or Hardhat project in a folder, found by their code.

Nothing is read before a code is looked up. Then each artifact is read only for the beginning of its code; its ABI and
sources follow when a code begins in the same way. Files that are missing, half-written or too large are skipped until
they change. Contracts that have been found stay known after a rebuild, because their code stays on the chain.
"""

import os
import re
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from app.views.contracts.build_files import BuildReader, FileStamp, read_file
from chain.contracts.artifact import Artifact, find_artifact
from chain.contracts.compiler_output import dig, list_items
from chain.contracts.evm.frame import give_way
from chain.schema import read_toml

SCAN_PAUSE: Final = 50
"""After a scan for changed files, known code waits this many times as long for the next, but at most a second."""
MAX_ENTRIES: Final = 50_000
"""Files and folders to scan. A folder named ``out`` may belong to something else."""
_MAX_CODES: Final = 4096
_HEAD_BYTES: Final = 256
_HARDHAT_OUTPUT: Final = re.compile(r"""\bartifacts\s*:\s*["'`]([^"'`$\0]+)["'`]""")
_PLACEHOLDER: Final = re.compile(r"__.{36}__")


class _Code(msgspec.Struct):
    object: str = ""


class _Codes(msgspec.Struct, rename="camel"):
    bytecode: str | _Code = ""
    deployed_bytecode: str | _Code = ""


class _Head(NamedTuple):
    """The beginning of a compiled code, before solc's metadata. Deployment only fills in zeros."""

    bits: int
    size: int

    def fits(self, code: bytes) -> bool:
        return self.size > 0 and int.from_bytes(code[: self.size]) & self.bits == self.bits


class _ArtifactFile(NamedTuple):
    stamp: FileStamp
    heads: tuple[_Head, ...]
    """Of the deployed code and the initcode; none if the file is not an artifact."""


class ProjectLayout(NamedTuple):
    """Where a project keeps its build output."""

    root: Path
    outputs: dict[Path, str]
    """Folders of artifacts, with the tool that writes them. They need not exist."""
    build_infos: tuple[Path, ...] = ()
    """Folders of Foundry's build info, if they are elsewhere."""


def find_layout(folder: Path) -> ProjectLayout:
    """Return the layout of the project that a folder is in. Without a configuration, the tools' defaults count."""
    for root in (folder, *folder.parents):
        layout = ProjectLayout(root, {})
        if (text := read_file(root / "foundry.toml")) is not None:
            layout = _read_foundry_layout(root, text)
        for extension in ("js", "ts", "cjs", "mjs", "cts", "mts"):
            if (text := read_file(root / f"hardhat.config.{extension}")) is not None:
                names = ["artifacts", *_HARDHAT_OUTPUT.findall(text.decode(errors="replace"))]
                layout.outputs.update({root / name: "Hardhat" for name in names})
        if layout.outputs:
            return layout
    defaults = {folder / "out": "Foundry", folder / "artifacts": "Hardhat"}
    return ProjectLayout(folder, {path: tool for path, tool in defaults.items() if os.path.isdir(path)})


def _read_foundry_layout(root: Path, text: bytes) -> ProjectLayout:
    """Return the folders of all profiles, since another terminal may build with any of them."""
    try:
        profiles = dict(list_items(read_toml(text.decode(errors="replace")).get("profile")))
    except ValueError:
        profiles = {}

    def list_folders(*names: object) -> list[Path]:
        return [root / name for name in names if isinstance(name, str) and name and "\0" not in name]

    usual = dig(profiles, "default", "out") or "out"
    outputs = list_folders(os.environ.get("FOUNDRY_OUT"), usual, *(dig(row, "out") for row in profiles.values()))
    build_infos = list_folders(*(dig(row, "build_info_path") for row in profiles.values()))
    return ProjectLayout(root, dict.fromkeys(outputs, "Foundry"), tuple(build_infos))


def _iter_artifact_files(output: Path) -> Iterator[tuple[str, FileStamp]]:
    folders = [str(output)]
    count = 0
    while folders and count < MAX_ENTRIES:
        with suppress(OSError), os.scandir(folders.pop()) as entries:
            for entry in entries:
                count += 1
                if entry.is_dir(follow_symlinks=False):
                    folders += [] if entry.name == "build-info" else [entry.path]
                elif entry.name.endswith(".json") and not entry.name.endswith(".dbg.json"):
                    with suppress(OSError):
                        status = entry.stat()
                        yield entry.path, FileStamp(status.st_mtime_ns, status.st_size)


def _read_heads(path: str) -> tuple[_Head, ...]:
    try:
        codes = msgspec.json.decode(read_file(Path(path)) or b"", type=_Codes)
        return _read_head(codes.deployed_bytecode), _read_head(codes.bytecode)
    except ValueError, RecursionError:
        return ()


def _read_head(code: str | _Code) -> _Head:
    text = (code if isinstance(code, str) else code.object).removeprefix("0x")
    size = min(len(text) // 2 // 4, _HEAD_BYTES)  # in the smallest contracts, the rest is metadata
    digits = _PLACEHOLDER.sub("0" * 40, text[: 2 * size + 40])[: 2 * size]
    return _Head(int(digits or "0", 16), size)


class BuiltProject:
    """The project that a folder is in. It need not exist or be built yet."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._files = dict[str, _ArtifactFile]()
        self._reader = BuildReader(folder, {}, {})
        self._found = dict[tuple[bytes, bool], Artifact | None]()
        self._earlier = dict[tuple[bytes, bool], Artifact]()
        """What was found before the files last changed."""
        self._next_scan_s = 0.0

    def describe(self) -> str:
        """Return the tools and their folders, such as ``Foundry (out)``. Empty if this is no project."""
        outputs = find_layout(self._folder).outputs.items()
        return ", ".join(f"{tool} ({os.path.relpath(path, self._folder)})" for path, tool in outputs)

    @property
    def has_artifacts(self) -> bool:
        """Whether the latest search had anything to search."""
        return bool(self._files or self._earlier)

    def find(self, code: bytes, creates: bool = False) -> Artifact | None:
        """Return the contract that deployed code, or initcode, belongs to."""
        if not code:
            return None
        key = code, creates
        is_due = time.monotonic() >= self._next_scan_s
        if is_due:
            self._scan()
        if key not in self._found:
            artifact = self._search(code, creates)
            if artifact is None and not is_due:
                self._scan()
                artifact = self._search(code, creates)
            if len(self._found) >= _MAX_CODES:
                del self._found[next(iter(self._found))]
            self._found[key] = artifact
        return self._found[key]

    def _search(self, code: bytes, creates: bool) -> Artifact | None:
        fitting = [path for path, file in self._files.items() if file.heads and file.heads[creates].fits(code)]
        fitting.sort(key=lambda path: self._files[path].stamp, reverse=True)  # tools may leave outdated files
        current = [artifact for path in fitting if (artifact := self._reader.read(path)) is not None]
        earlier = [self._earlier[code, creates]] if (code, creates) in self._earlier else []
        return find_artifact((*current, *earlier), code, creates)

    def _scan(self) -> None:
        """Notice artifacts and build info that have changed."""
        began_s = time.monotonic()
        layout = find_layout(self._folder)
        stamps = {path: stamp for output in layout.outputs for path, stamp in _iter_artifact_files(output)}
        folders = (*(output / "build-info" for output in layout.outputs), *layout.build_infos)
        builds = {path: stamp for folder in folders for path, stamp in _iter_artifact_files(folder)}
        pause_s = min(SCAN_PAUSE * (time.monotonic() - began_s), 1)
        if not self._reader.is_for(stamps, builds):
            for path, stamp in stamps.items():
                if path not in self._files or self._files[path].stamp != stamp:
                    give_way()
                    self._files[path] = _ArtifactFile(stamp, _read_heads(path))
            self._files = {path: self._files[path] for path in stamps}
            self._reader = BuildReader(layout.root, stamps, builds)
            self._earlier.update({key: artifact for key, artifact in self._found.items() if artifact is not None})
            self._earlier = dict(list(self._earlier.items())[-_MAX_CODES:])
            self._found.clear()
        self._next_scan_s = time.monotonic() + pause_s


def add_sources(artifact: Artifact, folder: Path) -> Artifact:
    """Return an artifact from a project's build output with its sources, if it has none and they can be found."""
    found = None if artifact.source else BuiltProject(folder).find(artifact.bytecode, creates=True)
    return found if found is not None and found.source and found.bytecode == artifact.bytecode else artifact
