"""Calls that change nothing: ``eth_call``, estimates, access lists, and simulated blocks of calls.

Sources: execution-apis, also for ``eth_simulateV1``, of which heights that ``blockOverrides`` skip get no empty blocks.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any, Final

from msgspec import Raw
from msgspec.json import encode

from app.server.rpc.call_summary import ExecutedCall
from app.server.rpc.caller import Caller
from app.server.rpc.chain_reader import ChainReader, describe_accesses, describe_log
from app.server.rpc.values import REVERTED, Methods, RpcError, Table
from chain.contracts.abi import Abi
from chain.contracts.evm.frame import Frame, Observer
from chain.contracts.evm.host import Account, Context, Host
from chain.contracts.evm.message import Halt, Log, Message, Result
from chain.contracts.evm.precompiles import PRECOMPILES
from chain.contracts.evm.transaction import execute_message, execute_transaction, list_accesses
from chain.contracts.gas_estimate import estimate_gas
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidInput, InvalidTransaction
from chain.ledger.block_run import BlockRun, build_machine_context
from chain.ledger.genesis import NOBODY
from chain.ledger.state import State
from chain.units import Address, Hash

CALL_GAS: Final = 30_000_000
"""Gas of a call on chains with smaller blocks, except those for tests."""
MAX_TEST_CALL_GAS: Final = 10**10
"""Gas that a call on a chain for tests may ask for, unless its blocks are larger. It buys about 70 MB of memory."""
NEXT: Final = object()
"""Stands for the next block without pending transactions."""
MAX_BLOCKS: Final = 256
MAX_ESTIMATES: Final = 1000
LIGHT_GAS: Final = 300_000
"""Gas up to which an estimate need not take turns with other requests."""
SPACING_S: Final = 12
"""Time between simulated blocks."""
Overrides = dict[Address, Table] | None
TRANSFER: Final = Hash(compute_keccak(b"Transfer(address,address,uint256)"))
CONTEXT: Final = {"number": "number", "time": "time_s", "gasLimit": "gas_limit", "baseFeePerGas": "base_fee"}
CONTEXT.update(feeRecipient="coinbase", prevRandao="prev_randao")
"""Fields of the EVM's context by the names of block overrides."""
_DELEGATECALL: Final = 0xF4


def _choose_call_gas(reader: ChainReader, request: Table) -> int:
    """Return the gas of a call: what it asks for, or else what a block holds."""
    is_for_tests = reader.parameters.is_for_tests
    usual = reader.block_gas if is_for_tests else max(reader.block_gas, CALL_GAS)
    ceiling = max(usual, MAX_TEST_CALL_GAS) if is_for_tests else usual
    return min(request.get("gas") or usual, ceiling)


def build_message(reader: ChainReader, request: Table, max_gas: int | None = None) -> Message:
    """Return the EVM message for a request. Raises InvalidInput, also if the run's unit is too coarse for the value."""
    units, rest = divmod(request.get("value", 0), reader.wei)
    if rest:
        raise InvalidInput("value", request["value"], f"multiples of {reader.wei} wei in this run")
    if request.get("chainId", reader.parameters.chain_id) != reader.parameters.chain_id:
        phrase = f"this chain's ID ({reader.parameters.chain_id})"
        raise InvalidInput(
            "chainId", request["chainId"], f"{reader.parameters.chain_id}, this chain's ID", phrase=phrase, is_key=True
        )
    tip = request.get("maxPriorityFeePerGas")
    if "gasPrice" in request and (tip is not None or "maxFeePerGas" in request):
        sentence = "Use either gasPrice or maxFeePerGas and maxPriorityFeePerGas, but not both."
        raise InvalidInput(
            "gasPrice",
            request["gasPrice"],
            "either gasPrice or maxFeePerGas and maxPriorityFeePerGas",
            sentence=sentence,
        )
    if tip is not None and tip > request.get("maxFeePerGas", tip):
        raise RpcError(f"max priority fee per gas higher than max fee per gas: {tip} and {request['maxFeePerGas']}")
    find_type(request)
    gas = _choose_call_gas(reader, request) if max_gas is None else min(request.get("gas") or max_gas, max_gas)
    lists = {"access_list": request.get("accessList", ()), "authorizations": request.get("authorizationList", ())}
    return Message(
        sender=request.get("from", NOBODY),
        target=request.get("to"),
        gas=gas,
        value=units,
        data=request["data"],
        nonce=request.get("nonce"),
        **lists,
    )


def find_type(request: Table) -> int:
    """Return a transaction's type. Raises InvalidInput if it does not support the given fields."""
    has_price = "gasPrice" in request
    has_access_list = "accessList" in request
    has_authorizations = "authorizationList" in request
    if has_authorizations:
        implied_type = 4
    elif has_price:
        implied_type = 1 if has_access_list else 0
    else:
        implied_type = 2
    type_: int = request.get("type", implied_type)
    has_fee_caps = bool(request.keys() & {"maxFeePerGas", "maxPriorityFeePerGas"})
    has_wrong_fees = has_fee_caps if type_ < 2 else has_price
    has_wrong_lists = has_authorizations != (type_ == 4) or (has_access_list and type_ == 0)
    if type_ == 3 or has_wrong_fees or has_wrong_lists:
        phrase = "one that supports the given fields (blob transactions are not supported)"
        raise InvalidInput(
            "type", type_, "a type that supports the given fields, except blob transactions", phrase=phrase
        )
    return type_


def open_call(
    reader: ChainReader, request: Table, where: Any = "latest", *changes: Any, max_gas: int | None = None
) -> tuple[Host, Context, Message]:
    """Return the state after a block, the context of that block, and the message.

    ``changes`` are overrides of accounts and of the context. With ``max_gas``, the call stands for a transaction,
    and sees the gas price that this would have. Raises InvalidInput.
    """
    message = build_message(reader, request, max_gas)
    state = reader.get_state("latest" if where is NEXT else where)
    host, context = _open_block(reader, where, state)
    prices = [request[field] // reader.wei for field in ("gasPrice", "maxFeePerGas") if request.get(field)]
    if tip := request.get("maxPriorityFeePerGas"):
        prices.append(context.base_fee + tip // reader.wei)
    usual_price = 0 if max_gas is None else context.base_fee + reader.tip // reader.wei
    context = replace(context, gas_price=min(prices, default=usual_price))
    return host, _override(reader, state, host, context, *changes), message


def _open_block(reader: ChainReader, where: Any, state: State) -> tuple[Host, Context]:
    if where is NEXT or where == "pending":
        return BlockRun(state, reader.next_context).host, build_machine_context(reader.next_context, 0)
    record = reader.get_block(where)
    header = record.block.header
    host, context = reader.ledger.open_next(record.hash, header.time_us)
    return host, replace(
        context,
        number=record.height,
        coinbase=header.proposer,
        gas_limit=header.gas_limit,
        base_fee=header.base_fee_per_gas,
        prev_randao=reader.ledger.get_prev_randao(header.parent),
    )


def _override(
    reader: ChainReader,
    state: State,
    host: Host,
    context: Context,
    accounts: Overrides = None,
    block: Table | None = None,
) -> Context:
    for address, override in (accounts or {}).items():
        nonce, balance = host.get_account(address) or Account(0, 0)
        balance = override["balance"] // reader.wei if "balance" in override else balance
        code = override.get("code", host.get_code(address))
        if "state" in override:  # replaces the whole storage, unlike stateDiff
            host.set_account(address, None)  # removes what earlier simulated blocks have stored
            for slot, _ in state.iterate_storage(address):
                host.set_storage(address, slot, 0)
        host.set_account(address, Account(override.get("nonce", nonce), balance))
        host.set_code(address, code)
        if code and host.get_account(address) is None:  # on this chain, code needs a nonce or a balance to exist
            host.set_account(address, Account(1, balance))
        slots: dict[int, int] = override.get("state") or override.get("stateDiff") or {}
        for slot, word in slots.items():
            host.set_storage(address, slot, word)
    changes = {}
    for name, value in (block or {}).items():
        changes[CONTEXT[name]] = value // reader.wei if name == "baseFeePerGas" else value
    return replace(context, **changes)


async def _call(
    caller: Caller, request: Table, where: Any = "latest", overrides: Overrides = None, block: Table | None = None
) -> bytes:
    call = open_call(await caller.read_chain_at(where), request, where, overrides, block)
    result = await caller.work(lambda: execute_message(*call, write=False))
    _show(caller, call, result)
    return _read_output(result, call)


async def estimate(
    caller: Caller, request: Table, where: Any = "pending", overrides: Overrides = None, block: Table | None = None
) -> int:
    """Return the gas that a transaction needs. Raises RpcError if it would fail."""
    reader = await caller.read_chain_at(where)
    where = NEXT if where == "latest" else where  # web3.py means the next block, too
    is_anyone = request.get("from", NOBODY) == NOBODY  # cast names the zero address
    funds: dict[Address, Table] = {NOBODY: {"balance": request.get("value", 0)}} if is_anyone else {}
    call = open_call(reader, request, where, funds | (overrides or {}), block, max_gas=reader.max_gas)
    estimated = _estimate_if_light(caller, *call)
    if estimated is None:
        estimated = await caller.work(lambda: estimate_gas(*call))
    gas, result = estimated
    _show(caller, call, result)
    _read_output(result, call)
    estimates = caller.service.estimates
    estimates[identify(request)] = gas, reader.head.hash
    if len(estimates) > MAX_ESTIMATES:
        del estimates[next(iter(estimates))]
    return gas


def _estimate_if_light(caller: Caller, host: Host, context: Context, message: Message) -> tuple[int, Result] | None:
    """On a dev chain, estimate a short call in the event loop, because starting a thread takes longer than the call."""
    if not caller.service.keys:
        return None
    with suppress(InvalidTransaction):  # its data alone costs more
        result = execute_message(host, context, replace(message, gas=min(message.gas, LIGHT_GAS)), write=False)
        if result.success and not result.depends_on_gas:
            return result.gas_needed, result
    if caller.service.console is not None:
        caller.service.console.heard.clear()  # the next run logs the same
    return None


def _show(caller: Caller, call: tuple[Host, Context, Message], result: Result) -> None:
    if caller.service.console is not None:
        caller.service.console.tried = ExecutedCall(*call, result)


def identify(request: Table) -> int:
    """Return what an estimate and the transaction that it is for have in common."""
    return hash((request.get("from"), request.get("to"), request["data"], request.get("value", 0)))


def _read_output(result: Result, call: tuple[Host, Context, Message]) -> bytes:
    _, context, message = call
    if result.error is Halt.OUT_OF_GAS:
        raise RpcError(f"out of gas: gas required exceeds allowance ({message.gas})")
    if result.error is Halt.CODE_TOO_LARGE:
        way = "chainroom dev --disable-code-size-limit lifts it"
        raise RpcError(f"{result.error}: the limit is {context.max_code_bytes} bytes; {way}")
    if (error := _explain_failure(result)) is not None:
        raise error
    return result.output


def _explain_failure(result: Result) -> RpcError | None:
    """Return the error of a failed call, with its revert data, from which client libraries decode the reason."""
    if result.success:
        return None
    if not result.output and result.error != Halt.REVERT:
        return RpcError(str(result.error))
    reason = f": {Abi().explain_revert(result.output)}" if result.output else ""
    return RpcError(f"execution reverted{reason}", REVERTED, "0x" + result.output.hex())


class _Watcher:
    """A host that records in ``read`` which accounts and storage slots are read."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self.read = dict[Address, dict[int, None]]()

    def __getattr__(self, name: str) -> Any:
        method = getattr(self._host, name)

        def note(address: Address, *slots: int) -> Any:
            self.read.setdefault(address, {}).update(dict.fromkeys(slots))
            return method(address, *slots)

        return note if name in ("get_account", "get_storage") else method


def find_reads(host: Host, context: Context, message: Message) -> dict[Address, dict[int, None]]:
    """Return the storage slots that a call reads, by account."""
    watcher = _Watcher(host)
    execute_message(watcher, context, message, write=False)
    return watcher.read


async def _list_accesses(caller: Caller, request: Table, where: Any = "pending", overrides: Overrides = None) -> Table:
    """Return a transaction's access list, and the gas it uses with that list."""
    reader = await caller.read_chain_at(where)
    host, context, message = open_call(reader, request, where, overrides, max_gas=reader.max_gas)
    warm = {message.sender, message.target, context.coinbase}
    warm.update(Address(number.to_bytes(20)) for number in PRECOMPILES["osaka"])
    named, result = await caller.work(lambda: list_accesses(host, context, message))
    accesses = tuple((address, slots) for address, slots in named if slots or address not in warm)
    if accesses != message.access_list:
        listed = replace(message, access_list=accesses)
        result = await caller.work(lambda: execute_message(host, context, listed, write=False))
    reason = "execution reverted" if result.error == Halt.REVERT else str(result.error)
    error = {} if result.success else {"error": reason}
    return {"accessList": describe_accesses(accesses), "gasUsed": result.gas_used, **error}


class _Transfers(Observer):
    """Adds an event for each transfer of ether (ERC-7528). If the call fails, it is reverted like any other event."""

    opcode = 0

    def __init__(self, wei: int) -> None:
        self.wei = wei

    def on_enter(self, frame: Frame) -> None:
        if frame.value and self.opcode != _DELEGATECALL:  # which only sees the value of its caller
            topics = TRANSFER, Hash(frame.caller.to_bytes(32)), Hash(frame.address.to_bytes(32))
            frame.journal.logs.append(Log(Address(b"\xee" * 20), topics, (frame.value * self.wei).to_bytes(32)))

    def on_step(self, frame: Frame, pc: int, opcode: int) -> None:
        self.opcode = opcode


def _execute(reader: ChainReader, host: Host, context: Context, options: Table, request: Table) -> Result:
    message = build_message(reader, request | {"gas": request.get("gas") or reader.max_gas})
    observer = _Transfers(reader.wei) if options.get("traceTransfers") else None
    price = request.get("gasPrice", 0) // reader.wei
    if "maxFeePerGas" in request:
        tip = request.get("maxPriorityFeePerGas", 0) // reader.wei
        price = min(request["maxFeePerGas"] // reader.wei, context.base_fee + tip)
    context = replace(context, gas_price=price)
    if options.get("validation"):
        return execute_transaction(host, context, message, observer=observer, max_gas=reader.max_gas)
    nonce, balance = host.get_account(message.sender) or Account(0, 0)
    nonce = request.get("nonce", nonce)
    host.set_account(message.sender, Account(nonce + 1, balance))
    return execute_message(host, context, replace(message, nonce=nonce), observer=observer)


def _run_calls(reader: ChainReader, context: Context, asked: list[Table], execute: Callable[[Table], Result]) -> Table:
    key = compute_keccak(context.number.to_bytes(32) + context.time_s.to_bytes(32))
    location = {"blockHash": key, "blockNumber": context.number, "blockTimestamp": context.time_s}
    calls = list[Table]()
    transactions = list[Table]()
    count = 0
    for index, request in enumerate(asked):
        result = execute(request)
        own = compute_keccak(key + index.to_bytes(32))
        logs = [
            describe_log(log, block=location, number=number, index=index, transaction=own)
            for number, log in enumerate(result.logs, count)
        ]
        count += len(logs)
        row = {"status": int(result.success), "returnData": result.output, "gasUsed": result.gas_used, "logs": logs}
        if (error := _explain_failure(result)) is not None:
            row["error"] = Raw(encode({"code": error.code, "message": str(error), "data": error.data or "0x"}))
        calls.append(row)
        transactions.append({"hash": own, "input": request["data"], "to": None, **location, **request})
    return (
        {"hash": key, "number": context.number, "timestamp": context.time_s, "miner": context.coinbase}
        | {"gasLimit": context.gas_limit, "gasUsed": sum(call["gasUsed"] for call in calls), "calls": calls}
        | {"baseFeePerGas": context.base_fee * reader.wei, "mixHash": context.prev_randao, "transactions": transactions}
    )


async def _simulate(caller: Caller, simulation: Table, where: Any = "latest") -> list[Table]:
    """Run blocks of calls on top of a block, each of which sees the changes of those before it."""
    reader = await caller.read_chain_at(where)
    blocks = simulation.get("blockStateCalls", [])
    if not 1 <= len(blocks) <= MAX_BLOCKS:
        raise InvalidInput("blockStateCalls", len(blocks), f"1 to {MAX_BLOCKS} blocks", is_key=True)
    record = reader.get_block(where)
    state = reader.get_state(where)
    first = reader.ledger.build_next_context(
        record.hash,
        record.block.header.time_us,
        gas_limit=reader.world.tables.get_limit(reader.node, record.height + 1),
    )

    def run() -> list[Table]:
        host = BlockRun(state, first).host
        context = build_machine_context(first, 0)
        fee = context.base_fee if simulation.get("validation") else 0
        found = [reader.describe_header(record)]
        for block in blocks:
            context = replace(context, time_s=context.time_s + SPACING_S, base_fee=fee, gas_price=0)
            changes = [block.get(field) for field in ("stateOverrides", "blockOverrides")]
            context = _override(reader, state, host, context, *changes)
            execute = partial(_execute, reader, host, context, simulation)
            header = _run_calls(reader, context, block.get("calls", []), execute)
            if not simulation.get("returnFullTransactions"):
                header["transactions"] = [transaction["hash"] for transaction in header["transactions"]]
            found.append(found[-1] | {"parentHash": found[-1]["hash"], "size": 0, "uncles": []} | header)
            context = replace(context, number=context.number + 1)
        return found[1:]

    return await caller.work(run)


CALLING: Final[Methods] = {
    "eth_call": _call,
    "eth_estimateGas": estimate,
    "eth_createAccessList": _list_accesses,
    "eth_simulateV1": _simulate,
}
