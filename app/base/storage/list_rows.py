"""Split a table into rows and cells. Class lists, payment lists and sweeps are all read with ``split_rows``."""

import csv
import re
from collections.abc import Callable, Iterator, Sequence
from itertools import chain, islice, takewhile
from typing import Final, NamedTuple

DELIMITERS: Final = "\t;|,"
"""The comma is last, since it is also common inside cells."""
SAMPLE_LINES: Final = 30
_QUOTED: Final = re.compile(r'"[^"]*"')


class WrittenRow(NamedTuple):
    """A row as it is in the file."""

    line: int
    last_line: int
    """Later than ``line`` if a quoted cell has line breaks."""
    written: str
    delimiter: str
    cells: list[str]

    @property
    def originals(self) -> list[str]:
        """The cells with their quotation marks and spaces."""
        pieces = iter(self.written.rstrip("\r\n").split(self.delimiter))
        return [self.delimiter.join(islice(pieces, cell.count(self.delimiter) + 1)) for cell in self.cells]

    def get(self, column: int) -> str:
        """Return a cell; empty if the row is shorter."""
        return self.cells[column] if column < len(self.cells) else ""

    def rewrite(self, originals: Sequence[str]) -> str:
        """Return the text of a row with other cells, and this one's line ending."""
        return self.delimiter.join(originals) + self.written[len(self.written.rstrip("\r\n")) :]


def split_rows(lines: Sequence[str], delimiter: str) -> Iterator[WrittenRow]:
    """Yield the rows of some lines with their endings, also the empty ones. Raises csv.Error for a huge cell.

    Only quotation marks around a whole cell keep lines together, so a stray one affects no other line.
    """
    goes_on = re.compile(rf'(?:[^"]++|"")*+(?:$|"\s*$|" *{re.escape(delimiter)})').match
    start = 0
    while start < len(lines):
        following = takewhile(goes_on, (lines[index] for index in range(start + 1, len(lines))))
        spare_quote = iter('"')  # the reader takes it only if the lines leave a quoted cell open
        reader = csv.reader(chain([lines[start]], following, spare_quote), delimiter=delimiter, skipinitialspace=True)
        cells = next(reader)
        end = start + reader.line_num
        if any(spare_quote):
            yield WrittenRow(start + 1, end, "".join(lines[start:end]), delimiter, cells)
        else:
            end -= 1
            yield from (split_line(lines[index], delimiter, index + 1) for index in range(start, end))
        start = end


def split_line(text: str, delimiter: str, line: int = 0) -> WrittenRow:
    """Return the row of a single line. Raises csv.Error for a huge cell."""
    cells = next(csv.reader([text], delimiter=delimiter, skipinitialspace=True))
    return WrittenRow(line, line, text, delimiter, cells)


def find_named_delimiter(text: str) -> str:
    """Return the delimiter that a first line such as ``sep=;`` names; empty without such a line."""
    named = re.fullmatch(r'"?sep=([^"])"?[;,\t]*', "".join(text.splitlines()[:1]).strip(), re.IGNORECASE)
    return named[1] if named else ""


def choose_delimiter(text: str, is_expected: Callable[[WrittenRow], bool] = lambda _: False) -> str:
    """Return the delimiter that gives the most lines the expected cells.

    If none does, it is the one that the first line names, or else the one that is in the most lines.
    """
    lines = text.splitlines(keepends=True)
    named = find_named_delimiter(text)
    signs = named + DELIMITERS
    sample = [line[: csv.field_size_limit()] for line in lines[:SAMPLE_LINES]]
    counts = {
        sign: sum(is_expected(split_line(line, sign)) for line in sample if sign in _QUOTED.sub("", line))
        for sign in signs
    }
    if not (named or any(counts.values())):
        unquoted = [_QUOTED.sub("", row.written) for row in group_lines(lines, signs)]
        counts = {sign: sum(sign in line for line in unquoted) for sign in signs}
    return max(counts, key=counts.__getitem__) if named or any(counts.values()) else ","


def group_lines(lines: Sequence[str], delimiters: str) -> Iterator[WrittenRow]:
    """Yield the rows, without their cells, of a text that may have any of several delimiters."""
    to_commas = str.maketrans(dict.fromkeys(delimiters, ","))
    for row in split_rows([line.translate(to_commas) for line in lines], ","):
        yield row._replace(written="".join(lines[row.line - 1 : row.last_line]), cells=[])
