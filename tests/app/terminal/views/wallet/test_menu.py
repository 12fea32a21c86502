"""The wallet menu's dialogs, operated by keyboard and by mouse, in a small and a larger window."""

import csv
import json
import os
import unicodedata
from decimal import Decimal
from importlib.util import find_spec
from pathlib import Path

import pytest
from textual import events
from textual.widgets import Input, TextArea

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.terminal.shell.dialogs import ChoiceDialog, TextDialog
from app.terminal.shell.forms import Dialog
from app.terminal.shell.menu import MenuScreen
from app.terminal.views.wallet.accounts import ReceiveDialog
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.dialogs import ReviewDialog, UnlockDialog
from app.terminal.wallet_dialogs.manage import RevealDialog, SheetDialog
from app.terminal.wallet_dialogs.proposal import ProposalDialog
from app.terminal.wallet_dialogs.restore import RestoreWallet
from app.terminal.wallet_dialogs.steps import WordGrid
from app.views.wallet.scheduled_payments import Scheduled
from chain.ledger.actions import Transfer
from chain.units import COIN, SECOND
from chain.wallet.address import decode_address, encode_address
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import PASSWORD, PHRASE, play, play_with_coins
from tests.helpers.wallet_steps import MENU, OTHER_PHRASE, choose, fill, write

SIZES = [(80, 24), (120, 36)]
SMALL, LARGE = (SIZES, SIZES) if os.environ.get("CHAINROOM_FULL") else (SIZES[:1], SIZES[1:])
"""Each story runs in one of the sizes, or in both with CHAINROOM_FULL=1."""
HOSTILE = "[/x][bold red]\x1b[31m\x07\u202egnp.exe\u202c\ud800\U000e0041 " + "[/]\u2066x" * 40
ITEMS = [item.key for item in MENU if item.key]
LOCK = "app.page('wallet_dialogs.manage:lock')"
BAKERY = decode_address("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
OTHER_PASSWORD = "orange bicycle 52"


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def test_every_menu_item_opens_in_both_sizes_and_closes_on_a_click(home: Path) -> None:
    """Hostile text in every field: markup, control and bidirectional characters are shown or refused, never
    interpreted.

    ``esc`` is pressed in the tests below; here the mouse uses the link on each dialog's frame.
    """
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        await player.press("escape")
        player.wallet.form.fill(HOSTILE, HOSTILE, HOSTILE)
        await player.press("s")
        check_harmless(player.text)
        player.wallet.form.fill("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "1")
        wallets.address_book.add("[/x][bold]", "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
        wallets.rename_account(wallets.get_all()[0], "[/x] [red]Maya")
        wallets.rename_wallet("[link=x][/x]")
        wallets.labels.set_transaction_label(player.payments[0].id, HOSTILE[:200].replace("\ud800", ""))
        wallets.create(Secret(OTHER_PHRASE), Secret(PASSWORD), name="[@click=app.quit]")
        wallets.switch(wallets.list_wallets()[0])
        wallets.unlock(Secret(PASSWORD))
        hidden = wallets.add_account("[/x] hidden")
        wallets.hide_account(hidden, is_hidden=True)
        sender = wallets.accounts[0].address
        wallets.schedule.add(player.app.payments.chain_name, sender, (Transfer(BAKERY, 1),), "slow", None, 900)
        await player.pause()
        check_harmless(player.text)
        for number, key in enumerate((*ITEMS, LOCK)):
            if "hide_account" in key or "get_coins" in key:  # do it immediately, and say so
                continue
            if "show_addresses" in key and not find_spec("bip_utils"):
                continue
            if number % 10 == 9:
                await player.pilot.resize_terminal(*SIZES[1 - number // 10 % 2])
            if key == LOCK:
                wallets.lock()  # so that it asks for the password
            await player.wallet.run_action(key)
            await player.until(lambda: player.app.screen is not player.app.home, key)
            screen = player.app.screen
            for field in list(screen.query(Input))[:4]:
                field.value = HOSTILE
            for area in screen.query(TextArea):
                area.text = f"{HOSTILE}\n{HOSTILE}, 1, {HOSTILE}"
            if isinstance(screen, Dialog) and screen.form.main in screen.form.buttons:
                screen.form.main.press()
            await player.pause()
            check_harmless(player.text)
            for _ in range(5):
                # deriving a key takes long on a busy machine, and a dialog can't be left meanwhile
                await player.until(lambda: not getattr(player.app.screen, "is_busy", False), f"{key} done")
                if player.app.screen is player.app.home:
                    break
                ways = ("esc back ─", "esc look around first", "esc back")  # a dialog's own edge before the line below
                await player.click(next(way for way in ways if way in player.text))
            assert player.app.screen is player.app.home, f"{key}\n{player.text}"
            if key == "filter":
                await player.see("No matching payments")
                player.wallet.history.words = ""
                await player.see("✓ confirmed")
        check_harmless(player.text)


def check_harmless(text: str) -> None:
    """No text on the screen can move the cursor, change its direction or fail to be written.

    Markup is not interpreted.
    """
    found = {letter for letter in text if unicodedata.category(letter) in ("Cc", "Cf", "Cs", "Co", "Zl", "Zp")} - {"\n"}
    assert found == set()
    text.encode()


async def test_the_menu_restores_a_phrase_from_another_wallet_program(home: Path) -> None:
    async with play(home, (80, 24), scenario="quiet") as player:
        await player.press("3")
        await player.see("[e] More")
        player.app.show()  # the frame after the view has got its size, which may move the buttons
        await player.pause()
        await player.click("[e] More")
        menu = await player.expect(MenuScreen)
        await player.press(*"key file")
        await player.see("Restore from a key file")
        await player.press("ctrl+u")
        await player.press("escape")
        await player.home_again()
        assert menu is not player.app.screen

        await player.press("r")
        dialog = await player.expect(RestoreWallet)
        for index, word in enumerate(OTHER_PHRASE.split()):
            dialog.query_one(f"#word-{index}", Input).value = word
        dialog.form.main.press()
        await player.see("The phrase is valid")
        for name, text in (("password", PASSWORD), ("again", PASSWORD), ("path", "m/44'/501'/0")):
            dialog.query_one(f"#{name}", Input).value = text
        dialog.form.main.press()
        await player.see("derivation path level 3 can't be 0")
        assert dialog.query_one("#password", Input).value == PASSWORD, "nothing has to be typed again"
        dialog.query_one("#path", Input).value = "m/44'/501'"
        dialog.form.main.press()
        await player.home_again()
        assert [account.path for account in player.app.wallets.accounts] == ["m/44'/501'"]


# Accounts and wallets


@pytest.mark.parametrize("size", LARGE)
async def test_an_account_is_renamed_hidden_and_shown_again(home: Path, size: tuple[int, int]) -> None:
    async with play_with_coins(home, size) as player:
        wallets = player.app.wallets
        await player.press("escape")
        await choose(player, "rename_account")
        await player.expect(Dialog)
        await fill(player, "x" * 41)
        await player.see("must be 1 to", "40 printable characters")
        await fill(player, "Maya [/x] 2")
        await player.home_again()
        assert wallets.accounts[0].label == "Maya [/x] 2"
        wallets.add_account("Savings")
        await choose(player, "hide_account")
        await player.until(lambda: len(wallets.accounts) == 1, "hidden")
        await choose(player, "unhide_account")
        await player.expect(ChoiceDialog)
        await player.see("Savings")
        await player.press("enter")
        await player.until(lambda: len(wallets.accounts) == 2, "shown again")


async def test_wallets_are_switched_named_and_deleted(home: Path) -> None:
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        await player.press("escape")
        await choose(player, "make_wallet")
        await player.expect(CreateWallet)
        await player.press("escape")
        await player.home_again()
        await choose(player, "restore_wallet")
        await player.expect(RestoreWallet)
        await player.press("escape")
        await player.home_again()
        wallets.create(Secret(OTHER_PHRASE), Secret(PASSWORD), label="Work account")
        await choose(player, "rename_wallet")
        await player.expect(Dialog)
        await fill(player, "Work")
        await player.home_again()
        await choose(player, "switch_wallet")
        await player.expect(ChoiceDialog)
        await player.see("● Work", "○ Wallet")
        await player.press("enter")
        await player.until(lambda: wallets.account is not None and wallets.account.label == "Maya", "the first one")
        assert wallets.is_locked
        await choose(player, "delete_wallet")
        await player.expect(Dialog)
        await player.press("enter")
        await player.see("the word delete to confirm")
        await fill(player, "delete")
        await player.until(lambda: wallets.name == "Work", "the other wallet")
        assert [path.name for path in home.glob("wallet*.json*")] == ["wallet-2.json", "wallet-2.json.bak"][:1] or (
            not (home / "wallet.json").exists()
        )


async def test_changes_the_password_and_exports_and_imports_the_key_file(home: Path) -> None:
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        await player.press("escape")
        await choose(player, "change_password")
        await player.expect(Dialog)
        await fill(player, PASSWORD, "12345678", "12345678")
        await player.see("one of the first that attackers would try")
        await fill(player, "not this one", OTHER_PASSWORD, OTHER_PASSWORD)
        await player.see("That is not the password for this wallet")
        await fill(player, PASSWORD, OTHER_PASSWORD, OTHER_PASSWORD + "x")
        await player.see("The new passwords don't match")
        await fill(player, PASSWORD, OTHER_PASSWORD, OTHER_PASSWORD)
        await player.home_again()
        wallets.lock()
        wallets.unlock(Secret(OTHER_PASSWORD))
        await choose(player, "set_auto_lock")
        await player.expect(Dialog)
        await fill(player, "0")
        await player.see("auto_lock_min")
        await fill(player, "5")
        await player.home_again()
        assert wallets.keystore.auto_lock_s == 300

        copy = home / "copies" / "copy.json"
        await choose(player, "export_key_file")
        await player.expect(Dialog)
        await fill(player, str(copy))
        await player.home_again()
        await choose(player, "import_key_file")
        await player.expect(Dialog)
        await fill(player, str(home / "nothing.json"))
        await player.see("doesn't exist")
        await fill(player, str(copy))
        await player.home_again()
        assert wallets.keystore.path.name == "wallet-2.json"
        assert wallets.account is not None
        assert wallets.account.label == "Maya"
        wallets.unlock(Secret(OTHER_PASSWORD))


async def test_the_paper_backup_omits_the_words_and_showing_them_needs_the_password(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("escape")
        await choose(player, "show_paper")
        sheet = await player.expect(SheetDialog)
        assert "abandon" not in sheet.query_one(TextArea).text
        await player.press("w")
        await player.expect(Dialog)
        await fill(player, str(home / "sheet.txt"))
        await player.until(lambda: player.app.screen is sheet, "the sheet again")
        assert "24. ____" in (home / "sheet.txt").read_text()
        await player.press("r")
        dialog = await player.expect(RevealDialog)
        await player.type("not this one")
        await player.press("enter")
        await player.see("That is not the password for this wallet")
        await player.type(PASSWORD)
        await player.press("enter")
        await player.see("about")
        await player.press("r")
        await player.until(lambda: "about" not in player.text, "masked")
        player.app.is_presenting = True
        await player.press("f2")
        await player.see("Presenter mode hides secrets")
        dialog.query_one(WordGrid).reveal(is_revealed=True)
        await player.pause()
        assert "about" not in player.text
        await player.press("escape")
        await player.home_again()
    for path in home.rglob("*"):
        assert not path.is_file() or "abandon" not in path.read_text(errors="replace")


# Labels, history, messages


@pytest.mark.parametrize("size", SMALL)
async def test_a_payment_is_labelled_found_and_exported_and_a_message_signed(home: Path, size: tuple[int, int]) -> None:
    async with play_with_coins(home, size) as player:
        player.wallet.history.focus()
        await player.press("n")
        await player.expect(Dialog)
        await fill(player, "=HYPERLINK() first coins")
        await player.home_again()
        await player.press(*in_menu("Search history"))
        await player.expect(Dialog)
        await fill(player, "nothing like this")
        await player.home_again()
        await player.see("History · 0 of 1")
        await player.press(*in_menu("Search history"))
        await player.expect(Dialog)
        await fill(player, "first in")
        await player.home_again()
        await player.see("History · 1 of 1")
        await choose(player, "export_csv")
        await player.expect(Dialog)
        await fill(player, str(home / "history.csv"))
        await player.home_again()
        (row,) = csv.DictReader((home / "history.csv").read_text().splitlines())
        assert (row["amount"], row["change"], row["label"]) == ("100", "100", "'=HYPERLINK() first coins")
        await choose(player, "save_labels")
        await player.expect(Dialog)
        await fill(player, str(home / "labels.jsonl"))
        await player.home_again()
        records = [json.loads(line) for line in (home / "labels.jsonl").read_text().splitlines()]
        assert [record["type"] for record in records] == ["addr", "pubkey", "tx"]
        records[0]["label"] = records[1]["label"] = "Renamed elsewhere"
        (home / "theirs.jsonl").write_text("\n".join(map(json.dumps, records)))
        await choose(player, "read_labels")
        await player.expect(Dialog)
        await fill(player, str(home / "theirs.jsonl"))
        await player.see("Your labels were kept", "“Renamed elsewhere” in the file")
        assert player.app.wallets.accounts[0].label != "Renamed elsewhere"
        await player.press("u")
        await player.until(lambda: player.app.wallets.accounts[0].label == "Renamed elsewhere", "renamed")

        player.app.wallets.lock()
        await choose(player, "sign_text")
        await player.expect(UnlockDialog)
        await player.type(PASSWORD)
        await player.press("enter")
        await write(player, "I was here [/x]\nMaya")
        await player.see("BEGIN CHAINROOM SIGNED MESSAGE")
        armour = player.app.screen.query_one(TextArea).text
        await player.press("escape")
        await player.home_again()
        await choose(player, "verify_text")
        await write(player, armour.replace("here", "there"))
        await player.see("✖ The signature does not match")
        await write(player, armour)
        await player.see("✔ The signature is valid", "Signed by Renamed elsewhere")


# Payments


@pytest.mark.parametrize("size", SMALL)
async def test_a_list_with_two_readings_is_refused_until_it_is_corrected(home: Path, size: tuple[int, int]) -> None:
    async with play_with_coins(home, size) as player:
        player.app.wallets.address_book.add("Bakery", "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
        await player.press("escape")
        await player.advance(0.1)
        await player.click("+ pay several")
        await write(player, "Name,Amount,Memo,Total\nBakery,2,50 rent,2\nBakery,1,tea,3")
        await player.see("“Amount” and “Total” could both be the amounts")
        await player.press("escape")
        await player.see("No column was chosen")
        await write(player, "Name,Amount,Memo\nBakery,12,10 pizzas\nTotal,12,")
        await player.see("line 3: This looks like a row of totals")
        await write(player, "Name,Amount (USD),Memo\nBakery,12,10 pizzas")
        await player.see("line 1: the heading names “USD”")
        await write(player, "Name,Amount (CR),Memo\nBakery,12,10 pizzas")
        await player.see("12,10 could be one number", "CR”.")
        await write(player, "Name,Amount (CR),Memo\nBakery,12 CR,10 pizzas")
        await player.expect(ReviewDialog)
        await player.see("12 CR", "10 pizzas")


@pytest.mark.parametrize("size", SMALL)
async def test_several_people_are_paid_at_once(home: Path, size: tuple[int, int]) -> None:
    async with play_with_coins(home, size) as player:
        player.app.wallets.address_book.add("Bakery", "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
        await player.press("escape")
        await player.advance(0.1)
        await player.click("+ pay several")
        await write(player, "Bakery, 2, rolls\nBakery, x")
        await player.see("line 2")
        await write(player, "Bakery, 20, rolls\nBakery, 30, bread\nBakery, 1200, flour")
        await player.expect(ReviewDialog)
        await player.see("✖ n00 would refuse this: you need", "only 100 CR", "What to do")
        await player.press("escape")
        await player.expect(TextDialog)
        await player.see("1200, flour")
        await write(player, f"Bakery, 2, rolls\n{player.app.wallets.accounts[0].address_text}, 3\nBakery, 1.5, bread")
        await player.expect(ReviewDialog)
        await player.see("3 recipients", "6.5 CR", "Bakery", "rolls")
        await player.press("enter")
        await player.until(lambda: len(player.payments) == 4, "sent")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.see("→ Bakery", "↺ yourself")
        await choose(player, "export_csv")
        await player.expect(Dialog)
        await fill(player, str(home / "history.csv"))
        await player.home_again()
        rows = list(csv.DictReader((home / "history.csv").read_text().splitlines()))
        assert [(row["name"], row["amount"], row["memo"]) for row in rows[1:]] == [
            ("Bakery", "-2", "rolls"),
            ("Maya", "0", ""),
            ("Bakery", "-1.5", "bread"),
        ]
        assert player.wallet.view is not None
        assert sum(Decimal(row["change"]) for row in rows) * COIN == player.wallet.view.balance.confirmed


async def test_the_historys_border_replaces_a_pending_payment(home: Path) -> None:
    async with play_with_coins(home, (80, 24)) as player:
        assert "u speed up" not in player.text
        await player.pay("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "5")
        await player.sign()
        await player.until(lambda: len(player.payments) == 2, "sent")
        for count, button in enumerate(("u speed up", "x cancel"), 3):
            player.wallet.history.cursor = 0  # the newest: the transaction that replaced the other one
            player.app.show()
            await player.click(button)
            await player.expect(ReviewDialog)
            await player.sign()
            await player.until(lambda wanted=count: len(player.payments) == wanted, "replaced")  # type: ignore[misc]
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        assert [payment.state for payment in player.payments[:3]] == ["confirmed", "replaced", "replaced"]


async def test_scheduled_payments_are_sent_when_due_or_cancelled(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async with play_with_coins(home) as player:
        session = player.session
        wallets = player.app.wallets
        await player.press("s")
        player.wallet.form.fill("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "5", "rent")
        await player.press("escape")
        await choose(player, "pay_later")
        await player.expect(Dialog)
        await fill(player, "yesterday")
        await player.see("“in 10m”, “02:30:00”")
        player.app.screen.query_one(Input).value = "in 30s"
        await player.pause()  # the list above was closed with enter, too
        for _ in range(2):  # together, as a terminal reports two quick presses
            player.app.post_message(events.Key("enter", "\r"))
        await player.home_again()
        await player.until(lambda: not player.app.input_queue.is_at_work)
        (entry,) = player.app.payments.get_scheduled()
        assert isinstance(entry, Scheduled)
        assert entry.at_us is not None
        due_us = entry.at_us
        await player.until(lambda: session.due_us == due_us, "noticed")
        wallets.lock()
        session.speed = 1000
        session.is_playing = True
        await player.until(lambda: session.now_us >= due_us or not session.is_playing, "time passes")
        assert session.now_us >= due_us
        session.is_playing = False
        assert len(player.payments) == 1, "The wallet is locked"
        await player.pay("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "1", "bread")
        wallets.unlock(Secret(PASSWORD))
        await player.until(lambda: not wallets.schedule.entries, "sent")
        await player.see("nonce      1")  # the scheduled payment has taken the first one
        await fill(player, PASSWORD)  # the review asked for it when the wallet was locked
        await player.leave_following()
        await player.until(lambda: len(player.payments) == 3, "both sent")
        assert [(payment.memo, payment.state) for payment in player.payments[:2]] == [
            ("bread", "pending"),
            ("rent", "pending"),
        ]

        await player.press("s")
        player.wallet.form.fill("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "5")
        await player.press("escape")
        await choose(player, "pay_later")
        await player.expect(Dialog)
        await fill(player, "block 500")
        await player.home_again()
        await choose(player, "list_scheduled")
        await player.expect(ChoiceDialog)
        await player.see("at block 500", "5 CR")
        await player.press("enter")
        await player.until(lambda: not player.app.wallets.schedule.entries, "taken back")


async def test_a_time_locked_account_is_restored_from_the_paper_backup(home: Path) -> None:
    async with play_with_coins(home) as player:
        await choose(player, "add_locked")
        await fill(player, "in 1s234567us")
        await player.see("alone won't restore")
        await fill(player, "Piggy")
        await player.home_again()
        address = player.app.wallets.account.address
        await player.press("f")
        await player.advance_until(lambda: player.payments and player.payments[0].state == "confirmed")
        await choose(player, "show_paper")
        sheet = (await player.expect(SheetDialog)).query_one(TextArea).text
        await player.press("escape")
        await choose(player, "delete_wallet")
        await player.see("“Piggy”")
        await fill(player, "delete")
        await player.see("have a wallet yet")

        await player.press("r")
        await player.expect(RestoreWallet)
        player.app.screen.query_one("#word-0").post_message(events.Paste(PHRASE))
        await player.pause()
        await player.press("enter")
        await player.see("The phrase is valid")
        for _ in range(2):
            await player.type(PASSWORD)
            await player.press("enter")
        await player.home_again()
        await choose(player, "add_shared")
        await write(player, sheet.partition(encode_address(address))[2].partition("---")[0])
        await player.see(encode_address(address))
        await fill(player, "Back")
        await player.see("spendable 100")
        await player.pay(encode_address(BAKERY), "99")
        await player.sign()
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        assert (player.payments[0].view.sender, player.payments[0].amount) == (address, 99 * COIN)


async def test_a_label_survives_speeding_up_and_cancelling(home: Path) -> None:
    async with play_with_coins(home, (120, 36)) as player:
        await player.pay(player.app.wallets.account.address_text, "10")
        await player.sign()
        await player.see("−0.0")  # only the fee is on its way
        assert "−10" not in player.text
        await player.press("n", *"rent", "enter")
        for key in "ux":
            await player.press("home", key)
            await player.expect(ReviewDialog)
            await player.sign()
            assert any("pending" in row and "rent" in row for row in player.text.splitlines()), player.text
        await player.pay(encode_address(BAKERY), "5")
        await player.sign()
        labels = [player.app.wallets.labels.get_transaction_label(payment.id) for payment in player.payments]
        assert labels == ["", "rent", "rent", "rent", ""]


async def test_the_list_of_runs_counts_a_replaced_payment_once_and_names_its_cancellation(home: Path) -> None:
    async with play_with_coins(home, (120, 36)) as player:
        await player.pay("Omar", "10")
        await player.sign()
        for key in "ux":
            await player.press("home", key)
            await player.expect(ReviewDialog)
            await player.sign()
        await player.press(*in_menu("Futures"))
        await player.see("1 payment", "last payment: an attempt to cancel 10 CR")


async def test_the_clock_does_not_run_past_a_scheduled_payment(home: Path) -> None:
    async with play_with_coins(home) as player:
        session = player.session
        wallets = player.app.wallets
        at_us = session.now_us + 60 * SECOND
        chain = player.app.payments.chain_name
        sender = wallets.accounts[0].address
        wallets.schedule.add(chain, sender, (Transfer(BAKERY, COIN),), "fast", at_us, None)
        await player.until(lambda: session.due_us == at_us, "noticed")
        session.speed = 10_000
        session.is_playing = True
        await player.until(lambda: not wallets.schedule.entries, "sent")
        session.is_playing = False
        payment = next(
            record
            for record in player.session.simulation.world.transactions.records[::-1]
            if record.signed.sender == sender
        )
        assert payment.submitted_us == at_us


@pytest.mark.parametrize("size", LARGE)
async def test_two_wallets_pay_from_a_multisig_account(home: Path, size: tuple[int, int]) -> None:
    """Maya's wallet proposes and signs. The text goes to Omar's wallet, which also signs, and submits the payment."""
    async with play_with_coins(home, size) as player:
        wallets = player.app.wallets
        omar = Keystore(home / "wallet-2.json", cost=CHEAPEST)
        their_key = omar.create(Secret(OTHER_PHRASE), Secret(PASSWORD), label="Omar", name="Omar's").public_key
        assert their_key is not None
        await player.press("escape")
        await choose(player, "add_shared")
        await write(player, "2\nMaya\nnobody")
        await player.see("64 hexadecimal digits")
        await write(player, f"2\nMaya\n{their_key.hex()}\n")
        await player.expect(Dialog)
        await fill(player, "Both of us")
        await player.home_again()
        await player.see("Both of us · unlocked", "2 of 2 keys")
        shared = wallets.account
        assert shared is not None
        assert shared.policy is not None
        await player.press("f")
        await player.until(lambda: player.payments, "coins on their way")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.press("s")
        player.wallet.form.fill("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "5", "rent")
        await player.press("tab", "tab", "enter")
        await player.expect(ProposalDialog)
        await player.see("memo       rent", "amount     5 CR", "2 of 2 signatures")
        await player.see("○ missing", "Maya (this wallet)", "another signer")
        await player.press("s")
        await player.see("✔ signed", "One signature is missing", "enter copy")
        assert [button.title for button in player.app.screen.form.buttons if button.variant == "primary"] == ["Copy"]
        await player.press("w")
        await player.expect(Dialog)
        await fill(player, str(home / "half.json"))
        await player.expect(ProposalDialog)
        await player.press("escape")
        await player.home_again()
        assert (home / "partially-signed.json").read_text() == (home / "half.json").read_text(), (
            "the next start still knows it"
        )
        wallets.switch(wallets.list_wallets()[1])
        wallets.unlock(Secret(PASSWORD))
        await choose(player, "open_proposal")
        await player.see("1 of 2 signatures")
        await player.press("end", "enter")
        await write(player, (home / "half.json").read_text())
        await player.expect(ProposalDialog)
        await player.see("Omar (this wallet)")
        await player.press("s")
        await player.see("The payment has enough signatures")
        await player.sign()
        await player.home_again()
        wallets.switch(wallets.list_wallets()[0])
        wallets.chosen = 1
        await player.advance_until(lambda: player.payments and player.payments[0].state == "confirmed")
        assert player.payments[0].memo == "rent"


async def test_a_timelocked_account_pays_only_after_it_unlocks(home: Path) -> None:
    async with play_with_coins(home) as player:
        wallets = player.app.wallets
        await player.press("escape")
        await choose(player, "add_locked")
        await player.expect(Dialog)
        await fill(player, "in 2m")
        await player.see("Name the account")
        await fill(player, "Later")
        await player.home_again()
        await player.see("Later · unlocked", "can pay from 00:02:04")
        assert wallets.account is not None
        assert wallets.account.policy is not None
        await player.press("f")
        await player.until(lambda: player.payments, "coins on their way")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.pay("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "5")
        await player.see("the account is locked until", "ledger/locked")
        await player.press("escape")
        await player.home_again()
        await player.advance(130)
        await player.see("can pay from 00:02:04")
        await player.pay("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l", "5")
        await player.sign()
        await player.until(lambda: len(player.payments) == 2, "sent")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")


async def test_a_payment_link_is_pasted_and_shown(home: Path) -> None:
    async with play_with_coins(home, (80, 24)) as player:
        await player.press("s")
        link = "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l?amount=2.5&label=Bakery&memo=two%20rolls"
        form = player.wallet.form
        form.query_one("#send-to", Input).post_message(events.Paste(link))
        await player.until(lambda: form.memo == "two rolls", "read")
        assert form.query_one("#send-amount", Input).value == "2.5"
        assert form.query_one("#send-to", Input).value == "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"
        form.fill(link.upper()[:54])
        assert "✖" not in player.text, "typed so far"
        form.query_one("#send-to", Input).focus()
        await player.press("tab")
        await player.until(lambda: form.query_one("#send-amount", Input).value == "2.5", "read again")
        await player.press("escape", "Q")
        dialog = await player.expect(ReceiveDialog)
        await player.press("tab")
        dialog.query_one("#amount", Input).value = "12.5"
        await player.see("?amount=12.5")
        dialog.query_one("#memo", Input).value = "two rolls and a large coffee for table 7"
        await player.see("table%207")
        assert player.text.count("█ ███ █") == 3, "the corners of the whole code"
        dialog.query_one("#memo", Input).value = "two rolls " * 20
        await player.see("Enlarge the window to see the code.")
        dialog.query_one("#memo", Input).value = ""
        dialog.query_one("#label", Input).value = "half \ud800"
        await player.see("U+D800", "incomplete")
        dialog.query_one("#label", Input).value = ""
        dialog.query_one("#amount", Input).value = "none"
        await player.see("The amount must be a")
        await player.press("escape")
        await player.home_again()
        assert PHRASE not in player.text


async def test_keys_work_again_after_paying_later(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("s")
        player.wallet.form.fill("cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l")
        await player.press("tab", "5", "f10", *"Pay later", "enter")
        await player.expect(Dialog)
        await fill(player, "in 10m")
        await player.home_again()
        await player.press("f")
        await player.until(lambda: len(player.payments) == 2, "more coins from the faucet")
