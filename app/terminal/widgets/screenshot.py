"""Screenshots without a window around them, and as PNG, for chats and slides that can't show SVG."""

from collections.abc import Sequence
from importlib.util import find_spec
from io import StringIO
from typing import Final

from rich.console import Console
from rich.segment import SegmentLines
from textual.strip import Strip

FONTS: Final = "Fira Code, Menlo, Consolas, DejaVu Sans Mono, Noto Sans Mono, Liberation Mono, monospace"
"""Tried in this order."""
_PLAIN_CONTENT: Final = (
    "<style>{styles}</style><defs>{lines}</defs>{backgrounds}"
    f'<g font-family="{FONTS}" font-size="{{char_height}}">{{matrix}}</g>'
)
"""A template for Rich, whose own draws a window and loads a font."""
_TOP: Final = 1.5
_CELL_WIDTH: Final = 12.2
_CELL_HEIGHT: Final = 24.4
"""Where Rich draws the cells."""


def build_plain_svg(rows: Sequence[Strip]) -> str:
    """Return rows of a screen as SVG, without a margin."""
    cells = rows[0].cell_length
    console = Console(file=StringIO(), width=cells, record=True, legacy_windows=False)
    console.print(SegmentLines([list(row.simplify()) for row in rows], new_lines=True), end="")
    box = f"0 {_TOP} {cells * _CELL_WIDTH:g} {len(rows) * _CELL_HEIGHT:g}"
    content = console.export_svg(code_format=_PLAIN_CONTENT)
    return f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="{box}">{content}</svg>'


def can_draw() -> bool:
    """Return whether PNG is possible. It is not in a browser tab."""
    return find_spec("resvg_py") is not None


def build_png(svg: str, width: int | None = None) -> bytes:
    """Return a screenshot in SVG as PNG, scaled to a width in pixels if one is given."""
    import resvg_py

    return bytes(resvg_py.svg_to_bytes(svg_string=svg.replace("Fira Code, monospace", FONTS), width=width))
