"""Whose homework a run is. Its scenario names the student, and its seed is derived from that.

Runs, saves and sets know a student as one text: the name and, after a tab, the code of their link. So work under
another code is kept apart like another student's. ``Student`` has the parts of that text, and ``identify`` says which
texts are the same student.

Up to 0.5.0, the name was only part of the run's title: ``Forks · Ana``. Since titles and names may both contain such a
dot, the student of those runs is the ending of the title from which the seed is derived.
"""

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import Final, NamedTuple
from unicodedata import normalize

from chain.crypto.hashing import digest

OF: Final = " · "
"""Stands between a lesson's title and the student's name."""
MAX_TITLE_LETTERS: Final = 100
MAX_SEEDS: Final = 10_000
"""Seeds accepted per student: earlier releases skipped those under which a lesson's own solution failed."""
MAX_HASHED_LETTERS: Final = 500 * MAX_SEEDS
"""A huge name gets fewer seeds, so that it can't hold up grading."""
ACCENTS: Final = re.compile("[\u0300-\u036f'’]")
APOSTROPHES: Final = re.compile("['’]")
STROKES: Final = str.maketrans("łøđħı", "lodhi")
"""Letters that people type without their stroke, although Unicode doesn't count it as an accent."""

Words = tuple[str, ...]


class Student(NamedTuple):
    """Someone who does an assignment."""

    name: str
    """From the class list, or as they have typed it. That may be their ID."""
    code: str = ""
    """The code of the assignment. Up to 0.5.0, there was none."""
    tags: tuple[str, ...] = ()
    """In a personal link, these stand for the student's ID and email address."""

    @property
    def personal_code(self) -> str:
        """The code as the student's link has it."""
        return "-".join((self.code, *self.tags))

    def write(self) -> str:
        """Return the text that stands for the student."""
        return f"{self.name}\t{self.personal_code}" if self.code else self.name


def read_student(text: str) -> Student:
    """Return the parts of the text that stands for a student."""
    name, _, personal_code = text.partition("\t")
    code, *tags = personal_code.split("-")
    return Student(name, code, tuple(tags))


def split_name(name: str, *, keeps_accents: bool = False) -> Words:
    """Return the words of a name without accents, first names first: ``Ruiz, Ána`` is ``ana ruiz``."""
    last, _, first = name.partition(",")
    plain = (APOSTROPHES if keeps_accents else ACCENTS).sub("", normalize("NFKD", f"{first} {last}".casefold()))
    return tuple(re.findall(r"[^\0-/:-@\[-`{-\xbf\u2000-\u206f\u3000-\u3003\u30fb]+", plain))


def has_accents(name: str) -> bool:
    """Return whether a name was typed with accents. They then tell it from others: Hùng is not Hưng."""
    return split_name(name) != split_name(name, keeps_accents=True)


def drop_strokes(words: Words) -> Words:
    """Return the words of a name as a keyboard without ``ł`` or ``ø`` has them."""
    return tuple(word.translate(STROKES) for word in words)


@lru_cache(maxsize=256)
def identify(student: str) -> str:
    """Return what the seed and the saves know a student by. With a code, capitals and accents don't matter."""
    parts = read_student(student)
    if not parts.code:
        return student
    name = "" if parts.tags else "".join(split_name(parts.name))
    return f"{name}\t{parts.personal_code}"


@lru_cache(maxsize=256)
def _identify_loosely(student: str) -> str:
    parts = read_student(student)
    if not parts.code:
        return student
    words = drop_strokes(split_name(parts.name))
    ordered = sorted(words, key=lambda word: word if word.isalpha() else "")  # the parts of an ID keep their order
    return identify(parts._replace(name=" ".join(ordered)).write())


def find_spelling(student: str, known: Sequence[str]) -> str:
    """Return the text under which a student goes on, given those of the saves.

    A name in another order or without its strokes has another seed, so it gives way to the one that has begun.
    """
    if identify(student) in map(identify, known):
        return student
    return next((other for other in known if _identify_loosely(other) == _identify_loosely(student)), student)


def find_other_accents(student: str, own: Sequence[str]) -> str:
    """Return the name in the saves that a student would go on with, if it has other accents; otherwise nothing.

    It may be a classmate's, unless a personal link has the student's ID.
    """
    parts = read_student(student)
    names = [read_student(other).name for other in own]
    if parts.tags or not names or any(_has_same_accents(parts.name, name) for name in names):
        return ""
    return names[0]


def _has_same_accents(name: str, other: str) -> bool:
    words, other_words = (split_name(either, keeps_accents=True) for either in (name, other))
    return sorted(words) == sorted(other_words) or "".join(words) == "".join(other_words)


def is_same_student(student: str, other: str) -> bool:
    """Return whether a student would go on with another text's work."""
    return identify(find_spelling(student, [other])) == identify(other)


def iter_seeds(lesson_name: str, student: str) -> Iterator[int]:
    """Yield the seeds that are accepted for a student, their own first. With a code, there is only that one."""
    if read_student(student).code:
        return iter([_derive_seed(f"{lesson_name}/{identify(student)}")])
    count = min(MAX_SEEDS, 1 + MAX_HASHED_LETTERS // max(1, len(student)))
    return (_derive_seed(f"{lesson_name}/{student}/{number}") for number in range(count))


def _derive_seed(text: str) -> int:
    return int.from_bytes(digest("homework", text.encode(errors="surrogatepass"))[:4])


def list_endings(title: str) -> list[str]:
    """Return the parts of a title that may be a student's name, the longest first."""
    dots = re.finditer(f"(?={OF})", title[: MAX_TITLE_LETTERS + len(OF)])
    return [title[dot.start() + len(OF) :] for dot in dots]


@lru_cache(maxsize=256)
def find_student_in_title(lesson_name: str, title: str, seed: int) -> str:
    """Return the student of a run whose scenario names none; empty if it is not homework."""
    return next((name for name in list_endings(title) if seed in iter_seeds(lesson_name, name)), "")
