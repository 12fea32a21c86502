"""A cast: two to four parties as little pictures, and what passes between them. It is a drawing of ``flows``.

The parties sit in one or two rows, so that every arrow runs straight between neighbours.
"""

from collections.abc import Collection, Sequence
from itertools import permutations
from typing import Final, Literal, NamedTuple

from msgspec import Struct

from app.figures.model import Part
from app.figures.ruler import Ruler
from chain.errors import InvalidInput

Icon = Literal[
    "person", "people", "thief", "shop", "bank", "contract", "wallet", "key", "lock", "coins", "block", "chain", "node",
    "network", "miner", "document", "phone", "house", "judge", "factory", "hash", "clock", "vote",
]  # fmt: skip
Seats = tuple[tuple[str, ...], ...]
"""Rows of ids. A member that fills its row is repeated."""
Pair = frozenset[str]


class Member(Part, frozen=True):
    """A party. Its label is its name."""

    icon: Icon
    note: str = ""
    is_chosen: bool = False


class Link(Part, frozen=True):
    """An arrow between two members, by their ids."""

    source: str
    target: str
    note: str = ""


class Cast(Struct, frozen=True, kw_only=True):
    """The members and arrows that can be seen. The seats also keep room for those that can't yet."""

    members: tuple[Member, ...]
    links: tuple[Link, ...]
    seats: Seats
    wide_seats: Seats
    """For a painter that has room for arrows between three in a row."""
    ruler: Ruler | None = None


class Seating(NamedTuple):
    """Rows of seats, and the pairs of seats that an arrow can join."""

    rows: str
    pairs: str
    is_wide: bool = False


SEATINGS: Final = {
    2: [Seating("01", "01")],
    3: [
        Seating("012", ""),
        Seating("012", "01 12", is_wide=True),
        Seating("00 12", "01 02"),
        Seating("01 22", "01 02 12"),
    ],
    4: [
        Seating("01 23", "01 02 13 23"),
        Seating("01 32", "01 12 23 03"),
        Seating("000 123", "01 02 03 12 23"),
        Seating("012 333", "03 13 23 01 12"),
    ],
}
"""By the number of members, the plainest first."""


def find_seats(ids: Sequence[str], joined: Collection[Pair], *, is_wide: bool) -> Seats:
    """Return seats on which all who are joined are neighbours, in their own order if possible. Raises InvalidInput."""
    seatings = [seating for seating in SEATINGS[len(ids)] if is_wide or not seating.is_wide]
    for order in permutations(ids):
        for seating in seatings:
            neighbours = {frozenset(order[int(seat)] for seat in pair) for pair in seating.pairs.split()}
            if neighbours.issuperset(joined):
                return tuple(tuple(order[int(seat)] for seat in row) for row in seating.rows.split())
    sentence = "At least one pair of parties must have no arrow between them."
    raise InvalidInput(
        "arrows", "between all four parties", "such as leave at least one pair without an arrow", sentence=sentence
    )
