"""The trace of a run is that of the run itself, in any window."""

from dataclasses import replace

import pytest

from chain.simulation import commands as c
from chain.trace.notation import write_letters
from chain.trace.text import iter_lines
from chain.trace.tracer import Tracer, can_trace, compute_trace
from chain.units import SECOND, Span
from tests.chain.lab.chaos.workshop import solve
from tests.chain.trace.schedules import hold, load, play, read_source

DISTURBED = [
    (0.5, c.StartTwin(2, 1)),
    hold("0", "3", 1, 6, 7),
    (8, c.Partition(groups=((0,),))),
    (9, c.Crash(where="n03", duration="1s")),
    (11, c.Heal()),
    (12, c.TurnByzantine(0, "silent")),
]


def describe(steps) -> list[tuple]:
    return [(step.at_us, step.lane, step.cause, step.changes, [*(e.text for e in step.effects)]) for step in steps]


@pytest.mark.parametrize("protocol", ["tendermint", "raft", "pbft"])
def test_follows_the_run_in_slices_and_from_any_time(protocol) -> None:
    run = play(load(read_source(protocol)) if protocol == "pbft" else protocol, DISTURBED, 7.5)
    checkpoint = run.copy()
    run.run_until(Span(13 * SECOND))
    run.submit(c.Stop(where="n01"))
    run.run_until(Span(16 * SECOND))
    digest = run.compute_digest()
    tracer = Tracer(run, 0)
    while not tracer.advance(run.now_us, max_events=7):
        pass
    assert tracer._copy.compute_digest() == digest == run.compute_digest()
    whole = tracer.build_trace()
    assert [(step.lane, step.handler) for step in whole.steps[:4]] == [(f"n0{node}", "start") for node in range(4)]
    later = Tracer(run, 10 * SECOND, start=checkpoint)
    later.advance(run.now_us)
    expected = [step for step in whole.steps if step.at_us >= 10 * SECOND]
    assert describe(later.build_trace().steps) == describe(expected) != []


def test_has_a_step_for_each_heartbeat_that_the_engine_would_skip() -> None:
    trace = compute_trace(play("raft", [], 12), 0, 11_900_000)
    routine = [message for message in trace.messages.values() if message.is_routine and message.sent_us < 11 * SECOND]
    assert routine
    assert all(arrival.step is not None for message in routine for arrival in message.arrivals)


def test_a_quorum_names_the_votes_that_formed_it() -> None:
    trace = compute_trace(play("tendermint", [], 6), 0, 6 * SECOND)
    step = next(step for step in trace.steps if any(effect.kind == "finalize" for effect in step.effects))
    assert step.cause == "3 × Precommit r0 1a"
    assert len({trace.messages[number].lane for number in step.woken_by}) == 3


def test_shows_twins_partitions_and_what_they_keep_back() -> None:
    trace = compute_trace(play(load(solve()), DISTURBED, 12), 0, 11_500_000)
    assert [(lane.name, lane.host, lane.is_honest) for lane in trace.lanes[1:3]] == [
        ("n01", 1, False),
        ("n01′", 2, False),
    ]
    assert [(period.since_us, period.until_us, period.off) for period in trace.partitions] == [
        (8 * SECOND, 9 * SECOND, ()),
        (9 * SECOND, 10 * SECOND, ("n03",)),
        (10 * SECOND, 11 * SECOND, ()),
    ]
    assert {"1a", "1b"} <= trace.blocks.keys()
    own = [message for message in trace.messages.values() if message.lane == "n00"]
    early = {arrival.lane: arrival for arrival in own[0].arrivals}
    assert (early["n03"].at_us, early["n03"].delay, early["n02"].delay) == (7 * SECOND, "held", "")
    cut_off = next(message for message in own if message.sent_us >= 8 * SECOND)
    assert {arrival.delay for arrival in cut_off.arrivals if arrival.lane == "n02"} == {"cut"}


def test_shows_changed_entries_prints_and_lines(capsys) -> None:
    source = solve(2).replace("self.rules = rules\n", "self.rules = rules\n        self.seen = {}\n")
    source = source.replace(
        "        if STAGE < 2:\n",
        "        self.seen.setdefault(0, set()).add(block.hash)\n"
        "        print('got', block.height)\n        if STAGE < 2:\n",
    )
    run = play(load(source), [], 5)
    capsys.readouterr()
    trace = compute_trace(run, 4 * SECOND, run.now_us)
    assert capsys.readouterr() == ("", "")
    step = next(step for step in trace.steps if step.handler == "on_block")
    assert [change[:3] for change in step.changes] == [("seen[0]", "{1a}", "{1a, 2a}"), ("last_voted_epoch", "1", "2")]
    assert step.printed == "got 2"
    lines = [trace.source[effect.line - 1].split("(")[0].strip() for effect in step.effects]
    assert lines == ["yield p.Await", "yield p.Broadcast"]
    assert "prints: got 2" in "\n".join(iter_lines(replace(trace, steps=(step,))))


def test_keeps_only_the_latest_steps_and_their_messages() -> None:
    run = play("raft", [], 60)
    trace = compute_trace(run, 0, run.now_us, max_steps=30)
    assert len(trace.steps) == 30
    assert len(trace.messages) < 30
    assert all(number in trace.messages for step in trace.steps for number in step.woken_by)
    assert trace.since_us == trace.steps[0].at_us > 50 * SECOND


@pytest.mark.parametrize(
    ("protocol", "nodes", "expected"), [("raft", 12, True), ("raft", 13, False), ("proof-of-work", 4, False)]
)
def test_is_for_a_dozen_nodes_that_exchange_messages(protocol, nodes, expected) -> None:
    assert can_trace(play(protocol, [], 0, nodes).world) is expected


def test_letters_stay_short() -> None:
    assert [write_letters(index) for index in (0, 25, 26, 27, 701, 702)] == ["a", "z", "aa", "ab", "zz", "aaa"]


def test_finds_the_line_that_appends_an_effect() -> None:
    source = solve(1) + (
        "def start(self, view):\n"
        "    effects = []\n"
        "    effects.append(p.SetTimer('one', 10**9))\n"
        "    return [*effects, p.SetTimer('two', 10**9)]\n"
        "Node.start = start\n"
    )
    trace = compute_trace(play(load(source), [], 1), 0, SECOND)
    assert [trace.source[effect.line - 1].split("(")[0].split()[0] for effect in trace.steps[0].effects] == [
        "effects.append",
        "return",
    ]
