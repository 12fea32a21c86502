"""Marks and links in the teacher's own class list, so that the platform that it came from can import it.

Sources: Moodle's mod/assign/gradingtable.php, mod/assign/feedback/offline/ and grade/import/csv/classes/load_data.php;
Canvas's lib/gradebook_importer.rb.
"""

import re
from collections.abc import Mapping, Sequence
from itertools import product
from typing import Final, NamedTuple
from unicodedata import normalize

from app.base.formatting import plural
from app.base.storage.errors import StorageError
from app.base.storage.list_table import ListRow
from app.course.homework.class_list import ClassList
from app.run.csv_export import make_harmless

DEFAULT_POINTS: Final = 100
NUMBER: Final = re.compile(r"\d+([.,]\d+)?")
POINTS_ROW: Final = re.compile(r"(max(imum)? )?points( possible)?", re.IGNORECASE)
"""The label of the row in which a gradebook gives each column's maximum."""
ENDING: Final = re.compile(r" ?\((?!percentage|letter)[^()]+\)$", re.IGNORECASE)
"""What platforms add to an assignment's name: ``Forks (Real)``, ``Forks (1234)``. Moodle puts its kind before it."""
ASSIGNMENT: Final = re.compile(r"#.*&code=|^chainroom lesson start ")
"""Found in each student's link or command."""
WORKSHEET_COLUMNS: Final = 7
"""The least number of columns in Moodle's grading worksheet."""


class NoFullMark(StorageError):
    """The list doesn't say what a column's marks are out of."""


class MarkColumn(NamedTuple):
    """What goes into one column of a gradebook."""

    headings: tuple[str, ...]
    """Under which the list may have it. A new column gets the first."""
    percents: Mapping[str, float | None]
    """By student; None for one who has no mark yet."""
    lessons: int = 0
    """If it counts completed lessons beside a mark: out of how many."""
    is_mark: bool = True
    """False if it only says how much of the lessons is complete."""

    def describe(self, points: float) -> str:
        """Return what its numbers mean if they are out of ``points``."""
        if self.lessons:
            return "the count so far"
        if self.is_mark:
            return "the marks"
        share = "percentage" if points == DEFAULT_POINTS else "share"
        return f"the {share} completed (including steps solved with “Show me”)"


class MarkedList(NamedTuple):
    """A class list with marks."""

    content: bytes
    notes: list[str]


class _Sheet:
    """The changes to a class list."""

    def __init__(self, class_list: ClassList) -> None:
        self._list = class_list
        self.titles = list(class_list.heading.cells) if class_list.heading else []
        self.rows = {member.label: row for member, row in zip(class_list.members, class_list.rows, strict=True)}
        first = class_list.heading or class_list.rows[0]
        table = [row for row in class_list.table.rows if row.line >= first.line]
        self._lines = [row.line for row in table if len(row.cells) > 1 or row in (first, *class_list.rows)]
        self.points_row = next(
            (row for row in table if any(map(POINTS_ROW.fullmatch, row.cells)) and row is not first), None
        )
        self._width = max(len(row.cells) for row in (first, *class_list.rows))
        self._cells = [cell for row in table for cell in row.cells]
        self._changes: dict[int, dict[int, str]] = {}

    def set(self, row: ListRow, column: int, text: str) -> None:
        self._changes.setdefault(row.line, {})[column] = text

    def add_column(self, title: str) -> int:
        """Append a column to all rows, since importers want them equally long. Return its index."""
        column = self._width
        self._width += 1
        for line in self._lines:
            self._changes.setdefault(line, {})[column] = ""
        if self._list.heading:
            self.set(self._list.heading, column, make_harmless(title))
        if "-" in self._cells or "Last downloaded from this course" in self.titles:  # Moodle's sign for no grade
            for row in self.rows.values():
                self.set(row, column, "-")
        return column

    def format_number(self, number: float) -> str:
        """Write a number as the list does."""
        text = f"{number:.2f}".rstrip("0").rstrip(".")
        signs = {match[1][0] for cell in self._cells if (match := NUMBER.fullmatch(cell)) and match[1]}
        has_comma = "," in signs or (not signs and self._list.table.delimiter == ";")
        return text.replace(".", ",") if has_comma else text

    def write(self) -> bytes:
        return self._list.table.write_cells(self._changes)


def add_links(class_list: ClassList, title: str, links: Mapping[str, str]) -> bytes:
    """Return the list with a text for each student in a column. Earlier ones are replaced, as for a resit."""
    sheet = _Sheet(class_list)
    earlier = [column for column, name in enumerate(sheet.titles) if name == title and _has_assignments(sheet, column)]
    for column in earlier or [sheet.add_column(title)]:
        for student, link in links.items():
            sheet.set(sheet.rows[student], column, link)
    return sheet.write()


def _has_assignments(sheet: _Sheet, column: int) -> bool:
    """Return whether a column has only what ``add_links`` wrote, since a teacher's own links must be kept."""
    cells = (row.get(column) for row in sheet.rows.values())
    return all(ASSIGNMENT.search(cell) for cell in cells if cell not in ("", "-"))


def add_marks(
    class_list: ClassList, columns: Sequence[MarkColumn], title: str = "", points: float | None = None
) -> MarkedList:
    """Return the list with the marks that there are. The cells of the other students stay as they are.

    ``title`` names the mark's column, and ``points`` is the full mark. Raises StorageError if marks can't be numbers.
    """
    sheet = _Sheet(class_list)
    filled = [column for column in columns if _list_marks(sheet, column)]
    marks = sorted((column for column in filled if not column.lessons), key=lambda one: -len(_list_marks(sheet, one)))
    grade_column = None if title else _find_grade_column(sheet)
    notes = []
    for counts in (column for column in filled if column.lessons):
        index = _find_column(sheet, counts.headings)
        has_maximum = index is not None and sheet.points_row is not None
        notes += _fill_column(sheet, counts, index, None if has_maximum else counts.lessons)
    if (title or grade_column is not None) and len(marks) > 1:
        others = ", ".join(f"“{column.headings[0]}”" for column in marks[1:])
        notes.append(
            f"The marks for {others} are left out, since there is one column. For one mark, choose them as a set"
        )
        del marks[1:]
    for column in marks:
        headed = column._replace(headings=(title,)) if title else column
        index = _find_column(sheet, headed.headings) if grade_column is None else grade_column
        notes += _fill_column(sheet, headed, index, points)
    return MarkedList(sheet.write(), notes)


def _list_marks(sheet: _Sheet, column: MarkColumn) -> dict[str, float]:
    """Return the percentages of the students who are in the list and have one."""
    percents = column.percents.items()
    return {student: percent for student, percent in percents if percent is not None and student in sheet.rows}


def _fill_column(sheet: _Sheet, column: MarkColumn, index: int | None, points: float | None) -> list[str]:
    """Write a column, without ``index`` as a new one. Return what the teacher should know."""
    title = column.headings[0]
    advice = ""
    if index is None:
        index = sheet.add_column(title)
        points = points or DEFAULT_POINTS
        if sheet.points_row:
            sheet.set(sheet.points_row, index, sheet.format_number(points))
        elif points != DEFAULT_POINTS:  # which Moodle gives to a new item
            advice = ". Set that maximum in your gradebook before you import the column"
        where = f"The new column “{title}” has"
    else:
        points = points or _find_points(sheet, index)
        where = f"The column “{sheet.titles[index]}” has"
    notes = [f"{where} {column.describe(points)}, out of {sheet.format_number(points)}{advice}"]
    replaced = []
    for student, percent in _list_marks(sheet, column).items():
        row = sheet.rows[student]
        mark = round(points * percent / 100, 2)
        if column.lessons:  # who resits only the exam has still completed the lessons
            mark = max(mark, _parse_number(row.get(index)) or 0)
        sheet.set(row, index, sheet.format_number(mark))
        if row.get(index) not in ("", "-") and _parse_number(row.get(index)) != mark:
            replaced.append(f"{student} had {row.get(index)}")
    if replaced:
        notes.append(f"This replaces {plural(len(replaced), 'mark')} in the list: {'; '.join(replaced)}")
    return notes


def _parse_number(text: str) -> float | None:
    return float(text.replace(",", ".")) if NUMBER.fullmatch(text) else None


def _find_column(sheet: _Sheet, titles: Sequence[str]) -> int | None:
    """Return the column with the first of these titles that the list has. “Soft forks” is not “Forks”."""
    plain = [ENDING.sub("", normalize("NFKC", title)) for title in sheet.titles]
    for title, headings in product(titles, (sheet.titles, plain, [title.partition(": ")[2] for title in plain])):
        for column, heading in enumerate(headings):
            if heading.casefold() == title.casefold():
                return column
    return None


def _find_grade_column(sheet: _Sheet) -> int | None:
    """Return the column for the grade if the list is Moodle's grading worksheet. Raises StorageError for a scale.

    Its headings are in the teacher's language. So it is known by identifiers such as “Participant 101” in the first
    column, and by the maximum grade after the grade. Elsewhere, a column “Grade” may be the school year.
    """
    rows = sheet.rows.values()
    titles = [title.casefold() for title in sheet.titles]
    if "maximum grade" in titles and "grade" in titles:
        return titles.index("grade")
    if len(titles) < WORKSHEET_COLUMNS or not all(re.fullmatch(r"\D{4,}\d+", row.get(0)) for row in rows):
        return None
    if "scale" in titles:
        raise StorageError("The assignment in this worksheet is graded on a scale. In Moodle, set its type to Point")
    for column in reversed(range(2, len(titles))):
        cells = {row.get(column) for row in rows}
        if len(cells) == 1 and re.fullmatch(r"\d+[.,]0+", cells.pop()):
            return column - 1
    return None


def _find_points(sheet: _Sheet, column: int) -> float:
    """Return the maximum that the list gives for a column, or else the usual one. Raises StorageError."""
    if sheet.points_row:
        cell = sheet.points_row.get(column)
    elif column == _find_grade_column(sheet):
        maximum = _find_column(sheet, ["maximum grade"])
        cell = next(iter(sheet.rows.values())).get(column + 1 if maximum is None else maximum)
    else:
        return DEFAULT_POINTS
    if points := _parse_number(cell):
        return points
    raise NoFullMark(f"The maximum of “{sheet.titles[column]}” is {cell or 'empty'}. Enter the full mark")
