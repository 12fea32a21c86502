"""Eclipse attack: a merchant whose node hears only from the attacker accepts a payment that the others never see."""

from typing import Final

from msgspec.structs import replace

from app.run.attacks.base import Attack, get_holdings, give_share, list_able
from app.run.attacks.casting import AMOUNT, cast_theft
from app.run.attacks.double_spend import describe_payment
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.world import World
from chain.units import DAY, NodeId

CONFIRMATIONS: Final = 2
CAPTOR: Final = 20
"""The attacker's share of the hash rate, in per cent."""
EARLIER_BLOCKS: Final = 20
"""Up to rules version 4, the eclipse ended after this many intervals. The defence was to wait for as many blocks."""


def _build_eclipse(world: World, is_defended: bool) -> list[c.Command]:
    victims = _list_victims(world)
    usual = _surround(world, victims[1 % len(victims)] if victims else 0, is_defended=is_defended)
    theft = cast_theft(world, usual, (_surround(world, victim, is_defended=is_defended) for victim in victims))
    return [theft, *give_share(world, NodeId(theft.node), CAPTOR)]


def _surround(world: World, victim: int, *, is_defended: bool) -> c.DoubleSpend:
    node = NodeId(world.network.topology.get_neighbors(victim)[0])
    amount = AMOUNT * world.ledger.parameters.gwei
    theft = c.DoubleSpend(node=node, victim=victim, amount=amount, confirmations=CONFIRMATIONS, eclipse_us=DAY)
    if world.setup.rules_version < 5:
        return replace(
            theft,
            confirmations=EARLIER_BLOCKS if is_defended else CONFIRMATIONS,
            eclipse_us=EARLIER_BLOCKS * world.consensus.rules.interval_us,
        )
    return replace(theft, honest_peers=1) if is_defended else theft


def _list_victims(world: World) -> list[int]:
    """Return the people whose node's first neighbour belongs to another person, the thief."""
    get_neighbors = world.network.topology.get_neighbors
    people = range(len(get_people(world)))
    linked = [person for person in people[: world.node_count] if get_neighbors(person)]
    victims = [person for person in linked if get_neighbors(person)[0] in people]
    if world.setup.rules_version >= 5:  # the defence needs a second neighbour
        victims = [person for person in victims if len(get_neighbors(person)) > 1] or victims
    if world.setup.rules_version >= 7:
        victims = [person for person in victims if _is_suitable(world, person)] or victims
    return victims


def _is_suitable(world: World, victim: int) -> bool:
    """Return whether a merchant's second neighbour could warn it, and it mines too little to outrun the others."""
    held = get_holdings(world)
    has_peer = bool(list_able(world) & {*world.network.topology.get_neighbors(victim)[1:2]})
    return has_peer and 100 * held.get(victim, 0) <= CAPTOR * sum(held.values())


ATTACK: Final = Attack(
    name="eclipse",
    title="Surround a merchant",
    summary="In an eclipse attack, a miner isolates a merchant and pays the merchant on a fake chain.",
    scenario="attack-eclipse",
    defence="the merchant's node keeps one honest peer",
    earlier_defence=f"the merchant waits for {EARLIER_BLOCKS} confirmations, and the eclipse ends sooner",
    begins="double-spend",
    blocks=25,
    build=_build_eclipse,
    story=describe_payment,
)
