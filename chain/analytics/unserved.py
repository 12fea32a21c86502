"""The payments that a network fails, and that no waiting time shows: expired, on another branch, or never sent."""

from bisect import bisect_right
from typing import Final

import numpy as np

from chain.analytics.backlog import GRACE_US
from chain.analytics.health import get_sync_delay_us
from chain.analytics.view import BlockWindow
from chain.economy.traffic import NOT_WAITING, People
from chain.node.transaction_records import TransactionRecord
from chain.simulation.halts import is_on_demand
from chain.units import NEVER

MIN_PAYMENTS: Final = 20
"""Unserved payments are compared with at least this many, so that one mistake doesn't fail a quiet network."""
PATIENCE_INTERVALS: Final = 10


def count_expired(view: BlockWindow) -> int:
    """Return the number of transactions that expired in the window without having been in any block."""
    expired_us = view.at_us - view.world.ledger.parameters.expiry_us
    return sum(
        record.submitted_us <= expired_us and _find_first_block_us(view, record) > view.at_us
        for record in view.left_out
    )


def count_stranded(view: BlockWindow) -> int:
    """Return the number of transactions that only another branch took in the window, and that the chain still lacks."""
    settled_us = view.at_us - get_sync_delay_us(view)
    return sum(view.start_us < _find_first_block_us(view, record) <= settled_us for record in view.left_out)


def _find_first_block_us(view: BlockWindow, record: TransactionRecord) -> int:
    return min((view.outcomes.get_joined_us(index) for index in record.blocks), default=NEVER)


def count_unsent(view: BlockWindow) -> int:
    """Return the number of payments that simulated people gave up in the window because of the network.

    A busy payer also reaches the limit of pending payments between two blocks of a healthy network. That counts only
    once a block has come without the oldest of them, or none has come for long.
    """
    world = view.world
    patience_us = NEVER if is_on_demand(world) else PATIENCE_INTERVALS * world.consensus.rules.interval_us
    count = 0
    for people in (actor for actor in world.actors if isinstance(actor, People)):
        rows = slice(bisect_right(people.unsent_us, view.start_us), bisect_right(people.unsent_us, view.at_us))
        unsent_us = np.array(people.unsent_us[rows], dtype=np.int64)
        since_us = np.array(people.waiting_since_us[rows], dtype=np.int64)
        known_us = np.maximum(unsent_us - GRACE_US, 0)
        last_block_us = view.times[np.searchsorted(view.times, known_us, "right") - 1]
        is_held_up = (last_block_us > since_us + GRACE_US) | (unsent_us - since_us > patience_us)
        count += int(np.count_nonzero(is_held_up | (since_us == NOT_WAITING)))
    return count


def measure_unserved(view: BlockWindow) -> float:
    """Return the percentage of the window's payments that expired, lie on another branch or were never sent."""
    unserved = count_expired(view) + count_stranded(view) + count_unsent(view)
    return 100 * unserved / max(MIN_PAYMENTS, unserved + view.inclusions.sum("included"))
