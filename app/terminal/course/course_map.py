"""The map of the course: where to go on, the units with their progress, and the lessons of each."""

from collections.abc import Mapping, Sequence
from typing import Final

from textual.content import Content

from app.base.models import Choice
from app.course.catalogue import Heading, get_teaser
from app.course.records import Independence
from app.course.sets import EXAM_RULE
from app.course.syllabus import Exam, Unit, find_exam_after, list_exams, read_short_path, read_units
from app.terminal.course.questions import OptionsForm, ScrollingText
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Form

DOTS: Final = {
    None: "○",
    Independence.ALONE: "●",
    Independence.RETRIES: "◇",
    Independence.HINTS: "◆",
    Independence.SHOWN: "◌",
}
"""How a lesson appears on the map, by the help that it took."""
LEGEND: Final = "  ".join(f"{dot} {independence or 'open'}" for independence, dot in DOTS.items())
Finished = Mapping[str, Independence]
Results = Mapping[str, str]
"""Those of the finished exams, by name."""


class CourseMap(ChoiceDialog):
    """Lists the units, or the lessons that match a search. Returns ``unit/NUMBER``, ``next/NAME`` or another key."""

    def __init__(
        self, first: Choice, others: Sequence[Choice], lessons: Sequence[Heading], finished: Finished, results: Results
    ) -> None:
        units = [_build_unit_line(number, unit, finished, results) for number, unit in enumerate(list_units())]
        own = [_build_lesson_line(lesson, finished) for lesson in lessons if not lesson.part]
        self._overview = [first, Choice("", LEGEND), *units]
        if own:
            self._overview += [Choice("", "Your own lessons"), *own]
        if others:
            self._overview += [Choice("", "This lesson"), *others]
        lines = [_build_lesson_line(lesson, finished) for lesson in lessons]
        lines += (_build_exam_line(exam, results) for exam in list_exams().values())
        searched = [line for line in (*lines, *units, *others) if line.key != first.key]
        super().__init__("How do strangers agree?", [first, *searched], hint="type to search the lessons")

    def find(self, text: str) -> list[Choice]:
        """Return the overview, or what matches a text."""
        return super().find(text) if text.strip() else self._overview


def list_units() -> tuple[Unit, ...]:
    """Return the short path, and then the units, so that each has its number as its index."""
    return read_short_path(), *read_units()


def _build_unit_line(number: int, unit: Unit, finished: Finished, results: Results) -> Choice:
    width = max(len(other.lessons) for other in list_units())
    dots = "".join(DOTS[finished.get(name)] for name in unit.lessons)
    done = sum(name in finished for name in unit.lessons)
    note = f"{dots:<{width}}  {done} of {len(unit.lessons)} done"
    if (exam := find_exam_after(unit)) and (result := results.get(exam.name)):
        note = f"{dots:<{width}}  exam: {result}"
    return Choice(f"unit/{number}", f"{number or '':>2} {unit.title}", note, detail=unit.question)


def _build_lesson_line(lesson: Heading, finished: Finished) -> Choice:
    title = f"{DOTS[finished.get(lesson.name)]} {lesson.title}"
    words = f"{lesson.name} {lesson.words}, {lesson.idea}"
    return Choice(f"next/{lesson.name}", title, lesson.part, more=words, detail=get_teaser(lesson))


def _build_exam_line(exam: Exam, results: Results) -> Choice:
    title = f"{_get_exam_dot(exam, results)} {exam.title}"
    return Choice(f"next/{exam.name}", title, _note_exam(exam, results), detail=EXAM_RULE)


def _get_exam_dot(exam: Exam, results: Results) -> str:
    return DOTS[Independence.ALONE if exam.name in results else None]


def _note_exam(exam: Exam, results: Results) -> str:
    return results.get(exam.name, f"{len(exam.tasks)} tasks")


class UnitDialog(Dialog):
    """A unit's question, lessons, objectives and reading, and any exam. Returns the name of what is chosen."""

    def __init__(self, unit: Unit, lessons: Mapping[str, Heading], finished: Finished, results: Results) -> None:
        names = [name for name in unit.lessons if name in lessons]
        options = []
        for name in names:
            lesson = lessons[name]
            notes = (lesson.kind if lesson.kind != "lesson" else "", finished.get(name, ""))
            note = " · ".join(filter(None, notes))
            options.append(Content.assemble(f"{DOTS[finished.get(name)]} {lesson.title}  ", (note, "dim")))
        if exam := find_exam_after(unit):
            names.append(exam.name)
            title = f"{_get_exam_dot(exam, results)} {exam.title}  "
            options.append(Content.assemble(title, (_note_exam(exam, results), "dim")))

        def choose(index: int) -> object:
            return names[index] if index < len(names) else _build_about(unit)

        lead = Content.styled(unit.question, "bold")
        super().__init__(OptionsForm(unit.title, lead, [*options, "  Objectives and further reading"], choose))


def _build_about(unit: Unit) -> Form:
    text = Content.assemble(
        ("After this unit, you can", "bold $primary"),
        *(f"\n• {objective}" for objective in unit.objectives),
        ("\n\nFurther reading", "bold $primary"),
        *(f"\n• {work}" for work in unit.reading),
    )
    return Form(unit.title, fields=[ScrollingText(text)])
