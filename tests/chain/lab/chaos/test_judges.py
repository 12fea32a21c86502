"""The checks of mempools, links and fork choices pass a sound engine at their limits, and fail a broken one."""

from dataclasses import replace
from typing import Any

import numpy as np
import pytest

from chain.consensus import fork_choice
from chain.lab.chaos.links import list_periods
from chain.lab.chaos.plans import Plan, draw_plan
from chain.lab.chaos.steps import TimedCommand
from chain.lab.chaos.travel import Travel
from chain.lab.chaos.trials import run_trial
from chain.lab.chaos.violation import Violation
from chain.ledger import block_building, block_run
from chain.ledger.multisig import Policy
from chain.network import network
from chain.network.links import Links
from chain.network.propagation import Spread
from chain.node.transactions import TransactionTable
from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.units import MILLISECOND, SECOND, Span, TimeUs

HOP_US = 100 * MILLISECOND


def build_plan(commands: dict[int, c.Command], protocol: str = "proof-of-work", **consensus: Any) -> Plan:
    table = {
        "name": "chaos",
        "seed": 3,
        "network": {"nodes": 4, "topology": "complete", "delay_model": "constant", "delay_us": HOP_US},
        "consensus": {"protocol": protocol, "interval": "2s"} | (consensus or {"grind_hashes": 0}),
        "traffic": {"rate_per_s": 0.5, "people": 8},
    }
    steps = tuple(TimedCommand(TimeUs(at_s * SECOND + 1), command) for at_s, command in commands.items())
    return Plan(table, steps, replay="never", checks_refusals=False)


def find_failure(plan: Plan) -> str:
    failure = run_trial(plan).failure
    return "" if failure is None else f"{failure.check}: {failure.message}"


def draw_rush() -> Plan:
    return replace(draw_plan(90210, 0), detour=None, replay="never", checks_refusals=False, switch_to="")


def test_an_undone_payment_must_return(monkeypatch: pytest.MonkeyPatch) -> None:
    blocks = {20: c.MineBlock(0), 21: c.MineBlock(3), 22: c.MineBlock(3), 23: c.MineBlock(3)}
    plan = build_plan({1: c.Partition(groups=((0, 1),))} | blocks, mining="manual")
    assert find_failure(plan) == ""
    follow = TransactionTable._follow

    def lose_payments(table: TransactionTable, *arguments: Any) -> None:
        before = set(table.open)
        follow(table, *arguments)
        table.open = {index: record for index, record in table.open.items() if index in before}

    monkeypatch.setattr(TransactionTable, "_follow", lose_payments)
    assert "pending transactions lack" in find_failure(plan)


def test_a_block_must_take_the_best_tips(monkeypatch: pytest.MonkeyPatch) -> None:
    assert find_failure(draw_rush()) == ""
    monkeypatch.setattr(block_building, "compute_effective_tip", lambda _cap, tip, _fee: -tip)
    assert find_failure(draw_rush()).startswith("mempool: the transactions of block")


def test_a_time_lock_must_hold(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(block_run, "check_unlocked", lambda *_: None)
    assert "still locked" in find_failure(build_plan({}))


def test_a_rush_fills_blocks_and_spends_from_a_locked_account() -> None:
    plan = draw_rush()
    run = build(convert_scenario(plan.table))
    for step in plan.steps:
        if isinstance(step.command, c.SubmitTransaction):
            run.run_until(Span(step.at_us))
            run.submit(step.command)
    run.run_until("70s")
    assert "ledger/locked" in {record.rule for record in run.history.records}
    bodies = [[signed.transaction for signed in block.block.transactions] for block in run.world.tree.records]
    assert any(isinstance(payment.authority, Policy) for body in bodies for payment in body)
    assert any(len({payment.max_tip_per_gas for payment in body}) > 1 for body in bodies)


@pytest.mark.parametrize(("factor", "complaint"), [(0, "too soon"), (2, "too late")])
def test_a_lag_must_delay_by_its_span(monkeypatch: pytest.MonkeyPatch, factor: int, complaint: str) -> None:
    plan = build_plan({5: c.Lag(where="n01", by="1s", duration="20s")})
    assert find_failure(plan) == ""
    set_faults = Links.set_faults

    def scale_lag(links: Links, now_us: int, closed: Any, extra_us: Any, *others: Any) -> None:
        set_faults(links, now_us, closed, factor * extra_us, *others)

    monkeypatch.setattr(network.Network, "set_faults", network._changing(scale_lag))
    assert find_failure(plan).endswith(complaint)


@pytest.mark.parametrize(
    ("command", "after_us", "delay_us", "complaint"),
    [
        (c.SetLag(1, SECOND), -1, HOP_US, ""),
        (c.SetLag(1, SECOND), 1, HOP_US + SECOND - 1, "1 µs too soon"),
        (c.SetLag(1, SECOND), 1, HOP_US + SECOND, ""),
        (c.SetLag(1, SECOND), 1, HOP_US + SECOND + 1, "1 µs too late"),
        (c.Partition(where="n01"), -HOP_US, HOP_US, ""),
        (c.Partition(where="n01"), 1 - HOP_US, HOP_US, "over no open link"),
        (c.StopNode(0), -1, HOP_US, ""),
        (c.StopNode(0), 1, HOP_US, "over no open link"),
        (c.StopNode(1), -1, HOP_US, "over no open link"),
    ],
)
def test_judges_a_hop_to_the_microsecond(command: c.Command, after_us: int, delay_us: int, complaint: str) -> None:
    run = build(convert_scenario(build_plan({}).table))
    run.run_until("1s")
    run.submit(command)
    sent_us = run.now_us + after_us
    spread = Spread(b"", 0, sent_us, 100, "message", True, np.zeros(4, np.int64), np.zeros(4, np.int16))
    found = ""
    try:
        Travel(run.world, list_periods(run.world)).check_hop(spread, 0, 1, sent_us, sent_us + delay_us)
    except Violation as violation:
        found = str(violation).partition("to n01 ")[2]
    assert found == complaint


def test_a_hold_must_hold(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = build_plan({5: c.HoldMessages((0, 2, 3), (1,), span_us=10 * SECOND, release_us=20 * SECOND)})
    assert find_failure(plan) == ""
    monkeypatch.setattr(network, "apply_holds", lambda _holds, _origin, arrival: arrival)
    assert find_failure(plan).endswith("is not held back from n01")


def test_a_vote_must_count_for_the_ancestors_of_its_block(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = replace(draw_plan(90210, 11), replay="never")
    assert plan.protocol == "proof-of-stake"
    assert find_failure(plan) == ""
    descend = fork_choice._descend

    def count_direct_votes(start: Any, known: Any, votes: Any, is_viable: Any) -> Any:
        direct = {index: vote for index, vote in votes.items() if vote[0].parent is start}
        return descend(start, known, direct, is_viable)

    monkeypatch.setattr(fork_choice, "_descend", count_direct_votes)
    assert " builds on " in find_failure(plan)


def test_a_message_that_was_refused_may_be_sent_again_once_it_is_valid() -> None:
    table = {
        "name": "chaos",
        "seed": 8064989767734935234,
        "network": {
            "nodes": 5,
            "topology": "explicit",
            "edges": [[0, 1], [1, 2], [2, 3], [3, 4]],
            "delay_model": "constant",
        },
        "consensus": {"protocol": "tendermint", "interval": "2s", "unbonding": "20s"},
        "nodes": {"stakes_coins": [32, 64, 96, 32, 32]},
        "traffic": {"rate_per_s": 0.2, "people": 8},
        "account": [{"address": "0x1470f07a2f88ba3f576150276937699b7c7ba999", "coins": 1000}],
    }
    steps = (
        TimedCommand(TimeUs(5_038_943), c.Stop(where="minority", duration="40s")),
        TimedCommand(TimeUs(28_892_841), c.StartTwin(3, 4)),
        TimedCommand(TimeUs(44_439_279), c.StartTwin(0, 4)),
    )
    assert find_failure(Plan(table, steps, checks_refusals=False)) == ""
