"""``chainroom check --chaos``."""

import json
import re
from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest
from click.testing import Result

from app.run.sharing import read_line
from app.views.lab.chaos import switch_protocol
from chain.consensus.raft_rules import RaftRules
from chain.lab.chaos.plans import draw_plan
from chain.lab.chaos.trials import run_trial
from chain.ledger.context import Reward
from chain.simulation import commands as c
from chain.simulation.world import World
from chain.units import SECOND, Span

Chainroom = Callable[..., Result]


def test_a_seeded_batch_passes(chainroom: Chainroom) -> None:
    result = chainroom("check", "--chaos", 24, "--seed", 1, "--json")
    report = json.loads(result.stdout)
    assert (result.exit_code, report["runs"], report["failures"]) == (0, 24, [])
    assert sum(row["progressed"] for row in report["protocols"]) >= 20
    assert sum(row["finality_held"] for row in report["protocols"]) >= 6


def test_prints_the_random_seed_it_chose(chainroom: Chainroom, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("secrets.randbelow", lambda limit: 77)
    result = chainroom("check", "--chaos", 1)
    assert "--seed 77" in result.stderr
    assert result.stdout.endswith("1 run passed with seed 77.\n")


def test_checks_the_run_that_a_switch_of_protocols_makes(monkeypatch: pytest.MonkeyPatch) -> None:
    plan = replace(draw_plan(1, 1, "proof-of-work"), steps=(), switch_to="raft")
    assert run_trial(plan, switch_protocol).failure is None
    monkeypatch.setattr(RaftRules, "compute_rewards", lambda *_: (Reward(bytes(20), 1),))
    failure = run_trial(plan, switch_protocol).failure
    assert failure.check == "supply"
    assert failure.message.startswith("after a switch to raft, block 1")


def test_rejects_the_options_of_the_other_checks(chainroom: Chainroom) -> None:
    assert chainroom("check", "--chaos", 1, "--quick").exit_code == 2


def test_prints_a_command_that_opens_the_run_just_before_an_exception(
    chainroom: Chainroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    seed = next(
        seed for seed in range(100) if any(type(step.command) is c.Lag for step in draw_plan(seed, 0).steps[2:])
    )
    record_command = World.record_command

    def fail_on_lag(world: World, command: Any) -> None:
        if isinstance(command, c.Lag):
            raise OverflowError("planted")
        record_command(world, command)

    monkeypatch.setattr(World, "record_command", fail_on_lag)
    result = chainroom("check", "--chaos", 1, "--seed", seed)
    assert result.exit_code == 1
    assert "exception: OverflowError: planted" in result.stdout
    assert re.findall(r"(?m)^ +[\d.]+ s  (.*)", result.stdout) == ["The command lag was issued."]
    text = result.stdout.split()[-1]
    assert chainroom("replay", text).exit_code == 0
    line = read_line(text)
    line.simulation.run_until(Span(line.at_us))
    with pytest.raises(OverflowError, match="planted"):
        line.simulation.run_until(Span(line.at_us + SECOND))
