"""The send form, with a preview of the balance and errors shown while typing.

It produces a ``PaymentRequest``; the wallet view builds the draft, asks for the password and submits it. ``to`` accepts
an address, a payment link, or the name of a contact, an account or a simulated user.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Final, NamedTuple

from textual import events, getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.content import Content
from textual.message import Message
from textual.suggester import SuggestFromList
from textual.widgets import Button, Input, Label, Static

from app.base.commands import name_key
from app.base.formatting import OtherUnit, format_amount, format_coins, read_amount
from app.base.storage.accounts import WalletAccount
from app.base.text import clean, wrap
from app.run.address_holders import fold_name, write_address, write_short_address
from app.run.advice import explain_mistake
from app.run.faults.healing import can_heal
from app.run.payments.fee_estimates import FeeChoice
from app.run.payments.outlook import Outlook
from app.run.payments.transaction_words import describe_reason
from app.terminal.shell.forms import TAB_BINDINGS
from app.terminal.wallet_dialogs.dialogs import Recipient, RecipientDialog
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.widgets import HEAL_KEY, FeePicker, Line, Lines
from app.terminal.widgets.keys import bind
from app.terminal.widgets.plain_input import PlainInput
from app.views.wallet.balances import Balance
from chain.errors import ChainroomError
from chain.ledger.actions import Action, Transfer, check_memo
from chain.units import COIN_SYMBOL, Address
from chain.wallet.address import decode_address, is_address
from chain.wallet.payment_link import is_link, parse_link

MAX: Final = "max"
MAX_OUTAGE_ROWS: Final = 4
HEAL_CELLS: Final = 12
"""Width of the button beside the reason why a payment would wait."""


class PaymentRequest(NamedTuple):
    """A payment entered by the user."""

    action: Action
    name: str
    """Recipient's name, empty if unknown; for a batch, the number of recipients."""
    choice: FeeChoice
    is_max: bool = False
    """Whether the amount is whatever the fee leaves of the balance."""


class RecipientInput(PlainInput):
    """Input for a name or an address. A pasted payment link fills the whole form."""

    @dataclass
    class LinkPasted(Message):
        text: str

    def on_paste(self, event: events.Paste) -> None:
        if is_link(event.text):
            event.stop()
            event.prevent_default()
            self.post_message(self.LinkPasted(event.text))


class SendForm(Vertical):
    """Posts ``Reviewed`` when the user wants to review and sign."""

    DEFAULT_CSS = """
    SendForm { height: auto; }
    SendForm Horizontal { height: 1; }
    SendForm Label { width: 8; color: $muted; }
    SendForm Input { width: 1fr; height: 1; border: none; padding: 0 1; background: $panel; }
    SendForm #send-to { width: 26; }
    SendForm #send-amount { width: 18; }
    SendForm #send-memo { max-width: 40; }
    SendForm Button { height: 1; min-width: 5; width: auto; border: none; padding: 0 1; margin-left: 1; }
    SendForm Lines { height: 1; width: 1fr; }
    SendForm #send-name, SendForm #send-wait { margin-left: 2; }
    SendForm FeePicker { height: 1; width: 46; max-width: 66%; }
    SendForm .second { width: 6; margin-left: 2; }
    SendForm #send-outage { display: none; }
    SendForm #send-why { width: 1fr; color: $warning; }
    SendForm #send-last { height: 2; }
    SendForm #send-problem { width: 1fr; height: 2; color: $error; }
    SendForm #send-problem.-hindrance { color: $warning; }
    SendForm #send-review { min-width: 21; }
    """
    BINDINGS = [
        bind("escape", "app.focus('wallet-history')", "send.leave", "Leave the form and keep its content"),
        *TAB_BINDINGS,
    ]

    app: WalletProgram

    @dataclass
    class Reviewed(Message):
        request: PaymentRequest

    fees = getters.query_one(FeePicker)
    to_field = getters.query_one("#send-to", Input)
    amount_field = getters.query_one("#send-amount", Input)
    memo_field = getters.query_one("#send-memo", Input)
    recipients: tuple[Recipient, ...] = ()
    _offered: Sequence[str] = ()
    balance: Balance | None = None
    outlook = Outlook()
    sender = ""
    sender_address: Address | None = None
    several = ""
    """A list of payments that has not been sent yet."""
    hindrance = ""
    """Why the account cannot send anything at the moment; empty if it can."""

    def compose(self) -> ComposeResult:
        with Horizontal():
            yield Label("to")
            yield RecipientInput(placeholder="name, address or link", id="send-to", compact=True)
            yield Button("▾", id="send-pick", compact=True, tooltip="Select a known recipient (down)")
            yield Lines(id="send-name")
        with Horizontal():
            yield Label("amount")
            yield PlainInput(placeholder="coins, or max", id="send-amount", compact=True)
            yield Button("max", id="send-max", compact=True, tooltip="Everything you can send after fees")
            yield Label("memo", classes="second")
            yield PlainInput(placeholder="public", id="send-memo", compact=True, max_length=256, select_on_focus=False)
        with Horizontal():
            yield Label("fee")
            yield FeePicker(id="send-fee", classes="typed")
            yield Lines(id="send-wait")
        with Horizontal():
            yield Label("after")
            yield Lines(id="send-after")
        with Horizontal(id="send-outage"):
            yield Static(id="send-why", markup=False)
            yield Button(f"Heal {HEAL_KEY}", id="send-heal", compact=True, tooltip=f"Heal the network ({HEAL_KEY})")
        with Horizontal(id="send-last"):
            yield Static(id="send-problem", markup=False)
            yield Button("Review and sign ↵", id="send-review", compact=True, variant="primary")

    # What is shown ---------------------------------------------------------------------------------------------------

    def on_mount(self) -> None:
        """Let tab skip the buttons that have a keyboard equivalent, such as ↓, or typing ``max``."""
        for name in ("#send-pick", "#send-max", "#send-heal"):
            self.query_one(name).can_focus = False

    @property
    def memo(self) -> str:
        return self.memo_field.value

    def offer(self, recipients: tuple[Recipient, ...]) -> None:
        """Set the recipients that can be entered by name. The one entered stays, even if the name is taken."""
        before = self.find(self.to_field.value)
        self.recipients = recipients
        if before is not None and (now := self.find(before.name)) is not None and now.address != before.address:
            self.to_field.value = self.get_name(before.address) or write_address(before.address, self.app.ledger)
        self._offered = [
            recipient.name for recipient in recipients if not recipient.name.endswith(")")
        ]  # nobody means "Ana (simulated)"
        self.to_field.suggester = SuggestFromList(self._offered, case_sensitive=False)

    @property
    def outage_rows(self) -> int:
        """Rows for the reason why a payment would wait."""
        if self.outlook.outage is None:
            return 0
        return min(MAX_OUTAGE_ROWS, len(wrap(self.describe_outage(), self.size.width - HEAL_CELLS)))

    def describe_outage(self) -> str:
        """Return what in the network would hold a payment up; empty if nothing would."""
        return f"▲ {describe_reason(self.outlook.outage, self.app.world)}" if self.outlook.outage is not None else ""

    def show_outlook(self, outlook: Outlook) -> None:
        """Say why a payment would wait, if it would, and offer to heal."""
        self.outlook = outlook
        row = self.query_one("#send-outage")
        row.display = outlook.outage is not None
        row.styles.height = self.outage_rows
        if outlook.outage is not None:
            self.query_one("#send-why", Static).update(self.describe_outage())
            self.query_one("#send-heal").display = can_heal(self.app.run_shown)

    def show(self, sender: WalletAccount, balance: Balance, choices: tuple[FeeChoice, ...], hindrance: str) -> None:
        """Update the form for an account's current state."""
        self.sender = clean(sender.label, 16)
        self.sender_address = sender.address
        self.balance = balance
        self.hindrance = hindrance
        self.fees.show(choices)
        self.refresh_lines()

    def refresh_lines(self) -> None:
        """Update recipient, expected wait, resulting balances and errors."""
        choice = self.fees.choice
        if choice is None or self.balance is None:
            return
        request, problem = self.read()
        self.query_one("#send-name", Lines).show([self._describe_recipient()])
        wait = self.query_one("#send-wait", Lines)
        is_short = len(self.outlook.describe_wait(choice.blocks)) > wait.size.width
        wait.show([[(self.outlook.describe_wait(choice.blocks, is_short=is_short), "muted")]])
        self.query_one("#send-after", Lines).show([self._describe_after(request, choice)])
        line = self.query_one("#send-problem", Static)
        line.set_class(bool(self.hindrance), "-hindrance")
        text = self.hindrance or problem
        if str(line.content) != text:
            line.update(Content(text))
        self.query_one("#send-review", Button).disabled = bool(self.hindrance)  # the line next to it says why

    def _describe_recipient(self) -> Line:
        text = self.to_field.value.strip()
        known = self.find(text)
        if known is not None:
            short = write_short_address(known.address, self.app.ledger)
            kind = f"  {known.kind}"
            has_room = len(short + kind) <= self.query_one("#send-name").size.width
            return [(short, "accent"), (kind if has_room else "", "muted")]
        try:
            address = decode_address(text)
        except ChainroomError:
            return [("", "muted")]
        if address == self.sender_address:
            return [("this account itself", "warning")]
        name = self.get_name(address)
        return [("✓ ", "good"), (clean(name, 30), "text")] if name else [("an unknown address", "muted")]

    def _describe_after(self, request: PaymentRequest | None, choice: FeeChoice) -> Line:
        balance = self.balance
        ledger = self.app.ledger
        assert balance is not None
        if request is None:
            return [("" if self.hindrance else f"{format_coins(balance.spendable, ledger, 4)} can be spent", "muted")]
        paid = 0 if request.action.recipient == self.sender_address else request.action.amount
        left = balance.confirmed - balance.outgoing + balance.incoming - paid - choice.fee
        them = clean(request.name, 16) or "them"
        gain: Line = [(f"   {them} ", "muted"), (f"+{format_amount(paid, ledger, 4)}", "good")]
        return [
            (f"{self.sender} ", "muted"),
            (format_amount(left, ledger, 4), "strong" if left >= 0 else "bad"),
            *(gain if paid else ()),
            (f"   fee {format_amount(choice.fee, ledger, 4)}", "muted"),
        ]

    # What is typed ---------------------------------------------------------------------------------------------------

    def find(self, text: str) -> Recipient | None:
        """Return the recipient with exactly this name, ignoring case."""
        name = text.strip().casefold()
        return next((recipient for recipient in self.recipients if recipient.name.casefold() == name), None)

    def read(self) -> tuple[PaymentRequest | None, str]:
        """Return the entered payment or None, and what is wrong. An empty form is not an error."""
        to = self.to_field.value.strip()
        amount_text = self.amount_field.value
        is_max = amount_text.strip().lower() == MAX
        choice = self.fees.choice
        if choice is None or self.balance is None or not to:
            return None, ""
        try:
            recipient, name = self.read_recipient(to)
            check_memo(self.memo)
            self.app.wallets.check_public(self.memo)
            if not amount_text.strip():
                return None, ""
            amount = self.balance.spendable - choice.max_fee if is_max else read_amount(amount_text, self.app.ledger)
        except OtherUnit as error:
            way = f"press esc, then {name_key('go.contracts')}, and call the token's transfer"
            return None, f"✖ This form pays {COIN_SYMBOL}. For {error.unit}, {way}."
        except ChainroomError as error:
            return None, f"✖ {explain_mistake(error, 24)}"
        if amount < 1:
            return None, "✖ Nothing is left after the fee." if is_max else "✖ Enter an amount greater than zero."
        amounts = self.balance.spendable, amount + choice.max_fee
        has, needed = (format_amount(amount, self.app.ledger, 4) for amount in amounts)
        what = f"✖ This costs up to {needed}. You can spend {has}." if amounts[0] < amounts[1] else ""
        if what and amounts[0] + self.balance.incoming >= amounts[1]:
            what = "✖ Not yet: your coins arrive with the next block."
        return PaymentRequest(Transfer(recipient, amount, self.memo), name, choice, is_max), what

    def read_recipient(self, text: str, key: str = "↓") -> tuple[Address, str]:
        """Resolve a name or an address to both. Raises ChainroomError, with the key that lists the names."""
        known = self.find(text)
        if known is not None:
            return known.address, known.name
        if is_link(text):  # typed: enter or tab fills in the rest
            recipient = parse_link(text, self.app.ledger.decimals).recipient
            return recipient, self.get_name(recipient)
        if not is_address(text):
            names = {recipient.name.casefold(): recipient.name for recipient in self.recipients}
            near = [names[name] for name in names if fold_name(name).startswith(fold_name(text))]
            if len(near) > 1:
                choices = ", ".join(near[:3]) + (" …" if len(near) > 3 else ".")
                raise ChainroomError(f"'{clean(text, 20)}' fits {len(near)} names: {choices} Press {key} for a list.")
            near = near or [names[match] for match in get_close_matches(text.casefold(), names)]
            hint = f"Did you mean {', '.join(near)}?" if near else f"Press {key} for a list."
            raise ChainroomError(f"There is no recipient '{clean(text, 20)}'. {hint}")
        address = decode_address(text)
        return address, self.get_name(address)

    def get_name(self, address: Address) -> str:
        """Return the name of an address, or an empty string."""
        return next((recipient.name for recipient in self.recipients if recipient.address == address), "")

    def fill(self, name: str = "", amount: str = "", memo: str = "") -> None:
        self.to_field.value = name
        self.amount_field.value = amount
        self.memo_field.value = memo
        self.refresh_lines()

    @on(RecipientInput.LinkPasted)
    def on_link(self, event: RecipientInput.LinkPasted) -> None:
        event.stop()
        self._take_link(event.text)

    def _take_link(self, text: str) -> bool:
        """Fill the form from a link. An invalid link stays in the field, where its error is shown."""
        try:
            link = parse_link(text, self.app.ledger.decimals)
        except ChainroomError:
            self.to_field.value = text.strip()
            return False
        amount = "" if link.amount is None else format_amount(link.amount, self.app.ledger).replace(" ", "")
        self.fill(write_address(link.recipient, self.app.ledger), amount, link.memo)
        if link.label:
            self.app.show_notice(f"The link calls the recipient '{clean(link.label, 40)}'. This name is not verified.")
        (self.memo_field if amount else self.amount_field).focus()
        return True

    def enter(self) -> None:
        """Focus the amount if only that is missing, otherwise the recipient. Typing replaces a wrong recipient."""
        (self.amount_field if self.knows_recipient and not self.amount_field.value else self.to_field).focus()
        self.to_field.select_all()

    @property
    def knows_recipient(self) -> bool:
        """Whether the recipient's name or address is valid."""
        try:
            return bool(self.read_recipient(self.to_field.value.strip()))
        except ChainroomError:
            return False

    # Events ----------------------------------------------------------------------------------------------------------

    @on(Input.Changed)
    @on(FeePicker.FeeChosen)
    def on_change(self, event: Message) -> None:
        event.stop()
        self.refresh_lines()
        if event.control is self.memo_field:  # a longer memo costs more gas
            self.app.show()

    @on(Input.Blurred, "#send-to")
    def on_left(self, event: Input.Blurred) -> None:
        if not (is_link(event.value) and self._take_link(event.value)):
            self._complete_name()

    def _complete_name(self) -> None:
        """Complete the beginning of a name, as the field suggests, unless it fits several."""
        text = fold_name(self.to_field.value)
        if text and self.find(self.to_field.value) is None:
            names = [name for name in self._offered if fold_name(name).startswith(text)]
            names = [name for name in names if fold_name(name) == text] or names
            if len(names) == 1:
                self.to_field.value = names[0]

    @on(Input.Submitted)
    def on_enter(self, event: Input.Submitted) -> None:
        """Complete the name and move to the amount, or review the payment from any other field."""
        event.stop()
        if event.input.id == "send-to":
            if is_link(event.value) and self._take_link(event.value):
                return
            self._complete_name()
            (self.amount_field if self.knows_recipient else self.to_field).focus()
            self.to_field.select_all()
        else:
            self.review()

    @on(FeePicker.FeeTaken)
    @on(Button.Pressed, "#send-review")
    def review(self) -> None:
        request, problem = self.read()
        if request is not None and not self.hindrance:
            self.post_message(self.Reviewed(request))
            return
        if not (problem and self.knows_recipient):
            self.enter()
        if not problem:
            missing = "an amount" if self.to_field.value else "a name or an address"
            self.app.notify(f"Enter {missing}.", markup=False)

    @on(Button.Pressed, "#send-max")
    def take_all(self) -> None:
        """Ask for the largest amount that can be sent. It stays a word, since the fee and the balance change."""
        self.amount_field.value = MAX

    def on_key(self, event: events.Key) -> None:
        if event.key == "down" and self.to_field.has_focus:
            event.stop()
            self.pick()
        elif event.key == "up" and not self.to_field.has_focus:
            event.stop()
            self.screen.focus_previous()
        elif self.fees.has_focus and (event.character or "").isalnum():  # a memo, not a command
            event.stop()
            self.memo_field.focus()
            self.memo_field.insert_text_at_cursor(str(event.character))

    @on(Button.Pressed, "#send-pick")
    def pick(self) -> None:

        def take(chosen: Recipient | None) -> None:
            if chosen is not None:
                self.to_field.value = chosen.name
                self.amount_field.focus()

        self.app.push_screen(RecipientDialog(self.recipients, self.app.ledger), take)
