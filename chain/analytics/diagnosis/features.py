"""The numbers that the model gets, each with the sentence and the blocks that explain it.

All are computed from an ``Observation``. They are shares, lengths in block intervals, or strengths of evidence, so that
they mean the same on networks of any size and speed. Counts are capped: a partition of a day is just a partition.

Timestamps count for little, because harmless wrong clocks would otherwise look like blocks that were held back.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Callable, Sequence
from functools import cached_property
from typing import Any, Final, NamedTuple

import numpy as np
import numpy.typing as npt

from chain.analytics.diagnosis.observation import NOT_INCLUDED, WINDOW, Observation, SeenBlock
from chain.analytics.diagnosis.silences import Periods, Silences, build_periods
from chain.ledger.parameters import TRANSFER_GAS
from chain.units import Address

Array = npt.NDArray[Any]

RECENT: Final = 15
"""The last intervals of the window, in which a fault that has just begun shows."""
RECENT_BLOCKS: Final = 10
AT_ONCE: Final = 0.005
"""Things that arrive within this many intervals came together."""
MAX_AT_ONCE: Final = 2
"""The payments of one sender that count in a burst."""
MIN_GRACE: Final = 0.25
"""The intervals for which a payment must have been known before a block can be blamed for leaving it out."""


class Symptom(NamedTuple):
    """A feature's value, the fact behind it, and the blocks that it speaks of."""

    value: float
    sentence: str = ""
    blocks: Sequence[SeenBlock] = ()


class WindowFacts:
    """Intermediate results that several features share."""

    def __init__(self, observation: Observation) -> None:
        self.observation = observation
        self.span = observation.span
        self.by_hash = {block.hash: block for block in observation.blocks}
        self.blocks = [block for block in observation.blocks if block.arrival > -self.span]
        self.chain = [block for block in self.blocks if block.is_on_chain]
        # Under Tendermint the latest proposal is not on the chain yet, but it isn't stale either.
        top = max((block.height for block in observation.blocks if block.is_on_chain), default=0)
        self.stale = [block for block in self.blocks if not block.is_on_chain and block.height <= top]
        self.payments = observation.payments
        self.arrivals = self.get_column("arrival", np.float64)
        self.heights = self.get_column("height", np.int64)

    def get_column(self, name: str, dtype: type) -> Array:
        return np.array([getattr(payment, name) for payment in self.payments], dtype=dtype)

    def list_around(self, start: float, end: float) -> list[SeenBlock]:
        """Return the last block of the chain before a period, and the first after its end."""
        chain = [block for block in self.observation.blocks if block.is_on_chain]
        before = [block for block in chain if block.arrival <= start]
        after = [block for block in chain if block.arrival >= end]
        return before[-1:] + after[:1]

    @cached_property
    def batches(self) -> list[list[SeenBlock]]:
        """The blocks, grouped so that each is with its parent if the two arrived together."""
        batches: dict[bytes, list[SeenBlock]] = {}
        roots: dict[bytes, bytes] = {}
        for block in self.blocks:
            is_attached = block.parent in roots and block.arrival - self.by_hash[block.parent].arrival < AT_ONCE
            roots[block.hash] = roots[block.parent] if is_attached else block.hash
            batches.setdefault(roots[block.hash], []).append(block)
        return list(batches.values())

    @cached_property
    def firsts(self) -> dict[int, SeenBlock]:
        """The first block that arrived at each height."""
        return {block.height: block for block in reversed(self.observation.blocks)}

    @cached_property
    def challenges(self) -> list[list[SeenBlock]]:
        """The batches that begin at a height for which the node already had a block of another producer."""
        return [batch for batch in self.batches if self.firsts[batch[0].height].producer != batch[0].producer]

    @cached_property
    def omitted_ages(self) -> Array:
        """By block of the chain and payment, how long the node had known it if the block could have included it."""

        def get_blocks(values: list[float]) -> Array:
            return np.array(values, dtype=np.float64).reshape(-1, 1)

        heights = get_blocks([block.height for block in self.chain])
        room = get_blocks([block.gas_limit - block.gas_used for block in self.chain])
        base_fees = get_blocks([block.base_fee_per_gas for block in self.chain])
        is_omitted = (self.get_column("first_height", np.int64) <= heights) & (heights < self.heights)
        is_omitted &= self.get_column("gas_limit", np.float64) <= room
        is_omitted &= self.get_column("max_fee_per_gas", np.float64) >= base_fees
        ages = get_blocks([block.arrival for block in self.chain]) - self.arrivals
        return np.where(is_omitted, np.maximum(ages, 0), 0)

    @cached_property
    def oldest_omitted(self) -> Array:
        ages: Array = self.omitted_ages.max(axis=1, initial=0)
        return ages

    @cached_property
    def is_timely(self) -> Array:
        """For each block of the chain, whether it came alone and first. Others may have been made long before."""
        alone = {batch[0].hash for batch in self.batches if len(batch) == 1}
        is_timely = [block.hash in alone and self.firsts[block.height] is block for block in self.chain]
        return np.array(is_timely, dtype=np.bool_)

    @cached_property
    def is_empty(self) -> Array:
        return np.array([not block.gas_used for block in self.chain], dtype=np.bool_)

    @cached_property
    def delay(self) -> float:
        """How far the node is ahead of producers, judged by the newest payments that missed their blocks."""
        ages = self.oldest_omitted[~self.is_empty & self.is_timely]
        return float(np.quantile(ages, 0.8)) if len(ages) >= 3 else 0

    @cached_property
    def skipped(self) -> Array:
        """For each block of the chain, the payments that it left out although its producer must have known them."""
        counts: Array = (self.omitted_ages > MIN_GRACE + 1.5 * self.delay).sum(axis=1)
        return counts

    @cached_property
    def offsets(self) -> dict[Address, float]:
        """By producer, how long after their timestamps its latest blocks usually arrived."""
        offsets = defaultdict[Address, list[float]](list)
        for batch in self.batches:
            if len({block.producer for block in batch}) == 1:  # not after a lost connection
                offsets[batch[-1].producer].append(batch[-1].arrival - batch[-1].timestamp)
        return {producer: sorted(own[-3:], key=abs)[-2] for producer, own in offsets.items() if len(own) > 1}

    def select(self, mask: Array) -> list[SeenBlock]:
        return [block for block, is_selected in zip(self.chain, mask, strict=True) if is_selected]

    @cached_property
    def periods(self) -> Periods:
        return build_periods(self.span, min((block.arrival for block in self.observation.blocks), default=0))

    @cached_property
    def producers(self) -> Silences:
        return Silences([(block.producer, block.arrival) for block in self.observation.blocks], self.periods)

    @cached_property
    def senders(self) -> Silences:
        """Only of plain payments: the users of a contract come and go with its story."""
        transfers = [(payment.sender, payment.arrival) for payment in self.payments if payment.is_transfer]
        return Silences(transfers, self.periods)

    @cached_property
    def lasting_silence(self) -> tuple[int, float]:
        """The period up to now in which producers and senders together were most silent, with the evidence."""
        strengths = np.where(self.periods.ends == 0, self.producers.strengths + self.senders.strengths, 0)
        return int(strengths.argmax()), float(strengths.max())


def _count(number: int, noun: str) -> str:
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


# Forks ----------------------------------------------------------------------------------------------------------------


def _measure_stale_share(facts: WindowFacts) -> Symptom:
    sentence = f"{len(facts.stale)} of the last {len(facts.blocks)} blocks ended up stale"
    return Symptom(len(facts.stale) / max(10, len(facts.blocks)), sentence, facts.stale)


def _measure_recent_races(facts: WindowFacts) -> Symptom:
    rivals = [batch[0] for batch in facts.challenges if batch[0].arrival > -RECENT]
    sentence = f"{_count(len(rivals), 'block')} lately arrived for a height that already had one"
    return Symptom(len(rivals) / RECENT, sentence, rivals)


def _measure_stale_branch(facts: WindowFacts) -> Symptom:
    branches: dict[bytes, list[SeenBlock]] = {}
    for block in facts.stale:
        branches[block.hash] = [*branches.get(block.parent, ()), block]
    longest = max(branches.values(), key=len, default=[])
    return Symptom(min(len(longest), 12), f"a branch of {_count(len(longest), 'block')} was abandoned", longest)


def _measure_reorgs(facts: WindowFacts) -> Symptom:
    winners = [batch[0] for batch in facts.challenges if batch[0].is_on_chain]
    sentence = f"{_count(len(winners), 'block')} that came second replaced what this node already had"
    return Symptom(len(winners) / facts.span, sentence, winners)


def _measure_challenger(facts: WindowFacts) -> Symptom:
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
                sentence = f"{hits} of the last {total} times that one miner published, a rival block had just appeared"
                best = Symptom(min(strength, 20), sentence, blocks[index:])
    return best


def _measure_held_blocks(facts: WindowFacts) -> Symptom:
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
    sentence = f"{_count(len(blocks), 'block')} of one miner appeared only when a rival did, with an older timestamp"
    return Symptom(min(len(blocks), 8), sentence, blocks)


def _measure_own_batches(facts: WindowFacts) -> Symptom:
    batches = [batch for batch in facts.challenges if len(batch) > 1 and len({block.producer for block in batch}) == 1]
    sentence = f"a miner published several blocks at once to overtake the chain, {_count(len(batches), 'time')}"
    return Symptom(min(len(batches), 6), sentence, [block for batch in batches for block in batch])


def _measure_mixed_batch(facts: WindowFacts) -> Symptom:
    batches = [batch for batch in facts.batches if len({block.producer for block in batch}) > 1]
    largest = max(batches, key=len, default=[])
    sentence = f"{len(largest)} blocks of different producers arrived at once, as when a connection returns"
    return Symptom(min(len(largest), 10), sentence, largest)


def _measure_latest_rival(facts: WindowFacts) -> Symptom:
    lags = [(batch[-1].arrival - facts.firsts[batch[-1].height].arrival, batch) for batch in facts.challenges]
    lag, batch = max(lags, key=lambda entry: entry[0], default=(0, []))
    sentence = f"a rival branch arrived {lag:.1f} block intervals after this node had reached its height"
    return Symptom(min(lag, 10), sentence, batch)


def _measure_reversed_payments(facts: WindowFacts) -> Symptom:
    blocks = [block for block in facts.observation.blocks if block.reversed_payments]
    heights = {block.height for block in blocks}
    winners = [block for block in facts.chain if block.height in heights]
    count = sum(block.reversed_payments for block in blocks) if winners else 0
    sentence = f"another branch replaced {_count(count, 'confirmed payment')} and spent the same coins differently"
    return Symptom(min(count, 1), sentence, blocks + winners)


def _measure_twin_blocks(facts: WindowFacts) -> Symptom:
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


def _measure_convictions(facts: WindowFacts) -> Symptom:
    blocks = [block for block in facts.blocks if block.convictions]
    return Symptom(min(len(blocks), 1), "a validator was caught signing two conflicting messages", blocks)


def _measure_past_convictions(facts: WindowFacts) -> Symptom:
    """Return whether a validator was expelled before the window, whose silence is then no outage."""
    blocks = [block for block in facts.observation.blocks if block.convictions and block.arrival <= -facts.span]
    return Symptom(min(len(blocks), 1), "a validator was punished earlier for signing conflicting messages", blocks)


def _measure_boycott(facts: WindowFacts) -> Symptom:
    """Return how often an empty block challenged one with payments, less the opposite cases, which chance makes too."""
    rivals = [(batch[0], facts.firsts[batch[0].height]) for batch in facts.challenges]
    blocks = [block for block, first in rivals if first.gas_used and not block.gas_used]
    others = sum(bool(block.gas_used) for block, _ in rivals)
    sentence = f"{_count(len(blocks), 'block')} with payments got an empty rival"
    return Symptom(min(max(len(blocks) - others / 2, 0), 10), sentence, blocks)


def _measure_lasting_rival(facts: WindowFacts) -> Symptom:
    """Return how many blocks extended a losing branch one by one, although their producers were within reach."""
    stale = {block.hash for block in facts.stale}
    blocks = [
        block
        for block, *rest in facts.challenges
        if not rest and block.parent in stale and block.arrival - facts.firsts[block.height].arrival > 3
    ]
    sentence = f"{_count(len(blocks), 'block')} kept extending a branch that had long fallen behind"
    return Symptom(min(len(blocks), 8), sentence, blocks)


def _measure_rejected_blocks(facts: WindowFacts) -> Symptom:
    count = facts.observation.rejected_blocks
    return Symptom(count, f"this node rejected {_count(count, 'invalid block')}")


# Pace -----------------------------------------------------------------------------------------------------------------


def _measure_growth(facts: WindowFacts, span: float) -> Symptom:
    blocks = [block for block in facts.chain if block.arrival > -span]
    if not blocks:
        return _measure_standstill(facts)._replace(value=0)
    sentence = f"the chain grew by {_count(len(blocks), 'block')} in the last {span:.0f} block intervals"
    return Symptom(len(blocks) / span, sentence, blocks)


def _measure_standstill(facts: WindowFacts) -> Symptom:
    latest = facts.list_around(0, math.inf)
    if not latest:
        return Symptom(min(facts.span, 20), "the chain has not grown since the start")
    gap = -latest[0].arrival
    return Symptom(min(gap, 20), f"the chain has not grown for {gap:.0f} block intervals", latest)


def _measure_quiet(facts: WindowFacts) -> Symptom:
    """Return how many blocks and payments would have arrived, at their earlier pace, since the last one did."""
    times = [block.arrival for block in facts.blocks] + facts.arrivals[facts.arrivals > -facts.span].tolist()
    quiet = -max(times, default=-facts.span)
    expected = quiet * len(times) / (facts.span - quiet + 1) if times else quiet
    sentence = f"neither a block nor a payment has reached this node for {quiet:.0f} block intervals"
    return Symptom(min(expected, 30), sentence, facts.list_around(0, math.inf))


def _measure_longest_gap(facts: WindowFacts) -> Symptom:
    times = np.array([-facts.span, *(block.arrival for block in facts.chain), 0])
    index = int(np.diff(times).argmax())
    if index == len(facts.chain):
        return _measure_standstill(facts)
    around = facts.list_around(times[index], times[index + 1])
    start = around[0].arrival if around and not index and around[0].arrival <= times[0] else times[index]
    gap = times[index + 1] - start
    return Symptom(min(gap, 20), f"the chain did not grow for {gap:.0f} block intervals", around)


def _measure_slowest_stretch(facts: WindowFacts) -> Symptom:
    times = np.array([block.arrival for block in facts.chain])
    starts = np.linspace(-facts.span, -RECENT, 16)
    counts = np.searchsorted(times, starts + RECENT, "right") - np.searchsorted(times, starts, "right")
    if not counts.min():
        return _measure_longest_gap(facts)._replace(value=0)
    start = starts[counts.argmin()]
    sentence = f"the chain grew by only {_count(counts.min(), 'block')} in a stretch of {RECENT} block intervals"
    return Symptom(counts.min() / RECENT, sentence, facts.list_around(start, start + RECENT))


def _describe_silence(facts: WindowFacts, period: int, strength: float, **silences: Silences) -> Symptom:
    """Return the evidence of a period, naming the silent accounts of each kind."""
    counts = {noun: accounts.count_missed(period) for noun, accounts in silences.items()}
    missed = " and ".join(_count(count, f"regular {noun}") for noun, count in counts.items() if count)
    if not missed or strength <= 0:
        return Symptom(0)
    start = facts.periods.starts[period]
    end = facts.periods.ends[period]
    verb = "was" if end else "has been"
    sentence = f"nothing {verb} heard from {missed} for {end - start:.0f} block intervals"
    return Symptom(min(strength, 15), sentence, facts.list_around(start, end))


def _measure_absent_producers(facts: WindowFacts) -> Symptom:
    strengths = facts.producers.strengths
    return _describe_silence(facts, int(strengths.argmax()), strengths.max(), producer=facts.producers)


def _measure_absent_senders(facts: WindowFacts) -> Symptom:
    strengths = facts.senders.strengths
    return _describe_silence(facts, int(strengths.argmax()), strengths.max(), sender=facts.senders)


def _measure_lasting_silence(facts: WindowFacts) -> Symptom:
    return _describe_silence(facts, *facts.lasting_silence, producer=facts.producers, sender=facts.senders)


def _measure_slowdown(facts: WindowFacts) -> Symptom:
    """Return by how many standard deviations the chain has grown more slowly since accounts fell silent."""
    period, strength = facts.lasting_silence
    start = facts.periods.starts[period]
    times = np.array([block.arrival for block in facts.observation.blocks if block.is_on_chain])
    if strength <= 0 or not len(times) or times[0] >= start:
        return Symptom(0)
    share = start / times[0]
    missing = share * len(times) - (times > start).sum()
    deviations = missing / math.sqrt(len(times) * share * (1 - share) + 1)
    return Symptom(min(max(deviations, 0), 5) * min(1, strength / 3))


def _measure_lateness(facts: WindowFacts) -> Symptom:
    """Return how late even the punctual blocks are, so that some slow clocks make no difference."""
    blocks = facts.blocks[-20:]
    late = float(np.quantile([abs(block.arrival - block.timestamp) for block in blocks] or [0], 0.3))
    sentence = f"most recent blocks arrived {late:.2f} block intervals or more from their timestamps"
    return Symptom(min(late, 1), sentence, blocks)


def _measure_uneven_timing(facts: WindowFacts) -> Symptom:
    """Return how far a producer is out of step while another is punctual, which a slow network doesn't explain."""
    if len(facts.offsets) < 2:
        return Symptom(0)
    best, *_, worst = sorted(facts.offsets, key=lambda producer: abs(facts.offsets[producer]))
    offset = facts.offsets[worst]
    side = "after" if offset > 0 else "before"
    sentence = f"one producer's blocks arrive {abs(offset):.1f} block intervals {side} their timestamps, unlike others"
    blocks = [block for block in facts.blocks if block.producer == worst]
    return Symptom(min(abs(offset) - abs(facts.offsets[best]), 2), sentence, blocks[-3:])


def _measure_outdated_blocks(facts: WindowFacts) -> Symptom:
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
    sentence = f"{_count(len(blocks), 'block')} appeared long after being made, while other producers were on time"
    return Symptom(min(len(blocks), 8) if len(punctual) > 1 else 0, sentence, blocks)


# Payments -------------------------------------------------------------------------------------------------------------


def _measure_empty_blocks(facts: WindowFacts) -> Symptom:
    is_skipping = facts.is_empty & facts.is_timely & (facts.skipped > 0)
    blocks = facts.select(is_skipping)
    sentence = f"{len(blocks)} of the last {len(facts.chain)} blocks left out all payments that this node knew"
    return Symptom(len(blocks) / max(10, len(facts.chain)), sentence, blocks)


def _measure_recent_skips(facts: WindowFacts) -> Symptom:
    recent = facts.chain[-RECENT_BLOCKS:]
    blocks = [block for block in facts.select(facts.skipped > 0) if block in recent]
    sentence = f"{len(blocks)} of the last {len(recent)} blocks left out payments that this node knew"
    return Symptom(len(blocks) / RECENT_BLOCKS, sentence, blocks)


def _measure_worst_skip(facts: WindowFacts) -> Symptom:
    counts = facts.skipped * (facts.is_empty & facts.is_timely)
    if not counts.any():
        return Symptom(0)
    block = facts.chain[counts.argmax()]
    sentence = f"block {block.height} is empty, although {_count(counts.max(), 'sender')} had been waiting"
    return Symptom(min(counts.max(), 6), sentence, [block])


def _measure_partial_skips(facts: WindowFacts) -> Symptom:
    blocks = facts.select(~facts.is_empty & (facts.oldest_omitted > MIN_GRACE))
    sentence = f"{_count(len(blocks), 'block')} with payments and room for more lacked some that this node knew"
    return Symptom(len(blocks) / max(10, len(facts.chain)), sentence, blocks)


def _measure_overtaken(facts: WindowFacts) -> Symptom:
    """Return the share of blocks that took a payment but left out one that was much older."""
    heights = np.array([block.height for block in facts.chain]).reshape(-1, 1)
    newest = np.where(facts.heights == heights, facts.arrivals, -np.inf).max(axis=1, initial=-np.inf)
    oldest = np.array([block.arrival for block in facts.chain]) - facts.oldest_omitted
    blocks = facts.select(facts.is_timely & (facts.oldest_omitted > 0) & (newest - oldest > 0.5))
    sentence = f"{_count(len(blocks), 'block')} with room took new payments but left out older ones"
    return Symptom(len(blocks) / max(10, len(facts.chain)), sentence, blocks)


def _measure_delay(facts: WindowFacts) -> Symptom:
    blocks = facts.select(~facts.is_empty & facts.is_timely & (facts.oldest_omitted >= facts.delay))
    sentence = f"payments often missed a block although this node had them {facts.delay:.2f} block intervals earlier"
    return Symptom(min(facts.delay, 2), sentence, blocks)


def _measure_full_blocks(facts: WindowFacts, count: int) -> Symptom:
    recent = facts.chain[-count:]
    blocks = [block for block in recent if block.gas_limit - block.gas_used < 1.1 * TRANSFER_GAS]
    sentence = f"{len(blocks)} of the last {len(recent)} blocks were full"
    return Symptom(len(blocks) / max(RECENT_BLOCKS, len(recent)), sentence, blocks)


def _measure_demand(facts: WindowFacts) -> Symptom:
    """Return the payments that arrived lately or are still waiting, relative to the room in blocks at their pace."""
    blocks = facts.observation.blocks[-1:]
    is_counted = (facts.arrivals > -RECENT) | (facts.heights == NOT_INCLUDED)
    room = RECENT * blocks[0].gas_limit / TRANSFER_GAS if blocks else math.inf
    demand = is_counted.sum() / room
    return Symptom(min(demand, 1.5), f"payments lately asked for {100 * demand:.0f} % of the room in blocks", blocks)


def _measure_backlog(facts: WindowFacts) -> Symptom:
    count = int(((facts.heights == NOT_INCLUDED) & (facts.arrivals < -3)).sum())
    sentence = f"this node has held {_count(count, 'pending payment')} for more than 3 block intervals"
    return Symptom(min(count, 20), sentence, facts.list_around(0, 0))


def _measure_payment_clump(facts: WindowFacts) -> Symptom:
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
            sentence = f"{count} payments arrived at once, as when a connection returns"
            best = Symptom(min(surprise[index], 30), sentence, facts.list_around(times[index], times[index]))
    return best


def _measure_traffic(facts: WindowFacts) -> Symptom:
    return Symptom(min((facts.arrivals > -facts.span).sum() / facts.span, 8))


class Feature(NamedTuple):
    """One input of the model."""

    measure: Callable[[WindowFacts], Symptom]
    causes: tuple[str, ...] = ()
    """The causes for which it is given as a reason. A sign of "outside" also speaks against all others."""
    is_low_bad: bool = False
    subject: str = ""
    """Features with the same subject say much the same, so only one of them is given as a reason."""
    notable: float = 0
    """A lower value is not worth giving as a reason, even if it is rare."""
    is_proof: bool = False
    """Whether it proves that a rule was broken, which none of the named causes does."""

    def is_unusual(self, value: float, usual: float) -> bool:
        """Return whether a value is beyond the usual limit, on the bad side."""
        return value < usual if self.is_low_bad else value > usual and value >= self.notable


FEATURES: Final = {
    "stale_share": Feature(_measure_stale_share, ("slow", "selfish-mining", "partition"), subject="forks"),
    "recent_races": Feature(_measure_recent_races, ("slow",), subject="forks"),
    "stale_branch": Feature(_measure_stale_branch, ("partition", "double-spend", "selfish-mining"), notable=3),
    "reorgs": Feature(_measure_reorgs, ("selfish-mining", "slow")),
    "challenger": Feature(_measure_challenger, ("selfish-mining",), subject="answers"),
    "held_blocks": Feature(_measure_held_blocks, ("selfish-mining",), subject="answers"),
    "own_batches": Feature(_measure_own_batches, ("selfish-mining", "double-spend")),
    "mixed_batch": Feature(_measure_mixed_batch, ("partition",)),
    "latest_rival": Feature(_measure_latest_rival, ("partition",), notable=0.3),
    "reversed_payments": Feature(_measure_reversed_payments, ("double-spend",)),
    "twin_blocks": Feature(_measure_twin_blocks, is_proof=True),
    "rejected_blocks": Feature(_measure_rejected_blocks, is_proof=True),
    "convictions": Feature(_measure_convictions, is_proof=True),
    "boycott": Feature(_measure_boycott, ("censorship",), notable=2),
    "lasting_rival": Feature(_measure_lasting_rival, ("outside",), notable=2),
    "uneven_timing": Feature(_measure_uneven_timing, ("outside",), subject="timing", notable=0.7),
    "outdated_blocks": Feature(_measure_outdated_blocks, ("outside", "selfish-mining"), subject="timing", notable=2),
    "overtaken": Feature(_measure_overtaken, ("censorship",)),
    "growth": Feature(
        lambda facts: _measure_growth(facts, facts.span), ("partition", "slow"), is_low_bad=True, subject="pace"
    ),
    "recent_growth": Feature(
        lambda facts: _measure_growth(facts, RECENT), ("partition", "slow"), is_low_bad=True, subject="pace"
    ),
    "longest_gap": Feature(_measure_longest_gap, ("partition", "slow"), subject="pace", notable=4),
    "standstill": Feature(_measure_standstill, ("partition",), subject="pace", notable=4),
    "quiet": Feature(_measure_quiet, ("partition",), subject="pace", notable=8),
    "slowest_stretch": Feature(_measure_slowest_stretch, ("partition",), is_low_bad=True, subject="pace"),
    "absent_producers": Feature(_measure_absent_producers, ("partition",), subject="silence"),
    "lasting_silence": Feature(_measure_lasting_silence, ("partition",), subject="silence"),
    "slowdown": Feature(_measure_slowdown),
    "lateness": Feature(_measure_lateness, ("slow",)),
    "empty_blocks": Feature(_measure_empty_blocks, ("censorship",)),
    "recent_skips": Feature(_measure_recent_skips, ("censorship",)),
    "worst_skip": Feature(_measure_worst_skip, ("censorship",)),
    "partial_skips": Feature(_measure_partial_skips, ("slow", "partition")),
    "delay": Feature(_measure_delay, ("slow",)),
    "full_blocks": Feature(lambda facts: _measure_full_blocks(facts, WINDOW), ("slow",), subject="full", notable=0.3),
    "recent_full_blocks": Feature(
        lambda facts: _measure_full_blocks(facts, RECENT_BLOCKS), ("slow",), subject="full", notable=0.3
    ),
    "demand": Feature(_measure_demand, ("slow",), notable=0.6),
    "backlog": Feature(_measure_backlog, ("slow", "censorship", "partition")),
    "payment_clump": Feature(_measure_payment_clump, ("partition",), notable=5),
    "absent_senders": Feature(_measure_absent_senders, ("partition",), subject="silence"),
    "traffic": Feature(_measure_traffic),
    "span": Feature(lambda facts: Symptom(facts.span / WINDOW)),
    "past_convictions": Feature(_measure_past_convictions, ("outside",)),
}


def measure_features(observation: Observation) -> dict[str, Symptom]:
    """Return the evidence for each of FEATURES."""
    facts = WindowFacts(observation)
    return {name: feature.measure(facts) for name, feature in FEATURES.items()}
