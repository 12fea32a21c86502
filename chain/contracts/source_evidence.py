"""Finds the statement that made a write or a revert, from what was written and why it reverted.

Optimisers merge equal code of different statements and inline helpers that have no source, so a source map often puts
these instructions on another line, or on none. But a write to ``total`` can only come from a statement that assigns
``total``, and the error ``TooPoor`` from one that names it.
"""

from collections.abc import Iterable, Sequence
from enum import Enum, auto
from typing import Final, NamedTuple

from chain.contracts.abi import SELECTOR_BYTES, Abi
from chain.contracts.source_map import SourceRange
from chain.contracts.source_outline import PANIC_TOKENS, CheckStatement, WriteStatement
from chain.contracts.storage_places import Key, StorageValue

_ERROR_STRING: Final = bytes.fromhex("08c379a0")
"""The selector of ``Error(string)``."""
_PANIC: Final = bytes.fromhex("4e487b71")
"""The selector of ``Panic(uint256)``."""
_STRING_START: Final = SELECTOR_BYTES + 64


class StorageWrite(NamedTuple):
    """What an SSTORE wrote."""

    values: tuple[StorageValue, ...]
    """The variables in the slot that it changed; empty if the slot has no name."""
    old: int
    new: int

    @property
    def direction(self) -> int:
        """1 if its value grows, -1 if it shrinks, 0 if that is unknown."""
        if len(self.values) != 1:
            return 0
        value = self.values[0]
        change = get_value(value, self.new) - get_value(value, self.old)
        if value.kind.startswith("int"):
            change %= 1 << 8 * value.size
            change -= change >> 8 * value.size - 1 << 8 * value.size
        elif not value.kind.startswith(("uint", "length")):
            return 0
        return (change > 0) - (change < 0)

    def list_keys(self) -> list[Key]:
        """Return the keys of the mappings in which it lies."""
        return [part for value in self.values[:1] for part in value.path if isinstance(part, Key)]


class Fit(Enum):
    """Whether a statement can have made a write."""

    NO = auto()
    MAYBE = auto()
    """The slot or the statement's target has no name to compare."""
    YES = auto()


def get_value(value: StorageValue, word: int) -> int:
    """Return a variable's part of a word."""
    return word >> 8 * value.offset & (1 << 8 * value.size) - 1


def compute_fit(statement: WriteStatement, write: StorageWrite, state_names: frozenset[str]) -> Fit:
    """Compare a statement with a write. ``state_names`` are the contract's variables; empty if unknown."""
    is_state = bool(statement.names) and statement.names[0] in state_names
    if state_names and not is_state and not statement.is_indirect:
        return Fit.NO
    if not write.values or (not is_state and len(statement.names) < 2):
        return Fit.MAYBE
    for value in write.values:
        members = tuple(part[1:] for part in value.path[1:] if isinstance(part, str) and part.startswith("."))
        names = (str(value.path[0]).rpartition(".")[2], *members)
        is_named = names[: len(statement.names)] == statement.names if is_state else statement.names[-1] in names
        is_number = value.kind.startswith(("uint", "bool", "address"))
        if is_named and (not is_number or statement.literal in (None, get_value(value, write.new))):
            return Fit.YES
    return Fit.NO


def narrow(statements: list[WriteStatement], write: StorageWrite) -> list[WriteStatement]:
    """Return those of several fitting statements that change the value in the direction of a write."""
    if write.values[0].kind == "length":
        return [statement for statement in statements if statement.direction == write.direction] or statements
    return [statement for statement in statements if statement.direction * write.direction >= 0] or statements


def read_reason(output: bytes, abi: Abi) -> str:
    """Return the word by which a source names revert data: its string, or the name of its error. Else empty."""
    if output.startswith(_ERROR_STRING):
        length = int.from_bytes(output[_STRING_START - 32 : _STRING_START])
        return output[_STRING_START : _STRING_START + length].decode(errors="replace")
    return next((error.name for error in abi.errors if output.startswith(error.selector)), "")


def list_panic_causes(output: bytes) -> frozenset[str]:
    """Return the tokens that can have raised a panic. Empty for other revert data."""
    code = int.from_bytes(output[SELECTOR_BYTES:]) if output.startswith(_PANIC) else 0
    return PANIC_TOKENS.get(code, frozenset())


def is_on(statement: WriteStatement | CheckStatement, span: SourceRange) -> bool:
    """Return whether a range begins on one of a statement's lines."""
    return statement.span.file == span.file and statement.span.line <= span.line <= statement.span.end_line


def begins_in(span: SourceRange | None, outer: SourceRange | None) -> bool:
    """Return whether a range begins inside another."""
    return span is not None and outer is not None and span.file == outer.file and outer[:2] <= span[:2] < outer[2:4]


def list_fitting_checks(checks: Sequence[CheckStatement], output: bytes, abi: Abi) -> list[CheckStatement]:
    """Return the checks that can revert with some data. A reason that none names may be a constant, or computed."""
    if not output:
        return [check for check in checks if check.is_bare]
    if output.startswith(_PANIC):
        return [check for check in checks if "assert" in check.words & list_panic_causes(output)]
    reason = read_reason(output, abi)
    return [check for check in checks if reason in check.words] or [check for check in checks if not check.is_bare]


def find_latest(statements: Sequence[CheckStatement | WriteStatement], visited: Iterable[SourceRange]) -> int | None:
    """Return the index of the statement that was visited last. ``visited`` begins with the latest range."""
    for span in visited:
        for index, statement in enumerate(statements):
            if is_on(statement, span):
                return index
    return None
