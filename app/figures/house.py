"""A house in shares, as which a tally can be drawn: what the chain records inside a frame, and the rest outside."""

import msgspec

from app.figures.model import Part


class Party(Part, frozen=True):
    """A holder of shares, or someone outside the chain."""

    note: str
    shares: int = 0
    is_paid: bool = False
    """Whether rent flows to them."""


class House(msgspec.Struct, frozen=True, kw_only=True):
    """Each share is a window. They are counted column by column, in the order of the holders."""

    roof: str
    roof_note: str
    holders: tuple[Party, ...]
    outsiders: tuple[Party, ...]
    """The tenant, if there is one, comes first."""
    register: Part
    entries: tuple[str, ...]
    """The register's lines. The last one is in force."""
    is_rented: bool
    """Whether rent flows into the contract."""
    is_planned: bool = False
    """Whether the first holder's shares aren't bought yet."""
    drag: str = ""
    """The control whose value is the number of the first holder's shares."""
