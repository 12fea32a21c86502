"""Paints the figure ``blocks``."""

from app.figures.blocks import BlocksFigure
from app.terminal.figures import cards, lanes, wagons
from app.terminal.figures.sheet import Sheet


def paint(sheet: Sheet, figure: BlocksFigure) -> None:
    """Draw the blocks close up, as a log, or from afar."""
    if figure.wagons:
        wagons.paint_wagons(sheet, figure)
    elif figure.cards:
        cards.paint_cards(sheet, figure.cards, figure.causes)
    else:
        lanes.paint_lanes(sheet, figure)


def count_rows(figure: BlocksFigure, width: int) -> int:  # noqa: ARG001  # blocks get thinner instead
    """Return the rows that it needs as a small figure."""
    if figure.cards:
        return cards.count_rows(figure.cards)
    return wagons.count_rows(figure) if figure.wagons else lanes.count_least_rows(figure)
