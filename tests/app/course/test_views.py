"""Lessons on the shipped contracts: acting in a scenario's roles, and reading view functions."""

import re
from pathlib import Path

import pytest

from app.course.catalogue import read_lesson
from app.course.conditions import evaluate
from app.course.probe import Probe
from app.course.runs import perform
from app.course.solving import solve
from app.run.actions.accounts import read_lesson_account
from app.run.actions.language import find_address
from app.run.actions.roles import list_planned_contracts, list_roles
from app.run.saves.starting import read_shipped_scenario
from chain.errors import InvalidInput
from chain.scenario import apply_settings, build
from chain.units import SECOND

ROOT = Path(__file__).parents[3]
WITH_ROLES = [
    path.stem for path in sorted(ROOT.glob("chain/scenarios/*.toml")) if "[[application]]" in path.read_text()
]


def start(name):
    settings = [f'application=[{{ name = "{name}", people = 12, rate_per_s = 0 }}]', "network.nodes=4"]
    return build(apply_settings(read_shipped_scenario(name.replace("_", "-")), settings), 1)


def measure(run, text, since_us=0):
    return evaluate(text, Probe(run.world, since_us, run.now_us))


@pytest.fixture(scope="module")
def grain():
    run = start("supply_chain")
    actions = ["90s as farm_2 call supply_chain make 'old rye' 50", "110s as farm_2 call supply_chain split 0 [20,30]"]
    perform(run, actions, 130 * SECOND)
    return run


@pytest.mark.parametrize("scenario", WITH_ROLES)
def test_every_role_and_contract_of_a_scenario_has_a_name(scenario):
    world = build(read_shipped_scenario(scenario), 1).world
    roles = list_roles(world)
    (application,) = {role.application for role in roles.values()}
    assert [read_lesson_account(world, name).address for name in roles] == [s.address for s in application.signers]
    assert [find_address(world, name) for name in roles] == [signer.address for signer in application.signers]
    assert [find_address(world, name) for name in list_planned_contracts(world)] == [*application.addresses.values()]


@pytest.mark.parametrize(
    ("text", "answer"),
    [
        ("read('supply_chain', 'batch_count')", 3),
        ("read('supply_chain', 'is_licensed', 'farm_1') - read('supply_chain', 'is_licensed', 'mill_1')", 1),
        ("read('supply_chain', 'batches.product', 0)", "old rye"),
        ("read('supply_chain', 'batches.quantity', 4 / 2)", 30),
        ("read('supply_chain', 'batches.holder', 1) == address('farm_2')", True),
        ("read('supply_chain', 'is_licensed', read('supply_chain', 'batches.maker', 0))", 1),
        ("name_of(read('supply_chain', 'batches.maker', 0))", "farm 2"),
        ("name_of(read('supply_chain', 'batches.receiver', 0))", "nobody"),
        ("read('supply_chain', 'get_lineage.length', 2)", 2),
        ("read('supply_chain', 'get_lineage.1', 2)", 0),
        ("read('supply_chain', 'get_lineage.2', 2)", -1),
        ("read('deed', 'totalSupply')", -1),
        ("at_start(read('supply_chain', 'batch_count'))", -1),
    ],
)
def test_reads_a_view_function(grain, text, answer):
    assert measure(grain, text) == answer


def test_reads_the_past(grain):
    assert measure(grain, "before(read('supply_chain', 'batch_count'))", 109 * SECOND) == 1


@pytest.mark.parametrize(
    ("text", "allowed"),
    [
        ("read('grain', 'batch_count')", r"a contract in this run \(supply_chain, supply_chain_1\)"),
        ("read('supply_chain', 'make', 'rye', 1)", "authority, batch_count, batches"),
        ("read('supply_chain', 'is_recalled')", "allowed: batch"),
        ("read('supply_chain', 'is_licensed', 'farmer')", "authority, farm_1, farm_2"),
        ("read('supply_chain', 'batches', 0)", "batches.product, batches.maker"),
        ("read('supply_chain', 'get_parents', 0)", "get_parents.length"),
        ("read('supply_chain', 'batch_count.0')", "a single value"),
        ("name_of('Ana')", "read or address"),
    ],
)
def test_an_error_lists_what_is_allowed(grain, text, allowed):
    with pytest.raises(InvalidInput, match=allowed):
        measure(grain, text)


def test_a_role_acts_only_once_it_has_set_up_the_scenario():
    run = start("shared_house")
    with pytest.raises(InvalidInput, match="still setting up"):
        perform(run, ["0s pay 1 to you from builder"], SECOND)
    with pytest.raises(InvalidInput, match="registry, builder, tenant"):
        perform(run, ["0s as mayor call deed mint you Hut"], SECOND)
    actions = ["90s as registry call deed mint tenant Hut", "110s as tenant call deed safeTransferFrom tenant you 2"]
    perform(run, actions, 130 * SECOND)
    assert measure(run, "name_of(read('deed', 'ownerOf', 2))") == "you"
    assert measure(run, "read('deed', 'ownerOf', 3)") == -1


def test_the_guides_example_can_be_solved(tmp_path):
    guide = (ROOT / "docs/lessons.md").read_text(encoding="utf-8")
    example = re.search(r"## Contracts.*?```toml\n(.*?)```", guide, re.DOTALL)[1]
    path = tmp_path / "mine.toml"
    path.write_text(f'title = "Shares"\nidea = "Shares."\nrules = 6\n{example}', encoding="utf-8")
    assert solve(read_lesson(path), 1).progress.is_done
