"""The queue: time first, then lane, then the order of scheduling."""

import pytest

from chain.simulation.event_queue import LANE_ARRIVAL, LANE_TIMER, Kernel


def test_orders_events_by_time_lane_and_scheduling_order() -> None:
    kernel = Kernel()
    kernel.schedule(20, LANE_TIMER, "late")
    kernel.schedule(10, LANE_TIMER, "timer one")
    kernel.schedule(10, LANE_TIMER, "timer two")
    kernel.schedule(10, LANE_ARRIVAL, "arrival")
    assert [kernel.pop().kind for _ in range(4)] == ["arrival", "timer one", "timer two", "late"]
    assert (kernel.now_us, kernel.steps, kernel.get_next_us()) == (20, 4, None)


def test_a_copy_is_independent_of_the_original() -> None:
    kernel = Kernel()
    kernel.schedule_many([(7, 4), (8, 1), (9, 4)], LANE_TIMER, "both", data=5)
    other = kernel.copy()
    other.schedule(2, LANE_TIMER, "only there")
    assert [other.pop().kind for _ in range(4)] == ["both", "only there", "both", "both"]
    popped = [kernel.pop() for _ in range(3)]
    assert [(event.time_us, event.node, event.data) for event in popped] == [(1, 8, 5), (4, 7, 5), (4, 9, 5)]
    assert kernel.get_next_us() is None


def test_rejects_an_event_in_the_past() -> None:
    kernel = Kernel()
    kernel.schedule(5, LANE_TIMER, "x")
    kernel.pop()
    with pytest.raises(AssertionError):
        kernel.schedule(4, LANE_TIMER, "y")
