"""A gallery of small diagrams, each in a frame with a title and a caption."""

from dataclasses import dataclass
from typing import Final, NamedTuple

from textual.message import Message

from app.base.text import set_in, wrap
from app.terminal.widgets.canvas import Canvas, CanvasWidget

PICTURE_CELLS: Final = 22
PICTURE_ROWS: Final = 5
CARD_ROWS: Final = PICTURE_ROWS + 4
"""With the frame and two rows of caption."""
MAX_COLUMNS: Final = 3
_PENS: Final = {
    "■": "canonical",
    "█": "canonical",
    "●": "head-1",
    "▲": "head-2",
    "◆": "attack",
    "✕": "attack",
    "□": "stale",
    "✔": "key",
}


class Exhibit(NamedTuple):
    """A diagram."""

    title: str
    picture: str
    caption: str


class Gallery(CanvasWidget):
    """Shows as many diagrams as fit, always with the selected one."""

    exhibits: tuple[Exhibit, ...] = ()
    chosen = 0

    @dataclass
    class ExhibitChosen(Message):
        """The user has clicked another diagram."""

        index: int

    def show(self, exhibits: tuple[Exhibit, ...], chosen: int) -> None:
        if (exhibits, chosen) != (self.exhibits, self.chosen):
            self.exhibits = exhibits
            self.chosen = chosen
            self.refresh()

    def draw(self, canvas: Canvas) -> None:
        columns = max(1, min(MAX_COLUMNS, canvas.width // (PICTURE_CELLS + 4)))
        rows = max(1, min(canvas.height // CARD_ROWS, -(-len(self.exhibits) // columns)))
        width = canvas.width // columns
        height = min(canvas.height // rows, CARD_ROWS + 3)
        first = self.chosen - self.chosen % (rows * columns)
        for index in range(first, min(len(self.exhibits), first + rows * columns)):
            row, column = divmod(index - first, columns)
            self._draw_card(canvas, index, x=column * width, y=row * height, width=width, height=height)

    def _draw_card(self, canvas: Canvas, index: int, x: int, y: int, width: int, height: int) -> None:
        exhibit = self.exhibits[index]
        is_chosen = index == self.chosen
        pen = "fill" if is_chosen else "border"
        inner = width - 2
        canvas.put(x, y, f"╭{'─' * inner}╮", pen, index)
        for row in range(1, height - 1):
            canvas.put(x, y + row, f"│{' ' * inner}│", pen, index)
        canvas.put(x, y + height - 1, f"╰{'─' * inner}╯", pen, index)
        title = set_in(exhibit.title, inner, "─").strip("─")
        canvas.put(x + (width - len(title)) // 2, y, title, "brand" if is_chosen else "strong", index)
        caption = wrap(exhibit.caption, inner - 2)
        top = y + 1 + max(0, height - 2 - PICTURE_ROWS - len(caption)) // 2
        picture = exhibit.picture.split("\n")[: height - 2]
        for row, line in enumerate(picture):
            for column, char in enumerate(line):
                canvas.put(x + (width - PICTURE_CELLS) // 2 + column, top + row, char, _PENS.get(char, "muted"), index)
        if height - 2 >= PICTURE_ROWS + len(caption):
            for row, line in enumerate(caption, height - 1 - len(caption)):
                canvas.put(x + (width - len(line)) // 2, y + row, line, "text", index)

    def choose(self, entity: int) -> bool:
        return entity != self.chosen and self.post_message(self.ExhibitChosen(entity))

    def action_open(self) -> None:
        self.post_message(self.Opened())
