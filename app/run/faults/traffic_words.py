"""What a change of traffic can do. People skip payments, so its rate is only what they try."""

from typing import Final

from app.base.formatting import format_count
from app.run.blocks.heads import get_canonical
from chain.economy.traffic import MAX_UNDER_WAY, MEMOS, People
from chain.ledger.actions import Transfer
from chain.ledger.fees import compute_intrinsic_gas
from chain.simulation.fault_record import ActiveFault
from chain.simulation.world import World

SMALL_BLOCKS: Final = "classroom"
"""A scenario whose people can fill its blocks."""
SKIPPING: Final = f"They skip a payment if they are offline, lack the coins or have {MAX_UNDER_WAY} waiting."


def _list_people(world: World) -> list[People]:
    return [actor for actor in world.actors if isinstance(actor, People)]


def describe_spare_room(world: World) -> str:
    """Return that blocks won't fill, if one has room for all payments that people can have pending; else nothing."""
    payers = [signer for people in _list_people(world) for signer in people.signers]
    if not payers:
        return ""
    pending = len(payers) * MAX_UNDER_WAY
    largest = Transfer(payers[0].address, 1, max(MEMOS, key=len))
    height = get_canonical(world, world.now_us).height + 1
    room = min(world.tables.get_limit(node, height) for node in range(world.node_count))
    if pending * compute_intrinsic_gas(largest) > room:
        return ""
    return (
        f"Blocks won't fill: one holds all {format_count(pending)} payments that can wait. "
        f"They do fill in the run “{SMALL_BLOCKS}”: search the menu for “full blocks”."
    )


def count_skipped(world: World, fault: ActiveFault) -> int:
    """Return how many payments people have skipped during a fault."""
    return sum(people.count_skipped(fault.since_us, fault.until_us) for people in _list_people(world))
