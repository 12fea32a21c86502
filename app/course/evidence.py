"""What a claim is measured on when it is about a figure, and the values that show why a claim is false."""

from collections.abc import Iterator
from typing import Final

import msgspec
from msgspec.structs import replace

from app.base.formatting import format_clock
from app.course.conditions import evaluate, format_value, list_names, list_terms
from app.course.driver import LessonRun
from app.course.gestures import build_moment, list_figures
from app.course.probe import Probe

OF_FIGURES: Final = frozenset({"caption", "figure_has"})


def is_about_figure(holds: str) -> bool:
    """Return whether a condition reads a figure."""
    return bool(list_names(holds) & OF_FIGURES)


def probe_figures(run: LessonRun) -> Probe:
    """Return the present moment of the step that the learner sees, with the texts of its figures."""
    figures = list_figures(run)
    if not figures:
        return build_moment(run).probe
    parts = [replace(figure, controls=(), focus="") for figure in figures]
    texts = [text for text in _iter_texts(msgspec.to_builtins(parts)) if text != figures[0].sentence]
    return build_moment(run).probe._replace(shown=(figures[0].sentence, *texts))


def _iter_texts(data: object) -> Iterator[str]:
    if isinstance(data, str):
        yield data
    elif isinstance(data, dict):
        yield from _iter_texts([value for key, value in data.items() if key not in ("id", "kind", "state")])
    elif isinstance(data, list | tuple):
        for value in data:
            yield from _iter_texts(value)


def describe_evidence(holds: str, probe: Probe) -> str:
    """Return the moment, and the value of each part of a condition."""
    values = (f"{term} is {format_value(evaluate(term, probe))}" for term in list_terms(holds))
    return f"at {format_clock(probe.at_us)}: {', '.join(values)}"
