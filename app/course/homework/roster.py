"""Finding a student of the class by a name in another order or spelling, or by the name of a file.

Sources for the names of downloads: Moodle's mod/assign/classes/downloader.php, Canvas's lib/content_zipper.rb.
"""

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Final

from app.course.students import Words, split_name

MOODLE: Final = re.compile(r"([^_]+)_(\d+)_assignsubmission_")
"""``Ana Ruiz_101_assignsubmission_file``, a folder or the beginning of a file's name."""
CANVAS: Final = re.compile(r"([^\W_]+)_(?:late_)?(\d+)_\d+_", re.IGNORECASE)
"""``ruizana_LATE_17_905_forks.json``, with the student's ID first."""
FULL_NAME_WORDS: Final = 2


def _drop_numbers(words: Words) -> Words:
    return tuple(word for word in words if not word.isdigit())


def _is_reordered(one: Words, other: Words) -> bool:
    """Return whether two names differ only in spaces, and in which part comes first."""
    return any("".join(one[start:] + one[:start]) == "".join(other) for start in range(len(one)))


def _is_shortened(one: Words, other: Words) -> bool:
    """Return whether one name is the other without middle names."""
    shorter, longer = sorted((set(one), set(other)), key=len)
    return len(shorter) >= FULL_NAME_WORDS and shorter <= longer


_COMPARISONS: Final[tuple[Callable[[Words, Words], bool], ...]] = (
    lambda one, other: one == other,
    lambda one, other: _is_reordered(one, other) or _is_reordered(other, one),
    _is_shortened,
)


class Roster:
    """The students of a class, each with the cells of their row, which may include a platform's ID."""

    def __init__(self, cells: Mapping[str, Sequence[str]]) -> None:
        self._cells = cells
        self._words = {student: split_name(student) for student in cells}

    def list_namesakes(self, name: str) -> list[str]:
        """Return the students who fit a name best, whatever number tells them apart."""
        words = _drop_numbers(split_name(name))
        for is_same in _COMPARISONS:
            found = [student for student, own in self._words.items() if words and is_same(_drop_numbers(own), words)]
            if found:
                return found
        return []

    def find(self, name: str) -> str:
        """Return the student with a name; empty if there is none, or it may mean several."""
        exact = [student for student in self._cells if student.casefold() == name.casefold()]
        found = exact or self.list_namesakes(name)
        if len(found) > 1:
            numbers = re.findall(r"\d+", name)
            found = [student for student in found if re.findall(r"\d+", student) == numbers]
        return found[0] if len(found) == 1 else ""

    def find_sender(self, path: Sequence[str]) -> str:
        """Return the student who has uploaded a file, if a platform has written that into its path; else empty."""
        for part in path:
            if match := MOODLE.match(part) or CANVAS.match(part):
                name, number = match.groups()
                found = self.list_namesakes(name)
                if len(found) > 1:
                    found = [student for student in found if self._has_id(student, number)]
                elif not found:  # anonymous submissions are named as in the worksheet: Participant 101
                    identifier = f"{name}{number}".replace(" ", "")
                    found = [student for student in self._cells if identifier in self._list_ids(student)]
                if len(found) == 1:
                    return found[0]
        return ""

    def _list_ids(self, student: str) -> list[str]:
        return [cell.replace(" ", "") for cell in self._cells[student][:3]]

    def _has_id(self, student: str, number: str) -> bool:
        return any(re.fullmatch(rf"\D*{number}", cell) for cell in self._list_ids(student))

    def find_mentioned(self, path: Sequence[str]) -> str:
        """Return the student whose name is in a path, in the outermost part with a full name; else empty."""
        ranks: dict[str, tuple[int, int, int]] = {}
        for depth, part in enumerate(path):
            words = set(split_name(re.sub(r"\(\d+\)", "", part)))
            for student, own in self._words.items():
                if own and set(own) <= words:
                    ranks.setdefault(student, (min(len(own), FULL_NAME_WORDS), -depth, len(own)))
        best = [student for student, rank in ranks.items() if rank == max(ranks.values())]
        return best[0] if len(best) == 1 else ""
