"""A plugin that imitates a slow machine, to find tests that depend on its speed.

usage: python -m pytest -p tests.helpers.slow_clock FILE ...

The monotonic clocks of pytest's process run faster, so time slices end sooner, and timers and timeouts come earlier.
Browsers and other processes keep their own time, so leave their tests out.
"""

import os
import selectors
import time
from collections.abc import Callable

FACTOR = 12


def speed_up(clock: Callable[[], float]) -> Callable[[], float]:
    begin_s = clock()
    return lambda: begin_s + (clock() - begin_s) * FACTOR


class HurriedSelector(selectors.DefaultSelector):
    """Lets an event loop sleep by the faster clock."""

    def select(self, timeout: float | None = None) -> list:
        return super().select(timeout and timeout / FACTOR)


# At import, before other modules take these names.
time.monotonic = speed_up(time.monotonic)
time.perf_counter = speed_up(time.perf_counter)
time.process_time = speed_up(time.process_time)
selectors.DefaultSelector = HurriedSelector
os.environ.setdefault("CHAINROOM_PATIENCE", str(120 * FACTOR))
