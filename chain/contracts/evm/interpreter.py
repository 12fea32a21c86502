"""The interpreter, and the explicit stack of frames for nested calls.

``run_block`` executes opcodes until control flow leaves the straight line: at a taken jump, a call or a halt. It
defines the behaviour of programs. ``translate`` is only faster, and falls back to it in all unusual cases.
"""

from typing import Final

from chain.contracts.evm.calls import fail, finish, receive
from chain.contracts.evm.frame import HALTED, AnalysedCode, Execution, Frame, Trace
from chain.contracts.evm.message import ExceptionalHalt, Halt, Mode
from chain.contracts.evm.opcodes import CALLS, MAX_STACK, OPCODES, OPCODES_OF, Kind
from chain.contracts.evm.translate import translate

_GAS: Final = [row.gas if row else 0 for row in OPCODES]
_NEEDS: Final = {fork: [row.pops if row else MAX_STACK + 1 for row in rows] for fork, rows in OPCODES_OF.items()}
"""Stack height that an opcode requires. For undefined opcodes, more than is possible."""
_ROOM: Final = [MAX_STACK - max(row.pushes - row.pops, 0) if row else 0 for row in OPCODES]
"""Maximum stack height before an opcode."""
_FUNCTIONS: Final = [row.function if row else None for row in OPCODES]
_PUSHES: Final = [row.pushes if row else 0 for row in OPCODES]
_BRANCHES: Final = [row is not None and row.kind is Kind.BRANCH for row in OPCODES]

_HOT_VISITS: Final = 4
"""Number of runs before a region is translated."""
_PRICE: Final = 8
"""Interpreted opcodes per unit of a region's size, so that translation takes about twice as long as interpretation."""
_DEPOSIT: Final = 3
"""The part of the price that must have been earned beforehand. The rest is a debt, which delays the next region."""
_MIN_CREDIT: Final = 4000
_MAX_TRACED: Final = 120_000
"""Maximum size of all regions of a program."""


def _refuse(frame: Frame, opcode: int, height: int) -> ExceptionalHalt:
    """Return why an opcode cannot run. The order of the checks follows the specification."""
    row = OPCODES_OF[frame.program.fork][opcode]
    if row is None:
        return ExceptionalHalt(Halt.INVALID_OPCODE)
    moves = opcode >= 0x80 and row.kind is Kind.MOVE  # DUP and SWAP charge gas before checking the stack
    if height < row.pops and not (moves and frame.gas < 0):
        return ExceptionalHalt(Halt.STACK_UNDERFLOW)
    return ExceptionalHalt(Halt.OUT_OF_GAS if frame.gas < 0 else Halt.STACK_OVERFLOW)


def run_block(frame: Frame, pc: int) -> int:  # noqa: PLR0912, PLR0915 - the hot loop: a call per opcode is too slow
    """Interpret opcodes from ``pc``. Return the next program counter or a signal. Raises ExceptionalHalt."""
    program = frame.program
    stack = frame.stack
    observer = frame.execution.observer
    code = program.padded
    pop = stack.pop
    push = stack.append
    needs_of = _NEEDS[program.fork]
    count = 0
    while True:
        opcode = code[pc]
        if observer is not None:
            observer.on_step(frame, pc, opcode)
        count += 1
        height = len(stack)
        frame.gas -= _GAS[opcode]
        if height < needs_of[opcode] or height > _ROOM[opcode] or frame.gas < 0:
            raise _refuse(frame, opcode, height)
        if 0x5F <= opcode <= 0x7F:
            end = pc + opcode - 0x5E
            push(int.from_bytes(code[pc + 1 : end]))
            pc = end
            continue
        pc += 1
        function = _FUNCTIONS[opcode]
        if function is not None:
            needs = needs_of[opcode]
            if _BRANCHES[opcode]:
                frame.pc = pc
                program.credit += count
                signal: int = function(frame, *(pop() for _ in range(needs)))
                return signal
            if needs == 2:
                result = function(frame, pop(), pop())
            elif needs == 1:
                result = function(frame, pop())
            elif opcode == 0x5A:
                result = function(frame, code[pc] in CALLS)
            else:
                result = function(frame, *(pop() for _ in range(needs)))
            if _PUSHES[opcode]:
                push(result)
        elif 0x80 <= opcode <= 0x8F:
            push(stack[0x7F - opcode])
        elif 0x90 <= opcode <= 0x9F:
            position = 0x8E - opcode
            stack[-1], stack[position] = stack[position], stack[-1]
        elif opcode == 0x50:
            pop()
        elif opcode in (0x56, 0x57):
            target = pop()
            if opcode == 0x57 and not pop():
                program.visits.setdefault(pc, 0)
                continue
            if target not in program.jump_destinations and not program.is_jump_destination(target):
                raise ExceptionalHalt(Halt.INVALID_JUMP)
            program.credit += count
            return target
        elif opcode == 0x58:
            push(pc - 1)


def _translate_if_hot(program: AnalysedCode, pc: int, eager: bool, is_entry: bool) -> Trace | None:
    """Count a visit, and return the region that starts at ``pc`` if it is time to translate it.

    ``is_entry`` if the interpreter takes over here. Other positions need twice the credit, since their regions overlap.
    """
    visits = program.visits[pc] = program.visits.get(pc, 0) + 1
    credit = program.credit if is_entry else program.credit // 2
    if not eager and (visits < _HOT_VISITS or credit < _MIN_CREDIT + program.missing_credit):
        return None
    if pc in program.traces or program.traced >= _MAX_TRACED:
        return None
    limit = _MAX_TRACED if eager else program.credit // _DEPOSIT
    trace, size = translate(program, pc, run_block, limit, eager)
    if size > limit:
        program.missing_credit = 2 * program.credit
        return None
    program.traces[pc] = trace
    program.traced += size
    program.credit -= size * _PRICE
    return trace


def resume(frame: Frame) -> int:
    """Run a frame until it halts or makes a call, and return the signal. Raises ExceptionalHalt."""
    if frame.precompile is not None:
        frame.output = frame.precompile(frame)
        return HALTED
    pc = frame.pc
    mode = frame.execution.mode
    traces = frame.program.traces
    give_way = frame.execution.give_way
    if mode is Mode.PLAIN or frame.execution.observer is not None:
        while pc >= 0:
            if give_way is not None:
                give_way()
            pc = run_block(frame, pc)
        return pc
    eager = mode is Mode.EAGER
    is_entry = True
    while pc >= 0:
        if give_way is not None:
            give_way()
        trace = traces.get(pc) or _translate_if_hot(frame.program, pc, eager, is_entry)
        pc = run_block(frame, pc) if trace is None else trace(frame)
        is_entry = trace is not None
    return pc


def run(execution: Execution, frame: Frame) -> None:
    """Run a frame and all its inner calls to the end. The outcome is in ``frame.error`` and ``frame.output``."""
    frames = [frame]
    observer = execution.observer
    if observer is not None:
        observer.on_enter(frame)
    while True:
        try:
            signal = resume(frame)
        except ExceptionalHalt as halt:
            fail(frame, halt.reason)
            signal = HALTED
        if signal != HALTED:
            assert execution.child is not None
            frame = execution.child
            frames.append(frame)
            if observer is not None:
                observer.on_enter(frame)
            continue
        finish(frame)
        if observer is not None:
            observer.on_leave(frame)
        frames.pop()
        if not frames:
            return
        receive(frames[-1], frame)
        frame = frames[-1]
