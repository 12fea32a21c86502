"""Each card sets up a working contract: a prefilled form, one review, and then its transactions."""

import re
from functools import partial

import pytest
from textual.widgets import Input

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.contracts.failures import LARGE_BLOCKS
from app.run.contracts.own_contracts import read_setups
from app.run.payments.transaction_words import describe_reason
from app.run.saves.starting import read_shipped_scenario
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog
from app.terminal.views.contracts.card_dialogs import PlanReview
from app.terminal.wallet_dialogs.dialogs import UnlockDialog
from app.views.contracts.cards import CARDS
from chain.consensus.registry import PROTOCOLS
from chain.ledger.actions import Transfer
from chain.scenario import apply_settings
from chain.simulation.commands import Heal, MineBlock, Partition, RequestCoins, SubmitTransaction
from chain.simulation.double_spend_attack import get_people
from chain.simulation.faucet import MAX_FAUCET_UNDER_WAY
from chain.units import COIN, SECOND, Address
from chain.wallet.secret import Secret
from tests.helpers.card_player import play_cards
from tests.helpers.wallet_player import PASSWORD, PHRASE

STRANGER = Address(bytes(range(20)))


def read_state(player, name):
    """Return what shows that a card's contract works."""
    you = player.app.wallets.account.address
    omar, priya = (get_people(player.app.world)[rank].address for rank in (0, 5))
    match name:
        case "token":
            return [player.read("balanceOf", holder) for holder in (you, omar, priya)]
        case "deed":
            return [player.read("ownerOf", number) for number in (1, 2, 3)] == [you, omar, omar]
        case "auction":
            is_held = player.read("ownerOf", 1, contract=player.find("deed")) == player.contract.address
            return is_held, player.read("get_least_bid", 0)
        case "crowdfunding":
            return player.read("is_open"), player.read("goal")
        case "vault":
            return list(player.read("get_owners")) == [you, omar, priya], player.read("threshold")
    read = partial(player.read, contract=player.find("pool"))
    return read("reserve0"), read("reserve1"), read("balanceOf", you) > 0


WORKING = {
    "token": [7000, 2000, 1000],
    "deed": True,
    "auction": (True, 3 * COIN),
    "crowdfunding": (True, 8 * COIN),
    "vault": (True, 2),
    "pool": (600, 3 * COIN, True),
}


@pytest.mark.parametrize("name", CARDS)
async def test_enter_alone_sets_up_a_card_from_an_empty_home(tmp_path, name):
    async with play_cards(tmp_path) as player:
        await player.open_card(name)
        await player.expect(Dialog)
        assert not player.shows(r"uint|address|_s\b")
        await player.press("enter")
        await player.expect(PlanReview)
        await player.see("The faucet sends you 100 CR")
        count = int(re.search(r"(\d) transaction", player.text)[1])
        usual, most = map(float, re.search(r"total fee +about (\S+) CR, at most (\S+) CR", player.text).groups())
        assert count == 1 or player.shows(rf"│ +{count} +\w")
        assert player.commands == []
        await player.press("enter")
        await player.see(f"Setting up the {name}", "The run is paused")
        await player.finish(name)
        assert read_state(player, name) == WORKING[name]
        assert [type(command) for command in player.commands] == [RequestCoins, *[SubmitTransaction] * count]
        (account,) = player.app.wallets.accounts
        spent = 100 - player.app.payments.compute_balance(account.address).confirmed / COIN
        fees = spent - {"vault": 10, "pool": 3}.get(name, 0)
        assert usual / 2 < fees <= most
        assert read_setups() == {}
        if CARDS[name].way_on:
            await player.see("Press u for its functions.")
            await player.press("u")
            assert player.view.query_one("#panel-use").has_focus_within


async def test_the_mouse_alone_sets_up_a_card(tmp_path):
    async with play_cards(tmp_path, (120, 36)) as player:
        await player.click("5 Contracts")
        await player.click("no single key")
        await player.click("no single key")
        await player.click("[↵] Review")
        await player.click("[↵] Sign and send")
        await player.see("Setting up the vault")
        await player.finish("vault")
        await player.click("C cards")
        await player.see("This run has 1 contract.")


@pytest.mark.parametrize("protocol", sorted(PROTOCOLS))
async def test_a_setup_and_a_simulated_person_work_under_each_protocol(tmp_path, protocol):
    scenario = apply_settings(read_shipped_scenario("sandbox"), [f"consensus.protocol={protocol}"])
    async with play_cards(tmp_path, scenario=scenario) as player:
        await player.set_up("token")
        await player.take("Omar sends you 2.5 PZZ")
        await player.run_until("you .* 72.5 PZZ")


async def test_a_mistake_names_its_field_and_neither_it_nor_escape_loses_the_input(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.open_card("token")
        await player.fill(name="[b]Waffle", holders="you 2.5, Nobody 3")
        await player.press("enter")
        await player.see("“Nobody” is neither a known name")
        assert player.app.focused.id == "holders"
        assert player.app.wallets.accounts == ()
        await player.press("escape", "enter")
        await player.see("[b]Waffle", "you 2.5, Nobody 3")
        await player.fill(holders="you 2.5, Ines 3 PZZ")
        await player.press("enter")
        await player.see("Create the token [b]Waffle: 5.5 PZZ", "Send 3 PZZ to Ines")
        await player.press("escape")
        await player.see("you 2.5, Ines 3 PZZ")
        await player.press("escape")
        await player.home_again()
        assert player.commands == []


@pytest.mark.parametrize(
    ("name", "field", "text", "message"),
    [
        ("token", "symbol", "PIZZAPIZZA", "room for 8 characters"),
        ("token", "holders", "you 0.001", "PZZ has only 2 decimal places"),
        ("token", "holders", "you 5 CR", "is not an amount of PZZ"),
        ("token", "holders", "Omar 1, omar 2", "names Omar twice"),
        ("crowdfunding", "span", "15", "a duration with its unit"),
        ("crowdfunding", "goal", "0", "above 0"),
        ("vault", "threshold", "4", "from 1 to 3"),
        ("vault", "owners", "Omar, Priya", "Add “you”"),
        ("vault", "coins", "500", "faucet adds only 100 CR"),
        ("pool", "coins", "0.000000001", "too little to start a pool"),
    ],
)
async def test_bad_input_is_refused_in_the_form(tmp_path, name, field, text, message):
    async with play_cards(tmp_path, (120, 36)) as player:
        await player.open_card(name)
        await player.fill(**{field: text})
        await player.press("enter")
        await player.see(message)
        assert player.app.screen.query_one(f"#{field}", Input).value == text


@pytest.mark.parametrize("preset", ["", "ethereum"])
async def test_a_locked_wallet_is_asked_for_its_password_and_gains_no_account(tmp_path, preset):
    options = {"preset": preset} if preset else {}
    Keystore(tmp_path / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya", **options)
    async with play_cards(tmp_path) as player:
        await player.open_card("auction")
        await player.press("enter")
        await player.expect(PlanReview)
        await player.press("enter")
        await player.expect(UnlockDialog)
        assert player.commands == []
        await player.type(PASSWORD)
        await player.press("enter")
        await player.see("Setting up the auction")
        player.app.wallets.lock()
        await player.finish("auction")
        assert read_state(player, "auction") == WORKING["auction"]
        assert [account.label for account in player.app.wallets.accounts] == ["Maya"]


async def go_on(player, remaining):
    await player.click("Go on …")
    await player.expect(PlanReview)
    await player.see(remaining)
    await player.press("enter")
    await player.home_again()


async def test_a_payment_in_between_stops_a_setup_which_then_goes_on(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.sign_card("token")
        await player.run_until("step 1 of 3 waits")
        payments = player.app.payments
        payments.submit(payments.sign(payments.prepare(player.app.wallets.account, Transfer(STRANGER, COIN))))
        await player.run_until("has stopped at step 2 of 3")
        await player.press("C")
        await player.see("─ unfinished ─")
        await player.press("enter")
        await go_on(player, "2 transactions")
        await player.finish("token")
        assert read_state(player, "token") == WORKING["token"]
        assert len(player.view._deployed) == 1


@pytest.mark.parametrize("is_cancel", [True, False])
async def test_a_cancelled_step_stops_what_needs_it_and_a_faster_copy_does_not(tmp_path, is_cancel):
    async with play_cards(tmp_path) as player:
        await player.sign_card("pool")
        await player.run_until("step 1 of 8 waits")
        payments = player.app.payments
        wrapped = player.view.setting_up.setups.open["pool"].steps[1].transaction
        payments.submit(payments.sign(payments.prepare_replacement(wrapped, is_cancel=is_cancel)))
        if is_cancel:
            await player.run_until("stopped at step 2 of 8. It was replaced")
            await go_on(player, "6 transactions")
        await player.finish("pool")
        assert read_state(player, "pool") == WORKING["pool"]


@pytest.mark.parametrize("is_in_review", [True, False])
async def test_going_on_sends_nothing_once_a_reorg_has_undone_an_earlier_step(tmp_path, is_in_review):
    Keystore(tmp_path / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with play_cards(tmp_path, (120, 36), "quiet") as player:

        async def mine(node):
            player.app.submit(MineBlock(node))
            await player.advance(5)

        async def undo_first_step():
            await mine(3)
            await mine(3)
            player.app.submit(Heal())
            await player.advance(10)

        player.app.wallets.unlock(Secret(PASSWORD))
        player.app.payments.request_coins(player.app.wallets.account.address)
        await mine(0)
        player.app.submit(Partition(where="n00"))
        await player.sign_card("token")
        await player.click("Send no more")
        await mine(0)
        player.app.wallets.lock()
        await player.click("Go on …")
        await player.see("2 transactions")
        if is_in_review:
            await undo_first_step()
            await player.see("3 transactions")
        await player.press("enter")
        await player.expect(UnlockDialog)
        if not is_in_review:
            await undo_first_step()
        await player.type(PASSWORD)
        await player.press("enter")
        await player.see("Nothing was sent")
        await mine(0)
        player.app.wallets.unlock(Secret(PASSWORD))
        await go_on(player, "2 transactions")
        await player.until(lambda: not player.view.setting_up.setups.read("token").count_steps("unsent"))
        await mine(0)
        await player.finish("token")
        assert read_state(player, "token") == WORKING["token"]
        assert len(player.view._deployed) == 1


async def test_a_setup_goes_on_after_a_restart(tmp_path):
    async with play_cards(tmp_path, scenario=None) as player:
        await player.sign_card("deed")
        await player.run_until("step 1 of 4 waits")
        await player.press("ctrl+q")
    async with play_cards(tmp_path, scenario=None) as player:
        await player.press("5")
        await player.run_until("has stopped at step 2 of 4. It has not been sent.")
        await go_on(player, "3 transactions")
        await player.finish("deed")
        assert read_state(player, "deed")


async def test_a_faucet_that_refuses_stops_the_setup_and_giving_up_returns_to_the_cards(tmp_path):
    async with play_cards(tmp_path) as player:
        for _ in range(MAX_FAUCET_UNDER_WAY):
            player.session.submit(RequestCoins(0, STRANGER, 1))
        await player.sign_card("vault", coins="7")
        await player.see("stopped at step 1 of 1. The faucet sent no coins")
        await player.click("Give up")
        await player.see("─ vault ─")
        assert read_setups() == {}
        await player.press("enter")
        await player.until(lambda: player.shows("you put in +7 "))


async def test_a_halted_network_is_named_and_another_card_waits_for_its_turn(tmp_path):
    scenario = apply_settings(read_shipped_scenario("sandbox"), ["consensus.protocol=tendermint"])
    async with play_cards(tmp_path, (120, 36), scenario) as player:
        player.app.submit(Partition(where="half"))
        await player.advance(60)
        await player.sign_card("token")
        await player.advance(60)
        await player.see(describe_reason(player.app.payments.compute_outlook().outage, player.app.world)[:40])
        assert "paused. Press" not in player.text
        await player.press("enter", "escape")  # one too many must not stop it
        await player.open_card("vault")
        await player.see("The token is still being set up", "Setting up the token")
        player.app.submit(Heal())
        await player.finish("token")


async def test_a_setup_goes_on_behind_another_screen_and_says_when_it_is_complete(tmp_path):
    async with play_cards(tmp_path, scenario="quiet") as player:
        await player.sign_card("token")
        await player.see("to mine one")
        await player.press("3")
        await player.run_until(lambda: player.app.submit(MineBlock(0)) and "The token is set up" in player.text)
        await player.press("5")
        await player.see("100 PZZ exist")


async def test_the_past_signs_nothing_and_makes_no_account(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.advance(30)
        player.session.seek(10 * SECOND)
        await player.open_card("token")
        await player.press("enter")
        await player.see("You are looking at the past")
        assert player.app.wallets.accounts == ()


@pytest.mark.parametrize("name", ["token", "pool"])
async def test_small_blocks_lead_to_the_same_form_in_another_run(tmp_path, name):
    async with play_cards(tmp_path, scenario="classroom") as player:
        await player.open_card(name)
        await player.expect(ChoiceDialog)
        await player.press("enter")
        await player.see(CARDS[name].title)
        assert player.session.simulation.scenario.name == LARGE_BLOCKS
        await player.press("enter")
        await player.expect(PlanReview)
        await player.press("enter")
        await player.see(f"Setting up the {name}")
        await player.finish(name)
        assert read_state(player, name) == WORKING[name]
