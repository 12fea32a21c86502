"""The figures of a class's step: the teacher acts on them, and the projector shows them."""

from contextlib import nullcontext
from typing import Any

import msgspec
from pydantic import BaseModel, Field

from app.course.gestures import commits, find_control, list_figures, use
from app.course.view import ButtonView, describe_step
from app.server.classroom.room import Classroom
from app.server.classroom.steps import GONE_ON
from app.server.classroom.voting import ending_vote
from app.server.errors import Refusal
from chain.errors import ChainroomError


class BoardModel(BaseModel):
    """A step of a lesson that is played on figures."""

    number: int = Field(description="Of the step, from 1. Send it with each gesture.")
    text: str
    task: str
    happened: str = Field(description="How the step was completed. The figures stay until the teacher goes on.")
    setback: str = Field(description="Why the attempt has failed, or the answer was wrong.")
    is_play: bool = Field(default=False, description="Whether the step is play, in which a setback is no failure.")
    figures: list[dict[str, Any]] = Field(description="The figure with its controls, and perhaps a small second one.")
    button: ButtonView | None = Field(description="What commits the entries, unless one of the controls does.")


def describe_board(room: Classroom) -> BoardModel | None:
    """Return the class's step if it is shown on figures."""
    progress = room.get_progress()
    if progress is None or progress.is_behind(room.host.world):
        return None
    driver = progress.get_driver(room.host.session)
    if driver.stage not in ("step", "reached") or not driver.lesson.step[driver.seen].figure:
        return None
    try:
        view = describe_step(driver, driver.seen)
    except ChainroomError:  # the lesson doesn't fit its figure, or not with this many nodes; its form still works
        return None
    if not view.figures:
        return None
    return BoardModel(
        number=driver.seen + 1,
        text=view.text,
        task=view.task,
        happened=view.happened,
        setback=view.setback or view.objection,
        is_play=view.is_play,
        figures=msgspec.to_builtins(view.figures),
        button=view.button,
    )


async def touch_board(room: Classroom, number: int, control: str, value: str) -> None:
    """Use a control of a step's figures. Raises ChainroomError."""
    await room.host.settle()
    session = room.host.session
    progress = room.get_progress()
    board = describe_board(room)
    if progress is None or board is None or board.number != number or not session.is_at_work:
        raise Refusal("", GONE_ON)
    bookmarks = tuple(session.bookmarks)
    progress.is_watched = True
    room.lessons.notes.is_demonstrated = progress.is_demonstrated
    driver = progress.get_driver(session)
    if (touched := find_control(list_figures(driver), control)) is not None:  # it has gone after a double tap
        with ending_vote(room) if commits(touched) else nullcontext():
            use(driver, touched, value)
    room.forget_shared()
    if session.bookmarks != bookmarks:
        await room.host.store()
