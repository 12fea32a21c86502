"""Location of nodes: a region, which determines latency and bandwidth, and a city for the map.

Nodes and links can be selected by their location: ``europe n03``, ``half``, or links such as ``europe-asia``.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import Final

import numpy as np

from chain.errors import InvalidInput
from chain.names import fold_name
from chain.network.parameters import NetworkParameters
from chain.network.regions import CITIES, NAMES, REGIONS, SHARES, City
from chain.network.topology import Mask, Topology, draw_by_quota
from chain.wording import format_value, join_choices, offer_nearest

SLUGS: Final = {name.lower().replace(" ", "-"): region for region, name in NAMES.items()}
"""Regions by name: ``north-america``, ``europe`` …"""
HALVES: Final = ("half", "minority", "all")
"""The western half of the nodes, the largest western minority, and all nodes."""
BRIDGE: Final = "bridge"
"""Half of the nodes, except for one that stays connected to both sides."""
MAX_OFFERED: Final = 8
NONE_CHOSEN: Final[Mapping[int, str]] = {}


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


def build_places(
    parameters: NetworkParameters, seed: int, chosen: Mapping[int, str] = NONE_CHOSEN
) -> tuple[Place, ...]:
    """Return each node's location. Regions follow their shares, or cycle through the given list, as do cities.

    Some nodes may have ``chosen`` a city or a region. That moves no other node.
    """
    used = dict.fromkeys(REGIONS, 0)
    places = []
    for region in _get_regions(parameters, seed):
        places.append(_build_place(region, CITIES[region][used[region] % len(CITIES[region])]))
        used[region] += 1
    for node, text in sorted(chosen.items()):
        region, city = read_location(text)
        if city is None and places[node].region != region:
            city = CITIES[region][used[region] % len(CITIES[region])]
            used[region] += 1
        if city is not None:
            places[node] = _build_place(region, city)
    return tuple(places)


def _build_place(region: str, city: City) -> Place:
    return Place(region, city.name, city.latitude, city.longitude)


def read_location(text: str) -> tuple[str, City | None]:
    """Return the region and the city in the name of either. Raises InvalidInput."""
    word = fold_name(text.replace("-", " "))
    for region, cities in CITIES.items():
        if word in (region.lower(), NAMES[region].lower()):
            return region, None
        for city in cities:
            if word == fold_name(city.name):
                return region, city
    names = [city.name for cities in CITIES.values() for city in cities]
    offer = offer_nearest(word.title(), [*names, *NAMES.values()], 0.7)
    advice = offer or f"Use a region ({', '.join(SLUGS)}) or a city ({', '.join(names)})."
    sentence = f"The map has no place called '{format_value(text)}'. {advice}"
    raise InvalidInput("place", text, "a region, or a city on the map", sentence=sentence)


def _get_regions(parameters: NetworkParameters, seed: int) -> list[str]:
    if parameters.regions:
        return [parameters.regions[node % len(parameters.regions)] for node in range(parameters.nodes)]
    cumulative = tuple(accumulate(SHARES[parameters.shares]))
    return [REGIONS[index] for index in draw_by_quota(parameters.nodes, cumulative, seed, "placement/region")]


# Selection by name --------------------------------------------------------------------------------------------------


def find_nodes(places: Sequence[Place], text: str, offered: Sequence[str] = ()) -> tuple[int, ...]:
    """Return the nodes selected by a text, in order. An empty region selects none.

    Raises InvalidInput, which mentions the ``offered`` names of nodes.
    """
    words = re.findall(r"[^\s,]+", re.sub(r"\b(north|south)\s+america\b", r"\1-america", text.lower()))
    found = [_find(places, word) for word in words]
    if not found or None in found:
        names = ", ".join((*HALVES, *SLUGS))
        span = f"n00 to n{len(places) - 1:02d}"
        nodes = ", ".join((*offered[:MAX_OFFERED], span))
        unknown = next((word for word, selected in zip(words, found, strict=True) if selected is None), "")
        advice = offer_nearest(unknown.capitalize(), offered, 0.7) or (
            f"Use a node ({nodes}), a region ({', '.join(SLUGS)}), {join_choices([*HALVES])}. "
            "Separate multiple values with spaces."
        )
        sentence = f"There is no {'node or ' if offered else ''}place called '{format_value(text)}'. {advice}"
        raise InvalidInput("where", text, f"{span}, {names}; several with spaces between", sentence=sentence)
    return tuple(sorted({node for nodes in found for node in nodes or ()}))


def find_links(topology: Topology, places: Sequence[Place], text: str) -> Mask | None:
    """Return the links selected by a text such as ``europe-asia`` or ``n03-n07``; None if it does not name links."""
    ends = _find_ends(places, text)
    if ends is None:
        return None
    one, other = (np.isin(topology.ends, nodes) for nodes in ends)
    return np.asarray((one[:, 0] & other[:, 1]) | (one[:, 1] & other[:, 0]))


def check_place(places: Sequence[Place], text: str, offered: Sequence[str] = ()) -> None:
    """Raise InvalidInput unless a text selects nodes or links."""
    if text != BRIDGE and _find_ends(places, text) is None:
        find_nodes(places, text, offered)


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
