"""Paints the message diagram: the lanes, the selected step below them, and the explanation of a failure."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from rich.cells import cell_len
from textual.message import Message

from app.base.commands import name_key
from app.base.formatting import insert_names, measure_names
from app.base.glyphs import CUT
from app.base.text import clean, clip, cut, fit, wrap
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import Offer, bind
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.wheel import Notch
from app.views.network.diagram.layout import Picture, Role, Stroke, Style, count_rows, lay_out, order_lanes
from app.views.network.diagram.stepper import Stepper
from app.views.network.diagram.waves import Wave, build_waves, is_action
from app.views.network.diagram.words import Fact, list_facts, list_meanings, list_source, name_step
from chain.simulation.world import World
from chain.trace.model import Explanation, Lane, Step, Trace
from chain.trace.notation import format_seconds

ALL_KEY: Final = "a"
LATER: Final = "later ▸"
ID_CELLS: Final = 3
ROLE_CELLS: Final = 7
"""What follows a lane's name: a twin's prime, and a word such as ``liar``."""
TOPIC_CELLS: Final = 8
FIXED_ROWS: Final = 3
"""The title, the legend and the step's title."""
STEP_ROWS: Final = 3
"""What the step gets before the lanes are spread out."""
SOURCE_FROM: Final = 100
"""Columns from which the source stands beside a step's facts."""
CELLS_PER_SPACE: Final = 24
"""A wider window spreads the messages out."""
EDGE_CELLS: Final = 12
"""What stays in view on both sides of the selected step."""
PENS: Final[dict[Role, str]] = {
    "sent": "strong",
    "conflict": "solid-broken",
    "earlier": "muted",
    "line": "muted",
    "label": "text",
    "time": "muted",
    "barrier": "cut",
    "off": "warning",
    "arrival": "text",
    "trigger": "loud-accent",
    "block": "muted",
    "delayed": "attack",
    "timer": "warning",
    "quorum": "loud-accent",
    "other": "muted",
    "final": "loud-final",
    "error": "solid-broken",
}


class Control(NamedTuple):
    """An arrow that a click steps with."""

    direction: int


class DiagramView(CanvasWidget, can_focus=True):
    """A lane for each node. Each line joins the senders of equal messages to an arrowhead for each arrival."""

    BINDINGS = [
        bind("left", "step(-1)", "diagram.previous", "Go back one handler", show=True),
        bind("right", "step(1)", "diagram.next", "Go forward one handler", show=True),
        bind("shift+left,pageup", "leap(-1)", "diagram.leap-back", "Go to the previous message or final block"),
        bind("shift+right,pagedown", "leap(1)", "diagram.leap", "Go to the next message or final block"),
        bind("up", "lane(-1)", "diagram.up", "Go to the node above"),
        bind("down", "lane(1)", "diagram.down", "Go to the node below"),
        bind(ALL_KEY, "toggle_all", "diagram.all", "Show all messages, or only the important ones", show=True),
    ]
    stepper: OfRun[Stepper | None] = None
    _waves: OfRun[tuple[Trace, list[Wave]] | None] = None
    _picture: OfRun[tuple[tuple[object, ...], Picture] | None] = None
    """With what it was made from."""
    _left: int | None = None
    """The first column of the picture that is in view."""
    _top = 0
    """The rows of lanes that are scrolled out of view, in a very low window."""

    class Moved(Message):
        """The user has chosen another step, or other messages."""

    def show(self, stepper: Stepper) -> None:
        """Show a run's steps."""
        self.stepper = stepper
        self.redraw()

    # Keys and mouse --------------------------------------------------------------------------------------------------

    def action_step(self, direction: int) -> None:
        if self.stepper is not None:
            self.stepper.move(direction)
            self.post_message(self.Moved())

    def action_leap(self, direction: int) -> None:
        if self.stepper is not None:
            self.stepper.move(direction, is_action)
            self.post_message(self.Moved())

    def action_lane(self, direction: int) -> None:
        """Go to the next lane that has a step."""
        stepper = self.stepper
        if stepper is None or stepper.trace is None or stepper.step is None:
            return
        busy = {step.lane for step in stepper.trace.steps}
        names = [lane.name for lane in order_lanes(stepper.trace) if lane.name in busy]
        stepper.change_lane(names[(names.index(stepper.step.lane) + direction) % len(names)])
        self.post_message(self.Moved())

    def action_toggle_all(self) -> None:
        if self.stepper is not None:
            self.stepper.toggle()
            self.post_message(self.Moved())

    def choose(self, entity: Control | Lane | int) -> bool:
        """Follow a click on an arrow, a lane's name or a step."""
        stepper = self.stepper
        if stepper is None or stepper.trace is None:
            return True
        if isinstance(entity, Control):
            stepper.move(entity.direction)
        elif isinstance(entity, Lane):
            stepper.change_lane(entity.name)
        elif (step := next((step for step in stepper.trace.steps if step.number == entity), None)) is not None:
            stepper.choose(step)
        self.post_message(self.Moved())
        return True

    def turn_wheel(self, notch: Notch) -> bool:
        """Go along the steps."""
        self.action_step(notch.direction)
        return True

    # The whole -------------------------------------------------------------------------------------------------------

    def draw(self, canvas: Canvas) -> None:
        stepper = self.stepper
        if stepper is None or stepper.trace is None:
            _draw_rule(canvas, 0, "Messages")
            canvas.put(2, 2, "◌ Tracing the messages …", "muted")
            return
        trace = stepper.trace
        failure = stepper.failure
        least, most = count_rows(trace)
        story = _wrap_story(stepper.world, failure, canvas.width - 3, max(2, canvas.height - FIXED_ROWS - least - 1))
        room = canvas.height - FIXED_ROWS - len(story)
        width = canvas.width - _measure_margin(stepper.world)
        picture = self._lay_out(trace, failure, max(least, min(most, room - STEP_ROWS)), width)
        rows = max(2, min(picture.height, room - 1))
        self._draw_title(canvas, stepper)
        self._draw_lanes(canvas, stepper, picture, rows)
        canvas.put(0, rows + 1, _join_fitting(list_meanings(picture), canvas.width - 1), "muted")
        if stepper.step is not None:
            _draw_step(canvas, stepper.world, trace, stepper.step, top=rows + 2, rows=room - rows)
        else:
            _draw_rule(canvas, rows + 2, "There has been no recent activity")
        for y, line in enumerate(story, canvas.height - len(story)):
            canvas.put(0, y, "┃", "bad")
            canvas.put(2, y, line, "strong")

    def _lay_out(self, trace: Trace, failure: Explanation | None, rows: int, width: int) -> Picture:
        """Return the picture. That of a failure is made as spacious as still fits."""
        if self._waves is None or self._waves[0] is not trace:
            self._waves = trace, build_waves(trace)
            self._left = None
        key = (self._waves[1], rows, width)
        if self._picture is None or self._picture[0][0] is not key[0] or self._picture[0][1:] != key[1:]:
            failed = failure.marked if failure is not None else ()
            styles = [Style(rows, failed=failed, spacing=max(2, width // CELLS_PER_SPACE))]
            if failure is not None and trace is failure.slice:
                styles = [Style(rows, failed=failed, spacing=spacing) for spacing in (12, 8, 5, 3, 2, 1)]
                styles.append(Style(rows, failed=failed, is_terse=True))
            for style in styles:
                picture = lay_out(trace, self._waves[1], style)
                if picture.width <= width:
                    break
            self._picture = key, picture
        return self._picture[1]

    def _draw_title(self, canvas: Canvas, stepper: Stepper) -> None:
        if stepper.shows_all:
            _draw_rule(canvas, 0, "All messages")
        else:
            _draw_rule(
                canvas,
                0,
                "Messages",
                "that led to the failure" if stepper.failure else "without heartbeats or idle timers",
            )
        offers = [f"{ALL_KEY} {'fewer' if stepper.shows_all else 'all'}", f"{name_key('go.panel')} members"]
        x = canvas.width - 1 - sum(len(offer) + 2 for offer in offers)
        for offer in offers:
            x = canvas.put(x, 0, f" {offer} ", "key", Offer(offer))

    # The lanes -------------------------------------------------------------------------------------------------------

    def _scroll(self, picture: Picture, step: Step | None, width: int, rows: int) -> int:
        """Move as little as keeps the selected step in view, and return the first column."""
        last = max(0, picture.width - width)
        left = last if self._left is None else self._left
        if step is not None and step.number in picture.positions:
            x, y = picture.positions[step.number]
            left = min(max(left, x + 2 * EDGE_CELLS - width), x - EDGE_CELLS)
            self._top = min(max(self._top, y + 1 - rows), y - 1)
        self._left = max(0, min(left, last))
        self._top = max(0, min(self._top, picture.height - rows))
        return self._left

    def _draw_lanes(self, canvas: Canvas, stepper: Stepper, picture: Picture, rows: int) -> None:
        margin = _measure_margin(stepper.world)
        width = canvas.width - margin
        left = self._scroll(picture, stepper.step, width, rows)
        sheet = Canvas(canvas.width, picture.height)
        for y in picture.lanes:
            sheet.put(margin, y, "─" * width, "border")
        step = stepper.step
        sent = (effect.message for effect in step.effects) if step is not None else ()
        lit = {*sent, *step.woken_by} if step is not None else set()
        in_view = [stroke for stroke in picture.strokes if _is_in_view(stroke, left, width)]
        for stroke in in_view:
            pen = self._choose_pen(stroke, stepper, is_lit=not lit.isdisjoint(stroke.messages))
            sheet.put(margin + stroke.x - left, stroke.y, stroke.text, pen, stroke.step)
        for y in range(picture.height):
            sheet.put(0, y, " " * margin, entity=picture.lanes.get(y, Control(-1)))
        bands = {stroke.y for stroke in in_view if stroke.role in ("barrier", "off")}
        for y in bands - picture.lanes.keys():
            sheet.put(0, y, f"{CUT} cut", "attack")
        for y, lane in picture.lanes.items():
            name = clip(insert_names(stepper.world, lane.name), margin - len(" liar"))
            end = sheet.put(0, y, name, "strong" if lane.is_honest else "bad")
            if lane.is_honest and y in bands:
                sheet.put(end + 1, y, "· off", "warning")
            elif not lane.is_honest:
                sheet.put(end + 1, y, "liar" if lane.host == lane.node else "twin", "muted")
        if left:
            sheet.put(0, 0, "◂ earlier", "key", Control(-1))
        if left + width < picture.width:
            sheet.put(canvas.width - len(LATER), 0, LATER, "key", Control(1))
        shown = [0, *range(1 + self._top, min(picture.height, self._top + rows))]
        for y, row in enumerate(shown[: canvas.height - 1], 1):
            canvas.rows[y] = sheet.rows[row]
            canvas.pens[y] = sheet.pens[row]
            canvas.entities |= {(x, y): entity for (x, at), entity in sheet.entities.items() if at == row}

    def _choose_pen(self, stroke: Stroke, stepper: Stepper, *, is_lit: bool) -> str:
        """Return a stroke's pen. ``is_lit`` says that the selected step has got or sent one of its messages."""
        failure = stepper.failure
        if stepper.step is not None and stroke.step == stepper.step.number and stroke.role != "conflict":
            return self.cursor_pen
        if is_lit and stroke.role in ("sent", "earlier", "line", "label"):
            return "title"
        if failure is None and stroke.at_us > stepper.session.cursor_us:
            return "stale"
        return PENS[stroke.role]


def _measure_margin(world: World) -> int:
    return max(ID_CELLS, measure_names(world)) + ROLE_CELLS


def _is_in_view(stroke: Stroke, left: int, width: int) -> bool:
    """Return whether to draw a stroke. The end of a label would mislead, and times leave room for ``later``."""
    if stroke.role == "time":
        return left <= stroke.x <= left + width - len(stroke.text) - len(LATER)
    reach = 0 if stroke.role == "label" else len(stroke.text)
    return left - reach <= stroke.x < left + width


def _draw_rule(canvas: Canvas, y: int, title: str, note: str = "") -> None:
    canvas.put(0, y, "─" * canvas.width, "border")
    end = canvas.put(1, y, f" {clip(title, max(1, canvas.width - 22))} ", "strong")
    if note:
        canvas.put(end, y, cut(f"{note} ", canvas.width - end - 20), "muted")


def _join_fitting(texts: Sequence[str], width: int) -> str:
    line = ""
    for text in texts:
        if cell_len(line) + cell_len(text) <= width:
            line += f"{text}  "
    return line


def _wrap_story(world: World, failure: Explanation | None, width: int, rows: int) -> list[str]:
    """Return the lines of a failure's explanation. If they don't fit, the last one says where the rest is."""
    if failure is None:
        return []
    lines = wrap(clean(describe_failure(world, failure), 2000), width)
    if len(lines) <= rows:
        return lines
    more = f" {name_key('thing.why')} more"
    return [*lines[: rows - 1], cut(f"{lines[rows - 1]} …", width - len(more)) + more]


def describe_failure(world: World, failure: Explanation) -> str:
    """Return all sentences of an explanation."""
    sentences = filter(None, (failure.headline, failure.reason, *failure.details))
    return insert_names(world, " ".join(sentences))


# The step ------------------------------------------------------------------------------------------------------------


def _draw_step(canvas: Canvas, world: World, trace: Trace, step: Step, *, top: int, rows: int) -> None:
    """Draw a step's title, and below it its facts and its source, side by side if the window is wide."""
    _draw_rule(canvas, top, name_step(world, step))
    moment = f" {format_seconds(step.at_us)} "
    x = canvas.put(canvas.width - len(moment) - 7, top, " ◂ ", "key", Control(-1))
    canvas.put(canvas.put(x, top, moment, "muted"), top, " ▸ ", "key", Control(1))
    facts = list_facts(world, trace, step)
    if step.line is None or rows < 2:
        _draw_facts(canvas, facts, top + 1, canvas.width - 2, rows)
    elif canvas.width >= SOURCE_FROM:
        middle = canvas.width // 2
        _draw_facts(canvas, facts, top + 1, middle - 2, rows)
        _draw_source(canvas, trace, step, left=middle, top=top + 1, rows=rows)
    else:
        source_rows = max(1, rows - len(facts))
        _draw_facts(canvas, facts, top + 1, canvas.width - 2, rows - source_rows)
        _draw_source(canvas, trace, step, left=0, top=top + 1 + rows - source_rows, rows=source_rows)


def _draw_facts(canvas: Canvas, facts: Sequence[Fact], top: int, width: int, rows: int) -> None:
    """Give each fact a row. If there are too few, they run on, and a sign says that some are left out."""
    wrapped = [
        fact._replace(text=line)
        for fact in facts[:rows]
        for line in wrap(clean(fact.text, width * rows), width - TOPIC_CELLS)
    ]
    facts = wrapped if max(len(facts), len(wrapped)) <= rows else facts
    has_own_rows = len(facts) <= rows
    more = f"{name_key('thing.why')} more"
    x, y = 1, top
    topic = ""
    for index, fact in enumerate(facts):
        lead = "" if fact.topic == topic else f"{fact.topic} "
        lead = fit(lead, TOPIC_CELLS) if has_own_rows else lead
        topic = fact.topic
        if index and y < top + rows - 1 and (has_own_rows or x + len(lead) + cell_len(fact.text) > width):
            x, y = 1, y + 1
        x = canvas.put(x, y, lead, "muted")
        text = clip(fact.text, width)
        is_followed = y == top + rows - 1 and index < len(facts) - 1
        reserved = TOPIC_CELLS + len(more) + 3 if is_followed else 0  # for the next topic, and the sign
        if x + cell_len(text) + reserved <= width + 1:
            x = canvas.put(x, y, text, fact.tone) + 2
            continue
        canvas.put(x, y, cut(text, width - x - len(more)), fact.tone)
        canvas.put(width + 1 - len(more), y, more, "key", Offer(more))
        if y == top + rows - 1:
            return
        x = width


def _draw_source(canvas: Canvas, trace: Trace, step: Step, *, left: int, top: int, rows: int) -> None:
    for y, (number, line) in enumerate(list_source(trace, step, rows), top):
        is_current = number == step.line
        text = f"{'▸' if is_current else ' '}{number:>4} {clip(line, canvas.width)}"
        canvas.put(left, y, fit(text, canvas.width - left), "tab" if is_current else "muted")
