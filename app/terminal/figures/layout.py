"""Puts figures on a canvas: the main one, small ones below it, and a foot with the caption and the buttons."""

from collections.abc import Callable, Sequence
from functools import partial
from importlib import import_module
from types import ModuleType
from typing import Final, NamedTuple

from rich.cells import cell_len

from app.base.text import clean, wrap
from app.figures.model import COMMIT, Figure, Pick
from app.terminal.figures.sheet import Sheet, Spot, stand_still
from app.terminal.widgets.canvas import Canvas

FOOT_ROWS: Final = 3
"""Kept free even for a short caption, so that the figure doesn't jump when the caption changes."""
LOW_ROWS: Final = 16
"""Below this height, the foot keeps a row less."""
TALL_ROWS: Final = 24
"""From this height on, there is room for empty rows around the foot."""
CAPTION_CELLS: Final = 44
"""The least width of a caption beside the button."""
GAP: Final = 2
Ease = Callable[[str, float], float]


class Button(NamedTuple):
    """A button below the figure."""

    label: str
    is_ready: bool = True
    id: str = COMMIT
    needs_gesture: bool = False
    """Whether it isn't ready because the figure is untouched. Pressing it then says so."""

    @property
    def cells(self) -> int:
        """Its width, with the sign for enter."""
        return cell_len(self.label) + 4


def import_painter(figure: Figure) -> ModuleType:
    """Return the module that draws a kind of figure."""
    return import_module(f"app.terminal.figures.{figure.kind}")


def paint_figure(canvas: Canvas, figure: Figure, cursor: str = "") -> None:
    """Draw a figure alone on a whole canvas."""
    paint_figures(canvas, [figure], canvas.height, cursor)


def paint_figures(canvas: Canvas, figures: Sequence[Figure], rows: int, cursor: str, ease: Ease | None = None) -> None:
    """Draw figures in the first rows of a canvas. The small ones get what they need, up to half of the rest.

    With ``ease``, this is a frame of a motion, whose scales aren't marked for the mouse.
    """
    gap = int(rows >= TALL_ROWS)
    for index, figure in reversed([*enumerate(figures)]):
        height = min(import_painter(figure).count_rows(figure, canvas.width), rows // 2) if index else rows
        part = Canvas(canvas.width, max(0, height))
        own_ease = partial(_ease_within, ease or stand_still, f"{index}/{figure.kind}")
        if part.width and part.height:
            import_painter(figure).paint(Sheet(part, figure, cursor, own_ease, marks_scales=ease is None), figure)
        top = rows - part.height
        canvas.rows[top:rows] = part.rows
        canvas.pens[top:rows] = part.pens
        canvas.entities |= {(x, top + y): spot for (x, y), spot in part.entities.items() if 0 <= y < part.height}
        rows = max(0, top - gap)


def _ease_within(ease: Ease, figure_name: str, name: str, value: float) -> float:
    return ease(f"{figure_name}/{name}", value)


def list_bar(figures: Sequence[Figure]) -> list[Button]:
    """Return the controls that are buttons below their figure."""
    picks = (control for figure in figures for control in figure.controls if isinstance(control, Pick))
    return [Button(f"✓ {pick.label}" if pick.is_on else pick.label, id=pick.id) for pick in picks if pick.is_in_bar]


def paint_foot(canvas: Canvas, caption: str, bar: Sequence[Button], main: Button | None, pressed: str) -> int:
    """Draw the last rows of a canvas, and return how many remain above. ``pressed`` is what enter would press."""
    main_cells = main.cells + GAP if main else 0
    is_beside = not bar and canvas.width - main_cells >= CAPTION_CELLS
    bar_rows = [] if is_beside else _break_bar(bar, canvas.width, main_cells)
    lines = wrap(clean(caption, 400), canvas.width - GAP - (main_cells if is_beside else 0))
    gap = int(canvas.height >= TALL_ROWS)
    needed = len(bar_rows) + (gap if bar_rows else 0) + len(lines)
    kept = FOOT_ROWS - (canvas.height < LOW_ROWS) + gap
    top = canvas.height - max(needed, kept)
    main_y = max(0, top, canvas.height - 2)
    y = min(main_y, canvas.height - len(lines)) if is_beside else top
    for row in bar_rows:
        x = 0
        for button in row:
            x = _paint_button(canvas, x, y, button, pressed) + GAP
        main_y = y
        y += 1
    if main:
        _paint_button(canvas, max(0, canvas.width - main.cells), main_y, main, pressed)
    for row_y, line in enumerate(lines, y + (gap if bar_rows else 0)):
        canvas.put(0, row_y, "▎", "accent")
        canvas.put(GAP, row_y, line)
    return max(0, top - (gap if bar_rows else 0))


def _break_bar(bar: Sequence[Button], width: int, main_cells: int) -> list[list[Button]]:
    """Return the rows of a bar, of which the last has room for the main button."""
    rows: list[list[Button]] = [[]]
    used = 0
    for button in bar:
        if rows[-1] and used + button.cells > width:
            rows.append([])
            used = 0
        rows[-1].append(button)
        used += button.cells + GAP
    return [*rows, []] if bar and main_cells and used + main_cells - GAP > width else rows


def _paint_button(canvas: Canvas, x: int, y: int, button: Button, pressed: str) -> int:
    label = clean(button.label)
    if not button.is_ready:
        return canvas.put(x, y, f"  {label}  ", "muted")
    if button.id == pressed:
        return canvas.put(x, y, f" {label} ↵ ", "cursor", Spot(button.id))
    return canvas.put(x, y, f"  {label}  ", "solid-plain", Spot(button.id))
