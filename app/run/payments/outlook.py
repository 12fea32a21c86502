"""What a payment that is sent now can expect: how long blocks take, or why nobody can say.

A time is promised only where it follows from the protocol's rules and recent votes.
tests/app/run/payments/test_outlook.py holds it against what then happens, under every protocol and every fault.
"""

from fractions import Fraction
from itertools import islice
from typing import Final, NamedTuple

from app.base.formatting import format_span
from app.run import reasons
from app.run.blocks.heads import get_node_head
from app.run.faults.liveness import Liveness, get_interval_us
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import name_reason
from chain.adversary.byzantine import Byzantine
from chain.consensus.block_tree import BlockRecord
from chain.simulation import commands as c
from chain.simulation.fault_base import find_faults
from chain.simulation.joining import is_voted
from chain.simulation.world import World
from chain.units import NEVER, SECOND, NodeId, TimeUs

_FORESEEABLE: Final = (c.Partition, c.Eclipse, c.Stop, c.Crash, c.Traffic)
"""Faults that only change who reaches whom, or what waits in the mempool. Under any other, no time is promised."""
_STEADY_SHARE: Final = Fraction(9, 10)
"""With less of the validators present, the wait depends on whose turn it is."""
_RECENT_BLOCKS: Final = 32


class Outlook(NamedTuple):
    """The prospects of a new payment at a node."""

    outage: reasons.Outage | None = None
    """What would keep it from a block that lasts, or from finality."""
    interval_us: int | None = None
    """Mean time between blocks; None if it can't be known."""
    is_manual: bool = False
    """Whether blocks are only mined on request."""
    extra_us: int = 0
    """What a slow vote on the payment's block adds to the wait."""

    def describe_wait(self, blocks: int, *, is_short: bool = False) -> str:
        """Describe the wait for a number of blocks: ``~10 s, next block``, or only ``~10 s``."""
        where = "next block" if blocks == 1 else f"{blocks} blocks"
        if self.outage is not None:
            return "held up" if is_short else name_reason(self.outage)
        if self.is_manual:
            return "the next block made" if blocks == 1 else where
        if self.interval_us is None:
            return "no estimate" if is_short else "no estimate while the network is disrupted"
        wait_us = blocks * self.interval_us + self.extra_us
        span = f"~{round(wait_us / SECOND)} s" if SECOND <= wait_us < 100 * SECOND else f"~{format_span(wait_us)}"
        return span if is_short else f"{span}, {where}"


def compute_outlook(world: World, node: NodeId, at_us: TimeUs, network: TransactionViews | None = None) -> Outlook:
    """Return the prospects of a payment that is given to a node at a time. Many nodes can share the ``network``."""
    if not world.network.links.is_online(node, at_us):
        return Outlook(reasons.NodeOff(node))
    head = get_node_head(world, node, at_us)
    liveness = Liveness(world, at_us, head) if network is None else network.weigh_sides(head)
    if outage := liveness.find_outage(node, is_for_finality=True):
        return Outlook(outage)
    target_us = get_interval_us(world)
    if target_us is None:
        return Outlook(is_manual=True)
    if _is_disturbed(world, at_us):
        return Outlook()
    side = liveness.count_side(node)
    if work := world.consensus.traits.compute_next_work(head.state):
        return Outlook(interval_us=work * SECOND // side.present)
    if side.present < _STEADY_SHARE * side.total:
        return Outlook()
    spare_us = target_us // 2  # on average, the next proposal is only half an interval away
    return Outlook(interval_us=target_us, extra_us=max(0, _measure_vote_us(world, node, head) - spare_us))


def _measure_vote_us(world: World, node: NodeId, head: BlockRecord) -> int:
    """Return how long a node takes to accept a proposal. The fastest recent one counts, as a halt delays others."""
    if not is_voted(world):
        return 0
    recent = islice(world.tree.iter_branch(head), min(head.height, _RECENT_BLOCKS))
    ends = ((block, int(block.final_us[node])) for block in recent if block.final_us is not None)
    return min((end_us - block.get_known_us(node) for block, end_us in ends if end_us < NEVER), default=0)


def _is_disturbed(world: World, at_us: TimeUs) -> bool:
    if any(type(fault.command) not in _FORESEEABLE for fault in find_faults(world, at_us)):
        return True
    has_liar = any(isinstance(agent, Byzantine) for agent in world.consensus.agents.values())
    has_rival_rules = bool(world.tables.limits) and not world.setup.ledger.is_for_tests
    return has_liar or has_rival_rules or world.network.links.is_lagged
