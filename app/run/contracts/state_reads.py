"""What a transaction has read before one of its steps."""

from dataclasses import replace
from itertools import takewhile

from chain.contracts.tracer import NUMBER, SLOAD, TIMESTAMP, StateRead, Trace
from chain.units import Address


def list_reads(trace: Trace, step: int) -> list[StateRead]:
    """Return each thing that was read once, in order. Storage has the value that it has at the step."""
    latest = dict[tuple[Address | None, int, int], StateRead]()
    for read in takewhile(lambda read: read.step < step, trace.reads):
        owner = None if read.opcode in (TIMESTAMP, NUMBER) else trace.calls[read.call].address
        latest[owner, read.opcode, read.key] = read
    for (owner, slot), word in _compute_written(trace, step).items():
        if (stored := latest.get((owner, SLOAD, slot))) is not None:
            latest[owner, SLOAD, slot] = replace(stored, value=word)
    return list(latest.values())


def _compute_written(trace: Trace, step: int) -> dict[tuple[Address, int], int]:
    """Return the words in the slots that were written before a step. A call that has failed has left no trace."""
    undone = set[int]()
    for call in trace.calls:
        if call.parent in undone or (call.error is not None and call.last_step < step):
            undone.add(call.index)
    words = dict[tuple[Address, int], int]()
    for change in takewhile(lambda change: change.step < step, trace.storage_changes):
        words.setdefault((change.address, change.key), change.old)
        if change.call not in undone:
            words[change.address, change.key] = change.new
    return words
