"""The text of a refused command enters the digest, so rewording a message must not change it."""

from typing import Any

import pytest
from msgspec.structs import replace

from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs

REFUSED = {
    "place": c.Stop(where="middle"),
    "duration": c.Stop(where="n01", duration="10"),
    "type": c.Stop(where="n" * 100_000),
    "contract": c.PublishContract(0, b"{}"),
    "empty contract": c.PublishContract(0, b'{"abi": [], "bytecode": "0x"}'),
}
DIGESTS = {
    "place": "5f58d6a2f3265bed",
    "duration": "de15bb63c076e640",
    "type": "98bba1a295daeead",
    "contract": "6b32e5d45cef2e7d",
    "empty contract": "f402f5b5b6a86303",
}
"""As chainroom 0.9.0 computes them."""


def run_with(command: Any) -> Simulation:
    scenario = convert_scenario({"name": "refused", "event": [{"at": "1s", "command": "heal"}]}, 8)
    simulation = build(replace(scenario, event=(replace(scenario.event[0], command=command),)), rules_version=8)
    simulation.run_until(TimeUs(2 * SECOND))
    return simulation


@pytest.mark.parametrize("name", REFUSED)
def test_a_refused_command_keeps_its_digest(name: str) -> None:
    simulation = run_with(REFUSED[name])
    assert any(record.kind == "refused-command" for record in simulation.history.records)
    assert simulation.compute_digest()[:16] == DIGESTS[name]
