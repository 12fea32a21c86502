"""The plot of a sweep: the means of one column against another, with their intervals."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from statistics import fmean
from typing import Final, NamedTuple

from app.base.chart_export import DataPoint, DataSeries, build_svg
from chain.consensus.protocol_file import find_file_name
from chain.errors import InvalidInput
from chain.lab.experiments import build_estimate
from chain.lab.sweep import Row
from chain.scenario import Scenario
from chain.theory.statistics import compute_mean_and_error
from chain.units import SECOND, parse_span

SIDE_BY_SIDE: Final = 0.4
"""The part of a word's room in which the points of several series stand."""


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


def draw_sweep(title: str, rows: Sequence[Row], varied: Sequence[str], x: str, y: str) -> str:
    """Return an SVG with a point per combination. Runs without a value are left out. Raises InvalidInput."""
    rows = [row for row in rows if not {row[x], row[y]} & {None, ""}]
    if not rows:
        raise InvalidInput("--plot", f"{x},{y}", "columns that have values in this sweep")
    across = _find_scale(rows, x)
    up = _find_scale(rows, y)
    if up.words:
        raise InvalidInput("--plot", f"{x},{y}", "a second column of numbers or durations")
    keys = [key for key in varied if len({row[key] for row in rows}) > 1]
    along = x if x in (*varied, "seed") else next((key for key in keys[::-1] if not _find_scale(rows, key).words), "")
    curves: dict[str, dict[object, list[Row]]] = defaultdict(lambda: defaultdict(list))
    for row in rows:
        name = ", ".join(f"{key} = {_show(row[key])}" for key in keys if key != along)
        curves[name][row.get(along)].append(row)
    series = []
    for number, (name, groups) in enumerate(curves.items()):
        shift = SIDE_BY_SIDE * ((number + 0.5) / len(curves) - 0.5) if across.words else 0
        points = [
            _build_point(shift + fmean(across.read(row[x]) for row in group), [up.read(row[y]) for row in group])
            for group in groups.values()
        ]
        series.append(DataSeries(name, tuple(sorted(points)), has_line=not across.words))
    runs = max(len(group) for groups in curves.values() for group in groups.values())
    note = f"Means of {runs} seeds, with their 95 % intervals." if runs > 1 else "Each point is one run."
    return build_svg(title, across.label, up.label, series, words=across.words, note=note)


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
