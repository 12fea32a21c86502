"""Sums up a call in a project's terms: ``Vault.withdraw(999) reverted at Vault.sol:20: TooPoor(has=0)``."""

import json
from contextlib import suppress
from functools import lru_cache
from typing import Any, Final, NamedTuple

from app.run.contracts.failure_causes import find_cause
from app.views.contracts.project import BuiltProject
from chain.contracts.abi import SELECTOR_BYTES, Abi, Function, Parameter
from chain.contracts.abi_types import AbiType, Array, Tuple, decode_value
from chain.contracts.artifact import Artifact
from chain.contracts.disassembler import list_offsets
from chain.contracts.evm.frame import Frame, Observer
from chain.contracts.evm.host import Context, Host
from chain.contracts.evm.journal import get_delegate
from chain.contracts.evm.message import Halt, Message, Result
from chain.contracts.evm.transaction import execute_message
from chain.contracts.source_steps import SourceSteps, is_creation, list_failed_calls
from chain.contracts.tracer import trace_message
from chain.errors import InvalidEncoding
from chain.units import Address
from chain.wallet.address import encode_ethereum_address

MAX_VALUE_CHARACTERS: Final = 100
MAX_PROXY_STEPS: Final = 2000
"""Opcodes after which a contract that hasn't delegated a call is not considered a proxy."""
_DELEGATECALL: Final = 0xF4


class ExecutedCall(NamedTuple):
    """A message with its result and the state before it."""

    host: Host
    context: Context
    message: Message
    result: Result


class _Callee(NamedTuple):
    """The contract that handles a message."""

    artifact: Artifact | None
    function: Function | None = None
    proxy: str = ""
    """The name of what stands in front of it, if anything."""


class _SearchOver(Exception):
    """Stops an execution that has shown enough."""


class _ProxyFollower(Observer):
    """Follows delegate calls that pass a message on unchanged, until a contract has its function."""

    def __init__(self, project: BuiltProject, message: Message) -> None:
        self._project = project
        self._message = message
        self._steps = 0
        self.artifact: Artifact | None = None

    def on_enter(self, frame: Frame) -> None:
        message = self._message
        if frame.depth and frame.address.to_bytes(20) == message.target and frame.data == message.data:
            self.artifact = self._project.find(frame.program.code) or self.artifact
            if self.artifact is not None and self.artifact.abi.find_function(message.data):
                raise _SearchOver

    def on_step(self, frame: Frame, pc: int, opcode: int) -> None:
        self._steps += 1
        if self._steps > MAX_PROXY_STEPS:
            raise _SearchOver


@lru_cache(256)
def _can_delegate(code: bytes) -> bool:
    return any(code[pc] == _DELEGATECALL for pc in list_offsets(code))


def _find_callee(project: BuiltProject, call: ExecutedCall) -> _Callee:
    message = call.message
    if message.target is None:
        return _Callee(project.find(message.data, creates=True))
    code = call.host.get_code(message.target)
    if (delegate := get_delegate(code)) is not None:
        code = call.host.get_code(Address(delegate.to_bytes(20)))
    artifact = project.find(code)
    function = artifact.abi.find_function(message.data) if artifact else None
    if function is not None or not project.has_artifacts or not _can_delegate(code):
        return _Callee(artifact, function)
    follower = _ProxyFollower(project, message)
    with suppress(_SearchOver):
        execute_message(call.host, call.context, message, observer=follower, write=False)
    behind = follower.artifact
    if behind is None or behind is artifact:
        return _Callee(artifact)
    return _Callee(behind, behind.abi.find_function(message.data), artifact.name if artifact else "a proxy")


def _format_value(kind: AbiType, value: Any) -> str:
    """Return a value as Solidity writes it, so that it can be searched for in tests."""
    if isinstance(kind, Array):
        text = f"[{', '.join(_format_value(kind.item, part) for part in value[:MAX_VALUE_CHARACTERS])}]"
    elif isinstance(kind, Tuple):
        text = f"({', '.join(map(_format_value, kind.items, value, strict=True))})"
    elif kind.kind == "address":
        text = encode_ethereum_address(value)
    elif isinstance(value, bytes):
        text = f"0x{value.hex()}"
    else:
        text = json.dumps(value, ensure_ascii=False) if isinstance(value, str | bool) else str(value)
    return text if len(text) <= MAX_VALUE_CHARACTERS else text[: MAX_VALUE_CHARACTERS - 1] + "…"


def _format_values(parameters: tuple[Parameter, ...], data: bytes, *, has_names: bool = False) -> str:
    try:
        values = decode_value(Tuple(tuple(parameter.type for parameter in parameters)), data)
    except InvalidEncoding:
        return "?"
    texts = []
    for parameter, value in zip(parameters, values, strict=True):
        name = f"{parameter.name}=" if has_names and parameter.name else ""
        texts.append(name + _format_value(parameter.type, value))
    return ", ".join(texts)


def _format_call(callee: _Callee, message: Message) -> str:
    artifact = callee.artifact
    data = message.data
    if message.target is None:
        if artifact is None:
            return "A new contract"
        return f"{artifact.name}({_format_values(artifact.abi.constructor.inputs, data[len(artifact.bytecode) :])})"
    name = artifact.name if artifact else encode_ethereum_address(message.target)
    if callee.function is not None:
        return f"{name}.{callee.function.name}({_format_values(callee.function.inputs, data[SELECTOR_BYTES:])})"
    return f"{name}.0x{data[:SELECTOR_BYTES].hex()}(…)" if data else f"{name}.receive()"


def _explain_revert(output: bytes, artifacts: list[Artifact]) -> str:
    for error in (error for artifact in artifacts for error in artifact.abi.errors):
        if output.startswith(error.selector):
            return f"{error.name}({_format_values(error.inputs, output[SELECTOR_BYTES:], has_names=True)})"
    return Abi().describe_revert_data(output)


def _describe_failure(project: BuiltProject, callee: _Callee, call: ExecutedCall) -> str:
    """Return where and why a call failed. Empty if it ran no code of the project."""
    result = call.result
    trace = trace_message(*call)
    calls = list_failed_calls(trace)[::-1]
    failed = [project.find(inner.code, is_creation(trace, inner)) for inner in calls]
    artifacts = [artifact for artifact in (*failed, callee.artifact) if artifact is not None]
    if not artifacts:
        return ""
    steps = SourceSteps(trace, project.find)
    line = steps.failed_line
    location = f" at {line}" if line else ""
    is_traced = bool(calls) and not trace.truncated
    error = calls[0].error if is_traced else result.error  # callers pass a halt on as a revert without data
    cause = find_cause(steps)
    if error is not Halt.REVERT:
        return f"failed{location}: {cause.text if cause else error}"
    if result.output:
        return f"reverted{location}: {_explain_revert(result.output, artifacts)}"
    return f"reverted{location}: {cause.text}" if cause else f"reverted{location} without a reason"


def summarise(project: BuiltProject, call: ExecutedCall, *, has_output: bool = False) -> str:
    """Return what a message called and how it ended. Empty if the project doesn't know its contracts."""
    result = call.result
    callee = _find_callee(project, call)
    outcome = ""
    if not result.success and project.has_artifacts:
        outcome = _describe_failure(project, callee, call)
    elif callee.artifact is not None and result.created is not None:
        outcome = f"deployed at {encode_ethereum_address(result.created)}"
    elif has_output and callee.function is not None and callee.function.outputs:
        outcome = f"returned {_format_values(callee.function.outputs, result.output)}"
    if callee.artifact is None and not outcome:
        return ""
    proxy = f"(through {callee.proxy})" if callee.proxy else ""
    return " ".join(filter(None, (_format_call(callee, call.message), outcome, proxy)))


def is_probe(project: BuiltProject, call: ExecutedCall) -> bool:
    """Return whether a call asks one of the project's contracts for a function that it lacks, as wallets do."""
    callee = _find_callee(project, call)
    return callee.artifact is not None and callee.function is None and call.message.target is not None
