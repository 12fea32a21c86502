"""Restoring a wallet from its recovery phrase, typed word by word, typed very fast, or pasted."""

from pathlib import Path

import pytest
from textual import events
from textual.widgets import Input

from app.terminal.wallet_dialogs.restore import PhraseFields, RestoreWallet
from chain.wallet.derivation import derive_key, get_path
from chain.wallet.mnemonic import check_phrase, to_seed
from tests.helpers.wallet_player import PASSWORD, PHRASE, Player, play, play_with_coins


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def start(player: Player) -> tuple[RestoreWallet, list[Input]]:
    """The dialog and its fields."""
    await player.press("3", "r")
    dialog = await player.expect(RestoreWallet)
    return dialog, list(dialog.query_one(PhraseFields).words)


async def finish(player: Player) -> None:
    """Set its password."""
    await player.see("The phrase is valid")
    for _ in range(2):
        await player.type(PASSWORD)
        await player.press("enter")
    await player.home_again()


async def test_restoring_word_by_word_reports_mistakes(home: Path) -> None:
    async with play(home) as player:
        dialog, words = await start(player)
        await player.press("a", "b", "a", "n", "d", "n")
        await player.see("not in the list; similar   1 abandon")
        await player.press("1")
        assert words[0].value == "abandon"
        assert dialog.focused is words[1]
        await player.press("a", "b", "s", "space")
        assert words[1].value == "abs", "several words begin like this"
        dialog.form.main.press()
        await player.see("Word 3 is missing")
        for field, word in zip(words, PHRASE.split(), strict=False):
            field.value = word
        words[4].value = "abandom"
        await player.pause()
        dialog.form.main.press()
        await player.see("Word 5, 'abandom', is not in the english list. Similar words: abandon")
        assert dialog.focused is words[4]
        words[4].value = ""
        await player.pause()
        assert "is not in the english list" not in player.text
        await player.press("z", "o", "o", "enter")  # no word is missing: enter checks them all
        await player.see("every word is in the english list, but the checksum does not match")
        words[4].value = "abandon"
        await player.pause()
        dialog.form.main.press()
        await player.see("The phrase is valid")
        await player.press("escape")
        assert words[4].value == "abandon", "what was typed is still there"


async def test_accepts_fast_typing_and_flags_a_wrong_word_immediately(home: Path) -> None:
    """A terminal without bracketed paste sends a phrase as keys, faster than any field can process them."""
    async with play(home, (80, 24), scenario="quiet") as player:
        await player.press("3")
        dialog, words = await start(player)
        await player.until(lambda: dialog.focused is words[0], "ready")
        for letter in "legal winn thnk year wave":
            player.app.post_message(events.Key("space" if letter == " " else letter, letter))
        await player.until(lambda: words[4].value == "wave", "typed")
        assert [field.value for field in words[:5]] == ["legal", "winner", "thnk", "year", "wave"]
        await player.see("✖3", "✖ Word 3, 'thnk', is not in the english list. Similar words: thank")
        words[2].value = "thank"
        await player.until(lambda: "is not in the english list" not in player.text, "named no more")
        await player.press("backspace", "q", "tab")
        await player.see("✖5", "✖ Word 5, 'wavq'")


async def test_restores_a_pasted_phrase_in_another_language(home: Path) -> None:
    phrase = "ábaco " * 11 + "abierto"
    assert check_phrase(phrase).language == "spanish"
    async with play(home) as player:
        dialog, words = await start(player)
        words[0].post_message(events.Paste(phrase))
        await player.until(lambda: dialog.query_one(PhraseFields).language == "spanish", "language found")
        await player.press("enter")
        await finish(player)
        assert player.app.wallets.accounts[0].label == "Main"
        assert not player.app.wallets.is_locked


async def test_restoring_a_second_wallet_keeps_the_first(home: Path) -> None:
    async with play_with_coins(home) as player:
        before = player.app.wallets.accounts[0].address
        _, words = await start(player)
        await player.see("existing wallets stay unchanged")
        words[0].post_message(events.Paste("zoo"))
        await player.until(lambda: words[0].value == "zoo", "one word, once")
        words[0].post_message(events.Paste("zoo " * 11 + "wrong"))
        await player.until(lambda: words[11].value == "wrong")
        await player.press("enter")
        await finish(player)
        assert player.app.wallets.accounts[0].address != before
        assert [entry.path.name for entry in player.app.wallets.list_wallets()] == ["wallet.json", "wallet-2.json"]


async def test_restoring_a_wallet_twice_does_not_double_its_coins(home: Path) -> None:
    async with play(home) as player:
        for _ in range(2):
            _, words = await start(player)
            words[0].post_message(events.Paste(PHRASE))
            await player.until(lambda words=words: words[11].value == "about")
            await player.press("enter")
            await finish(player)
        await player.until(lambda: "because it has the same account" in player.app.notices[-1])
        await player.press("e", *"switch", "enter")
        await player.see("1 account, the same coins as in Wallet 2")


async def test_restoring_finds_the_accounts_that_were_used(home: Path) -> None:
    async with play(home, (80, 24), scenario="quiet") as player:
        third = derive_key(to_seed(check_phrase(PHRASE)), get_path(2))
        player.app.payments.request_coins(third.address)
        await start(player)
        player.app.screen.focused.post_message(events.Paste(PHRASE))
        await player.until(lambda: not isinstance(player.app.screen.focused, Input))
        await player.press("enter")
        await finish(player)
        assert any("Found 1 more used account in this run: Account 3." in notice for notice in player.app.notices)
        await player.press("right_square_bracket")
        await player.see("Account 3", "← faucet")
