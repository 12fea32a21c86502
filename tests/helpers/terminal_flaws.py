"""Finds text in a terminal's figures that is clipped, shortened or drawn over."""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple
from unittest.mock import patch

from rich.cells import cell_len, set_cell_size

from app.terminal.course.whole_screen import LessonScreen
from app.terminal.widgets.canvas import Canvas, CanvasWidget

WORDS = re.compile(r"[^\W_]+(?:[ '.,:-]{1,2}[^\W_]+)*")
DIGITS = re.compile(r"[0-9a-f ]{16,}")
"""A hash may be shortened."""


class Writing(NamedTuple):
    canvas: Canvas
    x: int
    y: int
    words: str

    def find_flaw(self) -> str:
        canvas, x, y, words = self
        if not (0 <= y < canvas.height and 0 <= x <= canvas.width - cell_len(words)):
            return f"“{words}” is clipped"
        left = "".join(canvas.rows[y][x : x + cell_len(words)])
        return "" if left == words or not left.strip() else f"“{words}” is drawn over, and reads “{left}”"


def find_drawing_flaws(widget: CanvasWidget) -> list[str]:
    """Draw a widget once more, and compare all that is written with what is left of it."""
    writings: list[Writing] = []
    shortened: dict[str, str] = {}
    put = Canvas.put

    def record(canvas: Canvas, x: int, y: int, text: str, *more: Any, **options: Any) -> int:
        found = WORDS.finditer(text)
        writings.extend(Writing(canvas, x + cell_len(text[: words.start()]), y, words[0]) for words in found)
        return put(canvas, x, y, text, *more, **options)

    def shorten(text: str, cells: int) -> str:
        shortened[text.strip()] = f"{set_cell_size(text, cells).strip()}…"
        return set_cell_size(text, cells)

    canvas = Canvas(*widget.scrollable_content_region.size)
    with patch.object(Canvas, "put", record), patch("app.base.text.set_cell_size", shorten):
        widget.paint_on(canvas)
    shown = "\n".join("".join(row) for row in canvas.rows)
    cuts = (text for text, rest in shortened.items() if rest in shown and not DIGITS.fullmatch(text))
    flaws = [*(f"“{text}” is cut to “{shortened[text]}”" for text in cuts), *map(Writing.find_flaw, writings)]
    return [*dict.fromkeys(filter(None, flaws))]


def iter_flaws(screen: LessonScreen) -> Iterator[str]:
    """Yield the flaws of what a lesson's screen shows now. Nothing may be in motion."""
    for widget in screen.query("LessonHeader, Picture, FigureView").results(CanvasWidget):
        yield from find_drawing_flaws(widget)
    if screen.page.picture is not None and screen.query_one("#reading").max_scroll_y:
        yield "the story has to be scrolled"
