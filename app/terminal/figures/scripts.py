"""Paints the scripts of a figure of code, their stack, and the words that can be picked into them."""

from collections.abc import Iterator, Sequence
from typing import Final

from rich.cells import cell_len

from app.base.text import cut
from app.figures.code import TEXT, CodeFigure, Script
from app.figures.model import Part, Type
from app.terminal.figures.sheet import MARKS, STATE_PENS, Sheet

STACK_CELLS: Final = 22
EDGES: Final = 2
CARET: Final = "▏"
Area = tuple[int, int, int, int]


def _flow(parts: Sequence[Part], width: int, gap: int) -> Iterator[tuple[Part, int, int]]:
    """Yield each part with its column and row, as words are set in a paragraph. Each has a cell to either side."""
    x, y = 0, 0
    for part in parts:
        cells = cell_len(part.label) + 2
        if x and x + cells > width:
            x, y = 0, y + 1
        yield part, x, y
        x += cells + gap


def count_key_rows(figure: CodeFigure, width: int) -> int:
    """Return the rows of the keys, and of the text that is typed instead."""
    rows = max((y + 1 for _, _, y in _flow(figure.keys, width, 1)), default=0)
    return rows + bool(figure.find_control(TEXT))


def draw_keys(sheet: Sheet, figure: CodeFigure, row: tuple[int, int, int]) -> None:
    """Draw the words to pick, from a row downwards."""
    left, top, width = row
    if isinstance(text := figure.find_control(TEXT), Type):
        shown = text.value[-max(1, width - 4) :] + (CARET if sheet.cursor == TEXT else "")
        sheet.put(left, top, f"▸ {shown}".ljust(width), "hover", TEXT)
        top += 1
    for key, x, y in _flow(figure.keys, width, 1):
        sheet.chip(left + x, top + y, key.label, key.state, key.id)


def draw_scripts(sheet: Sheet, figure: CodeFigure, area: Area) -> None:
    """Draw the scripts one above the other, and the stack beside them. The last script gets the spare rows."""
    left, top, width, height = area
    stack_cells = min(STACK_CELLS, width // 3)
    _draw_stack(sheet, figure.stack, (left + width - stack_cells, top, stack_cells, height))
    width -= stack_cells + 1
    y = top
    for script in figure.scripts:
        needed = EDGES + max((row + 1 for _, _, row in _flow(script.words, width - 4, 0)), default=1)
        rows = top + height - y if script is figure.scripts[-1] else max(min(needed, height // 2), height // 3)
        _draw_script(sheet, script, (left, y, width, rows))
        y += rows


def _draw_script(sheet: Sheet, script: Script, area: Area) -> None:
    left, top, width, height = area
    sheet.frame(area, script.state, title=script.label, part_id=script.id)
    placed = [*_flow(script.words, width - 4, 0)]
    rows = height - EDGES
    needed = max((y + 1 for _, _, y in placed), default=1)
    pitch = 2 if 2 * needed - 1 <= rows else 1
    current = max((y for word, _, y in placed if word.state in ("yours", "broken")), default=0)
    hidden = max(0, current - rows + 1)
    first_y = top + 1 + max(0, rows - pitch * (needed - 1) - 1) // 2
    if script.caret == 0:
        sheet.put(left + 2, first_y, CARET, "yours", script.id)
    for count, (word, x, y) in enumerate(placed, 1):
        if not 0 <= y - hidden < rows:
            continue
        row = first_y + (y - hidden) * pitch
        label = cut(word.label, max(0, width - 6))
        if word.state in ("yours", "broken"):
            mark = MARKS.get(word.state, CARET if count == script.caret else " ")
            sheet.put(left + 2 + x, row, f" {label}{mark}", f"solid-{word.state}", script.id)
        else:
            sheet.put(left + 3 + x, row, label, STATE_PENS[word.state], script.id)


def _draw_stack(sheet: Sheet, stack: Sequence[Part], area: Area) -> None:
    left, top, width, height = area
    sheet.frame(area, "plain", title="Stack")
    rows = max(0, height - EDGES)
    inner = max(0, width - 6)
    pitch = 2 if 2 * len(stack) - 1 <= rows else 1
    if not stack and rows:
        sheet.put(left + 2, top + rows, cut("empty", inner).center(inner + 2), "muted")
    for level, item in enumerate(stack[max(0, len(stack) - rows) :]):
        label = f"{MARKS.get(item.state, '')} {item.label}".strip()
        sheet.chip(left + 2, top + rows - level * pitch, cut(label, inner).center(inner), item.state)
