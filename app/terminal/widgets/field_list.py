"""A list of selectable fields, with names on the left and values on the right.

Leading zeros that proof of work required are highlighted in hashes. A hash that is too long for one row gets two: the
first hash always, the others while rows are left.
"""

import re
from typing import Final

from rich.cells import cell_len
from textual.message import Message
from textual.reactive import reactive

from app.base.models import NamedValue
from app.base.text import abridge, clean, clip, fit
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.run_memory import OfRun

_MAX_LABEL_CELLS: Final = 14
_HASH: Final = re.compile(r"(0x)?[0-9a-f]{64}")


class FieldList(LinesWidget, CanvasWidget, can_focus=True):
    """The properties of an item, one per row."""

    BINDINGS = [
        bind("up", "move(-1)", "fields.up", "Choose the field above"),
        bind("down", "move(1)", "fields.down", "Choose the field below"),
        bind("enter", "open", "fields.open", "Open the linked item"),
        bind("question_mark", "screen.why", "fields.why", "Explain this value", show=True),
        bind("y", "copy", "fields.copy", "Copy the value", show=True),
    ]
    empty = "Nothing chosen"
    fields: OfRun[reactive[tuple[NamedValue, ...]]] = reactive(())

    class FieldChosen(Message):
        """The cursor moved to another field."""

    class CopyAsked(Message):
        """The user copied the selected field. The screen decides what to copy, and confirms it."""

    @property
    def count(self) -> int:
        return len(self.fields)

    def get_key(self, index: int) -> object:
        return self.fields[index].key

    def show(self, fields: tuple[NamedValue, ...]) -> None:
        """Update the fields."""
        if fields != self.fields:
            self.fields = fields
            self.follow_selection()

    def choose(self, entity: int) -> bool:
        return super().choose(entity) and self.post_message(self.FieldChosen())

    def draw(self, canvas: Canvas) -> None:
        if not self.fields:
            canvas.put(1, 0, clip(self.empty, canvas.width - 2), "muted")
            return
        label = _measure_label_cells(self.fields)
        rows = _list_rows(self.fields, cells=measure_value_cells(self.fields, canvas.width), height=canvas.height)
        chosen = [y for y, (index, _) in enumerate(rows) if index == self.cursor]
        self.place_view(len(rows), canvas.height, *chosen)
        for y, (index, field) in enumerate(rows[self.first_line : self.first_line + canvas.height]):
            self._draw_field(canvas, y, field, label)
            canvas.paint(0, y, canvas.width, self.cursor_pen if index == self.cursor else None, index)
        if self.first_line + canvas.height < len(rows):
            canvas.put(canvas.width - 1, canvas.height - 1, "↓", "muted")
        if self.first_line:
            canvas.put(canvas.width - 1, 0, "↑", "muted")

    def _draw_field(self, canvas: Canvas, y: int, field: NamedValue, label: int) -> None:
        x = canvas.put(1, y, fit(clip(field.label, label), label), "muted") + 2
        note = clip(field.note, 24)
        why = " ?" if field.has_why else ""
        tail = f"  {note}{why}" if note else why
        room = canvas.width - x - 1
        needed = cell_len(tail)
        if room - needed < cell_len(field.value) <= room - 2:  # a note never cuts off a value that has room without it
            tail = why
            needed = cell_len(tail)
        if room > needed + 8:
            room -= needed
        value = abridge(field.value, max(1, room))
        zeros = min(field.zeros, len(value))
        x = canvas.put(x, y, value[:zeros], "zeros")
        x = canvas.put(x, y, value[zeros:], field.tone)
        if canvas.width - x - 1 >= needed:
            canvas.put(canvas.width - 1 - needed, y, tail, "muted")

    def action_copy(self) -> None:
        if self.selected_key is not None:
            self.post_message(self.CopyAsked())


def _measure_label_cells(fields: tuple[NamedValue, ...]) -> int:
    widths = (cell_len(clean(field.label, _MAX_LABEL_CELLS)) for field in fields)
    return min(_MAX_LABEL_CELLS, max(widths, default=0))


def measure_value_cells(fields: tuple[NamedValue, ...], width: int) -> int:
    """Return the cells that the labels and margins leave for the values."""
    return width - _measure_label_cells(fields) - 4


def _list_rows(fields: tuple[NamedValue, ...], cells: int, height: int) -> list[tuple[int, NamedValue]]:
    """Return each row with the index of its field. Values have ``cells`` cells."""
    rows = []
    spare = max(1, height - len(fields))
    for index, field in enumerate(fields):
        half = len(field.value) - 32
        if not (spare and half <= cells < len(field.value) + 2 * field.has_why and _HASH.fullmatch(field.value)):
            rows.append((index, field))
            continue
        spare -= 1
        rest = field._replace(label="", value=field.value[half:], zeros=max(0, field.zeros - half), has_why=False)
        rows += [(index, field._replace(value=field.value[:half], note="")), (index, rest)]
    return rows
