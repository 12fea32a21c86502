"""A payment is undone by a branch to just before its signature."""

import pytest

from app.base.entities import Entity
from app.run.futures.undoing import find_latest_signed, find_undoing, list_left_behind
from app.run.saves.starting import build_session, read_shipped_scenario
from app.run.session import Session
from app.terminal.menu import build_palette
from app.terminal.palette import list_offers
from app.terminal.shell.menu import find_entries
from app.terminal.timeline.bookmarks import find_moments
from app.terminal.timeline.follow import FollowPage
from app.terminal.timeline.undo import COMPUTING, IN_LESSON, NO_PAYMENT, NOT_SIGNED
from chain.consensus.registry import PROTOCOLS
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.scenario import apply_settings
from chain.simulation.commands import RequestCoins, StopNode, SubmitTransaction, TakeNode
from chain.simulation.signer import Signer
from chain.units import COIN, SECOND
from tests.helpers.payer import Payer
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.undoing import count_signed, pay, undo
from tests.helpers.wallet_player import play, play_with_coins
from tests.helpers.wallet_steps import deploy


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


def find_first(app, words):
    return find_entries([build_palette(app), *list_offers(app)], words)[0]


async def test_a_newcomer_undoes_a_payment_and_returns_to_it_after_a_restart(home):
    async with play_with_coins(home, scenario="sandbox") as player:
        await pay(player, "Omar", "50")
        await player.advance(60)
        await undo(player)
        await player.see("chainroom  without the payment to O", "Only a simulator", "spendable 100")
        assert count_signed(player.session) == 0
        await pay(player, "Ines", "5")
        await player.advance(30)
        await player.press(*in_menu("Try another consensus"), "enter")
        await player.see("Go on with")
        await player.press("enter")
        await player.home_again()
        await player.press("ctrl+q")
    async with play(home, (80, 24)) as player:
        await player.press(*in_menu("Futures"))
        await player.see("  sandbox  ", "  without the payment to Omar  ", "  under Tendermint  ")
        await player.press("up")
        await player.see("without the payment to Omar: since", "a payment")
        await player.press("up", "enter")
        await player.see("chainroom  sandbox")
        await player.press("3")
        await player.see("→ Omar")
        assert "Ines" not in "".join(map(str, player.payments))


async def test_asks_first_if_anything_else_would_stay_behind(home):
    async with play_with_coins(home) as player:
        await pay(player, "Omar", "5")
        player.app.submit(StopNode(4))
        player.app.payments.session.bookmark("mine", player.session.now_us + 1)
        first = player.session
        await player.press(*in_menu("undo"))
        await player.see("Undo this payment?", "• Switch off n04", "• 1 bookmark")
        await player.press("escape")
        assert player.session is first
        await undo(player, "enter")
        assert not any(isinstance(entry.command, StopNode) for entry in player.session.simulation.log)


async def test_an_earlier_payment_of_the_same_moment_stays_and_a_sped_up_one_goes_whole(home):
    async with play_with_coins(home) as player:
        payments = player.app.payments
        for recipient in (1, 2):
            action = Transfer(bytes([recipient]) * 20, COIN)
            payments.submit(payments.sign(payments.prepare(player.app.account, action)))
        await player.advance(1)
        await player.press("3", "u")
        await player.see("Speed up")
        await player.press("enter")
        await player.until(lambda: count_signed(player.session) == 3)
        await undo(player)
        assert count_signed(player.session) == 1


async def test_a_payment_of_all_coins_goes_whole_although_speeding_it_up_has_lowered_its_amount(home):
    async with play_with_coins(home) as player:
        await pay(player, "Omar", "max")
        await player.advance(1)
        await player.press("3", "u")
        await player.see("Speed up")
        await player.press("enter")
        await player.until(lambda: count_signed(player.session) == 2)
        first, faster = (record.signed.transaction.action for record in player.app.world.transactions.records[-2:])
        assert faster.amount < first.amount
        await undo(player)
        assert count_signed(player.session) == 0


async def test_on_the_page_of_a_payment_that_one_is_undone_whichever_line_is_selected(home):
    async with play_with_coins(home, (100, 30)) as player:
        for name in "Omar", "Ines":
            await pay(player, name, "1")
            await player.advance(30)
        await player.press("3", "down", "enter")
        await player.until(lambda: player.app.screen is not player.app.home)
        for _ in range(20):
            if player.app.screen.get_focused_entity().kind == "transaction":
                await player.press("down")
        assert player.app.screen.get_focused_entity().kind != "transaction"
        await player.press(*in_menu("undo"))
        await player.see("before the payment to Omar", "Ines")


async def test_the_menu_judges_the_payment_that_is_followed_rather_than_the_latest(home):
    async with play_with_coins(home) as player:
        await player.press("3", *in_menu("Follow the payment"))
        await player.expect(FollowPage)
        await player.press("M", *"undo")
        await player.see("Not now. You can only undo")


async def test_nothing_is_undone_in_a_future_that_lacks_some_of_its_commands_so_far(home):
    async with play_with_coins(home) as player:
        await pay(player, "Omar", "1")
        player.session.catch_up_us = player.session.now_us
        assert player.app.find_obstacle(player.app.screen, "thing.undo", None) == COMPUTING
        player.session.catch_up_us = None
        assert player.app.find_obstacle(player.app.screen, "thing.undo", None) == ""


async def test_a_payment_of_tokens_is_named_after_its_recipient(home):
    async with play_with_coins(home, (120, 36)) as player:
        await deploy(player, "PZZ")
        await pay(player, "Omar", "2 PZZ")
        await player.advance(1)
        await undo(player)
        assert (player.session.tag.label, count_signed(player.session)) == ("without the payment to Omar", 1)


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_under_every_protocol_the_new_future_is_the_old_one_without_the_payment(protocol):
    scenario = apply_settings(read_shipped_scenario("classroom"), {"consensus": {"protocol": protocol}})
    signer = Signer(b"k" * 32)
    unpaid, paid = (build_session(scenario, 3, None) for _ in range(2))
    for session in (unpaid, paid):
        session.submit(RequestCoins(0, signer.address, 10 * COIN))
        session.simulation.run_until(120 * SECOND)
        session.go_live()
    signed = paid.simulation.world.sign_action(signer, 0, Transfer(bytes(20), COIN), 60, 20)
    paid.simulation.submit(SubmitTransaction(0, encode_transaction(signed)))
    paid.simulation.run_until(130 * SECOND)
    undoing = find_undoing(paid, signed.id)
    future = paid.branch(paid.build_branch_before(undoing.kept), undoing.at_us)
    while future.catch_up_us is not None:
        future.tick(0)
    assert future.simulation.compute_digest() == unpaid.simulation.compute_digest()
    paid.go_live()
    paid.submit(TakeNode(3, "Ana", b"a" * 20))
    assert list_left_behind(paid, undoing, 2) == [
        "2 scheduled payments",
        "1 later action by your students",
    ]


@pytest.mark.parametrize("is_served", [False, True])
def test_a_newcomers_first_coins_are_no_action_of_the_teacher(is_served):
    joining = [] if is_served else ["1 later action by your students"]
    payer = Payer()
    payment = payer.send()
    session = Session(payer.simulation, is_served=is_served)
    session.go_live()
    session.submit(TakeNode(3, "Cleo", b"c" * 20))
    for coins in 100, 7:
        session.submit(RequestCoins(0, b"c" * 20, coins * COIN))
    assert list_left_behind(session, find_undoing(session, payment), 0) == ["Ask the faucet for 7 CR", *joining]


def test_another_payment_with_the_same_nonce_is_not_undone_in_silence():
    payer = Payer()
    first = payer.send(coins=1, nonce=0)
    second = payer.send(coins=2, nonce=0, tip=5000)
    session = Session(payer.simulation)
    assert find_undoing(session, second).signed.id == second
    assert len(list_left_behind(session, find_undoing(session, first), 0)) == 1


def test_refused_and_cancelled_payments_are_not_listed_like_paid_ones():
    payer = Payer()
    first = payer.send(coins=1)
    payer.send(coins=2)
    payer.send(Transfer(payer.address, 1), nonce=1, tip=5000)
    payer.send(coins=500, nonce=2)
    payer.run(30)
    session = Session(payer.simulation)
    paid, cancelling, refused = list_left_behind(session, find_undoing(session, first), 0)
    assert paid.endswith("2 CR (replaced)")
    assert cancelling == "Cancel a payment"
    assert refused.endswith("500 CR (refused)")


async def test_says_why_a_payment_cannot_be_undone(home):
    async with play_with_coins(home) as player:
        gift = Entity("transaction", player.payments[0].id)
        assert player.app.find_obstacle(player.app.screen, "thing.undo", gift) == NOT_SIGNED
        await player.press("1")
        await player.app.run_command("thing.undo")
        await player.see(NO_PAYMENT)
        await player.press("i", "enter")
        await player.until(lambda: player.session.is_lesson)
        assert player.app.find_obstacle(player.app.screen, "thing.undo", None) == IN_LESSON


async def test_the_menu_finds_time_travel_before_faults_and_attacks(home):
    async with play_with_coins(home) as player:
        await pay(player, "Omar", "5")
        titles = [find_first(player.app, words).title for words in ("undo", "go back", "take a payment back")]
        assert titles == ["Undo this payment", "Go to a moment", "Attack: Take a payment back"]


async def test_a_page_forgets_what_it_has_read_while_a_branch_was_being_computed(home, monkeypatch):
    monkeypatch.setattr("app.run.playback.CATCH_UP_S", 0.0)
    async with play_with_coins(home, scenario="sandbox") as player:
        await player.pay("Omar", "50")
        await player.press("enter")
        page = await player.expect(FollowPage)
        await player.advance(20)
        first = player.session
        first.is_playing = False
        first.seek(first.now_us - SECOND)
        await player.press("B")
        await player.until(lambda: player.session is not first and player.session.catch_up_us is None)
        await player.until(lambda: page.journey is not None, "the payment")


def test_in_the_past_the_latest_payment_is_the_last_one_up_to_the_cursor():
    payer = Payer()
    first = payer.send()
    signed_us = payer.simulation.now_us
    payer.run(2)
    payer.send()
    session = Session(payer.simulation)
    session.seek(signed_us)
    assert find_latest_signed(session, frozenset([payer.address])) == first


async def test_asks_first_if_only_a_scheduled_payment_would_stay_behind(home):
    async with play_with_coins(home) as player:
        await pay(player, "Omar", "5")
        player.app.payments.schedule(player.app.wallets.account, (Transfer(bytes(20), COIN),), "slow", "in 30m")
        await player.press(*in_menu("undo"))
        await player.see("Undo this payment?", "• 1 scheduled payment")


async def test_jumping_back_to_a_payment_does_not_announce_its_later_state(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path) as player:
        assert [moment.text for moment in find_moments(player.app) if moment.kind == "payment"] == ["+100 ← faucet"]
