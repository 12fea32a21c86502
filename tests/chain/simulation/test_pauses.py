"""The pauses in a verdict are those that an observer finds who asks each node for its final height once a second.

The observer works out what is long from the settings below, and shares no code with the verdict.
"""

import os
from itertools import pairwise
from random import Random
from typing import NamedTuple

import pytest

import chainroom
from app.run.faults.verdict_words import describe_failures, describe_notes
from chain.consensus.registry import PROTOCOLS
from chain.simulation.facts import is_never_final
from chain.units import SECOND

pytestmark = pytest.mark.slow

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
SEEDS = range(12) if IS_FULL else [0]
SLOT_S = 4
EPOCH_S = 6 * SLOT_S
FAULT_S = 130
"""By then, every protocol has its first final block, apart from miners with bad luck."""
RECOVERY_S = 100
KINDS = ("silence", "loss", "stop", "partition")
LENGTHS_S = (10, 35, 60, 110)


class Limits(NamedTuple):
    usual_s: int
    long_s: int
    first_long_s: int


def get_limits(protocol, nodes):
    round_s = nodes * SLOT_S
    mined = Limits(SLOT_S, 20 * SLOT_S, 23 * SLOT_S)
    return {
        "proof-of-stake": Limits(EPOCH_S, 2 * EPOCH_S, 5 * EPOCH_S),
        "delegated-proof-of-stake": Limits(SLOT_S, SLOT_S + round_s, 3 * round_s),
        "proof-of-work": mined,
        "ghost": mined,
        "proof-of-authority": Limits(SLOT_S, 6 * SLOT_S, 9 * SLOT_S),
    }.get(protocol, Limits(SLOT_S, 6 * SLOT_S, 7 * SLOT_S))


def begin(protocol, nodes, events, seed=1, **settings):
    consensus = {"protocol": protocol, "interval": f"{SLOT_S}s", "slots_per_epoch": 6, "confirmations": 2}
    consensus |= {"window": f"{SLOT_S}s", "poll_interval": "200ms", "beta": 4, **settings}
    keys = {f"consensus.{key}": value for key, value in consensus.items()}
    keys |= {"network.nodes": nodes, "traffic.rate_per_s": 0, "event": events}
    return chainroom.build(chainroom.apply_settings(chainroom.load_scenario("", "pauses"), keys), seed)


def write_events(kind, count, since_s, length_s):
    if kind == "silence":
        turns = (("silent", since_s), ("honest", since_s + length_s))
        return [
            {"at": f"{at_s}s", "command": "turn-byzantine", "node": node, "behaviour": behaviour}
            for behaviour, at_s in turns
            for node in range(count)
        ]
    where = " ".join(f"n{node:02d}" for node in range(count))
    event = {"at": f"{since_s}s", "command": kind, "where": where, "for": f"{length_s}s"}
    return [event | {"loss": {"percent": 90}, "lag": {"by": "1m"}}.get(kind, {})]


class Observer:
    def __init__(self, run):
        self.run = run
        self.height = 0
        self.rises_s = [0]

    def watch_until(self, end_s):
        """Return the start and the length of each pause so far."""
        world = self.run.world
        for second in range(self.run.now_us // SECOND + 1, end_s + 1):
            self.run.run_until(second * SECOND)
            height = max(world.view(node).get_finalized().height for node in range(world.node_count))
            if height > self.height:
                self.height = height
                self.rises_s.append(second)
        return [(since_s, until_s - since_s) for since_s, until_s in pairwise([*self.rises_s, end_s])]


def is_seen(period, pauses):
    """Return whether a period of a verdict is among some pauses, as nearly as samples can tell.

    They miss a rise that a reorg undoes within a second, and then see the next one a slot later.
    """
    start_s = period["from_seconds"]
    length_s = period["seconds"]
    return any(abs(start_s - since_s) <= 1 and -1 <= span_s - length_s <= SLOT_S for since_s, span_s in pauses)


def check_verdict(verdict, pauses, protocol, limits):
    margin_s = 0 if protocol.endswith("of-stake") else 1  # only there does finality advance at whole seconds
    excess_s = {pause: pause[1] - (limits.long_s if pause[0] else limits.first_long_s) for pause in pauses}
    surely_long = [pause for pause in pauses if excess_s[pause] >= 2 * margin_s]
    maybe_long = [pause for pause in pauses if excess_s[pause] >= -margin_s]
    noted = verdict["notes"]["finality_pauses"]
    assert [pause for pause in surely_long if not any(is_seen(note, [pause]) for note in noted)] == []
    assert [note for note in noted if not is_seen(note, maybe_long)] == []
    assert all(note["usual_seconds"] == limits.usual_s for note in noted if note["from_seconds"])
    stalls = [halt for halt in verdict["halts"] if halt["of"] == "finality" and not halt["is_ongoing"]]
    assert [stall for stall in stalls if not is_seen(stall, maybe_long)] == []
    printed = " ".join([*describe_failures(verdict), *describe_notes(verdict)])
    assert ("usually" in printed) == bool(noted)


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_every_long_pause_is_mentioned_and_every_finished_stall_is_one(protocol, kind, seed):
    random = Random(f"{protocol} {kind} {seed}")
    for length_s in LENGTHS_S if IS_FULL else (random.choice(LENGTHS_S[:2]), random.choice(LENGTHS_S[2:])):
        nodes = random.choice((4, 5, 7))
        since_s = FAULT_S + random.randrange(EPOCH_S)
        count = random.randint(1, nodes - 1) if seed else nodes // 2 + nodes % 2
        observer = Observer(begin(protocol, nodes, write_events(kind, count, since_s, length_s), seed))
        for end_s in (since_s + length_s - 1, since_s + length_s + RECOVERY_S):
            pauses = observer.watch_until(end_s)
            verdict = chainroom.compute_report(observer.run)["verdict"]
            due = [] if is_never_final(observer.run.world) else pauses
            check_verdict(verdict, due, protocol, get_limits(protocol, nodes))


@pytest.mark.parametrize("seed", range(20) if IS_FULL else range(4))
@pytest.mark.parametrize(
    ("protocol", "variant"),
    [("delegated-proof-of-stake", {"irreversible": "bitshares"}), ("proof-of-authority", {"variant": "aura"})],
)
def test_finality_that_advances_on_a_lighter_branch_is_not_stuck(protocol, variant, seed):
    lag = {"at": f"{FAULT_S + 3 * seed}s", "command": "lag", "where": "half", "by": "6s", "for": "2m"}
    observer = Observer(begin(protocol, 7, [lag], seed, **variant))
    pauses = observer.watch_until(400)
    verdict = chainroom.compute_report(observer.run)["verdict"]
    assert all(is_seen(stall, pauses) for stall in list_stalls(verdict))


def judge(run, end_s):
    run.run_until(end_s * SECOND)
    return chainroom.compute_report(run)["verdict"]


def list_stalls(verdict):
    return [halt for halt in verdict["halts"] if halt["of"] == "finality"]


@pytest.mark.parametrize("seed", range(1, 13) if IS_FULL else (1, 2, 3))
def test_an_even_split_that_costs_an_epoch_stays_stuck_after_the_recovery(seed):
    run = begin("proof-of-stake", 4, write_events("partition", 2, 1620, 300), seed, interval="10s", slots_per_epoch=32)
    for end_s in (1910, 1930, 2100):
        assert [stall["is_ongoing"] for stall in list_stalls(judge(run, end_s))] == [True]
    [stall] = list_stalls(judge(run, 2700))
    assert not stall["is_ongoing"]
    assert stall["seconds"] >= 640


def test_a_stall_that_late_votes_end_during_a_split_stays_in_the_halts():
    settings = {"consensus.protocol": "proof-of-stake", "network.nodes": 6, "ledger.chain_id": 1}
    settings["event"] = [{"at": "22m", "command": "partition", "where": "half", "for": "10m"}]
    run = chainroom.build(chainroom.apply_settings(chainroom.load_scenario("", "pauses"), settings), 1)
    assert [stall["from_seconds"] for stall in list_stalls(judge(run, 1860))] == [0]
    verdict = judge(run, 2400)
    assert [stall["from_seconds"] for stall in list_stalls(verdict)] == [0, 1920]
    [failure] = describe_failures(verdict)
    assert "for 8 min 00 s, from 00:32:00 to the end. Earlier, that lasted 32 min 00 s, from 00:00:00" in failure


@pytest.mark.parametrize("kind", ["silence", "lag"])
@pytest.mark.parametrize("protocol", ["proof-of-stake", "delegated-proof-of-stake"])
def test_connected_validators_whose_votes_are_missing_make_no_quorum(protocol, kind):
    run = begin(protocol, 6, write_events(kind, 3, FAULT_S, 50))
    assert list_stalls(judge(run, 500))


def test_a_loss_of_the_quorum_that_delayed_nothing_is_reported_only_while_it_lasts():
    run = begin("proof-of-stake", 8, write_events("partition", 4, 10, 60), slots_per_epoch=32)
    assert list_stalls(judge(run, 69))
    verdict = judge(run, 700)
    assert (list_stalls(verdict), verdict["notes"]["finality_pauses"]) == ([], [])


def test_length_alone_makes_only_a_note():
    verdict = judge(begin("proof-of-stake", 2, []), 300)
    assert verdict["notes"]["finality_pauses"]
    assert verdict["halts"] == []
