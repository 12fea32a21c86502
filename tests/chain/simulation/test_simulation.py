"""A run is a function of scenario, seed and inputs, however it is sliced, copied or replayed."""

import subprocess
import sys
from collections.abc import Callable

import pytest

from chain.errors import CommandRefused
from chain.simulation import commands as c
from chain.simulation.report import compute_report
from chain.simulation.simulation import Simulation
from chain.units import COIN, MINUTE, SECOND, TimeUs

Start = Callable[..., Simulation]

SCRIPT = """
from importlib.resources import files
from chain.scenario import build, load_scenario
for name in ("classroom", "two-continents"):
    text = (files("chain") / f"scenarios/{name}.toml").read_text(encoding="utf-8")
    simulation = build(load_scenario(text, name), 7)
    simulation.run_until("1m")
    print(simulation.compute_digest())
"""


def test_the_digest_does_not_depend_on_the_hash_seed() -> None:
    """In separate processes, because Python reads the seed when it starts."""
    digests = {
        subprocess.check_output([sys.executable, "-c", SCRIPT], env={"PYTHONHASHSEED": hash_seed})
        for hash_seed in ("0", "4242")
    }
    assert len(digests) == 1


@pytest.mark.parametrize("name", ["classroom", "classroom-private"])
def test_the_result_does_not_depend_on_the_step_size(start: Start, name: str) -> None:
    whole = start(name)
    sliced = start(name)
    whole.run_until(TimeUs(3 * MINUTE))
    for index in range(1, 181):
        steps = sliced.world.kernel.steps
        most = 1 + index % 3
        while not sliced.run_until(TimeUs(index * SECOND), max_events=most):
            steps += most
            assert sliced.world.kernel.steps == steps
    assert sliced.compute_digest() == whole.compute_digest()


@pytest.mark.parametrize("name", ["classroom", "classroom-pos", "classroom-hybrid", "classroom-private"])
def test_a_checkpoint_can_be_restored_after_the_run_has_continued(start: Start, name: str) -> None:
    simulation = start(name)
    simulation.run_until(TimeUs(70 * SECOND))
    simulation.submit(c.CutNode(3))
    simulation.run_until(TimeUs(90 * SECOND))
    before = simulation.compute_digest()
    build = simulation.freeze()
    simulation.run_until(TimeUs(100 * SECOND))
    simulation.submit(c.ReconnectNode(3))
    simulation.run_until(TimeUs(2 * MINUTE))
    after = simulation.compute_digest()
    log = simulation.log.copy()
    for is_over in (False, True, True):
        again = build(is_over)
        assert again.compute_digest() == before
        again.feed(log)
        again.run_until(TimeUs(2 * MINUTE))
        assert again.compute_digest() == after


def test_a_branch_does_not_affect_the_original_run(start: Start) -> None:
    trunk = start()
    trunk.run_until(TimeUs(MINUTE))
    branch = trunk.copy()
    branch.submit(c.Partition(((0, 1, 2, 3, 4, 5),)))
    branch.run_until(TimeUs(4 * MINUTE))
    trunk.run_until(TimeUs(4 * MINUTE))
    untouched = start()
    untouched.run_until(TimeUs(4 * MINUTE))
    assert trunk.compute_digest() == untouched.compute_digest() != branch.compute_digest()


@pytest.mark.parametrize(
    ("command", "rule"),
    [
        (c.MineBlock(99), "command/node"),
        (c.StopNode(-1), "command/node"),
        (c.StartNode(2), "command/online"),
        (c.CutLink(0, 0), "command/link"),
        (c.Partition(((0, 0),)), "command/partition"),
        (c.Partition(()), "command/partition"),
        (c.SetLag(0, -5), "command/lag"),
        (c.SetHashRate(0, -1), "command/hash-rate"),
        (c.Reorg(0, 10**6), "command/reorg"),
        (c.SetBalance(0, bytes(20), 1), "ledger/set-balance"),
        (c.SetTraffic(-1), "command/traffic"),
        (c.RequestCoins(0, b"short", COIN), "faucet/address"),
        (c.RequestCoins(0, bytes(20), 10**6 * COIN), "faucet/amount"),
        (c.SubmitTransaction(0, b"nonsense"), "command/transaction"),
    ],
)
def test_a_refused_command_names_its_rule_and_leaves_no_trace(start: Start, command: c.Command, rule: str) -> None:
    simulation = start()
    simulation.run_until(TimeUs(30 * SECOND))
    before = simulation.compute_digest()
    with pytest.raises(CommandRefused) as caught:
        simulation.submit(command)
    assert caught.value.rule == rule
    assert (simulation.compute_digest(), simulation.log) == (before, [])


def test_the_faucet_pays_the_requested_amount(start: Start) -> None:
    simulation = start("quiet")
    address = bytes(range(20))
    simulation.submit(c.RequestCoins(0, address, 25 * COIN))
    simulation.submit(c.RequestCoins(2, address, 5 * COIN))
    simulation.run_until(TimeUs(5 * SECOND))
    simulation.submit(c.MineBlock(1))
    simulation.run_until(TimeUs(10 * SECOND))
    world = simulation.world
    head = world.view(4).get_head()
    assert head.height == 1
    assert world.ledger.state(head.hash).get_account(address).balance == 30 * COIN  # type: ignore[arg-type]


def test_a_stopped_node_neither_receives_nor_mines_and_then_catches_up(start: Start) -> None:
    simulation = start()
    simulation.run_until(TimeUs(MINUTE))
    simulation.submit(c.StopNode(4))
    height = simulation.world.view(4).get_head().height
    simulation.run_until(TimeUs(6 * MINUTE))
    world = simulation.world
    assert world.view(4).get_head().height == height
    assert not [r for r in world.tree.records if r.origin == 4 and r.published_us > MINUTE]
    simulation.submit(c.StartNode(4))
    simulation.run_until(TimeUs(6 * MINUTE + 5 * SECOND))
    assert world.view(4).get_head().height >= world.tree.get_best(TimeUs(6 * MINUTE)).height


def test_a_cut_node_mines_alone_and_gives_up_its_branch(start: Start) -> None:
    simulation = start("classroom", 5, "nodes.hash_rate_deviation_percent=0")
    simulation.submit(c.CutNode(0))
    simulation.run_until(TimeUs(20 * MINUTE))
    world = simulation.world
    alone = world.view(0).get_head()
    assert alone.origin == 0
    assert alone.height < world.view(1).get_head().height
    simulation.submit(c.ReconnectNode(0))
    simulation.run_until(TimeUs(20 * MINUTE + 30 * SECOND))
    assert world.view(0).get_head().height > alone.height
    assert compute_report(simulation)["reorgs"]["max_depth"] >= alone.height


def test_history_reads_the_same_from_any_later_moment(start: Start) -> None:
    simulation = start()
    seen = []
    for minute in (1, 2, 3):
        at_us = TimeUs(minute * MINUTE)
        simulation.run_until(at_us)
        seen.append((at_us, [simulation.world.view(n).get_head().hash for n in range(12)]))
    simulation.submit(c.Partition(((0, 1, 2),)))
    simulation.run_until(TimeUs(6 * MINUTE))
    for at_us, heads in seen:
        assert [simulation.world.view(n, at_us).get_head().hash for n in range(12)] == heads
