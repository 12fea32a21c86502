"""Sending a signed transaction on another chain than the one that it was signed on."""

from app.run.blocks.heads import get_canonical, get_node_head
from app.run.blocks.index import get_including_block
from app.run.payments.transaction_view import TransactionViews
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidTransaction
from chain.ledger.transaction import SignedTransaction
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.units import Hash, NodeId


def find_block(world: World, transaction: Hash) -> BlockRecord | None:
    """Return the block of the canonical chain that has a transaction now."""
    record = world.transactions.get(transaction)
    return None if record is None else get_including_block(world, record, world.now_us)


def is_nonce_used(world: World, signed: SignedTransaction, block: BlockRecord) -> bool:
    """Return whether the chain up to a block has this transaction, or another one in its place."""
    return signed.transaction.nonce < world.ledger.state(block.hash).get_account(signed.sender).nonce


def is_alive(world: World, record: TransactionRecord) -> bool:
    """Return whether a transaction is in the canonical chain, or can still get in."""
    if is_nonce_used(world, record.signed, get_canonical(world, world.now_us)):
        return find_block(world, record.signed.id) is not None
    return world.now_us - record.submitted_us < world.ledger.parameters.expiry_us


def find_informed(world: World, preferred: int) -> NodeId:
    """Return a running node that follows the canonical chain. It is the preferred one if that does, or if none does."""
    head = get_canonical(world, world.now_us)
    for node in map(NodeId, (preferred, *range(world.node_count))):
        if world.network.links.is_online_now(node) and get_node_head(world, node, world.now_us) is head:
            return node
    return NodeId(preferred)


def is_accepted(world: World, node: NodeId, signed: SignedTransaction) -> bool:
    """Return whether a node would accept a transaction now. Submitting it would only record a refusal."""
    if world.transactions.get(signed.id) is not None or not world.network.links.is_online_now(node):
        return False
    try:
        world.view(node).check_admissible(signed, world.get_admitted_gas(node))
    except InvalidTransaction:
        return False
    return True


def can_pay(world: World, node: NodeId, signed: SignedTransaction) -> bool:
    """Return whether a node would have a transaction ready for the next block.

    Being accepted is not enough: one that waits for coins or an earlier nonce may expire, and can't be sent twice.
    """
    nonce = signed.transaction.nonce
    views = TransactionViews(world, world.now_us, node)
    earlier = [other for other in views.get_sent(signed.sender).pending if other.transaction.nonce < nonce]
    cost = sum(one.transaction.compute_max_cost() for one in (*earlier, signed))
    account = world.view(node).get_account_state().get_account(signed.sender)
    is_next = nonce == account.nonce + len(earlier)
    return is_next and cost <= account.balance and is_accepted(world, node, signed)
