"""Keep Python's cyclic garbage collector from scanning the whole history, or its pauses would grow with the run.

Objects that survive for a while are mostly history. Once enough have accumulated, they are collected once and frozen.
Frozen objects that later die in a cycle, such as closed pages, are freed only when another run is opened or branched.
So freezing depends on the amount of history, not on time: doing it twice a second leaked a third of a megabyte of
painted lines per second. Without it, pauses reach 50 to 150 ms after an hour of the classroom at 1000×.
"""

import gc
import sys
from typing import Any, Final

from textual.app import App

POLL_INTERVAL_S: Final = 0.5
ENOUGH: Final = 50_000
"""Long-lived objects that trigger freezing. Collecting this many takes a few milliseconds."""
TOO_MANY: Final = 4_000_000
"""Allocated blocks above which a full collection is skipped, since it would take about a second."""
THRESHOLDS: Final = (3_000, 10, 1_000_000)
"""Thresholds for ``gc.set_threshold``. The last one effectively disables full collections."""
_COLLECTED: Final = [0]
"""Collections of the middle generation up to the last look."""


def calm_collector(app: App[Any]) -> None:
    """Collect and freeze everything, and disable full collections. Does nothing in tests, which share the collector."""
    if app.is_headless:
        return
    if gc.get_threshold() != THRESHOLDS:  # at the start, when there is hardly anything to collect
        gc.set_threshold(*THRESHOLDS)
        app.set_interval(POLL_INTERVAL_S, set_aside_history)
    elif sys.getallocatedblocks() < TOO_MANY:
        gc.unfreeze()
        gc.collect()
    gc.freeze()


def set_aside_history() -> None:
    """Collect and freeze long-lived objects once there are enough of them."""
    before = _COLLECTED[0]
    _COLLECTED[0] = gc.get_stats()[1]["collections"]
    if _COLLECTED[0] == before:
        return  # no object has become long-lived, and counting them takes milliseconds
    if len(gc.get_objects(generation=2)) >= ENOUGH:
        gc.collect()
        gc.freeze()
