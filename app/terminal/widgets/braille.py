"""Draw with braille characters, which have two by four dots per cell.

Each cell has one byte of dots and one pen byte. A terminal cell has only one colour, so a higher pen replaces a lower
one's dots (a line over land gets a thin dark halo), a lower pen is ignored, and an equal pen adds its dot.
Source: Unicode block U+2800, where bit k of the byte is dot k+1 of the cell.
"""

from collections.abc import Iterable, Iterator
from typing import Final

DOT_BITS: Final = ((0x01, 0x08), (0x02, 0x10), (0x04, 0x20), (0x40, 0x80))
"""Bit of the dot at (y % 4, x % 2)."""


def get_line_dots(x0: int, y0: int, x1: int, y1: int) -> Iterator[tuple[int, int]]:
    """Yield the dots nearest to a line, from its start to its end: one for each column, or each row if it is steep."""
    steps = max(abs(x1 - x0), abs(y1 - y0))
    return zip(_interpolate(x0, x1, steps), _interpolate(y0, y1, steps), strict=True)


def _interpolate(start: int, end: int, steps: int) -> list[int]:
    """Return evenly spaced whole numbers from ``start`` to ``end``. Halves are rounded away from the start."""
    if start == end:
        return [start] * (steps + 1)
    direction = 1 if end > start else -1
    distance = abs(end - start)
    return [start + direction * ((2 * step * distance + steps) // (2 * steps)) for step in range(steps + 1)]


class BrailleCanvas:
    """A grid of ``width`` × ``height`` cells, stored by row in ``bits`` and ``pens``. Pen 0 is an empty cell."""

    def __init__(self, width: int, height: int) -> None:
        self.width, self.height = width, height
        self.bits = [bytearray(width) for _ in range(height)]
        self.pens = [bytearray(width) for _ in range(height)]

    def copy(self) -> BrailleCanvas:
        """Return an independent copy."""
        twin = BrailleCanvas(0, 0)
        twin.width, twin.height = self.width, self.height
        twin.bits = [row[:] for row in self.bits]
        twin.pens = [row[:] for row in self.pens]
        return twin

    def set_dot(self, x: int, y: int, pen: int) -> None:
        """Set a dot (0 ≤ x < 2·width, 0 ≤ y < 4·height). Dots outside are clipped."""
        self.set_dots(((x, y),), pen)

    def add_under(self, dots: Iterable[tuple[int, int]], pen: int) -> None:
        """Set dots only in cells that are empty or already have this pen."""
        free = []
        for x, y in dots:
            column = x >> 1
            line = y >> 2
            if 0 <= column < self.width and 0 <= line < self.height and self.pens[line][column] in (0, pen):
                free.append((x, y))
        self.set_dots(free, pen)

    def set_dots(self, dots: Iterable[tuple[int, int]], pen: int) -> None:
        width = self.width
        height = self.height
        all_bits = self.bits
        all_pens = self.pens
        for x, y in dots:
            column = x >> 1
            line = y >> 2
            if not (0 <= column < width and 0 <= line < height):
                continue
            pens = all_pens[line]
            if pens[column] == pen:
                all_bits[line][column] |= DOT_BITS[y & 3][x & 1]
            elif pens[column] < pen:
                pens[column] = pen
                all_bits[line][column] = DOT_BITS[y & 3][x & 1]

    def draw_line(self, x0: int, y0: int, x1: int, y1: int, pen: int) -> None:
        self.set_dots(get_line_dots(x0, y0, x1, y1), pen)

    def iter_cells(self) -> Iterator[tuple[int, int, str, int]]:
        """Yield the column, row, character and pen of each cell that has dots."""
        for y, pens in enumerate(self.pens):
            for x, (character, pen) in enumerate(zip(self.get_row(y), pens, strict=True)):
                if pen:
                    yield x, y, character, pen

    def get_row(self, y: int) -> str:
        """Return a row as text, one character per cell."""
        return get_braille_text(self.bits[y])


def get_braille_text(bits: bytes | bytearray) -> str:
    """Convert dots to braille characters. Empty cells become spaces, since some fonts draw U+2800."""
    codes = bytearray(b"\x00\x28" * len(bits))
    codes[0::2] = bits
    return codes.decode("utf-16-le").replace("\u2800", " ")
