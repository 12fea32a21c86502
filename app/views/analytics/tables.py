"""The table of grades and metrics, and what its rows open."""

import re
from collections.abc import Collection, Iterable
from functools import partial
from typing import Final, NamedTuple

from app.base.formatting import format_clock, format_value, plural
from app.base.glyphs import RISING
from app.base.models import Cell, Choice, Column, Explanation, Table
from app.base.text import wrap
from app.views.analytics.readings import Readings
from app.views.analytics.verdict import describe_weakest, get_mark, get_tone
from chain.analytics.analysis import Analysis
from chain.analytics.market import Signal
from chain.consensus.block_tree import BlockRecord

GRADES: Final = {
    "decentralisation": "How many owners could control the chain together, and how evenly its coins are spread.",
    "security": "How hard it is to undo a payment, and whether the nodes agree on one chain.",
    "service": "Whether payments get into blocks and become final in time.",
    "use": "How many people pay, and how often.",
}
"""What the grades say. Users' own weights may define others."""
HEADLINE_METRICS: Final = {
    "activity": "active_addresses",
    "service": "waiting_time",
    "supply": "circulating_supply",
    "value": "nvt",
    "fees": "fee_median",
    "security": "finality_lag",
    "decentralisation": "power_nakamoto",
    "contracts": "contracts",
    "markets": "swaps",
}
"""What each closed group shows. It is always the same one, so that no row changes its meaning."""
NAME_CELLS: Final = max(map(len, HEADLINE_METRICS))
NO_VALUE: Final = "–"
TREND_CELLS: Final = 11
MAX_BLOCKS: Final = 500
COLUMNS: Final = (
    Column("", 29, is_flexible=True, kind="sentence"),
    Column("now", 10, "right", kind="quantity"),
    Column("unit", 12, kind="quantity"),
    Column("trend", TREND_CELLS),
)
NARROW_COLUMNS: Final = (COLUMNS[0], Column("now", 19, "right", kind="quantity"))
"""On a phone, the names need the unit's column, so a value has its unit beside it."""
_TERM: Final = r"(?:^|(?<=[(/·+−] )|(?<=\())({})(?=$|\)| [/·+−])"  # matches complete terms only


class MetricGroup(NamedTuple):
    """A heading of the table."""

    name: str


GRADE_GROUP: Final = MetricGroup("grades")
Item = MetricGroup | str


def build_table(readings: Readings, unfolded: Collection[MetricGroup], *, is_narrow: bool = False) -> Table[Item]:
    """Return the groups: one row for each closed one, and for an open one also those of its metrics with a value."""
    groups = {GRADE_GROUP: list(readings.grades)}
    for name, metric in readings.analysis.metrics.items():
        names = groups.setdefault(MetricGroup(metric.group), [])
        if not isinstance(readings.now.get(name, ""), str):
            names.append(name)
    items = [item for group, names in groups.items() for item in (group, *(names if group in unfolded else ()))]

    build_values = partial(_build_value_with_unit if is_narrow else _build_values, readings)

    def build_row(item: Item) -> tuple[Cell | str, ...]:
        if not isinstance(item, MetricGroup):
            return f"  {item.replace('_', ' ')}", *build_values(item)
        if item in unfolded:
            count = plural(len(groups[item]), "grade" if item == GRADE_GROUP else "metric")
            heading = Cell(f"▼ {item.name}", "accent")
            return (heading, Cell(count, "muted")) if is_narrow else (heading, "", Cell(count, "muted"))
        name = find_shown(readings, item)
        group = f"{item.name}:" if is_narrow else f"{item.name:{NAME_CELLS}}"
        return Cell(f"▸ {group} {name.replace('_', ' ')}", "accent"), *build_values(name)

    return Table(
        title="Metrics",
        columns=NARROW_COLUMNS if is_narrow else COLUMNS,
        items=items,
        build_row=build_row,
        explain=lambda item: explain(readings, find_shown(readings, item)),
        identify=lambda item: item,
    )


def _build_values(readings: Readings, name: str) -> tuple[Cell | str, ...]:
    """Return the value, the unit and the trend of a grade or metric."""
    trend = draw_trend(readings, name, TREND_CELLS, steps=6)  # or the rows would merge
    if grade := readings.grades.get(name):
        return Cell(f"{get_mark(grade)} {grade.points:3}", get_tone(grade)), "of 100", Cell(trend, get_tone(grade))
    value = readings.now.get(name, "")
    if isinstance(value, str):
        return (Cell(NO_VALUE, "muted"),)
    return format_value(value), readings.analysis.metrics[name].unit, Cell(trend, "muted")


def _build_value_with_unit(readings: Readings, name: str) -> tuple[Cell | str, ...]:
    cells = [Cell(cell) if isinstance(cell, str) else cell for cell in _build_values(readings, name)[:2]]
    return (cells[0]._replace(text=" ".join(cell.text for cell in cells).rstrip()),)


def find_shown(readings: Readings, item: Item) -> str:
    """Return the metric that a row stands for. For the grades, that is the one which has fallen most, if any."""
    if not isinstance(item, MetricGroup):
        return item
    if item != GRADE_GROUP:
        return HEADLINE_METRICS[item.name]
    return max(readings.troubles or readings.grades, key=partial(_measure_fall, readings), default="")


def _measure_fall(readings: Readings, grade: str) -> float:
    points = float(readings.now[grade])
    return max((earlier - points for _, earlier in list_points(readings, grade)), default=0.0)


def list_points(readings: Readings, name: str) -> list[tuple[int, float]]:
    """Return the values of a grade or metric by time."""
    values = ((at_us, sample.get(name, "")) for at_us, sample in readings.history.items())
    return [(at_us, value) for at_us, value in values if not isinstance(value, str)]


def draw_trend(readings: Readings, name: str, width: int, steps: int = 7) -> str:
    """Return a sparkline over the whole run. A grade's goes from 0 to 100, with each stretch's worst value."""
    points = list_points(readings, name)
    if not points or width < 1:
        return ""
    is_grade = name in readings.grades
    low = 0 if is_grade else min(0, *(value for _, value in points))
    high = 100 if is_grade else max(value for _, value in points)
    stretches = dict[int, list[float]]()
    for at_us, value in points:
        stretches.setdefault(at_us * width // (points[-1][0] + 1), []).append(value)
    line = ""
    glyph = " "
    for cell in range(width):
        if values := stretches.get(cell):
            shown = min(values) if is_grade and cell < width - 1 else values[-1]
            glyph = RISING[1 + round(steps * (shown - low) / (high - low or 1))]
        line += glyph
    return line


def explain(readings: Readings, item: str) -> Explanation | None:
    """Return what a grade consists of, or a metric's formula and why it has no value."""
    if not item:
        return None
    if (grade := readings.grades.get(item)) is None:
        metric = readings.analysis.metrics[item]
        text = f"{metric.formula}. {metric.caveat} {_describe_old_value(readings.analysis, item)}".strip()
        if isinstance(reason := readings.now.get(item), str):
            text += f"\n\nIt has no value now: {reason}."
        return Explanation(item.replace("_", " "), text=text)
    sentences = [GRADES.get(item, "")]
    if weakest := describe_weakest(readings, grade):
        lead = "The grade is capped because" if grade.is_capped else "Its weakest point is that"
        sentences.append(f"{lead} {weakest}.")
    sentences.append(f"The scores below show the change since block {readings.half}.")
    numbers = [(part.name.replace("_", " "), str(part)) for part in grade.parts]
    numbers += [(name.replace("_", " "), f"not counted: {readings.now[name]}") for name in grade.unmeasured]
    return Explanation(item, numbers=tuple(numbers), text=" ".join(sentences).strip())


def _describe_old_value(analysis: Analysis, name: str) -> str:
    before = analysis.before.get(name, "")
    return (
        ""
        if isinstance(before, str)
        else f"On the most recently abandoned branch, the value was {format_value(before)}."
    )


def list_block_choices(blocks: Iterable[BlockRecord]) -> list[Choice]:
    """Return the latest of some blocks, newest first."""
    latest = sorted(blocks, key=lambda block: -block.index)[:MAX_BLOCKS]
    return [Choice(block.hash.hex(), f"#{block.height}", format_clock(block.published_us)) for block in latest]


def _describe_signal(signal: Signal) -> str:
    value = f"{signal.value:+d}" if signal.value else "0"
    return f"{signal.name} {value}: {signal.verdict}"


def build_choices(analysis: Analysis, name: str, signals: Iterable[Signal] = ()) -> list[Choice]:
    """Return a metric's formula, the formula with values filled in, its signals and the latest blocks behind it."""
    metric = analysis.metrics[name]
    blocks = analysis.find_blocks(name)
    values = {term.replace("_", " "): format_value(value) for term, value in analysis.compute(metric.window).items()}
    terms = _TERM.format("|".join(sorted(values, key=len, reverse=True)))

    def fill_in(term: re.Match[str]) -> str:
        is_within_sum = "Σ" in metric.formula[: term.start()]
        return term[1] if is_within_sum else values[term[1]]

    filled = re.sub(terms, fill_in, metric.formula)
    result = f"{values[name.replace('_', ' ')]} {metric.unit}"
    lines = dict.fromkeys((metric.formula, filled, f"= {result}", f"blocks involved: {len(blocks)}", metric.caveat))
    lines[_describe_old_value(analysis, name)] = None
    lines |= dict.fromkeys(_describe_signal(signal) for signal in signals if signal.is_tested)
    return [*(Choice("", part) for line in lines for part in wrap(line, 66)), *list_block_choices(blocks)]
