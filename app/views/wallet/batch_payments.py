"""Parse several payments, typed or copied from a spreadsheet, one per line: ``recipient, amount, memo``.

The recipient is an address or a known name. The memo is optional and can contain commas. Cells are separated by tabs,
semicolons or commas, and can be quoted. Empty rows and rows that begin with ``#`` or ``sep=`` are left out. Under a
heading, the columns can be in any order, and there can be others. A first row is a heading only if it has a word for
“amount”: any other one may be a payment with mistakes.
"""

import csv
import re
from collections.abc import Callable
from typing import NamedTuple

from app.base.formatting import read_amount
from app.run.advice import explain_mistake
from app.views.wallet.payment_columns import PaymentColumns, UnclearHeading, find_columns, is_heading
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import MAX_TRANSFERS, Transfer
from chain.ledger.parameters import LedgerParameters
from chain.units import Address

FindAddress = Callable[[str], Address]
"""Name or address → address; raises ChainroomError."""
Line = tuple[int, str]
"""A line's number, from 1, and its text."""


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
    """Where the parts of a payment are in a line."""

    heading: tuple[str, ...] = ()
    separator: str = ","
    columns: PaymentColumns = PaymentColumns()

    @property
    def is_usual(self) -> bool:
        """Whether lines are recipient, amount and memo, which may be typed with any separator."""
        return self.columns == PaymentColumns() and len(self.heading) <= 3

    @property
    def may_cut_amounts(self) -> bool:
        """Whether the end of an amount with a comma would be taken for the memo."""
        return self.is_usual or (self.separator == "," and self.columns.memo == self.columns.amount + 1)

    def pick(self, line: str) -> list[str]:
        """Return the recipient, amount and memo of a line."""
        if self.is_usual:
            return _split(line, _find_separator(line), 3)
        cells = _split(line, self.separator, len(self.heading)) + [""] * len(self.heading)
        return ["" if column is None else cells[column] for column in self.columns]

    def check_width(self, line: str) -> None:
        """Raise ChainroomError if a stray separator may have shifted a line's cells. A last memo can contain some."""
        width = len(self.heading)
        is_memo_last = self.columns.memo == width - 1 and width == 3
        if not (self.is_usual or is_memo_last) and any(_split(line, self.separator, width + 1)[width:]):
            raise ChainroomError(f"it has more cells than the heading; put those with a “{self.separator}” in quotes")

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
    lines = [(number, line) for number, line in enumerate(text.splitlines(), 1) if line.strip(" \t;,")]
    if huge := [number for number, line in lines if len(line) > csv.field_size_limit()]:
        return ParsedPayments(
            (), (f"line {huge[0]}: it has more than {csv.field_size_limit():,} characters",), bad_line=huge[0]
        )
    start = _find_heading(lines, find_address)
    notes = [f"Left out line {number}, {_name_skipped(line)}" for number, line in lines[: start or 0]]
    layout = _Layout()
    if start is not None:
        number, heading = lines[start]
        lines = lines[start + 1 :]
        try:
            layout = _read_layout(heading, lines, find_address)
        except UnclearHeading as error:
            return ParsedPayments((), (f"line {number}: {error}",), bad_line=number)
        notes.append(f"Left out line {number}, the heading. {layout.describe()}")
    comments = {number for number, line in lines if _is_comment(line, layout, find_address)}
    notes += [f"Left out line {number}, a comment" for number in sorted(comments)]
    lines = [(number, line) for number, line in lines if number not in comments]
    rows = [(number, layout.pick(line)) for number, line in lines]
    if len(rows) > MAX_TRANSFERS:
        return ParsedPayments((), (f"a transaction can have at most {MAX_TRANSFERS} payments, not {len(rows)}",))
    has_commas = any("," in "".join(cells[1:2]) for _, cells in rows)
    has_commas |= ";" in {
        layout.separator,
        *(_find_separator(line) for _, line in lines),
    }  # usual in locales with decimal commas
    payments: list[Transfer] = []
    problems: dict[int, str] = {}  # by line
    for (number, line), (_, cells) in zip(lines, rows, strict=True):
        try:
            layout.check_width(line)
            if has_commas and re.fullmatch(r"\d{1,3}\.\d{3}", "".join(cells[1:2])):
                raise InvalidInput("amount", cells[1], "unambiguous in a list with decimal commas: 1000 or 1,0")
            payments.append(_read_row(cells, layout, find_address, ledger))
        except ChainroomError as error:
            is_first = start is None and number == lines[0][0]
            may_be_heading = is_first and len(rows) > 1 and not re.search(r"\d", "".join(cells))
            advice = " (if this is a heading, begin it with #)" if may_be_heading else ""
            problems[number] = f"line {number}: {explain_mistake(error, 40)}{advice}"
    return ParsedPayments(tuple(payments), tuple(problems.values()), tuple(notes), min(problems, default=0))


def _find_heading(lines: list[Line], find_address: FindAddress) -> int | None:
    """Return the index of the heading. Only comments and titles, which have a single cell, can be above it."""
    for index, (_, line) in enumerate(lines[:-1][:MAX_TRANSFERS]):
        cells = _split_all(line)
        if _is_known(cells[0], find_address):
            return None
        if _is_marked(line) and not (cells[0] == "#" and len(cells) > 2):  # that is the heading of a row's number
            continue
        if is_heading(cells):
            return index
        if len(cells) > 1:
            return None
    return None


def _read_layout(heading: str, lines: list[Line], find_address: FindAddress) -> _Layout:
    """Return the layout of the lines under a heading. Raises UnclearHeading."""
    titles = _split_all(heading)
    separator = _find_separator(heading)
    rows = [_split(line, separator, len(titles)) for _, line in lines[:MAX_TRANSFERS]]

    def count_known(column: int) -> int:
        return sum(_is_known(cells[column], find_address) for cells in rows if column < len(cells))

    return _Layout(tuple(titles), separator, find_columns(titles, count_known))


def _is_marked(line: str) -> bool:
    return line.lstrip().lower().startswith(("#", "sep="))


def _name_skipped(line: str) -> str:
    return "a comment" if _is_marked(line) else "above the heading"


def _is_comment(line: str, layout: _Layout, find_address: FindAddress) -> bool:
    """Return whether a line is a comment. A contact's name or another first cell can begin with # too."""
    return _is_marked(line) and not _is_known(layout.pick(line)[0], find_address)


def _find_separator(line: str) -> str:
    if "\t" in line:
        return "\t"
    return ";" if ";" in line and "," not in line.partition(";")[0] else ","


def _split(line: str, separator: str, most: int) -> list[str]:
    """Split a line into at most so many cells. The last keeps its separators, but loses empty cells at the end."""
    if '"' in line:
        cells = next(csv.reader([line], delimiter=separator, skipinitialspace=True))
        cells[most - 1 :] = [separator.join(cells[most - 1 :])]
    else:
        cells = line.split(separator, most - 1)
    return [cell.strip().rstrip(separator).rstrip() for cell in cells]


def _split_all(line: str) -> list[str]:
    """Return the cells of a line, without the empty ones at its end."""
    cells = _split(line, _find_separator(line), len(line) + 1)
    while len(cells) > 1 and not cells[-1]:
        cells.pop()
    return cells


def _is_known(whom: str, find_address: FindAddress) -> bool:
    try:
        find_address(whom)
    except ChainroomError:
        return False
    return True


def _read_row(cells: list[str], layout: _Layout, find_address: FindAddress, ledger: LedgerParameters) -> Transfer:
    is_alike = len(cells) > 1 and re.match(r"\D{0,4}\d", cells[1])
    if len(cells) < 2 or not (is_alike or _is_known(cells[0], find_address)):
        raise InvalidInput("payment", "", "a recipient and an amount are needed")  # it may be a password
    memo = cells[2] if len(cells) > 2 else ""
    is_cut = re.match(r"\d[\d.]*( ?CR)?(,|$)", memo)  # 2,5 would pay 2 with the memo 5, and 1,000.50 only 1
    if is_cut and layout.may_cut_amounts and re.fullmatch(r"\d[\d\s]*(\.\d{3})?", cells[1]):
        raise InvalidInput(
            "payment", ",".join(cells), "unambiguous: write 2.5 or quote the amount, and begin the memo with a word"
        )
    transfer = Transfer(find_address(cells[0]), read_amount(cells[1], ledger), memo)
    transfer.check(ledger)
    return transfer
