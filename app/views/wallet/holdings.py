"""The tokens of an account, and how amounts of them are typed."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import product
from typing import Final, NamedTuple

from app.base.formatting import OtherUnit
from app.base.text import clean
from app.run.blocks.movements import read_transfer
from app.run.payments.token_units import COIN_UNITS, are_alike, assign_units
from app.run.payments.tokens import Token, read_holdings_after
from app.run.payments.transaction_view import TransactionViews
from chain.errors import ChainroomError
from chain.names import fold_name
from chain.units import COIN_SYMBOL, Address

MAX: Final = "max"
_NUMBER: Final = re.compile(rf"{MAX}|[-+−]?[\d.,_ \u066b\u066c\uff0e\uff0c]*", re.IGNORECASE)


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
    distinct = assign_units(tuple(amounts), views.world.setup.ledger)
    return tuple(
        Holding(distinct[token.address], token.unit, amount, outgoing[token.address])
        for token, amount in amounts.items()
    )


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
    if _fold(unit) in COIN_UNITS:
        return MAX if number.lower() == MAX else text, None
    if number and f" {unit}" in text:
        raise OtherUnit(text, clean(unit, 20))
    return text, None


def _fold(unit: str) -> str:
    return fold_name(unit, "NFC")


def _ask_which(number: str, unit: str, holdings: Sequence[Holding]) -> str:
    units = [holding.token.unit for holding in holdings if are_alike(holding.symbol, unit)]
    choices = " or ".join(units[:2]) + (" or another" if len(units) > 2 else "")
    if are_alike(unit, COIN_SYMBOL):
        return (
            f"A token is imitating {COIN_SYMBOL}. Write {choices} for the token, or just {clean(number, 12)} for coins."
        )
    return f"Which {clean(unit, 12)} do you mean: {choices}?" if len(units) > 1 else f"Do you mean the token {choices}?"
