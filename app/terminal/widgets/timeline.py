"""A vertical timeline with one line per event. Future events come last."""

from typing import Final

from rich.cells import cell_len
from textual.reactive import reactive

from app.base.models import Milestone
from app.base.text import abridge, clip
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.run_memory import OfRun

TIME_CELLS: Final = 12


class Timeline(LinesWidget, CanvasWidget, can_focus=True):
    """Events in chronological order."""

    BINDINGS = [
        bind("up", "move(-1)", "timeline.up", "Choose the previous event"),
        bind("down", "move(1)", "timeline.down", "Choose the next event"),
        bind("pageup", "move(-10)", "timeline.pageup", "Go ten events up"),
        bind("pagedown", "move(10)", "timeline.pagedown", "Go ten events down"),
        bind("home", "move(-9999)", "timeline.first", "Choose the first event"),
        bind("end", "move(9999)", "timeline.last", "Choose the last event"),
        bind("enter", "open", "timeline.open", "Open the event's details"),
    ]
    events: OfRun[reactive[tuple[Milestone, ...]]] = reactive(())

    @property
    def count(self) -> int:
        return len(self.events)

    def show(self, events: tuple[Milestone, ...]) -> None:
        """Update the events."""
        self.events = events
        self.follow_selection()

    def get_key(self, index: int) -> object:
        return self.events[index].key

    def draw(self, canvas: Canvas) -> None:
        """Draw the events in view, with two rows each if there is room."""
        step = 2 if 2 * self.count - 1 <= canvas.height else 1
        rows = max(1, -(-canvas.height // step))
        first = self.place_view(self.count, rows, self.cursor)
        for y, index in zip(range(0, canvas.height, step), range(first, self.count), strict=False):
            self._draw_event(canvas, y, index)
            if step == 2 and index + 1 < self.count:
                canvas.put(2, y + 1, "│" if self.events[index + 1].time else "┆", "border")

        if first + rows < self.count:
            canvas.put(canvas.width - 1, canvas.height - 1, "↓", "accent")

    def _draw_event(self, canvas: Canvas, y: int, index: int) -> None:
        event = self.events[index]
        x = 4 + TIME_CELLS + 2
        canvas.put(2, y, event.mark, event.tone)
        canvas.put(4, y, event.time, "muted")
        end = canvas.put(x, y, abridge(event.text, max(1, canvas.width - x - 1)), event.tone)
        note = clip(event.note, 60)
        if note and end + cell_len(note) + 3 <= canvas.width:
            canvas.put(canvas.width - 1 - cell_len(note), y, note, "muted")
        canvas.paint(0, y, canvas.width, "cursor" if index == self.cursor and self.has_focus else None, index)
