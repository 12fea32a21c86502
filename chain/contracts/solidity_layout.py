"""Computes a Solidity contract's storage layout, and describes its types, from the compiler's syntax trees.

Hardhat and Foundry don't ask solc for ``storageLayout``, and it never has the namespaced storage of upgradeable
contracts. The result has the form of ``storageLayout``.

Source: Solidity documentation, "Layout of State Variables in Storage"; ERC-7201.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from typing import Any, Final

import msgspec

from chain.contracts.compiler_output import dig, get_table, parse_nested
from chain.crypto.keccak import compute_keccak_word

_WORD_BYTES: Final = 32
_NAMESPACE: Final = re.compile(r"@custom:storage-location\s+erc7201:(\S+)")
_LENGTH: Final = re.compile(r"\[(\d{1,30})\][ a-z]*$")
_SIZED: Final = re.compile(r"(u?int|bytes)(\d{1,3})")
_MAX_PARTS: Final = 200
"""Types within one type. A struct can contain an array of itself."""
_SIZES: Final = {"bool": 1, "address": 20, "enum": 1, "contract": 20}


class _Description(msgspec.Struct, rename="camel"):
    type_identifier: str | None = None
    type_string: str | None = None


class _Node(msgspec.Struct, rename="camel"):
    """What a layout needs of any node. The bodies of functions are skipped unparsed."""

    node_type: str = ""
    id: int = -1
    name: str = ""
    canonical_name: str = ""
    nodes: list[_Node] = []
    members: list[_Node] = []
    linearized_base_contracts: list[int] = []
    mutability: str = "mutable"
    constant: bool = False
    storage_location: str = ""
    visibility: str = ""
    documentation: Any = None
    storage_layout: Any = None
    type_descriptions: _Description = msgspec.field(default_factory=_Description)
    type_name: _Node | None = None
    key_type: _Node | None = None
    value_type: _Node | None = None
    base_type: _Node | None = None
    underlying_type: _Node | None = None
    referenced_declaration: int | None = None


class _UnknownType(Exception):
    """A type whose size is not known, so that the slots after it aren't either."""


class SyntaxTrees:
    """The declarations of a build, from the ``sources`` of its output."""

    def __init__(self, sources: Mapping[str, Any]) -> None:
        self._sources = sources

    @cached_property
    def _units(self) -> dict[str, _Node]:
        units = {}
        for path, source in self._sources.items():
            tree = dig(source, "ast")
            try:
                is_raw = isinstance(tree, msgspec.Raw)
                units[path] = msgspec.json.decode(tree, type=_Node) if is_raw else msgspec.convert(tree, _Node)
            except msgspec.DecodeError, RecursionError, UnicodeError:
                continue
        return units

    @cached_property
    def _declarations(self) -> dict[int, _Node]:
        outer = [node for unit in self._units.values() for node in unit.nodes]
        return {node.id: node for node in (*outer, *(inner for node in outer for inner in node.nodes))}

    @cached_property
    def enums(self) -> dict[str, tuple[str, ...]]:
        """The members of enums by type. Different enums of the same name are left out."""
        found = dict[str, set[tuple[str, ...]]]()
        for node in self._declarations.values():
            if node.node_type == "EnumDefinition":
                members = tuple(member.name for member in node.members)
                found.setdefault(f"enum {node.canonical_name}", set()).add(members)
        return {kind: variants.pop() for kind, variants in found.items() if len(variants) == 1}

    def parse_tree(self, path: str) -> Mapping[str, Any]:
        """Return the whole tree of a file, with the bodies of its functions."""
        return get_table(parse_nested(dig(self._sources, path, "ast")))

    def build_parameter(self, variable: object) -> dict[str, Any]:
        """Return the type of a variable's node as an ABI has it; empty if it has none. Raises ValueError."""
        try:
            return self._build_parameter(msgspec.convert(variable, _Node).type_name, iter(range(_MAX_PARTS)))
        except _UnknownType:
            return {}

    def _build_parameter(self, node: _Node | None, budget: Iterator[int]) -> dict[str, Any]:
        if node is None or next(budget, None) is None:
            raise _UnknownType
        label = node.type_descriptions.type_string or ""
        if node.node_type == "ElementaryTypeName":
            return {"type": label.partition(" ")[0] or node.name}
        if node.node_type == "ArrayTypeName":
            item = self._build_parameter(node.base_type, budget)
            length = _LENGTH.search(label)
            return item | {"type": f"{item['type']}[{length[1] if length else ''}]"}
        declaration = self._get_declaration(node)
        match declaration.node_type:
            case "ContractDefinition":
                return {"type": "address"}
            case "EnumDefinition":
                return {"type": "uint8", "internalType": label}
            case "StructDefinition":
                members = declaration.members
                parts = [{"name": member.name} | self._build_parameter(member.type_name, budget) for member in members]
                return {"type": "tuple", "internalType": label, "components": parts}
        return self._build_parameter(declaration.underlying_type, budget)

    def count_nesting(self, variable: object) -> int:
        """Return how many structs and fixed arrays begin in the first slot of a variable's node. Raises ValueError."""
        node = msgspec.convert(variable, _Node).type_name
        count = 0
        while node is not None and count < _MAX_PARTS:
            declaration = self._get_declaration(node)
            if declaration.node_type == "StructDefinition" and declaration.members:
                node = declaration.members[0].type_name
            elif _LENGTH.search(node.type_descriptions.type_string or ""):
                node = node.base_type
            else:
                break
            count += 1
        return count

    def _get_declaration(self, node: _Node) -> _Node:
        number = node.referenced_declaration
        return _Node() if number is None else self._declarations.get(number, _Node())

    def compute_layout(self, path: str, name: str, known: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return a contract's layout with its namespaces. ``known`` is the compiler's, and may be empty."""
        unit = self._units.get(path, _Node())
        contract = next((node for node in unit.nodes if node.name == name and node.linearized_base_contracts), None)
        if contract is None or contract.storage_layout:  # "layout at" moves the variables by an expression
            return known
        types = _Types(self._declarations)
        try:
            nodes = [node for base in contract.linearized_base_contracts[::-1] for node in types.get(base).nodes]
            storage, _ = types.arrange(filter(_is_stored, nodes))
            for node in nodes:
                namespace = _NAMESPACE.search(str(dig(node.documentation, "text")))
                if namespace and node.node_type == "StructDefinition":
                    storage += types.arrange(node.members, _compute_namespace_slot(namespace[1]))[0]
        except _UnknownType, RecursionError:
            return known
        return {"storage": storage, "types": types.entries}


def _is_stored(node: _Node) -> bool:
    is_variable = node.node_type == "VariableDeclaration" and node.mutability == "mutable" and not node.constant
    return is_variable and node.storage_location != "transient"


def _compute_namespace_slot(namespace: str) -> int:
    return compute_keccak_word((compute_keccak_word(namespace.encode(errors="replace")) - 1).to_bytes(32)) & ~0xFF


class _Types:
    """Collects the descriptions of the types in one layout."""

    def __init__(self, declarations: Mapping[int, _Node]) -> None:
        self._declarations = declarations
        self.entries: dict[str, dict[str, Any]] = {}

    def get(self, declaration: int | None) -> _Node:
        if declaration is None or declaration not in self._declarations:
            raise _UnknownType
        return self._declarations[declaration]

    def arrange(self, variables: Iterable[_Node], start: int = 0) -> tuple[list[dict[str, Any]], int]:
        """Return the slots of variables, and how many they take. Small values share a slot as long as they fit."""
        rows = []
        used = 0
        for variable in variables:
            kind = self._add(variable.type_name)
            size = self._get_size(kind)
            if used % _WORD_BYTES + size > _WORD_BYTES:
                used += -used % _WORD_BYTES
            slot, offset = divmod(used, _WORD_BYTES)
            rows.append({"label": variable.name, "type": kind, "slot": str(start + slot), "offset": offset})
            used += size
        return rows, -(-used // _WORD_BYTES)

    def _get_size(self, kind: str) -> int:
        if "numberOfBytes" not in self.entries[kind]:
            raise _UnknownType
        return int(self.entries[kind]["numberOfBytes"])

    def _add(self, node: _Node | None) -> str:
        """Describe a type, and return its key in ``entries``."""
        if node is None or node.type_descriptions.type_identifier is None:
            raise _UnknownType
        kind = node.type_descriptions.type_identifier
        if kind not in self.entries:
            label = (node.type_descriptions.type_string or "").removesuffix(" payable")
            self.entries[kind] = {"label": label}  # first, because a struct can contain a mapping to itself
            self.entries[kind] |= self._describe(node, label)
        return kind

    def _describe(self, node: _Node, label: str) -> dict[str, Any]:
        if node.node_type == "Mapping":
            key = self._add(node.key_type)
            return _build_entry("mapping", _WORD_BYTES, key=key, value=self._add(node.value_type))
        if node.node_type == "ArrayTypeName":
            return self._describe_array(self._add(node.base_type), _LENGTH.search(label))
        if node.node_type == "FunctionTypeName":
            return _build_entry("inplace", 24 if node.visibility == "external" else 8)
        if label in ("string", "bytes"):
            return _build_entry("bytes", _WORD_BYTES)
        if sized := _SIZED.fullmatch(label):
            return _build_entry("inplace", max(1, int(sized[2]) // (1 if sized[1] == "bytes" else 8)))
        if (size := _SIZES.get(label.partition(" ")[0])) is not None:
            return _build_entry("inplace", size)
        declaration = self.get(node.referenced_declaration)
        if declaration.underlying_type is not None:
            return self.entries[self._add(declaration.underlying_type)]
        members, slots = self.arrange(declaration.members)
        return _build_entry("inplace", max(slots, 1) * _WORD_BYTES, members=members)

    def _describe_array(self, base: str, length: re.Match[str] | None) -> dict[str, Any]:
        if length is None:
            return _build_entry("dynamic_array", _WORD_BYTES, base=base)
        size = self._get_size(base)
        count = max(int(length[1]), 1)
        slots = -(-count // (_WORD_BYTES // size)) if size < _WORD_BYTES else count * size // _WORD_BYTES
        return _build_entry("inplace", slots * _WORD_BYTES, base=base)


def _build_entry(encoding: str, size: int, **parts: object) -> dict[str, Any]:
    return {"encoding": encoding, "numberOfBytes": str(size), **parts}
