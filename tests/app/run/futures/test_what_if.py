"""A run is replayed with any changed setting, and the comparison says what that did to a payment and to the network."""

import re

import pytest
from msgspec.structs import replace

from app.base.formatting import format_span
from app.run.address_holders import Holders
from app.run.advice import explain_beside_field
from app.run.differences import list_differences, name_sides, read_setup
from app.run.futures.payment_comparison import compare_runs
from app.run.futures.switching import ScenarioSwitch
from app.run.futures.what_if import describe_idle_value
from app.run.new_run import build_scenario, list_other_settings, set_protocol
from app.run.payments.signing import sign, sign_action
from app.run.saves.starting import read_shipped_scenario
from app.terminal.timeline.switching import compare_setups
from app.timeline.race import Race
from chain.errors import ChainroomError, InvalidScenario
from chain.lab.chaos.transactions import INITCODE
from chain.ledger.actions import Create, Transfer
from chain.ledger.transaction import encode_transaction
from chain.rules_version import RULES_VERSION
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.report import compute_report
from chain.simulation.signer import Signer
from chain.units import COIN, SECOND, Address
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play, play_with_coins

USER = Signer(bytes(range(32)))
FRIEND = Address(bytes(20 * [7]))
CHANGES = {
    "proof-of-work": "consensus.confirmations=2",
    "ghost": "consensus.interval=5s",
    "proof-of-stake": "consensus.slots_per_epoch=3",
    "delegated-proof-of-stake": "consensus.producers=3",
    "proof-of-authority": "consensus.confirmations=3",
    "tendermint": "consensus.interval=4s",
    "snowman": "consensus.beta=60",
    "raft": "consensus.interval=4s",
}


def finish(work):
    while True:
        try:
            next(work)
        except StopIteration as done:
            return done.value


def begin(protocol="proof-of-work", *settings, rules_version=RULES_VERSION):
    small = ["network.nodes=6", "traffic.rate_per_s=0.1", "consensus.grind_hashes=0", *settings]
    scenario = set_protocol(apply_settings(read_shipped_scenario("sandbox"), small), protocol)
    return build(scenario, 7, rules_version=rules_version)


def wait(run, seconds):
    run.run_until(run.now_us + seconds * SECOND)


def get_balance(run):
    return run.world.view(0).get_account_state().get_account(USER.address).balance


def get_coins(run):
    run.submit(c.RequestCoins(0, USER.address, 100 * COIN))
    while not get_balance(run):
        wait(run, 2)


def send(run, action, node=0, nonce=0, **changes):
    signed = sign_action(run.world, node, action, USER.copy())
    signed = sign(replace(signed.transaction, nonce=nonce, **changes), USER.get_key().reveal())
    assert run.submit(c.SubmitTransaction(node, encode_transaction(signed))).kind == "transaction"
    return signed.id


def use(run):
    """Get coins, deploy a contract, stop a node for a while, and pay twice."""
    get_coins(run)
    wait(run, 30)
    send(run, Create(0, INITCODE), gas_limit=500_000)
    run.submit(c.Stop(where="n05", duration="15s"))
    wait(run, 40)
    send(run, Transfer(FRIEND, COIN), nonce=1)
    wait(run, 3)
    paid = send(run, Transfer(FRIEND, 25 * COIN), node=4, nonce=2)
    wait(run, 3)
    return paid


def sign_again(signed, cap):
    return sign(replace(signed.transaction, max_fee_per_gas=cap), USER.get_key().reveal())


def replay(run, *settings):
    switch = ScenarioSwitch(run, apply_settings(read_setup(run), settings), [USER.address], sign_again)
    list(switch.iter_steps())
    return switch


def measure_wait_us(run):
    """Return how long the last payment takes to become final at its node, by letting the run go on."""
    run = run.copy()
    [record] = [
        record for record in run.world.transactions.records if record.signed.transaction.action.amount == 25 * COIN
    ]
    while True:
        final = run.world.view(record.origin).get_finalized()
        if any(record.signed in block.block.transactions for block in run.world.tree.iter_branch(final)):
            return run.now_us - record.submitted_us
        run.run_until(run.now_us + SECOND // 10)


@pytest.mark.parametrize(("protocol", "setting"), CHANGES.items())
def test_the_sentence_and_the_cost_are_those_of_the_two_runs(protocol, setting):
    original = begin(protocol)
    paid = use(original)
    digest = original.compute_digest()
    assert replay(original).simulation.compute_digest() == digest
    changed = replay(original, setting).simulation
    assert original.compute_digest() == digest
    assert [type(entry.command) for entry in changed.log] == [type(entry.command) for entry in original.log]

    runs = original, changed
    race = Race(finish(compare_runs(*runs, selected=paid)), Holders(original.world), may_pair=False, selected=paid)
    key, _, value = setting.partition("=")
    assert race.names[1].startswith(key.removeprefix("consensus.")[:5])
    assert race.names[1].endswith(f" {value}")
    waits_us = [measure_wait_us(run) for run in runs]
    winner = race.names[waits_us.index(min(waits_us))]
    text = race.build_heat(race.find_first_heat()).conclusion.text
    lead_us = abs(waits_us[0] - waits_us[1])
    leads = {format_span(lead_us + tenths * SECOND // 10) for tenths in range(-10, 11)}
    assert any(f"“{winner}” makes it final {lead} sooner" in text for lead in leads), (text, waits_us)
    reports = [compute_report(run) for run in runs]
    counted = (("blocks", "stale"), ("reorgs", "count"), ("transactions", "pending"))
    costs = [(str(reports[0][part][name]), str(reports[1][part][name])) for part, name in counted]
    assert re.findall(r"(\d+) → (\d+)", race.describe_cost()) == costs


def test_the_cost_names_a_halt_that_began_after_the_last_payment():
    run = begin("tendermint")
    use(run)
    run.submit(c.Stop(where="n00"))
    wait(run, 120)

    def describe_cost(setting):
        runs = finish(compare_runs(run, replay(run, setting).simulation))
        return Race(runs, Holders(run.world), may_pair=False).describe_cost()

    assert describe_cost("network.nodes=3").endswith("failure so far: none → halted")
    assert "failure" not in describe_cost("network.nodes=5")


def test_nothing_changed_gives_the_same_run_after_mining_a_tight_fee_and_a_pause_within_a_microsecond():
    run = begin("proof-of-work", "network.delay_model=constant")
    run.submit(c.SetPayee(0, USER.address))
    for _ in range(3):
        run.submit(c.MineBlock(0))
    wait(run, 5)
    base_fee = run.world.ledger.next_base_fee(run.world.view(0).get_head().hash)
    send(run, Transfer(FRIEND, COIN), max_fee_per_gas=base_fee + 1, max_tip_per_gas=base_fee)
    wait(run, 20)
    switch = replay(run)
    assert (switch.simulation.compute_digest(), switch.notes) == (run.compute_digest(), [])

    run = begin("tendermint")
    run.run_until("10s", max_events=2)
    run.submit(c.RequestCoins(0, USER.address, COIN))
    run.run_until("10s", max_events=1)
    assert replay(run).simulation.compute_digest() == run.compute_digest()


def test_a_payment_of_mined_coins_is_funded_only_if_it_lacks_them():
    run = begin()
    run.submit(c.SetPayee(0, USER.address))
    while not get_balance(run):
        wait(run, 5)
    send(run, Transfer(FRIEND, COIN))
    notes = " ".join(replay(run, "nodes.hash_rates_per_s=[0,9,9]").notes)
    assert re.search(r"The faucet sent 1\.\d+ CR for “Pay \S+ 1 CR”", notes)
    assert "had to wait for coins" in notes


def test_names_what_a_smaller_network_or_block_has_no_room_for():
    run = begin()
    use(run)
    notes = replay(run, "network.nodes=4").notes
    assert notes[0].startswith("Skipped “")
    assert notes[0].endswith("(it names a node that is gone).")
    assert any(note.endswith("25 CR” went through n00, since n04 is gone.") for note in notes)
    assert any("drawn anew" in note for note in notes)
    assert re.match(r"“Create a contract” was refused here: .*gas", replay(run, "ledger.gas_limit=420000").notes[0])


def test_the_same_fault_is_healed_although_an_earlier_one_was_skipped():
    run = begin()
    for command in (c.Stop(where="n05"), c.Stop(where="n01"), c.Stop(where="n02"), c.Heal(2), c.Heal(1)):
        run.submit(command)
        wait(run, 2)
    links = replay(run, "network.nodes=4").simulation.world.network.links
    assert [links.is_online_now(node) for node in range(4)] == [True, True, False, True]


def test_an_old_run_keeps_its_rules_and_their_defaults():
    run = begin("snowman", rules_version=3)
    wait(run, 15)
    assert replay(run).simulation.compute_digest() == run.compute_digest()
    changed = replay(run, "consensus.poll_interval=0s").simulation
    assert changed.rules_version == 3
    assert [*map(str, list_differences(read_setup(run), read_setup(changed)))] == ["poll interval 250ms → 0s"]


@pytest.mark.parametrize("setting", ["ledger.chain_id=5", "ledger.decimals=18"])
def test_what_signatures_depend_on_needs_a_new_run(setting):
    with pytest.raises(ChainroomError, match="needs a new run"):
        replay(begin(), setting)


@pytest.mark.parametrize(
    ("typed", "names"),
    [
        ({"latency": "2s"}, ["latency measured", "latency 2s"]),
        ({"ledger.gas_limit": "5 payments"}, ["block size 3000000", "block size 105000"]),
        ({"other": "--set traffic.rate_per_s=8"}, ["traffic 0.8", "traffic 8"]),
        ({"consensus.interval": "3s", "network.nodes": "6"}, ["interval 10s etc.", "interval 3s etc."]),
        ({"other": "consensus.protocol=raft"}, ["Proof of Work", "Raft"]),
        ({"consensus.interval": "10000ms"}, ["original", "replay"]),
    ],
)
def test_runs_are_named_by_what_differs(typed, names):
    sandbox = read_shipped_scenario("sandbox")
    assert [side.name for side in name_sides(sandbox, build_scenario(sandbox, typed))] == names


def test_a_mistyped_key_gets_a_suggestion():
    with pytest.raises(InvalidScenario) as raised:
        build_scenario(read_shipped_scenario("sandbox"), {"other": "trafic.rate_per_s=8"})
    assert "Did you mean 'traffic'?" in explain_beside_field(raised.value)


def test_several_keys_are_typed_in_one_line():
    event = 'event=[{at = "1m", command="stop", where="n01"}]'
    assert list_other_settings(f"a.b = [1, 2], c=3 --set {event}; d=x") == ["a.b = [1, 2]", "c=3", event, "d=x"]
    with pytest.raises(InvalidScenario):
        list_other_settings("seed=3")


@pytest.mark.parametrize(
    ("setting", "reason"),
    [("network.delay_us=5", "delay_model"), ("consensus.beta=3", "snowman"), ("view.speed=2", "what happens")],
)
def test_a_value_without_effect_is_found(setting, reason):
    sandbox = read_shipped_scenario("sandbox")
    assert reason in describe_idle_value(sandbox, apply_settings(sandbox, [setting]), [setting.partition("=")[0]])


async def test_the_result_is_a_future_that_is_compared_again_after_a_restart(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play(tmp_path, (80, 24), ("network", "wallet"), scenario="sandbox") as player:
        await player.press("3", "f")
        await player.advance(30)
        await player.press(*in_menu("What if"))
        await player.see("Change any value")
        original = player.app.run_shown.simulation
        await player.press("up", *"network.delay_us=5", "f3")
        await player.see("✖ network.delay_us has no effect")
        await player.press(*"consensus.confirmations=2", "f3")
        await player.see("“confirmations 2” makes it final", "luck plays a part", "stale blocks", "Go on with confirm")
        assert player.app.run_shown.simulation.compute_digest() == original.compute_digest()
        await player.press("enter")
        await player.app.autosave.save_run()
    async with play(tmp_path, (80, 24)) as player:
        assert player.app.world.consensus.depth == 2
        await player.press(*in_menu("Futures"))
        await player.see("  sandbox  ", "  confirmations 2  ")
        await player.press("up", "f3")
        await player.see("confirmations 6 and confirmations 2", "Open confirmations 6")


async def test_changes_add_up_in_the_name_after_a_restart(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play(tmp_path, (80, 24), ("network", "wallet"), scenario="sandbox") as player:
        await player.press("3", "f")
        await player.advance(30)
        await ask_what_if(player, *"3s")
        await player.app.autosave.save_run()
    async with play(tmp_path, (80, 24)) as player:
        await ask_what_if(player, "up", *"network.nodes=8")
        assert player.app.run_shown.tag.label == "interval 3s, nodes 8"


async def ask_what_if(player, *keys):
    await player.press("escape", *in_menu("What if"))
    await player.see("Change any value")
    await player.press(*keys, "f3")
    await player.see("luck plays a part")


async def test_changes_add_up_in_the_name_and_a_later_payment_is_not_blamed_on_a_setup(tmp_path):
    async with play_with_coins(tmp_path, scenario="sandbox") as player:
        first = player.app.run_shown
        await ask_what_if(player, *"3s")
        await ask_what_if(player, "up", *"nodes.hash_rate_per_s=2000000000000")
        assert player.app.run_shown.tag.label == "interval 3s, hash rate 2 TH/s"
        await player.press("escape")
        await player.pay("Omar", "3")
        await player.sign()
        player.app.start(compare_setups, player.app, first)
        await player.see(
            "Your payment to Omar was sent only in “interval 3s etc.”",
            "more than their setup: no transaction or fault in the",
        )


@pytest.mark.parametrize(("payee", "subject"), [("", "Ana's payment to Café"), ("Mei", "your payment to Mei")])
async def test_a_planned_payment_is_its_persons_and_gives_way_to_the_users(tmp_path, payee, subject):
    async with play_with_coins(tmp_path, (120, 36), "cafe", ("network", "wallet")) as player:
        if payee:
            await player.pay(payee, "3")
            await player.sign()
        assert player.session.now_us < 58 * SECOND
        await player.advance(60)
        await player.press("escape", "1", *in_menu("What if"))
        await player.see("Change any value")
        await player.press(*"3s", "f3")
        await player.see("luck plays a part")
        assert subject in player.text, player.text


async def test_the_row_of_the_present_protocol_leads_there_and_a_long_replay_is_cancelled(start_still):
    async with start_still((120, 36), seconds=60, views=("network",)) as (app, pilot):
        first = app.run_shown
        await pilot.click(offset=app.find_text("▾"))
        await app.wait_until(lambda: "in use now" in app.get_text())
        await pilot.press("home", "enter")
        await app.wait_until(lambda: "Change any value" in app.get_text())
        await pilot.press(*"1ms")
        await app.wait_until(lambda: "Changed: interval 10s → 1ms" in app.get_text())
        await pilot.click(offset=app.find_text("[f3] What if"))
        await app.wait_until(lambda: "Replaying with interval 1ms …" in app.get_text())
        await pilot.press("escape")
        await app.wait_until(lambda: "Replaying" not in app.get_text())
        assert (app.run_shown, len(app.futures)) == (first, 1)
