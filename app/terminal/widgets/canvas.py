"""A character grid for widgets to draw on, with a pen and an optional entity per cell.

A widget draws its canvas on refresh and renders its rows as strips; ``entities`` maps clicks to what was drawn. Wide
characters take two cells. Text outside is clipped.
"""

import re
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from itertools import count, repeat
from typing import Any, Final, NamedTuple, Self

from rich.cells import cell_len
from rich.segment import Segment
from rich.style import Style
from textual import events
from textual.geometry import Offset, Region
from textual.message import Message
from textual.reactive import reactive
from textual.selection import Selection
from textual.strip import Strip
from textual.widget import Widget

from app.base.glyphs import to_ascii
from app.terminal.widgets.keys import Offer
from app.terminal.widgets.pens import PEN, build_pens
from app.terminal.widgets.wheel import Notch, on_wheel, read_notch

DRAG_CELLS: Final = 2
"""Distance from which a press is a drag, and not the click of an unsteady hand."""
_FINGER: Final = ((0, 0), (0, -1), (0, 1), (-1, 0), (1, 0), (-2, 0), (2, 0))
"""The cells that a finger can mean, relative to the one it touches."""
_SURELY_NARROW: Final = re.compile("[ -~·×…′←-↓─-◼✓-✗⠀-⣿]+")
_EQUAL_PENS: Final = re.compile(rb"(.)\1*", re.DOTALL)


def is_narrow(text: str) -> bool:
    """Return whether every character takes one cell."""
    return text.isascii() or all(cell_len(char) == 1 for char in set(_SURELY_NARROW.sub("", text)))


def build_absorbing_runs(plain_pens: int) -> re.Pattern[bytes]:
    """Return a pattern for runs in which empty cells (pen 0) join a pen from 1 to ``plain_pens`` on their left.

    This saves most segments of a map. It requires that those pens have no background.
    """
    return re.compile(rb"([\x01-\x%02x])(?:\1|\0)*|(.)\2*" % plain_pens, re.DOTALL)


def build_strip(
    cells: Sequence[str],
    pens: bytes | bytearray,
    styles: list[Style],
    runs: re.Pattern[bytes] = _EQUAL_PENS,
    *,
    ascii_only: bool = False,
) -> Strip:
    """Build a strip from a row, with one segment per run."""
    spans = map(re.Match.span, runs.finditer(pens))
    segments = [Segment("".join(cells[x:end]), styles[pens[x]]) for x, end in spans]
    if ascii_only:
        segments = [Segment(to_ascii(segment.text), segment.style) for segment in segments]
    return Strip(segments, len(pens))


class Canvas:
    """A grid of ``width`` × ``height`` cells."""

    def __init__(self, width: int, height: int) -> None:
        self.width, self.height = width, height
        self.rows: list[list[str]] = [[" "] * width for _ in range(height)]
        self.pens: list[bytearray] = [bytearray(width) for _ in range(height)]
        self.entities: dict[tuple[int, int], Any] = {}

    def put(self, x: int, y: int, text: str, pen: str = "text", entity: Any = None) -> int:
        """Write ``text`` from cell (x, y) to the right, clipped; return the column after it."""
        if not 0 <= y < self.height:
            return x + cell_len(text)
        row = self.rows[y]
        pens = self.pens[y]
        number = PEN[pen]
        if x >= 0 and is_narrow(text):
            shown = text[: max(0, self.width - x)]
            end = x + len(shown)
            row[x:end] = shown
            pens[x:end] = bytes((number,)) * len(shown)
            if entity is not None:
                self.set_entities(x, y, repeat(entity, len(shown)))
            return x + len(text)
        for char in text:
            size = 1 if char.isascii() else cell_len(char)
            if size == 0:
                if 0 < x <= self.width:
                    row[x - 1] += char
                continue
            if x >= 0 and x + size <= self.width:
                row[x] = char
                pens[x] = number
                if size == 2:
                    row[x + 1] = ""
                    pens[x + 1] = number
                if entity is not None:
                    self.entities[x, y] = self.entities[x + size - 1, y] = entity
            x += size
        return x

    def set_entities(self, x: int, y: int, entities: Iterable[Any]) -> None:
        """Give the cells from (x, y) to the right one entity each."""
        self.entities.update(zip(zip(count(x), repeat(y)), entities, strict=False))

    def paint(self, x: int, y: int, width: int, pen: str | None, entity: Any = None) -> None:
        """Change the pen or the entity of cells without changing their text."""
        start = max(0, x)
        end = min(self.width, x + width)
        if start >= end or not 0 <= y < self.height:
            return
        if pen is not None:
            self.pens[y][start:end] = bytes((PEN[pen],)) * (end - start)
        if entity is not None:
            self.set_entities(start, y, repeat(entity, end - start))


class ItemValue(NamedTuple):
    """What is copied of an item."""

    text: str
    what: str
    """Its name in a sentence."""


class _Press(NamedTuple):
    """The button of the mouse, while it is down on an item."""

    cell: Offset
    select: Callable[[], object]


class PaintedWidget(Widget):
    """Renders lines of cells that can be clicked: once to select, again to open. A drag only selects."""

    ALLOW_SELECT = False
    has_buttons = False
    """Whether its items are buttons, which can't be selected."""
    pointed: Any = None
    """The item on which the mouse was pressed last, until the user turns to something else."""
    _press: _Press | None = None
    _is_dragged = False
    empty = ""
    """Text to show if there is no content."""
    hovered: reactive[Any] = reactive(None, repaint=False)
    """The entity under the mouse."""
    canvas = Canvas(0, 0)
    """The last drawing."""
    pens = [Style.null()] * len(PEN)
    """Styles by pen number, from the last paint. A click can come before the first one."""
    _pen_key: Any = None
    _was_behind = False

    class BehindChanged(Message):
        """It has begun or ceased to hide newer items. What is in view is known only when it is painted."""

    class Opened(Message):
        """The user opened the selected entity."""

    def __init__(self, *, empty: str | None = None, **options: Any) -> None:
        super().__init__(**options)
        self.empty = self.empty if empty is None else empty

    def render_lines(self, crop: Region) -> list[Strip]:
        """Choose the pens for the current style, then let Textual paint."""
        self._choose_pens()
        if self.is_behind != self._was_behind:
            self._was_behind = self.is_behind
            self.post_message(self.BehindChanged())
        return super().render_lines(crop)

    def _choose_pens(self) -> None:
        key = (self.app.theme_variables, self.background_colors[1], self.text_style)
        if key != self._pen_key:
            self._pen_key = key
            self.pens = build_pens(tuple(key[0].items()), *key[1:], has_colour=not self.app.no_color)

    def notify_style_update(self) -> None:
        """Repaint after a change of theme."""
        super().notify_style_update()
        if self._pen_key is not None and self._pen_key[0] is not self.app.theme_variables:
            self.refresh()

    @property
    def is_ascii(self) -> bool:
        """Whether to use ASCII glyphs (``app.ascii_glyphs``)."""
        return getattr(self.app, "ascii_glyphs", False)

    def get_strip(self, canvas: Canvas, y: int = 0) -> Strip:
        if y >= canvas.height:
            return Strip.blank(canvas.width, self.pens[0])
        return build_strip(canvas.rows[y], canvas.pens[y], self.pens, ascii_only=self.is_ascii)

    @property
    def cursor_pen(self) -> str:
        return "cursor" if self.has_focus else "cursor-dim"

    def get_entity(self, x: int, y: int) -> Any:
        """Return the entity in a cell, or None."""
        raise NotImplementedError

    def choose(self, entity: Any) -> bool:
        """Select an entity and post a message. Return False if it was already selected."""
        return True

    def action_open(self) -> None:
        """Open the selected entity."""

    @property
    def is_behind(self) -> bool:
        """Whether its selection or its scrolling keeps newer items out of sight."""
        return False

    def follow_newest(self) -> None:
        """Let go of what keeps it behind."""

    def get_entity_at(self, event: events.MouseEvent) -> Any:
        """Return the entity under the mouse, or None."""
        offset = event.get_content_offset(self)
        return None if offset is None else self.get_entity(offset.x, offset.y)

    def select(self, entity: Any) -> None:
        """Select an entity, and never open it."""
        self.choose(entity)

    def prepare_selecting(self, entity: Any) -> Callable[[], object]:
        """Return a function that selects an entity later, when the content may have moved."""
        return partial(self.select, entity)

    def has_field_at(self, cell: Offset) -> bool:
        """Return whether a text is typed at a cell of the content."""
        return False

    def enter_field_at(self, cell: Offset) -> None:
        """Put the cursor into the text at a cell of the content."""

    def point_at(self, entity: Any) -> None:
        """Note on which item the mouse was pressed."""
        self.pointed = entity

    def find_value(self) -> ItemValue | None:
        """Return what to copy of the selected item, if the screen has no entity for it."""
        return None

    def get_selection(self, selection: Selection) -> tuple[str, str] | None:
        """Return no text. Textual would return the name of the class."""
        return None

    def on_mouse_down(self, event: events.MouseDown) -> None:
        entity = self.get_entity_at(event)
        is_item = not (entity is None or isinstance(entity, Offer) or self.has_buttons or self.allow_select)
        self.point_at(entity if is_item else None)
        self._press = _Press(event.screen_offset, self.prepare_selecting(entity)) if is_item else None
        self._is_dragged = False

    def on_mouse_move(self, event: events.MouseMove) -> None:
        self.hovered = self.get_entity_at(event)
        if event.button:
            self._follow_press(event.screen_offset)

    def on_mouse_up(self, event: events.MouseUp) -> None:
        self._follow_press(event.screen_offset)
        self._press = None

    def on_leave(self) -> None:
        self.hovered = None
        self._begin_drag()

    def _follow_press(self, cell: Offset) -> None:
        press = self._press
        if press is not None and (cell.y != press.cell.y or abs(cell.x - press.cell.x) >= DRAG_CELLS):
            self._begin_drag()

    def _begin_drag(self) -> None:
        press = self._press
        self._press = None
        if press is not None:
            self._is_dragged = True
            if self.can_focus:  # elsewhere, choosing an item leads to it
                press.select()

    def on_click(self, event: events.Click) -> None:
        """Textual also reports a click at the end of a drag."""
        entity = None if self._is_dragged else self.get_entity_at(event)
        self._is_dragged = False
        if isinstance(entity, Offer):
            self.app.call_later(self.app.run_action, f"press({entity.key!r})")
        elif entity is not None and not self.choose(entity):
            self.action_open()

    def turn_wheel(self, notch: Notch) -> bool:
        """Show what is hidden in that direction, and change no value. Return False to leave it to the container."""
        return False

    @on_wheel
    def _take_wheel(self, event: events.MouseEvent) -> None:
        if self.turn_wheel(read_notch(event)):
            event.stop()
            event.prevent_default()


class CanvasWidget(PaintedWidget):
    """A widget that is drawn as a whole. Implement ``draw`` and ``show``, which takes the content."""

    _is_old = True

    def __init__(self, *shown: Any, **options: Any) -> None:
        super().__init__(**options)
        if shown:
            self.show(*shown)

    def show(self, *shown: Any) -> None:
        """Change the content."""

    def draw(self, canvas: Canvas) -> None:
        """Draw everything on a blank canvas of the content's size."""
        raise NotImplementedError

    def paint_on(self, canvas: Canvas) -> None:
        """Draw, unless there is no room at all. So ``draw`` can count on a row and a column."""
        if canvas.width and canvas.height:
            self.draw(canvas)

    def refresh(self, *regions: Region, **options: Any) -> Self:
        """Redraw with the next paint."""
        self._is_old = True
        return super().refresh(*regions, **options)

    def redraw(self) -> None:
        """Draw the new content, and repaint only the rows that differ."""
        old = self.canvas
        size = self.scrollable_content_region.size
        if self._is_old or size != (old.width, old.height):
            self.refresh()
            return
        new = self.canvas = Canvas(*size)
        self.paint_on(new)
        changed = [y for y in range(size.height) if (old.rows[y], old.pens[y]) != (new.rows[y], new.pens[y])]
        if changed:
            super().refresh(*(Region(0, y, size.width, 1) for y in changed))

    def render_lines(self, crop: Region) -> list[Strip]:
        """Redraw if necessary."""
        size = self.scrollable_content_region.size
        if self._is_old or size != (self.canvas.width, self.canvas.height):
            self._is_old = False
            self.canvas = Canvas(*size)
            self.paint_on(self.canvas)
        return super().render_lines(crop)

    def render_line(self, y: int) -> Strip:
        return self.get_strip(self.canvas, y)

    def get_entity(self, x: int, y: int) -> Any:
        """Return the entity in a cell, or for fingers, also one beside it."""
        offsets = _FINGER if self.app.has_class("-touched") else _FINGER[:1]
        for right, down in offsets:
            cell = (x + right, y + down)
            if cell in self.canvas.entities:
                return self.canvas.entities[cell]
        return None
