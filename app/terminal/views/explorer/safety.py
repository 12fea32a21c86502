"""The safety chart: a payment's risk over time, with results from simulated futures."""

from collections.abc import Callable
from itertools import pairwise

from rich.cells import cell_len
from textual.reactive import reactive

from app.base.formatting import format_clock_seconds, plural
from app.base.text import wrap
from app.terminal.widgets.braille import BrailleCanvas
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.run_memory import OfRun
from app.views.explorer.transaction_safety import SafetyCurve

Build = Callable[[int], SafetyCurve]
STEP_PERCENT = 5
MAX_PERCENT = 50


class SafetyChart(CanvasWidget, can_focus=True):
    """The risk of losing the payment over time, for an attacker's share that you can change."""

    BINDINGS = [
        bind("left", "change_share(-1)", "safety.weaker", "Assume a weaker attacker", show=True),
        bind("right", "change_share(1)", "safety.stronger", "Assume a stronger attacker", show=True),
    ]
    curve: OfRun[reactive[SafetyCurve | None]] = reactive(None)
    percent = 0
    """The selected attacker's share; 0 for the default."""
    _build: OfRun[Build | None] = None

    def show(self, build: Build | None) -> None:
        """Show the curve that ``build`` returns for the selected share."""
        self._build = build
        self.renew()

    def renew(self) -> None:
        """Rebuild the curve after a change of the share or new futures."""
        self.curve = self._build(self.percent) if self._build is not None else None

    def action_change_share(self, step: int) -> None:
        if self.curve is not None and self.curve.percent:
            self.percent = max(STEP_PERCENT, min(MAX_PERCENT, self.curve.percent + step * STEP_PERCENT))
            self.renew()

    def draw(self, canvas: Canvas) -> None:
        """Draw the summary, the curve with its axis, and the times at which it passed a limit."""
        if (curve := self.curve) is None:
            return
        lines = [part for line in curve.lines for part in wrap(line, max(8, canvas.width - 2))]
        for y, line in enumerate(lines):
            canvas.put(1, y, line, "strong")
        left = max(cell_len(name) for _, name in curve.ticks) + 3
        top = len(lines)
        width = canvas.width - left - 1
        height = canvas.height - top - 2
        if width < 8 or height < 3:
            return
        start_us = curve.steps[0][0]
        end_us = curve.steps[-1][0]

        def locate(time_us: int, depth: float) -> tuple[int, int]:
            across = (time_us - start_us) * (2 * width - 1) // max(1, end_us - start_us)
            return across, round(depth * (4 * height - 1))

        ticks = {top + locate(0, depth)[1] // 4: name for depth, name in curve.ticks}  # a low chart has fewer
        for y, name in ticks.items():
            canvas.put(left - 1 - cell_len(name) - 1, y, f"{name} ", "muted")
            canvas.put(left, y, "┈" * width, "border")
        dots = BrailleCanvas(width, height)
        for (since_us, depth), (until_us, next_depth) in pairwise(curve.steps):
            dots.draw_line(*locate(since_us, depth), *locate(until_us, depth), 1)
            dots.draw_line(*locate(until_us, depth), *locate(until_us, next_depth), 1)
        for y in range(height):
            for x, char in enumerate(dots.get_row(y)):
                if char != " ":
                    canvas.put(left + x, top + y, char, "accent")
        for time_us, depths in curve.samples:
            x = left + locate(time_us, 0)[0] // 2
            (middle, low, high) = (top + locate(0, depth)[1] // 4 for depth in depths)
            for y in range(high, low + 1):
                canvas.put(x, y, "●" if y == middle else "│", "warning")
        canvas.put(left - 1, top + height, "└" + "─" * width, "border")
        labelled = set[int]()
        for time_us, limit, confirmations in reversed(curve.passed):  # of two in one row, the safer one is shown
            x, y = locate(time_us, limit)
            cell = left + x // 2, top + y // 4
            if cell[1] not in labelled:
                labelled.add(cell[1])
                _put_passing(canvas, cell, left, time_us, confirmations)
        canvas.put(left, top + height + 1, format_clock_seconds(start_us), "muted")
        end = format_clock_seconds(end_us)
        canvas.put(canvas.width - 1 - len(end), top + height + 1, end, "muted")


def _put_passing(canvas: Canvas, cell: tuple[int, int], left: int, time_us: int, confirmations: int) -> None:
    """Mark where the curve passed a limit, with as much of its label as fits on either side."""
    x, y = cell
    canvas.put(x, y, "◆", "good")
    clock = format_clock_seconds(time_us)
    for text in (f"{clock} · {plural(confirmations, 'block')}" if confirmations else clock, clock):
        for start in (x - len(text) - 1, x + 2):
            if left <= start <= canvas.width - len(text):
                canvas.put(start, y, text, "good")
                return
