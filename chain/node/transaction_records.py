"""The records of transactions. Expired ones are stored as bytes, in groups of `GROUP`, and read on access."""

from array import array
from bisect import bisect_left, bisect_right
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any, Final, NamedTuple
from zlib import compress, decompress

import numpy as np

from chain.encoding import build_reader, encode
from chain.lazy_list import LazyList
from chain.ledger.transaction import SignedTransaction
from chain.network.propagation import Spread
from chain.units import Hash, NodeId, TimeUs, format_time

GROUP: Final = 64
_ID_BYTES: Final = 32


@dataclass(slots=True, eq=False)
class TransactionRecord:
    """A published transaction, with its arrivals and blocks."""

    index: int
    """Position in order of publication."""
    signed: SignedTransaction
    origin: NodeId
    """The node it was submitted to."""
    submitted_us: TimeUs
    spread: Spread
    """When and from which peer each node received it."""
    blocks: tuple[int, ...] = ()
    """Indices of the blocks that include it, including stale ones."""
    id: Hash = field(init=False)
    """The transaction's hash."""
    _group: ExpiredGroup = field(
        init=False, repr=False
    )  # only once expired; then it has the fields that are missing here

    def __post_init__(self) -> None:
        self.id = self.signed.id

    def __repr__(self) -> str:
        return f"<TransactionRecord {self.id.hex()[:12]}, n{self.origin:02d}, {format_time(self.submitted_us)}>"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, TransactionRecord) and (self.index, self.id) == (other.index, other.id)

    def __hash__(self) -> int:
        return hash(self.id)

    def __getattr__(self, name: str) -> object:
        if name not in ("origin", "signed", "spread"):
            raise AttributeError(name)
        content = _read(self._group)
        offset = self.index % GROUP
        origin = NodeId(content.origins[offset])
        signed = content.signed[offset]
        if name != "spread":
            return origin if name == "origin" else signed
        return Spread(
            key=self.id,
            origin=origin,
            start_us=self.submitted_us,
            size_bytes=signed.size_bytes,
            kind="transaction",
            relay=True,
            arrival=content.arrivals[offset],
            parent=content.parents[offset],
        )


@dataclass(frozen=True, slots=True, eq=False)
class ExpiredGroup:
    """Expired transactions that were published one after another."""

    first: int
    submitted_us: array[int]
    ids: bytes
    blocks: tuple[tuple[int, ...], ...]
    packed: bytes


class _Content(NamedTuple):
    signed: list[SignedTransaction]
    origins: list[int]
    arrivals: Any
    parents: Any


_unpack: Final = build_reader(tuple[list[SignedTransaction], list[int], bytes, bytes])


def _build_group(records: list[TransactionRecord]) -> ExpiredGroup:
    times = array("q", [record.submitted_us for record in records])
    delays = np.stack([record.spread.arrival for record in records]) - np.array(times)[:, np.newaxis]
    digits = delays.reshape(-1, 1).view(np.uint8).T.tobytes()  # the lowest bytes first, since the highest are all zero
    parents = np.stack([record.spread.parent for record in records]).tobytes()
    content = [record.signed for record in records], [record.origin for record in records], digits, parents
    ids = b"".join(record.id for record in records)
    blocks = tuple(record.blocks for record in records)
    return ExpiredGroup(records[0].index, times, ids, blocks, compress(encode(content)))


@lru_cache(maxsize=32)
def _read(group: ExpiredGroup) -> _Content:
    signed, origins, digits, parents = _unpack(decompress(group.packed))
    delays = np.frombuffer(digits, np.uint8).reshape(8, -1).T.copy().view(np.int64).reshape(GROUP, -1)
    arrivals = delays + np.array(group.submitted_us)[:, np.newaxis]
    ways = np.frombuffer(parents, np.int16)
    arrivals.flags.writeable = False
    return _Content(signed, origins, arrivals, ways.reshape(GROUP, -1))


def _get_id(ids: bytes, index: int) -> Hash:
    return ids[_ID_BYTES * index : _ID_BYTES * (index + 1)]  # type: ignore[return-value]


@lru_cache(maxsize=256)
def _build_records(group: ExpiredGroup) -> list[TransactionRecord]:
    records = []
    ids = group.ids
    for offset, blocks in enumerate(group.blocks):
        record = TransactionRecord.__new__(TransactionRecord)
        record.index = group.first + offset
        record.blocks = blocks
        record._group = group
        record.submitted_us = group.submitted_us[offset]  # type: ignore[assignment]  # TimeUs() would take half the time
        record.id = _get_id(ids, offset)
        records.append(record)
    return records


def get_signed(source: tuple[bytes, tuple[ExpiredGroup, ...]]) -> tuple[SignedTransaction, ...]:
    """Return the transactions that `TransactionRecords.locate` has located."""
    signed = [transaction for group in source[1] for transaction in _read(group).signed]
    return tuple(signed[position] for position in _read_positions(source[0]))


_read_positions: Final = build_reader(list[int])


class TransactionRecords(LazyList[TransactionRecord]):
    """All records in order of publication, which can also be found by hash."""

    __slots__ = ("_changed", "_groups", "_index", "_old", "_packed", "_recent")

    def __init__(self) -> None:
        self._groups: list[ExpiredGroup] = []
        self._old: dict[bytes, bytearray] = {}  # their indices: see _find_old()
        self._changed: dict[int, TransactionRecord] = {}  # those in groups that have changed since
        self._recent: list[TransactionRecord] = []  # those after the groups
        self._index: dict[Hash, TransactionRecord] = {}  # the same by hash
        self._packed = 0  # number of records in groups

    def __len__(self) -> int:
        return self._packed + len(self._recent)

    def _build(self, index: int) -> TransactionRecord:
        if index >= self._packed:
            return self._recent[index - self._packed]
        return self._changed.get(index) or _build_records(self._groups[index // GROUP])[index % GROUP]

    def _build_many(self, indices: range) -> list[TransactionRecord]:
        if indices.step != 1:
            return super()._build_many(indices)
        start = indices.start
        stop = min(indices.stop, self._packed)
        first = indices.start // GROUP
        records = [record for group in self._groups[first : -(-stop // GROUP)] for record in _build_records(group)]
        for index in self._changed.keys() & indices if records else ():
            records[index - first * GROUP] = self._changed[index]
        recent = self._recent[max(start - self._packed, 0) : max(indices.stop - self._packed, 0)]
        return records[start - first * GROUP : stop - first * GROUP] + recent if records else recent

    def count_submitted(self, until_us: int) -> int:
        """Return how many had been submitted at a time."""
        group = bisect_right(self._groups, until_us, key=lambda group: group.submitted_us[-1])
        if group < len(self._groups):
            return group * GROUP + bisect_right(self._groups[group].submitted_us, until_us)
        return self._packed + bisect_right(self._recent, until_us, key=lambda record: record.submitted_us)

    def append(self, record: TransactionRecord) -> None:
        """Add the next record."""
        self._recent.append(record)
        self._index[record.id] = record

    def find(self, transaction: Hash) -> TransactionRecord | None:
        """Return the record of a transaction, or None."""
        record = self._index.get(transaction)
        if record is None and (index := self._find_old(transaction)) is not None:
            return self._build(index)
        return record

    def _find_old(self, transaction: Hash) -> int | None:
        """Search the entries for the hash's first byte. Each has the next four bytes and the index."""
        entries = self._old.get(transaction[:1], b"")
        begin = transaction[1:5]
        offset = entries.find(begin)
        while offset >= 0:
            index = int.from_bytes(entries[offset + 4 : offset + 8])
            ids = self._groups[index // GROUP].ids if offset % 8 == 0 and index < self._packed else b""
            if ids and _get_id(ids, index % GROUP) == transaction:
                return index
            offset = entries.find(begin, offset + 1)
        return None

    def change(self, record: TransactionRecord) -> TransactionRecord:
        """Return a record that may be modified. One in a group is copied first, since copies of the run share it."""
        if record.index < self._packed and record.index not in self._changed:
            record = self._changed[record.index] = replace(record)
        return record

    def pack(self) -> list[TransactionRecord]:
        """Pack the next `GROUP` records, and return them."""
        records = self._recent[:GROUP]
        del self._recent[:GROUP]
        self._groups.append(_build_group(records))
        self._packed += GROUP
        for record in records:
            self._old.setdefault(record.id[:1], bytearray()).extend(record.id[1:5] + record.index.to_bytes(4))
            del self._index[record.id]
        return records

    def locate(self, transactions: Iterable[SignedTransaction]) -> tuple[bytes, tuple[ExpiredGroup, ...]] | None:
        """Return where ``get_signed`` finds transactions, or None if some are not in groups yet."""
        indices = []
        for transaction in transactions:
            index = self._find_old(transaction.id)
            if index is None:
                return None
            indices.append(index)
        if not indices:
            return None
        groups = sorted({old // GROUP for old in indices})
        found = [groups.index(old // GROUP) * GROUP + old % GROUP for old in indices]
        return encode(found), tuple(self._groups[group] for group in groups)

    def cut(self, count: int) -> None:
        """Remove the records from an index on. None of them may be in a group."""
        for record in self._recent[count - self._packed :]:
            del self._index[record.id]
        del self._recent[count - self._packed :]

    def copy(self, count: int, expired: int, blocks: int) -> TransactionRecords:
        """Return the records as they were with these numbers of transactions, expired ones and blocks."""

        def copy_record(index: int) -> TransactionRecord:
            record = self._build(index)
            # ``replace`` takes four times as long, and this runs for every transaction of every copy.
            return TransactionRecord(
                index=index,
                signed=record.signed,
                origin=record.origin,
                submitted_us=record.submitted_us,
                spread=record.spread,
                blocks=record.blocks[: bisect_left(record.blocks, blocks)],
            )

        other = TransactionRecords()
        other._groups = self._groups[: expired // GROUP]
        other._packed = len(other._groups) * GROUP
        other._old = {begin: entries.copy() for begin, entries in self._old.items()}
        other._changed = {index: copy_record(index) for index in self._changed if index < other._packed}
        other._recent = [copy_record(index) for index in range(other._packed, count)]
        other._index = {record.id: record for record in other._recent}
        return other
