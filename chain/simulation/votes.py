"""Whose votes have arrived.

Under proof of stake, blocks include the votes. Delegated producers and Aura's signers vote by making a block in their
turn. Other protocols halt without votes, and then only their messages tell.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Final

import numpy as np

from chain.consensus.aura import AuraRules
from chain.consensus.beacon_chain import BeaconState
from chain.consensus.block_tree import BlockRecord
from chain.consensus.delegated_proof_of_stake import DelegatedRules
from chain.consensus.gasper import GasperRules
from chain.consensus.validator_rewards import TARGET_FLAG
from chain.node.message_records import MessageRecord
from chain.simulation import commands as c
from chain.simulation.halts import MIN_DELAY_US, compute_sync_delay_us
from chain.simulation.world import World

Votes = dict[int, bool]
"""By node, whether its latest vote has arrived. A node is left out if no vote of it was due."""
_REPAIRS: Final = (
    c.Heal,
    c.StartNode,
    c.ReconnectNode,
    c.OpenLink,
    c.SetLag,
    c.SetLinkLag,
    c.TurnByzantine,
    c.GrantAccess,
)
"""Commands that can bring votes back."""


def read_votes(world: World, head: BlockRecord, since_us: int) -> Votes:
    """Return what a chain shows of the votes that have fallen due since a time."""
    rules = world.consensus.rules
    if isinstance(rules, GasperRules):
        return _read_attestations(rules, head.state, since_us)
    if isinstance(rules, DelegatedRules | AuraRules):
        return _read_turns(rules, head, since_us)
    return {}


def find_missing(world: World, head: BlockRecord, at_us: int) -> set[int]:
    """Return the nodes whose votes don't arrive at a time. What they missed before a fault ended doesn't count."""
    missing = _select_missing(read_votes(world, head, 0))
    return _select_missing(read_votes(world, head, _find_repair_us(world, at_us))) if missing else missing


def find_undelivered(world: World, nodes: Sequence[int], at_us: int) -> set[int]:
    """Return those of some nodes whose latest broadcast is overdue at the one among them that hears most.

    Messages are forgotten soon after the chain goes on, so this finds nobody in a halt that is long over.
    """
    due_us = at_us - compute_sync_delay_us(world)
    broadcasts = (record for record in world.messages.records.values() if record.target is None)
    latest: dict[int, MessageRecord] = {record.origin: record for record in broadcasts if record.published_us <= due_us}
    senders = [node for node in nodes if node in latest]
    if not senders:
        return set()
    has_arrived = np.stack([latest[sender].spread.arrival <= at_us for sender in senders])[:, nodes]
    listener = has_arrived.sum(axis=0).argmax()
    return {sender for sender, is_heard in zip(senders, has_arrived[:, listener], strict=True) if not is_heard}


def _select_missing(votes: Votes) -> set[int]:
    return {node for node, has_arrived in votes.items() if not has_arrived}


def _find_repair_us(world: World, at_us: int) -> int:
    """Return when a fault last ended, up to a time; 0 if none has."""
    repairs = (index for index, command in world.history.commands.items() if isinstance(command, _REPAIRS))
    times_us = [world.history.records[index].time_us for index in repairs] + [fault.until_us for fault in world.faults]
    return max((time_us for time_us in times_us if time_us <= at_us), default=0)


def _read_attestations(rules: GasperRules, state: BeaconState, since_us: int) -> Votes:
    """Return the votes of the last two epochs. As for finality, only those for this chain's checkpoint count."""
    epochs = [(state.previous_duties, state.previous_flags)] if state.epoch else []
    due_us = rules.get_start_us(state.slot) - MIN_DELAY_US  # later votes may be on their way
    votes: Votes = {}
    for duties, flags in [*epochs, (state.duties, state.flags)]:
        for index in duties.active:
            slot_us = rules.get_start_us(duties.slots[index])
            has_arrived = bool(flags[index] & TARGET_FLAG)
            if since_us <= slot_us and (has_arrived or slot_us <= due_us):
                votes[rules.keyring.validators[index].node] = has_arrived
    return votes


def _read_turns(rules: DelegatedRules | AuraRules, head: BlockRecord, since_us: int) -> Votes:
    """Return who has made a block in their latest turn. In a shuffled order, that can be two rounds ago."""
    is_delegated = isinstance(rules, DelegatedRules)
    signers = len(head.state.order if is_delegated else rules.keyring.validators)
    repetitions = rules.parameters.repetitions if isinstance(rules, DelegatedRules) else 1
    votes: Votes = {}
    missed = Counter[int]()
    for age, (slot, index, is_filled) in enumerate(_iter_slots(rules, head)):
        if len(votes) == signers or age == 2 * signers * repetitions or slot * rules.interval_us < since_us:
            break
        missed[index] += not is_filled
        if is_filled or missed[index] == repetitions:
            votes.setdefault(rules.keyring.validators[index].node, is_filled)
    return votes


def _iter_slots(rules: DelegatedRules | AuraRules, head: BlockRecord) -> Iterator[tuple[int, int, bool]]:
    """Yield the slots of a chain, latest first, each with its validator and whether it has a block."""
    block = head
    while (parent := block.parent) is not None:
        filled, earlier = (record.block.header.time_us // rules.interval_us for record in (block, parent))
        for slot in range(filled, earlier, -1):
            index = rules.get_primary(slot) if isinstance(rules, AuraRules) else rules.get_turn(parent.state, slot)
            yield slot, index, slot == filled
        block = parent
