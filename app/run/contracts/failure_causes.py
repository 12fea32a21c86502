"""Why a message has failed, where the contract gives no reason. The node, Try and the debugger all say this."""

from itertools import islice
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from chain.contracts.abi import SELECTOR_BYTES
from chain.contracts.artifact import Artifact
from chain.contracts.compiler_output import dig
from chain.contracts.evm.gas import MAX_DEPTH, STIPEND
from chain.contracts.evm.message import Halt
from chain.contracts.evm.opcodes import get_opcode_name
from chain.contracts.failure_origin import CALLS, find_origin
from chain.contracts.source_steps import SourceSteps, is_creation, list_failed_calls
from chain.contracts.tracer import Trace, TracedCall
from chain.units import Address
from chain.wallet.address import encode_ethereum_address

_COMPILER_WORDS: Final = {
    "safeadd": "a sum would be larger than its type can hold",
    "safesub": "a difference would be below zero",
    "safemul": "a product would be larger than its type can hold",
    "safediv": "a division by zero",
    "safemod": "a division by zero",
    "clamp gt 0": "a division by zero, or an empty list",
    "user assert": "this condition does not hold",
    "send failed": "the contract has too few coins to send, or the receiver refuses them",
    "external call failed": "a contract it called failed",
    "extcodesize is zero": "there is no contract at the address that it calls",
    "fallback function": "it has no function of this name",
    "returndatasize too small": "a contract it called returned too little data: is it the right kind?",
}
"""Explanations of Vyper's notes about its checks."""
_TAKES_NO_COINS: Final = "bad calldatasize or callvalue"
_NOTED_STEPS: Final = 8
"""How far before a failure the compiler's note is looked for."""
_CHECK_ADDRESS: Final = "give it the address of the right contract on this chain"


class FailureCause(NamedTuple):
    """What has gone wrong and what helps, as parts of sentences."""

    text: str
    advice: str = ""


_causes: Final = WeakKeyDictionary[SourceSteps, FailureCause | None]()
"""The debugger asks at every step, and reading the stack executes the message again."""


def find_cause(steps: SourceSteps) -> FailureCause | None:
    """Return the cause of a failure without revert data, if its trace or its compiler shows one."""
    if steps not in _causes:
        _causes[steps] = _search(steps)
    return _causes[steps]


def _search(steps: SourceSteps) -> FailureCause | None:
    trace = steps.trace
    calls = list_failed_calls(trace)
    if not calls or trace.truncated or trace.result.output:
        return None
    call = calls[-1]
    if call.error is Halt.OUT_OF_GAS and call.parent is not None and call.gas == STIPEND:
        text = f"out of gas: transfer and send give the receiver only {STIPEND} gas"
        return FailureCause(text, "pay with a call instead, or do less in the receiver")
    if call.error is not Halt.REVERT:
        return FailureCause(str(call.error))
    origin = find_origin(trace, call)
    if origin is not None and (cause := _explain_origin(trace, call, origin)):
        return cause
    artifact = steps.get_artifact(call)
    if artifact is None:
        return None
    if is_creation(trace, call):
        is_refused = call.value > 0 and artifact.abi.constructor.mutability != "payable"
        return _refuse_coins(f"the constructor of {artifact.name}") if is_refused else None
    is_about_size = origin is not None and get_opcode_name(trace.opcodes[origin]) == "CALLDATASIZE"
    return _read_note(trace, artifact, call) or _explain_dispatch(artifact, call, is_about_size=is_about_size)


def _explain_origin(trace: Trace, call: TracedCall, origin: int) -> FailureCause | None:
    """Return what was wrong with the account that a call has turned to at a step."""
    name = get_opcode_name(trace.opcodes[origin])
    inner = [other for other in trace.calls if other.parent == call.index and other.first_step <= origin + 1]
    if name == "EXTCODESIZE" and not trace.get_step(origin + 1).stack[-1]:
        return _miss_contract(trace.get_step(origin).stack[-1])
    if name == "RETURNDATASIZE" and inner and inner[-1].error is None:
        if inner[-1].code or inner[-1].output:
            return FailureCause(_COMPILER_WORDS["returndatasize too small"], _CHECK_ADDRESS)
        return _miss_contract(trace.get_step(inner[-1].first_step - 1).stack[-2])
    if name not in CALLS:
        return None
    if inner and inner[-1].first_step == origin + 1:
        return FailureCause(_COMPILER_WORDS["external call failed"]) if inner[-1].error else None
    if call.depth >= MAX_DEPTH:
        return FailureCause(f"calls are nested more than {MAX_DEPTH} deep")
    has_lost_gas = trace.gas[origin + 1] <= trace.gas[origin] // 64  # a lack of coins gives the gas back
    if name == "CREATE2" and has_lost_gas:
        return FailureCause("the new contract's address is taken: this salt was already used", "choose another salt")
    if name == "CREATE" and has_lost_gas:
        return FailureCause("the new contract's address is taken")
    return FailureCause("the contract sends more than its balance", "pay coins into the contract first, or send less")


def _miss_contract(word: int) -> FailureCause:
    address = encode_ethereum_address(Address(word.to_bytes(32)[-20:]))
    return FailureCause(f"there is no contract at {address}, which has no code", _CHECK_ADDRESS)


def _refuse_coins(function: str) -> FailureCause:
    return FailureCause(f"{function} is not payable", "send no coins, or make it payable")


def _read_note(trace: Trace, artifact: Artifact, call: TracedCall) -> FailureCause | None:
    """Return Vyper's note about the last check that has run."""
    own = (step for step in range(call.last_step, call.first_step - 1, -1) if trace.call_of[step] == call.index)
    counters = (trace.pcs[step] for step in islice(own, _NOTED_STEPS))
    note = next((artifact.reasons[pc] for pc in counters if pc in artifact.reasons), "")
    if note == _TAKES_NO_COINS:
        return FailureCause("it does not accept coins: send 0" if call.value else "it needs more data than was sent")
    return FailureCause(_COMPILER_WORDS.get(note, note)) if note else None


def _explain_dispatch(artifact: Artifact, call: TracedCall, *, is_about_size: bool) -> FailureCause | None:
    """Return why a contract reverts before it enters a function."""
    function = artifact.abi.find_function(call.data)
    if function is not None:
        name = f"{artifact.name}.{function.name}"
        is_library = call.kind == "DELEGATECALL" and function.reads_only  # it accepts its caller's value
        if call.value > 0 and function.mutability != "payable" and not is_library:
            return _refuse_coins(name)
        return FailureCause(f"the call's data has the wrong size for {name}") if is_about_size else None
    if not call.data and any(dig(entry, "type") == "receive" for entry in artifact.abi_json):
        return None
    for fallback in (entry for entry in artifact.abi_json if dig(entry, "type") == "fallback"):
        is_refused = call.value > 0 and dig(fallback, "stateMutability") == "nonpayable"
        return _refuse_coins(f"{artifact.name}.fallback") if is_refused else None
    if not call.data:
        return FailureCause(f"{artifact.name} has no receive function", "add one, or call a payable function")
    selector = call.data[:SELECTOR_BYTES]
    if selector.lstrip(b"\0") in call.code:  # a library's ABI omits the functions that write
        return None
    return FailureCause(f"{artifact.name} has no function 0x{selector.hex()}", _CHECK_ADDRESS)
