"""A run with a pool of coins and dollars."""

from pathlib import Path

import pytest

from chain.analytics.analysis import Analysis
from chain.scenario import build, load_scenario
from chain.units import MINUTE, TimeUs

SCENARIOS = Path(__file__).parents[3] / "chain" / "scenarios"


@pytest.fixture(scope="session")
def exchange() -> Analysis:
    """Twenty minutes of the exchange."""
    simulation = build(
        load_scenario((SCENARIOS / "exchange-pool.toml").read_text(encoding="utf-8"), "exchange-pool"), 3
    )
    simulation.run_until(TimeUs(20 * MINUTE))
    return Analysis(simulation)
