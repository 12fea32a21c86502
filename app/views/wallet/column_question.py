"""The question of which column of a list to use, and its answers."""

from collections.abc import Sequence
from typing import Final, Literal, NamedTuple

from app.base.storage.texts import fold_heading
from app.base.text import clean
from chain.errors import ChainroomError

MAX_NAMED: Final = 4
"""More columns are only counted in a sentence."""
Subject = Literal["amounts", "recipients"]
Answer = str | int
"""A column that the user has chosen: its title or number as typed, or its position from 0."""


class Column(NamedTuple):
    """A column of a list."""

    position: int
    title: str
    cells: Sequence[str]

    @property
    def name(self) -> str:
        """What a message calls it."""
        return f"“{clean(self.title, 64)}”" if self.title else f"column {self.position + 1}"

    @property
    def first_values(self) -> str:
        """A few of its cells, by which the user recognises it."""
        return " · ".join([clean(cell, 24) for cell in self.cells if cell][:3])


class UnclearHeading(ChainroomError):
    """A heading that doesn't tell what to pay, or whom."""


class ColumnQuestion(UnclearHeading):
    """The user has to choose the column with the amounts or the recipients."""

    def __init__(self, subject: Subject, columns: Sequence[Column]) -> None:
        self.title = f"Which column has the {subject}?"
        self.choices = sorted({column.position: column for column in columns}.values())
        *others, last = (column.name for column in self.choices)
        if not others:
            super().__init__(f"{last} could be the {subject}, or something else.")
        elif len(others) < MAX_NAMED:
            super().__init__(
                f"{', '.join(others)} and {last} could {'all' if others[1:] else 'both'} be the {subject}."
            )
        else:
            super().__init__(f"{len(self.choices)} columns could be the {subject}.")


def read_answer(answer: Answer, columns: Sequence[Column]) -> int:
    """Return the position of the column that an answer names. Raises UnclearHeading."""
    if isinstance(answer, int):
        return answer
    name = fold_heading(answer)
    found = [column for column in columns if name in (fold_heading(column.title), str(column.position + 1))]
    if len(found) != 1:
        count = "several columns are" if found else "no column is"
        raise UnclearHeading(f"{count} called “{clean(answer, 64)}”. Name one by its heading or its number.")
    return found[0].position
