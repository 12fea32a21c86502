"""The column of a class list that belongs to some homework, and what its marks are out of."""

import re
from collections.abc import Sequence
from typing import Final, NamedTuple
from unicodedata import normalize

from app.course.homework.platforms import Platform
from app.course.homework.questions import OpenQuestion
from app.course.homework.sheet import Sheet, parse_number
from chain.errors import InvalidInput

MAX_POINTS: Final = 10**6
_POINTS: Final = r"(?P<points>\d+([.,]\d+)?)"
_UNIT: Final = r"(p|pts?|points?|marks?|pkte?|punkte?n?|punten|puntos|punti|pontos|poäng|点|分|점)\.?"
_LIMIT: Final = r"(/|\b(out of|max|maximum|maximal|von|sur|sobre)\b[.:]?)"
STATED_MAXIMA: Final = tuple(
    re.compile(pattern, re.IGNORECASE)
    for pattern in (
        # Blackboard: Forks [Total Pts: 10 Score] |664617
        rf"\[[^\]\d]*: ?(up to )?{_POINTS}(?![\d.,]| ?(percentage|letter))[^\]]*\]( ?\|\d+)?$",
        # Brightspace: Forks Points Grade <Numeric MaxPoints:10 Weight:5>
        rf"(Points Grade )?<[^<>]*MaxPoints: ?{_POINTS}[^<>]*>$",
        rf"[(\[] ?{_LIMIT} ?{_POINTS} ?({_UNIT})? ?[)\]]$",
        rf"[(\[] ?{_POINTS} ?({_UNIT}|max\.?|{_UNIT} (max\.?|possible)) ?[)\]]$",
        rf"(?<![\d\s]),? ?{_LIMIT} ?{_POINTS} ?({_UNIT})?$",
        rf" {_LIMIT} ?{_POINTS} ?({_UNIT})?$",
        rf"( [-–]|[,:])? {_POINTS} ?{_UNIT}$",
    )
)
"""The ways in which a heading ends with its column's maximum."""
POSSIBLE_MAXIMUM: Final = re.compile(r"[(\[][^()\[\]]*\d[^()\[\]]*[)\]]( ?\|\d+)?$|/\d+$")
"""Such as ``Forks (20)``, which may also be a number, a date or a weight."""
ENDING: Final = re.compile(r" ?(\([^()]+\)|\[[^\[\]]+\]|/\d+)$")
OTHER_VIEW: Final = re.compile(r"\((percentage|letter|feedback)\)$", re.IGNORECASE)
"""Moodle exports an item in several columns."""


class FoundColumn(NamedTuple):
    """A column of the list."""

    column: int
    is_guessed: bool = False
    """Whether it may hold something else."""


def find_column(sheet: Sheet, platform: Platform, titles: Sequence[str]) -> tuple[str, FoundColumn] | None:
    """Return the first of these titles that the list has, and its column. Raises OpenQuestion if it has several.

    “Soft forks” is not “Forks”, and “Essay: Forks (draft)” is only a guess.
    """
    headings = [normalize("NFKC", heading) for heading in sheet.titles]
    items = ["" if OTHER_VIEW.search(heading) else heading for heading in headings]
    plain = [ENDING.sub("", item) for item in items]
    readings = (
        (headings, False),
        ([_name_item(item, platform) for item in items], False),
        (plain, True),
        ([heading.partition(": ")[2] for heading in plain], True),
    )
    for title in titles:
        wanted = normalize("NFKC", title).casefold()
        for names, is_guessed in readings:
            found = [column for column, name in enumerate(names) if name.casefold() == wanted]
            if len(found) > 1:
                candidates = [sheet.titles[column] for column in found]
                cause = f"The list has {len(found)} columns for “{title}”"
                raise OpenQuestion(cause, "column", candidates=candidates if len({*candidates}) > 1 else ())
            if found:
                return title, FoundColumn(found[0], is_guessed)
    return None


def _name_item(heading: str, platform: Platform) -> str:
    """Return a heading without its maximum, and without what its platform adds."""
    if platform.item and (item := platform.item.fullmatch(heading)):
        return item["name"]
    stated = _match_maximum(heading)
    return heading[: stated.start()].strip() if stated else heading


def _match_maximum(heading: str) -> re.Match[str] | None:
    return next(filter(None, (pattern.search(heading) for pattern in STATED_MAXIMA)), None)


def find_maximum(sheet: Sheet, platform: Platform, column: int) -> float | None:
    """Return the maximum that the list states for a column. Raises OpenQuestion if it is unclear."""
    heading = sheet.titles[column]
    grade = platform.grade
    if grade and grade.column is None:
        return None
    if grade and grade.column == column and grade.maximum is not None:
        cells = sheet.list_cells(grade.maximum)
    elif sheet.points_row:
        cells = [sheet.points_row.get(column)]
    else:
        is_moodle_item = platform.name == "Moodle" and platform.item
        return read_maximum(ENDING.sub("", heading) if is_moodle_item else heading)
    maximum, *others = {parse_number(cell) for cell in cells}
    if others or not maximum:
        shown = " or ".join(cell or "empty" for cell in dict.fromkeys(cells))
        raise OpenQuestion(f"The maximum of “{heading}” is {shown}", "points")
    return maximum


def read_maximum(heading: str) -> float | None:
    """Return the maximum that a heading states. Raises OpenQuestion if it may state one."""
    plain = normalize("NFKC", heading)
    stated = _match_maximum(plain)
    if stated and (maximum := parse_number(stated["points"])):
        return maximum
    if stated or POSSIBLE_MAXIMUM.search(plain):
        raise OpenQuestion(f"It is unclear what “{heading}” is out of", "points")
    return None


def parse_points(typed: str) -> float:
    """Return the full mark that the teacher has typed. Raises InvalidInput."""
    points = parse_number(typed.strip())
    if not points or points > MAX_POINTS:
        raise InvalidInput("full mark", typed.strip(), "a number above 0")
    return points
