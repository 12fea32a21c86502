"""Validators: who leads, who is faulty, what they lose, and whether their final blocks agree."""

from itertools import takewhile

from app.course.probe import Probe
from chain.consensus.beacon_chain import BeaconState
from chain.consensus.tendermint_rules import TendermintRules, TendermintState
from chain.simulation.facts import find_final_conflict, find_strays
from chain.simulation.fault_kinds import Collude
from chain.simulation.fault_record import ActiveFault
from chain.units import COIN, SECOND, TimeUs


def measure_newest_proposer(probe: Probe) -> int:
    """Return the number of the node that made the newest canonical block. Under Raft, that is the leader."""
    return probe.head.origin


def measure_faulty_nodes(probe: Probe) -> int:
    """Return the number of nodes that the step's latest fault names; 0 if there is none."""
    return len(_get_faulty(probe))


def measure_faulty_share(probe: Probe) -> float:
    """Return the share of the voting power that those nodes had when the step began, from 0 to 1."""
    consensus = probe.world.consensus
    holdings = consensus.rules.get_holdings(probe.world.get_canonical(probe.since_us).state, consensus.agents)
    faulty = _get_faulty(probe)
    held = sum(amount for node, amount in zip(holdings.nodes, holdings.amounts, strict=True) if node in faulty)
    return held / max(1, sum(holdings.amounts))


def measure_smaller_group(probe: Probe) -> int:
    """Return the honest votes on the weaker side of the step's collusion under Tendermint; 0 if there is none."""
    state = probe.world.get_canonical(probe.since_us).state
    rules = probe.world.consensus.rules
    if not (isinstance(state, TendermintState) and isinstance(rules, TendermintRules)):
        raise TypeError("it needs Tendermint")
    fault = _find_fault(probe)
    if fault is None or not isinstance(fault.command, Collude):
        return 0
    votes = [0, 0]
    for validator, power in zip(rules.keyring.validators, state.powers, strict=True):
        if validator.node not in fault.nodes:
            votes[fault.sides[validator.node]] += power
    return min(votes)


def measure_conflict_height(probe: Probe) -> int:
    """Return the height at which the other nodes have different final blocks; 0 if they agree."""
    faulty = _get_faulty(probe)
    honest = [node for node in range(probe.world.node_count) if node not in faulty]
    conflict = find_final_conflict(probe.world, probe.at_us, honest)
    return 0 if conflict is None else conflict.height


def measure_is_off_chain(probe: Probe, node: str) -> bool:
    """Return whether a node runs, and follows another branch than the canonical chain."""
    return probe.read_node(node) in find_strays(probe.world, probe.at_us)


def measure_slashed(probe: Probe, nodes: str) -> int:
    """Return how many of some validators have been slashed, under proof of stake."""
    validators = get_beacon_state(probe, probe.at_us).registry.validators
    return sum(validators[node].is_slashed for node in probe.read_nodes(nodes))


def measure_stake_lost(probe: Probe, nodes: str) -> float:
    """Return the coins of stake that some validators have lost during the step. Stake that is paid out isn't lost."""
    before = get_beacon_state(probe, probe.since_us).registry.balances
    lost = 0
    for node in probe.read_nodes(nodes):
        branch = probe.world.tree.iter_branch(probe.world.tree.get_best(probe.at_us))
        balances = (record.state.registry.balances[node] for record in branch)
        lost += max(0, before[node] - next(filter(None, balances), 0))
    return lost / COIN


def measure_settled_payments(probe: Probe, seconds: int) -> int:
    """Return the number of transactions in canonical blocks from after the step's latest command, if this old."""
    since_us = next((time_us for time_us, _ in probe.iter_commands()), probe.since_us)
    until_us = probe.at_us - seconds * SECOND
    after_command = probe._replace(since_us=TimeUs(since_us + 1))
    recent = takewhile(lambda record: record.published_us > until_us, after_command.iter_new_blocks())
    confirmed = after_command.sum_new_blocks("transactions", lambda record: len(record.block.transactions))
    return confirmed - sum(len(record.block.transactions) for record in recent)


def _find_fault(probe: Probe) -> ActiveFault | None:
    faults = reversed(probe.world.faults)
    return next((fault for fault in faults if probe.since_us <= fault.since_us < probe.at_us), None)


def _get_faulty(probe: Probe) -> tuple[int, ...]:
    fault = _find_fault(probe)
    return fault.nodes if fault else ()


def get_beacon_state(probe: Probe, at_us: TimeUs) -> BeaconState:
    """Return the state of the heaviest block. The head would depend on votes, which are forgotten before grading."""
    state = probe.world.tree.get_best(at_us).state
    if not isinstance(state, BeaconState):
        raise TypeError("it needs proof of stake")
    return state
