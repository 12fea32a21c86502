"""One node's current view of the chain, in the format of Ethereum's JSON-RPC.

Fields that this chain lacks are constants, listed in docs/ethereum.md. Amounts are in wei, 10¹⁸ per coin, whatever unit
the run uses.
"""

from collections.abc import Callable
from dataclasses import astuple
from functools import cached_property
from itertools import count
from typing import Any, Final

from msgspec import Raw, convert
from msgspec.json import encode

from app.run.blocks.heads import get_node_finalized, get_node_head
from app.run.blocks.index import follow_branch
from app.run.cache import per_world
from app.server.rpc.pending import PendingBlock
from app.server.rpc.values import AUTHORIZATION, NOT_FOUND, REFUSED, RpcError, Table, is_hash, read_bytes, read_number
from chain.consensus.block_tree import BlockRecord
from chain.contracts.addresses import compute_create_address
from chain.contracts.ethereum_transaction import AccessList, EthereumEnvelope
from chain.contracts.evm.forks import FORK_RULES
from chain.contracts.evm.gas import MAX_TRANSACTION_GAS
from chain.contracts.evm.message import Log
from chain.errors import InvalidInput
from chain.ledger.actions import Create
from chain.ledger.context import BlockContext
from chain.ledger.genesis import NOBODY
from chain.ledger.state import State
from chain.ledger.transaction import SignedTransaction
from chain.node.mempool import NodeMempool
from chain.simulation.world import World
from chain.units import COIN, SECOND, Hash, NodeId

TIP: Final = COIN
"""1 gwei per gas, as Anvil suggests."""
NO_UNCLES: Final = bytes.fromhex("1dcc4de8dec75d7aab85b567b6ccd41ad312451b948a7413f0a142fd40d49347")
"""Hash of an empty uncle list."""
BLOOMS: Final = (bytes(256), b"\xff" * 256)
"""Bloom filters that match no address, or every address."""
Found = tuple[SignedTransaction | None, BlockRecord | None, int]
"""A transaction, if found, with its block, if it has one, and its index there."""
_OWN: Final = EthereumEnvelope(
    type=2, chain_id=0, nonce=0, gas_limit=0, max_fee_per_gas=0, max_tip_per_gas=0, to=None, value=0, data=b""
)
"""Stands for the envelope of chainroom's own transactions, which have none."""
_get_branch: Final = per_world(list[BlockRecord])
"""Blocks of a run by height. They outlast evm_revert, which keeps the tree."""
_get_pending_blocks: Final = per_world(dict[int, PendingBlock])
"""The pending block that was last executed, by node."""


class ChainReader:
    """The chain as a node sees it now."""

    def __init__(
        self, world: World, node: int, compute_next_us: Callable[[int], int], gas_price: int | None = None
    ) -> None:
        self.world = world
        self.node = NodeId(node)
        self.now_us = world.now_us
        self.view = world.view(node)
        self._compute_next_us = compute_next_us
        self._gas_price = gas_price
        self.ledger = world.ledger
        self.parameters = world.setup.ledger
        self.wei = COIN // self.parameters.gwei
        """Wei per smallest unit of the run."""

    @cached_property
    def block_gas(self) -> int:
        """Gas limit of the next block."""
        return self.world.tables.get_limit(self.node, self.head.height + 1)

    @cached_property
    def max_gas(self) -> int:
        """Maximum gas limit of a transaction, and so of an estimate."""
        rules = FORK_RULES[self.parameters.fork]
        limit = min(self.block_gas, self.world.get_admitted_gas(self.node))
        is_capped = rules.has_gas_cap_in_tests if self.parameters.is_for_tests else rules.has_gas_cap
        return min(limit, MAX_TRANSACTION_GAS) if is_capped else limit

    @property
    def tip(self) -> int:
        """The tip that the node suggests, in wei per gas."""
        return TIP if self._gas_price is None else max(self._gas_price - self.next_base_fee, 0)

    @cached_property
    def next_context(self) -> BlockContext:
        """What the transactions in the next block would see."""
        time_us = max(self.next_us, self.head.block.header.time_us + 1)
        proposer = self.world.tables.proposers[self.node]
        return self.ledger.build_next_context(self.head.hash, time_us, proposer, self.block_gas)

    def prepare_pending(self) -> Callable[[], PendingBlock]:
        """Return a function that executes the mempool. It reads nothing that changes, so it can run in a thread."""
        state = self.ledger.state(self.head.hash)
        pool = self.mempool.pending
        known = _get_pending_blocks(self.world.tree)
        start = known.get(self.node)
        if start is None or not start.is_start_of(state, self.next_context, pool):
            start = PendingBlock(self.next_context, parent_state=state, state=state)

        def execute() -> PendingBlock:
            self.pending = known[self.node] = start.extend(pool)
            return self.pending

        return execute

    @cached_property
    def pending(self) -> PendingBlock:
        """The next block with the mempool's transactions. ``Caller.read_chain_at`` executes it without blocking."""
        return self.prepare_pending()()

    def get_state(self, where: Any) -> State:
        """Return the state after a block. Raises as ``get_block`` does."""
        if where == "pending" and self.mempool.pending:
            return self.pending.state
        return self.ledger.state(self.get_block(where).hash)

    @cached_property
    def next_us(self) -> int:
        """Timestamp that the next block would have."""
        return self._compute_next_us(self.node)

    @cached_property
    def head(self) -> BlockRecord:
        """Head of the node's canonical chain."""
        return get_node_head(self.world, self.node, self.now_us)

    @cached_property
    def mempool(self) -> NodeMempool:
        """The node's transactions that can be in the next block, and those that wait for others."""
        return self.view.compute_mempool(self.head)

    @property
    def next_base_fee(self) -> int:
        """Base fee of the next block, in wei per gas."""
        return self.ledger.next_base_fee(self.head.hash) * self.wei

    def find_block(self, where: Any) -> BlockRecord | None:
        """Return a block by number, hash, tag or EIP-1898 object, or None if the node does not have it.

        Raises InvalidInput, or RpcError if ``requireCanonical`` is set and the block is not canonical.
        """
        by_hash = is_hash(where)
        is_required = False
        if isinstance(where, dict):
            kind = [key for key in where if key != "requireCanonical"]
            if kind not in (["blockHash"], ["blockNumber"]):
                raise InvalidInput("block", ", ".join(kind), "blockHash, also with requireCanonical, or blockNumber")
            where, is_required = where[kind[0]], convert(where.get("requireCanonical", False), bool)
        if by_hash:
            record = self.view.get_known(Hash(read_bytes(where, 32)))
            if record is not None and is_required and not self.has(record):
                raise RpcError(f"block {where} is not canonical: a reorganisation has abandoned it")
            return record
        if where == "safe" and (safe := self.world.consensus.traits.get_safe(self.head.state)):
            return self.world.tree[safe]
        if where in ("safe", "finalized"):
            return get_node_finalized(self.world, self.node, self.now_us)
        tags = {"latest": self.head.height, "pending": self.head.height, "earliest": 0}
        height = tags[str(where)] if str(where) in tags else read_number(where)
        return next(iter(self.get_blocks(height, height)), None)

    def get_block(self, where: Any) -> BlockRecord:
        """Return a block as ``find_block`` does. Raises RpcError if the node does not have it."""
        if (record := self.find_block(where)) is None:
            raise RpcError("header not found: this node has no such block", NOT_FOUND if is_hash(where) else REFUSED)
        return record

    def get_blocks(self, first: int, last: int) -> list[BlockRecord]:
        """Return the canonical blocks between two heights, both included."""
        return follow_branch(_get_branch(self.world.tree), self.head)[first : min(last, self.head.height) + 1]

    def has(self, record: BlockRecord) -> bool:
        """Return whether a block is canonical for this node."""
        return [block.hash for block in self.get_blocks(record.height, record.height)] == [record.hash]

    def read_time_s(self, record: BlockRecord) -> int:
        """Return a block's timestamp as contracts see it: Unix time if the run has a start date."""
        return self.parameters.start_s + record.block.header.time_us // SECOND

    def describe_header(self, record: BlockRecord) -> Table:
        """Return a block header as ``newHeads`` subscribers receive it."""
        header = record.block.header
        has_logs = any(receipt.logs for receipt in self.ledger.receipts(record.hash))
        return (
            {"number": header.height, "hash": record.hash, "parentHash": header.parent, "miner": header.proposer}
            | {"stateRoot": header.state_root, "transactionsRoot": header.transactions_root, "nonce": header.nonce}
            | {"receiptsRoot": header.receipts_root, "gasLimit": header.gas_limit, "gasUsed": header.gas_used}
            | {"timestamp": self.read_time_s(record), "baseFeePerGas": header.base_fee_per_gas * self.wei}
            | {"logsBloom": BLOOMS[has_logs], "mixHash": self.ledger.get_prev_randao(header.parent)}
            | {"sha3Uncles": NO_UNCLES, "difficulty": 0, "extraData": b""}
        )

    def describe_block(self, where: Any, is_full: bool) -> Table | None:
        """Return a block with its transactions, or only their hashes."""
        if where == "pending":
            return self.describe_pending(is_full)
        if (record := self.find_block(where)) is None:
            return None
        block = record.block
        full = (
            self.describe_transaction(transaction, record, index)
            for index, transaction in enumerate(block.transactions)
        )
        transactions = list(full) if is_full else [transaction.id for transaction in block.transactions]
        return self.describe_header(record) | {"size": block.size_bytes, "uncles": [], "transactions": transactions}

    def describe_pending(self, is_full: bool) -> Table:
        """Return the pending block. Clients such as cast refuse null for its roots and bloom.

        The roots aren't computed, and the bloom matches everything if there are transactions.
        """
        waiting = self.pending.transactions
        transactions = [self._describe_next(index) if is_full else signed.id for index, signed in enumerate(waiting)]
        return (
            self.describe_header(self.head)
            | {"hash": None, "nonce": None, "logsBloom": BLOOMS[bool(waiting)]}
            | dict.fromkeys(("stateRoot", "transactionsRoot", "receiptsRoot"), bytes(32))
            | {"number": self.head.height + 1, "parentHash": self.head.hash, "baseFeePerGas": self.next_base_fee}
            | {"timestamp": self.parameters.start_s + self.next_us // SECOND, "size": 0, "uncles": []}
            | {"gasLimit": self.block_gas, "gasUsed": self.pending.gas_used, "miner": self.next_context.proposer}
            | {"mixHash": self.ledger.get_prev_randao(self.head.hash), "transactions": transactions}
        )

    def _describe_next(self, index: int) -> Table:
        """Return a transaction of the pending block."""
        signed = self.pending.transactions[index]
        transaction = signed.transaction
        price = min(transaction.max_fee_per_gas, self.next_context.base_fee_per_gas + transaction.max_tip_per_gas)
        location = {"blockNumber": self.head.height + 1, "transactionIndex": index, "gasPrice": price * self.wei}
        return self.describe_transaction(signed, None) | location

    def find_transaction(self, key: bytes) -> Found:
        """Return a canonical transaction with its block and index, or a pending one without a block."""
        known = self.world.transactions.get(Hash(key))
        if known is None or not known.spread.is_known(self.node, self.now_us):
            return None, None, 0
        for block_index in known.blocks:
            block = self.world.tree.records[block_index]
            if self.has(block):
                ids = [transaction.id for transaction in block.block.transactions]
                return known.signed, block, ids.index(known.id)
        queued = [entry.signed for entry in self.mempool.queued]
        for signed in (*self.mempool.pending, *queued):
            if signed.id == known.id:
                return signed, None, 0
        return None, None, 0

    def describe_transaction(self, signed: SignedTransaction, block: BlockRecord | None, index: int = 0) -> Table:
        """Return a transaction; ``block`` is None if it is pending."""
        transaction = signed.transaction
        action = signed.transaction.action
        envelope = signed.envelope or _OWN
        max_fee = transaction.max_fee_per_gas
        tip = transaction.max_tip_per_gas
        price = max_fee if block is None else min(max_fee, block.block.header.base_fee_per_gas + tip)
        fields = _describe_location(signed, block, index) | {
            "hash": signed.id,
            "nonce": transaction.nonce,
            "chainId": transaction.chain_id,
            "v": envelope.v,
            "r": envelope.r,
            "s": envelope.s,
            "value": action.amount * self.wei,
            "gas": transaction.gas_limit,
            "input": transaction.data or action.memo.encode(),
            "gasPrice": price * self.wei,
        }
        if envelope.type >= 2:
            fields["maxFeePerGas"] = max_fee * self.wei
            fields["maxPriorityFeePerGas"] = tip * self.wei
        if envelope.type >= 1:
            fields["accessList"] = describe_accesses(envelope.access_list)
            fields["yParity"] = envelope.v
        if envelope.type == 4:
            fields["authorizationList"] = [
                dict(zip(AUTHORIZATION, astuple(authorization), strict=True))
                for authorization in envelope.authorizations
            ]
        if block is not None:
            fields["blockTimestamp"] = self.read_time_s(block)
        return fields

    def describe_receipt(self, block: BlockRecord, index: int) -> Table:
        """Return the receipt of a transaction in a block."""
        signed = block.block.transactions[index]
        receipts = self.ledger.receipts(block.hash)
        receipt = receipts[index]
        logs = [log for log in self.describe_logs(block) if log["transactionIndex"] == index]
        used = sum(receipt.gas_used for receipt in receipts[: index + 1])
        transaction = signed.transaction
        created = isinstance(transaction.action, Create)  # also if it failed
        address = compute_create_address(signed.sender, transaction.nonce) if created else None
        return (
            _describe_location(signed, block, index)
            | {"transactionHash": signed.id, "contractAddress": address, "status": int(receipt.is_success)}
            | {"gasUsed": receipt.gas_used, "cumulativeGasUsed": used, "logs": logs, "logsBloom": BLOOMS[bool(logs)]}
            | {"effectiveGasPrice": (receipt.base_fee_per_gas + receipt.tip_per_gas) * self.wei}
        )

    def describe_logs(self, block: BlockRecord, has: Callable[[Log], bool] = lambda _: True) -> list[Table]:
        """Return the logs of a block that pass a filter."""
        shared = {"blockHash": block.hash, "blockNumber": block.height, "blockTimestamp": self.read_time_s(block)}
        receipts = self.ledger.receipts(block.hash) if block.block.header.gas_used else ()
        number = count()
        logs = (
            ((next(number), index, receipt.transaction), log)
            for index, receipt in enumerate(receipts)
            for log in receipt.logs
        )
        return [describe_log(log, shared, *at) for at, log in logs if has(log)]


def describe_log(log: Log, block: Table, number: int, index: int, transaction: bytes) -> Table:
    """Return a log with the fields of its block, its number there, and its transaction's index and hash."""
    where = {**block, "logIndex": number, "transactionIndex": index, "transactionHash": transaction, "removed": False}
    return where | {"address": log.address, "topics": log.topics, "data": log.data}


def describe_accesses(accesses: AccessList) -> Raw:
    """Return an access list as JSON-RPC writes it (EIP-2930). It may be long, so it is encoded at once."""
    entries = [
        {"address": f"0x{address.hex()}", "storageKeys": [f"0x{key:064x}" for key in slots]}
        for address, slots in accesses
    ]
    return Raw(encode(entries))


def _describe_location(signed: SignedTransaction, block: BlockRecord | None, index: int) -> Table:
    """Return the fields that transactions and receipts share. ``to`` is None if the transaction creates a contract."""
    to = None if isinstance(signed.transaction.action, Create) else signed.transaction.action.recipient or NOBODY
    parties = {"from": signed.sender, "to": to, "type": signed.envelope.type if signed.envelope else 2}
    if block is None:
        return parties | dict.fromkeys(("blockHash", "blockNumber", "transactionIndex"))
    return parties | {"blockHash": block.hash, "blockNumber": block.height, "transactionIndex": index}
