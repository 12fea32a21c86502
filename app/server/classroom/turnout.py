"""How many answers a vote can expect, for sentences such as “3 of 4 have answered”."""

from collections.abc import Iterable

from pydantic import BaseModel

from app.server.classroom.room import Classroom
from app.server.classroom.voting import find_decision


class OutOfModel(BaseModel):
    """For each vote, the number of students who are present, or have answered and left. 0 if that would mislead."""

    question: int = 0
    bait: int = 0
    vote: int = 0


def count_expected(room: Classroom) -> OutOfModel:
    """Return the totals for the votes that the pages show."""
    out_of = OutOfModel()
    if room.question is not None:
        out_of.question = _count(room, room.questions.list_voters(), sum(room.question.count_votes()))
    if room.bait is not None:
        out_of.bait = _count(room, room.bait.answers, sum(room.bait.count(room.roster)))
    if (decision := room.share(find_decision)) is not None:
        vote = decision.vote
        out_of.vote = _count(room, vote.ballots, vote.count().total(), uncounted=vote.absent)
    return out_of


def _count(room: Classroom, voter_ids: Iterable[str], answers: int, uncounted: Iterable[str] = ()) -> int:
    """``answers`` includes raised hands, so it can reach the total while a student has yet to answer."""
    seated = room.roster.get_seated()
    voters = set(map(room.roster.resolve_id, voter_ids))
    counted = voters - set(map(room.roster.resolve_id, uncounted))
    expected = counted | {seated[node].id for node in room.list_present()}
    if answers < len(expected):
        return len(expected)
    is_complete = answers == len(counted) == len(expected) and not _may_be_waiting(room, voters)
    return answers if is_complete else 0


def _may_be_waiting(room: Classroom, voters: set[str]) -> bool:
    """Return whether someone who shares a voter's device hasn't answered. They may just as well be absent today."""
    students = [student for student in room.roster.select("present", "left") if student.device]
    devices = {student.device for student in students if student.id in voters}
    return any(student.device in devices and student.id not in voters for student in students)
