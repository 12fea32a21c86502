"""What each number of the token sale, the router and the auction counts. An ABI only says ``uint256``.

These contracts are recognised by their code, in any rules version. Nothing is guessed for others.
"""

import re
from collections.abc import Mapping
from typing import Final, Literal, NamedTuple

from chain.contracts.abi import Function
from chain.contracts.library import iter_matching

Measure = Literal["coins", "tokens", "seconds", "timestamp", "number"]
TokenRole = Literal["", "token_", "token_in", "pool", "sold", "token0", "token1", "token_out", "route"]
"""Where a call names a token: in the argument of this name, in the sale, in its pool, or along its route."""


class Quantity(NamedTuple):
    """What a number counts."""

    measure: Measure
    meaning: str
    """Completes "It counts …"."""
    token: TokenRole = ""
    pattern: str = "{}"
    """How a plain number is written."""

    def read(self, text: str) -> int | None:
        """Return a number that is typed as it is written, such as ``10 lots``; None for any other text."""
        found = re.search(r"[0-9]{1,70}", text)
        if found is None:
            return None
        written = self.pattern.format(found[0])
        return int(found[0]) if text.strip().lower() in (written, written.removesuffix("s")) else None


_COINS: Final = Quantity("coins", "coins")
_SECONDS: Final = Quantity("seconds", "seconds from now")
_MOMENT: Final = Quantity("timestamp", "seconds on the chain's clock")
_LOTS: Final = Quantity("number", "lots", pattern="{} lots")
_DEED: Final = Quantity("number", "deeds from 1: the deed's number", pattern="deed #{}")
_AUCTION: Final = Quantity("number", "auctions from 0: its number", pattern="auction #{}")
_IN: Final = Quantity("tokens", "the token paid, token_in", "token_in")
_OUT: Final = Quantity("tokens", "the token received", "token_out")
_TOKEN0: Final = Quantity("tokens", "the pool's token0", "token0")
_TOKEN1: Final = Quantity("tokens", "the pool's token1", "token1")
_SHARES: Final = Quantity("tokens", "the pool's shares", "pool")
_ROUTE: Final = Quantity("tokens", "each token of the route", "route")
_ONE: Final = Quantity("tokens", "one token")
_OTHER: Final = Quantity("tokens", "the other token")


class Numbers(NamedTuple):
    """The numbers of a function."""

    arguments: Mapping[str, Quantity] = {}
    results: tuple[Quantity, ...] = ()
    """In the order in which it returns them. A list of numbers has one."""


QUANTITIES: Final[Mapping[str, Mapping[str, Numbers]]] = {
    "token_sale": {
        "": Numbers(
            {
                "tokens_per_lot_": Quantity("tokens", "the tokens in one lot", "token_"),
                "price_per_lot_": _COINS._replace(meaning="the coins for one lot"),
                "cap": _LOTS._replace(meaning="lots: the most that are sold"),
                "goal": _LOTS._replace(meaning="lots: the fewest that must sell"),
                "end_s": _MOMENT,
            }
        ),
        "buy": Numbers(results=(_LOTS,)),
        "raised": Numbers(results=(_COINS,)),
        "tokens_per_lot": Numbers(results=(Quantity("tokens", "the token on sale", "sold"),)),
        "price_per_lot": Numbers(results=(_COINS,)),
        "cap_lots": Numbers(results=(_LOTS,)),
        "goal_lots": Numbers(results=(_LOTS,)),
        "deadline_s": Numbers(results=(_MOMENT,)),
        "sold_lots": Numbers(results=(_LOTS,)),
        "lots_of": Numbers(results=(_LOTS,)),
    },
    "router": {
        "swap_exact_in": Numbers({"amount_in": _IN, "least_out": _OUT, "deadline_s": _MOMENT}, (_OUT,)),
        "swap_exact_out": Numbers({"amount_out": _OUT, "most_in": _IN, "deadline_s": _MOMENT}, (_IN,)),
        "add_liquidity": Numbers(
            {"wanted0": _TOKEN0, "wanted1": _TOKEN1, "least0": _TOKEN0, "least1": _TOKEN1, "deadline_s": _MOMENT},
            (_TOKEN0, _TOKEN1, _SHARES),
        ),
        "remove_liquidity": Numbers(
            {"liquidity": _SHARES, "least0": _TOKEN0, "least1": _TOKEN1, "deadline_s": _MOMENT}, (_TOKEN0, _TOKEN1)
        ),
        "get_amounts_out": Numbers({"amount_in": _IN}, (_ROUTE,)),
        "get_amounts_in": Numbers({"amount_out": _OUT}, (_ROUTE,)),
        "quote": Numbers({"amount": _ONE, "reserve": _ONE, "other_reserve": _OTHER}, (_OTHER,)),
        "getAmountOut": Numbers({"amount_in": _ONE, "reserve_in": _ONE, "reserve_out": _OTHER}, (_OTHER,)),
        "getAmountIn": Numbers({"amount_out": _OTHER, "reserve_in": _ONE, "reserve_out": _OTHER}, (_ONE,)),
    },
    "auction": {
        "start": Numbers(
            {"deed": _DEED, "minimum": _COINS._replace(meaning="coins: the lowest first bid"), "for_s": _SECONDS},
            (_AUCTION,),
        ),
        "bid": Numbers({"auction": _AUCTION}),
        "settle": Numbers({"auction": _AUCTION}),
        "withdraw": Numbers(results=(_COINS,)),
        "get_least_bid": Numbers({"auction": _AUCTION}, (_COINS,)),
        "EXTENSION_S": Numbers(results=(_SECONDS,)),
        "RAISE_PART": Numbers(results=(Quantity("number", "parts of a bid", pattern="1/{} of the last bid"),)),
        "auctions": Numbers({"arg0": _AUCTION}, (_DEED, _COINS, _MOMENT, _COINS)),
        "auction_count": Numbers(results=(Quantity("number", "auctions", pattern="{} started so far"),)),
        "owed": Numbers(results=(_COINS,)),
    },
}
"""By contract and function. The constructor has no name."""


class Counted(NamedTuple):
    """A function of the table."""

    function: Function
    """As the library has it. A copy with the same code may name its parameters differently."""
    numbers: Numbers

    def get_argument(self, position: int) -> Quantity | None:
        """Return what an argument counts; None if it is no number."""
        return self.numbers.arguments.get(self.function.inputs[position].name)


def find_counted(code: bytes, function: Function) -> Counted | None:
    """Return the table's entry for a function of a deployed code, or for the constructor of an initcode."""
    for artifact in iter_matching(code, creates=not function.name):
        for own in (artifact.abi.constructor, *artifact.abi.functions):
            numbers = QUANTITIES.get(artifact.name, {}).get(own.name)
            if numbers is not None and own.signature == function.signature:
                return Counted(own, numbers)
    return None
