"""Draws a live contract as its card does: amounts as bars, or signatures that lead to a lock."""

from typing import Final

from rich.cells import cell_len

from app.base.text import clip, cut
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.run_memory import OfRun
from app.views.contracts.cards.model import Bars, Emphasis, Gate
from app.views.contracts.picture import DOWN, JOINTS, LEFT, RIGHT, UP

MAX_CELLS: Final = 96
_LABEL_CELLS: Final = 14
_AMOUNT_CELLS: Final = 24
_BOX_ROWS: Final = 3
_TEXT_PENS: Final[dict[Emphasis, str]] = {"yours": "yours", "plain": "text", "holds": "good", "gone": "muted"}
_BAR_PENS: Final[dict[Emphasis, str]] = {"yours": "yours", "plain": "accent", "holds": "good", "gone": "stale"}


def count_rows(picture: Bars | Gate, gap: int) -> int:
    """Return the height of a picture that has ``gap`` empty rows between two of its own."""
    if isinstance(picture, Gate):
        return max(_BOX_ROWS, _spread(len(picture.keys), gap))
    return bool(picture.line_label) + _spread(len(picture.rows), gap)


def _spread(count: int, gap: int) -> int:
    return max(0, count * (1 + gap) - gap)


class LivePicture(CanvasWidget):
    """The picture of a scene."""

    picture: OfRun[Bars | Gate | None] = None
    _gap = 0

    def show(self, picture: Bars | Gate, gap: int) -> None:
        if (picture, gap) != (self.picture, self._gap):
            self.picture = picture
            self._gap = gap
            self.styles.height = count_rows(picture, gap)
            self.refresh()

    def draw(self, canvas: Canvas) -> None:
        width = min(canvas.width, MAX_CELLS) - 1
        if isinstance(self.picture, Gate):
            _draw_gate(canvas, self.picture, width, self._gap)
        elif self.picture is not None:
            _draw_bars(canvas, self.picture, width, self._gap)


def _measure(texts: list[str], most: int) -> int:
    return min(most, max(map(cell_len, texts), default=0))


def _draw_bars(canvas: Canvas, bars: Bars, width: int, gap: int) -> None:
    label_cells = _measure([bar.label for bar in bars.rows], _LABEL_CELLS)
    amount_cells = _measure([bar.amount for bar in bars.rows], _AMOUNT_CELLS)
    note_cells = _measure([bar.note for bar in bars.rows], _LABEL_CELLS)
    left = label_cells + 3
    amount_end = width - (note_cells + 2 if note_cells else 0)
    cells = max(1, amount_end - amount_cells - 2 - left)
    top = int(bool(bars.line_label))
    line = None if bars.line is None else left + round(bars.line * cells)
    if line is not None and bars.line_label:
        canvas.put(max(1, line - cell_len(bars.line_label) // 2), 0, bars.line_label, "strong")
        for y in range(top, canvas.height):
            canvas.put(line, y, "│", "muted")
    for index, bar in enumerate(bars.rows):
        y = top + index * (1 + gap)
        pen = _TEXT_PENS[bar.emphasis]
        canvas.put(1, y, clip(bar.label, label_cells), pen)
        start = left + round(bar.start * cells)
        end = left + round((bar.start + bar.size) * cells)
        if line is not None and bars.line is not None and index == 0:
            canvas.put(left, y, "·" * (line - left), "unfilled")
            end = min(end, line - 1) if bar.size < bars.line else end  # however narrowly it falls short, that shows
        filled = max(end - start, bar.size > 0)
        canvas.put(start, y, ("□" if bar.emphasis == "gone" else "■") * filled, _BAR_PENS[bar.emphasis])
        if line is not None and bars.line_label:
            canvas.put(line, y, "│", "strong" if index == 0 else "muted")
        amount = cut(bar.amount, amount_cells)
        canvas.put(amount_end - cell_len(amount), y, amount, pen)
        canvas.put(width - cell_len(bar.note), y, bar.note, "muted")


def _draw_gate(canvas: Canvas, gate: Gate, width: int, gap: int) -> None:
    label_cells = _measure([key.label for key in gate.keys], _LABEL_CELLS)
    joint = label_cells + _measure([key.state for key in gate.keys], _LABEL_CELLS) + 8
    height = _spread(len(gate.keys), gap)
    top = (count_rows(gate, gap) - height) // 2
    middle = max(1, top + (height - 1) // 2)
    key_rows = range(top, top + height, 1 + gap)
    for y in range(top, top + height):
        canvas.put(joint, y, _choose_joint(y, key_rows, middle), "good" if gate.is_open else "muted")
    for y, key in zip(key_rows, gate.keys, strict=True):
        pen = "good" if key.has_signed else "muted"
        canvas.put(1, y, clip(key.label, label_cells), _TEXT_PENS[key.emphasis])
        x = canvas.put(label_cells + 3, y, f"{'●' if key.has_signed else '○'} {key.state}".rstrip() + " ", pen)
        canvas.put(x, y, ("─" if key.has_signed else "┄") * (joint - x), pen)
    pen = "good" if gate.is_open else "muted"
    wire = "─" if gate.is_open else "┄"
    x = canvas.put(joint + 1, middle, f"{wire * 2} {'✔' if gate.is_open else '✕'} ", pen)
    x = canvas.put(x, middle, gate.tally, "good" if gate.is_open else "strong")
    x = canvas.put(x, middle, f" {wire}", pen)
    x = _draw_box(canvas, x, middle, gate.balance)
    if gate.payment:
        pen = "good" if gate.is_paid else "pending"
        x = canvas.put(x, middle, "──▸ " if gate.is_paid else "┄┄▸ ", pen)
        canvas.put(x, middle, cut(gate.payment, max(1, width - x)), pen)
        canvas.put(x, middle + 1, "sent" if gate.is_paid else "proposed", "muted")


def _choose_joint(y: int, key_rows: range, middle: int) -> str:
    """Return the piece of the line that joins the keys."""
    arms = {UP: y > key_rows[0], DOWN: y < key_rows[-1], LEFT: y in key_rows, RIGHT: y == middle}
    return JOINTS[sum(arm for arm, is_there in arms.items() if is_there)].replace("┐", "╮").replace("┘", "╯")


def _draw_box(canvas: Canvas, x: int, middle: int, balance: str) -> int:
    """Draw the vault around its coins, and return the column after it."""
    text = f" {cut(balance, _AMOUNT_CELLS)} ".center(9)
    canvas.put(x, middle - 1, f"╭{' vault '.center(len(text), '─')}╮", "fill")
    canvas.put(x, middle + 1, f"╰{'─' * len(text)}╯", "fill")
    x = canvas.put(x, middle, "│", "fill")
    x = canvas.put(x, middle, text, "strong")
    return canvas.put(x, middle, "│", "fill")
