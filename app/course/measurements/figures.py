"""What a figure shows. These are only for claims."""

from collections.abc import Iterator
from typing import Final

from msgspec import Struct

from app.course.probe import Probe
from app.figures.model import Figure, Part, Tagged
from chain.errors import InvalidInput

_NOT_SHOWN: Final = frozenset({"id", "state", "tags", "controls", "focus"})
"""The fields in which no words are looked for."""


def measure_tagged(probe: Probe, tag: str, *more: str) -> int:
    """Return how many parts of the step's figures have a [tag](lessons.md#claims-about-figures), and any `more`."""
    wanted = {str(name) for name in (tag, *more)}
    parts = (value for value in _iter_values(_get_figures(probe)) if isinstance(value, Tagged))
    return sum(wanted <= _list_tags(part) for part in parts)


def measure_caption(probe: Probe) -> str:
    """Return the sentence below the step's figure. Its words may change in any release, so use `tagged`."""
    return _get_figures(probe)[0].sentence


def measure_figure_has(probe: Probe, words: str) -> int:
    """Return how many texts of the step's figures, with the caption, contain these words. Likewise, use `tagged`."""
    caption = measure_caption(probe)
    others = (value for value in _iter_values(probe.figures) if isinstance(value, str) and value != caption)
    return sum(str(words) in text for text in (caption, *others))


def _get_figures(probe: Probe) -> tuple[Figure, ...]:
    if not probe.figures:
        sentence = "This measurement can only be used in a claim about a step that has a figure."
        raise InvalidInput("measurement", "of a figure", "in a claim about a step that has a figure", sentence=sentence)
    return probe.figures


def _iter_values(value: object) -> Iterator[object]:
    """Yield a value, and all that is shown within it."""
    yield value
    if isinstance(value, Struct):
        yield from _iter_values([getattr(value, name) for name in value.__struct_fields__ if name not in _NOT_SHOWN])
    elif isinstance(value, list | tuple):
        for inner in value:
            yield from _iter_values(inner)


def _list_tags(part: Tagged) -> set[str]:
    """Return all that finds a part: its tags with and without their values, its id and its state."""
    tags = {*part.tags, *(tag.partition("=")[0] for tag in part.tags)}
    return tags | {part.id, part.state} if isinstance(part, Part) else tags
