"""Log queries, and filters and subscriptions for new blocks, logs and pending transactions, as one node sees them.

Clients poll filters; subscriptions push over a WebSocket. Both store a position instead of queueing events, so slow
clients cost nothing, but miss blocks that were added and abandoned in the meantime. After a reorganisation, the logs of
abandoned blocks come first, newest first and marked ``removed``, then the logs of the new blocks.
"""

import asyncio
import secrets
from collections.abc import Callable, Iterator
from dataclasses import replace
from math import inf
from types import NoneType
from typing import Any, Final

from msgspec import convert

from app.server.rpc.caller import Caller
from app.server.rpc.chain_reader import ChainReader
from app.server.rpc.values import TOO_MUCH, Methods, RpcError, Table, read_bytes, read_number
from chain.consensus.block_tree import BlockRecord
from chain.contracts.evm.message import Log
from chain.errors import InvalidInput
from chain.node.transaction_records import TransactionRecord

MAX_FOLLOWERS: Final = 1000
"""Limit for all filters together, and for subscriptions per connection. A new one replaces the least recently used."""
MAX_LOGS: Final = 10_000
FIELDS: Final = ("address", "topics", "blockHash", "fromBlock", "toBlock")
"""Fields of a log query."""
_CHOICES: Final[dict[str, type]] = {"newHeads": NoneType, "logs": dict, "newPendingTransactions": bool}
"""The type of the option that each kind of subscription takes."""
LOGS_TURN: Final = 16
"""Blocks to search for logs before yielding to the event loop."""


def build_filter(query: Table) -> Callable[[Log], bool]:
    """Return a predicate for logs that match a query. Raises InvalidInput."""
    if unknown := query.keys() - set(FIELDS):
        raise InvalidInput("filter field", min(unknown), choices=FIELDS)
    addresses = _read_choices(query.get("address"), 20)
    topics = [_read_choices(topic, 32) for topic in convert(query.get("topics") or [], list)]

    def has(log: Log) -> bool:
        if (addresses and log.address not in addresses) or len(log.topics) < len(topics):
            return False
        return all(wanted is None or topic in wanted for wanted, topic in zip(topics, log.topics, strict=False))

    return has


def _build_block_filter(query: Table) -> Callable[[BlockRecord], bool]:
    """Return a predicate for the blocks that a filter's query includes. Tags such as ``latest`` set no bound."""
    if (key := query.get("blockHash")) is not None:
        wanted = read_bytes(key, 32)
        return lambda block: block.hash == wanted
    tags = (None, "earliest", "latest", "pending", "safe", "finalized")
    first = 0 if query.get("fromBlock") in tags else read_number(query["fromBlock"])
    last = inf if query.get("toBlock") in tags else read_number(query["toBlock"])
    return lambda block: first <= block.height <= last


def _read_choices(value: Any, size: int) -> frozenset[bytes] | None:
    """Return the accepted values, or None if any value matches."""
    values = value if isinstance(value, list) else [value]
    if not values or None in values:
        return None
    return frozenset(read_bytes(choice, size) for choice in values)


async def _get_logs(caller: Caller, query: Table) -> list[Table]:
    """Return the logs that match a query, without blocking the event loop."""
    reader = caller.read_chain()
    has = build_filter(query)
    found = list[Table]()
    if (key := query.get("blockHash")) is not None:
        if query.get("fromBlock") or query.get("toBlock"):
            sentence = "Use either blockHash or fromBlock and toBlock, but not both."
            raise InvalidInput("blockHash", key, "either blockHash or fromBlock and toBlock", sentence=sentence)
        return reader.describe_logs(reader.get_block({"blockHash": key}), has)
    first, last = (reader.get_block(query.get(bound) or "latest").height for bound in ("fromBlock", "toBlock"))
    if first > last:
        raise InvalidInput(
            "fromBlock",
            first,
            f"toBlock, which is {last}, or an earlier block",
            phrase=f"toBlock ({last}) or an earlier block",
            is_key=True,
        )
    for record in reader.get_blocks(first, last):
        found += reader.describe_logs(record, has)
        if len(found) > MAX_LOGS:
            raise RpcError(f"more than {MAX_LOGS} logs match: query fewer blocks", TOO_MUCH)
        if record.height % LOGS_TURN == 0:
            await asyncio.sleep(0)
    return found


class Follower:
    """Position of a filter or subscription. ``choice`` is a log query, or True for full pending transactions."""

    def __init__(self, kind: str, reader: ChainReader, choice: Any) -> None:
        if kind not in _CHOICES:
            sentence = "You can subscribe to newHeads, logs and newPendingTransactions."
            raise InvalidInput("subscription", kind, "newHeads, logs and newPendingTransactions", sentence=sentence)
        if choice and not isinstance(choice, _CHOICES[kind]):
            raise InvalidInput("option", choice, "a query for logs, true for whole pending transactions, or none")
        self.kind = kind
        self.reader = reader
        self._head = reader.head
        self.query = choice if isinstance(choice, dict) else {}
        self._is_full = choice is True
        self._has = build_filter(self.query)
        self._is_wanted = _build_block_filter(self.query)
        self._count = len(reader.world.transactions)
        self._unheard = list[TransactionRecord]()

    def rewind(self) -> None:
        """Begin with the logs of earlier blocks if the query names some, as Anvil's filters do."""
        where = self.query.get("blockHash") or self.query.get("fromBlock")
        first = None if where in (None, "pending") else self.reader.find_block(where)
        if first is not None:
            self._head = first.parent or first

    def read(self, reader: ChainReader) -> Iterator[Any]:
        """Yield what is new and advance to the present."""
        before = self.reader
        head = self._head
        left = list[BlockRecord]()
        self.reader = reader
        self._head = reader.head
        if self.kind == "newPendingTransactions":
            yield from self._read_waiting()
            return
        while (parent := head.parent) and not reader.has(head):
            left.append(head)
            head = parent
        joined = reader.get_blocks(head.height + 1, reader.head.height)
        if self.kind == "newHeads":
            yield from map(reader.describe_header, joined)
            return
        for block in filter(self._is_wanted, left):
            yield from (log | {"removed": True} for log in reversed(before.describe_logs(block, self._has)))
        for block in filter(self._is_wanted, joined):
            yield from reader.describe_logs(block, self._has)

    def _read_waiting(self) -> Iterator[bytes | Table]:
        reader = self.reader
        table = self.reader.world.transactions
        waiting = self._unheard + table.records[self._count :]
        self._count = len(table)
        self._unheard = []
        for record in waiting:
            if record.spread.is_known(reader.node, reader.now_us):
                yield reader.describe_transaction(record.signed, None) if self._is_full else record.id
            elif record.submitted_us > reader.now_us - reader.parameters.expiry_us:
                self._unheard.append(record)


def _follow(caller: Caller, followers: dict[str, Follower] | None, kind: str, choice: Any = None) -> str:
    if followers is None:
        raise RpcError("subscriptions need a WebSocket; use filters over HTTP")
    if len(followers) >= MAX_FOLLOWERS:
        del followers[next(iter(followers))]
    name = f"0x{secrets.randbits(127) + 1:x}"
    followers[name] = Follower(kind, caller.read_chain(), choice)
    return name


def _add_log_filter(caller: Caller, query: Table) -> str:
    name = _follow(caller, caller.service.filters, "logs", query)
    caller.service.filters[name].rewind()
    return name


def _find(caller: Caller, name: str) -> Follower:
    """Return a filter and mark it as the most recently used."""
    if name not in caller.service.filters:
        raise RpcError("filter not found")
    found: Follower = caller.service.filters.pop(name)
    caller.service.filters[name] = found
    return found


def _get_changes(caller: Caller, name: str) -> list[Any]:
    follower = _find(caller, name)
    news = list(follower.read(replace(caller, node=follower.reader.node).read_chain()))
    return [header["hash"] for header in news] if follower.kind == "newHeads" else news


FOLLOWING: Final[Methods] = {
    "eth_getLogs": _get_logs,
    "eth_newFilter": _add_log_filter,
    "eth_newBlockFilter": lambda caller: _follow(caller, caller.service.filters, "newHeads"),
    "eth_newPendingTransactionFilter": lambda caller: _follow(caller, caller.service.filters, "newPendingTransactions"),
    "eth_getFilterChanges": _get_changes,
    "eth_getFilterLogs": lambda caller, name: _get_logs(caller, _find(caller, name).query),
    "eth_uninstallFilter": lambda caller, name: caller.service.filters.pop(name, None) is not None,
    "eth_subscribe": lambda caller, kind, choice=None: _follow(caller, caller.subscriptions, kind, choice),
    "eth_unsubscribe": lambda caller, name: (caller.subscriptions or {}).pop(name, None) is not None,
}
