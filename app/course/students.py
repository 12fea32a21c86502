"""Whose homework a run is. Its scenario names the student, and its seed is derived from that name.

Up to 0.5.0, the name was only part of the run's title: ``Forks · Ana``. Since titles and names may both contain such a
dot, the student of those runs is the ending of the title from which the seed is derived.
"""

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Final

from chain.crypto.hashing import digest

OF: Final = " · "
"""Stands between a lesson's title and the student's name."""
MAX_TITLE_LETTERS: Final = 100
MAX_SEEDS: Final = 10_000
"""Seeds accepted per student: earlier releases skipped those under which a lesson's own solution failed."""
MAX_HASHED_LETTERS: Final = 500 * MAX_SEEDS
"""A huge name gets fewer seeds, so that it can't hold up grading."""


def iter_seeds(lesson_name: str, student: str) -> Iterator[int]:
    """Yield the seeds derived from a name, the student's own first."""
    count = min(MAX_SEEDS, 1 + MAX_HASHED_LETTERS // max(1, len(student)))
    texts = (f"{lesson_name}/{student}/{number}" for number in range(count))
    return (int.from_bytes(digest("homework", text.encode(errors="surrogatepass"))[:4]) for text in texts)


def list_endings(title: str) -> list[str]:
    """Return the parts of a title that may be a student's name, the longest first."""
    dots = re.finditer(f"(?={OF})", title[: MAX_TITLE_LETTERS + len(OF)])
    return [title[dot.start() + len(OF) :] for dot in dots]


@lru_cache(maxsize=256)
def find_student_in_title(lesson_name: str, title: str, seed: int) -> str:
    """Return the student of a run whose scenario names none; empty if it is not homework."""
    return next((name for name in list_endings(title) if seed in iter_seeds(lesson_name, name)), "")
