"""The miners with their latest tries, below the target and above the latest winners. Only visible rows are built."""

from math import ceil
from typing import Final, NamedTuple

from app.base.formatting import count_zeros
from app.base.glyphs import BLOCK
from app.base.text import clean, cut, fit
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.run_memory import OfRun
from app.views.explorer.mining import MinerRow, Race

NAME_CELLS: Final = 10
BAR_CELLS: Final = 8
SHARE_CELLS: Final = 6
BLOCK_CELLS: Final = 7
NONCE_CELLS: Final = 7
STATUS_CELLS: Final = 11
HASH_DIGITS: Final = 64
BAR_FROM: Final = 72
"""The least width with room for the bars."""
LEAST_SHARE: Final = 0.01
HEAD_ROWS: Final = 2
ROWS_PER_WINNER: Final = 5
PAGE_ROWS: Final = 10


class Cells(NamedTuple):
    """The texts of a row."""

    name: str
    bar: str = ""
    share: str = ""
    block: str = ""
    nonce: str = ""
    digits: str = ""
    status: str = ""


TITLES: Final = Cells("miner", "power", block="block", nonce="nonce", digits="last hash")


class MinerList(LinesWidget, CanvasWidget, can_focus=True):
    """The race for the next block. A try is never marked for being close, since that is no progress."""

    BINDINGS = [
        bind("up", "move(-1)", "miners.up", "Choose the miner above"),
        bind("down", "move(1)", "miners.down", "Choose the miner below"),
        bind("pageup", f"move({-PAGE_ROWS})", "miners.pageup", "Move up ten miners"),
        bind("pagedown", f"move({PAGE_ROWS})", "miners.pagedown", "Move down ten miners"),
        bind("enter", "open", "miners.open", "Open the selected miner's page", show=True),
        bind("question_mark", "screen.why", "miners.why", "Show the full hash and what was hashed", show=True),
    ]
    race: OfRun[Race | None] = None

    @property
    def count(self) -> int:
        return 0 if self.race is None else len(self.race.miners)

    def show(self, race: Race) -> None:
        if race.own_miner is not None and (self.race is None or self.race.own_miner != race.own_miner):
            self.forget_selection()  # so that “Mine now” means the user's miner
        self.race = race
        self.follow_selection()
        self.redraw()

    def get_key(self, index: int) -> object:
        assert self.race is not None
        return self.race.miners[index]

    @property
    def is_ranked(self) -> bool:
        return True

    def build_selected(self) -> MinerRow | None:
        """Return the row under the cursor."""
        return self.race.build_row(self.race.miners[self.cursor]) if self.race and self.count else None

    def draw(self, canvas: Canvas) -> None:
        race = self.race
        if race is None:
            return
        winners = max(1, canvas.height // ROWS_PER_WINNER)
        rows = max(1, min(self.count, canvas.height - HEAD_ROWS - 1 - winners))
        self.place_view(self.count, rows, self.cursor)
        _draw_cells(canvas, 0, TITLES, "muted")
        _draw_cells(canvas, 1, Cells("target", nonce="at most", digits=f"{race.next.target:064x}"), "strong", "zeros")
        if not self.count:
            canvas.put(1, HEAD_ROWS, "No node has any hash rate", "muted")
        shown = race.miners[self.first_line : self.first_line + rows]
        for y, node in enumerate(shown, HEAD_ROWS):
            index = self.first_line + y - HEAD_ROWS
            _draw_miner(canvas, y, race.build_row(node), race.largest_share)
            canvas.paint(0, y, canvas.width, None, index)
            if index == self.cursor:
                canvas.paint(0, y, NAME_CELLS + 1, self.cursor_pen)
        y = HEAD_ROWS + rows
        found = race.list_winners(max(1, canvas.height - y - 1))
        canvas.put(0, y, "─" * canvas.width, "border")
        canvas.put(1, y, " Latest winners " if found else " Nobody has won yet ", "muted")
        if len(shown) < self.count:
            scrolled = f" ↑↓ miners {self.first_line + 1}–{self.first_line + len(shown)} of {self.count} "
            canvas.put(canvas.width - len(scrolled) - 1, y, scrolled, "muted")
        for below, winner in enumerate(found, y + 1):
            _draw_cells(canvas, below, _build_cells(winner), "yours" if winner.is_own else "good", "zeros")


def _build_cells(row: MinerRow) -> Cells:
    name = f"{row.name} yours" if row.is_own else row.name
    cells = Cells(clean(name), block=row.block, status="★ won" if row.status == "won" else row.status)
    if row.header is None:
        return cells
    return cells._replace(nonce=str(int.from_bytes(row.header.nonce)), digits=row.header.hash.hex())


def _draw_miner(canvas: Canvas, y: int, row: MinerRow, largest_share: float) -> None:
    cells = _build_cells(row)
    if row.share:
        percent = f"{100 * row.share:.0f}" if row.share >= LEAST_SHARE else "<1"
        cells = cells._replace(bar=BLOCK * ceil(BAR_CELLS * row.share / largest_share), share=f"{percent} %")
    if row.status == "won":
        _draw_cells(canvas, y, cells, "solid-yours" if row.is_own else "solid-holds")
        return
    pen = "yours" if row.is_own else "text"
    _draw_cells(canvas, y, cells, "muted" if row.status == "off" else pen)
    if canvas.width >= BAR_FROM:
        canvas.paint(NAME_CELLS + 2, y, BAR_CELLS, "muted")


def _draw_cells(canvas: Canvas, y: int, cells: Cells, pen: str, zeros_pen: str | None = None) -> None:
    bar = fit(cells.bar, BAR_CELLS) if canvas.width >= BAR_FROM else ""
    numbers = ((cells.share, SHARE_CELLS), (cells.block, BLOCK_CELLS), (cells.nonce, NONCE_CELLS))
    aligned = " ".join(fit(text, width, "right") for text, width in numbers)
    x = canvas.put(0, y, f" {fit(cells.name, NAME_CELLS)} {bar}{aligned}  ", pen)
    room = max(1, min(HASH_DIGITS, canvas.width - x - STATUS_CELLS - 2))
    canvas.put(x, y, f"{fit(cut(cells.digits, room), room)} {cells.status}".ljust(canvas.width - x), pen)
    canvas.paint(x, y, min(room, count_zeros(cells.digits)), zeros_pen)
