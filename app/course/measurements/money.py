"""Accounts, payments, fees, rewards and stake."""

from app.course.editions.answers import find_answer
from app.course.probe import Probe
from app.run.actions.language import find_account
from app.views.mempool.nodes import compare_nodes
from chain.consensus.gasper import GasperRules
from chain.simulation.facts import compute_reward_shares, find_reversed_payments
from chain.units import COIN, NodeId


def measure_coins(probe: Probe, name: str) -> float:
    """Return the balance of a person or a contract."""
    address, _ = find_account(probe.world, name)
    balance = probe.world.ledger.state(probe.head.hash).get_account(address).balance
    return balance / (COIN * probe.world.setup.ledger.gwei)


def measure_rolled_address(probe: Probe, passphrase: str) -> str:
    """Return the address that the lesson's dice and a passphrase lead to in the playground of keys."""
    boxes = {"passphrase": str(passphrase)}
    return find_answer(
        probe.world, probe.since_us, probe.at_us, page="keys", boxes=boxes, press="roll", line="6 address"
    )


def measure_nodes_missing_payments(probe: Probe) -> int:
    """Return the number of nodes that lack a payment that waits at n00."""
    return sum(node.missing > 0 for node in compare_nodes(probe.world, NodeId(0), probe.at_us))


def measure_double_spends(probe: Probe, confirmations: int) -> int:
    """Return the number of payments that had so many confirmations, and were then replaced by their sender."""
    payments = find_reversed_payments(probe.world, probe.at_us, confirmations)
    return sum(payment.instead is not None for payment in payments)


def measure_base_fee(probe: Probe) -> int:
    """Return the base fee per gas of the newest canonical block."""
    return probe.head.block.header.base_fee_per_gas


def measure_burned_share(probe: Probe) -> float:
    """Return the share of the step's fees that was burned, from 0 to 1. The rest are tips."""
    ledger = probe.world.ledger
    burned = probe.sum_new_blocks("burned", lambda record: ledger.execution(record.hash).burned)
    tips = probe.sum_new_blocks("tips", lambda record: ledger.execution(record.hash).tips)
    return burned / max(1, burned + tips)


def measure_top_reward_share(probe: Probe) -> float:
    """Return the largest share that one node has earned of the step's rewards, from 0 to 1."""
    return max(compute_reward_shares(probe.world, probe.at_us, probe.since_us).values(), default=0)


def measure_voting_share(probe: Probe, nodes: str) -> float:
    """Return the share that some nodes have of the votes, stake or hash rate, from 0 to 1."""
    consensus = probe.world.consensus
    holdings = consensus.rules.get_holdings(probe.head.state, consensus.agents)
    amounts = dict(zip(holdings.nodes, holdings.amounts, strict=True))
    return sum(amounts.get(node, 0) for node in probe.read_nodes(nodes)) / max(1, sum(holdings.amounts))


def measure_stake(probe: Probe, node: str) -> float:
    """Return a validator's stake in coins. Once it has been paid out, return what it was before."""
    if not isinstance(probe.world.consensus.rules, GasperRules):
        raise TypeError("it needs proof of stake")
    index = probe.read_node(node)
    for record in probe.world.tree.iter_branch(probe.head):
        balance: int = record.state.registry.balances[index]
        if balance:
            return balance / COIN
    return 0
