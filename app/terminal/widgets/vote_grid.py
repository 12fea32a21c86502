"""A grid with selectable cells, for votes by validator and round, attestations by slot, or blocks by signer.

Once a cell is chosen, the cursor stays with the name of its row and the block or step of its column.
"""

from collections.abc import Sequence
from functools import partial
from typing import Final

from rich.cells import cell_len
from textual.actions import SkipAction
from textual.reactive import reactive

from app.base.models import Grid, GridCell, GridRow
from app.base.text import clean, clip, cut, fit, wrap
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.scrolled import ScrolledWidget
from app.terminal.widgets.selection import Selection, build_selection, find_row, follow_choice
from app.terminal.widgets.wheel import Notch

MAX_LABEL_CELLS: Final = 16
_JOINED: Final = "\xa0"


class VoteGrid(ScrolledWidget, CanvasWidget, can_focus=True):
    """What each node did, one action per cell."""

    BINDINGS = [
        bind("up", "move(-1, 0)", "grid.up", "Choose the cell above"),
        bind("down", "move(1, 0)", "grid.down", "Choose the cell below"),
        bind("left", "move(0, -1)", "grid.left", "Select the cell to the left"),
        bind("right", "move(0, 1)", "grid.right", "Select the cell to the right"),
        bind("enter", "open", "grid.open", "Open the cell's details", show=True),
    ]
    grid: OfRun[reactive[Grid]] = reactive(Grid())
    row: OfRun[reactive[int]] = reactive(0)
    column: OfRun[reactive[int]] = reactive(0)
    has_title = False
    """Whether the first row says what the grid shows, because its frame doesn't."""
    _chosen_row: OfRun[Selection | None] = None
    _chosen_cell: OfRun[Selection | None] = None
    _left = 0
    _last_left = 0
    """The first column in view when the last one is."""
    _hides_last = False

    def show(self, grid: Grid) -> None:
        """Update the grid. Unless a cell is chosen, the cursor stays on the newest column, or else in its place."""
        if self.is_scrolled and grid.rows and self.first_line < len(self.grid.rows):
            self._keep_view(self.grid, grid)
        self.grid = grid
        row = min(self.row, len(grid.rows) - 1)
        column = self.column
        if grid.rows and self._chosen_row is not None:
            row, self._chosen_row = follow_choice(self._chosen_row, len(grid.rows), grid.get_row_key, self.moment_us)
        cells = len(grid.rows[row].cells) if grid.rows else 0
        if cells and self._chosen_cell is not None:
            get_key = partial(grid.get_cell_key, row)
            column, self._chosen_cell = follow_choice(self._chosen_cell, cells, get_key, self.moment_us)
        if grid.column_names and self._chosen_cell is None:
            column = cells - 1
        self._put_cursor(row, column)

    @property
    def is_behind(self) -> bool:
        return bool(self.grid.rows and self.grid.column_names) and self._hides_last

    def follow_newest(self) -> None:
        self._chosen_cell = None
        self._left = self._last_left
        self.follow_cursor()
        self.show(self.grid)

    def _keep_view(self, former: Grid, grid: Grid) -> None:
        """Stay on the row and the column to which the wheel has scrolled."""
        top = self.first_line
        if top:
            row = build_selection(top, len(former.rows), former.get_row_key)
            self.first_line = find_row(row, len(grid.rows), grid.get_row_key)
        former_cells = len(former.rows[top].cells)
        cells = len(grid.rows[self.first_line].cells)
        if cells and 0 < self._left < former_cells:
            cell = build_selection(self._left, former_cells, partial(former.get_cell_key, top))
            self._left = find_row(cell, cells, partial(grid.get_cell_key, self.first_line))

    def get_chosen(self) -> GridCell | None:
        """Return the cell under the cursor."""
        rows = self.grid.rows
        cells = rows[self.row].cells if self.row < len(rows) else ()
        return cells[self.column] if self.column < len(cells) else None

    def draw(self, canvas: Canvas) -> None:
        """Draw the headings, the rows that fit, and the legend."""
        grid = self.grid
        if not grid.rows:
            for y, line in enumerate(wrap(clean(grid.empty, 400), max(8, canvas.width - 2))):
                canvas.put(1, y, line, "muted")
            return
        has_headings = any(grid.columns)
        first_y = self.has_title + has_headings
        if self.has_title:
            canvas.put(1, 0, clip(grid.title, canvas.width - 2), "strong")
        legend = self._wrap_legend(canvas.width - 2, canvas.height - first_y - 1)
        height = max(1, canvas.height - first_y - len(legend))
        top = self.place_view(len(grid.rows), height, self.row)
        visible = grid.rows[top : top + height]
        label = min(MAX_LABEL_CELLS, max(cell_len(row.label) for row in visible))
        widths = self._compute_widths(visible)
        self._scroll_columns(widths, canvas.width - label - 3)
        self._hides_last = label + 2 + sum(width + 1 for width in widths[self._left :]) > canvas.width
        if has_headings:
            self._draw_cells(
                canvas,
                y=first_y - 1,
                x=label + 3,
                widths=widths,
                cells=[GridCell(text, "muted") for text in grid.columns],
                row=None,
            )
        for y, index in enumerate(range(top, min(top + height, len(grid.rows))), start=first_y):
            row = grid.rows[index]
            canvas.put(1, y, fit(clip(row.label, label), label), "strong" if row.is_current else "muted")
            self._draw_cells(canvas, y, x=label + 3, widths=widths, cells=list(row.cells), row=index)
        if top:
            canvas.put(0, first_y, "↑", "muted")
        if top + height < len(grid.rows):
            canvas.put(0, first_y + height - 1, "↓", "muted")
        for number, line in enumerate(legend):
            canvas.put(1, canvas.height - len(legend) + number, line, "muted")

    def _compute_widths(self, visible: Sequence[GridRow]) -> list[int]:
        rows = [self.grid.columns, *([cell.text for cell in row.cells] for row in visible)]
        widths = [1] * max(len(row) for row in rows)
        for row in rows:
            for column, text in enumerate(row):
                widths[column] = max(widths[column], cell_len(text))
        return widths

    def _wrap_legend(self, width: int, room: int) -> list[str]:
        """Wrap the legend to at most two lines, depending on the room."""
        if not self.grid.legend or room < 3:
            return []
        parts = self.grid.legend.replace(" ", _JOINED).replace(_JOINED * 2, "  ")  # no breaks within entries
        lines = wrap(parts, width, break_long_words=False, break_on_hyphens=False)
        count = 2 if room > 6 else 1
        return [cut(line.replace(_JOINED, " "), width) for line in lines[:count]]

    def _scroll_columns(self, widths: list[int], room: int) -> None:
        self._last_left = _find_left(widths, len(widths) - 1, room)
        if self.is_scrolled:
            self._left = min(self._left, self._last_left)
        else:
            self._left = max(min(self._left, self.column), _find_left(widths, self.column, room))

    def turn_wheel(self, notch: Notch) -> bool:
        """Scroll the rows, or the columns if all rows are in view."""
        if self.hidden_rows and not notch.is_sideways:
            return super().turn_wheel(notch)
        left = max(0, min(self._left + notch.direction, self._last_left))
        if left == self._left:
            return False
        self._left = left
        self.hold_view()
        return True

    def _draw_cells(
        self, canvas: Canvas, y: int, x: int, widths: list[int], cells: list[GridCell], row: int | None
    ) -> None:
        chosen = (self.row, self.column)
        if self._left:
            canvas.put(x - 2, y, "‥" if row is None else " ", "muted")
        for column, cell in list(enumerate(cells))[self._left :]:
            if x + widths[column] > canvas.width:
                canvas.put(canvas.width - 1, y, "→", "muted")
                return
            entity = None if row is None else (row, column)
            pen = self.cursor_pen if entity == chosen else cell.tone
            canvas.put(x, y, fit(clip(cell.text, widths[column]), widths[column]), pen, entity)
            x += widths[column] + 1

    def choose(self, entity: tuple[int, int]) -> bool:
        """Select a cell, clamped to the grid. Return whether the selection changed."""
        before = (self.row, self.column)
        self._select(*entity)
        self.follow_cursor()
        return (self.row, self.column) != before

    def _select(self, row: int, column: int) -> None:
        self._put_cursor(row, column)
        grid = self.grid
        self._chosen_row = self._chosen_cell = None
        if self.get_chosen() is not None:
            cells = len(grid.rows[self.row].cells)
            self._chosen_row = build_selection(self.row, len(grid.rows), grid.get_row_key, self.moment_us)
            self._chosen_cell = build_selection(
                self.column, cells, partial(grid.get_cell_key, self.row), self.moment_us
            )

    def _put_cursor(self, row: int, column: int) -> None:
        rows = self.grid.rows
        self.row = max(0, min(row, len(rows) - 1))
        self.column = max(0, min(column, len(rows[self.row].cells) - 1 if rows else 0))

    def action_move(self, down: int, right: int) -> None:
        """Select a neighbouring cell. At the edge, pass the key on."""
        if not self.choose((self.row + down, self.column + right)):
            raise SkipAction

    def action_open(self) -> None:
        if self.get_chosen() is not None:
            self.post_message(self.Opened())


def _find_left(widths: list[int], column: int, room: int) -> int:
    """Return the first column from which another one is still in view."""
    left = 0
    while left < column and sum(width + 1 for width in widths[left : column + 1]) > room:
        left += 1
    return left
