"""Draws a heat of the race: each run's chain and payments on one time axis, with the faults shaded."""

from itertools import pairwise
from typing import Final, NamedTuple

from rich.cells import cell_len
from rich.segment import Segment
from rich.style import Style
from textual.color import Color
from textual.strip import Strip

from app.base.formatting import format_span
from app.base.glyphs import CUT, FINAL, NOW, PAYMENT
from app.base.text import clean, cut
from app.run.futures.payment_comparison import PaymentCourse, Stage
from app.terminal.widgets.block_box import LARGE, ROW, SMALL, Box, BoxSize, build_box, couple, draw_box
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import Offer
from app.timeline.race import Heat, Lane, TimedBlock
from chain.units import DAY, HOUR, MINUTE, SECOND

SHADE: Final = 0.16
"""Opacity of the colour behind a cut."""
END_CELLS: Final = 10
"""Room after the last moment, for its block and its mark."""
TICK_CELLS: Final = 9
UNITS: Final = ((SECOND, "s", (1, 2, 5, 10, 20, 30)), (MINUTE, "min", (1, 2, 5, 10, 30)), (HOUR, "h", (1, 2, 6, 12)))
"""The steps of the axis, in each unit."""


class _StageStyle(NamedTuple):
    """How a stage of a payment is drawn."""

    line: str
    pen: str
    words: tuple[str, ...] = ()
    """The first that fits stands on the line."""
    mark: str = ""
    mark_pen: str = ""
    least_cells: int = 1
    """Later stages give way, so that a short one can still be read."""


STYLES: Final[dict[Stage, _StageStyle]] = {
    "waiting": _StageStyle("┄", "pending", ("waits",), PAYMENT, "payment"),
    "in a block": _StageStyle("━", "good", ("in a block", "paid")),
    "undone": _StageStyle("┄", "pending", ("waits",), f" {CUT} undone ", "solid-broken", least_cells=10),
    "in a block again": _StageStyle("━", "good", ("in a block again", "paid again", "again"), least_cells=7),
    "final": _StageStyle("━", "final", (), f" {FINAL} final ", "chip-final", least_cells=9),
    "dropped": _StageStyle(" ", "muted", (), f" {CUT} dropped ", "solid-broken", least_cells=11),
}


class _Layout(NamedTuple):
    """What the rows are spent on."""

    chain: BoxSize
    stale: BoxSize
    has_times: bool = False
    """Whether each payment has a second row, with the time of each turn."""
    gap: int = 0

    def count_rows(self, heat: Heat) -> int:
        """Return the rows of the lanes, of the cuts' names above them, and of the axis."""
        rows = 2
        for lane in heat.lanes:
            rows += 1 + self.chain.rows + (self.stale.rows if lane.stale else 0) + self.gap
            rows += len(lane.payments) * (2 if self.has_times else 1)
        return rows


LAYOUTS: Final = (
    _Layout(LARGE, LARGE, has_times=True, gap=1),
    _Layout(LARGE, SMALL, has_times=True, gap=1),
    _Layout(SMALL, SMALL, has_times=True, gap=1),
    _Layout(SMALL, SMALL, has_times=True),
    _Layout(LARGE, SMALL, gap=1),
    _Layout(SMALL, SMALL, gap=1),
    _Layout(SMALL, SMALL),
    _Layout(SMALL, ROW),
    _Layout(ROW, ROW),
)


class _Placed(NamedTuple):
    """A block that has room, and its columns."""

    left: int
    right: int
    timed: TimedBlock


def _build_box(timed: TimedBlock) -> Box:
    return build_box(timed.block, is_rival=timed.block.state == "pending")


def _list_courses(heat: Heat) -> list[PaymentCourse]:
    return [course for lane in heat.lanes for _, course in lane.payments if course is not None]


def _describe_times(course: PaymentCourse) -> str:
    return " · ".join(f"{turn.stage} after {format_span(turn.at_us - course.sent_us)}" for turn in course.turns[1:])


class RacePicture(CanvasWidget):
    """One heat. ``offer`` leads to the others."""

    _shades: dict[int, list[range]] = {}
    """The shaded columns of each row."""

    def show(self, heat: Heat, offer: str = "") -> None:
        """Show a heat."""
        self.heat = heat
        self._offer = Offer(offer)
        self.styles.min_height = LAYOUTS[-1].count_rows(heat)
        self.refresh()

    def draw(self, canvas: Canvas) -> None:
        """Draw the largest layout that fits."""
        is_wide = all(len(_describe_times(course)) <= canvas.width for course in _list_courses(self.heat))
        layouts = (layout for layout in LAYOUTS if is_wide or not layout.has_times)
        fitting = (layout for layout in layouts if layout.count_rows(self.heat) <= canvas.height)
        painter = _Painter(canvas, self.heat, next(fitting, LAYOUTS[-1]))
        painter.paint(self._offer)
        self._shades = painter.shades

    def get_strip(self, canvas: Canvas, y: int = 0) -> Strip:
        """Shade the cuts behind whatever has no background of its own, which pens can't do."""
        strip = super().get_strip(canvas, y)
        plain = self.pens[0].bgcolor
        tint = self.background_colors[1].blend(Color.parse(self.app.theme_variables["attack"]), SHADE)
        shade = Style(bgcolor=tint.rich_color)
        for columns in self._shades.get(y, ()):
            inside = [
                Segment(text, style + shade if style and style.bgcolor == plain else style)
                for text, style, _ in strip.crop(columns.start, columns.stop)
            ]
            strip = Strip([*strip.crop(0, columns.start), *inside, *strip.crop(columns.stop)], strip.cell_length)
        return strip


class _Painter:
    """Draws a heat from top to bottom."""

    def __init__(self, canvas: Canvas, heat: Heat, layout: _Layout) -> None:
        self.canvas = canvas
        self.heat = heat
        self.layout = layout
        self.shades: dict[int, list[range]] = {}
        labels = [label for label, _ in heat.lanes[0].payments]
        self._left = min(canvas.width // 3, max(map(cell_len, labels), default=0) + 1)
        self._cells = self._measure_axis()

    def _measure_axis(self) -> int:
        """Return the columns from the first moment to the last, such that what follows each turn still fits."""
        heat = self.heat
        room = self.canvas.width - self._left
        limits = [room - END_CELLS]
        for course in _list_courses(heat):
            needed = 0
            for turn in reversed(course.turns):
                needed += STYLES[turn.stage].least_cells
                limits.append((room - needed) * (heat.end_us - heat.start_us) // max(1, turn.at_us - heat.start_us))
        return max(1, room // 3, min(limits))

    def paint(self, offer: Offer) -> None:
        """Draw everything, in the middle of the canvas."""
        canvas = self.canvas
        top = max(0, canvas.height - self.layout.count_rows(self.heat)) // 2
        self._name_cuts(top, offer)
        y = top + 1
        for lane in self.heat.lanes:
            end = self._draw_lane(lane, y)
            self.shades |= dict.fromkeys(range(top, end + 1), self._locate_cuts(lane))
            top = y = end
        self._draw_axis(y)

    def _locate(self, time_us: int) -> int:
        return self._left + (time_us - self.heat.start_us) * self._cells // (self.heat.end_us - self.heat.start_us)

    def _locate_cuts(self, lane: Lane) -> list[range]:
        """Return the columns of each cut, at least one. Those that are over before the picture begins have none."""
        spans = [(self._locate(fault.since_us), self._locate(fault.until_us)) for fault in lane.cuts]
        return [range(max(0, left), max(0, min(self.canvas.width, max(left + 1, right)))) for left, right in spans]

    def _name_cuts(self, y: int, offer: Offer) -> None:
        canvas = self.canvas
        room = canvas.width - len(offer)
        canvas.put(room, y, offer, "accent", offer)
        lane = max(self.heat.lanes, key=lambda candidate: len(candidate.cuts))
        x = 0
        for fault, columns in zip(lane.cuts, self._locate_cuts(lane), strict=True):
            if columns:
                name = clean(fault.name)
                x = max(x, min(columns.start + 1, room - cell_len(name) - 1))
                x = canvas.put(x, y, cut(name, room - x - 1), "bad") + 2

    def _draw_lane(self, lane: Lane, y: int) -> int:
        """Draw a run from a row on, and return the row after it."""
        x = self.canvas.put(0, y, clean(lane.name), "strong")
        self.canvas.put(x + 2, y, cut(clean(lane.brief), self.canvas.width - x - 2), "muted")
        chain = self._draw_chain(lane, y + 1)
        if lane.stale:
            self._draw_stale(lane, chain, y + 1)
        y += 1 + self.layout.chain.rows + (self.layout.stale.rows if lane.stale else 0)
        for label, course in lane.payments:
            self.canvas.put(0, y, cut(label, self._left - 1), "payment")
            self._draw_course(course, y, lane.shortfalls.get(course.id, "") if course else "")
            y += 2 if self.layout.has_times else 1
        return y + self.layout.gap

    # Blocks -----------------------------------------------------------------------------------------------------------

    def _arrange(self, lane: Lane, blocks: list[TimedBlock], size: BoxSize) -> list[_Placed]:
        """Return the blocks with a payment, and the others as far as there is room. Each begins at its time."""
        placed: list[_Placed] = []
        edges = [columns.start for columns in self._locate_cuts(lane)]
        for timed in sorted(blocks, key=lambda candidate: not candidate.block.mine):
            width = size.width or len(_build_box(timed).title) + bool(timed.block.mine)
            left = self._locate(timed.at_us)
            if timed.block.mine:
                left = min(max([left, *(other.right + 1 for other in placed)]), self.canvas.width - width)
            right = left + width
            is_free = all(right < other.left or other.right < left for other in placed)
            is_misleading = any(left < edge < right for edge in edges)  # it would seem to be made during the cut
            if is_free and 0 <= left <= self.canvas.width - width and (timed.block.mine or not is_misleading):
                placed.append(_Placed(left, right, timed))
        return sorted(placed, key=lambda box: box.left)

    def _draw_chain(self, lane: Lane, y: int) -> list[_Placed]:
        size = self.layout.chain
        boxes = self._arrange(lane, lane.chain, size)
        middle = y + size.rows // 2
        for box in boxes:
            draw_box(self.canvas, box.left, y, _build_box(box.timed), size)
        if not boxes:
            self.canvas.put(self._left, middle, "no blocks in this period", "muted")
        elif boxes[0].timed.block.height:
            couple(self.canvas, 0, boxes[0].left, middle, boxes[0].timed.block.state)
        for before, after in pairwise(boxes):
            self._link(before, after, middle)
            is_next = after.timed.block.parent == before.timed.block.block
            for columns in self._locate_cuts(lane) if is_next else ():
                left = max(before.right, columns.start)
                self._write_between(left, min(after.left, columns.stop), middle, ("no block",), "muted")
        return boxes

    def _link(self, before: _Placed, after: _Placed, y: int) -> None:
        """Join two blocks, with an ellipsis for those between them."""
        block = after.timed.block
        couple(self.canvas, before.right, after.left, y, block.state)
        if block.parent != before.timed.block.block:
            self.canvas.put((before.right + after.left) // 2, y, "…", block.state)

    def _draw_stale(self, lane: Lane, chain: list[_Placed], chain_y: int) -> None:
        """Draw the other branches below the chain, each from the block at which it leaves that."""
        size = self.layout.stale
        y = chain_y + self.layout.chain.rows
        middle = y + size.rows // 2
        before = None
        for box in self._arrange(lane, lane.stale, size):
            draw_box(self.canvas, box.left, y, _build_box(box.timed), size)
            if before is not None and before.timed.fork_height == box.timed.fork_height:
                self._link(before, box, middle)
            else:
                bases = [base.right for base in chain if base.timed.block.height <= box.timed.fork_height]
                x = min(max([0 if before is None else before.right, *bases]), box.left - 1)
                self._draw_parting(x, chain_y, middle)
                couple(self.canvas, x + 1, box.left, middle, "stale")
            before = box

    def _draw_parting(self, x: int, chain_y: int, end_y: int) -> None:
        """Draw a line down from the chain, or from below the box that stands in this column."""
        canvas = self.canvas
        y = chain_y + self.layout.chain.rows // 2
        if not (0 <= x < canvas.width and end_y < canvas.height):
            return
        if canvas.rows[y][x] in "─…":
            canvas.rows[y][x] = "┬"
        for row in range(y + 1, end_y):
            if canvas.rows[row][x] == " ":
                canvas.put(x, row, "│", "stale")
        canvas.put(x, end_y, "╰", "stale")

    # Payments ---------------------------------------------------------------------------------------------------------

    def _draw_course(self, course: PaymentCourse | None, y: int, shortfall: str) -> None:
        canvas = self.canvas
        if course is None:
            canvas.put(self._left, y, "not sent in this run", "muted")
            return
        starts = self._locate_turns(course)
        for turn, (left, right) in zip(course.turns, pairwise([*starts, canvas.width]), strict=True):
            style = STYLES[turn.stage]
            canvas.put(left, y, style.line * (right - left), style.pen)
            free = canvas.put(left, y, style.mark, style.mark_pen or style.pen)
            words = style.words
            if shortfall and turn is course.turns[0] and turn.stage == "waiting":
                words = (f"waits: your side has {shortfall}", f"waits: {shortfall}", *words)
            if right == canvas.width and course.reason:
                words = (cut(clean(course.reason), right - free - 2),)
            self._write_between(free, right, y, words, style.pen)
        if self.layout.has_times:
            times = _describe_times(course)
            canvas.put(min(starts[0], canvas.width - len(times)), y + 1, times, "muted")

    def _locate_turns(self, course: PaymentCourse) -> list[int]:
        """Return the column of each turn: that of its time, unless the one before needs the room."""
        starts = []
        free = 0
        for turn in course.turns:
            starts.append(max(free, self._locate(turn.at_us)))
            free = starts[-1] + STYLES[turn.stage].least_cells
        return starts

    def _write_between(self, left: int, right: int, y: int, words: tuple[str, ...], pen: str) -> None:
        """Write the first text that fits in the middle of a line."""
        for text in words:
            spare = right - left - cell_len(text) - 2
            if text and spare >= 0:
                self.canvas.put(left + spare // 2, y, f" {text} ", pen)
                return

    def _draw_axis(self, y: int) -> None:
        canvas = self.canvas
        heat = self.heat
        now = max(0, self._locate(heat.now_us))
        is_forecast = heat.now_us < heat.end_us
        canvas.put(0, y, "─" * canvas.width, "border")
        label = ""
        if is_forecast:
            canvas.put(now, y, "┄" * (canvas.width - now), "border")
            label = f"{NOW} now; a forecast follows "
            label = label if now + len(label) <= canvas.width else f"{NOW} now "
            canvas.put(now, y, label, "strong")
        least_us = (heat.end_us - heat.start_us) * TICK_CELLS // self._cells
        steps = ((count, unit_us, unit) for unit_us, unit, counts in UNITS for count in counts)
        fitting = (step for step in steps if step[0] * step[1] >= least_us)
        count, unit_us, unit = next(fitting, (least_us // DAY + 1, DAY, "d"))
        for number in range(canvas.width):
            x = self._locate(heat.start_us + number * count * unit_us)
            text = f"┴ {number * count} {unit} "
            if x + len(text) <= canvas.width and not (label and now - len(text) < x < now + len(label)):
                canvas.put(x, y, text, "muted")
