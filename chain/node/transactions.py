"""All published transactions of a run, with the time at which each node received them.

Like in the block tree, node ``n`` has a transaction at time ``t`` if ``spread.arrival[n] <= t``. Mempools are computed
from this table (chain/node/mempool.py). ``open`` lists the transactions that are not on the heaviest branch. For a node
on another branch, those included above the fork are open too.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import NamedTuple

from chain.consensus.block_tree import BlockRecord, BlockTree
from chain.ledger.transaction import SignedTransaction
from chain.network.propagation import Spread
from chain.node.transaction_records import GROUP, TransactionRecord, TransactionRecords, get_signed
from chain.units import Address, Hash, NodeId, TimeUs


def _get_slot(record: TransactionRecord) -> tuple[Address, int]:
    return record.signed.sender, record.signed.transaction.nonce


class _Frozen(NamedTuple):
    """The parts of a table that change, and the lengths of those that only grow."""

    transactions: int
    blocks: int
    best: BlockRecord | None
    changed_us: int
    expired: int
    moved: int
    waiting: list[int]
    slots: dict[tuple[Address, int], tuple[int, ...]]
    forgotten: set[int]


@dataclass(slots=True, repr=False)
class TransactionTable:
    """The published transactions, indexed by order and by hash."""

    records: TransactionRecords = field(default_factory=TransactionRecords)
    open: dict[int, TransactionRecord] = field(default_factory=dict)
    """Unexpired transactions that are not on the heaviest branch, by index."""
    changed_us: int = 0
    """Simulated time of the last change to ``open`` or the heaviest branch."""
    best: BlockRecord | None = None
    """Head of the heaviest branch, whose transactions ``open`` excludes."""
    _slots: dict[tuple[Address, int], tuple[int, ...]] = field(default_factory=dict)
    _expired: int = 0  # records before this one have expired
    _spreads: list[tuple[int, Spread]] = field(default_factory=list)  # replaced after links changed, by index
    _forgotten: set[int] = field(default_factory=set)
    _is_shared: bool = False  # whether checkpoints use _slots, so that it must only grow

    def add(self, signed: SignedTransaction, origin: NodeId, submitted_us: TimeUs, spread: Spread) -> TransactionRecord:
        """Append a new transaction and return its record."""
        record = TransactionRecord(len(self.records), signed, origin, submitted_us, spread)
        self.records.append(record)
        self.open[record.index] = record
        slot = _get_slot(record)
        self._slots[slot] = (*self._slots.get(slot, ()), record.index)
        self.changed_us = submitted_us
        return record

    def __len__(self) -> int:
        return len(self.records)

    def get(self, transaction: Hash) -> TransactionRecord | None:
        """Return the record of a transaction, or None."""
        return self.records.find(transaction)

    def get_rivals(self, sender: Address, nonce: int) -> list[TransactionRecord]:
        """Return a sender's unexpired transactions with a nonce, on any branch, except forgotten ones."""
        return [self.records[index] for index in self._slots.get((sender, nonce), ()) if index not in self._forgotten]

    def get_recent(self, after_us: int, until_us: int) -> list[TransactionRecord]:
        """Return the transactions submitted in the interval (``after_us``, ``until_us``]."""
        return self.records[self.records.count_submitted(after_us) : self.records.count_submitted(until_us)]

    def refresh(self, changed: list[Spread]) -> None:
        """Update arrivals after links have changed."""
        for spread in changed:
            record = self.get(Hash(spread.key))
            if record is not None:
                record = self.records.change(record)
                self._spreads.append((record.index, record.spread))
                record.spread = spread

    def include(self, block: BlockRecord, tree: BlockTree, expired_us: int) -> None:
        """Record a new block's transactions, and update ``open`` if it is the new heaviest head."""
        self.changed_us = block.published_us
        blocks = (block.index,)  # shared by all its transactions
        for record in [self.records.change(record) for record in self._iter_records(block)]:
            record.blocks = record.blocks + blocks if record.blocks else blocks
        self._expire(expired_us, tree)
        if block is tree.get_best(block.published_us):
            self._follow(block, tree)

    def forget(self, transaction: Hash | None = None) -> None:
        """Drop a pending transaction and those it replaced, or all of them, from every mempool. This frees nonces."""
        for record in [pending for pending in self.open.values() if not transaction or pending.id == transaction]:
            for index in (*self._slots.get(_get_slot(record), ()), record.index):
                if not transaction or index <= record.index:
                    self._forgotten.add(index)
                    self.open.pop(index, None)

    def is_forgotten(self, transaction: Hash) -> bool:
        """Return whether a transaction was dropped, so that it can be sent again."""
        record = self.get(transaction) if self._forgotten else None
        return record is not None and record.index in self._forgotten

    def recall(self, transaction: Hash) -> TransactionRecord:
        """Make a dropped transaction pending again, as if it had never been dropped."""
        record = self.get(transaction)
        assert record is not None
        self._forgotten.remove(record.index)
        self.open[record.index] = record
        return record

    def iter_above(self, block: BlockRecord, tree: BlockTree) -> Iterator[TransactionRecord]:
        """Yield the transactions included on the heaviest branch after it forked from a block's branch."""
        if self.best is not None:
            fork = tree.get_fork_point(self.best, block)
            for passed in tree.iter_branch(self.best):
                if passed is fork:
                    break
                yield from self._iter_records(passed)

    def _follow(self, best: BlockRecord, tree: BlockTree) -> None:
        if best.parent is not self.best:
            for record in self.iter_above(best, tree):
                if record.index >= self._expired:
                    self.open[record.index] = record
        previous = self.best
        self.best = best
        fork = tree.get_fork_point(previous, best) if previous is not None else None
        for passed in tree.iter_branch(best):
            if passed is fork:
                break
            for record in self._iter_records(passed):
                self.open.pop(record.index, None)

    def _iter_records(self, block: BlockRecord) -> Iterator[TransactionRecord]:
        for signed in block.block.transactions:
            record = self.get(signed.id)
            if record is not None:
                yield record

    def _expire(self, before_us: int, tree: BlockTree) -> None:
        while self._expired < len(self.records) and self.records[self._expired].submitted_us <= before_us:
            record = self.records[self._expired]
            self.open.pop(record.index, None)
            if self._is_shared:
                self._slots = self._slots.copy()
                self._is_shared = False
            self._slots.pop(_get_slot(record), None)
            self._expired += 1
            if self._expired % GROUP == 0:
                self._pack_expired(tree)

    def _pack_expired(self, tree: BlockTree) -> None:
        """Compress a group of expired records, and let their blocks load their transactions from there."""
        indices = {index for record in self.records.pack() for index in record.blocks}
        for index in sorted(indices):
            block = tree.records[index].block
            if not hasattr(block, "_load") and (source := self.records.locate(block.transactions)):
                block.unload("transactions", get_signed, source)

    def freeze(self, blocks: int) -> Callable[..., TransactionTable]:
        """Return a factory for copies of the current table, given the current number of blocks.

        The factory takes a copy of the block tree in the same state, or this table's own tree with all later blocks if
        this table is no longer needed and can itself go back to its current state. Only mutable parts are saved now.
        """
        self._is_shared = True
        frozen = _Frozen(
            transactions=len(self.records),
            blocks=blocks,
            best=self.best,
            changed_us=self.changed_us,
            expired=self._expired,
            moved=len(self._spreads),
            waiting=list(self.open),
            slots=self._slots,
            forgotten=self._forgotten.copy(),
        )
        return partial(self._thaw, frozen)

    def _go_back(self, frozen: _Frozen, tree: BlockTree) -> TransactionTable:
        for index, spread in reversed(self._spreads[frozen.moved :]):
            self.records[index].spread = spread
        for block in tree.records[frozen.blocks :]:
            for changed in [self.records.change(record) for record in self._iter_records(block)]:
                changed.blocks = changed.blocks[: bisect_left(changed.blocks, frozen.blocks)]
        for record in self.records[frozen.transactions :]:
            slot = _get_slot(record)
            frozen.slots[slot] = tuple(index for index in frozen.slots.get(slot, ()) if index < frozen.transactions)
        self.records.cut(frozen.transactions)
        del self._spreads[frozen.moved :]
        self.open = {index: self.records[index] for index in frozen.waiting}
        self.changed_us = frozen.changed_us
        self.best = frozen.best
        self._forgotten = frozen.forgotten.copy()
        return self

    def _thaw(self, frozen: _Frozen, tree: BlockTree, is_over: bool = False) -> TransactionTable:
        if is_over and self._expired == frozen.expired:
            return self._go_back(frozen, tree)
        records = self.records.copy(frozen.transactions, frozen.expired, frozen.blocks)
        for index, spread in reversed(self._spreads[frozen.moved :]):
            if index < frozen.transactions:
                records.change(records[index]).spread = spread
        known_slots = {}
        for slot, indices in frozen.slots.items():
            if known := indices[: bisect_left(indices, frozen.transactions)]:
                known_slots[slot] = known
        return TransactionTable(
            records=records,
            open={index: records[index] for index in frozen.waiting},
            changed_us=frozen.changed_us,
            best=None if frozen.best is None else tree.records[frozen.best.index],
            _slots=known_slots,
            _expired=frozen.expired,
            _forgotten=frozen.forgotten.copy(),
        )
