"""Writes the values of any protocol briefly, with names in index of the hashes of blocks."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from enum import Enum
from itertools import islice
from string import ascii_lowercase
from typing import Any, Final, NamedTuple

import msgspec

from chain.consensus.block_tree import BlockRecord
from chain.ledger.block import Block
from chain.trace.model import Round, TracedBlock
from chain.units import NEVER, SECOND

GENESIS: Final = "genesis"
ROUND_NAMES: Final = ("view", "round", "term", "epoch", "ballot", "slot")
MAX_ITEMS: Final = 7
MAX_DEPTH: Final = 5
MAX_TEXT: Final = 200
MAX_SEARCHED: Final = 200
"""How many items of a container are searched for blocks."""
_HEX_DIGITS: Final = 64


class Instance(NamedTuple):
    """What an object held at some time."""

    kind: str
    attributes: dict[str, Any]


def format_seconds(time_us: int, digits: int = 3) -> str:
    """Return a time as ``2.104 s``."""
    return f"{time_us / SECOND:.{digits}f} s"


def write_letters(index: int) -> str:
    """Return what tells a block from its rivals, given how many came before: a to z, then aa, ab and so on."""
    before, last = divmod(index, len(ascii_lowercase))
    return (write_letters(before - 1) if before else "") + ascii_lowercase[last]


def join_words(words: Iterable[str]) -> str:
    """Return ``a, b and c``."""
    *others, last = words
    return f"{', '.join(others)} and {last}" if others else last


def shorten(text: str, length: int = MAX_TEXT) -> str:
    """Return a text on one line, without control characters, and no longer than a length."""
    text = text if len(text) <= length else text[: length - 1] + "…"
    if text.isprintable():
        return text
    return "".join(letter if letter.isprintable() else " " for letter in text)


def read_fields(value: Any) -> dict[str, Any] | None:
    """Return the fields of a struct, dataclass or named tuple, or None for anything else."""
    if isinstance(value, Instance):
        return value.attributes
    if isinstance(value, msgspec.Struct):
        return msgspec.structs.asdict(value)
    if is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name, None) for field in fields(value)}
    return dict(zip(value._fields, value, strict=True)) if hasattr(type(value), "_fields") else None


def find_round(values: Mapping[str, Any]) -> Round | None:
    """Return the field that is called like a round, such as ``view`` or ``term_number``."""
    numbers = {str(name): value for name, value in values.items() if type(value) is int}
    rounds = (Round(word, numbers[name]) for word in ROUND_NAMES for name in numbers if name.split("_")[0] == word)
    return next(rounds, None)


def is_signature(name: str) -> bool:
    """Return whether a field is a signature, which tells a reader nothing."""
    return name in ("signature", "sig")


class Notation:
    """Knows the names of a run's blocks."""

    def __init__(self) -> None:
        self.blocks: dict[str, TracedBlock] = {}
        """Those that have been mentioned."""
        self._named: dict[bytes, tuple[str, BlockRecord]] = {}
        self._counts = Counter[int]()

    def learn(self, records: list[BlockRecord]) -> None:
        """Name the blocks that have been published since the last call."""
        for record in records[len(self._named) :]:
            name = f"{record.height}{write_letters(self._counts[record.height])}" if record.height else GENESIS
            self._counts[record.height] += 1
            self._named[record.hash] = name, record

    def find_name(self, value: Any) -> str:
        """Return the name of a block, given as itself, its hash or that in hex. Empty for any other value."""
        if isinstance(value, Block | BlockRecord):
            value = value.hash
        elif isinstance(value, str) and len(value) == _HEX_DIGITS and not value.strip("0123456789abcdef"):
            value = bytes.fromhex(value)
        if not isinstance(value, bytes) or value not in self._named:
            return ""
        name, record = self._named[value]
        if name not in self.blocks:
            parent = self._named[record.parent.hash][0] if record.parent else ""
            self.blocks[name] = TracedBlock(name, record.hash, record.height, parent, _read_round(record.block))
        return name

    def list_mentions(self, value: Any) -> tuple[str, ...]:
        """Return the blocks that occur in a value."""
        return tuple(dict.fromkeys(self._iter_mentions(value, MAX_DEPTH)))

    def _iter_mentions(self, value: Any, depth: int) -> Iterator[str]:
        if name := self.find_name(value):
            yield name
            return
        if (values := read_fields(value)) is not None:
            value = tuple(values.values())
        elif isinstance(value, dict):
            value = tuple(islice(value.items(), MAX_SEARCHED))
        if depth and isinstance(value, tuple | list | set | frozenset):
            for item in islice(value, MAX_SEARCHED):
                yield from self._iter_mentions(item, depth - 1)

    def write(self, value: Any, name: str = "") -> str:
        """Return a value as text. It is a time if its name ends in ``_us``."""
        if type(value) is int and name.endswith("_us"):
            return "never" if value >= NEVER else format_seconds(value)
        return shorten(self._write(value, MAX_DEPTH))

    def _write(self, value: Any, depth: int) -> str:
        if isinstance(value, Enum):
            return str(value.name).lower()
        if value is None or isinstance(value, int | float):
            return str(value)
        if name := self.find_name(value):
            return name
        if isinstance(value, Block):
            return "an unpublished block"
        if isinstance(value, bytes | bytearray):
            return f"{value[:2].hex()}…" if value else "nil"
        if isinstance(value, str):
            return repr(value[:MAX_TEXT])
        return self._write_parts(value, depth - 1) if depth else "…"

    def _write_parts(self, value: Any, depth: int) -> str:
        def write(part: Any) -> str:
            return self._write(part, depth)

        if (values := read_fields(value)) is not None:
            kind = value.kind if isinstance(value, Instance) else type(value).__name__
            named = (f"{name}={write(part)}" for name, part in values.items() if not is_signature(name))
            return f"{kind}({_join(named)})"
        if isinstance(value, dict):
            return f"{{{_join(f'{write(key)}: {write(part)}' for key, part in value.items())}}}"
        if isinstance(value, set | frozenset):
            return f"{{{_join(sorted(map(write, value), key=lambda text: (len(text), text)))}}}"
        if isinstance(value, list):
            return f"[{_join(map(write, value))}]"
        if isinstance(value, tuple):
            return f"({_join(map(write, value))})"
        return str(value) if hasattr(value, "__index__") else type(value).__name__


def _join(texts: Iterable[str]) -> str:
    shown = list(islice(texts, MAX_ITEMS + 1))
    return ", ".join(shown if len(shown) <= MAX_ITEMS else [*shown[:MAX_ITEMS], "…"])


def _read_round(block: Block) -> Round | None:
    try:
        seal = msgspec.msgpack.decode(block.header.consensus)
    except msgspec.DecodeError, TypeError, ValueError:
        return None
    return find_round(seal) if isinstance(seal, dict) else None
