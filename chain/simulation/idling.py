"""When a protocol may rest. If it doesn't declare that it makes empty blocks, its run has to show that."""

from bisect import bisect_right
from collections.abc import Iterator
from itertools import pairwise
from typing import Final

from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import is_final, is_never_final
from chain.simulation.joining import Joining
from chain.simulation.waiting import list_waiting
from chain.simulation.world import World
from chain.units import TimeUs

IDLE_BLOCKS: Final = 4
"""This many needless blocks in a row show that a protocol never rests. Fewer may only be finishing a payment."""
FIRST_IDLE_BLOCKS: Final = 2
"""The same before the first payment, when there is nothing to finish."""


def is_idle(world: World, head: BlockRecord, at_us: TimeUs) -> bool:
    """Return whether no valid payment awaits inclusion after a block, or the finality that the protocol promises."""
    return not _awaits_finality(world, head, at_us) and not list_waiting(world, head, at_us)


def _awaits_finality(world: World, head: BlockRecord, at_us: TimeUs) -> bool:
    if is_never_final(world):
        return False
    paid = next((record for record in world.tree.iter_branch(head) if record.block.transactions), None)
    return paid is not None and not is_final(world, paid, at_us)


class Idling:
    """The times at which a run had work to do. A pause of up to ``limit_us`` between blocks is normal."""

    def __init__(self, world: World, limit_us: int) -> None:
        joining = Joining(world)
        self._world = world
        self._limit_us = limit_us
        self._path = [world.tree.records[0], *joining.list_chain()]
        self._joined_us = joining.compute_times(self._path)

    def makes_idle_blocks(self) -> bool:
        """Return whether the protocol has kept making empty blocks at a time when no payment needed them."""
        needed = FIRST_IDLE_BLOCKS
        count = 0
        for parent, record in pairwise(self._path):
            if record.published_us - parent.published_us > self._limit_us:
                count = 0
            if record.block.transactions or not is_idle(self._world, parent, record.published_us):
                needed = IDLE_BLOCKS
                count = 0
            else:
                count += 1
            if count >= needed:
                return True
        return False

    def iter_unexcused(self, since_us: TimeUs, until_us: TimeUs) -> Iterator[tuple[TimeUs, TimeUs]]:
        """Yield the parts of a gap between blocks in which a payment was waiting, or all nodes were stopped."""
        world = self._world
        head = self._path[bisect_right(self._joined_us, since_us) - 1]
        submissions_us = {record.submitted_us for record in world.transactions.get_recent(since_us, until_us - 1)}
        changes_us = self._list_changes(head, since_us, until_us)
        start_us = None
        for at_us in sorted(submissions_us | changes_us):
            if start_us is not None and at_us not in changes_us:  # one more payment ends no wait
                continue
            is_excused = len(world.network.links.get_online(at_us)) > 0 and is_idle(world, head, at_us)
            if start_us is None and not is_excused:
                start_us = at_us
            elif start_us is not None and is_excused:
                yield start_us, at_us
                start_us = None
        if start_us is not None:
            yield start_us, until_us

    def _list_changes(self, head: BlockRecord, since_us: TimeUs, until_us: TimeUs) -> set[TimeUs]:
        """Return the moments of a gap at which nodes may stop or start, and payments may expire or become final."""
        world = self._world
        expiry_us = world.ledger.parameters.expiry_us
        expiring = world.transactions.get_recent(since_us - expiry_us, until_us - expiry_us)
        moments_us = [since_us, self._search_final_us(head, since_us, until_us)]
        moments_us += [record.submitted_us + expiry_us for record in expiring]
        moments_us += [world.history.records[index].time_us for index in world.history.commands]
        moments_us += [fault.until_us for fault in world.faults]
        return {TimeUs(at_us) for at_us in moments_us if since_us <= at_us < until_us}

    def _search_final_us(self, head: BlockRecord, earlier_us: int, later_us: int) -> int:
        """Return when in a period the payments up to a block became final; its end if they did not."""
        if not _awaits_finality(self._world, head, TimeUs(earlier_us)):
            return earlier_us
        while earlier_us < later_us:  # bisect can't take such numbers in a browser
            middle_us = (earlier_us + later_us) // 2
            if _awaits_finality(self._world, head, TimeUs(middle_us)):
                earlier_us = middle_us + 1
            else:
                later_us = middle_us
        return later_us
