"""What learners chose first in a lesson's questions and steps: a class's misconceptions, for its teacher.

Each student has other dice, so labels and notes differ. Choices are counted by the answer or setback that they lead to.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Final, NamedTuple

from app.base.text import clean
from app.course.lesson import Lesson, Question, Step, Values
from app.course.progress import Progress
from app.course.records import find_choice, find_first, find_first_answer
from app.run.lesson_records import Kind, LessonRecord, Verdict
from chain.errors import InvalidInput

MAX_LETTERS: Final = 400
"""Of a text from a save, which may contain anything."""


class FirstChoice(NamedTuple):
    """What a learner chose first. The texts have this learner's dice."""

    part: str
    """``guess``, ``step 2`` or ``review``."""
    prompt: str
    """The question or task."""
    group: str
    """The same for all dice: ``answer 2`` or ``setback 1``, in the order of the file, or else the verdict."""
    label: str
    verdict: Verdict
    note: str
    """On a mistake: the setback's sentence, or the question's misconception."""


class ChoiceCount(NamedTuple):
    """The learners whose first choices belong to one group."""

    choice: FirstChoice
    """The most frequent one."""
    learners: int
    answered: int
    """How many have answered this part at all."""


def list_first_choices(progress: Progress, records: Sequence[LessonRecord]) -> list[FirstChoice]:
    """Return what a learner has answered, in the lesson's order. Saves up to 0.4.0 have only the questions."""
    lesson = progress.lesson
    choices = [
        _read_question(progress, "guess", records),
        *(_read_step(step, find_first_answer(records, number)) for number, step in enumerate(lesson.step, 1)),
        _read_question(progress, "review", records),
    ]
    return [choice for choice in choices if choice is not None]


def _get_question(lesson: Lesson, kind: Kind) -> Question | None:
    return lesson.question if kind == "guess" else lesson.review


def _read_question(progress: Progress, kind: Kind, records: Sequence[LessonRecord]) -> FirstChoice | None:
    question = _get_question(progress.lesson, kind)
    unshuffled = _get_question(progress.source, kind)
    if question is None or unshuffled is None or (index := find_choice(question, find_first(records, kind))) is None:
        return None
    answer = question.answers[index]
    group = f"answer {1 + [*map(progress.fill_dice, unshuffled.answers)].index(answer)}"
    if index == question.right - 1:
        return FirstChoice(kind, question.ask, group, answer, verdict="right", note="")
    return FirstChoice(kind, question.ask, group, answer, verdict="wrong", note=question.misconception)


def _read_step(step: Step, record: LessonRecord | None) -> FirstChoice | None:
    if record is None or record.verdict == "open":
        return None
    group: str = record.verdict
    note = clean(record.text, MAX_LETTERS) if record.verdict == "wrong" else ""
    if record.verdict == "wrong" and 1 <= record.setback <= len(step.setback):
        group = f"setback {record.setback}"
        says = step.setback[record.setback - 1].says
        note = note if "{" in says else says  # only the attempt knew its measurements
    label = "Show me" if record.verdict == "shown" else label_entries(step, record.fields)
    return FirstChoice(f"step {record.step}", step.task, group, label, verdict=record.verdict, note=note)


def label_entries(step: Step, entries: Values) -> str:
    """Return an answer in the words of its step."""
    labels = []
    for field in step.input:
        with suppress(InvalidInput):
            labels.append(f"{field.label.rstrip(':?')}: {field.get_label(entries.get(field.key, '')) or 'none'}")
    return clean("; ".join(labels if step.input else entries.values()), MAX_LETTERS)


def count_first_choices(choices: Iterable[FirstChoice]) -> list[ChoiceCount]:
    """Count the choices of all learners of one lesson: in its order, and within a part the largest group first."""
    groups: dict[tuple[str, str], Counter[FirstChoice]] = {}
    answered: Counter[str] = Counter()
    for choice in choices:
        groups.setdefault((choice.part, choice.group), Counter())[choice] += 1
        answered[choice.part] += 1
    counts = [
        ChoiceCount(group.most_common(1)[0][0], group.total(), answered[part]) for (part, _), group in groups.items()
    ]
    return sorted(counts, key=_get_position)


def _get_position(count: ChoiceCount) -> tuple[int, int, int, str]:
    kind, _, number = count.choice.part.partition(" ")
    return ("guess", "step", "review").index(kind), int(number or 0), -count.learners, count.choice.group
