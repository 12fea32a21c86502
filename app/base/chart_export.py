"""Export of charts as SVG and CSV."""

import re
from collections.abc import Sequence
from html import escape
from math import ceil, floor, log10
from typing import Final, NamedTuple

WIDTH = 720
HEIGHT = 440
LEFT = 70
TOP = 50
RIGHT = 20
BOTTOM = 50
COLOURS: Final = ("#1f5fa8", "#b5480f", "#22783c", "#7a3fa0", "#8a6d00", "#555555")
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


def build_svg(title: str, x: str, y: str, series: Sequence[DataSeries]) -> str:
    """Return a chart whose axes start at zero, with one colour per series."""
    marks = [mark for line in series for mark in line.marks]
    x, y = _name_axis(x), _name_axis(y)
    ticks_x = _choose_ticks(max(mark.x for mark in marks))
    ticks_y = _choose_ticks(max(mark.high or mark.y for mark in marks))
    width, height = ticks_x[-1], ticks_y[-1]

    def format_point(at_x: float, at_y: float) -> str:
        across = at_x / width * (WIDTH - LEFT - RIGHT)
        up = at_y / height * (HEIGHT - TOP - BOTTOM)
        return f"{LEFT + across:.1f},{HEIGHT - BOTTOM - up:.1f}"

    def draw(one: str, other: str, colour: str) -> str:
        (x1, y1) = one.split(",")
        (x2, y2) = other.split(",")
        return f'<line x1="{x1}" y1="{y1}" x2="{x2}" y2="{y2}" stroke="{colour}"/>'

    def write(at: str, text: str, anchor: str = "middle", colour: str = "#222", below: int = 0) -> str:
        at_x, at_y = at.split(",")
        style = f'text-anchor="{anchor}" fill="{colour}"'
        return f'<text x="{at_x}" y="{float(at_y) + below:.1f}" {style}>{escape(text)}</text>'

    lines = [write(f"{LEFT},18", title, "start"), write(f"{LEFT},38", y, "start", "#555")]
    lines.append(write(f"{(WIDTH + LEFT) // 2},{HEIGHT - 10}", x))
    for at in ticks_y:
        lines += [
            draw(format_point(0, at), format_point(width, at), "#ddd"),
            write(format_point(0, at), f"{_format(at)} ", "end", below=4),
        ]
    lines += [write(format_point(at, 0), _format(at), below=18) for at in ticks_x]
    for number, curve in enumerate(series):
        colour = COLOURS[number % len(COLOURS)]
        line = " ".join(format_point(mark.x, mark.y) for mark in curve.marks)
        lines.append(f'<polyline points="{line}" fill="none" stroke="{colour}"/>' if curve.has_line else "")
        for mark in curve.marks if curve.has_dots else ():
            across, up = format_point(mark.x, mark.y).split(",")
            lines.append(f'<circle cx="{across}" cy="{up}" r="3.5" fill="{colour}"/>')
            if mark.low is not None and mark.high is not None:
                lines.append(draw(format_point(mark.x, max(0, mark.low)), format_point(mark.x, mark.high), colour))
        lines.append(write(f"{LEFT + 10},{TOP + 16 * number + 12}", curve.name, "start", colour))
    style = 'font-family="sans-serif" font-size="13"'
    head = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" {style}>'
    return "\n".join(
        [head, f'<rect width="{WIDTH}" height="{HEIGHT}" fill="white"/>', *filter(None, lines), "</svg>", ""]
    )


def _choose_ticks(most: float) -> list[float]:
    """Return the ticks of an axis from zero to at least ``most``, in steps of 1, 2 or 5 times a power of ten."""
    least = most / MAX_STEPS if most > 0 else 0.2
    power = 10.0 ** floor(log10(least))
    step = next(factor * power for factor in (1, 2, 5, 10) if factor * power > least * (1 - 1e-9))
    return [step * number for number in range(max(2, ceil(most / step - 1e-9) + 1))]


def _format(value: float) -> str:
    return f"{value:,.9g}".replace(",", " ")
