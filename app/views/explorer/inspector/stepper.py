"""Running the scripts of an input, and recording the stack after each opcode.

btclib judges the input. It has no hook for steps, but calls ``assert_stack_size`` before each opcode, so that function
is wrapped and reads its caller's variables. The version of btclib is pinned, and a test fails if this stops working.
"""

import sys
from collections.abc import Sequence
from contextvars import ContextVar
from types import FrameType
from typing import Final, NamedTuple

from btclib.exceptions import ScriptError
from btclib.script.engine import ALL_FLAGS, ScriptFlag, script_op_codes, verify_input
from btclib.script.script import OP_CODE_NAME_FROM_INT, op_code_spans
from btclib.script.script_pub_key import is_p2sh, is_p2tr, is_segwit
from btclib.tx import Tx, TxIn, TxOut

MAX_MULTISIG_KEYS: Final = 20
MAX_STEPS: Final = 10_000
"""Steps that are recorded. Later ones are still executed."""
LAST_PUSH: Final = 0x4E
BRANCHES: Final = range(0x63, 0x69)
"""OP_IF to OP_ENDIF, which are also looked at in a branch that isn't taken."""
Stack = tuple[bytes, ...]


class ScriptWord(NamedTuple):
    """An opcode, with its data if it pushes any."""

    name: str
    data: bytes | None = None


class ScriptPhase(NamedTuple):
    """One of the scripts that are run for an input."""

    title: str
    meaning: str
    instructions: tuple[ScriptWord, ...]
    script: bytes = b""


class ScriptStep(NamedTuple):
    """The state before an instruction, or at the end of a script."""

    phase: int
    position: int
    stack: Stack
    alt_stack: Stack
    is_skipped: bool = False
    """Whether the instruction is in a branch that isn't taken."""


class Spending(NamedTuple):
    """An input in its transaction, with the output that each input spends."""

    spent: Sequence[TxOut]
    transaction: Tx
    position: int

    @property
    def input(self) -> TxIn:
        """The input itself."""
        return self.transaction.vin[self.position]


class ScriptTrace(NamedTuple):
    """Everything that has happened in the scripts of an input."""

    phases: tuple[ScriptPhase, ...]
    steps: tuple[ScriptStep, ...]
    error: str
    """Why the input is invalid; empty if it is valid."""
    code: str
    """Bitcoin Core's name for the error, or OK."""
    spending: Spending


def is_public_key(item: bytes) -> bool:
    """Return whether an item has the form of an ECDSA public key."""
    return (len(item), item[:1]) in ((33, b"\2"), (33, b"\3"), (65, b"\4"))


def is_signature(item: bytes) -> bool:
    """Return whether an item has the form of an ECDSA signature."""
    return [*item[:2]] == [0x30, len(item) - 3]


def disassemble(script: bytes) -> tuple[ScriptWord, ...]:
    """Return the instructions of a script. A push that is cut off is the last one."""
    instructions = []
    end = 0
    for opcode, start, end in op_code_spans(script):
        if 0 < opcode <= LAST_PUSH:
            length_bytes = {0x4C: 1, 0x4D: 2, 0x4E: 4}.get(opcode, 0)
            instructions.append(ScriptWord("push", script[start + 1 + length_bytes : end]))
        else:
            name = "OP_CHECKSIGADD" if opcode == 0xBA else OP_CODE_NAME_FROM_INT.get(opcode, f"OP_UNKNOWN_{opcode:#x}")
            instructions.append(ScriptWord(name))
    if end < len(script):
        instructions.append(ScriptWord("cut-off push", script[end:]))
    return tuple(instructions)


def count_signature_checks(script: bytes) -> int:
    """Return how many signatures a script checks at most, as Bitcoin Core's ``GetSigOpCount`` does."""
    count = 0
    previous = ""
    for word in disassemble(script):
        if word.name.startswith("OP_CHECKSIG"):
            count += 1
        elif word.name.startswith("OP_CHECKMULTISIG"):
            keys = previous.removeprefix("OP_")
            count += int(keys) if keys.isdecimal() else MAX_MULTISIG_KEYS
        previous = word.name
    return count


class _StepRecorder:
    """Collects the scripts that btclib runs, and their steps."""

    def __init__(self) -> None:
        self.scripts: list[bytes] = []
        self.steps: list[ScriptStep] = []
        self._opcodes: list[int] = []

    def note(self, frame: FrameType, stack: list[bytes], alt_stack: list[bytes]) -> None:
        """Record the state in the interpreter's loop."""
        if frame.f_code.co_name != "_run_ops" or len(self.steps) >= MAX_STEPS:
            return
        variables = frame.f_locals
        position = variables["script_index"]
        if position == 0:
            self.scripts.append(variables["script_bytes"])
            self._opcodes = [opcode for opcode, _, _ in op_code_spans(self.scripts[-1])]
        can_be_skipped = position < len(self._opcodes) and self._opcodes[position] not in BRANCHES
        is_skipped = can_be_skipped and not variables["condition_stack"].is_executing
        self.steps.append(ScriptStep(len(self.scripts) - 1, position, tuple(stack), tuple(alt_stack), is_skipped))


_recorder: Final = ContextVar[_StepRecorder | None]("recorder", default=None)
_assert_stack_size: Final = script_op_codes.assert_stack_size


def _observe(stack: list[bytes], altstack: list[bytes]) -> None:
    if (recorder := _recorder.get()) is not None:
        recorder.note(sys._getframe(1), stack, altstack)  # documented in Python's library reference
    _assert_stack_size(stack, altstack)


script_op_codes.assert_stack_size = _observe


def judge_input(spent: Sequence[TxOut], transaction: Tx, index: int, flags: ScriptFlag = ALL_FLAGS) -> tuple[str, str]:
    """Return why an input is invalid, and Bitcoin Core's name for that; an empty string and OK if it is valid."""
    try:
        verify_input(list(spent), transaction, index, flags)
    except ScriptError as error:
        return str(error.args[0]), error.code.name
    except (ValueError, TypeError) as error:
        return str(error), "UNKNOWN_ERROR"
    return "", "OK"


def trace_input(spent: Sequence[TxOut], transaction: Tx, index: int, flags: ScriptFlag = ALL_FLAGS) -> ScriptTrace:
    """Run the scripts of an input. ``spent`` has the output that each input of the transaction spends."""
    recorder = _StepRecorder()
    token = _recorder.set(recorder)
    try:
        error, code = judge_input(spent, transaction, index, flags)
    finally:
        _recorder.reset(token)
    lock = spent[index].script_pub_key.script
    titles = _name_phases(lock, recorder.scripts)
    phases = [
        ScriptPhase(*title, disassemble(script), script)
        for title, script in zip(titles, recorder.scripts, strict=False)
    ]
    steps = recorder.steps
    witness = transaction.vin[index].script_witness.stack
    is_key_path = is_p2tr(lock) and len(witness) - _count_annexes(witness) == 1
    if is_key_path and ScriptFlag.TAPROOT in flags and (not error or code.startswith("SCHNORR")):
        phases.append(ScriptPhase(*_KEY_PATH, (ScriptWord("check Schnorr signature"),)))
        steps.append(ScriptStep(len(phases) - 1, 0, (witness[0], lock[2:]), ()))
        steps += [] if error else [ScriptStep(len(phases) - 1, 1, (b"\x01",), ())]
    spending = Spending(spent, transaction, index)
    if not steps:
        return ScriptTrace((ScriptPhase(*_UNLOCKING, ()),), (ScriptStep(0, 0, (), ()),), error, code, spending)
    return ScriptTrace(tuple(phases), tuple(steps), error, code, spending)


def _count_annexes(witness: Sequence[bytes]) -> int:
    return int(len(witness) > 1 and witness[-1][:1] == b"\x50")


_UNLOCKING: Final = ("unlocking script", "The spender's script (scriptSig) runs first, on an empty stack.")
_LOCKING: Final = ("locking script", "The script of the spent output (scriptPubKey) takes over the stack.")
_REDEEM: Final = ("redeem script", "The lock contains this script's hash (P2SH), so now the script itself runs.")
_WITNESS: Final = ("witness script", "SegWit: the lock contains a hash. The matching script runs on the witness items.")
_TAPSCRIPT: Final = ("tapscript", "Taproot: the output's key commits to this script, which runs on the witness items.")
_KEY_PATH: Final = ("key path", "Taproot: the witness is one signature for the output's key, so no script runs.")


def _name_phases(lock: bytes, scripts: Sequence[bytes]) -> list[tuple[str, str]]:
    """Return the title and meaning of each script that may run for a lock."""
    if is_p2sh(lock):
        return [_UNLOCKING, _LOCKING, _REDEEM, _WITNESS]
    if is_segwit(lock) and len(scripts) > 2:
        return [_UNLOCKING, _LOCKING, _TAPSCRIPT if is_p2tr(lock) else _WITNESS]
    return [_UNLOCKING, _LOCKING]
