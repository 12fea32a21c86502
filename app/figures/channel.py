"""A queue that stays off the chain: a deposit with a border, the vouchers that move it, and what the chain sees."""

from msgspec import Struct

from app.figures.model import Part


class Entry(Part, frozen=True):
    """A transaction on the chain."""

    lines: tuple[str, ...]
    """What it does."""


class Channel(Struct, frozen=True, kw_only=True):
    """The vouchers are the rows in the figure's box, newest first. Its ``limit`` is the length of the deposit."""

    heading: str
    payee: Part
    payer: Part
    border: float
    """The payee's share of the deposit."""
    control: str = ""
    """The drag that moves the border."""
    link: str
    """The words on the way from the voucher that is handed in to the closing."""
    chain: str
    """The title of the chain."""
    opening: Entry
    between: str
    """What the blocks after the opening contain."""
    closing: Entry
