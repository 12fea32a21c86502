"""Widgets that show the journey of a transaction: a rail of stages and a caption."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from rich.cells import cell_len
from textual.message import Message

from app.base.glyphs import EIGHTHS, FINAL, PAYMENT
from app.base.journey_models import Caption, Gauge, Heading, RailStop
from app.base.text import clean, clip, cut, wrap
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.description import fit_sentences
from app.terminal.widgets.keys import bind, find_offer
from app.terminal.widgets.selectable_text import TextCanvas

# The rail ------------------------------------------------------------------------------------------------------------

_STOPS: Final = {
    "done": ("●", "fill", "text"),
    "current": (PAYMENT, "payment", "brand"),
    "ahead": ("○", "muted", "muted"),
    "failed": ("✗", "bad", "bad"),
    "final": (FINAL, "key", "chip-final"),
}
"""Glyph, its pen and the name's pen, by state."""


class StageRail(CanvasWidget, can_focus=True):
    """Who pays whom, and the stages from signature to finality."""

    BINDINGS = [
        bind("left", "turn(-1)", "stages.earlier", "Go to the previous stage"),
        bind("right", "turn(1)", "stages.skip", "Go to the next stage", show=True),
    ]
    heading = Heading()
    stops: tuple[RailStop, ...] = ()
    can_skip = True

    @property
    def idle_keys(self) -> tuple[str, ...]:
        """The keys that the key line must not offer."""
        return () if self.can_skip else ("stages.skip",)

    @dataclass
    class Turned(Message):
        """The user wants to see the stage before (-1) or after (1) this one."""

        step: int

    @dataclass
    class StageChosen(Message):
        """The user has clicked a stage."""

        stage: int

    def show(self, heading: Heading, stops: tuple[RailStop, ...]) -> None:
        if (heading, stops) != (self.heading, self.stops):
            self.heading = heading
            self.stops = stops
            self.redraw()

    def draw(self, canvas: Canvas) -> None:
        """Draw the heading, and the rail with names and times in the last three rows."""
        if not self.stops:
            return
        self._draw_heading(canvas)
        y = canvas.height - 3
        step = canvas.width / len(self.stops)
        centres = [int(step * (index + 0.5)) for index in range(len(self.stops))]
        for index, (stop, x) in enumerate(zip(self.stops, centres, strict=True)):
            glyph, pen, name_pen = _STOPS[stop.state]
            if index:
                line, line_pen = ("┄", "border") if stop.state == "ahead" else ("━", "fill")
                canvas.put(centres[index - 1] + 2, y, line * (x - centres[index - 1] - 3), line_pen)
            canvas.put(x, y, glyph, pen, index)
            name = f" {stop.name} " if len(stop.name) + 2 <= step else cut(stop.name, int(step))
            canvas.put(min(x - len(name) // 2, canvas.width - len(name)), y + 1, name, name_pen, index)
            time = cut(stop.time, int(step))
            canvas.put(x - len(time) // 2, y + 2, time, "muted", index)

    def _draw_heading(self, canvas: Canvas) -> None:
        heading = self.heading
        x = canvas.put(1, 0, f"{PAYMENT} ", "payment")
        x = canvas.put(x, 0, clean(heading.sender, canvas.width // 4), "strong")
        x = canvas.put(x, 0, " → ", "muted")
        x = canvas.put(x, 0, clean(heading.target, canvas.width // (3 if heading.amount else 2)), "strong") + 2
        x = canvas.put(x, 0, heading.amount, "payment") + 2
        if heading.memo and canvas.width - x > 8:
            x = canvas.put(x, 0, f"“{clip(heading.memo, min(30, canvas.width - x - 3))}”", "muted") + 2
        for digest in (heading.digest, f"{heading.digest[:4]}…{heading.digest[-4:]}"):
            if x + len(digest) < canvas.width:
                canvas.put(canvas.width - len(digest) - 1, 0, digest, "muted")
                break

    def choose(self, entity: int) -> bool:
        return self.post_message(self.StageChosen(entity))

    def action_turn(self, step: int) -> None:
        self.post_message(self.Turned(step))


# The caption ---------------------------------------------------------------------------------------------------------


_AIRY_ROWS: Final = 10
"""Height from which empty rows separate the parts of a caption."""


class CaptionCard(TextCanvas):
    """What is happening to the transaction, and why."""

    margin = 2
    caption = Caption()
    prompt = ""

    def show(self, caption: Caption, prompt: str = "") -> None:
        """``prompt`` says what the user can do, if the journey waits for that."""
        if (caption, prompt) != (self.caption, self.prompt):
            self.caption = caption
            self.prompt = prompt
            self.redraw()

    def draw(self, canvas: Canvas) -> None:
        """Draw title and news, then what there is room for: gauges, the lesson, and empty rows between them."""
        caption = self.caption
        width = max(1, canvas.width - 3)
        news = wrap(clean(caption.news, 600), width)
        prompt = wrap(self.prompt, width)
        room = canvas.height - 1 - len(news) - len(prompt)
        gauges = caption.gauges[: max(0, room)]
        room -= len(gauges)
        gaps = bool(gauges) + bool(prompt) + 1
        gap = int(room >= gaps and canvas.height >= _AIRY_ROWS)
        lesson = fit_sentences(caption.lesson, width, room - gap * gaps)
        canvas.put(2, 0, clip(caption.title, width), f"loud-{caption.tone}")
        y = _put_lines(canvas, 1, news, "text") + gap
        label_cells = max((cell_len(gauge.label) for gauge in gauges), default=0) + 2
        for gauge in gauges:
            self._draw_gauge(canvas, y, gauge, label_cells)
            y += 1
        if lesson:
            y = _put_lines(canvas, y + (gap if gauges else 0), lesson, "muted")
        if prompt:
            self._link_keys(canvas, y + gap, prompt)
            y = _put_lines(canvas, y + gap, prompt, "key")
        for row in range(min(y, canvas.height)):
            canvas.put(0, row, "▎", caption.tone)

    def _link_keys(self, canvas: Canvas, top: int, lines: Sequence[str]) -> None:
        """Let a click on the prompt press the key that it names there."""
        start = 0
        for y, line in enumerate(lines, top):
            for x in range(len(line)):
                canvas.paint(self.margin + x, y, 1, None, find_offer(self.prompt, start + x))
            start += len(line) + 1

    def _draw_gauge(self, canvas: Canvas, y: int, gauge: Gauge, label_cells: int) -> None:
        canvas.put(2, y, gauge.label, "muted")
        x = 2 + label_cells
        text = gauge.value.rstrip(EIGHTHS)
        x = canvas.put(x, y, clip(text, canvas.width - x), "strong")
        canvas.put(x, y, gauge.value[len(text) :], self.caption.tone)  # a bar that is part of the value
        if gauge.fraction is None:
            return
        cells = min(12, canvas.width - x - 2)
        if cells >= 4:
            start = min(canvas.width - cells - 1, x + 4)
            canvas.put(start, y, "━" * cells, "unfilled")
            canvas.put(start, y, "━" * round(cells * min(1.0, gauge.fraction)), self.caption.tone)


def _put_lines(canvas: Canvas, y: int, lines: list[str], pen: str) -> int:
    for line in lines:
        canvas.put(2, y, line, pen)
        y += 1
    return y
