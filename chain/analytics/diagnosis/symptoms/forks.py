"""Rival blocks: how many there are, who makes them, and how they arrive."""

import math
from collections import Counter, defaultdict

from chain.analytics.diagnosis.observation import SeenBlock
from chain.analytics.diagnosis.symptoms.facts import (
    RECENT,
    Symptom,
    WindowFacts,
    format_count,
)
from chain.units import Address


def measure_stale_share(facts: WindowFacts) -> Symptom:
    lost = facts.choose_words("blocks ended up stale", "proposals failed")
    sentence = f"{len(facts.stale)} of the last {len(facts.blocks)} {lost}"
    return Symptom(len(facts.stale) / max(10, len(facts.blocks)), sentence, facts.stale)


def measure_recent_races(facts: WindowFacts) -> Symptom:
    rivals = [batch[0] for batch in facts.challenges if batch[0].arrival > -RECENT]
    noun = facts.choose_words("block", "proposal")
    sentence = f"{format_count(len(rivals), noun)} recently arrived for a height that already had one"
    return Symptom(len(rivals) / RECENT, sentence, rivals)


def measure_stale_branch(facts: WindowFacts) -> Symptom:
    branches: dict[bytes, list[SeenBlock]] = {}
    for block in facts.stale:
        branches[block.hash] = [*branches.get(block.parent, ()), block]
    longest = max(branches.values(), key=len, default=[])
    return Symptom(min(len(longest), 12), f"a branch of {format_count(len(longest), 'block')} was abandoned", longest)


def measure_reorgs(facts: WindowFacts) -> Symptom:
    winners = [batch[0] for batch in facts.challenges if batch[0].is_on_chain]
    won = facts.choose_words("arrived later displaced what this node already had", "followed a failed proposal won")
    sentence = f"{format_count(len(winners), 'block')} that {won}"
    return Symptom(len(winners) / facts.span, sentence, winners)


def measure_challenger(facts: WindowFacts) -> Symptom:
    """Return the evidence that one producer's blocks answer those of others more often than everybody else's do."""
    totals = Counter(batch[0].producer for batch in facts.batches)
    challenges = defaultdict[Address, list[SeenBlock]](list)
    for batch in facts.challenges:
        challenges[batch[0].producer].append(batch[0])
    best = Symptom(0)
    for producer, blocks in challenges.items():
        usual = (len(facts.challenges) - len(blocks) + 0.5) / (len(facts.batches) - totals[producer] + 8)
        # The attack may have begun with any of these blocks.
        own = [batch[0] for batch in facts.batches if batch[0].producer == producer]
        for index, first in enumerate(blocks):
            hits = len(blocks) - index
            total = len(own) - own.index(first)
            strength = hits * math.log(0.85 / usual) + (total - hits) * math.log(0.15 / (1 - usual))
            if strength > best.value:
                sentence = f"one producer published right after a rival block {hits} of the last {total} times"
                best = Symptom(min(strength, 20), sentence, blocks[index:])
    return best


def measure_held_blocks(facts: WindowFacts) -> Symptom:
    """Return how often one producer answered a block at once with an older one. That takes more than a slow clock."""
    lateness = defaultdict[Address, list[float]](list)
    for block in facts.blocks:
        lateness[block.producer].append(block.arrival - block.timestamp)
    held = defaultdict[Address, list[SeenBlock]](list)
    for block, *_ in facts.challenges:
        late = block.arrival - block.timestamp
        is_typical = sum(abs(late - other) < 0.03 for other in lateness[block.producer]) > 2
        if late > 0.2 + facts.delay and not is_typical and block.arrival - facts.firsts[block.height].arrival < 0.5:
            held[block.producer].append(block)
    blocks = max(held.values(), key=len, default=[])
    sentence = (
        f"{format_count(len(blocks), 'block')} from one producer appeared only when a rival block did, but with an "
        "older timestamp"
    )
    return Symptom(min(len(blocks), 8), sentence, blocks)


def measure_own_batches(facts: WindowFacts) -> Symptom:
    batches = [batch for batch in facts.challenges if len(batch) > 1 and len({block.producer for block in batch}) == 1]
    times = {1: "once", 2: "twice"}.get(len(batches)) or format_count(len(batches), "time")
    sentence = f"a producer overtook the chain {times} by publishing several blocks at once"
    return Symptom(min(len(batches), 6), sentence, [block for batch in batches for block in batch])


def measure_mixed_batch(facts: WindowFacts) -> Symptom:
    batches = [batch for batch in facts.batches if len({block.producer for block in batch}) > 1]
    largest = max(batches, key=len, default=[])
    sentence = (
        f"{len(largest)} blocks from different producers arrived at once, as happens when a connection is restored"
    )
    return Symptom(min(len(largest), 10), sentence, largest)


def measure_latest_rival(facts: WindowFacts) -> Symptom:
    lags = [(batch[-1].arrival - facts.firsts[batch[-1].height].arrival, batch) for batch in facts.challenges]
    lag, batch = max(lags, key=lambda entry: entry[0], default=(0, []))
    sentence = facts.choose_words(
        f"a rival branch arrived {lag:.1f} block intervals after this node had reached its height",
        f"a proposal arrived {lag:.1f} block intervals after the first one for its height",
    )
    return Symptom(min(lag, 10), sentence, batch)


def measure_reversed_payments(facts: WindowFacts) -> Symptom:
    blocks = [block for block in facts.observation.blocks if block.reversed_payments]
    heights = {block.height for block in blocks}
    winners = [block for block in facts.chain if block.height in heights]
    count = sum(block.reversed_payments for block in blocks) if winners else 0
    sentence = (
        f"another branch replaced {format_count(count, 'confirmed payment')} and spent the same coins differently"
    )
    return Symptom(min(count, 1), sentence, blocks + winners)


def measure_boycott(facts: WindowFacts) -> Symptom:
    """Return how often an empty block challenged one with payments, less the opposite cases, which chance makes too."""
    rivals = [(batch[0], facts.firsts[batch[0].height]) for batch in facts.challenges]
    blocks = [block for block, first in rivals if first.gas_used and not block.gas_used]
    others = sum(bool(block.gas_used) for block, _ in rivals)
    sentence = (
        f"{format_count(len(blocks), facts.choose_words('block', 'proposal'))} with payments had to compete with an "
        "empty one"
    )
    return Symptom(min(max(len(blocks) - others / 2, 0), 10), sentence, blocks)


def measure_lasting_rival(facts: WindowFacts) -> Symptom:
    """Return how many blocks extended a losing branch one by one, although their producers were within reach."""
    stale = {block.hash for block in facts.stale}
    blocks = [
        block
        for block, *rest in facts.challenges
        if not rest and block.parent in stale and block.arrival - facts.firsts[block.height].arrival > 3
    ]
    sentence = f"{format_count(len(blocks), 'block')} kept extending a branch that had long since fallen behind"
    return Symptom(min(len(blocks), 8), sentence, blocks)
