"""Where an arrow key leads on a figure, by where the controls were drawn.

The controls are sorted into rows. Left and right go through them as one reads; up and down go to the nearest control in
another row. A scale that takes left and right for itself has a row of its own, and leads to the very next one. So every
control can be reached from every other.
"""

from collections.abc import Collection, Sequence

from textual.geometry import Region

from app.terminal.widgets.canvas import Canvas

Areas = dict[str, Region]
"""The box around the cells of each control that is drawn."""


def measure_areas(canvas: Canvas) -> Areas:
    """Return where the controls are."""
    cells: dict[str, list[tuple[int, int]]] = {}
    for cell, spot in canvas.entities.items():
        cells.setdefault(spot.control, []).append(cell)
    areas = {}
    for control, own in cells.items():
        columns, rows = zip(*own, strict=True)
        areas[control] = Region.from_corners(min(columns), min(rows), max(columns) + 1, max(rows) + 1)
    return areas


def find_neighbour(cursor: str, arrow: str, controls: Sequence[str], areas: Areas, scales: Collection[str]) -> str:
    """Return the control that an arrow leads to. Beyond the last one comes the first."""
    rows = _sort_into_rows(controls, areas, scales)
    step = 1 if arrow in ("right", "down") else -1
    if arrow in ("left", "right"):
        order = [control for row in rows for control in row]
        return order[(order.index(cursor) + step) % len(order)]
    rows = rows[::step]
    index = next(number for number, row in enumerate(rows) if cursor in row)
    ahead = rows[index + 1 :] or rows[:1]
    if cursor not in areas or ahead[0][0] not in areas:
        return ahead[0][0]
    candidates = [control for row in (ahead[:1] if cursor in scales else ahead) for control in row if control in areas]
    return min(candidates, key=lambda control: _measure_distance(areas[cursor], areas[control]))


def _sort_into_rows(controls: Sequence[str], areas: Areas, scales: Collection[str]) -> list[list[str]]:
    rows: list[list[str]] = []
    for control in sorted(filter(areas.__contains__, controls), key=lambda drawn: areas[drawn].center[1]):
        first = rows[-1][0] if rows else ""
        if first and first not in scales and control not in scales and _are_level(areas[first], areas[control]):
            rows[-1].append(control)
        else:
            rows.append([control])
    for row in rows:
        row.sort(key=lambda drawn: areas[drawn].x)
    for index, control in enumerate(controls):
        if control not in areas:  # it is scrolled out of view, so it follows the one before it
            before = next((number for number, row in enumerate(rows) if index and controls[index - 1] in row), -1)
            rows.insert(before + 1, [control])
    return rows


def _are_level(one: Region, other: Region) -> bool:
    return one.y < other.center[1] < one.bottom and other.y < one.center[1] < other.bottom


def _measure_distance(one: Region, other: Region) -> tuple[float, float]:
    """Return how far apart two areas are, and then their middles. A row is as high as two cells are wide."""
    across = max(0, one.x - other.right + 1, other.x - one.right + 1)
    down = abs(one.center[1] - other.center[1])
    return across / 4 + 2 * down, abs(one.center[0] - other.center[0])
