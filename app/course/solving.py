"""Playing a lesson's own solution, and its wrong ones, through the driver that learners get."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Final, NamedTuple

from app.course.conditions import evaluate, fill_template
from app.course.driver import LessonRun
from app.course.evidence import describe_evidence, is_about_figure, may_be_reworded, probe_figures
from app.course.exploring import NoRoute, explore, find_route
from app.course.gestures import build_moment, commit, list_figures
from app.course.lesson import Lesson, Values, Wrong
from app.course.progress import UNEXPLAINED, Progress
from app.course.runs import build_start, perform
from app.run.bookmarks import Bookmarks
from app.run.lesson_records import REPLY, LessonRecord
from app.run.session import Session
from chain.errors import ChainroomError, CommandRefused, describe_error
from chain.replay import Bookmark
from chain.simulation.simulation import Simulation
from chain.snapshot import Report, ignore_progress
from chain.units import MINUTE, TimeUs

MAX_STEP_US: Final = 90 * MINUTE
"""Virtual time limit for an attempt at a step."""
PATIENCE: Final = 2
"""Wrong actions in a step get this many times as long as the right ones."""
MIN_PATIENCE_US: Final = 2 * MINUTE
MAX_PLAYED: Final = 400
"""Entries per step that are played. Of more, an evenly spread sample is."""


class FaultyLesson(ChainroomError):
    """A lesson whose solution fails, or whose wrong solutions don't."""


SetbackId = tuple[int, int]
"""The numbers of a step and of one of its setbacks, from 1."""


class MetSetback(NamedTuple):
    """A setback that a learner would be told, and whose claim has been tested."""

    id: SetbackId
    doubt: str = ""
    """The evidence against its claim, if that is false only in what it says about a figure's words."""


class Trial(NamedTuple):
    """What a lesson's solutions have led to."""

    reached: list[LessonRecord]
    setbacks: list[tuple[Wrong, str]]
    """What the learner is told after each wrong solution; empty if nothing happens."""
    met: set[MetSetback]


class Outcome(NamedTuple):
    """What some entries on a step's figure lead to."""

    entries: Values
    is_right: bool
    says: str
    captions: list[str]
    """The sentences of the figures, before the commit and at the end."""
    met: set[MetSetback]


class Survey(NamedTuple):
    """The outcomes of what the controls of a step allow."""

    step: int
    outcomes: list[Outcome]
    is_whole: bool
    """Whether all that the search has found was played."""
    is_sampled: bool
    """Whether the search has tried only some values of a long scale or a text."""


def _open(lesson: Lesson, simulation: Simulation, bookmarks: list[Bookmark]) -> LessonRun:
    session = Session(simulation, is_playing=False, cursor_us=simulation.now_us, bookmarks=Bookmarks(bookmarks))
    return LessonRun(session, Progress(lesson, simulation))


def copy_run(lesson: Lesson, run: LessonRun) -> LessonRun:
    """Return a run that goes on independently, at the beginning of the current step."""
    return _open(lesson, run.session.simulation.copy(), list(run.session.bookmarks))


def iter_solution(lesson: Lesson, seed: int | None = None, report: Report = ignore_progress) -> Iterator[LessonRun]:
    """Yield the same run at the start, and after each step that the lesson's solution completes."""
    run = _open(lesson, build_start(lesson, seed, report=report), [])
    yield run
    while not run.progress.is_done and solve_step(run):
        yield run


def solve_step(run: LessonRun) -> bool:
    """Perform the lesson's own solution of the current step, and return whether it has completed the step."""
    number = run.progress.number
    with suppress(CommandRefused):  # a wrong answer
        run.solve()
    return _wait(run, number, MAX_STEP_US)


def solve(lesson: Lesson, seed: int | None = None) -> LessonRun:
    """Perform the lesson's own solution, as far as it goes."""
    *_, run = iter_solution(lesson, seed)
    return run


class Stages:
    """A lesson's solution on a seed, step by step. Only as many steps are played as are asked for."""

    def __init__(self, lesson: Lesson, seed: int | None = None, report: Report = ignore_progress) -> None:
        self.lesson = lesson
        self._solution = iter_solution(lesson, seed, report)
        self.last = next(self._solution)
        """The run as far as it has been played."""
        self._runs = [copy_run(lesson, self.last)]

    def reaches(self, solved: int) -> bool:
        """Return whether the solution completes this many steps."""
        while len(self._runs) <= solved and (run := next(self._solution, None)):
            self._runs.append(copy_run(self.lesson, run))
        return solved < len(self._runs)

    def open(self, solved: int) -> LessonRun:
        """Return a run of its own, in which this many steps are solved. The solution must reach them."""
        self.reaches(solved)
        return copy_run(self.lesson, self._runs[solved])


def _wait(run: LessonRun, number: int, span_us: int) -> bool:
    """Let time pass until a step has succeeded or failed. Return whether it is complete."""
    session = run.session
    end_us = session.now_us + span_us
    while run.progress.number == number and run.due_us is not None and session.now_us < end_us:
        session.simulation.run_until(max(run.due_us, session.now_us))
        session.go_live()
        run.advance()
    return run.progress.number > number


def try_lesson(stages: Stages) -> Trial:
    """Play the solution, the wrong solutions and doing nothing. Raises FaultyLesson with the first problem."""
    lesson = stages.lesson
    solved = stages.last
    progress = solved.progress
    if not stages.reaches(len(progress.lesson.step)):
        reason = progress.setback or progress.objection
        raise FaultyLesson(f"its solution doesn't reach the goal of step {progress.number}. {reason}".strip(" ."))
    graded = Progress(lesson, solved.session.simulation)
    graded.advance(solved.world, solved.records)
    if all(step.button for step in lesson.step) and graded.reached != progress.reached:
        raise FaultyLesson("grading and playing its solution disagree, so a goal depends on later events")
    setbacks = []
    met: set[MetSetback] = set()
    for wrong in (Wrong("do nothing"), *solved.lesson.wrong):
        try:
            if wrong.step:
                run = stages.open(wrong.step - 1)
                setback = _try_step(run, wrong, progress.reached[wrong.step - 1].time_us)
                met |= _test_setback(run)
            else:
                setback = _try_all_steps(stages, wrong, solved.session.now_us)
        except FaultyLesson as fault:
            raise FaultyLesson(f"the wrong solution “{wrong.name}” {fault}") from None
        except ChainroomError as error:
            raise FaultyLesson(f"the wrong solution “{wrong.name}” cannot be played: {describe_error(error)}") from None
        setbacks.append((wrong, setback))
    return Trial(progress.reached, setbacks[1:], met)


def _test_setback(run: LessonRun) -> set[MetSetback]:
    """Return the setback that the learner is told, if it is one of the lesson's. Raises FaultyLesson if it is false."""
    progress = run.progress
    shown = progress.setback or progress.objection
    if not shown:
        return set()
    probe = build_moment(run).probe
    for number, setback in enumerate(progress.step.setback, 1):
        if evaluate(setback.holds, probe) and fill_template(setback.says, probe) == shown:
            claim = setback.claim or "True"
            probe = probe_figures(run) if is_about_figure(claim) else probe
            doubt = "" if evaluate(claim, probe) else describe_evidence(claim, probe)
            if doubt and not may_be_reworded(claim, probe):
                raise FaultyLesson(f"ends in “{shown}”, whose claim is false {doubt}")
            return {MetSetback((progress.number, number), doubt)}
    return set()


def _try_all_steps(stages: Stages, wrong: Wrong, end_us: TimeUs) -> str:
    """Give a wrong solution's commands by hand, and grade the run."""
    start = stages.open(0)
    simulation = start.session.simulation
    progress = start.progress
    replies = enumerate(wrong.answers, 1)
    records = [
        LessonRecord(simulation.now_us, "", "step", step=number, fields={REPLY: reply}) for number, reply in replies
    ]
    perform(simulation, wrong.do, end_us)
    progress.advance(simulation.world, records)
    if progress.is_done:
        raise FaultyLesson("reaches every goal")
    return progress.setback


def _try_step(run: LessonRun, wrong: Wrong, solved_us: TimeUs) -> str:
    """Return what the learner is told after a wrong solution. A wrong choice in a form must end in a setback."""
    progress = run.progress
    run.leave_moment()
    begin_us = run.session.now_us
    entries = progress.fill_values(wrong.values, run.world, begin_us) if wrong.values else {}
    patience_us = MAX_STEP_US if entries else max(MIN_PATIENCE_US, PATIENCE * (solved_us - begin_us))
    if progress.is_asked:
        for answer in filter(None, [*({REPLY: reply} for reply in wrong.answers), entries]):
            with suppress(CommandRefused):
                run.commit(answer)
            if progress.number > wrong.step:
                break
    elif wrong.do or not entries:
        run.begin([*(progress.step.build_actions(entries) if entries else ()), *wrong.do], entries)
    else:
        run.commit(entries)
    if _wait(run, wrong.step, patience_us):
        raise FaultyLesson(f"completes step {wrong.step}")
    if entries and progress.is_waiting:
        raise FaultyLesson(f"ends in no setback, so the learner would wait for ever in step {wrong.step}")
    return progress.setback or progress.objection


# Figures ---------------------------------------------------------------------------------------------------------


def survey_step(lesson: Lesson, number: int) -> Survey:
    """Play what can be entered on the figure of one step, which the solution must reach."""
    solved = next(run for run in iter_solution(lesson) if run.progress.number == number)
    return survey_figure(lesson, solved, MAX_PLAYED)


def survey_figure(lesson: Lesson, solved: LessonRun, limit: int) -> Survey:
    """Play up to ``limit`` entries on the figure of a run's step. Raises FaultyLesson with the first problem."""
    run = copy_run(lesson, solved)
    number = run.progress.number
    try:
        run.leave_moment()
        find_route(run, run.progress.step.solution)
        commitments, is_whole, is_sampled = explore(run)
        played = commitments[:: -(-len(commitments) // limit) or 1]
        outcomes = [_survey(lesson, run, entries) for entries in played]
    except (FaultyLesson, NoRoute) as fault:
        raise FaultyLesson(str(fault)) from None
    except ChainroomError as error:
        raise FaultyLesson(f"the figure of step {number} cannot be played: {describe_error(error)}") from None
    return Survey(number, outcomes, is_whole and played == commitments, is_sampled)


def _survey(lesson: Lesson, start: LessonRun, entries: Values) -> Outcome:
    run = copy_run(lesson, start)
    progress = run.progress
    number = progress.number
    run.enter(entries)
    captions = [figure.sentence for figure in list_figures(run)]
    is_right = play_entries(run)
    says = progress.reached[-1].text if is_right else progress.setback or progress.objection
    values = ", ".join(f"{key} = “{entry}”" for key, entry in entries.items())
    if says in ("", UNEXPLAINED):
        raise FaultyLesson(f"in step {number}, the figure allows {values}, but no setback says what that leads to")
    try:
        met = _test_setback(run)
    except FaultyLesson as fault:
        raise FaultyLesson(f"in step {number}, {values} {fault}") from None
    return Outcome(entries, is_right, says, [*captions, *(figure.sentence for figure in list_figures(run))], met)


def play_entries(run: LessonRun) -> bool:
    """Commit what has been entered, and let the attempt end. Return whether the step is complete."""
    number = run.progress.number
    commit(run)
    return _wait(run, number, MAX_STEP_US)
