"""Which compilers a source asks for. solc reads the version in a pragma as npm does.

Source: Solidity documentation, "Version Pragma".
"""

import operator
import re
from collections.abc import Iterable
from typing import Final, NamedTuple

from app.base.syntax import blank_comments

_PRAGMA: Final = re.compile(
    r"""\bpragma\s+solidity\b(?P<versions>[\d\s.xX*^~<>=|-]{1,200});|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'""",
    re.ASCII,
)
"""Strings match too, so that nothing within them is taken for a pragma."""
_BOUND: Final = re.compile(r"([<>]=?|[=^~]?)\s*(\d+(?:\.\d+){0,2})")
_HYPHEN_RANGE: Final = re.compile(r"([\d.xX*]+)\s*-\s*")
_COMPARISONS: Final = {"<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}
_PATCHES: Final = range(100)


class Pragma(NamedTuple):
    """A ``pragma solidity`` in a source."""

    versions: str
    """Such as ``>=0.7.0 <0.9.0``."""
    file: str = ""
    start: int = 0
    end: int = 0
    """Offsets in characters."""

    def accepts(self, version: str) -> bool:
        """Return whether solc of a version would compile the source."""
        ranges = _HYPHEN_RANGE.sub(r">=\1 <=", self.versions).split("||")
        return any(all(_is_within(version, *bound) for bound in _BOUND.findall(bounds)) for bounds in ranges)

    def accepts_series(self, version: str) -> bool:
        """Return whether it accepts any version of the same series, such as 0.8. Breaking changes begin a new one."""
        series = version.rpartition(".")[0]
        return any(self.accepts(f"{series}.{patch}") for patch in _PATCHES)


CURRENT_SERIES: Final = Pragma("^0.8.0")
"""Stands in if no source has a pragma."""


def _is_within(version: str, sign: str, bound: str) -> bool:
    """Compare as many numbers as the bound has."""
    wanted = [int(number) for number in bound.split(".")]
    given = [int(number) for number in version.split(".")][: len(wanted)]
    if sign in ("^", "~"):
        return given >= wanted and given[:2] == wanted[:2]
    return bool(_COMPARISONS.get(sign, operator.eq)(given, wanted))


def list_pragmas(file: str, text: str) -> list[Pragma]:
    """Return the version pragmas of a source."""
    matches = (found for found in _PRAGMA.finditer(blank_comments(text)) if found["versions"])
    return [Pragma(" ".join(found["versions"].split()), file, *found.span()) for found in matches]


def blank_pragmas(text: str, pragmas: Iterable[Pragma]) -> str:
    """Return a source without some of its pragmas. All other bytes keep their positions, which source maps count."""
    for pragma in sorted(pragmas, key=lambda pragma: pragma.start, reverse=True):
        size = len(text[pragma.start : pragma.end].encode())
        text = text[: pragma.start] + " " * size + text[pragma.end :]
    return text
