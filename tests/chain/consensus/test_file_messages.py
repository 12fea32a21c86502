"""All that a protocol file sends arrives, once and as it was sent."""

from collections import Counter
from textwrap import dedent, indent
from typing import Any

import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.consensus.file_loading import register
from chain.consensus.protocol_file import ProtocolFile
from chain.rules_version import RULES_VERSION
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import SECOND

FRAME = """
from dataclasses import dataclass
from chainroom import protocol as p

class Parameters(p.Struct):
    pass

class Ping(p.Struct, frozen=True):
    content: object = 0

class Pong(p.Struct, frozen=True):
    content: object = 0

@dataclass
class Log:
    entries: list

class Rules(p.Rules):
    finality = p.Finality.NONE
    def genesis(self, block): return 0
    def check(self, parent, block): pass
    def apply(self, parent, block, changes=()): return parent + 1
    def weight(self, state): return state
    def check_message(self, view, message):
        return p.Envelope((type(message).__name__,), b"", view.node)

class Node(p.Agent):
    def __init__(self):
        self.got = []
    def on_message(self, view, message):
        self.got.append(repr(message))
        return self.answer(view, message)
    def answer(self, view, message):
        return []
{}

def build(parameters, context):
    return p.Setup("case", Rules(), {{node: Node() for node in range(context.nodes)}})
"""
HEARTBEAT = """
def start(self, view):
    if view.node == 0 and view.now_us < 3 * p.SECOND:
        yield p.Broadcast(Ping(), wakes=True)
        yield p.SetTimer("beat", view.now_us + p.SECOND)
def on_timer(self, view, name, data):
    return self.start(view)
def answer(self, view, message):
    if message == Ping():
        yield p.Broadcast(Pong(), target=0)
"""


def start(handlers: str, *settings: str, rules_version: int = RULES_VERSION) -> Simulation:
    protocol = register(ProtocolFile("mine.py", FRAME.format(indent(dedent(handlers), "    "))))
    chosen = [f"consensus.protocol={protocol}", "network.nodes=4", *settings]
    return build(apply_settings(read_shipped_scenario("classroom"), chosen), 1, rules_version=rules_version)


def count_received(run: Simulation, until: str = "10s") -> list[Counter[str]]:
    run.run_until(until)
    agents: Any = run.world.consensus.agents
    return [Counter(agent.got) for agent in agents.values()]


def test_messages_that_encode_alike_all_arrive() -> None:
    alike = ["Ping(content=0)", "Pong(content=0)", "Ping(content=Ping(content=0))", "Ping(content=Pong(content=0))"]
    run = start(f"def start(self, view): return [p.Broadcast(one, wakes=True) for one in ({', '.join(alike)})]")
    assert count_received(run) == [dict.fromkeys(alike, 4)] * 4


def test_a_heartbeat_and_its_answers_arrive_each_time_but_are_listed_once() -> None:
    run = start(HEARTBEAT)
    leader, *followers = count_received(run)
    assert leader == {"Ping(content=0)": 3, "Pong(content=0)": 12}
    assert followers == [{"Ping(content=0)": 3}] * 3
    assert len(run.world.view(1).get_messages(("Ping",))) == 1
    assert len(run.world.view(0).get_messages(("Pong",))) == 4


def test_rules_version_6_still_sends_each_message_once() -> None:
    assert count_received(start(HEARTBEAT, rules_version=6))[0] == {"Ping(content=0)": 1, "Pong(content=0)": 1}


@pytest.mark.parametrize(
    ("disturbance", "remedy"),
    [
        ([c.StopNode(1)], [c.StartNode(1)]),
        ([c.CutNode(1)], [c.ReconnectNode(1)]),
        ([c.HoldMessages((0,), (1,), 5 * SECOND, 5 * SECOND)], []),
    ],
)
def test_a_backlog_of_equal_messages_is_answered_in_full(disturbance: list[Any], remedy: list[Any]) -> None:
    run = start(HEARTBEAT)
    for command in disturbance:
        run.submit(command)
    run.run_until("6s")
    for command in remedy:
        run.submit(command)
    assert count_received(run)[0]["Pong(content=0)"] == 12


def test_what_is_released_while_a_node_is_off_reaches_it_after_its_restart() -> None:
    run = start("""
        def start(self, view):
            if not view.now_us:
                yield p.Await("heard", ("Ping",), None, 1)
            if view.node == 0:
                yield p.Publish(view.build_block(view.heaviest().hash, b""))
                yield p.Broadcast(Ping(), wakes=True)
        def on_block(self, view, block):
            self.got.append("block")
            return []
        def on_quorum(self, view, quorum):
            self.got.append("quorum")
            return []
    """)
    run.submit(c.HoldMessages((0,), (1,), 3 * SECOND, 4 * SECOND))
    run.run_until("3s")
    run.submit(c.StopNode(1))
    assert not count_received(run, "5s")[1]
    for branch in (run.copy(), run):
        branch.submit(c.StartNode(1))
        assert count_received(branch) == [{"block": 1, "quorum": 1, "Ping(content=0)": 1}] * 4


@pytest.mark.parametrize("to", ["target=following", "wakes=True"])
def test_a_token_goes_round_and_round(to: str) -> None:
    run = start(f"""
        def start(self, view):
            return self.answer(view, Ping(0))
        def answer(self, view, message):
            following = (view.node + 1) % 4
            if message.content == view.node:
                yield p.Broadcast(Ping(following), {to})
    """)
    assert count_received(run)[1]["Ping(content=1)"] > 5


@pytest.mark.parametrize(
    "answer",
    [
        "[p.Broadcast(message, wakes=True)]",
        "[p.Broadcast(message, target=node) for node in range(4) if node != view.node]",
        "[p.Broadcast(Pong(view.node), wakes=True)] * (message != Pong(view.node))",
        "[p.Await('again', ('Ping',), None, 1)]",
    ],
)
def test_an_echo_comes_to_rest(answer: str) -> None:
    run = start(f"""
        def start(self, view):
            return [p.Broadcast(Ping(), wakes=True)] * (view.node == 0)
        def answer(self, view, message):
            return {answer}
        def on_quorum(self, view, quorum):
            yield p.Broadcast(Pong(), wakes=True)
    """)
    early = count_received(run, "3s")
    assert all(received.total() > 1 for received in early)
    assert count_received(run) == early


@pytest.mark.parametrize("message", ["Log(log)", "Ping(log)", "Ping((Log(log),))", "Ping({1: log})"])
def test_neither_the_sender_nor_a_receiver_can_change_what_others_get(message: str) -> None:
    run = start(f"""
        def start(self, view):
            log = ["sent"]
            if view.node == 0:
                yield p.Broadcast({message}, wakes=True)
                log.append("later")
        def answer(self, view, message):
            for own in (message, *view.get_messages((type(message).__name__,))):
                content = own.entries if isinstance(own, Log) else own.content
                (content[0].entries if isinstance(content, tuple) else content).clear()
            return []
    """)
    (text,) = count_received(run)[0]
    assert "['sent']" in text
    assert count_received(run) == [{text: 1}] * 4
