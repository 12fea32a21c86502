"""Restoring a wallet from its recovery phrase, typed word by word, typed very fast, or pasted."""

from contextlib import suppress
from pathlib import Path
from random import Random

import pytest
from textual import events
from textual.widgets import Input

from app.terminal.wallet_dialogs.restore import PhraseFields, RestoreWallet
from chain.errors import ChainroomError
from chain.wallet.derivation import derive_key, get_path
from chain.wallet.mnemonic import build_phrase, check_phrase, to_seed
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
        await player.see("Word 5, 'abandom', is not in the English list. Similar words: abandon")
        assert dialog.focused is words[4]
        words[4].value = ""
        await player.pause()
        assert "is not in the English list" not in player.text
        await player.press("z", "o", "o", "enter")  # no word is missing: enter checks them all
        await player.see("Every word is in the English list, but the checksum does not match")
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
        await player.see("✖3", "✖ Word 3, 'thnk', is not in the English list. Similar words: thank")
        words[2].value = "thank"
        await player.until(lambda: "is not in the English list" not in player.text, "named no more")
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
        await player.see("existing wallets won't be changed")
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
        await player.until(lambda: "because the account is the same" in player.app.notices[-1])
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


def build_long_phrase(count: int, *, has_valid_beginning: bool) -> list[str]:
    """Return a phrase whose first 12 words are, or are not, a phrase of their own."""
    random = Random(1)
    while True:
        words = build_phrase(random.randbytes(count * 4 // 3), "english").reveal().split()
        is_valid = False
        with suppress(ChainroomError):
            is_valid = bool(check_phrase(" ".join(words[:12]), "english"))
        if is_valid == has_valid_beginning:
            return words


def type_quickly(player: Player, text: str) -> None:
    names = {" ": "space", "\t": "tab", "\r": "enter"}
    for letter in text:
        player.app.post_message(events.Key(names.get(letter, letter), letter))


@pytest.mark.parametrize(
    ("count", "separator", "after_twelve", "has_valid_beginning"),
    [
        (24, " ", " ", True),
        (24, "\t", "\t", True),
        (24, "\r", "\r", True),
        (24, " ", "\r", True),
        (24, " ", " \r", False),
        (18, "\r", "\r", False),
    ],
)
async def test_the_form_grows_with_a_longer_phrase(home, count, separator, after_twelve, has_valid_beginning):
    phrase = build_long_phrase(count, has_valid_beginning=has_valid_beginning)
    async with play(home, (80, 24), scenario="quiet") as player:
        dialog, words = await start(player)
        type_quickly(player, separator.join(phrase[:12]) + after_twelve + separator.join(phrase[12:]))
        await player.until(lambda: [word.value for word in words[:count]] == phrase)
        assert dialog.focused is words[count - 1]
        await player.see(f"{count} words", phrase[-1])
        await player.press("enter")
        if count < 24:
            await player.see("Press enter again")
            await player.press("enter")
        await finish(player)
        expected = derive_key(to_seed(check_phrase(" ".join(phrase))), get_path(0))
        assert player.app.wallets.account.address == expected.address


async def test_a_phrase_can_be_pasted_in_halves_and_further_words_go_nowhere(home):
    phrase = build_long_phrase(24, has_valid_beginning=True)
    async with play(home, (80, 24), scenario="quiet") as player:
        _, words = await start(player)
        for half in phrase[:12], phrase[12:]:
            player.app.post_message(events.Paste(" ".join(half)))
        type_quickly(player, " quiz menu")
        await player.see("at most 24 words")
        assert [word.value for word in words] == phrase


async def test_a_forgotten_password_costs_no_account_and_no_name(home):
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        wallets.add_account("Main")
        wallets.hide_account(wallets.add_account("Tools", "ethereum"), is_hidden=True)
        wallets.add_watched("Bakery", "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
        wallets.add_policy(wallets.build_policy(2, ["Maya", "Main"]), "Both")
        before = wallets.get_all()
        await player.press("l", "l")
        await player.click("Forgot it?")
        await player.expect(RestoreWallet)
        type_quickly(player, PHRASE + "\r")
        await finish(player)
        assert wallets.name == "Wallet 2"
        assert wallets.get_all() == before


async def test_a_stray_letter_after_the_last_word_can_be_deleted(home: Path) -> None:
    async with play(home) as player:
        await start(player)
        await player.press(*("space" if letter == " " else letter for letter in f"{PHRASE} x"))
        await player.see("15 words")
        await player.press("backspace", "enter")
        await player.see("The phrase is valid")


@pytest.mark.parametrize("separator", [" ", "\r", "paste"])
async def test_the_cursor_goes_to_a_misspelt_word(home: Path, separator: str) -> None:
    phrase = PHRASE.split()
    phrase[4] = "abandom"
    async with play(home, (80, 24), scenario="quiet") as player:
        dialog, words = await start(player)
        if separator == "paste":
            player.app.post_message(events.Paste(" ".join(phrase)))
        else:
            type_quickly(player, separator.join(phrase) + "\r")
        await player.until(lambda: words[11].value == "about" and dialog.focused is words[4])
        await player.see("Word 5, 'abandom'")
        type_quickly(player, "abandon\r")
        await player.see("The phrase is valid")


@pytest.mark.parametrize("is_pasted", [False, True])
async def test_the_rest_of_a_longer_phrase_does_not_replace_a_misspelt_word(home: Path, is_pasted: bool) -> None:
    phrase = build_long_phrase(24, has_valid_beginning=False)
    phrase[4] += "x"
    async with play(home, (80, 24), scenario="quiet") as player:
        _, words = await start(player)
        for half in " ".join(phrase[:12]), " ".join(phrase[12:]):
            if is_pasted:
                player.app.post_message(events.Paste(half))
            else:
                type_quickly(player, half + "\r")
        await player.until(lambda: [word.value for word in words] == phrase)


@pytest.mark.parametrize("ways", [["ctrl+a"], ["click", "end", "ctrl+u"]], ids=["selected", "clicked"])
async def test_a_wrong_guess_stays_in_the_word_that_the_user_chose(home: Path, ways: list[str]) -> None:
    phrase = "legal winner thank year wave {} worth useful legal winner thank yellow"
    async with play(home, (80, 24), scenario="quiet") as player:
        _, words = await start(player)
        player.app.post_message(events.Paste(phrase.format("sasugea")))
        await player.see("Word 6")
        for way in ways:
            await (player.pilot.click(words[5]) if way == "click" else player.press(way))
        await player.press(*"salad", "space")
        assert " ".join(word.value for word in words).strip() == phrase.format("salad")


async def test_two_spellings_of_a_new_password_match(home: Path) -> None:
    async with play(home, (80, 24), scenario="quiet") as player:
        await start(player)
        type_quickly(player, PHRASE + "\r")
        await player.see("The phrase is valid")
        for spelling in "\u00f1", "n\u0303":
            player.app.post_message(events.Paste(PASSWORD + spelling))
            await player.press("enter")
        await player.home_again()
        assert not player.app.wallets.is_locked


async def test_words_without_accents_restore_the_same_account(home):
    async with play(home) as player:
        dialog, words = await start(player)
        words[0].post_message(events.Paste("abaco " * 11 + "abierto"))
        await player.until(lambda: dialog.query_one(PhraseFields).language == "spanish", "language found")
        words[0].focus()
        await player.press("ctrl+a", *"ano", "tab")  # other words begin with it, too
        await player.until(lambda: words[0].value == "año")
        assert "✖" not in player.text
        words[0].value = "abaco"
        await player.click("Check the words")
        await finish(player)
        seed = to_seed(check_phrase("ábaco " * 11 + "abierto"))
        assert player.app.wallets.accounts[0].address == derive_key(seed).address
