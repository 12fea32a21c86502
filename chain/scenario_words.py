"""Translates between the words in a scenario's table and the numbers that the engine has.

Nodes and people may be given by name, and amounts in coins. A typed ``Scenario`` has only numbers in their place, so
that renaming changes no digest. Whatever has another type is left for the reader to judge.
"""

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from decimal import Decimal
from functools import partial
from typing import Any, Final

from chain.errors import ChainroomError, InvalidInput
from chain.names import YOU, NodeNames, PersonNames, check_name, fold_name
from chain.simulation.planned_payment import LAST_PERSON
from chain.toml_reader import TomlReader
from chain.units import COIN_DECIMALS, COIN_SYMBOL, parse_amount
from chain.wallet.address import decode_address, encode_address, is_address

NODE_KEYS: Final = ("node", "other", "senders", "receivers", "members", "groups")
"""The keys of events that have a node, or lists of them."""
PERSON_KEYS: Final = {"pay": ("from", "to"), "double-spend": ("victim",)}
_IN_COINS: Final = re.compile(rf"(.+?)\s*{COIN_SYMBOL}", re.IGNORECASE)
_NUMBER: Final = re.compile(r"\s*[-+]?[\d.]+\s*")
_THOUSANDS: Final = re.compile(r"[1-9]\d{0,2}(\s\d{3})+(\.\d*)?")
_MAX_DEPTH: Final = 2
Event = dict[str, Any]


def map_nodes(event: Event, change: Callable[[Any], Any], change_location: Callable[[str], str]) -> Event:
    """Return an event's table with every node changed: each single one, and the text of ``where``."""
    changed: Event = {key: map_values(event[key], change) for key in NODE_KEYS if key in event}
    if isinstance(event.get("where"), str):
        changed["where"] = change_location(event["where"])
    return event | changed


def map_values(value: Any, change: Callable[[Any], Any], depth: int = _MAX_DEPTH) -> Any:
    """Change a value, or those in a list or in a list of lists."""
    if depth and isinstance(value, list | tuple):
        return [map_values(element, change, depth - 1) for element in value]
    return change(value)


def read_words(reader: TomlReader, table: dict[str, Any], defaults: Mapping[str, int]) -> dict[str, Any]:
    """Return a scenario's table with numbers for its words. ``defaults`` has nodes, people and decimals."""
    network, traffic, ledger = (_get_table(table, key) for key in ("network", "traffic", "ledger"))
    nodes = NodeNames(_get_number(network, "nodes", defaults), _collect_names(table.get("node")))
    given = _list_texts(traffic.get("names", ()))
    people_count = _get_number(traffic, "people", defaults)
    changed: dict[str, Any] = {}
    if (named := _name_payers(given, nodes, table.get("event"), people_count)) != given:
        changed["traffic"] = traffic | {"names": named}
    people = PersonNames(people_count, named, nodes.names)
    if isinstance(edges := network.get("edges"), list | tuple):
        find = partial(_resolve, reader, "network.edges", nodes.find)
        edges = map_values(edges, find)
        changed["network"] = network | {"edges": edges if reader.is_valid("network.edges") else []}
    if isinstance(entries := table.get("node"), list | tuple):
        changed["node"] = [*map(_drop_percent_sign, entries)]
    if isinstance(events := table.get("event"), list | tuple):
        words = _EventWords(reader, nodes, people, _get_number(ledger, "decimals", defaults))
        changed["event"] = [words.read(f"event[{number}]", event) for number, event in enumerate(events)]
    return table | changed


def _name_payers(given: list[str], nodes: NodeNames, events: Any, people_count: int) -> list[str]:
    """Return the people's names. A node's person without one gets the node's, if an event uses it for a person."""
    tables = [event for event in events if isinstance(event, dict)] if isinstance(events, list | tuple) else []
    keys = [key for of_command in PERSON_KEYS.values() for key in of_command]
    wanted = {fold_name(str(event[key])) for event in tables for key in keys if key in event}
    wanted -= {*map(fold_name, given)}
    names = dict(enumerate(given))
    for node, name in nodes.names.items():
        if fold_name(name) in wanted and node < people_count and not names.get(node):
            names[node] = name
    return [names.get(rank, "") for rank in range(max(names, default=-1) + 1)]


def _list_texts(value: Any) -> list[str]:
    """Return a list or a single value as a list, in which anything but a text is empty."""
    entries = value if isinstance(value, list | tuple) else [value]
    return [entry if isinstance(entry, str) else "" for entry in entries]


def _drop_percent_sign(entry: Any) -> Any:
    share = entry.get("share") if isinstance(entry, dict) else None
    return entry | {"share": share.rstrip("% ")} if isinstance(share, str) else entry


def _get_table(table: dict[str, Any], key: str) -> dict[str, Any]:
    found = table.get(key)
    return found if isinstance(found, dict) else {}


def _get_number(table: dict[str, Any], key: str, defaults: Mapping[str, int]) -> int:
    text = str(table.get(key))
    return int(text) if re.fullmatch("[0-9]{1,6}", text) else defaults[key]


def _collect_names(entries: Any) -> dict[int, str]:
    """Return the valid names in the ``[[node]]`` tables. The others are reported later."""
    names = {}
    for entry in entries if isinstance(entries, list | tuple) else ():
        if isinstance(entry, dict) and isinstance(entry.get("name"), str):
            with suppress(ChainroomError):
                check_name(entry["name"], is_node=True)
                names[_get_number(entry, "index", {"index": 0})] = entry["name"]
    return names


def _resolve(reader: TomlReader, key: str, find: Callable[[str], Any], value: Any) -> Any:
    """Return what a word stands for. If it is unknown, note that, and return a stand-in."""
    if not isinstance(value, str) or _NUMBER.fullmatch(value):
        return value
    with reader.at(key):
        return find(value)
    return 0


class _EventWords:
    """Reads the words of events."""

    def __init__(self, reader: TomlReader, nodes: NodeNames, people: PersonNames, decimals: int) -> None:
        self._reader = reader
        self._nodes = nodes
        self._people = people
        self._decimals = decimals

    def read(self, key: str, event: Any) -> Any:
        """Return the table of ``EventParameters`` for an event: its time, and its command as a nested table."""
        if not isinstance(event, dict):
            return event
        outer = {name: value for name, value in event.items() if name == "at"}
        kind = str(event.get("command")).lower()
        command = {}
        for name, value in event.items():
            if name != "at":
                command[name] = self._read_value(f"{key}.{name}", kind, name, value)
        if isinstance(event.get("amount"), str) and isinstance(command["amount"], int):
            outer["amount"] = event["amount"]
        return outer | {"command": command}

    def _read_value(self, key: str, kind: str, name: str, value: Any) -> Any:
        resolve = partial(_resolve, self._reader, key)
        if name in NODE_KEYS:
            return map_values(value, partial(resolve, self._nodes.find))
        if name == "where" and isinstance(value, str):
            return self._nodes.write_ids(value)
        if kind == "pay" and name in PERSON_KEYS[kind]:
            find = partial(find_payee, self._nodes) if name == "to" else find_payer
            return resolve(partial(find, self._people), value)
        if name in PERSON_KEYS.get(kind, ()):
            return resolve(self._people.find, value)
        if (kind, name) == ("pay", "coins"):
            with self._reader.at(key):
                return read_coins(value, self._decimals)
            return "1"
        if name == "amount" and isinstance(value, str) and _IN_COINS.fullmatch(value.strip()):
            decimals = COIN_DECIMALS if kind == "deposit-stake" else self._decimals  # stake has its own unit
            return resolve(lambda text: parse_amount(read_coins(text, decimals), decimals), value)
        return value


def find_payer(people: PersonNames, word: str) -> int:
    """Return what ``Pay`` has for a name or ``you``. Raises InvalidInput."""
    return LAST_PERSON if fold_name(word) == YOU else people.find(word)


def find_payee(nodes: NodeNames, people: PersonNames, word: str) -> int | str:
    """Return the same, also for an address or a miner."""
    if is_address(word):
        return encode_address(decode_address(word))
    try:
        return find_payer(people, word)
    except InvalidInput:
        if (miner := nodes.find_miner(word)) is None:
            raise
    return f"n{miner:02d}"


def read_coins(value: Any, decimals: int) -> str:
    """Return ``12``, ``0.50`` or ``"12 CR"`` as a decimal number in one spelling. Raises InvalidInput."""
    text = format(Decimal(str(value)), "f") if isinstance(value, float) else str(value).strip()
    number = found[1] if (found := _IN_COINS.fullmatch(text)) else text
    has_stray_space = len(number.split()) > 1 and not _THOUSANDS.fullmatch(number)
    number = number.rstrip("0").removesuffix(".") if "." in number else number
    units = 0
    with suppress(InvalidInput):
        units = parse_amount(number, decimals)
    if has_stray_space or not units:
        raise InvalidInput("coins", value, f"a positive number with at most {decimals} decimals, such as 12 or 0.5")
    whole, fraction = divmod(units, 10**decimals)
    return f"{whole}.{fraction:0{decimals}d}".rstrip("0").removesuffix(".")
