"""An exercise as courses set it: two callers, an owner, a deadline, and a limit that is computed from the state."""

import re
from pathlib import Path

import pytest
from textual.widgets import Input

from app.run.saves.starting import DEFAULT_SCENARIO
from app.terminal.shell.dialogs import ChoiceDialog
from app.views.contracts.ether import WORKSHOP
from chain.wallet.address import encode_ethereum_address
from tests.helpers.contract_author import Student

pytestmark = pytest.mark.usefixtures("solidity")
VIEWS = ("contracts", "wallet")
LOAN = (Path(__file__).parents[4] / "chain/contracts/material/Loan.sol").read_text(encoding="utf-8")
WEEK_S = 7 * 86_400


class Borrower(Student):
    async def call_from(self, name, *keys):
        """Open the list of senders, and choose one with keys."""
        self.desk.query_one("#form-from").focus()
        await self.pilot.press("enter")
        await self.app.wait_until(lambda: isinstance(self.app.screen, ChoiceDialog))
        await self.see("new throwaway account")
        await self.see(f"from +{name} ▾", *keys, "enter")

    async def call_at(self, when):
        """Type a time and press enter, which asks or tries."""
        field = self.desk.query_one("#form-when", Input)
        field.clear()
        field.focus()
        self.desk.answer("")
        await self.pilot.press(*when, "enter")
        await self.app.wait_until(self.read)
        return self.read()

    async def debug(self, pattern, *keys):
        self.desk.query_one("#form-debug").press()
        await self.see("which was not sent")
        await self.see(pattern, *keys)
        await self.see("Step through", "escape")


def read_numbers(answer):
    return [int(number.replace(" ", "")) for number in re.findall(r"^(?:time|number)  ([\d ]+)$", answer, re.MULTILINE)]


async def test_a_loan_with_an_owner_and_a_deadline(start_still):
    async with start_still(size=(80, 24), scenario=DEFAULT_SCENARIO) as (app, pilot):
        student = Borrower(app, pilot)
        await student.compile(LOAN, r"Loan \(not deployed")
        await student.arrive(WORKSHOP)
        await student.see("30 minutes or 7 days", "enter")
        assert "604 800" in await student.send("7 days")

        await student.choose("deposit")
        await student.call_from("Throwaway 2", "end")
        assert "arrive with the next block" in await student.press("try", "2 ether")
        app.play(120)
        review = await student.send("2 ether")
        assert encode_ethereum_address(student.view.get_deployed().address) in review

        await student.choose("borrow")
        assert "over the limit" in await student.press("try", "1.7 ether")
        state = r"collateral\[Throwaway 2\] +uint256 +2 ether.*owner +address +Throwaway .*debts\[Throwaway\] "
        await student.debug(rf"(?s)limit +uint256 +1\.6 ether.*{state}")

        await student.choose("seize")
        assert "NotOwner(caller=Throwaway 2)" in await student.press("try", "Throwaway 2")
        await student.call_from("Throwaway", "home")
        assert re.search("(?s)In 6 days.*too early.*would succeed in 7 days", await student.call_at("6 days"))
        assert "such as 3 days" in await student.call_at("soon")
        answer = await student.call_at("7 days")
        assert re.match(r"In 7 days: timestamp 1 767 83\d \d{3}, block #60\d{3}\nIt would succeed", answer)
        assert "Seized previous zero address, debtor Throwaway 2, amount 2 ether" in answer
        await student.debug(r"(?s)In 7 days.*block\.timestamp +uint256 +1 767 83", "end")
        assert "only “Try” can run a call at a later time" in await student.press("send", "Throwaway 2")

        await student.choose("clock")
        time_s, number = read_numbers(await student.call_at(""))
        assert read_numbers(await student.call_at("1 weeks")) == [time_s + WEEK_S, number + WEEK_S // 10]

        await student.see(encode_ethereum_address(app.wallets.account.address), "escape", "3")
        assert "cr1" not in app.get_text()
