"""A first swap, made by doing what the screen says."""

import re

import pytest
from textual.widgets import Input

from app.run.contracts.calls import build_call
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.wallet_dialogs.pay import review_and_send
from chain.units import COIN
from tests.helpers.contract_author import Person

VIEWS = ("contracts",)
SWAP = ("1 WCR", "0.5 USD", "coin", "[pool]", "Maya", "now + 1 hour")
STEP = re.compile(r"^\d\. On (\w+), call (\w+)(?: with (.+?) to get|\((.+?)\))", re.MULTILINE)


class Trader(Person):
    async def open(self, contract, function):
        """Go from the list of contracts to a function."""
        row = [deployed.name for deployed in self.view._deployed].index(contract)
        self.view.query_one("#contracts-deployed").focus()
        await self.pilot.press("home", *["down"] * row, "enter")
        await self.settle()
        await self.choose(function)


@pytest.mark.parametrize("size", [(120, 36), (80, 24)])
async def test_a_first_swap_succeeds_by_following_the_advice(start_still, size):
    async with start_still(size, scenario="exchange-pool", seconds=100) as (app, pilot):
        trader = Trader(app, pilot)
        await trader.make_wallet(100 * COIN)
        await pilot.press("5", "M", *"call", "enter")
        await app.wait_until(lambda: "enter to call" in app.get_text())
        await trader.open("router", "swap_exact_in")
        answer = await trader.press("try", *SWAP)
        assert answer.startswith("It would fail: more than allowed\n")
        assert "This lets router take 1 WCR from you" in answer
        assert "when" not in answer
        await app.wait_until(lambda: "again." in app.get_text())  # the last step is in view

        steps = STEP.findall(answer)
        assert [function for _, function, *_ in steps] == ["deposit", "approve"]
        for contract, function, coins, arguments in steps:
            await trader.open(contract, function)
            await trader.send(*(coins or arguments).split(", "))

        await trader.open("router", "swap_exact_in")
        assert [field.value for field in trader.desk.query("#form-args Input").results(Input)] == [*SWAP]
        answer = await trader.press("try", *SWAP)
        assert "coin: Transfer sender Maya, receiver pool, amount 1 WCR" in answer
        assert "pool: Swap " in answer
        assert "unknown" not in answer
        await trader.send(*SWAP)
        assert [holding.token.symbol for holding in app.payments.list_holdings(app.wallets.account.address)] == ["USD"]


async def test_enter_on_the_source_opens_the_form_and_a_missed_deadline_suggests_no_time(start_still):
    async with start_still(scenario="exchange-pool", seconds=100) as (app, pilot):
        trader = Trader(app, pilot)
        await trader.make_wallet(100 * COIN)
        await pilot.press("5", "v", "enter")
        await app.wait_until(lambda: trader.desk.has_focus_within)
        await trader.open("router", "swap_exact_in")
        answer = await trader.press("try", *SWAP[:-1], "1")
        assert "too late" in answer
        assert not re.search("when|wait|approve", answer)


async def test_the_review_names_the_missing_approval(start_still):
    async with start_still((80, 24), scenario="exchange-pool", seconds=100) as (app, pilot):
        trader = Trader(app, pilot)
        await trader.make_wallet(100 * COIN)
        await pilot.press("5")
        await trader.settle()
        coin, _, pool, router = trader.view._deployed
        account = app.wallets.account
        arguments = COIN, 1, coin.address, [pool.address], account.address, 2**40
        call = build_call(router.address, router.abi.get_function("swap_exact_in"), arguments)
        app.run_worker(review_and_send(app, app.payments.prepare(account, call, gas_limit=500_000), ""))
        await app.wait_until(
            lambda: isinstance(app.screen, ReviewDialog) and "approve(router, 1 WCR)" in app.get_text()
        )
        assert "The call will fail: more than allowed." in app.get_text()
