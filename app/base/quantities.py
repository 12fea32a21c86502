"""Finds numbers with their units in a text, and rounds one that is wider than its place."""

import re
from collections.abc import Iterator
from decimal import ROUND_CEILING, ROUND_FLOOR, Context, Decimal
from typing import Final

_SYMBOL: Final = r"[a-z]{0,2}[A-Z]{2}\w*(?:[^\s\w.,…]\w+)?"
"""That of the coin or of a token, with the tag that tells it from a look-alike."""
_UNITS: Final = (
    "[µm]?s|min|h|d|(?:second|minute|hour|day|week|month|year)s?",
    "[kMGT]?B|bytes?|bits?|tx",
    "[kMGTPE]?H(?:/s)?|[kMGTPE]",
    "gas|g?wei",
    "[kMGT]?(?:Wh?|J)",
    f"coins?|tokens?|{_SYMBOL}",
)
_UNIT: Final = rf"(?:%|(?:{'|'.join(_UNITS)})(?![\w']))"
SPACE_IN_NUMBER: Final = (
    rf" (?:(?<=\d )(?=\d{{3}}(?!\d)|{_UNIT})"
    r"|(?:(?<=\d min )|(?<=\d [hd] ))(?=\d\d? (?:s|min|h)\b)"
    r"|(?<=\d [kMG] )(?=gas\b))"
)
"""A space at which no line breaks: those in ``7 777.03 CR``, ``22 %`` and ``1 min 21 s``."""
QUANTITY: Final = re.compile(
    rf"(?<![\w…])[#n+−-]?(?!00\d)\d{{1,24}}(?:[.,:/]\d+|e-?\d+|{SPACE_IN_NUMBER}(?:\d+|{_UNIT}))*[kMGT′]?(?![\w…])"
)
"""A number with its sign and unit, a time, or the name of a block or a node. The digits of a hash are none of these."""
AMOUNT: Final = re.compile(rf"(?<![\w….#])[+−]?\d+(?: \d{{3}})*(?:\.\d+)?(?:e-\d+)? {_SYMBOL}")
"""A number of coins or tokens."""
_DECIMAL: Final = re.compile(
    r"(?P<sign>[^\w#]{0,3})(?P<number>(?:0|[1-9]\d{0,8}(?: \d{3})*)(?:\.\d+)?(?:e-\d+)?)(?P<unit>(?: ?%| \D\S*)?)"
)
_INTEGER: Final = re.compile(r"(?P<sign>[+−-]?)(?P<number>\d+(?: \d{3})*(?:\.\d+)?(?:e\d{1,2})?)(?P<unit> ether| wei|)")
"""An exact number as contracts' values are written: ``1 600``, ``1.6e18``, ``1.6 ether``."""
_TIME: Final = re.compile(r"(.*\d:\d\d)\.\d+|(day \d+ \d\d:\d\d):\d\d|(\W?\d+ (?:min|h|d)) \d+ (?:s|min|h)")
"""A time or a span. The group is what remains without its smallest part."""
_PREFIXES: Final = {3: "k", 6: "M", 9: "G", 12: "T"}
_EXACT: Final = Context(prec=200)


def round_to_fit(text: str, width: int, *, is_cost: bool = False) -> str | None:
    """Return a quantity with as many digits as fit; None if it is no quantity, or none of its forms fits.

    A cost is rounded up and all else down, so a payment with a minus sign grows. Nothing is rounded to zero.
    """
    if time := _TIME.fullmatch(text):
        short = time[1] or time[2] or time[3]
        return short if len(short) <= width else round_to_fit(short, width)
    if (found := _DECIMAL.fullmatch(text)) is None:
        return None
    sign, number, unit = found.groups()
    rounding = ROUND_CEILING if is_cost or "−" in sign or "-" in sign else ROUND_FLOOR
    forms = (sign + form + unit for form in _iter_forms(Decimal(number.replace(" ", "")), rounding))
    return next((form for form in forms if len(form) <= width), None)


def round_integer(text: str, width: int) -> str | None:
    """Return an exact number with as many digits as fit, after ``≈`` if any are lost; None if no form fits."""
    if (found := _INTEGER.fullmatch(text)) is None:
        return None
    sign, number, unit = found.groups()
    value = Decimal(number.replace(" ", ""))
    bounds = zip(_iter_forms(value, ROUND_FLOOR), _iter_forms(value, ROUND_CEILING), strict=True)
    forms = (("" if below == above else "≈") + sign + below + unit for below, above in bounds)
    return next((form for form in forms if len(form) <= width), None)


def _iter_forms(value: Decimal, rounding: str) -> Iterator[str]:
    """Yield ever shorter forms of a number: ``1 234.5``, ``1 234``, ``1.23k``, …, ``1e3``."""
    power = value.adjusted()
    if abs(power) > 80 or len(value.as_tuple().digits) > 100:  # more than any word of the EVM holds
        return

    def write(exponent: int, decimals: int) -> str:
        rounded = value.scaleb(-exponent, _EXACT).quantize(Decimal(1).scaleb(-decimals), rounding, _EXACT)
        return f"{rounded.normalize(_EXACT):,f}".replace(",", " ")

    for decimals in range(18, max(0, -power) - 1, -1):  # the first digit that isn't zero always stays
        yield write(0, decimals)
    thousands = power - power % 3
    if thousands in _PREFIXES:
        yield from (write(thousands, decimals) + _PREFIXES[thousands] for decimals in (2, 1, 0))
    yield from (f"{write(power, decimals)}e{power}" for decimals in (2, 1, 0))
