"""Screenshots as PNG, for chats and slides that can't show SVG."""

from importlib.util import find_spec
from typing import Final

FONTS: Final = "Fira Code, Menlo, Consolas, DejaVu Sans Mono, Noto Sans Mono, Liberation Mono, monospace"
"""Tried in this order."""


def can_draw() -> bool:
    """Return whether PNG is possible. It is not in a browser tab."""
    return find_spec("resvg_py") is not None


def build_png(svg: str) -> bytes:
    """Return a screenshot in SVG as PNG."""
    import resvg_py

    return bytes(resvg_py.svg_to_bytes(svg_string=svg.replace("Fira Code, monospace", FONTS)))
