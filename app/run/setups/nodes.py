"""Lists, edits, links, adds and removes the nodes of a scenario."""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from typing import Any, Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import join_names
from app.run.commands.caveats import compute_weights
from app.run.setups.plan import name_people, write_line
from chain.errors import ChainroomError, InvalidInput
from chain.names import check_name, read_id
from chain.network.parameters import NetworkParameters
from chain.network.placement import Place, build_places, read_location
from chain.network.regions import CITIES, NAMES
from chain.network.topology import build_topology
from chain.scenario import Scenario, apply_settings, convert_scenario, read_locations, read_names, to_table
from chain.scenario_nodes import NodeParameters, check_node
from chain.scenario_words import PERSON_KEYS, map_nodes
from chain.units import Span, parse_span

MAX_NODES: Final = 100
"""Of a larger network, only so many are listed, and its links and size aren't edited here."""
DRAWN: Final = "drawn"
"""The place of a node that has chosen none."""
_ID: Final = re.compile(r"(?<![^\s,-])n?([0-9]{1,6})(?![^\s,-])", re.IGNORECASE)
Link = tuple[int, int]


class NodeRow(NamedTuple):
    """A node as the list shows it."""

    name: str
    city: str
    share: str
    links: str
    joins: str


class NodeEditor:
    """The nodes of a scenario, as a seed draws them. Its changes raise ChainroomError."""

    def __init__(self, scenario: Scenario, seed: int) -> None:
        self.scenario = scenario
        self.count = scenario.network.nodes
        self.names, self._people = read_names(scenario)
        self._seed = seed
        self._links = build_topology(scenario.network, seed).links
        self._drawn = build_places(scenario.network, seed)

    def list_rows(self) -> list[NodeRow]:
        """Return the first nodes."""
        locations = build_places(self.scenario.network, self._seed, read_locations(self.scenario))
        weights = compute_weights(self.scenario, self._seed)
        total = max(1, sum(weights))
        rows = []
        for node in range(min(self.count, MAX_NODES)):
            entry = self._get_entry(node)
            percent = 100 * weights[node] / total
            share = f"{percent:.1f} %" if 0 < percent < 1 else f"{percent:.0f} %"
            peers = [*map(self.names.get, self._list_peers(node))]
            links = f"linked to {join_names(peers)}" if peers else "no links"
            joins = f"joins at {entry.joins}" if entry.joins else ""
            rows.append(NodeRow(entry.name, locations[node].city, share, links, joins))
        return rows

    def _get_entry(self, node: int) -> NodeParameters:
        """Return a node's table. Several may give it a hash rate, of which the last counts."""
        entries = [entry for entry in self.scenario.node if entry.index == node]
        described = next((entry for entry in entries if not entry.is_only_rate), NodeParameters(node))
        rates = [entry.hash_rate_per_s for entry in entries if entry.hash_rate_per_s is not None]
        return replace(described, hash_rate_per_s=rates[-1] if rates else None)

    def _list_peers(self, node: int) -> list[int]:
        return sorted(one + other - node for one, other in self._links if node in (one, other))

    # One node --------------------------------------------------------------------------------------------------------

    def read_values(self, node: int) -> dict[str, str]:
        """Return the texts of a node's form."""
        entry = self._get_entry(node)
        region, city = read_location(entry.place) if entry.place else ("", None)
        values = {
            "name": entry.name,
            "place": city.name if city else NAMES.get(region, DRAWN),
            "share": "" if entry.share is None else f"{entry.share:g} %",
            "links": ", ".join(map(self.names.get, self._list_peers(node))),
            "joins": str(entry.joins or ""),
            "person": self._people.get(node) if node < self._people.count else "",
        }
        if self.count > MAX_NODES:
            del values["links"]
        return values

    def list_locations(self, node: int) -> list[tuple[str, str]]:
        """Return the choices for a node's place, each as its text and its value."""
        cities = sorted((city.name, NAMES[region]) for region, cities in CITIES.items() for city in cities)
        return [
            (f"as drawn: {self._drawn[node].city}", DRAWN),
            *((f"{city}, {region}", city) for city, region in cities),
            *((f"{region}, any city", region) for region in NAMES.values()),
        ]

    def edit(self, node: int, typed: Mapping[str, str]) -> Scenario:
        """Return the scenario with what has been changed in a node's form."""
        before = self.read_values(node)
        changed = {key: text for key, text in typed.items() if text != before[key]}
        scenario = self.scenario
        keys = {key: read(changed[key]) for key, read in _READERS.items() if key in changed}
        if keys:
            entry = replace(self._get_entry(node), **keys)
            entry = entry if entry.share is None else replace(entry, hash_rate_per_s=None)
            others = [other for other in scenario.node if other.index != node]
            entries = others if entry == NodeParameters(node) else [*others, entry]
            scenario = replace(scenario, node=tuple(sorted(entries, key=lambda other: other.index)))
        if "links" in changed:
            scenario = self._link(scenario, node, self._read_peers(node, changed["links"]))
        if "person" in changed:
            scenario = name_people(scenario, {node: changed["person"]})
        elif "name" in changed and before["person"] == before["name"]:  # the two go on sharing a name
            scenario = name_people(scenario, {node: changed["name"]})
        return apply_settings(scenario, [])

    def _read_peers(self, node: int, text: str) -> list[int]:
        peers = {self.names.find(word) for word in re.findall(r"[^\s,;]+", text)}
        for peer in peers:
            check_node("links", peer, self.count)
        if node in peers:
            raise InvalidInput("links", text, "other nodes", sentence="A node can't be linked to itself.")
        return sorted(peers)

    def _link(self, scenario: Scenario, node: int, peers: Sequence[int]) -> Scenario:
        if peers == self._list_peers(node):
            return scenario
        links = [*(link for link in self._links if node not in link), *((node, peer) for peer in peers)]
        return replace(scenario, network=self._write_network(self._drawn, links))

    def _write_network(self, locations: Sequence[Place], links: Iterable[Link]) -> NetworkParameters:
        """Return a network that has its regions and links written out, so that no change draws them anew."""
        usual = NetworkParameters()
        return replace(
            self.scenario.network,
            nodes=len(locations),
            regions=tuple(location.region for location in locations),
            topology="explicit",
            edges=tuple(sorted((min(link), max(link)) for link in links)),
            **{key: getattr(usual, key) for key in ("degree", "degrees", "rewire_per_mille", "shares")},
        )

    # The number of nodes ---------------------------------------------------------------------------------------------

    def add(self) -> Scenario:
        """Return the scenario with another node, which is linked to the last one."""
        self._check_size(self.count + 1)
        network = self._write_network([*self._drawn, self._drawn[-1]], [*self._links, (self.count - 1, self.count)])
        return apply_settings(replace(self.scenario, network=network), [])

    def _check_size(self, count: int) -> None:
        if count > MAX_NODES:
            raise ChainroomError(f"This list has room for {MAX_NODES} nodes. Describe a larger network in a file.")

    def remove(self, node: int) -> Scenario:
        """Return the scenario without a node. The later ones move up, each with its settings, links and person."""
        self._check_size(self.count)
        if self.count == 1:
            raise ChainroomError("A network needs at least one node.")
        self._check_unused(node)

        def move(other: int) -> int:
            return other - (other > node)

        scenario = self.scenario
        links = [(move(one), move(other)) for one, other in self._links if node not in (one, other)]
        lists = {key: _leave_out(getattr(scenario.nodes, key), node) for key in ("hash_rates_per_s", "stakes_coins")}
        smaller = replace(
            scenario,
            network=self._write_network(_leave_out(self._drawn, node), links),
            nodes=replace(scenario.nodes, **lists),
            node=tuple(replace(entry, index=move(entry.index)) for entry in scenario.node if entry.index != node),
        )
        table = to_table(smaller)
        table["event"] = [_renumber(event, move) for event in table["event"]]
        return convert_scenario(self._move_people(table, node))

    def _check_unused(self, node: int) -> None:
        name = self.names.get(node)
        for event, table in zip(self.scenario.event, to_table(self.scenario)["event"], strict=True):
            if _renumber(table, lambda other: other + (other == node)) != _renumber(table, int):
                line = write_line(self.scenario, event)
                raise ChainroomError(f"The plan names {name} in “{line}”. Remove or edit that first.")
        access = self.scenario.access
        has_lists = any(rights is not None for rights in (access.join, access.read, access.send, access.propose))
        if has_lists and node < self.count - 1:
            raise ChainroomError("This network's permissions list nodes by number, so only the last can be removed.")

    def _move_people(self, table: dict[str, Any], node: int) -> dict[str, Any]:
        """Let the people stay at their nodes, if any of those has a given name. That of the node comes after them."""
        end = min(self.count, self._people.count)
        if not any(self.scenario.traffic.names[node:end]):
            return table
        order = [*range(node), *range(node + 1, end), node]
        ranks = {before: rank for rank, before in enumerate(order)}
        given = self.scenario.traffic.names
        table["traffic"]["names"] = [*map(self._people.get, order), *given[end:]]
        for event in table["event"]:
            event |= {key: ranks.get(event[key], event[key]) for key in PERSON_KEYS.get(event["command"], ())}
        return table


def _leave_out[T](values: Sequence[T], position: int) -> tuple[T, ...]:
    return (*values[:position], *values[position + 1 :])


def _renumber(event: dict[str, Any], move: Callable[[int], int]) -> dict[str, Any]:
    def write(found: re.Match[str]) -> str:
        node = int(found[1])
        return found[0] if move(node) == node else f"n{move(node):02d}"

    renumber = partial(_ID.sub, write)
    miner = {} if read_id(event.get("to")) is None else {"to": renumber(event["to"])}
    return map_nodes(event, move, renumber) | miner


def _read_name(text: str) -> str:
    if text:
        check_name(text, is_node=True)
    return text


def _read_share(text: str) -> float | None:
    number = text.removesuffix("%").strip().replace(",", ".")
    if not number:
        return None
    if not re.fullmatch(r"[0-9]{1,3}(\.[0-9]{1,4})?", number) or float(number) > 100:
        raise InvalidInput("share", text, "a percentage from 0 to 100, such as 40")
    return float(number)


def _read_joining(text: str) -> Span | None:
    span_us = parse_span(text.replace(" ", "").replace("min", "m") or "0s")
    return Span(span_us) if span_us else None


_READERS: Final[dict[str, Callable[[str], object]]] = {
    "name": _read_name,
    "place": lambda text: "" if text == DRAWN else text,
    "share": _read_share,
    "joins": _read_joining,
}
