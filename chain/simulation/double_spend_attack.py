"""Starts a double spend: a payment, and the miner who reverses it."""

from typing import Final

from msgspec.structs import replace

from chain.adversary.behaviours import get_refusal, turn
from chain.adversary.double_spending import DoubleSpending
from chain.errors import CommandRefused, NodeRefused
from chain.ledger.actions import Transfer
from chain.ledger.fees import compute_replacement_fee
from chain.ledger.signing import sign_transaction
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.network.parameters import MAX_DEGREE
from chain.simulation.agent_changes import replace_agent
from chain.simulation.commands import DoubleSpend, Eclipse
from chain.simulation.faults import begin_fault, get_payers
from chain.simulation.signer import Signer
from chain.simulation.world import World
from chain.units import DAY, Address, NodeId
from chain.wallet.address import ADDRESS_BYTES

MAX_CONFIRMATIONS: Final = 10_000
MAX_UNDER_WAY: Final = 8
TIP_PER_GAS: Final = 400
"""Higher than other tips, so that the next block includes the payment."""


def start_double_spend(world: World, command: DoubleSpend) -> None:
    """Submit the payment and start the miner's secret branch. Raises CommandRefused."""
    node = NodeId(command.node)
    people = get_people(world)
    agent = world.consensus.agents.get(node) if world.network.links.is_online_now(node) else None
    refusal = get_refusal(world.consensus.rules, "double-spend")
    if refusal:
        raise CommandRefused("command/attack", refusal)
    if agent is None:
        raise NodeRefused("command/attack", "{} does not mine", node)
    home = NodeId(command.victim % world.node_count)
    _check_terms(world, command, home)
    paid_to = Address(command.account) or people[command.victim].address
    attacker = people[node]
    goods = Transfer(paid_to, command.amount, "goods")
    payment = world.sign_for_command(attacker, node, goods, TIP_PER_GAS, MAX_UNDER_WAY) if command.amount > 0 else None
    if payment is None:
        raise CommandRefused("command/attack", "the attacker has too few coins, or too many payments under way")
    paid = payment.transaction
    key = attacker.get_key().reveal()
    if world.setup.rules_version >= 4:
        cheaper = _find_cheaper(world, node, payment)
        if cheaper is not None:  # the attacker won't wait for a slow payment of its own, and replaces it
            fee = compute_replacement_fee(cheaper.max_fee_per_gas, world.setup.ledger.replacement_bump_percent)
            paid = replace(paid, nonce=cheaper.nonce, max_fee_per_gas=max(fee, paid.max_fee_per_gas))
            payment = sign_transaction(paid, key)
            attacker.replace_sent(cheaper.nonce)
    unsigned = replace(
        paid,
        action=Transfer(attacker.address, command.amount, ""),
        max_fee_per_gas=2 * paid.max_fee_per_gas,
        max_tip_per_gas=2 * paid.max_tip_per_gas,
    )
    instead = sign_transaction(unsigned, key)
    base = world.view(node).heaviest().hash
    world.record_command(command)
    if command.eclipse_us:
        eclipse = Eclipse(where=f"n{home}", duration=f"{command.eclipse_us}us", honest_peers=command.honest_peers)
        begin_fault(world, eclipse)
        world.submit_transaction(home, payment)
        world.submit_transaction(_choose_outsider(world, node, home), instead)
        return
    world.submit_transaction(node, payment)
    honest = turn(agent, "honest")
    merchant = home if world.setup.rules_version >= 5 else None
    replace_agent(world, node, DoubleSpending(honest, base, payment.id, instead, command.confirmations, merchant))


def _check_terms(world: World, command: DoubleSpend, home: NodeId) -> None:
    """Raise CommandRefused unless the parties and numbers of a double spend are possible."""
    node = command.node
    people = get_people(world)
    neighbors = world.network.topology.get_neighbors
    if node >= len(people) or not 0 <= command.victim < len(people) or node == command.victim:
        raise CommandRefused("command/attack", f"attacker and victim must be two of the {len(people)} people, from 0")
    if not 1 <= command.confirmations <= MAX_CONFIRMATIONS:
        raise CommandRefused("command/attack", f"the merchant waits for 1 to {MAX_CONFIRMATIONS} confirmations")
    if command.eclipse_us and not (
        0 < command.eclipse_us <= DAY and node in neighbors(home)[:1] and world.node_count > 2
    ):
        raise CommandRefused("command/attack", f"only the first neighbour of n{home:02d} surrounds it, for up to a day")
    if len(command.account) not in (0, ADDRESS_BYTES):
        raise CommandRefused("command/attack", f"an address has {ADDRESS_BYTES} bytes, this one {len(command.account)}")
    if not 0 <= command.honest_peers <= MAX_DEGREE:
        raise CommandRefused("command/attack", f"a node has 0 to {MAX_DEGREE} honest peers")


def _choose_outsider(world: World, thief: NodeId, home: NodeId) -> NodeId:
    """Return the node outside the eclipse at which the thief spends the coins again; a running one, if possible."""
    outsiders = [NodeId(node) for node in range(world.node_count) if node not in (thief, home)]
    if world.setup.rules_version < 5:
        return outsiders[0]
    return next(filter(world.network.links.is_online_now, outsiders), outsiders[0])


def _find_cheaper(world: World, node: NodeId, payment: SignedTransaction) -> Transaction | None:
    """Return the first pending transaction of a payment's sender that offers clearly less to the miners.

    The sender also knows those that it has only sent to other nodes.
    """
    paid = payment.transaction
    first = world.view(node).get_account_state().get_account(payment.sender).nonce
    sent = (record.signed.transaction for record in world.transactions.records)
    latest = {
        payment.nonce: payment
        for payment in sent
        if payment.authority == paid.authority and first <= payment.nonce < paid.nonce
    }
    cheaper = [payment for payment in latest.values() if 2 * payment.max_tip_per_gas <= paid.max_tip_per_gas]
    return min(cheaper, key=lambda payment: payment.nonce, default=None)


def get_people(world: World) -> tuple[Signer, ...]:
    """Return the accounts of the people who pay each other. The first ones belong to the nodes with the same index."""
    return next((actor.signers for actor in get_payers(world)), ())
