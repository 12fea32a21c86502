"""Paints a node's log: a card for each block, in order of arrival."""

from collections.abc import Sequence
from typing import Final

from app.figures.blocks import Card
from app.figures.model import Part
from app.terminal.figures.sheet import MARKS, STATE_PENS, Sheet

PER_ROW: Final = 5
CARD_ROWS: Final = 3
MAX_CELLS: Final = 22
LEGEND: Final = "Height and miner; seconds since the last block; payments included / waiting"


def count_rows(cards: Sequence[Card]) -> int:
    """Return the rows for the legend, all cards and the causes."""
    return 2 + CARD_ROWS * -(-len(cards) // PER_ROW)


def paint_cards(sheet: Sheet, cards: Sequence[Card], causes: Sequence[Part]) -> None:
    """Draw the cards in rows, and the causes below. Where there is no room for frames, each is one line."""
    width = min(MAX_CELLS, sheet.width // PER_ROW)
    left = (sheet.width - PER_ROW * width) // 2
    spare = sheet.height - count_rows(cards)
    top = max(0, spare // 2)
    if spare >= 0:
        sheet.put(left + 1, top, LEGEND, "muted")
        top += 1
    for index, card in enumerate(cards):
        row, column = divmod(index, PER_ROW)
        x = left + column * width
        if spare >= -1:
            _paint_card(sheet, card, (x, top + CARD_ROWS * row, width, CARD_ROWS))
        else:
            sheet.chip(x, row, f"{card.label} {card.miner} {card.gap_s}s {_count(card)}", card.state, card.id)
    y = min(sheet.height - 1, max(0, spare // 2) + count_rows(cards) - (spare < 1))
    x = sheet.put(left + 1, y, "Cause  ", "muted")
    for cause in causes:
        x = sheet.chip(x, y, f"{'●' if cause.state == 'yours' else '○'} {cause.label}", cause.state, cause.id) + 1


def _count(card: Card) -> str:
    return f"{card.included}/{card.waiting}"


def _paint_card(sheet: Sheet, card: Card, area: tuple[int, int, int, int]) -> None:
    x, y, width, _ = area
    pen = STATE_PENS[card.state]
    sheet.frame(area, card.state, title=card.label, part_id=card.id)
    verdict = "stale" if card.is_stale else MARKS.get(card.state, "")
    sheet.put(x + width - 2 - len(verdict), y, verdict, pen, card.id)
    after = sheet.put(x + 1, y + 1, f" {card.miner} ", f"chip-{card.camp + 1}", card.id)
    sheet.put(after, y + 1, f"{card.gap_s:3}s", pen, card.id)
    sheet.put(x + width - 1 - len(_count(card)), y + 1, _count(card), pen, card.id)
