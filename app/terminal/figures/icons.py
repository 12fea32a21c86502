"""Little pictures of people and things. Their glyphs all have a stand-in in ASCII."""

from typing import Final

from app.figures.cast import Icon
from app.terminal.figures.sheet import Sheet

WIDTH: Final = 7
HEIGHT: Final = 3
PICTURES: Final[dict[Icon, tuple[str, str, str]]] = {
    "person": ("  ╭─╮  ", "  ╰─╯  ", " ▄███▄ "),
    "people": ("╭─╮ ╭─╮", "╰─╯ ╰─╯", "▄█▄ ▄█▄"),
    "thief": (" ▄███▄ ", " ═●═●═ ", " ▄▓▓▓▄ "),
    "shop": ("█░█░█░█", "│□ ┌─┐│", "└──┴─┴┘"),
    "bank": ("▂▄▆█▆▄▂", " ║ ║ ║ ", "▀▀▀▀▀▀▀"),
    "contract": ("╭─────╮", "│ { } │", "╰─────╯"),
    "wallet": ("╭─▄▄▄─╮", "│    ●┤", "╰─────╯"),
    "key": ("╭─╮    ", "│ ├─┬┬╴", "╰─╯ ╵╵ "),
    "lock": (" ╭───╮ ", "┏┴━━━┴┓", "┗━━●━━┛"),
    "coins": ("   ●   ", "  ● ●  ", " ● ● ● "),
    "block": ("┏━━━━━┓", "┃ ■■■ ┃", "┗━━━━━┛"),
    "chain": ("┏━┓ ┏━┓", "┃ ┣━┫ ┃", "┗━┛ ┗━┛"),
    "node": ("┌─────┐", "│● ═══│", "└─┬─┬─┘"),
    "network": ("●──●──●", "│  │  │", "●──●──●"),
    "miner": (" ▀▀█▄▄ ", "  ╱  █ ", " ╱  ▄▆▄"),
    "document": (" ┌───╮ ", " │═══│ ", " └───┘ "),
    "phone": (" ╭───╮ ", " │▒▒▒│ ", " ╰─○─╯ "),
    "house": ("▂▄▆█▆▄▂", " │□ ▄│ ", " └──┴┘ "),
    "judge": ("╭──┬──╮", "▀  │  ▀", "  ━┻━  "),
    "factory": ("     █ ", "▄█▄█▄█ ", "█□█□██ "),
    "hash": (" ─┼─┼─ ", " ─┼─┼─ ", " 3f9a… "),
    "clock": ("╭──┬──╮", "│  └─ │", "╰─────╯"),
    "vote": ("  │✓│  ", "┌─┴─┴─┐", "└─────┘"),
}


def paint_icon(sheet: Sheet, x: int, y: int, icon: Icon, pen: str, part_id: str = "") -> None:
    """Draw a picture from its top left cell."""
    for row_y, row in enumerate(PICTURES[icon], y):
        sheet.put(x, row_y, row, pen, part_id)
