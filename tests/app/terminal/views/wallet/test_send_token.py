"""Tokens in the send form, and what every review promises."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from textual import events

from app.base.formatting import format_coins
from app.run.payments.token_units import choose_units
from app.run.payments.tokens import Token
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.wallet_dialogs.dialogs import ContactDialog, ReviewDialog
from app.terminal.wallet_dialogs.restore import RestoreWallet
from app.views.wallet.holdings import Holding, read_unit
from app.views.wallet.payments import Payments
from chain.errors import ChainroomError
from chain.units import Address
from tests.helpers.wallet_player import PASSWORD, PHRASE, Player, play_with_coins
from tests.helpers.wallet_steps import deploy, settle


async def sign(player: Player) -> None:
    await player.expect(ReviewDialog)
    await player.press("enter")
    await player.home_again()
    await player.advance(1)


async def check_refusal(player: Player, amount: str, sentence: str, memo: str = "", to: str = "Omar") -> None:
    form = player.wallet.form
    form.fill(to, amount, memo)
    await player.click("Review and sign")
    assert player.app.screen is player.app.home
    assert sentence in str(form.query_one("#send-problem").content)
    assert (form.to_field.value, form.amount_field.value, form.memo) == (to, amount, memo)


def read_amounts(player: Player, name: str) -> list[int]:
    return [
        holding.amount
        for holding in player.app.payments.list_holdings(player.wallet.form.recipients.find(name).address)
    ]


async def test_a_token_is_sent_and_sped_up_for_the_estimated_fee(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await deploy(player, "PZZ")
        await player.pay("Omar", "2,5 pzz")
        await player.see("You pay 2.5 PZZ to Omar.")
        await sign(player)
        await player.see("−2.5 on its way", "→ Omar", "−2.5 PZZ")
        await player.press("s")
        await check_refusal(player, "7.51 PZZ", "only 7.5 PZZ, after your pending transfers")
        await player.click("max")
        await player.see("max PZZ", "Omar +7.5 PZZ")
        await player.press("escape", "u")
        await player.see("Speed up", "2.5 PZZ")
        estimate = re.search(r"new fee +about ([\d.]+ CR)", player.text)[1]
        await sign(player)
        await settle(player)
        assert read_amounts(player, "Omar") == [250]
        paid = next(payment.fee for payment in player.payments if payment.fee)
        assert estimate == format_coins(paid, player.app.ledger)


async def test_a_new_contact_does_not_get_the_address_that_new_tokens_come_from(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await deploy(player, "PZZ")
        player.wallet.history.focus()
        await player.see("+10 PZZ")
        await player.press("home")
        for _ in range(2):
            if player.wallet.get_payment().memo != "newly made":
                await player.press("down")
        assert player.wallet.get_payment().memo == "newly made"
        await player.press("k")
        dialog = await player.expect(ContactDialog)
        assert not any(dialog.form.read().values())


async def test_a_cancelled_payment_keeps_its_row_and_a_contract_gets_a_warning(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await deploy(player, "PZZ")
        await player.pay("Omar", "2.5 PZZ")
        await sign(player)
        await player.press("x")
        await sign(player)
        await settle(player)
        assert re.search("✖ replaced +→ Omar +−2.5 PZZ", player.text)
        await player.pay(f"0x{player.wallet.form.holdings[0].token.address.hex()}", "1 PZZ")
        await player.see("is a contract", "tokens may be stuck")


async def test_each_mistake_gets_a_sentence_and_the_form_keeps_its_content(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await deploy(player, "PZZ")
        await player.press("s")
        await check_refusal(player, "2.501 PZZ", "PZZ has only 2 decimal places.")
        await check_refusal(player, "10.01 PZZ", "You have only 10 PZZ.")
        await check_refusal(player, "max GLD", "This account has no GLD to pay with.")
        await check_refusal(player, "1 PZZ", "can't have a memo", memo="lunch")
        await check_refusal(player, "1 PZZ", "PZZ refuses this transfer", to="0x" + "0" * 40)
        await check_refusal(player, "1", "Maya is the sender", to="Maya")
        await player.press("escape")
        await player.pay("Omar", "max")
        await player.sign()
        await player.press("s")
        await check_refusal(player, "1 PZZ", "The fee is paid in coins")


async def test_a_token_that_answers_false_is_not_sent(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async with play_with_coins(tmp_path) as player:
        await deploy(player, "PZZ")
        try_call = Payments._try_call

        def answer_false(*arguments: object) -> tuple:
            gas, result = try_call(*arguments)
            return gas, replace(result, output=bytes(32))

        monkeypatch.setattr(Payments, "_try_call", answer_false)
        await player.press("s")
        await check_refusal(player, "1 PZZ", "PZZ refuses this transfer.")


async def test_a_shared_or_imitating_symbol_is_chosen_from_the_list(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (120, 36)) as player:
        for symbol in ("PZZ", "PZZ", "CR"):
            await deploy(player, symbol)
        await player.press("s")
        await check_refusal(player, "1 PZZ", "Which PZZ do you mean: PZZ@")
        await check_refusal(player, "1 CR", "A token is imitating CR")
        player.wallet.form.fill("Omar")
        await player.press("escape", "s", "tab", "down")
        await player.expect(ChoiceDialog)
        await player.press("end", "enter")
        await player.home_again()
        await player.press("3", "enter")
        await player.see("You pay 3 CR@")
        await sign(player)
        await settle(player)
        assert [holding.amount for holding in player.wallet.form.holdings] == [1000, 1000, 700]


async def test_an_ethereum_account_sends_all_of_a_token_without_decimals(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (120, 36)) as player:
        player.app.wallets.add_account("Fox", "ethereum")
        player.app.wallets.chosen = 1
        await player.press("f")
        await player.advance(1)
        await player.advance_until(lambda: player.wallet.view.balance.confirmed)
        await deploy(player, "", 0)
        await player.pay("Omar", "max Pizza")
        await sign(player)
        await player.see("fee up to 0.")
        await settle(player)
        assert read_amounts(player, "Omar") == [10]


async def test_a_token_is_paid_later(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await deploy(player, "PZZ", 24)
        player.wallet.form.fill("Omar", "2 PZZ")
        await player.app.run_in_wallet("pay_later")
        await player.see("2 PZZ to Omar")
        await player.press("enter")
        await player.home_again()
        await player.advance(601)
        await player.see("payment of 2 PZZ")
        await settle(player)
        assert read_amounts(player, "Omar") == [2 * 10**24]


async def test_restoring_the_wallet_leads_back_to_the_review(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        player.app.wallets.lock()
        await player.pay("Omar", "70")
        await player.click("Forgot it?")
        await player.expect(RestoreWallet)
        await player.press("escape")
        await player.expect(ReviewDialog)
        await player.click("Forgot it?")
        await player.expect(RestoreWallet)
        player.app.screen.focused.post_message(events.Paste(PHRASE))
        await player.pause()
        await player.press("enter")
        await player.see("The phrase is valid")
        for _ in range(2):
            await player.type(PASSWORD)
            await player.press("enter")
        await player.expect(ReviewDialog)
        assert not player.app.payments.compute_account(player.app.account.address).balance.committed
        await player.sign()
        assert player.wallet.view.balance.committed


@pytest.mark.parametrize(
    ("symbols", "is_clear"),
    [
        (("PZZ", "GLD", "1INCH", "🍕", "MY COIN", "$", "USD.e", "金币", "max", "ÖL"), True),
        (("CR", "cr", "\u0421R", "C R", "CR.", "\uff23\uff32", "000", ".5", "PZZ@0001"), False),
        (("PZZ", "pzz", "\u03a1ZZ", "1INCH", "INCH", "GOLD", "G0LD"), False),
    ],
)
def test_every_token_is_read_as_it_is_shown_and_none_is_guessed(symbols: tuple[str, ...], is_clear: bool) -> None:
    units = choose_units(symbols, tuple(f"{index}same" for index in range(len(symbols))))
    holdings = [
        Holding(Token(Address(bytes(20)), "", unit, "2"), symbol, 1, 0)
        for unit, symbol in zip(units, symbols, strict=True)
    ]
    for number in ("5", "1 200.5", "max"):
        assert read_unit(number, holdings) == (number, None)
        for holding in holdings:
            assert read_unit(f"{number} {holding.token.unit}", holdings) == (number, holding)
            assert (holding.token.unit == holding.symbol) == is_clear
            if not is_clear:
                with pytest.raises(ChainroomError, match="@"):
                    read_unit(f"{number} {holding.symbol}", holdings)
