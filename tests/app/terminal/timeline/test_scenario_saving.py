"""Save as scenario: the file plays the same story under any seed and protocol, and has nothing private."""

import pytest
from msgspec.structs import replace

from app.run.address_holders import Holders
from app.run.commands.skipped_events import list_skipped
from app.run.differences import read_setup
from app.run.new_run import set_protocol
from app.run.payments.signing import sign, sign_action
from app.run.saves.scenario_files import read_scenario_source
from app.run.saves.starting import build_session, read_shipped_scenario
from app.run.scenario_capture import capture_scenario
from app.terminal.shell.dialogs import TextDialog
from app.timeline.narrator import Narrator
from chain.ledger.actions import Batch, Call, Transfer
from chain.ledger.transaction import encode_transaction
from chain.replay import Bookmark
from chain.scenario import apply_settings, build, convert_scenario, get_consensus_parameters, load_scenario
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.planned_payment import Pay
from chain.simulation.signer import Signer
from chain.units import COIN, SECOND, Address
from chain.wallet.address import encode_address
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play, play_with_coins

USER = Signer(bytes(range(32)))
FRIEND = Address(bytes(20 * [7]))


def begin(*settings, **options):
    """Return a run without traffic, in which the user has coins."""
    account = f'account=[{{address="0x{USER.address.hex()}", coins=9000}}]'
    small = ["network.nodes=6", "network.degree=1", "traffic.rate_per_s=0", "consensus.grind_hashes=0", account]
    run = build(apply_settings(read_shipped_scenario("sandbox"), [*small, *settings]), 7, **options)
    wait(run, 1)
    return run


def wait(run, seconds):
    run.run_until(run.now_us + seconds * SECOND)


def send(run, action, nonce, node=0, fee_factor=1):
    unsigned = sign_action(run.world, node, action, USER.copy()).transaction
    fees = {key: getattr(unsigned, key) * fee_factor for key in ("max_fee_per_gas", "max_tip_per_gas")}
    signed = sign(replace(unsigned, nonce=nonce, **fees), USER.get_key().reveal())
    return run.submit(c.SubmitTransaction(node, encode_transaction(signed))).kind


def replay(text, seconds, seed=8, protocol="tendermint"):
    run = build(set_protocol(load_scenario(text, "story"), protocol), seed)
    wait(run, seconds)
    return run


def list_reasons(run):
    return [event.describe(run.world) for event in list_skipped(run.world, 0, run.now_us)]


def list_payments(run):
    records = run.world.history.records
    commands = run.world.history.commands.items()
    return [(records[index].time_us, pay.node, pay.to, pay.coins) for index, pay in commands if isinstance(pay, Pay)]


def list_faults(run):
    return [(type(fault.command), fault.since_us, fault.until_us) for fault in run.world.faults]


async def test_a_story_made_by_hand_is_saved_and_plays_under_another_seed_and_protocol(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    earlier = tmp_path / "exports" / "my-quiet.toml"
    earlier.parent.mkdir()
    earlier.write_text("mine", encoding="utf-8")
    async with play_with_coins(tmp_path) as player:
        app = player.app
        app.wallets.address_book.add("Grandma", encode_address(FRIEND))
        for name, coins in (("Grandma", "12.5"), ("Omar", "3")):
            await player.pay(name, coins, "birthday")
            await player.sign()
            await player.advance(1.25)
        app.wallets.labels.set_transaction_label(player.payments[0].id, "hush money")
        app.submit(c.Partition(where="n01"))
        await player.advance(2)
        app.submit(c.Heal())
        player.session.bookmarks.add(Bookmark(0, "My caption"))
        original = player.session.simulation
        private = ("Grandma", "birthday", "hush", "Maya", "My caption", encode_address(app.account.address), "chain_id")
        await player.press("escape", *in_menu("Save as scenario"))
        await player.expect(TextDialog)
        await player.see("Left out: 2 memos, 1 caption and 1 faucet request.", "type its path")
        await player.press("w")
        await player.see("never overwritten")
        await player.press("enter")
        await player.see("The file was saved as")
    assert earlier.read_text(encoding="utf-8") == "mine"
    path = earlier.with_stem("my-quiet-2")
    text = path.read_text(encoding="utf-8")
    assert not [word for word in private if word in text]
    assert text.startswith("# Left out: 2 memos")
    assert 'from = "you", to = "Omar", coins = 3, node = 0' in text
    run = build(set_protocol(read_scenario_source(path).scenario, "raft"), 99)
    wait(run, 60)
    first_us, second_us = (entry.time_us for entry in original.log if isinstance(entry.command, c.SubmitTransaction))
    assert list_payments(run) == [(first_us, 0, encode_address(FRIEND), "12.5"), (second_us, 0, 0, "3")]
    assert list_faults(run) == list_faults(original)
    assert run.world.view(0).get_account_state().get_account(FRIEND).balance == 25 * COIN // 2


def test_a_payment_to_a_miner_reaches_that_miner_under_another_seed():
    run = begin('node=[{index=2, name="Café", share=0}, {index=3, share=0}]')
    for nonce, node in enumerate((2, 3)):
        assert send(run, Transfer(run.world.setup.proposers[node], node * COIN), nonce) == "transaction"
    text = capture_scenario(run, [USER.address]).write()
    assert 'to = "Café (miner)"' in text
    assert 'to = "n03"' in text
    again = replay(text, 60)
    state = again.world.view(0).get_account_state()
    assert [state.get_account(miner).balance for miner in again.world.setup.proposers[2:4]] == [2 * COIN, 3 * COIN]
    payer = Holders(again.world).describe(get_people(again.world)[-1].address)
    assert f"whom the screens call {payer}." in text


def test_a_payment_is_made_once_or_not_at_all():
    run = begin()
    assert send(run, Transfer(FRIEND, COIN), 0, node=2) == "transaction"
    assert send(run, Transfer(FRIEND, 2 * COIN), 1, node=2) == "transaction"
    run.run_until(run.now_us + 1000)
    assert send(run, Transfer(FRIEND, COIN), 0, node=2, fee_factor=2) == "transaction"
    assert send(run, Transfer(USER.address, 1), 1, node=2, fee_factor=2) == "transaction"
    assert send(run, Transfer(FRIEND, 10_000 * COIN), 2, node=2) == "refused-transaction"
    assert send(run, Call(FRIEND, 0, b"data"), 2, node=2) == "transaction"
    capture = capture_scenario(run)
    assert capture.left_out == "Left out: 1 refused transaction, 1 cancelled transaction and 1 contract call."
    assert list_payments(replay(capture.write(), 2)) == [(SECOND, 2, encode_address(FRIEND), "1")]


def test_a_cancellation_that_came_too_late_leaves_the_payment():
    run = begin()
    run.submit(c.CutNode(3))
    send(run, Transfer(FRIEND, COIN), 0)
    assert send(run, Transfer(USER.address, 1), 0, node=3, fee_factor=2) == "transaction"
    for _ in range(3):
        run.submit(c.MineBlock(0))
        wait(run, 1)
    assert len(list_payments(replay(capture_scenario(run).write(), 2))) == 1


def test_you_can_afford_your_payments_and_are_not_your_own_payee():
    run = begin()
    last = get_people(run.world)[-1].address
    send(run, Batch((Transfer(last, 3000 * COIN), Transfer(FRIEND, 2000 * COIN))), 0)
    again = replay(capture_scenario(run).write(), 2)
    assert [(to, coins) for _, _, to, coins in list_payments(again)] == [(23, "3000"), (encode_address(FRIEND), "2000")]
    assert len(get_people(again.world)) == 25
    assert not list_reasons(again)


def test_the_right_fault_ends_although_the_protocol_refuses_an_earlier_one():
    run = begin("consensus.protocol=tendermint")
    for fault in (c.Collude(where="n04 n05"), c.Stop(where="n01"), c.Lag(where="n02")):
        run.submit(fault)
    wait(run, 2)
    run.submit(c.Heal(2))
    send(run, Transfer(FRIEND, COIN), 0, node=1)
    again = replay(capture_scenario(run).write(), 5, protocol="proof-of-work")
    assert list_faults(again) == [(c.Stop, SECOND, 3 * SECOND - 1), list_faults(run)[2]]
    assert len(list_payments(again)) == 1  # its node runs again by then
    assert len(list_reasons(again)) == 1


def test_a_cut_link_exists_under_any_seed_and_the_same_seed_gives_the_same_run():
    run = begin()
    run.submit(c.CutLink(*run.world.network.topology.links[-1]))
    run.submit(c.Lag(where=run.world.network.places[0].region))
    wait(run, 40)
    text = capture_scenario(run).write()
    assert not [reason for seed in range(5) for reason in list_reasons(replay(text, 2, seed))]
    assert replay(text, 41, None, "proof-of-work").history.compute_digest() == run.history.compute_digest()


def test_nothing_of_a_participant_is_written():
    run = begin()
    run.submit(c.TakeNode(1, "Ana Ruiz", FRIEND))
    run.submit(c.TurnByzantine(2, "censoring", (FRIEND,)))
    send(run, Transfer(FRIEND, COIN), 0)
    run.submit(c.LeaveNode(1))
    capture = capture_scenario(run, [USER.address])
    assert not capture.scenario.event
    assert capture.left_out == "Left out: 1 class payment, 1 participant and 1 sanctions list."


def test_the_defaults_of_an_old_save_are_written_out():
    run = build(convert_scenario({"name": "old", "consensus": {"protocol": "snowman"}}, 2), rules_version=2)
    again = load_scenario(capture_scenario(run).write(), "old")
    assert get_consensus_parameters(again) == get_consensus_parameters(run.scenario, 2)
    assert again.ledger == read_setup(run).ledger


REFUSED = """
node = [{ index = 1, name = "[b]Bob" }]
event = [
  { at = "0s", command = "turn-byzantine", node = 0, behaviour = "selfish" },
  { at = "2s", command = "stop-node", node = 1 },
  { at = "2s", command = "pay", from = "Ines", to = "Omar", coins = 1 },
  { at = "2s", command = "pay", from = "Omar", to = "Ines", coins = 1 },
  { at = "2s", command = "pay", from = "Omar", to = "Ines", coins = 5000 },
]
network = { nodes = 3 }
consensus = { protocol = "raft", interval = "3s" }
"""


async def test_the_program_names_refused_events_once(tmp_path):
    async with play(tmp_path, views=("network",), scenario=load_scenario(REFUSED, "story")) as player:
        for seconds in (1, 1, 1):
            await player.advance(seconds)
        await player.see("Skipped “Make n00 dishonest", "Skipped “Ines pays Omar 1", "switched off", "can't afford")
        assert player.text.count("Skipped") == 3


def test_the_narrator_names_them_too():
    narrator = Narrator(build_session(load_scenario(REFUSED, "story"), None, None))
    sentences = [text for _, text in narrator.iter_sentences(4 * SECOND)]
    assert len([text for text in sentences if text.startswith("Skipped")]) == 3


async def test_a_lesson_is_refused_with_the_way_on(tmp_path):
    async with play(tmp_path, views=("network",), scenario="quiet") as player:
        run = player.session.simulation
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(run, "scenario", replace(run.scenario, name="lesson-coins"))
            patch.setattr(player.app, "follow_run", lambda: None)
            await player.app.run_command("run.scenario")
            await player.see("A lesson can't be saved")
