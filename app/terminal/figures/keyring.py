"""A keyring in a terminal: from left to right, the thief, the phrases, and their accounts."""

from typing import Final

from app.base.text import cut, fit
from app.figures.keyring import Keyring, Phrase, Purse
from app.terminal.figures.sheet import MARKS, STATE_PENS, Sheet

THIEF_CELLS: Final = 12
THIEF_ROWS: Final = 3
LINK_CELLS: Final = 3
PHRASE_CELLS: Final = 35
PHRASE_ROWS: Final = 3
NAME_CELLS: Final = 11
JOINTS: Final = {
    (True, True, True): "─",
    (True, True, False): "┬",
    (True, False, False): "╮",
    (False, True, True): "╰",
    (False, True, False): "├",
    (False, False, False): "│",
}
"""By whether a row is the thief's, has a known phrase, and has the last of them."""


def paint_keyring(sheet: Sheet, keyring: Keyring, x: int) -> None:
    """Draw a phrase in three rows, beside which up to two accounts stand."""
    pitch = PHRASE_ROWS + (sheet.height >= len(keyring.phrases) * (PHRASE_ROWS + 1) - 1)
    left = x + THIEF_CELLS + LINK_CELLS
    for index, phrase in enumerate(keyring.phrases):
        _draw_phrase(sheet, phrase, left, index * pitch)
    known = [index * pitch + 1 for index, phrase in enumerate(keyring.phrases) if phrase.state == "broken"]
    _draw_thief(sheet, keyring.thief, x, known)


def _draw_thief(sheet: Sheet, thief: Purse, x: int, known: list[int]) -> None:
    """Draw the thief, and a line to each of the rows ``known``."""
    sheet.frame((x, 0, THIEF_CELLS, THIEF_ROWS), thief.state, title=thief.label)
    sheet.put(x + 1, 1, thief.coins.center(THIEF_CELLS - 2), "strong")
    stem = x + THIEF_CELLS
    for y in range(1, max(known, default=0) + 1):
        joint = JOINTS[y == 1, y in known, y == known[-1]]
        sheet.put(stem, y, joint + ("─▸" if y in known else ""), "bad")


def _draw_phrase(sheet: Sheet, phrase: Phrase, x: int, y: int) -> None:
    title = f"{MARKS.get(phrase.state, '')} {phrase.label}".strip()
    sheet.frame((x, y, PHRASE_CELLS, PHRASE_ROWS), phrase.state, title=title)
    sheet.put(x + 2, y + 1, cut(", ".join(phrase.marks), PHRASE_CELLS - 4), "text")
    links = ("──",) if len(phrase.accounts) == 1 else ("┬─", "╰─")
    pen = "border" if phrase.state == "plain" else STATE_PENS[phrase.state]
    for row, (link, account) in enumerate(zip(links, phrase.accounts, strict=True), y + 1):
        left = sheet.put(x + PHRASE_CELLS, row, link, pen)
        mark = "● " if account.state == "yours" else ""
        left = sheet.chip(left, row, fit(mark + account.label, NAME_CELLS), account.state, account.id)
        sheet.put(left + 1, row, account.coins, "strong", account.id)
