"""Which lessons a learner has finished or begun, read from the saved runs.

Tabs, imports and going back leave several saves of one attempt. The furthest of them counts, with the misses and the
help that any of them records. The saves of an assigned exam don't say what was missed, so all their answers are kept.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

import msgspec

from app.base.storage.saves import SaveDocument, Saves
from app.course.lesson import Lesson
from app.course.records import Independence, compute_independence, find_first, list_answers
from app.course.runs import get_saved_revision, get_saved_student, get_scenario_name, parse_scenario_name
from app.course.students import find_spelling, identify, read_student
from app.course.syllabus import list_tasks
from app.run.destroying import Remains, replace_save
from app.run.lesson_records import LessonRecord, read_record, read_records
from app.run.saves.last_run import find_save
from app.run.tag import LESSON, find_tag, holds_lesson, put_tag, read_tag
from app.run.work import contains
from chain.errors import ChainroomError
from chain.replay import Bookmark

HELP: Final = ("retry", "hint", "shown")
PRECEDENCE: Final = ("wrong", "shown", "right", "open")
"""The verdicts on the first answer to a step. Where several saves disagree, the earliest in this list counts."""


class Sitting(NamedTuple):
    """What all saves of one attempt at a lesson or an exam have in common."""

    seed: int
    revision: int


class SavedAttempt(NamedTuple):
    """A save of a lesson."""

    lesson: str
    """The name of the lesson, with its fingerprint if it has one."""
    student: str
    seed: int
    save: str
    records: list[LessonRecord]
    revision: int = 1
    """The revision of the course. The records of another one may be about other steps."""

    @property
    def name(self) -> str:
        """The name of the lesson, without a fingerprint."""
        return parse_scenario_name(f"{LESSON}{self.lesson}")[0]

    @property
    def sitting(self) -> Sitting:
        """The attempt that the save belongs to."""
        return Sitting(self.seed, self.revision)

    @property
    def is_sealed_task(self) -> bool:
        """Whether it is a task of an assigned exam, which any answer completes."""
        return bool(read_student(self.student).code) and self.lesson in list_tasks()

    @property
    def steps(self) -> int:
        """The number of complete steps."""
        return max((record.step for record in self.records if record.kind == "step"), default=0)

    @property
    def is_done(self) -> bool:
        """Whether all steps are complete."""
        return any(record.kind == "step" and record.step == record.steps for record in self.records)

    @property
    def is_reviewed(self) -> bool:
        """Whether the last question is answered."""
        return find_first(self.records, "review") is not None


def read_attempts(saves: Saves, only_seed: int | None = None) -> list[SavedAttempt]:
    """Return the learner's saves of lessons, newest first."""
    attempts = []
    entries = [entry for entry in saves.get_own_entries() if entry.problem is None]
    for entry in sorted(entries, key=lambda entry: entry.changed_at, reverse=True):
        if not holds_lesson(entry.summary) or only_seed not in (None, entry.summary.get("seed")):
            continue
        try:
            document = saves.read(entry.name)
            records = read_saved_records(document)
            seed = msgspec.convert(document.get("seed"), int)
            revision = get_saved_revision(document.get("scenario"))
        except ChainroomError, msgspec.ValidationError:
            continue
        lesson = str(entry.summary["scenario"]).removeprefix(LESSON)
        student = get_saved_student(document)
        attempts.append(SavedAttempt(lesson, student, seed, save=entry.name, records=records, revision=revision))
    return attempts


def read_history(attempts: Sequence[SavedAttempt]) -> tuple[dict[str, Independence], SavedAttempt | None]:
    """Return the finished lessons, each with the least help that it took, and the one left unfinished last."""
    finished: dict[str, Independence] = {}
    tasks = list_tasks()
    lessons = [attempt for attempt in attempts if attempt.lesson not in tasks]
    for attempt in lessons:
        if attempt.is_done:
            earlier = finished.get(attempt.lesson, Independence.SHOWN)
            finished[attempt.lesson] = min(earlier, compute_independence(attempt.records), key=list(Independence).index)
    latest = next((attempt for attempt in lessons if attempt.lesson not in finished), None)
    return finished, find_furthest(attempts, latest.lesson, latest.student) if latest else None


def find_sitting(attempts: Sequence[SavedAttempt], name: str) -> Sitting | None:
    """Return the latest sitting of a lesson that is not homework. The tasks of an exam share theirs."""
    exams = {task: exam.name for task, exam in list_tasks().items()}
    names = [task for task, exam in exams.items() if exam == exams.get(name)] or [name]
    return next((attempt.sitting for attempt in attempts if attempt.lesson in names and not attempt.student), None)


def list_own(attempts: Sequence[SavedAttempt], student: str) -> list[SavedAttempt]:
    """Return the saves of a student under any spelling of their name, or else those that aren't homework."""
    identity = identify(find_spelling(student, [attempt.student for attempt in attempts]))
    return [attempt for attempt in attempts if identify(attempt.student) == identity]


def find_furthest(attempts: Sequence[SavedAttempt], name: str, student: str) -> SavedAttempt | None:
    """Return a student's furthest save of a lesson, with the misses and help of the other saves of that sitting.

    Outside homework, only the latest sitting counts, so that a lesson can be done again.
    """
    named = [attempt for attempt in list_own(attempts, student) if attempt.lesson == name]
    sitting = find_sitting(attempts, name) if named else None
    own = [attempt for attempt in named if student or attempt.sitting == sitting]
    if not own:
        return None
    furthest = max(own, key=lambda attempt: (attempt.steps, attempt.is_reviewed))  # the newest of equals
    others = [attempt for attempt in own if attempt.sitting == furthest.sitting]
    return furthest._replace(records=add_misses(furthest.records, others))


def add_misses(records: list[LessonRecord], attempts: Sequence[SavedAttempt]) -> list[LessonRecord]:
    """Return some records with the help that saves have, the worst first answer to each step, and the first review.

    ``attempts`` are the saves of the same sitting, newest first. Any answer to an assigned task may be a miss.
    """
    others = [record for attempt in attempts for record in attempt.records]
    answers = [record for record in (*records, *others) if record.kind == "first"]
    worst: dict[int, LessonRecord] = {}
    for answer in sorted(answers, key=lambda answer: PRECEDENCE.index(answer.verdict)):
        worst.setdefault(answer.step, answer)
    gathered = [record for record in records if record.kind != "first" or record == worst[record.step]]
    reviews = [record for record in (*records, *others) if record.kind == "review"][-1:]
    gathered = [record for record in gathered if record.kind != "review" or record in reviews]
    for record in (*worst.values(), *reviews, *(record for record in others if record.kind in HELP)):
        if record not in gathered:
            gathered.append(record)
    for answer in list_answers(record for attempt in attempts if attempt.is_sealed_task for record in attempt.records):
        if all(answer.fields != known.fields for known in list_answers(gathered)):
            gathered.append(answer)
    return gathered


def is_ahead(records: list[LessonRecord], own: list[LessonRecord]) -> bool:
    """Return whether some records have progress, a miss or help that one's own lack."""
    theirs, ours = (sum(record.kind in ("step", "review") for record in either) for either in (records, own))
    lasting = (record for record in records if record.kind in HELP or record.verdict in ("wrong", "shown"))
    return theirs > ours or any(record not in own for record in lasting)


def read_saved_records(document: SaveDocument) -> list[LessonRecord]:
    """Return the records of a save. Raises ValidationError."""
    return read_records(msgspec.convert(document.get("bookmarks", ()), list[Bookmark]))


def get_full_name(lesson: Lesson) -> str:
    """Return what the saves of a lesson call it."""
    return get_scenario_name(lesson).removeprefix(LESSON)


def replace_records(bookmarks: list[Bookmark], records: list[LessonRecord]) -> list[Bookmark]:
    """Return a run's bookmarks with these records in place of its own; the same list if it lacks none of them."""
    present = read_records(bookmarks)
    lacking = [record.build_bookmark() for record in records if record not in present]
    kept = [bookmark for bookmark in bookmarks if read_record(bookmark) in (None, *records)]
    return sorted([*kept, *lacking], key=lambda bookmark: bookmark.time_us) if lacking else bookmarks


def gather_attempt(saves: Saves, attempts: Sequence[SavedAttempt], lesson: Lesson, student: str) -> str:
    """Return the name of a save with the furthest attempt and the misses and help of the others, or "".

    Raises StorageError.
    """
    furthest = find_furthest(attempts, get_full_name(lesson), student)
    if furthest is None:
        return ""
    with saves.lock(furthest.save):
        document = saves.read(furthest.save)
        bookmarks = msgspec.convert(document.get("bookmarks", ()), list[Bookmark])
        if (updated := replace_records(bookmarks, furthest.records)) is not bookmarks:
            gathered = document | {"bookmarks": msgspec.to_builtins(updated)}
            is_named = find_tag(document) and not saves.get_entry(furthest.save).is_automatic
            if is_named or not contains(gathered, document):
                return find_save(saves, put_tag(gathered, read_tag(document).copy()))
            replace_save(saves, furthest.save, gathered, Remains())
    return furthest.save
