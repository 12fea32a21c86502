"""An explanation says what the trace proves or what has happened, and its slice has all that it names."""

import re

import pytest

from chain.consensus.tendermint import TendermintAgent
from chain.consensus.tendermint_messages import NO_ROUND
from chain.lab.chaos.protocol_plans import draw_protocol_plan
from chain.lab.chaos.trials import run_trial
from chain.simulation import commands as c
from chain.trace.failures import explain_failure
from tests.chain.lab.chaos.workshop import solve
from tests.chain.trace import schedules
from tests.chain.trace.schedules import check_excerpt, hold, load, play, read_source

PBFT = {  # the schedule, the nodes, and the end of the reason
    "2f+1": (
        schedules.HALVES,
        6,
        r"^1a rested on at most n00 n02 n04, and 1b on at most n01 n03 n05: no honest node is in both\. "
        r"A quorum of 3 is too small: 6 nodes, of which 1 may lie, need 4\.",
    ),
    "forgets-prepared": (
        schedules.TWO_WITNESSES,
        4,
        r"Honest n0[02] sent Prepare for 1b in view 1 at 8\.\d s, then Prepare for 1c in view 2 at [\d.]+ s\. "
        r"Around then, it also sent .*Commit v1 1b, ViewChange v2, NewView v2.*",
    ),
    "oldest-prepared": (
        schedules.TWO_WITNESSES,
        4,
        r"Honest n02 sent Prepare for 1b in view 1 at 8\.1 s, then Prepare for 1a in view 2 at [\d.]+ s\. "
        r"Around then, it also sent .*Commit v1 1b, ViewChange v2, NewView v2.*",
    ),
    "no-commit-phase": (
        schedules.TWO_WITNESSES,
        4,
        r"^n03 had Prepare v0 1a from n0\d n0\d n0\d, and n02 had Prepare v1 1b from n00 n01 n02\. Honest .*",
    ),
    "votes-while-changing": (
        schedules.LATE_PROPOSAL,
        4,
        r"Honest n01 sent Prepare for 1a in view 0 at 6\.\d s, .* it also sent ViewChange v1, Commit v0 1a, .*",
    ),
    "prepares-twice": (
        schedules.TWO_PROPOSALS,
        5,
        r"Honest n0\d sent Prepare twice in view 0: for 1a at 2\.1 s, and for 1b at 2\.4 s\..*",
    ),
}


def list_labels(trace) -> set[str]:
    return {message.label for message in trace.messages.values()}


@pytest.mark.parametrize("mistake", PBFT)
def test_tells_each_mistake_in_pbft(mistake) -> None:
    schedule, nodes, reason = PBFT[mistake]
    explanation = explain_failure(play(load(read_source("pbft", mistake)), schedule, 22, nodes))
    assert re.fullmatch(r"(n0\d) finalised \d\w, and (?!\1)n0\d finalised its rival \d\w\.", explanation.headline)
    assert re.search(f"{reason}$", explanation.reason)
    assert len(explanation.slice.steps) <= 30 < len(explanation.whole.steps)
    check_excerpt(explanation)


@pytest.mark.parametrize("mistake", ["2f+1", "oldest-prepared", "votes-while-changing"])
def test_finds_nothing_to_explain_in_a_correct_pbft(mistake) -> None:
    schedule, nodes, _ = PBFT[mistake]
    assert explain_failure(play(load(read_source("pbft")), schedule, 18, nodes)) is None


def test_shows_the_step_that_chose_the_older_block() -> None:
    explanation = explain_failure(play(load(read_source("pbft", "oldest-prepared")), schedules.TWO_WITNESSES, 22))
    changes = [change[:3] for step in explanation.slice.steps for change in step.changes]
    assert any(name == "carried" and after == "(1, 0, 1a)" for name, _, after in changes)


SECRET_QUORUM = [hold("023", "123", 1, 3), hold("0", "123", 3)]
"""Only n00 gets the votes of epoch 1 in the starter."""


def test_tells_on_which_votes_a_block_was_finalised() -> None:
    explanation = explain_failure(play(load(solve(find_final="tip")), SECRET_QUORUM, 5))
    assert re.match(r"n00 had Vote e1 1a from( n0\d){3}, and n03 had Vote e2 1b from n01 n02 n03", explanation.reason)
    check_excerpt(explanation)


def test_names_the_last_change_of_sides() -> None:
    schedule = [
        *(hold("123", "0", 1, 3), hold("3", "12", 1, 3, 5.9)),  # only n03 sees 1a notarised in time
        *(hold("012", "3", 3, 5), hold("0", "12", 3, 5, 7.9)),  # only n00 sees 1b notarised in time
        *(hold("123", "0", 5, 7), hold("12", "12", 5.95, 7)),  # only n03 sees 2a notarised
    ]
    explanation = explain_failure(play(load(solve(find_final="tip.parent")), schedule, 9))
    assert re.search(r"Honest n0[12] sent Vote for 2a in epoch 3 .*, then Vote for 2b in epoch 4", explanation.reason)
    check_excerpt(explanation)


def test_explains_a_conflict_in_a_shipped_protocol(monkeypatch) -> None:
    start_round = TendermintAgent._start_round

    def forget_lock(agent, view, round_):
        agent.locked_round = agent.valid_round = NO_ROUND
        return start_round(agent, view, round_)

    monkeypatch.setattr(TendermintAgent, "_start_round", forget_lock)
    schedule = [hold("0", "3", 4), hold("12", "3", 4, 9, 9), hold("0", "12", 5.2)]
    explanation = explain_failure(play("tendermint", schedule, 25))
    assert re.search(
        r"Honest n0[12] sent Prevote for 1a in round 0 .* 1b in round 1 .* Precommit r0 1a", explanation.reason
    )
    check_excerpt(explanation)


def test_explains_finality_that_the_rules_compute() -> None:
    source = solve(find_final="None") + "Rules.finalized = Rules.head\n"
    explanation = explain_failure(play(load(source), SECRET_QUORUM, 5))
    assert explanation.headline.startswith("n00 finalised 1a, and ")
    assert explanation.reason.startswith("n00 had Vote e1 1a from ")
    assert "Vote e1 1a" in list_labels(explanation.slice)


def test_a_standstill_shows_the_last_attempts_and_says_what_each_node_lacks() -> None:
    source = solve(2, count_needed_votes="node_count")
    explanation = explain_failure(play(load(source), [(5, c.Stop(where="n00"))], 31, name="failed-progress"))
    assert explanation.reason == "Progress ended with block 2a, from 4.0 s."
    assert explanation.details == (
        "Every running node awaits ('vote', 3j) (it has 3 of 4), last sent Vote e15 3j and waits for timer epoch.",
        "n00 is off.",
    )
    check_excerpt(explanation)


def test_a_standstill_of_busy_nodes_shows_what_it_names(monkeypatch) -> None:
    monkeypatch.setattr("chain.trace.failures.STANDSTILL_STEPS", 20)
    source = solve(2, count_needed_votes="node_count")
    explanation = explain_failure(play(load(source), [(5, c.Stop(where="n00"))], 61, name="failed-progress"))
    assert explanation.reason == "Progress ended with block 2a, from 4.0 s."
    assert "last sent Vote e30" in explanation.details[0]
    check_excerpt(explanation)


def test_a_node_that_has_returned_is_not_called_off() -> None:
    schedule = [(3, c.Stop(where="n00", duration="4s")), (9, c.Stop(where="n01"))]
    for count, off in ((1, []), (2, ["n01 is off."])):
        explanation = explain_failure(play(load(solve(may_vote="False")), schedule[:count], 25, name="failed-progress"))
        assert [sentence for sentence in explanation.details if " off" in sentence] == off
        assert ("Every running node" in explanation.details[0]) == (count == 2)


def test_a_standstill_counts_votes_that_no_await_counts() -> None:
    source = read_source("pbft").replace("PATIENCE = 3", "PATIENCE = 100")
    explanation = explain_failure(play(load(source), [(3, c.Stop(where="n02 n03"))], 30, name="failed-progress"))
    assert explanation.details[0].startswith("Every running node last sent Prepare v0 2a (it has 2 of these) and")


def test_a_run_that_makes_progress_is_no_standstill() -> None:
    explanation = explain_failure(play(load(solve(1)), [], 30, name="failed-progress"))
    assert (explanation.reason, explanation.details) == ("", ())


def test_the_search_leaves_an_outdated_quorum_with_the_rivals(monkeypatch) -> None:
    monkeypatch.setattr("chain.lab.chaos.hunting.EFFORT", 0)  # only the attempt that comes after the usual ones
    plan = draw_protocol_plan(1, 14, load(read_source("pbft", "oldest-prepared")))
    assert run_trial(plan).failure.check == "finality"
