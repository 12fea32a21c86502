"""Arrivals against timestamps.

Timestamps count for little, because harmless wrong clocks would otherwise look like blocks that were held back.
"""

import numpy as np

from chain.analytics.diagnosis.symptoms.facts import Symptom, WindowFacts, format_count


def measure_lateness(facts: WindowFacts) -> Symptom:
    """Return how late even the punctual blocks are, so that some slow clocks make no difference."""
    blocks = facts.blocks[-20:]
    late = float(np.quantile([abs(block.arrival - block.timestamp) for block in blocks] or [0], 0.3))
    sentence = f"most recent blocks arrived at least {late:.2f} block intervals before or after their timestamps"
    return Symptom(min(late, 1), sentence, blocks)


def measure_uneven_timing(facts: WindowFacts) -> Symptom:
    """Return how far a producer is out of step while another is punctual, which a slow network doesn't explain."""
    if len(facts.offsets) < 2:
        return Symptom(0)
    best, *_, worst = sorted(facts.offsets, key=lambda producer: abs(facts.offsets[producer]))
    offset = facts.offsets[worst]
    side = "after" if offset > 0 else "before"
    sentence = f"one producer's blocks arrive {abs(offset):.1f} block intervals {side} their timestamps, unlike others"
    blocks = [block for block in facts.blocks if block.producer == worst]
    return Symptom(min(abs(offset) - abs(facts.offsets[best]), 2), sentence, blocks[-3:])


def measure_outdated_blocks(facts: WindowFacts) -> Symptom:
    """Return how many blocks came late from some producers, while those of several others arrived at once.

    A slow clock only makes a block look old. One that is old also lacks payments, or comes after a rival.
    """
    recent = facts.blocks[-20:]
    punctual = {block.producer for block in recent if abs(block.arrival - block.timestamp) < 0.1}
    outdated = {block.hash for block in facts.select(~facts.is_empty & (facts.oldest_omitted > 0.4))}
    outdated |= {
        block.hash for block, *_ in facts.challenges if block.arrival - facts.firsts[block.height].arrival > 0.3
    }
    blocks = [
        block
        for block in facts.blocks
        if block.hash in outdated and min(block.arrival - block.timestamp, facts.offsets.get(block.producer, 0)) > 0.7
    ]
    sentence = (
        f"{format_count(len(blocks), 'block')} appeared long after being made, while other producers were on time"
    )
    return Symptom(min(len(blocks), 8) if len(punctual) > 1 else 0, sentence, blocks)
