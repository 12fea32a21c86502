"""The scales of a chart: the values at which its point can stop, and where a value lies on an axis."""

import math
from bisect import bisect_right
from collections.abc import Sequence
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import format_count
from app.base.ticks import get_ticks
from app.course.subjects.queue._controls import build_drag
from app.course.subjects.subject import Moment
from app.figures.chart import Tick
from app.figures.model import Drag
from chain.errors import InvalidInput

MAX_STOPS: Final = 100
MAX_TICKS: Final = 6
MAX_LABELLED_STOPS: Final = 16
"""Up to so many stops, each has its own label."""
DOUBLINGS: Final = 60


def build_falling_drag(moment: Moment, key: str, step: int) -> Drag:
    """Return an upright control for a number, whose highest value is at the top. Raises InvalidInput."""
    drag = build_drag(moment, key, step)
    return replace(drag, value=drag.most - drag.value, stops=drag.stops[::-1], is_vertical=True)


def list_even_stops(least: int, most: int) -> list[int]:
    """Return all numbers of a range, or round ones and the ends if those are too many."""
    if most - least <= MAX_STOPS:
        return list(range(least, most + 1))
    round_numbers = (max(least, min(most, round(tick))) for tick in get_ticks(least, most, MAX_STOPS))
    return sorted({least, most, *round_numbers})


def list_doubling_stops(least: int, most: int) -> list[int]:
    """Return the ends of a range, and between them 2, 3, 4, 6, 8, 12 and so on."""
    numbers = (factor << power for power in range(DOUBLINGS) for factor in (1, 3))
    return sorted({least, most, *(number for number in numbers if least < number < most)})


def locate_among(stops: Sequence[int], value: int) -> float:
    """Return where a value lies, from 0 to 1, on an axis whose stops are equally far apart."""
    index = max(0, min(len(stops) - 2, bisect_right(stops, value) - 1))
    between = (value - stops[index]) / (stops[index + 1] - stops[index])
    return (index + max(0, min(1, between))) / (len(stops) - 1)


def label_stops(stops: Sequence[int], *, doubles: bool) -> tuple[Tick, ...]:
    """Return the ticks of such an axis."""
    if doubles:
        powers = [stop for stop in stops if stop.bit_count() == 1] or [stops[0]]
        values = powers[:: math.ceil(len(powers) / (MAX_TICKS - 1))]
    elif len(stops) <= MAX_LABELLED_STOPS:
        values = list(stops)
    else:
        values = [round(tick) for tick in get_ticks(stops[0], stops[-1], MAX_TICKS)]
    return tuple(Tick(locate_among(stops, value), format_count(value)) for value in values)


class Scale(NamedTuple):
    """A vertical axis."""

    low: float
    high: float
    is_logarithmic: bool

    def locate(self, value: float) -> float:
        """Return where a value lies, from 0 to 1. One beyond an end lies at that end."""
        value = max(self.low, min(self.high, value))
        if self.is_logarithmic:
            return (math.log(value) - math.log(self.low)) / (math.log(self.high) - math.log(self.low))
        return (value - self.low) / (self.high - self.low)

    def list_round_values(self) -> list[float]:
        """Return the values to label."""
        if not self.is_logarithmic:
            return get_ticks(self.low, self.high, MAX_TICKS - 1)
        powers = range(math.ceil(math.log10(self.low)), math.floor(math.log10(self.high)) + 1)
        return [10.0**power for power in powers[:: max(1, math.ceil(len(powers) / MAX_TICKS))]]


def read_y_range(y_range: tuple[float, float]) -> Scale:
    """Return the linear scale between an author's two values. Raises InvalidInput."""
    low, high = y_range
    if low >= high:
        raise InvalidInput("y_range", f"{low} to {high}", "a lower and a higher value", is_key=True)
    return Scale(low, high, is_logarithmic=False)
