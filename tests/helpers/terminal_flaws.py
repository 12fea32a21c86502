"""Finds text in the terminal that is clipped, shortened or drawn over."""

import re
from collections.abc import Iterator
from itertools import pairwise
from typing import Any, NamedTuple
from unittest.mock import patch

from rich.cells import cell_len, set_cell_size
from textual.app import App
from textual.geometry import Region
from textual.strip import Strip
from textual.widgets import Button

from app.terminal.course.whole_screen import LessonScreen
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.internals import render_screen
from app.terminal.widgets.source_view import SourceView
from app.terminal.widgets.virtual_table import VirtualTable
from tests.helpers.quiet_pilot import get_text

WORDS = re.compile(r"[^\W_]+(?:[ '.,:-]{1,2}[^\W_]+)*")
DIGITS = re.compile(r"[0-9a-f ]{16,}")
"""A hash may be shortened."""
CUT_NUMBER = re.compile(r"(?<![\w…])(?!00\d)(?:[#n]?\d{1,12}(?:[ .:]\d+)*\.?|from n|#)…(?![0-9a-f]{4})")
LOST_CELL = re.compile(r"(?:^|  ) *…(?:  |$)")
UNIT = r"(?:[mµ]?s|min|h|[kMG]?B|[kMGTP]?H|[kM]?Wh|gas|gwei|coins|CR|PZZ|%)(?![\w'])"
PARTED = re.compile(rf"\S*\d\n{UNIT}|\d (?:min|h)\n\d\d (?:s|min)\b")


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


def iter_finish_flaws(app: App[Any]) -> Iterator[str]:
    """Yield the cut numbers, parted units and clipped buttons of the top screen."""
    get_text(app)
    screen = app.screen
    strips = render_screen(screen)
    for widget, (region, clip) in screen._compositor.visible_widgets.items():
        name = type(widget).__name__
        lines = _read(strips, region.intersection(clip))
        if widget.children:
            lines = lines[:1] if widget.border_title else []
        yield from (f"{name} cuts a number: {line}" for line in lines if CUT_NUMBER.search(line))
        if isinstance(widget, VirtualTable):
            rows = _read(strips, widget.content_region.intersection(clip))
            yield from (f"{name} has lost a cell: {row}" for row in rows if LOST_CELL.search(row))
            continue
        for pair in pairwise(lines):
            if parted := PARTED.search("\n".join(pair)):
                yield f"{name} parts a unit: {parted[0]!r}"
        if isinstance(widget, CanvasWidget) and not isinstance(widget, SourceView):  # code scrolls sideways
            flaws = find_drawing_flaws(widget)
            yield from (f"{name}: {flaw}" for flaw in flaws if re.search(r"\d.*” is clipped", flaw))
    for button in screen.query(Button):
        is_shown = button.visible and all(node.display for node in button.ancestors_with_self)
        if is_shown and not _is_whole(button, strips):
            yield f"the button “{button.label.plain}” is clipped"


def _read(strips: list[Strip], region: Region) -> list[str]:
    return [strip.crop(region.x, region.right).text.strip(" │┃▌▎▊") for strip in strips[region.y : region.bottom]]


def _is_whole(button: Button, strips: list[Strip]) -> bool:
    """Return whether a button's label can be read. One that has been scrolled out of view is only one scroll away."""
    region = button.region
    for box in button.ancestors[:-1]:
        window = box.scrollable_content_region
        if box.allow_vertical_scroll and not window.y <= region.y <= region.bottom <= window.bottom:
            return True
    return button.label.plain.strip() in " ".join(_read(strips, region))
