"""Two runs under different protocols: their timelines, and what became of the user's payments in each."""

from collections.abc import Sequence
from typing import Final

from app.base.formatting import format_clock, format_coins, format_span, plural
from app.base.text import clean, cut, fit
from app.run.action_words import describe_action
from app.run.address_holders import Holders
from app.run.payment_comparison import MAX_PAYMENTS, PaymentCourse, PaymentKey, RunCourse
from app.run.protocols.presentation import find_presentation
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from chain.units import NEVER

NAME_CELLS: Final = 20
TIME_CELLS: Final = 13
TIMELINE_ROWS: Final = 4
PAYMENT_ROWS: Final = 3
NO_PAYMENTS: Final = "You have sent no payment yet. Send one, and replay again to compare."
LEGEND: Final = (("┄ waiting  ", "pending"), ("━ in a block  ", "accent"), ("✔ final", "final"))
FORECAST: Final = "   * still to come, if you change nothing"


def name_protocol(protocol: str) -> str:
    """Return a protocol's title, abbreviated if it is long."""
    presentation = find_presentation(protocol)
    return presentation.title if len(presentation.title) <= NAME_CELLS - 2 else presentation.short


class CoursesPicture(CanvasWidget):
    """Both timelines, then each payment with a bar for each run. All bars have the same scale."""

    def __init__(self, runs: Sequence[RunCourse], holders: Holders) -> None:
        super().__init__()
        self._runs = runs
        self._holders = holders
        known = {key: course for run in reversed(runs) for key, course in run.payments.items()}
        own = {key: course for key, course in known.items() if not course.is_from_faucet}
        latest = sorted((own or known).items(), key=lambda item: item[1].sent_us, reverse=True)
        self._payments: dict[PaymentKey, PaymentCourse] = dict(latest[:MAX_PAYMENTS])
        self.styles.height = TIMELINE_ROWS + 1 + (PAYMENT_ROWS * len(self._payments) + 1 if self._payments else 0)

    def draw(self, canvas: Canvas) -> None:
        self._draw_timelines(canvas)
        y = TIMELINE_ROWS
        if not self._payments:
            canvas.put(0, y, NO_PAYMENTS, "muted")
            return
        canvas.put(0, y, "What became of your payments", "title")
        heads = fit("in a block", TIME_CELLS, "right") + fit("final", TIME_CELLS, "right")
        canvas.put(canvas.width - len(heads) - 1, y, heads, "muted")
        waits_us = [
            _get_wait_us(run.payments[key]) for run in self._runs for key in self._payments & run.payments.keys()
        ]
        for key, payment in self._payments.items():
            x = canvas.put(0, y + 1, self._describe(payment), "strong")
            canvas.put(x, y + 1, f"  sent at {format_clock(payment.sent_us)[:-4]}", "muted")
            for row, run in enumerate(self._runs, y + 2):
                _draw_course(canvas, row, run, run.payments.get(key), scale_us=max(1, *waits_us))
            y += PAYMENT_ROWS
        x = 0
        for text, pen in LEGEND:
            x = canvas.put(x, y + 1, text, pen)
        if any(run.now_us < course.final_us < NEVER for run in self._runs for course in run.payments.values()):
            canvas.put(x, y + 1, FORECAST, "muted")

    def _draw_timelines(self, canvas: Canvas) -> None:
        """Draw each run's blocks, and the moments at which payments were sent."""
        end_us = max(1, *(run.now_us for run in self._runs))
        counts = [f"{plural(len(run.blocks_us), 'block')}, {run.final_height} final" for run in self._runs]
        cells = max(2, canvas.width - NAME_CELLS - max(map(len, counts)) - 3)

        def locate(time_us: int) -> int:
            return NAME_CELLS + min(time_us, end_us) * (cells - 1) // end_us

        for y, run in enumerate(self._runs):
            canvas.put(0, y, name_protocol(run.protocol), "text")
            canvas.put(NAME_CELLS, y, "─" * (locate(run.now_us) - NAME_CELLS + 1), "border")
            for height, time_us in enumerate(run.blocks_us, 1):
                glyph, pen = ("■", "final") if height <= run.final_height else ("□", "accent")
                canvas.put(locate(time_us), y, glyph, pen)
            canvas.put(NAME_CELLS + cells + 2, y, counts[y], "muted")
        y = len(self._runs)
        canvas.put(0, y, "you send" if self._payments else "", "muted")
        for payment in self._payments.values():
            canvas.put(locate(payment.sent_us), y, "▲", "pending")
        canvas.put(NAME_CELLS + cells + 2, y, f"until {format_clock(end_us)[:-4]}", "muted")

    def _describe(self, payment: PaymentCourse) -> str:
        amount = format_coins(payment.action.amount, self._holders.ledger)
        if payment.is_from_faucet:
            return f"{amount} from the faucet"
        phrase = describe_action(payment.action, self._holders)
        name = clean(phrase.object, 30)
        return f"{amount} to {name}" if phrase.verb == "pay" else f"{phrase.verb} {name}"


def _get_wait_us(course: PaymentCourse) -> int:
    """Return how long a payment took to get as far as it got."""
    reached = [time_us for time_us in (course.sent_us, course.included_us, course.final_us) if time_us < NEVER]
    return max(reached) - course.sent_us


def _draw_course(canvas: Canvas, y: int, run: RunCourse, course: PaymentCourse | None, scale_us: int) -> None:
    canvas.put(2, y, name_protocol(run.protocol), "text")
    if course is None or course.included_us >= NEVER:
        text = "not sent in this run" if course is None else f"✖ {course.state}: {course.reason or 'no block takes it'}"
        canvas.put(NAME_CELLS + 1, y, cut(clean(text), canvas.width - NAME_CELLS - 1), "warning")
        return
    cells = canvas.width - NAME_CELLS - 2 * TIME_CELLS - 3
    waiting = max(1, (course.included_us - course.sent_us) * cells // scale_us)
    x = canvas.put(NAME_CELLS + 1, y, "┄" * waiting, "pending")
    if course.final_us < NEVER:
        x = canvas.put(x, y, "━" * max(0, _get_wait_us(course) * cells // scale_us - waiting), "accent")
        canvas.put(x, y, "✔", "final")
    x = canvas.width - 2 * TIME_CELLS - 1
    for time_us in (course.included_us, course.final_us):
        text = format_span(time_us - course.sent_us) if time_us < NEVER else "not final"
        x = canvas.put(x + 1, y, fit(text, TIME_CELLS - 1, "right"), "strong")
        canvas.put(x, y, "*" if run.now_us < time_us < NEVER else "", "muted")
