"""A queue in several futures: in each, a row of the coming blocks shows how long a transaction waits."""

from typing import Final

from msgspec import Struct

from app.figures.model import Part, State

MAX_FUTURES: Final = 8


class Future(Part, frozen=True):
    """Its label says how it ends."""

    blocks: tuple[State, ...]
    """``yours`` before the transaction is sent, ``broken`` if it is left out, and ``holds`` where it is taken."""


class Futures(Struct, frozen=True, kw_only=True):
    """All rows have equally many blocks. The figure's box is their heading."""

    rows: tuple[Future, ...]
    key: tuple[Part, ...]
    """What the states of the blocks mean."""
    deadline: int | None = None
    """The number of blocks before a line."""
    deadline_label: str = ""
