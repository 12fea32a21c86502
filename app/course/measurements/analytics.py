"""The [metrics](analytics.md) on the Analytics page, by their names or their IDs at Coin Metrics."""

from functools import cache
from math import isnan, nan
from typing import Final
from weakref import proxy

from app.course.probe import Probe
from app.run.cache import per_world
from chain.analytics.analysis import Metric, compute_metric, find_metrics
from chain.analytics.reader import BranchReader
from chain.errors import InvalidInput
from chain.simulation.joining import Joining
from chain.units import SECOND

MAX_SECONDS: Final = 10**9
_get_readers: Final = per_world(list[BranchReader])
"""At most one. A goal is tested every second, and should read only the new blocks."""


def measure_metric(probe: Probe, name: str, seconds: float | None = None) -> float:
    """Return a metric, such as `stale_rate`, in its own unit and window, or over the last so many seconds.

    Where it has no value, the result is not a number, for which only ``!=`` holds. Unlike elsewhere, -1 won't do:
    some metrics can be negative.
    """
    if seconds is not None and not (isinstance(seconds, int | float) and 0 <= seconds <= MAX_SECONDS):
        raise InvalidInput("seconds of a metric", seconds, between=(0, MAX_SECONDS))
    key, metric = _find_metric(str(name))
    readers = _get_readers(probe.world)
    # Taken out while in use, so that one which was interrupted is not used again.
    world = proxy(probe.world)  # lets the run be discarded
    reader = readers.pop() if readers else BranchReader(world, Joining(world, counts_proposals=True))
    reader.go_to(probe.at_us)
    value = compute_metric(reader, key, metric.window if seconds is None else round(seconds * SECOND))
    readers.append(reader)
    if isinstance(value, str):
        return 0 if key == "producer_nakamoto" else nan  # the marks of released homework depend on this 0
    return value


def measure_has_metric(probe: Probe, name: str, seconds: float | None = None) -> bool:
    """Return whether it has a value: `price` has none without a market. If not, no `<`, `>` or `==` on it holds."""
    return not isnan(measure_metric(probe, name, seconds))


@cache
def _find_metric(name: str) -> tuple[str, Metric]:
    return find_metrics([name]).popitem()
