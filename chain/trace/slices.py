"""Cuts a trace down to chosen steps and arrivals."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from chain.trace.model import Arrival, Message, Step, Trace
from chain.units import NEVER

MAX_CAUSES: Final = 4


class Slicer:
    """Collects what a reader has to see."""

    def __init__(self, trace: Trace) -> None:
        self._trace = trace
        self._all_steps = {step.number: step for step in trace.steps}
        self._steps: set[int] = set()
        self._receivers: dict[int, set[str]] = {}
        """By message, the lanes at which its arrival matters."""

    def add_step(self, number: int | None) -> None:
        """Show a step."""
        if number is not None and number in self._all_steps:
            self._steps.add(number)

    def add_message(self, message: Message, receivers: Iterable[str] = ()) -> None:
        """Show a message with the step that sent it, and its arrival at some lanes."""
        self._receivers.setdefault(message.number, set()).update(receivers)
        self.add_step(message.step)

    def add_causes(self, step: Step, depth: int = MAX_CAUSES) -> None:
        """Show a step with the messages that woke it, and so on backwards along the last of them."""
        self.add_step(step.number)
        causes = [self._trace.messages[number] for number in step.woken_by if number in self._trace.messages]
        for message in causes if depth else ():
            self.add_message(message, [step.lane])
        if depth and causes and causes[-1].step in self._all_steps:
            self.add_causes(self._all_steps[causes[-1].step or 0], depth - 1)

    def build(self, until_us: int = 0) -> Trace:
        """Return the slice. It ends with its last step, or at a later time."""
        trace = self._trace
        steps = [self._all_steps[number] for number in sorted(self._steps)]
        for step in steps:
            for number in self._receivers.keys() & step.woken_by:
                self._receivers[number].add(step.lane)
        since_us = steps[0].at_us if steps else trace.since_us
        until_us = max(until_us, steps[-1].at_us if steps else since_us)
        messages = {
            number: replace(message, arrivals=tuple(self._iter_arrivals(message, until_us)))
            for number, message in trace.messages.items()
            if number in self._receivers
        }

        def is_within(period_since_us: int, period_until_us: int | None) -> bool:
            return period_since_us <= until_us and (period_until_us or NEVER) > since_us

        return replace(
            trace,
            since_us=since_us,
            until_us=until_us,
            steps=tuple(steps),
            messages=messages,
            partitions=tuple(period for period in trace.partitions if is_within(period.since_us, period.until_us)),
            holds=tuple(period for period in trace.holds if is_within(period.since_us, period.until_us)),
        )

    def _iter_arrivals(self, message: Message, until_us: int) -> Iterator[Arrival]:
        for arrival in message.arrivals:
            if arrival.lane not in self._receivers[message.number]:
                continue
            if arrival.at_us is not None and arrival.at_us <= until_us:
                yield arrival if arrival.step in self._steps else arrival._replace(step=None)
            elif arrival.delay:
                yield arrival._replace(at_us=None, step=None)
