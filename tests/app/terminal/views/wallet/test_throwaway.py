"""Throwaway accounts outlast the program, until the user keeps or deletes them."""

import signal
from contextlib import closing

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.errors import StorageError
from app.base.storage.keystore import Keystore
from app.base.storage.throwaway_file import StoredPhrase, ThrowawayFile
from app.terminal.application import ChainroomApp
from app.terminal.audience import Audience
from app.terminal.participant import Joined
from app.terminal.wallet_dialogs.restore import RestoreWallet
from chain.wallet.secret import Secret
from tests.helpers.real_terminal import Terminal
from tests.helpers.wallet_player import PASSWORD, PHRASE, keep_account, play, store_wallet
from tests.helpers.wallet_steps import choose, fill

SIZE = (80, 24)
WRITE = "app.base.storage.throwaway_file.write_whole"
AT_RISK = "This account will be lost when you quit."


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


def refuse(path, _):
    raise StorageError("cannot be written: Read-only file system", path)


@pytest.fixture
def unwritable(monkeypatch):
    monkeypatch.setattr(WRITE, refuse)


def is_in_journal(content, home):
    return any(content in path.read_bytes() for path in home.rglob("*.journal"))


@pytest.mark.e2e
@pytest.mark.needs("pseudo-terminals")
@pytest.mark.parametrize("name", ["SIGHUP", "SIGKILL"])
def test_the_account_and_its_coins_survive_the_window(home, name):
    with closing(Terminal(home, "play", "sandbox")) as terminal:
        terminal.wait_for("3 Wallet")
        terminal.press("3")
        terminal.wait_for("Get coins")
        terminal.press("f")
        terminal.wait_for("← faucet")
        terminal.wait_until(lambda _: is_in_journal(b"request-coins", home), "the journal has no request")
        terminal.leave(getattr(signal, name))
    with closing(Terminal(home)) as terminal:
        terminal.wait_for("3 Wallet")
        terminal.press("3")
        assert "Throwaway · unlocked" in terminal.wait_for("← faucet")
        terminal.press("q")
        assert terminal.leave() == 0
    [stored] = ThrowawayFile(home).read()
    files = [path for path in home.rglob("*") if path.is_file()]
    assert [path.name for path in files if stored.phrase.reveal().encode() in path.read_bytes()] == ["throwaway.json"]


async def test_only_a_stored_wallet_ends_the_file(home):
    async with play(home, SIZE, scenario="quiet") as player:
        await player.press("3", "f")
        await player.see("This account has no password.", "[w] Keep it")
        await player.press("l")
        await player.see("A throwaway account is in no wallet. Press w")
        await player.press("r")
        await player.expect(RestoreWallet)
        await player.see("Your throwaway accounts stay")
        await player.press("escape", "w")
        await player.see("Keep this account")
        await player.press("escape")
        await player.home_again()
        assert ThrowawayFile(home).read()
        await keep_account(player)
        assert not list(home.glob("throwaway*"))


async def test_the_list_of_wallets_offers_them_and_the_menu_deletes_them(home):
    async with play(home, SIZE, scenario="quiet") as player:
        await player.press("3", "f", "W")
        await player.see("Throwaway 2")
    Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with play(home, SIZE, scenario="quiet") as player:
        await player.press("3")
        await player.see("Maya · locked")
        await choose(player, "switch_wallet")
        await player.see("● Wallet", "2 accounts")
        await player.click("○ Throwaway accounts")
        await player.see("Throwaway · unlocked")
        await choose(player, "delete_wallet")
        await player.see("This deletes 2 throwaway accounts")
        await fill(player, "yes")
        await player.see("Type the word delete")
        assert ThrowawayFile(home).read()
        await fill(player, "delete")
        await player.see("The throwaway accounts are deleted.", "Maya · locked")
        assert not list(home.glob("throwaway*"))


async def test_an_account_that_is_deleted_during_the_review_pays_nothing(home):
    async with play(home, SIZE, scenario="quiet") as player:
        await player.press("3", "f")
        await player.advance_until(lambda: player.payments and player.payments[0].state == "confirmed")
        await player.pay("Omar", "1")
        ThrowawayFile(home).erase(player.app.wallets.throwaway.phrase)
        player.app.wallets.poll()
        await player.press("enter")
        await player.see("Nothing was sent", "You don't have a wallet yet")


def test_a_participant_and_an_audience_have_none(home):
    ThrowawayFile(home).store(StoredPhrase(Secret(PHRASE), 1))
    assert ChainroomApp().wallets.account.label == "Throwaway"
    for app in (Joined(None, 0), Audience(home)):
        assert (app.wallets.account, app.wallets.others) == (None, ())


@pytest.mark.usefixtures("unwritable")
async def test_without_its_file_the_account_is_offered_on_the_way_out(home):
    async with play(home, SIZE, scenario="quiet") as player:
        await player.press("3", "f")
        await player.see(AT_RISK, "Read-only file system")
        for key in "rq":
            await player.press(key)
            await player.see("Keep your throwaway account?")
            await player.press("escape")
            await player.home_again()
        await player.press("q")
        await player.see("Keep your throwaway account?")
        await player.press("enter")
        await store_wallet(player)
        await player.see("[↵] Quit")


@pytest.mark.parametrize("is_ended_at_once", [False, True])
async def test_the_account_is_stored_as_soon_as_there_is_room(home, monkeypatch, is_ended_at_once):
    monkeypatch.setattr("app.terminal.application.NOTE_EVERY_S", 3600 if is_ended_at_once else 0.1)
    async with play(home, SIZE, scenario="quiet") as player:
        with monkeypatch.context() as full_disk:
            full_disk.setattr(WRITE, refuse)
            await player.press("3", "f")
            await player.see(AT_RISK)
        if is_ended_at_once:
            await player.app._quit(128 + signal.SIGTERM)
        else:
            await player.until(lambda: AT_RISK not in player.text)
        [stored] = ThrowawayFile(home).read()
        assert stored.phrase == player.app.wallets.throwaway.phrase
