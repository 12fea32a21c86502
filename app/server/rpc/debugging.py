"""``chainroom_debug``, which hands a transaction or a failed call to ``chainroom debug`` in another terminal."""

from collections import OrderedDict
from typing import Final, NamedTuple

from msgspec import Raw
from msgspec.json import encode

from app.server.rpc.call_summary import ExecutedCall, summarise
from app.server.rpc.caller import Caller
from app.server.rpc.chain_reader import ChainReader
from app.server.rpc.traces.rerun import Rerun, rerun_transaction
from app.server.rpc.values import NOT_FOUND, Methods, RpcError
from app.views.contracts.project import BuiltProject
from chain.consensus.block_tree import BlockRecord
from chain.contracts.artifact import Artifact
from chain.contracts.evm.host import Account, Host, MemoryHost
from chain.contracts.evm.transaction import execute_message
from chain.contracts.source_steps import is_creation
from chain.contracts.tracer import trace_message
from chain.units import Address, Hash

MAX_REMEMBERED: Final = 1000


class Debuggable(NamedTuple):
    """A transaction or call that can be executed again."""

    title: str
    rerun: Rerun


def open_transaction(reader: ChainReader, block: BlockRecord, index: int) -> Debuggable:
    """Return a transaction of a block, from the state before it."""
    key = block.block.transactions[index].id
    title = f"transaction 0x{key.hex()[:10]}… in block {block.height}"
    return Debuggable(title, rerun_transaction(reader.ledger, block, index))


class RecentCalls:
    """The latest transactions and failures. Test suites revert the chain, and these can still be debugged then."""

    def __init__(self) -> None:
        self.transactions = OrderedDict[bytes, Debuggable]()
        self.last: Debuggable | None = None
        """The latest transaction that ran code, or a later estimate or call that failed."""

    def add_transaction(self, key: bytes, transaction: Debuggable) -> None:
        """Remember a transaction that ran code."""
        self.transactions[key] = transaction
        self.transactions.move_to_end(key)
        if len(self.transactions) > MAX_REMEMBERED:
            self.transactions.popitem(last=False)


def has_steps(rerun: Rerun) -> bool:
    """Return whether a transaction or call runs any code."""
    message = rerun.message
    code = message.data if message.target is None else rerun.host.get_code(message.target)
    return rerun.plain_gas is None and bool(code or message.authorizations)


class _CopyingHost(MemoryHost):
    """Copies what is read from another host into ``copy``."""

    def __init__(self, base: Host) -> None:
        super().__init__()
        self._base = base
        self.copy = MemoryHost()

    def get_account(self, address: Address) -> Account | None:
        account = self._base.get_account(address)
        if account is not None:
            self.copy.set_account(address, account)
        return account

    def get_code(self, address: Address) -> bytes:
        return self.copy.codes.setdefault(address, self._base.get_code(address))

    def get_storage(self, address: Address, key: int) -> int:
        self.copy.set_storage(address, key, self._base.get_storage(address, key))
        return self.copy.get_storage(address, key)

    def has_storage(self, address: Address) -> bool:
        return self._base.has_storage(address)

    def get_block_hash(self, number: int) -> Hash:
        return self.copy.block_hashes.setdefault(number, self._base.get_block_hash(number))


def _capture(debuggable: Debuggable, project: BuiltProject | None) -> Raw:
    from app.views.contracts.captured_call import CapturedCall  # slow import

    rerun = debuggable.rerun
    host = _CopyingHost(rerun.host)
    result = execute_message(host, rerun.context, rerun.message, write=False)
    call = ExecutedCall(rerun.host, rerun.context, rerun.message, result)
    artifacts = dict[int, Artifact]()
    if project is not None:
        trace = trace_message(*call)
        found = (project.find(inner.code, is_creation(trace, inner)) for inner in trace.calls)
        artifacts = {id(artifact): artifact for artifact in found if artifact is not None}
    captured = CapturedCall(
        title=debuggable.title,
        summary="" if project is None else summarise(project, call, has_output=True),
        host=host.copy,
        context=rerun.context,
        message=rerun.message,
        result=result,
        artifacts=tuple(artifact.to_json() for artifact in artifacts.values()),
    )
    return Raw(encode(captured))


def _find_last(reader: ChainReader) -> Debuggable:
    for block in reversed(reader.get_blocks(0, reader.head.height)):
        for index in reversed(range(len(block.block.transactions))):
            transaction = open_transaction(reader, block, index)
            if has_steps(transaction.rerun):
                return transaction
    raise RpcError("No transaction has run a contract yet, and no call has failed.", NOT_FOUND)


def _find_by_hash(reader: ChainReader, recent: RecentCalls, key: bytes) -> Debuggable:
    signed, block, index = reader.find_transaction(key)
    if block is not None:
        transaction = open_transaction(reader, block, index)
        if not has_steps(transaction.rerun):
            raise RpcError("This transaction is a plain payment. It ran no code, so there is nothing to debug.")
        return transaction
    if signed is not None:
        raise RpcError("This transaction is still pending. It can be debugged when it has been mined.", NOT_FOUND)
    if key not in recent.transactions:
        raise RpcError(f"The node has no transaction 0x{key.hex()}.", NOT_FOUND)
    return recent.transactions[key]


async def _debug(caller: Caller, key: bytes | None = None) -> Raw:
    """Return a transaction as a ``CapturedCall``; without a hash, the last transaction or failure."""
    if not (caller.service.keys and caller.is_local):
        raise RpcError("Only a development chain can be debugged, by a program on its own machine.")
    console = caller.service.console
    if console is None:
        return await _find_and_capture(caller, key, RecentCalls(), None)
    async with console.turn:
        await console.print_mined(caller)
        return await _find_and_capture(caller, key, console.recent, console.project)


async def _find_and_capture(
    caller: Caller, key: bytes | None, recent: RecentCalls, project: BuiltProject | None
) -> Raw:
    reader = caller.read_chain()

    def capture() -> Raw:
        found = (recent.last or _find_last(reader)) if key is None else _find_by_hash(reader, recent, key)
        return _capture(found, project)

    return await caller.work(capture, patience_s=60)


DEBUGGING: Final[Methods] = {"chainroom_debug": _debug}
