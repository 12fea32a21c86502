"""Virtual time and the event queue: a heap of (time, lane, serial).

Events are plain tuples, so the queue can be copied and compared. Events at the same time are ordered by lane (arrivals
before timers before traffic), then by order of scheduling.
"""

from collections.abc import Iterable
from heapq import heappop, heappush, heapreplace
from typing import Final, NamedTuple

from chain.units import NEVER, NodeId, TimeUs

LANE_SCENARIO: Final = 0
LANE_ARRIVAL: Final = 1
LANE_TIMER: Final = 2
LANE_TRAFFIC: Final = 3
ALL_NODES: Final = NodeId(-1)
"""The node index of effects and timers that belong to an ensemble."""


class ScheduledEvent(NamedTuple):
    """A scheduled event."""

    time_us: TimeUs
    lane: int
    serial: int
    kind: str
    node: NodeId
    name: str
    data: int


_new: Final = tuple.__new__
"""Builds an event in half the time."""


class Kernel:
    """The virtual clock and the queue of events."""

    __slots__ = ("_groups", "_heap", "_serial", "now_us", "steps")

    def __init__(self) -> None:
        self.now_us = TimeUs(0)
        self.steps = 0
        """Number of events handled so far."""
        self._heap: list[ScheduledEvent] = []
        self._groups: dict[int, list[tuple[TimeUs, int, NodeId]]] = {}  # by serial of the next event, last first
        self._serial = 0

    def schedule(
        self, time_us: int, lane: int, kind: str, node: int = 0, name: str = "", data: int = 0, serial: int = 0
    ) -> int:
        """Schedule an event, now or later, and return its serial, which can have been reserved."""
        assert time_us >= self.now_us, (time_us, self.now_us)
        serial = serial or self.reserve()
        heappush(self._heap, _new(ScheduledEvent, (time_us, lane, serial, kind, node, name, data)))
        return serial

    def schedule_many(self, times: Iterable[tuple[NodeId, TimeUs]], lane: int, kind: str, data: int) -> None:
        """Schedule an event for each (node, time), now or later. Only the next one is in the heap, to keep it small."""
        reserve = self.reserve
        events = sorted([(time_us, reserve(), node) for node, time_us in times], reverse=True)
        if events:
            time_us, serial, node = events[-1]
            self._groups[self.schedule(time_us, lane, kind, node, data=data, serial=serial)] = events

    def reserve(self) -> int:
        """Return the serial of an event that may be scheduled later, but happens as if it had been now.

        Events at the same time and in the same lane are sorted by it. Tests override this.
        """
        self._serial += 1
        return self._serial

    def get_next_us(self) -> int | None:
        """Return the time of the next event, or None if there is none."""
        return self._heap[0][0] if self._heap else None  # faster than by name

    def pop(self) -> ScheduledEvent:
        """Advance the clock to the next event and return it."""
        event = self._heap[0]
        if event[2] in self._groups:
            self.skip(1)
            return event
        heappop(self._heap)
        self.now_us = event[0]
        self.steps += 1
        return event

    def skip(self, count: int) -> None:
        """Advance the clock past the next events, which belong to one group."""
        event = self._heap[0]
        group = self._groups.pop(event[2])
        self.now_us = group[-count][0]
        self.steps += count
        del group[-count:]
        if group:
            time_us, serial, node = group[-1]
            heapreplace(self._heap, _new(ScheduledEvent, (time_us, event[1], serial, event[3], node, "", event[6])))
            self._groups[serial] = group
        else:
            heappop(self._heap)

    def peek(self) -> tuple[int, list[tuple[TimeUs, int, NodeId]]]:
        """Return the next event's data, and (time, serial, node) of its group, last first."""
        event = self._heap[0] if self._heap else None
        return (event[6], self._groups.get(event[2], [])) if event else (0, [])

    def get_other_us(self) -> int:
        """Return when the first event after those of the next one's group happens."""
        return min([event[0] for event in self._heap[1:3]], default=NEVER)

    def copy(self) -> Kernel:
        """Return an independent copy."""
        other = type(self)()
        other.now_us = self.now_us
        other.steps = self.steps
        other._serial = self._serial
        other._heap = self._heap.copy()
        other._groups = {serial: events.copy() for serial, events in self._groups.items()}
        return other
