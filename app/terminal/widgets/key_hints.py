"""The bottom line: the screen's most useful keys, at most six. Click one to press it."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from rich.cells import cell_len
from textual.message import Message
from textual.reactive import reactive

from app.terminal.widgets.canvas import Canvas, CanvasWidget

MAX_HINTS: Final = 6
"""With those at the right end. The menu has the rest."""


class Hint(NamedTuple):
    """A key with its action."""

    id: str
    key: str
    """Display form of the key."""
    title: str
    press: str
    """Textual's name of the key."""
    is_pinned: bool = False
    """Whether it stays at the right end, however little room there is."""

    @property
    def cells(self) -> int:
        """Its width, with the gap that follows."""
        return cell_len(self.key) + cell_len(self.title) + 3


class KeyHints(CanvasWidget):
    """``enter open  space pause  ? why          M menu``."""

    has_buttons = True
    DEFAULT_CSS = "KeyHints { height: 1; }"
    hints: reactive[tuple[Hint, ...]] = reactive(())

    @dataclass
    class HintChosen(Message):
        """A hint was clicked: press its key."""

        key: str

    def show(self, hints: Sequence[Hint]) -> None:
        """Show the pinned hints, and the first of the others."""
        pinned = [hint for hint in hints if hint.is_pinned]
        others = [hint for hint in hints if not hint.is_pinned]
        self.hints = (*others[: MAX_HINTS - len(pinned)], *pinned)

    def draw(self, canvas: Canvas) -> None:
        pinned = [hint for hint in self.hints if hint.is_pinned]
        end = canvas.width - sum(hint.cells for hint in pinned) + 1
        self._draw_row(canvas, [hint for hint in self.hints if not hint.is_pinned], start=1, end=end)
        self._draw_row(canvas, pinned, start=end, end=canvas.width + 1)

    def _draw_row(self, canvas: Canvas, hints: Sequence[Hint], start: int, end: int) -> None:
        x = start
        for hint in hints:
            if x + hint.cells > end:
                return
            x = canvas.put(x, 0, hint.key, "key", hint.press)
            x = canvas.put(x + 1, 0, hint.title, "muted", hint.press) + 2

    def choose(self, entity: str) -> bool:
        return self.post_message(self.HintChosen(entity))
