"""Fits a table's cell into its column, in the way that suits what it holds."""

from functools import lru_cache
from typing import Final

from app.base.models import CellKind
from app.base.quantities import round_integer, round_to_fit
from app.base.text import abridge, clean

_MAX_NUMBER_CELLS: Final = 120


def shorten_cell(text: str, width: int, kind: CellKind) -> str:
    """Return a cell's text without unsafe characters, in at most ``width`` cells."""
    if kind == "text":
        return clean(text, width)
    may_round = kind != "sentence" and width < len(text) <= _MAX_NUMBER_CELLS
    rounded = _round(text, width, kind) if may_round else None
    return abridge(rounded or text, width)


@lru_cache(maxsize=1024)
def _round(text: str, width: int, kind: CellKind) -> str | None:
    return round_integer(text, width) if kind == "integer" else round_to_fit(text, width, is_cost=kind == "cost")
