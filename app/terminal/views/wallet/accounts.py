"""Actions on accounts: add, rename, hide, receive coins, sign messages. Started like those in ``manage``."""

from functools import partial
from typing import Final

from textual import on
from textual.containers import Horizontal, Vertical
from textual.widgets import Input, Static

from app.base.commands import name_key
from app.base.formatting import MOMENTS, format_clock, parse_time, read_amount
from app.base.models import Choice
from app.base.storage.accounts import WalletAccount
from app.base.text import clean
from app.run.address_holders import write_address
from app.run.advice import explain_mistake
from app.terminal.shell.copy_notices import copy_text
from app.terminal.shell.dialogs import ChoiceDialog, TextDialog
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Values
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.wallet_dialogs.dialogs import AccountDialog
from app.terminal.wallet_dialogs.holders import get_holders, write_account
from app.terminal.wallet_dialogs.manage import OF_LESSON, need_account, need_wallet, unlock
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.qr_code import QrCode
from app.views.wallet.paper_backup import NEEDS_BACKUP, UNTIL
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import Transfer, check_memo
from chain.ledger.multisig import MAX_POLICY_KEYS, Policy, build_policy
from chain.wallet.message_signing import SignedMessage, format_armour, sign_message, verify_armour
from chain.wallet.payment_link import LABEL_LIMIT, PaymentLink, format_link


async def add_account(app: WalletProgram) -> None:
    """Add the phrase's next account, or a watch-only address. A throwaway account gets another one beside it."""
    if app.wallets.throwaway is not None and app.lesson_account is None:
        account = app.wallets.add_throwaway()
        app.show_notice(f"{account.label} is selected. Press {describe_way(app, 'wallet.faucet')} to get coins.")
        return
    need_wallet(app)
    if await unlock(app, "Unlock the wallet to derive a new account."):
        app.push_screen(AccountDialog(app.wallets))


def get_coins(app: WalletProgram) -> None:
    """Request coins from the faucet, without a wallet for a throwaway account. A double press counts once."""

    def request() -> None:
        app.payments.request_coins(app.wallets.take_account().address)

    if app.lesson_account is not None:
        app.show_notice(OF_LESSON)
    else:
        app.press_guard.once(partial(app.attempt, request))


def show_qr(app: WalletProgram) -> None:
    account = need_account(app)
    app.push_screen(ReceiveDialog(account, write_account(account, app.ledger)))


def rename_account(app: WalletProgram) -> None:
    account = need_wallet(app)
    lead = f"The name is only used in this wallet. The address will still be {write_account(account, app.ledger)}."

    @app.wallets.guard
    def rename(values: Values) -> None:
        app.wallets.rename_account(account, values["label"])

    app.push_screen(
        Dialog(
            Form(
                title="Rename the account",
                lead=lead,
                fields=[Field("label", "name", account.label)],
                button="Rename",
                act=rename,
            )
        )
    )


def hide_account(app: WalletProgram) -> None:
    account = need_wallet(app)
    app.wallets.hide_account(account, is_hidden=True)
    app.show_notice(f"{clean(account.label, 40)} is hidden. You can unhide the account from the menu (e).")


async def unhide_account(app: WalletProgram) -> None:
    hidden = {str(account.number): account for account in app.wallets.get_all() if account.is_hidden}
    items = [Choice(key, account.label, write_account(account, app.ledger)) for key, account in hidden.items()]
    if not items:
        raise ChainroomError("There are no hidden accounts.")
    if (chosen := await app.push_screen_wait(ChoiceDialog("Show a hidden account", items))) is not None:
        app.wallets.hide_account(hidden[chosen], is_hidden=False)


# Multisig and time-locked accounts ------------------------------------------------------------------------------------


def _need_key(app: WalletProgram) -> tuple[WalletAccount, bytes]:
    account = need_wallet(app)
    if account.public_key is None:
        raise ChainroomError("This account doesn't have its own Ed25519 key. Select another account first.")
    return account, account.public_key


def show_key(app: WalletProgram) -> None:
    """Show the public key, for the other members of a multisig account."""
    account, key = _need_key(app)
    lead = f"Others need the public key of {clean(account.label, 40)} to share an account with you. It is not secret."
    app.push_screen(TextDialog("Public key", lead, key.hex(), file_name="public-key.txt"))


async def add_shared(app: WalletProgram) -> None:
    """Create a multisig account."""
    need_wallet(app)
    lead = (
        "On the first line, enter the number of signatures needed. Then enter one key per line: the name of your "
        "account, or another person's public key. They can find theirs in the menu (e) under “Show the public key”. To "
        "restore an account, replace the text with its lines from the paper backup."
    )
    known = [clean(account.label, 40) for account in app.wallets.get_all() if account.public_key is not None]
    text = "\n".join(["2", *known]) + "\n"
    dialog = TextDialog(
        title="New multisig account",
        lead=lead,
        text=text,
        button="Make",
        act=lambda text: _read_policy(app, text),
    )
    if (policy := await app.push_screen_wait(dialog)) is not None:
        _name_policy(app, policy, f"{policy.threshold} of {len(policy.public_keys)}")


def _read_policy(app: WalletProgram, text: str) -> Policy:
    """Read a policy as typed, or as the paper backup has it."""
    first, *lines = [line.strip() for line in text.splitlines() if line.strip()[:1] not in ("", "#")] or [""]
    threshold = first.partition(" ")[0]
    if not (threshold.isascii() and threshold.isdecimal()):
        raise InvalidInput("first line", first, "the number of keys that must sign, such as 2")
    signers = {account.label: account.address_text for account in app.wallets.get_all() if account.public_key}
    not_before_us = 0
    if lines and lines[-1].startswith(UNTIL) and lines[-1] not in signers:
        not_before_us = parse_time(lines.pop().removeprefix(UNTIL), app.payments.session.now_us)
    if not 1 <= len(lines) <= MAX_POLICY_KEYS:
        raise InvalidInput("number of keys", len(lines), f"1 to {MAX_POLICY_KEYS}, one per line")
    keys = [signers.get(line, line) if line.isdecimal() else line for line in lines]  # the form lists names
    return app.wallets.build_policy(int(threshold[:9]), keys, not_before_us)


async def add_locked(app: WalletProgram) -> None:
    """Create an account whose coins cannot be spent before a given time."""
    account, key = _need_key(app)

    def read(values: Values) -> Policy:
        return build_policy(1, (key,), parse_time(values["until"], app.payments.session.now_us))

    lead = (
        f"Only the key of {clean(account.label, 40)} can spend its coins, and only after that time. The chain enforces "
        "this, so you can't unlock the coins early."
    )
    field = Field("until", "locked until", "in 1h", MOMENTS)
    policy = await app.push_screen_wait(
        Dialog(Form(title="New time-locked account", lead=lead, fields=[field], button="Continue", act=read))
    )
    if policy is not None:
        _name_policy(app, policy, f"until {format_clock(policy.not_before_us)[:16]}")


def _name_policy(app: WalletProgram, policy: Policy, label: str) -> None:
    lead = f"The account's address is:\n{write_address(policy.address, app.ledger)}\n\n{NEEDS_BACKUP}"

    @app.wallets.guard
    def add(values: Values) -> None:
        app.wallets.add_policy(policy, values["label"])

    app.push_screen(
        Dialog(
            Form(
                title="Name the account", lead=lead, fields=[Field("label", "name", label[:40])], button="Add", act=add
            )
        )
    )


# Messages -------------------------------------------------------------------------------------------------------------


async def sign_text(app: WalletProgram) -> None:
    account, _ = _need_key(app)
    if not await unlock(app, "Unlock the wallet to sign."):
        return

    def sign(text: str) -> str:
        if not text.strip():
            raise InvalidInput("message", text, "at least one character")
        app.wallets.check_public(text)
        return format_armour(sign_message(app.wallets.get_key(account).private_key, text))

    lead = f"Anyone can then verify that {write_account(account, app.ledger)} signed exactly this text."
    if (
        armour := await app.push_screen_wait(
            TextDialog(title="Sign a message", lead=lead, text="", button="Sign", act=sign)
        )
    ) is not None:
        lead = "Copy the whole text, including the dashes."
        app.push_screen(TextDialog("Signed", lead, armour, file_name="signed-message.txt"))


async def verify_text(app: WalletProgram) -> None:
    """Show who signed a text, or that the signature is invalid."""
    lead = "Paste the whole signed message, including the lines of dashes."
    dialog = TextDialog(title="Verify a signed message", lead=lead, text="", button="Verify", act=verify_armour)
    message: SignedMessage | None = await app.push_screen_wait(dialog)
    if message is not None:
        name = clean(get_holders(app, app.payments.session.simulation.world).describe_long(message.address), 60)
        lead = f"Signed by {name}\n{write_address(message.address, app.ledger)}"
        app.push_screen(TextDialog("✔ The signature is valid", lead, message.text))


# Receiving ------------------------------------------------------------------------------------------------------------


LOW_ROWS: Final = 30
"""Height of a window below which a payment link's code takes the place of the address."""


class ReceiveDialog(Dialog):
    """Shows the account's address, or a payment link once an amount, label or memo is entered."""

    app: WalletProgram

    DEFAULT_CSS = """
    ReceiveDialog Horizontal { height: auto; }
    ReceiveDialog Vertical { width: 1fr; height: auto; padding-right: 1; }
    ReceiveDialog Field Label { width: 8; }
    ReceiveDialog .link { color: $accent; }
    """

    def __init__(self, account: WalletAccount, address: str) -> None:
        self.account = account
        self.address = address
        self.text = address
        """Content of the QR code and of the copy."""
        self._code = QrCode(self.text)
        self._link = Static(markup=False)
        fields = (
            Field("amount", "amount", hint="any amount if empty"),
            Field("label", "label", hint="your name"),
            Field("memo", "memo", hint="what it is for"),
        )
        copy = FormButton("Copy", self._copy, "f2", variant="primary")
        customer = FormButton("Find a customer", self._find_customer, "f3")
        side = Vertical(*fields, self._link, copy, customer)
        super().__init__(Form(f"Receive · {account.label}", self.text, [Horizontal(side, self._code)], width=90))

    @on(Input.Changed)
    def on_typing(self) -> None:
        """Show the payment link, or what is wrong with the input."""
        try:
            self.text = self._build_link(self.form.read())
            problem = ""
        except ChainroomError as error:
            self.text = self.address
            problem = f"✖ {explain_mistake(error)}"
        self._link.set_classes("wrong" if problem else "link")
        self._link.update(clean(problem, 200) or ("" if self.text == self.address else self.text))
        is_short = self.app.size.height < LOW_ROWS
        self.form.query_one(".lead").display = self.text == self.address or not is_short  # the link has it, too
        self._code.show(self.text, self.app.size.height - (2 if is_short else 6))

    def _build_link(self, values: Values) -> str:
        check_memo(values["memo"])
        self.app.wallets.check_public(f"{values['label']} {values['memo']}")
        amount = read_amount(values["amount"], self.app.ledger) if values["amount"] else None
        link = PaymentLink(self.account.address, amount or None, values["label"][: LABEL_LIMIT + 1], values["memo"])
        return format_link(link, self.app.ledger.decimals)

    def _copy(self, _: Values) -> None:
        what = "the address" if self.text == self.address else "the link"
        copy_text(self.app, self.text, f"{what} of {clean(self.account.label, 40)}")

    def _find_customer(self, values: Values) -> bool | None:
        """Let a simulated person pay what the dialog asks for. Stay open if that is not possible."""

        def pay() -> None:
            self._build_link(values)  # checks the texts
            amount = read_amount(values["amount"] or "10", self.app.ledger)
            customer = self.app.payments.find_customer(Transfer(self.account.address, amount, values["memo"]))
            name = get_holders(self.app, self.app.payments.world).describe(customer)
            self.app.show_notice(
                f"{name} is paying you. Press {name_key('thing.why')} to see when it is safe to hand over the goods."
            )

        return self.app.attempt(pay) or None
