"""The goal ``payment``: the learner's own transactions, and how deep they are."""

from collections.abc import Iterator

from app.run.blocks.heads import get_node_tip
from app.run.blocks.index import get_index
from app.run.commands.given_commands import iter_commands
from chain.consensus.block_tree import BlockRecord
from chain.node.transaction_records import TransactionRecord
from chain.simulation import commands as c
from chain.simulation.facts import is_ancestor
from chain.simulation.world import World
from chain.units import TimeUs


def _get_head(world: World, at_us: TimeUs, node: int | None) -> BlockRecord:
    return world.get_canonical(at_us) if node is None else get_node_tip(world, node, at_us)


def iter_sent(world: World, since_us: TimeUs, at_us: TimeUs, *, is_gift: bool = False) -> Iterator[TransactionRecord]:
    """Yield the user's transactions that were sent within a time span, or the faucet's, newest first."""
    kind = c.RequestCoins if is_gift else c.SubmitTransaction
    times = dict.fromkeys(at for at, command in iter_commands(world, since_us, at_us) if type(command) is kind)
    sent = (record for at in times for record in world.transactions.get_recent(at - 1, at))
    return (record for record in sent if (record.signed.sender == world.faucet.address) == is_gift)


def iter_own(
    world: World, since_us: TimeUs, at_us: TimeUs, *, is_gift: bool = False, node: int | None = None
) -> Iterator[tuple[TransactionRecord, BlockRecord]]:
    """Yield user transactions on the chain that were sent within a time span, or the faucet's, newest first.

    In a class, they are those of the owner of ``node``, on the branch that it follows.
    """
    records: Iterator[TransactionRecord]
    if node is None:
        records = iter_sent(world, since_us, at_us, is_gift=is_gift)
    else:
        address = world.tables.owners[node].address
        sender = world.faucet.address if is_gift else address
        involved = get_index(world).get_payments(address, at_us, TimeUs(since_us - 1))
        records = (record for record in reversed(involved) if record.signed.sender == sender)
    head = _get_head(world, at_us, node)
    for record in records:
        blocks = (world.tree.records[index] for index in record.blocks)
        yield from ((record, block) for block in blocks if is_ancestor(world, block, head))


def find_payment(
    world: World, at_us: TimeUs, blocks: int = 1, faucet: int = 0, node: int | None = None
) -> BlockRecord | None:
    """Return the block of the latest payment by the student or the faucet that has ``blocks`` confirmations."""
    height = _get_head(world, at_us, node).height - blocks + 1
    own = iter_own(world, TimeUs(0), at_us, is_gift=bool(faucet), node=node)
    return next((record for _, record in own if record.height <= height), None)


def describe_payment(
    world: World, _: TimeUs, at_us: TimeUs, blocks: int = 1, faucet: int = 0, *, node: int | None = None
) -> str:
    """Return in which block the payment is, once it has ``blocks`` confirmations."""
    block = find_payment(world, at_us, blocks, faucet, node)
    gift = "The faucet's payment to you" if node is None else "The network's gift to you"
    what = gift if faucet else "Your payment"
    reached = f", and has reached {blocks} confirmations" if blocks > 1 else ""
    return f"{what} is in block {block.height}{reached}." if block is not None else ""
