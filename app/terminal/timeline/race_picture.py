"""Draws a heat of the race: each run's chain and payments on one time axis, with the faults shaded."""

from itertools import groupby, pairwise, product
from typing import Final, NamedTuple

from rich.cells import cell_len
from rich.segment import Segment
from rich.style import Style
from textual.color import Color
from textual.strip import Strip

from app.base.formatting import format_span
from app.base.glyphs import CUT, FINAL, NOW, PAYMENT
from app.base.text import clean, cut
from app.run.futures.payment_comparison import PaymentCourse, Stage, Turn
from app.terminal.widgets.block_box import LARGE, ROW, SMALL, Box, BoxSize, build_box, couple, draw_box
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.timeline.race import Heat, Lane, TimedBlock
from app.timeline.race_conclusion import is_finished
from chain.units import DAY, HOUR, MINUTE, SECOND

SHADE: Final = 0.16
"""Opacity of the colour behind a cut."""
BAND: Final = "░"
END_CELLS: Final = 10
"""Room after the last moment, for its block and its mark."""
LABEL_CELLS: Final = 20
"""Room for the name of a payment in a heading."""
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
    gap: int = 1
    """Empty rows between the lanes."""
    margin: int = 1
    """Empty rows above the first lane."""

    def count_rows(self, heat: Heat) -> int:
        """Return the rows of the lanes, of the cuts' names below them, and of the axis."""
        rows = self.margin + self.gap + any(lane.cuts for lane in heat.lanes) + 1
        for lane in heat.lanes:
            rows += 1 + self.chain.rows + (self.stale.rows if lane.stale else 0)
            rows += len(lane.payments) * (2 if self.has_times else 1)
        return rows


LAYOUTS: Final = (
    _Layout(LARGE, LARGE, has_times=True, gap=2),
    _Layout(LARGE, LARGE, has_times=True),
    _Layout(LARGE, SMALL, has_times=True),
    _Layout(SMALL, SMALL, has_times=True),
    _Layout(SMALL, ROW, has_times=True),
    _Layout(SMALL, SMALL),
    _Layout(SMALL, ROW),
    _Layout(SMALL, ROW, margin=0),
    _Layout(ROW, ROW, has_times=True),
    _Layout(ROW, ROW),
    _Layout(ROW, ROW, gap=0, margin=0),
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


def _describe_times(course: PaymentCourse, now_us: int, width: int) -> str:
    """Return how long after its sending each turn of a payment comes. If they don't all fit, the first are left out."""
    for first in range(1, len(course.turns)):
        turns = course.turns[first:]
        past = [_describe_turn(course, turn) for turn in turns if turn.at_us <= now_us]
        ahead = [_describe_turn(course, turn) for turn in turns if turn.at_us > now_us]
        if ahead:
            ahead[0] = f"forecast: {ahead[0]}"
        text = " · ".join([*past, *ahead])
        if first > 1:
            text = f"… {text}"
        if len(text) <= width:
            return text
    return ""


def _describe_turn(course: PaymentCourse, turn: Turn) -> str:
    return f"{turn.stage} after {format_span(turn.at_us - course.sent_us)}"


def _describe_finality(lane: Lane, heat: Heat) -> str:
    """Return when the payment that the conclusion is about is final, if it ever is."""
    label, course = lane.payments[heat.subject] if lane.payments else ("", None)
    if course is None or not is_finished(course):
        return ""
    text = _describe_turn(course, course.turns[-1])
    if len(lane.payments) > 1:
        text = f"{cut(label, LABEL_CELLS)}: {text}"
    return f"{text} (forecast)" if course.final_us > heat.now_us else text


class RacePicture(CanvasWidget):
    """One heat."""

    _shades: dict[int, list[range]] = {}
    """The shaded columns of each row."""

    def show(self, heat: Heat) -> None:
        """Show a heat."""
        self.heat = heat
        self.styles.min_height = LAYOUTS[-1].count_rows(heat)
        self.styles.max_height = LAYOUTS[0].count_rows(heat) + 1
        self.refresh()

    def draw(self, canvas: Canvas) -> None:
        """Draw the largest layout that fits."""
        fitting = (layout for layout in LAYOUTS if layout.count_rows(self.heat) <= canvas.height)
        painter = _Painter(canvas, self.heat, next(fitting, LAYOUTS[-1]))
        painter.paint()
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
        self._written: set[tuple[int, int]] = set()
        """The cells of words and blocks, which are never shaded."""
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

    def paint(self) -> None:
        """Draw everything."""
        upper, lower = self.heat.lanes
        y = self._draw_lane(upper, self.layout.margin)
        y = self._draw_lane(lower, y + self.layout.gap)
        if upper.cuts or lower.cuts:
            self._name_cuts(y)
            y += 1
        self._draw_axis(y)

    def _write(self, x: int, y: int, text: str, pen: str) -> None:
        """Write words that stay clear of the shading."""
        end = self.canvas.put(x, y, text, pen)
        self._written.update((column, y) for column in range(x, end))

    def _shade(self, lane: Lane, y: int) -> None:
        """Shade a row of blocks during the cuts, around what is written in it."""
        self.shades[y] = []
        for columns in self._locate_cuts(lane):
            for is_written, group in groupby(columns, key=lambda x: (x, y) in self._written):
                cells = list(group)
                if not is_written:
                    self.shades[y].append(range(cells[0], cells[-1] + 1))

    def _locate(self, time_us: int) -> int:
        return self._left + (time_us - self.heat.start_us) * self._cells // (self.heat.end_us - self.heat.start_us)

    def _locate_cuts(self, lane: Lane) -> list[range]:
        """Return the columns of each cut, at least one. Those that are over before the picture begins have none."""
        spans = [(self._locate(fault.since_us), self._locate(fault.until_us)) for fault in lane.cuts]
        return [range(max(0, left), max(0, min(self.canvas.width, max(left + 1, right)))) for left, right in spans]

    def _name_cuts(self, y: int) -> None:
        """Draw each cut as a band with its name: inside if it fits, otherwise beside it."""
        canvas = self.canvas
        lane = max(self.heat.lanes, key=lambda candidate: len(candidate.cuts))
        bands = [(fault, band) for fault, band in zip(lane.cuts, self._locate_cuts(lane), strict=True) if band]
        for _, band in bands:
            canvas.put(band.start, y, BAND * len(band), "bad")
        free = 0
        for fault, band in bands:
            name = f" {clean(fault.name)} "
            spare = len(band) - cell_len(name)
            x = band.start + spare // 2 if spare >= 2 else band.stop
            x = max(free, min(x, canvas.width - cell_len(name)))
            free = canvas.put(x, y, cut(name, canvas.width - x), "bad")

    def _draw_lane(self, lane: Lane, y: int) -> int:
        """Draw a run from a row on, and return the row after it."""
        self._draw_heading(lane, y)
        top = y + 1
        chain = self._draw_chain(lane, top)
        if lane.stale:
            self._draw_stale(lane, chain, top)
        y = top + self.layout.chain.rows + (self.layout.stale.rows if lane.stale else 0)
        for row in range(top, y):
            self._shade(lane, row)
        for label, course in lane.payments:
            self.canvas.put(0, y, cut(label, self._left - 1), "payment")
            self._draw_course(course, y, lane.shortfalls.get(course.id, "") if course else "")
            y += 2 if self.layout.has_times else 1
        return y

    def _draw_heading(self, lane: Lane, y: int) -> None:
        """Draw the protocol's name and kind, and at the right edge its time to finality."""
        canvas = self.canvas
        x = canvas.put(0, y, clean(lane.name), "strong") + 2
        finality = _describe_finality(lane, self.heat)
        right = canvas.width
        if x + cell_len(finality) <= canvas.width:
            right -= cell_len(finality)
            canvas.put(right, y, finality, "strong")
        room = right - x - 2
        brief = clean(lane.brief)
        if cell_len(brief) > room:
            brief = brief.rpartition(" · ")[2]  # what “final” means matters most here
        canvas.put(x, y, cut(brief, room), "muted")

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

    def _draw_block(self, box: _Placed, y: int, size: BoxSize) -> None:
        draw_box(self.canvas, box.left, y, _build_box(box.timed), size)
        self._written.update(product(range(box.left, box.right), range(y, y + size.rows)))

    def _draw_chain(self, lane: Lane, y: int) -> list[_Placed]:
        size = self.layout.chain
        boxes = self._arrange(lane, lane.chain, size)
        middle = y + size.rows // 2
        for box in boxes:
            self._draw_block(box, y, size)
        if not boxes:
            self._write(self._left, middle, "no blocks in this period", "muted")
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
            self._draw_block(box, y, size)
            if before is not None and before.timed.fork_height == box.timed.fork_height:
                self._link(before, box, middle)
            else:
                bases = [base.right for base in chain if base.timed.block.height <= box.timed.fork_height]
                x = min(max([0 if before is None else before.right, *bases]), box.left - 1)
                self._draw_parting(x, chain_y, middle)
                couple(self.canvas, x + 1, box.left, middle, "stale")
            before = box
        if size is ROW and before is not None and before.timed.block.state == "stale":  # a box says so itself
            self._write_between(
                before.right, min(self.canvas.width, before.right + len(" stale ")), y, ("stale",), "stale"
            )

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
                words = (f"waits: this side has {shortfall}", f"waits: {shortfall}", *words)
            if right == canvas.width and course.reason:
                words = (cut(clean(course.reason), right - free - 2),)
            self._write_between(free, right, y, words, style.pen)
        if self.layout.has_times:
            times = _describe_times(course, self.heat.now_us, canvas.width)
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
                self._write(left + spare // 2, y, f" {text} ", pen)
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
