"""The block tree at a point in time, with canonical, competing and stale blocks, and what waits for the next one."""

from collections.abc import Collection, Iterable, Sequence
from typing import Final

from app.base.formatting import name_maker, name_node
from app.base.models import BlockState, ChainBlock, Followers, Intake, Load
from app.run.blocks.block_projection import iter_fillings
from app.run.blocks.heads import get_canonical, get_letter, get_running_heads
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain, Status
from chain.ledger.transaction import SignedTransaction
from chain.node.transaction_records import TransactionRecord
from chain.simulation.facts import is_ancestor
from chain.simulation.joining import is_voted
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs

MAX_MARKED: Final = 200
"""Of an account's transactions, so many of the latest are marked as the user's."""

BLOCK_STATES: Final[dict[Status, BlockState]] = {
    "proposed": "pending",
    "undecided": "pending",
    "on chain": "canonical",
    "final": "final",
    "lost": "stale",
}


def list_own_transactions(world: World, addresses: Iterable[Address], at_us: TimeUs) -> list[TransactionRecord]:
    """Return the latest transactions from and to some accounts."""
    index = get_index(world)
    return [record for address in addresses for record in index.get_payments(address, at_us)[-MAX_MARKED:]]


def build_tree(
    world: World,
    at_us: TimeUs,
    low: int,
    high: int,
    node: int | None = None,
    *,
    mine: Sequence[TransactionRecord] = (),
    paid: Collection[Address] = (),
) -> tuple[ChainBlock, ...]:
    """Return the published blocks with heights from ``low`` to ``high``, by height.

    With ``node``, return only the blocks it knows, each with its status there. Blocks that pay an account in ``paid``
    are marked as the user's.
    """
    known = KnownChain(world, at_us, node)
    index = get_index(world)
    blocks = []
    has_votes = is_voted(world)
    own_ids = {record.signed.id for record in mine}
    carriers = {block for record in mine for block in record.blocks}
    for height in range(max(0, low), min(high, len(index.heights) - 1) + 1):
        for record in index.get_at_height(height, at_us):
            if not known.knows(record):
                continue
            status = known.get_status(record)
            transactions = record.block.transactions
            block = ChainBlock(
                block=record.hash.hex(),
                parent=record.parent.hash.hex() if record.parent is not None else None,
                height=height,
                proposer=name_maker(world, record) if height else "genesis",
                transactions=len(transactions),
                state=BLOCK_STATES[status],
                is_conflicting=status == "undecided" and known.is_conflicting(record),
                mine=_measure_load(transactions, own_ids).mine if record.index in carriers else (),
                is_proposal=has_votes,
                letter=get_letter(world, record, at_us),
                is_own=record.block.header.proposer in paid,
            )
            blocks.append(block)
    return tuple(blocks)


def build_intake(world: World, node: int, at_us: TimeUs, mine: Iterable[TransactionRecord]) -> Intake:
    """Return a node's mempool, and the part of it that its next block would take."""
    view = world.view(node, at_us)
    head = view.get_head()
    mempool = view.compute_mempool(head)
    fillings = iter_fillings(mempool.pending, world.ledger.next_base_fee(head.hash), world.setup.ledger.gas_limit)
    taken = next((filling.transactions for filling in fillings), ())
    waiting = [*mempool.pending, *(hindrance.signed for hindrance in mempool.queued)]
    own_ids = {record.signed.id for record in mine}
    return Intake(
        node=name_node(world, node),
        head=head.hash.hex(),
        next=_measure_load(taken, own_ids),
        mempool=_measure_load(waiting, own_ids),
    )


def _measure_load(transactions: Sequence[SignedTransaction], own_ids: Collection[Hash]) -> Load:
    return Load(len(transactions), tuple(index for index, signed in enumerate(transactions) if signed.id in own_ids))


def list_followers(world: World, at_us: TimeUs) -> tuple[Followers, ...]:
    """Return the tip of each chain that running nodes follow, with those nodes. The canonical chain comes first.

    A node that lags behind on a chain follows it all the same.
    """
    heads = get_running_heads(world, at_us)
    canonical = get_canonical(world, at_us)
    index = get_index(world)
    tips = [canonical]
    tip_of = {}
    for head in sorted(set(heads.values()), key=lambda record: (-record.height, record.index)):
        if index.is_on_branch(head, canonical):
            tip = canonical
        else:
            tip = next((tip for tip in tips[1:] if is_ancestor(world, head, tip)), head)
        tip_of[head] = tip
        if tip not in tips:
            tips.append(tip)
    return tuple(
        Followers(
            block=tip.hash.hex(),
            height=tip.height,
            nodes=tuple(name_node(world, node) for node, head in heads.items() if tip_of[head] is tip),
            letter=get_letter(world, tip, at_us),
        )
        for tip in tips
    )
