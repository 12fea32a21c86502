"""``chainroom check``: the criteria of each row, and its wording."""

import os
import runpy
from dataclasses import replace

import pytest

from app.cli.sources import read_scenario
from chain.adversary.double_spending import DoubleSpending
from chain.adversary.selfish_mining import Selfish
from chain.consensus.validator_rewards import FORKS
from chain.errors import InvalidInput
from chain.lab import checks_stake
from chain.lab.all_checks import CHECKS
from chain.lab.checks import Check, CheckContext, Outcome, compute_row, compute_share_outcome

KEYS = ["name", "source", "expected", "measured", "samples", "z", "tolerance", "verdict", "run"]


def build_bench(seed: int = 7) -> CheckContext:
    return CheckContext(seed, True, read_scenario)


def judge(value: float, tolerance: float, error: float | None, published_error: float = 0.0) -> str:
    check = Check("a", "b", 100.0, tolerance, lambda _: Outcome(value, 1, error), published_error=published_error)
    verdict: str = compute_row(check, build_bench())["verdict"]
    return verdict


@pytest.mark.parametrize(
    ("value", "tolerance", "error", "verdict"),
    [
        (104.0, 0.05, None, "ok"),
        (105.0, 0.05, None, "ok"),
        (104.0, 0.05, 1.0, "ok"),
        (106.0, 0.05, None, "outside"),
        (104.0, 0.05, 1.01, "ok"),
        (104.0, 0.05, 0.99, "outside"),
        (96.0, 0.05, 0.99, "outside"),
        (106.0, 0.05, 100.0, "outside"),
        (100.0, 0.0, None, "ok"),
        (100.000001, 0.0, None, "outside"),
    ],
)
def test_a_check_passes_within_tolerance_and_four_standard_errors(
    value: float, tolerance: float, error: float | None, verdict: str
) -> None:
    assert judge(value, tolerance, error) == verdict


def test_the_published_error_widens_the_allowed_range() -> None:
    assert judge(110.0, 0.2, 1.0) == "outside"
    assert judge(110.0, 0.2, 1.0, published_error=3.0) == "ok"


def test_a_quick_run_may_have_a_wider_tolerance() -> None:
    check = Check("a", "b", 100.0, 0.05, lambda _: Outcome(110.0), quick_tolerance=0.2)
    assert compute_row(check, build_bench())["tolerance"] == 0.2
    assert compute_row(check, CheckContext(7, False, read_scenario))["verdict"] == "outside"


@pytest.mark.parametrize("key", ["tolerance", "quick_tolerance"])
def test_refuses_a_tolerance_that_admits_zero(key: str) -> None:
    replace(CHECKS[0], **{key: 0.99})
    with pytest.raises(InvalidInput, match="measuring nothing fails"):
        replace(CHECKS[0], **{key: 1})


def test_every_row_fails_if_it_measures_zero() -> None:
    rows = [compute_row(replace(check, measure=lambda _: Outcome(0)), build_bench()) for check in CHECKS]
    assert [row["name"] for row in rows if row["verdict"] == "ok"] == []


def judge_rows(name: str) -> set[tuple[str, str]]:
    bench = build_bench()
    rows = [compute_row(check, bench) for check in CHECKS if name in check.name]
    return {(row["run"], row["verdict"]) for row in rows}


def test_a_wrong_constant_does_not_move_the_expected_value(monkeypatch: pytest.MonkeyPatch) -> None:
    for fork, constants in FORKS.items():
        monkeypatch.setitem(FORKS, fork, (7, *constants[1:]))
    checks = runpy.run_path(checks_stake.__file__)["CHECKS"]
    verdicts = [compute_row(check, build_bench())["verdict"] for check in checks if "slashing at once" in check.name]
    assert verdicts == ["outside"] * 4


@pytest.mark.slow
@pytest.mark.skipif(not os.environ.get("CHAINROOM_FULL"), reason="needs CHAINROOM_FULL=1")
@pytest.mark.parametrize(
    ("name", "attacker", "method", "mistake"),
    [
        ("double spend in a network", DoubleSpending, "count_confirmations", lambda miner, view: 2),
        ("0.4000 in a network", Selfish, "react", Selfish.show),
    ],
)
def test_notices_an_attacker_who_publishes_too_early(monkeypatch, name, attacker, method, mistake) -> None:
    assert judge_rows(name) == {("network", "ok")}
    monkeypatch.setattr(attacker, method, mistake)
    assert judge_rows(name) == {("network", "outside")}


def test_a_proportion_of_zero_still_has_an_error() -> None:
    assert compute_share_outcome(0, 100) == Outcome(0.0, 100, 0.01)


def test_there_are_enough_rows_and_each_names_its_source() -> None:
    names = [check.name for check in CHECKS]
    assert len(set(names)) == len(names) >= 60
    assert sum(check.is_quick for check in CHECKS) >= 30
    assert all(check.source and check.tolerance >= 0 for check in CHECKS)
    assert not [
        check.name for check in CHECKS if check.quick_tolerance is not None and check.quick_tolerance < check.tolerance
    ]


@pytest.fixture(scope="module")
def bench() -> CheckContext:
    """Some rows share a run, as in the command."""
    return build_bench(seed=11)


EXACT = [check for check in CHECKS if check.tolerance == 0 and check.is_quick]


@pytest.mark.parametrize("check", EXACT, ids=[check.name for check in EXACT])
def test_exact_rows_are_exact_on_any_seed(bench: CheckContext, check: Check) -> None:
    row = compute_row(check, bench)
    assert list(row) == KEYS
    assert row["verdict"] == "ok", row
    assert row["measured"] == row["expected"]
    wrong = replace(check, expected=check.expected + 1, measure=lambda _: Outcome(row["measured"]))
    assert compute_row(wrong, build_bench())["verdict"] == "outside"


APPROXIMATE = [check for check in CHECKS if check.tolerance > 0 and "epochs of leak" in check.name]


@pytest.mark.parametrize("check", APPROXIMATE[::3], ids=[check.name for check in APPROXIMATE[::3]])
def test_without_randomness_approximations_hold_on_any_seed(bench: CheckContext, check: Check) -> None:
    row = compute_row(check, bench)
    assert (row["verdict"], row["z"]) == ("ok", None)


RANDOM = [check for check in CHECKS if check.tolerance > 0 and check.is_quick and check not in APPROXIMATE]
STATISTICAL = [check for check in RANDOM if "propos" not in check.name]
SOME = STATISTICAL[::3] if os.environ.get("CHAINROOM_FULL") else STATISTICAL[7::12]


@pytest.mark.slow
@pytest.mark.parametrize("check", SOME, ids=[check.name for check in SOME])
def test_some_statistical_rows_hold_on_another_seed(check: Check) -> None:
    assert compute_row(check, build_bench(seed=23))["verdict"] == "ok"
