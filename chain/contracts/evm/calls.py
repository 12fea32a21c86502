"""Calls, contract creation and halts: opcodes 0xf0 to 0xff.

A call does not run the callee directly. It stores the new frame in ``execution.child`` and returns the signal CALLED.
The interpreter keeps frames in a list, so 1024 nested calls take no more of Python's stack than one. When the callee is
done, ``finish`` commits or rolls back its changes and ``receive`` passes the output to the caller.
"""

from collections.abc import Callable

from chain.contracts.addresses import compute_create2_address, compute_create_address
from chain.contracts.evm.environment import touch_account
from chain.contracts.evm.forks import FORK_RULES
from chain.contracts.evm.frame import (
    CALLED,
    HALTED,
    AnalysedCode,
    Data,
    Execution,
    Frame,
    check_writable,
    grow_for,
    read_memory,
    use_gas,
    view_memory,
)
from chain.contracts.evm.gas import (
    CALL_VALUE,
    CODE_BYTE,
    COLD_ACCOUNT,
    INITCODE_WORD,
    KECCAK_WORD,
    MAX_DEPTH,
    MAX_NONCE,
    NEW_ACCOUNT,
    STIPEND,
    WARM_ACCESS,
    count_words,
)
from chain.contracts.evm.journal import EMPTY, get_delegate
from chain.contracts.evm.message import ExceptionalHalt, Halt, fail_out_of_gas
from chain.contracts.evm.precompiles import PRECOMPILES, PRECOMPILES_WITH_BLS

INVALID_FIRST_BYTE = 0xEF
"""Deployed code must not start with this byte (EIP-3541)."""
CONSOLE = int.from_bytes(b"console.log")
"""Address without code that Solidity's ``console.log`` calls (Hardhat)."""
listeners: list[Callable[[bytes], None]] = []
"""Receive the data of these calls. Execution is not affected."""


def open_call(
    execution: Execution,
    target: int,
    caller: int,
    value: int,
    data: Data,
    gas: int,
    depth: int,
    static: bool,
    code_address: int,
    moves: bool,
) -> Frame:
    """Return the frame of a call, after transferring its value.

    The code is that of ``code_address``, or of the account it delegates to (EIP-7702); in that case precompiles do not
    run. ``moves`` is false for DELEGATECALL, which sees the value without receiving it.
    """
    journal = execution.journal
    code = journal.get(code_address).code
    delegate = get_delegate(code)
    if delegate is not None:
        code = journal.get(delegate).code
    program = execution.get_program(code)
    frame = Frame(execution, program, target, caller, value, data, gas, depth, static)
    precompiles = (PRECOMPILES_WITH_BLS if execution.context.has_bls else PRECOMPILES)[execution.context.fork]
    if delegate is None:
        frame.precompile = precompiles.get(code_address)
    elif delegate in precompiles:
        frame.program = execution.get_program(b"")
    if moves and value:
        journal.move(caller, target, value)
    if code_address == CONSOLE:
        for listen in listeners:
            listen(bytes(data))
    return frame


def open_creation(
    execution: Execution, target: int, caller: int, value: int, initcode: bytes, gas: int, depth: int
) -> Frame:
    """Return the frame that runs the initcode of a new account, which already exists with nonce 1."""
    journal = execution.journal
    program = AnalysedCode(initcode, execution.context.fork)
    data = b""
    static = False
    frame = Frame(execution, program, target, caller, value, data, gas, depth, static)
    frame.creates = True
    journal.created[target] = True
    journal.increment_nonce(target)
    if value:
        journal.move(caller, target, value)
    return frame


def finish(frame: Frame) -> None:
    """Complete a frame: deploy the code of a creation, or roll back the changes after an error."""
    if frame.creates and frame.error is None:
        try:
            _leave_code(frame)
        except ExceptionalHalt as halt:
            fail(frame, halt.reason)
    if frame.error is not None:
        frame.journal.roll_back(frame.mark)
    if isinstance(frame.data, memoryview):
        frame.data.release()


def _leave_code(frame: Frame) -> None:
    code = frame.output
    if code and code[0] == INVALID_FIRST_BYTE:
        raise ExceptionalHalt(Halt.INVALID_CODE_PREFIX)
    context = frame.execution.context
    if len(code) > context.max_code_bytes:
        raise ExceptionalHalt(Halt.CODE_TOO_LARGE if FORK_RULES[context.fork].names_code_size else Halt.OUT_OF_GAS)
    use_gas(frame, CODE_BYTE * len(code))
    nonce, balance, _ = frame.journal.get(frame.address)
    frame.journal.put_account(frame.address, nonce, balance, code)


def fail(frame: Frame, reason: Halt) -> None:
    """End a frame with an error that consumes all its gas."""
    frame.gas = 0
    frame.output = b""
    frame.error = reason


def receive(frame: Frame, child: Frame) -> None:
    """Pass gas, output and success of a finished call to its caller."""
    _limit_spare_gas(frame, child)
    frame.gas += child.gas
    success = child.error is None
    frame.execution.failed_calls += not success
    if child.creates:
        frame.return_data = b"" if success else child.output
        frame.stack.append(child.address if success else 0)
        return
    frame.return_data = child.output
    frame.stack.append(1 if success else 0)
    size = min(child.output_size, len(child.output))
    if size:
        frame.memory[child.output_at : child.output_at + size] = child.output[:size]


def _limit_spare_gas(frame: Frame, child: Frame) -> None:
    """Record how much less gas a frame could have had at a call, of which the callee gets 63/64 (EIP-150)."""
    if child.error not in (None, Halt.REVERT):
        frame.execution.depends_on_gas = True
        return
    needed = child.forwarded_gas - min(child.spare_gas, child.gas)
    if needed > 0:
        retained = (needed - 1) // 63
        frame.spare_gas = min(frame.spare_gas, frame.gas + child.forwarded_gas - needed - retained)


def _call(
    frame: Frame,
    gas: int,
    code_address: int,
    value: int,
    sent: tuple[int, int],
    wanted: tuple[int, int],
    target: int,
    caller: int,
    moves: bool = True,
    static: bool = False,
    new_account: bool = False,
    forbidden: bool = False,
) -> int:
    """Charge for a call, open its frame and return CALLED. ``frame.pc`` must already be after the opcode.

    At most 63/64 of the remaining gas are passed on (EIP-150). If balance or call depth do not allow the call, it
    pushes 0 and returns the gas. ``moves`` is false for DELEGATECALL, ``new_account`` true if the call creates an
    account, ``forbidden`` true if it would transfer money in a static frame.
    """
    journal = frame.journal
    delegate = get_delegate(journal.get(code_address).code)
    if delegate is not None:
        use_gas(frame, COLD_ACCOUNT if journal.touch(delegate) else WARM_ACCESS)
    grow_for(frame, *sent)
    grow_for(frame, *wanted)
    paid = moves and value > 0
    if paid:
        use_gas(frame, CALL_VALUE + (NEW_ACCOUNT if new_account else 0))
        frame.spare_gas = min(frame.spare_gas, frame.gas)  # an unused stipend comes back, but too late
    forwarded = min(gas, frame.gas - frame.gas // 64)
    frame.gas -= forwarded
    if forbidden:
        check_writable(frame)
    gas = forwarded + (STIPEND if paid else 0)
    frame.return_data = b""
    if frame.depth + 1 > MAX_DEPTH or (paid and journal.get(frame.address).balance < value):
        frame.gas += gas
        frame.stack.append(0)
        return frame.pc
    data = view_memory(frame, *sent)
    depth = frame.depth + 1
    static = static or frame.static
    child = open_call(frame.execution, target, caller, value, data, gas, depth, static, code_address, moves)
    child.output_at, child.output_size = wanted
    child.forwarded_gas = forwarded
    frame.execution.child = child
    return CALLED


def call(frame: Frame, gas: int, to: int, value: int, at: int, size: int, out: int, out_size: int) -> int:
    """Call another account."""
    to = touch_account(frame, to)
    new_account = value > 0 and frame.journal.get(to) == EMPTY
    return _call(
        frame,
        gas,
        to,
        value,
        sent=(at, size),
        wanted=(out, out_size),
        target=to,
        caller=frame.address,
        new_account=new_account,
        forbidden=value > 0,
    )


def callcode(frame: Frame, gas: int, to: int, value: int, at: int, size: int, out: int, out_size: int) -> int:
    """Run another account's code on this account's storage, with this account as the caller."""
    to = touch_account(frame, to)
    return _call(
        frame, gas, to, value, sent=(at, size), wanted=(out, out_size), target=frame.address, caller=frame.address
    )


def delegatecall(frame: Frame, gas: int, to: int, at: int, size: int, out: int, out_size: int) -> int:
    """Run another account's code in the current context: same storage, caller and value (EIP-7)."""
    to = touch_account(frame, to)
    return _call(
        frame,
        gas,
        to,
        frame.value,
        sent=(at, size),
        wanted=(out, out_size),
        target=frame.address,
        caller=frame.caller,
        moves=False,
    )


def staticcall(frame: Frame, gas: int, to: int, at: int, size: int, out: int, out_size: int) -> int:
    """Call another account without permission to change state (EIP-214)."""
    to = touch_account(frame, to)
    return _call(
        frame, gas, to, value=0, sent=(at, size), wanted=(out, out_size), target=to, caller=frame.address, static=True
    )


def create(frame: Frame, value: int, at: int, size: int) -> int:
    """Create a contract at an address derived from creator and nonce."""
    use_gas(frame, INITCODE_WORD * count_words(size))
    grow_for(frame, at, size)
    creator = frame.address.to_bytes(20)
    nonce = frame.journal.get(frame.address).nonce
    return _create(frame, compute_create_address(creator, nonce), value, read_memory(frame, at, size))


def create2(frame: Frame, value: int, at: int, size: int, salt: int) -> int:
    """Create a contract at an address derived from creator, initcode and salt (EIP-1014)."""
    use_gas(frame, (INITCODE_WORD + KECCAK_WORD) * count_words(size))
    grow_for(frame, at, size)
    initcode = read_memory(frame, at, size)
    return _create(frame, compute_create2_address(frame.address.to_bytes(20), salt, initcode), value, initcode)


def _create(frame: Frame, name: bytes, value: int, initcode: bytes) -> int:
    journal = frame.journal
    me = frame.address
    if len(initcode) > 2 * frame.execution.context.max_code_bytes:
        raise fail_out_of_gas()
    gas = frame.gas - frame.gas // 64
    frame.gas -= gas
    check_writable(frame)
    frame.return_data = b""
    nonce, balance, _ = journal.get(me)
    if balance < value or nonce == MAX_NONCE or frame.depth + 1 > MAX_DEPTH:
        frame.gas += gas
        frame.stack.append(0)
        return frame.pc
    target = int.from_bytes(name)
    journal.touch(target)
    journal.increment_nonce(me)
    if journal.is_taken(target):
        frame.execution.depends_on_gas = True
        frame.stack.append(0)
        return frame.pc
    child = open_creation(frame.execution, target, me, value, initcode, gas, depth=frame.depth + 1)
    child.forwarded_gas = gas
    frame.execution.child = child
    return CALLED


def stop(frame: Frame) -> int:  # noqa: ARG001
    """Halt successfully without output."""
    return HALTED


def return_(frame: Frame, offset: int, size: int) -> int:
    """Halt successfully and return a range of memory."""
    grow_for(frame, offset, size)
    frame.output = read_memory(frame, offset, size)
    return HALTED


def revert(frame: Frame, offset: int, size: int) -> int:
    """Revert: return a range of memory and the remaining gas (EIP-140)."""
    grow_for(frame, offset, size)
    frame.output = read_memory(frame, offset, size)
    frame.error = Halt.REVERT
    return HALTED


def selfdestruct(frame: Frame, heir: int) -> int:
    """Halt and transfer the whole balance. The account is removed only if created in this transaction (EIP-6780)."""
    journal = frame.journal
    me = frame.address
    heir &= (1 << 160) - 1
    use_gas(frame, COLD_ACCOUNT if journal.touch_named(heir) else 0)
    balance = journal.get(me).balance
    use_gas(frame, NEW_ACCOUNT if balance and journal.get(heir) == EMPTY else 0)
    check_writable(frame)
    journal.move(me, heir, balance)
    if me in journal.created:
        journal.add_balance(me, -journal.get(me).balance)  # a transfer to itself burns the balance
        journal.put(journal.doomed, me, True)
    return HALTED
