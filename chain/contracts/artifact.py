"""Compiled contracts: code, ABI and source maps, read from compiler output.

``read_artifact`` accepts the output of the common compilers and tools: Vyper's ``combined_json`` and ``solc_json``,
solc's standard output and ``--combined-json``, files from Hardhat (including build info), Foundry, Truffle and Remix,
and the plain ``{"abi": …, "bytecode": …}`` that ``to_json`` also writes. ``read_artifacts`` and ``read_build`` return
all contracts of a project, and ``find_artifact`` tells which of them a deployed code is.

Source: Vyper documentation, "Compiling a Contract"; Solidity documentation, "Using the Compiler".
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Any, Final, NamedTuple

import msgspec

from chain.contracts import compiler_output
from chain.contracts.abi import Abi, Enums, read_abi
from chain.contracts.artifact_sources import ContractSources, read_sources
from chain.contracts.compiler_output import (
    dig,
    find_contracts,
    find_path,
    get_codes,
    get_hex,
    get_list,
    get_metadata,
    get_table,
    list_items,
    load_document,
    name_interfaces,
    parse_nested,
    read_files,
)
from chain.contracts.evm.gas import MAX_INITCODE_BYTES
from chain.contracts.solidity_layout import SyntaxTrees
from chain.contracts.solidity_scopes import VariableGroup, read_scopes, unpack_scopes
from chain.contracts.source_map import (
    Deferred,
    SourceFile,
    SourceLine,
    SourceRange,
    pack_jumps,
    pack_spans,
    read_number,
)
from chain.errors import InvalidInput
from chain.wording import offer_choices

MAX_ARTIFACT_BYTES: Final = compiler_output.MAX_ARTIFACT_BYTES
"""Maximum size of a file with one contract."""
_NOT_FOUND: Final = (
    "none found; it takes ABI and bytecode as Vyper, solc, Hardhat, Foundry, Truffle or Remix write them"
)
_ADDRESS_BYTES: Final = 20
_MAX_MODULE_DEPTH: Final = 16
_PLACEHOLDER: Final = re.compile(r"__.{36}__")
"""What solc writes in place of the address of a library."""
_BLANK: Final = re.compile(rb"\x7f(\0{32})|\x73(\0{20})")
"""PUSH32 or PUSH20 of zeros, where deployment fills in an immutable or the address of a library."""
_SOURCE_HASH: Final = re.compile(rb"dipfsX\x22(.{34})|ebzzr[01]X\x20(.{32})", re.DOTALL)
"""The hash in solc's metadata, which changes with every comment. A factory also has those of its products."""
_VARYING: Final = re.compile(_BLANK.pattern + b"|" + _SOURCE_HASH.pattern, re.DOTALL)


class Variable(NamedTuple):
    """A storage variable."""

    name: str
    type: str
    """As in the source."""
    slot: int
    """Its first storage slot."""
    offset: int = 0
    """Byte offset in the slot, for compilers that pack several variables into one."""


@dataclass(frozen=True, slots=True)
class Artifact:
    """A compiled contract."""

    name: str
    abi: Abi
    abi_json: tuple[Any, ...]
    """The ABI as the compiler wrote it."""
    bytecode: bytes
    """Initcode, without constructor arguments."""
    runtime: bytes = b""
    """Deployed code, without immutables; empty if unknown."""
    source: str = ""
    """The text of the file that defines the contract."""
    spans: Mapping[int, SourceRange] = field(default_factory=dict)
    """Source range of each position in the deployed code."""
    creation_spans: Mapping[int, SourceRange] = field(default_factory=dict)
    """Source range of each position in the initcode."""
    reasons: Mapping[int, str] = field(default_factory=dict)
    """The compiler's reason for a revert at a position in the deployed code: ``safesub``, ``nonpayable check`` …"""
    variables: tuple[Variable, ...] = ()
    """The storage layout."""
    storage_types: Mapping[str, Any] = field(default_factory=dict)
    """solc's descriptions of variable types. Empty for Vyper, whose type names are sufficient."""
    compiler: str = ""
    """Name and version."""
    path: str = ""
    """The path of ``source`` as the compiler knew it; empty if unknown."""
    imports: tuple[SourceFile, ...] = ()
    """The other files that have code in this contract."""
    jumps: Mapping[int, str] = field(default_factory=dict)
    """The positions in the deployed code that jump into a function ("i") or out of one ("o"). Only solc has them."""
    creation_jumps: Mapping[int, str] = field(default_factory=dict)
    """The same for the initcode."""
    links: Mapping[str, tuple[int, ...]] = field(default_factory=dict)
    """The libraries that are not linked yet, with the positions in the initcode that need their addresses."""
    enums: Enums = field(default_factory=dict)
    scopes: Mapping[int, tuple[VariableGroup, ...]] = field(default_factory=dict)
    """Arguments and local variables, by the index of their file. Only Solidity that is not optimized has them."""

    @property
    def sources(self) -> tuple[SourceFile, ...]:
        """The contract's own file and its imports. ``SourceRange.file`` is an index into them."""
        return SourceFile(self.path or self.name, self.source), *self.imports

    def find_span(self, pc: int, creates: bool = False) -> SourceRange | None:
        """Return the source range of a position in the deployed code, or in the initcode."""
        return (self.creation_spans if creates else self.spans).get(pc)

    def find_line(self, span: SourceRange | None) -> SourceLine | None:
        """Return the first line of a range with its file, or None if the source doesn't have it."""
        if span is None or not 0 <= span.file < len(self.sources):
            return None
        file = self.sources[span.file]
        lines = file.text.split("\n")
        if not file.text or not 0 < span.line <= len(lines):
            return None
        return SourceLine(file.path, span.line, lines[span.line - 1].strip())

    def is_code(self, code: bytes, creates: bool = False) -> bool:
        """Return whether deployed code, or initcode, belongs to this contract.

        Immutables, addresses of libraries and solc's hash of the source may differ. Data may follow the code: the
        constructor's arguments, or Vyper's immutables.
        """
        own = self.bytecode if creates else self.runtime
        return bool(own) and _is_same(own, code, _VARYING)

    def link(self, addresses: Mapping[str, bytes]) -> Artifact:
        """Return the contract with the addresses of libraries, by their names in ``links``, in its initcode."""
        code = bytearray(self.bytecode)
        for name, address in addresses.items():
            for start in self.links.get(name, ()):
                code[start : start + _ADDRESS_BYTES] = address
        left = {name: starts for name, starts in self.links.items() if name not in addresses}
        return replace(self, bytecode=bytes(code), links=left)

    def to_json(self) -> dict[str, Any]:
        """Return the artifact as JSON values that ``read_artifact`` can read."""
        optional = {
            "storageTypes": dict(self.storage_types),
            "sourceName": self.path,
            "imports": [list(file) for file in self.imports],
            "jumps": pack_jumps(self.jumps),
            "creationJumps": pack_jumps(self.creation_jumps),
            "links": {name: list(starts) for name, starts in self.links.items()},
            "enums": {kind: list(members) for kind, members in self.enums.items()},
            "scopes": msgspec.json.decode(msgspec.json.encode(dict(self.scopes))),
        }
        return {
            "contractName": self.name,
            "compiler": self.compiler,
            "abi": list(self.abi_json),
            "bytecode": "0x" + self.bytecode.hex(),
            "deployedBytecode": "0x" + self.runtime.hex(),
            "source": self.source,
            "spans": pack_spans(self.spans, self.runtime),
            "creationSpans": pack_spans(self.creation_spans, self.bytecode),
            "reasons": {str(pc): reason for pc, reason in self.reasons.items()},
            "variables": [list(variable) if variable.offset else list(variable[:3]) for variable in self.variables],
            **{key: value for key, value in optional.items() if value},
        }


def _is_same(own: bytes, code: bytes, varying: re.Pattern[bytes]) -> bool:
    """Return whether a code begins with another, except for the groups that a pattern finds in that one."""
    if len(code) < len(own):
        return False
    start = 0
    for found in varying.finditer(own):
        if not code.startswith(own[start : found.start(found.lastindex or 0)], start):
            return False
        start = found.end()
    return code.startswith(own[start:], start)


def find_artifact(artifacts: Iterable[Artifact], code: bytes, creates: bool = False) -> Artifact | None:
    """Return the contract that deployed code, or initcode, belongs to.

    Contracts can differ only in their hash of the source. One whose hash matches is preferred, and then the first.
    """

    def rank(artifact: Artifact) -> tuple[int, bool]:
        own = artifact.bytecode if creates else artifact.runtime
        return len(own), _is_same(own, code, _BLANK)

    return max((artifact for artifact in artifacts if artifact.is_code(code, creates)), key=rank, default=None)


def _refuse_choice(name: str, found: list[str]) -> InvalidInput:
    if found:
        allowed = f"one of {', '.join(found)}"
        sentence = "" if name else f"This file contains {len(found)} contracts. {offer_choices('', found)}"
    else:
        allowed = _NOT_FOUND
        sentence = (
            "This file contains no contract. It needs an ABI and bytecode, "
            "as Vyper, solc, Hardhat, Foundry, Truffle or Remix write them."
        )
    return InvalidInput("contract", name or f"{len(found)} contracts", allowed, choices=found, sentence=sentence)


def read_artifact(
    data: bytes | Mapping[str, Any], name: str = "", source: str = "", files: Mapping[int, SourceFile] | None = None
) -> Artifact:
    """Read a contract from compiler output. ``name`` selects one of several.

    If the output has no sources, pass the contract's ``source``, or all ``files`` by their numbers in source maps.
    Raises InvalidInput with the reason: not JSON, no such contract, no ABI, or no code.
    """
    document = load_document(data)
    found = dict(find_contracts(document))
    chosen = [key for key in found if name in ("", key, key.rpartition(":")[2])]
    if len(chosen) != 1:
        raise _refuse_choice(name, [*found])
    artifact = _read_contract(_open_project(document, files), chosen[0], found[chosen[0]], source)
    if len(artifact.bytecode) > MAX_INITCODE_BYTES:
        sentence = f"The bytecode must be at most {MAX_INITCODE_BYTES} bytes, not {len(artifact.bytecode)}."
        raise InvalidInput(
            "bytecode", f"{len(artifact.bytecode)} bytes", f"at most {MAX_INITCODE_BYTES} bytes", sentence=sentence
        )
    return artifact


def read_artifacts(
    data: bytes | Mapping[str, Any], files: Mapping[int, SourceFile] | None = None
) -> tuple[Artifact, ...]:
    """Return all contracts in compiler output that have code, of any size. Raises InvalidInput if it is not JSON.

    Source maps are decoded on first use, so a large project is read quickly.
    """
    document = load_document(data)
    project = _open_project(document, files)
    artifacts = []
    for key, entry in find_contracts(document):
        with suppress(InvalidInput):
            artifacts.append(_read_contract(project, key, entry))
    return tuple(artifacts)


def read_build(request: bytes | Mapping[str, Any], answer: bytes | Mapping[str, Any]) -> tuple[Artifact, ...]:
    """Return all contracts of a compiler's standard JSON input and output. Raises InvalidInput.

    Each may be wrapped in "input" or "output", as in the two files of Hardhat 3's build info.
    """
    given = load_document(request)
    made = load_document(answer)
    version = given.get("solcLongVersion", "")
    return read_artifacts(
        {"input": given.get("input", given), "output": made.get("output", made), "solcLongVersion": version}
    )


def list_contracts(data: bytes | Mapping[str, Any]) -> tuple[str, ...]:
    """Return the names of the deployable contracts in compiler output. Raises InvalidInput."""
    found = find_contracts(load_document(data))
    return tuple(key for key, entry in found if get_hex(get_codes(entry)[0]) not in ("", "0x"))


class _Project(NamedTuple):
    """What the contracts of one document share."""

    compiler: str
    files: Mapping[int, SourceFile]
    trees: SyntaxTrees


def _open_project(document: Mapping[str, Any], files: Mapping[int, SourceFile] | None) -> _Project:
    trees = SyntaxTrees(get_table(document.get("output", document), "sources"))
    return _Project(_read_compiler(document), files or read_files(document), trees)


def _read_contract(project: _Project, key: str, entry: Mapping[str, Any], source: str = "") -> Artifact:
    abi_json = parse_nested(entry["abi"])
    stored_enums = {kind: tuple(map(str, get_list(members))) for kind, members in list_items(entry.get("enums"))}
    enums = stored_enums or project.trees.enums
    abi = read_abi(abi_json, enums)
    created, deployed = get_codes(entry)
    bytecode = _read_code("bytecode", created)
    runtime = _read_code("deployed bytecode", deployed)
    if not bytecode:
        sentence = "There is no bytecode to deploy. Is this an interface or an abstract contract?"
        raise InvalidInput(
            "bytecode", "none", "code to deploy: is this an interface or an abstract contract?", sentence=sentence
        )
    own = SourceFile(find_path(key, entry), str(entry.get("source") or source))
    sources = read_sources(entry, own, project.files, bytecode=bytecode, runtime=runtime)
    vyper_map = entry.get("source_map_runtime") or dig(deployed, "sourceMap")
    reasons = list_items(entry.get("reasons", dig(vyper_map, "error_map")))
    name = key.rpartition(":")[2]
    layout = get_table(entry.get("storageLayout", entry.get("storage-layout")))
    layout = project.trees.compute_layout(own.path, name, layout)
    return Artifact(
        name=name,
        abi=abi,
        abi_json=tuple(abi_json),
        bytecode=bytecode,
        runtime=runtime,
        source=sources.files[0].text,
        spans=sources.runtime.spans,
        creation_spans=sources.creation.spans,
        reasons={offset: str(reason) for pc, reason in reasons if (offset := read_number(pc)) is not None},
        variables=_read_variables(entry, layout),
        storage_types=dict(list_items(entry.get("storageTypes", layout.get("types")))),
        compiler=_read_compiler(entry) or project.compiler,
        path=own.path,
        imports=sources.files[1:],
        jumps=sources.runtime.jumps,
        creation_jumps=sources.creation.jumps,
        links=_read_links(entry, len(bytecode)),
        enums=enums,
        scopes=_read_scopes(entry, project.trees, sources),
    )


def _read_scopes(
    entry: Mapping[str, Any], trees: SyntaxTrees, sources: ContractSources
) -> Mapping[int, tuple[VariableGroup, ...]]:
    if "scopes" in entry:
        return unpack_scopes(entry["scopes"])
    settings = get_table(get_metadata(entry), "settings")
    if dig(settings, "optimizer", "enabled") is not False or settings.get("viaIR"):
        return {}
    files, runtime, creation = sources
    return Deferred(lambda: read_scopes(trees, files, {*runtime.spans.values(), *creation.spans.values()}))


def _read_links(entry: Mapping[str, Any], size: int) -> dict[str, tuple[int, ...]]:
    """Return the positions of placeholders in the initcode, by the name of their library if it is known."""
    created = get_codes(entry)[0]
    names = {}
    for _, libraries in list_items(entry.get("linkReferences") or dig(created, "linkReferences")):
        for name, references in list_items(libraries):
            names.update({read_number(dig(reference, "start")): name for reference in get_list(references)})
    links = {name: list(map(read_number, get_list(starts))) for name, starts in list_items(entry.get("links"))}
    for found in _PLACEHOLDER.finditer(str(get_hex(created)).removeprefix("0x")):
        start = found.start() // 2
        links.setdefault(names.get(start, found[0].strip("_")), []).append(start)
    return {
        name: tuple(start for start in starts if start is not None and start + _ADDRESS_BYTES <= size)
        for name, starts in links.items()
    }


def _read_compiler(entry: Mapping[str, Any]) -> str:
    version = entry.get("version", entry.get("solcLongVersion", ""))
    found = entry.get("compiler") or get_metadata(entry).get("compiler") or ""
    if isinstance(found, Mapping):
        found = f"{found.get('name', 'solc')} {found.get('version', '')}"
    if not found and version:
        found = f"{'solc' if _is_solidity(entry) else 'vyper'} {version}"
    return str(found).strip()


def _is_solidity(document: Mapping[str, Any]) -> bool:
    return "sourceList" in document or "solcLongVersion" in document


def _read_variables(entry: Mapping[str, Any], layout: Mapping[str, Any]) -> tuple[Variable, ...]:
    """Return the storage layout from the output of this module, Vyper or solc."""
    rows = [row for row in get_list(entry, "variables") if isinstance(row, list) and len(row) in (3, 4)]
    rows += _iter_vyper_variables(dig(entry, "layout", "storage_layout"))
    solidity = [get_table(row) for row in get_list(layout, "storage")]
    rows += [[row.get("label", ""), row.get("type", ""), row.get("slot"), row.get("offset", 0)] for row in solidity]
    variables = []
    for row in rows:
        slot = read_number(row[2])
        offset = read_number(row[3]) if len(row) > 3 else 0
        if slot is not None and offset is not None:
            variables.append(Variable(str(row[0]), name_interfaces(str(row[1])), slot, offset))
    return tuple(variables)


def _iter_vyper_variables(layout: object, module: str = "") -> Iterator[list[Any]]:
    """Yield name, type and slot. The variables of a module are nested under its name."""
    for name, description in list_items(layout):
        if isinstance(dig(description, "type"), str):
            yield [module + name, description["type"], description.get("slot")]
        elif module.count(".") < _MAX_MODULE_DEPTH:
            yield from _iter_vyper_variables(description, f"{module}{name}.")


def _read_code(thing: str, value: object) -> bytes:
    """Return a code, with zeros for the addresses of libraries that are not linked."""
    text = get_hex(value)
    if not isinstance(text, str):
        raise InvalidInput(thing, text, "code in hexadecimal")
    try:
        return bytes.fromhex(_PLACEHOLDER.sub("00" * _ADDRESS_BYTES, text.removeprefix("0x")))
    except ValueError:
        raise InvalidInput(thing, text, "code in hexadecimal") from None
