"""Parse several payments, typed or copied from a spreadsheet, one per line: ``recipient, amount, memo``.

The recipient is an address or a known name. The memo is optional and can contain commas. Empty rows and rows that begin
with ``#`` or ``sep=`` are left out. Under a heading, the columns can be in any order, and there can be others. A row is
a heading only if it has a word for “amount”: any other one may be a payment with mistakes.

The list has one delimiter. Since lines are also typed and pasted together, one that is no payment under that delimiter
may have another.
"""

import csv
import re
from collections.abc import Callable, Iterator
from functools import cache, partial
from itertools import takewhile
from typing import Final, NamedTuple

from app.base.formatting import read_amount
from app.base.storage.list_table import DELIMITERS, WrittenRow, split_rows, split_table
from app.base.text import clean
from app.run.advice import explain_mistake
from app.views.wallet.payment_columns import PaymentColumns, UnclearHeading, find_amounts, find_columns, is_heading
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import MAX_TRANSFERS, Transfer
from chain.ledger.parameters import LedgerParameters
from chain.units import Address

FindAddress = Callable[[str], Address]
"""Name or address → address; raises ChainroomError."""
IsKnown = Callable[[str], bool]
"""Whether a text is an address or a known name."""
_AMOUNT_START: Final = re.compile(r"\D{0,4}\d")
_SEARCHED_CELLS: Final = 40
"""How many cells of a row are looked up as names before its columns are known."""


class ParsedPayments(NamedTuple):
    """The result of parsing payments."""

    payments: tuple[Transfer, ...]
    problems: tuple[str, ...]
    """Errors, with line numbers."""
    notes: tuple[str, ...] = ()
    """The lines that were left out, and the columns that were used."""
    bad_line: int = 0
    """Number of the line with the first problem, from 1; 0 if that concerns the whole text."""

    @property
    def amount(self) -> int:
        """Total, in units."""
        return sum(payment.amount for payment in self.payments)


class _Layout(NamedTuple):
    """Where the parts of a payment are in a row."""

    heading: tuple[str, ...] = ()
    """Without the empty cells at its end."""
    columns: PaymentColumns = PaymentColumns()
    width: int = 0
    """The number of the heading's cells, with the empty ones."""

    @property
    def is_usual(self) -> bool:
        """Whether rows are a recipient, an amount and at most one more column."""
        return self.columns[:2] == (0, 1) and len(self.heading) <= 3

    @property
    def is_memo_last(self) -> bool:
        """Whether the memo is the last of three columns, where it can contain delimiters."""
        return self.columns.memo == 2 and len(self.heading) <= 3

    def pick(self, row: WrittenRow) -> list[str]:
        """Return the recipient, amount and memo of a row."""
        cells = row.cells + [""] * max(len(self.heading), 3)
        has_untitled_columns = len(row.cells) == self.width > 3
        if self.is_memo_last and not has_untitled_columns:
            parts = row.cells if '"' in row.written else row.written.split(row.delimiter)  # that keeps the spaces
            cells[2] = row.delimiter.join(parts[2:]).strip()
        picked = ("" if column is None else cells[column] for column in self.columns)
        return [" ".join(cell.rstrip(row.delimiter).rstrip().splitlines()) for cell in picked]

    def check_cells(self, row: WrittenRow) -> None:
        """Raise ChainroomError if a stray delimiter may have shifted the cells of a row, or cut its amount."""
        if not (self.is_usual or self.is_memo_last) and any(row.cells[len(self.heading) :]):
            raise ChainroomError(f"it has more cells than the heading; put those with a “{row.delimiter}” in quotes")
        _, column, memo = self.columns
        amount, rest = [*row.cells[column:], "", ""][:2]
        is_whole = re.fullmatch(r"\d[\d\s]*(\.\d{3})?", amount)
        is_end = re.fullmatch(r"(\d+|\d{3}\.\d+)( ?CR)?", rest)  # 2,5 would pay 2, and 1,000.50 only 1
        is_unnoticed = row.delimiter == "," and (self.is_usual or memo == column + 1)
        if is_unnoticed and is_whole and is_end and f"{amount},{rest}" in row.written:
            raise ChainroomError(
                f"in “{clean(row.written.strip(), 120)}”, {amount},{rest} could be one number. If it is, write it like "
                "1000 or 2.5; if not, put a space after that comma"
            )

    def describe(self) -> str:
        """Say which columns are used."""
        recipient, amount, memo = self.columns
        text = f"Recipients are from “{self.heading[recipient]}”, amounts from “{self.heading[amount]}”"
        if memo is not None and memo < len(self.heading):
            text += f", memos from “{self.heading[memo]}”"
        unused = [f"“{title}”" for column, title in enumerate(self.heading) if title and column not in self.columns]
        return f"{text}. Not used: {', '.join(unused)}" if unused else text


def parse_payments(text: str, find_address: FindAddress, ledger: LedgerParameters) -> ParsedPayments:
    """Parse a text into payments and errors by line."""
    is_known = cache(partial(_is_known, find_address=find_address))
    try:
        rows = [row for row in _iter_rows(text, is_known) if any(cell.strip(" \t;,") for cell in row.cells)]
    except csv.Error:
        return ParsedPayments((), (f"a cell has more than {csv.field_size_limit():,} characters",))
    layout = _Layout()
    notes: list[str] = []
    heading = _find_heading(rows, is_known)
    if heading is not None:
        notes = [f"Left out line {row.line}, {_name_skipped(row)}" for row in rows if row.line < heading.line]
        rows = [row for row in rows if row.line > heading.line]
        try:
            layout = _read_layout(heading, rows, is_known)
        except UnclearHeading as error:
            return ParsedPayments((), (f"line {heading.line}: {error}",), bad_line=heading.line)
        notes.append(f"Left out line {heading.line}, the heading. {layout.describe()}")
    comments = {row.line for row in rows if _is_comment(row, layout, is_known)}
    notes += [f"Left out line {line}, a comment" for line in sorted(comments)]
    rows = [row for row in rows if row.line not in comments]
    if len(rows) > MAX_TRANSFERS:
        return ParsedPayments((), (f"a transaction can have at most {MAX_TRANSFERS} payments, not {len(rows)}",))
    rows = [_choose_reading(row, layout, is_known) for row in rows]
    has_commas = any(row.delimiter == ";" or "," in layout.pick(row)[1] for row in rows)  # ; goes with decimal commas
    payments: list[Transfer] = []
    problems: dict[int, str] = {}  # by line
    for row in rows:
        try:
            payments.append(_read_row(row, layout, find_address, ledger, has_commas=has_commas))
        except ChainroomError as error:
            is_first = heading is None and row is rows[0]
            may_be_heading = is_first and len(rows) > 1 and not re.search(r"\d", row.written)
            advice = " (if this is a heading, begin it with #)" if may_be_heading else ""
            problems[row.line] = f"line {row.line}: {explain_mistake(error, 40)}{advice}"
    return ParsedPayments(tuple(payments), tuple(problems.values()), tuple(notes), min(problems, default=0))


def _iter_rows(text: str, is_known: IsKnown) -> Iterator[WrittenRow]:
    """Yield the rows of a list. A stray quotation mark doesn't swallow the lines after it."""
    delimiter, rows = split_table(text, lambda cells: _has_payment(cells, is_known) or is_heading(cells))
    for row in rows:
        numbered = enumerate(row.written.splitlines(keepends=True), row.line)
        lines = [split_rows(line, delimiter, number)[0] for number, line in numbered]
        whole_lines = (line for line in lines if _is_marked(line) or _is_payment(line, is_known))
        is_stray = len(lines) > 1 and (row.written.count('"') % 2 or len([*whole_lines]) > 1)
        yield from lines if is_stray else [row]


def _list_readings(row: WrittenRow) -> list[WrittenRow]:
    """Return a row, and what it would be with each other delimiter that it contains."""
    others = (sign for sign in DELIMITERS if sign != row.delimiter and sign in row.written)
    return [row, *(split_rows(row.written, sign, row.line)[0] for sign in others if len(row.written.splitlines()) == 1)]


def _choose_reading(row: WrittenRow, layout: _Layout, is_known: IsKnown) -> WrittenRow:
    """Return the first reading of a row that is most like a payment."""

    def rate(reading: WrittenRow) -> tuple[bool, bool]:
        recipient, amount, _ = layout.pick(reading)
        return is_known(recipient), bool(_AMOUNT_START.match(amount))

    return max(_list_readings(row), key=rate)


def _has_payment(cells: list[str], is_known: IsKnown) -> bool:
    return len(cells) > 1 and any(map(_AMOUNT_START.match, cells)) and any(map(is_known, cells[:_SEARCHED_CELLS]))


def _is_payment(row: WrittenRow, is_known: IsKnown) -> bool:
    return any(_has_payment(reading.cells, is_known) for reading in _list_readings(row))


def _find_heading(rows: list[WrittenRow], is_known: IsKnown) -> WrittenRow | None:
    """Return the heading. Only comments and titles can be above it."""

    def is_title(row: WrittenRow) -> bool:
        """Whether a row is no payment, not even one to a misspelled name."""
        recipient, amount, _ = _Layout().pick(_choose_reading(row, _Layout(), is_known))
        has_amount = recipient and re.fullmatch(r"\d+([.,]\d+)?( ?CR)?", amount)
        return not is_known(recipient) and (_is_marked(row) or not has_amount)

    top = list(takewhile(is_title, rows[:-1][:MAX_TRANSFERS]))
    # Where the recipient is in a later column, payments look like titles too, and a memo may look like a heading.
    unpaid = [row for row in top if not _is_payment(row, is_known)]
    other_readings = [reading for row in unpaid for reading in _list_readings(row)[1:]]
    heading = next(filter(_is_heading, [*top, *other_readings]), None)
    if heading is None:
        return None
    readings = (reading for reading in _list_readings(heading) if len(reading.cells) > 1)
    return max((reading for reading in readings if find_amounts(_list_titles(reading))), key=_rate_heading)


def _rate_heading(reading: WrittenRow) -> tuple[bool, int, bool]:
    """Rate a reading of a heading, which may be pasted above typed rows. A sign before a space may be punctuation."""
    sign = reading.delimiter
    unspaced = reading.written.count(sign) - reading.written.count(f"{sign} ")
    return sign == "\t", unspaced, sign == ";" and "," not in reading.cells[0]


def _is_heading(row: WrittenRow) -> bool:
    titles = _list_titles(row)
    is_numbered = titles[:1] == ["#"] and len(titles) > 2  # that is the heading of a row's number
    return (is_numbered or not _is_marked(row)) and is_heading(titles)


def _read_layout(heading: WrittenRow, rows: list[WrittenRow], is_known: IsKnown) -> _Layout:
    """Return the layout of the rows under a heading. Raises UnclearHeading."""

    def count_known(column: int) -> int:
        return sum(is_known(row.cells[column]) for row in rows[:MAX_TRANSFERS] if column < len(row.cells))

    titles = _list_titles(heading)
    columns = find_columns(titles, count_known)
    if len(heading.cells) == 2 and columns[:2] == (0, 1):  # there is no other column, but a memo can be typed
        return _Layout(tuple(titles))
    return _Layout(tuple(titles), columns, len(heading.cells))


def _list_titles(row: WrittenRow) -> list[str]:
    """Return the cells of a row on one line each, without the empty ones at its end."""
    titles = [" ".join(cell.split()) for cell in row.cells]
    while titles and not titles[-1]:
        titles.pop()
    return titles


def _is_marked(row: WrittenRow) -> bool:
    return row.written.lstrip().lower().startswith(("#", "sep="))


def _name_skipped(row: WrittenRow) -> str:
    return "a comment" if _is_marked(row) else "above the heading"


def _is_comment(row: WrittenRow, layout: _Layout, is_known: IsKnown) -> bool:
    """Return whether a row is a comment. A contact's name or another first cell can begin with # too."""
    if not _is_marked(row):
        return False
    readings = _list_readings(row) if layout.is_usual else [row]
    return not any(is_known(layout.pick(reading)[0]) for reading in readings)


def _is_known(whom: str, find_address: FindAddress) -> bool:
    try:
        find_address(whom)
    except ChainroomError:
        return False
    return True


def _read_row(
    row: WrittenRow, layout: _Layout, find_address: FindAddress, ledger: LedgerParameters, *, has_commas: bool
) -> Transfer:
    recipient, amount, memo = layout.pick(row)
    if len(row.cells) < 2 or not (_AMOUNT_START.match(amount) or _is_known(recipient, find_address)):
        raise InvalidInput("payment", "", "a recipient and an amount are needed")  # it may be a password
    layout.check_cells(row)
    if has_commas and re.fullmatch(r"\d{1,3}\.\d{3}", amount):
        raise InvalidInput("amount", amount, "unambiguous in a list with decimal commas: 1000 or 1,0")
    transfer = Transfer(find_address(recipient), read_amount(amount, ledger), memo)
    transfer.check(ledger)
    return transfer
