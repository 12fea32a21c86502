"""Export of charts as SVG and CSV."""

import re
from collections.abc import Iterator, Sequence
from html import escape
from math import ceil, floor, log10
from typing import Final, NamedTuple

from app.base.text import wrap

WIDTH: Final = 720
HEIGHT: Final = 440
"""Without the legend, which is below the plot."""
TOP: Final = 54
RIGHT: Final = 36
BOTTOM: Final = 50
LETTER: Final = 7.4
ROW: Final = 20
"""The mean width of a letter, and the height of a row of the legend."""
COLOURS: Final = ("#1f5fa8", "#b5480f", "#22783c", "#7a3fa0", "#8a6d00", "#555555")
DASHES: Final = ("none", "7 4", "2 3", "9 3 2 3")
SHAPES: Final = ("circle", "m-4 -4h8v8h-8z", "m0 -5l5 9h-10z", "m0 -5l5 5l-5 5l-5 -5z")
"""Dashes and shapes tell the series apart in black and white."""
MAX_STEPS: Final = 6
"""Maximum number of steps on an axis."""
_UNITS: Final = {"seconds": "s", "kwh": "kWh", "per_s": "payments per second"}


class DataPoint(NamedTuple):
    """A data point, optionally with an error band."""

    x: float
    y: float
    low: float | None = None
    high: float | None = None


class DataSeries(NamedTuple):
    """A data series."""

    name: str
    marks: tuple[DataPoint, ...]
    has_line: bool = True
    has_dots: bool = True
    flagged: tuple[DataPoint, ...] = ()
    """The points that get an exclamation mark, which a note explains."""


def _name_axis(column: str) -> str:
    """Return an axis label: ``energy_kwh_per_transaction`` becomes ``energy per transaction, kWh``."""
    named = re.fullmatch(r"([a-z_]+?)_(seconds|kwh|per_s)(_[a-z_]+)?", column)
    words = f"{named[1]}{named[3] or ''}, {_UNITS[named[2]]}" if named else column
    return words if "." in column else words.replace("_", " ")


def build_csv(x: str, series: Sequence[DataSeries]) -> str:
    """Return one row per data point: series, x, y, low, high."""
    rows = [
        f'"{line.name}",' + ",".join("" if v is None else f"{v:.10g}" for v in mark)
        for line in series
        for mark in line.marks
    ]
    return "\n".join([f"series,{x.replace(',', ';')},value,low,high", *rows, ""])


class _Frame(NamedTuple):
    """The area of the plot, and the values at its edges."""

    left: float
    x_range: tuple[float, float]
    y_most: float

    def locate(self, x: float, y: float) -> tuple[float, float]:
        least, most = self.x_range
        across = (x - least) / (most - least) * (WIDTH - self.left - RIGHT)
        return self.left + across, HEIGHT - BOTTOM - y / self.y_most * (HEIGHT - TOP - BOTTOM)


def build_svg(
    title: str, x: str, y: str, series: Sequence[DataSeries], *, words: Sequence[str] = (), notes: Sequence[str] = ()
) -> str:
    """Return a chart whose axes start at zero. With ``words``, the x axis shows these at 0, 1, 2 and so on."""
    marks = [mark for line in series for mark in line.marks]
    ticks_y = _choose_ticks(max(mark.high or mark.y for mark in marks))
    ticks_x: dict[float, str] = dict(enumerate(words))
    ticks_x = ticks_x or {at: _format(at) for at in _choose_ticks(max(mark.x for mark in marks))}
    left = max(50, 20 + LETTER * max(len(_format(at)) for at in ticks_y))
    frame = _Frame(left, (-0.5, len(words) - 0.5) if words else (0, max(ticks_x)), ticks_y[-1])
    parts = [_write(left, 20, title), _write(left, 40, _name_axis(y), colour="#555")]
    parts.append(_write((WIDTH + left - RIGHT) / 2, HEIGHT - 10, _name_axis(x), "middle"))
    for at in ticks_y:
        _, up = frame.locate(0, at)
        parts += [_draw(f"M{left:.1f} {up:.1f}H{WIDTH - RIGHT}", "#ddd"), _write(left - 8, up + 4, _format(at), "end")]
    room = (WIDTH - left - RIGHT) / len(ticks_x)
    size = min(13, 13 * room / (LETTER * max(map(len, ticks_x.values())) + 4))
    for at, label in ticks_x.items():
        parts.append(_write(frame.locate(at, 0)[0], HEIGHT - BOTTOM + 18, label, "middle", size=size))
    for number, curve in enumerate(series):
        parts += _draw_series(frame, number, curve)
    legend, height = _draw_legend(left, series)
    for text in (text for note in notes for text in wrap(note, int((WIDTH - left) / LETTER))):
        legend.append(_write(left, height + 14, text, colour="#555"))
        height += ROW + 4
    style = 'font-family="sans-serif" font-size="13"'
    head = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" {style}>'
    return "\n".join([head, f'<rect width="{WIDTH}" height="{height}" fill="white"/>', *parts, *legend, "</svg>", ""])


def _draw_series(frame: _Frame, number: int, curve: DataSeries) -> Iterator[str]:
    positions = [frame.locate(mark.x, mark.y) for mark in curve.marks]
    if curve.has_line:
        yield _draw_line(number, positions)
    for mark, (across, up) in zip(curve.marks, positions, strict=True) if curve.has_dots else ():
        if mark.low is not None and mark.high is not None and mark.low < mark.high:
            _, low = frame.locate(0, max(0, mark.low))
            _, high = frame.locate(0, mark.high)
            yield _draw(f"M{across - 3:.1f} {low:.1f}h6m-3 0V{high:.1f}m-3 0h6", _get_colour(number))
        yield _draw_dot(number, across, up)
        if mark in curve.flagged:
            yield _write(across + 7, up - 4, "!", colour="#c00000", size=18)


def _draw_legend(left: float, series: Sequence[DataSeries]) -> tuple[list[str], int]:
    """Return the entries of the named series, in rows below the plot, and the height of the chart with them."""
    parts = []
    across = float(WIDTH)
    height = HEIGHT
    for number, curve in enumerate(series):
        if not curve.name:
            continue
        width = 50 + LETTER * len(curve.name)
        if across + width > WIDTH:
            across = left
            height += ROW
        up = height - ROW + 10
        if curve.has_line:
            parts.append(_draw_line(number, [(across, up), (across + 28, up)]))
        if curve.has_dots:
            parts.append(_draw_dot(number, across + 14, up))
        parts.append(_write(across + 34, up + 4, curve.name))
        across += width
    return parts, height


def _get_colour(number: int) -> str:
    return COLOURS[number % len(COLOURS)]


def _draw(path: str, colour: str) -> str:
    return f'<path d="{path}" fill="none" stroke="{colour}"/>'


def _draw_line(number: int, positions: Sequence[tuple[float, float]]) -> str:
    points = " ".join(f"{across:.1f},{up:.1f}" for across, up in positions)
    style = f'stroke="{_get_colour(number)}" stroke-width="1.5" stroke-dasharray="{DASHES[number % len(DASHES)]}"'
    return f'<polyline points="{points}" fill="none" {style}/>'


def _draw_dot(number: int, across: float, up: float) -> str:
    shape = SHAPES[number % len(SHAPES)]
    if shape == "circle":
        return f'<circle cx="{across:.1f}" cy="{up:.1f}" r="4" fill="{_get_colour(number)}"/>'
    return f'<path d="M{across:.1f} {up:.1f}{shape}" fill="{_get_colour(number)}"/>'


def _write(across: float, up: float, text: str, anchor: str = "start", colour: str = "#222", size: float = 13) -> str:
    style = f'text-anchor="{anchor}" fill="{colour}" font-size="{size:.3g}"'
    return f'<text x="{across:.1f}" y="{up:.1f}" {style}>{escape(text)}</text>'


def _choose_ticks(most: float) -> list[float]:
    """Return the ticks of an axis from zero to at least ``most``, in steps of 1, 2 or 5 times a power of ten."""
    least = most / MAX_STEPS if most > 0 else 0.2
    power = 10.0 ** floor(log10(least))
    step = next(factor * power for factor in (1, 2, 5, 10) if factor * power > least * (1 - 1e-9))
    return [step * number for number in range(max(2, ceil(most / step - 1e-9) + 1))]


def _format(value: float) -> str:
    return f"{value:,.9g}".replace(",", " ")
