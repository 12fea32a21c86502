"""The scale of leading zeros. Within its zone a dot lies anywhere, because no miss is nearer than another."""

from typing import Final

from app.base.formatting import count_zeros, plural
from app.figures.hash import Tick

MARGIN: Final = 0.15
"""The share of a zone that stays empty at each end."""
MAX_BYTE: Final = 255


def locate_hash(digest: bytes, most_zeros: int) -> float:
    """Return the position of a hash on a scale whose last zone is for ``most_zeros`` or more."""
    zone = min(count_zeros(digest.hex()), most_zeros)
    return round(zone + MARGIN + (1 - 2 * MARGIN) * digest[-1] / MAX_BYTE, 2)


def build_ticks(most_zeros: int) -> tuple[Tick, ...]:
    """Return a label for each zone."""
    return tuple(Tick(zeros + 0.5, plural(zeros, "zero")) for zeros in range(most_zeros + 1))
