"""Users who write, deploy and call their own contracts on the Contracts screen."""

import json
import re

from textual import events
from textual.widgets import Button, Input, OptionList

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.paths import get_wallet_file
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.views.contracts.contracts import ContractsView
from app.terminal.views.contracts.desk import ContractDesk
from app.terminal.views.contracts.editor import ArtifactDialog
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.widgets.virtual_table import VirtualTable
from chain.simulation.commands import RequestCoins
from chain.wallet.secret import Secret


class Person:
    """A user on the contracts screen."""

    def __init__(self, app, pilot):
        self.app = app
        self.pilot = pilot

    @property
    def view(self):
        return self.app.home.query_one(ContractsView)

    @property
    def desk(self):
        return self.app.home.query_one(ContractDesk)

    async def settle(self):
        for _ in range(4):
            self.app.show()
        await self.pilot.pause()

    async def make_wallet(self, coins):
        account = Keystore(get_wallet_file(), cost=CHEAPEST).create(
            Secret("abandon " * 11 + "about"), Secret("violet tractor 81"), label="Maya"
        )
        wallets = self.app.wallets
        wallets.reload()
        wallets.unlock(Secret("violet tractor 81"))
        self.app.submit(RequestCoins(0, account.address, coins))
        self.app.play(60)
        await self.pilot.pause()

    async def paste_artifact(self, document, choose):
        await self.pilot.press("L")
        await self.app.wait_until(lambda: isinstance(self.app.screen, ArtifactDialog))
        self.app.screen.query_one(Input).post_message(events.Paste(json.dumps(document, indent=2)))
        dialog = self.app.screen
        await self.app.wait_until(
            lambda: isinstance(self.app.screen, ChoiceDialog) and self.app.screen.query(OptionList)
        )
        assert dialog.query_one(Input).value == ""  # it never went through the field
        self.app.screen.query_one(OptionList).highlighted = choose
        await self.pilot.press("enter")
        await self.app.wait_until(lambda: self.app.screen is self.app.home and bool(self.view.library.own))
        await self.settle()

    async def choose(self, name):
        """Select a function; an empty name is the constructor."""
        options = self.desk.query_one(OptionList)
        options.highlighted = next(
            index for index, function in enumerate(self.desk.functions) if name in (function.name, function.signature)
        )
        await self.app.wait_until(lambda: self.desk._chosen is self.desk.functions[options.highlighted])
        await self.pilot.pause()

    async def press(self, button, *texts):
        """Fill in the form, press one of its buttons, and return the answer."""
        fields = list(self.desk.query("#form-args Input").results(Input))
        for field, text in zip(fields, texts, strict=True):
            field.value = text
        self.desk.answer("")
        self.desk.query_one(f"#form-{button}", Button).press()
        await self.app.wait_until(lambda: self.read() or isinstance(self.app.screen, ReviewDialog))
        return self.read()

    async def send(self, *texts):
        """Fill in the form, review, sign, and wait for a block."""
        await self.press("send", *texts)
        await self.app.wait_until(lambda: isinstance(self.app.screen, ReviewDialog))
        await self.pilot.pause()
        review = self.app.get_text()
        await self.pilot.press("enter")
        await self.app.wait_until(lambda: self.app.screen is self.app.home and "Sent" in self.read())
        self.app.play(120)
        await self.settle()
        return review

    def read(self):
        return str(self.desk.query_one("#form-answer").content)

    async def inspect_step(self, panel):
        """Show a panel of the selected contract, and return its table."""
        self.view.show_panel(panel)
        await self.settle()
        table = self.view.query_one(f"#panel-{panel}", VirtualTable)
        return [" | ".join(cell.text for cell in table.get_row(row)) for row in range(table.count)]


class Student(Person):
    async def see(self, pattern, *keys):
        """Press keys, and wait for a text."""
        await self.pilot.press(*keys)
        await self.app.wait_until(lambda: re.search(pattern, self.app.get_text()))
        await self.settle()

    async def arrive(self, scenario):
        await self.app.wait_until(lambda: self.app.run_shown.simulation.scenario.name == scenario)
        self.app.play(120)
        await self.settle()

    async def compile(self, source, expected):
        await self.pilot.press("3", "f")
        self.app.play(90)
        await self.see("Edit a contract", "5", "n")
        self.app.post_message(events.Paste(source))
        await self.see("Solidity +▼")
        await self.see(expected, "ctrl+r")
