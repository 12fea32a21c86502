"""Which platform a class list was exported from, and what its importer needs. In doubt, it is a plain list.

An importer takes an empty or outdated cell for a change. So only an export is cut down to the marks that were given.

Sources: Moodle's mod/assign/gradingtable.php, mod/assign/feedback/offline/ and grade/import/csv/classes/load_data.php;
Canvas's lib/gradebook_importer.rb; Brightspace's guides to importing grades; the headings of Blackboard's export.
"""

import re
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from app.course.homework.class_list import CANVAS_POINTS
from app.course.homework.members import ID_HEADING
from app.course.homework.sheet import BLANK, NO_GRADE, Sheet, parse_number

CANVAS_STUDENT: Final = re.compile(
    r"Student|LastName|FirstName|(SIS User |SIS Login |Integration )?ID|Root Account|Section"
)
CANVAS_ITEM: Final = re.compile(r"(?P<name>.+) \(\d+\)")
BLACKBOARD_ITEM: Final = re.compile(r"(?P<name>.+?) ?(\[[^\[\]]*\] ?)?\|\d+")
BRIGHTSPACE_ITEM: Final = re.compile(r"(?P<name>.+) Points Grade( <.*>)?")
BRIGHTSPACE_GRADES: Final = re.compile(r" (Points|Weighted|Text) Grade| Symbol|Numerator|Denominator|<.*>")
BRIGHTSPACE_END: Final = "End-of-Line Indicator"
MOODLE_ITEM: Final = re.compile(r"([^:]+: )?(?P<name>.+) \([^()\d]+\)")
"""Such as ``Assignment: Forks (Real)``, in any language."""
MOODLE_GRADE: Final = re.compile(r"-|\d+\.\d+")
MOODLE_EXPORTED: Final = "Last downloaded from this course"
FIRST_TIME_S: Final = 10**9
LAST_TIME_S: Final = 2**31
IDENTIFIER: Final = re.compile(r"(\D+)\d+")
"""Such as ``Participant 101``, in any language."""
TIME: Final = re.compile(r"(?=.*\d{4}\D).*\d\D{1,2}\d\d.*")
GRADE_TIME: Final = "last modified (grade)"
IMPORTED: Final = ("identifier", "grade", "maximum grade", GRADE_TIME)
WORKSHEET_COLUMNS: Final = 7
"""The least number of columns in Moodle's grading worksheet."""


class GradeColumn(NamedTuple):
    """The one column for the grade in a list that belongs to one assignment."""

    column: int | None
    """None if the list doesn't show which it is."""
    maximum: int | None = None
    """The column with its maximum."""
    is_guessed: bool = False
    """Whether it is known only by its place, since its heading is in another language."""
    is_scale: bool = False


class Platform(NamedTuple):
    """How marks go into a class list."""

    name: str = ""
    """Empty unless the list is surely its export."""
    item: re.Pattern[str] | None = None
    """Matches the heading of an assignment's column."""
    foreign: Sequence[int] = ()
    """The columns that would be imported without being chosen."""
    grade: GradeColumn | None = None
    decimal_sign: str = ""
    """If it is not the list's."""
    new_heading: str = "{}"
    last: int | None = None
    """A column that has to stay the last."""


def find_platform(sheet: Sheet) -> Platform:
    """Return what is known about where a list comes from."""
    readers: Sequence[Callable[[Sheet], Platform | None]] = (
        _read_canvas,
        _read_blackboard,
        _read_brightspace,
        _read_worksheet,
        _read_moodle_gradebook,
    )
    found = (read(sheet) for read in readers if sheet.titles)
    return next(filter(None, found), Platform(item=CANVAS_ITEM if _has_canvas_points(sheet) else None))


def _has_canvas_points(sheet: Sheet) -> bool:
    return sheet.points_row is not None and sheet.points_row.get(0) == CANVAS_POINTS


def _read_canvas(sheet: Sheet) -> Platform | None:
    titles = sheet.titles
    has_students = titles[:2] == ["Student", "ID"] or titles[:3] == ["LastName", "FirstName", "ID"]
    if not (has_students and "Section" in titles and (_has_canvas_points(sheet) or "SIS Login ID" in titles)):
        return None
    foreign = [column for column, title in enumerate(titles) if not CANVAS_STUDENT.fullmatch(title)]
    return Platform("Canvas", CANVAS_ITEM, foreign)


def _read_blackboard(sheet: Sheet) -> Platform | None:
    items = [column for column, title in enumerate(sheet.titles) if BLACKBOARD_ITEM.fullmatch(title)]
    if not (items and items[0] and any("]" in sheet.titles[column] for column in items)):
        return None
    return Platform("Blackboard", BLACKBOARD_ITEM, range(items[0], len(sheet.titles)))


def _read_brightspace(sheet: Sheet) -> Platform | None:
    if BRIGHTSPACE_END not in sheet.titles:
        return None
    foreign = [column for column, title in enumerate(sheet.titles) if BRIGHTSPACE_GRADES.search(title)]
    last = sheet.titles.index(BRIGHTSPACE_END)
    foreign += range(last + 1, len(sheet.titles))
    return Platform("Brightspace", BRIGHTSPACE_ITEM, foreign, new_heading="{} Points Grade", last=last)


# Moodle's gradebook ---------------------------------------------------------------------------------------------------


def _read_moodle_gradebook(sheet: Sheet) -> Platform | None:
    """Its importer asks which columns to take. It reads a new item's numbers with a point, in any language."""
    has_emails = any(all("@" in cell for cell in sheet.list_cells(column)) for column in range(len(sheet.titles)))
    signs = (_is_export_time(sheet, column) or _is_moodle_item(sheet, column) for column in range(len(sheet.titles)))
    is_english = MOODLE_EXPORTED in sheet.titles or any(title.endswith(" (Real)") for title in sheet.titles)
    if is_english or (has_emails and any(signs)):
        return Platform("Moodle", MOODLE_ITEM, decimal_sign=".")
    return None


def _is_moodle_item(sheet: Sheet, column: int) -> bool:
    item = MOODLE_ITEM.fullmatch(sheet.titles[column])
    cells = sheet.list_cells(column)
    return bool(item and item[1]) and NO_GRADE in cells and all(map(MOODLE_GRADE.fullmatch, cells))


def _is_export_time(sheet: Sheet, column: int) -> bool:
    """Return whether all students have the same Unix time, or the second after it."""
    times = [parse_number(cell) or 0 for cell in sheet.list_cells(column)]
    is_id = ID_HEADING.search(sheet.titles[column].casefold())
    return FIRST_TIME_S <= times[0] <= LAST_TIME_S and max(times) - min(times) <= 1 and not is_id


# Moodle's grading worksheet -------------------------------------------------------------------------------------------


def _read_worksheet(sheet: Sheet) -> Platform | None:
    """Its headings are in the teacher's language. Without the maximum, a column “Grade” may be the school year."""
    titles = [title.casefold() for title in sheet.titles]
    has_identifiers = _has_identifiers(sheet, titles.index("identifier") if "identifier" in titles else 0)
    times = [column for column in range(len(titles)) if all(map(_is_time, sheet.list_cells(column)))]
    if "grade" in titles and "maximum grade" in titles:
        grade = GradeColumn(titles.index("grade"), titles.index("maximum grade"))
        if not (has_identifiers and "identifier" in titles):
            return Platform(grade=grade)
    elif not has_identifiers or len(titles) < WORKSHEET_COLUMNS:
        return None
    elif "grade" in titles and "scale" in titles:
        return Platform(grade=GradeColumn(None, is_scale=True))
    elif maxima := [column for column in range(2, max(times, default=0)) if _is_maximum(sheet, column)]:
        grade = GradeColumn(maxima[-1] - 1, maxima[-1], is_guessed=True)
    else:  # a worksheet has the times of the submission and of the grade
        return Platform(grade=GradeColumn(None)) if len(times) > 1 else None
    later_times = [column for column in times if column > max(grade.column or 0, grade.maximum or 0)]
    return Platform("Moodle", foreign=_list_feedback(titles, later_times), grade=grade)


def _has_identifiers(sheet: Sheet, column: int) -> bool:
    """Return whether each student has the same word and another number in a column."""
    cells = sheet.list_cells(column)
    words = {match[1] if (match := IDENTIFIER.fullmatch(cell)) else "" for cell in cells}
    return len(words) == 1 and "" not in words and len(set(cells)) == len(cells)


def _is_time(cell: str) -> bool:
    return cell == NO_GRADE or (TIME.fullmatch(cell) is not None and " " in cell)


def _is_maximum(sheet: Sheet, column: int) -> bool:
    """Return whether all students have the same number in a column, and none has more in the one before it."""
    maximum, *others = {parse_number(cell) for cell in sheet.list_cells(column)}
    grades = [parse_number(cell) for cell in sheet.list_cells(column - 1) if cell not in BLANK]
    return not others and bool(maximum) and all(grade is not None and grade <= (maximum or 0) for grade in grades)


def _list_feedback(titles: Sequence[str], times: Sequence[int]) -> range:
    """Return the columns after the time of the grade. They have comments, and Moodle imports even old ones.

    The headings of times have brackets, in any language. The importer needs them, whatever they hold.
    """
    if GRADE_TIME in titles:
        needed = [column for column, title in enumerate(titles) if title in IMPORTED]  # wherever they were moved
    elif times:
        needed = [*times, *(column for column, title in enumerate(titles) if re.search(r"[(（]", title))]
    else:
        return range(0)
    return range(max(needed) + 1, len(titles))
