"""Released names of checks that were plain arithmetic, and are now tests. Only chain/released_names.py uses them."""

from typing import Final

from chain.consensus.validator_rewards import StakeConstants, compute_correlation_penalty
from chain.consensus.weak_subjectivity import compute_weak_subjectivity_period
from chain.lab.checks import CheckContext, Outcome, given
from chain.lab.checks_stake import STAKE

QBFT: Final = "EEA QBFT: ⌊(2n − 1)/3⌋ + 1"
RETARGET: Final = "Bitcoin Core, pow_tests"


@given
def exactly(_bench: CheckContext, value: float) -> Outcome:
    """Return a value that is already known."""
    return Outcome(value)


@given
def measure_correlation(_bench: CheckContext, slashed_per_cent: int) -> Outcome:
    """Return the correlation penalty for 32 coins if this percentage of the stake is slashed, in units."""
    return Outcome(compute_correlation_penalty(STAKE, slashed_per_cent * STAKE, 100 * STAKE, StakeConstants()))


@given
def measure_weak_subjectivity(_bench: CheckContext, validators: int, balance_coins: int) -> Outcome:
    """Return the weak subjectivity period in epochs."""
    return Outcome(compute_weak_subjectivity_period(validators, balance_coins, StakeConstants()))
