"""Whatever is wrapped around a protocol file's agent, the agent gets the same calls, and the same answers."""

import pytest

from chain.adversary.behaviours import BEHAVIOURS, WITH_LIST, get_refusal
from chain.adversary.byzantine import unwrap
from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.trace.tracer import Tracer
from chain.units import SECOND
from tests.chain.trace.schedules import hold, load

LISTENER = """
from chainroom import protocol as p

class Parameters(p.Struct):
    interval: p.Span = p.Span(2 * p.SECOND)

class Note(p.Struct, frozen=True):
    tick: int
    kind: str
    block: bytes

class Rules(p.Rules):
    finality = p.Finality.NONE
    def genesis(self, block): return 0
    def check(self, parent, block): pass
    def apply(self, parent, block, changes=()): return parent + 1
    def weight(self, state): return state
    def check_message(self, view, note):
        return p.Envelope((note.kind, note.tick), b"", view.node)

class Node(p.Agent):
    # n00 publishes a block each second, and n01 tells of it. The others only listen.
    def __init__(self):
        self.calls = []
    def note(self, view, *call):
        self.calls.append((view.get_true_us(), *call))
    def start(self, view):
        yield p.SetTimer("release", (view.now_us // p.SECOND + 1) * p.SECOND)
    def stop(self, view):
        self.note(view, "stop")
        return "nothing"
    def on_timer(self, view, name, data):
        tick = view.now_us // p.SECOND
        weights = [view.get_weight((f"for {node}", tick - 1), b"") for node in range(4)]
        self.note(view, "on_timer", name, view.latest_final().height, *weights)
        if view.node == 0:
            yield p.Publish(view.build_block(view.heaviest().hash, b""))
        if view.node > 1:
            yield from (p.Await(f"for {node}", (f"for {node}", tick), b"", 1) for node in range(4))
        yield from self.start(view)
    def on_block(self, view, block):
        self.note(view, "on_block", block.height)
        if view.node == 1:
            yield p.Broadcast(Note(block.height, "for all", block.hash), wakes=True)
            yield from (p.Broadcast(Note(block.height, f"for {node}", block.hash), target=node) for node in (2, 3))
        if block.height % (view.node + 1) == 0:
            yield from (p.Finalize(block.hash), p.Finalize(block.parent.hash))
    def on_message(self, view, note):
        own = view.build_block(note.block, b"", proposer=bytes(20))  # on a block that may not have arrived
        self.note(view, "on_message", note.kind, own.header.height, own.header.proposer)
        return []
    def on_quorum(self, view, quorum):
        self.note(view, "on_quorum", quorum.name)
        return []

def build(parameters, context):
    return p.Setup("listener", Rules(), {node: Node() for node in range(context.nodes)})
"""
WEATHER = [hold("0", "23", 3, 4.5, 4.5), (6.5, c.Stop(where="n03", duration="2s"))]
WRAPPERS = {
    **{name: [c.TurnByzantine(3, name)] for name in ("censoring", "equivocating", "forging", "silent", "withholding")},
    "a list of accounts": [c.TurnByzantine(3, "censoring", accounts=(bytes(20),))],
    "honest again": [c.TurnByzantine(3, "withholding"), c.TurnByzantine(3, "honest")],
    "a clock, while another lies": [c.ClockSkew(where="n03", by="1us"), c.TurnByzantine(2, "silent")],
    "a clock and a lie": [c.TurnByzantine(3, "censoring"), c.ClockSkew(where="n03", by="1us")],
    "it hosts a twin": [c.StartTwin(3, 2)],
    "it has a twin": [c.StartTwin(2, 3)],
    "another has a twin": [c.StartTwin(0, 2)],
}


def play(commands, weather=WEATHER, rules_version=8):
    network = {"nodes": 4, "topology": "complete", "delay_model": "uniform", "delay_us": 100_000}
    table = {"name": "test", "consensus": {"protocol": load(LISTENER)}, "network": network, "traffic": {"people": 2}}
    run = build(convert_scenario(table), 1, rules_version=rules_version)
    for at_s, command in [*((0.5, command) for command in commands), *weather]:
        run.run_until(round(at_s * SECOND))
        run.submit(command)
    run.run_until(round(10.9 * SECOND))
    return run


def list_calls(agent) -> list[tuple]:
    """Return the calls with their times in half seconds, since a twin changes the jitter of messages."""
    return sorted(((at_us + 1) // (SECOND // 2), *call) for at_us, *call in unwrap(agent).calls)


@pytest.fixture
def plain():
    return play([])


def test_the_table_has_every_behaviour_that_a_file_can_get(plain) -> None:
    rules = plain.world.consensus.rules
    assert {name for name in (*BEHAVIOURS, *WITH_LIST) if not get_refusal(rules, name)} <= WRAPPERS.keys()
    handlers = {call[1] for call in list_calls(plain.world.consensus.agents[3])}
    assert handlers == {"on_timer", "on_block", "on_message", "on_quorum", "stop"}


@pytest.mark.parametrize("wrapper", WRAPPERS)
def test_a_wrapped_agent_gets_the_calls_of_a_plain_one(plain, wrapper) -> None:
    calls = list_calls(play(WRAPPERS[wrapper]).world.consensus.agents[3])
    assert calls == list_calls(plain.world.consensus.agents[3])


@pytest.mark.parametrize("wrapper", [None, "withholding", "it hosts a twin"])
def test_a_watched_agent_gets_the_calls_of_an_unwatched_one(wrapper) -> None:
    run = play(WRAPPERS.get(wrapper, []))
    tracer = Tracer(run, 0)
    tracer.advance(run.now_us)
    assert unwrap(tracer._world.consensus.agents[3]).calls == unwrap(run.world.consensus.agents[3]).calls


@pytest.mark.parametrize("commands", [[], [c.TurnByzantine(3, "censoring")], [c.TurnByzantine(2, "silent")]])
def test_a_twin_gets_the_calls_of_its_original(commands) -> None:
    calls = list_calls(play([c.StartTwin(2, 3), *commands], weather=[]).world.twins[2].agent)
    assert calls == list_calls(play([], weather=[]).world.consensus.agents[3])


RELEASED = {  # commands, and the digest that release 0.6.0 gives them under rules versions 6 and 7
    "a liar hears no blocks": ([c.TurnByzantine(1, "censoring")], "60d595e9067927da"),
    "a liar loses its timer": ([c.TurnByzantine(0, "withholding")], "eb878cae1310e7be"),
    "twins have their hosts' final blocks": ([c.StartTwin(2, 3), c.StartTwin(3, 1)], "3d15bf8b3039aa9f"),
}


@pytest.mark.parametrize("name", RELEASED)
def test_runs_of_earlier_rules_keep_their_digests(name) -> None:
    commands, digest = RELEASED[name]
    is_same = [play(commands, [], version).compute_digest().startswith(digest) for version in (6, 7, 8)]
    assert is_same == [True, True, False]
