"""A teacher's lesson of one step, for the tests of charts, tallies and queues."""

from pathlib import Path

from app.base.glyphs import to_ascii
from app.course.gestures import list_figures
from app.course.solving import iter_solution
from app.course.validation import parse_lesson
from app.terminal.figures.sheet import Sheet
from app.terminal.widgets.canvas import Canvas

SIZES = [(1, 1), (3, 2), (12, 5), (40, 9), (118, 28), (300, 80), (78, 16)]
HEAD = """
title = "A variation"
idea = "An idea."
notes = ["0m Begin."]
question = { ask = "Why?", answers = ["Because", "Not at all"], right = 1, reveal = "Because." }
"""
STEP = """
[[step]]
text = ""
task = "Try it."
button = "Go"
hints = ["One.", "Two.", "Three."]
"""


def begin(step, run=""):
    lesson = parse_lesson(f"{HEAD}{run}{STEP}{step}", Path("variation.toml"))
    started = next(iter_solution(lesson))
    started.guess(0)
    return started


def get_figure(run):
    return list_figures(run)[0]


def draw(painter, figure):
    """Paint at all sizes, and return the sheet of a small terminal."""
    for size in SIZES:
        sheet = Sheet(Canvas(*size), figure, figure.focus)
        painter.paint(sheet, figure)
    assert to_ascii(read(sheet)).count("?") == read(sheet).count("?")
    return sheet


def read(sheet):
    return "\n".join("".join(row) for row in sheet.canvas.rows)
