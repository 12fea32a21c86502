"""Creating a wallet, step by step, with all possible errors."""

import re
import threading
from pathlib import Path
from typing import Any

import pytest
from textual import events
from textual.widgets import Input

from app.terminal.shell.forms import Field
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.steps import WordGrid
from app.views.wallet.wallet import Wallets
from tests.helpers.quiet_pilot import PATIENCE_S, USER_TIME
from tests.helpers.wallet_player import PASSWORD, Player, keep_account, play


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def show_words(player: Player, key: str = "1") -> tuple[CreateWallet, list[str]]:
    """Continue to the recovery phrase, which is still masked."""
    await player.press("w")
    dialog = await player.expect(CreateWallet)
    await player.press(key)
    await player.see("step 2/4")
    return dialog, dialog.query_one(WordGrid)._phrase.reveal().split()


async def ask_password(player: Player) -> CreateWallet:
    """Continue to the password."""
    dialog, words = await show_words(player)
    await player.press("r", "enter")
    for field in dialog.form.query(Field):
        field.control.value = words[int(str(field.name).removeprefix("word-"))]
    await player.press("enter")
    await player.see("step 4/4")
    return dialog


async def test_words_stay_masked_until_revealed_and_wrong_words_are_reported(home: Path) -> None:
    async with play(home) as player:
        dialog, words = await show_words(player, "2")
        assert len(words) == 24
        await player.see("•••••••")
        assert not any(re.search(rf"\b{word}\b", player.text) for word in words if len(word) > 6)
        await player.press("right", "enter")
        await player.see("Press r to show the words, then write them down.")
        await player.press("r")
        await player.see(*words)
        await player.press("r")
        await player.see("•••••••")
        await player.until(lambda: not player.app.focused.has_class("-active"))  # the button was pressed just now
        await player.press("enter")
        await player.until(lambda: len(dialog.form.query(Field)) == 3)
        await player.press("enter", "enter", "enter")
        fields = list(dialog.form.query(Field))
        first = int(str(fields[0].name).removeprefix("word-"))
        await player.see(f"Word {first + 1} is missing")
        await player.type("zzzz")
        fields[1].control.value = fields[2].control.value = words[0]
        await player.press("enter")
        await player.see(f"Word {first + 1} is wrong.")
        assert dialog.focused is fields[0].control
        fields[0].control.value = words[first]
        fields[1].control.value = words[int(str(fields[1].name).removeprefix("word-"))]
        await player.press("enter")
        await player.see("is wrong.")
        await player.until(lambda: dialog.focused is fields[2].control)
        assert fields[2].control.selected_text == words[0]
        await player.press("escape")
        await player.see("step 2/4", "•••••••")
        await player.press("escape", "escape")
        await player.home_again()
        assert not (home / "wallet.json").exists()


async def test_presenter_mode_never_shows_words(home: Path) -> None:
    async with play(home) as player:
        player.app.is_presenting = True
        dialog, words = await show_words(player)
        await player.press("r")
        await player.see("Presenter mode hides secrets")
        dialog.query_one(WordGrid).reveal(is_revealed=True)
        await player.pause()
        assert not any(word in player.text for word in words if len(word) > 6)


async def test_explains_a_weak_password_and_warns_about_a_passphrase(home: Path) -> None:
    async with play(home) as player:
        dialog = await ask_password(player)
        assert "✖" not in player.text, "nothing is wrong before anything is typed"
        await player.press("enter", "enter")
        await player.see("has 0 characters. Use at least 8")
        await player.type("password1")
        await player.see("one of the first that attackers would try")
        await player.press("tab", "x")
        await player.see("one of the first that attackers would try")  # while the next field is filled in, too
        await player.press("enter", *"zebra")  # a new password replaces the hidden one
        assert dialog.form.query_one("#password", Input).value == "zebra"
        assert not dialog.form.query_one("#again", Input).value, "the whole new password must be repeated"
        dialog.form.query_one("#password", Input).value = ""
        for letter in f"{PASSWORD}\t{PASSWORD[:5]}":  # a fast typist: the keys after tab belong to the next field
            player.app.post_message(events.Key("tab" if letter == "\t" else letter.replace(" ", "space"), letter))
        await player.see("•••••  ")
        assert "don't match" not in player.text, "it isn't complete yet"
        await player.type("!")
        await player.see("The passwords don't match")
        assert PASSWORD not in player.text
        dialog.form.query_one("#again", Input).value = PASSWORD
        await player.until(lambda: "The passwords don't match" not in player.text)
        await player.click("Optional: passphrase")
        await player.see("the other words can't open this wallet")
        await player.press("enter", "enter")
        await player.see("Enter a passphrase, or")
        await player.pause()  # the new line moves the buttons
        await player.click("Optional: passphrase")
        await player.until(lambda: "other words can't open" not in player.text)


async def test_input_during_key_derivation_is_harmless(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    may_go = threading.Event()
    create = Wallets.create

    def create_slowly(self: Wallets, *args: Any, **options: Any) -> Any:
        assert may_go.wait(PATIENCE_S)
        return create(self, *args, **options)

    monkeypatch.setattr(Wallets, "create", create_slowly)
    monkeypatch.setattr("app.terminal.shell.input_queue.PATIENCE_S", 0.1)
    async with play(home) as player:
        dialog = await ask_password(player)
        for _ in range(2):
            await player.type(PASSWORD)
            await player.press("enter")
        await player.see("one moment")
        await player.press("enter", "escape", "enter")
        assert "step 4/4" in player.text
        may_go.set()
        await player.see("Your wallet is ready")
        assert not dialog.query(WordGrid), "the words are gone"
        await player.press("escape")
        await player.until(lambda: player.payments, "coins all the same")


async def test_keeping_the_key_keeps_all_throwaway_accounts(tmp_path: Path) -> None:
    async with play(tmp_path, (80, 24), scenario="quiet") as player:
        await player.press("3", "f", "W")
        await player.see("Throwaway 2")
        addresses = [account.address for account in player.app.wallets.accounts]
        await keep_account(player)
        assert len(set(addresses)) == 2
        assert [account.address for account in player.app.keystore.get_accounts()] == addresses
        assert player.app.account.address == addresses[1]


async def test_a_double_enter_does_not_get_past_the_words(home: Path) -> None:
    async with play(home, (80, 24), scenario="quiet") as player:
        await player.press("3")
        _, words = await show_words(player)
        with USER_TIME.hurry():
            await player.press("enter")
            await player.see(*words)
            await player.press("enter")
            await player.see("Write the words down first", *words)
        await player.until(lambda: not player.app.focused.has_class("-active"))  # the button was pressed just now
        await player.press("enter")
        await player.see("check your copy")


async def test_says_when_going_back_has_drawn_new_words(home: Path) -> None:
    async with play(home) as player:
        await show_words(player)
        assert "new words" not in player.text
        await player.press("escape")
        await player.see("step 1/4")
        await player.press("1")
        await player.see("These are new words.")
