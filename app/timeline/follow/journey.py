"""How far a transaction has come at a point in time: from its signature to a final block, or to a dead end.

Everything is read from the run's tables, so past transactions can be followed like new ones.
"""

from enum import IntEnum
from typing import Final, NamedTuple

import numpy as np

from app.run.payments.transaction_view import Submission, TransactionView, TransactionViews
from app.run.reasons import Replaced
from chain.consensus.block_tree import BlockRecord
from chain.network.propagation import Spread
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

LONGEST_HOP_US: Final = 10 * SECOND
"""A longer pause between two arrivals means that the remaining nodes were cut off."""


class Stage(IntEnum):
    """The stages of a journey, in order."""

    SIGNED = 0
    SPREADING = 1
    MEMPOOL = 2
    BLOCK = 3
    CONFIRMING = 4
    FINAL = 5


class Wave(NamedTuple):
    """When something was published, reached its first peer, and reached the last node that was not cut off."""

    start_us: int
    first_us: int
    last_us: int


class Journey(NamedTuple):
    """The stages that a transaction has passed at a point in time."""

    view: TransactionView
    stage: Stage
    starts_us: dict[Stage, int]
    """When each stage began. Those that are still ahead, or were skipped, are missing."""
    wave: Wave | None = None
    """The propagation of the block or, before there is one, of the transaction."""

    @property
    def at_us(self) -> TimeUs:
        return self.view.observer.at_us

    @property
    def block(self) -> BlockRecord | None:
        """The block that carries it: a canonical one, or one that is still undecided."""
        return self.view.block or self.view.undecided_block

    @property
    def dead_end(self) -> str:
        """``refused``, ``replaced`` or ``expired``; empty while it can still become final."""
        return self.view.state if self.view.is_void and self.block is None else ""


def measure_wave(spread: Spread) -> Wave:
    """Return the times of a propagation, without the nodes that were cut off."""
    times = np.sort(spread.arrival)
    pauses = np.flatnonzero(np.diff(times) > LONGEST_HOP_US)
    if len(pauses):
        times = times[: pauses[0] + 1]
    return Wave(start_us=int(times[0]), first_us=int(times[:2][-1]), last_us=int(times[-1]))


def build_journey(world: World, submission: Submission, at_us: TimeUs) -> Journey:
    """Return the state of a transaction that was submitted by ``at_us``."""
    view = TransactionViews(world, at_us).get(submission)
    starts_us: dict[Stage, int] = {Stage.SIGNED: submission.submitted_us}
    if view.record is None:
        return Journey(view, Stage.SIGNED, starts_us)
    wave = measure_wave(view.record.spread)
    if wave.last_us > wave.start_us:
        starts_us[Stage.SPREADING] = wave.first_us
    starts_us[Stage.MEMPOOL] = wave.last_us
    if block := view.block or view.undecided_block:
        wave = measure_wave(world.spreads[block.hash])
        starts_us[Stage.BLOCK] = block.published_us
        starts_us[Stage.CONFIRMING] = wave.last_us
    if view.final_us is not None:
        starts_us[Stage.FINAL] = view.final_us
    starts_us = _drop_overtaken({stage: start_us for stage, start_us in starts_us.items() if start_us <= at_us})
    return Journey(view, max(starts_us), starts_us, wave)


def _drop_overtaken(starts_us: dict[Stage, int]) -> dict[Stage, int]:
    """Leave out stages that a later one overtook, as when a block is found while the transaction still spreads."""
    return {
        stage: start_us
        for stage, start_us in starts_us.items()
        if all(start_us <= later_us for later, later_us in starts_us.items() if later > stage)
    }


def find_rival(view: TransactionView) -> TransactionRecord | None:
    """Return the transaction that has replaced one."""
    ending = view.ending
    rival = ending.rival if isinstance(ending, Replaced) else None
    return None if rival is None else view.observer.world.transactions.get(rival)
