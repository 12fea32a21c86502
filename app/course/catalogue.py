"""Finding and reading lessons: those of the course, the user's own, and files that are opened by their path.

A run names its lesson (``lesson-forks``), so that it can be continued and graded, with the edition and the revision of
the course that it belongs to. Where a revision is optional, the default is the present one.

A file that was opened by its path is copied into the data directory, and the run names that copy
(``lesson-mine@1f3a9c07``). So is a file that came in a link. Its work is limited until the user trusts it.
"""

import os
from collections.abc import Callable, Iterator
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Final

import msgspec
from msgspec.structs import replace

from app.base.storage.atomic import SHARED_MODE, make_directory, write_new
from app.base.storage.database import Notice
from app.base.storage.errors import MissingFile, StorageError, UnknownName
from app.base.storage.file_names import find_name, has_suffix, name_files, remove_suffix
from app.base.storage.paths import get_home, get_shipped_lessons
from app.base.storage.save_names import fit_name
from app.base.storage.texts import read_text
from app.course import editions
from app.course.lesson import Lesson
from app.course.runs import get_revision, parse_scenario_name
from app.course.syllabus import ReusedStep, Unit, list_exams, list_tasks, read_units
from app.course.validation import InvalidLesson, parse_lesson
from chain.characters import is_storable
from chain.errors import ChainroomError, describe_error
from chain.rules_version import RULES_VERSION
from chain.simulation.simulation import Simulation
from chain.toml_reader import TomlReader

COURSE: Final = get_shipped_lessons()
SUFFIX: Final = ".toml"
MAX_BYTES: Final = 64 * 1024
UNNUMBERED: Final = 1000
UNTRUSTED: Final = "untrusted"
"""An empty file beside the copy of a lesson that came in a link."""
SLOW_LESSON: Final = "This lesson came in a link, and needs a lot of computing."


class StoryWords(msgspec.Struct, frozen=True):
    """A lesson's story without its picture."""

    says: tuple[str, ...]


class Heading(msgspec.Struct, frozen=True):
    """The fields of a lesson that lists show and search."""

    name: str
    title: str
    idea: str
    kind: str = "lesson"
    words: str = ""
    number: int | None = None
    part: str = ""
    story: StoryWords | None = None


def get_teaser(lesson: Lesson | Heading) -> str:
    """Return what may be shown of a lesson before it begins. After a story, the idea is often the guess's answer."""
    if lesson.story is None:
        return lesson.idea
    opening = lesson.story.says[0]
    return "" if "{" in opening else opening  # only a run can fill in the dice


def get_own() -> Path:
    """Return the folder of the user's own lessons."""
    return get_home() / "lessons"


def find_own_lessons() -> dict[str, Path]:
    """Return the files of the user's own lessons by name."""
    return name_files(get_own(), SUFFIX)


def find_lessons(rules_version: int = RULES_VERSION, revision: int | None = None) -> dict[str, Path]:
    """Return the files of all lessons by name. The user's own replace shipped ones of the same name."""
    kept = editions.get_edition(rules_version).folder
    folders = [editions.FOLDER / kept] if kept else _list_folders(revision)
    shipped = {path.stem: path for folder in reversed(folders) for path in sorted(folder.glob(f"*{SUFFIX}"))}
    return shipped | find_own_lessons()


def _list_folders(revision: int | None) -> list[Path]:
    """Return the folders with the lessons of a revision. The first one that has a lesson counts."""
    return [*editions.list_frozen_folders(revision), COURSE]


def _find_shipped(name: str, revision: int) -> Path:
    """Return the file that a lesson of the course has in a revision."""
    paths = [folder / f"{name}{SUFFIX}" for folder in _list_folders(revision)]
    return next((path for path in paths if path.exists()), paths[-1])


def _get_last_revision(path: Path) -> int:
    """Return the last revision that the file of a lesson or a task belongs to."""
    revisions = editions.list_frozen_revisions()
    frozen = (revision for revision in revisions if editions.get_frozen_folder(revision) in path.parents)
    return next(frozen, revisions.stop)


def find_last_revision(lesson: Lesson) -> int:
    """Return the last revision in which a lesson is the same."""
    if find_own_file(lesson):
        return editions.find_present_revision()
    name = lesson.name
    if lesson.is_task:
        task = list_exams(lesson.revision)[lesson.exam_name].tasks[name]
        if isinstance(task, Path):
            return _get_last_revision(task)
        name = task.lesson
    return _get_last_revision(_find_shipped(name, lesson.revision))


def find_names() -> dict[str, Path]:
    """Return the file that each name opens. A lesson that has left the course stays as it was last released."""
    files: dict[str, Path] = {}
    for edition in editions.read_editions():
        if edition.folder:
            files |= find_lessons(edition.rules)
    for revision in reversed(editions.list_revisions()):
        files |= find_lessons(revision=revision)
    return files


def list_headings(on_problem: Notice = lambda _: None) -> list[Heading]:
    """Return the headings of the valid lessons in course order. ``on_problem`` is told of each other file."""
    return _read_in_order(_read_heading, on_problem)


def list_titles() -> list[Heading]:
    """Return a heading for each title that a lesson has ever had. Where two share a title, the later one counts."""
    editions_kept = [editions.FOLDER / edition.folder for edition in editions.read_editions() if edition.folder]
    folders = [*editions_kept, *map(editions.get_frozen_folder, editions.list_frozen_revisions())]
    former = [_read_heading(path) for folder in folders for path in sorted(folder.glob(f"*{SUFFIX}"))]
    return [*former, *list_headings()]


def iter_lessons(on_problem: Notice = lambda _: None) -> Iterator[Lesson]:
    """Yield the valid lessons in course order. ``on_problem`` is told of each other file."""
    yield from _read_in_order(read_lesson, on_problem)


def _read_in_order[Listed: (Lesson, Heading)](read: Callable[[Path], Listed], on_problem: Notice) -> list[Listed]:
    lessons = []
    for path in find_lessons().values():
        try:
            lessons.append(read(path))
        except ChainroomError as error:
            reason = error.describe() if isinstance(error, StorageError) else describe_error(error)
            on_problem(f"A lesson can't be read. {reason.splitlines()[0]}")  # "lesson check" has all mistakes
    return sorted(lessons, key=_get_position)


def _get_position(lesson: Lesson | Heading) -> tuple[bool, int, str]:
    return not lesson.part, UNNUMBERED if lesson.number is None else lesson.number, lesson.name


def _is_shipped(path: Path) -> bool:
    return path.parent == COURSE or path.parent.parent == editions.FOLDER


def _read_heading(path: Path) -> Heading:
    """Return the heading of a lesson. Of a shipped one, only the story and the keys above all tables are parsed."""
    if not _is_shipped(path):
        return msgspec.convert(read_lesson(path), Heading, from_attributes=True)
    top, *tables = read_text(path, MAX_BYTES).split("\n[")
    text = "\n[".join([top, *(table for table in tables if table.startswith("story]"))])
    with TomlReader(InvalidLesson, text, path.name) as reader:
        heading = reader.convert(reader.parse() | {"name": path.stem}, Heading)
    return _number(heading)


def read_lesson(path: Path, *, is_checked: bool = False) -> Lesson:
    """Return the lesson in a file, which is validated. Raises MissingFile, StorageError, InvalidLesson.

    That takes far longer than reading, so a shipped lesson is validated only if it ``is_checked`` by ``lesson check``.
    """
    is_trusted = _is_shipped(path) and not is_checked
    lesson = parse_lesson(read_text(path, MAX_BYTES), path, is_trusted=is_trusted, is_checked=is_checked)
    return _number(replace(lesson, name=_name_lesson(path), revision=_get_last_revision(path)))


def _name_lesson(path: Path) -> str:
    """Return what the lesson in a file is called."""
    if path.suffix == SUFFIX and is_storable(path.name):
        return path.stem
    listed = (name for name, own in find_own_lessons().items() if own == path)
    return next(listed, remove_suffix(path.name, SUFFIX))


def _number[Listed: (Lesson, Heading)](lesson: Listed) -> Listed:
    """Return a lesson with its position in the course, if it has one."""
    course = [(name, unit.title) for unit in read_units() for name in unit.lessons]
    for number, (name, title) in enumerate(course):
        if name == lesson.name:
            return replace(lesson, number=number, part=title)
    return lesson


def _read_task(name: str, preferred: int | None = None, *, is_checked: bool = False) -> Lesson:
    """Return a task of an exam as a lesson with one step, and without hints or questions.

    If the preferred revision doesn't have the task, it is read from the last one that has.
    """
    revision, exam = next(
        (revision, exam)
        for revision in editions.list_revisions(preferred)
        for exam in list_exams(revision).values()
        if name in exam.tasks
    )
    number = exam.task_names.index(name) + 1
    task = exam.tasks[name]
    if isinstance(task, Path):
        lesson = parse_lesson(read_text(task, MAX_BYTES), task, is_trusted=not is_checked, is_checked=is_checked)
        title = f"Task {number}: {lesson.title}"
    else:
        lesson = _reuse_step(task, exam.units[0], revision)
        title = f"Exam task {number} of {len(exam.tasks)}"
    return replace(
        lesson, title=title, kind="exam", random_seed=True, name=name, exam_name=exam.name, revision=revision
    )


def _reuse_step(task: ReusedStep, unit: Unit, revision: int) -> Lesson:
    source = read_lesson(_find_shipped(task.lesson, revision))
    step = source.step[task.step - 1]
    step = replace(
        step,
        text=step.text if task.text is None else task.text,
        task=task.task or step.task,
        goal=step.goal | {"says": task.says or step.goal["says"]},
        hints=(),
        practice=False,
    )
    return Lesson(
        title=source.title,
        idea=unit.question,
        step=(step,),
        rules=source.rules,
        scenario=source.scenario,
        seed=source.seed,
        dice=source.dice,
        settings=source.settings,
        before=source.before,
        begin=source.begin,
        wrong=tuple(replace(wrong, step=1) for wrong in source.wrong if wrong.step == task.step),
    )


def is_known(name: str) -> bool:
    """Return whether a name, without being a path, opens a lesson or a task of an exam."""
    return name in find_names() or name in list_tasks()


def find_lesson(name: str, *, is_checked: bool = False) -> Lesson:
    """Return a lesson by its name or path. Raises MissingFile and the errors of ``read_lesson``."""
    if _is_path(name):
        return read_lesson(Path(name), is_checked=is_checked)
    return find_listed_lesson(name, is_checked=is_checked)


def find_listed_lesson(name: str, *, is_checked: bool = False) -> Lesson:
    """Return a lesson by a name that is never taken for a path. Raises the errors of ``find_lesson``."""
    if name in list_tasks():
        return _read_task(name, is_checked=is_checked)
    files = find_names()
    listed = find_name(files, name, SUFFIX)
    if listed is None:
        advice = "Run 'chainroom lesson list' to see the lessons"
        raise UnknownName(name, f"There is no lesson called '{name}'", advice)
    return read_lesson(files[listed], is_checked=is_checked)


def _is_path(name: str) -> bool:
    """Return whether an argument is a path. The names of lessons take precedence."""
    return (has_suffix(name, SUFFIX) or os.path.isfile(name)) and not is_known(name)


def adopt_lesson(name: str) -> Lesson:
    """Return a lesson that is about to be started. If ``name`` is a path, keep a copy for the runs of that lesson."""
    if not _is_path(name):
        return find_lesson(name)
    lesson = adopt_text(_name_lesson(Path(name)), read_text(Path(name), MAX_BYTES))
    trust_lesson(lesson)
    return lesson


def adopt_text(name: str, text: str, *, is_from_link: bool = False) -> Lesson:
    """Check the text of a lesson, and keep a copy for its runs. Raises InvalidLesson, StorageError."""
    data = text.encode()
    fingerprint = sha256(data).hexdigest()[:8]
    lesson = parse_lesson(text, Path(f"{name}{SUFFIX}"))
    copy = _get_folder(fingerprint) / f"{fit_name(name)}{SUFFIX}"  # the name may be from another system
    if not copy.exists():
        is_new = not copy.parent.exists()
        make_directory(copy.parent)
        if is_from_link and is_new:
            write_new(copy.with_name(UNTRUSTED), b"", mode=SHARED_MODE)
        write_new(copy, data, mode=SHARED_MODE)
    return _number(replace(lesson, name=name, fingerprint=fingerprint, revision=editions.find_present_revision()))


def _find_copy(name: str, fingerprint: str) -> Path | None:
    """Return the copy that ``adopt_text`` has kept. Earlier releases stored it under the lesson's own name."""
    copies = name_files(_get_folder(fingerprint), SUFFIX)
    return copies.get(name) or copies.get(fit_name(name))


def _get_folder(fingerprint: str) -> Path:
    return get_own() / "opened" / fingerprint


def explain_limit(lesson: Lesson) -> str:
    """Return what to say if a lesson needs much work and nobody can be asked; empty if its work is not limited."""
    sign = _get_folder(lesson.fingerprint) / UNTRUSTED
    if not (lesson.fingerprint and sign.exists()):
        return ""
    return f"{SLOW_LESSON} To go on anyway, delete the file {sign}, and open the lesson again."


def trust_lesson(lesson: Lesson) -> None:
    """Let a lesson from a link compute as much as it needs, from now on."""
    with suppress(OSError):  # the user is then asked again
        (_get_folder(lesson.fingerprint) / UNTRUSTED).unlink()


def find_own_file(lesson: Lesson) -> Path | None:
    """Return the file of a lesson that other computers don't have; None for one of the course."""
    return _find_copy(lesson.name, lesson.fingerprint) if lesson.fingerprint else find_own_lessons().get(lesson.name)


def read_own_text(lesson: Lesson) -> str:
    """Return the text of a lesson that other computers don't have; empty for one of the course."""
    path = find_own_file(lesson)
    return read_text(path, MAX_BYTES) if path else ""


def find_lesson_of(simulation: Simulation) -> Lesson:
    """Return the lesson that a run belongs to. Raises the errors of ``find_named_lesson``."""
    return find_named_lesson(simulation.scenario.name, simulation.rules_version, get_revision(simulation))


def find_named_lesson(scenario_name: str, rules_version: int, revision: int) -> Lesson:
    """Return the lesson that a scenario is named after. Raises MissingFile and the errors of ``read_lesson``.

    Runs come from other people, so the name in a run is never used as a path.
    """
    name, fingerprint = parse_scenario_name(scenario_name)
    if revision > editions.find_present_revision() and not (fingerprint or name in find_own_lessons()):
        raise MissingFile(f"the lesson '{name}' is from a later release of the course. Update chainroom")
    return find_known_lesson(name, fingerprint, rules_version, revision)


def find_known_lesson(
    name: str, fingerprint: str, rules_version: int = RULES_VERSION, revision: int | None = None
) -> Lesson:
    """Return a lesson by its name, or its copy if it has a fingerprint. Raises the errors of ``find_named_lesson``."""
    if name in list_tasks() and not fingerprint:
        return _read_task(name, revision)
    if fingerprint:
        path = _find_copy(name, fingerprint) or find_own_lessons().get(name)
    else:
        path = find_lessons(rules_version, revision).get(name)
    if path is not None:
        lesson = read_lesson(path)
        return _number(replace(lesson, name=name, fingerprint=fingerprint, revision=revision or lesson.revision))
    advice = f"Add its file at the teacher's desk, or in a terminal to {get_own()}"
    raise MissingFile(f"the lesson '{name}' is not on this computer. {advice}")


def revise_lesson(lesson: Lesson, revision: int) -> Lesson:
    """Return a lesson as a revision has it, or else as the last one that has it. Raises ChainroomError."""
    if revision == lesson.revision:
        return lesson
    if lesson.fingerprint:
        return replace(lesson, revision=revision)
    if lesson.is_task or lesson.name in find_lessons(revision=revision):
        return find_known_lesson(lesson.name, "", revision=revision)
    return find_listed_lesson(lesson.name)
