"""A source viewer with syntax colours, line numbers, notes per line (such as gas), and a highlighted range.

Lines are tokenized when they first become visible, since an opcode listing can have 20,000.
"""

from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import ClassVar, Final

from rich.cells import cell_len
from textual.geometry import Offset, Size
from textual.reactive import reactive
from textual.scroll_view import ScrollView

from app.base.models import Marked
from app.base.syntax import MAX_LINE_CELLS, Language, detect_language, find_texts, tokenize
from app.base.text import clip
from app.terminal.widgets.canvas import Canvas
from app.terminal.widgets.keys import bind
from app.terminal.widgets.selectable_text import TextCanvas
from app.terminal.widgets.wheel import Notch

_TAB: Final = "    "


class SourceView(TextCanvas, ScrollView, can_focus=True):
    """Source code with notes and a highlighted range."""

    DEFAULT_CSS = """
    SourceView {
        overflow-x: hidden; overflow-y: auto;
        scrollbar-size-vertical: 1; scrollbar-color: $line; scrollbar-background: $background;
    }
    """
    BINDINGS = [
        bind("up", "scroll_lines(-1)", "source.up", "Scroll up"),
        bind("down", "scroll_lines(1)", "source.down", "Scroll down"),
        bind("shift+left", "shift(-1)", "source.left", "Scroll long lines left"),
        bind("shift+right", "shift(1)", "source.right", "Scroll long lines right"),
    ]
    SPARE_ROWS: ClassVar[int] = 0
    """Room below the last line, onto which a long highlighted line can wrap. All others are cut."""
    empty = "No source is available for this code"
    lines: tuple[str, ...] = ()
    marked: reactive[Marked | None] = reactive(None)
    selected: reactive[int | None] = reactive(None)
    """The line with the cursor."""
    problems: frozenset[int] = frozenset()
    _notes: Mapping[int, str] = MappingProxyType({})
    _texts: frozenset[int] = frozenset()
    """Lines within a multi-line string or comment."""
    _language: Language = "Vyper"
    shift: reactive[int] = reactive(0)
    """Horizontal scroll position, in cells."""
    _source: str | None = None
    _row_starts: tuple[Offset, ...] = ()
    """Where in the source each drawn row begins."""

    def show(self, source: str, notes: Mapping[int, str] | None = None, problems: frozenset[int] = frozenset()) -> None:
        """Show a source, with ``notes`` before their lines and marks at the lines in ``problems``."""
        self._notes = notes or {}
        self.problems = problems
        if source != self._source:
            self._source = source
            self.lines = tuple(source.replace("\t", _TAB).splitlines())
            self._language = detect_language(source) or "Vyper"
            self._texts = find_texts(self.lines, self._language)
            self._tokens = dict[int, list[tuple[str, str]]]()
            self.marked = None
            self.shift = 0
            self.scroll_to(y=0, animate=False, force=True, immediate=True)
        self.virtual_size = Size(self.size.width, len(self.lines) + self.SPARE_ROWS)
        self.refresh()

    def mark(self, marked: Marked | None) -> None:
        """Highlight a range and scroll to it."""
        if marked != self.marked:
            self.marked = marked
            self._bring_into_view()

    def reveal(self, first: int, last: int) -> None:
        """Scroll to a range of lines without marking it, unless a part of it is in view."""
        top = self.scroll_offset.y
        if last <= top or first > top + self.size.height:
            self.scroll_to(y=first - 1, animate=False, force=True, immediate=True)

    def _bring_into_view(self) -> None:
        top = self.scroll_offset.y
        page = max(1, self.size.height)
        line = self.selected or (self.marked.line if self.marked else None)
        if line is not None and not top + 1 < line <= top + page - 2:
            self.scroll_to(y=max(0, line - 1 - page // 2), animate=False, force=True, immediate=True)

    def on_resize(self) -> None:
        """Keep the highlighted range in view."""
        self.virtual_size = Size(self.size.width, len(self.lines) + self.SPARE_ROWS)
        self._bring_into_view()

    def action_scroll_lines(self, step: int) -> None:
        self.scroll_relative(y=step, animate=False, force=True, immediate=True)

    def action_shift(self, direction: int) -> None:
        """Scroll horizontally by half a page."""
        longest = max((len(line) for line in self.lines), default=0)
        step = direction * max(8, self.size.width // 2)
        self.shift = max(0, min(self.shift + step, min(longest, MAX_LINE_CELLS) - 8))

    def turn_wheel(self, notch: Notch) -> bool:
        """Scroll long lines sideways. Textual scrolls the rows."""
        if notch.is_sideways:
            self.action_shift(notch.direction)
        return notch.is_sideways

    def draw(self, canvas: Canvas) -> None:
        """Draw the visible lines."""
        if not self.lines:
            canvas.put(2, 1, clip(self.empty, max(1, canvas.width - 4)), "muted")
        digits = max(2, len(str(len(self.lines))))
        note_cells = max(map(cell_len, self._notes.values())) + 1 if self._notes else 0
        self.margin = margin = digits + 2 + note_cells
        room = max(1, canvas.width - margin)
        y = 0
        starts = []
        top = self.scroll_offset.y
        for number in range(top + 1, min(top + canvas.height, len(self.lines)) + 1):
            rows = self._count_rows(number, room)
            for row in range(rows):
                starts.append(Offset(self.shift + row * room, number - 1))
                end = self._draw_text(canvas, margin - self.shift - row * room, y + row, number)
                canvas.put(0, y + row, " " * margin)
                canvas.paint(0, y + row, canvas.width, None, number)
            if end > canvas.width:
                canvas.put(canvas.width - 1, y + rows - 1, "…", "muted")
            if self._is_marked(number):
                canvas.put(0, y, "▸", "bad")
            elif number in self.problems:
                canvas.put(0, y, "!", "warning")
            canvas.put(1, y, f"{number:>{digits}} ", self.cursor_pen if number == self.selected else "muted")
            canvas.put(digits + 2, y, self._notes.get(number, "").rjust(note_cells - 1), "warning")
            y += rows
        self._row_starts = tuple(starts)

    def list_text(self) -> Sequence[str]:
        return self.lines

    def locate_row(self, y: int) -> Offset:
        return self._row_starts[y] if y < len(self._row_starts) else Offset(0, len(self.lines))

    def _count_rows(self, number: int, room: int) -> int:
        if self.marked is None or number != self.marked.line:
            return 1
        cells = cell_len(self.lines[number - 1].rstrip()) - self.shift
        return 1 + max(0, min((cells - 1) // room, self.SPARE_ROWS))

    def _is_marked(self, number: int) -> bool:
        marked = self.marked
        return marked is not None and marked.line <= number <= max(marked.line, marked.end_line)

    def _draw_text(self, canvas: Canvas, start: int, y: int, number: int) -> int:
        """Draw a line from a column, which may be negative, and return the column after it."""
        line = self.lines[number - 1]
        marked = self.marked
        x = start
        for pen, text in self._get_tokens(number - 1):
            x = canvas.put(x, y, text, pen)
        if marked is not None and self._is_marked(number):
            first = marked.column if number == marked.line else len(line) - len(line.lstrip())
            last = min(marked.end_column, len(line)) if number == marked.end_line else len(line)
            canvas.paint(start + first, y, max(last - first, 1), self.cursor_pen)
        return x

    def _get_tokens(self, index: int) -> list[tuple[str, str]]:
        if index not in self._tokens:
            self._tokens[index] = tokenize(self.lines[index], index in self._texts, self._language)
        return self._tokens[index]
