"""The tokens of an account, each with a unit that means nothing else, and how amounts of them are typed.

Anybody can make a token with any symbol. One that could be taken for another of the account's, for the coin or for a
part of a number gets the end of its address, as in ``PZZ@ctm5``, and has to be typed that way.
"""

import re
import unicodedata
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import count, product
from typing import Final, NamedTuple

from app.base.formatting import OtherUnit
from app.base.text import clean
from app.run.address_holders import fold_name, write_address
from app.run.contracts.tokens import Token, get_token_after, read_holdings_after, read_transfer
from app.run.payments.transaction_view import TransactionViews
from chain.errors import ChainroomError
from chain.ledger.parameters import LedgerParameters
from chain.units import COIN_SYMBOL, Address

MAX: Final = "max"
_TAG: Final = "@"
_TAG_LETTERS: Final = 4
_NUMBER: Final = re.compile(rf"{MAX}|[-+−]?[\d.,_ \u066b\u066c\uff0e\uff0c]*", re.IGNORECASE)
_SAME_SHAPES: Final = str.maketrans("01l", "oii")
_COIN_UNITS: Final = ("", COIN_SYMBOL.casefold())


class Holding(NamedTuple):
    """What an account has of a token. Amounts are in the token's smallest units."""

    token: Token
    """Its symbol is the wallet's unit for it."""
    symbol: str
    """The unit that its author chose."""
    amount: int
    outgoing: int
    """In pending transfers to others."""

    @property
    def spendable(self) -> int:
        return max(0, self.amount - self.outgoing)


def list_holdings(views: TransactionViews, owner: Address) -> tuple[Holding, ...]:
    """Return an account's tokens as a node sees them, oldest first."""
    amounts = read_holdings_after(views.world, owner, views.head)
    if not amounts:
        return ()
    outgoing = Counter[Address | None]()
    for signed in views.get_sent(owner).pending:
        action = signed.transaction.action
        if (transfer := read_transfer(action)) and transfer.recipient != owner:
            outgoing[action.recipient] += transfer.amount
    distinct = _assign_units(list(amounts), views.world.setup.ledger)
    return tuple(
        Holding(distinct[token.address], token.unit, amount, outgoing[token.address])
        for token, amount in amounts.items()
    )


def find_token(views: TransactionViews, owner: Address, address: Address) -> Token | None:
    """Return a token with the unit that it has in an account's wallet, or would have if the account held any."""
    token = get_token_after(views.world, address, views.head)
    if token is None:
        return None
    tokens = dict.fromkeys((*read_holdings_after(views.world, owner, views.head), token))
    return _assign_units(list(tokens), views.world.setup.ledger)[address]


def _assign_units(tokens: Sequence[Token], ledger: LedgerParameters) -> dict[Address, Token]:
    addresses = tuple(write_address(token.address, ledger).lower() for token in tokens)
    units = choose_units(tuple(token.unit for token in tokens), addresses)
    return {token.address: token._replace(symbol=unit) for token, unit in zip(tokens, units, strict=True)}


@lru_cache(maxsize=256)
def choose_units(symbols: tuple[str, ...], addresses: tuple[str, ...]) -> tuple[str, ...]:
    """Return a unit for each of an account's tokens."""
    letters = next(size for size in count(_TAG_LETTERS) if len({text[-size:] for text in addresses}) == len(addresses))
    units = []
    for index, (symbol, address) in enumerate(zip(symbols, addresses, strict=True)):
        others = (*_COIN_UNITS, *symbols[:index], *symbols[index + 1 :])
        is_unclear = _TAG in symbol or any(_are_alike(symbol, other) for other in others)
        units.append(f"{symbol}{_TAG}{address[-letters:]}" if is_unclear else symbol)
    return tuple(units)


def _are_alike(symbol: str, other: str) -> bool:
    """Return whether one symbol may be taken for the other. In doubt it may, which only makes a unit longer."""
    return any(
        len(first) == len(second) and all(map(_are_confusable, first, second))
        for first, second in product(_list_shapes(symbol), _list_shapes(other))
    )


def _list_shapes(symbol: str) -> list[str]:
    """Return the letters that a reader notices, with and without the digits that could belong to the amount."""
    folded = fold_name(symbol).casefold()
    letters = "".join(letter for letter in folded if unicodedata.category(letter)[0] in "LNS")
    return [text.translate(_SAME_SHAPES) for text in (letters, re.sub(r"^\d+", "", letters))]


def _are_confusable(letter: str, other: str) -> bool:
    """Any narrow letter of another alphabet may imitate a Latin one: a browser tab lacks Unicode's table of them."""
    low, high = sorted((letter, other))
    is_foreign = high.isalpha() and not high.isascii() and unicodedata.east_asian_width(high) != "W"
    return low == high or (low.isascii() and is_foreign)


def iter_splits(text: str) -> Iterator[tuple[str, str]]:
    """Yield each way to read a text as a number and a unit, the longest number first: a unit may begin with a digit."""
    text = " ".join(text.split())
    longest = number.end() if (number := _NUMBER.match(text)) else 0
    for end in range(longest, -1, -1):
        if end in (0, longest) or text[end] == " ":
            yield text[:end].strip(), text[end:].strip()


def read_unit(text: str, holdings: Sequence[Holding]) -> tuple[str, Holding | None]:
    """Return the number in a typed amount and its token, or else the text and None. Raises ChainroomError."""
    if text.strip().lower() == MAX:  # even if a token is called so
        return MAX, None
    splits = list(iter_splits(text))
    for (number, unit), holding in product(splits, holdings):
        if _fold(unit) == _fold(holding.token.unit):
            return number, holding
    for (number, unit), holding in product(splits, holdings):
        if number and _fold(unit) == _fold(holding.symbol):
            raise ChainroomError(_ask_which(number, unit, holdings))
    number, unit = splits[0]
    if _fold(unit) in _COIN_UNITS:
        return MAX if number.lower() == MAX else text, None
    if number and f" {unit}" in text:
        raise OtherUnit(text, clean(unit, 20))
    return text, None


def _fold(unit: str) -> str:
    return fold_name(unit, "NFC")


def _ask_which(number: str, unit: str, holdings: Sequence[Holding]) -> str:
    units = [holding.token.unit for holding in holdings if _are_alike(holding.symbol, unit)]
    choices = " or ".join(units[:2]) + (" or another" if len(units) > 2 else "")
    if _are_alike(unit, COIN_SYMBOL):
        return f"A token imitates {COIN_SYMBOL}: write {choices} for it, or only {clean(number, 12)} for coins."
    return f"Which {clean(unit, 12)} do you mean: {choices}?" if len(units) > 1 else f"Do you mean the token {choices}?"
