"""Says what each node of a network without progress is waiting for."""

from collections import defaultdict
from itertools import compress
from typing import Final

from chain.trace.model import Step, Trace, Waiting
from chain.trace.notation import format_seconds, join_words
from chain.trace.slices import Slicer

MAX_LABELS: Final = 6
"""How many different messages the slice shows after the last progress."""
MAX_TIMERS: Final = 3


def describe_waiting(trace: Trace) -> tuple[str, ...]:
    """Return what the nodes await at the end of a trace, what they have last sent, their timers, and who is off."""
    off = [lane for partition in trace.partitions if partition.until_us is None for lane in partition.off]
    aspects = (
        {waiting.lane: f"awaits {waiting.quorums[0]}" for waiting in trace.waiting if waiting.quorums},
        {waiting.lane: _describe_last(waiting) for waiting in trace.waiting},
        {waiting.lane: _describe_timers(waiting) for waiting in trace.waiting},
    )
    is_common = [len(states) == len(trace.waiting) and len(set(states.values())) == 1 for states in aspects]
    common = [next(iter(states.values())) for states in compress(aspects, is_common)]
    sentences = [
        _describe_groups(states) for states, is_same in zip(aspects, is_common, strict=True) if states and not is_same
    ]
    if common:
        sentences.insert(0, f"Every {'running ' if off else ''}node {join_words(common)}.")
    if off:
        sentences.append(f"{join_words(off)} {'is' if len(off) == 1 else 'are'} off.")
    return tuple(sentences)


def _describe_last(waiting: Waiting) -> str:
    if not waiting.last_sent:
        return "sends nothing"
    count = f" (it has {waiting.alike} of these)" if waiting.alike and not waiting.quorums else ""
    return f"last sent {waiting.last_sent}{count}"


def _describe_timers(waiting: Waiting) -> str:
    timers = sorted(waiting.timers)[:MAX_TIMERS]
    if not timers:
        return "has no timer"
    return f"waits for {'timer' if len(timers) == 1 else 'timers'} {join_words(timers)}"


def _describe_groups(states: dict[str, str]) -> str:
    """Return a sentence with a clause for the lanes in each state."""
    groups = defaultdict[str, list[str]](list)
    for lane, state in states.items():
        groups[state].append(lane)
    clauses: list[str] = []
    for state, lanes in groups.items():
        each = "each" if clauses else "Each"
        who = lanes[0] if len(lanes) == 1 else f"{each} of {join_words(lanes)}"
        clauses.append(f"{who} {state}")
    return f"{'; '.join(clauses)}."


def find_refusal(trace: Trace) -> tuple[Step, str] | None:
    """Return the first step in which an honest node has sent something invalid, and a sentence about it."""
    honest = {lane.name for lane in trace.lanes if lane.is_honest}
    for step in trace.steps:
        for effect in step.effects:
            if effect.kind == "refused" and step.lane in honest:
                return step, f"At {format_seconds(step.at_us, 1)}, {step.lane} tried to {effect.text.rstrip('.')}."
    return None


def cut_slice(trace: Trace, last_block: str, refused: Step | None) -> tuple[Trace, int | None]:
    """Return the last progress and the first attempts to go on, and the step with which these begin."""
    slicer = Slicer(trace)
    finals = [step for step in trace.steps if any(effect.block == last_block for effect in step.effects)]
    for step in {step.lane: step for step in reversed(finals)}.values():
        slicer.add_step(step.number)
    messages = [message for message in trace.messages.values() if message.step is not None and not message.is_routine]
    later = [message for message in messages if message.block != last_block] or messages
    labels = list(dict.fromkeys(message.label for message in later))[:MAX_LABELS]
    shown = {(message.label, message.lane): message for message in reversed(later) if message.label in labels}.values()
    for message in shown:
        slicer.add_message(message, [arrival.lane for arrival in message.arrivals])
    first_steps = [message.step for message in shown if message.step is not None]
    first_steps = first_steps or [step.number for step in trace.steps[: 2 * len(trace.lanes)]]
    for number in (*first_steps, refused.number if refused else None):
        slicer.add_step(number)
    arrivals_us = [arrival.at_us or 0 for message in shown for arrival in message.arrivals if not arrival.delay]
    return slicer.build(max(arrivals_us, default=0)), refused.number if refused else min(first_steps, default=None)
