"""Routes for the teacher of a class."""

import time
from typing import Annotated, Final

from fastapi import Body, HTTPException, Path
from pydantic import BaseModel, Field
from starlette.requests import HTTPConnection

from app.base.formatting import format_coins
from app.course.catalogue import find_listed_lesson, find_names, iter_lessons
from app.course.forms import StepFormModel
from app.run.blocks.heads import get_canonical
from app.run.classes.rounds import Round
from app.run.classes.students import Removal, Status, Student
from app.run.protocols.presentation import get_hash_rate
from app.run.session import SPEEDS
from app.server.actions import list_menu, name_action
from app.server.authentication import Authenticator, is_teacher
from app.server.classroom import pages, steps
from app.server.classroom.board import BoardModel, describe_board, touch_board
from app.server.classroom.lesson_words import describe_lesson, list_hints, list_lines, list_solution
from app.server.classroom.next import NextModel, describe_next
from app.server.classroom.questions import ClassQuestion
from app.server.classroom.restoring import get_balance, list_earlier, load_own_world, restore_student, returns_account
from app.server.classroom.room import Classroom
from app.server.classroom.scenes import find_scene
from app.server.classroom.stage import OutlineModel, describe_outline, end_drill
from app.server.classroom.steps import (
    ask_review,
    end_step,
    find_done,
    find_expected,
    find_teacher_form,
    get_review,
    retry_step,
)
from app.server.classroom.voting import play_entries
from app.server.errors import Refusal
from app.server.routes.base import build_router
from app.server.routes.classroom import (
    SCREEN,
    Entries,
    PersonModel,
    Room,
    SharedModel,
    Short,
    TargetId,
    check_student,
    check_target,
    describe_all,
    describe_person,
    get_url,
)
from app.server.routes.turns import ShownLocation, take_turn
from chain.simulation.world import World
from chain.units import parse_span

teacher = build_router("class")
AWAY_S: Final = 20
"""Seconds without a request after which a participant's page counts as closed."""
IN_DOUBT: Final = "Since the restart, it isn't certain whose votes the poll has, so it takes no more. Ask it again."


class EarlierModel(BaseModel):
    """An absent student who may be the same person as a participant of that name."""

    id: str
    name: str
    status: Status
    right: int = Field(description="Right answers.")
    returns_account: bool = Field(default=False, description="Whether this account would replace the participant's.")
    coins: str | None = Field(default=None, description="In the class's own network; null if only answers can return.")
    present_coins: str | None = Field(default=None, description="With `coins`: the same for the participant's account.")


class ParticipantModel(PersonModel):
    """A participant as seen by the teacher."""

    id: str = Field(description="Identifies the student, whatever their name or node.")
    earlier: list[EarlierModel]
    code: str = Field(description="Lets this person join again on another device.")
    away_s: int | None = Field(description="Seconds since the last request; null: none yet.")
    hash_rate: int = Field(description="Hashes per second.")
    team: str = Field(examples=["Red"], description="Team in the war game, or empty.")
    trouble: str = Field(description="Why this person may need help, or empty.")
    has_done: bool = Field(description="Whether this person has done the lesson's current step.")


class GuideModel(BaseModel):
    """A lesson's notes for the teacher."""

    id: str = Field(description="Changes when a lesson is started, but not when the class goes back in it.")
    right: int | None = Field(description="Index of the right answer while the lesson's question is open.")
    misconception: str
    hints: list[str] = Field(default=[], description="Those of the current step.")
    solution: list[str] = Field(default=[], examples=[["Confirmations: 6"]], description="Others may be right too.")
    notes: list[str] = Field(examples=[["3m Ask who is right."]], description="Notes with their time in the lesson.")
    actions: list[str] = Field(examples=[["partition half"]], description="The teacher's part of the current step.")
    action_titles: list[str] = Field(default=[], description="What the buttons of the `actions` say.")
    step_form: StepFormModel | None = Field(default=None, description="The step's button, if it is the teacher's.")
    is_waiting: bool = Field(description="Whether the step waits until all who are here have done it.")
    can_retry: bool = Field(default=False, description="Whether the step's button has been pressed.")
    can_review: bool = Field(default=False, description="Whether the review question can be asked now.")


class ClassModel(SharedModel):
    """State that the teacher sees."""

    code: str
    participants: list[ParticipantModel]
    shown: int | None = Field(description="Node of the participant whose page the projector shows.")
    lessons: list[str] = Field(description="Available lessons.")
    guide: GuideModel | None
    board: BoardModel | None = None
    can_undo: bool = Field(description="Whether going back in time can be undone.")
    url: str = Field(description="Address at which phones reach the class.")
    command: str = Field(description="Continues the class if the server has stopped.")
    warnings: list[str] = Field(description="What needs attention, such as a full class or a missing payment.")
    screen: str = Field(description="Link to the projector's page.")
    scene: str = Field(description="What the projector shows.")
    plan: OutlineModel | None
    next: NextModel | None = Field(description="What the button “Next” does; null if there is nothing to do.")
    asked: list[ClassQuestion] = Field(description="All questions so far, with their votes.")
    expected: int | None = Field(description="Index of the question's right answer, if a plan or a lesson names it.")


@teacher.get("", dependencies=is_teacher)
async def get_class(room: Room, connection: HTTPConnection) -> ClassModel:
    """Return the state of the class and its participants."""
    own_world = await load_own_world(room) if any(list_earlier(room).values()) else room.host.world
    room.forget_shared()  # the teacher's next press rests on this page
    participants = []
    teams = pages.list_teams(room.host.world, room.host.now_us)
    earlier = list_earlier(room)
    for node, student in sorted(room.roster.get_seated().items()):
        away_s = round(time.monotonic() - room.seen_s[node]) if node in room.seen_s else None
        about = describe_person(room, node)
        trouble = _find_trouble(room, node, about["height"], away_s)
        about |= {"code": room.codes.compute(student.code_name), "hash_rate": get_hash_rate(room.host.world, node)}
        about |= {"team": teams[node], "has_done": node in room.share(find_done)}
        offers = [_describe_earlier(room, own_world, other, student) for other in earlier[student.id]]
        about |= {"id": student.id, "earlier": offers}
        participants.append(ParticipantModel(**about, away_s=away_s, trouble=trouble))
    guide = None
    if (progress := room.get_progress()) is not None:
        review = progress.lesson.review
        is_reviewed = steps.is_round_of(room.question, review)
        question = review if review and is_reviewed else progress.lesson.question
        notes = [*progress.lesson.notes]
        actions = room.lessons.list_actions()
        is_unrevealed = room.question is not None and room.question.right is None
        guide = GuideModel(
            id=_identify_lesson(room),
            right=find_expected(room, room.question),
            misconception=question.misconception if question else "",
            notes=notes,
            hints=list_hints(room),
            solution=list_solution(room),
            actions=actions,
            action_titles=[name_action(room.host.session.simulation, action) for action in actions],
            step_form=find_teacher_form(room),
            is_waiting=progress.is_personal,
            can_retry=progress.attempt is not None,
            can_review=progress.is_done and review is not None and not (is_reviewed or is_unrevealed),
        )
    about = describe_all(room, is_teacher=True) | {"code": room.codes.compute(), "shown": room.shown}
    about |= {"lessons": [*find_names()], "guide": guide, "can_undo": room.find_undone() is not None}
    access: Authenticator = connection.app.state.access
    words = describe_lesson(room, is_teacher=True)
    about |= {"lesson": list_lines(words), "lesson_words": words}
    about |= {
        "url": get_url(room, connection),
        "command": room.name_command(),
        "screen": f"/#token={access.issue(*SCREEN)}",
        "scene": find_scene(room),
        "board": describe_board(room),
        "plan": describe_outline(room),
        "next": describe_next(room),
        "asked": [
            room.questions.describe(asked, is_teacher=True, compares=False) for asked in room.questions.list_all()
        ],
        "expected": find_expected(room, room.question),
    }
    about["warnings"] = [text for text in (room.host.problem, room.host.hold, room.explain_full()) if text]
    about["warnings"] += room.unpaid.list_warnings()
    if room.question is not None and room.questions.is_in_doubt(room.question):
        about["warnings"].append(IN_DOUBT)
    return ClassModel(**about, participants=participants)


def _identify_lesson(room: Classroom) -> str:
    return room.host.session.tag.family


def _identify_question(room: Classroom) -> str | None:
    return None if room.question is None else room.question.id


def _describe_earlier(room: Classroom, world: World, earlier: Student, student: Student) -> EarlierModel:
    offer = EarlierModel(
        id=earlier.id,
        name=earlier.name,
        status=earlier.status,
        right=room.questions.get_scores().points[earlier.id],
        returns_account=returns_account(room, world, earlier, student),
    )
    if room.members.accounts.can_return(earlier, student):
        offer.coins = format_coins(get_balance(room, world, earlier), world.setup.ledger, 3)
        offer.present_coins = format_coins(get_balance(room, world, student), world.setup.ledger, 3)
    return offer


def _find_trouble(room: Classroom, node: int, height: int, away_s: int | None) -> str:
    """Return why a participant may need help, or an empty string."""
    world = room.host.world
    question = room.question
    if room.members.accounts.lacks_key(room.roster.get(node)):
        return "The key is missing. Joining again with the “code to rejoin” gives a new account."
    uses_node = not (world.setup.is_lesson and world.setup.seats)  # those who only vote need no running node
    if uses_node and not world.network.links.is_online(world.get_used_node(node), room.host.now_us):
        return "The node is switched off."
    if uses_node and (behind := get_canonical(world, room.host.now_us).height - height) > 1:
        return f"The node is {behind} blocks behind."
    if away_s is not None and away_s > AWAY_S:
        return "The page is closed."
    if node in room.refused:
        return f"Last error: {room.refused[node]}"
    if question is None or question.is_anonymous:  # beside the counts, it would give each vote away
        return ""
    is_open = question.right is None and room.bait is None
    is_asked = is_open and room.roster.get(node).id not in room.questions.list_voters()
    return "Has not answered yet." if is_asked else ""


@teacher.get("/choices", dependencies=is_teacher)
async def list_choices() -> dict[str, list[tuple[str, str, str]]]:
    """Return the lessons that phones can follow, faults and attacks, each with its command, title and effect.

    `unreadable` has the files of lessons that can't be read, with the reason in place of the effect.
    """
    unreadable: list[tuple[str, str, str]] = []
    readable = iter_lessons(lambda problem: unreadable.append(("", "", problem)))
    lessons = [(lesson.name, lesson.title, lesson.idea) for lesson in readable if not lesson.needs_program]
    return {"lessons": lessons, "unreadable": unreadable, "actions": list_menu()}


@teacher.patch("/participants/{node}", dependencies=is_teacher)
async def rename(
    room: Room, node: Annotated[int, Path(ge=0)], name: Annotated[Short, Body(embed=True)], student_id: TargetId = ""
) -> None:
    """Rename a participant, who keeps points, coins, payments and page, and gets a new personal code."""
    await check_student(room, node, student_id)
    await room.members.rename(node, name)


@teacher.delete("/participants/{node}", dependencies=is_teacher)
async def remove(room: Room, node: Annotated[int, Path(ge=0)], student_id: TargetId = "") -> None:
    """Remove a participant. The node keeps running, and their answers stay in the report."""
    await check_student(room, node, student_id)
    await room.unseat(node, Removal.MAY_RETURN)


@teacher.post("/students/{student}/points", dependencies=is_teacher)
async def restore_points(room: Room, student: str, earlier: Annotated[Short, Body(embed=True)]) -> None:
    """Confirm that a participant and one of their `earlier` students are the same person. Both are given by `id`.

    The participant gets the earlier answers. With `returns_account`, the earlier account also replaces the present one.
    """
    await restore_student(room, student, earlier)


@teacher.post("/clock", dependencies=is_teacher)
async def set_clock(
    room: Room,
    is_playing: Annotated[bool | None, Body(strict=True)] = None,
    speed: Annotated[float | None, Body(ge=SPEEDS[0], le=1000)] = None,
) -> None:
    """Pause or resume the network, or set its speed. Resuming closes a question whose answer has been revealed."""
    if is_playing and room.question is not None and room.question.right is not None:
        room.questions.close()
    session = room.host.session
    session.is_playing = session.is_playing if is_playing is None else is_playing
    session.speed = speed or session.speed
    await room.host.store()


@teacher.post("/past", dependencies=is_teacher)
async def go_back(
    room: Room, span: Annotated[str, Body(embed=True, max_length=20)], location: ShownLocation = ""
) -> None:
    """Go back by a span such as `2m`. The undone part is kept as a saved run."""
    async with take_turn(room, location):
        await room.go_back(parse_span(span))


@teacher.delete("/past", dependencies=is_teacher)
async def undo_going_back(room: Room, location: ShownLocation = "") -> None:
    """Undo going back in time."""
    async with take_turn(room, location):
        await room.undo_going_back()


@teacher.put("/shown", dependencies=is_teacher)
async def show(room: Room, node: Annotated[int | None, Body(embed=True, strict=True)]) -> None:
    """Show the page of a node's owner on the projector; null ends this."""
    room.shown = node


@teacher.put("/lesson", dependencies=is_teacher)
async def start_lesson(
    room: Room, name: Annotated[str, Body(embed=True, pattern="^[^/]{1,255}$")], location: ShownLocation = ""
) -> None:
    """Start a lesson, which has its own network and coins. It replaces a drill."""
    async with take_turn(room, location):
        if room.bait is not None:  # only a lesson that can begin ends it
            find_listed_lesson(name)
            await room.host.check_leaving()
            end_drill(room)
        await steps.start_lesson(room, name)


@teacher.post("/lesson/step", dependencies=is_teacher)
async def go_on(room: Room) -> None:
    """Go on to the next step without waiting for the others, who keep their task."""
    end_step(room)
    await room.host.store()


@teacher.post("/lesson/action", dependencies=is_teacher)
async def press_step(room: Room, values: Entries) -> None:
    """Press the button of `guide.step_form`, with the values of its inputs.

    This starts the clock. A decision is judged at once instead, and a wrong one is refused with the reason.
    """
    await play_entries(room, values)


@teacher.post("/lesson/gesture", dependencies=is_teacher)
async def touch_figure(
    room: Room,
    number: Annotated[int, Body(strict=True)],
    control: Short,
    value: Annotated[str, Body(max_length=200)] = "",
) -> BoardModel | None:
    """Use a control of the figures in `board`, and return them as they are then."""
    await touch_board(room, number, control, value)
    return describe_board(room)


@teacher.delete("/lesson/action", dependencies=is_teacher)
async def try_again(room: Room, location: ShownLocation = "") -> None:
    """Undo the attempt at the current step: return to the step's beginning, with the clock paused."""
    async with take_turn(room, location):
        await retry_step(room)


@teacher.post("/lesson/review", dependencies=is_teacher)
async def review_lesson(room: Room) -> None:
    """Ask the review question of a finished lesson."""
    get_review(room)  # a refusal must leave the drill
    end_drill(room)
    await ask_review(room)


@teacher.delete("/lesson", dependencies=is_teacher)
async def end_lesson(room: Room, lesson_id: TargetId = "") -> None:
    """End the lesson and return to the class's own network, coins and payments."""
    async with take_turn(room):
        check_target(lesson_id, _identify_lesson(room), "lesson")
        await steps.end_lesson(room)


@teacher.put("/question", dependencies=is_teacher)
async def ask(
    room: Room,
    ask: Short,
    answers: Annotated[list[str], Body()],
    seconds: Annotated[int | None, Body(ge=5, le=3600)] = None,
    is_poll: Annotated[bool | None, Body(strict=True)] = None,
) -> None:
    """Ask the class a question, optionally with a time limit in seconds. It replaces a question or a drill.

    A poll is anonymous, and has no `counts` until it is revealed or closed. Without `is_poll`, the votes are stored
    without names until a right answer is revealed.
    """
    if not 2 <= len(answers) <= 4 or not all(1 <= len(answer) <= 120 for answer in answers):
        raise Refusal("answers", "Enter two to four answers of up to 120 letters, one per line.")
    end_drill(room)
    room.questions.ask(Round(ask, tuple(answers), limit_s=seconds, is_poll=is_poll))
    await room.host.store()


@teacher.delete("/question", dependencies=is_teacher)
async def withdraw_question(room: Room, round_id: TargetId = "") -> None:
    """Close the question. It is kept with its votes."""
    check_target(round_id, _identify_question(room), "question")
    room.questions.close()
    await room.host.store()


@teacher.post("/questions/{number}/again", dependencies=is_teacher)
async def ask_again(room: Room, number: Annotated[int, Path(ge=1)]) -> None:
    """Ask one of `asked` again. A student's new quiz answer replaces their earlier one once it is revealed."""
    asked = room.questions.get(number)
    end_drill(room)
    room.questions.ask_again(asked)
    await room.host.store()


@teacher.post("/question/answer", dependencies=is_teacher)
async def reveal(
    room: Room, right: Annotated[int, Body(embed=True, strict=True, ge=-1, lt=4)], round_id: TargetId = ""
) -> None:
    """Reveal the right answer and the votes; with -1, only the votes."""
    check_target(round_id, _identify_question(room), "question")
    if room.question is None or right >= len(room.question.choices):
        raise HTTPException(409, "There is no question with this answer.")
    room.questions.reveal(room.question.id, right)
    await room.host.store()


@teacher.put("/rounds/{round_id}/answer", dependencies=is_teacher)
async def correct_answer(room: Room, round_id: str, right: Annotated[int, Body(embed=True, strict=True)]) -> None:
    """Correct the right answer of one of `asked`, given by `id`; -1 means none. Only that round is marked again."""
    room.questions.correct(round_id, right)
    await room.host.store()
