"""The methods ``debug_trace…`` and ``trace_…``. Each executes its transactions again, so nothing has to be recorded."""

from collections.abc import Iterator
from itertools import islice
from typing import Annotated, Any, Final, Literal

from msgspec import Meta, Struct, field

from app.server.rpc.caller import PATIENCE_S, Caller
from app.server.rpc.calls import open_call
from app.server.rpc.chain_reader import ChainReader
from app.server.rpc.traces import parity
from app.server.rpc.traces.call_tree import Budget, CallNode, record_calls
from app.server.rpc.traces.geth import write_plain
from app.server.rpc.traces.options import TraceOptions, Tracer, build_tracer, parse_timeout_s, read_options
from app.server.rpc.traces.rerun import Rerun, iter_reruns, rerun_call, rerun_transaction
from app.server.rpc.values import NOT_FOUND, Methods, RpcError, Table, read_bytes, read_fields
from chain.consensus.block_tree import BlockRecord
from chain.contracts.evm.frame import give_way
from chain.errors import InvalidInput
from chain.wording import quote_value

DEV_MEGABYTES: Final = 256
SHARED_MEGABYTES: Final = 32
"""Maximum size of a trace on a dev chain, and on a server that others use too."""
_OVERRIDES: Final = ("stateOverrides", "blockOverrides")
_Count = Annotated[int, Meta(ge=0, le=2**31 - 1)]


class _Filter(Struct, rename="camel", forbid_unknown_fields=True):
    """The parameter of ``trace_filter``."""

    from_block: str | int = "earliest"
    to_block: str | int = "latest"
    from_address: list[str] = field(default_factory=list)
    to_address: list[str] = field(default_factory=list)
    mode: Literal["union", "intersection"] = "union"
    after: _Count = 0
    count: _Count | None = None


def _build_budget(caller: Caller) -> Budget:
    return Budget(DEV_MEGABYTES if caller.service.keys else SHARED_MEGABYTES)


def _choose_tracer(caller: Caller, reader: ChainReader, given: Table | None) -> tuple[Tracer, float]:
    """Return the tracer and the seconds that it may take. Raises InvalidInput or ValidationError."""
    options = read_options(given, TraceOptions)
    timeout_s = parse_timeout_s(options.timeout)
    if timeout_s is None:
        timeout_s = PATIENCE_S
    if timeout_s > PATIENCE_S and not caller.service.keys:
        phrase = f"up to {PATIENCE_S}s (except on a development chain)"
        raise InvalidInput(
            "timeout", options.timeout, f"up to {PATIENCE_S}s, except on a development chain", phrase=phrase
        )
    return build_tracer(options, reader.wei, _build_budget(caller)), timeout_s


def find_mined(reader: ChainReader, key: bytes) -> tuple[BlockRecord, int]:
    """Return a transaction's block and its index there. Raises RpcError."""
    signed, block, index = reader.find_transaction(key)
    if block is None:
        raise RpcError("transaction not found" if signed is None else "transaction is still pending", NOT_FOUND)
    return block, index


def _get_mined_block(reader: ChainReader, where: Any) -> BlockRecord:
    if where == "pending":
        raise InvalidInput("block", where, "a block that has been mined")
    return reader.get_block(where)


async def _debug_transaction(caller: Caller, key: bytes, tracing: Table | None = None) -> Any:
    reader = caller.read_chain()
    tracer, timeout_s = _choose_tracer(caller, reader, tracing)
    block, index = find_mined(reader, key)
    return await caller.work(lambda: tracer(rerun_transaction(reader.ledger, block, index)), timeout_s)


async def _debug_call(caller: Caller, request: Table, where: Any = "latest", calling: Table | None = None) -> Any:
    reader = await caller.read_chain_at(where)
    given = dict(calling or {})
    overrides = read_fields({name: given.pop(name, None) for name in _OVERRIDES}, "trace option", _OVERRIDES)
    tracer, timeout_s = _choose_tracer(caller, reader, given)
    rerun = rerun_call(*open_call(reader, request, where, *map(overrides.get, _OVERRIDES)))
    return await caller.work(lambda: tracer(rerun), timeout_s)


async def _debug_block(caller: Caller, where: Any, tracing: Table | None = None) -> list[Table]:
    reader = caller.read_chain()
    tracer, timeout_s = _choose_tracer(caller, reader, tracing)
    block = _get_mined_block(reader, where)
    pairs = zip(block.block.transactions, iter_reruns(reader.ledger, block), strict=True)
    return await caller.work(
        lambda: [{"txHash": signed.id, "result": tracer(rerun)} for signed, rerun in pairs], timeout_s
    )


def _iter_located(
    rerun: Rerun, block: BlockRecord, index: int, wei: int, budget: Budget
) -> Iterator[tuple[CallNode, Table]]:
    """Yield the calls of a transaction, each also in Parity's format."""
    location = {
        "blockHash": block.hash,
        "blockNumber": write_plain(block.height),
        "transactionHash": block.block.transactions[index].id,
        "transactionPosition": write_plain(index),
    }
    for node, path in parity.iter_calls(record_calls(rerun, budget).root):
        yield node, parity.describe_call(node, path, wei) | location


def _iter_blocks(reader: ChainReader, blocks: list[BlockRecord], budget: Budget) -> Iterator[tuple[CallNode, Table]]:
    for block in blocks:
        for index, rerun in enumerate(iter_reruns(reader.ledger, block)):
            give_way()
            yield from _iter_located(rerun, block, index, reader.wei, budget)


async def _trace_transaction(caller: Caller, key: bytes) -> list[Table]:
    reader = caller.read_chain()
    block, index = find_mined(reader, key)

    def trace() -> list[Table]:
        rerun = rerun_transaction(reader.ledger, block, index)
        return [row for _, row in _iter_located(rerun, block, index, reader.wei, _build_budget(caller))]

    return await caller.work(trace)


async def _trace_block(caller: Caller, where: Any) -> list[Table]:
    reader = caller.read_chain()
    calls = _iter_blocks(reader, [_get_mined_block(reader, where)], _build_budget(caller))
    return await caller.work(lambda: [row for _, row in calls])


async def _filter_traces(caller: Caller, query: Table) -> list[Table]:
    reader = caller.read_chain()
    wanted = read_options(query, _Filter)
    senders = {read_bytes(address, 20) for address in wanted.from_address}
    targets = {read_bytes(address, 20) for address in wanted.to_address}
    first = _get_mined_block(reader, wanted.from_block).height
    last = _get_mined_block(reader, wanted.to_block).height
    if first > last:
        raise InvalidInput(
            "fromBlock", first, f"up to toBlock, {last}", phrase=f"at most toBlock ({last})", is_key=True
        )
    combine = all if wanted.mode == "intersection" else any

    def matches(node: CallNode) -> bool:
        tests = [party in listed for party, listed in ((node.sender, senders), (node.target, targets)) if listed]
        return not tests or combine(tests)

    calls = _iter_blocks(reader, reader.get_blocks(first, last), _build_budget(caller))
    rows = islice((row for node, row in calls if matches(node)), wanted.after, None)
    return await caller.work(lambda: list(islice(rows, wanted.count)))


def _build_parity_tracer(caller: Caller, wei: int, kinds: list[str]) -> Tracer:
    """Return the tracer of ``trace_call`` and ``trace_replay…``. Raises InvalidInput."""
    if unknown := set(kinds) - {"trace", "stateDiff"}:
        sentence = (
            f"The trace type can't be {quote_value(min(unknown)) or 'empty'}. "
            "Choose trace or stateDiff. For steps, use debug_traceTransaction."
        )
        raise InvalidInput(
            "trace type", min(unknown), "trace, stateDiff; for steps, use debug_traceTransaction", sentence=sentence
        )
    budget = _build_budget(caller)

    def trace(rerun: Rerun) -> Table:
        root = record_calls(rerun, budget).root
        calls = parity.iter_calls(root) if "trace" in kinds else ()
        return {
            "output": root.output,
            "trace": [parity.describe_call(node, path, wei) for node, path in calls],
            "stateDiff": parity.describe_state_difference(rerun, wei) if "stateDiff" in kinds else None,
            "vmTrace": None,
        }

    return trace


async def _trace_call(caller: Caller, request: Table, kinds: list[str], where: Any = "latest") -> Any:
    reader = await caller.read_chain_at(where)
    tracer = _build_parity_tracer(caller, reader.wei, kinds)
    rerun = rerun_call(*open_call(reader, request, where))
    return await caller.work(lambda: tracer(rerun))


async def _replay_transaction(caller: Caller, key: bytes, kinds: list[str]) -> Any:
    reader = caller.read_chain()
    tracer = _build_parity_tracer(caller, reader.wei, kinds)
    block, index = find_mined(reader, key)
    return await caller.work(lambda: tracer(rerun_transaction(reader.ledger, block, index)))


async def _replay_block(caller: Caller, where: Any, kinds: list[str]) -> list[Table]:
    reader = caller.read_chain()
    tracer = _build_parity_tracer(caller, reader.wei, kinds)
    block = _get_mined_block(reader, where)
    pairs = zip(block.block.transactions, iter_reruns(reader.ledger, block), strict=True)
    return await caller.work(lambda: [tracer(rerun) | {"transactionHash": signed.id} for signed, rerun in pairs])


TRACING: Final[Methods] = {
    "debug_traceTransaction": _debug_transaction,
    "debug_traceCall": _debug_call,
    "debug_traceBlockByNumber": _debug_block,
    "debug_traceBlockByHash": _debug_block,
    "trace_transaction": _trace_transaction,
    "trace_block": _trace_block,
    "trace_filter": _filter_traces,
    "trace_call": _trace_call,
    "trace_replayTransaction": _replay_transaction,
    "trace_replayBlockTransactions": _replay_block,
}
