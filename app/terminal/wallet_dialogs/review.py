"""Describes a transaction in full for every dialog that signs. Long values are wrapped, never cut.

Contract calls are decoded from the bytes to be signed, not from the input.
"""

from collections.abc import Sequence
from typing import Final

from msgspec.structs import replace
from rich.cells import cell_len
from rich.console import Console
from rich.text import Text
from textual.geometry import Size

from app.base.formatting import format_coins, format_count, group_address
from app.base.models import Explanation, Tone
from app.base.text import clean
from app.run.address_holders import Holders, has_ethereum_addresses
from app.run.blocks.movements import read_transfer
from app.run.payments.action_words import describe_action
from app.run.payments.fee_estimates import FeeChoice
from app.run.payments.signing_warnings import Preview
from app.run.payments.tokens import Token
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.wallet_dialogs.widgets import Line, Span, draw_lines
from app.terminal.widgets.canvas import Canvas
from app.terminal.widgets.selectable_text import TextCanvas
from chain.ledger.actions import Call, Create, Transfer
from chain.ledger.multisig import get_address
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import Transaction
from chain.units import Address
from chain.wallet.address import encode_ethereum_address

Row = tuple[str, list[Span]]
"""A label and its value."""
_LABEL_CELLS: Final = 11


class ReviewLines(TextCanvas):
    """The warnings, effects and rows of a review, wrapped for the width that it has at the moment."""

    DEFAULT_CSS = "ReviewLines { height: auto; }"

    def __init__(self, preview: Preview, rows: list[Row]) -> None:
        super().__init__()
        self._preview = preview
        self._rows = rows
        self._lines_by_width: dict[int, list[Line]] = {}

    def show(self, preview: Preview, rows: list[Row]) -> None:
        """Replace the content, which may change the height."""
        if (preview, rows) != (self._preview, self._rows):
            self._preview = preview
            self._rows = rows
            self._lines_by_width.clear()
            self.refresh(layout=True)

    def get_content_height(self, container: Size, viewport: Size, width: int) -> int:
        """Return the number of lines at this width."""
        return len(self._get_lines(width))

    def draw(self, canvas: Canvas) -> None:
        """Draw the wrapped lines."""
        draw_lines(canvas, self._get_lines(canvas.width))

    def _get_lines(self, width: int) -> list[Line]:
        if width not in self._lines_by_width:
            self._lines_by_width[width] = [*_wrap_preview(self._preview, width), *_wrap_rows(self._rows, width)]
        return self._lines_by_width[width]


def build_review(app: WalletProgram, transaction: Transaction, choice: FeeChoice | None = None) -> list[Row]:
    """Return rows for recipients and amounts, or the contract call, and the fee, below the one that it replaces."""
    holders = get_holders(app, app.payments.world)
    action = transaction.action
    ledger = holders.ledger
    is_ethereum = has_ethereum_addresses(ledger)
    payments = action.get_payments()

    def name(label: str, address: Address) -> list[Row]:
        holder = holders.get(address)
        named: list[Row] = [(label, [(holder.name, "strong"), (f"  {holder.kind}", "muted")])] if holder else []
        if contract := holders.name_contract(address):
            named = _build_row(label, contract)
        written = holders.write(address) if is_ethereum else group_address(holders.write(address))
        rows = [*named, *_build_row("" if named else label, written, "accent")]
        if transaction.is_ethereum and not is_ethereum:  # to compare with the input
            rows.append(("", [(encode_ethereum_address(address), "accent")]))
        return rows

    is_many = len(payments) > 1
    rows: list[Row] = [("pays", [(f"{len(payments)} recipients, all or none", "strong")])] if is_many else []
    for payment in payments:
        rows += name("to", payment.recipient)
        if is_many:
            rows.append(("", [(format_coins(payment.amount, ledger), "strong")]))
        rows += _build_row("memo", payment.memo or "none", "text" if payment.memo else "muted")
    amount = format_coins(action.amount, ledger)
    amount_label = "amount" if payments else "coins"
    if (transfer := read_transfer(action)) and (token := _find_held_token(app, transaction)):
        rows += name("to", transfer.recipient)
        token_name = holders.name_contract(token.address) or token.name or token.unit
        rows.append(("token", [(token_name, "text"), ("  you call its transfer", "muted")]))
        rows += _build_row("", holders.write(token.address))
        amount = token.format(transfer.amount)
        amount_label = "amount"
    elif isinstance(action, Call | Create):
        for label, value, _ in app.contract_lookup.describe_call(action):
            rows += _build_row(label, value)
    elif not payments:
        phrase = describe_action(action, holders)
        rows += _build_row("does", f"{phrase.verb} {phrase.object}", "strong") + _build_row("", phrase.note)
    fees: list[Row] = [("fee", _describe_fee(transaction, choice, ledger))]
    if replaced := app.payments.list_replaced(transaction):
        old_choice = choice and _reprice(choice, replaced[0], is_same_action=replaced[0].action == action)
        old_fee: list[Span] = [(text, "muted") for text, _ in _describe_fee(replaced[0], old_choice, ledger)]
        fees = [("old fee", old_fee), ("new fee", _describe_fee(transaction, choice, ledger))]
    return [
        *_build_cancelled(app.payments.list_cancelled(transaction), holders),
        *rows,
        (amount_label, [(amount, "strong"), ("  in total" if is_many else "", "muted")]),
        *fees,
        ("nonce", [(str(transaction.nonce), "text"), ("  your payment's serial number, not a miner's nonce", "muted")]),
    ]


def _describe_fee(transaction: Transaction, choice: FeeChoice | None, ledger: LedgerParameters) -> list[Span]:
    highest = format_coins(transaction.gas_limit * transaction.max_fee_per_gas, ledger, 9)
    fee: list[Span] = [(f"at most {highest}", "text")]
    if choice is not None:
        fee = [(f"about {format_coins(choice.fee, ledger, 9)}", "text"), (f", at most {highest}", "muted")]
    if not transaction.action.get_payments():
        fee.append((f"  {format_count(transaction.gas_limit)} gas", "muted"))
    return fee


def _reprice(choice: FeeChoice, old: Transaction, *, is_same_action: bool) -> FeeChoice | None:
    """Return what a replaced transaction offers in the same block; None if it runs code that has not been tried."""
    if not (is_same_action or old.action.get_payments()):
        return None
    return replace(
        choice,
        gas_limit=old.gas_limit,
        tip_per_gas=old.max_tip_per_gas,
        max_fee_per_gas=old.max_fee_per_gas,
        gas_used=choice.gas_used if is_same_action else None,
    )


def explain_review() -> Explanation:
    """Return what the rows of a review mean."""
    paragraphs = (
        "Nothing is sent until you sign. Your signature proves that you agreed to exactly these details.",
        "The fee pays for room in a block, which is measured in gas. It doesn't depend on the amount.",
        "Your account numbers its payments 0, 1, 2 and so on, so that nobody can repeat one. This serial number is "
        "the payment's nonce. The number that miners guess to make a block is also called a nonce, but is unrelated.",
        "The payment enters the network through one computer, or node, which passes it on to the others.",
    )
    return Explanation("Before you sign", text="\n\n".join(paragraphs))


def _build_cancelled(payments: Sequence[Transfer], holders: Holders) -> list[Row]:
    rows: list[Row] = []
    for payment in payments:
        text = f"{format_coins(payment.amount, holders.ledger)} to {holders.describe(payment.recipient)}"
        rows += _build_row("" if rows else "cancels", text, "warning")
    return rows


def _find_held_token(app: WalletProgram, transaction: Transaction) -> Token | None:
    """Return the called token as the wallet names it, if the sender has any of it."""
    tokens = (holding.token for holding in app.payments.list_holdings(get_address(transaction.authority)))
    return next((token for token in tokens if token.address == transaction.action.recipient), None)


def _wrap_preview(preview: Preview, width: int) -> list[Line]:
    """Return the warnings and the effects. They stand above the fields, so that nobody has to scroll to them."""
    paragraphs: list[tuple[str, str, Tone]] = []
    for warning in preview.warnings:
        tone: Tone = "warning" if warning.is_serious else "text"
        paragraphs.append(("▲", warning.text, tone))
        paragraphs += [("", detail, tone) for detail in warning.details]
    paragraphs += [("→", effect, "strong") for effect in preview.effects]
    lines: list[Line] = []
    for mark, text, tone in paragraphs:
        for index, line in enumerate(_fill([(text, tone)], max(_LABEL_CELLS, width - 2))):
            lines.append([(f"{'' if index else mark:<2}", tone), *line])
    return lines


def _wrap_rows(rows: list[Row], width: int) -> list[Line]:
    """Return rows with aligned labels."""
    label_cells = max(_LABEL_CELLS, *(len(label) + 2 for label, _ in rows))
    cells = max(_LABEL_CELLS, width - label_cells)
    lines: list[Line] = []
    for label, spans in rows:
        for index, line in enumerate(_fill(spans, cells)):
            lines.append([(f"{'' if index else label:<{label_cells}}", "muted"), *line])
    return lines


def _fill(spans: list[Span], cells: int) -> list[list[Span]]:
    """Break a value into lines: between its spans, and within one only if it is longer than a line."""
    lines: list[list[Span]] = [[]]
    for text, tone in spans:
        if sum(cell_len(earlier) for earlier, _ in lines[-1]) + cell_len(text) <= cells:
            lines[-1].append((text, tone))
            continue
        rest = text.removeprefix(", ").strip() if lines[-1] else text
        parts = Text(rest).wrap(Console(), cells, overflow="fold")  # counts cells, unlike textwrap
        lines = [*filter(None, lines), *([(part.plain.rstrip(), tone)] for part in parts)]
    return lines


def _build_row(label: str, text: str, tone: Tone = "text") -> list[Row]:
    return [(label, [(clean(text, 100_000), tone)])] if text else []
