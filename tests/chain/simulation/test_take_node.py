"""People who run nodes, under their own names, and receive the rewards."""

import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.errors import CommandRefused
from chain.scenario import apply_settings, build
from chain.simulation.commands import MineBlock, TakeNode, TurnByzantine
from chain.simulation.simulation import Simulation
from chain.units import SECOND, Address, TimeUs

ANA = Address(b"a" * 20)


def start(protocol: str = "proof-of-work") -> Simulation:
    simulation = build(apply_settings(read_shipped_scenario("classroom"), [f"consensus.protocol={protocol}"]), 9)
    simulation.run_until(TimeUs(10 * SECOND))
    simulation.submit(TakeNode(3, "Ana", ANA))
    return simulation


def test_a_miner_pays_its_owner_only_after_the_takeover_and_in_this_run() -> None:
    simulation = start()
    branch = simulation.copy()
    simulation.submit(MineBlock(3, template=()))
    assert simulation.world.tree.records[-1].block.header.proposer == ANA
    assert branch.world.tables.owners[3].name == "Ana"
    branch.submit(TakeNode(4, "Ben", ANA))
    assert 4 not in simulation.world.tables.owners


def test_only_a_block_with_a_template_is_the_owners_even_if_it_was_secret() -> None:
    simulation = start()
    world = simulation.world
    simulation.submit(TurnByzantine(3, "selfish"))
    for template in None, (), None:
        simulation.submit(MineBlock(3, template))
        simulation.run_until(TimeUs(world.now_us + 1000))
    simulation.run_until(TimeUs(600 * SECOND))
    is_owners = [world.tables.is_by_owner(block) for block in world.tree.records if block.origin == 3]
    assert is_owners[:3] == [False, True, False]
    assert sum(is_owners) == 1


def test_a_validator_keeps_its_own_key() -> None:
    simulation = start("proof-of-stake")
    assert simulation.world.tables.proposers == simulation.world.setup.proposers


@pytest.mark.parametrize(
    ("node", "name"), [(3, "Ben"), (4, "ANA"), (4, ""), (4, "x" * 25), (4, "\u202eneB"), (4, "a\nb"), (99, "Ben")]
)
def test_owner_names_are_unique_and_visible(node: int, name: str) -> None:
    simulation = start()
    with pytest.raises(CommandRefused):
        simulation.submit(TakeNode(node, name, Address(b"b" * 20)))
    assert len(simulation.log) == 1
