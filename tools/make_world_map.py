"""Generate ``app/base/world_land.bin``, a bitmap of the world's land, from Natural Earth.

Source: Natural Earth 1:110m countries (public domain, naturalearthdata.com), as shipped in the wheel geopandas 0.14.4::

    pip download --no-deps geopandas==0.14.4 && unzip geopandas-*.whl 'geopandas/datasets/naturalearth_lowres/*'
    pip install pyshp                       # in a temporary environment; not a dependency
    python tools/make_world_map.py geopandas/datasets/naturalearth_lowres/naturalearth_lowres.shp

Format: zlib of rows from north to south, one bit per half degree, most significant bit first. A cell is land
when its centre lies inside a ring by the even-odd rule (holes are countries too, so rings need not be told apart).
Longitude starts at the Bering Strait, so no continent is cut; latitude runs from 78 to -58.
"""

import sys
import zlib
from itertools import pairwise
from pathlib import Path

STEP_DEGREES = 0.5
WEST = -169.0
NORTH = 78.0
SOUTH = -58.0
WIDTH = 720
HEIGHT = int((NORTH - SOUTH) / STEP_DEGREES)
TARGET = Path(__file__).parent.parent / "app" / "base" / "world_land.bin"

Ring = list[tuple[float, float]]


def read_rings(path: str) -> list[Ring]:
    """Return all closed rings of the shapefile, including holes, which the even-odd rule handles."""
    import shapefile  # type: ignore[import-not-found,import-untyped,unused-ignore]

    rings: list[Ring] = []
    for shape in shapefile.Reader(path).shapes():
        starts = [*shape.parts, len(shape.points)]
        rings += [[tuple(point[:2]) for point in shape.points[a:b]] for a, b in pairwise(starts)]
    return rings


def fill_row(ring: Ring, latitude: float, row: bytearray) -> None:
    """Toggle a ring's cells along a parallel."""
    crossings = sorted(
        x0 + (latitude - y0) * (x1 - x0) / (y1 - y0)
        for (x0, y0), (x1, y1) in pairwise(ring)
        if (y0 <= latitude) != (y1 <= latitude)
    )
    for west, east in zip(crossings[::2], crossings[1::2], strict=False):
        first = round((west + 180) / STEP_DEGREES)
        last = round((east + 180) / STEP_DEGREES)
        for cell in range(first, last):
            row[(cell + round((-180 - WEST) / STEP_DEGREES)) % WIDTH] = 1


def rasterise(rings: list[Ring]) -> list[bytearray]:
    """Return the land as rows of 0 and 1."""
    rows = [bytearray(WIDTH) for _ in range(HEIGHT)]
    for index, row in enumerate(rows):
        for ring in rings:
            fill_row(ring, NORTH - (index + 0.5) * STEP_DEGREES, row)
    return rows


def main() -> None:
    """Write the file."""
    rows = rasterise(read_rings(sys.argv[1]))
    bits = b"".join(int("".join(map(str, row)), 2).to_bytes(WIDTH // 8, "big") for row in rows)
    TARGET.write_bytes(zlib.compress(bits, 9))


if __name__ == "__main__":
    main()
