"""Leaves out the heartbeats and idle timers of a trace, which would otherwise drown an election."""

from dataclasses import replace

from chain.trace.model import Step, Trace


def drop_routine(trace: Trace) -> Trace:
    """Return a trace without the steps that only repeat themselves, unless something has come of their messages."""
    repeats = {message.number for message in trace.messages.values() if message.is_routine}
    routine: set[int | None] = {None}
    for step in trace.steps:
        causes = [trace.messages[number] for number in step.woken_by if number in trace.messages]
        if all(cause.number in repeats and cause.step in routine for cause in causes) and _is_quiet(step, repeats):
            routine.add(step.number)
    messages = {}
    for message in trace.messages.values():
        if message.number not in repeats or message.step not in routine:
            messages[message.number] = message
        elif heeded := tuple(arrival for arrival in message.arrivals if arrival.step not in routine):
            messages[message.number] = replace(message, arrivals=heeded)
    senders = {message.step for message in messages.values()}
    steps = tuple(step for step in trace.steps if step.number not in routine or step.number in senders)
    return replace(trace, steps=steps, messages=messages)


def _is_quiet(step: Step, repeats: set[int]) -> bool:
    """Return whether a step only sets timers and repeats messages. A change counts if nothing else explains it."""
    sent = [effect for effect in step.effects if effect.kind != "timer"]
    is_own_change = bool(step.changes) and not (sent or step.woken_by)
    return all(effect.message in repeats for effect in sent) and not (is_own_change or step.printed or step.error)
