"""Routes for the bait: the teacher sends and reveals it, and participants sign or reject it."""

from typing import Annotated

from fastapi import Body
from pydantic import StrictBool

from app.course.lesson import MAX_LETTERS
from app.run.classes.drills import BaitName
from app.server.authentication import is_teacher
from app.server.classroom.bait import Bait
from app.server.classroom.closing_drills import reveal_drill
from app.server.classroom.room import Classroom
from app.server.classroom.stage import end_drill, list_drills
from app.server.errors import Refusal
from app.server.routes.base import build_router
from app.server.routes.classroom import Own, Room, TargetId, check_target

bait = build_router("class")


def _check_drill(room: Classroom, drill_id: str) -> None:
    check_target(drill_id, None if room.bait is None else room.bait.id, "drill")


@bait.put("/bait", dependencies=is_teacher)
async def send_bait(
    room: Room, name: Annotated[BaitName, Body()] = "bonus", text: Annotated[str, Body(max_length=MAX_LETTERS)] = ""
) -> None:
    """Send a request to all phones, with `text` as its message if given. It is a drill that moves no coins."""
    end_drill(room)
    room.show_drill(Bait(name=name, text=text.strip()))
    await room.host.store()


@bait.put("/bait/hands", dependencies=is_teacher)
async def count_hands_for_bait(
    room: Room,
    signs: Annotated[bool, Body(strict=True)],
    count: Annotated[int, Body(strict=True, ge=0, le=999)],
    drill_id: TargetId = "",
) -> None:
    """Enter how many without a phone would sign, or how many would not."""
    _check_drill(room, drill_id)
    request = room.drill.get_open()
    signed, rejected = request.hands
    request.hands = (count, rejected) if signs else (signed, count)
    await room.host.store()


@bait.post("/bait/result", dependencies=is_teacher)
async def reveal_bait(room: Room, drill_id: TargetId = "") -> None:
    """Show everybody how many have signed, and what was wrong with the request."""
    _check_drill(room, drill_id)
    if room.bait is None:
        raise Refusal("", "Send the bait first.")
    reveal_drill(room, room.bait)
    await room.host.store()


@bait.delete("/bait", dependencies=is_teacher)
async def close_bait(room: Room, drill_id: TargetId = "") -> None:
    """Close the drill for good, and remove it from all pages. The report keeps its totals."""
    _check_drill(room, drill_id)
    end_drill(room)
    await room.host.store()


@bait.put("/bait/few-answers", dependencies=is_teacher)
async def decide_on_few_answers(
    room: Room, shows: Annotated[StrictBool | None, Body()] = None, drill_id: TargetId = ""
) -> None:
    """Decide whether a drill that closes with one or two answers from phones `shows` them, or discards them.

    Until then, whatever would close it is refused with the rule `command/few-answers`, and its `id` as `drill`.
    Null takes a decision back.
    """
    meant = next((drill for drill in list_drills(room) if drill.id == drill_id), None)
    if meant is None:
        _check_drill(room, drill_id)
        meant = room.drill.get_open()
    meant.shows_few = shows


@bait.post("/me/bait")
async def answer_bait(
    room: Room, node: Own, signs: Annotated[bool, Body(embed=True, strict=True)], drill_id: TargetId = ""
) -> None:
    """Sign or reject the request. Only the first answer counts."""
    _check_drill(room, drill_id)
    room.drill.get_open().answer(room.roster.get(node), signs=signs)
    room.forget_shared()
