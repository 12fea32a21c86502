"""Labelled windows: what a node saw, with the fault that the simulator was given.

A label says which command was given, not whether it had an effect. A censor that found no block is still labelled as
censorship. The exception is a double spend, which counts only once its secret branch has been published.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from chain.adversary.double_spending import DoubleSpending
from chain.analytics.diagnosis.cases import RECIPES, build_case
from chain.analytics.diagnosis.features import FEATURES, measure_features
from chain.analytics.diagnosis.observation import MIN_SPAN, STEP, WINDOW, Observation, observe
from chain.scenario import build
from chain.simulation.world import World
from chain.units import NodeId, TimeUs


class LabelledWindow(NamedTuple):
    """An observation with its label."""

    protocol: str
    seed: int
    """The run. Windows of one run overlap, so keep them together when splitting the data."""
    nodes: int
    node: int
    at: float
    """The end of the window, in block intervals since the start."""
    fault: str
    fault_age: float
    """Block intervals since the fault began; 0 without one."""
    cause: str
    observation: Observation
    previous: Observation
    """The window before it, which has to confirm an alarm."""

    def to_row(self) -> list[str | float]:
        """Return the values of COLUMNS."""
        symptoms = [*measure_features(self.observation).values(), *measure_features(self.previous).values()]
        return [*self[:-2], *(round(float(symptom.value), 4) for symptom in symptoms)]


PREVIOUS_COLUMNS: Final = tuple(f"previous_{name}" for name in FEATURES)
COLUMNS: Final = (*LabelledWindow._fields[:-2], *FEATURES, *PREVIOUS_COLUMNS)


def iter_windows(protocol: str, seed: int) -> Iterator[LabelledWindow]:
    """Run the case of a seed, and yield up to eight windows: those of two nodes at four moments."""
    case = build_case(protocol, seed)
    run = build(case.scenario, seed)
    world = run.world
    for moment in case.moments:
        if moment < MIN_SPAN:
            continue
        run.run_until(TimeUs(round(moment * world.consensus.rules.interval_us)))
        fault = case.fault if moment > case.start else case.earlier_fault
        start = case.start if moment > case.start else 0
        if fault == "double-spend" and not _has_double_spent(world):
            continue
        for node in case.observers:
            yield LabelledWindow(
                protocol=protocol,
                seed=seed,
                nodes=world.node_count,
                node=node,
                at=round(moment, 2),
                fault=fault,
                fault_age=0 if fault == "none" else round(moment - start, 2),
                cause=RECIPES[fault].cause,
                observation=observe(world, node, world.now_us),
                previous=observe(world, node, TimeUs(world.now_us - STEP * world.consensus.rules.interval_us)),
            )


def _has_double_spent(world: World) -> bool:
    """Return whether the attacker has published its second payment within the window."""
    attacker = world.consensus.agents[NodeId(0)]
    if not isinstance(attacker, DoubleSpending):
        return False
    record = world.transactions.get(attacker.instead.id)
    start_us = world.now_us - WINDOW * world.consensus.rules.interval_us
    return record is not None and any(world.tree.records[index].published_us > start_us for index in record.blocks)
