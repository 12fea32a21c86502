"""The ledger of a simulated world: all blocks with their results and states."""

from collections.abc import Iterable, Mapping
from copy import copy
from functools import partial
from typing import Any, Final
from zlib import decompress

import msgspec

from chain.contracts.evm.forks import FORK_RULES
from chain.contracts.evm.host import Context, Host
from chain.encoding import encode, pack
from chain.errors import InvalidBlock
from chain.ledger.block import (
    EMPTY_NONCE,
    Block,
    Header,
    Receipt,
    check_block_shape,
    compute_receipts_root,
    compute_transactions_root,
)
from chain.ledger.block_building import build_body
from chain.ledger.block_run import BlockRun, build_machine_context, compute_prev_randao
from chain.ledger.context import BlockContext, BlockExecution, Reward
from chain.ledger.execution import (
    build_context,
    compute_context,
    compute_next_base_fee,
    execute,
    execute_block,
)
from chain.ledger.genesis import NO_CODES, NOBODY, build_genesis
from chain.ledger.parameters import LedgerParameters
from chain.ledger.state import AccountState, State
from chain.ledger.state_changes import StateChanges
from chain.ledger.transaction import SignedTransaction
from chain.units import Address, Hash

CHECKPOINT_INTERVAL_BLOCKS: Final = 32
"""States at multiples of this height are kept permanently."""
RECENT_STATES: Final = 128
"""Number of other states kept. Older ones are recomputed from the checkpoint before them."""
MAX_BUILT: Final = 64
"""Maximum number of built blocks that are cached until they are added. Older ones are executed again."""
_decode_receipts: Final = msgspec.msgpack.Decoder(tuple[Receipt, ...]).decode
_Slots = Iterable[tuple[bytes, bytes]]


class Ledger:
    """The ledger of a simulated world. Executes each block once for all nodes."""

    __slots__ = ("_blocks", "_built", "_checkpoints", "_executions", "_recent", "_set", "genesis", "parameters")

    def __init__(
        self,
        parameters: LedgerParameters,
        allocations: Mapping[Address, int],
        codes: Mapping[Address, bytes] = NO_CODES,
    ) -> None:
        self.parameters = parameters
        self.genesis, state = build_genesis(allocations, parameters, codes)
        self._set: dict[tuple[str, Hash | Address], Any] = {}
        """What a test suite has set after a block: the state, and the base fee and PREVRANDAO of its children.
        By address, what that did to a balance."""
        self._blocks: dict[Hash, Block] = {}
        self._executions: dict[Hash, BlockExecution] = {}
        self._checkpoints: dict[Hash, State] = {}
        self._recent: dict[Hash, State] = {}
        self._built: dict[bytes, tuple[tuple[SignedTransaction, ...], State, BlockExecution]] = {}
        self._remember(
            self.genesis,
            state,
            BlockExecution(receipts=(), gas_used=0, burned=0, tips=0, subsidy=0, balances=(*allocations.items(),)),
        )

    def add(self, block: Block, rewards: tuple[Reward, ...] = (), gas_limit: int = 0) -> BlockExecution:
        """Check a block on top of its parent, store it and return its result.

        ``rewards`` are the payments in addition to the subsidy, as determined by the block and its branch.
        ``gas_limit`` is the proposer's, if it differs from the parameters. A known block is not executed again; a known
        header with another body is invalid. Raises InvalidBlock and then stores nothing.
        """
        known = self._executions.get(block.hash)
        header = block.header
        if known is not None:
            check_block_shape(block)
            return known
        parent = self._blocks.get(header.parent)
        if parent is None:
            raise InvalidBlock("ledger/parent", f"the parent {header.parent.hex()[:16]}… is not known")
        built = self._built.pop(_encode_unsealed(header), None)
        if built is not None and built[0] is block.transactions and built[2].rewards == rewards:
            _, state, execution = built
        else:
            parent_state = self.state(header.parent)
            find = partial(self._get_ancestor_hash, header.parent)
            parameters = self.get_parameters(gas_limit)
            state, execution = execute_block(
                parent=parent.header,
                parent_state=parent_state,
                block=block,
                parameters=parameters,
                rewards=rewards,
                get_ancestor_hash=find,
            )
        self._remember(block, state, execution)
        return execution

    def build_block(
        self,
        parent: Hash,
        proposer: Address,
        time_us: int,
        candidates: Iterable[SignedTransaction],
        consensus: bytes,
        rewards: tuple[Reward, ...] = (),
        gas_limit: int = 0,
    ) -> Block:
        """Return a valid child of ``parent`` with the best candidates and nonce zero, without adding it.

        When it is added later, with any nonce and seal, it is not executed again. ``time_us`` must be after the
        parent's timestamp.
        """
        parent_header = self._blocks[parent].header
        assert time_us > parent_header.time_us, (time_us, parent_header.time_us)
        find = partial(self._get_ancestor_hash, parent)
        parameters = self.get_parameters(gas_limit)
        context = compute_context(
            parent=parent_header,
            proposer=proposer,
            time_us=time_us,
            parameters=parameters,
            rewards=rewards,
            get_ancestor_hash=find,
        )
        context = self._apply_settings(context, parent)
        transactions, state, execution = build_body(self.state(parent), context, candidates)
        header = Header(
            parent=parent,
            height=context.height,
            time_us=time_us,
            proposer=proposer,
            state_root=state.root,
            transactions_root=compute_transactions_root(transactions),
            receipts_root=compute_receipts_root(execution.receipts),
            gas_limit=parameters.gas_limit,
            gas_used=execution.gas_used,
            base_fee_per_gas=context.base_fee_per_gas,
            consensus=consensus,
        )
        self._built[_encode_unsealed(header)] = transactions, state, execution
        _forget_oldest(self._built, MAX_BUILT)
        return Block(header, transactions)

    def execution(self, block: Hash) -> BlockExecution:
        """Return the result of a known block."""
        return self._executions[block]

    def receipts(self, block: Hash) -> tuple[Receipt, ...]:
        """Return the receipts of a known block, one per transaction."""
        return self._executions[block].receipts

    def next_base_fee(self, block: Hash) -> int:
        """Return the base fee of a known block's children, in units per gas."""
        fee = self._set.get(("base_fee", block)) if self._set else None
        return compute_next_base_fee(self._blocks[block].header) if fee is None else fee

    def get_prev_randao(self, block: Hash) -> Hash:
        """Return the random value that contracts in a block's children read."""
        return self._set.get(("prev_randao", block)) or compute_prev_randao(block)

    def set_next(self, block: Hash, **values: Any) -> None:
        """Override ``base_fee`` or ``prev_randao`` of a block's children, unless None. For test suites."""
        self._set |= {(name, block): value for name, value in values.items() if value is not None}

    def set_account(
        self, block: Hash, address: Address, nonce: int | None, balance: int | None, code: bytes | None, slots: _Slots
    ) -> None:
        """Change an account in the state after a known block. For test suites."""
        changes = StateChanges(self.state(block))
        known = changes.get_account(address)
        if nonce is None:
            needs_nonce = bool(code) and not FORK_RULES[self.parameters.fork].has_code_only_accounts
            nonce = known.nonce or int(needs_nonce)
        changes.accounts[address] = AccountState(nonce, known.balance if balance is None else balance)
        changes.codes = {} if code is None else {address: code}
        changes.storage = {(address, int.from_bytes(slot)): int.from_bytes(word) for slot, word in slots}
        self._set["state", block] = changes.build_state()
        if change := changes.accounts[address].balance - known.balance:
            earlier = self.get_adjustments(address)  # shared with other branches of the run
            self._set["adjustments", address] = {**earlier, block: earlier.get(block, 0) + change}

    def get_adjustments(self, address: Address) -> Mapping[Hash, int]:
        """Return by how much ``set_account`` has changed a balance after each block."""
        adjustments: Mapping[Hash, int] = self._set.get(("adjustments", address), {})
        return adjustments

    def _apply_settings(self, context: BlockContext, parent: Hash) -> BlockContext:
        fee = self.next_base_fee(parent)
        prev_randao = self._set.get(("prev_randao", parent))
        return msgspec.structs.replace(context, base_fee_per_gas=fee, prev_randao=prev_randao)

    def count_blocks(self) -> int:
        """Return the number of known blocks, including those of other branches of the run."""
        return len(self._blocks)

    def branch(self) -> Ledger:
        """Return a ledger for a branch of the run. Shares all blocks, but not what a test suite has set."""
        other = copy(self)
        other._set = self._set.copy()
        return other

    def state(self, block: Hash) -> State:
        """Return the state after a known block."""
        missing = []
        changed = self._set.get
        while (state := changed(("state", block)) or self._checkpoints.get(block) or self._recent.get(block)) is None:
            missing.append(self._blocks[block])
            block = self._blocks[block].header.parent
        for later in reversed(missing):
            state, _ = execute(state, self._get_context(later), later.transactions)
            self._remember_state(later, state)
        return state

    def build_next_context(
        self, block: Hash, time_us: int, proposer: Address = NOBODY, gas_limit: int = 0
    ) -> BlockContext:
        """Return the context of a known block's child, without rewards."""
        context = compute_context(
            parent=self._blocks[block].header,
            proposer=proposer,
            time_us=time_us,
            parameters=self.get_parameters(gas_limit),
            get_ancestor_hash=partial(self._get_ancestor_hash, block),
        )
        return self._apply_settings(context, block)

    def open_next(self, block: Hash, time_us: int) -> tuple[Host, Context]:
        """Return the host and context for a simulated call on top of a known block."""
        context = self.build_next_context(block, time_us)
        return BlockRun(self.state(block), context).host, build_machine_context(context, context.base_fee_per_gas)

    def open_run(self, block: Hash, index: int) -> BlockRun:
        """Return the run of a known block before the transaction with this index, to execute it again."""
        known = self._blocks[block]
        run = BlockRun(self.state(known.header.parent), self._get_context(known))
        for signed in known.transactions[:index]:
            run.apply(signed)
        return run

    def _get_context(self, block: Block) -> BlockContext:
        find = partial(self._get_ancestor_hash, block.header.parent)
        parameters = self.get_parameters(block.header.gas_limit)
        context = build_context(block.header, parameters, self._executions[block.hash].rewards, find)
        return msgspec.structs.replace(context, prev_randao=self._set.get(("prev_randao", block.header.parent)))

    def get_parameters(self, gas_limit: int) -> LedgerParameters:
        """Return the parameters with another gas limit; 0 keeps the default."""
        if gas_limit in (0, self.parameters.gas_limit):
            return self.parameters
        return msgspec.structs.replace(self.parameters, gas_limit=gas_limit)

    def _get_ancestor_hash(self, block: Hash, height: int) -> Hash:
        """Return the hash of an ancestor at a height. The EVM only asks for the last 256."""
        while self._blocks[block].header.height > height:
            block = self._blocks[block].header.parent
        return block

    def _remember(self, block: Block, state: State, execution: BlockExecution) -> None:
        self._blocks[block.hash] = block
        self._executions[block.hash] = execution
        self._remember_state(block, state)

    def _remember_state(self, block: Block, state: State) -> None:
        if block.header.height % CHECKPOINT_INTERVAL_BLOCKS == 0:
            self._checkpoints[block.hash] = state
        else:
            self._recent[block.hash] = state
            if len(self._recent) > RECENT_STATES:
                oldest = next(iter(self._recent))
                execution = self._executions[oldest]
                if execution.receipts and not hasattr(execution, "_load"):
                    bare = [
                        msgspec.structs.replace(receipt, transaction=Hash(bytes(32))) for receipt in execution.receipts
                    ]
                    execution.unload("receipts", _read_receipts, (self._blocks[oldest], pack(encode(bare))))
            _forget_oldest(self._recent, RECENT_STATES)


def _read_receipts(source: tuple[Block, bytes]) -> tuple[Receipt, ...]:
    """Restore receipts, which are stored without transaction ids."""
    pairs = zip(_decode_receipts(decompress(source[1])), source[0].transactions, strict=True)
    return tuple(msgspec.structs.replace(receipt, transaction=signed.id) for receipt, signed in pairs)


def _encode_unsealed(header: Header) -> bytes:
    """Encode a header without the fields that consensus sets after building the block."""
    return encode(msgspec.structs.replace(header, consensus=b"", nonce=EMPTY_NONCE))


def _forget_oldest(memory: dict[Any, Any], limit: int) -> None:
    while len(memory) > limit:
        del memory[next(iter(memory))]
