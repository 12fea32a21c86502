"""A scenario's events as typed lines: ``30s Ana pays Café 12``, ``1m partition Mallory for 2m``, ``3m heal``."""

import re
from collections.abc import Mapping
from contextlib import suppress
from itertools import count
from typing import Any, Final, NamedTuple, get_args

import msgspec
from msgspec.structs import replace

from app.run.faults.syntax import parse_fault, write_fault
from app.run.scenario_writing import explain_you, name_party, write_span
from chain.errors import InvalidInput
from chain.names import YOU, NodeNames, PersonNames, check_name, fold_name
from chain.scenario import EventParameters, Scenario, apply_settings, read_names, to_table
from chain.scenario_words import PERSON_KEYS, find_payee, map_nodes
from chain.simulation import commands as c
from chain.simulation.planned_payment import LAST_PERSON, OWN_NODE, Pay, get_rank
from chain.units import Span, parse_span
from chain.wallet.address import is_address

EXAMPLES: Final = ("30s Ana pays Café 12", "1m partition {} for 2m", "5m heal")
_COINS: Final = r"(?P<coins>\d[\d.,]*) ?(?:coins?|CR)?"
_THROUGH: Final = r"(?: through (?P<node>\S+))?"
_PAYMENTS: Final = (
    re.compile(rf"(?P<from>.+?) pays? {_COINS} to (?P<to>.+?){_THROUGH}", re.IGNORECASE),
    re.compile(rf"(?P<from>.+?) pays? (?P<to>.+) {_COINS}{_THROUGH}", re.IGNORECASE),
)
_OTHER_COMMANDS: Final = {kind.__struct_config__.tag for kind in get_args(c.Command)} - {*c.FAULTS}


class Planned(NamedTuple):
    """A scenario with a line in its plan."""

    scenario: Scenario
    position: int
    news: str
    """Which people have got their names from the line."""


def write_line(scenario: Scenario, event: EventParameters) -> str:
    """Return an event as it is typed."""
    nodes, people = read_names(scenario)
    command = event.command
    at = write_span(event.at)
    if isinstance(command, Pay):
        payer = name_party(nodes, people, command.payer)
        payee = name_party(nodes, people, command.to)
        through = "" if command.node == OWN_NODE else f" through {nodes.get(command.node)}"
        return f"{at} {payer} {'pay' if payer == YOU else 'pays'} {payee} {command.coins}{through}"
    if isinstance(command, c.Fault):
        return f"{at} {write_fault(command, nodes.get)}"
    table = map_nodes(msgspec.to_builtins(command), nodes.get, str)
    table |= {"amount": event.amount.replace(" ", "")} if event.amount else {}
    kind = table.pop("command")
    return " ".join([at, kind, *(f"{key}={_write_value(value)}" for key, value in table.items())])


def _write_value(value: object) -> str:
    is_word = isinstance(value, str) and re.fullmatch(r'[^\s"\[]\S*', value)
    return str(value) if is_word else msgspec.json.encode(value).decode().replace(" ", "\\u0020")


def _read_value(text: str) -> Any:
    with suppress(msgspec.DecodeError):
        return msgspec.json.decode(text)
    return text


def plan_line(scenario: Scenario, line: str, position: int | None = None) -> Planned:
    """Add a line to the plan, or put it in the place of the event at a position. Raises ChainroomError."""
    if position is not None and line == write_line(scenario, scenario.event[position]):
        return Planned(scenario, position, "")
    at, _, words = " ".join(line.split()).removeprefix("at ").partition(" ")
    if not at[:1].isdecimal() or not words:
        sentence = f"Write a time, and then what happens, as in '{EXAMPLES[0]}'."
        raise InvalidInput("line", line, "a time and what happens", sentence=sentence)
    at_us = parse_span(at.removesuffix(":"))
    command = _read_command(scenario, words)
    news = ""
    if command["command"] == "pay":
        scenario, news = _introduce(scenario, [command["from"], command["to"]])
    [event] = apply_settings(scenario, {"event": [{"at": str(Span(at_us)), **command}]}).event
    events = [other for index, other in enumerate(scenario.event) if index != position]
    position = next((index for index, other in enumerate(events) if other.at > at_us), len(events))
    events.insert(position, event)
    return Planned(replace(scenario, event=tuple(events)), position, news)


def _read_command(scenario: Scenario, words: str) -> dict[str, Any]:
    """Return the table of an event without its time."""
    for pattern in _PAYMENTS:
        if payment := pattern.fullmatch(words):
            _check_coins_are_whole(scenario, payment)
            return {"command": "pay"} | {key: text for key, text in payment.groupdict().items() if text}
    kind, *rest = words.split()
    if "pays" in rest or "pay" in (kind, *rest):
        sentence = f"Write who pays whom how many coins, as in '{EXAMPLES[0]}'."
        raise InvalidInput("line", words, "a payment", sentence=sentence)
    if kind.lower() not in _OTHER_COMMANDS:
        table: dict[str, Any] = msgspec.to_builtins(parse_fault(words, read_names(scenario)[0]))
        return table
    pairs = (word.partition("=") if "=" in word else ("node", "", word) for word in rest)
    return {"command": kind.lower()} | {key: _read_value(value) for key, _, value in pairs}


def _check_coins_are_whole(scenario: Scenario, payment: re.Match[str]) -> None:
    """Refuse ``Ana pays Café 1 250``, which would pay 250 coins to a new person called ``Café 1``."""
    may_be_split = payment.end("to") < payment.start("coins") and re.search(r" \d+$", payment["to"])
    if may_be_split and _find_known(*read_names(scenario), payment["to"]) is None:
        sentence = "Write the coins without spaces, or before the name, as in 'Ana pays 1250 to Café'."
        raise InvalidInput("line", payment[0], "a payment", sentence=sentence)


def _introduce(scenario: Scenario, names: list[str]) -> tuple[Scenario, str]:
    """Give unknown names to people: that of a node to its person, and others to people whom nothing names yet."""
    nodes, people = read_names(scenario)
    parties = {name: _find_known(nodes, people, name) for name in names}
    named = [event[key] for event in to_table(scenario)["event"] for key in PERSON_KEYS.get(event["command"], ())]
    taken = {get_rank(party, people.count) for party in (*named, *parties.values()) if isinstance(party, int)}
    taken |= {rank for rank, name in enumerate(scenario.traffic.names) if name}
    owners = {fold_name(name): node for node, name in nodes.names.items()}
    given = {}
    for name in (name for name, party in parties.items() if party is None):
        check_name(name, is_node=False)
        free = (rank for rank in count() if rank not in taken and rank not in nodes.names)
        rank = owners.get(fold_name(name), next(free))
        if rank in taken:
            sentence = f"{nodes.get(rank)} is a node, whose person is {people.get(rank)}. Use that name."
            raise InvalidInput("person", name, "a person", sentence=sentence)
        taken.add(rank)
        given[rank] = nodes.names.get(rank, name)
    news = [f"{name} is new, and takes the place of {people.get(rank)}." for rank, name in given.items()]
    scenario = name_people(scenario, given)
    if LAST_PERSON in parties.values():
        news.append(explain_you(scenario))
    return scenario, " ".join(news)


def _find_known(nodes: NodeNames, people: PersonNames, name: str) -> int | str | None:
    try:
        return find_payee(nodes, people, name)
    except InvalidInput:
        if is_address(name):
            raise
        return None


def name_people(scenario: Scenario, names: Mapping[int, str]) -> Scenario:
    """Return the scenario with other names for some ranks, and with enough people for them. It isn't checked."""
    traffic = scenario.traffic
    given = dict(enumerate(traffic.names)) | dict(names)
    end = max((rank + 1 for rank, name in given.items() if name), default=0)
    listed = tuple(given.get(rank, "") for rank in range(end))
    return replace(scenario, traffic=replace(traffic, names=listed, people=max(traffic.people, end)))


def remove_event(scenario: Scenario, position: int) -> Scenario:
    """Return the scenario without the event at a position."""
    return replace(scenario, event=(*scenario.event[:position], *scenario.event[position + 1 :]))
