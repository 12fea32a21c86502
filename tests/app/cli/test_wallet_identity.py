"""Only the selected wallet, account or contact changes, whatever its name and whatever another process does."""

import json
import multiprocessing
import os
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from contextlib import suppress
from functools import partial
from random import Random

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.wallet_files import get_free_path, list_quietly
from app.views.wallet.wallet import Wallets
from chain.errors import ChainroomError
from chain.wallet.address import encode_address
from chain.wallet.mnemonic import build_phrase
from chain.wallet.secret import Secret

NAMES = ("0", "1", "2", "Sam", "sam", "Wallet", "Wallet 2", "wallet", "wallet-2", "wallet-3.json", "last", "sandbox")
PASSWORD = Secret("violet tractor 81")
STEPS = 3000 if os.environ.get("CHAINROOM_FULL") else 120


def read_files(home):
    """Return what is stored, without using the code under test."""
    state = {"contacts": set()}
    for path in home.glob("wallet*.json"):
        tables = json.loads(path.read_bytes())
        accounts = {row["address"]: (row["label"], row.get("hidden", False)) for row in tables["accounts"].values()}
        state[path.name] = {"name": tables.get("about", {}).get("1", {}).get("name", ""), "accounts": accounts}
    for path in home.glob("contacts.json"):
        state["contacts"] = {
            (row["label"], row["address"]) for row in json.loads(path.read_bytes())["contacts"].values()
        }
    return state


def create_wallet(keystore, random):
    with keystore.replacing() as new:
        phrase = build_phrase(random.randbytes(16), "english")
        new.create(phrase, PASSWORD, label=random.choice(NAMES), name=random.choice(("", *NAMES)))


class Question:
    """A dialog about the selected objects. Each action also applies its intended effect to the expected files."""

    def __init__(self, wallets, random):
        self.wallets = wallets
        self.wallet = wallets.summary
        self.account = random.choice(wallets.get_all())
        self.contact = random.choice(wallets.contacts or [None])
        self.name = random.choice(NAMES)
        self.address = encode_address(random.randbytes(20))
        self.rename = wallets.guard(wallets.rename_wallet)
        self.derive = wallets.guard(wallets.add_account)

    def find_wallet(self, expected):
        stored = expected[self.wallet.path.name]
        assert next(iter(stored["accounts"])) == self.wallet.accounts[0].address_text, "another wallet was changed"
        return stored

    def rename_wallet(self, expected):
        self.rename(self.name)
        self.find_wallet(expected)["name"] = self.name

    def delete_wallet(self, expected):
        self.wallets.delete_wallet(self.wallet)
        assert len(self.find_wallet(expected)["accounts"]) == len(self.wallet.accounts)
        del expected[self.wallet.path.name]

    def add_account(self, expected):
        account = self.derive(self.name)
        self.find_wallet(expected)["accounts"][account.address_text] = (self.name, False)

    def rename_account(self, expected):
        self.wallets.rename_account(self.account, self.name)
        accounts = self.find_wallet(expected)["accounts"]
        _, is_hidden = accounts[self.account.address_text]
        accounts[self.account.address_text] = (self.name, is_hidden)

    def hide_account(self, expected):
        self.wallets.hide_account(self.account, is_hidden=True)
        accounts = self.find_wallet(expected)["accounts"]
        label, _ = accounts[self.account.address_text]
        accounts[self.account.address_text] = (label, True)

    def add_contact(self, expected):
        self.wallets.address_book.add(self.name, self.address)
        expected["contacts"].add((self.name, self.address))

    def edit_contact(self, expected):
        self.wallets.address_book.add(self.name, self.address, [self.contact])
        expected["contacts"].remove((self.contact.label, encode_address(self.contact.address)))
        expected["contacts"].add((self.name, self.address))

    def delete_contact(self, expected):
        self.wallets.address_book.remove(self.contact)
        expected["contacts"].remove((self.contact.label, encode_address(self.contact.address)))

    def choose_action(self, random):
        actions = [self.rename_wallet, self.delete_wallet, self.rename_account, self.hide_account]
        actions += 2 * [self.add_account, self.add_contact]
        return random.choice(actions + ([self.edit_contact, self.delete_contact] if self.contact else []))


def interfere(path, contact, seed):
    """Change the files from the second process, often exactly where the question points."""
    random = Random(seed)
    wallets = Wallets(Keystore(path, cost=CHEAPEST))
    wallets.unlock(PASSWORD)
    question = Question(wallets, random)
    changes = [
        partial(create_wallet, wallets.keystore, random),
        partial(question.choose_action(random), read_files(path.parent)),
    ]
    if contact is not None:
        changes.append(partial(wallets.address_book.add, contact.label, question.address, [contact]))
    with suppress(ChainroomError):
        random.choice(changes)()


@pytest.mark.e2e
def test_only_the_selected_object_changes(home):
    random = Random(117)
    first = Keystore(home / "wallet.json", cost=CHEAPEST)
    wallets = Wallets(first.at(first.path))
    done = Counter()
    refused = Counter()
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as second_process:
        for step in range(STEPS):
            while len(list_quietly(home)) < 3:
                create_wallet(first.at(get_free_path(first)), random)
            wallets.poll()
            wallets.switch(selected := random.choice(wallets.list_wallets()))
            assert wallets.summary == selected
            if wallets.is_locked:
                wallets.unlock(PASSWORD)
            assert all(wallets.get_key(account).address == account.address for account in wallets.get_all())
            question = Question(wallets, random)
            if random.random() < 0.5:
                second_process.submit(interfere, selected.path, question.contact, step).result()
            if random.random() < 0.5:
                wallets.poll()  # the screen behind the dialog is redrawn
            expected = read_files(home)
            action = question.choose_action(random)
            try:
                action(expected)
                done[action.__name__] += 1
            except ChainroomError:
                refused[action.__name__] += 1
            assert read_files(home) == expected, (step, action.__name__)
            assert len(dict(expected["contacts"])) == len(expected["contacts"]), "two contacts have one name"
    assert len(done) == 8, done
    assert {"delete_wallet", "rename_account", "edit_contact"} <= refused.keys(), refused


def test_deleting_by_name_takes_only_the_wallet_listed_under_that_name(chainroom, home):
    random = Random(2)
    first = Keystore(home / "wallet.json")
    for _ in range(STEPS // 5):
        while len(list_quietly(home)) < 5:
            create_wallet(first.at(get_free_path(first)), random)
        listed = json.loads(chainroom("wallet", "wallets", "--json").stdout)
        selected = random.choice(listed)
        expected = read_files(home)
        result = chainroom("wallet", "wallets", "--delete", selected["name"], "--yes")
        files = [entry["file"] for entry in listed if entry["name"] == selected["name"]]
        if len(files) > 1:
            assert read_files(home) == expected
            offered = result.stderr.strip().rstrip(".").partition("instead: ")[2].split(" or ")
            chainroom("wallet", "wallets", "--delete", offered[files.index(selected["file"])], "--yes")
        del expected[selected["file"]]
        assert read_files(home) == expected


def test_a_damaged_wallet_is_deleted_unless_another_file_took_its_name(tmp_path):
    path = tmp_path / "wallet.json"
    path.write_text("{")
    wallets = Wallets(Keystore(path))
    confirmed = wallets.summary
    (tmp_path / "other").write_text("[")
    (tmp_path / "other").replace(path)
    with pytest.raises(ChainroomError, match="Nothing was deleted"):
        wallets.delete_wallet(confirmed)
    wallets.delete_wallet(wallets.summary)
    assert not path.exists()
