"""The base of all lists and tables, and the one place that keeps their selection.

A selection is an item, not a row. Until the user chooses one, the cursor keeps its row, so that it stays on the newest
item of a list that grows at the top. From then on, it stays with the item, until that leaves or the user lets go. While
the item isn't listed, a neighbour has the cursor, but doesn't become the choice.
"""

from collections.abc import Callable
from functools import partial

from textual.actions import SkipAction
from textual.reactive import reactive

from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.scrolled import ScrolledWidget
from app.terminal.widgets.selection import REACH, Selection, build_selection, find_row, follow_choice


class LinesWidget(ScrolledWidget):
    """A list of lines with a cursor. One that changes implements ``get_key``, and then calls ``follow_selection``."""

    cursor: OfRun[reactive[int]] = reactive(0)
    selection: OfRun[Selection | None] = None
    """The chosen item, if there is one. In the past, it may not be listed yet."""
    starts_afresh = False
    """Whether the cursor and the view start afresh when the chosen item has left."""
    _pinned: OfRun[Selection | None] = None
    """What was under the cursor when the open menu named it."""
    _lent: OfRun[Selection | None] = None
    """What the cursor stays with as long as that menu is open, whatever is chosen."""
    _top: OfRun[Selection | None] = None
    """The item to which the wheel has scrolled."""

    @property
    def count(self) -> int:
        """The number of lines."""
        raise NotImplementedError

    def get_key(self, index: int) -> object:
        """Return what tells a line's item from the others."""
        return index

    @property
    def is_ranked(self) -> bool:
        """Whether the order can change with each update."""
        return False

    @property
    def is_newest_first(self) -> bool:
        """Whether the list grows at the top."""
        return False

    @property
    def is_behind(self) -> bool:
        return self.is_newest_first and self.count > 0 and self.first_line > 0

    @property
    def is_holding(self) -> bool:
        """Whether the cursor stays with an item, for the user or for a menu."""
        return self.selection is not None or self._lent is not None

    @property
    def reach(self) -> int:
        """How far the chosen item is sought."""
        return self.count if self.is_ranked else REACH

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
        self.selection = build_selection(index, self.count, self.get_key, self.moment_us)
        self._lent = None
        self.cursor = index
        if has_moved:
            self.follow_cursor()
        return has_moved

    def action_move(self, step: int) -> None:
        self.choose(self.cursor + step)
        self.follow_cursor()

    def action_go(self, row: int) -> None:
        """Go to a row; -1 is the last. If already at the last one, pass the key on: it then goes to now.

        Where the run is live, that would only take a list that is behind back to its top.
        """
        was_scrolled = self.is_scrolled
        has_moved = self.choose(row % max(1, self.count))
        self.follow_cursor()
        session = getattr(self.app, "session", None)
        would_return = self.is_behind and session is not None and session.is_live
        if row and not (has_moved or was_scrolled or would_return):
            raise SkipAction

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
        self._lent = None
        self.cursor = row
        self.follow_cursor()

    def follow_newest(self) -> None:
        self.forget_selection()
        self.first_line = 0

    def restore(self, selection: Selection | None) -> None:
        """Choose the item of an earlier selection again. If it isn't listed, a neighbour only gets the cursor."""
        if selection is None or not self.count:
            return
        row = find_row(selection, self.count, self.get_key, self.reach)
        if self.get_key(row) == selection.key:
            self.choose(row)
        else:
            self.selection = selection
            self.follow_selection()

    def prepare_selecting(self, entity: int) -> Callable[[], object]:
        selection = build_selection(entity, self.count, self.get_key) if entity < self.count else None
        return partial(self.restore, selection)

    # Changes ---------------------------------------------------------------------------------------------------------

    def follow_selection(self) -> None:
        """Move the cursor to where its item is now, or to a neighbour if it isn't listed."""
        former = self.cursor
        was_holding = self.is_holding
        self.cursor = self._find_cursor()
        if was_holding and not self.is_holding and self.starts_afresh:
            self.follow_newest()
        elif self.is_scrolled:
            self._follow_top()
        elif was_holding and self.count and self.cursor != former:
            self.keep_view(former)

    def _find_cursor(self) -> int:
        """Return the cursor's row in the changed list, and note where the items that it follows are now."""
        row = max(0, min(self.cursor, self.count - 1))
        if self.count and self.selection is not None:
            row, self.selection = follow_choice(self.selection, self.count, self.get_key, self.moment_us, self.reach)
        if self.count and self._lent is not None:
            row = find_row(self._lent, self.count, self.get_key, self.reach)
            self._lent = build_selection(row, self.count, self.get_key)
        return row

    def hold_view(self) -> None:
        super().hold_view()
        self._note_top()

    def _note_top(self) -> None:
        """At the top of the list, new lines come into view. In a ranking, the view stays on its ranks."""
        is_on_item = 0 < self.first_line < self.count and not self.is_ranked
        self._top = build_selection(self.first_line, self.count, self.get_key) if is_on_item else None

    def _follow_top(self) -> None:
        if self._top is not None and self.count:
            self.shift_view(find_row(self._top, self.count, self.get_key, self.reach) - self._top.row)
        self._note_top()

    def shift_view(self, step: int) -> None:
        """Move the view with its lines, before they are drawn in their new places."""
        self.first_line = max(0, self.first_line + step)

    def keep_view(self, former_cursor: int) -> None:
        """Move the view with the chosen item. At the top of the list, new lines come into view instead."""
        if self.first_line:
            self.shift_view(self.cursor - former_cursor)

    # Menus -----------------------------------------------------------------------------------------------------------

    def pin(self) -> None:
        """Keep the item under the cursor for a menu, until ``unpin``."""
        if self.count and self._pinned is None:
            self._pinned = self._lent = build_selection(min(self.cursor, self.count - 1), self.count, self.get_key)

    def unpin(self) -> None:
        """Let the cursor go on as it did before the menu."""
        pinned = self._pinned
        was_lent = self._lent is not None
        self._pinned = self._lent = None
        if pinned is None or not was_lent or self.selection is not None:
            return
        row = 0 if self.starts_afresh else max(0, min(pinned.row, self.count - 1))
        if self.is_scrolled:
            self.cursor = row
        else:
            self.forget_selection(row)
