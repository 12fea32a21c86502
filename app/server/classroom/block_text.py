"""What a student hashes in the race: the previous block, the waiting payments, and who gets the reward.

The winner's block is built from the same template, so it has exactly the payments that were hashed.
"""

from collections.abc import Mapping
from hashlib import sha256
from typing import Final, NamedTuple

from app.base.formatting import FULL_CELLS, name_node
from app.run.address_holders import Holders
from app.run.blocks.block_projection import iter_fillings
from app.run.blocks.heads import get_node_head
from app.run.payments.mempools import get_mempool
from app.server.classroom.ledger import describe_entry
from chain.adversary.selfish_mining import SecretMiner
from chain.simulation.world import World
from chain.units import Hash, NodeId

NAMED_PAYMENTS: Final = 3
"""Lines for payments. If there are more, the last one has the hash of the rest."""


class BlockText(NamedTuple):
    """The block that a node is working on."""

    parent: str
    """The first line."""
    text: str
    """All lines but the last one, which counts the tries."""
    transactions: tuple[Hash, ...]


def list_secret_finds(world: World, node: int) -> tuple[int, ...]:
    """Return when a node has found the blocks that it keeps secret."""
    agent = world.consensus.agents.get(NodeId(node))
    return agent.found_us if isinstance(agent, SecretMiner) else ()


def write_parent(world: World, node: int, winning: Mapping[Hash, str], target: str) -> str:
    """Return the line that says which block a node builds on. A block won in the race goes by its winning hash.

    Simulated miners and earlier rounds have other targets. A hash that would miss this one is shown by its end.
    """
    if secret := list_secret_finds(world, node):
        return f"After secret block {len(secret)}"
    head = world.view(node).get_head()
    digits = winning.get(head.hash, head.hash.hex())
    shown = f"{digits[:8]}…" if digits < target else f"…{digits[-8:]}"
    return f"After block {head.height} ({shown})"


def write_block(world: World, node: int, parent: str) -> BlockText:
    """Return a node's next block, as it would be now."""
    head = get_node_head(world, node, world.now_us)
    secret = filter(None, (world.tables.templates.get((node, at_us)) for at_us in list_secret_finds(world, node)))
    taken = {known for template in secret for known in template.transactions}
    mempool = get_mempool(world, NodeId(node), world.now_us, head)
    pending = [signed for signed in mempool.pending if signed.id not in taken]
    fillings = iter_fillings(pending, world.ledger.next_base_fee(head.hash), world.ledger.parameters.gas_limit)
    included = next((filling.transactions for filling in fillings), ())
    holders = Holders(world)
    listed = sorted(included, key=lambda signed: signed.sender not in holders.participants)
    named = listed if len(listed) <= NAMED_PAYMENTS else listed[: NAMED_PAYMENTS - 1]
    entries = [describe_entry(world, signed, holders) for signed in named]
    lines = [f"{entry.sender} pays {entry.recipient} {entry.amount}" for entry in entries] or ["No payments"]
    if rest := [signed.id.hex() for signed in listed[len(named) :]]:
        lines.append(f"{len(rest)} more payments ({sha256(''.join(rest).encode()).hexdigest()[:8]})")
    text = "\n".join([parent, *lines, f"Reward to {name_node(world, node, FULL_CELLS)}"])
    return BlockText(parent, text, tuple(signed.id for signed in included))
