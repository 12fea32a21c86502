"""The tour on the screen, with users who leave, restart, or do something else."""

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.settings import Settings
from app.terminal.timeline.follow import FollowPage
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.timeline.tour import Scene, Step
from chain.simulation.fault_base import find_active
from chain.wallet.mnemonic import check_phrase
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import USER_TIME
from tests.helpers.wallet_player import PASSWORD, PHRASE, keep_account, play

SIZE = (80, 24)
VIEWS = ("wallet", "chain")


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


@pytest.fixture
def begun(home):
    Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    Settings(home / "settings.json").change("tour", "on")
    return home


async def wait_for_offer(player, title):
    player.session.is_playing = True
    await player.advance_until(lambda: f"[↵] {title}" in player.text)


async def pay_and_cut(player):
    player.app.wallets.unlock(Secret(PASSWORD))
    await player.click("[↵] Get coins")
    await wait_for_offer(player, "Pay Omar 5 coins")
    await player.press("2", "enter")  # from another view
    await player.expect(ReviewDialog)
    await player.press("enter")
    await player.expect(FollowPage)
    await wait_for_offer(player, "Cut the network and pay again")
    await player.press("enter")
    await player.expect(ReviewDialog)
    await player.press("escape")
    await player.see("The network is split.")


async def test_both_payments_open_their_journeys_even_after_an_earlier_one(begun):
    async with play(begun, SIZE, VIEWS) as player:
        player.app.has_shown_journey = True
        await pay_and_cut(player)
        await player.pay("Mei", "5")
        await player.press("enter")
        await player.expect(FollowPage)
        await player.press("3")
        await player.advance(1)
        await player.pay("Kenji", "1")
        await player.press("enter")
        await player.home_again()


async def test_three_presses_pay_from_a_key_that_is_shown_being_made(home):
    async with play(home, SIZE, VIEWS) as player:
        await player.see("Welcome to chainroom", *(f"n{node:02d}" for node in range(12)))
        await player.press("enter")
        wallets = player.app.wallets
        key = wallets.get_key(wallets.account)
        private_key = key.private_key.reveal().hex()
        bits = f"{int.from_bytes(check_phrase(wallets.throwaway.phrase.reveal()).entropy.reveal()):0128b}"
        await player.see(f"{bits[:32]}•", f"{private_key[:16]}•", key.public_key.hex(), wallets.account.address_text)
        assert bits[64:] not in player.text
        assert private_key not in player.text
        await player.press("r")
        await player.see(bits[64:], private_key)
        await player.press("enter")
        await player.expect(ReviewDialog)
        await player.press("enter")
        page = await player.expect(FollowPage)
        assert page.traveller.signed.sender == wallets.account.address
        assert player.app.tour.scene.step is Step.AWAIT_FINALITY


async def test_presenter_mode_masks_the_secrets_of_the_key(home):
    async with play(home, SIZE, VIEWS) as player:
        player.app.action_presenter()
        await player.press("enter")
        await player.see(player.app.wallets.account.address_text)
        await player.press("r")
        await player.see("Presenter mode hides secrets")
        assert player.text.count("•" * 64) == 3


@pytest.mark.parametrize("is_deleted", [False, True])
async def test_after_a_restart_the_key_or_a_new_one_makes_the_next_payment(home, is_deleted):
    async with play(home, SIZE, VIEWS) as player:
        await player.press("enter")
        await player.see("Your throwaway key")
        await player.press("enter")
        await player.expect(ReviewDialog)
        await player.press("enter")
        await player.expect(FollowPage)
        await player.app.autosave.save_run()
    if is_deleted:
        (home / "throwaway.json").unlink()
    async with play(home, SIZE, VIEWS) as player:
        await wait_for_offer(player, "Make a key" if is_deleted else "Cut the network and pay again")
        if is_deleted:
            await player.press("enter")
            await player.see("Your throwaway key", "[↵] Cut the network and pay again")
        await player.press("enter")
        await player.see("You pay 5 CR to Mei")
        assert find_active(player.app.world)


async def test_the_twelve_words_are_offered_at_the_end(home, monkeypatch):
    monkeypatch.setattr("app.terminal.timeline.guide.find_scene", lambda *_, **__: Scene(Step.SHARE, "Seen.", "Share"))
    async with play(home, SIZE, VIEWS) as player:
        account = player.app.wallets.take_account()
        await player.press("enter")
        await player.see("Your clipboard should now contain the line")
        await player.press("enter")
        await player.see("Keep your key?")
        await keep_account(player)
        assert player.app.wallets.throwaway is None
        assert player.app.wallets.account.address == account.address


async def test_escape_ends_the_tour_for_good(home):
    async with play(home, SIZE, VIEWS) as player:
        await player.press("enter")
        await player.see("Your throwaway key")
        await player.press("escape")
        await player.see("[↵] Pay Omar 5 coins")
        await player.press("escape")
        await player.see("You have left the tour.", "“Take the tour”")
    async with play(home, SIZE, VIEWS) as player:
        assert player.app.screen is player.app.home
        assert "tour" not in player.text


async def test_the_tour_goes_on_after_a_restart_and_leaves_no_cut_behind(begun):
    async with play(begun, SIZE, VIEWS) as player:
        await pay_and_cut(player)
        await player.app.autosave.save_run()
    async with play(begun, SIZE, VIEWS) as player:
        await player.see("The network is split.", "[↵] Pay Mei 5 coins")
        await player.press("escape")
        await player.see("the network has been reconnected")
        assert not find_active(player.app.world)


async def test_a_double_press_takes_one_offer(begun):
    async with play(begun, SIZE, VIEWS) as player:
        await player.see("[↵] Get coins")
        with USER_TIME.hurry():
            await player.press("enter")
            await wait_for_offer(player, "Pay Omar 5 coins")
            await player.press("enter")
        assert len(player.session.simulation.log) == 1
        assert player.app.screen is player.app.home
        await player.see("too soon")


async def test_enter_returns_from_the_past(begun):
    async with play(begun, SIZE, VIEWS) as player:
        await player.advance(30)
        await player.press("comma")
        await player.see("[↵] Go to now")
        await player.press("enter")
        assert player.session.is_live
        assert not player.session.simulation.log


async def skip_to_the_race(player, monkeypatch):
    """Let a payment be undone in all of the past, and included again now."""

    def find_scene(session, *_, has_raced):
        if has_raced:
            return Scene(Step.WATCH, "Saved.", "Watch")
        return Scene(Step.RACE, "Included.", "Race") if session.is_live else Scene(Step.UNDONE, "Undone.", "Go on")

    await player.advance(5)
    monkeypatch.setattr("app.terminal.timeline.guide.find_scene", find_scene)
    await wait_for_offer(player, "Race")


async def test_the_clock_does_not_stop_for_a_step_that_is_over(begun, monkeypatch):
    async with play(begun, SIZE, VIEWS) as player:
        await skip_to_the_race(player, monkeypatch)
        player.session.seek(0)  # as a payment's page does, to show how a block spreads
        player.session.is_playing = True
        player.app.follow_run()
        assert player.app.tour.build_invitation().button == "Race"
        assert player.session.is_playing


async def test_nothing_is_offered_between_the_dialogs_of_the_race(begun, monkeypatch):
    async with play(begun, SIZE, VIEWS) as player:
        await skip_to_the_race(player, monkeypatch)
        switch_future = player.app.switch_future
        offers = []

        async def switch_and_record(session):
            await switch_future(session)
            offers.append(player.app.tour.build_invitation().button)

        monkeypatch.setattr(player.app, "switch_future", switch_and_record)
        await player.press("enter")
        await player.see("Continue the tour")
        assert offers == [""]
        await player.press("question_mark")
        await player.see("Tendermint: A group of nodes")
        await player.press("escape")
        await player.press("enter")
        await player.see("[↵] Watch")


async def test_a_clicker_takes_the_offer_unless_a_list_has_its_key(begun):
    async with play(begun, SIZE, VIEWS) as player:
        player.app.wallets.unlock(Secret(PASSWORD))
        await player.see("[↵] Get coins")
        await player.press("pagedown")
        await wait_for_offer(player, "Pay Omar 5 coins")
        await player.press("pagedown")  # the wallet's history has the focus
        assert player.app.screen is player.app.home
        await player.press("1", "pagedown")
        await player.expect(ReviewDialog)
