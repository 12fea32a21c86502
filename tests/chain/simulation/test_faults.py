"""Faults: each has its effect, ends after its duration or when healed, and replays to the same digest."""

from collections.abc import Callable

import pytest

from chain.errors import CommandRefused
from chain.network.placement import find_nodes
from chain.replay import Replay, record
from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.facts import find_strays
from chain.simulation.faults import find_faults
from chain.simulation.reorgs import find_reorgs
from chain.simulation.simulation import Simulation
from chain.units import SECOND, NodeId, TimeUs

Start = Callable[..., Simulation]


def run(simulation: Simulation, seconds: int) -> None:
    simulation.run_until(TimeUs(simulation.now_us + seconds * SECOND))


def count_heads(simulation: Simulation) -> int:
    world = simulation.world
    return len({world.view(node).get_head().hash for node in range(world.node_count)})


def verify(simulation: Simulation) -> None:
    """Execute the run again from its document, which compares every digest."""
    replay = Replay(record(simulation))
    while not replay.is_finished:
        replay.advance()
    assert replay.simulation.compute_digest() == simulation.compute_digest()


@pytest.fixture
def simulation(start: Start) -> Simulation:
    simulation = start("classroom", 5, "network.nodes=12", "consensus.interval=5s", "traffic.rate_per_s=1")
    run(simulation, 30)
    return simulation


def test_europe_is_cut_off_for_a_minute(simulation: Simulation) -> None:
    world = simulation.world
    europe = find_nodes(world.network.places, "europe")
    assert europe == tuple(node for node, location in enumerate(world.network.places) if location.region == "EU")
    simulation.submit(c.Partition(where="Europe", duration="1m"))
    (fault,) = find_faults(world, simulation.now_us)
    assert fault.nodes == europe
    groups = world.network.get_groups()
    assert {groups[node] for node in europe}.isdisjoint(groups[node] for node in range(12) if node not in europe)
    run(simulation, 59)
    strays = find_strays(world, simulation.now_us)
    assert strays in {europe, tuple(node for node in range(12) if node not in europe)}
    run(simulation, 1)
    assert find_faults(world, simulation.now_us) == []
    assert [fault.until_us - fault.since_us for fault in world.faults] == [60 * SECOND]
    assert world.network.links.is_all_open


@pytest.mark.parametrize(
    "fault",
    [kind(where="half") for kind in (c.Partition, c.Stop, c.Crash, c.Lag, c.Loss, c.ClockSkew, c.Churn)]
    + [c.Partition(where="bridge"), c.Partition(where="europe-asia"), c.Eclipse(where="n03"), c.Traffic(per_s=20)],
    ids=repr,
)
def test_a_fault_heals_on_its_own_and_the_run_replays(simulation: Simulation, fault: c.AnyFault) -> None:
    links = simulation.world.network.links
    people = simulation.world.actors[0]
    simulation.submit(c.CutNode(0))
    before = simulation.world.network.links
    rate = people.per_1000_s  # type: ignore[attr-defined]
    simulation.submit(fault)
    run(simulation, 15)
    simulation.submit(c.Heal(1))
    now = simulation.world.network.links
    assert ((now.open_since < 2**62) == (before.open_since < 2**62)).all()
    assert (now.extra_us == links.extra_us).all()
    assert not now.loss_percent.any()
    assert people.per_1000_s == rate  # type: ignore[attr-defined]
    assert [now.is_online_now(node) for node in range(12)] == [True] * 12
    simulation.submit(c.ReconnectNode(0))
    run(simulation, 30)
    assert count_heads(simulation) <= 2
    verify(simulation)


def test_faults_overlap(simulation: Simulation) -> None:
    links = lambda: simulation.world.network.links  # noqa: E731  # of now
    simulation.submit(c.StopNode(0))
    simulation.submit(c.Stop(where="n00 n01 n02"))
    simulation.submit(c.Stop(where="n02 n03", duration="20s"))
    simulation.submit(c.Heal(1))
    assert [links().is_online_now(node) for node in range(4)] == [False, True, False, False]
    run(simulation, 21)
    assert [links().is_online_now(node) for node in range(4)] == [False, True, True, True]


def test_a_crash_loses_pending_transactions_but_a_stop_does_not(start: Start) -> None:
    simulation = start("classroom", 5, "network.nodes=4", "consensus.interval=1h", "traffic.rate_per_s=1")
    run(simulation, 30)
    pending = simulation.world.view(1).compute_mempool().pending
    assert len(pending) > 10
    simulation.submit(c.Crash(where="n01", duration="1s"))
    simulation.submit(c.Stop(where="n02", duration="1s"))
    run(simulation, 2)
    assert len(simulation.world.view(1).compute_mempool().pending) < 5
    assert len(simulation.world.view(2).compute_mempool().pending) >= len(pending)
    before = simulation.world.view(1, TimeUs(30 * SECOND - 1)).compute_mempool()
    assert before.pending == pending  # the past stays the same


def test_lost_messages_arrive_seconds_later(simulation: Simulation) -> None:
    def compute_mean_us() -> float:
        blocks = simulation.world.tree.records[-8:]
        return float(sum((block.arrival_us - block.published_us).max() for block in blocks) / 8)

    before = compute_mean_us()
    simulation.submit(c.Loss(where="all", percent=60))
    run(simulation, 90)
    assert compute_mean_us() > before + SECOND


def test_clock_skew_makes_a_validator_miss_slots(start: Start) -> None:
    simulation = start("classroom-pos", 5, "network.nodes=6", "consensus.interval=2s", "consensus.slots_per_epoch=4")
    simulation.submit(c.ClockSkew(where="n02", by="-7s"))
    run(simulation, 120)
    made = [record.origin for record in simulation.world.tree.iter_branch(simulation.world.get_canonical())]
    counts = [made.count(NodeId(node)) for node in range(6)]
    assert counts[2] < min(counts[:2] + counts[3:])


def test_an_eclipsed_node_falls_behind_with_one_neighbour(simulation: Simulation) -> None:
    simulation.submit(c.Eclipse(where="n03"))
    groups = simulation.world.network.get_groups().tolist()
    assert groups.count(groups[3]) == 2
    run(simulation, 60)
    assert 3 in find_strays(simulation.world, simulation.now_us) or count_heads(simulation) == 2


def test_churn_takes_nodes_offline_until_it_ends(simulation: Simulation) -> None:
    simulation.submit(c.Churn(where="all", every="1s", duration="2m"))
    run(simulation, 100)
    links = simulation.world.network.links
    assert 1 <= 12 - len(links.get_online_now()) <= 9
    run(simulation, 21)
    assert len(simulation.world.network.links.get_online_now()) == 12


@pytest.mark.parametrize("where", ["atlantis", "n12", "n03-", "europe-atlantis"])
def test_rejects_an_unknown_location_and_lists_the_valid_ones(simulation: Simulation, where: str) -> None:
    with pytest.raises(CommandRefused, match=r"north-america, europe.*half, minority or all"):
        simulation.submit(c.Partition(where=where))


def test_accepts_a_negative_skew_but_not_a_negative_duration(simulation: Simulation) -> None:
    simulation.submit(c.ClockSkew(by="-2s", duration="3s"))
    with pytest.raises(CommandRefused, match="-3s"):
        simulation.submit(c.ClockSkew(by="2s", duration="-3s"))


# Rules that change -----------------------------------------------------------------------------------------------


@pytest.mark.parametrize(("percent", "where"), [(200, "half"), (20, "minority")])
def test_a_node_that_rejects_a_block_also_lacks_its_descendants(start: Start, percent: int, where: str) -> None:
    more = ("network.nodes=6", "consensus.interval=5s", "ledger.gas_limit=210_000", "traffic.rate_per_s=4")
    simulation = start("classroom", 5, *more)
    run(simulation, 20)
    simulation.submit(c.BlockSize(where=where, percent=percent))
    run(simulation, 100)
    world = simulation.world
    changed = set(find_nodes(world.network.places, where))
    refused = [record for record in world.tree.records if world.tables.find_refusing(record.block)]
    assert refused
    for block in refused:
        strict = set(world.tables.find_refusing(block.block))
        assert strict == (changed if percent < 100 else set(range(6)) - changed)
        assert all(block.known_us[list(strict)] > simulation.now_us)
        below = [record for record in world.tree.records if world.tree.get_ancestor(record, block.height) is block]
        assert all((record.known_us[list(strict)] > simulation.now_us).all() for record in below)
    heads = [world.view(node).get_head() for node in range(6)]
    assert len({head.hash for head in heads}) > 1
    assert max(record.block.header.gas_used for record in world.tree.records) > 210_000 * (percent > 100)
    verify(simulation)


def test_a_majority_soft_fork_does_not_split_the_chain(start: Start) -> None:
    more = ("network.nodes=9", "consensus.interval=5s", "ledger.gas_limit=210_000", "traffic.rate_per_s=4")
    simulation = start("classroom", 5, *more)
    simulation.submit(c.BlockSize(where="n00 n01 n02 n03 n04 n05 n06", percent=50))
    run(simulation, 400)
    world = simulation.world
    best = simulation.world.get_canonical()
    settled = world.tree.get_ancestor(best, best.height - 3)
    assert max(record.block.header.gas_used for record in world.tree.iter_branch(settled)) <= 105_000
    assert any(
        record.block.header.gas_used > 105_000 for record in world.tree.records
    )  # mined by the other two, in vain
    assert {reorg.depth for reorg in find_reorgs(world)} <= {1, 2, 3}


@pytest.mark.parametrize("scenario", ["classroom", "classroom-pos", "class", "two-continents"])
def test_a_partition_creates_the_components_that_its_location_names(start: Start, scenario: str) -> None:
    for seed in range(5):
        world = (simulation := start(scenario, seed)).world
        for command, count in (
            (c.Partition(where="half"), 2),
            (c.Partition(where="europe"), 2),
            (c.Partition(where="n03 n05"), 2),
            (c.Partition(((0, 5), (1, 4, 7), (2,))), 4),
            (c.Partition(where="bridge"), 1),
        ):
            simulation.submit(command)
            groups = world.network.get_groups().tolist()
            assert len(set(groups)) == count, (seed, command)
            for group in command.groups or ((find_faults(world, 0)[-1].nodes,) if count == 2 else ()):
                assert len({groups[node] for node in group}) == 1
            simulation.submit(c.Heal())
            assert world.network.links.is_all_open
        simulation.submit(c.Partition(where="bridge"))
        fault = find_faults(world, 0)[-1]
        middle = fault.sides.tolist().index(2)
        simulation.submit(c.CutNode(middle))
        groups = dict(enumerate(world.network.get_groups().tolist()))
        del groups[middle]
        west = {group for node, group in groups.items() if node in fault.nodes}
        east = {group for node, group in groups.items() if node not in fault.nodes}
        assert (len(west), len(east), len(west | east)) == (1, 1, 2), (
            seed,
            "each half stays connected without the bridge",
        )


def test_online_nodes_stay_connected(start: Start) -> None:
    for seed in range(10):
        simulation = start("classroom", seed)
        simulation.submit(c.Stop(where="half"))
        online = simulation.world.network.links.get_online_now()
        assert len(set(simulation.world.network.get_groups()[online].tolist())) == 1


@pytest.mark.parametrize(("rules_version", "digest"), [(4, "084d077730125766"), (5, "8b2c465a3e3e6b79")])
def test_a_recorded_refusal_keeps_the_digest_of_its_rules_version(rules_version: int, digest: str) -> None:
    table = {"name": "refused", "title": "Refused", "event": [{"at": "1s", "command": "stop", "where": "n00-n01"}]}
    simulation = build(convert_scenario(table, rules_version), rules_version=rules_version)
    run(simulation, 2)
    (refusal,) = (record for record in simulation.history.records if record.kind == "refused-command")
    assert refusal.describe().startswith("command/stop: There is no place called 'n00-n01'")
    assert simulation.compute_digest().startswith(digest)
