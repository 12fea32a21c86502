"""Which subjects and measurements a teacher's lesson may use: those in public.toml. The manual describes only these.

Whatever teachers can use has to work for good. So a new one is internal until a second lesson of the course needs it.
"""

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Final

import msgspec

from app.course.lesson import Lesson
from app.course.measurements import list_measurements
from chain.schema import join_key

FIGURE_KEYS: Final = ("figure", "beside", "afterwards")
CONDITION_KEYS: Final = ("holds", "claim", "when")
_DIE_OR_TEXT: Final = re.compile(r"""\{[^={}][^{}]*\}|'[^']*'|"[^"]*\"""")
_FIELD: Final = re.compile(r"\{=((?:[^{}]|\{[^{}]*\})+)\}")


class Public(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The names that are promised to teachers."""

    measurements: frozenset[str]
    subjects: dict[str, tuple[str, ...]]
    """By kind of figure, in the order of the manual."""


@cache
def read_public() -> Public:
    """Return the names in public.toml."""
    return msgspec.toml.decode(Path(__file__).with_suffix(".toml").read_bytes(), type=Public)


def iter_internal(lesson: Lesson) -> Iterator[tuple[str, str]]:
    """Yield each internal subject and measurement of a valid lesson, after the key that uses it."""
    public = read_public()
    tables = {"story.figure": lesson.story.figure} if lesson.story else {}
    for index, step in enumerate(lesson.step):
        tables |= {f"step[{index}].{key}": getattr(step, key) for key in FIGURE_KEYS}
    for key, table in tables.items():
        if table and table["of"] not in public.subjects.get(table["is"], ()):
            yield key, f"the figure '{table['is']} of {table['of']}'"
    internal = list_measurements().keys() - public.measurements
    for key, expression in _iter_expressions(msgspec.to_builtins(lesson), ""):
        names = re.findall(r"\w+", _DIE_OR_TEXT.sub(" ", expression))
        for name in sorted(internal.intersection(names)):
            yield key, f"the measurement '{name}'"


def _iter_expressions(value: object, key: str) -> Iterator[tuple[str, str]]:
    """Yield the conditions in a part of a lesson, and the fields of its sentences, each after its key."""
    match value:
        case dict():
            for name, entry in value.items():
                yield from _iter_expressions(entry, join_key(key, name))
        case list() | tuple():
            for index, entry in enumerate(value):
                yield from _iter_expressions(entry, f"{key}[{index}]")
        case str() if key.rpartition(".")[2] in CONDITION_KEYS:
            yield key, value
        case str():
            yield from ((key, field) for field in _FIELD.findall(value))
