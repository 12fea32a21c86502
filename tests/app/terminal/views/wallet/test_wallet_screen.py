"""The wallet screen, operated by keyboard: a new user's complete path, and everything that can go wrong."""

import os
from functools import partial
from pathlib import Path

import pytest
from textual.widgets import Input, Static

from app.base.formatting import format_amount, format_coins
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.attacks import describe_attack
from app.run.contracts.calls import build_call, build_create
from app.run.saves.starting import read_shipped_scenario
from app.server.rpc.chains import build_dev_chain, list_accounts
from app.terminal.course.welcome import FirstRunScreen
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.views.explorer.tampering import TamperPage
from app.terminal.views.wallet.accounts import ReceiveDialog
from app.terminal.wallet_dialogs.dialogs import (
    AccountDialog,
    ContactDialog,
    ReviewDialog,
    UnlockDialog,
)
from app.terminal.wallet_dialogs.holders import get_plain_holders
from app.terminal.wallet_dialogs.recipients import RecipientDialog
from app.terminal.wallet_dialogs.send import SendForm
from app.terminal.widgets.explanation import ExplanationModal
from app.terminal.widgets.field_list import FieldList
from app.views.wallet.payment_history import build_csv
from chain.contracts.library import load_artifact
from chain.ledger.actions import Transfer
from chain.replay import record
from chain.simulation.commands import LeaveNode, MineBlock, SetTraffic, TakeNode
from chain.units import COIN, Address
from chain.wallet.address import encode_address, encode_ethereum_address, shorten_address
from chain.wallet.secret import Secret
from tests.helpers.verification import iter_verification
from tests.helpers.wallet_player import PASSWORD, PHRASE, make_wallet, play, play_with_coins

SIZES = [(80, 24), (120, 36)]


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


# The whole story


@pytest.mark.parametrize("size", SIZES if os.environ.get("CHAINROOM_FULL") else SIZES[:1])
async def test_a_new_user_makes_a_final_payment_and_finds_it_after_a_restart(home: Path, size: tuple[int, int]) -> None:
    async with play(home, size) as player:
        await player.expect(FirstRunScreen)
        await make_wallet(player)
        await player.until(lambda: player.payments, "coins on their way")
        await player.see("◔ pending", "1/12 nodes")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.see("spendable 100")
        await player.press("s", "o", "m", "enter", "2", "5", "tab", "l", "u", "n", "c", "h")
        await player.see("Omar +25")
        await player.press("enter")
        await player.expect(ReviewDialog)
        await player.see("Omar", "25 CR", "lunch", "Sign and send")
        await player.sign()
        await player.until(lambda: len(player.payments) == 2, "payment in the history")
        assert (player.payments[0].state, player.payments[0].view.nodes_reached) == ("pending", 1)
        await player.see("→ Omar", "1/12 nodes")
        await player.advance(0.4)
        if player.payments[0].state == "pending":
            assert 1 < player.payments[0].view.nodes_reached <= 12
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        assert player.payments[0].view.signed.is_signature_valid
        await player.see(f"block {player.payments[0].view.height} · 1 of 6")
        await player.advance_until(lambda: player.payments[0].state == "final")
        await player.see("✔ final", "6 blocks deep")
        paid = player.payments[0].id
        digest = player.session.simulation.compute_digest()
        files = "".join(path.read_text(errors="replace") for path in home.rglob("*") if path.is_file())
        assert PASSWORD not in files
        player.wallet.history.focus()
        await player.press("enter")
        await player.expect(EntityPage)
        await player.see(f"#{player.payments[0].view.height}")
        await player.press("t")
        fields = (await player.expect(TamperPage)).query_one("#tamper-fields", FieldList).fields
        assert fields[0].value == "25", "it begins with one's own payment"
        await player.press("escape", "escape")
        await player.home_again()
        await player.press("q")
    async with play(home, size) as player:
        assert player.session.simulation.compute_digest() == digest, "the run goes on where it was left"
        await player.press("3")
        assert player.app.wallets.is_locked
        assert player.payments[0].id == paid
        await player.press("l")
        await player.expect(UnlockDialog)
        await player.type("not this one")
        await player.press("enter")
        await player.see("That is not the password for this wallet")
        await player.type(PASSWORD)
        await player.press("enter")
        await player.home_again()
        assert not player.app.wallets.is_locked
        await player.see("✔ final", "→ Omar")


# Paying


async def test_rejects_an_invalid_payment_with_its_reason(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.pay("Omar", "9000")
        await player.see("n00 would refuse this", "ledger/balance", "Every node checks this.", "Send it anyway")
        await player.sign()
        await player.until(lambda: player.payments[0].state == "refused")
        await player.see("✖ refused", "? why")
        await player.press("question_mark")
        await player.expect(ExplanationModal)
        await player.see("The node refused it", "ledger/balance")
        await player.press("escape", "enter")
        await player.expect(ExplanationModal)


async def test_shows_a_shop_when_to_hand_over_the_goods(home: Path) -> None:
    async def ask(*texts: str) -> None:
        await player.press("question_mark")
        await player.expect(ExplanationModal)
        await player.see(*texts)
        await player.press("escape")
        await player.home_again()

    async with play_with_coins(home) as player:
        await player.press("W")
        await player.expect(AccountDialog)
        await player.type("Customer")
        await player.press("enter")
        await player.home_again()
        await player.see("▸Customer")
        await player.press("f")
        await player.until(lambda: player.payments, "coins on their way")
        await player.advance_until(lambda: player.payments[0].state == "final")
        await player.pay("Maya", "20")
        await player.sign()
        await player.until(lambda: player.payments[0].is_outgoing)
        await ask("to cancel")
        await player.press("right_square_bracket", "v", "v")  # the accounts have the focus, and no payment was selected
        await player.see("▸ Maya")
        await ask("+20 ← Customer: pending", "Don't hand over the goods yet", "can simply cancel it")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await ask("Don't hand over the goods yet: wait for 5 more blocks", "get nothing")
        await player.advance_until(lambda: player.payments[0].state == "final")
        await ask("Yes, you can hand over the goods")
        player.wallet.form.fees.focus()
        await ask("the same for 5 coins")


async def test_a_second_payment_with_the_same_coins_waits_for_more(home: Path) -> None:
    async with play_with_coins(home) as player:
        for name, amount in (("Omar", "80"), ("Ines", "70")):
            await player.pay(name, amount)
            if name == "Ines":
                await player.see("will wait until more coins arrive")
            await player.sign()
            await player.until(lambda name=name: len(player.payments) == (2 if name == "Omar" else 3))
        assert player.payments[0].state == "queued"


async def test_pays_the_right_participant_when_names_collide(home: Path) -> None:
    async with play_with_coins(home) as player:
        participant = bytes([7]) * 20
        friend = Address(bytes([8]) * 20)
        player.app.submit(TakeNode(0, "Maya", player.app.wallets.accounts[0].address))
        await player.press("s", *"Omar", "enter")  # before he joins, and after he has left
        await player.see("Did you mean Omar", "(simulated)?")
        player.app.submit(TakeNode(3, "Omar", participant))
        await player.pay("omar", "1")
        await player.press("enter")
        await player.until(lambda: player.payments[0].other == participant)
        player.app.submit(LeaveNode(3))
        await player.press("s", *"Omar", "enter")
        await player.see("Did you mean Omar", "(simulated)?")
        player.app.wallets.address_book.add("Omar", encode_address(friend))
        player.wallet.form.fill("Omar")
        await player.see("address book")
        player.app.submit(TakeNode(4, "Omar", participant))
        await player.until(
            lambda: player.wallet.form.recipients.find(player.wallet.form.to_field.value).address == friend
        )
        await player.see(f"Omar ({shorten_address(friend)})")  # still the one who was meant
        for name, recipient in (("omar", participant), (f"Omar ({shorten_address(friend)})", friend)):
            await player.pay(name, "1")
            await player.press("enter")
            await player.until(lambda recipient=recipient: player.payments[0].other == recipient, name)


async def test_reports_invalid_input_while_typing(home: Path) -> None:
    async with play_with_coins(home) as player:
        form = player.wallet.form
        address = player.app.wallets.accounts[0].address_text
        await player.press("s")
        for to, amount, memo, message in (
            ("Om", "1", "", "Did you mean Omar"),
            ("Nobody", "1", "", "There is no recipient 'Nobody'"),
            ("Omar?", "1", "", "Did you mean Omar"),
            (
                address[:-1] + ("q" if address[-1] != "q" else "p"),
                "1",
                "",
                "This address has a typo; if only one character is wrong, it is character",
            ),
            ("cr1qqq", "1", "", "This address has 6 characters, but a complete one has 42"),
            ("Omar", "1,000", "", "Do you mean 1000 or 1?"),
            ("Omar", "5 GLD", "", "This account has no GLD to pay with."),
            ("cr1qy0m2…ctm5", "1", "", "This address is shortened"),
            ("Omar", "1.0000000001", "", "at most 9 decimals"),
            ("Omar", "0", "", "greater than zero"),
            ("Omar", "1000", "", "but you have 100"),
            ("Omar", "1", "\u202eevil", "control character"),
            ("Omar", "1", "1 " + " 2 ".join(PHRASE.split()), "a recovery phrase: anyone could take its coins"),
            ("Omar", "1", f"pw: {PASSWORD}!", "it contains your password"),
        ):
            form.fill(to, amount, memo)
            request, problem = form.read()
            assert message in problem
            assert request is None or amount == "1000"
            problem_label = form.query_one("#send-problem")
            assert problem_label.visual.get_height(problem_label.styles, problem_label.content_region.width) <= 2, (
                f"cut off: {problem}"
            )
        form.fill("Omar", "0,125")
        assert form.read()[0] is not None, "a comma before decimals is one"
        form.fill("Omar", "max")
        form.fill("Omar", format_amount(form.read()[0].action.amount + 1, player.app.ledger))
        assert "costs up to 100.0001, but you have 100 to spend" in form.read()[1]


async def test_tab_follows_the_send_form_in_order_and_missing_fields_are_reported(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("s")
        await player.type("Omar")
        await player.press("tab", "tab", "tab", *"7 buns")  # amount, memo, fee: what is typed there belongs to the memo
        await player.press("enter")
        await player.until(lambda: "Enter an amount." in player.app.notices)
        await player.press(*"max")
        request, problem = player.wallet.query_one(SendForm).read()
        assert (request.action.memo, problem) == ("7 buns", "")
        assert request.action.amount > 99 * COIN


async def test_a_wallet_lists_the_tokens_it_has(home: Path) -> None:
    async with play_with_coins(home, scenario="token-launch") as player:
        payments = player.app.payments
        account = player.app.wallets.account
        deploy = build_create(load_artifact("token"), ("Lena's coin", "LENA", 2, 123_450))
        payments.submit(payments.sign(payments.prepare(account, deploy, gas_limit=700_000)))
        await player.advance_until(lambda: "LENA" in player.text)
        await player.see(".5 LENA")
        await player.press("v")
        await player.see("1 234.5 LENA")


async def test_the_history_shows_what_a_contract_pays_back(home: Path) -> None:
    async with play_with_coins(home, scenario="token-launch") as player:
        payments = player.app.payments
        account = player.app.wallets.account
        vault = load_artifact("fixed_vault")
        functions = {function.name: function for function in vault.abi.functions}
        made = None
        for name, amount, shown in (("", 0, "+0"), ("deposit", 3 * COIN, "−3"), ("withdraw", 0, "+3")):
            action = build_call(made, functions[name], (), amount) if made else build_create(vault, ())
            signed = payments.sign(payments.prepare(account, action, gas_limit=900_000))
            payments.submit(signed)
            await player.advance_until(lambda signed=signed: player.payments[0].id == signed.id)
            await player.advance_until(lambda: player.payments[0].view.height)
            await player.see(shown, f"{'call' if made else 'create'} · block")
            assert player.text.count("⇢ fixed vault") == len(player.payments) - 1, "called as when it was signed"
            world = payments.world
            block = world.tree.records[world.transactions.get(signed.id).blocks[0]]
            made = made or next(
                receipt.created for receipt in world.ledger.receipts(block.hash) if receipt.transaction == signed.id
            )
        assert '"call fixed_vault"' in build_csv(player.payments, get_plain_holders(player.app, world), lambda _: "")


async def test_a_misspelt_recipient_is_corrected_in_its_field(home: Path) -> None:
    async with play_with_coins(home) as player:
        form = player.wallet.form
        await player.press("s", *"Omr", "enter")
        await player.see("Did you mean Omar")
        await player.press(*"omar", "enter", *"5", "up")
        assert (form.to_field.value, form.amount_field.value, form.to_field.has_focus) == ("omar", "5", True)
        await player.press(*"nobody", "tab", "enter")  # from another field
        assert form.to_field.has_focus


async def test_a_locked_wallet_asks_for_the_password_when_it_signs(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("l")
        assert player.app.wallets.is_locked
        await player.pay("Omar", "1")
        await player.press(*"wrong", "enter")
        await player.see("That is not the password for this wallet", "Sign and send")
        await player.press("escape")
        await player.home_again()
        assert len(player.payments) == 1, "nothing was signed"
        await player.pay("Omar", "1")
        await player.type(PASSWORD)
        await player.sign()
        await player.until(lambda: len(player.payments) == 2, "payment")

        wallets = player.app.wallets
        payments = player.app.payments
        wallets.add_account("Savings")
        compute = payments.compute_account

        def compute_late(address: Address) -> object:
            wallets.summary = wallets.summary._replace(accounts=wallets.accounts[:1])  # a thread opens another wallet
            return compute(address)

        payments.compute_account = compute_late
        player.app.show()


async def test_typing_or_clicking_postpones_the_auto_lock(home: Path) -> None:
    async with play_with_coins(home) as player:
        unlocked = player.app.wallets._unlocked
        assert unlocked is not None
        for act in (partial(player.press, "k"), partial(player.press, "x"), partial(player.click, "esc back")):
            unlocked._timer._start_s -= 600  # twice as much would lock it
            await act()
            assert not unlocked.is_locked


async def test_a_review_follows_the_fee_while_the_clock_runs(home: Path) -> None:
    async with play_with_coins(home, scenario="classroom") as player:
        await player.pay("Omar", "max")
        review = await player.expect(ReviewDialog)
        first = review.draft.transaction
        world = player.session.simulation.world
        player.session.submit(SetTraffic(8000))
        await player.advance_until(
            lambda: world.ledger.next_base_fee(world.get_canonical().hash) > first.max_fee_per_gas
        )
        await player.until(lambda: review.draft == player.app.payments.renew(review.draft))
        shown = review.draft.transaction
        assert shown.action.amount < first.action.amount
        assert shown.compute_max_cost() == 100 * COIN
        await player.see(format_coins(shown.action.amount, player.app.ledger), "Sign and send")
        await player.sign()
        await player.until(lambda: player.payments[0].is_outgoing)
        assert (player.payments[0].view.signed.transaction, player.payments[0].state) == (shown, "pending")


async def test_a_review_warns_once_the_node_would_refuse(home: Path) -> None:
    async with play_with_coins(home) as player:
        payments = player.app.payments
        await player.pay("Omar", "60")
        await player.see("Sign and send")
        account = player.app.wallets.accounts[0]
        payments.submit(payments.sign(payments.prepare(account, Transfer(Address(bytes(range(20))), 60 * COIN))))
        player.app.submit(MineBlock(0))
        await player.see("n00 would refuse this", "Send it anyway")
        await player.click("Go back")
        await player.home_again()
        assert len(player.payments) == 2, "nothing more was signed"


@pytest.mark.parametrize(("key", "title"), [("u", "Speed up by replacing"), ("x", "Cancel by replacing")])
async def test_a_pending_payment_is_replaced(home: Path, key: str, title: str) -> None:
    async with play_with_coins(home) as player:
        await player.pay("Omar", "25")
        await player.sign()
        await player.until(lambda: len(player.payments) == 2, "payment")
        await player.see("u speed up   x cancel")
        player.session.is_playing = True
        await player.press(key)
        await player.expect(ReviewDialog)
        await player.see(title)
        assert not player.session.is_playing, "a block must not take the payment while this is read"
        await player.sign()
        await player.until(lambda: player.session.is_playing, "the clock goes on")
        player.session.is_playing = False
        await player.until(lambda: len(player.payments) == 3, "replacement")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        assert player.payments[1].state == "replaced"
        await player.see("✖ replaced", "not paid · ? says why")
        player.wallet.history.cursor = 1
        await player.press("enter")
        await player.see("another transaction used its nonce")
        assert "When was it safe" not in player.text, "it never happened"
        kept = player.wallet.view.balance.confirmed if player.wallet.view else 0
        assert (kept > 99 * COIN) == (key == "x")


async def test_a_payment_of_everything_is_sped_up_from_its_amount(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.pay("Omar", "max")
        await player.sign()
        await player.until(lambda: len(player.payments) == 2, "payment")
        await player.press("u")
        await player.see("The higher fee is taken from the amount", "Sign and send")
        await player.sign()
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        assert player.payments[0].amount < player.payments[1].amount


async def test_a_long_history_scrolls_and_its_rows_open_on_a_second_click(home: Path) -> None:
    async with play_with_coins(home) as player:
        for coins in range(11, 26):
            player.app.payments.request_coins(player.app.account.address, coins * COIN)
        await player.advance(0.1)
        await player.see("+25 CR")
        assert "+100 CR" not in player.text
        await player.press("end")
        await player.see("+100 CR")
        await player.click("+12 CR")
        assert player.wallet.get_payment().amount == 12 * COIN
        await player.click("+12 CR")
        await player.expect(EntityPage)


async def test_past_balances_are_visible_but_cannot_be_spent(home: Path) -> None:
    async with play_with_coins(home) as player:
        player.session.seek(0)
        player.app.show()
        await player.see("No payments on this network yet", "You are looking at the past")
        player.session.go_live()
        player.app.show()
        await player.see("✓ confirmed")


async def test_a_complete_payment_in_the_past_is_refused_for_that_reason(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.advance(2)
        await player.press("s")
        player.wallet.query_one(SendForm).fill("Omar", "2")
        await player.press("enter")
        player.session.seek(player.session.now_us - 1)
        player.app.show()
        await player.press("enter")
        await player.until(lambda: player.session.explain_not_live() in player.app.notices)
        assert "Enter an amount." not in player.app.notices


# Accounts, names, looks


async def test_adds_watches_and_cycles_through_accounts(home: Path) -> None:
    async with play_with_coins(home, (120, 36)) as player:
        await player.press("W")
        await player.expect(AccountDialog)
        await player.type("Savings")
        await player.press("enter")
        await player.home_again()
        await player.see("▸ Savings", "No payments in this account yet")
        faucet = player.session.simulation.world.faucet.address
        await player.press("W")
        dialog = await player.expect(AccountDialog)
        await player.type("[/red] Shop")
        dialog.query_one("#address", Input).value = "cr1qzzz"
        await player.press("enter")
        await player.see("a complete one has 42")
        dialog.query_one("#address", Input).value = encode_address(faucet)
        await player.press("enter")
        await player.home_again()
        await player.see("[/red] Shop", "This account is watch-only")
        assert "can be spent" not in player.text
        await player.press("right_square_bracket")
        await player.see("▸ Maya", "can be spent")
        assert {recipient.name: recipient.kind for recipient in player.wallet.form.recipients.listed}[
            "[/red] Shop"
        ] == "watched"


async def test_an_account_for_ethereum_is_added_with_the_keyboard(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("W")
        await player.expect(AccountDialog)
        await player.type("Tools")
        await player.press("tab", "tab", "enter")
        await player.home_again()
        await player.see("0x9858EfFD232B4033E47d90003D41EC34EcaEda94")
        await player.press("f")
        await player.see("← faucet")
        await player.press("v", "v", "up")  # the arrows are in the list that v shows
        await player.until(lambda: player.app.wallets.chosen == 0, "the first account")
        await player.press("question_mark")
        await player.see("← faucet: confirmed")
        await player.press("escape")
        await player.press("v", "v")
        assert player.app.focused is player.wallet.history


async def test_a_name_in_the_address_book_can_be_paid(home: Path) -> None:
    async with play_with_coins(home, (120, 36)) as player:
        await player.press("k")
        dialog = await player.expect(ContactDialog)
        assert not dialog.query_one("#address", Input).value, "the faucet, which paid last, has a name"
        await player.type("Bakery [b]")
        dialog.query_one("#address", Input).value = player.app.wallets.accounts[0].address_text
        await player.press("enter")
        await player.home_again()
        await player.see("Bakery [b]")
        player.wallet.contacts.focus()
        await player.press("enter")
        await player.until(lambda: player.wallet.query_one("#send-to", Input).value == "Bakery [b]")
        player.wallet.contacts.focus()
        await player.press("k")
        await player.expect(ContactDialog)
        await player.click("Delete this contact")
        await player.see("Delete this contact?", "This deletes “Bakery [b]”")
        await player.press("escape")
        await player.see("Edit a contact")
        assert [contact.label for contact in player.app.wallets.contacts] == ["Bakery [b]"]
        await player.click("Delete this contact")
        await player.see("Delete this contact?")
        await player.press("enter")
        await player.home_again()
        assert player.app.wallets.contacts == ()


async def test_the_recipient_is_chosen_from_a_list(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("s", "down")
        dialog = await player.expect(RecipientDialog)
        await player.see("Omar", "person")
        dialog.query_one(Input).value = "ken"
        await player.pause()
        await player.press("enter")
        await player.home_again()
        assert player.wallet.query_one("#send-to", Input).value == "Kenji"


async def test_enter_on_the_fee_choice_opens_the_review(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("s")
        player.wallet.form.fill("Omar", "5")
        await player.press(*["tab"] * 3, "right", "enter")
        review = await player.expect(ReviewDialog)
        fast = player.wallet.form.fees.choices[2]
        assert review.draft.transaction.max_tip_per_gas == fast.tip_per_gas
        await player.click("─ esc back")
        await player.home_again()
        assert len(player.payments) == 1, "nothing was signed"


async def test_a_question_mark_explains_a_dialog(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.pay("Omar", "5")
        review = await player.expect(ReviewDialog)
        await player.press("question_mark")
        await player.see("Before you sign", "miners guess")
        await player.press("escape")
        assert player.app.screen is review
        await player.press("escape", "escape", "w", "1")
        await player.see("your recovery phrase")
        await player.press("question_mark")
        await player.see("Recovery phrase: a list of 12 to 24 words")


async def test_a_memo_typed_after_the_form_signs_nothing(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("s")
        player.wallet.form.fill("Omar", "5")
        await player.pilot.click("#send-review")
        await player.expect(ReviewDialog)
        await player.press(*"rent", "enter")
        await player.see("There is no field here.")
        assert isinstance(player.app.screen, ReviewDialog)
        assert len(player.payments) == 1, "nothing was signed"
        assert player.app.focused is not None, "the second enter counts, however soon it follows"
        await player.sign()
        await player.until(lambda: player.payments[0].is_outgoing)


async def test_sends_the_whole_balance(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("s")
        player.wallet.form.fill("Omar")
        await player.pilot.click("#send-max")
        await player.until(lambda: player.wallet.form.read()[0] is not None)
        await player.click("fast")
        await player.until(lambda: player.wallet.form.fees.cursor == 2)
        assert player.wallet.form.read()[1] == "", "max leaves room for the fee that is chosen later"
        await player.pilot.click("#send-review")
        await player.expect(ReviewDialog)
        assert "would refuse" not in player.text
        await player.sign()
        await player.until(lambda: player.payments[0].is_outgoing)
        assert player.payments[0].state == "pending"


async def test_the_address_is_shown_in_full_and_as_a_qr_code(home: Path) -> None:
    async with play_with_coins(home) as player:
        for size in SIZES:
            await player.pilot.resize_terminal(*size)
            await player.press("Q")
            await player.expect(ReceiveDialog)
            await player.see(player.app.wallets.accounts[0].address_text, "█▀▀▀▀▀█")
            await player.press("escape")
            await player.home_again()


@pytest.mark.parametrize("scenario", ["quiet", "classroom-pos"])
async def test_a_simulated_customer_pays_what_is_requested(home: Path, scenario: str) -> None:
    async with play_with_coins(home, scenario=scenario) as player:
        await player.press("Q")
        dialog = await player.expect(ReceiveDialog)
        dialog.query_one("#amount", Input).value = "1000000000"
        dialog.query_one("#memo", Input).value = "bike"
        await player.press("f3")
        await player.see("Nobody here can afford this")
        dialog.query_one("#amount", Input).value = "12.5"
        await player.press("f3")
        await player.home_again()
        await player.until(lambda: len(player.payments) == 2)
        await player.see("is paying you", "+12.5", "bike")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        list(iter_verification(record(player.session.simulation)))  # raises if the run doesn't replay
        player.session.submit(TakeNode(1, "Ana", player.app.wallets.accounts[0].address))
        await player.press("Q")
        await player.expect(ReceiveDialog)
        await player.press("f3")
        await player.see("In a class, your classmates")


async def test_an_attack_reverses_a_payment_to_the_user(home: Path) -> None:
    async with play_with_coins(home, (120, 36), scenario="classroom", views=("wallet", "network", "chain")) as player:
        await player.press("1", "a", "enter")
        await player.until(lambda: len(player.session.simulation.log) == 3, "attacked")
        player.session.is_playing = False
        await player.advance_until(
            lambda: "gone" in describe_attack(player.session.simulation.world, player.session.now_us).text
        )
        await player.see("that leaves out this payment. Your shop", "but the 30 coins are gone.")
        await player.press("3")
        await player.see("✖ replaced", "+30")
        await player.press("question_mark")
        await player.see("the sender cancelled this payment")


async def test_shows_how_long_to_wait_for_an_included_payment(home: Path) -> None:
    async with play_with_coins(home, scenario="classroom") as player:
        await player.pay("Omar", "5")
        await player.sign()
        await player.until(lambda: player.payments[0].is_outgoing)
        await player.press("x")
        await player.expect(ReviewDialog)
        await player.sign()
        await player.until(lambda: len(player.payments) == 3)
        await player.advance_until(lambda: player.payments[1].state == "replaced")
        player.wallet.history.cursor = 1
        await player.app.run_command("go.safety")
        await player.see("An attacker with")
        await player.see("Final by depth after 5 more blocks")


async def test_a_dev_chain_shows_0x_addresses(home: Path) -> None:
    Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with play(home, scenario=build_dev_chain(read_shipped_scenario("ethereum-dev"))) as player:
        await player.press("3")
        ada = next(iter(list_accounts()))
        player.app.wallets.address_book.add("Ada", encode_address(ada))
        own = encode_ethereum_address(player.app.wallets.accounts[0].address)
        await player.see(own, "0xf39F…2266")
        player.wallet.contacts.focus()
        await player.press("k")
        dialog = await player.expect(ContactDialog)
        assert dialog.query_one("#address", Input).value == encode_ethereum_address(ada)
        await player.press("escape", "s", "down")
        await player.expect(RecipientDialog)
        await player.see("Ada", "0xf39Fd6e51aad…")
        assert "cr1" not in player.text
        await player.press("escape", "escape", "Q")
        await player.expect(ReceiveDialog)
        await player.see(own)


async def test_in_a_narrow_window_form_accounts_and_contacts_are_tabs(home: Path) -> None:
    async with play_with_coins(home, (80, 24)) as player:
        await player.see("unlocked  Numbers  Accounts  Address book", "╺┓ ┏━┓┏━┓")
        assert "nonce" not in player.text
        assert "Review and sign" not in player.text
        await player.press("v")
        await player.see("▸Numbers", "nonce")
        await player.press("v")
        await player.see("▸Accounts")
        assert "Review and sign" not in player.text
        await player.click("v next")
        await player.see("▸Address book", "Press k to add one")
        await player.press("s")
        await player.see("Review and sign")
        await player.press("escape")
        await player.click("? why")
        await player.expect(ExplanationModal)
        await player.click("esc close")
        await player.home_again()


async def test_reports_and_keeps_an_unreadable_wallet_file(home: Path) -> None:
    (home / "wallet.json").write_text("{broken")
    async with play(home) as player:
        await player.press("3")
        await player.see("This wallet file cannot be read", "Press r to restore it from the recovery phrase")
        assert "wallet.jsonisnotJSON" in "".join(player.text.split()), "wherever the folder's name breaks the line"
        await player.press("w")
        await player.pause()
        assert player.app.screen is player.app.home
    assert (home / "wallet.json").read_text() == "{broken"


async def test_reports_damaged_files_and_keeps_them_beside_new_ones(home: Path) -> None:
    names = "contacts", "labels", "schedule", "contracts"
    for name in names:
        (home / f"{name}.json").write_text('{"chainroom":')
    async with play_with_coins(home, (120, 36), views=()) as player:
        await player.press("5")
        for name in names:
            (text,) = (notice for notice in player.app.notices if f"{name}.json is cut off" in notice)
            assert "restore the file from a copy" in text
        player.app.clear_notifications()
        await player.press("3", "k")
        await player.type("Omar")
        await player.press("enter")
        await player.type(encode_address(player.session.simulation.world.faucet.address))
        await player.press("enter")
        await player.until(lambda: any("the damaged file was kept as" in notice for notice in player.app.notices))
    (kept,) = home.glob("contacts.json.damaged-*")
    assert {path.read_text() for path in (kept, *(home / f"{name}.json" for name in names[1:]))} == {'{"chainroom":'}


async def test_secrets_do_not_stay_in_the_fields(home: Path) -> None:
    async with play_with_coins(home) as player:
        await player.press("l", "l")
        dialog = await player.expect(UnlockDialog)
        field = dialog.query_one("#password", Input)
        await player.type("wrong password")
        await player.press("ctrl+a", "ctrl+c")
        assert player.app.clipboard == ""
        await player.press("enter")
        await player.until(lambda: "not the password" in str(dialog.query_one(".message", Static).render()))
        assert field.value == ""


@pytest.mark.parametrize("size", SIZES)
async def test_the_screen_matches_its_golden(home: Path, size: tuple[int, int]) -> None:
    """The golden contains only the view, without the bars around it. CHAINROOM_UPDATE_GOLDENS=1 writes it again."""
    keystore = Keystore(home / "wallet.json", cost=CHEAPEST)
    keystore.create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with play(home, size, scenario="quiet") as player:
        player.app.wallets.address_book.add("Bakery", player.app.wallets.accounts[0].address_text)
        await player.press("3", "f")
        player.app.submit(MineBlock(0))
        await player.advance(20)
        player.app.wallets.unlock(Secret(PASSWORD))
        recipient = encode_address(player.session.simulation.world.faucet.address)
        for amount in ("9000", "25"):
            await player.pay(recipient, amount, "lunch")
            await player.sign()
            await player.home_again()
        await player.advance(0.2)
        player.app.clear_notifications()
        await player.see("✖ refused", "◔ pending")
        await player.pause()
        region = player.wallet.region
        text = "\n".join(player.text.split("\n")[region.y : region.bottom]) + "\n"
    golden = Path(__file__).parents[2] / "golden" / f"wallet_{size[0]}x{size[1]}.txt"
    if os.environ.get("CHAINROOM_UPDATE_GOLDENS"):
        golden.write_text(text, encoding="utf-8")
    assert text == golden.read_text(encoding="utf-8")


async def test_an_ambiguous_name_prefix_is_not_completed(home: Path) -> None:
    async with play_with_coins(home) as player:
        for node, name in ((3, "Max B"), (4, "Max K")):
            player.app.submit(TakeNode(node, name, Address(bytes([node]) * 20)))
        await player.until(lambda: player.wallet.form.recipients.find("Max K") is not None)
        await player.press("s", *"Max", "enter")
        await player.see("'Max' matches 2 names. Press ↓ to choose: Max B, Max")
        assert player.wallet.form.to_field.value == "Max"


@pytest.mark.parametrize("keys", [(), ("s",), ("v",), ("v", "v"), ("v", "v", "v")])
async def test_the_button_beside_the_address_copies_the_address(tmp_path: Path, keys: tuple[str, ...]) -> None:
    async with play_with_coins(tmp_path, (120, 36)) as player:
        await player.press(*keys)
        await player.click("Copy")
        if player.app.screen.is_modal:
            await player.press("f2")
        await player.until(lambda: player.app.clipboard)
        assert player.app.clipboard == player.app.account.address_text
