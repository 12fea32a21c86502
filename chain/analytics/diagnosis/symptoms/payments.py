"""How payments arrive, and which of them blocks leave out."""

import math
from collections import defaultdict
from typing import Final

import numpy as np

from chain.analytics.diagnosis.observation import NOT_INCLUDED
from chain.analytics.diagnosis.symptoms.facts import (
    MIN_GRACE,
    RECENT,
    RECENT_BLOCKS,
    Symptom,
    WindowFacts,
    format_count,
)
from chain.ledger.parameters import TRANSFER_GAS
from chain.units import Address

MAX_AT_ONCE: Final = 2
"""The payments of one sender that count in a burst."""


def measure_empty_blocks(facts: WindowFacts) -> Symptom:
    is_skipping = facts.is_empty & facts.is_timely & (facts.skipped > 0)
    blocks = facts.select(is_skipping)
    sentence = f"{len(blocks)} of the last {len(facts.chain)} blocks left out all payments known to this node"
    return Symptom(len(blocks) / max(10, len(facts.chain)), sentence, blocks)


def measure_recent_skips(facts: WindowFacts) -> Symptom:
    recent = facts.chain[-RECENT_BLOCKS:]
    blocks = [block for block in facts.select(facts.skipped > 0) if block in recent]
    sentence = f"{len(blocks)} of the last {len(recent)} blocks left out payments known to this node"
    return Symptom(len(blocks) / RECENT_BLOCKS, sentence, blocks)


def measure_worst_skip(facts: WindowFacts) -> Symptom:
    counts = facts.skipped * (facts.is_empty & facts.is_timely)
    if not counts.any():
        return Symptom(0)
    block = facts.chain[counts.argmax()]
    sentence = f"block {block.height} is empty, although {format_count(counts.max(), 'sender')} had been waiting"
    return Symptom(min(counts.max(), 6), sentence, [block])


def measure_partial_skips(facts: WindowFacts) -> Symptom:
    blocks = facts.select(~facts.is_empty & (facts.oldest_omitted > MIN_GRACE))
    sentence = (
        f"{format_count(len(blocks), 'block')} included some payments but left out others known to this node, despite "
        "having room"
    )
    return Symptom(len(blocks) / max(10, len(facts.chain)), sentence, blocks)


def measure_overtaken(facts: WindowFacts) -> Symptom:
    """Return the share of blocks that took a payment but left out one that was much older."""
    heights = np.array([block.height for block in facts.chain]).reshape(-1, 1)
    newest = np.where(facts.heights == heights, facts.arrivals, -np.inf).max(axis=1, initial=-np.inf)
    oldest = np.array([block.arrival for block in facts.chain]) - facts.oldest_omitted
    blocks = facts.select(facts.is_timely & (facts.oldest_omitted > 0) & (newest - oldest > 0.5))
    sentence = f"{format_count(len(blocks), 'block')} with spare room included new payments but left out older ones"
    return Symptom(len(blocks) / max(10, len(facts.chain)), sentence, blocks)


def measure_delay(facts: WindowFacts) -> Symptom:
    blocks = facts.select(~facts.is_empty & facts.is_timely & (facts.oldest_omitted >= facts.delay))
    sentence = f"payments often missed a block though this node had seen them {facts.delay:.2f} block intervals earlier"
    return Symptom(min(facts.delay, 2), sentence, blocks)


def measure_full_blocks(facts: WindowFacts, count: int) -> Symptom:
    recent = facts.chain[-count:]
    blocks = [block for block in recent if block.gas_limit - block.gas_used < 1.1 * TRANSFER_GAS]
    sentence = f"{len(blocks)} of the last {len(recent)} blocks were full"
    return Symptom(len(blocks) / max(RECENT_BLOCKS, len(recent)), sentence, blocks)


def measure_demand(facts: WindowFacts) -> Symptom:
    """Return the payments that arrived lately or are still waiting, relative to the room in blocks at their pace."""
    blocks = facts.observation.blocks[-1:]
    is_counted = (facts.arrivals > -RECENT) | (facts.heights == NOT_INCLUDED)
    room = RECENT * blocks[0].gas_limit / TRANSFER_GAS if blocks else math.inf
    demand = is_counted.sum() / room
    return Symptom(
        min(demand, 1.5), f"recent payments needed {100 * demand:.0f} % of the available block space", blocks
    )


def measure_backlog(facts: WindowFacts) -> Symptom:
    count = int(((facts.heights == NOT_INCLUDED) & (facts.arrivals < -3)).sum())
    sentence = f"this node has held {format_count(count, 'pending payment')} for more than 3 block intervals"
    return Symptom(min(count, 20), sentence, facts.list_around(0, 0))


def measure_payment_clump(facts: WindowFacts) -> Symptom:
    """Return how surprising the largest burst of payments is, at the pace of those around it.

    Only the first few of each sender count, since a faucet may pay a whole class at once.
    """
    by_sender = defaultdict[Address, list[float]](list)
    for payment in facts.payments:
        earlier = by_sender[payment.sender]
        is_repeated = len(earlier) >= MAX_AT_ONCE and payment.arrival - earlier[-MAX_AT_ONCE] < 0.1
        if payment.is_transfer and payment.arrival > -facts.span and not is_repeated:
            earlier.append(payment.arrival)
    times = np.sort([time for arrivals in by_sender.values() for time in arrivals])
    around = np.searchsorted(times, times + 5) - np.searchsorted(times, times - 5)
    best = Symptom(0)
    for width in (0.0005, 0.01, 0.1) if len(times) else ():
        counts = np.searchsorted(times, times + width) - np.arange(len(times))
        expected = width * np.maximum(around / (np.minimum(5, -times) + 5), len(times) / facts.span)
        others = np.maximum(counts - 1, expected)
        surprise = others * np.log(others / expected) - others + expected
        index = surprise.argmax()
        if surprise[index] > best.value:
            count = ((facts.arrivals >= times[index]) & (facts.arrivals < times[index] + width)).sum()
            sentence = f"{count} payments arrived at once, as happens when a connection is restored"
            best = Symptom(min(surprise[index], 30), sentence, facts.list_around(times[index], times[index]))
    return best


def measure_traffic(facts: WindowFacts) -> Symptom:
    return Symptom(min((facts.arrivals > -facts.span).sum() / facts.span, 8))
