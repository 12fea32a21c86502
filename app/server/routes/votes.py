"""Routes for shows of hands, and for the class's vote on a step of a lesson."""

from typing import Annotated, Final

from fastapi import Body, Path
from pydantic import Field

from app.server.authentication import is_teacher
from app.server.classroom.ballots import ClassChoice, read_answer
from app.server.classroom.board import BoardModel
from app.server.classroom.own_board import describe_own_board, touch_own_board
from app.server.classroom.voting import cast_ballot, get_decision, set_hands, show_votes
from app.server.routes.base import build_router
from app.server.routes.classroom import Own, Room, Short

votes = build_router("class")
MAX_HANDS: Final = 999
Hands = Annotated[int, Body(strict=True, ge=0, le=MAX_HANDS)]
VoteNumber = Annotated[int, Body(strict=True, description="That of `vote`.")]
AnswerValues = Annotated[dict[str, Annotated[str, Field(max_length=200)]], Body()]


@votes.put("/questions/{number}/hands", dependencies=is_teacher)
async def count_hands(
    room: Room, number: Annotated[int, Path(ge=1)], answer: Annotated[int, Body(strict=True)], count: Hands
) -> None:
    """Set how many have raised their hands for an answer. They are added to the votes from phones."""
    room.questions.set_hands(room.questions.get(number), answer, count)
    await room.host.store()


@votes.post("/me/gesture")
async def touch_own_figure(
    room: Room, node: Own, number: VoteNumber, control: Short, value: Annotated[str, Body(max_length=200)] = ""
) -> BoardModel | None:
    """Use a control of the figures in your `board`, and return them. The control `commit` votes for what they show."""
    await touch_own_board(room, node, number, control, value)
    return describe_own_board(room, node)


@votes.put("/me/ballot")
async def vote_on_step(room: Room, node: Own, number: VoteNumber, values: AnswerValues) -> None:
    """Vote with a value for each input of `decision_form`. You can change your vote until the votes are shown."""
    cast_ballot(get_decision(room, number), room.roster.get(node).id, values)
    await room.host.store()


@votes.put("/lesson/hands", dependencies=is_teacher)
async def count_hands_on_step(room: Room, number: VoteNumber, values: AnswerValues, count: Hands) -> None:
    """Set how many have raised their hands for an answer to the lesson's step."""
    set_hands(get_decision(room, number), values, count)
    await room.host.store()


@votes.put("/lesson/candidates", dependencies=is_teacher)
async def show_candidates(room: Room, is_shown: Annotated[bool, Body(strict=True, embed=True)]) -> None:
    """Choose whether the projector shows lettered candidates even while there are phones, for those who have none."""
    room.lessons.notes.has_hands = is_shown
    await room.host.store()


@votes.put("/lesson/choice", dependencies=is_teacher)
async def overrule(room: Room, number: VoteNumber, values: AnswerValues) -> None:
    """Show the votes, and name the answer that “Next” will play. All pages say that the teacher has chosen it."""
    decision = get_decision(room, number)
    show_votes(room, decision, ClassChoice(read_answer(decision.step, values), "teacher"))
    await room.host.store()
