"""Shared by the lending market and stablecoin stories: collateralized debts and the reported price."""

from bisect import bisect
from collections.abc import Callable, Iterable
from math import inf
from statistics import median
from typing import Final, NamedTuple

from app.base.formatting import format_span, plural
from app.base.models import Line, NamedValue, Series, Tone
from app.views.contracts.picture import draw_bar_with_mark
from app.views.contracts.reader import Chart, ContractReader, build_series, find_range, thin
from chain.economy.oracle_reporters import Reporters
from chain.theory.lending import WAD, compute_health_factor, compute_liquidation_price
from chain.units import MINUTE, SECOND, format_amount

STEP_S: Final = 30
FAR: Final = 0.03
"""Relative deviation from the median at which a report is marked as bad."""
BAR_CELLS: Final = 32
SIGNS: Final[dict[Tone, str]] = {"good": "✔", "warning": "!", "bad": "✖", "muted": " "}


# Debts --------------------------------------------------------------------------------------------------------------


class Rule(NamedTuple):
    """When a debt can be liquidated, by the ratio of collateral value to debt. Ratios are scaled by 10¹⁸."""

    threshold: int
    """Share of the collateral's value that counts."""
    least: int
    """Ratio below which anyone can liquidate the debt."""
    careful: int
    """Ratio below which the debt is shown as at risk."""
    top: float
    """Ratio at the right end of a bar."""
    write: Callable[[int], str]
    """Formats the ratio, given in hundredths."""
    asset: str
    """Symbol of the collateral."""
    owed: str
    """Symbol of the debt."""


def build_debts(
    reader: ContractReader, key: str, debts: Iterable[tuple[int, int, int]], price: int | None, rule: Rule
) -> tuple[tuple[NamedValue, ...], tuple[Line, ...]]:
    """Return a field for each (person, coins, debt), and for each debt a bar that marks the liquidation ratio."""
    fields = list[NamedValue]()
    bars = list[Line]()
    for person, coins, debt in debts:
        name = reader.application.get_person_name(person)
        owned = f"{format_amount(coins, 0)} {rule.asset}"
        if not debt:
            fields.append(
                NamedValue(f"{key}-{person}", name, f"{owned}, no debt" if coins else "not here yet", "muted")
            )
            continue
        tone: Tone = "muted"
        cover = 0
        text = "no price" if coins else "nothing left"
        note = ""
        if price is not None and coins:
            cover = compute_health_factor(coins, price, rule.threshold, debt) or 0
            if cover < rule.least:
                tone = "bad"
            elif cover < rule.careful:
                tone = "warning"
            else:
                tone = "good"
            falls_at = compute_liquidation_price(coins, rule.threshold * WAD // rule.least, debt)
            text = rule.write(100 * cover // WAD)
            note = f"liquidation at {falls_at / WAD:.2f}"
        text = f"{SIGNS[tone]} {text}"
        fields.append(
            NamedValue(f"{key}-{person}", name, f"{owned} → {format_amount(debt, 0)} {rule.owed}", tone, note=text)
        )
        bar = draw_bar_with_mark(cover / WAD / rule.top, rule.least / WAD / rule.top, BAR_CELLS)
        bars.append(((f"{name:<11}", "muted"), (bar, tone), (f" {text:<9}", tone), (note, "muted")))
    return tuple(fields), tuple(bars)


# The price ----------------------------------------------------------------------------------------------------------


def find_price(reader: ContractReader) -> int | None:
    """Return the oracle's current price, or None if too few reports are fresh."""
    has_quorum = reader.read("oracle", "fresh_count") >= reader.read("oracle", "quorum")
    return int(reader.read("oracle", "price")) if has_quorum else None


def build_price_field(reader: ContractReader, reporters: Reporters, price: int | None, rule: Rule) -> NamedValue:
    """Return a field with the oracle's price and the market price."""
    note = f"outside {reporters.course.compute_price(reader.time_s) / WAD:.4f}"
    if price is None:
        return NamedValue("price", f"1 {rule.asset} costs", "unknown", "bad", note=note)
    return NamedValue("price", f"1 {rule.asset} costs", f"{price / WAD:.4f} USD", "strong", note=note)


def build_reporter_fields(reader: ContractReader, reporters: Reporters, price: int | None) -> tuple[NamedValue, ...]:
    """Return each reporter's latest price: filled dots count, hollow ones are stale."""
    max_age_s = reader.read("oracle", "max_age_s")
    fields = list[NamedValue]()
    for person in reporters.people:
        reported, time_s = reader.read("oracle", "report_of", reader.get_address(person))
        age_s = reader.time_s - time_s
        name = reader.application.get_person_name(person)
        is_old = not reported or age_s > max_age_s
        is_far = price is not None and abs(reported / price - 1) > FAR
        dot = "○" if is_old else "●"
        value = f"{dot} {reported / WAD:.4f} USD" if reported else "○ nothing yet"
        tone: Tone
        if is_old:
            tone = "muted"
            note = "too old" if reported else ""
        elif is_far:
            tone = "bad"
            note = "far off"
        else:
            tone = "text"
            note = f"{format_span(age_s * SECOND)} ago" if age_s else "now"
        fields.append(NamedValue(f"reporter-{person}", name, value, tone, note=note))
    return tuple(fields)


def build_falls_field(reader: ContractReader, label: str, word: str, rule: Rule) -> NamedValue:
    """Return the number of liquidations and the debt they repaid."""
    count = len(reader.list_events(label, "Liquidated"))
    repaid = reader.sum_up(label, "Liquidated", "repaid")
    note = f"{format_amount(repaid, 2)} {rule.owed} {word}"
    return NamedValue("falls", "liquidated", plural(count, "time"), "warning" if count else "muted", note=note)


def build_price_chart(reader: ContractReader, reporters: Reporters, label: str, rule: Rule) -> Chart:
    """Plot the oracle price and the market price over time, with a point for each liquidation."""
    prices = _list_prices(reader)
    start_s = prices[0][0] // SECOND if prices else reader.time_s
    times = thin(range(reader.time_s, start_s - 1, -STEP_S)[::-1])
    outside = [(time_s * SECOND, reporters.course.compute_price(time_s) / WAD) for time_s in times]
    falls = [
        (event.time_us / MINUTE, prices[bisect(prices, (event.time_us, inf)) - 1][1])
        for event in reader.list_events(label, "Liquidated")
    ]
    oracle = [*prices, (reader.time_s * SECOND, prices[-1][1])] if prices else []
    lines = Series("liquidated", ()), build_series("oracle", oracle), build_series("outside", outside)
    markers = (Series("", tuple(falls)),)
    return Chart(
        f"Price of {rule.asset}", lines, "USD", y_range=find_range(lines, 0.05), markers=markers, is_area=False
    )


def _list_prices(reader: ContractReader) -> list[tuple[int, float]]:
    """Return (time in µs, median of the fresh reports) after each report that left a quorum."""
    quorum = reader.read("oracle", "quorum")
    max_age_us = reader.read("oracle", "max_age_s") * SECOND
    last = dict[bytes, tuple[int, int]]()
    prices = list[tuple[int, float]]()
    for event in reader.list_events("oracle", "Reported"):
        last[event.values["reporter"]] = event.time_us, event.values["price"]
        fresh = [price for time_us, price in last.values() if event.time_us - time_us <= max_age_us]
        if len(fresh) >= quorum:
            prices.append((event.time_us, median(fresh) / WAD))
    return prices
