"""A form's address fields take the names of deployed contracts, and list them."""

from pathlib import Path

from textual.widgets import Input

from app.run.contracts.calls import build_create
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.views.contracts.desk import ContractDesk
from app.terminal.wallet_dialogs.holders import get_holders
from chain.contracts.library import load_artifact
from chain.units import Address
from tests.helpers.wallet_player import Player, play_with_coins

VIEWS = ("wallet", "contracts")


async def deploy(player: Player, source: str, *arguments: object) -> Address:
    payments = player.app.payments
    action = build_create(load_artifact(source), arguments)
    payments.submit(payments.sign(payments.prepare(player.app.account, action, gas_limit=2_500_000)))
    await player.advance(1)
    await player.advance_until(lambda: not player.wallet.view.balance.committed)
    return get_holders(player.app, player.app.world).contracts.list_all()[-1].address


async def test_a_swap_is_filled_in_by_name_and_from_the_list(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, scenario="sandbox", views=VIEWS) as player:
        await deploy(player, "router")
        token = await deploy(player, "token", "Fish, Chips", "FISH", 2, 1000)
        await deploy(player, "pool", token, await deploy(player, "wrapped_coin"))
        await player.press("5")
        await player.see("router (contract)", "Fish Chips (", "pool (contract)")
        player.app.home.query_one("#contracts-deployed").focus()
        await player.press("home", "enter")
        desk = player.app.home.query_one(ContractDesk)
        await player.until(lambda: desk.has_focus_within)
        desk.chosen_index = [function.name for function in desk.functions].index("swap_exact_in")
        await player.press("enter", *"1 FISH", "enter", "0", "enter", *"Fisch", "enter", "down")
        await player.expect(ChoiceDialog)
        await player.see("your contract")
        await player.press(*"pool", "enter")
        await player.home_again()
        await player.press("enter", *"Maya", "enter", *"now + 1 hour", "enter")
        await player.until(lambda: "Press ↓" in str(desk.query_one("#form-answer").content))
        fields = list(desk.query("#form-args Input").results(Input))
        assert fields[3].value == "[pool (contract)]"
        fields[2].value = "fish"
        await player.press("enter")
        await player.until(lambda: "empty pool" in str(desk.query_one("#form-answer").content))
