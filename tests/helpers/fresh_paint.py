"""Compares what a program has put on the screen with a paint of the same state from empty caches.

Looking repairs nothing: each widget paints with attributes of its own for that moment, and then gets its old ones back.
"""

from contextlib import ExitStack, contextmanager
from copy import copy
from functools import lru_cache

from rich.cells import cell_len
from rich.style import Style
from textual._compositor import ChopsUpdate, Compositor
from textual._context import visible_screen_stack
from textual._styles_cache import StylesCache
from textual.cache import LRUCache

FORGOTTEN = {"_visual_style": None, "_pen_key": None, "_picture": None, "_is_old": True}
"""Textual's and our own attributes that stand for a drawing, each with the value that makes a widget draw again."""
SHOWN_ROWS = 6


@contextmanager
def use_attributes(owner, attributes):
    """Give an object other attributes for a while. Whatever it assigns meanwhile is undone too."""
    own = dict(vars(owner))
    vars(owner).update(attributes)
    try:
        yield
    finally:
        vars(owner).clear()
        vars(owner).update(own)


def build_empty_caches(widget):
    caches = {name: LRUCache(16) for name, value in vars(widget).items() if isinstance(value, LRUCache)}
    caches |= {name: value for name, value in FORGOTTEN.items() if hasattr(widget, name)}
    caches |= {name: {} for name in ("_layout_cache", "_rich_style_cache", "_visual_style_cache")}
    return caches | {"_styles_cache": StylesCache(), "_dirty_regions": {widget.outer_size.region}}


def paint_fresh(app):
    """Return the screen's rows as Textual's own compositor paints them from empty caches."""
    with app._context(), ExitStack() as stack:
        for screen in (*app._background_screens, app.screen):
            compositor = copy(screen._compositor)
            compositor.__class__ = Compositor
            stack.enter_context(use_attributes(screen, {"_compositor": compositor}))
            for widget in compositor.visible_widgets:
                stack.enter_context(use_attributes(widget, build_empty_caches(widget)))
        visible_screen_stack.set(app._background_screens)
        return app.screen._compositor.render_strips()


@lru_cache(4096)
def read_appearance(style):
    """Return how a letter looks in a style, and how a blank does. A link's colour depends on the pointer."""
    style = style or Style.null()
    if "@click" in style.meta:
        return None, None
    colours = [colour and colour.get_truecolor() for colour in (style.bgcolor, style.color)]
    lines = (bool(style.reverse), bool(style.underline), bool(style.strike))
    letter = (*colours, *lines, bool(style.bold), bool(style.italic), bool(style.dim))
    return letter, letter if any(lines) else colours[0]


def read_cells(strip):
    """Return a character and its look for each cell. The second half of a wide character is empty."""
    cells = []
    for text, style, _ in strip:
        letter, blank = read_appearance(style)
        for char in text:
            width = 1 if char.isascii() else cell_len(char)
            cells += [(char, blank if char == " " else letter), ("", letter)][:width]
    return cells


def describe_stale(shown, fresh):
    """Return the first rows of cells that differ, as text. It is empty if none does."""
    lines = []
    for y, (shown_row, fresh_row) in enumerate(zip(shown, fresh, strict=True)):
        pairs = list(zip(shown_row, fresh_row, strict=True))
        if stale := [x for x, (old, new) in enumerate(pairs) if old != new]:
            lines.append(f"row {y}, columns {stale[0]} to {stale[-1]}, first {pairs[stale[0]]}")
            lines.append("shown " + "".join(cell[0] for cell in shown_row))
            lines.append("fresh " + "".join(cell[0] for cell in fresh_row))
    return "\n".join(lines[: 3 * SHOWN_ROWS])


class Monitor:
    """What a terminal would show of a headless program. Create it before the program starts."""

    def __init__(self, app):
        self._app = app
        self._written = {}
        """For each row, the strips that have been written over each other, with their columns."""
        display = app._display

        def note_and_display(screen, update):
            if update is not None and not app._batch_count:
                self._note(update)
            display(screen, update)

        app._display = note_and_display

    def _note(self, update):
        if not isinstance(update, ChopsUpdate):
            self._written = {y: [(0, [part for strip in row for part in strip])] for y, row in enumerate(update.strips)}
            return
        for y, start, end in update.spans:
            for stop, (x, strip) in zip(update.chop_ends[y], update.chops[y].items(), strict=False):
                if strip is not None and x < end and stop > start:
                    self._written.setdefault(y, []).append((x, strip))

    def _read_row(self, y):
        row = []
        for x, strip in self._written[y]:
            cells = read_cells(strip)
            row[x : x + len(cells)] = cells
        return row

    def check(self):
        """Assert that the screen equals a fresh paint, in characters and colours."""
        fresh = [read_cells(strip) for strip in paint_fresh(self._app)]
        stale = describe_stale([self._read_row(y) for y in range(len(fresh))], fresh)
        assert not stale, f"the screen is stale:\n{stale}"
