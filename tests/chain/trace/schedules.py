"""Runs of protocol files under schedules that are written by hand, as the tester would find them."""

import re
from pathlib import Path

from msgspec.structs import replace

from chain.consensus.file_loading import register
from chain.consensus.protocol_file import ProtocolFile
from chain.scenario import EventParameters, build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.units import SECOND, Span

FILES = Path(__file__).parents[2] / "protocol_files"
FOR_GOOD_S = 100
Schedule = list[tuple[float, c.Command]]


def read_source(name: str, mistake: str = "") -> str:
    """Return a protocol with one of its mistakes switched on."""
    source = (FILES / f"{name}.py").read_text(encoding="utf-8")
    assert f'"{mistake}"' in source
    return source.replace('MISTAKE = ""', f'MISTAKE = "{mistake}"')


def load(source: str) -> str:
    return register(ProtocolFile("mine.py", source))


def hold(senders: str, receivers: str, since_s: float, until_s: float = FOR_GOOD_S, release_s: float = FOR_GOOD_S):
    """Keep from some nodes, each written as a digit, what would reach them from others in a period."""
    spans_us = (round((end_s - since_s) * SECOND) for end_s in (until_s, release_s))
    return since_s, c.HoldMessages(tuple(map(int, senders)), tuple(map(int, receivers)), *spans_us)


def play(protocol: str, schedule: Schedule, until_s: float, nodes: int = 4, name: str = "test") -> Simulation:
    """Return a run in which a message takes about 0.1 s."""
    network = {"nodes": nodes, "topology": "complete", "delay_model": "uniform", "delay_us": 100_000}
    scenario = convert_scenario(
        {"name": name, "consensus": {"protocol": protocol}, "network": network, "traffic": {"people": 2}}
    )
    events = tuple(EventParameters(Span(round(at_s * SECOND)), command) for at_s, command in schedule)
    run = build(replace(scenario, event=events))
    run.run_until(Span(round(until_s * SECOND)))
    return run


def check_excerpt(explanation) -> None:
    """Check that an explanation blames no message, and that its slice has all that it names."""
    part = explanation.slice
    text = " ".join((explanation.reason, *explanation.details))
    shown = part.messages.values()
    assert set(re.findall(r"\b[A-Z]\w+ [ertv]\d+(?: \d+[a-z])?", text)) <= {message.subject for message in shown}
    steps = {step.number: step for step in part.steps}
    assert explanation.focus in steps
    for number in explanation.marked:
        assert steps[number].handler == "on_quorum" or any(effect.block for effect in steps[number].effects)
    if explanation.marked:
        assert explanation.focus in explanation.marked
    if named := re.search(r"Honest (\w+) sent (.*?) s\.", text):
        rounds = [int(number) for number in re.findall(r" in [a-z]+ (\d+)", named[2])]
        for message in explanation.whole.messages.values():
            if message.lane == named[1] and message.round and message.round.number in rounds:
                assert message.number in part.messages or message.sent_us > part.until_us


TWO_WITNESSES: Schedule = [
    # In view 0, only n03 sees a quorum of Prepare. View 1 goes on without it.
    *(hold("123", "0", 1, 3), hold("23", "1", 1, 3), hold("13", "2", 1, 3)),
    *(hold("3", "012", 3, 10), hold("012", "3", 5, 10)),
    # There, only n01 sees a quorum of Commit. View 2 hears of both blocks.
    hold("1", "023", 8.16),
]
LATE_PROPOSAL: Schedule = [
    # The proposal of view 0 arrives just after the nodes have asked for view 1, which begins a second later.
    *(hold("0", "12", 1, 3, 6.05), hold("0", "3", 1), hold("3", "1", 5, 7, 7)),
    hold("0", "12", 6.06),
]
HALVES: Schedule = [(1, c.Partition(groups=((0, 2, 4),)))]
TWO_PROPOSALS: Schedule = [
    # n01 and n04 hear the leader first, and then only its twin.
    (0.001, c.StartTwin(3, 0)),
    *(hold("02", "3", 1.5), hold("3", "02", 1.5)),
    *(hold("3", "14", 1.5, 2.4, 2.4), hold("02", "14", 2.3)),
]
