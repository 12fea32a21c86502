"""Runs of earlier rules versions deploy the contracts that they were recorded with, and no other run does."""

import json
from importlib.resources import files

import pytest

from app.run.actions.language import build_contract_action
from app.run.address_holders import Holders
from app.run.contracts.contracts import ContractLibrary, list_deployed
from app.run.saves.starting import read_shipped_scenario
from chain.contracts.library import iter_names, load_artifact
from chain.rules_version import OLDEST_RULES_VERSION, RULES_VERSION
from chain.scenario import build
from chain.units import MINUTE

REWRITTEN = ("lending", "pool", "router", "stable_coin")
FOLDER = files("chain.contracts.library") / "rules_6"


def test_only_the_rewritten_contracts_differ_between_versions_6_and_7():
    changed = [name for name in iter_names() if load_artifact(name, 6).runtime != load_artifact(name, 7).runtime]
    assert changed == [*REWRITTEN]


@pytest.mark.parametrize("name", REWRITTEN)
def test_of_an_earlier_contract_only_abi_and_bytecode_are_kept(name):
    assert set(json.loads((FOLDER / f"{name}.json").read_bytes())) == {
        "contractName",
        "abi",
        "bytecode",
        "deployedBytecode",
    }
    assert load_artifact(name, OLDEST_RULES_VERSION) is load_artifact(name, 6)


@pytest.mark.parametrize("name", REWRITTEN)
def test_a_contract_has_the_same_abi_in_all_versions(name):
    """Callers look up the ABI without a version."""

    def list_entries(version):
        return sorted(json.dumps(entry, sort_keys=True) for entry in load_artifact(name, version).abi_json)

    assert list_entries(6) == list_entries(RULES_VERSION)


@pytest.mark.parametrize("version", [6, RULES_VERSION])
def test_people_and_actions_deploy_the_contracts_of_their_run(version):
    simulation = build(read_shipped_scenario("exchange-pool"), 1, rules_version=version)
    simulation.run_until(2 * MINUTE)
    world = simulation.world
    deployed = list_deployed(world, simulation.now_us, ContractLibrary(), Holders(world))
    found = {contract.artifact.name: contract.artifact for contract in deployed}
    assert (found["pool"], found["router"]) == (load_artifact("pool", version), load_artifact("router", version))
    action = build_contract_action(world, deployed[0].address, "deploy router")
    assert action.code == load_artifact("router", version).bytecode
