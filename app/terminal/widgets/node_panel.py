"""A node in a narrow column: its properties, then the events it saw, newest first."""

from typing import Final

from rich.cells import cell_len

from app.base.models import Milestone, NamedValue
from app.base.text import abridge, clean, clip, cut
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.run_memory import OfRun

LABEL_CELLS: Final = 10


class NodePanel(LinesWidget, CanvasWidget, can_focus=True):
    """A node's properties, and the events it saw."""

    BINDINGS = [
        bind("up", "move(-1)", "panel.up", "Choose the line above"),
        bind("down", "move(1)", "panel.down", "Choose the line below"),
        bind("enter", "open", "panel.open", "Open the selected event"),
    ]
    fields: tuple[NamedValue, ...] = ()
    events: OfRun[tuple[Milestone, ...]] = ()
    is_newest_first = True
    starts_afresh = True  # only the latest events are kept, so a neighbour would be the oldest for ever

    @property
    def count(self) -> int:
        return len(self.events)

    def get_key(self, index: int) -> object:
        return self.events[index].key

    def show(self, fields: tuple[NamedValue, ...], events: tuple[Milestone, ...]) -> None:
        """Update the properties and events."""
        self.fields = fields
        self.events = events
        self.follow_selection()
        self.redraw()

    def draw(self, canvas: Canvas) -> None:
        for y, field in enumerate(self.fields):
            self._draw_field(canvas, y, field)
        y = len(self.fields)
        if self.fields:
            canvas.put(0, y, "─" * canvas.width, "border")
            canvas.put(1, y, " What it saw ", "title")
            y += 1
        if not self.events:
            canvas.put(1, y, "nothing yet", "muted")
        room = max(0, canvas.height - y)
        first = self.place_view(self.count, room, self.cursor)
        for index, event in enumerate(self.events[first : first + room], first):
            self._draw_event(canvas, y + index - first, event)
            pen = "cursor" if self.has_focus and index == self.cursor else None
            canvas.paint(0, y + index - first, canvas.width, pen, index)

    def _draw_field(self, canvas: Canvas, y: int, field: NamedValue) -> None:
        canvas.put(1, y, cut(field.label, LABEL_CELLS - 1), "muted")
        end = canvas.put(LABEL_CELLS + 1, y, abridge(field.value, canvas.width - LABEL_CELLS - 2), field.tone)
        note = clip(field.note, 24)
        if note and end + cell_len(note) + 2 < canvas.width:
            canvas.put(canvas.width - cell_len(note) - 1, y, note, "muted")

    def _draw_event(self, canvas: Canvas, y: int, event: Milestone) -> None:
        x = canvas.put(1, y, event.time, "muted") + 1
        note = "? " if event.why else clean(event.note)
        if not event.why and x + cell_len(f"{event.text} {note} ") > canvas.width:
            note = ""  # what happened matters more than its delay
        note_x = canvas.width - cell_len(note) - 1
        canvas.put(x, y, abridge(event.text, max(1, note_x - x - bool(note))), event.tone)
        canvas.put(note_x, y, note, "key" if event.why else "muted")

    def get_chosen(self) -> Milestone | None:
        """Return the selected event."""
        return self.events[self.cursor] if self.events else None
