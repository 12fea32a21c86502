"""Finality by depth can revert in a partition. The screen says so, both during the conflict and afterwards."""

import pytest

from app.run.protocols.events import get_log
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.timeline.captions import build_caption
from app.views.network.consensus import build_board
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.facts import find_undone
from chain.simulation.reorgs import find_reorgs
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs


def start(protocol: str, *more: str) -> Simulation:
    settings = [
        f"consensus.protocol={protocol}",
        "network.topology=complete",
        "network.nodes=8",
        "traffic.rate_per_s=0",
    ]
    return build(apply_settings(read_shipped_scenario("classroom"), [*settings, *more]), 4)


def run(simulation: Simulation, seconds: int) -> None:
    simulation.run_until(TimeUs(simulation.now_us + seconds * SECOND))


def get_items(simulation: Simulation, node: int | None = None) -> dict[str, str]:
    """The numbers on the Consensus page."""
    board = build_board(simulation.world, simulation.now_us, node)
    return {field.label: field.value for field in board.fields}


@pytest.mark.parametrize("protocol", ["proof-of-work", "ghost", "proof-of-authority"])
def test_conflicting_finalized_blocks_are_reverted_on_one_side(protocol: str) -> None:
    simulation = start(protocol, "consensus.confirmations=3")
    world = simulation.world
    run(simulation, 60)
    simulation.submit(c.Partition(((0, 1, 2, 3),)))
    run(simulation, 240)
    finals = [world.view(node).get_finalized() for node in (0, 7)]
    fork = world.tree.get_fork_point(*finals)
    assert fork not in finals
    items = get_items(simulation)
    assert "undone" not in items
    verbs = ("is", "are")
    name = items["conflict"].rpartition(" ")[2]
    loser = next(final for final in finals if world.view(int(name[1:])).get_finalized() is final)
    blocks = f"#{fork.height + 1}" + (f"–#{loser.height}" if loser.height > fork.height + 1 else "")
    assert items["conflict"] == f"{blocks} {verbs[loser.height > fork.height + 1]} final for {name}"
    assert [
        event for event in get_log(world).events if event.text.endswith("not for others") and event.tone == "attack"
    ]
    assert {"conflict", "undone"}.isdisjoint(get_items(simulation, 0))  # no node on either side can know

    simulation.submit(c.Heal())
    run(simulation, 60)
    assert len({world.view(node).get_head().hash for node in range(8)}) == 1
    assert get_items(simulation)["undone"].partition(" ")[0] == blocks
    assert get_items(simulation, int(name[1:]))["undone"].endswith(f"final for {name}")
    others = [node for node in range(8) if world.tree.get_ancestor(finals[node // 4], loser.height) is not loser]
    assert {"conflict", "undone"}.isdisjoint(get_items(simulation, others[0]))
    undone = [event for event in get_log(world).events if event.text.endswith("undone")]
    assert [event.text for event in undone] == [f"{get_items(simulation)['undone']}, then undone"]
    assert undone[0].time_us in [reorg.time_us for reorg in find_reorgs(simulation.world)], "when the node leaves them"
    session = Session(simulation, is_playing=False)
    session.seek(undone[0].noticed_us)
    assert "undone" in build_caption(session)
    session.seek(TimeUs(undone[0].time_us - 1))
    assert "final" not in build_caption(session)


@pytest.mark.parametrize(
    ("protocol", "more"),
    [
        ("proof-of-work", ["consensus.interval=2s"]),  # many stale blocks, none of them deep
        ("ghost", ["consensus.interval=2s"]),
        ("proof-of-authority", []),
        ("proof-of-authority", ["consensus.variant=aura"]),
        ("delegated-proof-of-stake", ["consensus.irreversible=bitshares"]),
        ("tendermint", []),
        ("snowman", ["consensus.window=100ms"]),
    ],
)
def test_nothing_is_reported_when_no_final_block_is_reverted(protocol: str, more: list[str]) -> None:
    simulation = start(protocol, *more)
    run(simulation, 200)
    simulation.submit(c.Partition(((0, 1, 2),)))
    run(simulation, 20)  # too short for three nodes to make a block final
    simulation.submit(c.Heal())
    run(simulation, 100)
    assert {"conflict", "undone"}.isdisjoint(get_items(simulation))
    assert not [event for event in get_log(simulation.world).events if "final for" in event.text]


def test_with_one_confirmation_every_stale_block_was_final_for_its_producer() -> None:
    simulation = start("proof-of-work", "consensus.interval=2s", "consensus.confirmations=1")
    run(simulation, 100)
    tree = simulation.world.tree
    head = simulation.world.get_canonical()
    undone = find_undone(simulation.world, simulation.now_us, head)
    assert undone is not None
    assert tree.get_ancestor(head, undone.final.height) is not undone.final
    assert find_undone(simulation.world, TimeUs(0), tree.records[0]) is None


def test_a_partition_outlasting_the_leak_finalizes_two_chains_without_slashing() -> None:
    """Casper FFG, section 4.2: seven of twelve validators are away, and then return."""
    settings = ["network.topology=complete", "traffic.rate_per_s=0", "consensus.interval=2s"]
    settings += ["consensus.slots_per_epoch=4", "consensus.inactivity_quotient=64"]
    simulation = build(apply_settings(read_shipped_scenario("classroom-pos"), settings), 4)
    run(simulation, 60)
    simulation.submit(c.Partition((tuple(range(5)),)))
    run(simulation, 240)
    world = simulation.world
    finals = [world.view(node).get_finalized() for node in (0, 11)]
    assert world.tree.get_fork_point(*finals) not in finals
    assert "final for" in get_items(simulation)["conflict"]
    assert not any(validator.is_slashed for validator in world.get_canonical().state.registry.validators)
    simulation.submit(c.Heal())
    run(simulation, 60)
    assert len({world.view(node).get_finalized().hash for node in range(12)}) == 1
    assert "final for" in get_items(simulation)["undone"]
    assert [event.text for event in get_log(world).events if event.text.endswith(("not for others", "undone"))][1:]
