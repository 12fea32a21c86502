"""Indexes on a run: blocks by height, transactions and blocks by account, hashes by prefix or suffix.

``get_index`` adds only new records on each call, so frequent calls are cheap. The index includes everything published,
even after the cursor, so callers must filter by time. It is not saved.
"""

from array import array
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple

from app.run.blocks.credits import Credit, CreditKind, find_maker, iter_credits
from app.run.blocks.heads import get_canonical
from app.run.blocks.movements import read_token_movement, read_transfer
from app.run.cache import per_world
from chain.consensus.block_tree import BlockRecord
from chain.lazy_list import LazyList
from chain.ledger.actions import Call, Deposit, Exit
from chain.ledger.block import Block
from chain.ledger.transaction import SignedTransaction
from chain.node.transaction_records import TransactionRecord, TransactionRecords
from chain.simulation.history import Record
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs

BEFORE: Final = TimeUs(-1)
"""A time before the run."""


class NonceConflict(NamedTuple):
    """Two transactions with the same sender and nonce. A chain can include only one of them."""

    first: TransactionRecord
    second: TransactionRecord


class Selection(LazyList[TransactionRecord]):
    """Some of a run's transactions, by their indices."""

    __slots__ = ("_indices", "_records")

    def __init__(self, records: TransactionRecords, indices: array[int]) -> None:
        self._records = records
        self._indices = indices

    def __len__(self) -> int:
        return len(self._indices)

    def _build(self, position: int) -> TransactionRecord:
        return self._records[self._indices[position]]

    def count_before(self, time_us: TimeUs) -> int:
        """Return how many were submitted before a time, without unpacking any."""
        return bisect_left(self._indices, self._records.count_submitted(time_us - 1))

    def merge(self, indices: Iterable[int]) -> Selection:
        """Return them together with other transactions, in order of publication."""
        return Selection(self._records, array("i", sorted((*self._indices, *indices))))


class RunIndex:
    """Indexes on the blocks, transactions and refusals of a world."""

    def __init__(self) -> None:
        self.heights: list[list[BlockRecord]] = []
        """Blocks by height, in order of publication."""
        self.payments: dict[bytes, array[int]] = {}
        """Indices of the transactions that name each address, in order of publication."""
        self.unnamed: dict[bytes, list[tuple[int, int]]] = {}
        """The transactions that have changed a balance without naming its address: their block's index, and theirs."""
        self.credits: dict[bytes, dict[CreditKind, list[Credit]]] = {}
        """What the blocks of all branches pay each address, in order of publication."""
        self.uncle_credits: dict[int, list[Credit]] = {}
        """What the blocks that name an uncle pay for it, by the uncle's index."""
        self.token_calls: dict[bytes, list[int]] = {}
        """Indices of the calls of ``transfer`` with each address as recipient, in order of publication."""
        self.logging_tokens: dict[Address, int] = {}
        """The contracts that have logged a transfer, each with the index of the first such block."""
        self.token_transfers: dict[bytes, dict[Hash, int]] = {}
        """The transactions in which a token has logged a transfer from or to each address, in order, each with the
        index of its first block."""
        self.refusals: dict[bytes, list[Record]] = {}
        """Refusals of transactions and blocks by hash, in chronological order."""
        self.access_refusals: list[Record] = []
        """Refusals by access lists, in chronological order."""
        self.refused_blocks: dict[bytes, Block] = {}
        """Invalid blocks by hash."""
        self.events: list[int] = []
        """Positions of history records other than blocks and transactions."""
        self.double_spends: list[NonceConflict] = []
        """Transactions that reuse a nonce, in order of publication."""
        self.block_hashes = PrefixIndex()
        self.transaction_hashes = PrefixIndex()
        self.refused_hashes = PrefixIndex()
        self.addresses = PrefixIndex()
        self.by_beginning: dict[bytes, set[Address]] = {}
        """All addresses, also those that only logs name, by their first two bytes."""
        self.contracts: dict[Address, BlockRecord] = {}
        """First block that created each contract, by address."""
        self._node_credits: dict[int, list[Credit]] = {}
        self._sent: dict[bytes, tuple[array[int], array[int]]] = {}  # nonces, indices
        self._mentioned: dict[Address, int] = {}  # addresses in logs, and the index of the first such block
        self._records = TransactionRecords()
        self._blocks: list[BlockRecord] = []
        self._branch: list[BlockRecord] = []
        self._counts = [0, 0, 0, 0]

    def update(self, world: World) -> None:
        """Add new records."""
        self._records = world.transactions.records
        self._blocks = world.tree.records
        counts = [len(world.tree), len(world.transactions), len(world.history.records), len(world.invalid_blocks)]
        if counts == self._counts and self._branch:  # a page asks dozens of times
            return
        blocks, transactions, records, invalid = self._counts
        for block in self._blocks[blocks:]:
            self._add_block(world, block)
            self._add_receipts(world, block)
        for transaction in self._records[transactions:]:
            self._add_transaction(transaction)
        for event_index, record in enumerate(world.history.records[records:], records):
            if record.kind not in ("block", "transaction"):
                self.events.append(event_index)
            if record.kind.startswith("refused") and record.rule.startswith("access/"):
                self.access_refusals.append(record)
            if record.kind.startswith("refused-") and record.subject:
                if record.subject not in self.refusals:
                    self.refused_hashes.add(record.subject)
                self.refusals.setdefault(record.subject, []).append(record)
        for _, _, refused, _ in world.invalid_blocks[invalid:]:
            self.refused_blocks[refused.hash] = refused
        self._counts = counts
        if not self._branch:  # build the branch now, so that the first page does not wait for it
            self.get_branch(world.tree.get_best(world.now_us))

    def copy_for(self, world: World) -> RunIndex:
        """Return the index of an earlier state of the same run, without unpacking transactions and receipts again."""
        blocks = min(self._counts[0], len(world.tree))
        transactions = min(self._counts[1], len(world.transactions))
        other = RunIndex()
        other._copy_blocks(self, world, blocks)
        other._copy_transactions(self, world.transactions.records, transactions)
        other._counts = [blocks, transactions, 0, 0]
        other.update(world)
        return other

    def _copy_blocks(self, later: RunIndex, world: World, count: int) -> None:
        for block in world.tree.records[:count]:
            self._add_block(world, block)
        for party, transfers in later.token_transfers.items():
            if earlier := {transaction: index for transaction, index in transfers.items() if index < count}:
                self.token_transfers[party] = earlier
        self.logging_tokens = {token: index for token, index in later.logging_tokens.items() if index < count}
        for party, entries in later.unnamed.items():
            if kept := [(index, transaction) for index, transaction in entries if index < count]:
                self._add_address(party)
                self.unnamed[party] = kept
        for address, block in later.contracts.items():
            if block.index < count:
                self._add_address(address)
                self.contracts[address] = world.tree.records[block.index]
        for address, index in later._mentioned.items():
            if index < count:
                self._add_mention(address, index)

    def _copy_transactions(self, later: RunIndex, records: TransactionRecords, count: int) -> None:
        for record in records[:count]:
            self.transaction_hashes.add(record.id)
        for address, indices in later.payments.items():
            if end := bisect_left(indices, count):
                self._add_address(address)
                self.payments[address] = indices[:end]
        for recipient, calls in later.token_calls.items():
            if end := bisect_left(calls, count):
                self.token_calls[recipient] = calls[:end]
        for sender, (nonces, indices) in later._sent.items():
            if end := bisect_left(indices, count):
                self._sent[sender] = nonces[:end], indices[:end]
        for first, second in later.double_spends:
            if second.index < count:
                self.double_spends.append(NonceConflict(records[first.index], records[second.index]))

    def _add_block(self, world: World, block: BlockRecord) -> None:
        while len(self.heights) <= block.height:
            self.heights.append([])
        self.heights[block.height].append(block)
        self.block_hashes.add(block.hash)
        if block.parent is None:  # genesis has no proposer
            for address in world.setup.allocations:
                self._add_address(address)
            return
        self._add_address(block.block.header.proposer)
        for address, credit in iter_credits(world, block):
            self.credits.setdefault(address, {}).setdefault(credit.kind, []).append(credit)
            if credit.earner is not None:
                self._node_credits.setdefault(find_maker(world, credit.earner), []).append(credit)
                if credit.earner is not block:
                    self.uncle_credits.setdefault(credit.earner.index, []).append(credit)

    def _add_receipts(self, world: World, block: BlockRecord) -> None:
        execution = world.ledger.execution(block.hash)
        receipts = execution.receipts  # old ones are unpacked at each access
        for position, address, _ in execution.moved:
            record = self._records.find(receipts[position].transaction)
            if record is not None and address not in get_parties(record.signed):
                self._add_address(address)
                self.unnamed.setdefault(address, []).append((block.index, record.index))
        has_logs = any(receipt.logs for receipt in receipts)  # otherwise its transactions can stay packed
        for signed, receipt in zip(block.block.transactions if has_logs else (), receipts, strict=False):
            for movement in filter(None, map(read_token_movement, receipt.logs)):
                assert movement.token is not None
                self.logging_tokens.setdefault(movement.token, block.index)
                for party in filter(None, (movement.source, movement.target)):
                    self.token_transfers.setdefault(party, {}).setdefault(signed.id, block.index)
        for receipt in receipts:
            if receipt.created is not None:
                self._add_address(receipt.created)
                self.contracts.setdefault(receipt.created, block)
            for log in receipt.logs:
                for topic in log.topics[1:]:
                    if 2**128 <= int.from_bytes(topic) < 2**160:  # probably an address
                        self._add_mention(Address(topic[12:]), block.index)

    def _add_mention(self, address: Address, block_index: int) -> None:
        self._mentioned.setdefault(address, block_index)
        self.by_beginning.setdefault(address[:2], set()).add(address)

    def _add_transaction(self, record: TransactionRecord) -> None:
        signed = record.signed
        self.transaction_hashes.add(signed.id)
        for address in get_parties(signed):
            self._add_address(address)
            self.payments[address].append(record.index)
        if transfer := read_transfer(signed.transaction.action):
            self.token_calls.setdefault(transfer.recipient, []).append(record.index)
        nonces, indices = self._sent.setdefault(signed.sender, (array("q"), array("i")))
        nonce = signed.transaction.nonce
        if nonces and nonce <= nonces[-1] and nonce in nonces:
            self.double_spends.append(NonceConflict(self._records[indices[nonces.index(nonce)]], record))
        nonces.append(nonce)
        indices.append(record.index)

    def _add_address(self, address: bytes) -> None:
        if address not in self.payments:
            self.payments[address] = array("i")
            self.addresses.add(address)
            self.by_beginning.setdefault(address[:2], set()).add(Address(address))

    # Queries ---------------------------------------------------------------------------------------------------------

    def get_branch(self, head: BlockRecord) -> list[BlockRecord]:
        """Return the branch of ``head`` by height. Blocks above ``head`` in the list may belong to another branch."""
        return follow_branch(self._branch, head)

    def is_on_branch(self, record: BlockRecord, head: BlockRecord) -> bool:
        """Return whether a block is ``head`` or one of its ancestors."""
        return record.height <= head.height and self.get_branch(head)[record.height] is record

    def get_at_height(self, height: int, at_us: TimeUs) -> list[BlockRecord]:
        """Return the blocks published at a height by the given time."""
        at_height = self.heights[height] if 0 <= height < len(self.heights) else []
        return [record for record in at_height if record.published_us <= at_us]

    def get_payments(self, address: Address, at_us: TimeUs, after_us: TimeUs = BEFORE) -> Selection:
        """Return the transactions that name an address and were published in a time span, in order."""
        indices = self.payments.get(address, array("i"))
        first, end = (bisect_left(indices, self._records.count_submitted(time_us)) for time_us in (after_us, at_us))
        return Selection(self._records, indices[first:end])

    def get_history(self, address: Address, at_us: TimeUs, head: BlockRecord) -> Selection:
        """Return the transactions that name an address, or have changed its balance on the branch of ``head``."""
        named = self.get_payments(address, at_us)
        if address not in self.unnamed:
            return named
        return named.merge(
            index for block, index in self.unnamed[address] if self.is_on_branch(self._blocks[block], head)
        )

    def get_sent(self, address: Address, nonce: int) -> list[TransactionRecord]:
        """Return an account's transactions with a given nonce, in order of publication."""
        nonces, indices = self._sent.get(address, (array("q"), array("i")))
        same = (index for used, index in zip(nonces, indices, strict=True) if used == nonce) if nonce in nonces else ()
        return [self._records[index] for index in same]

    def list_sent_from(
        self, address: Address, least_nonce: int, at_us: TimeUs, after_us: TimeUs
    ) -> list[TransactionRecord]:
        """Return an account's transactions from a nonce on that were published in a time span, in order."""
        nonces, indices = self._sent.get(address, (array("q"), array("i")))
        first, end = (bisect_left(indices, self._records.count_submitted(time_us)) for time_us in (after_us, at_us))
        return [self._records[indices[position]] for position in range(first, end) if nonces[position] >= least_nonce]

    def get_proposed(self, address: Address, at_us: TimeUs) -> list[BlockRecord]:
        """Return the blocks that an account has proposed by the given time, in order of publication."""
        rewards = self.credits.get(address, {}).get("block reward", ())
        return [credit.block for credit in rewards if credit.block.published_us <= at_us]

    def is_used(self, address: Address, at_us: TimeUs) -> bool:
        """Return whether an address had sent, received or proposed anything by the given time, on any branch."""
        firsts = [self._blocks[block] for block, _ in self.unnamed.get(address, [])[:1]]
        firsts += (credited[0].block for credited in self.credits.get(address, {}).values())
        return bool(self.get_payments(address, at_us)) or any(block.published_us <= at_us for block in firsts)

    def get_earnings(self, address: Address, head: BlockRecord) -> tuple[int, int]:
        """Return the number of an account's blocks on the branch of ``head``, and what all its blocks earn there."""
        credited = self.credits.get(address, {})
        return self._add_up([*credited.get("block reward", ()), *credited.get("uncle reward", ())], head)

    def get_node_earnings(self, node: int, head: BlockRecord) -> tuple[int, int]:
        """Return the same for the blocks that a node has made, whoever they paid."""
        return self._add_up(self._node_credits.get(node, []), head)

    def _add_up(self, credited: list[Credit], head: BlockRecord) -> tuple[int, int]:
        branch = self.get_branch(head)
        lower = (credit for credit in credited if credit.block.height <= head.height)
        paid = [credit for credit in lower if branch[credit.block.height] is credit.block]
        return sum(credit.earner is credit.block for credit in paid), sum(credit.amount for credit in paid)


def follow_branch(branch: list[BlockRecord], head: BlockRecord) -> list[BlockRecord]:
    """Update a list of blocks by height to contain the branch of ``head``, and return it."""
    missing = []
    record = head
    while record.height >= len(branch) or branch[record.height] is not record:
        missing.append(record)
        if record.parent is None:
            break
        record = record.parent
    if missing:
        del branch[missing[-1].height :]
        branch.extend(reversed(missing))
    return branch


def get_parties(signed: SignedTransaction) -> tuple[Address, ...]:
    """Return the distinct addresses that a transaction involves, sender first."""
    action = signed.transaction.action
    named = [action.recipient] if isinstance(action, Call | Deposit | Exit) else []
    return tuple(dict.fromkeys((signed.sender, *(payment.recipient for payment in action.get_payments()), *named)))


get_index = per_world(RunIndex, RunIndex.update)


def get_including_block(
    world: World, transaction: TransactionRecord, at_us: TimeUs, head: BlockRecord | None = None
) -> BlockRecord | None:
    """Return the block that includes a transaction, on the branch of ``head`` or the canonical one."""
    head = head or get_canonical(world, at_us)
    index = get_index(world)
    for block_index in transaction.blocks:
        record = world.tree.records[block_index]
        if record.published_us <= at_us and index.is_on_branch(record, head):
            return record
    return None


def find_double_spends(index: RunIndex, at_us: TimeUs) -> list[NonceConflict]:
    """Return the double spends published by the given time."""
    pairs = index.double_spends
    return pairs[: bisect_right(pairs, at_us, key=lambda pair: pair.second.submitted_us)]


def find_stale_blocks(index: RunIndex, head: BlockRecord, at_us: TimeUs) -> list[BlockRecord]:
    """Return the blocks published by then that are not on the branch of ``head``, in order of publication."""
    branch = index.get_branch(head)
    published = (block for at_height in index.heights for block in at_height)
    lost = (block for block in published if block.height > head.height or branch[block.height] is not block)
    return sorted((block for block in lost if block.published_us <= at_us), key=lambda record: record.index)


def get_submitted(world: World, transaction: Hash, at_us: TimeUs) -> TransactionRecord | None:
    """Return a transaction if it was submitted by the given time."""
    record = world.transactions.get(transaction)
    return record if record is not None and record.submitted_us <= at_us else None


def get_block(world: World, key: bytes | str, at_us: TimeUs) -> BlockRecord | None:
    """Return a block by its hash, as bytes or hexadecimal, if it was published by the given time."""
    record = world.tree.get(Hash(bytes.fromhex(key) if isinstance(key, str) else key))
    return record if record is not None and record.published_us <= at_us else None


class PrefixIndex:
    """An index of byte strings, with a bucket for each first and for each last byte."""

    def __init__(self) -> None:
        self._buckets = defaultdict[tuple[bytes, bytes], list[bytes]](list)

    def add(self, digest: bytes) -> None:
        """Add an entry."""
        self._buckets[digest[:1], b""].append(digest)
        self._buckets[b"", digest[-1:]].append(digest)

    def iter_with(self, begin: str, end: str) -> Iterator[bytes]:
        """Yield the entries that begin and end with these digits, newest first. One text needs at least two digits."""
        key = (b"", bytes.fromhex(end[-2:])) if len(end) > 1 else (bytes.fromhex(begin[:2]), b"")
        found = ((candidate, candidate.hex()) for candidate in reversed(self._buckets.get(key, ())))
        return (candidate for candidate, digits in found if digits.startswith(begin) and digits.endswith(end))
