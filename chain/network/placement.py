"""Location of nodes: a region, which determines latency and bandwidth, and a city for the map.

Nodes and links can be selected by their location: ``europe n03``, ``half``, or links such as ``europe-asia``.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import Final

import numpy as np

from chain.errors import InvalidInput
from chain.network.parameters import NetworkParameters
from chain.network.regions import CITIES, NAMES, REGIONS, SHARES
from chain.network.topology import Mask, Topology, draw_by_quota
from chain.wording import format_value, join_choices

SLUGS: Final = {name.lower().replace(" ", "-"): region for region, name in NAMES.items()}
"""Regions by name: ``north-america``, ``europe`` …"""
HALVES: Final = ("half", "minority", "all")
"""The western half of the nodes, the largest western minority, and all nodes."""
BRIDGE: Final = "bridge"
"""Half of the nodes, except for one that stays connected to both sides."""


@dataclass(frozen=True, slots=True)
class Place:
    """A node's location."""

    region: str
    """NA, EU, SA, AP, JP or AU."""
    city: str
    """The name of its city, which several nodes may share."""
    latitude: float
    """Degrees north, only for display."""
    longitude: float
    """Degrees east, only for display."""


def build_places(parameters: NetworkParameters, seed: int) -> tuple[Place, ...]:
    """Return each node's location. Regions follow their shares, or cycle through the given list, as do cities."""
    used = dict.fromkeys(REGIONS, 0)
    places = []
    for region in _get_regions(parameters, seed):
        cities = CITIES[region]
        city = cities[used[region] % len(cities)]
        used[region] += 1
        places.append(Place(region, city.name, city.latitude, city.longitude))
    return tuple(places)


def _get_regions(parameters: NetworkParameters, seed: int) -> list[str]:
    if parameters.regions:
        return [parameters.regions[node % len(parameters.regions)] for node in range(parameters.nodes)]
    cumulative = tuple(accumulate(SHARES[parameters.shares]))
    return [REGIONS[index] for index in draw_by_quota(parameters.nodes, cumulative, seed, "placement/region")]


# Selection by name --------------------------------------------------------------------------------------------------


def find_nodes(places: Sequence[Place], text: str) -> tuple[int, ...]:
    """Return the nodes selected by a text, in order. An empty region selects none. Raises InvalidInput."""
    words = re.sub(r"\b(north|south)\s+america\b", r"\1-america", text.lower())
    found = [_find(places, word) for word in re.findall(r"[^\s,]+", words)]
    if not found or None in found:
        names = ", ".join((*HALVES, *SLUGS))
        span = f"n00 to n{len(places) - 1:02d}"
        sentence = (
            f"There is no place called '{format_value(text)}'. Use a node ({span}), a region ({', '.join(SLUGS)}), "
            f"{join_choices([*HALVES])}. Separate multiple values with spaces."
        )
        raise InvalidInput("where", text, f"{span}, {names}; several with spaces between", sentence=sentence)
    return tuple(sorted({node for nodes in found for node in nodes or ()}))


def find_links(topology: Topology, places: Sequence[Place], text: str) -> Mask | None:
    """Return the links selected by a text such as ``europe-asia`` or ``n03-n07``; None if it does not name links."""
    ends = _find_ends(places, text)
    if ends is None:
        return None
    one, other = (np.isin(topology.ends, nodes) for nodes in ends)
    return np.asarray((one[:, 0] & other[:, 1]) | (one[:, 1] & other[:, 0]))


def check_place(places: Sequence[Place], text: str) -> None:
    """Raise InvalidInput unless a text selects nodes or links."""
    if text != BRIDGE and _find_ends(places, text) is None:
        find_nodes(places, text)


def _find_ends(places: Sequence[Place], text: str) -> tuple[list[int], list[int]] | None:
    for split in re.finditer("-", text):
        one, other = (_find(places, word.strip()) for word in (text[: split.start()], text[split.end() :]))
        if one is not None and other is not None:
            return one, other
    return None


def _find(places: Sequence[Place], word: str) -> list[int] | None:
    """Return the nodes with a name, or None if it is unknown."""
    word = word.lower()
    region = SLUGS.get(word, word.upper())
    count = len(places)
    if region in NAMES:
        return [node for node, place in enumerate(places) if place.region == region]
    if word in HALVES:
        west = sorted(range(count), key=lambda node: (places[node].longitude, node))
        return west[: {"half": count // 2, "minority": (count - 1) // 2, "all": count}[word]]
    match = re.fullmatch(r"n?(\d{1,6})", word, re.ASCII)
    return [int(match[1])] if match is not None and int(match[1]) < count else None
