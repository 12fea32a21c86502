"""The nodes' clocks according to a run's faults, and when they admit a block."""

from operator import itemgetter
from typing import NamedTuple

import numpy as np

from chain.consensus.block_tree import BlockRecord, Times
from chain.lab.chaos.audits.base import Audit
from chain.lab.chaos.violation import Violation, name_block
from chain.simulation import commands as c
from chain.simulation.fault_base import read_span
from chain.simulation.world import World
from chain.units import NEVER


class Setting(NamedTuple):
    """A period in which no clock is changed. The last one doesn't end."""

    since_us: int
    until_us: int
    skews_us: Times


def list_settings(world: World) -> list[Setting]:
    """Return how far each clock was ahead, from the start of a run on."""
    skews = [(fault, read_span(fault.command.by)) for fault in world.faults if isinstance(fault.command, c.ClockSkew)]
    ends = [(fault.until_us, fault.nodes, -by_us) for fault, by_us in skews if fault.until_us < NEVER]
    beginnings = [(fault.since_us, fault.nodes, by_us) for fault, by_us in skews]
    settings = []
    since_us = 0
    skews_us = np.zeros(world.node_count, dtype=np.int64)
    for changed_us, nodes, by_us in sorted([*ends, *beginnings], key=itemgetter(0)):
        settings.append(Setting(since_us, changed_us, skews_us))
        since_us = changed_us
        skews_us = skews_us.copy()
        skews_us[list(nodes)] += by_us
    return [*settings, Setting(since_us, NEVER, skews_us)]


def list_timestamps_us(audit: Audit, block: BlockRecord) -> list[int]:
    """Return the time that an honest block must show; several if a clock was changed just as it was made."""
    assert block.parent is not None
    made_us = block.published_us
    settings = (setting for setting in list_settings(audit.world) if setting.since_us <= made_us <= setting.until_us)
    skews_us = (audit.choose_skew_us(block, setting.skews_us) for setting in settings)
    return [max(made_us + skew_us, block.parent.block.header.time_us + 1) for skew_us in skews_us]


def check_known_times(audit: Audit) -> None:
    """Check that each node takes up a block as soon as it has the block and its parent, and its clock admits it."""
    world = audit.world
    settings = list_settings(world)
    for block in world.tree.records[1:]:
        assert block.parent is not None
        due_us = np.maximum(world.spreads[block.hash].arrival, block.parent.known_us)
        if audit.tolerance_us is not None:
            admitted_us = _find_admitted_us(due_us, block.block.header.time_us - audit.tolerance_us, settings)
            due_us = np.where(np.arange(world.node_count) == block.origin, due_us, admitted_us)
        if (block.known_us != due_us).any():
            reason = "it and its parent have arrived, and the node's clock admits it"
            raise Violation("network", f"{name_block(block)} is not known just when {reason}")


def _find_admitted_us(ready_us: Times, least_us: int, settings: list[Setting]) -> Times:
    """Return the first time from ``ready_us`` on at which each clock shows at least ``least_us``."""
    admitted_us = np.full_like(ready_us, NEVER)
    for since_us, until_us, skews_us in reversed(settings):
        first_us = np.maximum(np.maximum(ready_us, since_us), least_us - skews_us)
        admitted_us = np.where(first_us <= until_us, first_us, admitted_us)
    return admitted_us
