"""Dry runs of contract calls: effects, gas, and the reason for a failure.

Calls run on the state at the head of the user's node and write nothing, so a failure is reported before the user signs.
The state may still change before the call is included in a block.
"""

from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from app.base.formatting import format_coins, format_count, name_simulated
from app.base.storage.accounts import WalletAccount
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.contracts.call_units import CallUnits
from app.run.contracts.contracts import ContractLibrary, get_deployed
from app.run.contracts.debugger import Debugger
from app.run.contracts.failures import describe_failure, explain_failure, explain_refusal
from app.run.contracts.notation import adapt_holders, counts_coins, is_amount
from app.run.contracts.quantities import find_counted
from app.run.contracts.shortfall_words import advise_on_shortfall, explain_shortfall
from app.run.contracts.shortfalls import find_shortfall
from app.run.contracts.times import advise_on_time, postpone
from app.run.contracts.values import format_value
from app.run.payments.signing import SPARE_PERCENT, open_state
from app.run.payments.token_units import distinguish_from_coin
from app.run.payments.tokens import get_token, read_token
from chain.contracts.abi import SELECTOR_BYTES, Abi, Function, Parameter, encode_arguments
from chain.contracts.abi_types import Elementary
from chain.contracts.artifact import Artifact
from chain.contracts.evm.host import Context, Host
from chain.contracts.evm.message import Message, Result
from chain.contracts.evm.transaction import execute_message
from chain.contracts.gas_estimate import estimate_gas
from chain.contracts.tracer import trace_message
from chain.errors import InvalidEncoding, InvalidInput, InvalidTransaction
from chain.ledger.actions import Call, Create
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Address, Hash, NodeId, TimeUs

READ_GAS: Final = 30_000_000
"""Gas limit of a read-only call, which is free because it is never sent."""


class _Unselected(Function):
    """``receive`` or ``fallback``, which run if a call's data selects no function."""

    def encode_call(self, values: Sequence[Any]) -> bytes:
        return b"".join(values)


_DATA: Final = (Parameter("data", Elementary("bytes")),)
_UNSELECTED: Final = {
    ("receive", "payable"): _Unselected("receive", (), mutability="payable"),
    ("fallback", "payable"): _Unselected("fallback", _DATA, mutability="payable"),
    ("fallback", "nonpayable"): _Unselected("fallback", _DATA),
}


def list_functions(artifact: Artifact) -> tuple[Function, ...]:
    """Return all that can be called on a deployed contract."""
    kinds = [(entry.get("type"), entry.get("stateMutability")) for entry in artifact.abi_json]
    return (*artifact.abi.functions, *(function for kind, function in _UNSELECTED.items() if kind in kinds))


class DryRun(NamedTuple):
    """Result of a dry run."""

    gas_limit: int
    """Gas limit to send the transaction with."""
    result: Result | None
    """None if execution could not start."""
    problem: str
    """Why it would fail; empty on success."""
    location: str = ""
    """The source line that fails, if known."""
    advice: str = ""
    """How to fix it."""
    debugger: Debugger | None = None
    """At the step that fails, or else at the beginning, if code ran."""
    shortfall: str = ""
    """The allowances and tokens that it lacks."""


def build_create(artifact: Artifact, arguments: Sequence[Any], value: int = 0) -> Create:
    """Return the action that deploys a contract. Raises InvalidInput naming the invalid argument."""
    if artifact.links:
        links = ", ".join(artifact.links)
        sentence = f"This contract can't be deployed until it is linked to {links}."
        raise InvalidInput("bytecode", f"needs {links}", "code whose libraries are linked", sentence=sentence)
    return Create(value, artifact.bytecode + encode_arguments(artifact.abi.constructor.inputs, arguments))


def build_call(contract: Address, function: Function, arguments: Sequence[Any], value: int = 0) -> Call:
    """Return the action that calls a function. Raises InvalidInput naming the invalid argument."""
    return Call(contract, value, function.encode_call(arguments))


def name_code(action: Create | Call, world: World, at_us: TimeUs, library: ContractLibrary, holders: Holders) -> str:
    """Return the name of the called or created contract; empty if unknown."""
    if isinstance(action, Create):
        artifact = library.find_creating(action.code)
        return artifact.name if artifact else ""
    contract = get_deployed(world, action.contract, at_us, library, holders)
    return contract.name if contract and contract.artifact else ""


class CallRow(NamedTuple):
    """A line of a call's description."""

    label: str
    text: str
    is_converted: bool = False
    """Whether it is an amount that is shown in coins or tokens, besides the units that the call has."""


def describe_call(
    action: Create | Call, world: World, at_us: TimeUs, library: ContractLibrary, holders: Holders
) -> list[CallRow]:
    """Return contract, function and arguments, decoded from the call data. Amounts get their unit."""
    function = None
    token = None
    data = b""
    has_coins = False
    if isinstance(action, Create):
        code = action.code
        artifact = library.find_creating(code)
        holders = adapt_holders(holders, artifact)
        rows = [CallRow("deploys", artifact.name if artifact else f"{len(action.code)} bytes of unknown code")]
        if artifact is not None:
            function = artifact.abi.constructor
            data = bytes(SELECTOR_BYTES) + action.code[len(artifact.bytecode) :]
    else:
        contract = get_deployed(world, action.contract, at_us, library, holders)
        holders = adapt_holders(holders, contract.artifact if contract else None)
        code = contract.code if contract else b""
        data = action.data
        function = contract.abi.find_function(data) if contract else None
        token = get_token(world, action.contract, at_us)
        has_coins = contract is not None and counts_coins(contract.abi)
        rows = [
            CallRow("contract", (holders.name_contract(contract.address) or contract.name) if contract else "none yet"),
            CallRow("", holders.write(action.contract)),
        ]
        unnamed = "an unrecognised function" if data else "no function: it only sends coins"
        rows.append(CallRow("calls", function.name if function else unnamed))
    try:
        values = function.decode_call(data) if function else ()
    except InvalidEncoding:
        function = None
    if function is None:
        return [*rows, CallRow("data", f"0x{data.hex()}")] if data else rows
    token = read_token(function, values) if isinstance(action, Create) else token
    counted = find_counted(code, function)
    units = CallUnits(counted, action.recipient, values, world, at_us) if counted else None
    for number, (parameter, value) in enumerate(zip(function.inputs, values, strict=True), 1):
        label = f"  {clean(parameter.name, 16) or number}"
        if units is not None and (quantity := units.counted.get_argument(number - 1)):
            is_converted = quantity.measure in ("coins", "tokens")
            rows.append(CallRow(label, units.write_argument(quantity, value), is_converted))
        elif is_amount(parameter) and token is not None and token.decimals:
            is_unlimited = function.name == "approve" and token.is_unlimited(value)
            text = f"unlimited ({value:.3g} units)" if is_unlimited else distinguish_from_coin(token).format(value)
            rows.append(CallRow(label, text, is_converted=True))
        elif is_amount(parameter) and has_coins:
            text = f"{format_coins(value, world.setup.ledger)}, if it means coins ({format_count(value)} units)"
            rows.append(CallRow(label, text, is_converted=True))
        else:
            text = format_value(parameter.type, value, holders.describe_long, in_ether=holders.counts_ether)
            rows.append(CallRow(label, text or "empty"))
    return rows


def open_later(simulation: Simulation, node: NodeId, at_us: TimeUs, later_s: int) -> tuple[Host, Context]:
    """Return a node's state as it is, with the context of a block some seconds later."""
    host, context = open_state(simulation, node, at_us)
    return host, postpone(context, later_s, simulation.world)


def try_action(
    simulation: Simulation,
    node: NodeId,
    at_us: TimeUs,
    account: WalletAccount,
    action: Create | Call,
    abi: Abi,
    library: ContractLibrary,
    *,
    later_s: int = 0,
    holders: Holders | None = None,
) -> DryRun:
    """Dry-run an action: estimate its gas or, if it would fail, explain why and how to fix it."""
    host, context = open_later(simulation, node, at_us, later_s)
    ledger = simulation.world.setup.ledger
    limit = ledger.gas_limit
    target, data = (None, action.code) if isinstance(action, Create) else (action.contract, action.data)
    if target is not None and not host.get_code(target):
        problem = f"your wallet's node, {name_simulated(simulation.world, node)}, has no contract at this address"
        return DryRun(
            gas_limit=limit,
            result=None,
            problem=problem,
            location="",
            advice="What to do: wait until the node has the block that deploys it.",
        )
    message = Message(sender=account.address, target=target, gas=limit, value=action.value, data=data)
    try:
        gas, result = estimate_gas(host, context, message)
    except InvalidTransaction as error:
        return DryRun(limit, None, *explain_refusal(error, host.get_account(account.address), message, ledger))
    if result.success:
        debugger = trace_unsent(host, context, message, library)
        return DryRun(min(limit, gas + gas * SPARE_PERCENT // 100), result, "", debugger=debugger)
    explanation = explain_failure(host, context, message, result=result, abi=abi, library=library, holders=holders)
    failed = DryRun(gas, result, *explanation)
    if failed.debugger is None:
        return failed
    if shortfall := find_shortfall(failed.debugger.trace):
        names = holders or Holders(simulation.world)
        advice = "\n".join(advise_on_shortfall(shortfall, names))
        return failed._replace(shortfall="\n".join(explain_shortfall(shortfall, names)), advice=advice)
    now = open_state(simulation, node, at_us)[1]

    def run_later(span_s: int) -> Result:
        return execute_message(host, postpone(now, span_s, simulation.world), message, write=False)

    return failed._replace(advice=advise_on_time(failed.debugger.trace, run_later) or failed.advice)


def trace_unsent(host: Host, context: Context, message: Message, library: ContractLibrary) -> Debugger:
    """Return a debugger for a message that is in no block: at its failure, or else at the beginning."""
    debugger = Debugger(trace_message(host, context, message), Hash(bytes(32)), library, message.target is None)
    debugger.go(debugger.find_failure() or 0)
    return debugger


def list_emitters(debugger: Debugger, address: Address) -> list[Artifact]:
    """Return the known contracts whose code can have emitted an address's events: its own, and what it delegates to."""
    calls = [call for call in debugger.trace.calls if call.address == address]
    found = [debugger.library.find(debugger.trace.host.get_code(address)), *map(debugger.get_artifact, calls)]
    return [artifact for artifact in found if artifact is not None]


def build_query(contract: Address, function: Function, arguments: Sequence[Any], sender: Address | None) -> Message:
    """Return the message that calls a view function. Raises InvalidInput."""
    data = function.encode_call(arguments)
    return Message(sender=sender or Address(bytes(20)), target=contract, gas=READ_GAS, value=0, data=data)


def read_function(
    host: Host,
    context: Context,
    contract: Address,
    function: Function,
    arguments: Sequence[Any],
    abi: Abi,
    sender: Address | None = None,
) -> tuple[Any, ...]:
    """Call a view function without a transaction. Raises InvalidInput, or InvalidTransaction with the reason."""
    result = execute_message(host, context, build_query(contract, function, arguments, sender), write=False)
    return read_result(result, function, abi)


def read_result(result: Result, function: Function, abi: Abi, holders: Holders | None = None) -> tuple[Any, ...]:
    """Return what a function has returned. Raises like ``read_function``."""
    if not result.success:
        raise InvalidTransaction("contract/revert", describe_failure(result, abi, holders=holders))
    try:
        return function.decode_output(result.output)
    except InvalidEncoding as error:
        sentence = "The contract returned data that doesn't match the function's return type."
        raise InvalidInput("answer of the contract", error.value, error.allowed, sentence=sentence) from None
