"""Steps through the execution of a message, forwards and backwards.

An execution is a function of its host, block and message, so going back needs no recorded state. The first run records
only a few numbers per step: program counter, opcode, gas and call. The stack and memory of a step are obtained by
running again up to it; those of nearby steps are cached.

Invariant: the host is never written to. It must be in the state before the message; ``trace.result`` then equals the
original result.

Simplification: recording ends after ``MAX_STEPS`` steps (``truncated``), so that any message opens quickly. Calls that
are still open then have no end. The result is complete in any case.
"""

from array import array
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

from chain.contracts.evm.frame import Frame, Observer
from chain.contracts.evm.host import Context, Host
from chain.contracts.evm.message import Halt, Message, Mode, Result
from chain.contracts.evm.opcodes import get_opcode_name
from chain.contracts.evm.transaction import execute_message
from chain.units import Address

MAX_STEPS: Final = 250_000
KEPT_BYTES: Final = 4096
"""Bytes of call data and output that are kept per call."""
_WINDOW_STEPS: Final = 64
"""Steps cached before and after the requested one."""
_WINDOW_BYTES: Final = 8 << 20
"""Maximum size of the cached memory."""
_SSTORE: Final = 0x55
_KECCAK256: Final = 0x20
SLOAD: Final = 0x54
TIMESTAMP: Final = 0x42
NUMBER: Final = 0x43
SELFBALANCE: Final = 0x47
_READS: Final = frozenset({SLOAD, TIMESTAMP, NUMBER, SELFBALANCE})
_PREIMAGE_BYTES: Final = range(1, 257)
"""Sizes of hashed data that may contain the key of a mapping."""
_MAX_PREIMAGES: Final = 20_000


@dataclass(slots=True)
class TracedCall:
    """A node of the call tree."""

    index: int
    parent: int | None
    """The calling call, or None for the message itself."""
    kind: str
    """The calling opcode, or MESSAGE for the message itself."""
    depth: int
    caller: Address
    address: Address
    """The account whose storage and balance the call uses."""
    code: bytes
    """The executed code. Empty for a plain transfer or a precompile."""
    value: int
    data: bytes
    """The first ``KEPT_BYTES`` of the call data."""
    gas: int
    """Gas limit of the call."""
    first_step: int
    """Index of its first step, or of the next step if it has none."""
    gas_used: int = 0
    output: bytes = b""
    """The first ``KEPT_BYTES`` of the output."""
    error: Halt | None = None
    last_step: int = -1
    """Index of its last step, or -1 if it has none."""


@dataclass(frozen=True, slots=True)
class StorageChange:
    """A write to storage. It is rolled back if its call or an enclosing one fails."""

    step: int
    call: int
    address: Address
    key: int
    old: int
    new: int


@dataclass(frozen=True, slots=True)
class StateRead:
    """A read of storage, of the contract's balance, or of the block's time or number."""

    step: int
    call: int
    opcode: int
    key: int
    """The slot, if storage is read."""
    value: int


@dataclass(frozen=True, slots=True)
class TraceStep:
    """The state before an opcode is executed."""

    index: int
    pc: int
    opcode: int
    name: str
    gas: int
    """Gas left."""
    cost: int
    """Gas that the opcode uses, including its call."""
    call: int
    depth: int
    stack: tuple[int, ...]
    """Top of the stack last."""
    memory: bytes
    return_data: bytes


@dataclass(slots=True)
class Trace:
    """The steps of a message."""

    host: Host
    context: Context
    message: Message
    result: Result
    pcs: array[int] = field(default_factory=lambda: array("L"))
    opcodes: bytearray = field(default_factory=bytearray)
    gas: array[int] = field(default_factory=lambda: array("Q"))
    costs: array[int] = field(default_factory=lambda: array("Q"))
    call_of: array[int] = field(default_factory=lambda: array("L"))
    calls: list[TracedCall] = field(default_factory=list)
    storage_changes: list[StorageChange] = field(default_factory=list)
    preimages: dict[bytes, None] = field(default_factory=dict)
    """Short hashed data in order, including the keys of mappings."""
    truncated: bool = False
    _window: dict[int, tuple[tuple[int, ...], bytes, bytes]] = field(default_factory=dict)
    unchanged_writes: list[StorageChange] = field(default_factory=list)
    """Writes of the value that a slot already had."""
    reads: list[StateRead] = field(default_factory=list)

    def __len__(self) -> int:
        return len(self.pcs)

    def get_step(self, index: int) -> TraceStep:
        """Return a step with its stack and memory. Raises IndexError."""
        if not 0 <= index < len(self):
            raise IndexError(index)
        if index not in self._window:
            self._window = _run_window(self, index)
        call = self.call_of[index]
        opcode = self.opcodes[index]
        what = self.pcs[index], opcode, get_opcode_name(opcode), self.gas[index], self.costs[index]
        return TraceStep(index, *what, call, self.calls[call].depth, *self._window[index])

    def get_next_in_call(self, index: int) -> int | None:
        """Return the next step in the same call, skipping inner calls, or None at the end."""
        call = self.call_of[index]
        last = self.calls[self.call_of[index]].last_step
        while index < last:
            index += 1
            if self.call_of[index] == call:
                return index
        return None

    def compute_memory_changes(self, index: int) -> list[tuple[int, bytes, bytes]]:
        """Return the memory words that a step changes: offset, old and new value (32 bytes each)."""
        following = self.get_next_in_call(index)
        if following is None:
            return []
        old = self.get_step(index).memory
        new = self.get_step(following).memory
        offsets = range(0, len(new), 32)
        words = ((at, old[at : at + 32].ljust(32, b"\0"), new[at : at + 32]) for at in offsets)
        return [(at, before, after) for at, before, after in words if before != after]


class _Enough(Exception):
    """Stops a run that has produced the requested steps."""


class _Recorder(Observer):
    """Records the steps of the first run."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.open: list[tuple[TracedCall, Frame]] = []
        self.read_key: int | None = None
        """Set while a step reads. The next one finds the value on the stack."""

    def on_enter(self, frame: Frame) -> None:
        """Record a new call."""
        trace = self.trace
        parent = self.open[-1][0].index if self.open else None
        kind = get_opcode_name(trace.opcodes[-1]) if parent is not None else "MESSAGE"
        caller, address = (Address(number.to_bytes(20)) for number in (frame.caller, frame.address))
        call = TracedCall(
            index=len(trace.calls),
            parent=parent,
            kind=kind,
            depth=frame.depth,
            caller=caller,
            address=address,
            code=frame.program.code,
            value=frame.value,
            data=bytes(frame.data[:KEPT_BYTES]),
            gas=frame.gas,
            first_step=len(trace),
        )
        self.open.append((call, frame))
        trace.calls.append(call)

    def on_step(self, frame: Frame, pc: int, opcode: int) -> None:
        """Record a step."""
        trace = self.trace
        call = self.open[-1][0]
        self._settle(call, frame)
        if self.read_key is not None:
            trace.reads.append(StateRead(call.last_step, call.index, trace.opcodes[-1], self.read_key, frame.stack[-1]))
            self.read_key = None
        if len(trace.pcs) >= MAX_STEPS:
            raise _Enough
        if opcode == _SSTORE and len(frame.stack) > 1:
            self._note_write(call, frame)
        elif opcode == _KECCAK256 and len(frame.stack) > 1:
            self._note_hash(frame)
        elif opcode in _READS:
            self.read_key = frame.stack[-1] if opcode == SLOAD and frame.stack else 0
        call.last_step = len(trace.pcs)
        trace.pcs.append(pc)
        trace.opcodes.append(opcode)
        trace.gas.append(frame.gas)
        trace.costs.append(0)
        trace.call_of.append(call.index)

    def on_leave(self, frame: Frame) -> None:
        """Record the result of a call."""
        call, _ = self.open.pop()
        self.read_key = None
        self._settle(call, frame)
        call.gas_used = call.gas - frame.gas
        call.output = frame.output[:KEPT_BYTES]
        call.error = frame.error
        changes = self.trace.storage_changes
        if frame.error is not None and changes and changes[-1].step == call.last_step:
            changes.pop()  # the write itself failed

    def _settle(self, call: TracedCall, frame: Frame) -> None:
        """Record the cost of the call's last step, once it is complete."""
        if call.last_step >= 0 and not self.trace.costs[call.last_step]:
            self.trace.costs[call.last_step] = max(self.trace.gas[call.last_step] - max(frame.gas, 0), 0)

    def _note_write(self, call: TracedCall, frame: Frame) -> None:
        key = frame.stack[-1]
        new = frame.stack[-2]
        old = frame.slots.get(key)
        if old is None:
            old = frame.journal.get_original(frame.address, key)
        change = StorageChange(step=len(self.trace), call=call.index, address=call.address, key=key, old=old, new=new)
        (self.trace.unchanged_writes if old == new else self.trace.storage_changes).append(change)

    def _note_hash(self, frame: Frame) -> None:
        offset = frame.stack[-1]
        size = frame.stack[-2]
        known = self.trace.preimages
        if size in _PREIMAGE_BYTES and offset + size <= len(frame.memory) and len(known) < _MAX_PREIMAGES:
            known[bytes(frame.memory[offset : offset + size])] = None


class _Window(Observer):
    """Caches stacks and memories around one step of a run."""

    def __init__(self, wanted: int) -> None:
        self.wanted = wanted
        self.index = 0
        self.size = 0
        self.kept: dict[int, tuple[tuple[int, ...], bytes, bytes]] = {}

    def on_step(self, frame: Frame, pc: int, opcode: int) -> None:
        """Cache a nearby step as space permits, and the requested one in any case."""
        index = self.index
        self.index = self.index + 1
        if index < self.wanted - _WINDOW_STEPS:
            return
        length = len(frame.memory) + len(frame.return_data)
        if index > self.wanted + _WINDOW_STEPS or (index > self.wanted and self.size + length > _WINDOW_BYTES):
            raise _Enough
        if self.size + length > _WINDOW_BYTES:
            self.kept = {}
            self.size = 0
        self.size += length
        self.kept[index] = (tuple(frame.stack), bytes(frame.memory), frame.return_data)


def _run_window(trace: Trace, index: int) -> dict[int, tuple[tuple[int, ...], bytes, bytes]]:
    window = _Window(index)
    with suppress(_Enough):
        execute_message(trace.host, trace.context, trace.message, mode=Mode.PLAIN, observer=window, write=False)
    return window.kept


def trace_message(host: Host, context: Context, message: Message, result: Result | None = None) -> Trace:
    """Execute a message without writing to the host, and return its steps.

    Pass a known ``result`` to avoid running a long message to its end. Raises InvalidTransaction like
    ``execute_message``.
    """
    trace = Trace(
        host,
        context,
        message,
        Result(success=False, output=b"", gas_used=0, refund=0, logs=(), created=None, error=None, gas_before_refund=0),
    )
    recorder = _Recorder(trace)
    try:
        trace.result = execute_message(host, context, message, mode=Mode.PLAIN, observer=recorder, write=False)
    except _Enough:
        trace.truncated = True
        trace.result = result or execute_message(host, context, message, write=False)
    return trace
