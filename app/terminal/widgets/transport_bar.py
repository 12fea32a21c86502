"""The playback controls on every screen: buttons, speed, and a timeline whose right end is now.

The buttons run the screen's actions, as their keys do. The state comes back in a ``TransportView``.
"""

from dataclasses import dataclass
from typing import Final

from rich.cells import cell_len
from textual import events
from textual.message import Message
from textual.reactive import reactive

from app.base.commands import name_key
from app.base.glyphs import (
    ATTACK,
    BOOKMARK,
    CHANGE,
    FORK,
    FORWARD,
    NOW,
    PAUSE,
    PLAY,
    REWIND,
    STEP,
    STEP_BACK,
    format_short,
)
from app.base.models import Explanation, TransportView, WorkView
from app.base.text import clean, clip
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind

SCRUB: Final = 0.02
"""Fraction of the run by which left and right move."""
_MARKS: Final = {
    "fork": (FORK, "head-2"), "bookmark": (BOOKMARK, "accent"), "attack": (ATTACK, "attack"),
    "change": (CHANGE, "good"),
}  # fmt: skip
SIGNS: Final = {"fault" if kind == "attack" else kind: glyph for kind, (glyph, _) in _MARKS.items()}
"""The marks by the names that people read."""
_MEANINGS: Final = {
    "fork": "two blocks have the same parent", "fault": "an attack, a cut link or a stopped node",
    "change": "a protocol change, such as a new difficulty", "bookmark": "a moment with a bookmark or a caption",
}  # fmt: skip
_EDGE_CELLS: Final = 2


def _draw_work(canvas: Canvas, work: WorkView) -> None:
    x = canvas.put(1, 0, f"{clip(work.title, canvas.width - 10)} · ", "strong")
    x = canvas.put(x, 0, f"{int(100 * work.share)} %".ljust(6), "strong")
    cells = max(0, canvas.width - x - 1)
    canvas.put(x, 0, "─" * cells, "border")
    canvas.put(x, 0, "━" * round(cells * work.share), "fill")


class TransportBar(CanvasWidget, can_focus=True):
    """The state of the clock, and buttons to change it."""

    has_buttons = True
    DEFAULT_CSS = "TransportBar { height: 1; }"
    BINDINGS = [
        bind("left", "scrub(-1)", "transport.left", "Go to an earlier moment"),
        bind("right", "scrub(1)", "transport.right", "Go to a later moment"),
        bind("left_square_bracket", "app.page('timeline.bookmarks:go_on', -1)", "transport.before", "Previous mark"),
        bind("right_square_bracket", "app.page('timeline.bookmarks:go_on', 1)", "transport.after", "Next mark"),
    ]
    WHY: Final = Explanation(
        "The timeline",
        numbers=tuple((f"{SIGNS[name]} {name}", meaning) for name, meaning in _MEANINGS.items()),
        text=f"The timeline shows the whole run so far. Press {name_key('run.next-mark')} to jump to the next mark.",
    )

    view: reactive[TransportView] = reactive(TransportView(), repaint=False)
    watch_view = CanvasWidget.redraw
    _line = (0, 0)
    """Start and width of the timeline, in cells."""
    _is_dragging = False

    @dataclass
    class SeekTo(Message):
        """Go to a position, from 0 (start) to 1 (now)."""

        fraction: float

    def show(self, view: TransportView) -> None:
        self.view = view

    def draw(self, canvas: Canvas) -> None:
        """Draw buttons, speed, timeline and time, with a legend if there is room."""
        view = self.view
        if view.work is not None:
            _draw_work(canvas, view.work)
            return
        x = 1
        toggle = (PAUSE * 2, "good") if view.state == "playing" else (PLAY + " ", "pending")
        buttons = [
            (REWIND, "key", "screen.steer('seek', 0)"),
            (STEP_BACK, "key", "screen.steer('step', -1)"),
            (*toggle, "screen.pause"),
            (STEP, "key", "screen.steer('step', 1)"),
            (FORWARD, "key", "screen.steer('go_live')"),
        ]
        if self.has_focus:
            canvas.put(0, 0, "▐", "fill")
        for glyph, pen, action in buttons if canvas.width >= 60 else buttons[1:4]:
            x = canvas.put(x, 0, glyph, pen, action) + 1
        x = canvas.put(x + 1, 0, self._get_speed_text(), "strong", "screen.steer('change_speed', 1)") + 2
        tail = clip(view.moment, 28)
        hints = "   " + "  ".join(f"{glyph} {name}" for name, glyph in SIGNS.items())
        is_hinted = canvas.width - x - cell_len(tail) - cell_len(hints) >= 40
        end = canvas.width - 2 - cell_len(tail) - (cell_len(hints) if is_hinted else 0)
        if end - x < 8:
            end = canvas.width - 1
            tail = ""
        self._draw_line(canvas, x, end)
        tail_pen = "strong" if view.state == "past" else "muted"
        at = canvas.put(end + 1, 0, tail, tail_pen) if tail else end
        if is_hinted:
            for name, (glyph, pen) in zip(SIGNS, _MARKS.values(), strict=True):
                at = canvas.put(at + 2, 0, glyph + " ", pen)
                at = canvas.put(at, 0, name, "muted")

    def _get_speed_text(self) -> str:
        """Return ``60×``, or ``34× of 60×`` if the simulation can't keep up."""
        view = self.view
        requested = f"{format_short(view.speed)}×"
        if view.state == "playing" and view.reached is not None:
            return f"{format_short(round(view.reached) if view.reached >= 10 else view.reached)}× of {requested}"
        return requested

    def _draw_line(self, canvas: Canvas, x: int, end: int) -> None:
        cells = max(1, end - x - _EDGE_CELLS)
        self._line = (x + 1, cells)
        cursor = self._get_cell(self.view.fraction)
        canvas.put(x, 0, "├" + "─" * cells + "┤", "border")
        canvas.put(x + 1, 0, "━" * (cursor - x), "fill")
        last = max(1, cells - 1)
        canvas.set_entities(x + 1, 0, [index / last for index in range(cells)])
        for mark in self.view.marks:
            canvas.put(self._get_cell(mark.fraction), 0, *_MARKS[mark.kind], mark.fraction)
        head = "┃" if self.view.state == "past" else NOW
        canvas.put(cursor, 0, head, "cursor" if self.has_focus else "strong", self.view.fraction)

    def _get_cell(self, fraction: float) -> int:
        start, cells = self._line
        return start + round(min(1.0, max(0.0, fraction)) * (cells - 1))

    def action_scrub(self, step: int) -> None:
        self.action_seek(self.view.fraction + step * SCRUB)

    def action_seek(self, fraction: float) -> None:
        self.post_message(self.SeekTo(min(1.0, max(0.0, fraction))))

    def choose(self, entity: str | float) -> bool:
        """Press a button."""
        if isinstance(entity, str):
            self.call_next(self.run_action, entity)
        return True

    def on_mouse_down(self, event: events.MouseDown) -> None:
        """Start scrubbing."""
        entity = self.get_entity_at(event)
        if isinstance(entity, float):
            self._is_dragging = True
            self.capture_mouse()
            self.action_seek(entity)

    def on_mouse_move(self, event: events.MouseMove) -> None:
        """Scrub while the button is down, and show the label of the mark under the mouse."""
        start, cells = self._line
        x = event.x - self.content_region.x + self.region.x
        if self._is_dragging:
            self.action_seek((x - start) / max(1, cells - 1))
        labels = dict.fromkeys(clean(mark.label, 200) for mark in self.view.marks if self._get_cell(mark.fraction) == x)
        self.tooltip = "\n".join(labels) or None

    def on_mouse_up(self, event: events.MouseUp) -> None:
        if self._is_dragging:
            self._is_dragging = False
            self.release_mouse()
