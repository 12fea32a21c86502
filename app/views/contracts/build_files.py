"""Reads an artifact of Foundry or Hardhat together with the sources that it was compiled from.

Source maps refer to files by numbers that hold for one run of the compiler, and a project's artifacts may come from
several. Hardhat's artifacts name their build info, which contains the sources. Foundry's don't, and its build info
usually has only paths. Then the sources come from the project's files, unless they have been edited since.
"""

import stat
from collections.abc import Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from chain.contracts.artifact import Artifact, read_artifacts
from chain.contracts.compiler_output import (
    MAX_BUILD_BYTES,
    dig,
    find_path,
    get_list,
    get_metadata,
    get_table,
    list_items,
)
from chain.contracts.evm.frame import give_way
from chain.contracts.solidity_declarations import read_declarations
from chain.contracts.solidity_layout import SyntaxTrees
from chain.contracts.source_map import SourceFile, list_solidity_files, read_number
from chain.crypto.keccak import compute_keccak
from chain.errors import ChainroomError

_SAME_BUILD_NS: Final = 2 * 10**9
"""How far apart in time one build writes its artifacts, at most."""


class FileStamp(NamedTuple):
    """What changes when a file is written."""

    modified_ns: int
    size: int


class _SourceEntry(msgspec.Struct):
    id: int = -1
    content: str = ""
    ast: msgspec.Raw = msgspec.Raw(b"null")


class _CompilerData(msgspec.Struct):
    """A compiler's input or output. Contracts stay unparsed until one is needed."""

    sources: dict[str, _SourceEntry] = {}
    contracts: dict[str, dict[str, msgspec.Raw]] = {}


class _BuildInfo(msgspec.Struct):
    input: _CompilerData = msgspec.field(default_factory=_CompilerData)
    output: _CompilerData = msgspec.field(default_factory=_CompilerData)
    source_id_to_path: dict[int, str] = {}
    version: str = msgspec.field(default="", name="solcLongVersion")


def read_file(path: Path) -> bytes | None:
    """Return the content of a regular file, or None if it can't be read or is too large."""
    with suppress(OSError, ValueError):
        status = path.stat()
        if stat.S_ISREG(status.st_mode) and status.st_size <= MAX_BUILD_BYTES:
            return path.read_bytes()
    return None


def _parse(data: bytes | msgspec.Raw | None) -> Mapping[str, Any]:
    """Return a JSON object; an empty one for anything else."""
    try:
        return get_table(msgspec.json.decode(data or b""))
    except ValueError, RecursionError:
        return {}


def _read_contract(document: Mapping[str, Any], files: Mapping[int, SourceFile]) -> Artifact | None:
    try:
        return next(iter(read_artifacts(document, files)), None)
    except ChainroomError:
        return None


def _list_slots(layout: Mapping[str, Any]) -> list[tuple[object, object]]:
    return [(dig(row, "slot"), dig(row, "offset")) for row in get_list(layout, "storage")]


class BuildReader:
    """Reads the artifacts of a project at one moment, and each file only once."""

    def __init__(self, root: Path, artifacts: Mapping[str, FileStamp], builds: Mapping[str, FileStamp]) -> None:
        self._root = root
        self._artifact_stamps = artifacts
        self._build_stamps = builds
        self._artifacts = dict[str, Artifact | None]()
        self._builds = dict[Path, _BuildInfo]()
        self._texts = dict[tuple[str, str], str]()

    def is_for(self, artifacts: Mapping[str, FileStamp], builds: Mapping[str, FileStamp]) -> bool:
        """Return whether the files are still the same."""
        return artifacts == self._artifact_stamps and builds == self._build_stamps

    def read(self, path: str) -> Artifact | None:
        """Return the contract in a file, with its sources if they can be found. None if the file has no contract."""
        if path not in self._artifacts:
            give_way()
            document = _parse(read_file(Path(path)))
            if str(document.get("_format", "")).startswith("hh"):
                self._artifacts[path] = self._read_hardhat(Path(path), document)
            else:
                self._artifacts[path] = self._read_foundry(path, document)
        return self._artifacts[path]

    def _read_build(self, path: Path) -> _BuildInfo:
        if path not in self._builds:
            give_way()
            try:
                self._builds[path] = msgspec.json.decode(read_file(path) or b"", type=_BuildInfo)
            except ValueError, RecursionError:
                self._builds[path] = _BuildInfo()
        return self._builds[path]

    def _read_hardhat(self, path: Path, document: Mapping[str, Any]) -> Artifact | None:
        """Hardhat 2 names the build info in a file beside the artifact. Hardhat 3 splits it into two files."""
        debug_file = _parse(read_file(path.with_suffix(".dbg.json")))
        name = document.get("buildInfoId") or Path(str(debug_file.get("buildInfo", ""))).stem
        paths = {Path(build).name: Path(build) for build in self._build_stamps}
        plain = _read_contract(document, {})
        if plain is None or f"{name}.json" not in paths:
            return plain
        build = self._read_build(paths[f"{name}.json"])
        output = self._read_build(paths.get(f"{name}.output.json", paths[f"{name}.json"])).output
        source_name = str(document.get("inputSourceName") or document.get("sourceName"))
        entry = _parse(output.contracts.get(source_name, {}).get(plain.name))
        texts = build.input.sources
        files = {row.id: SourceFile(key, texts[key].content) for key, row in output.sources.items() if key in texts}
        whole = {"contracts": {source_name: {plain.name: entry}}, "solcLongVersion": build.version}
        trees = {key: {"ast": row.ast} for key, row in output.sources.items()}  # Hardhat has no storage layout
        full = _read_contract({**whole, "sources": trees}, files)
        return full if full is not None and full.bytecode == plain.bytecode else plain

    def _read_foundry(self, path: str, document: Mapping[str, Any]) -> Artifact | None:
        hashes = {name: str(dig(row, "keccak256")) for name, row in list_items(get_metadata(document).get("sources"))}
        maps = (dig(document, code, "sourceMap") for code in ("bytecode", "deployedBytecode"))
        used = list_solidity_files(";".join(text for text in maps if isinstance(text, str)))
        own_number = read_number(document.get("id"))
        own_path = find_path("", document)
        files = {}
        trees = {}
        for paths, build in self._iter_numberings(path):
            texts = build.input.sources
            is_consistent = all(paths[number] in hashes for number in used if number in paths)
            if own_number is not None and paths.get(own_number) == own_path and is_consistent:
                for number in paths.keys() & {own_number, *used}:
                    name = paths[number]
                    text = texts[name].content if name in texts else self._read_source(name, hashes.get(name, ""))
                    files[number] = SourceFile(name, text)
                trees = {key: {"ast": row.ast} for key, row in build.output.sources.items()}
                break
        has_name = "contractName" in document or get_metadata(document)
        named = {} if has_name else {"contractName": Path(path).stem}
        layout = self._compute_layout(document, hashes)
        return _read_contract({**document, **named, "storageLayout": layout, "sources": trees}, files)

    def _compute_layout(self, document: Mapping[str, Any], hashes: Mapping[str, str]) -> Mapping[str, Any]:
        """Return the storage layout from the sources. Foundry asks the compiler for one only if it is told to."""
        known = get_table(document, "storageLayout")
        path = find_path("", document)
        name = str(dig(get_metadata(document), "settings", "compilationTarget", path))
        texts = {source: self._read_source(source, expected) for source, expected in hashes.items()}
        if not all(texts.values()):  # a name of the missing file could be taken for another
            return known
        remappings = list(map(str, get_list(get_metadata(document), "settings", "remappings")))
        layout = SyntaxTrees(read_declarations(texts, remappings)).compute_layout(path, name, known)
        slots = _list_slots(known)
        return layout if _list_slots(layout)[: len(slots)] == slots else known

    def _iter_numberings(self, path: str) -> Iterator[tuple[Mapping[int, str], _BuildInfo]]:
        """Yield the paths by number with their build, first the closest in time to an artifact."""
        written_ns = self._artifact_stamps[path].modified_ns
        stamps = self._build_stamps
        for name in sorted(stamps, key=lambda name: abs(stamps[name].modified_ns - written_ns)):
            build = self._read_build(Path(name))
            numbered = {row.id: key for key, row in build.output.sources.items()}
            yield build.source_id_to_path or numbered, build
        # Without build info, the artifacts of the same moment tell the numbers of their own files.
        rows = [row for row in self._numbered_files if abs(row[0] - written_ns) <= _SAME_BUILD_NS]
        rows.sort(key=lambda row: abs(row[0] - written_ns), reverse=True)
        yield {number: name for _, number, name in rows}, _BuildInfo()

    @cached_property
    def _numbered_files(self) -> list[tuple[int, int, str]]:
        """The time, the number and the path of each artifact's own source."""
        rows = []
        for path, stamp in self._artifact_stamps.items():
            give_way()
            document = _parse(read_file(Path(path)))
            if (number := read_number(document.get("id"))) is not None:
                rows.append((stamp.modified_ns, number, find_path("", document)))
        return rows

    def _read_source(self, name: str, expected_hash: str) -> str:
        """Return a source file's text, or nothing if it is not what was compiled. Foundry drops carriage returns."""
        if (name, expected_hash) not in self._texts:
            data = read_file(self._root / name) or b""
            variants = (data, data.replace(b"\r\n", b"\n"))
            same = next((text for text in variants if f"0x{compute_keccak(text).hex()}" == expected_hash), b"")
            self._texts[name, expected_hash] = same.decode(errors="replace")
        return self._texts[name, expected_hash]
