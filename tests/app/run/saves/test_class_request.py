"""Which stored class a command line continues."""

import pytest

from app.run.saves.saved_classes import ClassRequest
from app.run.saves.starting import read_shipped_scenario
from chain.replay import record
from chain.rules_version import RULES_VERSION
from chain.scenario import apply_settings, build


@pytest.mark.parametrize("version", [8, RULES_VERSION])
def test_an_edited_scenario_is_another_class_also_after_an_upgrade(version):
    scenario = read_shipped_scenario("classroom")
    document = record(build(scenario, 1, rules_version=version))
    assert ClassRequest(apply_settings(scenario, ["network.nodes=60"])).count_nodes(document) == 60
    assert ClassRequest(apply_settings(scenario, ["consensus.interval=3s"])).count_nodes(document) is None
