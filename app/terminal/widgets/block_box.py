"""One block as a box, at three sizes. Every chain is drawn with it, so its marks mean the same everywhere.

``✔`` is final, ``′`` is not on the chain, a dot is a transaction and ``◆`` one of the user's. Dashed is still to come.
``★`` was mined into the user's wallet.
"""

from math import ceil
from typing import Any, Final, NamedTuple

from app.base.glyphs import FINAL, PAYMENT, RIVAL
from app.base.models import ChainBlock, Load
from app.base.text import clip, set_in
from app.terminal.widgets.canvas import Canvas


class BoxSize(NamedTuple):
    """Cells of a box, with its frame."""

    width: int
    rows: int


ROW: Final = BoxSize(0, 1)
"""Only the title, as wide as that is."""
SMALL: Final = BoxSize(8, 3)
LARGE: Final = BoxSize(9, 5)
SIZES: Final = (ROW, SMALL, LARGE)
DOT: Final = "•"
OWN: Final = "★"
_EDGES: Final = {"solid": "╭╮╰╯─│", "dashed": "╭╮╰╯┄┆", "chosen": "┏┓┗┛━┃"}
_COUPLINGS: Final = {"│": "┤├", "┃": "┫┣"}
"""What a box's side becomes where a line meets it, on the left and on the right."""


class Box(NamedTuple):
    """A block, or a place where transactions wait for one."""

    title: str
    pen: str
    load: Load = Load()
    foot: str = ""
    is_dashed: bool = False
    entity: Any = None
    """What a click on it means."""
    is_own: bool = False


def mark_title(name: str, *, is_final: bool, is_off_chain: bool) -> str:
    """Return a block's name with its marks."""
    before = FINAL if is_final else ""
    after = RIVAL if is_off_chain else ""
    return f"{before}{name}{after}"


def build_box(block: ChainBlock, *, is_rival: bool = False) -> Box:
    """Return the box of a block. A rival stands beside the chain, and not on top of it."""
    is_final = block.state == "final" or block.is_conflicting
    is_off_chain = is_rival or block.state == "stale" or block.is_conflicting
    foot = block.proposer if block.height else ""
    if block.is_own:
        foot = "yours"
    if block.state == "stale" and not block.is_conflicting:
        foot = "failed" if block.is_proposal else "stale"
    return Box(
        title=mark_title(f"{block.height}{block.letter}", is_final=is_final, is_off_chain=is_off_chain),
        pen="bad" if block.is_conflicting else block.state,
        load=Load(block.transactions, block.mine),
        foot=OWN + foot if block.is_own else foot,
        is_dashed=block.is_proposal and block.state in ("pending", "stale") and not block.is_conflicting,
        entity=block.block,
        is_own=block.is_own,
    )


def draw_box(canvas: Canvas, x: int, y: int, box: Box, size: BoxSize, *, cursor_pen: str = "") -> int:
    """Draw a box from its top left corner, and return the column after it. With a cursor's pen, it is selected."""
    if size.rows == 1:
        end = canvas.put(x, y, box.title, cursor_pen or box.pen, box.entity)
        if box.load.mine:
            return canvas.put(end, y, PAYMENT, "payment", box.entity)
        return canvas.put(end, y, OWN, "yours", box.entity) if box.is_own else end
    style = "dashed" if box.is_dashed else "solid"
    top_left, top_right, low_left, low_right, across, down = tuple(_EDGES["chosen" if cursor_pen else style])
    pen = "strong" if cursor_pen else box.pen
    inner = size.width - 2
    top = set_in(box.title, inner, across) if box.title else across * inner
    bottom = set_in(clip(box.foot, inner), inner, across) if box.foot else across * inner
    canvas.put(x, y, f"{top_left}{top}{top_right}", pen, box.entity)
    for row in range(y + 1, y + size.rows - 1):
        canvas.put(x, row, f"{down}{' ' * inner}{down}", pen, box.entity)
    canvas.put(x, y + size.rows - 1, f"{low_left}{bottom}{low_right}", pen, box.entity)
    if box.is_own:
        canvas.paint(x + 1, y + size.rows - 1, inner, "yours")
    if cursor_pen:
        canvas.paint(x + 1 + len(top) - len(top.lstrip(across)), y, len(top.strip(across)), cursor_pen)
    _draw_load(canvas, x + 1, y + 1, box, size)
    return x + size.width


def couple(canvas: Canvas, left: int, right: int, y: int, pen: str, *, line: str = "─") -> None:
    """Draw a line from column ``left`` to before column ``right``, and join it to the boxes at its ends."""
    canvas.put(left, y, line * (right - left), pen)
    if line != "─" or not 0 <= y < canvas.height:
        return
    row = canvas.rows[y]
    for x, side in ((right, 0), (left - 1, 1)):
        if 0 <= x < canvas.width and row[x] in _COUPLINGS:
            row[x] = _COUPLINGS[row[x]][side]


def _draw_load(canvas: Canvas, x: int, y: int, box: Box, size: BoxSize) -> None:
    """Draw a dot for each transaction, and count those that don't fit. The user's are drawn in any case."""
    inner = size.width - 2
    rows = size.rows - 2
    spacing = 2 if rows > 1 else 1
    margin = spacing - 1
    columns = (inner - margin) // spacing
    count, mine = box.load
    shown = min(count, columns * rows)
    while 0 < shown < count and shown + ceil(len(f"+{count - shown}") / spacing) > columns * rows:
        shown -= 1
    marked = {index for index in mine if index < shown}
    unmarked = [index for index in reversed(range(shown)) if index not in marked]
    marked |= {*unmarked[: len(mine) - len(marked)]}
    for index in range(shown):
        row, column = divmod(index, columns)
        glyph, pen = (PAYMENT, "payment") if index in marked else (DOT, "muted")
        canvas.put(x + margin + column * spacing, y + row, glyph, pen, box.entity)
    if shown < count:
        rest = f"+{count - shown}"
        canvas.put(x + inner - len(rest), y + rows - 1, rest, "muted", box.entity)
