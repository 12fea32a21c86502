"""Signs that somebody breaks the rules, or follows other ones."""

from itertools import pairwise

from chain.analytics.diagnosis.observation import SeenBlock
from chain.analytics.diagnosis.symptoms.facts import AT_ONCE, Symptom, WindowFacts, format_count
from chain.units import Address


def measure_twin_blocks(facts: WindowFacts) -> Symptom:
    firsts: dict[tuple[Address, bytes], SeenBlock] = {}
    twins = []
    for block in facts.blocks:
        first = firsts.setdefault((block.producer, block.parent), block)
        if (
            first is not block
            and abs(first.timestamp - block.timestamp) < AT_ONCE
            and block.arrival - first.arrival < 1
        ):
            twins += [first, block]
    return Symptom(len(twins) // 2, "a producer made two different blocks at the same moment", twins)


def measure_convictions(facts: WindowFacts) -> Symptom:
    blocks = [block for block in facts.blocks if block.convictions]
    return Symptom(min(len(blocks), 1), "a validator was caught signing two conflicting messages", blocks)


def measure_past_convictions(facts: WindowFacts) -> Symptom:
    """Return whether a validator was expelled before the window, whose silence is then no outage."""
    blocks = [block for block in facts.observation.blocks if block.convictions and block.arrival <= -facts.span]
    return Symptom(min(len(blocks), 1), "a validator was punished earlier for signing conflicting messages", blocks)


def measure_rejected_blocks(facts: WindowFacts) -> Symptom:
    count = facts.observation.rejected_blocks
    return Symptom(count, f"this node rejected {format_count(count, 'invalid block')}")


def measure_size_limits(facts: WindowFacts) -> Symptom:
    """Return how often the limit in the headers changed. The side with the larger one has no block to reject."""
    blocks = [block for before, block in pairwise(facts.blocks) if block.gas_limit != before.gas_limit]
    sentence = f"the declared block size limit changed {format_count(len(blocks), 'time')}"
    return Symptom(min(len(blocks), 4), sentence, blocks)
