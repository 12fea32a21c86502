"""A stretch of the chain as SVG, for handouts and notebooks."""

from collections.abc import Sequence
from html import escape
from typing import Final, Protocol
from unicodedata import category, east_asian_width

MAX_ROWS: Final = 4
COLUMN: Final = 60
ROW: Final = 50
BLOCK_WIDTH: Final = 48
BLOCK_HEIGHT: Final = 42
"""Lengths in the picture of the chain."""
NAME_CELLS: Final = 8
STATES: Final = {
    "final": "hard to reverse",
    "chain": "in the chain",
    "rival": "on a rival branch",
    "lost": "stale",
}
CHAIN_STYLE: Final = """
.chainroom text { fill: currentColor; text-anchor: middle; font-size: 8.5px }
.chainroom text.height { font-size: 13px; font-weight: bold }
.chainroom .link { fill: none; stroke: currentColor; opacity: .7 }
.chainroom rect { fill: none; stroke: currentColor; stroke-width: 1.2 }
.chainroom rect.final { fill: currentColor; fill-opacity: .16 }
.chainroom rect.rival { stroke-width: 3 }
.chainroom rect.lost { stroke-opacity: .6; stroke-dasharray: 3 2 }
"""
"""Uses only the colour of the text around it, so it suits any theme, and a photocopier."""


class DrawnBlock(Protocol):
    """What the picture shows of a block."""

    id: str
    parent: str | None
    height: int
    name: str
    """The name of the block's maker, or nothing for genesis."""
    payments: int

    @property
    def state(self) -> str:
        """A key of ``STATES``."""


def _count_cells(text: str) -> int:
    letters = [letter for letter in text if category(letter) not in ("Mn", "Me")]  # an accent takes no room
    return sum(2 if east_asian_width(letter) in ("W", "F") else 1 for letter in letters)


def _shorten(name: str) -> str:
    """Return the printable part of a name, cut to the width of a block."""
    shown = "".join(filter(str.isprintable, name))
    if _count_cells(shown) <= NAME_CELLS:
        return shown
    while _count_cells(shown) >= NAME_CELLS:
        shown = shown[:-1]
    return f"{shown.rstrip()}…"


def _assign_rows(blocks: Sequence[DrawnBlock]) -> dict[str | None, int]:
    """Give each block the row of its parent, or the first free one below."""
    rows: dict[str | None, int] = {}
    ends: dict[int, int] = {}
    for block in blocks:
        row = rows.get(block.parent, 0)
        if ends.get(row, -1) >= block.height:
            while row in ends and ends[row] >= block.height - 1:
                row += 1
        rows[block.id] = row
        ends[row] = block.height
    return rows


def draw_chain(blocks: Sequence[DrawnBlock], columns: int) -> str:
    """Return an SVG picture with a column for each height, and at most ``MAX_ROWS`` branches."""
    rows = _assign_rows(blocks)
    shown = [block for block in blocks if rows[block.id] < MAX_ROWS]
    gap = COLUMN - BLOCK_WIDTH
    parts = []
    for block in shown:
        x = (block.height - blocks[0].height) * COLUMN + gap
        y = rows[block.id] * ROW + 2
        if block.parent is not None:
            rise = (rows[block.id] - rows.get(block.parent, rows[block.id])) * ROW
            parts.append(f'<path class="link" d="M{x} {y + BLOCK_HEIGHT // 2}h{-gap // 2}v{-rise}h{-gap // 2}"/>')
        size = f'width="{BLOCK_WIDTH}" height="{BLOCK_HEIGHT}"'
        parts.append(
            f'<g transform="translate({x + BLOCK_WIDTH // 2} {y})">'
            f'<rect class="{block.state}" x="{-BLOCK_WIDTH // 2}" {size} rx="4"/>'
            f'<text class="height" y="15">{block.height}</text>'
            f'<text y="26">{escape(_shorten(block.name or "start"))}</text>'
            f'<text y="36">{block.payments} tx</text></g>'
        )
    height = (max(rows[block.id] for block in shown) + 1) * ROW
    label = f"Blocks {blocks[0].height} to {blocks[-1].height}"
    return f'<svg role="img" aria-label="{label}" viewBox="0 0 {columns * COLUMN + 2} {height}">{"".join(parts)}</svg>'


def draw_key(blocks: Sequence[DrawnBlock], labels: dict[str, str] = STATES) -> str:
    """Return HTML that explains the states of these blocks."""
    states = {block.state for block in blocks}
    return "".join(
        f'<span><svg viewBox="0 0 14 14"><rect class="{state}" x="2" y="2" width="10" height="10"/></svg>{text}</span>'
        for state, text in labels.items()
        if state in states
    )
