"""Cut a list of payments into rows and cells.

The list has one delimiter. Since lines are also typed and pasted together, one that is no payment under that delimiter
may have another.
"""

import csv
import re
from functools import partial
from itertools import islice
from typing import Final

from app.base.storage.list_rows import (
    DELIMITERS,
    WrittenRow,
    choose_delimiter,
    find_named_delimiter,
    group_lines,
    split_line,
)
from app.base.storage.list_table import MAX_COLUMNS, MAX_LINES
from app.views.wallet.payment_columns import NUMBER, Resolve
from app.views.wallet.payment_titles import find_amounts, is_heading
from chain.ledger.actions import MAX_TRANSFERS

MAX_FILLED_CELLS: Final = 100_000
AMOUNT_START: Final = re.compile(r"\D{0,4}\d")
_FILLED_CELL: Final = re.compile(rf'[^\s"{DELIMITERS}][^\n{DELIMITERS}]*')
"""Under any delimiter, since that isn't known yet."""
_SEARCHED_CELLS: Final = 40
"""How many cells of a row are looked up as names before its columns are known."""


def describe_excess(text: str) -> str:
    """Return the problem of a text that is too large to be cut up; empty if it isn't."""
    advice = f"Remove what isn't needed, and split it into lists of up to {MAX_TRANSFERS} payments"
    if len(text.splitlines()) > MAX_LINES:
        return f"a list can have at most {MAX_LINES:,} lines. {advice}"
    if next(islice(_FILLED_CELL.finditer(text), MAX_FILLED_CELLS, None), None):
        return f"a list can have at most {MAX_FILLED_CELLS:,} filled cells. {advice}"
    return ""


def read_rows(text: str, resolve: Resolve) -> list[WrittenRow]:
    """Return the rows that are not empty. Raises csv.Error for a huge cell."""

    def is_expected(row: WrittenRow) -> bool:
        return is_payment(row, resolve) or is_heading(row.cells[:MAX_COLUMNS])

    named = find_named_delimiter(text)
    texts = list(group_lines([f"{line}\n" for line in text.splitlines()], named + DELIMITERS))
    delimiter = choose_delimiter("\n".join(join_lines(row.written) for row in texts), is_expected)
    rows = (_split(row, delimiter) for row in texts[1 if named else 0 :])
    return [row for row in rows if any(cell.strip(" \t;,") for cell in row.cells)]


def choose_reading(row: WrittenRow, resolve: Resolve) -> WrittenRow:
    """Return a row as it is, unless only another delimiter makes it a payment, or makes it a better heading."""
    if len(row.written) > csv.field_size_limit():  # it might be a single cell then
        return row
    readings = [row, *(_split(row, sign) for sign in DELIMITERS if sign != row.delimiter and sign in row.written)]
    if not readings[1:]:
        return row
    payment = next(filter(partial(is_payment, resolve=resolve), readings), None)
    if payment or is_marked(row) or any(map(NUMBER.fullmatch, row.cells[1:])):
        return payment or row
    headings = (reading for reading in readings if len(reading.cells) > 1 and find_amounts(reading.cells))
    return max(headings, key=_rate_heading, default=max(readings, key=lambda reading: len(reading.cells) > 1))


def is_payment(row: WrittenRow, resolve: Resolve) -> bool:
    """Return whether a row has a known name and a number. After a #, the name has to come first."""
    cells = [cell.strip() for cell in row.cells]
    names = cells[: 1 if is_marked(row) else _SEARCHED_CELLS]
    return len(cells) > 1 and any(map(AMOUNT_START.match, cells)) and any(map(resolve, names))


def is_marked(row: WrittenRow) -> bool:
    """Return whether a row begins like a comment."""
    return row.written.lstrip().lower().startswith(("#", "sep="))


def list_doubtful_lines(row: WrittenRow) -> list[WrittenRow]:
    """Return the lines of a row whose quotation marks may be stray, since CSV would have them elsewhere."""
    lines = row.written.splitlines()
    if len(lines) == 1 or len(list(csv.reader(lines, delimiter=row.delimiter))) == 1:
        return []
    return [_split(split_line(text, row.delimiter, line), row.delimiter) for line, text in enumerate(lines, row.line)]


def join_lines(text: str) -> str:
    """Return a text on one line, as a memo has to be."""
    return " ".join(text.splitlines())


def _split(row: WrittenRow, delimiter: str) -> WrittenRow:
    cells = split_line(join_lines(row.written), delimiter).cells
    return row._replace(delimiter=delimiter, cells=[cell.strip() for cell in cells])


def _rate_heading(reading: WrittenRow) -> tuple[bool, int, bool]:
    """Rate a reading of a heading, which may be pasted above typed rows. A sign before a space may be punctuation."""
    sign = reading.delimiter
    unspaced = reading.written.count(sign) - reading.written.count(f"{sign} ")
    return sign == "\t", unspaced, sign == ";" and "," not in reading.cells[0]
