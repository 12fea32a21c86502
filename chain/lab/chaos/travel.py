"""Each hop of an item takes as long as its link does: no less and, unless it has to queue or gets lost, no more.

Sources: the latencies and bandwidths in chain/network/regions.py; SimBlock for the distribution and the processing.
"""

from bisect import bisect_left
from functools import cache
from typing import Final

from chain.lab.chaos.links import Pair, Period
from chain.lab.chaos.violation import Violation
from chain.network.propagation import Spread
from chain.network.regions import REGIONS, YEARS
from chain.simulation.world import World
from chain.units import MILLISECOND, NEVER, SECOND, format_time

PROCESSING_US: Final = 2 * MILLISECOND
ROUNDING_US: Final = 2
COMPACT_BLOCK_BYTES: Final = 18_000


def name_item(spread: Spread) -> str:
    """Return an item's kind, origin and time."""
    return f"a {spread.kind} that n{spread.origin:02d} sent at {format_time(spread.start_us)}"


class Travel:
    """Judges the hops of one run."""

    def __init__(self, world: World, periods: list[Period]) -> None:
        self._parameters = world.setup.network
        self._regions = [REGIONS.index(location.region) for location in world.network.places]
        self._periods = periods
        self._starts_us = [period.since_us for period in periods]
        self._get_delays_us = cache(self._compute_delays_us)

    def list_periods(self, from_us: int, until_us: int) -> list[Period]:
        """Return the periods that touch a span. What arrives at the moment of a command comes before it."""
        first = max(0, bisect_left(self._starts_us, from_us) - 1)
        return self._periods[first : bisect_left(self._starts_us, until_us)]

    def check_hop(self, spread: Spread, sender: int, receiver: int, has_us: int | None, at_us: int) -> None:
        """Check an arrival, given since when the sender has had the item; None if that isn't known."""
        parameters = self._parameters
        ready_us = spread.start_us if has_us is None else has_us
        periods = self.list_periods(ready_us, at_us)
        least_us, most_us = self._get_delays_us(sender, receiver, spread.size_bytes)
        pair = Pair((sender, receiver))
        earliest_us = _find_departure_us(periods, sender, receiver, ready_us) + least_us
        is_announced = spread.kind == "block" and parameters.relay == "announce"
        if is_announced and len(periods) == 1 and parameters.topology != "complete":  # there, proposals go directly
            earliest_us += 2 * (self._get_delays_us(sender, receiver, 0)[0] + periods[0].lag_us[pair])
        if at_us < earliest_us:
            lack = "over no open link" if earliest_us >= NEVER else f"{earliest_us - at_us} µs too soon"
            raise Violation("network", f"{name_item(spread)} gets from n{sender:02d} to n{receiver:02d} {lack}")
        may_wait = has_us is None or is_announced or (spread.kind == "transaction" and parameters.dandelion)
        latest_us = max(ready_us, periods[-1].since_us) + most_us
        if at_us <= latest_us or may_wait or any(period.is_lossy or period.unsure for period in periods):
            return
        if (late_us := at_us - latest_us - max(period.lag_us[pair] for period in periods)) > 0:
            hop = f"from n{sender:02d} to n{receiver:02d}"
            raise Violation("network", f"{name_item(spread)} gets {hop} {late_us} µs too late")

    def _compute_delays_us(self, sender: int, receiver: int, size_bytes: int) -> tuple[int, int]:
        """Return the shortest and the longest time of a message without lag."""
        parameters = self._parameters
        if parameters.delay_model == "constant":
            return parameters.delay_us, parameters.delay_us
        if parameters.delay_model == "uniform":
            return parameters.delay_us // 2, 3 * parameters.delay_us // 2
        year = YEARS[parameters.year]
        source = self._regions[sender]
        target = self._regions[receiver]
        mean_ms = year.latency_ms[source][target]
        least_us = (mean_ms - 5) * MILLISECOND - ROUNDING_US  # the scale of the Pareto distribution
        most_us = mean_ms * MILLISECOND << 60 // mean_ms + 1  # its tail is cut off at mean × 4096^(5 / mean)
        bit_per_s = min(year.upload_bit_per_s[source], year.download_bit_per_s[target])
        least_us += 8 * min(size_bytes, COMPACT_BLOCK_BYTES) * SECOND // bit_per_s
        most_us += 8 * size_bytes * SECOND // bit_per_s
        return least_us + PROCESSING_US, most_us + PROCESSING_US


def _find_departure_us(periods: list[Period], sender: int, receiver: int, ready_us: int) -> int:
    """Return when an item that arrives in the last period can have left at the earliest, plus the lag at that time.

    Its link has to stay open until it arrives, or until its sender stops: what a node has sent is not lost with it.
    """
    pair = Pair((sender, receiver))
    earliest_us: int = NEVER
    stays_open = True
    for period in reversed(periods):
        if receiver in period.off:
            break
        if sender in period.off or sender in period.unsure:
            stays_open = True
        elif pair in period.cut:
            stays_open = False
        if stays_open and period.may_be_open(pair):
            earliest_us = min(earliest_us, max(ready_us, period.since_us) + period.lag_us[pair])
    return earliest_us
