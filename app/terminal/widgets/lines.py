"""The base of all lists and tables, and the one place that keeps their selection.

A selection is an item, not a row. Until the user chooses one, the cursor keeps its row, so that it stays on the newest
item of a list that grows at the top. From then on, it stays with the item.
"""

from textual.reactive import reactive

from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.selection import REACH, Selection, build_selection, find_row


class LinesWidget(PaintedWidget):
    """A list of lines with a cursor. One that changes implements ``get_key``, and then calls ``follow_selection``."""

    cursor: OfRun[reactive[int]] = reactive(0)
    first_line: OfRun[int] = 0
    """The first line in view."""
    selection: OfRun[Selection | None] = None
    """The chosen item, if there is one."""
    _pinned: OfRun[Selection | None] = None
    """What was under the cursor when the open menu named it."""
    _is_lent: OfRun[bool] = False
    """Whether the selection lasts only as long as that menu."""

    @property
    def count(self) -> int:
        """The number of lines."""
        raise NotImplementedError

    def get_key(self, index: int) -> object:
        """Return what tells a line's item from the others."""
        return index

    @property
    def reach(self) -> int:
        """How far the chosen item is sought."""
        return REACH

    @property
    def selected_key(self) -> object:
        """The key of the item to act on; None if there is none. While a menu names one, it may have left the list."""
        if self._pinned is not None:
            return self._pinned.key
        return self.get_key(self.cursor) if self.cursor < self.count else None

    @property
    def has_lost_item(self) -> bool:
        """Whether the item that a menu names has left the list."""
        return self._pinned is not None and (not self.count or self.get_key(self.cursor) != self._pinned.key)

    # Choosing --------------------------------------------------------------------------------------------------------

    def choose(self, entity: int) -> bool:
        """Choose the item of a line, clamped to the list. Return whether the cursor moved."""
        if not self.count:
            return False
        index = max(0, min(entity, self.count - 1))
        has_moved = index != self.cursor
        self._select(index)
        self._is_lent = False
        return has_moved

    def action_move(self, step: int) -> None:
        self.choose(self.cursor + step)

    def action_open(self) -> None:
        """Open the selected item, which counts as choosing it."""
        if self.selected_key is not None:
            self.choose(self.cursor)
            self.post_opened()

    def post_opened(self) -> None:
        """Say that the user has opened the selected item."""
        self.post_message(self.Opened())

    def forget_selection(self, row: int = 0) -> None:
        """Put the cursor on a row without choosing its item, as for a list about something else."""
        self.selection = None
        self.cursor = row

    def restore(self, selection: Selection | None) -> None:
        """Choose the item of an earlier selection again."""
        if selection is not None and self.count:
            self.choose(find_row(selection, self.count, self.get_key, self.reach))

    def _select(self, index: int) -> None:
        self.selection = build_selection(index, self.count, self.get_key)
        self.cursor = index

    # Changes ---------------------------------------------------------------------------------------------------------

    def follow_selection(self) -> None:
        """Move the cursor to where its item is now, or to a neighbour if it has left."""
        former = self.cursor
        if self.selection is None or not self.count:
            self.cursor = max(0, min(former, self.count - 1))
            return
        self._select(find_row(self.selection, self.count, self.get_key, self.reach))
        if self.cursor != former:
            self.keep_view(former)

    def keep_view(self, former_cursor: int) -> None:
        """Move the view with the chosen item. At the top of the list, new lines come into view instead."""
        if self.first_line:
            self.first_line = max(0, self.first_line + self.cursor - former_cursor)

    # Menus -----------------------------------------------------------------------------------------------------------

    def pin(self) -> None:
        """Keep the item under the cursor for a menu, until ``unpin``."""
        if self.count and self._pinned is None:
            self._is_lent = self.selection is None
            self._select(min(self.cursor, self.count - 1))
            self._pinned = self.selection

    def unpin(self) -> None:
        """Let the cursor go on as it did before the menu."""
        pinned = self._pinned
        self._pinned = None
        if pinned is not None and self._is_lent:
            self.forget_selection(max(0, min(pinned.row, self.count - 1)))


def get_first_line(first: int, cursor: int, count: int, rows: int) -> int:
    """Return the first visible line, scrolling as little as possible to keep the cursor in view."""
    return max(0, min(first, cursor, count - rows), cursor - rows + 1)
