"""Rows that the table of an earlier release had. ``chainroom check --only`` still runs them by their names.

Most are plain arithmetic, or one half of a present row. Some are present rows under a former name.
"""

from dataclasses import replace
from functools import partial
from typing import Final

from chain.consensus.difficulty import compute_next_bits
from chain.consensus.quorums import compute_max_faulty, compute_qbft_quorum, compute_quorum
from chain.consensus.snowball import ALPHA, K
from chain.consensus.validator_rewards import StakeConstants, compute_correlation_penalty
from chain.consensus.weak_subjectivity import compute_weak_subjectivity_period
from chain.lab.checks import Check, CheckContext, Outcome, given
from chain.lab.checks_stake import SPECIFICATION, STAKE, measure_quorum
from chain.lab.checks_stale import RARE_INTERVALS_S, build_race_check
from chain.lab.checks_votes import QUORUM, measure_halt
from chain.lab.checks_work import measure_hops
from chain.ledger.fees import compute_base_fee
from chain.theory.double_spend import compute_nakamoto
from chain.theory.voting import compute_query_chance

QBFT: Final = "EEA QBFT: ⌊(2n − 1)/3⌋ + 1"
RETARGET: Final = "Bitcoin Core, pow_tests"
RAFT: Final = "Ongaro & Ousterhout 2014"
RARE_TOLERANCE: Final = 0.8
"""Each published value rests on 3 to 25 stale blocks, and the model is 63 % below one of them."""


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


def _compare(name: str, source: str, expected: float, computed: float) -> Check:
    """Return a row that compares the result of a formula with its published value."""
    return Check(name, source, expected, tolerance=0, measure=exactly(computed))


FORMER_CHECKS: Final = (
    _compare("retarget of block 32256", RETARGET, 0x1D00D86A, compute_next_bits(0x1D00FFFF, 1022578, 1209600)),
    _compare("retarget at the limit", RETARGET, 0x1D00FFFF, compute_next_bits(0x1D00FFFF, 2055491, 1209600)),
    _compare(
        "catching up from 6 behind, q = 0.1", "Nakamoto, section 11", 0.0002428, round(compute_nakamoto(0.1, 6), 7)
    ),
    *(
        _compare(
            name=f"base fee after {gas_used} of 20000000 gas",
            source="EIP-1559, vectors",
            expected=fee,
            computed=compute_base_fee(20_000_000, gas_used, 10**9),
        )
        for gas_used, fee in ((10_000_000, 10**9), (9_000_000, 987_500_000), (11_000_000, 1_012_500_000))
    ),
    Check(
        name="mean distance of 1000 nodes of degree 8, hops",
        source="configuration model",
        expected=3.6044,
        tolerance=0.02,
        measure=partial(measure_hops, degree=8),
        published_error=0.02,
    ),
    *(
        replace(build_race_check(interval_s, has_relay=True), tolerance=RARE_TOLERANCE, quick_tolerance=None)
        for interval_s in RARE_INTERVALS_S
    ),
    *(
        Check(f"{12 - away} of 12 validators finalise", source, expected, tolerance=0, measure=measure_quorum(away))
        for away, source, expected in ((4, "two thirds of the stake", 1), (5, "one fewer than two thirds", 0))
    ),
    *(
        Check(
            name=f"correlation penalty, {per_cent} % slashed, units",
            source=f"{SPECIFICATION}: 3 × the slashed share",
            expected=penalty,
            tolerance=0,
            measure=measure_correlation(per_cent),
        )
        for per_cent, penalty in ((1, 960_000_000), (10, 9_600_000_000), (34, 32_000_000_000))
    ),
    *(
        Check(
            name=f"weak subjectivity, {count} × {balance} ETH, epochs",
            source=f"{SPECIFICATION}, phase0/weak-subjectivity",
            expected=epochs,
            tolerance=0,
            measure=measure_weak_subjectivity(count, balance),
        )
        for balance, count, epochs in ((28, 32_768, 504), (28, 65_536, 752), (28, 131_072, 1248), (32, 1_048_576, 3532))
    ),
    _compare("quorum of 100, Tendermint", QUORUM, 67, compute_quorum(100)),
    _compare("quorum of 4, QBFT", QBFT, 3, compute_qbft_quorum(4)),
    _compare("quorum of 6, QBFT", QBFT, 4, compute_qbft_quorum(6)),
    _compare("Byzantine validators tolerated of 100", "n > 3f", 33, compute_max_faulty(100)),
    *(
        Check(name, source, expected, tolerance=0, measure=measure_halt(protocol, 6, away))
        for name, source, expected, protocol, away in (
            ("Tendermint continues with 4 of 6 validators", "a third is too many", 0, "tendermint", 2),
            ("Tendermint continues with 5 of 6 validators", "fewer than a third", 1, "tendermint", 1),
            ("Raft continues with 3 of 6 members", RAFT, 0, "raft", 3),
            ("Raft continues with 4 of 6 members", RAFT, 1, "raft", 2),
        )
    ),
    *(
        _compare(
            name=f"query of 20 among {share}, 15 agree",
            source="binomial law",
            expected=chance,
            computed=round(compute_query_chance(share, K, ALPHA), 6),
        )
        for share, chance in ((0.6, 0.125599), (0.8, 0.804208))
    ),
)

FORMER_NAMES: Final = {
    "a network of 100 EH/s at 50 J/TH, TWh per year": "a network of 100 EH/s at 50 J/TH, TWh a year",
    "energy of miners with a changing hash rate, kWh": "energy of miners that change, kWh",
    "messages per height, 4 validators, Tendermint": "messages a height, 4 validators, Tendermint",
    "messages per height, 7 validators, Tendermint": "messages a height, 7 validators, Tendermint",
    "messages per second, 7 members, Raft": "messages a second, 7 members, Raft",
    "Tendermint continues with 4 of 6 validators": "4 of 6 are no quorum: Tendermint goes on",
    "Tendermint continues with 5 of 6 validators": "5 of 6 are a quorum: Tendermint goes on",
    "Raft continues with 3 of 6 members": "3 of 6 are no majority: Raft goes on",
    "Raft continues with 4 of 6 members": "4 of 6 are a majority: Raft goes on",
    "difficulty per block, all in turn, Clique": "difficulty a block, all in turn, Clique",
    "blocks between those of the same signer, Clique": "blocks from one of a signer to its next, Clique",
}
"""What 0.1.0 and 0.2.0 called a row, by its latest name."""
