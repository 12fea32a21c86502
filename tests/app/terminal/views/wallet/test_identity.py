"""On the Wallet screen, an action applies to the wallet, account or contact that the user sees."""

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.wallet_files import get_free_path
from app.terminal.wallet_dialogs.dialogs import ContactDialog
from chain.ledger.actions import Transfer
from chain.units import COIN
from chain.wallet.address import decode_address
from chain.wallet.secret import Secret
from tests.helpers.wallet_player import PASSWORD, play, play_with_coins
from tests.helpers.wallet_steps import FIRST, OTHER_PHRASE, SECOND, choose, fill, write

THIRD_PHRASE = "letter advice cage absurd amount doctor acoustic avoid letter advice cage above"


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


def create_club(path):
    keystore = Keystore(path, cost=CHEAPEST)
    with keystore.replacing() as new:
        new.create(Secret(OTHER_PHRASE), Secret(PASSWORD), name="Club", label="Dues")
    return keystore


async def test_reusing_the_name_of_a_contact_asks_first(home):
    async with play_with_coins(home, (120, 36)) as player:
        book = player.app.wallets.address_book
        sam = book.add("Sam", FIRST)
        book.add("Baker", SECOND)
        second = decode_address(SECOND)
        for row, button, expected in (
            (0, "Keep both", (sam, ("Sam (2)", second))),
            (1, "Replace it", (("Sam", second),)),
        ):
            before = book.contacts
            await player.see(before[row].label)
            player.wallet.contacts.focus()
            player.wallet.contacts.cursor = row
            await player.press("k")
            await player.expect(ContactDialog)
            await fill(player, "Sam", SECOND)
            await player.see("This name is taken", FIRST)
            assert book.contacts == before
            await player.click(button)
            await player.home_again()
            assert book.contacts == expected


async def test_the_send_form_takes_what_it_suggests(home):
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        wallets.address_book.add("Omar Haddad", FIRST)
        contact = wallets.address_book.add("rent", SECOND)
        await player.press("W")
        await player.type("Rent")
        await player.press("tab")
        await player.type("0xD0E1189e2CdB48728740C060877e788d87Bd5887")
        await player.click("Add for Ethereum")
        await player.home_again()
        watched = wallets.account
        assert watched.is_watch_only
        form = player.wallet.form
        await player.press("[", "s", *"Omar")
        await player.see("person")
        assert "Haddad" not in player.text
        await player.press("space", "H")
        await player.see("Omar Haddad")
        await player.press("tab", "3")
        assert form.read()[0].payment.recipient == decode_address(FIRST)
        for recipient in (watched, contact):
            form.fill(recipient.label, "3")
            assert form.read()[0].payment.recipient == recipient.address
        form.fill("RENT", "3")
        await player.see("matches 2 names")


@pytest.mark.parametrize("name", ["Savings", "Omar"])
async def test_a_name_that_an_account_and_a_contact_share_means_neither(home, name):
    async with play_with_coins(home, (120, 36)) as player:
        wallets = player.app.wallets
        await player.press("W")
        await player.type(name)
        await player.press("enter")
        await player.home_again()
        savings = wallets.account
        assert savings.label == name
        wallets.address_book.add(name, FIRST)
        wallets.address_book.add(f"{name} club", SECOND)
        form = player.wallet.form
        await player.press("[", "s", *name, "tab", "3", "enter")
        await player.see(f"'{name}' matches", "to choose")
        assert player.app.screen is player.app.home
        assert form.to_field.value == name
        for kind, address in ("own account", savings.address), ("address book", decode_address(FIRST)):
            listed = next(other for other in form.recipients.listed if other.kind == kind and "(" in other.name)
            form.fill(listed.name, "3")
            assert form.read()[0].payment.recipient == address


async def test_a_scheduled_payment_names_the_wallet_that_it_waits_for(home):
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        create_club(home / "wallet-2.json").add_watch_only(wallets.account.address_text, "Maya")
        await player.see("wallet    “Wallet”")
        player.app.payments.schedule(wallets.account, (Transfer(decode_address(FIRST), 7 * COIN),), "normal", "in 5s")
        await choose(player, "switch_wallet")
        await player.type("Club")
        await player.press("enter")
        await player.see("wallet    “Club”")
        await player.press("l")
        await player.see("Unlock the wallet “Club”")
        await fill(player, PASSWORD)
        await player.home_again()
        await player.advance(10)
        await player.see("A scheduled payment is due.", "“Wallet”")
        await choose(player, "list_scheduled")
        await player.see("from the wallet “Wallet”")


@pytest.mark.parametrize(("action", "answer"), [("delete_wallet", "delete"), ("rename_wallet", "Mine")])
async def test_a_wallet_that_replaces_the_one_in_a_dialog_is_left_alone(home, action, answer):
    async with play_with_coins(home) as player:
        await choose(player, action)
        await player.type(answer)
        club = create_club(home / "wallet.json")
        await player.press("enter")
        await player.see("Another program has")
        await player.press("escape")
        await player.see("Dues · locked")
        assert club.get_public()[0] == "Club"


async def test_a_wallet_behind_a_throwaway_account_can_be_opened_but_not_deleted(home):
    async with play(home, scenario="quiet") as player:
        await player.press("3", "f")
        await player.see("Throwaway · ")
        create_club(home / "wallet.json")
        await player.until(lambda: player.app.wallets.others)
        await choose(player, "delete_wallet")
        await player.see("Delete the throwaway accounts")
        await player.press("escape")
        await choose(player, "switch_wallet")
        await player.see("○ Club")
        await player.press("enter")
        await player.see("Dues · locked")


async def test_a_contact_that_differs_only_in_capitals_asks_first(home):
    async with play_with_coins(home) as player:
        player.app.wallets.address_book.add("Aunt Jo", FIRST)
        await player.press("k")
        await player.expect(ContactDialog)
        await fill(player, "aunt jo", SECOND)
        await player.click("Keep both")
        await player.home_again()
        assert [contact.label for contact in player.app.wallets.contacts] == ["Aunt Jo", "Aunt Jo (2)"]


async def test_other_wallets_can_be_paid_and_change_no_name(home):
    async with play_with_coins(home) as player:
        baker = player.app.wallets.address_book.add("Baker", FIRST)
        (home / "wallet-3.json").write_text("damaged")
        club = create_club(home / "wallet-2.json")
        keys = club.unlock(Secret(PASSWORD))
        for label in "baker", "Bak", "Bakery", "Maya":
            club.add_account(keys, label)
        club.hide_account(club.add_account(keys, "Hidden"), is_hidden=True)
        form = player.wallet.form
        await player.advance(1)
        names = [recipient.name for recipient in form.recipients.listed if recipient.wallet]
        assert names == ["Dues", "baker (Club)", "Bak (Club)", "Bakery", "Maya (Club)"]
        for typed in "baker", "Bak":
            await player.press("s", *typed, "tab", "3")
            assert form.read()[0].payment.recipient == baker.address
            await player.press("escape")
        await player.press("s", "down", *"Club")
        await player.see("Dues", "other wallet")
        await player.press("escape", "escape")
        await player.pay("Dues", "3")
        await player.see("You pay 3 CR to Dues (Club).", "Dues (Club)  other wallet")
        await player.sign()
        await player.see("→ Dues (Club)")
        assert player.payments[0].other == club.get_public()[1][0].address


async def test_cancelling_a_list_shows_all_its_payments(home):
    async with play_with_coins(home) as player:
        player.app.wallets.address_book.add("Baker", FIRST)
        player.app.wallets.address_book.add("Sam", SECOND)
        await player.advance(1)
        await player.press("plus")
        await write(player, "Baker, 4\nSam, 9")
        await player.click("Sign and send")
        await player.see("→ Sam")
        await player.press("x")
        await player.see("Cancel by replacing: 2 payments", "cancels    4 CR to Baker", "9 CR to Sam")


async def test_accounts_of_the_same_name_in_other_wallets_are_suggested_and_stay_distinct(home):
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        for name, phrase in ("Wallet 2", OTHER_PHRASE), ("Wallet 3", THIRD_PHRASE):
            other = player.app.keystore.at(get_free_path(player.app.keystore))
            other.create(Secret(phrase), Secret(PASSWORD), name=name, label="Maya")
        await player.advance_until(lambda: len(wallets.others) == 2)
        await player.press("s", *"maya", "enter")
        await player.see("Maya is the sender. Did you mean Maya (Wallet 2)?")
        await player.press(*"Maya (Wallet 2)", "enter", "5", "enter")
        await player.see("You pay 5 CR to Maya (Wallet 2)")
        await player.sign()
        await player.pay("Maya (Wallet 3)", "6")
        await player.sign()
        await player.see("→ Maya (Wall…2)", "→ Maya (Wall…3)")
