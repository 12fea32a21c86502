"""The answers to a question, as cards to pick from. Only the terminal has them as a figure."""

from collections.abc import Sequence
from typing import Final

from app.base.text import clean, wrap
from app.figures.model import Figure, Pick
from app.terminal.figures.sheet import Sheet

INDENT: Final = 4
TALL_ROWS: Final = 20
"""From this height on, the cards have empty rows inside."""


class AnswersFigure(Figure, frozen=True, kw_only=True, tag="answers"):
    """Each control is an answer, and its id is the index."""


def build_answers(answers: Sequence[str], note: str) -> AnswersFigure:
    """Return the figure for some answers, with a note as its caption."""
    picks = (Pick(id=str(index), label=answer, commits=True) for index, answer in enumerate(answers))
    return AnswersFigure(sentence=note, controls=tuple(picks))


def _wrap_answers(figure: AnswersFigure, width: int) -> list[list[str]]:
    return [wrap(clean(control.label), width - INDENT - 2) for control in figure.controls]


def count_rows(figure: AnswersFigure, width: int) -> int:
    """Return the height of all cards."""
    return sum(len(lines) + 2 for lines in _wrap_answers(figure, width))


def paint(sheet: Sheet, figure: AnswersFigure) -> None:
    """Draw a card for each answer, or only its lines if the sheet is low."""
    spare = sheet.height - count_rows(figure, sheet.width)
    edge = int(spare >= 0)
    y = int(spare > 0)
    padding = int(spare > 2 * len(figure.controls) and sheet.height >= TALL_ROWS)
    for control, lines in zip(figure.controls, _wrap_answers(figure, sheet.width), strict=True):
        is_cursor = control.id == sheet.cursor
        if edge:
            sheet.frame((0, y, sheet.width, len(lines) + 2 + 2 * padding), "plain", part_id=control.id)
        y += edge + padding
        if is_cursor:
            sheet.put(2, y, "▸", "yours", control.id)
        for line in lines:
            sheet.put(INDENT, y, line, "strong" if is_cursor else "text", control.id)
            y += 1
        y += edge + padding
