"""The long-range attack: what old keys cost, where two histories part, and which block a newcomer trusts."""

from collections import defaultdict
from typing import Final

from app.course.probe import Probe
from app.run.blocks.heads import get_node_tip
from chain.simulation.commands import LongRange
from chain.units import SECOND, TimeUs, parse_span

MIN_AGE: Final = 2
"""Seconds. A younger block may be superseded before the newcomer has joined."""
MAX_AGE: Final = 600


def measure_keys_cost(probe: Probe, prices: str) -> int:
    """Return what the keys in the step's long-range attack cost, given the prices from n00 on, such as `'3 5 2'`."""
    faults = (fault for fault in probe.world.faults if probe.since_us <= fault.since_us < probe.at_us)
    sellers = {node for fault in faults if isinstance(fault.command, LongRange) for node in fault.nodes}
    return sum(int(str(prices).split()[node]) for node in sellers)


def measure_last_shared_height(probe: Probe, node: str) -> int:
    """Return the height of the newest block that a node's chain shares with the canonical one."""
    head = get_node_tip(probe.world, probe.read_node(node), probe.at_us)
    return probe.world.tree.get_fork_point(head, probe.head).height


def measure_checkpoint_age(probe: Probe, height: int) -> int:
    """Return an age in seconds that makes a block the `checkpoint` of a `long-range` attack with `after=1s`."""
    return list_checkpoint_ages(probe)[height]


def measure_checkpoint_height(probe: Probe) -> int:
    """Return the height of the block that the newcomer trusts in the step's long-range attack; -1 if there is none."""
    for time_us, command in probe.iter_commands():
        if isinstance(command, LongRange) and command.checkpoint:
            trusted_us = time_us + parse_span(command.after) - parse_span(command.checkpoint)
            return probe.world.get_finalized(TimeUs(max(0, min(probe.at_us, trusted_us)))).height
    return -1


def list_checkpoint_ages(probe: Probe) -> dict[int, int]:
    """Return by height, oldest first, an age in the middle of the time when that block was the newest final one."""
    joining_us = probe.since_us + SECOND
    ages = defaultdict(list)
    for age in range(MIN_AGE, min(MAX_AGE, joining_us // SECOND) + 1):
        ages[probe.world.get_finalized(TimeUs(joining_us - age * SECOND)).height].append(age)
    return {height: own[len(own) // 2] for height, own in sorted(ages.items())}
