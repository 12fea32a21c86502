"""Committing what the learner has entered in a form, a playground or the dialog for an answer."""

from functools import partial

from app.course.dice import roll
from app.course.lesson import Step, Values
from app.course.playgrounds.task import Task
from app.course.progress import PRESS
from app.run.lesson_records import REPLY
from app.terminal.course.attempt import driving, get_attempt
from app.terminal.course.playground import PlaygroundScreen
from app.terminal.shell.forms import Refused
from app.terminal.shell.program import Program
from chain.errors import CommandRefused


def open_playground(app: Program) -> None:
    """Open the playgrounds, beginning with that of the lesson's step if it has one."""
    app.push_screen(PlaygroundScreen(partial(_build_task, app)))


def _build_task(app: Program) -> Task:
    attempt = get_attempt(app.run_shown)
    if attempt is None or not attempt.progress.is_asked or attempt.stage == "guess":
        return Task()
    progress = attempt.progress
    step = progress.step
    run = attempt.session.simulation
    dice = partial(roll, run.seed)
    has_thrown = any("press" in earlier.goal for earlier in attempt.lesson.step[: len(progress.reached)])
    return Task(
        page=str(step.goal.get("page", "")),
        step=progress.number,
        text=f"{step.text} {step.task}",
        submit=partial(commit, app, progress.number),
        roll=dice,
        rules=str(run.rules_version),
        thrown=dice(16).hex() if has_thrown else "",
        is_puzzle=step.is_puzzle,
        boxes=progress.build_boxes(run.world, run.now_us),
        given=_find_given(attempt.written.step[len(progress.reached)]),
        hint="".join(attempt.hints[-1:]),
        is_sealed=progress.hides_outcome(len(progress.reached)),
    )


def _find_given(step: Step) -> frozenset[str]:
    """Return the fields that the lesson fills for this learner, who couldn't restore them and needn't change them."""
    boxes = step.goal.get("boxes")
    if not isinstance(boxes, dict) or PRESS in step.solution:
        return frozenset()
    return frozenset(key for key, template in boxes.items() if "{" in template and key not in step.solution)


def commit(app: Program, number: int, entries: Values) -> None:
    """Commit entries for the step with a number. Raises Refused, with the reason, for a wrong answer."""
    attempt = get_attempt(app.run_shown)
    if attempt is None or attempt.progress.number != number:
        app.show_notice("You have just completed that step.")
        return
    if not entries.get(REPLY, REPLY).strip():
        raise Refused("Type your answer first.")
    try:
        with driving(app, attempt):
            attempt.commit(entries)
    except CommandRefused as refusal:
        raise Refused(refusal.message) from None
