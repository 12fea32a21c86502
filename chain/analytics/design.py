"""Tells what a network is by design from what has happened to it."""

from dataclasses import replace
from typing import Final

from chain.analytics.analysis import Value, compute_metric
from chain.analytics.grades import Grade, Weight, compute_grades, read_weights
from chain.analytics.reader import BranchReader
from chain.simulation.world import World

BY_DESIGN: Final = "by design"
QUIET: Final = "quiet"
HEALTH_GRADES: Final = ("service", "security")
STRUCTURAL: Final = ("power_nakamoto", "undo_nakamoto", "double_spend_rosenfeld")
"""The graded metrics that follow from the protocol and the distribution of power."""


class NetworkDesign:
    """The structural metrics at genesis. As long as one is no worse than then, it is so by design."""

    def __init__(self, world: World) -> None:
        reader = BranchReader(world)
        reader.read(world.tree.records[0])
        self._initial = {name: compute_metric(reader, name, "now") for name in STRUCTURAL}

    def _is_by_design(self, name: str, values: dict[str, Value]) -> bool:
        initial = self._initial.get(name, "")
        value = values.get(name, "")
        if isinstance(initial, str) or isinstance(value, str):
            return False
        weight = read_weights()[name]
        return value >= initial if weight.best > weight.worst else value <= initial

    def list_troubles(self, values: dict[str, Value], weights: dict[str, Weight]) -> list[Grade]:
        """Return the grades of security and service that are below A even without what is so by design."""
        ideal = {name: weight.best for name, weight in weights.items() if self._is_by_design(name, values)}
        grades = compute_grades({**values, **ideal}, weights, {})
        return [grade for grade in grades if grade.name in HEALTH_GRADES and grade.letter != "A"]

    def annotate(self, grade: Grade, values: dict[str, Value], troubles: list[Grade]) -> Grade:
        """Return a grade with its note, if it is low without anything being wrong."""
        troubled = {trouble.name for trouble in troubles}
        if grade.name == "use" and grade.letter in "CDF" and "service" not in troubled:
            return replace(grade, note=QUIET)
        if grade.letter != "A" and grade.name not in troubled and self._is_by_design(grade.weakest, values):
            return replace(grade, note=BY_DESIGN)
        return grade
