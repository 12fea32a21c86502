"""Whose votes have arrived.

Under proof of stake, blocks include the votes. Delegated producers and Aura's signers vote by making a block in their
turn. Other protocols halt without votes, and then only their messages tell.
"""

from collections.abc import Sequence
from typing import Final

import numpy as np

from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import Attendance
from chain.node.message_records import MessageRecord
from chain.simulation import commands as c
from chain.simulation.halts import compute_sync_delay_us
from chain.simulation.world import World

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


def find_missing(world: World, head: BlockRecord, at_us: int) -> set[int]:
    """Return the nodes whose votes don't arrive at a time. What they missed before a fault ended doesn't count."""
    traits = world.consensus.traits
    missing = _select_missing(traits.read_votes(head, 0))
    return _select_missing(traits.read_votes(head, _find_repair_us(world, at_us))) if missing else missing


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


def _select_missing(votes: Attendance) -> set[int]:
    return {node for node, has_arrived in votes.items() if not has_arrived}


def _find_repair_us(world: World, at_us: int) -> int:
    """Return when a fault last ended, up to a time; 0 if none has."""
    repairs = (index for index, command in world.history.commands.items() if isinstance(command, _REPAIRS))
    times_us = [world.history.records[index].time_us for index in repairs] + [fault.until_us for fault in world.faults]
    return max((time_us for time_us in times_us if time_us <= at_us), default=0)
