"""The plot of a sweep: the means of one column against another, with their intervals."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from statistics import fmean
from typing import Final, NamedTuple

from app.base.chart_export import DataPoint, DataSeries, build_svg
from app.base.formatting import plural
from app.views.lab.sweep_verdict import describe_unmeasured, list_failures
from chain.consensus.protocol_file import find_file_name
from chain.errors import InvalidInput
from chain.lab.experiments import build_estimate
from chain.lab.sweep import Row
from chain.scenario import Scenario
from chain.theory.statistics import compute_mean_and_error
from chain.units import SECOND, parse_span

SIDE_BY_SIDE: Final = 0.4
"""The part of a word's room in which the points of several series stand."""
MAX_LISTED: Final = 12
"""The number of combinations with failed or missing runs that are listed below the plot."""


class _Scale(NamedTuple):
    """How to read the cells of a column as numbers."""

    label: str
    read: Callable[[str], float]
    words: tuple[str, ...] = ()
    """If they are no numbers, in the order of the axis."""


def choose_plot(scenario: Scenario, varied: Mapping[str, Sequence[str]]) -> str:
    """Return the default of ``--plot``. Blocks without a size have no capacity."""
    keys = [key for key, values in varied.items() if len(values) > 1] or list(varied)
    has_capacity = bool(scenario.network.block_bytes) or "network.block_bytes" in varied
    return f"{keys[-1] if len(keys) == 1 or (keys and not has_capacity) else 'capacity_per_s'},stale_rate"


def draw_sweep(
    title: str, all_rows: Sequence[Row], varied: Sequence[str], x: str, y: str, *, verdict_notes: Sequence[str] = ()
) -> str:
    """Return an SVG with a point per combination, and notes on runs that failed or lack values. Raises InvalidInput."""
    rows = [row for row in all_rows if _has_values(row, x, y)]
    if not rows:
        sentence = f"There is nothing to plot, because no run in this sweep has values for both {x} and {y}."
        raise InvalidInput("--plot", f"{x},{y}", "columns that have values in this sweep", sentence=sentence)
    across = _find_scale(rows, x)
    up = _find_scale(rows, y)
    if up.words:
        sentence = f"The second column for --plot must contain numbers or durations, but {y} doesn't."
        raise InvalidInput("--plot", f"{x},{y}", "a second column of numbers or durations", sentence=sentence)
    keys = [key for key in varied if len({row[key] for row in all_rows}) > 1]
    along = x if x in (*varied, "seed") else next((key for key in keys[::-1] if not _find_scale(rows, key).words), "")
    curves: dict[str, dict[object, list[Row]]] = defaultdict(lambda: defaultdict(list))
    for row in all_rows:
        name = ", ".join(f"{key} = {_show(row[key])}" for key in keys if key != along)
        curves[name][row.get(along)].append(row)
    series = []
    for number, (name, groups) in enumerate(curves.items()):
        shift = SIDE_BY_SIDE * ((number + 0.5) / len(curves) - 0.5) if across.words else 0
        points = []
        flagged = []
        for group in groups.values():
            if drawn := [row for row in group if _has_values(row, x, y)]:
                position = shift + fmean(across.read(row[x]) for row in drawn)
                points.append(_build_point(position, [up.read(row[y]) for row in drawn]))
                if _list_problems(group, x, y):
                    flagged.append(points[-1])
        series.append(DataSeries(name, tuple(sorted(points)), has_line=not across.words, flagged=tuple(flagged)))
    combinations = [group for groups in curves.values() for group in groups.values()]
    notes = _list_notes(combinations, [*keys, "seed"] if along == "seed" else keys, x, y)
    return build_svg(title, across.label, up.label, series, words=across.words, notes=[*notes, *verdict_notes])


def _has_values(row: Row, x: str, y: str) -> bool:
    return not {row[x], row[y]} & {None, ""}


def _list_problems(rows: Sequence[Row], x: str, y: str) -> list[str]:
    """Return the reasons why the mean of some runs may mislead, as clauses."""
    problems = list_failures(rows)
    if missing := sum(not _has_values(row, x, y) for row in rows):
        problems.append(f"no value in {missing} of {plural(len(rows), 'run')}")
    return problems


def _list_notes(groups: Sequence[Sequence[Row]], keys: Sequence[str], x: str, y: str) -> list[str]:
    """Return what the points stand for and what they leave out, given the runs of each point."""
    rows = [row for group in groups for row in group]
    missing = sum(not _has_values(row, x, y) for row in rows)
    runs = max(map(len, groups))
    seeds = f"up to {runs}" if missing else runs
    notes = [
        f"Each point is the mean of {seeds} seeds, with its 95 % interval." if runs > 1 else "Each point is one run."
    ]
    if missing:
        notes.append(f"The plot leaves out {missing} of {len(rows)} runs, which had no value.")
    if unmeasured := describe_unmeasured(rows):
        notes.append(unmeasured)
    troubled = [group for group in groups if _list_problems(group, x, y)]
    for group in troubled[:MAX_LISTED]:
        name = ", ".join(f"{key} = {_show(group[0][key])}" for key in keys) or "All seeds"
        notes.append(f"! {name}: {'; '.join(_list_problems(group, x, y))}.")
    if unlisted := troubled[MAX_LISTED:]:
        notes.append(f"! See the table for {plural(len(unlisted), 'more combination')} with failed or missing runs.")
    return notes


def _build_point(x: float, values: Sequence[float]) -> DataPoint:
    mean, error = compute_mean_and_error(values) if len(values) > 1 else (values[0], 0.0)
    return DataPoint(x, mean, *build_estimate(x=x, value=mean, error=error, expected=0, samples=len(values)).interval)


def _find_scale(rows: Sequence[Row], column: str) -> _Scale:
    cells = list(dict.fromkeys(row[column] for row in rows))
    scales = [
        _Scale("stale rate, %", lambda cell: 100 * float(cell)) if column == "stale_rate" else _Scale(column, float),
        _Scale(f"{column}, s", lambda cell: parse_span(cell) / SECOND),
    ]
    for scale in scales:
        with suppress(ValueError, InvalidInput):
            for cell in cells:
                scale.read(cell)
            return scale
    return _Scale(column, cells.index, tuple(map(_show, cells)))


def _show(cell: object) -> str:
    return find_file_name(str(cell)) or str(cell)
