"""A payment that a scenario plans between its people. It is signed in the run, so it works under any seed."""

from typing import Annotated, Final

from msgspec import Meta, field

from chain.access import Right
from chain.errors import CommandRefused
from chain.ledger.actions import Transfer
from chain.names import read_id
from chain.simulation.command_base import AtNode
from chain.simulation.double_spend_attack import get_people
from chain.simulation.world import World
from chain.units import Address, NodeId, parse_amount
from chain.wallet.address import decode_address

LAST_PERSON: Final = -1
OWN_NODE: Final = -1
TIP_PER_GAS: Final = 60
MAX_UNDER_WAY: Final = 1024


class Pay(AtNode, frozen=True, kw_only=True, omit_defaults=True):
    """Make a person pay coins to another or to an address, through their own node unless another is given."""

    node: int = OWN_NODE
    payer: Annotated[int, Meta(description="a person's name")] = field(name="from")
    """A rank among the people."""
    to: Annotated[int | str, Meta(description="a person's name, or an address")]
    """A rank, an address, or a node's ID for the address of its rewards."""
    coins: Annotated[str, Meta(description="a number of coins, such as 12 or 0.5")]
    """A decimal number. The units depend on the ledger."""


def get_rank(person: int, people: int) -> int:
    """Return the rank of a person in a ``Pay``."""
    return people - 1 if person == LAST_PERSON else person


def read_planned(world: World, payment: Pay) -> Transfer:
    """Return what a planned payment transfers."""
    return Transfer(_find_recipient(world, payment.to), parse_amount(payment.coins, world.setup.ledger.decimals))


def _find_recipient(world: World, to: int | str) -> Address:
    if isinstance(to, int):
        return get_people(world)[to].address
    miner = read_id(to)
    return decode_address(to) if miner is None else world.setup.proposers[miner]


def make_payment(world: World, payment: Pay) -> None:
    """Sign a planned payment and submit it. Raises CommandRefused."""
    payer = get_people(world)[payment.payer]
    node = NodeId(payment.node)
    signed = world.sign_for_command(payer, node, read_planned(world, payment), TIP_PER_GAS, MAX_UNDER_WAY)
    if signed is None:
        raise CommandRefused("command/pay", f"the payer can't afford {payment.coins} coins and the fee")
    world.record_command(payment)
    is_refused = world.submit_transaction(node, signed) is None
    if is_refused and not world.access.is_allowed(Right.SEND, signed.sender, world.now_us):
        payer.forget_last()  # refused permanently, so reuse the nonce
