"""Units and identifiers as distinct types, so that the type checker catches mix-ups.

Time is in integer microseconds since the start of the run. Money is in integers of the smallest unit; a coin has
``COIN`` units. The engine makes no decisions with floating-point numbers.
"""

from operator import index
from typing import Final, NewType, SupportsIndex

from chain.errors import InvalidInput
from chain.wording import TYPED_SPANS

TimeUs = NewType("TimeUs", int)
"""A point in virtual time, in microseconds since the start of the run."""
NodeId = NewType("NodeId", int)
"""The index of a node in its network, from 0."""
Hash = NewType("Hash", bytes)
"""A 32-byte digest of a block, transaction or state."""
Address = NewType("Address", bytes)
"""The 20-byte identifier of an account."""
Amount = NewType("Amount", int)
"""Money in the smallest unit. Units per coin depend on the run (chain/ledger/parameters.py)."""

MILLISECOND: Final = 1_000
SECOND: Final = 1_000_000
MINUTE: Final = 60 * SECOND
HOUR: Final = 60 * MINUTE
DAY: Final = 24 * HOUR

NEVER: Final = TimeUs(1 << 62)
"""A time after all others: "not reached (yet)"."""

COIN_DECIMALS: Final = 9
COIN: Final = 10**COIN_DECIMALS
"""Units per coin, unless the run sets other decimals. Consensus always uses these."""
COIN_SYMBOL: Final = "CR"

_SPAN_UNITS: Final = {"us": 1, "ms": MILLISECOND, "s": SECOND, "m": MINUTE, "h": HOUR, "d": DAY, "w": 7 * DAY}


def parse_span(text: str | SupportsIndex) -> TimeUs:
    """Return the microseconds of a duration such as ``250ms``, ``30m``, ``1h30m`` or ``7d``. Raises InvalidInput."""
    if isinstance(text, int | SupportsIndex):  # an int is found much faster
        return TimeUs(index(text))  # they are microseconds already
    rest = str(text).strip().lower()
    total_us = 0
    seen = False
    while rest:
        digits = len(rest) - len(rest.lstrip("0123456789."))
        number = rest[:digits]
        rest = rest[digits:]
        letters = len(rest) - len(rest.lstrip("umshdw"))
        unit = rest[:letters]
        rest = rest[letters:].lstrip()
        if unit not in _SPAN_UNITS or not number.replace(".", "", 1).isdecimal() or len(number) > 18:
            raise InvalidInput("span", text, TYPED_SPANS)
        whole, _, fraction = number.partition(".")
        scale = _SPAN_UNITS[unit]
        total_us += int(whole or "0") * scale + (int(fraction) * scale // 10 ** len(fraction) if fraction else 0)
        seen = True
    if not seen or total_us >= NEVER:
        raise InvalidInput("span", text, TYPED_SPANS)
    return TimeUs(total_us)


class Span(int):
    """A virtual duration in microseconds, written as text in scenarios: ``10s``, ``1h30m``."""

    def __str__(self) -> str:
        rest = int(self)
        text = ""
        for unit in ("w", "d", "h", "m", "s", "ms", "us"):
            count, rest = divmod(rest, _SPAN_UNITS[unit])
            text += f"{count}{unit}" if count else ""
        return text or "0s"


def format_time(time_us: int) -> str:
    """Format a time for display: ``day 0  02:14:37.250``."""
    days, rest = divmod(time_us, DAY)
    hours, rest = divmod(rest, HOUR)
    minutes, rest = divmod(rest, MINUTE)
    seconds, rest = divmod(rest, SECOND)
    return f"day {days}  {hours:02d}:{minutes:02d}:{seconds:02d}.{rest // MILLISECOND:03d}"


def parse_amount(text: str, coin_decimals: int = COIN_DECIMALS) -> Amount:
    """Return the units of an amount in coins, such as ``25`` or ``0.001``. Raises InvalidInput."""
    clean = text.strip().replace("_", "").replace(" ", "").replace(" ", "")
    whole, _, fraction = clean.partition(".")
    digits = whole + fraction
    if not digits.isascii() or not digits.isdecimal() or len(fraction) > coin_decimals or len(whole) > 12:
        raise InvalidInput("amount", text, f"a positive number of coins with at most {coin_decimals} decimals")
    return Amount(int(whole or "0") * 10**coin_decimals + int((fraction or "0").ljust(coin_decimals, "0")))


def format_amount(amount: int, decimals: int | None = None, coin_decimals: int = COIN_DECIMALS) -> str:
    """Format an amount in coins, with grouped digits and no trailing zeros: ``1 240.5``.

    ``coin_decimals`` are the run's decimals. ``decimals`` limits those shown; further digits are cut off, not rounded.
    """
    whole, fraction = divmod(abs(amount), 10**coin_decimals)
    tail = f"{fraction:0{coin_decimals}d}"[:decimals].rstrip("0")
    return ("-" if amount < 0 else "") + f"{whole:,}".replace(",", " ") + (f".{tail}" if tail else "")
