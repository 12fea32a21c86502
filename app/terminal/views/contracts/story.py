"""The panel for a story: a headline, numbers, charts, and a drawing or a figure.

The drawing or figure spans the full width below the numbers. Charts appear only if there is room for them. The
last row says what the chain can't know. An audience gets the picture at its full size, and only the main numbers.
Where there is no story, the panel has cards of what contracts can do, or the texts about one of the library.
A card's contract has a stage above its calls.
"""

from collections.abc import Mapping
from typing import Final

from textual import events, getters
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.reactive import reactive
from textual.widget import Widget
from textual.widgets import Static

from app.base.models import Line
from app.base.text import clean, wrap
from app.terminal.figures.layout import import_painter
from app.terminal.figures.view import FigureView
from app.terminal.shell.arrows import ARROW_BINDINGS, ArrowSteps
from app.terminal.views.contracts.about import AboutPanel
from app.terminal.views.contracts.cards import ContractCards
from app.terminal.views.contracts.stage import Stage, Staged
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.charts import LineChart
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.keys import bind
from app.terminal.widgets.prose import PROSE_CELLS
from app.terminal.widgets.run_memory import OfRun
from app.terminal.widgets.scrolled import ScrolledWidget
from app.views.contracts.reader import Chart, Story

MAX_CELLS: Final = 200


class Drawing(ScrolledWidget, CanvasWidget, can_focus=True):
    """A text drawing."""

    BINDINGS = [
        bind("up", "scroll_lines(-1)", "drawing.up", "Scroll up"),
        bind("down", "scroll_lines(1)", "drawing.down", "Scroll down"),
        bind("pageup", "scroll_lines(-8)", "drawing.page-up", "Scroll up one page"),
        bind("pagedown", "scroll_lines(8)", "drawing.page-down", "Scroll down one page"),
    ]
    lines: reactive[tuple[Line, ...]] = reactive(())
    is_centred: reactive[bool] = reactive(False)

    def show(self, lines: tuple[Line, ...]) -> None:
        """Update the drawing and keep the scroll position."""
        self.lines = lines

    def draw(self, canvas: Canvas) -> None:
        first = self.place_view(len(self.lines), canvas.height)
        left = 1
        top = 0
        if self.is_centred:
            width = max((len("".join(text for text, _ in line).rstrip()) for line in self.lines), default=0)
            left = max(left, (canvas.width - width) // 2)
            top = max(top, (canvas.height - len(self.lines)) // 2)
        for y, line in enumerate(self.lines[first : first + canvas.height], top):
            x = left
            for text, tone in line:
                x = canvas.put(x, y, clean(text, MAX_CELLS), tone)
        if first:
            canvas.put(canvas.width - 1, 0, "↑", "accent")
        if first + canvas.height < len(self.lines):
            canvas.put(canvas.width - 1, canvas.height - 1, "↓", "accent")

    def action_scroll_lines(self, step: int) -> None:
        if self.scroll_rows(step):
            self.hold_view()


MAX_CHARTS: Final = 2
LEAST_NUMBERS: Final = 2
"""Minimum rows of numbers beside a drawing."""
ROWS_A_CHART: Final = 6
"""Minimum height of a chart; shorter ones are hidden."""
ROWS_A_WIDE_CHART: Final = 9
"""Rows that must be left below all numbers for a single chart to move there."""
LEAST_CELLS: Final = 70
"""Minimum panel width for charts beside the numbers."""


class Told(ArrowSteps, Vertical):
    """The parts of a story. Where it has buttons, the arrows lead between them and the list."""

    BINDINGS = [*ARROW_BINDINGS]

    def keeps_arrow(self, focused: Widget, arrow: str) -> bool:
        if not self.query_one(Stage).list_buttons():
            return True
        if isinstance(focused, FieldList) and arrow == "up":
            return focused.cursor > 0
        return super().keeps_arrow(focused, arrow)


class StoryPanel(Vertical):
    """A story: a headline, numbers, charts, and a drawing or a figure."""

    SCOPED_CSS = False  # a rule matches a class of the screen
    DEFAULT_CSS = """
    StoryPanel #story-headline { height: auto; max-height: 3; padding: 0 1; text-style: bold; color: $accent; }
    StoryPanel #story-numbers { height: 1fr; }
    StoryPanel FieldList { width: 1fr; min-width: 45; max-width: 78; height: 1fr; }
    StoryPanel #story-right { width: 1fr; height: 1fr; }
    StoryPanel LineChart { height: 1fr; border-top: solid $line; border-title-color: $muted; }
    StoryPanel Drawing { height: 1; border-top: solid $line; }
    StoryPanel Drawing:focus { border-top: solid $primary; }
    StoryPanel #story-caption { height: auto; padding: 0 1; color: $muted; }
    StoryPanel #story-caveat { height: auto; padding: 0 1; color: $warning; }
    StoryPanel.-stacked #story-numbers { layout: vertical; }
    StoryPanel.-staged FieldList { max-width: 96; }
    StoryPanel.-plain #story-right { display: none; }
    StoryPanel > #story-told, StoryPanel > ContractCards, StoryPanel > #story-about { height: 1fr; }
    StoryPanel > #story-about { max-width: 100%; }
    StoryPanel.-cards #story-headline { height: 2; }
    .-short StoryPanel.-cards #story-headline { display: none; }
    """
    numbers = getters.query_one("#story-told FieldList", FieldList)
    _story: OfRun[Story | None] = None
    _has_audience = False
    _value = 0
    """Where the figure has been dragged to."""

    def compose(self) -> ComposeResult:
        yield Static(id="story-headline", classes="prose", markup=False)
        with Told(id="story-told"):
            yield Stage()
            with Horizontal(id="story-numbers"):
                yield FieldList(empty="No data yet")
                with Vertical(id="story-right"):
                    for index in range(MAX_CHARTS):
                        yield LineChart(id=f"story-chart-{index}")
            yield Drawing(id="story-drawing")
            yield FigureView(has_foot=False)
            yield Static(id="story-caption", classes="prose", markup=False)
            yield Static(id="story-caveat", classes="prose", markup=False)
        yield ContractCards(id="contracts-cards", classes="entry")
        yield AboutPanel(id="story-about", empty="")

    def _turn_to(self, part: Widget, headline: str) -> None:
        """Show one of the three parts below the headline. It takes over the focus from the one that goes."""
        title, *parts = self.query_children()
        assert isinstance(title, Static)
        if title.content != (headline := clean(headline, 300)):
            title.update(headline)
        # A hidden part keeps the focus for a moment. Taking it over again would undo a later move.
        had_focus = any(other.display and other.has_focus_within for other in parts if other is not part)
        for other in parts:
            other.display = other is part
        self.set_class(isinstance(part, ContractCards), "-cards")
        if had_focus:
            (part if part.can_focus else self.numbers).focus()

    def enter(self) -> None:
        """Focus the first button of the story, or else its list."""
        self.screen.set_focus(self.query_one(Stage).find_entry() or self.numbers)

    def _show_stage(self, staged: Staged | None) -> None:
        """Update the stage. A button that goes hands the focus on."""
        stage = self.query_one(Stage)
        focused = self.screen.focused
        had_focus = focused in stage.list_buttons()
        stage.show(staged)
        stage.fit(self.size.height)
        self.set_class(staged is not None, "-staged")
        if had_focus and focused not in stage.list_buttons():
            self.enter()

    def show_cards(self, headline: str) -> None:
        self._turn_to(self.query_one(ContractCards), headline)

    def show_texts(self, headline: str, texts: Mapping[str, str]) -> None:
        about = self.query_one(AboutPanel)
        about.show_about((), texts)
        self._turn_to(about, headline)

    def show(self, story: Story, *, has_audience: bool = False, staged: Staged | None = None) -> None:
        self._turn_to(self.query_one("#story-told"), story.headline)
        self._show_stage(staged)
        if has_audience and story.main_fields is not None:
            fields = tuple(field for field in story.fields if field.key in story.main_fields)
            story = story._replace(fields=fields, charts=story.charts[:1])
        if (story, has_audience) == (self._story, self._has_audience):
            return
        if self._story is None or story.first_figure != self._story.first_figure:
            self._value = story.first_figure
        self._story = story
        self._has_audience = has_audience
        caveat = self.query_one("#story-caveat", Static)
        caveat.update(story.caveat)
        caveat.display = bool(story.caveat)
        self.numbers.show(story.fields)
        for index in range(MAX_CHARTS):
            chart = self.query_one(f"#story-chart-{index}", LineChart)
            if index < len(story.charts):
                _show_chart(chart, story.charts[index])
        self._show_figure()
        self._divide()

    def _show_figure(self) -> None:
        figures = self._story.figures if self._story else ()
        self._value = max(0, min(self._value, len(figures) - 1))
        shown = figures[self._value : self._value + 1]
        self.query_one(FigureView).show(shown)
        self.query_one("#story-caption", Static).update(shown[0].sentence if shown else "")

    def on_figure_view_touched(self, event: FigureView.Touched) -> None:
        """Drag through the figures."""
        event.stop()
        self._value = int(event.value)
        self._show_figure()
        self._divide()

    def on_resize(self, event: events.Resize) -> None:
        self.query_one(Stage).fit(self.size.height)
        self._divide()

    def _divide(self) -> None:
        """Divide the height between drawing or figure, numbers and charts."""
        story = self._story
        drawing = self.query_one(Drawing)
        drawing.display = story is not None and bool(story.drawing)
        figure = self.query_one(FigureView)
        figure.display = self.query_one("#story-caption").display = story is not None and bool(story.figures)
        if story is None:
            return
        rows = self.size.height - sum(self._count_rows(text) for text in (story.headline, story.caveat))
        has_numbers = bool(story.fields or story.charts) or not self._has_audience
        self.query_one("#story-numbers").display = has_numbers
        drawing.is_centred = not has_numbers
        if drawing.display:
            third = self.size.height // 3
            others = third if story.charts and not self._has_audience else min(len(story.fields), third)
            room = rows - (others if self._has_audience else max(others, LEAST_NUMBERS))
            lines = story.drawing if len(story.drawing) < room else story.small_drawing or story.drawing
            drawing.show(lines)
            height = max(2, min(len(lines) + 1, room) if has_numbers else rows)
            drawing.styles.height = height
            rows -= height
        for shown in figure.figures:
            rows -= self._count_rows(shown.sentence)
            needed = import_painter(shown).count_rows(shown, self.size.width)
            spare = 0 if story.charts else rows - len(story.fields)
            height = max(1, min(max(needed, spare), rows - LEAST_NUMBERS))
            figure.styles.height = height
            rows -= height
        charts = min(len(story.charts), rows // ROWS_A_CHART) if self.size.width >= LEAST_CELLS else 0
        is_second = self._has_audience and drawing.display  # then it has the whole width, or is too small to read
        least = ROWS_A_CHART if is_second else ROWS_A_WIDE_CHART
        is_stacked = len(story.charts) == 1 and rows - len(story.fields) >= least
        charts = 0 if is_second and not is_stacked else charts
        self.set_class(is_stacked, "-stacked")
        self.numbers.styles.height = len(story.fields) if is_stacked else None
        self.set_class(charts == 0, "-plain")
        for index, chart in enumerate(self.query(LineChart)):
            chart.display = index < charts

    def _count_rows(self, text: str) -> int:
        width = min(self.size.width, PROSE_CELLS) if self.screen.has_class("-wide") else self.size.width
        return len(wrap(text, width - 2)) if text else 0


def _show_chart(chart: LineChart, model: Chart) -> None:
    chart.border_title = clean(model.title, 60)
    chart.x_label = model.x_label
    chart.y_label = model.unit
    chart.y_range = model.y_range
    chart.is_area = model.is_area
    chart.show(model.series, model.markers)
