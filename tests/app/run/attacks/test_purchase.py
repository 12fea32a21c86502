"""Double spends and eclipses: what their status says is what happens, on several seeds and long after the end."""

from typing import Any

import pytest
from msgspec.structs import replace

from app.run.attacks import describe_attack, double_spend, eclipse, selfish_mining
from app.run.attacks.base import Attack
from app.run.saves.starting import read_shipped_scenario
from chain.rules_version import RULES_VERSION
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.simulation import Simulation
from chain.units import COIN, MINUTE, TimeUs

SEEDS = range(1, 5)
SMALL = ["consensus.grind_hashes=1", "consensus.retarget_window=0", "network.nodes=8", "traffic.rate_per_s=0"]


def start_run(seed: int, rules_version: int = RULES_VERSION) -> Simulation:
    run = build(apply_settings(read_shipped_scenario("classroom"), SMALL), seed, rules_version=rules_version)
    run.run_until(TimeUs(MINUTE))
    return run


def play(run: Simulation, commands: list[c.Command], minutes: int) -> None:
    for command in commands:
        run.submit(command)
    run.run_until(TimeUs(minutes * MINUTE))


def is_paid(run: Simulation) -> bool:
    """Return whether the best chain has the thief's payment."""
    world = run.world
    purchase = next(entry.command for entry in run.log if isinstance(entry.command, c.DoubleSpend))
    merchant = get_people(world)[purchase.victim].address
    branch = world.tree.iter_branch(world.get_canonical())
    actions = [signed.transaction.action for record in branch for signed in record.block.transactions]
    return any(action.recipient == merchant and action.amount == 30 * COIN for action in actions)


@pytest.mark.parametrize("attack", [double_spend.ATTACK, eclipse.ATTACK, selfish_mining.ATTACK], ids=lambda a: a.name)
def test_a_defence_faces_the_same_attacker(attack: Attack) -> None:
    world = start_run(1).world
    rates = [
        [command for command in attack.build(world, is_defended) if isinstance(command, c.SetHashRate)]
        for is_defended in (False, True)
    ]
    assert rates[0] == rates[1] != []


@pytest.mark.parametrize("seed", SEEDS)
def test_waiting_longer_does_not_stop_a_majority(seed: int) -> None:
    run = start_run(seed)
    play(run, double_spend.ATTACK.build(run.world, True), minutes=15)
    assert describe_attack(run.world, run.now_us).has_succeeded
    assert not is_paid(run)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("confirmations", [2, 20])
def test_no_number_of_confirmations_outlasts_an_eclipse(seed: int, confirmations: int) -> None:
    run = start_run(seed)
    purchase, share = eclipse.ATTACK.build(run.world, False)
    play(run, [replace(purchase, confirmations=confirmations), share], minutes=40)  # longer than a mempool remembers
    assert "still sees only" in describe_attack(run.world, run.now_us).text
    assert not is_paid(run)
    play(run, [c.Heal()], minutes=41)
    status = describe_attack(run.world, run.now_us)
    assert status.has_succeeded
    assert status.text.startswith("The other miners have built a longer chain")


@pytest.mark.parametrize("seed", SEEDS)
def test_one_honest_peer_defeats_an_eclipse(seed: int) -> None:
    run = start_run(seed)
    play(run, eclipse.ATTACK.build(run.world, True), minutes=30)
    for minute in range(2, 31):
        assert not describe_attack(run.world, TimeUs(minute * MINUTE)).has_succeeded
    status = describe_attack(run.world, run.now_us)
    assert status.is_over
    assert ("keeps the 30 coins" in status.text) == is_paid(run)


def test_a_thief_waits_until_a_distant_merchant_has_delivered() -> None:
    run = start_run(1)
    purchase, share = double_spend.build_double_spend(run.world, percent=80, confirmations=3)
    play(run, [c.SetLag(purchase.victim % 8, 3_000_000), purchase, share], minutes=5)
    first_shown = next(record for record in run.world.tree.records if record.published_us > record.block.header.time_us)
    assert "hands over the goods" in describe_attack(run.world, first_shown.published_us).text
    assert describe_attack(run.world, run.now_us).has_succeeded


def test_a_thief_is_said_to_give_up_only_when_it_does() -> None:
    run = start_run(1)
    play(run, double_spend.build_double_spend(run.world, percent=60, confirmations=50), minutes=20)
    statuses = [describe_attack(run.world, TimeUs(minute * MINUTE)) for minute in range(2, 21)]
    assert not any("gives up" in status.text for status in statuses)
    assert statuses[-1].has_succeeded


def test_the_past_of_a_race_stays_the_same_after_the_thief_has_given_up() -> None:
    run = start_run(1)
    play(run, double_spend.build_double_spend(run.world, percent=20, confirmations=12), minutes=4)
    early = describe_attack(run.world, run.now_us)
    run.run_until(TimeUs(20 * MINUTE))
    assert "gives up" in describe_attack(run.world, run.now_us).text
    assert describe_attack(run.world, TimeUs(4 * MINUTE)) == early


def test_earlier_rules_keep_their_defences() -> None:
    world = start_run(1, rules_version=4).world
    purchase, _ = eclipse.ATTACK.build(world, True)
    assert (purchase.confirmations, purchase.eclipse_us, purchase.honest_peers) == (20, 200_000_000, 0)
    assert "20 confirmations" in eclipse.ATTACK.describe_defence(world)


async def test_the_user_chooses_the_share_and_the_confirmations(start_still: Any) -> None:
    async with start_still(size=(80, 24), views=("network", "chain")) as (app, pilot):
        await pilot.press("a", *"race a thief", "enter")
        await app.wait_until(lambda: "thief's share" in app.get_text())
        await pilot.press("ctrl+u", *"95", "enter")
        await app.wait_until(lambda: "from 1 to 90" in app.get_text())
        await pilot.press("ctrl+u", *"25", "tab", "end", "ctrl+u", "9", "enter")
        await app.wait_until(
            lambda: "is waiting for 9 confirmations" in describe_attack(app.world, app.world.now_us).text
        )
