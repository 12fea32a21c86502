"""Writes only the cells that have changed, where Textual writes whole lines, and only the colours that change."""

from functools import lru_cache
from itertools import compress, groupby, pairwise, repeat
from operator import itemgetter, ne
from typing import TYPE_CHECKING, Any, Final

from rich.style import Style
from textual.strip import Strip

from app.terminal.widgets.canvas import is_narrow
from app.terminal.widgets.internals import SYNC_END, SYNC_START, ChopsUpdate, CompositorUpdate, get_colour_system

if TYPE_CHECKING:
    from collections.abc import Iterator

    from rich.color import ColorSystem
    from rich.console import Console

GAP: Final = 12
"""Unchanged cells between two changes that are written again, because moving the cursor takes as many bytes."""
RESET: Final = "\x1b[0m"


class Changes(CompositorUpdate):
    """What an update changes. ``shown`` has the rows of the terminal, each cell as its character and style.

    With ``is_synced``, the terminal shows it all at once. Textual writes the marks for this separately, and each write
    wakes a thread.
    """

    def __init__(self, update: ChopsUpdate, shown: dict[int, list[Any]], is_synced: bool = False) -> None:
        self._update = update
        self._shown = shown
        self._is_synced = is_synced

    def render_segments(self, console: Console) -> str:
        """Return what to write to the terminal."""
        update = self._update
        output: list[str] = []
        colours = get_colour_system(console)
        for y, start, end in update.spans:
            ends = update.chop_ends[y]
            row = self._shown.setdefault(y, [None] * ends[-1])
            for stop, (x, strip) in zip(ends, update.chops[y].items(), strict=False):
                if strip is not None and x < end and stop > start:
                    for first, last in _find_changes(row, x, strip):
                        output.append(f"\x1b[{y + 1};{first + 1}H")
                        if row[first] is None:
                            output.append(strip.render(console))
                        else:
                            output += _render_cells(row[first:last], colours)
        if self._is_synced and output:
            output = [SYNC_START, *output, SYNC_END]
        return "".join(output)


def _render_cells(cells: list[Any], colours: ColorSystem) -> Iterator[str]:
    """Yield the text and the codes for neighbouring cells. The terminal has no style before and after them."""
    before = None
    for style, alike in groupby(cells, itemgetter(1)):
        text = "".join([char for char, _ in alike])
        if style and style.link:
            yield RESET + Strip.render_style(style, text, colours)
            before = None
        else:
            yield _switch_style(before, style, colours) + text
            before = style
    yield RESET


@lru_cache(maxsize=1024)
def _switch_style(before: Style | None, after: Style | None, colours: ColorSystem) -> str:
    """Return the codes that lead from one style to the next. In a drawing, mostly the background stays."""
    if not after:
        return RESET
    foreground = Style(color=after.color)
    if before and foreground and before + foreground == after:
        return f"\x1b[{Strip.render_ansi(foreground, colours)}m"
    return f"{RESET if before else ''}\x1b[{Strip.render_ansi(after, colours)}m"


def _find_changes(row: list[Any], x: int, strip: Strip) -> Iterator[tuple[int, int]]:
    """Yield the ranges of the row that a strip changes, and update it. Cells are None if some characters are wide."""
    end = x + strip.cell_length
    if not is_narrow(strip.text):
        row[x:end] = [None] * strip.cell_length
        yield x, end
        return
    cells: list[Any] = []
    for text, style, _ in strip:
        cells += zip(text, repeat(style))
    changed = [*compress(range(x, end), map(ne, cells, row[x:end], strict=False))]
    row[x:end] = cells
    if changed:
        edges = [(end + 1, start) for end, start in pairwise(changed) if start - end > GAP]
        starts = [changed[0], *(edge[1] for edge in edges)]
        ends = [*(edge[0] for edge in edges), changed[-1] + 1]
        yield from zip(starts, ends, strict=True)
