"""Throwaway accounts and their file, as several windows see them."""

import errno
import os
from concurrent.futures import ThreadPoolExecutor
from threading import Barrier

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.errors import ChangedFile, StorageError, WeakPassword
from app.base.storage.keystore import Keystore
from app.base.storage.settings import Settings
from app.base.storage.throwaway_file import ThrowawayFile
from app.views.wallet.wallet import Wallets
from chain.wallet.secret import Secret

PASSWORD = Secret("violet tractor 81")
OTHER = Secret("legal winner thank year wave sausage worth useful legal winner thank yellow")


@pytest.fixture
def notices():
    return []


@pytest.fixture
def open_window(tmp_path, notices):
    def open_wallets():
        keystore = Keystore(tmp_path / "wallet.json", cost=CHEAPEST)
        return Wallets(keystore, notices.append, throwaway_file=ThrowawayFile(tmp_path, notices.append))

    return open_wallets


def list_addresses(wallets):
    return [account.address for account in wallets.accounts]


def find_files_with(phrase, folder):
    return sorted(path.name for path in folder.iterdir() if phrase.reveal().encode() in path.read_bytes())


def test_one_private_file_keeps_the_accounts(open_window, tmp_path):
    first = open_window()
    assert not list(tmp_path.iterdir())
    first.take_account()
    first.add_throwaway()
    assert find_files_with(first.throwaway.phrase, tmp_path) == ["throwaway.json"]
    assert os.name == "nt" or (tmp_path / "throwaway.json").stat().st_mode & 0o777 == 0o600

    second = open_window()
    assert list_addresses(second) == list_addresses(first)
    assert second.get_key(second.accounts[1]).address == first.accounts[1].address


def test_windows_that_act_at_once_share_the_phrase_and_lose_no_account(open_window):
    windows = [open_window() for _ in range(4)]
    barrier = Barrier(len(windows))

    def make_two(wallets):
        barrier.wait()
        return wallets.throwaways.begin().accounts[0].address, wallets.add_throwaway().number

    with ThreadPoolExecutor(len(windows)) as pool:
        addresses, numbers = zip(*pool.map(make_two, windows), strict=True)
    assert len(set(addresses)) == 1
    assert sorted(numbers) == [1, 2, 3, 4]
    assert len(open_window().accounts) == 5


def test_keeping_takes_another_windows_accounts_along_and_leaves_no_copy(open_window, tmp_path):
    first = open_window()
    first.take_account()
    throwaway = first.throwaway
    second = open_window()
    second.add_throwaway()
    addresses = list_addresses(second)
    for name in (".throwaway.json.0a1b2c.tmp", "throwaway.json.bak", "throwaway.json.damaged-20260101-000000"):
        (tmp_path / name).write_bytes((tmp_path / "throwaway.json").read_bytes())

    first.keep_throwaway(throwaway, PASSWORD, "Main")
    assert list_addresses(first) == addresses
    assert not first.others
    with pytest.raises(ChangedFile):
        second.add_throwaway()
    assert second.throwaways.synchronize()
    assert find_files_with(throwaway.phrase, tmp_path) == []
    second.poll()
    assert (second.throwaway, second.is_locked, list_addresses(second)) == (None, True, addresses)


def test_a_failure_while_keeping_deletes_nothing(open_window, tmp_path, monkeypatch):
    wallets = open_window()
    wallets.take_account()
    wallets.add_throwaway()
    content = (tmp_path / "throwaway.json").read_bytes()
    with pytest.raises(WeakPassword):
        wallets.keep_throwaway(wallets.throwaway, Secret("a"), "Main")

    def fail(*_, **_options):
        raise StorageError("The disk is full.")

    monkeypatch.setattr("app.base.storage.database.write_whole", fail)
    with pytest.raises(StorageError, match="full"):
        wallets.keep_throwaway(wallets.throwaway, PASSWORD, "Main")
    assert (tmp_path / "throwaway.json").read_bytes() == content
    assert not wallets.keystore.exists()
    assert len(wallets.accounts) == len(open_window().accounts) == 2


def test_one_write_keeps_all_accounts_and_no_message_denies_it(open_window, tmp_path, monkeypatch, notices):
    wallets = open_window()
    wallets.settings = Settings(tmp_path / "settings.json")
    addresses = [wallets.add_throwaway().address for _ in range(3)]

    def fill_up(_):
        if wallets.keystore.exists():
            raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(os, "fsync", fill_up)
    wallets.keep_throwaway(wallets.throwaway, PASSWORD, "Main")
    assert list_addresses(open_window()) == addresses
    assert notices == ["Another wallet than this one may open next time: No space left on device."]


def test_accounts_that_another_window_has_kept_get_no_second_wallet(open_window):
    first = open_window()
    first.take_account()
    second = open_window()
    first.keep_throwaway(first.throwaway, PASSWORD, "Main")
    with pytest.raises(ChangedFile, match="has kept these accounts"):
        second.keep_throwaway(second.throwaway, PASSWORD, "Main")
    assert len(second.list_wallets()) == 1


def test_a_deletion_covers_only_what_was_confirmed_and_reaches_every_window(open_window, tmp_path, notices):
    first = open_window()
    first.take_account()
    throwaway = first.throwaway
    second = open_window()
    second.add_throwaway()
    with pytest.raises(ChangedFile):
        first.delete_throwaway(throwaway, 1)
    first.delete_throwaway(throwaway, 2)
    assert not notices
    second.poll()
    assert first.account is second.account is None
    assert notices == ["Another program has deleted the throwaway accounts."]
    assert find_files_with(throwaway.phrase, tmp_path) == []
    assert second.take_account().address != throwaway.accounts[0].address


def test_a_wallet_opens_first_and_commands_see_no_throwaway_account(open_window, tmp_path):
    wallets = open_window()
    account = wallets.take_account()
    assert not Wallets(Keystore(tmp_path / "wallet.json")).exists
    wallets.create(OTHER, PASSWORD)
    wallets.lock()

    wallets = open_window()
    assert wallets.account.label == "Main"
    assert not Wallets(wallets.keystore).others
    wallet = wallets.summary
    wallets.switch(*wallets.others)
    assert (wallets.account, wallets.is_locked) == (account, False)
    wallets.switch(wallet)
    assert (wallets.account.label, wallets.is_locked) == ("Main", True)
    wallets.delete_wallet(wallet)
    assert wallets.account == account


def test_a_damaged_file_is_set_aside_and_outlasts_later_accounts(open_window, tmp_path, notices):
    open_window().take_account()
    path = tmp_path / "throwaway.json"
    damaged = path.read_bytes()[:-5]
    path.write_bytes(damaged)
    wallets = open_window()
    assert (wallets.account, path.read_bytes()) == (None, damaged)
    assert "cannot be read" in notices[0]

    wallets.take_account()
    assert wallets.throwaway.is_stored
    wallets.keep_throwaway(wallets.throwaway, PASSWORD, "Main")
    [kept] = tmp_path.glob("throwaway*")
    assert kept.read_bytes() == damaged
    assert kept.name in notices[-1]


@pytest.mark.parametrize(("act", "count"), [(Wallets.poll, 1), (Wallets.add_throwaway, 2)])
def test_an_open_window_repairs_a_damaged_file(open_window, tmp_path, act, count):
    wallets = open_window()
    account = wallets.take_account()
    (tmp_path / "throwaway.json").write_bytes(b"")
    os.utime(tmp_path / "throwaway.json", (0, 0))
    act(wallets)
    accounts = open_window().accounts
    assert (accounts[0], len(accounts)) == (account, count)


def test_the_file_of_a_newer_version_stays_as_it_is(open_window, tmp_path):
    content = b'{"chainroom":{"1":{"kind":"throwaway","format":2}}}'
    (tmp_path / "throwaway.json").write_bytes(content)
    wallets = open_window()
    account = wallets.take_account()
    assert wallets.throwaway.is_at_risk(account)
    wallets.keep_throwaway(wallets.throwaway, PASSWORD, "Main")
    assert (tmp_path / "throwaway.json").read_bytes() == content


def test_accounts_are_stored_once_the_disk_has_room_again(open_window, monkeypatch, notices):
    def fail(*_):
        raise OSError(errno.ENOSPC, "No space left on device")

    wallets = open_window()
    with monkeypatch.context() as patch:
        patch.setattr(os, "fsync", fail)
        account = wallets.take_account()
        assert not wallets.throwaways.synchronize()
    assert len(notices) == 1
    assert wallets.throwaways.synchronize()
    assert open_window().account == account
