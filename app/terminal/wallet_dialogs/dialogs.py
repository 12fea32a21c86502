"""Small dialogs of the wallet. Each returns a value through ``dismiss``, or None if the user goes back."""

from contextlib import suppress
from functools import partial
from typing import Any, Final

from textual.widgets import Static
from textual.widgets.button import ButtonVariant

from app.base.background import run_beside
from app.base.commands import name_key
from app.base.formatting import format_coins, format_count, insert_names, name_simulated
from app.base.text import clean
from app.run import reasons
from app.run.address_holders import write_address
from app.run.advice import get_advice
from app.run.faults.healing import can_heal, heal
from app.run.payments.outlook import Outlook
from app.run.payments.signing_warnings import Preview
from app.run.payments.transaction_words import describe_reason
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Values
from app.terminal.wallet_dialogs.holders import write_account
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.review import ReviewLines, Row, build_review, explain_review
from app.terminal.wallet_dialogs.widgets import HEAL_KEY
from app.views.wallet.address_book import AddressBook, Contact, NameTaken, find_free_label
from app.views.wallet.payments import Draft
from app.views.wallet.wallet import Wallets
from chain.errors import ChainroomError
from chain.ledger.parameters import LedgerParameters
from chain.simulation.world import World
from chain.wallet.address import decode_address

RENEW_EVERY_S: Final = 0.25
QUICK_GAS: Final = 2_000_000
"""A transaction with more gas may run long: its preview takes turns with the interface, and is not renewed."""
NARROWEST_REVIEW_CELLS: Final = 50


class UnlockDialog(Dialog):
    """Asks for the password; returns True once the wallet is unlocked, or ``restore`` if the user has forgotten it."""

    def __init__(self, wallets: Wallets, why: str = "") -> None:
        lead = f"{why} The {wallets.noun} locks again when you quit, or {wallets.describe_auto_lock()}.".lstrip()
        super().__init__(Form(f"Unlock the {wallets.noun}", lead, button="Unlock", **_ask_password(wallets)))


def _ask_password(wallets: Wallets) -> dict[str, Any]:
    """Return the parts of a form that unlocks the wallet."""
    return {
        "last": [Field("password", "password", hint="of this wallet", is_secret=True)],
        "act": wallets.guard(lambda values: run_beside(wallets.unlock, values["password"])),
        "others": [FormButton("Forgot it? Restore the wallet", lambda _: "restore")],
    }


class AccountDialog(Dialog):
    """Adds the phrase's next account or a watch-only address; returns the account."""

    def __init__(self, wallets: Wallets) -> None:
        @wallets.guard
        def add(values: Values, preset: str = "") -> object:
            label = values["label"]
            address = values["address"]
            return wallets.add_watched(label, address) if address else wallets.add_account(label, preset)

        lead = (
            "Your recovery phrase also restores this account's key, so there is nothing new to write down. "
            "If you enter an address below, the account is watch-only: you can't spend from it. An Ethereum account "
            "has the same address and key as in MetaMask."
        )
        fields = [
            Field("label", "name", hint="such as Savings", max_length=40),
            Field("address", "address to watch", hint="leave empty for your own account", is_optional=True),
        ]
        other = FormButton("Add for Ethereum", partial(add, preset="ethereum"), id="ethereum")
        super().__init__(Form(title="New account", lead=lead, fields=fields, button="Add", act=add, others=[other]))


class ContactDialog(Dialog):
    """Adds, edits or deletes a contact; returns True."""

    app: WalletProgram

    def __init__(self, book: AddressBook, edited: Contact | None = None, address: str = "") -> None:
        self._book = book
        self._edited = () if edited is None else (edited,)
        label = "" if edited is None else edited.label
        lead = "Add a name for an address. The address book is not secret or encrypted."
        fields = [
            Field("label", "name", label, max_length=40),
            Field(
                "address", "address", address, "cr1q… or 0x…", check=lambda values: decode_address(values["address"])
            ),
        ]
        others = (
            [FormButton("Delete this contact", partial(self._ask_to_delete, edited), id="remove")] if edited else []
        )
        if label:
            title = "Edit a contact"
        elif address:
            title = "Add a name for this address"
        else:
            title = "Add a contact"
        super().__init__(
            Form(
                title=title,
                lead=lead,
                fields=fields,
                button="Save",
                act=lambda values: self._save(values["label"], values["address"]),
                others=others,
            )
        )

    def _ask_to_delete(self, contact: Contact, _: Values) -> Form:
        lead = (
            f"This deletes “{clean(contact.label, 40)}” from the address book, with the address\n"
            f"{write_address(contact.address, self.app.ledger)}"
        )
        return Form(
            "Delete this contact?", lead, button="Delete", act=lambda _: self._book.remove(contact), variant="error"
        )

    def _save(self, label: str, address: str, *replaced: Contact) -> Contact | Form:
        try:
            return self._book.add(label, address, (*self._edited, *replaced), ignores_case=True)
        except NameTaken as error:
            return self._ask_to_replace(error.contact, address)

    def _ask_to_replace(self, other: Contact, address: str) -> Form:
        free = find_free_label(other.label, set(self._book.contacts) - set(self._edited))
        lead = (
            f"You already have a contact called “{other.label}”, with the address\n"
            f"{write_address(other.address, self.app.ledger)}\n\n"
            f"If you keep both, the new one will be saved as “{free}”. Replacing the existing contact deletes it."
        )
        return Form(
            title="This name is taken",
            lead=lead,
            button="Keep both",
            act=lambda _: self._save(free, address),
            others=[FormButton("Replace it", lambda _: self._save(other.label, address, other))],
        )


class ReviewDialog(Dialog):
    """Shows a transaction in full before it is signed; returns True to sign and send it.

    The draft is renewed while the clock runs, and ``draft`` is always the one on screen. If the wallet is locked, the
    dialog also asks for the password, and returns what ``UnlockDialog`` does.
    """

    DEFAULT_CSS = """
    ReviewDialog.-beside-lesson { background: $background 25%; }
    ReviewDialog .outage { color: $warning; }
    """

    app: WalletProgram
    signs = True

    def __init__(self, app: WalletProgram, draft: Draft, title: str, note: str, preview: Preview | None = None) -> None:
        self.draft = draft
        self._preview = preview or app.contract_lookup.preview(draft.account.address, draft.transaction)
        self._previewed = _get_preview_basis(app, draft)
        self._renewed_at: object = None
        self._outlook = app.payments.compute_outlook()
        self._lines = ReviewLines(*_describe_draft(app, draft, self._preview, self._outlook))
        self._note = Static(note, classes="lead", markup=False)
        self._refusal = Static(classes="lead wrong", markup=False)
        self._outage = Static(classes="lead outage", markup=False)
        self._heal = FormButton("Heal", lambda _: heal(app.run_shown), HEAL_KEY, tooltip="Heal the network")
        self._back = FormButton("Go back", lambda _: False)
        self._more_gas = FormButton("", self._raise_limit, id="more-gas")
        options = _ask_password(app.wallets) if app.wallets.is_locked else {"last": [], "others": []}
        options["last"] = [self._refusal, self._outage, *options["last"]]  # they stay visible below a long list
        options["others"] = [self._heal, *options["others"], self._back, self._more_gas]
        super().__init__(Form(title, "", [self._lines, self._note], "Sign and send", why=explain_review, **options))
        self._make_room_for_lesson(app)

    def _make_room_for_lesson(self, app: WalletProgram) -> None:
        """Keep the task readable, if the window is wide enough for both."""
        column_cells = _measure_lesson_column(app)
        self.form.styles.margin = (0, column_cells, 0, 0)
        self.set_class(bool(column_cells), "-beside-lesson")

    def on_mount(self) -> None:
        """Follow the run, and the layout of the screen behind."""
        behind = self.app.screen_stack[0]
        behind.screen_layout_refresh_signal.subscribe(self, lambda _: self._make_room_for_lesson(self.app))
        self._heal.can_focus = False  # tab and the arrows go the same way in every network
        self._show_verdict()
        self.set_interval(RENEW_EVERY_S, self._renew)

    def _renew(self) -> None:
        """Show the fee, the wait, the nonce and the verdict as they are now, unless the user has answered."""
        session = self.app.run_shown
        moment = session.cursor_us, len(session.simulation.history.records)
        if moment == self._renewed_at or self.is_busy or not self.is_current:
            return
        self._renewed_at = moment
        with suppress(ChainroomError):  # signing reports it
            self.draft = self.app.payments.renew(self.draft)
            self._renew_preview()
            self._outlook = self.app.payments.compute_outlook()
            self._lines.show(*_describe_draft(self.app, self.draft, self._preview, self._outlook))
            self._show_verdict()

    def _renew_preview(self) -> None:
        basis = _get_preview_basis(self.app, self.draft)
        if basis != self._previewed and self.draft.transaction.gas_limit <= QUICK_GAS:
            self._previewed = basis
            self._preview = self.app.contract_lookup.preview(self.draft.account.address, self.draft.transaction)

    def _show_verdict(self) -> None:
        lateness = self.app.payments.explain_lateness(self.draft)
        refusal = lateness or describe_refusal(self.app.payments.world, self.draft)
        if refusal != str(self._refusal.content):
            self._refusal.update(refusal)
        self._refusal.display = bool(refusal)
        self._back.display = bool(refusal)
        self._back.disabled = not refusal
        self._show_outage(None if refusal else self._outlook.outage)
        self._note.display = not (refusal or self._outage.display)
        self._offer_more_gas()
        button = self.form.main
        if lateness and button.has_focus:
            self._back.focus()
        button.display = not lateness
        button.disabled = bool(lateness)
        variant: ButtonVariant = "warning" if refusal else "primary"
        if button.variant != variant:
            button.variant = variant
            button.relabel("Send it anyway" if refusal else "Sign and send")

    def _offer_more_gas(self) -> None:
        """Offer a new limit if the call fails only for lack of gas. It takes the focus, so enter signs no failure."""
        is_failing = any(warning.kind == "failure" for warning in self._preview.warnings)
        raised = self.app.payments.raise_limit(self.draft) if is_failing else None
        button = self._more_gas
        had_focus = button.has_focus
        is_new = raised is not None and not button.display
        button.display = raised is not None
        button.disabled = raised is None
        if raised is not None:
            button.relabel(f"Raise the gas limit to {format_count(raised.transaction.gas_limit)}")
        if is_new and self.form.main.has_focus:
            button.focus()
        elif raised is None and had_focus:
            self.form.begin()

    def _raise_limit(self, _: Values) -> None:
        self.draft = self.app.payments.raise_limit(self.draft) or self.draft
        self._renewed_at = None
        self._note_shown()  # the second half of a double press must not sign

    def _show_outage(self, outage: reasons.Outage | None) -> None:
        self._outage.display = outage is not None
        self._heal.display = outage is not None and can_heal(self.app.run_shown)
        self._heal.disabled = not self._heal.display
        if outage is not None:
            self._outage.update(f"▲ {describe_reason(outage, self.app.world)}")


def _get_preview_basis(app: WalletProgram, draft: Draft) -> object:
    """Return what a preview depends on: the node's head, the action, the account's earlier transactions, the gas."""
    head = app.payments.world.view(draft.node, app.run_shown.cursor_us).get_head()
    return head.hash, draft.transaction.action, draft.transaction.nonce, draft.transaction.gas_limit


def _measure_lesson_column(app: WalletProgram) -> int:
    """Return the width of a lesson's column at the right edge; 0 without one, or if a review has no room beside it."""
    for column in app.screen_stack[0].query("#lesson"):
        if column.display and column.region.x >= NARROWEST_REVIEW_CELLS:
            return column.region.width
    return 0


def _describe_draft(app: WalletProgram, draft: Draft, preview: Preview, outlook: Outlook) -> tuple[Preview, list[Row]]:
    sender = write_account(draft.account, app.ledger)
    node = name_simulated(app.payments.world, draft.node)
    rows: list[Row] = [
        ("from", [(clean(draft.account.label, 40), "strong"), (f"  {sender}", "muted")]),
        *build_review(app, draft.transaction, draft.choice.after_trial(preview.gas_used, draft.account.authority)),
        ("through", [(node, "text"), (f"  {outlook.describe_wait(draft.choice.blocks)}", "muted")]),
    ]
    if app.wallets.is_one_of_several:
        rows.insert(0, ("wallet", [(f"“{app.wallets.name}”", "text")]))
    if draft.deducted:
        preview = preview._replace(effects=(describe_deduction(draft, app.ledger), *preview.effects))
    return preview, rows


def describe_deduction(draft: Draft, ledger: LedgerParameters) -> str:
    """Return that a replacement pays its fee from its amount; empty if it doesn't."""
    less = format_coins(draft.deducted, ledger)
    return f"The higher fee is taken from the amount, so the recipient gets {less} less." if draft.deducted else ""


def describe_refusal(world: World, draft: Draft) -> str:
    """Return why the node would refuse a draft and what to do; empty if it would accept it."""
    if (problem := draft.problem) is None:
        return ""
    if draft.waits:
        text = f"▲ Your earlier payments come first, then {problem.message}."
        return (
            f"{clean(text, 400)}\nThis payment will wait until more coins arrive. To cancel it, select it in the "
            f"history and press {name_key('wallet.cancel')}."
        )
    reason = insert_names(world, problem.message)
    if problem.rule == "access/send":  # the engine's text lists addresses, and is part of a run's digest
        reason = f"{draft.account.label} doesn't have permission to send on this network"
    refusal = f"✖ {name_simulated(world, draft.node)} would refuse this: {reason}  (rule {problem.rule})"
    return f"{clean(refusal, 400)}\n{get_advice(problem.rule)}"
