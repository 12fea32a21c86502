"""Routes for shows of hands, and for the class's vote on a step of a lesson."""

from typing import Annotated, Final

from fastapi import Body, Path

from app.server.authentication import is_teacher
from app.server.routes.base import build_router
from app.server.routes.classroom import Room

votes = build_router("class")
MAX_HANDS: Final = 999
Hands = Annotated[int, Body(strict=True, ge=0, le=MAX_HANDS)]


@votes.put("/questions/{number}/hands", dependencies=is_teacher)
async def count_hands(
    room: Room, number: Annotated[int, Path(ge=1)], answer: Annotated[int, Body(strict=True)], count: Hands
) -> None:
    """Set how many have raised their hands for an answer. They are added to the votes from phones."""
    room.questions.get(number).set_hands(answer, count)
    await room.host.store()
