"""The numbers of one call in their units, and warnings where a typed unit contradicts them.

A unit in a form only scales a number: ``10 CR`` is 10 000 000 000 of whatever the contract counts.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any, Final

from app.base.formatting import format_coins, format_count, format_span
from app.base.text import clean
from app.run.blocks.heads import get_canonical
from app.run.cache import per_world
from app.run.contracts.quantities import Counted, Measure, Quantity
from app.run.contracts.times import read_timestamp
from app.run.contracts.token_amounts import read_token_amount
from app.run.contracts.values import TIME_UNITS, UNITS, read_unit
from app.run.payments.tokens import Token, TokenReader
from chain.contracts.library import iter_matching
from chain.errors import ChainroomError
from chain.ledger.actions import Action
from chain.simulation.world import World
from chain.units import SECOND, Address, TimeUs
from chain.wallet.address import ADDRESS_BYTES

EXAMPLES: Final[dict[Measure, str]] = {
    "coins": "0.5 CR",
    "tokens": "5 ABC, with its symbol",
    "seconds": "10 minutes or 2 days",
    "timestamp": "now + 1 day",
    "number": "a number, without a unit",
}
"""What to type for each measure."""
_LONGEST_SPAN_S: Final = 10**6 * TIME_UNITS["day"]

get_typed_warnings = per_world(dict[Action, list[str]])
"""The warnings about the calls that forms have under review. A transaction no longer has the typed units."""


class CallUnits:
    """Knows what the numbers of a call count, at a point in time."""

    def __init__(
        self, counted: Counted, contract: Address | None, arguments: Sequence[Any], world: World, at_us: TimeUs
    ) -> None:
        """An argument that is not known yet is None."""
        head = get_canonical(world, at_us)
        self.counted = counted
        self._contract = contract
        self._arguments = {
            parameter.name: value for parameter, value in zip(counted.function.inputs, arguments, strict=True)
        }
        self._ledger = world.setup.ledger
        self._now_s = self._ledger.start_s + at_us // SECOND
        self._reader = TokenReader(*world.ledger.open_next(head.hash, head.block.header.time_us + 1))

    def find_token(self, quantity: Quantity, step: int = 0) -> Token | None:
        """Return the token that a quantity counts, if the call names one. ``step`` is a position along a route."""
        match quantity.token:
            case "sold":
                address = self._read_address(self._contract, "token()")
            case "token0" | "token1":
                address = self._read_address(self._arguments["pool"], f"{quantity.token}()")
            case "token_out":
                address = self._follow_route(self._arguments["pools"] or [None])
            case "route":
                address = self._follow_route(self._arguments["pools"][:step])
            case _:
                address = self._arguments.get(quantity.token)
        token = None if address is None else self._reader.read_token(address)
        return token if token is not None and token.decimals else None

    def _read_address(self, contract: Address | None, signature: str) -> Address | None:
        word = None if contract is None else self._reader.read_number(contract, signature)
        return None if word is None else Address(word.to_bytes(32)[-ADDRESS_BYTES:])

    def _follow_route(self, pools: Sequence[Address | None]) -> Address | None:
        """Return the token that comes out of the last pool; None if the route breaks off."""
        token: Address | None = self._arguments["token_in"]
        for pool in pools:
            first, second = (self._read_address(pool, signature) for signature in ("token0()", "token1()"))
            token = {first: second, second: first}.get(token)
        return token

    def write(self, quantity: Quantity, value: int, step: int = 0) -> str:
        """Return a number with its unit."""
        match quantity.measure:
            case "coins":
                return format_coins(value, self._ledger)
            case "tokens":
                token = self.find_token(quantity, step)
                return token.write(value) if token else f"{format_count(value)} units of {quantity.meaning}"
            case "seconds":
                return _write_span(value)
            case "timestamp":
                span = _write_span(abs(value - self._now_s))
                return f"timestamp {value}, " + (f"in {span}" if value >= self._now_s else f"{span} ago")
        written = quantity.pattern.format(format_count(value))
        return written.removesuffix("s") if value == 1 else written

    def write_argument(self, quantity: Quantity, value: int) -> str:
        """Return a number for a review, which must show exactly what is signed and must not change as time passes."""
        if quantity.measure == "timestamp":
            return f"timestamp {value}"
        if quantity.measure == "seconds":
            return f"{format_count(value)} seconds"
        is_scaled = quantity.measure == "coins" or self.find_token(quantity) is not None
        return self.write(quantity, value) + (f" ({format_count(value)} units)" if is_scaled else "")

    def write_results(self, values: Sequence[Any]) -> str:
        """Return the numbers that the function has returned, with their units."""
        numbers = list(_iter_numbers(values))
        quantities = self.counted.numbers.results
        if len(quantities) == 1:
            quantities *= len(numbers)
        pairs = enumerate(zip(quantities, numbers, strict=True))
        return "; ".join(self.write(quantity, number, step) for step, (quantity, number) in pairs)

    def list_warnings(self, texts: Sequence[str]) -> list[str]:
        """Return a sentence for each argument that was typed with a unit that it doesn't count."""
        warnings = []
        for (name, value), text in zip(self._arguments.items(), texts, strict=True):
            quantity = self.counted.numbers.arguments.get(name)
            if quantity is not None and not self._agrees(quantity, text, value):
                token = self.find_token(quantity)
                counts = token.unit if token else quantity.meaning.partition(":")[0]
                typed = clean(text.strip(), 40)
                warnings.append(f"{name} counts {counts}, so “{typed}” means {self.write(quantity, value)}.")
        return warnings

    def _agrees(self, quantity: Quantity, text: str, value: int) -> bool:
        unit = read_unit(text)
        measure = _find_measure(text, unit)
        if measure == "number" or quantity.read(text) == value:
            return True
        token = self.find_token(quantity)
        if token is None:
            return measure == quantity.measure
        with suppress(ChainroomError):  # its symbol may also be a unit, such as ETH
            if read_token_amount(text, token, ()) == value:
                return True
        if unit in UNITS and token.decimal_count == 18:  # as Solidity writes amounts of such tokens
            return True
        code = self._reader.host.get_code(token.address)
        return measure == "coins" and any(artifact.name == "wrapped_coin" for artifact in iter_matching(code))


def _find_measure(text: str, unit: str) -> Measure:
    """Return what a valid number counts according to the way it is typed."""
    if read_timestamp(text, 0) is not None:
        return "timestamp"
    if unit == "cr" or unit in UNITS:
        return "coins"
    if unit.removesuffix("s") in TIME_UNITS:
        return "seconds"
    return "tokens" if unit else "number"


def _write_span(span_s: int) -> str:
    return format_span(span_s * SECOND) if span_s < _LONGEST_SPAN_S else f"{format_count(span_s)} seconds"


def _iter_numbers(values: Sequence[Any]) -> Iterator[int]:
    for value in values:
        if isinstance(value, tuple | list):
            yield from _iter_numbers(value)
        elif type(value) is int:
            yield value
