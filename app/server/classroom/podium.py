"""The class's ranking: by right answers, then by blocks. Whoever has neither has no place."""

from typing import Final

from pydantic import BaseModel, Field

from app.run.classes.students import Student
from app.server.classroom.room import Classroom
from app.server.classroom.scores import list_results

PODIUM_STEPS: Final = 3


class RankModel(BaseModel):
    """A step of the podium. People with the same result share it."""

    names: list[str]
    right: int = Field(description="Right answers.")
    blocks: int


class StandingModel(BaseModel):
    """A student's own result."""

    position: int | None = Field(default=None, description="From 1; null without a right answer or a block.")
    tied: int = Field(default=0, description="How many others share it.")
    right: int = 0
    blocks: int = 0
    questions: int = Field(description="How many count, with the first votes on steps.")


def _group_by_result(room: Classroom) -> list[tuple[tuple[int, int], list[Student]]]:
    """Return the students who have each number of right answers and blocks, the best first."""
    ranks: dict[tuple[int, int], list[Student]] = {}
    for result in list_results(room, room.host.world):
        if result.student.is_enrolled and (result.right or result.blocks):
            ranks.setdefault((result.right, result.blocks), []).append(result.student)
    return sorted(ranks.items(), reverse=True)


def list_ranks(room: Classroom) -> list[RankModel]:
    """Return all places, the best first."""
    return [
        RankModel(names=[student.name for student in students], right=right, blocks=blocks)
        for (right, blocks), students in room.share(_group_by_result)
    ]


def describe_standing(room: Classroom, node: int) -> StandingModel:
    """Return a student's place and score."""
    standing = room.share(_list_standings).get(room.roster.get(node).id)
    return standing or StandingModel(questions=len(room.questions.get_scores().questions))


def _list_standings(room: Classroom) -> dict[str, StandingModel]:
    """Return the standings of those who have a place, by student."""
    questions = len(room.questions.get_scores().questions)
    standings = dict[str, StandingModel]()
    for position, ((right, blocks), students) in enumerate(room.share(_group_by_result), 1):
        tied = len(students) - 1
        standing = StandingModel(position=position, tied=tied, right=right, blocks=blocks, questions=questions)
        standings |= {student.id: standing for student in students}
    return standings
