"""A node in a narrow column: its properties, then the events it saw, newest first.

The selected event stays selected while newer ones push it down.
"""

from typing import Final

from rich.cells import cell_len
from textual.reactive import reactive

from app.base.models import Milestone, NamedValue
from app.base.text import abridge, clean, clip, cut
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.run_memory import OfRun

LABEL_CELLS: Final = 10


class NodePanel(CanvasWidget, can_focus=True):
    """A node's properties, and the events it saw."""

    BINDINGS = [
        bind("up", "move(-1)", "panel.up", "Choose the line above"),
        bind("down", "move(1)", "panel.down", "Choose the line below"),
        bind("enter", "open", "panel.open", "Open the selected event"),
    ]
    fields: tuple[NamedValue, ...] = ()
    events: OfRun[tuple[Milestone, ...]] = ()
    chosen: OfRun[reactive[Milestone | None]] = reactive(None)
    """None follows the newest event."""

    def show(self, fields: tuple[NamedValue, ...], events: tuple[Milestone, ...]) -> None:
        """Update the properties and events."""
        self.fields = fields
        self.events = events
        if self.chosen not in events:
            self.chosen = None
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
        index = self._get_index()
        first = max(0, index - room + 1)
        for number, event in enumerate(self.events[first : first + room]):
            self._draw_event(canvas, y + number, event)
            pen = "cursor" if self.has_focus and first + number == index else None
            canvas.paint(0, y + number, canvas.width, pen, event)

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

    def _get_index(self) -> int:
        return self.events.index(self.chosen) if self.chosen in self.events else 0

    def get_chosen(self) -> Milestone | None:
        """Return the selected event."""
        return self.events[self._get_index()] if self.events else None

    def choose(self, entity: Milestone) -> bool:
        is_new = entity != self.chosen
        self.chosen = entity
        return is_new

    def action_move(self, step: int) -> None:
        if self.events:
            self.chosen = self.events[max(0, min(len(self.events) - 1, self._get_index() + step))]

    def action_open(self) -> None:
        if self.events:
            self.post_message(self.Opened())
