"""Records the calls of a message as Ethereum's tracers see them.

Unlike the debugger's trace, this has whole inputs and outputs, logs, self-destructs, and calls that the EVM refuses
before they begin. A delegate call goes from the delegating contract to the one whose code runs.
"""

from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final, NamedTuple

from app.server.rpc.traces.rerun import Rerun
from app.server.rpc.values import TOO_MUCH, RpcError
from chain.contracts.evm.frame import Frame, Observer
from chain.contracts.evm.gas import (
    INITCODE_WORD,
    KECCAK_WORD,
    MAX_DEPTH,
    STIPEND,
    compute_memory_gas,
    count_words,
)
from chain.contracts.evm.message import Halt, Log
from chain.contracts.evm.opcodes import get_opcode_name
from chain.contracts.evm.transaction import execute_message
from chain.units import Address

_LOGS: Final = range(0xA0, 0xA5)
_CREATE_GAS: Final = 32_000
_INPUT_AT: Final = {"CALL": 3, "CALLCODE": 3, "DELEGATECALL": 2, "STATICCALL": 2, "CREATE": 1, "CREATE2": 1}
"""How far below the top of the stack an opcode finds the offset of its input. The size is below that."""
_NOTED: Final = frozenset((*_LOGS, 0xF0, 0xF1, 0xF2, 0xF4, 0xF5, 0xFA, 0xFF))
_ROW_BYTES: Final = 400
"""Approximate size of a call or log in a response, without its data."""


class CallRefusal(StrEnum):
    """Why a call or creation did not begin, in go-ethereum's words."""

    BALANCE = "insufficient balance for transfer"
    DEPTH = "max call depth exceeded"


class Budget:
    """Limits the size of a response while it is being recorded."""

    def __init__(self, megabytes: int) -> None:
        self._megabytes = megabytes
        self._bytes_left = megabytes * 10**6

    def spend(self, size: int) -> None:
        """Count bytes. Raises RpcError if there are too many."""
        self._bytes_left -= size
        if self._bytes_left < 0:
            advice = "leave out memory and stack, use callTracer, or trace fewer transactions"
            raise RpcError(f"the trace is larger than {self._megabytes} MB; {advice}", TOO_MUCH)


class TracedLog(NamedTuple):
    """A log that was not reverted."""

    log: Log
    position: int
    """How many calls its frame had made before."""
    number: int
    """Index among the logs of the message."""


@dataclass(slots=True, eq=False)
class CallNode:
    """A call, creation or self-destruct."""

    kind: str
    """The name of its opcode."""
    sender: Address
    target: Address | None
    """None for a creation that did not begin."""
    value: int
    data: bytes = b""
    gas: int = 0
    gas_used: int = 0
    output: bytes = b""
    error: Halt | CallRefusal | None = None
    calls: list[CallNode] = field(default_factory=list)
    logs: list[TracedLog] = field(default_factory=list)

    @property
    def creates(self) -> bool:
        """Whether it creates a contract."""
        return self.kind in ("CREATE", "CREATE2")


class CallTree(NamedTuple):
    """The calls of a message."""

    root: CallNode
    gas_limit: int
    gas_used: int
    """Unlike the root's, these two include the intrinsic gas and the refund."""


class _Step(NamedTuple):
    """An opcode whose outcome is known at the next event."""

    opcode: int
    operands: list[int]
    """Top of the stack first."""
    gas: int
    memory_words: int
    balance: int


def _to_address(word: int) -> Address:
    return Address(word.to_bytes(32)[12:])


class _CallRecorder(Observer):
    def __init__(self, root: CallNode, budget: Budget) -> None:
        self._root = root
        self._budget = budget
        self._open = list[CallNode]()
        self._step: _Step | None = None
        self.logs = list[tuple[CallNode, int]]()
        """The call and position of each log in the journal."""

    def on_enter(self, frame: Frame) -> None:
        step = self._step
        self._step = None
        node = self._root
        if step is not None:
            data = frame.program.code if frame.creates else bytes(frame.data)
            node = CallNode(get_opcode_name(step.opcode), node.sender, _to_address(step.operands[1]), frame.value, data)
            node.sender = _to_address(frame.address if node.kind == "DELEGATECALL" else frame.caller)
            self._add(node)
        if frame.creates:
            node.target = _to_address(frame.address)
        node.gas = frame.gas
        self._open.append(node)

    def on_step(self, frame: Frame, pc: int, opcode: int) -> None:
        if self._step is not None:
            self._complete(self._step, frame)
            self._step = None
        if opcode in _NOTED:
            balance = frame.journal.get(frame.address).balance
            self._step = _Step(opcode, frame.stack[:-6:-1], frame.gas, len(frame.memory) // 32, balance)

    def on_leave(self, frame: Frame) -> None:
        step = self._step
        self._step = None
        if step is not None and frame.error is None:  # only SELFDESTRUCT ends a frame without an error
            self._add(CallNode("SELFDESTRUCT", _to_address(frame.address), _to_address(step.operands[0]), step.balance))
        node = self._open.pop()
        node.gas_used = node.gas - frame.gas
        node.output = frame.output
        node.error = frame.error
        self._budget.spend(2 * len(frame.output))
        del self.logs[len(frame.journal.logs) :]

    def _add(self, node: CallNode) -> None:
        self._budget.spend(_ROW_BYTES + 2 * len(node.data) + 4 * len(self._open))
        self._open[-1].calls.append(node)

    def _complete(self, step: _Step, frame: Frame) -> None:
        if step.opcode in _LOGS:
            self._budget.spend(_ROW_BYTES + 2 * step.operands[1])
            self.logs.append((self._open[-1], len(self._open[-1].calls)))
        else:
            self._add(_build_refused(step, frame))


def _build_refused(step: _Step, frame: Frame) -> CallNode:
    """Return a call or creation after which the same frame has continued at once."""
    kind = get_opcode_name(step.opcode)
    input_at = _INPUT_AT[kind]
    offset, size = step.operands[input_at : input_at + 2]
    node = CallNode(kind, _to_address(frame.address), None, 0, bytes(frame.memory[offset : offset + size]))
    if node.creates:
        node.value = step.operands[0]
        word_gas = INITCODE_WORD + (KECCAK_WORD if kind == "CREATE2" else 0)
        memory_gas = compute_memory_gas(len(frame.memory) // 32) - compute_memory_gas(step.memory_words)
        available = step.gas - _CREATE_GAS - word_gas * count_words(size) - memory_gas
        node.gas = available - available // 64
    else:
        node.target = _to_address(step.operands[1])
        node.value = step.operands[2] if kind in ("CALL", "CALLCODE") else 0
        stipend = STIPEND if node.value else 0
        available = frame.gas - stipend
        node.gas = min(step.operands[0], available - available // 64) + stipend
    if frame.depth >= MAX_DEPTH:
        node.error = CallRefusal.DEPTH
    elif node.value > step.balance:
        node.error = CallRefusal.BALANCE
    else:
        node.error = Halt.ADDRESS_COLLISION
        node.gas_used = node.gas
    return node


def record_calls(rerun: Rerun, budget: Budget) -> CallTree:
    """Execute a message, and return its calls. Raises RpcError if they exceed the budget."""
    message = rerun.message
    kind = "CREATE" if message.target is None else "CALL"
    root = CallNode(kind, message.sender, message.target, message.value, message.data)
    budget.spend(_ROW_BYTES + 2 * len(message.data))
    if rerun.plain_gas is not None:
        return CallTree(root, gas_limit=message.gas, gas_used=rerun.plain_gas)
    recorder = _CallRecorder(root, budget)
    result = execute_message(rerun.host, rerun.context, message, observer=recorder, write=False)
    root.error = result.error
    for number, (log, (node, position)) in enumerate(zip(result.logs, recorder.logs, strict=True)):
        node.logs.append(TracedLog(log, position=position, number=number))
    return CallTree(root, gas_limit=message.gas, gas_used=result.gas_used)
