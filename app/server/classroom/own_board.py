"""A student's own copy of a step's figures, to try answers on and to vote with.

A copy is only a set of entries. Its figures are computed once for each gesture, never for a phone that merely asks.
Gestures take turns, one for each phone, and rest as long as they have worked: they get at most half of the time.
"""

import asyncio
import time
from dataclasses import dataclass, field
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

import msgspec

from app.course.gestures import commits, find_control, list_figures
from app.course.view import ButtonView
from app.figures.model import COMMIT, Entries, Figure
from app.server.classroom.ballots import StepVote, read_answer
from app.server.classroom.board import BoardModel, describe_board
from app.server.classroom.room import Classroom
from app.server.classroom.voting import OVER, Decision, cast_ballot, find_decision, get_decision
from app.server.errors import Refusal
from chain.work import WORK_PER_S, limit_work

PREVIEW_WORK: Final = 2 * WORK_PER_S
MAX_REMEMBERED: Final = 2000
"""Results that the figures of a step may keep. Some keep one for each text that is typed."""


class _Copy(NamedTuple):
    entries: Entries
    figures: list[Figure]


@dataclass
class _Copies:
    vote: StepVote | None = None
    by_node: dict[int | None, _Copy] = field(default_factory=dict)
    """None has the one with which all begin."""
    turn: asyncio.Lock = field(default_factory=asyncio.Lock)
    waiting: set[int] = field(default_factory=set)
    rests_until_s: float = 0.0


_COPIES: Final = WeakKeyDictionary[Classroom, _Copies]()


def _get_copy(room: Classroom, decision: Decision, node: int) -> _Copy:
    copies = _COPIES.setdefault(room, _Copies())
    if copies.vote is not decision.vote:
        driver = decision.driver
        starts = decision.progress.build_starts(driver.world, driver.seen)
        copies.by_node = {None: _Copy(starts, list_figures(driver, starts))}
        copies.vote = decision.vote
    return copies.by_node.get(node, copies.by_node[None])


def describe_own_board(room: Classroom, node: int) -> BoardModel | None:
    """Return a student's own figures while the vote is open, and otherwise the projector's."""
    board = room.share(describe_board)
    decision = room.share(find_decision)
    if board is None or decision is None or decision.vote.is_closed:
        return board
    step = decision.step
    entries, figures = _get_copy(room, decision, node)
    button = None
    if all(figure.has_button for figure in figures):
        ballot = decision.vote.ballots.get(room.roster.get(node).id)
        is_new = step.is_complete(entries) and read_answer(step, entries) != ballot
        is_touched = node in _COPIES[room].by_node
        button = ButtonView(f"Vote: {step.fill_button(entries)}", is_new and is_touched)
    return board.model_copy(update={"figures": msgspec.to_builtins(figures), "button": button})


async def touch_own_board(room: Classroom, node: int, number: int, control_id: str, value: str) -> None:
    """Use a control of a student's figures. One that would commit casts their ballot. Raises ChainroomError."""
    copies = _COPIES.setdefault(room, _Copies())
    if node in copies.waiting:
        raise Refusal("", "Your last move is still on its way. Try again in a moment.")
    copies.waiting.add(node)
    try:
        async with copies.turn:
            await asyncio.sleep(max(0.0, copies.rests_until_s - time.monotonic()))
            await room.host.settle()
            began_s = time.thread_time()
            try:
                has_voted = _touch(room, get_decision(room, number), node, control_id, value)
            finally:
                copies.rests_until_s = time.monotonic() + time.thread_time() - began_s
    finally:
        copies.waiting.discard(node)
    if has_voted:
        await room.host.store()


def _touch(room: Classroom, decision: Decision, node: int, control_id: str, value: str) -> bool:
    """Return whether the gesture was a vote."""
    if decision.vote.is_closed or node not in room.host.world.tables.owners:
        raise Refusal("moment", OVER)
    entries, figures = _get_copy(room, decision, node)
    control = find_control(figures, control_id)
    if control is not None:
        entries = entries | control.apply(value)
    if control_id == COMMIT or (control is not None and commits(control)):
        cast_ballot(decision, room.roster.get(node).id, entries)  # the figure stays, so that the vote can be changed
        return True
    if control is not None:
        if len(decision.driver.memo) > MAX_REMEMBERED:
            decision.driver.memo.clear()
        with limit_work(PREVIEW_WORK, "This takes too much computing to try out."):
            _COPIES[room].by_node[node] = _Copy(entries, list_figures(decision.driver, entries))
    return False
