"""A unit for each of an account's tokens that means nothing else.

Anybody can make a token with any symbol. One that could be taken for another of the account's, for the coin or for a
part of a number gets the end of its address, as in ``PZZ@ctm5``, and has to be typed that way.
"""

import re
import unicodedata
from collections.abc import Mapping
from functools import lru_cache
from itertools import count, product
from typing import Final

from app.run.address_holders import write_address
from app.run.payments.tokens import Token
from chain.ledger.parameters import LedgerParameters
from chain.names import fold_name
from chain.units import COIN_SYMBOL, Address

TAG: Final = "@"
TAG_LETTERS: Final = 4
_SAME_SHAPES: Final = str.maketrans("01l", "oii")
COIN_UNITS: Final = ("", COIN_SYMBOL.casefold())


@lru_cache(maxsize=256)
def assign_units(tokens: tuple[Token, ...], ledger: LedgerParameters) -> Mapping[Address, Token]:
    """Return an account's tokens by address, each with its unit as its symbol."""
    addresses = tuple(write_address(token.address, ledger).lower() for token in tokens)
    units = choose_units(tuple(token.unit for token in tokens), addresses)
    return {token.address: token._replace(symbol=unit) for token, unit in zip(tokens, units, strict=True)}


def choose_units(symbols: tuple[str, ...], addresses: tuple[str, ...]) -> tuple[str, ...]:
    """Return a unit for each of an account's tokens."""
    letters = next(size for size in count(TAG_LETTERS) if len({text[-size:] for text in addresses}) == len(addresses))
    units = []
    for index, (symbol, address) in enumerate(zip(symbols, addresses, strict=True)):
        others = (*COIN_UNITS, *symbols[:index], *symbols[index + 1 :])
        is_unclear = TAG in symbol or any(are_alike(symbol, other) for other in others)
        units.append(f"{symbol}{TAG}{address[-letters:]}" if is_unclear else symbol)
    return tuple(units)


def distinguish_from_coin(token: Token) -> Token:
    """Return a token with a unit that can't be taken for the coin, also before it has an address for a tag."""
    return token._replace(symbol=f"{token.unit} (token)") if are_alike(token.unit, COIN_SYMBOL) else token


def are_alike(symbol: str, other: str) -> bool:
    """Return whether one symbol may be taken for the other. In doubt it may, which only makes a unit longer."""
    return any(
        len(first) == len(second) and all(map(_are_confusable, first, second, strict=True))
        for first, second in product(list_shapes(symbol), list_shapes(other))
    )


def list_shapes(symbol: str) -> list[str]:
    """Return the letters that a reader notices, with and without the digits that could belong to the amount."""
    folded = fold_name(symbol).casefold()
    letters = "".join(letter for letter in folded if unicodedata.category(letter)[0] in "LNS")
    return [text.translate(_SAME_SHAPES) for text in (letters, re.sub(r"^\d+", "", letters))]


def _are_confusable(letter: str, other: str) -> bool:
    """Any narrow letter of another alphabet may imitate a Latin one: a browser tab lacks Unicode's table of them."""
    low, high = sorted((letter, other))
    is_foreign = high.isalpha() and not high.isascii() and unicodedata.east_asian_width(high) != "W"
    return low == high or (low.isascii() and is_foreign)
