"""Format times, amounts, hashes and node names, and parse typed times and amounts."""

import re
from collections.abc import Iterable, Sequence
from decimal import Decimal
from itertools import groupby
from math import floor, log10
from typing import Final, NamedTuple

from rich.cells import cell_len

from app.base.models import Column
from app.base.text import clean
from chain import units
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput
from chain.ledger.parameters import LedgerParameters
from chain.names import NAME_CELLS, fold_name
from chain.simulation.world import World
from chain.units import (
    COIN_DECIMALS,
    COIN_SYMBOL,
    DAY,
    HOUR,
    MILLISECOND,
    MINUTE,
    NEVER,
    SECOND,
    Amount,
    TimeUs,
    format_time,
    parse_amount,
    parse_span,
)

MAX_NAMES: Final = 4
"""Number of names in a list before the rest are counted."""
FULL_CELLS: Final = 48
"""Enough for a participant's full name."""
_GROUP: Final = 7
"""Characters of an address between two spaces: six whole groups."""
_NODE_ID: Final = re.compile(r"n00 to n[0-9]+|\bn(?P<node>[0-9]{2,6})\b")
"""The range of all IDs is matched first, so that it stays as it is."""


def format_span(span_us: int) -> str:
    """Return a span in one or two units: ``312 ms``, ``1.9 s``, ``4 min 05 s``, ``3 h 12 min``, ``2 d 3 h``."""
    if span_us >= NEVER // 2:
        return "never"
    if span_us < MILLISECOND:
        return f"{span_us} µs"
    if span_us < SECOND:
        return f"{span_us // MILLISECOND} ms"
    if span_us < MINUTE:
        return f"{span_us / SECOND:.1f} s"
    if span_us < HOUR:
        return f"{span_us // MINUTE} min {span_us % MINUTE // SECOND:02d} s"
    if span_us < DAY:
        return f"{span_us // HOUR} h {span_us % HOUR // MINUTE:02d} min"
    return f"{span_us // DAY} d {span_us % DAY // HOUR} h"


def format_clock(time_us: int) -> str:
    """Return a time to the millisecond, without the day on day 0: ``02:14:37.250``, ``day 3 02:14:37.250``."""
    if time_us >= NEVER:
        return "never"
    return format_time(time_us).replace("  ", " ").removeprefix("day 0 ")


def format_clock_seconds(time_us: int) -> str:
    """Return a time to the second: ``02:14:37``."""
    return format_clock(time_us).partition(".")[0]


def format_delay(span_us: int) -> str:
    """Return a delay: ``+312 ms``."""
    return "–" if span_us >= NEVER // 2 else f"+{format_span(span_us)}"


def format_amount(amount: int, ledger: LedgerParameters, decimals: int | None = None) -> str:
    """Return an amount of the ledger in coins: ``1 240.5``; if ``decimals`` would round it to 0, ``2.1e-5``."""
    return _shorten(amount, decimals, ledger.decimals)


def format_coins(amount: int, ledger: LedgerParameters, decimals: int | None = None) -> str:
    """Return an amount of the ledger with its symbol: ``1 240.5 CR``."""
    return f"{format_amount(amount, ledger, decimals)} {COIN_SYMBOL}"


def round_up(amount: int, ledger: LedgerParameters) -> int:
    """Round what is paid up to four decimals, because balances are rounded down: so the numbers add up."""
    step: int = 10 ** (ledger.decimals - 4)
    return -(-amount // step) * step


def format_stake(amount: int, decimals: int | None = None) -> str:
    """Return an amount in consensus units (10⁻⁹ coins) with its symbol."""
    return f"{_shorten(amount, decimals, units.COIN_DECIMALS)} {COIN_SYMBOL}"


def format_price(per_gas: int, ledger: LedgerParameters) -> str:
    """Return a price of gas in 10⁻⁹ coins, which are units or gwei: ``1 000``, ``1.06``."""
    return _shorten(per_gas, 3, ledger.decimals - units.COIN_DECIMALS)


def format_tip(per_gas: int, ledger: LedgerParameters) -> str:
    """Return an effective tip. It is negative if an offer is below the base fee."""
    return "too low" if per_gas < 0 else format_price(per_gas, ledger)


def format_per_gas(per_gas: int, ledger: LedgerParameters) -> str:
    """Return a price of gas with its unit: ``1 000 per gas``, ``1.06 gwei per gas``."""
    return f"{format_price(per_gas, ledger)} {'per gas' if ledger.gwei == 1 else 'gwei per gas'}"


def format_ethereum_fee(gas: int) -> str:
    """Return what gas costs on Ethereum, whose price changes with every block. The example is block 14 000 000."""
    return f"{gas / 10**9:.9f} ETH × today's gas price in gwei (13 January 2022: 140)"


def _shorten(amount: int, decimals: int | None, unit: int) -> str:
    text = units.format_amount(amount, decimals, unit)
    return f"{amount / 10**unit:.2g}".replace("e-0", "e-") if amount and text in ("0", "-0") else text


def format_bytes(size: int) -> str:
    """Return a size in bytes: ``71 kB``."""
    if size < 10_000:
        return f"{size} B"
    if size < 10**6:
        return f"{size / 1000:.0f} kB"
    return f"{size / 10**6:.1f} MB"


def format_count(number: int) -> str:
    """Return a whole number in groups of three: ``420 000``."""
    return f"{number:,}".replace(",", " ")


def plural(count: int, one: str, many: str = "") -> str:
    """Return a count and its noun: ``1 block``, ``3 blocks``."""
    return f"{format_count(count)} {one if count == 1 else many or one + 's'}"


def join_names(names: Sequence[str]) -> str:
    """Return names as a list in a sentence: ``Ana and Ben``, ``Ana, Ben, Cem and 3 others``."""
    if len(names) > MAX_NAMES:
        names = [*names[: MAX_NAMES - 1], f"{len(names) - MAX_NAMES + 1} others"]
    return " and ".join(filter(None, (", ".join(names[:-1]), *names[-1:])))


def to_sentence(text: str) -> str:
    """Begin a message with a capital letter, unless with a name such as ``n05``, and end it with a full stop."""
    text = text[0].upper() + text[1:] if text.partition(" ")[0].isalpha() else text
    return text if text.endswith((".", "?", "!", "…")) else f"{text}."


def shorten_hash(digest: bytes) -> str:
    """Abbreviate a hash: ``0014…6234``. The start alone may be only zeros."""
    text = digest.hex()
    return f"{text[:4]}…{text[-4:]}"


def group_address(text: str) -> str:
    """Return an address in groups that are easy to compare. Wherever one is read, the spaces are ignored."""
    return " ".join(text[start : start + _GROUP] for start in range(0, len(text), _GROUP))


def name_node(world: World, node: int, cells: int = NAME_CELLS) -> str:
    """Return a node's name: that of the participant who runs it, or else its own."""
    owner = world.tables.owners.get(node)
    return (owner and clean(owner.name, cells)) or name_simulated(world, node, cells)


def name_simulated(world: World, node: int, cells: int = NAME_CELLS) -> str:
    """Return a node's own name, whoever runs it: the scenario's, unless a participant has that too, or else ``n07``."""
    name = world.setup.node_names.names.get(node)
    if name is None or any(fold_name(owner.name) == fold_name(name) for owner in world.tables.owners.values()):
        return f"n{node:02d}"
    return clean(name, cells)


def insert_names(world: World, text: str) -> str:
    """Return a text of the engine, or a written fault, with the names of the nodes that the scenario has named."""

    def name(found: re.Match[str]) -> str:
        is_named = found["node"] and int(found["node"]) in world.setup.node_names.names
        return name_node(world, int(found["node"]), FULL_CELLS) if is_named else found[0]

    return _NODE_ID.sub(name, text)


def measure_names(world: World) -> int:
    """Return the width of the longest name that the scenario gives to a node; 0 without any."""
    return max(map(cell_len, world.setup.node_names.names.values()), default=0)


def widen_for_names(world: World, columns: Iterable[Column], *titles: str) -> tuple[Column, ...]:
    """Return a table's columns, of which those with these titles have room for any node's name and a cursor."""
    cells = measure_names(world) + 1
    return tuple(
        column._replace(width=max(column.width, cells)) if column.title in titles else column for column in columns
    )


def name_nodes(world: World, nodes: Iterable[int], cells: int = NAME_CELLS) -> str:
    """Return nodes in ascending order as ``n00–n03, n05``."""
    named = {*world.tables.owners, *world.setup.node_names.names}
    parts = []
    for _, pairs in groupby(enumerate(nodes), key=lambda pair: pair[1] - pair[0]):
        run = [node for _, node in pairs]
        names = [name_node(world, node, cells) for node in run]
        is_range = len(run) > 2 and named.isdisjoint(run)
        parts += [f"{names[0]}–{names[-1]}"] if is_range else names
    return ", ".join(parts) or "nobody"


def name_maker(world: World, block: BlockRecord, cells: int = NAME_CELLS) -> str:
    """Return the name of the node that made a block. Only later ones are by the participant who took it over."""
    name = name_node if world.tables.is_by_owner(block) else name_simulated
    return name(world, block.origin, cells)


def count_zeros(digits: str) -> int:
    """Return the number of leading zeros in a hexadecimal number."""
    return len(digits) - len(digits.lstrip("0"))


def format_quantity(number: int) -> str:
    """Return a large number with an SI prefix: ``12.4 T``."""
    for power, letter in ((18, "E"), (15, "P"), (12, "T"), (9, "G"), (6, "M"), (3, "k")):
        if number >= 10**power:
            return f"{number / 10**power:.3g} {letter}"
    return str(number)


def format_hashes(number: int) -> str:
    """Return a number of hashes: ``107 TH``."""
    return format_quantity(number) + ("H" if number >= 1000 else " H")


def format_value(value: str | float) -> str:
    """Format a number with at least four significant digits. Strings are returned unchanged."""
    if isinstance(value, str):
        return value
    digits = 0 if value == int(value) else max(0, 3 - floor(log10(abs(value))))
    return f"{value:,.{digits}f}".replace(",", " ")


_THOUSANDS: Final = re.compile(r"[1-9]\d{0,2}(,\d{3})+")
_GROUPED: Final = re.compile(r"[1-9]\d{0,2}(?:(?:,\d{3})+\.|(?:\.\d{3})+,)\d+")
_SPACED: Final = re.compile(r"[1-9]\d{0,2}( \d{3})+([.,]\d*)?")


def read_price(text: str, ledger: LedgerParameters) -> int:
    """Parse a gas price in 10⁻⁹ coins, as shown on screens, into ledger units. Raises InvalidInput."""
    return parse_amount(text, ledger.decimals - COIN_DECIMALS)


_SEPARATORS: Final = str.maketrans("\u066b\uff0e\uff0c", "..,", "\u066c")
"""Those of Arabic and East Asian keyboards."""


_PRINTED: Final = re.compile(r"[+−]?(?P<number>[\d.,_ ]+|(?P<tiny>\d(?:\.\d)?e-\d\d?) ?)(?P<unit>[A-Za-z]{2,12})?")
"""An amount as screens show it. The sign is a history's, which says who paid; a typed hyphen is not accepted."""


class UnclearAmount(InvalidInput):
    """An amount that can be read in two ways. Its message is the question."""

    has_own_message = True

    def __init__(self, text: str) -> None:
        whole = text.replace(",", "")
        super().__init__("amount", text, "without a comma before three digits")
        other = f" or {format(Decimal(text.replace(',', '.')).normalize(), 'f')}" if text.count(",") == 1 else ""
        self.args = (f"Do you mean {whole}{other}? Write it without the comma.",)


class OtherUnit(InvalidInput):
    """An amount of something other than coins, such as a token."""

    def __init__(self, text: str, unit: str) -> None:
        self.unit = unit
        allowed = f"in {COIN_SYMBOL}; tokens are sent with the Wallet's Send form"
        sentence = f"The amount must be in {COIN_SYMBOL}, not {unit}. To send tokens, use the Wallet's Send form."
        super().__init__("amount", text, allowed, sentence=sentence)


def read_amount(text: str, ledger: LedgerParameters) -> Amount:
    """Parse an amount as it is typed or printed: 1200.5, 1,200.50 or −1 200.5 CR, in the digits of any script.

    Raises InvalidInput, also for ambiguous amounts such as 1,000.
    """
    return parse_amount(normalize_amount(text), ledger.decimals)


def normalize_amount(text: str) -> str:
    """Return an amount with ASCII digits and a point, and without the coin's symbol. Raises like ``read_amount``."""
    text = "".join(str(int(sign)) if sign.isdecimal() else sign for sign in text).translate(_SEPARATORS)
    text = " ".join(text.split())
    if printed := _PRINTED.fullmatch(text):
        if printed["unit"] and printed["unit"].upper() != COIN_SYMBOL:
            raise OtherUnit(text, printed["unit"])
        text = format(Decimal(printed["tiny"]), "f") if printed["tiny"] else printed["number"].strip()
        if " " in text and not _SPACED.fullmatch(text):
            raise InvalidInput("amount", text, "a number with spaces only between thousands, like 2.5 or 1 250")
    if _GROUPED.fullmatch(text):
        text = text.replace("," if text.index(",") < text.index(".") else ".", "")
    if _THOUSANDS.fullmatch(text):
        raise UnclearAmount(text)
    if "," in text and "." in text:
        raise InvalidInput("amount", text, "a number with one point or comma, before the decimals")
    return text.replace(",", ".")


MOMENTS: Final = "in 10m, 02:30:00, day 1 08:00, or block 120"
_CLOCK: Final = re.compile(r"(?:day\s*(\d{1,8})\s+)?(\d{1,2}):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,6}))?)?", re.ASCII)
_HEIGHT: Final = re.compile(r"(?:block ?)?#? ?(\d{1,12}|\d{1,3}(?: \d{3}){1,3})[a-z]?[′']?", re.ASCII)


def read_height(text: str) -> int | None:
    """Return the height in ``812``, ``block 1 200`` or ``#6b′``; None for any other text."""
    found = _HEIGHT.fullmatch(" ".join(text.lower().split()))
    return None if found is None else int(found[1].replace(" ", ""))


class Moment(NamedTuple):
    """A virtual time or a block height. The other one is None."""

    at_us: TimeUs | None
    height: int | None


def parse_moment(text: str, now_us: int) -> Moment:
    """Parse a moment. Raises InvalidInput."""
    typed = " ".join(text.lower().split())
    if typed.startswith(("block", "#")) and (height := read_height(typed)) is not None:
        return Moment(None, height)
    if (match := _CLOCK.fullmatch(typed)) is not None:
        days, hours, minutes, seconds, fraction = match.groups(default="0")
        at_us = int(days) * DAY + int(hours) * HOUR + int(minutes) * MINUTE + int(seconds) * SECOND
        return _check(text, at_us + int(fraction.ljust(6, "0")))
    try:
        return _check(text, now_us + parse_span(typed.removeprefix("in ").removeprefix("+")))
    except InvalidInput:
        sentence = "Enter a time or a block, such as “in 10m”, “02:30:00”, “day 1 08:00” or “block 120”."
        raise InvalidInput("moment", text, MOMENTS, sentence=sentence) from None


def parse_time(text: str, now_us: int) -> TimeUs:
    """Parse a moment that must not be a block. Raises InvalidInput."""
    at_us, _ = parse_moment(text, now_us)
    if at_us is None:
        sentence = "Enter a time, such as “in 1h” or “day 1 08:00”, not a block."
        raise InvalidInput("moment", text, "a time, such as in 1h or day 1 08:00; not a block", sentence=sentence)
    return TimeUs(at_us)


def _check(text: str, at_us: int) -> Moment:
    if at_us >= NEVER:
        raise InvalidInput("moment", text, "a time within the simulation's range")
    return Moment(TimeUs(at_us), None)
