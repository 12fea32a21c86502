"""The file of a class list as a table. Cells can be filled in while every other byte stays as it was."""

import csv
import re
import unicodedata
from collections.abc import Mapping
from pathlib import Path
from typing import Final, NamedTuple

from app.base.storage.atomic import read_whole
from app.base.storage.errors import StorageError
from app.base.storage.texts import decode_text, find_path
from app.base.text import clean
from app.course.homework.list_encoding import rank_encodings
from chain.errors import InvalidInput

LIMIT_BYTES: Final = 1024 * 1024
DOCUMENTS: Final = b"PK\3\4", b"\xd0\xcf\x11\xe0", b"<", b"%PDF", b"{\\rtf", b"\x89PNG"
"""First bytes of workbooks and other documents. Some school software writes web pages that end with .xls."""
UNICODE: Final = ("utf-8", "utf-16-le", "utf-16-be", "utf-32-le", "utf-32-be")
"""Under these names, a byte-order mark is read as a character, and so is written again."""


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
    """All of it, with its byte-order mark and line endings."""
    encoding: str
    delimiter: str
    rows: list[ListRow]
    """Including the empty ones."""
    notes: list[str]
    """What to check if the encoding had to be guessed."""

    def write_cells(self, changes: Mapping[int, Mapping[int, str]]) -> bytes:
        """Return the file with other texts in some cells, which are given by line and column."""
        lines = _drop_open_quote(self.text).splitlines(keepends=True)
        for row in reversed(self.rows):
            if row.line in changes:
                span = slice(row.line - 1, row.last_line)
                lines[span] = [self._write_row("".join(lines[span]), changes[row.line])]
        return "".join(lines).encode(self.encoding, "replace")

    def _write_row(self, text: str, changes: Mapping[int, str]) -> str:
        body = text.removesuffix("\n").removesuffix("\r")
        sign = re.escape(self.delimiter)
        cells = re.findall(rf'((?:[ \ufeff]*"(?:[^"]|"")*")?[^{sign}]*){sign}', body + self.delimiter)
        cells += [""] * (max(changes) + 1 - len(cells))
        for column, cell in changes.items():
            needs_quotes = self.delimiter in cell or '"' in cell
            cells[column] = '"{}"'.format(cell.replace('"', '""')) if needs_quotes else cell
        return self.delimiter.join(cells) + text[len(body) :]


def read_table(path: Path, encoding: str = "") -> ListTable:
    """Read a file. Raises MissingFile, StorageError, and InvalidInput for an unknown encoding."""
    found = find_path(str(path))
    return parse_table(read_whole(found, LIMIT_BYTES), found.name, encoding)


def parse_table(data: bytes, name: str, encoding: str = "") -> ListTable:
    """Read the content of a file with this name. Raises StorageError, and InvalidInput for an unknown encoding."""
    if data.startswith(DOCUMENTS):
        raise StorageError(f"{name} is not plain text. Open it in your spreadsheet, save it as CSV, and use that file")
    notes: list[str] = []
    if not encoding:
        encoding, notes = _detect_encoding(data, name)
    text = _decode(data, encoding, name)
    try:
        delimiter, rows = _split(unicodedata.normalize("NFC", to_plain_lines(text)))
    except csv.Error:
        raise StorageError(
            f"{name} has a cell of more than {csv.field_size_limit():,} characters. Remove that column"
        ) from None
    return ListTable(text, encoding, delimiter, rows, notes)


def to_plain_lines(text: str) -> str:
    """Return a text without a byte-order mark, and with line feeds."""
    return text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")


def _detect_encoding(data: bytes, name: str) -> tuple[str, list[str]]:
    """Return the encoding of a file, and what to check if it had to be guessed."""
    try:
        text = decode_text(data, name)
    except StorageError:
        encodings = rank_encodings(data)
        return encodings[0], [_describe_guess(data, encodings, name)]
    matching = (encoding for encoding in UNICODE if to_plain_lines(data.decode(encoding, "replace")) == text)
    return next(matching, UNICODE[0]), []


def _describe_guess(data: bytes, encodings: list[str], name: str) -> str:
    cells, *readings = (_list_foreign_cells(data.decode(encoding)) for encoding in encodings)
    note = f"{name} is not in UTF-8; it was read as {encodings[0]}. Check names such as "
    for other, other_cells in zip(encodings[1:], readings, strict=True):
        for cell, other_cell in zip(cells, other_cells, strict=False):
            if cell != other_cell:
                return f"{note}{cell}. If that should be {other_cell}, choose the encoding {other}"
    return f"{note}{cells[-1]}. If they are wrong, choose another encoding"


def _decode(data: bytes, encoding: str, name: str) -> str:
    try:
        return data.decode(encoding)
    except LookupError:
        raise InvalidInput("encoding", encoding, "a name such as windows-1250, gbk or shift-jis") from None
    except UnicodeError:
        raise StorageError(f"{name} is not in {encoding}. Choose another encoding, or none") from None


def _list_foreign_cells(text: str) -> list[str]:
    """Return the cells that depend on the encoding."""
    return [clean(cell.strip(' "'), 40) for cell in re.split(r"[\r\n;,\t]", text) if not cell.isascii()]


def _drop_open_quote(text: str) -> str:
    """Remove all quotation marks if one is not closed, since it would swallow students."""
    return text.replace('"', "") if text.count('"') % 2 else text


def _split(text: str) -> tuple[str, list[ListRow]]:
    """Return the delimiter and the rows. Raises csv.Error for a huge cell."""
    text = _drop_open_quote(re.sub(r"\0| ?<[^<>\s@]+@[^<>\s]+>", "", text))
    lines = text.splitlines(keepends=True)
    if lines and (separator := re.fullmatch(r'"?sep=(.)"?[;,\t]*', lines[0].strip(), re.IGNORECASE)):
        delimiter = separator[1]
        lines[0] = "\n"
    else:
        unquoted = re.sub(r'"[^"]*"', "", text).splitlines()
        counts = {sign: sum(sign in line for line in unquoted) for sign in "\t;|,"}
        delimiter = max(counts, key=counts.__getitem__) if any(counts.values()) else ","
    table = csv.reader(lines, delimiter=delimiter, skipinitialspace=True)
    rows = []
    line = 1
    for cells in table:
        rows.append(ListRow(line, table.line_num, [" ".join(cell.split()) for cell in cells]))
        line = table.line_num + 1
    return delimiter, rows
