"""Budgets of work."""

import pytest

from chain.contracts.evm import Account, Context, MemoryHost, Message, Mode, execute_message
from chain.errors import TooMuchWork
from chain.scenario import build, load_scenario
from chain.work import Job, finish, limit_job, limit_work, spend

CONTRACT = b"\xc0" * 20
LOOP = bytes.fromhex("5b5f56")


def loop(gas: int, mode: Mode = Mode.AUTO) -> None:
    host = MemoryHost({CONTRACT: Account(0, 0)}, {CONTRACT: LOOP})
    execute_message(host, Context(), Message(sender=b"\1" * 20, target=CONTRACT, gas=gas), mode=mode)


def test_a_run_costs_the_same_each_time_and_is_not_changed_by_counting() -> None:
    results = set()
    for _ in range(2):
        with limit_work(10**9, "") as budget:
            run = build(load_scenario("[traffic]\nrate_per_s = 1", "plain"))
            run.run_until("1m")
        results.add((budget.spent, run.compute_digest()))
    [(_, digest)] = results
    free = build(run.scenario)
    free.run_until("1m")
    assert free.compute_digest() == digest


def test_an_endless_run_is_stopped() -> None:
    with pytest.raises(TooMuchWork, match="too long"), limit_work(50_000, "too long"):
        build(load_scenario("", "plain")).run_until("300d")


def test_contract_code_costs_its_gas_in_every_mode() -> None:
    costs = set()
    for mode in Mode:
        with limit_work(10**6, "") as budget:
            loop(200_000, mode)
        costs.add(budget.spent)
    assert costs == {40_000}


def test_endless_contract_code_is_not_begun() -> None:
    with pytest.raises(TooMuchWork), limit_work(10**6, ""):
        loop(10**15)


def test_work_counts_for_outer_limits_unless_it_is_separate() -> None:
    with pytest.raises(TooMuchWork, match="outer"), limit_work(5, "outer"), limit_work(100, "inner"):
        spend(6)
    with limit_work(5, "outer"), limit_work(100, "inner", is_separate=True):
        spend(6)


def test_a_separate_limit_applies_only_inside_another_and_allows_as_much() -> None:
    with limit_work(5, "inner", is_separate=True):
        spend(6)
    with limit_work(6, "outer"), limit_work(5, "inner", is_separate=True):
        spend(6)
    with pytest.raises(TooMuchWork, match="outer"), limit_work(6, "outer"), limit_work(5, "inner", is_separate=True):
        spend(7)


def test_the_slices_of_a_job_share_its_limit_but_not_the_work_between_them() -> None:
    def work() -> Job[str]:
        for share in (0.5, 1):
            spend(3)
            yield share
        return "result"

    assert finish(limit_job(work(), 6, ""), lambda _: spend(100)) == "result"
    with pytest.raises(TooMuchWork, match="too long"):
        finish(limit_job(work(), 5, "too long"))
