"""The one account of a transaction at a moment, as a node or the canonical chain sees it. Front ends only lay it out.

=========  ============================================================================================
refused    its node did not take it
pending    in the mempool, and a block could take it; or in a block that is not decided yet
queued     in the mempool, waiting for an earlier nonce, funds or a lower base fee
replaced   another transaction with its nonce took its place
expired    waited too long and was dropped from the mempools
failed     in a block, but its code reverted, so that only the fee was paid
confirmed  in a block that is not final yet
final      in a final block; under proof of work, it can still be undone at a cost
=========  ============================================================================================

Making a view costs a few lookups. Everything else is computed when it is asked for.
"""

from collections.abc import Mapping
from functools import cached_property, partial
from itertools import count
from typing import Literal, NamedTuple

import numpy as np
import numpy.typing as npt
from msgspec import Struct

from app.run import reasons
from app.run.blocks.heads import get_node_head
from app.run.blocks.index import get_including_block, get_index, get_submitted
from app.run.blocks.known_chain import KnownChain
from app.run.blocks.movements import AssetMovement, get_coin_changes, has_run_code, read_token_movement, trace_coins
from app.run.cache import per_world
from app.run.faults.liveness import Liveness, get_groups, get_interval_us
from app.run.payments.mempools import get_queue, remember
from app.run.payments.refusals import RefusedTransaction, list_refused
from app.run.payments.token_approvals import Approval, read_approval
from chain.access import Right
from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Action, Deposit
from chain.ledger.block import Receipt
from chain.ledger.transaction import SignedTransaction
from chain.node.mempool import NodeMempool, compute_mempool
from chain.node.transaction_records import TransactionRecord
from chain.simulation.facts import is_never_final
from chain.simulation.world import World
from chain.units import Address, Hash, NodeId, TimeUs

Standing = Literal["final", "confirmed", "pending", "queued", "replaced", "expired"]
"""How far a published transaction has come, whatever its code did."""
State = Standing | Literal["failed", "refused"]
SideStanding = Literal["split", "forked", "behind"]
"""A node's block is canonical but can't reach all nodes, or it is on another branch, which may be lighter."""
Submission = TransactionRecord | RefusedTransaction
_Sent = tuple[NodeMempool, Mapping[Hash, Standing]]
"""A sender's part of a mempool, and the standing of what isn't pending there."""

_positions = per_world(dict[tuple[int, Hash], int])
"""Positions of transactions in blocks, by the block's index."""
_token_movements = per_world(dict[tuple[int, Hash], tuple[AssetMovement, ...]])
"""Likewise what they have moved, since an old block's receipts are unpacked at each access."""


def list_recipients(action: Action) -> tuple[Address, ...]:
    """Return those whom an action pays, or else the contract or validator that it addresses."""
    named = [action.recipient] if action.recipient else [payment.recipient for payment in action.get_payments()]
    return tuple(dict.fromkeys(named))


class Move(NamedTuple):
    """A block with a transaction joins the observer's chain, or leaves it."""

    time_us: TimeUs
    is_joining: bool
    block: BlockRecord


class TransactionView(Struct, frozen=True, dict=True, eq=False):
    """A transaction at one moment."""

    observer: TransactionViews
    submission: Submission
    standing: Standing | Literal["refused"]
    block: BlockRecord | None = None
    """The block that includes it, on the observer's branch."""

    # Who and what ----------------------------------------------------------------------------------------------------

    @property
    def id(self) -> Hash:
        return self.submission.id

    @property
    def signed(self) -> SignedTransaction:
        return self.submission.signed

    @property
    def action(self) -> Action:
        return self.submission.signed.transaction.action

    @property
    def sender(self) -> Address:
        return self.submission.signed.sender

    @property
    def recipients(self) -> tuple[Address, ...]:
        return list_recipients(self.action)

    @property
    def is_to_self(self) -> bool:
        """Whether it pays nobody but its sender, so that only the fee leaves."""
        return bool(self.action.get_payments()) and self.recipients == (self.sender,)

    @property
    def cancelled(self) -> TransactionRecord | None:
        """The earlier transaction whose nonce it is meant to use up, if it pays nobody else."""
        if not self.is_to_self:
            return None
        first = next(iter(get_index(self.observer.world).get_sent(self.sender, self.signed.transaction.nonce)), None)
        return None if first is None or first.signed.transaction.action == self.action else first

    @property
    def record(self) -> TransactionRecord | None:
        """None if it was refused."""
        return self.submission if isinstance(self.submission, TransactionRecord) else None

    # How far it is ---------------------------------------------------------------------------------------------------

    @property
    def state(self) -> State:
        return "failed" if self.has_failed else self.standing

    @property
    def has_failed(self) -> bool:
        """Whether a block has it, but its code reverted."""
        return self.receipt is not None and not self.receipt.is_success

    @property
    def is_waiting(self) -> bool:
        """Whether a block can still include it."""
        return self.standing in ("pending", "queued")

    @property
    def is_void(self) -> bool:
        """Whether it has ended outside the chain, so that neither its amount nor its fee is paid."""
        return self.standing in ("refused", "replaced", "expired")

    @property
    def height(self) -> int | None:
        return None if self.block is None else self.block.height

    @property
    def confirmations(self) -> int:
        """Blocks from the one that includes it to the observer's head, inclusive."""
        return 0 if self.block is None else self.observer.known.count_confirmations(self.block)

    @property
    def nodes_reached(self) -> int:
        return 0 if self.record is None else self.record.spread.count_known(self.observer.at_us)

    @property
    def final_us(self) -> int | None:
        """Since when its block has been final; None if it is not."""
        return None if self.block is None else self.observer.known.find_final_us(self.block)

    @cached_property
    def undecided_block(self) -> BlockRecord | None:
        """The latest block with it that is not on the observer's branch, but may still get there."""
        return next(filter(self.observer.is_undecided, self._list_other_blocks()), None)

    @cached_property
    def lost_block(self) -> BlockRecord | None:
        """The latest block that had it, and lost."""
        return next((block for block in self._list_other_blocks() if not self.observer.is_undecided(block)), None)

    @property
    def was_only_proposed(self) -> bool:
        """Whether the lost block was a proposal that never got decided, and so was in nobody's chain."""
        return self.lost_block is not None and not self.observer.known.has_joined(self.lost_block)

    def _list_other_blocks(self) -> list[BlockRecord]:
        indices = () if self.record is None else self.record.blocks
        blocks = (self.observer.world.tree.records[index] for index in reversed(indices))
        return [block for block in blocks if block is not self.block and self.observer.known.knows(block)]

    # As its node lived it --------------------------------------------------------------------------------------------

    @property
    def node(self) -> NodeId:
        """Its node: the observer or, on the canonical chain, the one that it was submitted to."""
        return self.submission.origin if self.observer.node is None else self.observer.node

    @property
    def at_node(self) -> TransactionView:
        return self._see_from(self.node)

    @property
    def in_network(self) -> TransactionView:
        return self._see_from(None)

    def _see_from(self, node: NodeId | None) -> TransactionView:
        return self if node == self.observer.node else self.observer.see_from(node).get(self.submission)

    @cached_property
    def moves(self) -> list[Move]:
        """Each time that a block with it joined or left the observer's chain, in order."""
        known = self.observer.known
        blocks = filter(None, (self.block, *self._list_other_blocks()))
        moves = (Move(turn.time_us, turn.is_on_chain, block) for block in blocks for turn in known.list_turns(block))
        return sorted(moves, key=lambda move: (move.time_us, move.is_joining))

    @property
    def left_block(self) -> BlockRecord | None:
        """The last block with it that its node has left, and not returned to. Other nodes may still follow it."""
        own = self.at_node
        return next((move.block for move in reversed(own.moves) if move.block is not own.block), None)

    @property
    def is_undone(self) -> bool:
        """Whether its node has left the block that had it, and no other block has taken it since."""
        return self.block is None and self.at_node.block is None and self.left_block is not None

    @property
    def block_elsewhere(self) -> BlockRecord | None:
        """The canonical block that has it, while the chain of its node has none."""
        if self.record is None or self.at_node.block is not None:
            return None
        network = self.observer.see_from(None)
        return get_including_block(network.world, self.record, network.at_us, network.head)

    @property
    def block_out_of_reach(self) -> BlockRecord | None:
        """The same, unless that block is merely on its way to the node."""
        block = self.block_elsewhere
        return None if block is None or self.observer.can_reach(block, self.node) else block

    @cached_property
    def side(self) -> SideStanding | None:
        """How the observing node stands, if its chain has it in a block that the rest of the network doesn't share."""
        return None if self.block is None else self.observer.find_side(self.block)

    @cached_property
    def is_at_risk(self) -> bool:
        """Whether it is final for its node but not on the main chain, and the main chain isn't merely catching up."""
        own = self.at_node
        if own.block is None or own.state != "final" or self.in_network.state == "final":
            return False
        main_head = self.observer.see_from(None).head
        shared_height = own.observer.shared_height
        is_on_rival_branch = shared_height < min(own.block.height, main_head.height)
        return is_on_rival_branch or not self.observer.can_reach(main_head, self.node)

    # What it cost and moved ------------------------------------------------------------------------------------------

    @property
    def position(self) -> int:
        """Its index in its block."""
        assert self.block is not None
        known = _positions(self.observer.world)
        key = self.block.index, self.id
        if key not in known:
            known[key] = [signed.id for signed in self.block.block.transactions].index(self.id)
        return known[key]

    @cached_property
    def receipt(self) -> Receipt | None:
        return None if self.block is None else self.observer.world.ledger.receipts(self.block.hash)[self.position]

    @property
    def fee(self) -> int:
        """The fee paid; outside a block, what the next one would charge if it used all its gas."""
        if self.receipt is not None:
            return self.receipt.fee
        transaction = self.signed.transaction
        price = min(transaction.max_fee_per_gas, self.observer.base_fee + transaction.max_tip_per_gas)
        return transaction.gas_limit * price

    @property
    def max_fee(self) -> int:
        """The most that it can cost in any block."""
        return self.signed.transaction.gas_limit * self.signed.transaction.max_fee_per_gas

    @property
    def has_run_code(self) -> bool:
        """Whether a block has run code for it. The head's state tells, since an old one would have to be rebuilt."""
        return self.block is not None and has_run_code(self.observer.world, self.observer.head.hash, self.signed)

    @property
    def coin_movements(self) -> tuple[AssetMovement, ...]:
        """The coins that have moved, also between contracts. Slow for the first look at a call."""
        if self.block is None or self.has_failed:
            return ()
        if self.has_run_code:
            return trace_coins(self.observer.world, self.block, self.position)
        if isinstance(self.action, Deposit):
            return (AssetMovement(self.sender, None, self.action.amount),)
        to_others = (payment for payment in self.action.get_payments() if payment.recipient != self.sender)
        return tuple(AssetMovement(self.sender, payment.recipient, payment.amount) for payment in to_others)

    @property
    def token_movements(self) -> tuple[AssetMovement, ...]:
        """The tokens that have moved, according to their contracts."""
        if self.block is None:
            return ()
        known = _token_movements(self.observer.world)
        key = self.block.index, self.id
        if key not in known:
            assert self.receipt is not None
            known[key] = tuple(filter(None, map(read_token_movement, self.receipt.logs)))
        return known[key]

    @property
    def approval(self) -> Approval | None:
        """The approval that it has granted or revoked, if it has done nothing else."""
        logs = () if self.receipt is None else self.receipt.logs
        return read_approval(logs[0], self.sender) if len(logs) == 1 else None

    @cached_property
    def coin_changes(self) -> Mapping[Address, int]:
        """The coins that each account has gained by it, or lost, apart from the fee."""
        if self.block is None:
            return {}
        return get_coin_changes(self.observer.world, self.block, self.position, self.signed)

    def compute_change(self, address: Address) -> int:
        """Return the coins that an account has gained by it, or lost, apart from the fee."""
        return self.coin_changes.get(address, 0)

    # Why -------------------------------------------------------------------------------------------------------------

    @cached_property
    def reason(self) -> reasons.Reason | None:
        """Why it has not simply succeeded for good; None if it has. It may need a node's whole mempool."""
        observer = self.observer
        if self.trouble is not None:
            return self.trouble
        if self.standing == "final":
            return None
        if self.block is not None:
            needed = None if is_never_final(observer.world) else observer.world.consensus.depth
            return reasons.Confirming(self.confirmations, needed)
        if self.undecided_block is not None:
            return reasons.Undecided(self.undecided_block.height)
        assert self.record is not None
        return observer.find_turn(self.record)

    @property
    def trouble(self) -> reasons.Reason | None:
        """The reason if it has ended or is held up, but not its turn in a mempool. Cheap enough for lists."""
        return self.ending or self.obstacle

    @cached_property
    def ending(self) -> reasons.Ending | None:
        """Why it has no effect."""
        if isinstance(self.submission, RefusedTransaction):
            return self.submission.refusal
        if self.receipt is not None and not self.receipt.is_success:
            return reasons.Reverted(self.receipt.error, self.receipt.output)
        if self.standing == "expired":
            return reasons.Expired(self.observer.world.ledger.parameters.expiry_us)
        return self.observer.find_replacement(self.submission) if self.standing == "replaced" else None

    @cached_property
    def obstacle(self) -> reasons.Hindrance | reasons.Outage | None:
        """What keeps it from a block or from finality, other than the competition for room."""
        if self.record is None or self.is_void or self.standing == "final":
            return None
        if self.standing == "queued":
            return self.observer.find_hindrance(self.record)
        return self.observer.find_outage(self.record, self.block)


class TransactionViews:
    """Views of transactions at one moment, as a node sees them or, without one, on the canonical branch."""

    def __init__(
        self, world: World, at_us: TimeUs, node: NodeId | None = None, network: TransactionViews | None = None
    ) -> None:
        """Many nodes can share the views of the whole ``network``, and with them what is the same for all."""
        self.world = world
        self.at_us = at_us
        self.node = node
        self.known = KnownChain(world, at_us, node)
        self.head = self.known.head
        self._sent: dict[tuple[NodeId, Address], _Sent] = {}
        self._network = network
        self._weighings: dict[Hash, Liveness] = {}
        self._others: dict[NodeId | None, TransactionViews] = {}

    def see_from(self, node: NodeId | None) -> TransactionViews:
        """Return the views of another observer at the same moment."""
        if node == self.node:
            return self
        if node is None and self._network is not None:
            return self._network
        if node not in self._others:
            self._others[node] = TransactionViews(self.world, self.at_us, node)
        return self._others[node]

    @cached_property
    def shared_height(self) -> int:
        """That of the last block of the observer's chain that is canonical."""
        return self.world.tree.get_fork_point(self.head, self.see_from(None).head).height

    @cached_property
    def unreachable(self) -> npt.NDArray[np.intp]:
        """The running nodes from which the observing node is cut off. Outsiders of a private network were never in."""
        assert self.node is not None
        groups = get_groups(self.world, self.at_us)
        is_apart = groups != groups[self.node]
        if not is_apart.any():
            return np.empty(0, dtype=np.intp)
        running = self.world.network.links.get_online(self.at_us)
        apart = np.extract(is_apart[running], running)
        access = self.world.access
        if access.is_public:
            return apart
        return np.extract([access.is_allowed(Right.READ, node, self.at_us) for node in apart.tolist()], apart)

    def find_side(self, block: BlockRecord) -> SideStanding | None:
        """Return how the observing node stands, if the rest of the network doesn't share a block of its chain."""
        if self.node is None:
            return None
        if block.height > self.shared_height:
            return "behind" if self.head.weight < self.see_from(None).head.weight else "forked"
        is_out_of_reach = len(self.unreachable) and (block.known_us[self.unreachable] > self.at_us).any()
        return "split" if is_out_of_reach else None

    def get(self, submission: Submission) -> TransactionView:
        """Return the view of a transaction that was submitted by now."""
        if isinstance(submission, RefusedTransaction):
            return TransactionView(self, submission, "refused")
        block = get_including_block(self.world, submission, self.at_us, self.head)
        if block is not None:
            return TransactionView(
                self, submission, "final" if self.known.get_status(block) == "final" else "confirmed", block
            )
        signed = submission.signed
        if signed.transaction.nonce < self._get_nonce(signed.sender):
            return TransactionView(self, submission, "replaced")
        pending = TransactionView(self, submission, "pending")
        if submission.blocks and pending.undecided_block is not None:  # whatever the mempool makes of it
            return pending
        if self.at_us - submission.submitted_us >= self.world.ledger.parameters.expiry_us:
            return TransactionView(self, submission, "expired")
        _, standings = self._read_sent(self._get_asked(submission), signed.sender)
        return TransactionView(self, submission, standings.get(submission.id, "pending"))

    def find(self, transaction: Hash) -> TransactionView | None:
        """Return the view of a transaction by its hash, even if it was refused; None if it was not submitted by now."""
        submission = find_submission(self.world, transaction, self.at_us)
        return None if submission is None else self.get(submission)

    @cached_property
    def base_fee(self) -> int:
        """Of the next block, in units per gas."""
        return self.world.ledger.next_base_fee(self.head.hash)

    def is_undecided(self, block: BlockRecord) -> bool:
        """Return whether a block that is not on the observer's branch may still get there."""
        return self.known.get_status(block) != "lost"

    # A sender's transactions -----------------------------------------------------------------------------------------

    def get_sent(self, sender: Address) -> NodeMempool:
        """Return a sender's transactions in the mempool of the observing node."""
        assert self.node is not None
        return self._read_sent(self.node, sender)[0]

    def get_next_nonce(self, sender: Address) -> int:
        """Return the nonce for an account's next transaction: the first one not in the mempool of the node."""
        mempool = self.get_sent(sender)
        waiting = (*mempool.pending, *(queued.signed for queued in mempool.queued))
        held = {signed.transaction.nonce for signed in waiting}
        return next(nonce for nonce in count(self._get_nonce(sender)) if nonce not in held)

    def _get_nonce(self, sender: Address) -> int:
        return self.world.ledger.state(self.head.hash).get_account(sender).nonce

    def _get_asked(self, record: TransactionRecord) -> NodeId:
        """Return the node whose mempool counts. The canonical chain has none, so there it is the transaction's own."""
        return record.origin if self.node is None else self.node

    def _read_sent(self, node: NodeId, sender: Address) -> _Sent:
        if (node, sender) not in self._sent:
            head = get_node_head(self.world, node, self.at_us)
            compute = partial(_compute_sent, self.world, node, self.at_us, head, sender)
            self._sent[node, sender] = remember(self.world, self.at_us, head, (node, sender), compute)
        return self._sent[node, sender]

    # Reasons ---------------------------------------------------------------------------------------------------------

    def find_replacement(self, record: TransactionRecord) -> reasons.Replaced:
        """Return what took a transaction's nonce: the one in the chain, or else the one that the node keeps."""
        sender = record.signed.sender
        nonce = record.signed.transaction.nonce
        for other in get_index(self.world).get_sent(sender, nonce):
            if block := get_including_block(self.world, other, self.at_us, self.head):
                return reasons.Replaced(nonce, other.id, block.height, is_late=other.submitted_us < record.submitted_us)
        mempool, _ = self._read_sent(self._get_asked(record), sender)
        waiting = (*mempool.pending, *(queued.signed for queued in mempool.queued))
        rivals = (signed.id for signed in waiting if signed.transaction.nonce == nonce and signed.id != record.id)
        return reasons.Replaced(nonce, next(rivals, None), height=None)

    def find_hindrance(self, record: TransactionRecord) -> reasons.Hindrance:
        """Return why a transaction is queued."""
        node = self._get_asked(record)
        sender = record.signed.sender
        mempool, _ = self._read_sent(node, sender)
        head = get_node_head(self.world, node, self.at_us).hash
        account = self.world.ledger.state(head).get_account(sender)
        awaited = account.nonce + len(mempool.pending)
        cause: reasons.BelowBaseFee | reasons.TooFewCoins | None = None
        for queued in mempool.queued:  # only the awaited one can be held up by something other than a nonce
            transaction = queued.signed.transaction
            if queued.rule == "ledger/fee-cap":
                cause = reasons.BelowBaseFee(transaction.max_fee_per_gas, self.world.ledger.next_base_fee(head))
            elif queued.rule == "ledger/balance":
                committed = sum(signed.transaction.compute_max_cost() for signed in mempool.pending)
                cause = reasons.TooFewCoins(transaction.compute_max_cost(), account.balance - committed)
        nonce = record.signed.transaction.nonce
        return cause if cause is not None and nonce == awaited else reasons.EarlierNonce(nonce, awaited, cause)

    def weigh_sides(self, head: BlockRecord) -> Liveness:
        """Return the sides of the network, by the holdings after a block."""
        if head.hash not in self._weighings:
            self._weighings[head.hash] = Liveness(self.world, self.at_us, head)
        return self._weighings[head.hash]

    @cached_property
    def _liveness(self) -> Liveness:
        return (self._network or self).weigh_sides(self.head)

    def can_reach(self, block: BlockRecord, node: NodeId) -> bool:
        """Return whether any node on a node's side has a block."""
        return self._liveness.is_any_connected(node, block.known_us <= self.at_us)

    def _find_carrier(self, record: TransactionRecord) -> int | None:
        """Return a running node that has a transaction, on the strongest side that does: its own, if that is there."""
        strongest = self._liveness.find_strongest(record.spread.arrival <= self.at_us)
        is_with_origin = strongest is not None and self._liveness.is_connected(strongest, record.origin)
        return record.origin if is_with_origin else strongest

    def find_outage(self, record: TransactionRecord, block: BlockRecord | None) -> reasons.Outage | None:
        """Return what in the network keeps a transaction from a block, or its block from finality."""
        liveness = self._liveness
        node: int | None = self.node
        if node is not None and not self.world.network.links.is_online(node, self.at_us):
            return reasons.NodeOff(node)
        if node is None and block is not None:
            node = liveness.find_strongest(block.known_us <= self.at_us)
        elif node is None:
            node = self._find_carrier(record)
        if node is None:
            return reasons.NodeOff(record.origin if block is None else block.origin)
        if block is None and not liveness.is_any_connected(node, record.spread.arrival <= self.at_us):
            return liveness.find_separation(node)
        return liveness.find_outage(node, is_for_finality=block is not None)

    def find_turn(self, record: TransactionRecord) -> reasons.Reason:
        """Return when it is a pending transaction's turn, in a network that works."""
        carrier = self._find_carrier(record) if self.node is None else self.node
        assert carrier is not None
        node = NodeId(carrier)
        if record.spread.arrival_us(node) > self.at_us:
            return reasons.NotReceived(node)
        queue = get_queue(self.world, node, self.at_us, self.head)
        turn = queue.find_turn(record.id)
        if turn is None:
            return reasons.NotHeld(node)
        if isinstance(turn, reasons.NextBlock):
            return reasons.ManualMining() if get_interval_us(self.world) is None else turn
        transaction = record.signed.transaction
        for earlier in self._read_sent(node, record.signed.sender)[0].pending:
            cause = queue.find_turn(earlier.id)
            is_cheaper = earlier.transaction.max_tip_per_gas < transaction.max_tip_per_gas
            if earlier.transaction.nonce < transaction.nonce and is_cheaper and isinstance(cause, reasons.Outbid):
                return reasons.EarlierNonce(transaction.nonce, earlier.transaction.nonce, cause)
        return turn


def _compute_sent(world: World, node: NodeId, at_us: TimeUs, head: BlockRecord, sender: Address) -> _Sent:
    oldest_us = TimeUs(at_us - world.ledger.parameters.expiry_us)
    nonce = world.ledger.state(head.hash).get_account(sender).nonce
    sent = get_index(world).list_sent_from(sender, nonce, at_us, oldest_us)
    held = sorted((record.spread.arrival_us(node), record.index, record.signed) for record in sent)
    entries = [(arrival_us, signed) for arrival_us, _, signed in held]
    mempool = compute_mempool(entries, world.ledger, head.hash, at_us)
    standings: dict[Hash, Standing] = {queued.signed.id: "queued" for queued in mempool.queued}
    for refused in mempool.refused:
        if refused.rule == "mempool/replacement":
            standings[refused.signed.id] = "replaced"
    return mempool, standings


def find_submission(world: World, transaction: Hash, at_us: TimeUs) -> Submission | None:
    """Return a transaction that was submitted by a time, even if it was refused."""
    if record := get_submitted(world, transaction, at_us):
        return record
    return next((refused for refused in reversed(list_refused(world, at_us)) if refused.id == transaction), None)
