"""Writes a scenario as short TOML for people: only what differs from the defaults, with names in place of numbers.

Reading the text gives the same scenario, apart from its name, which is the file's, and what only lessons set.
"""

from collections.abc import Iterator, Mapping
from decimal import Decimal
from functools import partial
from typing import Any, Final

import msgspec
from msgspec.structs import fields, replace

from app.run.saves.starting import forget_chain
from app.run.toml_layout import write_toml
from chain.consensus.registry import PROTOCOLS
from chain.names import MINER_MARK, YOU, NodeNames, PersonNames, read_id
from chain.scenario import EventParameters, Scenario, get_consensus_parameters, read_names
from chain.scenario_words import PERSON_KEYS, find_payee, map_nodes, map_values
from chain.simulation.planned_payment import LAST_PERSON
from chain.units import SECOND, Span

_NOT_WRITTEN: Final = ("name", "student", "course_revision", "seats", "is_own")
_FIRST_KEYS: Final = ("from", "to", "coins", "where")
"""An event then reads like a sentence."""


def write_scenario(scenario: Scenario, comment: str = "") -> str:
    """Return the text of a scenario's file. Each line of ``comment`` is a paragraph at its top."""
    nodes, people = read_names(scenario)
    table = _read_changes(replace(forget_chain(scenario, scenario.seed), event=()))
    table["consensus"] = _read_consensus(scenario)
    if scenario.event:
        table["event"] = [_write_event(event, nodes, people) for event in scenario.event]
    if scenario.network.edges:
        table["network"]["edges"] = map_values(scenario.network.edges, partial(_name_node, nodes))
    keys = [key for key in Scenario.__struct_fields__ if key in table and key not in _NOT_WRITTEN]
    return write_toml({key: table[key] for key in keys}, comment)


def write_span(span_us: int) -> str:
    """Return an exact duration with decimal seconds: ``1m2.5s``."""
    rest_us = span_us % (60 * SECOND)
    if not rest_us % SECOND:
        return str(Span(span_us))
    minutes = Span(span_us - rest_us)
    return f"{minutes or ''}{Decimal(rest_us) / SECOND:f}s"


# Defaults --------------------------------------------------------------------------------------------------------


def _read_changes(struct: msgspec.Struct) -> dict[str, Any]:
    """Return the fields that differ from their defaults, as plain values."""
    changes = {}
    for field in fields(struct):
        value = getattr(struct, field.name)
        if value != _get_default(field):
            changes[field.encode_name] = _to_plain(value)
    return changes


def _get_default(field: msgspec.structs.FieldInfo) -> Any:
    return field.default if field.default_factory is msgspec.NODEFAULT else field.default_factory()


def _to_plain(value: Any) -> Any:
    if isinstance(value, msgspec.Struct):
        return _read_changes(value)
    if isinstance(value, tuple):
        return [*map(_to_plain, value)]
    if isinstance(value, float) and value.is_integer():
        return int(value)
    return msgspec.to_builtins(value, enc_hook=str)


def _read_consensus(scenario: Scenario) -> dict[str, Any]:
    """A key stays if any protocol has another default for it, since the file may be opened under that one."""
    parameters = get_consensus_parameters(scenario)
    table = {"protocol": parameters.protocol, "interval": write_span(parameters.interval)}
    for key, value in scenario.consensus.items():
        plain = _to_plain(value)
        if key not in table and any(plain != default for default in _iter_defaults(key)):
            table[key] = plain
    return table


def _iter_defaults(key: str) -> Iterator[Any]:
    for protocol in PROTOCOLS.values():
        for field in fields(protocol.parameters):
            if field.name == key:
                yield None if field.required else _to_plain(_get_default(field))


# Words -----------------------------------------------------------------------------------------------------------


def _write_event(event: EventParameters, nodes: NodeNames, people: PersonNames) -> dict[str, Any]:
    kind = str(event.command.__struct_config__.tag)
    values = map_nodes(_read_changes(event.command), partial(_name_node, nodes), partial(_name_location, nodes))
    for key in PERSON_KEYS.get(kind, ()):
        values[key] = name_party(nodes, people, values[key]) if kind == "pay" else _name_person(people, values[key])
    if "coins" in values and kind == "pay":
        values["coins"] = _write_coins(values["coins"])
    if event.amount:
        values["amount"] = event.amount
    return {"at": write_span(event.at), "command": kind} | _sort_keys(values)


def _sort_keys(values: Mapping[str, Any]) -> dict[str, Any]:
    return {key: values[key] for key in (*_FIRST_KEYS, *values) if key in values}


def _choose_word(name: str, number: int) -> int | str:
    """A name such as ``+5`` would be read as a number."""
    return name if name.strip("+-. 0123456789") else number


def _name_node(nodes: NodeNames, node: int) -> int | str:
    return _choose_word(nodes.names.get(node, ""), node)


def _name_location(nodes: NodeNames, where: str) -> str:
    """Two names may together be a region's, as in ``North America``."""
    named = nodes.write_names(where)
    return named if nodes.write_ids(named) == where else where


def explain_you(scenario: Scenario) -> str:
    """Return who ``you`` is in a scenario's payments."""
    people = read_names(scenario)[1]
    return f"“{YOU}” is the last of the people, whom the screens call {people.get(people.count - 1)}."


def name_party(nodes: NodeNames, people: PersonNames, party: int | str) -> int | str:
    """Return the word for one who pays or is paid in a planned payment."""
    miner = read_id(party)
    if miner is not None and miner in nodes.names:
        word = nodes.names[miner] + MINER_MARK
        return word if find_payee(nodes, people, word) == party else party  # a person may be called that
    return YOU if party == LAST_PERSON else _name_person(people, party)


def _name_person(people: PersonNames, person: int | str) -> int | str:
    if isinstance(person, str) or not 0 <= person < people.count:
        return person
    return _choose_word(people.get(person), person)


def _write_coins(coins: str) -> int | float | str:
    """Return a number, unless that would be rounded or have an exponent."""
    if coins.isdecimal():
        return int(coins)
    return float(coins) if str(float(coins)) == coins else coins
