"""The send form, with a preview of the balance and errors shown while typing.

It produces a ``PaymentRequest``; the wallet view builds the draft, asks for the password and submits it. ``amount`` is
in coins, unless it ends with the unit of one of the account's tokens.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Final, NamedTuple

from msgspec.structs import replace
from textual import events, getters, on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.content import Content
from textual.message import Message
from textual.suggester import Suggester
from textual.widgets import Button, Input, Label, Static

from app.base.formatting import OtherUnit, format_amount, format_coins, read_amount, round_up
from app.base.models import Choice
from app.base.storage.accounts import WalletAccount
from app.base.text import clean, wrap
from app.run.address_holders import write_address, write_short_address
from app.run.advice import explain_mistake
from app.run.faults.healing import can_heal
from app.run.payments.fee_estimates import FeeChoice
from app.run.payments.outlook import Outlook
from app.run.payments.transaction_words import describe_reason
from app.terminal.shell.arrows import ARROW_BINDINGS, ArrowSteps
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import TAB_BINDINGS
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.recipients import Recipient, RecipientDialog, Recipients
from app.terminal.wallet_dialogs.widgets import HEAL_KEY, FeePicker, Line, Lines
from app.terminal.widgets.buttons import ENTER, KeyButton
from app.terminal.widgets.keys import bind
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.run_memory import OfRun
from app.views.wallet.balances import Balance
from app.views.wallet.holdings import MAX, Holding, iter_splits, read_unit
from app.views.wallet.payment_history import format_fee
from chain.errors import ChainroomError
from chain.ledger.actions import Action, Batch, Transfer, check_memo
from chain.units import COIN_SYMBOL, Address
from chain.wallet.address import decode_address
from chain.wallet.payment_link import PaymentLink, check_amount, is_link, parse_link

COINS_HINT: Final = "coins, or max"
NOT_POSITIVE: Final = "Enter an amount greater than zero."
MAX_OUTAGE_ROWS: Final = 4
HEAL_CELLS: Final = 12
"""Width of the button beside the reason why a payment would wait."""


class PaymentRequest(NamedTuple):
    """A payment entered by the user."""

    payment: Transfer | Batch
    name: str
    """Recipient's name, empty if unknown; for a batch, the number of recipients."""
    choice: FeeChoice
    is_max: bool = False
    """Whether the amount is whatever the fee leaves of the balance."""
    holding: Holding | None = None
    """The token that the payment's amount counts; None for coins."""

    @property
    def action(self) -> Action:
        """What is signed."""
        if self.holding is not None and isinstance(self.payment, Transfer):
            return self.holding.token.build_transfer(self.payment)
        return self.payment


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


class NameSuggester(Suggester):
    """Suggests the name that leaving the field would complete."""

    def __init__(self, complete: Callable[[str], str | None]) -> None:
        super().__init__(use_cache=False, case_sensitive=True)
        self._complete = complete

    async def get_suggestion(self, value: str) -> str | None:
        return self._complete(value)


class SendForm(ArrowSteps, Vertical):
    """Posts ``Reviewed`` when the user wants to review and sign."""

    DEFAULT_CSS = """
    SendForm { height: auto; }
    SendForm Horizontal { height: 1; }
    SendForm Label { width: 8; color: $muted; }
    SendForm Input { width: 1fr; height: 1; border: none; padding: 0 1; background: $panel; }
    SendForm #send-to { width: 26; }
    SendForm #send-amount { width: 18; }
    SendForm #send-memo { max-width: 40; }
    SendForm Button { min-width: 5; margin-left: 1; }
    SendForm Lines { height: 1; width: 1fr; }
    SendForm #send-name, SendForm #send-wait { margin-left: 2; }
    SendForm FeePicker { height: 1; width: 46; max-width: 66%; }
    SendForm .second { width: 6; margin-left: 2; }
    SendForm #send-outage, SendForm #send-unit { display: none; }
    SendForm #send-why { width: 1fr; color: $warning; }
    SendForm #send-last { height: 2; max-width: 80; }
    SendForm #send-problem { width: 1fr; height: 2; color: $error; }
    SendForm #send-problem.-hindrance { color: $warning; }
    """
    BINDINGS = [
        bind("escape", "app.focus('wallet-history')", "send.leave", "Leave the form without clearing it"),
        *TAB_BINDINGS,
        *ARROW_BINDINGS,
    ]

    app: WalletProgram

    @dataclass
    class Reviewed(Message):
        request: PaymentRequest

    fees = getters.query_one(FeePicker)
    to_field = getters.query_one("#send-to", Input)
    amount_field = getters.query_one("#send-amount", Input)
    memo_field = getters.query_one("#send-memo", Input)
    _entered_contract: OfRun[Recipient | None] = None
    """The contract that the recipient's field meant when it was entered, under the text that the field has now."""
    balance: Balance | None = None
    holdings: tuple[Holding, ...] = ()
    _coin_fees: tuple[FeeChoice, ...] = ()
    outlook = Outlook()
    sender_address: Address | None = None
    _filled_amount = ""
    """The amount that a link or a suggestion has filled in. Unlike a typed one, it gives way to a link's."""
    several = ""
    """A list of payments that has not been sent yet."""
    hindrance = ""
    """Why the account cannot send anything at the moment; empty if it can."""

    @cached_property
    def recipients(self) -> Recipients:
        return Recipients(self.app)

    def compose(self) -> ComposeResult:
        with Horizontal():
            yield Label("to")
            suggester = NameSuggester(self.recipients.find_completion)
            yield RecipientInput(placeholder="name, address or link", suggester=suggester, id="send-to", compact=True)
            yield KeyButton("▾", id="send-pick", tooltip="Select a known recipient (down)")
            yield Lines(id="send-name")
        with Horizontal():
            yield Label("amount")
            yield PlainInput(placeholder=COINS_HINT, id="send-amount", compact=True)
            yield KeyButton("▾", id="send-unit", tooltip="Select coins or a token (down)")
            yield KeyButton("max", id="send-max", tooltip="Everything you can send after fees")
            yield Label("memo", classes="second")
            yield PlainInput(placeholder="public", id="send-memo", compact=True, select_on_focus=False)
        with Horizontal():
            yield Label("fee")
            yield FeePicker(id="send-fee", classes="typed")
            yield Lines(id="send-wait")
        with Horizontal():
            yield Label("after")
            yield Lines(id="send-after")
        with Horizontal(id="send-outage"):
            yield Static(id="send-why", markup=False)
            yield KeyButton("Heal", HEAL_KEY, id="send-heal", tooltip=f"Heal the network ({HEAL_KEY})")
        with Horizontal(id="send-last"):
            yield Static(id="send-problem", markup=False)
            yield KeyButton("Review and sign", ENTER, id="send-review", variant="primary")

    # What is shown ---------------------------------------------------------------------------------------------------

    def on_mount(self) -> None:
        """Let tab skip the buttons that have a keyboard equivalent, such as ↓, or typing ``max``."""
        for name in ("#send-pick", "#send-unit", "#send-max", "#send-heal"):
            self.query_one(name).can_focus = False

    @property
    def memo(self) -> str:
        return self.memo_field.value

    def offer(self, recipients: tuple[Recipient, ...]) -> None:
        """Set the recipients that can be entered by name. The one entered stays, even if the name is taken."""
        before = self.recipients.find(self.to_field.value)
        self.recipients.listed = recipients
        now = self.recipients.find(self.to_field.value)
        if before is None:
            return
        is_renamed = now is None and bool(before.wallet)
        if is_renamed or (now is not None and now.address != before.address):
            self.to_field.value = self.recipients.write(before)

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

    def show(
        self,
        sender: WalletAccount,
        balance: Balance,
        holdings: tuple[Holding, ...],
        choices: tuple[FeeChoice, ...],
        hindrance: str,
    ) -> None:
        """Update the form for an account's current state."""
        self.sender_address = sender.address
        self.balance = balance
        self.hindrance = hindrance
        self.recipients.sender = sender
        self._coin_fees = choices
        if holdings != self.holdings:
            self.holdings = holdings
            self.query_one("#send-unit").display = bool(holdings)
            self.amount_field.placeholder = f"5, or 5 {holdings[0].token.unit}" if holdings else COINS_HINT
        self.refresh_lines()

    def refresh_lines(self) -> None:
        """Update recipient, expected wait, resulting balances and errors."""
        if not self._coin_fees:
            return
        self._keep_contract()
        request, problem = self.read()
        gas = request.choice if request else self._coin_fees[0]  # a token's transfer needs more than a payment
        self.fees.show(tuple(replace(fee, gas_limit=gas.gas_limit, gas_used=gas.gas_used) for fee in self._coin_fees))
        choice = self.fees.choices[self.fees.cursor]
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

    def _keep_contract(self) -> None:
        """Let the contract that was entered stay the recipient, even if its name no longer means it."""
        text = self.to_field.value.strip()
        entered = self._entered_contract
        if entered is None or entered.name != text:
            self._entered_contract = None if self.recipients.find(text) else self.recipients.find_contract(text)
            return
        meant = self.recipients.find(text) or self.recipients.find_contract(text)
        if meant is not None and meant.address == entered.address:
            return
        name = get_holders(self.app, self.app.world).name_contract(entered.address)
        if name or meant is not None:  # a name that means nothing, as before the deployment, can stay
            self.to_field.value = name or write_address(entered.address, self.app.ledger)
            self._entered_contract = entered._replace(name=self.to_field.value)

    def _describe_recipient(self) -> Line:
        text = self.to_field.value.strip()
        known = self.recipients.find(text) or self.recipients.find_contract(text)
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
        name = self.recipients.get_name(address)
        return [("✓ ", "good"), (clean(name, 30), "text")] if name else [("an unknown address", "muted")]

    def _describe_after(self, request: PaymentRequest | None, choice: FeeChoice) -> Line:
        balance = self.balance
        ledger = self.app.ledger
        assert balance is not None
        if request is None:
            tokens = ", or a token (↓ in amount)" if self.holdings else ""
            spendable = f"{format_coins(balance.spendable, ledger, 4)} can be spent{tokens}"
            return [("" if self.hindrance else spendable, "muted")]
        paid = 0 if request.payment.recipient == self.sender_address else request.payment.amount
        fee = format_fee(choice.fee, ledger)
        if holding := request.holding:
            left = holding.spendable - paid
            assert self.sender_address is not None
            assert isinstance(request.payment, Transfer)
            arriving = paid and self.app.payments.count_arriving(self.sender_address, holding.token, request.payment)
            kept, given = (holding.token.write(amount) for amount in (left, arriving))
            fee = f"{fee} {COIN_SYMBOL}"
        else:
            left = balance.confirmed - balance.outgoing + balance.incoming - paid - choice.fee
            kept, given = (format_amount(amount, ledger, 4) for amount in (left, paid))
        them = clean(request.name, 16) or "them"
        gain: Line = [(f"   {them} ", "muted"), (f"+{given}", "good")]
        return [
            (f"{self.recipients.sender_name} ", "muted"),
            (kept, "strong" if left >= 0 else "bad"),
            *(gain if paid else ()),
            (f"   fee {fee}", "muted"),
        ]

    # What is typed ---------------------------------------------------------------------------------------------------

    def read(self) -> tuple[PaymentRequest | None, str]:
        """Return the entered payment or None, and what is wrong. An empty form is not an error."""
        to = self.to_field.value.strip()
        if not self._coin_fees or not to:
            return None, ""
        try:
            recipient, name = self.recipients.read(to)
            check_memo(self.memo)
            self.app.wallets.check_public(self.memo)
            if not self.amount_field.value.strip():
                return None, ""
            if is_link(to):
                self._check_amount(parse_link(to, self.app.ledger.decimals))
            number, holding = read_unit(self.amount_field.value, self.holdings)
            if holding is None:
                return self._read_coins(recipient, name, number)
            return self._read_tokens(recipient, name, number, holding), ""
        except OtherUnit as error:
            way = " Press ↓ in the amount field for a list." if self.holdings else ""
            return None, f"✖ This account has no {error.unit} to pay with.{way}"
        except ChainroomError as error:
            return None, f"✖ {explain_mistake(error, 24)}"

    def _check_amount(self, link: PaymentLink) -> None:
        """Raise ChainroomError if a link asks for another amount than the form has."""
        typed = self.amount_field.value
        units = None
        with suppress(ChainroomError):  # a token, max or a slip
            units = read_amount(typed, self.app.ledger)
        check_amount(link, units, typed, self.app.ledger.decimals)

    def _read_tokens(self, recipient: Address, name: str, number: str, holding: Holding) -> PaymentRequest:
        """Return a payment of tokens. Raises ChainroomError if it would fail, since that would still cost its fee."""
        assert self.recipients.sender is not None
        assert self.balance is not None
        if not holding.spendable:
            raise ChainroomError(f"All your {holding.token.unit} are in pending transfers.")
        if not number:
            raise ChainroomError(f"Enter a number or {MAX} before {holding.token.unit}.")
        amount = holding.spendable if number.lower() == MAX else holding.token.read_amount(number)
        if amount < 1:
            raise ChainroomError(NOT_POSITIVE)
        if self.memo.strip():
            raise ChainroomError("Token transfers can't have a memo. Leave this field empty.")
        transfer = Transfer(recipient, amount)
        choice = self.app.payments.price_token_transfer(
            self.recipients.sender, holding, transfer, self._coin_fees[self.fees.cursor]
        )
        if choice.max_fee > self.balance.spendable + self.balance.incoming:
            needed = f"{format_fee(choice.max_fee, self.app.ledger)} {COIN_SYMBOL}"
            has = format_coins(self.balance.spendable, self.app.ledger, 4)
            raise ChainroomError(f"The fee is paid in coins and may be {needed}. You have {has} to spend.")
        if choice.max_fee > self.balance.spendable:
            raise ChainroomError("The coins you need for the fee are still on their way.")
        return PaymentRequest(transfer, name, choice, holding=holding)

    def _read_coins(self, recipient: Address, name: str, number: str) -> tuple[PaymentRequest, str]:
        """Return a payment of coins, and why the balance doesn't cover it. Raises ChainroomError."""
        assert self.balance is not None
        choice = self._coin_fees[self.fees.cursor]
        is_max = number == MAX
        amount = self.balance.spendable - choice.max_fee if is_max else read_amount(number, self.app.ledger)
        if amount < 1:
            raise ChainroomError("Nothing is left after the fee." if is_max else NOT_POSITIVE)
        cost = amount + choice.max_fee
        has = format_amount(self.balance.spendable, self.app.ledger, 4)
        needed = format_amount(round_up(cost, self.app.ledger), self.app.ledger, 4)
        what = f"✖ This costs up to {needed}, but you have {has} to spend." if self.balance.spendable < cost else ""
        if what and self.balance.spendable + self.balance.incoming >= cost:
            what = "✖ Your coins won't arrive until the next block."
        return PaymentRequest(Transfer(recipient, amount, self.memo), name, choice, is_max), what

    def fill(self, name: str = "", amount: str = "", memo: str = "") -> None:
        self.to_field.value = name
        self.amount_field.value = amount
        self._filled_amount = amount
        self.memo_field.value = memo
        self.refresh_lines()

    @on(RecipientInput.LinkPasted)
    def on_link(self, event: RecipientInput.LinkPasted) -> None:
        event.stop()
        self._take_link(event.text)

    def _take_link(self, text: str) -> bool:
        """Fill the form from a link. One that is invalid, or against the typed amount, stays in the field."""
        typed = "" if self.amount_field.value == self._filled_amount else self.amount_field.value.strip()
        try:
            link = parse_link(text, self.app.ledger.decimals)
            if typed:
                self._check_amount(link)
        except ChainroomError:
            self.to_field.value = text.strip()
            return False
        amount = "" if link.amount is None else format_amount(link.amount, self.app.ledger).replace(" ", "")
        self.fill(write_address(link.recipient, self.app.ledger), amount, link.memo)
        self.amount_field.value = amount or typed
        if link.label:
            self.app.show_notice(
                f"The link gives the recipient's name as '{clean(link.label, 40)}'. This name is not verified."
            )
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
            return bool(self.recipients.read(self.to_field.value.strip()))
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
        if name := self.recipients.find_completion(self.to_field.value):
            self.to_field.value = name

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
        if self.hindrance:
            self.app.notify(self.hindrance, markup=False)
            return
        if is_link(self.to_field.value):  # it may agree with the amount by now
            self._take_link(self.to_field.value)
        request, problem = self.read()
        if request is not None:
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
        self.amount_field.value = f"{MAX} {self._split_amount()[1]}".strip()

    def _split_amount(self) -> tuple[str, str]:
        """Return the number and the unit in the amount's field, whether or not they are valid."""
        with suppress(ChainroomError):
            number, holding = read_unit(self.amount_field.value, self.holdings)
            if holding is not None:
                return number, holding.token.unit
        number, unit = next(iter_splits(self.amount_field.value))
        return number, unit if self.holdings else ""

    @on(Button.Pressed, "#send-unit")
    def pick_unit(self) -> None:
        """Offer the coin and the tokens, whose symbols may be hard to type or to tell apart."""
        assert self.balance is not None
        ledger = self.app.ledger
        choices = [Choice(COIN_SYMBOL, format_coins(self.balance.spendable, ledger, 4), "the network's coin")]
        for holding in self.holdings:
            token = holding.token
            note = f"token {write_short_address(token.address, ledger)}  {token.name}"
            choices.append(Choice(token.unit, token.write(holding.spendable), note))

        def take(unit: str | None) -> None:
            if unit is not None:
                number = self._split_amount()[0]
                self.amount_field.value = number if unit == COIN_SYMBOL else f"{number} {unit}"
                self.amount_field.focus()
                self.call_after_refresh(place_cursor, len(number))

        def place_cursor(position: int) -> None:  # the focus selects everything, and typing would replace the unit
            self.amount_field.cursor_position = position

        self.app.push_screen(ChoiceDialog("Select what to send", choices), take)

    def opens_list(self, field: Input) -> bool:
        return field is self.to_field or (field is self.amount_field and bool(self.holdings))

    def on_key(self, event: events.Key) -> None:
        if event.key == "down" and self.to_field.has_focus:
            event.stop()
            self.pick()
        elif event.key == "down" and self.amount_field.has_focus and self.holdings:
            event.stop()
            self.pick_unit()
        elif self.fees.has_focus and (event.character or "").isalnum():  # a memo, not a command
            event.stop()
            self.memo_field.focus()
            self.memo_field.insert_text_at_cursor(str(event.character))

    @on(Button.Pressed, "#send-pick")
    def pick(self) -> None:

        def take(chosen: Recipient | None) -> None:
            if chosen is not None:
                self.to_field.value = self.recipients.write(chosen)
                self.amount_field.focus()

        self.app.push_screen(RecipientDialog(self.recipients.listed, self.app.ledger), take)
