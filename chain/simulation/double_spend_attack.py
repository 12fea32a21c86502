"""Starts a double spend: a payment, and the miner who reverses it."""

from typing import Final

from msgspec.structs import replace

from chain.adversary.behaviours import describe_refusal, get_refusal, turn
from chain.adversary.double_spending import DoubleSpending, PersistentSpending
from chain.adversary.selfish_mining import SecretMiner
from chain.errors import CommandRefused, NodeRefused
from chain.ledger.actions import Transfer
from chain.ledger.fees import compute_replacement_fee
from chain.ledger.signing import sign_transaction
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.network.parameters import MAX_DEGREE
from chain.simulation.agent_changes import replace_agent
from chain.simulation.commands import DoubleSpend, Eclipse
from chain.simulation.faults import begin_fault, get_payers
from chain.simulation.partitions import find_main_group
from chain.simulation.signer import Signer
from chain.simulation.thief_payments import TIP_PER_GAS, compute_spare, double_fees, plan_payment
from chain.simulation.world import World
from chain.units import DAY, Address, NodeId
from chain.wallet.address import ADDRESS_BYTES

MAX_CONFIRMATIONS: Final = 10_000
MAX_UNDER_WAY: Final = 8


def start_double_spend(world: World, command: DoubleSpend) -> None:
    """Submit the payment and start the miner's secret branch. Raises CommandRefused."""
    node = NodeId(command.node)
    agent = world.consensus.agents.get(node) if world.network.links.is_online_now(node) else None
    refusal = get_refusal(world.consensus.rules, "double-spend")
    if refusal:
        raise CommandRefused("command/attack", refusal, sentence=describe_refusal(refusal))
    if agent is None:
        raise NodeRefused("command/attack", "{} does not mine", node)
    home = NodeId(command.victim % world.node_count)
    _check_terms(world, command, home)
    version = world.setup.rules_version
    is_sure = version >= 7 and _can_afford(world, command)
    paying, undoing = _sign_theft(world, command) if is_sure else _sign_risky_theft(world, command)
    base = world.view(node).heaviest().hash
    world.record_command(command)
    if command.eclipse_us:
        eclipse = Eclipse(where=f"n{home}", duration=f"{command.eclipse_us}us", honest_peers=command.honest_peers)
        if version >= 7 and isinstance(agent, SecretMiner):  # the merchant has to see its blocks
            replace_agent(world, node, turn(agent, "honest"))
        outsider = _choose_outsider(world, node, home)
        begin_fault(world, eclipse)
        _submit(world, home, paying)
        _submit(world, outsider, undoing)
        return
    _submit(world, node, paying)
    *earlier, payment = paying
    terms = turn(agent, "honest"), base, payment.id, undoing[-1], command.confirmations
    if version >= 7:
        replace_agent(world, node, PersistentSpending(*terms, home, tuple(earlier)))
    else:
        replace_agent(world, node, DoubleSpending(*terms, home if version >= 5 else None))


def _submit(world: World, node: NodeId, transactions: list[SignedTransaction]) -> None:
    for signed in transactions:
        world.submit_transaction(node, signed)


def compute_means(world: World, command: DoubleSpend) -> int:
    """Return the highest amount that a command's thief can safely pay now. It is negative if the fees are too high."""
    thief = get_people(world)[command.node]
    nodes = _list_involved(world, command)
    planned = plan_payment(world, thief, _build_goods(world, replace(command, amount=0)), nodes)
    return compute_spare(world, thief, [*map(double_fees, planned)], nodes)


def _can_afford(world: World, command: DoubleSpend) -> bool:
    """Return whether the thief has the coins for the payment, and for the higher fees that make it sure."""
    if command.amount <= 0 or compute_means(world, command) < 0:
        return False
    thief = get_people(world)[command.node]
    nodes = _list_involved(world, command)
    return compute_spare(world, thief, plan_payment(world, thief, _build_goods(world, command), nodes), nodes) >= 0


def _sign_theft(world: World, command: DoubleSpend) -> tuple[list[SignedTransaction], list[SignedTransaction]]:
    """Return the transactions that end in the payment, and their rivals."""
    thief = get_people(world)[command.node]
    paying = plan_payment(world, thief, _build_goods(world, command), _list_involved(world, command))
    means = compute_means(world, command)
    undoing = [*map(double_fees, paying)]
    undoing[-1] = replace(undoing[-1], action=Transfer(thief.address, min(command.amount, means), ""))
    thief.forget_all()
    for transaction in paying:
        thief.note_sent(transaction.nonce, world.now_us, transaction.compute_max_cost())
    key = thief.get_key().reveal()
    return [sign_transaction(each, key) for each in paying], [sign_transaction(each, key) for each in undoing]


def _sign_risky_theft(world: World, command: DoubleSpend) -> tuple[list[SignedTransaction], list[SignedTransaction]]:
    """Sign as all thieves did up to rules version 6: a purchase may displace the payment. Raises CommandRefused."""
    node = NodeId(command.node)
    attacker = get_people(world)[node]
    goods = _build_goods(world, command)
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
    instead = replace(double_fees(paid), action=Transfer(attacker.address, command.amount, ""))
    return [payment], [sign_transaction(instead, key)]


def _build_goods(world: World, command: DoubleSpend) -> Transfer:
    return Transfer(Address(command.account) or get_people(world)[command.victim].address, command.amount, "goods")


def _list_involved(world: World, command: DoubleSpend) -> list[NodeId]:
    """Return the thief's node, and the others at which the thief hands in transactions."""
    node = NodeId(command.node)
    home = NodeId(command.victim % world.node_count)
    is_eclipse = command.eclipse_us and world.node_count > 2
    return [node, home, _choose_outsider(world, node, home)] if is_eclipse else [node]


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
    if world.setup.rules_version >= 7:  # one that is cut off from the others would keep it to itself
        connected = find_main_group(world)
        outsiders = [node for node in outsiders if node in connected] or outsiders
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
