"""The braille layer of the map. Land and links are drawn once; each frame draws moving parts on a copy."""

from collections.abc import Collection, Sequence
from functools import cache
from typing import Final

from textual.geometry import Size

from app.base.map_layout import (
    Spot,
    build_path,
    get_land_dots,
    get_map_rows,
    place_as_graph,
    place_on_map,
    place_on_ring,
)
from app.base.models import MapFlight, MapLink, MapView
from app.terminal.widgets.braille import BrailleCanvas
from app.terminal.widgets.pens import PEN

TAIL_DOTS: Final = 12
"""Length of the tail behind a block in flight."""
LINKS_PER_CELL: Final = 2
"""In dense networks (more than one link per this many columns), links are drawn below the land, which they would hide.
Links of the selected node are always on top."""
MAX_LINKS: Final = 500
"""Of more open links, or more cut ones, an even sample is drawn. Thousands are only a blur, and take seconds."""
_BEND: Final = {"map": 0.16, "graph": 0.0, "ring": 0.0}


class MapPicture:
    """Node positions, land and links of a view at a certain size."""

    def __init__(self, view: MapView, size: Size, layout: str) -> None:
        self.size = size
        self.layout = layout
        self.width = max(1, size.width)  # before the first layout, only the frame may have room
        self.height = max(1, size.height - 1)
        self._base = BrailleCanvas(self.width, self.height)
        self._paths: dict[tuple[int, int], tuple[Spot, ...]] = {}
        self.cut_spots: list[Spot] = []
        """Cells that mark cut links."""
        self.spots = {node.node: spot for node, spot in zip(view.nodes, self._lay_out(view), strict=True)}
        self.nodes_at = {spot: node for node, spot in self.spots.items()}
        self._draw_links(view)

    def _lay_out(self, view: MapView) -> list[Spot]:
        if self.layout == "graph":
            return place_as_graph(view.nodes, view.links, self.width, self.height)
        if self.layout == "ring":
            return place_on_ring(view.nodes, self.width, self.height)
        rows = get_map_rows(self.width, self.height)
        top = (self.height - rows) // 2
        for y, row in enumerate(get_land_dots(2 * self.width, 4 * rows)):
            self._base.set_dots(((x, y + 4 * top) for x, dot in enumerate(row) if dot), PEN["land"])
        coordinates = [(node.latitude, node.longitude) for node in view.nodes]
        return [(x, y + top) for x, y in place_on_map(coordinates, self.width, rows)]

    def _draw_links(self, view: MapView) -> None:
        is_dense = LINKS_PER_CELL * len(view.links) > self.width
        for link in _sample(view.links):
            path = self.get_path(link.source, link.target)
            if link.is_cut and path:
                self._base.set_dots(path[::5], PEN["cut"])
                x, y = path[len(path) // 2]
                if all(abs(x // 2 - a) > 6 or abs(y // 4 - b) > 1 for a, b in self.cut_spots):
                    self.cut_spots.append((x // 2, y // 4))
            else:
                draw = self._base.add_under if is_dense else self._base.set_dots
                draw(path, PEN["link"])

    def get_path(self, source: int, target: int) -> tuple[Spot, ...]:
        """Return the dots between two nodes; empty if one isn't visible."""
        key = (source, target) if source < target else (target, source)
        path = self._paths.get(key)
        if path is None:
            start = self.spots.get(key[0])
            end = self.spots.get(key[1])
            wrap = 2 * self.width if self.layout == "map" else 0
            path = build_path(start, end, _BEND[self.layout], wrap) if start and end else ()
            self._paths[key] = path
        return path if source < target else path[::-1]

    def draw_still(self, view: MapView, lit: Collection[int | None]) -> BrailleCanvas:
        """Draw the static part, with the links of the ``lit`` nodes highlighted."""
        canvas = self._base.copy()
        for link in view.links:
            if not link.is_cut and (link.source in lit or link.target in lit):
                canvas.set_dots(self.get_path(link.source, link.target), PEN["link-active"])
        return canvas

    def draw_moving(self, view: MapView, still: BrailleCanvas) -> BrailleCanvas:
        """Draw trails, pulses and flights on a copy of ``still``."""
        frame = still.copy()
        for source, target in view.trails:
            frame.set_dots(self.get_path(source, target), PEN["link-active"])
        for pulse in view.pulses:
            if pulse.node in self.spots and 0 <= pulse.fraction < 1:
                x, y = self.spots[pulse.node]
                ring = _get_ring_dots(round(4 * (3 + 11 * pulse.fraction)))
                frame.set_dots(((2 * x + dx, 4 * y + 2 + dy) for dx, dy in ring), PEN["pulse"])
        for flight in view.flights:
            self._draw_flight(frame, flight)
        return frame

    def _draw_flight(self, frame: BrailleCanvas, flight: MapFlight) -> None:
        path = self.get_path(flight.source, flight.target)
        if not path:
            return
        at = min(len(path) - 1, max(0, int(flight.fraction * len(path))))
        if flight.kind == "transaction":
            frame.set_dots(path[max(0, at - 1) : at + 1], PEN["transaction"])
        else:
            x, y = path[at]
            tail, head = ("carrier", "carrier") if flight.kind == "carrier" else ("block-tail", "block-flight")
            start = max(0, at - TAIL_DOTS)
            if flight.kind != "block":  # what is followed leaves a trail at once
                frame.set_dots(path[:start], PEN["link-active"])
            frame.set_dots(path[start:at], PEN[tail])
            frame.set_dots([(x, y), (x - 1, y), (x + 1, y), (x, y - 1), (x, y + 1)], PEN[head])


def _sample(links: Sequence[MapLink]) -> list[MapLink]:
    """Return the links to draw. Cut ones are sampled apart, so that even a single one shows."""
    drawn = []
    for is_cut in (False, True):
        alike = [link for link in links if link.is_cut == is_cut]
        drawn += alike[:: 1 + len(alike) // (MAX_LINKS + 1)]
    return drawn


@cache
def _get_ring_dots(quarters: int) -> list[Spot]:
    """Return the dots of a circle with a radius in quarters of a dot, relative to its centre."""
    radius = quarters / 4
    reach = range(-int(radius) - 1, int(radius) + 2)
    return [(dx, dy) for dx in reach for dy in reach if abs(dx * dx + dy * dy - radius * radius) < radius * 0.9]
