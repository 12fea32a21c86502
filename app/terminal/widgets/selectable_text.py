"""Lets a drag select text in widgets that paint their own rows."""

from collections.abc import Sequence
from sys import maxsize

from rich.cells import cell_len
from rich.segment import Segment
from rich.style import Style
from textual.geometry import Offset
from textual.selection import Selection
from textual.strip import Strip

from app.terminal.widgets.canvas import CanvasWidget
from app.terminal.widgets.pens import PEN


def _find_span(selection: Selection, line: int) -> slice:
    """Return the selected characters of a line. A margin has negative columns."""
    start = selection.start or Offset(0, 0)
    end = selection.end or Offset(0, maxsize)
    if not start.y <= line <= end.y:
        return slice(0, 0)
    return slice(max(0, start.x) if line == start.y else 0, max(0, end.x) if line == end.y else maxsize)


def extract_text(lines: Sequence[str], selection: Selection) -> tuple[str, str]:
    """Return the selected part of some lines, and what separates it from the next widget's."""
    first = selection.start.y if selection.start else 0
    last = selection.end.y if selection.end else len(lines)
    parts = (line[_find_span(selection, y)] for y, line in enumerate(lines[first : last + 1], first))
    return "\n".join(part.rstrip() for part in parts), "\n"


def make_selectable(strip: Strip, at: Offset, selection: Selection | None, style: Style, margin: int = 0) -> Strip:
    """Tell Textual where in the text a row begins, and highlight its selected part beyond a margin."""
    if selection is not None:
        span = _find_span(selection, at.y)
        text = strip.text.rstrip()
        start, end = (cell_len(text[: max(margin, column - at.x)]) for column in (span.start, span.stop))
        if start < end:
            selected = Strip(Segment.apply_style(strip.crop(start, end), post_style=style))
            strip = Strip.join([strip.crop(0, start), selected, strip.crop(end)])
    return strip.apply_offsets(*at)


class TextCanvas(CanvasWidget):
    """Painted prose, which is selected as it stands on the screen."""

    ALLOW_SELECT = True
    margin = 0
    """Cells on the left that aren't part of the text."""

    def list_text(self) -> Sequence[str]:
        """Return the lines of the text."""
        return ["".join(row[self.margin :]) for row in self.canvas.rows]

    def locate_row(self, y: int) -> Offset:
        """Return the column and the line in that text at which a row begins, after its margin."""
        return Offset(0, y)

    def get_selection(self, selection: Selection) -> tuple[str, str] | None:
        return extract_text(self.list_text(), selection) if self.ALLOW_SELECT else None

    def render_line(self, y: int) -> Strip:
        at = self.locate_row(y) - (self.margin, 0)
        return make_selectable(super().render_line(y), at, self.text_selection, self.pens[PEN["cursor"]], self.margin)
