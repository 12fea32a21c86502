"""Node layouts: on the world map, as a force-directed graph, or on a ring.

Layouts are deterministic, so nodes don't jump when a frame is redrawn or a run is replayed. The map uses the plate
carrée projection, which gives crowded northern Europe the most room. The graph is a plain spring model (Fruchterman and
Reingold, 1991) with starting positions derived from the node numbers; larger graphs get fewer iterations.
"""

import math
import zlib
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import combinations, pairwise
from pathlib import Path
from typing import Final

from app.base.models import MapLink, MapNode

Spot = tuple[int, int]
"""Position of a cell: column, row."""
LAND_CELLS: Final = 272, 720
"""Rows and columns of world_land.bin, which tools/make_world_map.py makes."""
NORTH_DEGREES = 78.0
SOUTH_DEGREES = -58.0
WEST_DEGREES = -169.0


@lru_cache(maxsize=8)
def get_land_dots(width: int, height: int) -> tuple[bytes, ...]:
    """Scale the land to a size in dots, as rows of 0 and 1. A dot is land if more than half of its area is."""
    import numpy as np  # slow to import, so not before the first frame

    packed = np.frombuffer(zlib.decompress(Path(__file__).with_name("world_land.bin").read_bytes()), dtype=np.uint8)
    land = np.unpackbits(packed).reshape(LAND_CELLS)
    tops, lefts = (np.arange(dots) * cells // dots for cells, dots in zip(LAND_CELLS, (height, width), strict=True))
    sums = np.add.reduceat(np.add.reduceat(land, tops, 0, np.int32), lefts, 1)
    heights = np.diff(tops, append=LAND_CELLS[0])
    widths = np.diff(lefts, append=LAND_CELLS[1])
    areas = np.outer(np.maximum(heights, 1), np.maximum(widths, 1))
    return tuple(bytes(row) for row in (2 * sums > areas).astype(np.uint8))


def get_map_cell(latitude: float, longitude: float, width: int, height: int) -> Spot:
    """Return the cell of a location, clamped to the map."""
    x = (longitude - WEST_DEGREES) % 360 / 360
    y = (NORTH_DEGREES - latitude) / (NORTH_DEGREES - SOUTH_DEGREES)
    return min(width - 1, int(x * width)), min(height - 1, max(0, int(y * height)))


def get_map_rows(width: int, height: int) -> int:
    """Return the number of rows that keeps the map's proportions."""
    return max(1, min(height, width * 4 // 17 + 2))


MAX_GRAPH_NODES: Final = 1500
"""The spring model takes quadratic time and memory."""
MAX_ORDERED_NODES: Final = 250
"""Comparing all pairs takes quadratic time."""
CELLS_PER_NODE: Final = 4
"""Minimum cells per node, so that the map stays visible with thousands of nodes."""


@lru_cache(maxsize=1)
def _get_offsets() -> tuple[Spot, ...]:
    """Return the offsets around a cell, nearest first. A row is as high as two cells are wide."""
    offsets = [(dx, dy) for dy in range(-12, 13) for dx in range(-36, 37)]
    return tuple(sorted(offsets, key=lambda spot: (spot[0] ** 2 + 4 * spot[1] ** 2, spot[1], -spot[0])))


def spread_spots(wanted: Sequence[Spot], width: int, height: int) -> list[Spot]:
    """Move each node to the nearest free cell, if possible with a gap on both sides.

    At most a quarter of all cells is used. After that, nodes at the same location share their cells in turn.
    """
    taken: set[Spot] = set()
    crowded: set[Spot] = set()
    spots: list[Spot] = []
    shared: dict[Spot, list[Spot]] = {}
    searches: dict[Spot, Iterator[Spot]] = {}
    for spot in wanted:
        if spot not in shared:
            shared[spot] = []
            searches[spot] = _take_spots(spot, taken, crowded, width, height)
        others = shared[spot]
        has_room = len(taken) < max(1, width * height // CELLS_PER_NODE)
        others.append(next(searches[spot], spot) if has_room or not others else others.pop(0))
        spots.append(others[-1])
    return spots


def _take_spots(spot: Spot, taken: set[Spot], crowded: set[Spot], width: int, height: int) -> Iterator[Spot]:
    """Take one free cell near a spot after another. ``crowded`` are the taken cells and those beside them.

    No cell becomes free again, so the search for the next node at this spot goes on where the last one ended.
    """
    for avoided in (crowded, taken):
        for dx, dy in _get_offsets():
            x, y = spot[0] + dx, spot[1] + dy
            if 0 <= x < width and 0 <= y < height and (x, y) not in avoided:
                taken.add((x, y))
                crowded.update(((x - 1, y), (x, y), (x + 1, y)))
                yield x, y


def place_on_map(coordinates: Sequence[tuple[float, float]], width: int, height: int) -> list[Spot]:
    """Return a cell for each latitude and longitude. Where cells are scarce, neighbours still have the right order."""
    spots = spread_spots([get_map_cell(*location, width, height) for location in coordinates], width, height)
    if len(coordinates) > MAX_ORDERED_NODES:
        return spots
    x_degrees = 360 / width
    y_degrees = (NORTH_DEGREES - SOUTH_DEGREES) / height
    points = [(latitude, (longitude - WEST_DEGREES) % 360) for latitude, longitude in coordinates]
    is_ordered = False
    while not is_ordered:  # each exchange brings both nodes closer to their places, so this ends
        is_ordered = True
        for (a, (north, east)), (b, (other_north, other_east)) in combinations(enumerate(points), 2):
            (x, y) = spots[a]
            (other_x, other_y) = spots[b]
            if (east - other_east) * (x - other_x) * x_degrees < (north - other_north) * (y - other_y) * y_degrees:
                spots[a], spots[b] = spots[b], spots[a]
                is_ordered = False
    return spots


def place_on_ring(nodes: Sequence[MapNode], width: int, height: int) -> list[Spot]:
    """Place the nodes on an ellipse, clockwise from the top."""
    spots = []
    for index in range(len(nodes)):
        angle = 2 * math.pi * index / len(nodes)
        x = 0.5 + 0.42 * math.sin(angle)
        y = 0.5 - 0.45 * math.cos(angle)
        spots.append((round(x * (width - 1)), round(y * (height - 1))))
    return spread_spots(spots, width, height)


def place_as_graph(nodes: Sequence[MapNode], links: Sequence[MapLink], width: int, height: int) -> list[Spot]:
    """Place the nodes with the spring model, or on a ring if there are too many."""
    if not nodes or len(nodes) > MAX_GRAPH_NODES:
        return place_on_ring(nodes, width, height)
    points = _compute_graph(tuple(node.node for node in nodes), tuple((link.source, link.target) for link in links))
    spots = [(round((0.06 + 0.88 * x) * (width - 1)), round((0.05 + 0.9 * y) * (height - 1))) for x, y in points]
    return spread_spots(spots, width, height)


@lru_cache(maxsize=4)
def _compute_graph(nodes: tuple[int, ...], links: tuple[tuple[int, int], ...]) -> tuple[tuple[float, float], ...]:
    """Return positions between 0 and 1 in both directions."""
    import numpy as np

    count = len(nodes)
    index = {node: position for position, node in enumerate(nodes)}
    seeds = [(node * 2654435761 + 40503) % (1 << 32) for node in nodes]
    positions = np.array([(seed >> 16, seed & 0xFFFF) for seed in seeds], dtype=np.float64) / 65536
    ends = np.array(
        [(index[a], index[b]) for a, b in links if a in index and b in index and a != b], dtype=np.intp
    ).reshape(-1, 2)
    spring = 1 / math.sqrt(count)
    rounds = max(12, min(250, 1_500_000 // (count * count)))
    for step in range(rounds):
        axes = positions.T.copy()  # NumPy is slow along a last axis of only two numbers
        apart = axes[:, None, :] - axes[:, :, None]
        distance = np.sqrt(apart[0] ** 2 + apart[1] ** 2) + 1e-6
        force = (apart * (spring**2 / distance**2)).sum(axis=1).T
        pull = positions[ends[:, 1]] - positions[ends[:, 0]]
        pull *= (np.sqrt((pull**2).sum(axis=1)) / spring)[:, None]
        np.add.at(force, ends[:, 0], pull)
        np.add.at(force, ends[:, 1], -pull)
        force += (0.5 - positions) * 0.6
        length = np.sqrt((force**2).sum(axis=1)) + 1e-9
        positions += force / length[:, None] * np.minimum(length, 0.12 * (1 - step / rounds))[:, None]
    low, high = positions.min(axis=0), positions.max(axis=0)
    positions = (positions - low) / np.maximum(high - low, 1e-9)
    ranks = positions.argsort(axis=0, kind="stable").argsort(axis=0) / max(1, count - 1)
    positions = 0.35 * positions + 0.65 * ranks  # keeps a distant node from squeezing the others
    return tuple((float(x), float(y)) for x, y in np.round(positions, 4))


@lru_cache(maxsize=512)
def _get_bezier_weights(steps: int) -> list[tuple[float, float, float]]:
    """Return the weights of a quadratic curve's three points at each step along it."""
    shares = (step / steps for step in range(steps + 1))
    return [((1 - t) ** 2, 2 * t * (1 - t), t**2) for t in shares]


def build_path(start: Spot, end: Spot, bend: float, wrap_dots: int = 0) -> tuple[Spot, ...]:
    """Return the dots of an arc between two cells, bent upwards by ``bend`` times the distance.

    With ``wrap_dots`` (the width of the world), the arc takes the shorter way around the globe.
    """
    x0 = 2 * start[0]
    y0 = 4 * start[1] + 2
    x1 = 2 * end[0]
    y1 = 4 * end[1] + 2
    if wrap_dots:
        x1 += wrap_dots * round((x0 - x1) / wrap_dots)
    middle_x = (x0 + x1) / 2
    middle_y = (y0 + y1) / 2 - bend * math.hypot(x1 - x0, y1 - y0)
    steps = max(1, round(1.5 * max(abs(x1 - x0), abs(y1 - y0), 1)))
    dots = [
        (round(first * x0 + middle * middle_x + last * x1), round(first * y0 + middle * middle_y + last * y1))
        for first, middle, last in _get_bezier_weights(steps)
    ]
    if wrap_dots and not 0 <= min(x0, x1) <= max(x0, x1) < wrap_dots:
        dots = [(x % wrap_dots, y) for x, y in dots]
    return (dots[0], *(dot for before, dot in pairwise(dots) if dot != before))
