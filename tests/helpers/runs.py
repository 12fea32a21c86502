"""Runs that many tests start from. Each is computed once, and every test gets a copy."""

from functools import cache

from app.run.saves.starting import read_shipped_scenario
from chain.scenario import build
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs


def begin(scenario: str, seed: int, seconds: int) -> Simulation:
    """Return a shipped scenario after a number of seconds."""
    return _compute(scenario, seed, seconds).copy()


@cache
def _compute(scenario: str, seed: int, seconds: int) -> Simulation:
    simulation = build(read_shipped_scenario(scenario), seed)
    simulation.run_until(TimeUs(seconds * SECOND))
    return simulation
