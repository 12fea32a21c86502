"""Rules versions: a run keeps the rules and defaults it started with, wherever it is continued."""

from typing import Any

import pytest

from chain import consortium, scenario
from chain.consensus import registry
from chain.consensus.proof_of_work import ProofOfWorkParameters
from chain.errors import InvalidScenario
from chain.replay import Replay, record
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION, read_earlier_defaults
from chain.scenario import build, convert_scenario, get_consensus_parameters, get_public_scenario
from chain.simulation.anchoring import get_anchoring
from chain.simulation.commands import CutNode
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, TimeUs
from tests.helpers.verification import iter_verification

ONE_COIN: dict[str, Any] = {
    "name": "one coin",
    "network": {"nodes": 4},
    "consensus": {"protocol": "proof-of-stake"},
    "nodes": {"stake_coins": 1},
}
"""Under version 2 there are no validators here, so there is no block."""


def run(simulation: Simulation, minutes: int) -> Simulation:
    simulation.run_until(TimeUs(simulation.now_us + minutes * MINUTE))
    return simulation


@pytest.mark.parametrize(("version", "has_blocks"), [(2, False), (3, True), (RULES_VERSION, True)])
def test_a_run_keeps_its_rules_in_copies_saves_and_replays(version: int, has_blocks: bool) -> None:
    trunk = run(build(convert_scenario(ONE_COIN), 1, rules_version=version), 1)
    replay = Replay(record(trunk))
    while not replay.advance():
        pass
    restarted = Simulation(trunk.world.setup, trunk.scenario)
    for simulation in (trunk, trunk.copy(), replay.simulation, restarted):
        simulation.submit(CutNode(0))
        run(simulation, 2)
        assert simulation.rules_version == version
        assert (len(simulation.world.tree) > 1) is has_blocks
        document = record(simulation)
        assert document["rules_version"] == version
        list(iter_verification(document))  # raises if a digest differs


def test_the_public_chain_of_a_hybrid_network_follows_the_same_rules() -> None:
    table = {"name": "hybrid", "network": {"nodes": 4}, "access": {"kind": "hybrid"}}
    for version in range(OLDEST_RULES_VERSION, RULES_VERSION + 1):
        anchoring = get_anchoring(build(convert_scenario(table), 1, rules_version=version).world)
        assert anchoring is not None
        assert anchoring.public.rules_version == version


@pytest.mark.parametrize("version", [OLDEST_RULES_VERSION - 1, RULES_VERSION + 1])
def test_rejects_an_unsupported_rules_version(version: int) -> None:
    with pytest.raises(InvalidScenario, match=r"rules version: '.+' is not allowed; allowed: 2 to"):
        build(convert_scenario(ONE_COIN), rules_version=version)


# Defaults ------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("version", range(OLDEST_RULES_VERSION, RULES_VERSION))
def test_the_defaults_of_every_earlier_version_are_kept(version: int) -> None:
    defaults = read_earlier_defaults(version)
    assert set(defaults) == {"consensus", "scenario", "public"}
    for protocol, table in defaults["consensus"].items():
        described = convert_scenario({"name": "plain", "consensus": {"protocol": protocol}}, version)
        assert get_consensus_parameters(described, version) == get_consensus_parameters(
            convert_scenario({"name": "full", "consensus": table}), version
        )


class Hasty(ProofOfWorkParameters, frozen=True, forbid_unknown_fields=True):
    """Proof of work in a later release, with another default."""

    confirmations: int = 2


def test_a_changed_default_applies_only_to_new_runs(monkeypatch: pytest.MonkeyPatch) -> None:
    plain = convert_scenario({"name": "plain"})
    hybrid = convert_scenario({"name": "h", "access": {"kind": "hybrid"}})
    entry = registry.PROTOCOLS["proof-of-work"]
    monkeypatch.setitem(registry.PROTOCOLS, "proof-of-work", entry._replace(parameters=Hasty))
    monkeypatch.setitem(consortium.PUBLIC_TABLE, "network", {"nodes": 3})
    versions = (RULES_VERSION - 1, RULES_VERSION)
    assert [get_consensus_parameters(plain, version).confirmations for version in versions] == [6, 2]
    assert [get_public_scenario(hybrid, version).network.nodes for version in versions] == [8, 3]


def test_a_new_key_has_a_neutral_value_in_older_runs(monkeypatch: pytest.MonkeyPatch) -> None:
    earlier = {2: {"scenario": {"network": {"degree": 5}}}, 3: {}}  # as if `degree` had not existed under version 2
    monkeypatch.setattr(scenario, "read_earlier_defaults", earlier.__getitem__)
    assert [convert_scenario({"name": "plain"}, version).network.degree for version in (2, 3)] == [5, 3]
    assert convert_scenario({"name": "plain", "network": {"degree": 4}}, 2).network.degree == 4
