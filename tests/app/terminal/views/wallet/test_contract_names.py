"""The names of deployed contracts in Send, in reviews and in the history."""

from pathlib import Path

import pytest

from app.run.contracts.calls import build_create
from app.run.saves.starting import Source
from app.terminal.shell.dialogs import SUBMIT_KEY
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.pay import review_and_send
from chain.contracts.library import load_artifact
from chain.units import Address
from chain.wallet.address import encode_address, shorten_address
from tests.helpers.screen_tour import STRANGER
from tests.helpers.wallet_player import Player, play, play_with_coins


async def deploy_waffle(player: Player) -> Address:
    payments = player.app.payments
    action = build_create(load_artifact("token"), ("Waffle", "WAF", 2, 1000))
    payments.submit(payments.sign(payments.prepare(player.app.account, action, gas_limit=700_000)))
    await player.advance(1)
    await player.advance_until(lambda: not player.wallet.view.balance.committed)
    return get_holders(player.app, player.app.world).contracts.list_all()[-1].address


async def test_the_review_says_that_a_plain_payment_runs_no_code(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (80, 24)) as player:
        await deploy_waffle(player)
        await player.pay("Waffle (token)", "1")
        await player.see("Its code won't run")


async def test_send_takes_only_the_whole_name_and_warns_as_of_a_stranger(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (120, 36)) as player:
        token = await deploy_waffle(player)
        form = player.wallet.form
        await player.see("⇢ Waffle (token)")
        await player.press("s", *"Waffle", "enter")
        await player.see("enter its whole name: Waffle")
        assert form.to_field.value == "Waffle"
        await player.press(*"Waffle (token)", "enter", *"1 WAF", "enter")
        await player.expect(ReviewDialog)
        await player.see("▲ Waffle (token) is a contract.", "You pay 1 WAF to Waffle (token).", encode_address(token))
        await player.press("enter")
        await player.home_again()
        await player.advance(1)
        await player.see("→ Waffle (token)")

        export = tmp_path / "history.csv"
        player.wallet.history.ask_export()
        await player.see("The file contains")
        player.app.screen.focused.value = str(export)
        await player.press("enter")
        await player.until(export.exists)
        assert shorten_address(token) in export.read_text(encoding="utf-8-sig")
        assert "create token" in export.read_text(encoding="utf-8-sig")


async def test_a_contract_does_not_displace_the_suggestion_of_a_contact(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        await deploy_waffle(player)
        player.app.wallets.address_book.add("Wafel", STRANGER)
        await player.press("s", *"Waffle", "enter")
        await player.see("Did you mean Wafel?", "Waffle (token).")


async def test_a_review_does_not_pass_a_token_off_as_the_coin(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (120, 36)) as player:
        action = build_create(load_artifact("token"), ("Mei", "CR", 2, 10_000))
        draft = player.app.payments.prepare(player.app.account, action, gas_limit=700_000)
        player.app.start(review_and_send, player.app, draft, "")
        await player.see("You receive 100 CR (token).", "100 CR (token) (10 000 units)")


async def test_a_draft_keeps_its_contract_when_a_namesake_is_deployed(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        first = await deploy_waffle(player)
        form = player.wallet.form
        form.fill("Waffle (token)", "1")
        second = await deploy_waffle(player)
        assert form.to_field.value == f"Waffle@{encode_address(first)[-4:]} (token)"
        assert form.read()[0].payment.recipient == first
        await player.see(*(f"@{encode_address(token)[-4:]}" for token in (first, second)))
        form.fill("Waffle (token)", "1")
        assert "fits 2 contracts" in form.read()[1]


async def test_a_draft_keeps_its_contracts_name_through_the_past_and_leaves_its_address_behind(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path) as player:
        before_us = player.session.now_us
        token = await deploy_waffle(player)
        form = player.wallet.form
        await player.press("s", *"Waffle (token)", "enter", "5", "escape")
        player.session.seek(before_us)
        await player.until(lambda: not form.holdings)
        assert "There is no recipient 'Waffle (token)'" in form.read()[1]
        await player.press("0")
        await player.until(lambda: form.read()[0])
        assert (form.to_field.value, form.read()[0].payment.recipient) == ("Waffle (token)", token)

        left = player.session
        player.app.open_run(Source("scenario", "quiet"))
        await player.until(lambda: player.app.session not in (None, left))
        await player.press("3", "s")
        await player.see("There is no recipient 'Waffle (token)'")


async def test_a_list_may_have_a_contracts_name_as_its_title(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, (120, 36)) as player:
        player.app.wallets.address_book.add("Syrup (token)", STRANGER)
        await deploy_waffle(player)
        player.wallet.form.several = "Waffle (token)\nAccount,Payee,Amount\nWaffle (token),Syrup (token),1"
        await player.press("plus", SUBMIT_KEY)
        review = await player.expect(ReviewDialog)
        [payment] = review.draft.transaction.action.get_payments()
        assert encode_address(payment.recipient) == STRANGER


async def test_a_refusal_offers_the_name_under_which_a_bundled_contract_is_listed(tmp_path: Path) -> None:
    async with play(tmp_path, (120, 36), ("wallet",), scenario="exchange-pool") as player:
        await player.advance(60)
        await player.press("3", "f")
        await player.advance_until(lambda: player.payments and player.payments[0].state == "confirmed")
        await player.press("s", *"USD", "enter")
        await player.see("enter its whole name: dollar.")
        await player.press(*"dollar", "enter", "1", "enter")
        await player.see("dollar is a contract.")


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        (
            "Name,Address,Amount\nSyrup,Waffle (token),1",
            "line 2: this could pay Syrup or the contract “Waffle (token)”",
        ),
        ("Name,Amount,Wallet\nSyrup,1,Waffle (token)", "line 2: this could pay Syrup or the contract"),
    ],
)
async def test_a_list_with_a_contract_beside_another_recipient_is_refused(
    tmp_path: Path, text: str, cause: str
) -> None:
    async with play_with_coins(tmp_path, (120, 36)) as player:
        player.app.wallets.address_book.add("Syrup", STRANGER)
        await deploy_waffle(player)
        player.wallet.form.several = text
        await player.press("plus", SUBMIT_KEY)
        await player.see(cause)
