"""The storage layout of a contract, from compiler output.

Storage maps 256-bit slots to words. Both languages give each variable the next free slot. Values of a known size are
stored in place: Vyper gives each value a full word, Solidity packs small ones together. Dynamic values are stored at
hashes (see chain/contracts/storage_places.py).

Vyper reports names, types and slots, and the members of structs are read from the source. solc reports everything
(``storageLayout``). A variable of an unknown type is omitted, never guessed.

Source: Vyper documentation, "Storage Layout"; Solidity documentation, "Layout of State Variables in Storage".
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from chain.contracts.artifact import Artifact, Variable
from chain.contracts.source_map import read_number
from chain.errors import InvalidInput

WORD_BYTES: Final = 32
MAX_SLOTS: Final = 1 << 40
"""Maximum size of an array, including those whose length is only known from storage."""
MAX_DEPTH: Final = 16
MAX_SHAPES: Final = 20_000
"""Maximum number of types read per contract, because nested structs multiply."""


@dataclass(frozen=True, slots=True)
class Word:
    """A value of at most one word."""

    kind: str
    """Type as in the source: uint256, address, bytes4, bool …"""
    size: int = WORD_BYTES
    """Size in bytes."""
    slots: int = 1
    interface: str = field(default="", compare=False)
    """For an address in Vyper, the interface that it is declared as."""


@dataclass(frozen=True, slots=True)
class Text:
    """A string, or dynamic bytes."""

    kind: str
    """string or bytes."""
    slots: int
    """Vyper: slots of the length and the content. solc: the slot of a short text, or of a long one's length."""


@dataclass(frozen=True, slots=True)
class Row:
    """An array of fixed length."""

    item: Shape
    slots: int
    per_slot: int = 1
    """Values per slot."""
    length: int | None = None
    """Number of packed values, which may not fill the last slot. None if only storage tells, or they aren't packed."""


@dataclass(frozen=True, slots=True)
class List:
    """A dynamic array: the length, then the items (Vyper), or the items at the hash of its slot (solc)."""

    row: Row
    slots: int


@dataclass(frozen=True, slots=True)
class Map:
    """A mapping. Each value is stored at the hash of its key and the mapping's slot."""

    key: str
    """Type of the keys, as in the source."""
    value: Shape
    slots: int = 1


class StructMember(NamedTuple):
    """A member of a struct."""

    name: str
    slot: int
    """Relative to the start of the struct."""
    offset: int
    """Byte offset in its word."""
    shape: Shape


@dataclass(frozen=True, slots=True)
class Struct:
    """A struct."""

    members: tuple[StructMember, ...]
    slots: int


Shape = Word | Text | Row | List | Map | Struct


class Layout(NamedTuple):
    """The storage variables of a contract."""

    members: tuple[StructMember, ...]
    is_solidity: bool = False
    """Whether hashes and packing follow Solidity rather than Vyper."""


def read_layout(artifact: Artifact) -> Layout:
    """Return the storage layout of a contract. Empty if the compiler did not report one."""
    sources = "\n".join(file.text for file in reversed(artifact.sources))
    read = _Solidity(artifact.storage_types) if artifact.storage_types else _Vyper(sources)
    return Layout(tuple(_read_members(read, artifact.variables)), bool(artifact.storage_types))


def _read_members(read: _Solidity | _Vyper, variables: tuple[Variable, ...]) -> Iterator[StructMember]:
    for variable in variables:
        try:
            yield StructMember(variable.name, variable.slot, variable.offset, read.parse(variable.type))
        except InvalidInput:
            continue


def _refuse(kind: str) -> InvalidInput:
    return InvalidInput("type in storage", kind, "one whose size is known")


def _check_size(kind: str, slots: int) -> int:
    if not 0 < slots <= MAX_SLOTS:
        raise _refuse(kind)
    return slots


# Vyper -----------------------------------------------------------------------------------------------------------

_STRUCT: Final = re.compile(r"^struct\s+(\w+)\s*:[^\n]*\n((?:[ \t]+[^\n]*\n|[ \t]*(?:#[^\n]*)?\n)*)", re.MULTILINE)
_MEMBER: Final = re.compile(r"^[ \t]+(\w+)\s*:\s*([^#\n]+)", re.MULTILINE)
_FLAG: Final = re.compile(r"^(?:flag|enum)\s+(\w+)\s*:", re.MULTILINE)
_CONSTANT: Final = re.compile(
    r"^(\w+)\s*:\s*(?:public\()?constant\(u?int\d+\)\)?\s*=\s*([\d_]+)\s*(?:#.*)?$", re.MULTILINE
)
_ELEMENTARY: Final = re.compile(r"u?int\d{1,3}|bytes\d{1,2}|bool|address|decimal")
_SIZED: Final = re.compile(r"(String|Bytes)\[(\w+)\]")


class _Vyper:
    """Parses Vyper's types. Structs, flags and constants are read from the source."""

    def __init__(self, source: str) -> None:
        self._left = MAX_SHAPES
        self._structs = {name: _MEMBER.findall(body) for name, body in _STRUCT.findall(source + "\n")}
        self._flags = frozenset(_FLAG.findall(source))
        self._constants = {name: int(number) for name, number in _CONSTANT.findall(source)}

    def parse(self, text: str, depth: int = 0) -> Shape:
        """Parse a type. Raises InvalidInput if it is not supported."""
        kind = text.strip()
        self._left -= 1
        if depth > MAX_DEPTH or self._left < 0:
            raise _refuse(kind)
        if sized := _SIZED.fullmatch(kind):
            length = self._read_length(sized[2])
            return Text("string" if sized[1] == "String" else "bytes", 1 + -(-length // WORD_BYTES))
        if kind in self._structs:
            return self._parse_struct(kind, depth)
        if kind.startswith("HashMap[") and kind.endswith("]"):
            key, value = _split(kind[8:-1])
            return Map("address" if self._is_interface(key) else key, self.parse(value, depth + 1))
        if kind.startswith("DynArray[") and kind.endswith("]"):
            row = self._build_row(*_split(kind[9:-1]), depth)
            return List(row, 1 + row.slots)
        if kind.endswith("]") and "[" in kind:
            item, _, length_text = kind[:-1].rpartition("[")
            return self._build_row(item, length_text, depth)
        if not re.fullmatch(r"\w+", kind):
            raise _refuse(kind)
        if kind in self._flags:
            return Word("uint256")
        return Word("address", interface=kind) if self._is_interface(kind) else Word(kind)

    def _is_interface(self, kind: str) -> bool:
        """Interfaces may be imported, so any name that is nothing else is taken for one."""
        return kind.isidentifier() and kind not in self._flags and not _ELEMENTARY.fullmatch(kind)

    def _parse_struct(self, name: str, depth: int) -> Struct:
        members = list[StructMember]()
        slot = 0
        for member, kind in self._structs[name]:
            shape = self.parse(kind, depth + 1)
            members.append(StructMember(member, slot, 0, shape))
            slot += shape.slots
        return Struct(tuple(members), _check_size(name, slot))

    def _build_row(self, item: str, length: str, depth: int) -> Row:
        shape = self.parse(item, depth + 1)
        return Row(shape, _check_size(item, self._read_length(length) * shape.slots))

    def _read_length(self, text: str) -> int:
        length = int(text) if text.strip().isdecimal() else self._constants.get(text.strip(), 0)
        return _check_size(text, length)


def _split(text: str) -> tuple[str, str]:
    """Split a text at the first comma outside brackets. Raises InvalidInput."""
    depth = 0
    for position, char in enumerate(text):
        depth += (char == "[") - (char == "]")
        if char == "," and depth == 0:
            return text[:position].strip(), text[position + 1 :].strip()
    raise _refuse(text)


# Solidity --------------------------------------------------------------------------------------------------------


class _Solidity:
    """Parses the types in solc's storage layout."""

    def __init__(self, types: Mapping[str, Any]) -> None:
        self._types = types
        self._left = MAX_SHAPES

    def parse(self, name: str, depth: int = 0) -> Shape:
        """Parse a type. Raises InvalidInput if it is not supported."""
        entry = self._types.get(name)
        size = read_number(entry.get("numberOfBytes")) if isinstance(entry, Mapping) else None
        self._left -= 1
        if not isinstance(entry, Mapping) or size is None or depth > MAX_DEPTH or self._left < 0:
            raise _refuse(name)
        encoding = entry.get("encoding")
        label = str(entry.get("label", name))
        slots = -(-size // WORD_BYTES)
        if encoding == "mapping":
            return Map(self._get_label(entry.get("key")), self.parse(str(entry.get("value")), depth + 1))
        if encoding == "bytes":
            return Text(label, 1)
        if encoding == "dynamic_array":
            return List(self._build_row(entry, MAX_SLOTS, depth), 1)
        if "members" in entry:
            return Struct(tuple(self._iter_members(entry["members"], depth)), _check_size(name, slots))
        if "base" in entry:
            return self._build_row(entry, _check_size(name, slots), depth)
        return Word("address" if label.startswith("contract ") else label, min(size, WORD_BYTES))

    def _get_label(self, name: object) -> str:
        entry = self._types.get(str(name))
        return str(entry.get("label", name)) if isinstance(entry, Mapping) else str(name)

    def _build_row(self, entry: Mapping[str, Any], slots: int, depth: int) -> Row:
        item = self.parse(str(entry.get("base")), depth + 1)
        if not isinstance(item, Word) or item.size > WORD_BYTES // 2:
            return Row(item, slots)
        length = re.search(r"\[([0-9]{1,20})\]$", str(entry.get("label")))
        return Row(item, slots, WORD_BYTES // item.size, int(length[1]) if length else None)

    def _iter_members(self, entries: object, depth: int) -> Iterator[StructMember]:
        for entry in entries if isinstance(entries, list) else []:
            known = entry if isinstance(entry, Mapping) else {}
            slot = read_number(known.get("slot"))
            offset = read_number(known.get("offset"))
            if slot is None or offset is None:
                raise _refuse(str(entry)[:80])
            yield StructMember(str(entry.get("label")), slot, offset, self.parse(str(entry.get("type")), depth + 1))
