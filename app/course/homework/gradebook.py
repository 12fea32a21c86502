"""Marks and links in the teacher's own class list, so that the platform that it came from can import it."""

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.course.homework.class_list import ClassList
from app.course.homework.columns import FoundColumn, find_column, find_maximum, read_maximum
from app.course.homework.platforms import Platform, find_platform
from app.course.homework.questions import OpenQuestion
from app.course.homework.sheet import BLANK, Sheet, parse_number

DEFAULT_POINTS: Final = 100
ASSIGNMENT: Final = re.compile(r"#.*&code=|^chainroom lesson start ")
"""Found in each student's link or command."""
FURTHER_FILE: Final = "-column-"
"""Comes before the number in the names of the second and later files."""


class MarkColumn(NamedTuple):
    """The marks for one column of a gradebook."""

    headings: tuple[str, ...]
    """Under which the list may have it. A new column gets the first."""
    percents: Mapping[str, float | None]
    """By student; None for one who has no mark yet."""
    is_mark: bool = True
    """False if it only says how much of the lessons is complete."""
    name: str = ""
    """The one of ``headings`` that is no title. A column “Fees” may well be about something else."""

    def describe(self, points: float) -> str:
        """Return what its numbers mean if they are out of ``points``."""
        if self.is_mark:
            return "the marks"
        share = "percentage" if points == DEFAULT_POINTS else "share"
        return f"the {share} completed (including steps solved with “Show me”)"


class CountColumn(NamedTuple):
    """How many of a set's lessons each student has completed. It stands beside the mark of the set's exam."""

    heading: str
    counts: Mapping[str, int]
    lessons: int


class Target(NamedTuple):
    """What the teacher has said about the marks' column."""

    column: str = ""
    points: float | None = None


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


def has_one_column(class_list: ClassList, target: Target) -> bool:
    """Return whether there is one column for the whole homework: the one that is named, or a worksheet's."""
    return bool(target.column) or find_platform(Sheet(class_list)).grade is not None


def name_marks_file(first: Path, number: int) -> Path:
    """Return the name of one of several files, which are counted from 1."""
    return first.with_stem(f"{first.stem}{FURTHER_FILE}{number}") if number > 1 else first


def add_marks(
    class_list: ClassList, columns: Sequence[MarkColumn], completed: CountColumn | None, target: Target
) -> MarkedList:
    """Return a plain list whole, with the marks that there are. Of an export, return only what has to be imported.

    Raises OpenQuestion.
    """
    book = _Gradebook(class_list)
    given = [column for column in columns if book.list_marks(column.percents)]
    is_one_of_several = len(given) > 1
    if is_one_of_several and has_one_column(class_list, target):
        raise OpenQuestion(f"There is one column for {len(given)} results", "set")
    if completed and book.list_marks(completed.counts):
        try:
            book.fill_counts(completed)
        except OpenQuestion as question:
            raise _advise_editing(question, completed.heading) from None
    for column in sorted(given, key=lambda column: -len(book.list_marks(column.percents))):
        try:
            book.fill_marks(column, target, is_one_of_several=is_one_of_several)
        except OpenQuestion as question:
            if "column" in question.subjects and (is_one_of_several or not question.candidates):
                raise _advise_editing(question, column.headings[0]) from None
            raise
    return book.write()


def _advise_editing(question: OpenQuestion, heading: str) -> OpenQuestion:
    """Return a question that naming a column or a maximum would not settle, with the way on."""
    renaming = f"In the list, give the heading “{heading}” to the right column only, or to a new one"
    return OpenQuestion(f"{question}. {renaming if 'column' in question.subjects else 'Correct that in the list'}")


class _Gradebook:
    """A class list that is being filled with marks. Its methods raise OpenQuestion."""

    def __init__(self, class_list: ClassList) -> None:
        self._source = class_list.table.source
        self._sheet = Sheet(class_list)
        self._platform = find_platform(self._sheet)
        self._decimal_sign = self._platform.decimal_sign or self._sheet.find_decimal_sign()
        self._marks: list[_Filled] = []
        self._counts: list[_Filled] = []
        self._notes: list[str] = []

    def list_marks(self, numbers: Mapping[str, float | None]) -> dict[str, float]:
        """Return the numbers of the students who are in the list and have one."""
        return {name: number for name, number in numbers.items() if number is not None and name in self._sheet.rows}

    def fill_marks(self, column: MarkColumn, target: Target, *, is_one_of_several: bool) -> None:
        """Write marks into the column that the list has for them, or into a new one."""
        found = self._find_named(target.column) if target.column else self._find(column)
        if found:
            points = self._choose_points(found, target.points, is_one_of_several=is_one_of_several)
        else:
            points = target.points or read_maximum(target.column) or DEFAULT_POINTS
        percents = self.list_marks(column.percents)
        marks = {student: round(points * percent / 100, 2) for student, percent in percents.items()}
        found, heading = self._open_column(found, target.column or column.headings[0], column.describe(points), points)
        self._marks.append(self._write(found, heading, marks))
        zeros = [student for student, mark in marks.items() if mark == 0]
        if zeros and self._platform.grade:
            self._notes.append(f"Moodle 5.3 skips a 0 in a worksheet. There, enter it by hand for {'; '.join(zeros)}")

    def fill_counts(self, column: CountColumn) -> None:
        """Write counts of lessons. None goes down: who hands in one lesson late has still completed the others."""
        counts = self.list_marks(column.counts)
        _, found = find_column(self._sheet, self._platform, [column.heading]) or ("", None)
        stated = find_maximum(self._sheet, self._platform, found.column) if found else None
        points = stated or column.lessons
        found, heading = self._open_column(found, column.heading, "the count so far", points)
        for student, count in counts.items():
            earlier = parse_number(self._sheet.rows[student].get(found.column)) or 0
            counts[student] = max(round(points * count / column.lessons, 2), earlier)
        self._counts.append(self._write(found, heading, counts))

    def _open_column(
        self, found: FoundColumn | None, title: str, content: str, points: float
    ) -> tuple[FoundColumn, str]:
        """Return the column that was found, or else a new one, and its heading. Note what it has."""
        has = f"has {content}, out of {self._format(points)}"
        if found:
            heading = self._sheet.titles[found.column]
            self._notes.append(f"The column “{heading}” {has}")
            return found, heading
        heading = self._platform.new_heading.format(title)
        column = self._sheet.add_column(heading, self._platform.last)
        if not self._source.can_write(heading):
            lack = f"“{heading}” can't be written in {self._source.encoding}"
            self._notes.append(f"{lack}, so its file is in UTF-8, with the names as they were read. Check them")
        if self._sheet.points_row:
            self._sheet.set(self._sheet.points_row, column, self._format(points))
        elif points != DEFAULT_POINTS:  # which Moodle gives to a new item
            has += ". Set that maximum in your gradebook before you import the column"
        self._notes.append(f"The new column “{heading}” {has}")
        return FoundColumn(column), heading

    def _find_named(self, title: str) -> FoundColumn | None:
        """Return the column that the teacher has named. If it is not a worksheet's grade, the list is a plain one."""
        _, found = find_column(self._sheet, self._platform, [title]) or ("", None)
        grade = self._platform.grade
        if grade and (found is None or grade.column not in (None, found.column)):
            self._platform = Platform()
        return found

    def _find(self, column: MarkColumn) -> FoundColumn | None:
        grade = self._platform.grade
        if grade is None:
            title, found = find_column(self._sheet, self._platform, column.headings) or ("", None)
            is_by_name = title == column.name and [*map(str.casefold, column.headings)].count(title.casefold()) == 1
            return found._replace(is_guessed=True) if found and is_by_name else found
        if grade.is_scale:
            raise OpenQuestion(
                "The assignment in this worksheet is graded on a scale. In Moodle, set its type to Point"
            )
        if grade.column is None:
            cause = "The list looks like Moodle's grading worksheet, but has no grade with a maximum beside it"
            raise OpenQuestion(cause, "column", "points", candidates=self._sheet.titles)
        return FoundColumn(grade.column, grade.is_guessed)

    def _choose_points(self, found: FoundColumn, wanted: float | None, *, is_one_of_several: bool) -> float:
        """Return the full mark of an existing column, which the teacher or the list has to state."""
        heading = self._sheet.titles[found.column]
        cause = f"The list doesn't say what “{heading}” is out of"
        stated = None
        try:
            stated = find_maximum(self._sheet, self._platform, found.column)
        except OpenQuestion as unclear:
            cause = str(unclear)
        if stated and is_one_of_several:  # the teacher's answer may be about another column
            return stated
        if wanted and stated and wanted > stated:
            raise OpenQuestion(f"The list says that “{heading}” is out of {stated:g}, not {wanted:g}", "points")
        if points := wanted or stated:
            return points
        if found.is_guessed and any(cell not in BLANK for cell in self._sheet.list_cells(found.column)):
            raise OpenQuestion(f"{cause}, and it may hold something else", "column", "points", candidates=[heading])
        if is_one_of_several:
            cause += ". One full mark serves all columns that state none. If they differ, grade each lesson on its own"
        raise OpenQuestion(cause, "points")

    def _write(self, found: FoundColumn, heading: str, numbers: Mapping[str, float]) -> _Filled:
        replaced = []
        for student, number in numbers.items():
            row = self._sheet.rows[student]
            earlier = row.get(found.column)
            self._sheet.set(row, found.column, self._format(number))
            if earlier not in BLANK and parse_number(earlier) != number:
                replaced.append(f"{student} had {earlier}")
        if replaced and found.is_guessed:
            cause = f"“{heading}” may be the column for the marks, but they would replace what is in it ({replaced[0]})"
            raise OpenQuestion(cause, "column", candidates=[heading])
        if replaced:
            self._notes.append(f"This replaces {plural(len(replaced), 'mark')} in the list: {'; '.join(replaced)}")
        return _Filled(found.column, heading, frozenset(numbers))

    @property
    def _filled(self) -> list[_Filled]:
        return self._counts + self._marks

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
            groups = [[column] for column in self._marks + self._counts]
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
        for filled in self._counts if self._platform.grade else ():
            yield (
                f"A worksheet's upload takes only the grade. To import “{filled.heading}”, upload its file in the "
                "gradebook's import, identify users by email address, and map that column"
            )
