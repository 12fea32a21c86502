"""Holds the vote on each decision of a lesson: ballots and hands come in, the vote closes, and a choice is played."""

import secrets
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Final, NamedTuple

from app.course.driver import LessonRun
from app.course.gestures import list_figures
from app.course.lesson import Step, Values
from app.figures.model import Control, Drag
from app.run.classes import rounds
from app.server.classroom.ballots import Answer, Candidate, ClassChoice, StepVote, read_answer, to_entries
from app.server.classroom.lettering import letter_candidates
from app.server.classroom.progress import ClassProgress
from app.server.classroom.room import Classroom
from app.server.classroom.steps import find_teacher_form, press_for_class
from app.server.errors import Refusal
from chain.errors import ChainroomError, CommandRefused
from chain.work import WORK_PER_S, limit_work

OVER: Final = "This vote is over."
MAX_PROPOSALS: Final = 32
"""Different answers in one show of hands."""
JUDGING_WORK: Final = 2 * WORK_PER_S
"""For all ballots of a vote together."""


class Decision(NamedTuple):
    """A step that waits for the class's choice."""

    step: Step
    vote: StepVote
    progress: ClassProgress
    driver: LessonRun


def find_decision(room: Classroom) -> Decision | None:
    """Return what the class has to decide now. A new step or attempt begins a new vote."""
    progress = room.get_progress()
    if progress is None or progress.objection or find_teacher_form(room) is None:
        return None
    driver = progress.get_driver(room.host.session)
    step = progress.step
    if driver.stage != "step" or not step.input:
        return None
    notes = room.lessons.notes
    if notes.vote.step != progress.number or notes.vote.is_played or not _fits(notes.vote, step):
        notes.begin_vote(progress.number)
    if not notes.vote.is_closed:
        seated = {student.id for student in room.roster.get_seated().values()}
        notes.vote.absent = sorted(notes.vote.ballots.keys() - seated)
    return Decision(step, notes.vote, progress, driver)


def _fits(vote: StepVote, step: Step) -> bool:
    """Return whether a vote's answers are still possible: the lesson's file may have been edited during a break."""
    answers = [*vote.count(), *vote.ballots.values(), *([vote.ruling.answer] if vote.ruling else [])]
    answers += [candidate.answer for candidate in vote.candidates or ()]
    return all(len(answer) == len(step.input) and step.is_complete(to_entries(step, answer)) for answer in answers)


def get_decision(room: Classroom, number: int) -> Decision:
    """Return the decision whose vote has a number. Raises Refusal."""
    decision = find_decision(room)
    if decision is None or decision.vote.number != number:
        raise Refusal("moment", OVER)
    return decision


def is_by_hands(room: Classroom) -> bool:
    """Return whether the wall shows candidates: without phones, or if the teacher has asked for them."""
    return room.lessons.notes.has_hands or not room.host.world.tables.owners


def list_lettered(room: Classroom, decision: Decision) -> list[Candidate]:
    """Return the candidates of a vote. They are worked out once, and saved with it."""
    vote = decision.vote
    if vote.candidates is None and is_by_hands(room):
        vote.candidates = letter_candidates(decision.driver)
    return (vote.candidates or []) if is_by_hands(room) or vote.hands else []


def cast_ballot(decision: Decision, student: str, entries: Values) -> None:
    """Count a participant's answer in place of their earlier one. Raises InvalidInput."""
    if decision.vote.is_closed:
        raise Refusal("moment", OVER)
    decision.vote.ballots[student] = read_answer(decision.step, entries)


def set_hands(decision: Decision, entries: Values, count: int) -> None:
    """Note how many have raised their hands for an answer. Raises InvalidInput."""
    vote = decision.vote
    hands = dict(vote.hands) | {read_answer(decision.step, entries): count}
    raised = [(answer, number) for answer, number in hands.items() if number]
    if len(raised) > MAX_PROPOSALS:
        raise Refusal("", f"A show of hands can have up to {MAX_PROPOSALS} different answers.")
    vote.hands = raised
    vote.ruling = None


def close_vote(room: Classroom, decision: Decision) -> None:
    """Take no more ballots, and record the vote if it can score."""
    vote = decision.vote
    vote.is_closed = True
    step = f"{decision.progress.lesson.name} {vote.step}"
    teaching = room.host.session.tag.family
    earlier = room.questions.list_steps(step, teaching)
    is_repeat = any(asked.answers and asked.id != vote.id for asked in earlier)
    if is_repeat or any(vote.ballots.keys() <= asked.list_votes().keys() for asked in earlier):
        return  # nothing more can score, and judging may take seconds
    if (right := _find_right(decision)) is None:
        return
    hands = Counter[int]()
    for answer, count in vote.hands:
        hands[int(answer not in right)] += count
    judged = rounds.Round(
        ask=f"{decision.progress.lesson.title}, step {vote.step}",
        choices=rounds.VERDICTS,
        id=vote.id,
        right=0,
        answers=tuple(rounds.Answer(student, int(answer not in right)) for student, answer in vote.ballots.items()),
        hands=dict(hands),
        step=step,
        teaching=teaching,
    )
    room.questions.add_step(judged)


def _find_right(decision: Decision) -> set[Answer] | None:
    """Return the right answers, if every ballot can be judged. Most steps would have to be run once for each."""
    step, vote, progress, driver = decision
    now_us = driver.session.now_us
    answers = dict.fromkeys([*vote.ballots.values(), *vote.count()])
    if step.practice or not answers:
        return None
    with suppress(ChainroomError), limit_work(JUDGING_WORK, "too many answers to judge"):
        if step.is_puzzle:
            return {answer for answer in answers if progress.solves(driver.world, now_us, to_entries(step, answer))}
        if step.is_either_or:
            return {read_answer(step, progress.build_solution(driver.world, now_us))}
    return None


def list_blank_controls(decision: Decision) -> list[Control]:
    """Return the controls of the figures while nothing is picked, when each pick enters only its own choice."""
    step, _, progress, driver = decision
    if list_blank_controls not in driver.memo:
        entries = progress.build_starts(driver.world, driver.seen)
        entries |= {field.key: "" for field in step.input if field.takes_several}
        figures = []
        with suppress(ChainroomError):  # the class votes on the form instead
            figures = list_figures(driver, entries)
        driver.memo[list_blank_controls] = [control for figure in figures for control in figure.controls]
    controls: list[Control] = driver.memo[list_blank_controls]
    return controls


def show_votes(room: Classroom, decision: Decision, ruling: ClassChoice | None = None) -> None:
    """Close the vote, and put its choice on the figure. Empty picks stay so: they may open a sheet over the parts."""
    step = decision.step
    close_vote(room, decision)
    decision.vote.ruling = ruling
    if (choice := decision.vote.find_choice(step)) is not None:
        entries = to_entries(step, choice.answer)
        dragged = {control.key for control in list_blank_controls(decision) if isinstance(control, Drag)}
        keys = (field.key for field in step.input if field.key in dragged or field.start or not field.choices)
        decision.driver.enter({key: entries[key] for key in keys})


def draw_lots(decision: Decision) -> ClassChoice:
    """Return one of the answers with the most votes."""
    return ClassChoice(secrets.choice(decision.vote.list_leaders()), "lot")


@contextmanager
def ending_vote(room: Classroom) -> Iterator[None]:
    """End the vote, if there is one, around whatever commits an answer."""
    decision = find_decision(room)
    if decision is not None:
        close_vote(room, decision)  # first, while its step is the current one
    try:
        yield
    finally:
        if decision is not None:
            decision.vote.is_played = True


async def play_entries(room: Classroom, values: Values) -> None:
    """Commit what the teacher has entered, whatever the votes say. Raises ChainroomError."""
    await room.host.settle()
    if (decision := find_decision(room)) is not None:
        decision.step.parse_entries(decision.driver.list_entries() | values)  # a typing error must not end the vote
    with ending_vote(room):
        press_for_class(room, values)
    await room.host.store()


async def play_choice(room: Classroom, decision: Decision, answer: Answer) -> None:
    """Commit the class's choice. A wrong one is no error: the pages say why it fails. Raises ChainroomError."""
    decision.driver.entries = {}  # what the teacher has tried out is no part of it
    try:
        await play_entries(room, to_entries(decision.step, answer))
    except CommandRefused:
        if not decision.progress.objection:
            raise
