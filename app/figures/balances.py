"""A token's table, which a tally can show above its columns. Sizes are shares of the longest possible bar."""

import msgspec

from app.figures.model import Part


class Balance(Part, frozen=True, kw_only=True):
    """A holder's row."""

    amount: str
    share: str
    size: float = 0
    """What the holder has both before and after the step."""
    change: float = 0
    """What is added to that or, if negative, taken away."""


class Handle(msgspec.Struct, frozen=True):
    """The end of a row that is dragged, and how far it can go."""

    row: str
    control: str
    least: float
    most: float


class Table(msgspec.Struct, frozen=True, kw_only=True):
    """All that a token's contract records."""

    title: str
    power: str
    """What precedes the minter's name: “May mint:”."""
    minter: Part
    rows: tuple[Balance, ...]
    total: Balance
    is_planned: bool
    """Whether the changes haven't happened yet."""
    handle: Handle | None = None
    tabs: tuple[Part, ...] = ()
    """The tokens that can be looked up."""
