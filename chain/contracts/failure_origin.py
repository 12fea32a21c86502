"""Finds what a failed call's last decision rested on, by following words on the stack. It needs no source."""

from typing import Final

from chain.contracts.evm.opcodes import OPCODES, get_opcode_name
from chain.contracts.tracer import Trace, TracedCall

CALLS: Final = ("CALL", "CALLCODE", "DELEGATECALL", "STATICCALL", "CREATE", "CREATE2")
_ORIGINS: Final = frozenset({*CALLS, "EXTCODESIZE", "RETURNDATASIZE", "CALLDATASIZE"})
_ARITHMETIC: Final = range(0x01, 0x20)
_MAX_STEPS: Final = 5_000
_NONE: Final = -1


def find_origin(trace: Trace, call: TracedCall) -> int | None:
    """Return the step whose result decided a call's last conditional jump, if it was an inner call or read a size.

    If no such jump follows the last inner call, that call is the origin.
    """
    first = call.last_step
    while first > max(call.first_step, call.last_step - _MAX_STEPS) and trace.call_of[first - 1] == call.index:
        first -= 1
    decided = _NONE
    if first > call.first_step and trace.call_of[first - 1] != call.index:
        decided = trace.calls[trace.call_of[first - 1]].first_step - 1
    stack = [decided]
    for step in range(first, call.last_step):
        opcode = trace.opcodes[step]
        row = OPCODES[opcode]
        assert row is not None  # or the call would have ended here
        name = get_opcode_name(opcode)
        stack[:0] = [_NONE] * (row.pops - len(stack))
        if name.startswith("DUP"):
            stack.append(stack[-row.pops])
        elif name.startswith("SWAP"):
            stack[-1], stack[-row.pops] = stack[-row.pops], stack[-1]
        else:
            operands = [stack.pop() for _ in range(row.pops)]
            inherited = max(operands) if opcode in _ARITHMETIC else _NONE
            stack += [step if name in _ORIGINS else inherited] * row.pushes
            if name == "JUMPI":
                decided = operands[1]
    return None if decided == _NONE else decided
