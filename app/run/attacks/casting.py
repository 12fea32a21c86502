"""Who plays the thief and the merchant, so that a theft can take place whatever has happened in the run."""

from collections.abc import Iterable
from typing import Final

from msgspec.structs import replace

from app.run.attacks.base import list_able, list_taken
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import compute_means, get_people
from chain.simulation.world import World
from chain.units import COIN

AMOUNT: Final = 30 * COIN
"""Amount that is spent twice, in 10⁻⁹ coins."""
SMALLEST_AMOUNT: Final = COIN // 100


def cast_theft(world: World, usual: c.DoubleSpend, others: Iterable[c.DoubleSpend]) -> c.DoubleSpend:
    """Return the first theft whose parties are in the network, are no students, and can afford it.

    If nobody can, the richest thief pays what it has.
    """
    if world.setup.rules_version < 7:
        return usual
    able = list_able(world)
    taken = list_taken(world)
    owners = world.tables.owners

    def rank(theft: c.DoubleSpend) -> tuple[bool, bool, bool, bool]:
        home = theft.victim % world.node_count
        return theft.node in able, home in able, theft.node not in taken, home not in owners

    people = len(get_people(world))
    thefts = [theft for theft in (usual, *others) if theft.node < people and theft.node in world.consensus.agents]
    best = max(map(rank, thefts), default=None)
    step = SMALLEST_AMOUNT * world.ledger.parameters.gwei
    affordable = []
    for theft in (theft for theft in thefts if rank(theft) == best):
        means = compute_means(world, theft)
        if means >= theft.amount:
            return theft
        affordable.append(replace(theft, amount=max(step, means - means % step)))
    return max(affordable, key=lambda theft: theft.amount, default=usual)
