"""Contracts whose lines a lesson can add, remove and move. A phone has no compiler, so every arrangement is compiled.

``NAME.vy`` marks a line with ``# optional: EDIT``, or with ``# movable: EDIT, ROWS`` if it can move up by that many
rows. An arrangement begins without optional lines. The word ``EDIT`` adds its line or removes it again, and ``EDIT_2``
puts a movable line two rows up. tools/compile_contracts.py writes all their artifacts to ``NAME.dat``.
"""

import gzip
import re
from collections.abc import Iterable, Iterator
from functools import cache
from importlib.resources import files
from itertools import product
from typing import Final, NamedTuple

import msgspec

from chain.contracts.artifact import Artifact, read_artifact
from chain.errors import InvalidInput

_FOLDER: Final = files(__name__)
_MARK: Final = re.compile(r"(.*?)(?:  # (?:optional: (\w+)|movable: (\w+), (\d)))?")


class Line(NamedTuple):
    """A line of a contract that can be arranged."""

    text: str
    edit: str = ""
    """The name under which it is changed; empty if it can't be."""
    rows: int = 0
    """How far it can move up; 0 for an optional line."""


class Arrangement(NamedTuple):
    """One form of a contract."""

    name: str
    settings: tuple[int, ...]
    """For each line that can be changed: whether it is there, or how far up it stands."""

    def get_setting(self, line: Line) -> int:
        """Return whether a line is there, or how far up it stands."""
        return self.settings[list_editable(self.name).index(line)]

    def edit(self, words: Iterable[str]) -> Arrangement:
        """Return the arrangement after some edits. Raises InvalidInput."""
        settings = [*self.settings]
        edits: dict[str, tuple[int, int]] = {}
        for index, line in enumerate(list_editable(self.name)):
            edits |= {name_edit(line, rows): (index, rows) for rows in range(line.rows + 1)}
        for word in words:
            if word not in edits:
                raise InvalidInput(f"edit of {self.name}", word, choices=edits)
            index, rows = edits[word]
            settings[index] = rows if list_editable(self.name)[index].rows else 1 - settings[index]
        return self._replace(settings=tuple(settings))

    def list_lines(self) -> list[Line]:
        """Return all lines in their order, also the optional ones that aren't there."""
        lines: list[Line] = []
        for line in _read_lines(self.name):
            lines.insert(len(lines) - (self.get_setting(line) if line.rows else 0), line)
        return lines

    def has(self, line: Line) -> bool:
        """Return whether a line is in the source."""
        return not line.edit or bool(line.rows or self.get_setting(line))

    @property
    def source(self) -> str:
        """The text that is compiled."""
        return "".join(f"{line.text}\n" for line in self.list_lines() if self.has(line))

    def load(self) -> Artifact:
        """Return the compiled contract."""
        return _load(self.name, [*iter_arrangements(self.name)].index(self))


def name_edit(line: Line, rows: int = 0) -> str:
    """Return the word that adds or removes an optional line, or puts a movable one some rows up."""
    return f"{line.edit}_{rows}" if line.rows else line.edit


@cache
def list_names() -> tuple[str, ...]:
    """Return the contracts that can be arranged."""
    return tuple(sorted(file.name.removesuffix(".vy") for file in _FOLDER.iterdir() if file.name.endswith(".vy")))


def read_arrangement(text: str) -> Arrangement:
    """Return the arrangement for a contract's name and some edits. Raises InvalidInput."""
    name, *words = text.split() or [""]
    if name not in list_names():
        raise InvalidInput("contract", name, choices=list_names())
    return next(iter_arrangements(name)).edit(words)


def iter_arrangements(name: str) -> Iterator[Arrangement]:
    """Yield all forms of a contract, in the order of their artifacts."""
    for settings in product(*(range(max(1, line.rows) + 1) for line in list_editable(name))):
        yield Arrangement(name, settings)


@cache
def list_editable(name: str) -> tuple[Line, ...]:
    """Return the lines of a contract that can be changed."""
    return tuple(line for line in _read_lines(name) if line.edit)


def find_arranged(code: bytes) -> Artifact | None:
    """Return the arranged contract with this deployed code."""
    wanted = f"0x{code.hex()}"
    for name in list_names():
        for index, document in enumerate(_read_documents(name)):
            if document["deployedBytecode"] == wanted:
                return _load(name, index)
    return None


@cache
def _read_lines(name: str) -> tuple[Line, ...]:
    marks = filter(None, map(_MARK.fullmatch, _FOLDER.joinpath(f"{name}.vy").read_text(encoding="utf-8").splitlines()))
    return tuple(Line(mark[1], mark[2] or mark[3] or "", int(mark[4] or 0)) for mark in marks)


@cache
def _read_documents(name: str) -> list[dict[str, object]]:
    return msgspec.json.decode(
        gzip.decompress(_FOLDER.joinpath(f"{name}.dat").read_bytes()), type=list[dict[str, object]]
    )


@cache
def _load(name: str, index: int) -> Artifact:
    return read_artifact(_read_documents(name)[index])
