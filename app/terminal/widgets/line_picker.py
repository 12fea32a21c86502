"""A source viewer in which a line can be selected and opened."""

from textual.message import Message

from app.base.models import Marked
from app.terminal.widgets.keys import bind
from app.terminal.widgets.source_view import SourceView


class LinePicker(SourceView):
    """Source code with a cursor, which starts from the highlighted range."""

    SPARE_ROWS = 2
    BINDINGS = [
        bind("up", "move(-1)", "lines.up", "Select the previous line"),
        bind("down", "move(1)", "lines.down", "Select the next line"),
        bind("enter", "open", "lines.open", "Run to the selected line"),
    ]

    class Picked(Message):
        """The user opened a line."""

        def __init__(self, line: int) -> None:
            super().__init__()
            self.line = line

    def mark(self, marked: Marked | None) -> None:
        self.selected = None
        super().mark(marked)

    def _get_cursor(self) -> int:
        """Return the selected or highlighted line, or the nearest in view if it has been scrolled away."""
        line = self.selected or (self.marked.line if self.marked else 1)
        top = self.scroll_offset.y
        return min(max(line, top + 1), top + self.size.height)

    def action_move(self, step: int) -> None:
        self.selected = max(1, min(self._get_cursor() + step, len(self.lines)))
        self._bring_into_view()

    def choose(self, entity: int) -> bool:
        is_new = entity != self.selected
        self.selected = entity
        return is_new

    def text_select_all(self) -> None:
        """A double click runs to the line instead."""

    def action_open(self) -> None:
        self.post_message(self.Picked(self._get_cursor()))
