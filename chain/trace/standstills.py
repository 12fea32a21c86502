"""Says what each node of a network without progress is waiting for."""

from collections import defaultdict
from typing import Final

from chain.trace.ballots import get_arrival_us
from chain.trace.contents import BLOCK
from chain.trace.model import Message, Step, Trace, Waiting
from chain.trace.notation import format_seconds, join_words
from chain.trace.slices import Slicer

MAX_LABELS: Final = 6
"""How many different messages the slice shows after the last progress."""
MAX_TIMERS: Final = 3


def describe_waiting(trace: Trace) -> tuple[str, ...]:
    """Return a sentence for each group of nodes that wait for the same at the end of a trace."""
    groups = defaultdict[str, list[str]](list)
    for waiting in trace.waiting:
        groups[_describe_state(trace, waiting)].append(waiting.lane)
    for partition in trace.partitions:
        if partition.until_us is None and partition.off:
            groups["switched off"] += partition.off
    everyone = sum(lane.until_us is None for lane in trace.lanes)
    return tuple(
        f"{'Every node' if len(lanes) == everyone else join_words(lanes)}: {state}." for state, lanes in groups.items()
    )


def _describe_state(trace: Trace, waiting: Waiting) -> str:
    parts = [f"awaits {quorum}" for quorum in waiting.quorums[:1]]
    sent = [message for message in trace.messages.values() if message.lane == waiting.lane]
    if last := next((message for message in reversed(sent) if message.kind != BLOCK), sent[-1] if sent else None):
        is_counted = not waiting.quorums and last.kind != BLOCK and last.target is None
        count = f", and has {_count_equal(trace, last)} of these" if is_counted else ""
        parts.append(f"last sent {last.label}{count}")
    else:
        parts.append("sends nothing")
    timers = sorted(waiting.timers)[:MAX_TIMERS]
    parts.append(f"{'timer' if len(timers) == 1 else 'timers'} {join_words(timers)}" if timers else "no timer")
    return "; ".join(parts)


def _count_equal(trace: Trace, own: Message) -> int:
    """Return from how many lanes the sender of a message has the same."""
    equal = (message for message in trace.messages.values() if message.label == own.label)
    return len({message.lane for message in equal if get_arrival_us(message, own.lane) <= trace.until_us})


def find_refusal(trace: Trace) -> tuple[Step, str] | None:
    """Return the first step in which an honest node has sent something invalid, and a sentence about it."""
    honest = {lane.name for lane in trace.lanes if lane.is_honest}
    for step in trace.steps:
        for effect in step.effects:
            if effect.kind == "refused" and step.lane in honest:
                return step, f"At {format_seconds(step.at_us, 1)}, {step.lane} tried to {effect.text.rstrip('.')}."
    return None


def cut_slice(trace: Trace, last_block: str) -> tuple[Slicer, int | None]:
    """Choose the last progress and the first attempt to go on. Return also the step at which that attempt ends."""
    slicer = Slicer(trace)
    finals = [step for step in trace.steps if any(effect.block == last_block for effect in step.effects)]
    for step in {step.lane: step for step in reversed(finals)}.values():
        slicer.add_step(step.number)
    later = [message for message in trace.messages.values() if message.block != last_block and not message.is_routine]
    labels = list(dict.fromkeys(message.label for message in later if message.step is not None))[:MAX_LABELS]
    shown = {(message.label, message.lane): message for message in reversed(later) if message.label in labels}
    for message in shown.values():
        slicer.add_message(message, [arrival.lane for arrival in message.arrivals])
    if not shown:
        for step in trace.steps[: 2 * len(trace.lanes)]:
            slicer.add_step(step.number)
    steps = [message.step for message in shown.values() if message.step is not None]
    return slicer, min(steps, default=trace.steps[0].number if trace.steps else None)
