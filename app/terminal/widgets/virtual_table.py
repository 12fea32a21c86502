"""A table that builds only its visible rows, by calling ``get_row(index)``. Messages identify rows by index."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Any

from textual import events
from textual.geometry import Region, Size
from textual.message import Message
from textual.reactive import reactive
from textual.scroll_view import ScrollView
from textual.strip import Strip

from app.base.cells import shorten_cell
from app.base.models import Cell, Column, Table
from app.base.text import clean, cut, fit, wrap
from app.terminal.widgets.canvas import Canvas, ItemValue
from app.terminal.widgets.keys import bind, find_offer
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.scrolled import get_first_line
from app.terminal.widgets.selection import GetKey

Row = Sequence[Cell | str]
HEADER_ROWS = 1
MAX_COPIED_CELLS = 100_000
_GAP = 2


class VirtualTable(LinesWidget, ScrollView, can_focus=True):
    """A table with a selectable row."""

    DEFAULT_CSS = """
    VirtualTable {
        height: 1fr; overflow-x: hidden; overflow-y: auto;
        scrollbar-size-vertical: 1; scrollbar-color: $line; scrollbar-background: $background;
    }
    """
    BINDINGS = [
        bind("up", "move(-1)", "table.up", "Choose the row above"),
        bind("down", "move(1)", "table.down", "Choose the row below"),
        bind("pageup", "page(-1)", "table.pageup", "Go one page up"),
        bind("pagedown", "page(1)", "table.pagedown", "Go one page down"),
        bind("home", "go(0)", "table.first", "Choose the first row"),
        bind("end", "go(-1)", "table.last", "Choose the last row"),
        bind("enter", "open", "table.open", "Open the selected row", show=True),
    ]
    empty = "Nothing here yet"
    count: OfRun[int] = 0
    get_row: OfRun[Callable[[int], Row]] = staticmethod(lambda _: ())
    _get_key: OfRun[GetKey | None] = None
    model: OfRun[Table[Any]] = Table("", (), (), list)
    cursor: reactive[int] = reactive(0, repaint=False)

    @dataclass
    class RowChosen(Message):
        """The cursor moved to another row."""

        table: VirtualTable
        row: int

        @property
        def control(self) -> VirtualTable:
            """The table, for ``@on(..., selector)``."""
            return self.table

    class RowOpened(RowChosen):
        """The user opened a row."""

    def __init__(
        self,
        columns: Sequence[Column],
        count: int = 0,
        get_row: Callable[[int], Row] = lambda _: (),
        **options: Any,
    ) -> None:
        super().__init__(**options)
        self.columns = tuple(columns)
        self.count = count
        self.get_row = get_row

    def show(self, count: int, get_row: Callable[[int], Row] | None = None, get_key: GetKey | None = None) -> None:
        """Update the rows and repaint. Rows that can move need ``get_key``."""
        self.count = count
        self.get_row = get_row or self.get_row
        self._get_key = get_key
        self.virtual_size = Size(1, count + HEADER_ROWS)  # only the height matters: rows are as wide as the table
        self.follow_selection()
        self.refresh()

    def show_table(self, table: Table[Any]) -> None:
        """Show a table model, whose rows have entities and explanations."""
        self.model = table
        self.columns = table.columns
        self.empty = table.empty
        self.show(table.count, table.get_row, table.get_key)

    def get_key(self, index: int) -> object:
        return index if self._get_key is None else self._get_key(index)

    @property
    def is_ranked(self) -> bool:
        return self.model.is_ranked

    @property
    def is_newest_first(self) -> bool:
        return self.model.is_newest_first

    def watch_scroll_y(self, old_value: float, new_value: float) -> None:
        """Textual keeps the position, which its scrollbar changes too."""
        super().watch_scroll_y(old_value, new_value)
        self.first_line = round(new_value)

    def scroll_rows(self, step: int) -> bool:
        former = self.scroll_offset.y
        self.shift_view(step)
        return self.scroll_offset.y != former

    def shift_view(self, step: int) -> None:
        self._scroll_to_row(self.scroll_offset.y + step)

    def follow_cursor(self) -> None:
        super().follow_cursor()
        self._scroll_to_cursor()

    def keep_view(self, former_cursor: int) -> None:
        """Scroll with the chosen row. Keep it in view, unless the user has scrolled away from it."""
        former_top = self.scroll_offset.y
        top = former_top and former_top + self.cursor - former_cursor
        page = self._get_page()
        if former_top <= former_cursor < former_top + page:
            top = get_first_line(top, self.cursor, self.count, page)
        self._scroll_to_row(top)

    def refresh_row(self, index: int | None) -> None:
        """Repaint a row if it is visible."""
        y = HEADER_ROWS - 1 if index is None else index - self.scroll_offset.y + HEADER_ROWS
        if HEADER_ROWS <= y < self.size.height:
            self.refresh(Region(0, y, self.size.width, 1))

    def watch_cursor(self, old: int, new: int) -> None:
        """Repaint only the two affected rows."""
        self.refresh_row(old)
        self.refresh_row(new)

    watch_hovered = watch_cursor

    def on_mount(self) -> None:
        """Set the scrollable size."""
        self.show(self.count, get_key=self._get_key)

    def get_widths(self, width: int) -> list[int]:
        """Return column widths: 0 for columns that don't fit. Flexible columns share the remaining space."""
        return list(_share_width(tuple(self.columns), width))

    def render_line(self, y: int) -> Strip:
        """Render the header or a row at the scroll position."""
        canvas = Canvas(self.size.width, 1)
        index = y - HEADER_ROWS + self.scroll_offset.y
        if y < HEADER_ROWS:
            self._draw_row(canvas, [Cell(column.title, kind="sentence") for column in self.columns], "title")
        elif self.count == 0:
            lines = self._wrap_empty()
            if 0 <= (line := y - HEADER_ROWS - 1) < len(lines):
                canvas.put(2, 0, cut(lines[line], canvas.width - 3), "muted")
        elif index < self.count:
            pen = None
            if index == self.cursor:
                pen = self.cursor_pen
            elif index == self.hovered:
                pen = "hover"
            self._draw_row(canvas, self.get_row(index), pen)
        return self.get_strip(canvas)

    def _wrap_empty(self) -> list[str]:
        return wrap(clean(self.empty, 1000), max(8, self.size.width - 4))

    def _draw_row(self, canvas: Canvas, row: Row, pen: str | None) -> None:
        x = 1
        for column, width, cell in zip(self.columns, self.get_widths(canvas.width), row, strict=False):
            if width:
                text, tone, kind = cell if isinstance(cell, Cell) else Cell(cell)
                canvas.put(x, 0, fit(shorten_cell(text, width, kind or column.kind), width, column.justify), tone)
                x += width + _GAP
        canvas.paint(0, 0, canvas.width, pen)

    def choose(self, entity: int) -> bool:
        """Move the cursor, scroll to it, and post a message."""
        if not super().choose(entity):
            return False
        return self.post_message(self.RowChosen(self, self.cursor))

    def choose_quietly(self, row: int) -> None:
        """Choose a row that the screen has selected in another way, without a message."""
        with self.prevent(self.RowChosen):
            self.choose(row)

    def _scroll_to_cursor(self) -> None:
        self._scroll_to_row(get_first_line(self.scroll_offset.y, self.cursor, self.count, self._get_page()))

    def _scroll_to_row(self, top: int) -> None:
        if top != self.scroll_offset.y:
            self.scroll_to(y=top, animate=False, force=True, immediate=True)

    def _get_page(self) -> int:
        """Return the rows in view. A hidden table has as many as it had last."""
        return max(1, self.outer_size.height - self.gutter.height - HEADER_ROWS)

    def action_page(self, step: int) -> None:
        """Move by a page."""
        self.action_move(step * self._get_page())

    def find_value(self) -> ItemValue | None:
        """Return the cells of the selected row, as a spreadsheet takes them."""
        if self.cursor >= self.count:
            return None
        texts = (cell.text if isinstance(cell, Cell) else cell for cell in self.get_row(self.cursor))
        return ItemValue("\t".join(clean(text, MAX_COPIED_CELLS) for text in texts).strip(), "the row")

    def post_opened(self) -> None:
        self.post_message(self.RowOpened(self, self.cursor))

    def get_entity_at(self, event: events.MouseEvent) -> Any:
        """Return the row under the mouse, or for a click on the text of an empty table, the key that it offers."""
        offset = event.get_content_offset(self)
        if self.count or offset is None or offset.y < HEADER_ROWS or not isinstance(event, events.Click):
            return super().get_entity_at(event)
        lines = self._wrap_empty()
        above = lines[: max(0, offset.y - HEADER_ROWS - 1)]
        return find_offer(" ".join(lines), sum(len(line) + 1 for line in above) + offset.x - 2)

    def get_entity(self, x: int, y: int) -> int | None:
        """Return the index of the row at a screen position."""
        index = y - HEADER_ROWS + self.scroll_offset.y
        return index if y >= HEADER_ROWS and index < self.count else None


@lru_cache(maxsize=256)
def _share_width(columns: tuple[Column, ...], width: int) -> tuple[int, ...]:
    widths = _take_widths(columns, width, has_spares=True)
    if not all(widths):
        widths = _take_widths(columns, width, has_spares=False)
    left = width - sum(taken + _GAP for taken in widths if taken)
    flexible = [index for index, column in enumerate(columns) if column.is_flexible and widths[index]]
    for number, index in enumerate(flexible):
        share, rest = divmod(left, len(flexible))
        widths[index] += share + (1 if number < rest else 0)
    return tuple(widths)


def _take_widths(columns: tuple[Column, ...], width: int, *, has_spares: bool) -> list[int]:
    """Give each column its width, from the left. The last that fits may be narrower, if that can hold a number."""
    widths = [0] * len(columns)
    left = width - 2
    for index, column in enumerate(columns):
        if column.is_spare and not has_spares:
            continue
        least = max(4, min(8, 2 * column.width // 3)) if index else 4
        if left < min(column.width, least):
            break
        widths[index] = min(column.width, left)
        left -= widths[index] + _GAP
    return widths
