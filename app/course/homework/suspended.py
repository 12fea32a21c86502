"""Progress in a set of lessons as a short text, which a learning platform keeps in place of the saves.

One save is too long for SCORM's 4 096 characters, so the text holds only what the mark depends on. For example, in
``1;forks:1:2:0::r.wht`` the format's version is followed by one entry per begun lesson: its name, the points, two
complete steps, the guess, no answer to the last question yet, and the letters of each step. From the second
revision of the course on, the version is followed by the revision that the set was begun in: ``1.2;forks:…``.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from app.course.editions import find_present_revision, list_revisions
from app.course.history import SavedAttempt
from app.course.lesson import Lesson
from app.course.points import compute_score
from app.course.progress import Progress
from app.course.records import DIGEST, DIGEST_LETTERS, digest_entries, find_first, find_first_answer
from app.run.lesson_records import Kind, LessonRecord, Verdict
from chain.errors import ChainroomError
from chain.units import TimeUs

VERSION: Final = "1"
VERDICTS: Final[dict[str, Verdict]] = {"o": "open", "r": "right", "w": "wrong", "s": "shown"}
HELP: Final[dict[str, Kind]] = {"h": "hint", "m": "shown", "t": "retry"}
_STEP: Final = rf"[{''.join(VERDICTS)}]?[{''.join(HELP)}]{{0,{len(HELP)}}}(?:-[0-9a-f]{{{DIGEST_LETTERS}}})?"
_ENTRY: Final = re.compile(
    r"(?P<name>[a-z0-9-]+):(?P<points>\d\d?):(?P<done>\d\d?):(?P<guess>\d?):(?P<review>\d?):"
    rf"(?P<steps>{_STEP}(?:\.{_STEP})*)",
    re.ASCII,
)


class UnreadableProgress(ChainroomError):
    """A text that is damaged, or from a later version."""

    def __init__(self) -> None:
        super().__init__("the progress that your course has kept is unreadable: ask your teacher for a new attempt")


class Entry(NamedTuple):
    """How far a lesson has got."""

    name: str
    points: int
    done: int
    """The number of complete steps."""
    guess: str
    """The index of the answer that was guessed; empty if there is none."""
    review: str
    steps: str
    """For each step, the verdict on its first answer and the help used. An open answer adds its digest."""

    def write(self) -> str:
        """Return the entry's part of the text."""
        return f"{self.name}:{self.points}:{self.done}:{self.guess}:{self.review}:{self.steps}"

    def iter_records(self, begin_us: TimeUs) -> Iterator[LessonRecord]:
        """Yield the records of answers and help, which lie at the lesson's beginning."""
        if self.guess:
            yield LessonRecord(begin_us, "The guess was made.", "guess", choice=int(self.guess))
        if self.review:
            yield LessonRecord(begin_us, "The last question was answered.", "review", choice=int(self.review))
        for number, step in enumerate(self.steps.split("."), 1):
            letters, _, digest = step.partition("-")
            text = f"Step {number} was begun earlier."
            for letter in letters:
                if letter in HELP:
                    yield LessonRecord(begin_us, text, HELP[letter], step=number)
                else:
                    yield LessonRecord(
                        begin_us, text, "first", step=number, verdict=VERDICTS[letter], fields={DIGEST: digest}
                    )

    def build_attempt(self, lesson: Lesson, student: str) -> SavedAttempt:
        """Return what a set's list needs to know."""
        start_us = TimeUs(0)
        count = len(lesson.step)
        steps = [
            LessonRecord(start_us, "", "step", step=index + 1, steps=count) for index in range(min(self.done, count))
        ]
        records = [*self.iter_records(start_us), *steps]
        return SavedAttempt(self.name, student, seed=0, save="", records=records, revision=lesson.revision)


def build_entry(progress: Progress, records: Sequence[LessonRecord]) -> Entry:
    """Return the entry for a run."""
    lesson = progress.lesson
    return Entry(
        name=lesson.name,
        points=compute_score(progress, records).points if progress.has_points else 0,
        done=len(progress.reached),
        guess=_write_choice(find_first(records, "guess")),
        review=_write_choice(find_first(records, "review")),
        steps=".".join(_write_step(records, index + 1) for index in range(len(lesson.step))),
    )


def _write_choice(record: LessonRecord | None) -> str:
    return "" if record is None else str(record.choice)


def _write_step(records: Sequence[LessonRecord], number: int) -> str:
    kinds = {record.kind for record in records if record.step == number}
    helps = "".join(letter for letter, kind in HELP.items() if kind in kinds)
    first = find_first_answer(records, number)
    if first is None:
        return helps
    letter = next(letter for letter, verdict in VERDICTS.items() if verdict == first.verdict)
    return f"{letter}{helps}-{digest_entries(first.fields)}" if first.verdict == "open" else f"{letter}{helps}"


def _write_version(revision: int) -> str:
    return VERSION if revision == 1 else f"{VERSION}.{revision}"


def write_entries(entries: Mapping[str, Entry], revision: int) -> str:
    """Return the text for the entries of some lessons, in a revision of the course."""
    return ";".join([_write_version(revision), *(entry.write() for entry in entries.values())])


def read_entries(text: str) -> tuple[dict[str, Entry], int]:
    """Return a text's entries by the names of their lessons, and its revision. Raises UnreadableProgress."""
    version, *parts = (text or VERSION).split(";")
    revisions = {_write_version(revision): revision for revision in list_revisions()}
    if version not in revisions:
        raise UnreadableProgress
    entries = {entry.name: entry for entry in map(_read_entry, parts)}
    return entries, revisions[version] if entries else find_present_revision()


def _read_entry(text: str) -> Entry:
    match = _ENTRY.fullmatch(text)
    if match is None:
        raise UnreadableProgress
    numbers = {key: int(match[key]) for key in ("points", "done")}
    return Entry(name=match["name"], guess=match["guess"], review=match["review"], steps=match["steps"], **numbers)


def count_longest(lessons: Sequence[Lesson]) -> int:
    """Return how many characters the text for some lessons can have at most."""
    entries = {lesson.name: _build_longest(lesson) for lesson in lessons}
    return len(write_entries(entries, find_present_revision()))


def _build_longest(lesson: Lesson) -> Entry:
    count = len(lesson.step)
    steps = ".".join(["o" + "".join(HELP)] * count)
    digest = "0" * DIGEST_LETTERS  # only the current step can be open
    return Entry(lesson.name, points=count + 1, done=count, guess="0", review="0", steps=f"{steps}-{digest}")
