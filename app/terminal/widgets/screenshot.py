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
_PLAIN_SVG: Final = (
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 2 {terminal_width} {terminal_height}">'
    "<style>{styles}</style><defs>{lines}</defs>{backgrounds}"
    f'<g font-family="{FONTS}" font-size="{{char_height}}">{{matrix}}</g></svg>'
)
"""A template for Rich, whose own draws a window and loads a font."""


def build_plain_svg(rows: Sequence[Strip]) -> str:
    """Return rows of a screen as SVG."""
    console = Console(file=StringIO(), width=rows[0].cell_length, record=True, legacy_windows=False)
    console.print(SegmentLines([list(row.simplify()) for row in rows], new_lines=True), end="")
    return console.export_svg(code_format=_PLAIN_SVG)


def can_draw() -> bool:
    """Return whether PNG is possible. It is not in a browser tab."""
    return find_spec("resvg_py") is not None


def build_png(svg: str) -> bytes:
    """Return a screenshot in SVG as PNG."""
    import resvg_py

    return bytes(resvg_py.svg_to_bytes(svg_string=svg.replace("Fira Code, monospace", FONTS)))
