"""Grades from A to F: weighted means of metrics, which a fatal metric can cap."""

from dataclasses import dataclass, field
from functools import lru_cache
from importlib.resources import files
from math import floor, prod
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from chain.analytics.analysis import Value, find_metrics
from chain.errors import InvalidInput
from chain.schema import join_key
from chain.toml_reader import TomlReader

FATAL_BELOW: Final = 75
"""A fatal metric with a lower score than this scales its grade down in proportion."""


class Weight(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The weight of a metric; see grades.toml."""

    grade: str
    weight: Annotated[float, Meta(gt=0, le=1e6)]
    worst: Annotated[float, Meta(ge=-1e18, le=1e18)]
    best: Annotated[float, Meta(ge=-1e18, le=1e18)]
    fatal: bool = False


@dataclass(frozen=True)
class Part:
    """The contribution of a metric to a grade, and its change since the earlier values, if any."""

    name: str
    points: float
    most: float
    change: float | None

    def __str__(self) -> str:
        change = "" if self.change is None else f"  {round(self.change, 1) or 0:+g}"
        return f"{self.points:.1f} of {self.most:.1f}{change}"


@dataclass(frozen=True)
class Grade:
    """A grade with its parts."""

    name: str
    letter: str
    points: int
    parts: list[Part]
    weakest: str = ""
    """The metric that costs the most points; empty if none costs any."""
    is_capped: bool = False
    """Whether the weakest metric holds the grade below the sum of its parts."""
    unmeasured: list[str] = field(default_factory=list)
    """The metrics that have no value, and so don't count."""
    note: str = ""
    """Why a low grade is no sign of trouble: "by design" or "quiet". Otherwise empty."""


WEIGHTS: Final = files(__package__).joinpath("grades.toml").read_text("utf-8")


def read_weights(text: str = WEIGHTS) -> dict[str, Weight]:
    """Return the weights by metric, by default those in grades.toml. Raises InvalidInput."""
    return dict(_parse_weights(text))


@lru_cache(maxsize=4)
def _parse_weights(text: str) -> dict[str, Weight]:
    weights = {}
    with TomlReader(InvalidInput, text, "weights") as reader:
        rows = reader.parse()
        if not rows:
            reader.refuse("", 'write one line for each metric, such as price = {grade = "market", weight = 1, …}')
        metrics = find_metrics()
        for name, row in rows.items():
            key = join_key("", name)
            with reader.at(key):
                (metric,) = [name] if name in metrics else find_metrics([name])
                if metric in weights:
                    reader.refuse(key, f"there is already a line for {metric}")
                weights[metric] = weight = reader.convert(row, Weight, key)
                if weight.worst == weight.best:
                    reader.refuse(f"{key}.best", "it must differ from worst")
    return weights


def compute_grades(values: dict[str, Value], weights: dict[str, Weight], earlier: dict[str, Value]) -> list[Grade]:
    """Return the grades with their changes since ``earlier``.

    A grade none of whose metrics has a value is left out. If ``height`` is 0, there is nothing to grade.
    """
    if values.get("height") == 0:
        return []
    grades = []
    for name in dict.fromkeys(weight.grade for weight in weights.values()):
        own = {metric: weight for metric, weight in weights.items() if weight.grade == name}
        if any(not isinstance(values[metric], str) for metric in own):
            grades.append(_compute_grade(name, own, values=values, earlier=earlier))
    return grades


def get_letter(points: float) -> str:
    """Return the letter for a number of points from 0 to 100."""
    return "FDCBA"[min(4, int(points) // 20)]


def _compute_grade(name: str, weights: dict[str, Weight], values: dict[str, Value], earlier: dict[str, Value]) -> Grade:
    scores = {metric: score for metric, weight in weights.items() if (score := _score(weight, values[metric])) >= 0}
    total = sum(weights[metric].weight for metric in scores)
    parts = []
    for metric, score in scores.items():
        weight = weights[metric].weight
        before = _score(weights[metric], earlier.get(metric, ""))
        change = weight * (score - before) / total if before >= 0 else None
        parts.append(Part(metric, weight * score / total, 100 * weight / total, change))
    mean = sum(part.points for part in parts)
    caps = {
        metric: score / FATAL_BELOW for metric, score in scores.items() if weights[metric].fatal and score < FATAL_BELOW
    }
    if caps:
        weakest = min(caps, key=caps.__getitem__)
    else:
        losses = {part.name: part.most - part.points for part in parts if scores[part.name] < 100}
        weakest = max(losses, key=losses.__getitem__, default="")
    points = floor(mean * prod(caps.values()) + 0.5)
    unmeasured = [metric for metric in weights if metric not in scores]
    return Grade(name, get_letter(points), points, parts, weakest, is_capped=bool(caps), unmeasured=unmeasured)


def _score(weight: Weight, value: Value) -> float:
    """Return the score of a value from 0 to 100, or −1 if there is none."""
    if isinstance(value, str):
        return -1
    return min(100.0, max(0.0, 100 * (value - weight.worst) / (weight.best - weight.worst)))
