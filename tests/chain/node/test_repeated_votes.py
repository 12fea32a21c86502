"""Votes may be repeated, relayed, contradicted and of any weight: each quorum still fires at the right moment."""

import os

import pytest

from chain.scenario import build, convert_scenario
from chain.units import SECOND
from tests.chain.trace.schedules import load

POLL = """
from chainroom import protocol as p

class Parameters(p.Struct):
    is_weighted: bool = False

class Vote(p.Struct, frozen=True):
    poll: int
    value: bytes
    voter: int

class Rules(p.Rules):
    finality = p.Finality.NONE
    def __init__(self, is_weighted): self.is_weighted = is_weighted
    def genesis(self, block): return 0
    def check(self, parent, block): pass
    def apply(self, parent, block, changes=()): return parent + 1
    def weight(self, state): return state
    def check_message(self, view, vote):
        return p.Envelope(("vote", vote.poll), vote.value, vote.voter, 1 + (self.is_weighted and vote.voter == 5))

class Node(p.Agent):
    def __init__(self, nodes):
        self.nodes = nodes
        self.fired_us = {}
    def start(self, view):
        for poll in range(1, 13):
            yield p.Await("yes", ("vote", poll), b"yes", 2 * self.nodes // 3 + 1)
            yield p.Await("anybody", ("vote", poll), b"yes", 0)
            yield p.SetTimer(f"vote {poll}", poll * p.SECOND + view.draw_below(60_000, "vote"), poll)
            if view.draw_below(4, "repeats") == 0:
                yield p.SetTimer(f"relay {poll}", poll * p.SECOND + view.draw_below(40_000, "relay"), poll)
    def on_timer(self, view, name, poll):
        voter = view.draw_below(self.nodes, "whose") if name.startswith("relay") else view.node
        yield p.Broadcast(Vote(poll, b"nil" if voter == poll % self.nodes else b"yes", voter))
    def on_quorum(self, view, quorum):
        if quorum.threshold:
            self.fired_us[quorum.topic] = view.now_us
        return []

def build(parameters, context):
    return p.Setup("poll", Rules(parameters.is_weighted), {node: Node(context.nodes) for node in range(context.nodes)})
"""
SEEDS = range(40 if os.environ.get("CHAINROOM_FULL") else 2)


def play(nodes: int, seed: int, is_weighted: bool = False, rules_version: int = 8):
    consensus = {"protocol": load(POLL), "is_weighted": is_weighted}
    table = {"name": "poll", "consensus": consensus, "network": {"nodes": nodes}, "traffic": {"people": 2}}
    run = build(convert_scenario(table), seed, rules_version=rules_version)
    run.run_until(14 * SECOND)
    return run


@pytest.mark.slow
@pytest.mark.parametrize("is_weighted", [False, True])
@pytest.mark.parametrize("nodes", [7, 12, 25])
def test_a_quorum_fires_when_the_last_vote_that_it_needs_arrives(nodes, is_weighted) -> None:
    for seed in SEEDS:
        world = play(nodes, seed, is_weighted).world
        for node, agent in world.consensus.agents.items():
            due_us = {}
            for topic, tally in world.messages.tallies.items():
                weights = {}
                for record in sorted(tally.records, key=lambda record: record.spread.arrival[node]):
                    weights[record.sender] = record.weight * (record.value == b"yes")
                    if sum(weights.values()) > 2 * nodes // 3:
                        due_us.setdefault(topic, record.spread.arrival[node])
            assert len(due_us) == 12
            assert agent.fired_us == due_us


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [7, 12])
def test_they_do_not_stop_a_run_of_rules_version_7_either(nodes) -> None:
    for seed in SEEDS:
        agents = play(nodes, seed, rules_version=7).world.consensus.agents
        assert {len(agent.fired_us) for agent in agents.values()} == {12}
