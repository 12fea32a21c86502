"""The base of painted widgets that can have more rows than they show.

The view follows the cursor. The wheel moves only the view, which then stays there until the cursor is moved again.
"""

from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.wheel import WHEEL_ROWS, Notch


class ScrolledWidget(PaintedWidget):
    """Call ``place_view`` while drawing, and the wheel works."""

    first_line: OfRun[int] = 0
    """The first line in view."""
    is_scrolled: OfRun[bool] = False
    """Whether the wheel has placed the view, and not the cursor."""
    hidden_rows: OfRun[int] = 0
    _shown_rows = WHEEL_ROWS

    @property
    def moment_us(self) -> int:
        """The moment of the run that is on screen."""
        session = getattr(self.app, "session", None)
        return 0 if session is None else int(session.cursor_us)

    def place_view(self, count: int, rows: int, *cursor_lines: int) -> int:
        """Return the first of ``count`` lines to draw in so many rows."""
        self.hidden_rows = max(0, count - rows)
        self._shown_rows = rows
        first = min(self.first_line, self.hidden_rows)
        for line in () if self.is_scrolled else reversed(cursor_lines):
            first = get_first_line(first, line, count, rows)
        self.first_line = first
        return first

    def turn_wheel(self, notch: Notch) -> bool:
        if notch.is_sideways or not self.scroll_rows(notch.direction * min(WHEEL_ROWS, self._shown_rows)):
            return False
        self.hold_view()
        return True

    def scroll_rows(self, step: int) -> bool:
        """Move the view as far as there are lines. Return whether it has moved."""
        former = self.first_line
        self.first_line = max(0, min(former + step, self.hidden_rows))
        return self.first_line != former

    def hold_view(self) -> None:
        """Keep the view where the wheel has moved it."""
        self.is_scrolled = True
        self.refresh()

    def follow_cursor(self) -> None:
        """Bring the view back to the cursor."""
        if self.is_scrolled:
            self.is_scrolled = False
            self.refresh()


def get_first_line(first: int, cursor: int, count: int, rows: int) -> int:
    """Return the first visible line, scrolling as little as possible to keep the cursor in view."""
    return max(0, min(first, cursor, count - rows), cursor - rows + 1)
