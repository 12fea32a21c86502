"""Motion as the difference between two figures: a named value takes a moment to get to where it now belongs."""

import time
from typing import NamedTuple

MOTION_S = 0.3


class _Way(NamedTuple):
    source: float
    target: float
    began_s: float


class Motion:
    """The values that a drawing has asked for. One that is new is in its place at once."""

    def __init__(self) -> None:
        self.is_moving = False
        """Whether something in the latest drawing has not arrived."""
        self._ways: dict[str, _Way] = {}
        self._earlier: dict[str, _Way] = {}
        self._now_s = 0.0

    def begin_drawing(self) -> None:
        """Take the time, and forget the values that the previous drawing didn't have."""
        self._earlier = self._ways
        self._ways = {}
        self._now_s = time.monotonic()
        self.is_moving = False

    def ease(self, name: str, value: float) -> float:
        """Return how far a value has got."""
        way = self._earlier.get(name) or _Way(value, value, self._now_s)
        if way.target != value:
            way = _Way(self._locate(way), value, self._now_s)
        self._ways[name] = way
        position = self._locate(way)
        self.is_moving |= position != value
        return position

    def _locate(self, way: _Way) -> float:
        elapsed_s = self._now_s - way.began_s
        if elapsed_s >= MOTION_S:
            return way.target
        return way.target + (way.source - way.target) * (1 - elapsed_s / MOTION_S) ** 3
