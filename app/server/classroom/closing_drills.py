"""Closes a drill for good, and keeps its totals for the report, whatever the class does next.

A drill that has closed never takes another answer, or two totals in a row would show it.
"""

from collections.abc import Sequence
from typing import Final

from pydantic import BaseModel

from app.run.classes.drills import PART, DrillTotals
from app.server.classroom.bait import Bait
from app.server.classroom.room import Classroom
from app.server.errors import FewAnswers

FEW_PHONES: Final = (1, 2)
"""With so many answers from phones, the totals may show who has signed."""


class RevealedDrills(BaseModel):
    """The part of the record."""

    revealed: dict[str, DrillTotals] = {}
    """By their lasting ids."""


def reveal_drill(room: Classroom, bait: Bait) -> None:
    """Close a request. One that nobody has answered was a rehearsal, and is not kept."""
    if bait.result is not None:
        return
    bait.result = bait.count(room.roster)
    if any(bait.result):
        totals = DrillTotals(bait.name, bait.text, bait.why, bait.result, room.keeper.clock.tick())
        room.keep(PART, RevealedDrills).revealed[totals.identify(bait.origin)] = totals


def close_drills(room: Classroom, drills: Sequence[Bait]) -> None:
    """Close drills whose result may not have been shown. Raises FewAnswers, and then closes none."""
    opened = [bait for bait in drills if bait.result is None]
    few = [bait for bait in opened if bait.count_phones(room.roster) in FEW_PHONES]
    for bait in few:
        if bait.shows_few is None:
            raise FewAnswers(bait.id, bait.story, bait.count_phones(room.roster))
    for bait in few:
        if not bait.shows_few:
            bait.answers.clear()
    for bait in opened:
        reveal_drill(room, bait)


def list_revealed(room: Classroom) -> list[Bait]:
    """Return the kept drills, in the order in which they were closed."""
    drills = sorted(room.keep(PART, RevealedDrills).revealed.values(), key=lambda drill: drill.revealed_ms)
    return [Bait(name=drill.name, text=drill.text, why=drill.why, result=drill.result) for drill in drills]
