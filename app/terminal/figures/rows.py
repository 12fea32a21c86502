"""A figure whose rows are selected and opened like those of a table."""

from textual.reactive import reactive

from app.terminal.widgets.canvas import CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.lines import LinesWidget


class FigureRows(LinesWidget, CanvasWidget, can_focus=True):
    """Choose a row with the arrows, and open it with enter.

    Implement ``count`` and ``draw``, which builds only the rows that fit, and notes in ``drawn`` where they are.
    """

    BINDINGS = [
        bind("up", "move(-1)", "rows.up", "Choose the row above"),
        bind("down", "move(1)", "rows.down", "Choose the row below"),
        bind("pageup", "page(-1)", "rows.pageup", "Go one page up"),
        bind("pagedown", "page(1)", "rows.pagedown", "Go one page down"),
        bind("home", "go(0)", "rows.first", "Choose the first row"),
        bind("end", "go(-1)", "rows.last", "Choose the last row"),
        bind("enter", "open", "rows.open", "Open the selected row", show=True),
    ]
    cursor: reactive[int] = reactive(0, repaint=False, init=False)
    drawn: dict[int, int] = {}
    """The index of the row on each line."""

    def watch_cursor(self) -> None:
        self.redraw()

    def get_entity(self, x: int, y: int) -> object:
        return self.drawn.get(y)

    def action_page(self, step: int) -> None:
        self.action_move(step * max(1, len(self.drawn)))
