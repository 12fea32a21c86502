"""Two protocols that the tester was not made for: it passes them, and says nothing false about their mistakes."""

import os
import re

import pytest

from chain.lab.chaos.protocol_plans import draw_protocol_plan
from chain.lab.chaos.trials import build_failed_run, run_trial, shrink
from chain.simulation import commands as c
from chain.trace.failures import explain_failure
from chainroom import check_protocol
from tests.chain.lab.chaos.workshop import solve
from tests.chain.trace.schedules import check_excerpt, hold, load, play, read_source

pytestmark = pytest.mark.slow
IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
LATE_QUORUM = [hold("023", "013", 1, 3, 4.05), hold("03", "2", 1, 3)]
"""The votes of Simplex's first round arrive just after its timeout, and never at the next leader."""
MISTAKES = [  # the protocol, the mistake, the tester's run with seed 1 or a schedule, and what a student needs to read
    ("simplex", "final-when-notarised", 1, r"had Notarize r\d+ \w+ from .* had Notarize r\d+ \w+ from"),
    ("simplex", "votes-twice", 11, r"Honest n0\d sent Notarize twice in round"),
    ("simplex", "majority", 1, r"had Seen r\d+ \w+ from( \S+){3}, .* from( \S+){3}\. No honest|of 3 is too small"),
    ("simplex", "skips-and-confirms", LATE_QUORUM, r"it also sent .*Skip r1, Seen r1 1a"),
    ("simplex", "skips-with-all", [(0.5, c.Stop(where="n02"))], r"awaits \('Skip', 2\).* \(it has 3 of 4\)"),
    ("jolteon", "one-chain", 2, r"finalised (\w+), .* had Vote v\d+ \1 from"),
    ("jolteon", "reports-nothing", 2, r"Honest n0\d sent Vote .*, then Vote .* Timeout v\d"),
    ("jolteon", "majority", 1, r"A quorum of 3 is too small: 5 nodes, of which 1 may lie, need 4"),
    ("jolteon", "waits-for-all", 4, r"last sent Timeout v\d+ \(it has 5 of these\) and has no timer"),
]


@pytest.mark.parametrize("name", ["simplex", "jolteon"])
def test_the_correct_protocol_passes(name) -> None:
    report = check_protocol(load(read_source(name)), runs=100 if IS_FULL else 2, seed=1)
    assert (report["failures"], report["hints"]) == ([], [])


@pytest.mark.parametrize("behaviour", ["censoring", "withholding"])
def test_a_dishonest_node_goes_on_voting(behaviour) -> None:
    schedule = [(0.5, c.TurnByzantine(2, behaviour)), (0.5, c.Stop(where="n00"))]
    assert play(load(read_source("simplex")), schedule, 20).world.view(1).get_finalized().height > 2


def fail(protocol: str, way):
    if isinstance(way, list):
        return play(protocol, way, 30, name="failed-progress")
    plan = draw_protocol_plan(1, way, protocol)
    failure = run_trial(plan).failure
    return build_failed_run(*(shrink(plan, failure) if IS_FULL else (plan, failure)))


def list_sent(run, explanation, lane: str) -> list[tuple[str, int, str, float]]:
    """Return the class, round, block and time of an honest node's messages, from the engine's table."""
    names = {block.hash: name for name, block in explanation.whole.blocks.items()}
    return [
        (*record.topic, names.get(record.value, ""), record.published_us / 1e6)
        for record in run.world.messages.records.values()
        if record.sender == int(lane[1:3])
    ]


@pytest.mark.parametrize(("name", "mistake", "way", "clue"), MISTAKES, ids=[" ".join(row[:2]) for row in MISTAKES])
def test_all_that_is_said_about_a_mistake_is_true(name, mistake, way, clue) -> None:
    run = fail(load(read_source(name, mistake)), way)
    explanation = explain_failure(run)
    text = " ".join((explanation.headline, explanation.reason, *explanation.details))
    print(text)
    assert re.search(clue, text)
    assert "too small" not in text or mistake == "majority"
    assert "twice" not in text or mistake == "votes-twice"
    check_excerpt(explanation)
    for kind, number, block, senders in re.findall(r"had (\w+) [rv](\d+) (\w+) from ([n\d′ ]+)", text):
        for lane in senders.split():
            assert (kind, int(number), block) in [sent[:3] for sent in list_sent(run, explanation, lane)]
    for lane, story in re.findall(r"Honest (\w+) (.*)", text):
        sent = list_sent(run, explanation, lane)
        for block, seconds in re.findall(r"for (\w+)(?: in \w+ \d+)? at ([\d.]+) s", story):
            assert any(other == block and abs(at_s - float(seconds)) <= 0.05 for _, _, other, at_s in sent)
        for kind, number in re.findall(r"\b(?!Block)([A-Z]\w+) [rv](\d+)", story):
            assert (kind, int(number)) in [message[:2] for message in sent]


def test_a_vote_that_is_passed_on_is_not_taken_for_the_nodes_own() -> None:
    source = solve(find_final="tip").replace('"vote", block.hash)))', '"vote", block.hash)), wakes=True)')
    source += "Node.on_message = lambda self, view, vote: [p.Broadcast(vote)]\n"
    explanation = explain_failure(play(load(source), [hold("023", "123", 1, 3), hold("0", "123", 3)], 5))
    relayed = [message for message in explanation.whole.messages.values() if message.label.startswith("relayed Vote")]
    assert relayed
    assert all(message.author != message.lane for message in relayed)
    assert re.match(r"n00 had Vote e1 1a from n00 n01 n0\d( n03)?,", explanation.reason)
    check_excerpt(explanation)
