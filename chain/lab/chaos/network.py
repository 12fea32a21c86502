"""Faults do what they say: no block crosses a partition, and none comes from a node that is switched off."""

from chain.lab.chaos.audits.base import Audit
from chain.lab.chaos.violation import Violation, name_block
from chain.simulation import commands as c


def check_network(audit: Audit) -> None:
    """Check the arrivals of all blocks against the faults that were active at the time."""
    world = audit.world
    are_stops_kept = not audit.was_given(c.StartNode, c.Churn, c.OldKeys)
    for block in world.tree.records[1:]:
        assert block.parent is not None
        if (block.arrival_us < block.published_us).any() or (block.known_us < block.parent.known_us).any():
            raise Violation("network", f"{name_block(block)} is known before it is published, or before its parent")
        for fault in world.faults:
            if not fault.since_us < block.published_us < fault.until_us:
                continue
            reached = block.arrival_us < fault.until_us
            if isinstance(fault.command, c.Partition) and not fault.command.where:
                for group in fault.command.groups:
                    if len({node in group for node in reached.nonzero()[0].tolist()}) > 1:
                        raise Violation("network", f"{name_block(block)} has crossed a partition")
            if type(fault.command) in (c.Stop, c.Crash) and are_stops_kept and reached[list(fault.nodes)].any():
                raise Violation("network", f"a node that is switched off has sent or received {name_block(block)}")
