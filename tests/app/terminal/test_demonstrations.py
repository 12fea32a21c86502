"""The ten demonstrations in docs/teaching.md: at most twelve keys each, at 80×24, with a visible result."""

from collections.abc import Callable
from pathlib import Path
from typing import Any, Final, NamedTuple

import pytest
from textual.widgets import Input

from app.timeline.captions import build_caption
from chain.simulation.facts import compute_reward_shares, find_reversed_payments, find_strays
from chain.simulation.reorgs import find_forks
from chain.units import SECOND, TimeUs

GUIDE: Final = Path(__file__).parents[3] / "docs" / "teaching.md"
NAMES: Final = {"→": "right", "←": "left", "↓": "down", ">": "greater_than_sign"}
STEP_S: Final = 5


class Demonstration(NamedTuple):
    """The keys, the virtual seconds until the result, and the result."""

    scenario: str
    keys: str
    """``…`` lets some time pass."""
    seconds: int
    caption: str
    holds: Callable[[Any], object]
    """A check of the program."""
    wait_s: int = 60
    """Virtual seconds per ``…``."""


def get_world(app: Any) -> Any:
    return app.run_shown.simulation.world


def is_together(app: Any) -> bool:
    return not find_strays(get_world(app), app.run_shown.now_us)


def has_lost_coins(app: Any) -> bool:
    return any(payment.confirmations >= 6 for payment in find_reversed_payments(get_world(app), app.run_shown.now_us))


def is_slashed(app: Any) -> bool:
    return any(validator.is_slashed for validator in get_world(app).get_canonical().state.registry.validators)


def saves_energy(app: Any) -> bool:
    used = {score["protocol"]: score["energy_real_kwh"] for score in app.home.get_view("lab")._scores}
    return used["proof-of-work"] > 5000 * used["proof-of-stake"]


def is_easier(app: Any) -> bool:
    works = [record.weight - record.parent.weight for record in get_world(app).tree.records[1:]]
    return works[-1] < 0.7 * works[0]


def is_dearer(app: Any) -> bool:
    ledger = get_world(app).ledger
    tree = get_world(app).tree
    return ledger.next_base_fee(tree.records[-1].hash) > 2 * ledger.next_base_fee(tree.records[0].hash)


DEMONSTRATIONS: Final = {
    "fork": Demonstration(
        "classroom", "space z → z space", 60, "The fork is over", lambda app: list(find_forks(get_world(app)))
    ),
    "partition": Demonstration("classroom", "f enter ↓ enter … f enter", 30, "4 blocks are undone", is_together, 120),
    "double spend": Demonstration("classroom", "a enter", 200, "the 30 coins are gone", has_lost_coins),
    "selfish mining": Demonstration(
        "classroom", "a s e l f enter", 4500, "has 42 % of the hash rate and earns 5",
        lambda app: max(compute_reward_shares(get_world(app), app.run_shown.now_us).values()) > 0.42,
    ),
    "slashing": Demonstration("classroom-pos", "a enter", 250, "was slashed", is_slashed),
    "work and stake": Demonstration("classroom", "6 c", 0, "", saves_energy),
    "re-entrancy": Demonstration(
        "attack-reentrancy", "> … a enter", 0, "", lambda app: "withdraws again" in app.get_text(), 600
    ),
    "old blocks": Demonstration(
        "classroom", "2 ← ← t enter 9 enter R", 0, "", lambda app: "signature doesn't match" in app.get_text()
    ),
    "difficulty": Demonstration(
        "classroom", "f s t enter ↓ enter > > >", 2000, "the difficulty has fallen by", is_easier
    ),
    "fees": Demonstration("classroom", "f t r enter 4", 200, "", is_dearer),
}  # fmt: skip


@pytest.mark.parametrize("name", DEMONSTRATIONS)
async def test_a_demonstration_works_live(start_still: Any, name: str) -> None:
    demonstration = DEMONSTRATIONS[name]
    keys = demonstration.keys.split()
    assert len(keys) <= 12
    assert f"`{demonstration.keys}`" in GUIDE.read_text(encoding="utf-8")
    views = ("network", "chain", "mempool", "contracts", "lab")
    async with start_still((80, 24), 60, demonstration.scenario, views) as (app, pilot):
        lab = app.home.get_view("lab")
        lab.query_one(Input).value = "20s"
        for key in keys:
            await (pilot.press(NAMES.get(key, key)) if key != "…" else pilot.pause(app.play(demonstration.wait_s)))
        await app.wait_until(lambda: lab._worker is None)
        session = app.run_shown
        end_us = session.now_us + demonstration.seconds * SECOND
        while demonstration.caption not in build_caption(session) or not demonstration.holds(app):
            assert session.now_us < end_us, app.get_text()
            session.simulation.run_until(TimeUs(session.now_us + STEP_S * SECOND))
            session.go_live()


async def test_a_fork_uses_two_miners_even_if_the_first_is_the_easternmost(still_app: Any) -> None:
    app = still_app(scenario="classroom", seed=3)
    async with app.run_test(size=(80, 24)) as pilot:
        await app.wait_for_run()
        app.play(60)
        await pilot.press("space", "z", "right", "z")
        assert "The chain has forked: " in build_caption(app.run_shown)


async def test_an_old_block_without_payments_says_how_to_change_an_amount(still_app: Any) -> None:
    app = still_app(scenario="classroom", seed=3)
    async with app.run_test(size=(80, 24)) as pilot:
        await app.wait_for_run()
        app.play(20)  # block 5 is the latest, and 3 is empty
        await pilot.press("2", "left", "left", "t")
        assert "This block has no payment to change. Choose another with ← →" in app.get_text()
        await pilot.press("left", "enter")
        assert "Edit “amount” of payment 1" in app.get_text()
