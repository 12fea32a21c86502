"""Base class of modal screens that return a result.

Their box leaves a real margin or none, since a thin strip of the screen behind it shows only fragments.
"""

from math import inf
from typing import Final

from textual.await_complete import AwaitComplete
from textual.geometry import Offset, Region, Size, Spacing
from textual.layout import DockArrangeResult, WidgetPlacement
from textual.screen import ModalScreen, ScreenResultType
from textual.widget import Widget

from app.terminal.widgets.key_hints import KeyHints
from app.terminal.widgets.phase import Phased
from app.terminal.widgets.selecting import Selecting
from app.terminal.widgets.top_line import TopLine

MARGIN_COLUMNS: Final = 10
MARGIN_ROWS: Final = 3
"""The least that counts as a margin."""


def fit_width(wanted: int, room: int) -> int:
    """Return the width of a box: all of the room, unless that leaves a margin on both sides."""
    return _fit_span(0, wanted, room, MARGIN_COLUMNS)[1]


def _fit_span(start: int, length: int, room: int, margin: int) -> tuple[int, int]:
    """Return the start and length of a box along one axis, so that each side has a margin or touches the edge."""
    spare = room - length
    if spare < 2 * margin:
        return 0, room
    if 0 < start < spare:
        return min(max(start, margin), spare - margin), length
    return min(max(start, 0), spare), length


def _is_box(widget: Widget) -> bool:
    return bool(widget.styles.border)  # notices, tooltips and the letters for jumping have none


class Modal(Phased, Selecting, ModalScreen[ScreenResultType]):
    """A modal screen that can be dismissed only once.

    Textual dismisses the top screen, so a second enter or click on a dialog would close the page below it.
    """

    is_busy = False
    """Whether an action is running, during which keys are ignored."""

    is_question = False
    """Whether there is nothing to type or select, so that enter only answers."""
    signs = False
    """Whether enter signs, after which nobody is told to press it again."""
    shown_s = -inf
    """When the screen, or its current step, appeared, on the clock of Textual's events."""

    def arrange(self, size: Size, optimal: bool = False) -> DockArrangeResult:
        """Lay out the box with its margins. The width is settled first, since the height follows from it."""
        for box in filter(_is_box, self.children):
            room = size.width - box.styles.margin.width
            width = box.styles.width
            wanted = room if width is None or width.is_fraction else int(width.resolve(size, size))
            box.styles.min_width = box.styles.max_width = fit_width(wanted, room)
        arranged = super().arrange(size)
        notice_rows = arranged.scroll_spacing.bottom
        placements = [
            self._position(part, size, notice_rows) if _is_box(part.widget) else part for part in arranged.placements
        ]
        return DockArrangeResult(placements, arranged.widgets, arranged.scroll_spacing)

    def _position(self, box: WidgetPlacement, window: Size, notice_rows: int) -> WidgetPlacement:
        """Move or stretch a box. It covers the key line only if it needs every row.

        Notices come and go while the user aims at the box, so it gives way only to those that would cover it.
        """
        top_rows = sum(isinstance(child, TopLine) for child in self.children)
        window = window.with_height(window.height - top_rows)
        x, y, width, wanted_rows = box.region.translate(box.offset - (0, top_rows))
        if self.styles.align_vertical == "middle":
            y = (window.height - wanted_rows) // 2  # Textual centres it above the notices
        key_rows = 0 if wanted_rows >= window.height else self._count_key_rows()
        x, width = _fit_span(x, width, window.width - box.margin.right, MARGIN_COLUMNS)
        margin = MARGIN_ROWS + (width == window.width)  # or the top of a panel would look like a second frame
        y, height = _fit_span(y, wanted_rows, window.height - key_rows, margin)
        if y + height > window.height - notice_rows:
            y, height = _fit_span(y, wanted_rows, window.height - notice_rows, margin)
        return box._replace(region=Region(x, top_rows + y, width, height), offset=Offset(), margin=Spacing())

    def _count_key_rows(self) -> int:
        pages = [screen for screen in self.app.screen_stack if not screen.is_modal]
        lines = (line for page in pages[-1:] for line in page.query_children(KeyHints))
        return sum(line.outer_size.height for line in lines if line.display)

    def list_keys(self) -> list[tuple[str, str]]:
        """Return the keys for the key line, with what they do."""
        return []

    def note_dropped(self, message: str) -> bool:
        """Say why a key was dropped, if there is a line for that. Return whether there is."""
        return False

    def action_close(self) -> None:
        """Close without a result."""
        self.dismiss()

    def action_press(self, key: str) -> None:
        """Press a key that a text here names on the page below."""
        self.dismiss()
        self.app.call_later(self.app.run_action, f"press({key!r})")

    def dismiss(self, result: ScreenResultType | None = None) -> AwaitComplete:
        """Close with a result, after dismissing any screens above. Does nothing if closed or not mounted yet."""
        stack = self.app.screen_stack
        if self not in stack or not self.is_mounted:
            return AwaitComplete()
        for above in reversed(stack[stack.index(self) + 1 :]):
            above.dismiss()
        return super().dismiss(result)
