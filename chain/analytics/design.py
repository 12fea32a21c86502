"""Tells what a network is by design from what has happened to it."""

from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from typing import Final

from chain.analytics.analysis import Value
from chain.analytics.grades import Grade, Weight, compute_grades, read_weights
from chain.analytics.metrics import METRICS
from chain.analytics.reader import BranchReader
from chain.analytics.view import BlockWindow, Missing
from chain.consensus.validators import Holdings
from chain.simulation.world import World

BY_DESIGN: Final = "by design"
QUIET: Final = "quiet"
HEALTH_GRADES: Final = ("service", "security")
STRUCTURAL: Final = ("power_nakamoto", "undo_nakamoto", "double_spend_rosenfeld")
"""The graded metrics that follow from the protocol and the distribution of power."""


class _EqualShares(BlockWindow):
    """A window in which all holders run, and have the same power."""

    def get_power(self, resource: str = "") -> Holdings:
        power = super().get_power(resource)
        share = sum(power.amounts) // max(1, sum(map(bool, power.amounts)))  # a file's quorum may be a fixed amount
        return replace(power, amounts=tuple(share if amount else 0 for amount in power.amounts))

    @cached_property
    def running_power(self) -> Holdings:
        return self.get_power()


class NetworkDesign:
    """A weakness is by design if the holders at genesis would have it even with equal shares."""

    def __init__(self, world: World) -> None:
        reader = BranchReader(world)
        reader.read(world.tree.records[0])
        window = _EqualShares(reader)
        self._designed = dict[str, float]()
        for name in STRUCTURAL:
            with suppress(Missing):
                self._designed[name] = METRICS[name](window)

    def _is_by_design(self, name: str, values: dict[str, Value]) -> bool:
        designed = self._designed.get(name)
        value = values.get(name, "")
        if designed is None or isinstance(value, str):
            return False
        weight = read_weights()[name]
        return value >= designed if weight.best > weight.worst else value <= designed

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
