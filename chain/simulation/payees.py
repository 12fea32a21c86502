"""Lets one miner at a time pay its blocks to somebody else's account. A mined block needs no key, so any will do."""

from chain.consensus.mining import HashingAgent
from chain.errors import CommandRefused, NodeRefused
from chain.node.view import Payee
from chain.simulation.commands import SetPayee
from chain.simulation.world import World
from chain.units import Address, TimeUs

RULE = "command/payee"
IN_CLASS = "in a class, no miner pays into a wallet by itself, so that the podium stays fair"


def find_payee(world: World, at_us: TimeUs) -> Payee | None:
    """Return the miner that pays another account at a time, with that account."""
    return next((payee for payee in world.tables.payees if payee.since_us <= at_us < payee.until_us), None)


def get_paid_account(world: World, node: int, at_us: TimeUs) -> Address:
    """Return the account that a node's blocks pay at a time."""
    for payee in world.tables.payees:
        if payee.node == node and at_us < payee.until_us:
            return payee.address if payee.since_us <= at_us else payee.former
    return world.tables.proposers[node]


def explain_no_payee(world: World) -> str:
    """Return why no node of a run can be given a payee; empty if its miners can."""
    if not world.consensus.traits.production.is_mined:
        return "nobody mines under this protocol: a block pays the validator that makes it"
    if not world.access.is_public:
        return "in a network with permissions, a block has to pay the member that mines it"
    return IN_CLASS if world.tables.owners else ""


def apply_payee(world: World, command: SetPayee) -> None:
    """Begin, change or end the payments. Raises CommandRefused."""
    node = command.node
    if reason := explain_no_payee(world):
        raise CommandRefused(RULE, reason)
    if world.consensus.find(HashingAgent, node) is None:
        raise NodeRefused(RULE, "{} does not mine", node)
    if command.address is None and not has_payee(world, node):
        raise NodeRefused(RULE, "{} already keeps its rewards", node)
    if command.address is not None and len(command.address) != 20:
        raise CommandRefused(RULE, f"an address has 20 bytes, not {len(command.address)}")
    world.record_command(command)
    end_payee(world)
    if command.address is not None:
        tables = world.tables
        address = Address(command.address)
        tables.payees += (Payee(node, address, tables.proposers[node], world.now_us),)
        tables.set_proposer(node, address)


def has_payee(world: World, node: int) -> bool:
    """Return whether a node pays another account now."""
    payee = find_payee(world, world.now_us)
    return payee is not None and payee.node == node


def end_payee(world: World) -> None:
    """Let the miner that pays another account, if there is one, keep its rewards again."""
    if payee := find_payee(world, world.now_us):
        tables = world.tables
        tables.payees = (*tables.payees[:-1], payee._replace(until_us=world.now_us))
        tables.set_proposer(payee.node, payee.former)
