"""Many made-up dips of a price: most are small, and a few are deep.

Their depths are the evenly spaced quantiles of an exponential distribution, so a count of them involves no luck.
"""

from math import log
from typing import Final

from app.course.probe import Probe

DIPS: Final = 50


def list_dips(usual: float, count: int = DIPS) -> list[float]:
    """Return the depths of some dips whose mean is about ``usual``, in ascending order."""
    return [-usual * log(1 - (index + 0.5) / count) for index in range(count)]


def measure_deeper_dips(_: Probe, room: float, usual: float) -> int:
    """Return how many of the 50 dips on a `chart of dips` are deeper than some room."""
    return sum(depth > room for depth in list_dips(usual))


def measure_unused_room(_: Probe, room: float, usual: float) -> float:
    """Return how much of some room the other dips leave, on average."""
    rests = [room - depth for depth in list_dips(usual) if depth <= room]
    return sum(rests) / max(1, len(rests))
