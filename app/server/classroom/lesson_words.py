"""What the pages of a class say about its lesson."""

from contextlib import suppress
from typing import Final

from pydantic import BaseModel, Field

from app.course.forms import is_offered
from app.course.lesson import Step
from app.course.wording import PHONE, TEACHER, fill_controls, list_commands
from app.run.attacks import describe_attack
from app.server.actions import name_action
from app.server.classroom import pages
from app.server.classroom.progress import ClassProgress
from app.server.classroom.room import Classroom
from app.server.classroom.steps import find_done, list_finished
from chain.errors import ChainroomError

ALL_DONE: Final = "All steps are done."


class LessonWords(BaseModel):
    """A lesson as one page shows it."""

    title: str
    happened: str = Field(description="The latest event.")
    text: str = Field(default="", description="The idea of the next step.")
    task: str
    is_by_hand: bool = Field(default=False, description="Whether the task may need a phone's usual controls.")


def list_lines(words: LessonWords | None) -> list[str]:
    """Return the words by position, as the key ``lesson`` has them."""
    return [] if words is None else [words.title, words.happened, words.text, words.task]


def describe_lesson(room: Classroom, *, is_teacher: bool = False) -> LessonWords | None:
    """Return the class's step; None without a lesson."""
    progress = room.get_progress()
    if progress is None:
        return None
    lesson = progress.lesson
    happened = _describe_latest(room, progress, is_teacher=is_teacher)
    if progress.is_done:
        is_by_each = any(record.kind == "end" for record in progress.reached)
        if is_by_each and room.list_present() - (finished := list_finished(room, progress)):
            happened = _describe_done(room, finished, "all steps")
            return LessonWords(title=lesson.title, happened=happened, task="The others can still catch up.")
        return LessonWords(title=lesson.title, happened=happened, task=ALL_DONE)
    if lesson.needs_program:
        task = "Your teacher shows the steps on the projector."
        return LessonWords(title=lesson.title, happened=happened, text=lesson.idea, task=task)
    step = progress.written.step[len(progress.reached)]
    voice = TEACHER if is_teacher else PHONE
    titles = {action: name_action(room.host.session.simulation, action) for action in room.lessons.list_actions()}
    text, task = (fill_controls(words, voice, titles) for words in (step.text, step.task))
    return LessonWords(title=lesson.title, happened=happened, text=text, task=task, is_by_hand=_is_by_hand(step))


def _is_by_hand(written: Step) -> bool:
    return not is_offered(written) or bool(list_commands(written.task, PHONE))


def _describe_latest(room: Classroom, progress: ClassProgress, *, is_teacher: bool) -> str:
    world = room.host.world
    outcome = progress.reached[-1].text if progress.reached else ""
    if progress.is_done:
        return outcome
    if progress.is_personal:
        return _describe_done(room, room.share(find_done), "this step")
    if _is_unlucky(room, progress):
        advice = " Start the attack again." if is_teacher else ""
        return f"Chance has decided otherwise this time.{advice}"
    return pages.describe_halvings(world, room.host.now_us, progress.step.goal) or outcome


def _describe_done(room: Classroom, done: set[int], what: str) -> str:
    return f"{len(done)} of {len(room.list_present() | done)} have done {what}."


def _is_unlucky(room: Classroom, progress: ClassProgress) -> bool:
    """Return whether the step's attack has ended without the result that the step waits for."""
    goal = progress.step.goal
    if goal["is"] != "attack":
        return False
    attack = describe_attack(room.host.world, room.host.now_us)
    is_own = attack.is_over and attack.since_us >= max((step.time_us for step in progress.reached), default=0)
    return is_own and attack.has_succeeded != bool(goal.get("wins", 1))


def describe_own_lesson(room: Classroom, node: int, shared: LessonWords | None) -> LessonWords | None:
    """Return the lesson as one participant sees it: with their own step, and what they have done."""
    progress = room.get_progress()
    if progress is None or shared is None or progress.lesson.needs_program:
        return shared
    happened, step = progress.find_own(room.host.world, room.host.now_us, node)
    if step is None:
        task = ALL_DONE if progress.is_done else shared.happened  # how many others are done
        return LessonWords(title=shared.title, happened=happened, task=task)
    if not progress.is_done and step is progress.step and not progress.is_personal:
        return shared
    is_by_hand = _is_by_hand(progress.written.step[progress.lesson.step.index(step)])
    return LessonWords(title=shared.title, happened=happened, text=step.text, task=step.task, is_by_hand=is_by_hand)


def list_solution(room: Classroom) -> list[str]:
    """Return the author's solution of the step that the class sees, an input a line. Only for the teacher."""
    progress = room.get_progress()
    if progress is None or progress.is_done or progress.shows_outcome(room.host.session) or not progress.step.input:
        return []
    memo = progress.get_driver(room.host.session).memo
    if list_solution not in memo:  # it may take a search
        memo[list_solution] = []
        with suppress(ChainroomError):  # a draft may have none
            values = progress.build_solution(room.host.world, progress.since_us)
            labels = {field.label: field.get_label(values[field.key]) for field in progress.step.input}
            memo[list_solution] = [f"{name}: {label or 'none'}" for name, label in labels.items()]
    return [*memo[list_solution]]


def list_hints(room: Classroom) -> list[str]:
    """Return the hints of the step that the class sees. Only for the teacher."""
    progress = room.get_progress()
    if progress is None or progress.is_done or progress.shows_outcome(room.host.session):
        return []
    return [*progress.step.hints]
