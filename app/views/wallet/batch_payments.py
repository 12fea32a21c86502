"""Parse several payments, typed or copied from a spreadsheet, one per line: ``recipient, amount, memo``.

The recipient is an address or a known name. The memo is optional and can contain commas. Empty rows and rows that begin
with ``#`` or ``sep=`` are left out. Under a heading, the columns can be in any order, and there can be others.

A list that has two readings is asked about or refused. The advice must also work in a spreadsheet, where nobody can add
a quotation mark or a space to the file. A list may come to be refused, but never to be paid differently: see
``tests/app/views/wallet/payment_lists.py``.
"""

import csv
import re
from collections.abc import Callable, Sequence
from functools import cache, partial
from itertools import islice
from typing import Final, NamedTuple

from app.base.formatting import plural, read_amount
from app.base.storage.errors import StorageError
from app.base.storage.list_rows import WrittenRow
from app.base.storage.list_table import MAX_COLUMNS
from app.base.text import clean
from app.run.advice import explain_mistake
from app.views.wallet import payment_rows
from app.views.wallet import payment_titles as words
from app.views.wallet.amount_units import find_other_unit
from app.views.wallet.column_question import Answer, Column, ColumnQuestion, UnclearHeading
from app.views.wallet.payment_columns import NUMBER, Heading, PaymentColumns, Resolve
from app.views.wallet.payment_rows import AMOUNT_START, choose_reading, is_marked, is_payment
from chain.errors import ChainroomError
from chain.ledger.actions import MAX_TRANSFERS, Batch, Transfer
from chain.ledger.fees import compute_intrinsic_gas
from chain.ledger.multisig import Policy
from chain.ledger.parameters import LedgerParameters
from chain.units import COIN_SYMBOL, Address
from chain.wallet.payment_link import check_amount, is_link, parse_link
from chain.wording import end_sentence

FindAddress = Callable[[str], Address]
"""Name or address → address. Its StorageError is passed on; any other ChainroomError must be a fault of the name."""
_AMOUNT_END: Final = re.compile(r"(\d{3}\.\d+|\d+)(?=$|[\s€$£]|(cr|coins?|euros?|eur|usd)\b)", re.IGNORECASE)
"""What may be the rest of an amount after its comma."""
_CODE: Final = re.compile(r"\d{4}")
"""How a year or the number of an invoice begins. Decimals are seldom that long."""
_MONEY: Final = re.compile(r"\W{0,2}\d[\d ]*([.,]\d{3})*[.,]\d+ ?(\W|cr)?|[€$£] ?\d+|\d+ ?([€$£]|cr)", re.IGNORECASE)
"""A cell that is more likely an amount than a memo, unlike the number of an invoice."""
_COIN_NAMES: Final = ("", COIN_SYMBOL.casefold(), "coin", "coins", "native")
_HEADING: Final = "Recipient, Amount, Memo"
_TOTALS_ADVICE: Final = "This looks like a row of totals, not a payment. Remove it from the list."
MAX_COMMENTS: Final = 1000
"""Each is looked up as a name, and gets a note."""


class ParsedPayments(NamedTuple):
    """The result of parsing payments."""

    payments: tuple[Transfer, ...]
    problems: tuple[str, ...]
    """Errors, with line numbers."""
    notes: tuple[str, ...] = ()
    """The lines that were left out, and the columns that were used."""
    bad_line: int = 0
    """Number of the line with the first problem, from 1; 0 if that concerns the whole text."""
    is_ambiguous: bool = False
    """Whether the only problems are that valid lines may have been meant otherwise."""
    question: ColumnQuestion | None = None
    """The problem, if the user can solve it by choosing a column."""
    words: tuple[str, ...] = ()
    """The recipients and memos as they are written, also in lines with a problem."""

    @property
    def amount(self) -> int:
        """Total, in units."""
        return sum(payment.amount for payment in self.payments)


class _UnclearList(ChainroomError):
    """A problem that leaves the whole list in doubt. It is in one line, unless that is 0."""

    def __init__(self, line: int, reason: str) -> None:
        super().__init__(f"line {line}: {reason}" if line else reason)
        self.line = line


class _Layout(NamedTuple):
    """Where the parts of a payment are in a row."""

    heading: tuple[str, ...] = ()
    """Without the empty cells at its end."""
    columns: PaymentColumns = PaymentColumns()
    width: int = 0
    """The number of the heading's cells, with the empty ones."""
    currencies: Sequence[int] = ()
    """The columns that may name something other than coins."""
    other_payees: Sequence[int] = ()
    is_english: bool = True

    @property
    def is_memo_last(self) -> bool:
        """Whether the memo is the last of three columns, where it can contain delimiters."""
        return self.columns.memo == 2 and len(self.heading) <= 3

    def pick(self, row: WrittenRow) -> list[str]:
        """Return the recipient, amount and memo of a row."""
        recipient, amount, memo = ("" if column is None else row.get(column) for column in self.columns)
        if self.is_memo_last and any(row.cells[3:]) and len(row.cells) != self.width:
            parts = row.cells if '"' in row.written else row.originals
            memo = row.delimiter.join(parts[2:]).strip().rstrip(row.delimiter).rstrip()
        return [recipient, amount, memo]

    def describe(self, rows: list[WrittenRow]) -> str:
        """Say which columns are used, and how to send another one."""
        filled = {column for row in rows for column, cell in enumerate(row.cells[: max(self.width, 3)]) if cell}
        names = {column: f"column {column + 1}" for column in {*filled, *self.columns[:2]}}
        names |= {column: f"“{title}”" for column, title in enumerate(self.heading) if title}
        recipient, amount, memo = self.columns
        text = f"Recipients come from {names[recipient]}, amounts from {names[amount]}"
        if memo in names:
            text += f", memos from {names[memo]}"
        unused = [names[column] for column in sorted(names) if column not in self.columns]
        if not unused:
            return text
        return f"{text}. Not used: {', '.join(unused)}. To send a column as the public memo, give it the heading “memo”"


def parse_payments(
    text: str,
    find_address: FindAddress,
    ledger: LedgerParameters,
    find_holder: FindAddress | None = None,
    answers: Sequence[Answer] = (),
) -> ParsedPayments:
    """Parse a text into payments and errors by line. ``answers`` are the columns that the user has chosen.

    ``find_holder`` is ``find_address`` without contracts' names, which anybody can choose. It decides the layout.
    """
    if excess := payment_rows.describe_excess(text):
        return ParsedPayments((), (excess,))
    try:
        return _Reader(find_address, find_holder or find_address, ledger).read(text, answers)
    except csv.Error:
        return ParsedPayments((), (f"a cell has more than {csv.field_size_limit():,} characters",))
    except _UnclearList as error:
        question = error.__cause__ if isinstance(error.__cause__, ColumnQuestion) else None
        return ParsedPayments((), (str(error),), bad_line=error.line, question=question)


def check_fits_block(payments: Sequence[Transfer], ledger: LedgerParameters, authority: bytes | Policy = b"") -> None:
    """Raise ChainroomError if a list needs more gas than a block has. Any part of the size that it advises fits."""
    heaviest = sorted(payments, key=lambda payment: payment.payload_size, reverse=True)
    size = len(payments)
    while size > 1 and compute_intrinsic_gas(Batch(tuple(heaviest[:size])), authority) > ledger.gas_limit:
        size -= 1
    if size < len(payments):
        raise ChainroomError(
            f"These {len(payments)} payments don't fit in one block. "
            f"Split them into lists of at most {plural(size, 'payment')}."
        )


class _Reader:
    """Reads one list: first its layout, then each row."""

    def __init__(self, find_address: FindAddress, find_holder: FindAddress, ledger: LedgerParameters) -> None:
        self._find_address = find_address
        self._resolve = cache(partial(_resolve, find_address=find_address))
        self._resolve_holder = cache(partial(_resolve, find_address=find_holder))
        self._ledger = ledger
        self._layout = _Layout()
        self._rows: list[WrittenRow] = []
        self._notes: list[str] = []

    def read(self, text: str, answers: Sequence[Answer]) -> ParsedPayments:
        """Return the payments of the valid rows, and the problems of the others. Raises _UnclearList."""
        self._read_table(text, answers)
        payments = []
        problems = {}
        for row in self._rows:
            try:
                payments.append(self._read_row(row))
            except StorageError:
                raise
            except ChainroomError as error:
                reason = self._explain_misplaced(row) or end_sentence(explain_mistake(error, 40))
                problems[row.line] = reason + self._advise_on_heading(row)
        doubts = {} if problems else self._find_doubts()
        problems |= doubts
        reasons = tuple(f"line {line}: {problems[line]}" for line in sorted(problems))
        numbered = (row for row in self._rows if row.cells[1:] and any(map(AMOUNT_START.match, row.cells)))
        used = tuple(word for whom, _, memo in map(self._layout.pick, numbered) for word in (whom, memo))
        first = min(problems, default=0)
        return ParsedPayments(tuple(payments), reasons, tuple(self._notes), first, bool(doubts), words=used)

    def _read_table(self, text: str, answers: Sequence[Answer]) -> None:
        """Find the layout, and the rows that should be payments."""
        rows = payment_rows.read_rows(text, self._resolve_holder)
        for row in rows:
            if len(row.cells) > MAX_COLUMNS:
                raise _UnclearList(row.line, f"a list can have at most {MAX_COLUMNS:,} columns, not {len(row.cells):,}")
            self._check_quotes(row)
        if sum(map(is_marked, rows)) > MAX_COMMENTS:
            raise _UnclearList(0, f"a list can have at most {MAX_COMMENTS:,} lines that begin with #. Remove some")
        head = 2 * MAX_TRANSFERS + MAX_COMMENTS  # a longer list is refused, so its names aren't looked up
        rows[:head] = [choose_reading(row, self._resolve) for row in rows[:head]]
        if heading := _find_heading(rows, self._resolve_holder):
            above = [row for row in rows if row.line < heading.line]
            rows = [row for row in rows if row.line > heading.line]
            self._check_above(above, heading)  # as if there were no heading, and then by its columns
            self._layout = _read_layout(heading, rows, self._resolve_holder, answers)
            self._check_above(above, heading)
            for row in above:
                self._notes.append(f"Skipped line {row.line}, {'a comment' if is_marked(row) else 'above the heading'}")
            self._notes.append(f"Skipped the heading on line {heading.line}. {self._layout.describe(rows)}")
        elif answers:
            raise _UnclearList(0, "no heading was recognised. Head the columns to use “Recipient” and “Amount”")
        self._notes += [f"Skipped line {row.line}, a comment" for row in rows if self._is_comment(row)]
        self._rows = [row for row in rows if not self._is_comment(row)]
        if len(self._rows) > MAX_TRANSFERS:
            raise _UnclearList(0, f"a transaction can have at most {MAX_TRANSFERS} payments, not {len(self._rows)}")
        spanning = (row for row in self._rows if row.last_line > row.line)
        self._notes += [f"Line {row.line} has a quoted cell that spans several lines" for row in spanning]

    def _check_quotes(self, row: WrittenRow) -> None:
        for line in payment_rows.list_doubtful_lines(row)[1:]:
            inner = choose_reading(line, self._resolve)
            if is_payment(inner, self._resolve) or (line.cells[1:] and self._may_be_payment(inner)):
                raise _UnclearList(
                    line.line,
                    "this could be a payment, or part of the quoted text above it. If it is a payment, delete the "
                    "quotation mark that opens that text; if not, put that text on one line.",
                )

    def _check_above(self, above: list[WrittenRow], heading: WrittenRow) -> None:
        for row in filter(self._may_be_payment, above):
            if words.has_total_label(heading.cells[:1]) and any(map(NUMBER.fullmatch, heading.cells)):
                raise _UnclearList(heading.line, _TOTALS_ADVICE)  # “Total, $8” passes for a heading
            reason = f"it looks like a payment, but comes before the heading on line {heading.line}"
            raise _UnclearList(row.line, f"{reason}. Move the heading to the top, or remove this line")

    def _may_be_payment(self, row: WrittenRow) -> bool:
        """Return whether a row is a payment, even one with a mistake, and not a title such as “Total, 18”."""
        recipient, amount, _ = self._layout.pick(row)
        if self._resolve_holder(recipient):
            return self._layout.columns.recipient == 0 or bool(NUMBER.fullmatch(amount))
        is_label = is_marked(row) or row.get(0).endswith(":") or words.find_amounts([recipient])
        return bool(recipient and not is_label and re.fullmatch(r"\d+([.,]\d+)?( ?CR)?", amount))

    def _is_comment(self, row: WrittenRow) -> bool:
        """Return whether a row is a comment. A contact's name or another first cell can begin with # too."""
        layout = self._layout
        recipient, amount, _ = layout.pick(row)
        is_filled = len(row.cells) == layout.width and NUMBER.fullmatch(amount)
        may_be_misspelled = layout.columns.recipient > 0 and is_filled  # as in “#12, Omr, 5”
        return is_marked(row) and not (may_be_misspelled or self._resolve(recipient))

    def _read_row(self, row: WrittenRow) -> Transfer:
        layout = self._layout
        recipient, amount, memo = layout.pick(row)
        if len(row.cells) < 2 or not (AMOUNT_START.match(amount) or self._resolve(recipient)):
            # The line isn't quoted, since it may be a password.
            raise ChainroomError("A payment needs a recipient and an amount, in separate columns.")
        is_usual = layout.columns[:2] == (0, 1) and len(layout.heading) <= 3
        is_too_long = len(row.cells) > layout.width and any(row.cells[len(layout.heading) :])
        if is_too_long and not (is_usual or layout.is_memo_last):
            raise ChainroomError(
                f"it has more cells than the heading; put quotes around any cell with a “{row.delimiter}”"
            )
        if re.fullmatch(r"\d{1,3}\.\d{3}", amount) and any(map(self._has_decimal_comma, self._rows)):
            raise ChainroomError("This amount is ambiguous in a list with decimal commas. Write it like 1000 or 1,0.")
        if re.fullmatch(r"\+?[1-9]\d{0,2}\.\d{3} ?(CR)?", amount, re.IGNORECASE) and not layout.is_english:
            raise ChainroomError(
                f"{amount} is ambiguous, since some languages group thousands with a point. Write it like 1250 or "
                f"1.25, or use an English heading, such as: {_HEADING}."
            )
        transfer = Transfer(self._find_address(recipient), read_amount(amount, self._ledger), memo)
        if is_link(recipient):
            decimals = self._ledger.decimals
            check_amount(parse_link(recipient, decimals), transfer.amount, amount, decimals)
        transfer.check(self._ledger)
        return transfer

    def _has_decimal_comma(self, row: WrittenRow) -> bool:
        return row.delimiter == ";" or "," in row.get(self._layout.columns.amount)  # ; goes with decimal commas

    def _explain_misplaced(self, row: WrittenRow) -> str:
        """Return advice for a row of totals, or one whose recipient is missing or misplaced; otherwise nothing."""
        recipient, amount, _ = self._layout.pick(row)
        if self._resolve(recipient):
            return ""
        if words.has_total_label([recipient, row.cells[0]]):
            return _TOTALS_ADVICE
        if NUMBER.fullmatch(amount):
            return "" if recipient else "The recipient is missing. Enter a name or an address, or remove this line."
        if not (amount and NUMBER.fullmatch(recipient)):
            return ""
        if self._layout.columns.recipient < self._layout.columns.amount:
            return "Put the recipient first, then the amount."
        return "Put the amount first, then the recipient, as in the heading."

    def _advise_on_heading(self, row: WrittenRow) -> str:
        first, *others = self._rows
        if self._layout.heading or row is not first or not others or re.search(r"\d", row.written):
            return ""
        if any(NUMBER.fullmatch(cell) for other in others for cell in other.cells[2:]):  # # would pay the second column
            return " If this is a heading, name the columns to use “recipient” and “amount”."
        return " If this is a heading, begin it with # or name a column “amount”."

    def _find_doubts(self) -> dict[int, str]:
        """Return the first line with each kind of second reading, and the advice for both readings."""
        doubts: dict[int, str] = {}
        for doubt in self._doubt_comma, self._doubt_memo, self._doubt_currency, self._doubt_contract:
            if found := [(row.line, reason) for row in self._rows if (reason := doubt(row))]:
                (line, reason), *others = found
                lines = ", ".join(str(other) for other, _ in others)
                more = f" Also check {'lines' if others[1:] else 'line'} {lines}."
                doubts.setdefault(line, reason + more if others else reason)
        return doubts

    def _doubt_comma(self, row: WrittenRow) -> str:
        """Doubt an amount that a comma may have cut. A spreadsheet drops the zeros of 2.00, but keeps a unit."""
        layout = self._layout
        following = layout.columns.amount + 1
        amount = row.get(layout.columns.amount)
        rest = row.get(following)
        is_whole = re.fullmatch(r"[+−]?\d[\d\s'’]*(\.\d{3})?", amount)
        end = _AMOUNT_END.match(rest)
        if not (row.delimiter == "," and is_whole and end and f"{amount},{rest}" in row.written):
            return ""
        number = f"{amount},{end[0]}"
        is_spaced = f", {number}" in row.written  # whoever typed this puts a space after a delimiter
        is_likely = is_spaced or re.search(r",000\b", number)
        # In an export, a cut amount would have made its row longer, unless it had no memo.
        is_export = self._rows[1:] and all(
            len(layout.heading) <= len(other.cells) <= layout.width for other in self._rows
        )
        may_lack_memo = following == layout.columns.memo and not _CODE.match(rest)
        if is_export and not (is_likely or may_lack_memo):
            return ""
        written = clean(payment_rows.join_lines(row.written).strip(), 120)
        return (
            f"in “{written}”, {clean(number, 40)} could be one number. "
            f"If it is, write it like 1000 or 2.5; if not, write the amount as “{clean(amount, 40)} {COIN_SYMBOL}”."
        )

    def _doubt_memo(self, row: WrittenRow) -> str:
        _, amount, memo = self._layout.pick(row)
        other = next(filter(_MONEY.fullmatch, [memo, *row.cells[2:]]), "")
        if self._layout.heading or not other:
            return ""
        return f"both {amount} and {clean(other, 40)} could be the amount. Add a heading, such as: {_HEADING}."

    def _doubt_currency(self, row: WrittenRow) -> str:
        cells = (row.get(column) for column in self._layout.currencies if column not in self._layout.columns[:2])
        currency = next((cell for cell in cells if cell.casefold() not in _COIN_NAMES), "")
        return currency and (
            f"it names “{clean(currency, 64)}”, but a list can only pay coins. To pay coins, change that cell to "
            f"{COIN_SYMBOL}, or delete its column; otherwise, delete the row. Tokens can be sent one at a time on the "
            "Wallet screen."
        )

    def _doubt_contract(self, row: WrittenRow) -> str:
        """Doubt a row in which another column for recipients names a contract, which the layout has ignored."""
        recipient = self._layout.pick(row)[0]
        name = clean(recipient, 40)
        for column in self._layout.other_payees:
            cell = row.get(column)
            is_contract = cell and self._resolve(cell) and not self._resolve_holder(cell)
            if is_contract and self._resolve(cell) != self._resolve(recipient):
                return (
                    f"this could pay {name} or the contract “{clean(cell, 64)}”. To pay the contract, write its name "
                    f"in place of {name}; otherwise, clear the cell under “{clean(self._layout.heading[column], 64)}”."
                )
        return ""


def _find_heading(rows: list[WrittenRow], resolve: Resolve) -> WrittenRow | None:
    """Return the heading, also one that was sorted in among the payments, or that has only some of the usual words."""
    top = [row for row in rows[: MAX_TRANSFERS + 1] if not resolve(row.cells[0])]
    titled = [row for row in top if not is_marked(row) or (row.cells[0] == "#" and len(_list_titles(row)) > 2)]
    headings = [row for row in titled if words.is_heading(_list_titles(row))]
    worded = [row for row in titled if not any(map(NUMBER.fullmatch, row.cells)) and not is_payment(row, resolve)]
    headings += [row for row in worded if len(_list_titles(row)) > 2 and words.find_amounts(row.cells)]
    headings += [row for row in worded if len(_list_titles(row)) > 1 and words.find_recipients(row.cells)]
    return next(iter(headings), None)


def _read_layout(heading: WrittenRow, rows: list[WrittenRow], resolve: Resolve, answers: Sequence[Answer]) -> _Layout:
    """Return the layout of the rows under a heading. Raises _UnclearList."""
    titles = _list_titles(heading)
    width = len(heading.cells)
    unmarked = (row for row in rows if not is_marked(row) or any(map(resolve, row.cells[: len(titles)])))
    table = list(islice(unmarked, MAX_TRANSFERS))
    padded = titles + [""] * (width - len(titles))
    columns = [Column(index, title, [row.get(index) for row in table]) for index, title in enumerate(padded)]
    head = Heading(titles, columns, resolve)
    try:
        chosen = head.find_columns(answers)
    except UnclearHeading as error:
        raise _UnclearList(heading.line, str(error)) from error
    amount_title = columns[chosen.amount].title
    if unit := find_other_unit(amount_title):
        advice = f"Give the amounts in coins, under the heading “Amount ({COIN_SYMBOL})”."
        raise _UnclearList(
            heading.line, f"the heading names “{clean(unit, 64)}”, but a list can only pay coins. {advice}"
        )
    is_english = words.is_english(titles, amount_title)
    payees = head.find_other_payees(chosen)
    return _Layout(tuple(titles), chosen, width, head.find_currencies(), payees, is_english=is_english)


def _list_titles(row: WrittenRow) -> list[str]:
    """Return the cells of a row on one line each, without the empty ones at its end."""
    titles = [" ".join(cell.split()) for cell in row.cells]
    while titles and not titles[-1]:
        titles.pop()
    return titles


def _resolve(whom: str, find_address: FindAddress) -> Address | None:
    try:
        return find_address(whom)
    except StorageError:
        raise
    except ChainroomError:
        return None
