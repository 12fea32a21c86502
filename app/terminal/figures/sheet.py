"""What a terminal painter draws on: its part of a canvas, with the cursor and the motion of the moment.

A painter is the module of a figure's kind in this folder, with two functions:

- ``paint(sheet, figure)`` draws on any size from one cell on. It is made for 78×16, and uses more if there is more.
- ``count_rows(figure, width)`` returns the rows that it needs as the small figure below another one.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final, NamedTuple

from app.base.text import clean, cut
from app.figures.model import Figure, State
from app.terminal.widgets.canvas import Canvas

STATE_PENS: Final[dict[State, str]] = {
    "plain": "text",
    "yours": "yours",
    "holds": "good",
    "broken": "bad",
    "pending": "muted",
    "faded": "muted",
}
SOLID_PENS: Final[dict[State, str]] = {
    "plain": "solid-plain",
    "yours": "solid-yours",
    "holds": "solid-holds",
    "broken": "solid-broken",
    "pending": "hover",
    "faded": "hover",
}
"""For text on a filled bar or chip."""
MARKS: Final[dict[State, str]] = {"holds": "✓", "broken": "✗", "pending": "◌"}
_EDGES: Final = {"plain": "╭╮╰╯─│", "pending": "╭╮╰╯╌╎", "cursor": "┏┓┗┛━┃"}


class Spot(NamedTuple):
    """The entity of a cell: the control that is drawn there and, on a scale, the value that the cell stands for."""

    control: str
    value: int | None = None
    step: int = 0
    """On an arrow beside a scale, what a click adds to the value."""


def stand_still(part_id: str, value: float) -> float:  # noqa: ARG001  # it stands in for motion
    """Return a value as it is."""
    return value


@dataclass
class Sheet:
    """A canvas for one figure."""

    canvas: Canvas
    figure: Figure
    cursor: str = ""
    """The id of the control that the arrow keys are on."""
    ease: Callable[[str, float], float] = stand_still
    """Takes a name and a place or size, and returns how far it has got on the way there from the last figure."""
    marks_scales: bool = True
    """False for a drawing that is only looked at, since a scale's cells take longer than all the rest."""

    @property
    def width(self) -> int:
        return self.canvas.width

    @property
    def height(self) -> int:
        return self.canvas.height

    def get_spot(self, part_id: str, value: int | None = None) -> Spot | None:
        """Return the entity for the cells of a part; None if it can't be touched now."""
        return Spot(part_id, value) if part_id and self.figure.find_control(part_id) else None

    def put(self, x: int, y: int, text: str, pen: str = "text", part_id: str = "") -> int:
        """Write text, which can be touched if it belongs to a part with a control. Return the column after it."""
        shown = text if text.isprintable() else clean(text, len(text) * 2)  # labels come from other people's lessons
        return self.canvas.put(x, y, shown, pen, self.get_spot(part_id))

    def chip(self, x: int, y: int, text: str, state: State, part_id: str = "") -> int:
        """Draw a part of one row, filled with its colour, in brackets under the cursor. Return the column after it."""
        left, right = ("▸", "◂") if part_id and part_id == self.cursor else (" ", " ")
        return self.put(x, y, f"{left}{text}{right}", "cursor" if left != " " else SOLID_PENS[state], part_id)

    def frame(self, area: tuple[int, int, int, int], state: State, *, title: str = "", part_id: str = "") -> None:
        """Draw a box at x, y, width, height: heavy under the cursor, dashed if pending. Call it before its contents."""
        x, y, width, height = area
        is_cursor = bool(part_id) and part_id == self.cursor
        style = "pending" if state == "pending" else "plain"
        top_left, top_right, bottom_left, bottom_right, across, down = tuple(_EDGES["cursor" if is_cursor else style])
        pen = "border" if state == "plain" else STATE_PENS[state]
        pen = "title" if is_cursor and state in ("plain", "pending", "faded") else pen
        inner = max(0, width - 2)
        self.put(x, y, f"{top_left}{across * inner}{top_right}", pen, part_id)
        for row in range(y + 1, y + height - 1):
            self.put(x, row, f"{down}{' ' * inner}{down}", pen, part_id)
        self.put(x, y + height - 1, f"{bottom_left}{across * inner}{bottom_right}", pen, part_id)
        if title:
            self.put(x + 2, y, f" {cut(title, max(0, width - 6))} ", "strong" if state == "plain" else pen, part_id)
        if title and is_cursor:  # ASCII has no heavy lines
            self.put(x + 2, y, "▸", pen, part_id)

    def stepper(self, x: int, y: int, text: str, pen: str, part_id: str) -> None:
        """Draw the value of a scale between two arrows, which lower and raise it."""
        end = self.put(x, y, f"◂ {text} ▸", pen, part_id)
        self.canvas.put(x, y, "◂ ", pen, Spot(part_id, step=-1))
        self.canvas.put(end - 2, y, " ▸", pen, Spot(part_id, step=1))

    def mark_scale(self, area: tuple[int, int, int, int], part_id: str, find_value: Callable[[int, int], int]) -> None:
        """Let the mouse drag a part in an area. ``find_value`` takes a column and a row. Call it after drawing."""
        if not self.marks_scales or self.figure.find_control(part_id) is None:
            return
        x, y, width, height = area
        for row in range(y, y + height):
            for column in range(x, x + width):
                self.canvas.entities[column, row] = Spot(part_id, find_value(column, row))
