"""Read a list of students or payments, with one encoding and one delimiter for the whole file.

Cells of a class list can be filled in while all others stay as they were.
"""

import csv
import re
import unicodedata
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from app.base.storage.atomic import read_whole
from app.base.storage.errors import StorageError
from app.base.storage.list_encoding import SAVE_AS_UTF_8, ListText, decode_list
from app.base.storage.list_rows import WrittenRow, choose_delimiter, find_named_delimiter, split_line, split_rows
from app.base.storage.texts import find_path, to_plain_lines
from app.base.text import clean

LIMIT_BYTES: Final = 1024 * 1024
DOCUMENTS: Final = b"PK\3\4", b"\xd0\xcf\x11\xe0", b"<", b"%PDF", b"{\\rtf", b"\x89PNG"
"""First bytes of workbooks and other documents. Some school software writes web pages that end with .xls."""
MAX_COLUMNS: Final = 20_000
"""More than the 16 384 of a spreadsheet, which may save them all."""
MAX_LINES: Final = 100_000
"""With the empty ones: more than the 65 536 of an old spreadsheet, which may save them all."""
MAX_ROWS: Final = 10_000
"""Of a class list, without the empty ones."""
MAX_CELLS: Final = 2_000_000
"""Those rows times the cells of the longest. A file whose rows are equally long is too small to have as many."""
_MARK: Final = "\ufeff"


class ListRow(NamedTuple):
    """A row, with single spaces in its cells."""

    line: int
    last_line: int
    """Later than ``line`` if a quoted cell has line breaks."""
    cells: list[str]

    def get(self, column: int) -> str:
        """Return a cell; empty if the row is shorter."""
        return self.cells[column] if column < len(self.cells) else ""

    def leave_out(self, reason: str) -> str:
        """Return the note that says why this row is not a student."""
        return f"Left out line {self.line} ({reason}): {clean(', '.join(filter(None, self.cells)), 70)}"


class ListTable(NamedTuple):
    """A file with rows."""

    text: str
    """All of it, with its line endings."""
    source: ListText
    delimiter: str
    rows: list[ListRow]
    """Including the empty ones."""

    def write_cells(self, changes: Mapping[int, Mapping[int, str]]) -> bytes:
        """Return the file with other texts in some cells, which are given by line and column."""
        rows = _split(self.text, self.delimiter)
        return self._encode(_write_row(row, changes[row.line]) if row.line in changes else row.written for row in rows)

    def write_part(
        self, changes: Mapping[int, Mapping[int, str]], kept_lines: Collection[int], columns: Sequence[int]
    ) -> bytes:
        """Return only the rows that begin in some lines, with some columns in this order, and with the changes."""
        rows = (row for row in _split(self.text, self.delimiter) if row.line in kept_lines)
        return self._encode(_write_row(row, changes.get(row.line, {}), columns) for row in rows)

    def _encode(self, rows: Iterable[str]) -> bytes:
        mark = _MARK if self.text[:1] == _MARK else ""
        return self.source.encode(mark + "".join(rows))


def read_table(path: Path, encoding: str = "", remedy: str = SAVE_AS_UTF_8) -> ListTable:
    """Read a file. Raises MissingFile, StorageError, and InvalidInput for an unknown encoding."""
    found = find_path(str(path))
    return parse_table(read_whole(found, LIMIT_BYTES), found.name, encoding, remedy)


def parse_table(data: bytes, name: str, encoding: str = "", remedy: str = SAVE_AS_UTF_8) -> ListTable:
    """Read the content of a file with this name. Raises StorageError, and InvalidInput for an unknown encoding."""
    check_is_plain(data, name)
    source = decode_list(data, name, encoding, remedy)
    if len(source.text.splitlines()) > MAX_LINES:
        raise StorageError(f"{name} has more than {MAX_LINES:,} lines. Remove the empty ones, or split it by class")
    text = to_plain_lines(source.text)
    try:
        delimiter = choose_delimiter(text)
        rows = [ListRow(row.line, row.last_line, _tidy_cells(row)) for row in _split(text, delimiter)]
    except csv.Error:
        raise StorageError(
            f"{name} has a cell of more than {csv.field_size_limit():,} characters. Remove that column"
        ) from None
    if find_named_delimiter(text):
        rows[0].cells.clear()
    _check_size(rows, name)
    return ListTable(source.text, source, delimiter, rows)


def _check_size(rows: list[ListRow], name: str) -> None:
    if any(len(row.cells) > MAX_COLUMNS for row in rows):
        raise StorageError(f"{name} has more than {MAX_COLUMNS:,} columns. Remove the ones you don't need")
    widths = [len(row.cells) for row in rows if any(row.cells)]
    if len(widths) > MAX_ROWS:
        raise StorageError(f"{name} has more than {MAX_ROWS:,} rows. Split it, with one list for each class")
    if len(widths) * max(widths, default=0) > MAX_CELLS:
        raise StorageError(
            f"{name} has {len(widths):,} rows and {max(widths):,} columns, which is more than {MAX_CELLS:,} cells. "
            "Remove the columns that you don't need"
        )


def check_is_plain(data: bytes, name: str) -> None:
    """Raise StorageError for a workbook or another document."""
    if data.startswith(DOCUMENTS):
        raise StorageError(f"{name} is not plain text. Open it in your spreadsheet, save it as CSV, and use that file")


def _split(text: str, delimiter: str) -> Iterator[WrittenRow]:
    """Yield the rows. A quotation mark that is never closed is dropped, since it would swallow the rest of its line."""
    for row in split_rows(text.removeprefix(_MARK).splitlines(keepends=True), delimiter):
        *others, last = row.originals or [""]
        if last.lstrip().startswith('"') and last.count('"') % 2:
            yield split_line(row.rewrite([*others, last.replace('"', "", 1)]), delimiter, row.line)
        else:
            yield row


def _tidy_cells(row: WrittenRow) -> list[str]:
    """Return the cells without stray quotation marks, and without the address in “Ana <ana@example.org>”."""
    cells = []
    for cell, original in zip(row.cells, row.originals, strict=True):
        unquoted = cell.replace('"', "") if original.count('"') % 2 else cell
        words = re.sub(r"\0| ?<[^<>\s@]+@[^<>\s]+>", "", unquoted).split()
        cells.append(unicodedata.normalize("NFC", " ".join(words)))
    return cells


def _write_row(row: WrittenRow, changes: Mapping[int, str], columns: Sequence[int] = ()) -> str:
    cells = row.originals
    cells += [""] * (max((*changes, *columns)) + 1 - len(cells))
    for column, cell in changes.items():
        needs_quotes = row.delimiter in cell or '"' in cell
        cells[column] = '"{}"'.format(cell.replace('"', '""')) if needs_quotes else cell
    return row.rewrite([cells[column] for column in columns] or cells)
