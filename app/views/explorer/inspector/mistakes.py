"""Why scripts have failed: the classic mistake that their trace shows, or else the rule that they break."""

from functools import cache, lru_cache
from itertools import pairwise
from pathlib import Path
from typing import Final, NamedTuple

import tomli
from btclib.script import sig_hash
from btclib.tx.limits import LOCKTIME_THRESHOLD, SEQUENCE_FINAL, SEQUENCE_LOCKTIME_DISABLE_FLAG
from btclib.utils import decode_num
from ecc.ecc import dsa

from app.base.formatting import plural
from app.views.explorer.inspector.stepper import MAX_STEPS, ScriptPhase, ScriptTrace, Stack, is_public_key, is_signature
from app.views.explorer.inspector.time_locks import describe_wait

MAX_PAIRS: Final = 40
"""Signatures times keys of a multisig, beyond which they aren't matched with each other."""
TIME_LOCKS: Final = ("CHECKLOCKTIMEVERIFY", "CHECKSEQUENCEVERIFY")
_FLOW: Final = ("ELSE", "ENDIF")


class _Executed(NamedTuple):
    """An opcode, and the stack that it has found."""

    name: str
    stack: Stack
    phase: ScriptPhase


@cache
def read_errors() -> dict[str, str]:
    """Return the words for each of Bitcoin Core's errors."""
    return tomli.loads(Path(__file__).with_name("script_errors.toml").read_text(encoding="utf-8"))


def explain_failure(trace: ScriptTrace) -> str:
    """Return why the input may not spend the output, as part of a sentence."""
    executed = [
        _Executed(name, step.stack, trace.phases[step.phase])
        for step in trace.steps
        for word in trace.phases[step.phase].instructions[step.position : step.position + 1]
        if not step.is_skipped and (name := word.name.removeprefix("OP_")) not in _FLOW
    ]
    mistake = _find_mistake(trace, executed) if executed and len(trace.steps) < MAX_STEPS else None
    return mistake or read_errors().get(trace.code, trace.error)


def _find_mistake(trace: ScriptTrace, executed: list[_Executed]) -> str | None:
    last = executed[-1]
    match trace.code, last.name:
        case "UNSATISFIED_LOCKTIME", "CHECKLOCKTIMEVERIFY":
            return _explain_lock_time(trace, decode_num(last.stack[-1]))
        case "UNSATISFIED_LOCKTIME", _:
            return _explain_sequence(trace, decode_num(last.stack[-1]))
        case "WITNESS_PROGRAM_MISMATCH", _ if not trace.spending.input.script_witness.stack:
            return read_errors()["WITNESS_PROGRAM_WITNESS_EMPTY"]
        case "INVALID_STACK_OPERATION", "CHECKMULTISIG" | "CHECKMULTISIGVERIFY":
            return _explain_short_multisig(last.stack)
        case ("EVAL_FALSE", "CHECKMULTISIG") | ("CHECKMULTISIGVERIFY", _):
            return _explain_multisig(trace, last)
        case "EVAL_FALSE", "CHECKSIG":
            return read_errors()["CHECKSIGVERIFY"]
        case "EVAL_FALSE", name if name in TIME_LOCKS:
            return "the time lock is met, but its 0 stays on top, and 0 is false"
        case "EVAL_FALSE", name if name.endswith("VERIFY") and not trace.steps[-1].stack:
            return f"{name} has passed, but leaves nothing, and a script must end with a true item"
        case "SIG_DER", "CHECKSIG" | "CHECKSIGVERIFY":
            return _explain_misplaced(executed, last.stack[:-1], last.stack[-2:])
        case "EQUALVERIFY", _ if [step.name for step in executed[-4:-2]] == ["DUP", "HASH160"]:
            return _explain_misplaced(executed, last.stack[:-2], last.stack[-4:-2])
    return None


def _explain_misplaced(executed: list[_Executed], used: Stack, pair: Stack) -> str | None:
    """Say why the top of ``used`` is the wrong item, where ``pair`` should be a signature and its key."""
    if len(pair) == 2 and is_public_key(pair[0]) and is_signature(pair[1]):
        return "the key and the signature are swapped: the signature comes first"
    for step in executed:
        if step.name in TIME_LOCKS and step.stack == used:
            return f"{step.name} leaves its number on the stack, so it needs a DROP after it"
    return None


def _explain_lock_time(trace: ScriptTrace, needed: int) -> str:
    given = trace.spending.transaction.lock_time
    if given and (given < LOCKTIME_THRESHOLD) != (needed < LOCKTIME_THRESHOLD):
        return f"of the lock times {needed} and {given}, one is a block height and the other a date"
    if given < needed:
        return f"the lock needs a lock time of at least {needed}, and the transaction has {given}"
    return f"the input's sequence is {SEQUENCE_FINAL:#x}, which switches the lock time off"


def _explain_sequence(trace: ScriptTrace, needed: int) -> str:
    given = trace.spending.input.sequence
    if trace.spending.transaction.version < 2:
        return "a relative time lock needs a transaction of version 2"
    if given & SEQUENCE_LOCKTIME_DISABLE_FLAG:
        return f"the input's sequence is {given:#x}, which switches relative time locks off"
    return f"the lock needs a wait of {describe_wait(needed)}, and the input's sequence gives {describe_wait(given)}"


def _take_counted(stack: Stack) -> tuple[Stack, Stack]:
    """Return the items that the top number counts, and those below them."""
    start = max(0, len(stack) - 1 - decode_num(stack[-1]))
    return stack[start:-1], stack[:start]


def _explain_short_multisig(stack: Stack) -> str | None:
    if not stack or not (below_keys := _take_counted(stack)[1]):
        return None
    needed = decode_num(below_keys[-1])
    given = sum(map(bool, below_keys[:-1]))
    if given < needed:
        return f"the multisig needs {plural(needed, 'signature')} after a 0, and has {given}"
    return "CHECKMULTISIG takes one extra item, a dummy, so put a 0 before the signatures"


def _explain_multisig(trace: ScriptTrace, step: _Executed) -> str:
    keys, below_keys = _take_counted(step.stack)
    signatures, _ = _take_counted(below_keys)
    is_plain = all(word.name != "OP_CODESEPARATOR" for word in step.phase.instructions)
    if not is_plain or len(keys) * len(signatures) > MAX_PAIRS:
        return read_errors()["CHECKMULTISIGVERIFY"]
    signers = []
    for number, signature in enumerate(signatures, 1):
        digest = _hash_for(trace, step.phase, int.from_bytes(signature[-1:]))
        signer = next((index for index, key in enumerate(keys) if _is_signed(digest, key, signature[:-1])), None)
        if signer is None:
            return f"signature {number} is not that of any of the keys for this transaction"
        signers.append(signer)
    if any(earlier > later for earlier, later in pairwise(signers)) and len(set(signers)) == len(signers):
        return "the signatures are right, but must be in the same order as their keys"
    return "one key has signed twice, and each counts only once"


def _hash_for(trace: ScriptTrace, phase: ScriptPhase, hash_type: int) -> bytes:
    spent, transaction, index = trace.spending
    if trace.spending.input.script_witness.stack:
        return sig_hash.segwit_v0(phase.script, transaction, index, hash_type, spent[index].value)
    return sig_hash.legacy(phase.script, transaction, index, hash_type)


@lru_cache(maxsize=2 * MAX_PAIRS)
def _is_signed(digest: bytes, key: bytes, signature: bytes) -> bool:
    try:
        return dsa.verify_(digest, key, signature)
    except ValueError, TypeError:
        return False
