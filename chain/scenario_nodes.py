"""The ``[[node]]`` tables of a scenario, and what their shares and late starts mean for the engine."""

from collections.abc import Iterator, Sequence
from fractions import Fraction
from typing import Annotated, Final

import msgspec
from msgspec import Meta

from chain.errors import InvalidInput, InvalidScenario
from chain.names import NodeNames, check_name, fold_name
from chain.network.placement import read_location
from chain.simulation.command_base import BaseCommand
from chain.simulation.commands import StartNode, StopNode
from chain.toml_reader import TomlReader
from chain.units import Span, TimeUs
from chain.wording import describe_unknown_node, format_value

LEAST_TOTAL_PERCENT: Final = 99
"""What the shares must add up to if every node has one. Three nodes can then have 33 each."""


class NodeParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One ``[[node]]`` table."""

    index: Annotated[int, Meta(ge=0)]
    """The node that these settings are for, counted from 0."""
    hash_rate_per_s: Annotated[int, Meta(ge=0, le=10**18)] | None = None
    """Its hashes per second, instead of what ``[nodes]`` gives it."""
    name: str = ""
    """What screens, links and faults call it: one word of up to 12 letters."""
    place: str = ""
    """A city or a region. Only the region affects latency and bandwidth."""
    share: Annotated[float, Meta(ge=0, le=100)] | None = None
    """Its percentage of all hash rate and of all stake. The nodes without one divide the rest."""
    joins: Span | None = None
    """When it is switched on and catches up. Difficulty and quorums count it from the start."""

    @property
    def is_only_rate(self) -> bool:
        """Whether the table sets at most a hash rate."""
        return self == NodeParameters(self.index, self.hash_rate_per_s)


OPTIONAL_KEYS: Final = ("name", "place", "share", "joins")
"""They are stored only if they are set, so that the files and caches of runs without them stay the same."""


def check_nodes(reader: TomlReader, entries: Sequence[NodeParameters], node_count: int) -> None:
    """Note the mistakes in the tables."""
    named: dict[str, int] = {}
    described = set[int]()
    for number, entry in enumerate(entries):
        key = f"node[{number}]"
        with reader.within(key):
            check_node("index", entry.index, node_count)
        with reader.at(f"{key}.name"):
            if entry.name:
                check_name(entry.name, is_node=True)
                check_unique(entry.name, named.setdefault(fold_name(entry.name), number) == number, "Another node")
        with reader.at(f"{key}.place"):
            if entry.place:
                read_location(entry.place)
        with reader.within():
            if entry.share is not None and entry.hash_rate_per_s is not None:
                reader.refuse(f"{key}.share", "A node has a share or a hash_rate_per_s. Remove one of them")
            if not entry.is_only_rate:
                if entry.index in described:
                    reader.refuse(f"{key}.index", f"Node {entry.index} has two tables. Put its keys into one")
                described.add(entry.index)
    with reader.within():
        _check_shares(reader, entries, node_count)


def check_unique(name: str, is_unique: bool, other: str) -> None:
    """Raise InvalidInput for a name that somebody else has."""
    if not is_unique:
        sentence = f"{other} is already called '{format_value(name)}'. Choose another name."
        raise InvalidInput("name", name, "a name that nobody else has", sentence=sentence)


def check_node(key: str, node: int, node_count: int) -> None:
    """Raise InvalidScenario unless a node exists."""
    if not 0 <= node < node_count:
        raise InvalidScenario(key, node, f"0 to {node_count - 1}", sentence=describe_unknown_node(node, node_count))


def _check_shares(reader: TomlReader, entries: Sequence[NodeParameters], node_count: int) -> None:
    shares = _read_shares(entries)
    if not shares:
        return
    total = sum(shares.values())
    last = max(number for number, entry in enumerate(entries) if entry.share is not None)
    added = f"The shares add up to {float(total):g} %"
    if total > 100:
        reader.refuse(f"node[{last}].share", f"{added}. Lower them to 100 % or less")
    elif len(shares) >= node_count and total < LEAST_TOTAL_PERCENT:
        reader.refuse(f"node[{last}].share", f"{added}. Raise them to 100 %, or leave one node without a share")


def _read_shares(entries: Sequence[NodeParameters]) -> dict[int, Fraction]:
    return {entry.index: Fraction(str(entry.share)) for entry in entries if entry.share is not None}


def apply_shares(weights: Sequence[int], entries: Sequence[NodeParameters], usual: int) -> list[int]:
    """Return the nodes' hash rates or stakes with their shares. The others keep theirs, or else get the usual one."""
    shares = _read_shares(entries)
    if not shares:
        return list(weights)
    rest = 100 - sum(shares.values())
    others = [0 if node in shares or not rest else weight for node, weight in enumerate(weights)]
    if rest and not any(others):
        others = [0 if node in shares else usual for node in range(len(weights))]
    per_percent = Fraction(sum(others)) / rest if any(others) else Fraction(usual * len(weights), 100)
    return [round(shares[node] * per_percent) if node in shares else weight for node, weight in enumerate(others)]


def read_node_names(entries: Sequence[NodeParameters], node_count: int) -> NodeNames:
    """Return the names in the tables."""
    return NodeNames(node_count, {entry.index: entry.name for entry in entries if entry.name})


def iter_joining(entries: Sequence[NodeParameters]) -> Iterator[tuple[TimeUs, BaseCommand]]:
    """Yield the commands that let nodes join late. Unlike the fault ``stop``, they aren't undone by healing."""
    for entry in sorted(entries, key=lambda entry: entry.index):
        if entry.joins:
            yield TimeUs(0), StopNode(entry.index)
            yield TimeUs(int(entry.joins)), StartNode(entry.index)
