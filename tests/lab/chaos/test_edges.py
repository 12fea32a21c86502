"""A protocol that the self-test has never seen is judged by what it declares."""

from functools import partial

import pytest

from chain.consensus.base import Finality
from chain.consensus.registry import PROTOCOLS, ProtocolEntry
from chain.lab.chaos.plans import draw_plan
from chain.lab.chaos.trials import build_failed_run, run_trial, shrink
from chain.simulation import commands as c
from tests.lab.chaos import streamlet


def register(monkeypatch: pytest.MonkeyPatch, mistake: str = "") -> None:
    entry = ProtocolEntry(streamlet.Parameters, partial(streamlet.build, mistake=mistake))
    monkeypatch.setitem(PROTOCOLS, "streamlet", entry)


@pytest.mark.statistics
@pytest.mark.parametrize("mistake", ["simple majority", "final when notarised"])
def test_a_classic_mistake_fails_a_plan_that_the_correct_protocol_passes(
    monkeypatch: pytest.MonkeyPatch, mistake: str
) -> None:
    register(monkeypatch, mistake)
    plans = (draw_plan(1, number, "streamlet") for number in range(1, 100, 2))
    plan, failure = next((plan, failure) for plan in plans if (failure := run_trial(plan).failure))
    assert failure.check == "finality"
    shorter, failure = shrink(plan, failure)
    assert len(shorter.steps) <= 8
    if mistake == "simple majority":  # two majorities share a node, so it takes a liar
        assert {type(step.command) for step in shorter.steps} == {c.StartTwin, c.Partition}
    heights = [block.height for block in build_failed_run(shorter, failure).world.tree.records]
    assert len(set(heights)) < len(heights)
    register(monkeypatch)
    assert run_trial(plan).failure is None


def test_final_blocks_are_required_only_if_they_are_declared(monkeypatch: pytest.MonkeyPatch) -> None:
    register(monkeypatch)
    monkeypatch.setattr(streamlet.StreamletRules, "finalized", lambda _, view: view.heaviest().get_ancestor(0))
    plan = draw_plan(1, 1, "streamlet")
    assert run_trial(plan).failure.check == "progress"
    monkeypatch.setattr(streamlet.StreamletRules, "finality", Finality.NONE)
    assert run_trial(plan).failure is None
