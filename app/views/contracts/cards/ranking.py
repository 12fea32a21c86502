"""Chooses who gets a row of their own in a picture."""

from collections.abc import Mapping
from typing import NamedTuple

from app.views.contracts.cards.cast import Cast
from chain.units import Address


class Share(NamedTuple):
    """What one holder has, or several together."""

    label: str
    amount: int
    holders: tuple[Address, ...]


def rank(amounts: Mapping[Address, int], cast: Cast, rows: int) -> list[Share]:
    """Return the user's amount and then the largest. Those that don't fit are added up in the last row."""
    holders = sorted(amounts, key=lambda address: (address != cast.you, -amounts[address]))
    named = holders if len(holders) <= rows else holders[: rows - 1]
    shares = [Share(cast.name(address), amounts[address], (address,)) for address in named]
    if others := tuple(holders[len(named) :]):
        shares.append(Share(f"{len(others)} others", sum(amounts[address] for address in others), others))
    return shares
