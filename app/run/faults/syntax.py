"""Text syntax for faults, such as ``partition europe for 2m``, for the command line, palette and dialogs.

``FAULTS`` (chain/simulation/fault_kinds.py) defines the names and fields. A word belongs to the first field
whose form it has, and any field can be given as ``name=value``. The remaining words are the location, in which
``|`` separates the groups of a partition.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final, NamedTuple

import msgspec
from msgspec import inspect

from app.run.typed_nodes import write_ids
from chain.consensus.mining import HashingAgent
from chain.errors import InvalidInput
from chain.names import NodeNames
from chain.network.placement import BRIDGE, SLUGS
from chain.scenario import EventParameters, Scenario, check_scenario, read_names
from chain.simulation import commands as c
from chain.simulation.fault_base import find_active, get_parameters
from chain.simulation.faults import check_fault, get_name
from chain.simulation.world import World
from chain.units import DAY, HOUR, MILLISECOND, MINUTE, NEVER, SECOND, Span, TimeUs, parse_span
from chain.wording import TYPED_SPANS, format_value, offer_choices

MAX_NAMED: Final = 12
"""How many named nodes are offered. Any other can be typed."""
_SPAN: Final = r"-?(?:\d+(?:\.\d+)?(?:us|ms|s|m|h|d))+"
_NODE: Final = re.compile(r"\bn([0-9]{1,6})\b")
_NUMBER: Final = r"(\d{1,9})"
_DECIMAL: Final = r"(\d{1,9}(?:\.\d+)?)"
"""A fraction belongs to its field too, which then says that it takes whole numbers."""
_ALLOWED: Final = f"{', '.join(c.FAULTS)}, then where, how much and how long, as in: partition europe for 2m"
_ADVICE: Final = {
    "heal": "To end a fault, give it a duration, as in 'partition europe for 2m'.",
    "split": "To split the network, use 'partition'.",
}


def parse_fault(text: str, names: NodeNames | None = None) -> c.AnyFault:
    """Parse a fault. Any ``names`` of nodes in it become IDs. Raises InvalidInput."""
    resolved = text if names is None else write_ids(text, names)
    head, _, duration = f" {resolved.lower()} ".partition(" for ")
    name, *words = head.split() or [""]
    if name not in c.FAULTS:
        advice = _ADVICE.get(name) or offer_choices(name, [*c.FAULTS])
        sentence = f"There is no fault called '{format_value(name)}'. {advice}"
        raise InvalidInput("fault", text, _ALLOWED, sentence=sentence)
    kind = c.FAULTS[name]
    values: dict[str, Any] = {}
    location = []
    for word in _join_named_spans(kind, words):
        if matches := _match_parameters(kind, word):
            key = next((key for key in matches if key not in values), next(iter(matches)))
            values[key] = matches[key]
        else:
            location.append(word)
    if kind is c.Partition and (groups := _read_groups(" ".join(location))):
        values["groups"] = groups
    elif location or has_location(kind):
        values["where"] = " ".join(location) or "half"
    if duration.strip():
        values["duration"] = duration.strip()
    for key, value in values.items():
        if key not in kind.__struct_fields__:
            raise InvalidInput("fault", text, f"{name} without '{value}'", sentence=_explain_surplus(kind, key, value))
    fault = kind(**values)
    check_fault(fault)
    return fault


def _read_groups(location: str) -> tuple[tuple[int, ...], ...]:
    """Return the groups in ``n00 n01 | n02``; none if the location has another form."""
    groups = [group.split() for group in location.split("|")]
    if len(groups) < 2 or not all(group and all(map(_NODE.fullmatch, group)) for group in groups):
        return ()
    return tuple(tuple(int(node.removeprefix("n")) for node in group) for group in groups)


def list_span_names(kind: type[c.Fault]) -> list[str]:
    """Return the names of a fault's own spans of time, such as ``by``."""
    return [parameter.name for parameter in get_parameters(kind) if isinstance(parameter.type, inspect.StrType)]


def _join_named_spans(kind: type[c.Fault], words: list[str]) -> list[str]:
    """Turn ``by 12s`` into ``by=12s``. A number without a unit counts, so that it is not taken for a node.

    It doesn't count beside a valid span, which would replace it unnoticed.
    """
    span = _SPAN if any(re.fullmatch(_SPAN, word) for word in words) else r"-?\d.*"
    joined: list[str] = []
    for word in words:
        name = joined[-1] if joined else ""
        value = word.removeprefix(f"{name}=")
        if name in list_span_names(kind) and (value != word or re.fullmatch(span, word)):
            joined[-1] = f"{name}={value}"
        else:
            joined.append(word)
    return joined


def _explain_surplus(kind: type[c.Fault], key: str, value: object) -> str:
    """Say that a kind of fault has no duration, or no location."""
    usual = kind()
    if key == "duration":
        return f"The fault '{get_name(usual)}' is permanent. Remove 'for {format_value(value)}'."
    fact = f"The fault '{get_name(usual)}' takes a number and no place, so it can't use '{format_value(value)}'."
    return f"{fact} Write it as in '{write_fault(usual)}'."


def has_location(kind: type[c.Fault]) -> bool:
    """Return whether a kind of fault is aimed at some nodes, rather than at the whole run."""
    return "where" in kind.__struct_fields__


def _match_parameters(kind: type[c.Fault], word: str) -> dict[str, object]:
    """Return the fields that a word could be meant for, each with the value that it would get."""
    matches = {}
    for parameter in get_parameters(kind):
        name, has_name, text = word.partition("=")
        if has_name and name == parameter.name:
            return {name: _read_value(parameter, text)}
        for pattern in _list_patterns(kind, parameter):
            if found := re.fullmatch(pattern, word):
                matches[parameter.name] = _read_value(parameter, found[1])
    return matches


def _list_patterns(kind: type[c.Fault], parameter: inspect.Field) -> list[str]:
    """Return the patterns of the words that give a field without naming it."""
    match parameter.type:
        case inspect.StrType():
            return [f"({_SPAN})"]
        case inspect.IntType():
            forms = [kind.FORMS[parameter.name]] if parameter.name in kind.FORMS else ["{}%", "{}/s", "#{}"]
            if not has_location(kind):  # otherwise a bare number is a node
                forms.append("{}")
            return [re.escape(form).replace(re.escape("{}"), _DECIMAL) for form in forms]
    return []


def _read_value(parameter: inspect.Field, text: str) -> object:
    """Return a text as the number or switch that a field takes. Other text is left for ``check_fault`` to judge."""
    if isinstance(parameter.type, inspect.IntType) and re.fullmatch(f"-?{_NUMBER}", text):
        return int(text)
    if isinstance(parameter.type, inspect.BoolType):
        return {"true": True, "false": False}.get(text, text)
    return text


def write_fault(fault: c.FaultCommand, name: Callable[[int], str] = "n{:02d}".format) -> str:
    """Return a fault as text: ``lag europe 2s for 1m``. ``name`` names its nodes."""
    words = [get_name(fault), _write_location(fault, name)]
    words += [_write_parameter(fault, parameter) for parameter in get_parameters(type(fault))]
    if isinstance(fault, c.PassingFault) and fault.duration:
        words.append(f"for {_write_span(fault.duration)}")
    return " ".join(filter(None, words))


def _write_location(fault: c.FaultCommand, name: Callable[[int], str]) -> str:
    if isinstance(fault, c.Partition) and any(fault.groups) and not fault.where:  # its ``get_where`` joins the groups
        return " | ".join(" ".join(map(name, group)) for group in fault.groups if group)
    return _NODE.sub(lambda node: name(int(node[1])), fault.get_where())


def _write_parameter(fault: c.FaultCommand, parameter: inspect.Field) -> str:
    """Return the word for a field; empty if it is unset, or a list, which has no text form."""
    value = getattr(fault, parameter.name)
    is_unset = not value and value == parameter.default
    if is_unset or not isinstance(value, int | str):
        return ""
    if parameter.name in fault.FORMS:
        return fault.FORMS[parameter.name].format(value)
    if isinstance(value, str) and re.fullmatch(_SPAN, value):
        return value
    return f"{parameter.name}={value}".lower()


def _write_span(text: str) -> str:
    """Return a span of microseconds, as attacks write it, in the largest unit that fits."""
    if not re.fullmatch(r"\d+us", text):
        return text
    span_us = parse_span(text)
    units = {"d": DAY, "h": HOUR, "m": MINUTE, "s": SECOND, "ms": MILLISECOND, "us": 1}
    return next(f"{span_us // size}{unit}" for unit, size in units.items() if span_us % size == 0)


def list_faults(world: World, node: int) -> Iterator[c.AnyFault]:
    """Yield the faults available in a run: for one node and the named ones, for shares of all, and by region."""
    present = {location.region for location in world.network.places}
    regions = [name for name, region in SLUGS.items() if region in present]
    nodes = dict.fromkeys([node, *sorted(world.setup.node_names.names)[:MAX_NAMED]])
    for where in (*(f"n{one:02d}" for one in nodes), "half", "minority", *regions, "all", BRIDGE):
        for kind in c.FAULTS.values():
            if not kind.is_offered(world, where):
                continue
            if has_location(kind):
                yield kind(where=where)  # type: ignore[call-arg]  # it has this field
            elif where == "half":  # only once
                yield kind()


class _Attacker(NamedTuple):
    """A node's latest order to attack or to be honest."""

    command: c.DoubleSpend | c.TurnByzantine
    given_us: TimeUs
    since_us: TimeUs
    """Since when it has attacked without a break. An attack that ends as the next one begins makes none."""


def _find_attackers(world: World) -> dict[int, _Attacker]:
    found: dict[int, _Attacker] = {}
    for index, command in world.history.commands.items():
        if isinstance(command, c.DoubleSpend | c.TurnByzantine) and command.node not in world.tables.owners:
            time_us = since_us = world.history.records[index].time_us
            if (last := found.get(command.node)) and (last.given_us == time_us or not _is_honest(last.command)):
                since_us = last.since_us
            found[command.node] = _Attacker(command, time_us, since_us)
    return found


def _is_honest(command: c.Command) -> bool:
    return isinstance(command, c.TurnByzantine) and command.behaviour == "honest"


def list_endings(world: World, *, only_thieves: bool = False) -> list[c.Command]:
    """Return the commands that turn all attackers honest, restore their hash rates, and end their eclipses.

    Students are left out.
    """
    attackers = _find_attackers(world)
    began = {
        node: attacker.since_us
        for node, attacker in attackers.items()
        if isinstance(attacker.command, c.DoubleSpend) or not (only_thieves or _is_honest(attacker.command))
    }
    commands: list[c.Command] = [c.TurnByzantine(node, "honest") for node in began]
    for node, since_us in began.items():
        miner = world.consensus.find(HashingAgent, node)
        if miner is not None and (rate := miner.get_hash_rate(since_us - 1)) != miner.hash_rate_per_s:
            commands.append(c.SetHashRate(node, rate))
    first_us = min(began.values(), default=NEVER)
    eclipses = [fault for fault in find_active(world) if isinstance(fault.command, c.Eclipse)]
    return [*commands, *(c.Heal(fault.number) for fault in eclipses if fault.since_us >= first_us)]


def add_faults(scenario: Scenario, texts: Iterable[str]) -> Scenario:
    """Add faults such as ``5m partition europe for 2m`` to a scenario. Raises InvalidInput, InvalidScenario."""
    names, _ = read_names(scenario)
    events = []
    for text in texts:
        at, _, words = text.strip().partition(" ")
        if at.lower() in c.FAULTS:  # the time is missing, but that need not be the only mistake
            parse_fault(text, names)
            raise InvalidInput("span", at, TYPED_SPANS, sentence="Begin with the time at which the fault happens.")
        events.append(EventParameters(Span(parse_span(at)), parse_fault(words, names)))
    scenario = msgspec.structs.replace(scenario, event=(*scenario.event, *events))
    check_scenario(scenario)
    return scenario
