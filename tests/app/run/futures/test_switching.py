"""A run is replayed under another protocol with its payments and faults, and leaves the user coins and finality."""

import os
from collections.abc import Generator
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest
from msgspec.structs import replace

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.futures.payment_comparison import compare_runs
from app.run.futures.switching import ScenarioSwitch
from app.run.new_run import set_protocol
from app.run.payments.signing import sign, sign_action
from app.run.protocols.finality import is_never_final
from app.run.saves.starting import read_shipped_scenario
from app.terminal.timeline.switching import replay_under
from chain.consensus.registry import PROTOCOLS
from chain.ledger.actions import Transfer
from chain.ledger.transaction import SignedTransaction, encode_transaction
from chain.replay import Replay, record
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.signer import Signer
from chain.simulation.simulation import Simulation
from chain.units import COIN, NEVER, SECOND, Address, NodeId
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import PASSWORD, PHRASE, play

USER = Signer(bytes(range(32)))
FRIEND = Address(bytes(20 * [7]))
NAMES = list(PROTOCOLS)
RING = list(zip(NAMES, [*NAMES[1:], NAMES[0]], strict=True))
PAIRS = list(permutations(NAMES, 2)) if os.environ.get("CHAINROOM_FULL") else RING


def finish[T](work: Generator[None, None, T]) -> T:
    while True:
        try:
            next(work)
        except StopIteration as done:
            return done.value


def sign_again(signed: SignedTransaction, cap: int) -> SignedTransaction:
    return sign(replace(signed.transaction, max_fee_per_gas=cap), USER.get_key().reveal())


def get_balance(run: Simulation, address: Address) -> int:
    return run.world.view(0).get_account_state().get_account(address).balance


def pay(protocol: str, wait_s: int = 0, traffic: str = "0.1") -> Simulation:
    """The classroom, in which the user pays as soon as the faucet's coins are there."""
    classroom = apply_settings(read_shipped_scenario("classroom"), [f"traffic.rate_per_s={traffic}"])
    run = build(set_protocol(classroom, protocol), 7)
    run.run_until(f"{wait_s + 3}s")
    run.submit(c.RequestCoins(0, USER.address, 100 * COIN))
    while not get_balance(run, USER.address):
        run.run_until(run.now_us + SECOND)
    payment = sign_action(run.world, NodeId(0), Transfer(FRIEND, 25 * COIN), USER.copy())
    run.submit(c.SubmitTransaction(0, encode_transaction(payment)))
    run.run_until(run.now_us + SECOND)
    return run


def switch(run: Simulation, protocol: str, *, has_key: bool = True) -> ScenarioSwitch:
    replay = ScenarioSwitch(run, set_protocol(run.scenario, protocol), [USER.address], sign_again if has_key else None)
    list(replay.iter_steps())
    return replay


@pytest.mark.parametrize(("before", "after"), PAIRS)
def test_a_payment_becomes_final_under_the_other_protocol(before: str, after: str) -> None:
    original = pay(before)
    digest = original.compute_digest()
    run = switch(original, after).simulation
    assert (run.world.consensus.name, original.compute_digest()) == (after, digest)
    assert get_balance(run, USER.address) > 0
    courses = [finish(compare_runs(simulation))[0] for simulation in (original, run)]
    assert len(courses[0].payments.keys() & courses[1].payments.keys()) == 2
    assert {payment.final_us == NEVER for payment in courses[1].payments.values()} == {is_never_final(run.world)}
    replay = Replay(record(run))
    while not replay.is_finished:
        replay.advance()
    assert replay.simulation.compute_digest() == run.compute_digest()


def test_a_forecast_is_what_then_happens() -> None:
    run = pay("tendermint")
    forecast = finish(compare_runs(run))[0].payments
    assert any(payment.final_us > run.now_us for payment in forecast.values())
    run.run_until(run.now_us + 60 * SECOND)
    assert finish(compare_runs(run))[0].payments == forecast


def test_keeps_faults_and_names_what_is_left_out() -> None:
    original = pay("proof-of-work")
    for command in (c.StopNode(5), c.MineBlock(1), c.MineBlock(1), c.SetHashRate(2, 10**9)):
        original.submit(command)
    replay = switch(original, "tendermint")
    assert not replay.simulation.world.network.links.is_online_now(5)
    notes = " ".join(replay.notes)
    assert "Skipped “Have n01 mine a block”" in notes
    assert "node n02 does not mine" in notes


def test_keeps_faults_that_halt_the_other_protocol() -> None:
    original = pay("proof-of-work")
    for node in range(6, 12):
        original.submit(c.StopNode(node))
    original.run_until(original.now_us + 30 * SECOND)
    run = switch(original, "tendermint").simulation
    assert [node for node in range(12) if run.world.network.links.is_online_now(node)] == [*range(6)]


def test_coins_that_a_fault_holds_up_arrive_once_when_it_ends() -> None:
    original = build(read_shipped_scenario("quiet"), 7)
    for command in (c.RequestCoins(0, USER.address, COIN), c.MineBlock(0), c.CutNode(0)):
        original.submit(command)
    original.run_until("1s")
    replay = switch(original, "raft")
    assert "Your coins haven't reached your node in this run yet." in replay.notes
    run = replay.simulation
    run.submit(c.Heal())
    run.run_until(run.now_us + 60 * SECOND)
    assert get_balance(run, USER.address) == COIN


def test_signs_again_if_the_base_fee_is_higher() -> None:
    original = pay("proof-of-work", wait_s=90)
    assert any("signed again" in note for note in switch(original, "raft").notes)
    without_key = switch(original, "raft", has_key=False)
    assert any("had to wait for a lower base fee" in note for note in without_key.notes)


def test_the_faucet_replaces_coins_that_came_from_mining() -> None:
    original = build(read_shipped_scenario("quiet"), 7)
    original.submit(c.TakeNode(0, "Maya", USER.address))
    original.submit(c.MineBlock(0, template=()))
    original.run_until("5s")
    replay = switch(original, "raft")
    assert get_balance(replay.simulation, USER.address) == get_balance(original, USER.address) > 0
    assert any("the faucet sent you" in note for note in replay.notes)


async def test_a_click_on_the_protocol_replays_the_run_and_keeps_both(start_still: Any) -> None:
    async with start_still((80, 24), seconds=10, views=("network", "wallet")) as (app, pilot):
        await pilot.press("3", "f")
        app.play(30)
        first = app.run_shown
        await pilot.click(offset=app.find_text("▾"))
        await pilot.press("enter")
        await app.wait_until(lambda: "Go on with Tendermint" in app.get_text())
        rows = app.get_text().splitlines()
        assert "the faucet's payment" in rows[1]
        await app.wait_until(lambda: "esc close" in app.get_text().splitlines()[-1])
        await pilot.press("escape")
        await app.wait_until(lambda: app.run_shown.is_playing)
        assert [future.simulation.world.consensus.name for future in app.futures] == ["proof-of-work", "tendermint"]
        assert (
            app.saves.read(f"{first.simulation.scenario.name} future 1")["digest"] == first.simulation.compute_digest()
        )
        assert app.payments.compute_account(app.wallets.account.address).balance.spendable == 100 * COIN

        await pilot.press(*in_menu("Futures"), "up", "f3")
        await app.wait_until(lambda: "Open Proof of Work" in app.get_text())
        await pilot.pause()
        await pilot.press("left", "enter")
        await app.wait_until(lambda: app.run_shown is first)


@pytest.mark.parametrize("is_killed", [False, True])
async def test_both_runs_are_futures_after_a_restart(tmp_path: Path, monkeypatch: Any, is_killed: bool) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play(tmp_path, (80, 24), scenario="sandbox") as player:
        await player.advance(5)
        await player.press(*in_menu("Try another consensus"), "enter")
        await player.see("Go on with Tendermint", "no payments to compare")
        await player.press("enter")
        if is_killed:
            await player.app.write_journal()
            await player.app.autosave.end_journal()
        else:
            await player.app.autosave.save_run()
    async with play(tmp_path, (80, 24)) as player:
        assert player.app.world.consensus.name == "tendermint"
        for other, key in (("proof-of-work", "up"), ("tendermint", "down")):
            await player.press(*in_menu("Futures"))
            await player.see("  sandbox  ", "  under Tendermint  ", "┗")
            await player.press(key, "enter")
            await player.until(lambda other=other: player.app.world.consensus.name == other, other)
            await player.home_again()


async def test_a_locked_wallet_is_asked_before_it_signs_again(start_still: Any, tmp_path: Path) -> None:
    Keystore(tmp_path / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with start_still((80, 24), seconds=60, views=("network",)) as (app, pilot):
        account = app.wallets.account
        app.payments.request_coins(account.address)
        app.play(30)
        app.wallets.unlock(Secret(PASSWORD))
        app.payments.submit(app.payments.sign(app.payments.prepare(account, Transfer(FRIEND, COIN))))
        app.wallets.lock()
        app.start(replay_under, app, "raft")
        await app.wait_until(lambda: "Fees are higher" in app.get_text())
        await pilot.pause()
        await pilot.press(*PASSWORD, "enter")
        await app.wait_until(lambda: "CR” was signed again" in app.get_text())
        await pilot.pause()
        await pilot.press("w")
        await app.wait_until(lambda: "Maya signed it" in app.get_text())
        await pilot.press(*in_menu("Futures"))
        await app.wait_until(lambda: "under Raft: since 1:30, only watched" in app.get_text())
