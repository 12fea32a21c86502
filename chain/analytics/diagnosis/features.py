"""The numbers that the model gets, each with the sentence and the blocks that explain it.

All are computed from an ``Observation``. They are shares, lengths in block intervals, or strengths of evidence, so that
they mean the same on networks of any size and speed. Counts are capped: a partition of a day is just a partition.
"""

from collections.abc import Callable
from typing import Final, NamedTuple

from chain.analytics.diagnosis.observation import WINDOW, Observation
from chain.analytics.diagnosis.symptoms import forks, pace, payments, rules, timing
from chain.analytics.diagnosis.symptoms.facts import RECENT, RECENT_BLOCKS, Symptom, WindowFacts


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
    "stale_share": Feature(forks.measure_stale_share, ("slow", "selfish-mining", "partition"), subject="forks"),
    "recent_races": Feature(forks.measure_recent_races, ("slow",), subject="forks"),
    "stale_branch": Feature(forks.measure_stale_branch, ("partition", "double-spend", "selfish-mining"), notable=3),
    "reorgs": Feature(forks.measure_reorgs, ("selfish-mining", "slow")),
    "challenger": Feature(forks.measure_challenger, ("selfish-mining",), subject="answers"),
    "held_blocks": Feature(forks.measure_held_blocks, ("selfish-mining",), subject="answers"),
    "own_batches": Feature(forks.measure_own_batches, ("selfish-mining", "double-spend")),
    "mixed_batch": Feature(forks.measure_mixed_batch, ("partition",)),
    "latest_rival": Feature(forks.measure_latest_rival, ("partition",), notable=0.3),
    "reversed_payments": Feature(forks.measure_reversed_payments, ("double-spend",)),
    "twin_blocks": Feature(rules.measure_twin_blocks, is_proof=True),
    "rejected_blocks": Feature(rules.measure_rejected_blocks, is_proof=True),
    "convictions": Feature(rules.measure_convictions, is_proof=True),
    "boycott": Feature(forks.measure_boycott, ("censorship",), notable=2),
    "lasting_rival": Feature(forks.measure_lasting_rival, ("outside",), notable=2),
    "uneven_timing": Feature(timing.measure_uneven_timing, ("outside",), subject="timing", notable=0.7),
    "outdated_blocks": Feature(timing.measure_outdated_blocks, ("outside",), subject="timing", notable=2),
    "overtaken": Feature(payments.measure_overtaken, ("censorship",)),
    "growth": Feature(
        lambda facts: pace.measure_growth(facts, facts.span), ("partition", "slow"), is_low_bad=True, subject="pace"
    ),
    "recent_growth": Feature(
        lambda facts: pace.measure_growth(facts, RECENT), ("partition", "slow"), is_low_bad=True, subject="pace"
    ),
    "longest_gap": Feature(pace.measure_longest_gap, ("partition", "slow"), subject="pace", notable=4),
    "standstill": Feature(pace.measure_standstill, ("partition",), subject="pace", notable=4),
    "quiet": Feature(pace.measure_quiet, ("partition",), subject="pace", notable=8),
    "slowest_stretch": Feature(pace.measure_slowest_stretch, ("partition",), is_low_bad=True, subject="pace"),
    "absent_producers": Feature(pace.measure_absent_producers, ("partition",), subject="silence"),
    "lasting_silence": Feature(pace.measure_lasting_silence, ("partition",), subject="silence"),
    "slowdown": Feature(pace.measure_slowdown),
    "lateness": Feature(timing.measure_lateness, ("slow",)),
    "empty_blocks": Feature(payments.measure_empty_blocks, ("censorship",)),
    "recent_skips": Feature(payments.measure_recent_skips, ("censorship",)),
    "worst_skip": Feature(payments.measure_worst_skip, ("censorship",)),
    "partial_skips": Feature(payments.measure_partial_skips, ("slow", "partition")),
    "delay": Feature(payments.measure_delay, ("slow",)),
    "full_blocks": Feature(
        lambda facts: payments.measure_full_blocks(facts, WINDOW), ("overload",), subject="full", notable=0.3
    ),
    "recent_full_blocks": Feature(
        lambda facts: payments.measure_full_blocks(facts, RECENT_BLOCKS), ("overload",), subject="full", notable=0.3
    ),
    "demand": Feature(payments.measure_demand, ("overload",), notable=0.6),
    "backlog": Feature(payments.measure_backlog, ("slow", "overload", "censorship", "partition")),
    "payment_clump": Feature(payments.measure_payment_clump, ("partition",), notable=5),
    "absent_senders": Feature(pace.measure_absent_senders, ("partition",), subject="silence"),
    "traffic": Feature(payments.measure_traffic),
    "span": Feature(lambda facts: Symptom(facts.span / WINDOW)),
    "past_convictions": Feature(rules.measure_past_convictions, ("outside",)),
    "size_limits": Feature(rules.measure_size_limits, ("outside",)),
}


def measure_features(observation: Observation) -> dict[str, Symptom]:
    """Return the evidence for each of FEATURES."""
    facts = WindowFacts(observation)
    return {name: feature.measure(facts) for name, feature in FEATURES.items()}
