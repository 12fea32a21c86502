"""A contract's source while the learner adds, removes and moves its lines."""

from collections.abc import Iterator
from typing import NamedTuple

from app.base.formatting import plural
from app.course.lesson import StepInput
from app.figures.code import MOVE, Passage
from app.figures.model import Control, Drag, Pick, State
from app.run.contracts.arranged import Arrangement, Line, list_editable, name_edit
from app.views.contracts.function_calls import Note


class Draft(NamedTuple):
    """The source as the learner has it."""

    asked: StepInput
    given: Arrangement
    present: Arrangement

    def list_changed(self) -> list[Line]:
        """Return the lines that differ from the given source."""
        return [
            line
            for line in list_editable(self.given.name)
            if self.present.get_setting(line) != self.given.get_setting(line)
        ]

    def describe(self) -> str:
        """Return what the learner can still do."""
        left = self.asked.most - len(self.list_changed())
        if left > 0:
            return f"Pick a line to add or remove it, or drag the one with arrows. {plural(left, 'change')} left."
        return "No change is left. Take one back to make another."

    def annotate(self, line: Line, meaning: str) -> Note:
        """Return what has been done to a line, and what it means."""
        is_there = self.present.has(line)
        change = "" if is_there else "not added"
        if line in self.list_changed():
            toggled = "added" if is_there else "removed"
            change = "moved" if line.rows else toggled
        return Note(": ".join(filter(None, (change, meaning))), "plain" if is_there else "faded")

    def build_passage(self, line: Line, row: int) -> Passage:
        """Return an optional line as something to pick."""
        is_there = self.present.has(line)
        state: State = "plain" if is_there else "pending"
        if line in self.list_changed():
            state = "yours"
        sign = "−" if is_there else "+"
        return Passage(line.edit, sign, state, row, 1)

    def _write(self, line: Line, rows: int = 0) -> str:
        """Return the entry after one more edit."""
        edited = self._replace(present=self.present.edit([name_edit(line, rows)]))
        return " ".join(name_edit(other, edited.present.get_setting(other)) for other in edited.list_changed())

    def iter_controls(self, lines: list[Line]) -> Iterator[Control]:
        """Yield the controls of some lines. Once all changes are spent, they can only be taken back."""
        changed = self.list_changed()
        for line in lines:
            if not line.edit or (line not in changed and len(changed) >= self.asked.most):
                continue
            text = line.text.strip()
            if not line.rows:
                verb = "Remove" if self.present.has(line) else "Add"
                yield Pick(id=line.edit, label=f"{verb} {text}", sets={self.asked.key: self._write(line)})
                continue
            yield Drag(
                id=MOVE,
                label=f"Move {text}",
                key=self.asked.key,
                value=line.rows - self.present.get_setting(line),
                least=0,
                most=line.rows,
                text=f"below {lines[lines.index(line) - 1].text.strip()}",
                stops=tuple(self._write(line, rows) for rows in range(line.rows, -1, -1)),
                is_vertical=True,
            )
