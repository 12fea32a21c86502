"""The pictures of Analytics: the verdict, the tiles of the grades, the strip of blocks and the charts."""

from dataclasses import dataclass
from math import ceil
from typing import Final, NamedTuple

from textual.content import Content
from textual.events import Resize
from textual.geometry import Region, Size
from textual.message import Message
from textual.reactive import reactive
from textual.widgets import Static

from app.base.formatting import plural
from app.base.glyphs import ATTACK, RISING
from app.base.models import Tone
from app.base.text import clean, clip, cut, set_in, wrap
from app.terminal.shell.program import Program
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.charts import LineChart
from app.terminal.widgets.keys import bind
from app.terminal.widgets.run_memory import OfRun
from app.views.analytics.readings import Readings
from app.views.analytics.tables import draw_trend
from app.views.analytics.verdict import (
    TONES,
    Finding,
    NetworkVerdict,
    describe_weakest,
    format_roughly,
    get_mark,
    get_tone,
)
from chain.analytics.design import QUIET
from chain.analytics.grades import Grade, get_letter
from chain.consensus.block_tree import BlockRecord

LETTERS: Final = {
    "A": ("▄▀▀▀▄", "█▄▄▄█", "█   █"),
    "B": ("█▀▀▀▄", "█▀▀▀▄", "█▄▄▄▀"),
    "C": ("▄▀▀▀▀", "█    ", "▀▄▄▄▄"),
    "D": ("█▀▀▀▄", "█   █", "█▄▄▄▀"),
    "F": ("█▀▀▀▀", "█▀▀▀ ", "█    "),
    "–": ("     ", " ▄▄▄ ", "     "),
}
MAX_TILES: Final = 4
NARROW_CELLS: Final = 80
"""A narrower window, such as a phone's, has two tiles in a row."""
LETTER_ROWS: Final = 3
BLOCK_CELLS: Final = 3
STRIP_TITLE: Final = "Share of expected payments included in each recent block"
NARROW_STRIP_TITLE: Final = "Expected payments included in each block"


class MomentNote(Static):
    """Names the moment that is shown. It lies on the lowest frame, so that nothing moves when it comes and goes."""

    DEFAULT_CSS = """
    MomentNote {
        display: none; layer: moment; dock: bottom; offset-x: 2; width: auto; height: 1; padding: 0 1;
        color: $warning; text-style: bold reverse;
    }
    """

    def show(self, text: str) -> None:
        self.display = bool(text)
        if text != self.content:
            self.update(text)


class VerdictPanel(CanvasWidget, can_focus=True):
    """The verdict and further findings. Enter opens the blocks of the selected one."""

    app: Program
    BINDINGS = [
        bind("up", "move(-1)", "table.up", "Choose the row above"),
        bind("down", "move(1)", "table.down", "Choose the row below"),
        bind("enter", "open", "table.open", "Open the selected row", show=True),
    ]
    verdict: OfRun[NetworkVerdict] = NetworkVerdict(Finding("Reading the chain …"), "muted")
    cursor: OfRun[int] = 0

    @property
    def findings(self) -> tuple[Finding, ...]:
        """The findings for which there is room."""
        return (self.verdict.main, *self.verdict.others)[: 3 if self.screen.has_class("-short") else 5]

    def show(self, verdict: NetworkVerdict) -> None:
        old_height = len(self._break_lines(self.size.width))
        self.verdict = verdict
        self.cursor = min(self.cursor, len(self.findings) - 1)
        self.set_classes(f"-{verdict.tone}")
        has_blocks = any(finding.blocks for finding in self.findings) and not self.app.is_for_audience
        self.border_subtitle = Content("▸ Press enter or click to see the blocks involved" if has_blocks else "")
        self.refresh(layout=len(self._break_lines(self.size.width)) != old_height)

    def _break_lines(self, width: int) -> list[tuple[int, str]]:
        """Return the lines, each with the index of its finding. In a low window, further findings get one line each."""
        lines = []
        for index, finding in enumerate(self.findings):
            mark = "▸ " if finding.blocks else "  "
            is_short = self.screen.has_class("-short")
            limit = 1 if index and is_short else 3
            is_whole = self.screen.size.width < NARROW_CELLS and not is_short
            text = clean(finding.sentence, 400)
            wrapped = wrap(
                text,
                max(20, width - 2),
                initial_indent=mark,
                subsequent_indent="  ",
                max_lines=None if is_whole else limit,
                placeholder=" …",
            )
            lines += [(index, line) for line in wrapped]
        return lines

    def get_content_height(self, container: Size, viewport: Size, width: int) -> int:
        return len(self._break_lines(width))

    def draw(self, canvas: Canvas) -> None:
        for y, (index, line) in enumerate(self._break_lines(canvas.width)):
            pen = "text" if index else "strong"
            canvas.put(1, y, line, pen, index)
            if self.has_focus and index == self.cursor and line.startswith("▸"):
                canvas.paint(0, y, 3, "cursor")

    def action_move(self, step: int) -> None:
        """Select another finding. Below the last one comes the table."""
        if self.cursor + step > len(self.findings) - 1:
            self.screen.focus_next()
        self.cursor = max(0, min(self.cursor + step, len(self.findings) - 1))
        self.refresh()

    def choose(self, entity: int) -> bool:
        """Select a finding, which one click opens."""
        self.cursor = entity
        self.refresh()
        return False

    def action_open(self) -> None:
        self.post_message(self.Opened())


class GradeTiles(CanvasWidget):
    """A tile for each of the first grades: its letter, a meter, a sparkline and its weakest part."""

    readings: OfRun[Readings | None] = None

    @dataclass
    class GradeChosen(Message):
        """The user clicked a tile."""

        name: str

    def show(self, readings: Readings) -> None:
        self.readings = readings
        self.redraw()

    def draw(self, canvas: Canvas) -> None:
        if self.readings is None:
            return
        grades = list(self.readings.grades.values())[:MAX_TILES]
        if not self.readings.now["height"]:
            canvas.put(2, canvas.height // 2, "Grades appear after the first block.", "muted")
        rows = 2 if canvas.width < NARROW_CELLS and len(grades) > 2 else 1
        columns = ceil(len(grades) / rows)
        height = canvas.height // rows
        for index, grade in enumerate(grades):
            row, column = divmod(index, columns)
            left = column * canvas.width // columns
            right = (column + 1) * canvas.width // columns
            _draw_tile(canvas, self.readings, grade, Region(left, row * height, right - left, height))

    def choose(self, entity: str) -> bool:
        return self.post_message(self.GradeChosen(entity))


def _draw_tile(canvas: Canvas, readings: Readings, grade: Grade, area: Region) -> None:
    """Draw a grade. A tile that is too low for the large letter has the grade in its title."""
    left, top, width, height = area
    tone = get_tone(grade)
    inner = width - 2
    is_large = height > LETTER_ROWS + 2
    title = grade.name if is_large else f"{grade.name} {get_mark(grade)} {grade.points}"
    canvas.put(left, top, f"╭{set_in(clip(title, inner - 2), inner, '─')}╮", tone)
    for y in range(top + 1, area.bottom - 1):
        canvas.put(left, y, f"│{' ' * inner}│", tone)
    canvas.put(left, area.bottom - 1, f"╰{set_in(grade.note, inner, '─') if grade.note else '─' * inner}╯", tone)
    if is_large:
        _draw_score(canvas, readings, grade, area)
    news = readings.troubles.get(grade.name, grade)
    words_y = top + 1 + (LETTER_ROWS if is_large else 0)
    for y, line in enumerate(_wrap_weakest(readings, news, width=inner - 2, rows=area.bottom - 1 - words_y), words_y):
        canvas.put(left + 2, y, line, "muted" if grade.letter == "A" else "text")
    for y in range(top, area.bottom):
        canvas.paint(left, y, width, None, grade.name)


def _draw_score(canvas: Canvas, readings: Readings, grade: Grade, area: Region) -> None:
    tone = get_tone(grade)
    for y, row in enumerate(LETTERS[get_mark(grade)], area.y + 1):
        canvas.put(area.x + 2, y, row, tone)
    beside = area.x + 9
    room = area.width - 11
    label = f"{grade.points} of 100" if grade.note == QUIET else f"{grade.letter} {grade.points}"
    canvas.put(beside, area.y + 1, label if len(label) <= room else str(grade.points), "strong")
    canvas.put(beside, area.y + 2, "■" * room, "unfilled")
    canvas.put(beside, area.y + 2, "■" * round(grade.points * room / 100), tone)
    canvas.put(beside, area.y + 3, draw_trend(readings, grade.name, room), "muted")


def _wrap_weakest(readings: Readings, grade: Grade, *, width: int, rows: int) -> list[str]:
    """Return the weakest part as a clause if that fits, otherwise in brief."""
    if not grade.weakest:
        return [cut("no weaknesses", width)][:rows]
    lines = wrap(describe_weakest(readings, grade), width)
    if len(lines) <= rows:
        return lines
    metric = readings.analysis.metrics[grade.weakest]
    number = float(readings.now[grade.weakest])
    value = format_roughly(number)
    brief = metric.brief if number else metric.brief_for_zero or metric.brief
    return [cut(brief.format(value) or f"{value} {metric.unit}", width)][:rows]


class BlockInclusion(NamedTuple):
    """A block, with the payments that it included and those that it should have."""

    block: BlockRecord
    included: int
    expected: int


LEVELS: Final[tuple[tuple[float, str, Tone], ...]] = (
    (0.9, "█", "good"),
    (0.5, "▄", "warning"),
    (0.0, "▁", "bad"),
)
"""The least share of its expected payments that a block included, and its glyph and tone."""
LEGEND: Final = ("90 % or more", "half or more", "less", "none expected", "no block")
NARROW_LEGEND: Final = ("90 %+", "half+", "less", "none due", "no block")


class InclusionStrip(CanvasWidget, can_focus=True):
    """The newest blocks, coloured by the share of the expected payments that each included. Each can be opened."""

    BINDINGS = [
        bind("left", "move(-1)", "blocks.left", "Choose the previous block"),
        bind("right", "move(1)", "blocks.right", "Choose the next block"),
        bind("up", "app.focus_previous", "table.up", "Choose the row above"),
        bind("down", "app.focus_next", "table.down", "Choose the row below"),
        bind("enter", "open", "blocks.open", "Open the selected block", show=True),
    ]
    blocks: OfRun[tuple[BlockInclusion, ...]] = ()
    overdue: OfRun[int] = 0
    """The number of blocks that have failed to come since the last one."""

    _height: OfRun[int | None] = None
    """Of the selected block. None follows the newest one."""
    empty = "Reading the chain …"

    def show(self, blocks: tuple[BlockInclusion, ...], overdue: int) -> None:
        self.blocks = blocks
        self.overdue = overdue
        self.empty = "No blocks yet"
        self._show_selection()

    @property
    def selected(self) -> BlockInclusion | None:
        """The selected block or, once that has left the strip, the nearest one."""
        shown, _ = self._fit(self.size.width)
        height = self._height
        if height is None:
            return shown[-1] if shown else None
        return min(shown, key=lambda inclusion: abs(inclusion.block.height - height), default=None)

    def _fit(self, width: int) -> tuple[tuple[BlockInclusion, ...], int]:
        """Return the blocks, and the number of overdue ones, for which there is room."""
        room = (width - 1) // BLOCK_CELLS
        gaps = min(self.overdue, room // 2)
        return self.blocks[-max(1, room - gaps) :], gaps

    def _show_selection(self) -> None:
        title = NARROW_STRIP_TITLE if self.screen.size.width < NARROW_CELLS else STRIP_TITLE
        if self.has_focus and (selected := self.selected):
            expected = plural(selected.expected, "expected payment")
            title = f"Block {selected.block.height} included {selected.included} of {expected}"
        if title != self.border_title:  # setting it repaints the whole widget
            self.border_title = Content(title)
        self.redraw()

    def watch_has_focus(self, has_focus: bool) -> None:
        """Name the selected block only while the keys act on it."""
        super().watch_has_focus(has_focus)
        self._show_selection()

    def on_resize(self, _: Resize) -> None:
        """Word the title and the legend so that they fit."""
        self._show_selection()
        colours = {"good": "$success", "warning": "$warning", "bad": "$error"}
        words = NARROW_LEGEND if self.screen.size.width < NARROW_CELLS else LEGEND
        signs = [*(Content.styled(glyph, colours[tone]) for _, glyph, tone in LEVELS), Content("░"), Content(ATTACK)]
        legend = (Content.assemble(sign, f" {text}") for sign, text in zip(signs, words, strict=True))
        self.border_subtitle = Content("  ").join(legend)

    def draw(self, canvas: Canvas) -> None:
        shown, gaps = self._fit(canvas.width)
        selected = self.selected if self.has_focus else None
        if not shown and not gaps:
            canvas.put(1, 0, self.empty, "muted")
        for index, inclusion in enumerate(shown):
            _draw_block(canvas, inclusion, x=1 + index * BLOCK_CELLS)
            if inclusion is selected:
                canvas.put(index * BLOCK_CELLS, canvas.height - 1, "▸", "cursor")
        for index in range(len(shown), len(shown) + gaps):
            canvas.put(1 + index * BLOCK_CELLS, canvas.height - 1, ATTACK, "bad")

    def action_move(self, step: int) -> None:
        """Select the previous or the next block."""
        if selected := self.selected:
            self.choose(selected.block.height + step)

    def choose(self, entity: int) -> bool:
        """Select the block at a height, which one click opens."""
        self._height = entity
        self._show_selection()
        return False

    def action_open(self) -> None:
        if self.selected:
            self.post_message(self.Opened())


def _draw_block(canvas: Canvas, inclusion: BlockInclusion, x: int) -> None:
    glyph = "░"
    tone: Tone = "muted"
    if inclusion.expected:
        share = inclusion.included / inclusion.expected
        glyph, tone = next((glyph, tone) for least, glyph, tone in LEVELS if share >= least)
    for y in range(canvas.height):
        cell = glyph
        if inclusion.expected:  # the glyph of the legend, stretched over all rows
            eighths = RISING.index(glyph) * canvas.height - 8 * (canvas.height - 1 - y)
            cell = RISING[max(0, min(8, eighths))]
        canvas.put(x, y, cell * (BLOCK_CELLS - 1), tone, inclusion.block.height)


class HistoryChart(LineChart):
    """A chart over time, with a mark for each fault or attack. That of grades has their letters on its axis."""

    marks: OfRun[reactive[tuple[float, ...]]] = reactive(())
    has_letters = False

    def draw(self, canvas: Canvas) -> None:
        super().draw(canvas)
        axis = canvas.height - 2
        xs = [x for line in self.series for x, _ in line.points]
        if not xs or axis < 2 or "└" not in canvas.rows[axis]:
            return
        left = canvas.rows[axis].index("└")
        if self.has_letters:
            _draw_letters(canvas, left=left, axis=axis)
        for mark in self.marks:
            if min(xs) <= mark <= max(xs):
                fraction = (mark - min(xs)) / (max(xs) - min(xs) or 1)
                canvas.put(left + 1 + round(fraction * (canvas.width - left - 3)), axis, ATTACK, "attack")


def _draw_letters(canvas: Canvas, *, left: int, axis: int) -> None:
    """Write each letter beside the highest row of its range."""
    previous = ""
    for y in range(1, axis):
        letter = get_letter(100 * (axis - y - 0.5) / (axis - 1))
        if letter != previous:
            canvas.put(max(0, left - 6), y, letter, TONES[letter])
        previous = letter
