"""Marks and links in the teacher's own class list, so that the platform that it came from can import it."""

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.base.storage.errors import StorageError
from app.course.homework.class_list import ClassList
from app.course.homework.columns import DEFAULT_POINTS, FoundColumn, find_column, find_maximum, read_maximum
from app.course.homework.platforms import Platform, find_platform
from app.course.homework.questions import OpenQuestion
from app.course.homework.sheet import BLANK, Sheet, parse_number

ASSIGNMENT: Final = re.compile(r"#.*&code=|^chainroom lesson start ")
"""Found in each student's link or command."""
FURTHER_FILE: Final = "-column-"
"""Comes before the number in the names of the second and later files."""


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
    name: str = ""
    """The one of ``headings`` that is no title. A column “Fees” may well be about something else."""

    def describe(self, points: float) -> str:
        """Return what its numbers mean if they are out of ``points``."""
        if self.lessons:
            return "the count so far"
        if self.is_mark:
            return "the marks"
        share = "percentage" if points == DEFAULT_POINTS else "share"
        return f"the {share} completed (including steps solved with “Show me”)"


class MarksFile(NamedTuple):
    """A file to import."""

    headings: tuple[str, ...]
    """Of the columns that were filled."""
    content: bytes


class MarkedList(NamedTuple):
    """A class list with marks. There is no file if none of its students has one."""

    files: list[MarksFile]
    notes: list[str]
    is_whole: bool = False
    """Whether its one file has all rows and columns of the list."""


class _Filled(NamedTuple):
    column: int
    heading: str
    students: frozenset[str]
    is_count: bool


def add_links(class_list: ClassList, title: str, links: Mapping[str, str]) -> bytes:
    """Return the list with a text for each student in a column. Earlier ones are replaced, as for a resit."""
    sheet = Sheet(class_list)
    earlier = [column for column, name in enumerate(sheet.titles) if name == title and _has_assignments(sheet, column)]
    for column in earlier or [sheet.add_column(title)]:
        for student, link in links.items():
            sheet.set(sheet.rows[student], column, link)
    return sheet.write()


def _has_assignments(sheet: Sheet, column: int) -> bool:
    """Return whether a column has only what ``add_links`` wrote, since a teacher's own links must be kept."""
    return all(ASSIGNMENT.search(cell) for cell in sheet.list_cells(column) if cell not in BLANK)


def has_one_column(class_list: ClassList, title: str) -> bool:
    """Return whether there is one column for the whole homework: the one called ``title``, or a worksheet's."""
    return bool(title) or find_platform(Sheet(class_list)).grade is not None


def name_marks_file(first: Path, number: int) -> Path:
    """Return the name of one of several files, which are counted from 1."""
    return first.with_stem(f"{first.stem}{FURTHER_FILE}{number}") if number > 1 else first


def add_marks(
    class_list: ClassList, columns: Sequence[MarkColumn], title: str = "", points: float | None = None
) -> MarkedList:
    """Return a plain list whole, with the marks that there are. Of an export, return only what has to be imported.

    ``title`` names the mark's column, and ``points`` is the full mark. Raises OpenQuestion, StorageError.
    """
    book = _Gradebook(class_list)
    given = [column for column in columns if book.list_marks(column)]
    marks = [column for column in given if not column.lessons]
    if len(marks) > 1 and has_one_column(class_list, title):
        raise OpenQuestion(f"There is one column for {len(marks)} results", "set")
    for column in sorted(given, key=lambda column: (not column.lessons, -len(book.list_marks(column)))):
        try:
            book.fill(column, *(("", None) if column.lessons else (title, points)))
        except OpenQuestion as question:
            is_only_mark = marks == [column]
            if (is_only_mark and question.candidates) or ("column" not in question.subjects and not column.lessons):
                raise
            raise StorageError(f"{question}. {_advise_editing(question, column)}") from None
    return book.write()


def _advise_editing(question: OpenQuestion, column: MarkColumn) -> str:
    """Return the way on where naming a column or a maximum would not settle a question."""
    if "column" in question.subjects:
        return f"In the list, give the heading “{column.headings[0]}” to the right column only, or to a new one"
    return "Correct that in the list"


class _Gradebook:
    """A class list that is being filled with marks."""

    def __init__(self, class_list: ClassList) -> None:
        self._source = class_list.table.source
        self._sheet = Sheet(class_list)
        self._platform = find_platform(self._sheet)
        self._decimal_sign = self._platform.decimal_sign or self._sheet.find_decimal_sign()
        self._filled: list[_Filled] = []
        self._notes: list[str] = []

    def list_marks(self, column: MarkColumn) -> dict[str, float]:
        """Return the percentages of the students who are in the list and have one."""
        percents = column.percents.items()
        return {name: percent for name, percent in percents if percent is not None and name in self._sheet.rows}

    def fill(self, column: MarkColumn, title: str, points: float | None) -> None:
        """Write a column, and note what the teacher should know. Raises OpenQuestion, StorageError."""
        found = self._find_named(title) if title else self._find(column)
        advice = ""
        if found is None:
            heading = self._platform.new_heading.format(title or column.headings[0])
            points = points or column.lessons or read_maximum(title) or DEFAULT_POINTS
            found = FoundColumn(self._sheet.add_column(heading, self._platform.last))
            if not self._source.can_write(heading):
                lack = f"“{heading}” can't be written in {self._source.encoding}"
                self._notes.append(f"{lack}, so its file is in UTF-8, with the names as they were read. Check them")
            if self._sheet.points_row:
                self._sheet.set(self._sheet.points_row, found.column, self._format(points))
            elif points != DEFAULT_POINTS:  # which Moodle gives to a new item
                advice = ". Set that maximum in your gradebook before you import the column"
            where = f"The new column “{heading}”"
        else:
            heading = self._sheet.titles[found.column]
            points = self._choose_points(found.column, points) or column.lessons or DEFAULT_POINTS
            where = f"The column “{heading}”"
        self._notes.append(f"{where} has {column.describe(points)}, out of {self._format(points)}{advice}")
        self._write_marks(column, found, points)
        self._filled.append(_Filled(found.column, heading, frozenset(self.list_marks(column)), bool(column.lessons)))

    def _find_named(self, title: str) -> FoundColumn | None:
        """Return the column that the teacher has named. If it is not a worksheet's grade, the list is a plain one."""
        _, found = find_column(self._sheet, self._platform, [title]) or ("", None)
        grade = self._platform.grade
        if grade and (found is None or grade.column not in (None, found.column)):
            self._platform = Platform()
        return found

    def _find(self, column: MarkColumn) -> FoundColumn | None:
        grade = self._platform.grade
        if grade is None or column.lessons:
            title, found = find_column(self._sheet, self._platform, column.headings) or ("", None)
            is_by_name = title == column.name and [*map(str.casefold, column.headings)].count(title.casefold()) == 1
            return found._replace(is_guessed=True) if found and is_by_name else found
        if grade.is_scale:
            raise StorageError(
                "The assignment in this worksheet is graded on a scale. In Moodle, set its type to Point"
            )
        if grade.column is None:
            cause = "The list looks like Moodle's grading worksheet, but has no grade with a maximum beside it"
            raise OpenQuestion(cause, "column", "points", candidates=self._sheet.titles)
        return FoundColumn(grade.column, grade.is_guessed)

    def _choose_points(self, index: int, wanted: float | None) -> float | None:
        """Return the full mark that the teacher wants, or else the one that the list states."""
        try:
            stated = find_maximum(self._sheet, self._platform, index)
        except OpenQuestion:
            if wanted is None:
                raise
            return wanted
        if wanted and stated and wanted > stated:
            cause = f"The list says that “{self._sheet.titles[index]}” is out of {stated:g}, not {wanted:g}"
            raise OpenQuestion(cause, "points")
        return wanted or stated

    def _write_marks(self, column: MarkColumn, found: FoundColumn, points: float) -> None:
        replaced = []
        for student, percent in self.list_marks(column).items():
            row = self._sheet.rows[student]
            earlier = row.get(found.column)
            mark = round(points * percent / 100, 2)
            if column.lessons:  # who hands in one lesson late has still completed the others
                mark = max(mark, parse_number(earlier) or 0)
            self._sheet.set(row, found.column, self._format(mark))
            if earlier not in BLANK and parse_number(earlier) != mark:
                replaced.append(f"{student} had {earlier}")
        if replaced and found.is_guessed:
            heading = self._sheet.titles[found.column]
            cause = f"“{heading}” may be the column for the marks, but they would replace what is in it ({replaced[0]})"
            raise OpenQuestion(cause, "column", candidates=[heading])
        if replaced:
            self._notes.append(f"This replaces {plural(len(replaced), 'mark')} in the list: {'; '.join(replaced)}")

    def _format(self, number: float) -> str:
        return f"{number:.2f}".rstrip("0").rstrip(".").replace(".", self._decimal_sign)

    def write(self) -> MarkedList:
        """Return the files. An export gets one for each column if they have different students."""
        if not self._filled:
            return MarkedList([], [])
        if not self._platform.name:
            file = MarksFile(tuple(column.heading for column in self._filled), self._sheet.write())
            return MarkedList([file], self._notes, is_whole=True)
        groups = [self._filled]
        if len({column.students for column in self._filled}) > 1:
            groups = [[column] for column in sorted(self._filled, key=lambda column: column.is_count)]
        return MarkedList([*map(self._write_part, groups)], [*self._notes, *self._explain_parts(len(groups))])

    def _write_part(self, group: Sequence[_Filled]) -> MarksFile:
        without = {*self._platform.foreign, *(filled.column for filled in self._filled)}
        without -= {filled.column for filled in group}
        content = self._sheet.write_part(group[0].students, without)
        return MarksFile(tuple(column.heading for column in group), content)

    def _explain_parts(self, count: int) -> Iterator[str]:
        has_other_columns = {*self._platform.foreign} - {filled.column for filled in self._filled}
        has_other_students = any(len(column.students) < len(self._sheet.rows) for column in self._filled)
        left_out = {"students without a result": has_other_students, "other columns": has_other_columns}
        if named := ", and ".join(what for what, is_left_out in left_out.items() if is_left_out):
            yield f"So that {self._platform.name} changes nothing else, the file leaves out {named}"
        if count > 1:
            yield f"The columns have different students, so there are {count} files. Import each of them"
        for filled in self._filled:
            if filled.is_count and self._platform.grade:
                yield (
                    f"A worksheet's upload takes only the grade. To import “{filled.heading}”, upload its file in the "
                    "gradebook's import, identify users by email address, and map that column"
                )
