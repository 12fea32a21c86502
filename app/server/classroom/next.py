"""The teacher's button “Next”. What it does follows from the state of the class, so other buttons can't confuse it."""

from collections.abc import Awaitable, Callable
from functools import partial
from typing import NamedTuple

from pydantic import BaseModel, Field

from app.course.forms import InputModel
from app.course.runs import get_lesson_name
from app.run.attacks.war_game import compute_scores
from app.run.classes.rounds import ONLY_VOTES, Round
from app.server.actions import name_action, perform_action
from app.server.classroom.bait import Bait
from app.server.classroom.closing_drills import reveal_drill
from app.server.classroom.progress import ClassProgress
from app.server.classroom.room import Classroom
from app.server.classroom.stage import end_drill, end_war_game, get_part, get_plan, get_stage, go_to_part
from app.server.classroom.steps import (
    ask_review,
    demonstrate_step,
    end_lesson,
    end_step,
    find_asked,
    find_done,
    find_expected,
    find_teacher_form,
    is_guess,
    is_guess_in_background,
    retry_step,
)
from app.server.classroom.vote_pages import is_shown
from app.server.classroom.voting import (
    Decision,
    close_vote,
    draw_lots,
    find_decision,
    play_choice,
    play_entries,
    show_votes,
)
from app.web.page_run import Values
from chain.errors import CommandRefused


class NextMove(NamedTuple):
    """What the button says and does."""

    label: str
    perform: Callable[[], Awaitable[None]] | None = None
    """None while the class has to wait."""
    inputs: tuple[InputModel, ...] = ()
    name: str = ""
    """What identifies it, if its label changes with each gesture on a figure."""
    is_commit: bool = False


class NextModel(BaseModel):
    """The button “Next”."""

    key: str = Field(description="Send it with the press. It is refused if the class has gone on since.")
    label: str = Field(examples=["Show the votes"])
    inputs: list[InputModel] = Field(description="What to fill in first, in a step of a lesson.")
    is_waiting: bool = Field(description="Whether it can't be pressed at the moment.")
    is_commit: bool = Field(default=False, description="Whether it plays what the teacher has entered.")


def describe_next(room: Classroom) -> NextModel | None:
    """Return the button; None at the end of the plan, or without one if nothing is under way."""
    move = _find_move(room, {})
    if move is None:
        return None
    return NextModel(
        key=_identify(room, move),
        label=move.label,
        inputs=[*move.inputs],
        is_waiting=not move.perform,
        is_commit=move.is_commit,
    )


async def press_next(room: Classroom, key: str, values: Values, *, solves: bool = False) -> None:
    """Do what the button said when it had this key. Raises ChainroomError.

    With ``solves``, a button that would play the teacher's entries plays the step's solution.
    """
    await room.host.settle()
    move = _find_move(room, values)
    if move is None or move.perform is None or key != _identify(room, move):
        raise CommandRefused("command/next", "The class has just gone on. Read the button again.")
    if solves and move.is_commit and (progress := room.get_progress()) is not None:
        if (decision := find_decision(room)) is not None and decision.vote.ballots:  # of students who have left
            close_vote(room, decision)
        await demonstrate_step(room, progress)
    else:
        await move.perform()
    await room.host.store()


def _identify(room: Classroom, move: NextMove) -> str:
    progress = room.get_progress()
    step = len(progress.reached) if progress else 0
    key = f"{get_stage(room).position} {step} {len(room.questions.list_all())} {move.name or move.label}"
    return key if room.bait is None else f"{key} {room.bait.id}"


def _find_move(room: Classroom, values: Values) -> NextMove | None:
    stage = get_stage(room)
    if get_plan(room) is not None and not stage.has_begun:
        return _offer_part(room, stage.position)
    if room.bait is not None:
        return _find_drill_move(room, room.bait)
    progress = room.get_progress()
    if progress is not None:
        return _find_lesson_move(room, progress, values)
    if (question := room.question) is not None:
        if question.right is None:
            return _offer_reveal(room, question)
        if get_plan(room) is None or stage.questions.get(stage.position) != question.id:
            return NextMove("Close the question", partial(_close_question, room))
    if compute_scores(room.host.world, room.host.now_us):
        return NextMove("End the war game", partial(end_war_game, room))
    return _offer_part(room, stage.position + 1)


def _find_drill_move(room: Classroom, bait: Bait) -> NextMove:
    async def reveal() -> None:
        reveal_drill(room, bait)

    async def close() -> None:
        end_drill(room)

    if bait.result is None:
        return NextMove("Show how many signed", reveal)
    part = get_part(room)
    following = _offer_part(room, get_stage(room).position + 1) if part and part.drill else None
    return following or NextMove("End the drill", close)


def _offer_part(room: Classroom, position: int) -> NextMove | None:
    titles = get_stage(room).titles
    if get_plan(room) is None or position >= len(titles):
        return None
    return NextMove(titles[position], partial(go_to_part, room, position, resumes=True))


def _offer_reveal(room: Classroom, question: Round) -> NextMove:
    expected = find_expected(room, question)

    async def reveal() -> None:
        room.questions.reveal(question.id, ONLY_VOTES if expected is None else expected)
        if (progress := room.get_progress()) is not None and progress.is_done:
            progress.go_on(room.host.session)

    return NextMove("Show the votes" if expected is None else "Show the answer", reveal)


async def _close_question(room: Classroom) -> None:
    room.questions.close()


async def _resume(room: Classroom) -> None:
    room.host.session.is_playing = True


# In a lesson ---------------------------------------------------------------------------------------------------------


def _find_lesson_move(room: Classroom, progress: ClassProgress, values: Values) -> NextMove | None:
    """The guess, the steps, the guess's answer, the review and its answer. The teacher may ask more in between."""
    room.share(find_done)  # ends a step that everybody has done
    question = room.question
    shows_outcome = progress.shows_outcome(room.host.session)
    if progress.is_done:
        if question is not None and question.right is None and not shows_outcome:
            return _offer_reveal(room, question)
        return _find_closing_move(room, progress)
    if question is not None and not is_guess_in_background(room):
        return _offer_steps(room, progress, question)
    if shows_outcome:
        return NextMove(f"Go to step {progress.number}", partial(_leave_outcome, room, progress))
    return _find_step_move(room, progress, values)


def _find_closing_move(room: Classroom, progress: ClassProgress) -> NextMove:
    """The last outcome leads straight to the guess's answer. Questions that were asked before return."""
    guess, review = find_asked(room, progress.lesson)
    if guess is not None and (guess.right is None or progress.shows_outcome(room.host.session)):
        return _offer_reveal(room, guess)
    if progress.lesson.review and (review is None or review.right is None or (guess and room.question is guess)):
        return NextMove("Ask the review question", partial(ask_review, room, review))
    part = get_part(room)
    is_planned = part is not None and part.lesson == get_lesson_name(room.host.session.simulation)
    following = _offer_part(room, get_stage(room).position + 1) if is_planned else None
    return following or NextMove("Return to the class's network", partial(end_lesson, room))


def _offer_steps(room: Classroom, progress: ClassProgress, question: Round) -> NextMove:
    """Return the way from a question to the steps. The guess is revealed only after them."""
    if question.right is None and not is_guess(question, progress.lesson):
        return _offer_reveal(room, question)

    async def go_to_steps() -> None:
        room.questions.close()
        await _leave_outcome(room, progress)

    return NextMove(f"Go to step {len(progress.reached) + 1}", go_to_steps)


async def _leave_outcome(room: Classroom, progress: ClassProgress) -> None:
    progress.go_on(room.host.session)
    room.host.session.is_playing |= not progress.waits_for_teacher()


def _find_step_move(room: Classroom, progress: ClassProgress, values: Values) -> NextMove:
    if progress.setback and progress.attempt is not None:
        return NextMove("Go back in time", partial(retry_step, room))
    vote = room.lessons.notes.vote
    if progress.objection and vote.step == progress.number and vote.count():
        return NextMove("Vote again", partial(_vote_again, room, progress))
    if (decision := find_decision(room)) is not None and (decision.vote.count() or decision.vote.ruling):
        return _find_vote_move(room, decision)
    if (form := find_teacher_form(room)) is not None:
        play = partial(play_entries, room, dict(values))
        return NextMove(form.label, play, tuple(form.inputs), progress.step.button, is_commit=True)
    if not room.host.session.is_playing:
        return NextMove("Let the clock run", partial(_resume, room))
    if progress.is_personal:
        return NextMove("Go on without the others", partial(_go_on, room))
    if actions := room.lessons.list_actions():
        title = name_action(room.host.session.simulation, actions[0])
        return NextMove(title, partial(perform_action, room.host, actions[0]))
    is_alone = progress.is_demonstrated or not room.host.world.tables.owners
    if is_alone and progress.step.show and progress.attempt is None:
        return NextMove("Do this step for the class", partial(demonstrate_step, room, progress))
    return NextMove("Watch what happens")


def _find_vote_move(room: Classroom, decision: Decision) -> NextMove:
    async def show() -> None:
        show_votes(room, decision)

    async def break_tie() -> None:
        show_votes(room, decision, draw_lots(decision))

    if not is_shown(room, decision):
        return NextMove("Show the votes", show)
    choice = decision.vote.find_choice(decision.step)
    if choice is None:
        return NextMove("Draw lots", break_tie)
    label = f"Play “{decision.vote.name(decision.step, choice.answer)}”"
    return NextMove(label, partial(play_choice, room, decision, choice.answer), name="play")


async def _vote_again(room: Classroom, progress: ClassProgress) -> None:
    progress.objection = ""
    progress.get_driver(room.host.session).entries = {}


async def _go_on(room: Classroom) -> None:
    end_step(room)
