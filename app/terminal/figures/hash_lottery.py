"""Paints miners with their machines, and who wins each of the next blocks."""

from typing import Final

from app.figures.hash import Lottery, Miner
from app.figures.model import State
from app.terminal.figures import ruler
from app.terminal.figures.sheet import STATE_PENS, Sheet

MINER_ROWS: Final = 3
BLOCK_ROWS: Final = 4
COLUMNS: Final = 30
GAPS: Final = 2
MACHINE: Final = "█"
BLOCKS: Final[dict[State, tuple[str, str]]] = {
    "yours": ("◆", "yours"),
    "plain": ("■", "muted"),
    "pending": ("◌", "yours"),
}


def count_rows(lottery: Lottery) -> int:
    """Return the rows that it needs without any air."""
    return MINER_ROWS + 1 + BLOCK_ROWS + ruler.ROWS * len(lottery.rulers)


def paint_lottery(sheet: Sheet, lottery: Lottery) -> None:
    """Draw the miners in a row, the blocks below them, and the rulers at the foot."""
    spare = max(0, sheet.height - count_rows(lottery))
    gap = int(spare >= GAPS)
    y = (spare - GAPS * gap) // 2
    widths = [_measure(miner) for miner in lottery.miners]
    extra = (sheet.width - sum(widths)) // len(widths)
    x = 0
    for miner, width in zip(lottery.miners, widths, strict=True):
        _draw_miner(sheet, miner, x, y, width + extra)
        x += width + extra
    y += MINER_ROWS + gap
    sheet.put(sheet.put(0, y, f"{lottery.label}  ", "muted"), y, lottery.reading, "yours")
    for index, state in enumerate(lottery.blocks):
        row, column = divmod(index, COLUMNS)
        sheet.put(2 * column, y + 1 + row, *BLOCKS[state])
    y += 1 + BLOCK_ROWS + gap
    for index, scale in enumerate(lottery.rulers):
        ruler.paint_ruler(sheet, scale, y + index * ruler.ROWS)


def _measure(miner: Miner) -> int:
    return max(len(miner.label) + 6, 2 * miner.machines + 3, len(miner.note) + 2)


def _draw_miner(sheet: Sheet, miner: Miner, x: int, y: int, width: int) -> None:
    pen = "muted" if miner.state == "plain" else STATE_PENS[miner.state]
    sheet.frame((x, y, width, MINER_ROWS), miner.state, title=miner.label)
    machines = " ".join(MACHINE * miner.machines)
    sheet.put(x + (width - len(machines)) // 2, y + 1, machines, pen)
    sheet.put(x + (width - len(miner.note)) // 2, y + 2, miner.note, pen)
