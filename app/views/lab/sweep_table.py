"""The CSV file of a sweep. Other programs may have saved it again, in their encoding and with their separator."""

import csv
import re
from collections.abc import Iterable
from contextlib import suppress
from io import StringIO
from pathlib import Path
from typing import Final

from app.base.storage.atomic import SHARED_MODE, explain_errors, write_whole
from app.base.storage.file_names import choose_free
from app.base.storage.list_encoding import ListText, decode_list, guess_encoding, is_unicode
from app.base.storage.list_rows import split_rows
from app.base.storage.texts import fold_heading
from app.views.lab.sweep_verdict import is_measured
from chain.errors import ChainroomError, InvalidInput
from chain.lab.sweep import PROVENANCE, VERDICT_COLUMNS, Row
from chain.scenario import Scenario

SEPARATORS: Final = ",;\t"
RESTORE: Final = "use the original again, and choose its encoding with --encoding"


def read_source(path: Path, encoding: str) -> ListText:
    """Return the text of a file, which is empty if there is none. Raises StorageError, InvalidInput.

    ``encoding`` is not applied to Unicode: the sweep writes that, and is continued with the same command.
    """
    with explain_errors(path, "cannot be read: %s"):
        content = path.read_bytes() if path.exists() else b""
    guess = guess_encoding(content) or "utf-8"  # a power cut may have left NULs in what the sweep wrote
    if not is_unicode(guess):
        return decode_list(content, str(path), encoding, RESTORE)
    text = content.decode(guess, "replace")  # half a row may end in half a letter
    return ListText(content, text, guess, is_guess=True, remedy=RESTORE)


def parse_table(text: str, path: Path, columns: list[str], key: Row) -> tuple[list[str], list[Row]]:
    """Return the heading and rows of a sweep's table. ``key`` is that of one of the sweep's trials.

    The table may have ``columns`` in any order and case, and others that someone has added.
    Raises ChainroomError for any other file, and for a table whose values were changed.
    """
    if not text:
        return columns, []
    lines = _split(text, columns, needed={*key} - {*PROVENANCE})
    if not lines or any(_is_setting(name) and name not in columns for name in lines[0]):
        raise InvalidInput("--csv", str(path), "a new file, or one from the same sweep", is_key=True)
    head, *body = lines
    if body and not text.endswith(("\n", "\r")) and not _is_whole(body[-1], head, key):
        body.pop()  # a killed sweep may have left half a row
    for number, cells in enumerate(body, 2):
        if len(cells) != len(head) or not _is_written_by_python(cells[head.index("virtual_seconds")]):
            raise ChainroomError(
                f"Can't add to {path}: another program, such as a spreadsheet, has changed row {number}. "
                "Use --csv to specify a new file."
            )
    rows: list[Row] = [{name: cell for name, cell in zip(head, cells, strict=True) if name} for cells in body]
    return [name for name in head if name], rows


def _split(text: str, columns: list[str], needed: set[str]) -> list[list[str]]:
    """Return the cells of each line that has any; nothing if the text is not a table with the needed columns."""
    for separator in SEPARATORS:
        with suppress(csv.Error):
            rows = split_rows(StringIO(text, newline="").readlines(), separator)
            lines = [row.cells for row in rows if any(row.cells)]
            if lines and needed <= {*(head := _name_columns(lines, columns))}:
                return [head, *lines[1:]]
    return []


def _name_columns(lines: list[list[str]], columns: list[str]) -> list[str]:
    """Return the headings as the sweep spells them. Each is unique, except that an empty column has none."""
    spellings = {fold_heading(name): name for name in columns}
    names: list[str] = []
    for index, heading in enumerate(lines[0]):
        is_empty = not any("".join(cells[index : index + 1]) for cells in lines)
        name = heading if heading in columns else spellings.get(fold_heading(heading), heading or "column")
        names.append("" if is_empty else choose_free(name, names))
    return names


def _is_setting(heading: str) -> bool:
    """Return whether a column is a key that was varied, such as ``network.degree``."""
    table = re.match(r"(\w+)[.\[]\w", heading.strip().lower())
    return table is not None and table[1] in Scenario.__struct_fields__


def _is_whole(cells: list[str], head: list[str], key: Row) -> bool:
    if len(cells) != len(head):
        return False
    row = dict(zip(head, cells, strict=True))
    if is_measured(row) and row.get(VERDICT_COLUMNS[-1]) == "":
        return False
    last = PROVENANCE[-1]  # of the columns that every release fills
    return row.get(last) == str(key[last])


def _is_written_by_python(seconds: str) -> bool:
    """Spreadsheets turn ``60.0`` into ``60`` or ``60,0``. They also round the results, which can't be seen."""
    try:
        return str(float(seconds)) == seconds
    except ValueError:
        return False


def write_table(path: Path, columns: list[str], rows: Iterable[Row], keep_as: Path | None = None) -> None:
    """Replace the file with a table of these rows."""
    text = StringIO()
    writer = csv.DictWriter(text, columns, lineterminator="\n")
    writer.writeheader()
    writer.writerows(rows)
    write_whole(path.resolve(), text.getvalue().encode(), keep_as=keep_as, mode=SHARED_MODE)


def append_row(path: Path, columns: list[str], row: Row) -> None:
    """Add a row to the file. Raises StorageError."""
    with (
        explain_errors(path, "cannot be written: %s", is_writing=True),
        path.open("a", encoding="utf-8", newline="") as file,
    ):
        csv.DictWriter(file, columns, lineterminator="\n").writerow(row)
