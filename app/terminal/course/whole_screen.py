"""The screen that a lesson with figures has to itself. It has none of the keys that change the run."""

from collections.abc import Callable, Sequence
from functools import partial
from math import inf
from typing import Final, cast

from rich.cells import cell_len
from textual import events, on
from textual.app import ComposeResult
from textual.containers import Vertical, VerticalScroll
from textual.content import Content
from textual.widgets import Static

from app.base.commands import get_command
from app.base.models import Bars, Invitation
from app.base.text import clean, cut
from app.course.gestures import find_control
from app.figures.model import COMMIT, Figure, Pick
from app.run.session import Session
from app.terminal.course.attempt import Attempt, driving, get_attempt
from app.terminal.course.lesson import ONLY_WATCHING, ask_lesson
from app.terminal.course.page import Page, build_page
from app.terminal.course.questions import has_more, turn_page
from app.terminal.figures.layout import Button, paint_figures
from app.terminal.figures.view import FigureView
from app.terminal.shell.presses import read_time_s
from app.terminal.shell.program import Program
from app.terminal.shell.run_screen import RunScreen
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.header import draw_way_back
from app.terminal.widgets.key_hints import Hint, KeyHints
from app.terminal.widgets.keys import bind
from chain.errors import ChainroomError

HELP_KEY: Final = get_command("go.lesson").key
BUTTON_KEY: Final = get_command("go.answer").key
OWN: Final = get_command("run.own")
TYPING_HELP_KEY: Final = "f2"
"""For help while letters go into a text."""
LEAD_ROWS: Final = 3
"""The least height of the text above a figure."""
LONG_LEAD_ROWS: Final = 4
"""In a short window, a text of so many rows or more is set as one paragraph."""
TALL: Final = 30
WIDEST: Final = 140
"""As in the screen's style sheet."""
SCROLLED_ROWS: Final = 3


class LessonHeader(CanvasWidget):
    """``chainroom  Transaction fees        O my network   step 1 of 3``."""

    DEFAULT_CSS = "LessonHeader { height: 1; }"
    texts = ("", "")
    way_back = ""

    def show_way_back(self, keys: str) -> None:
        """Name the keys that lead to the learner's own network."""
        if keys != self.way_back:
            self.way_back = keys
            self.redraw()

    def show(self, title: str, position: str) -> None:
        self.texts = (title, position)
        self.redraw()

    def draw(self, canvas: Canvas) -> None:
        title, position = self.texts
        x = canvas.put(0, 0, " chainroom ", "brand") + 1
        end = canvas.width - cell_len(position) - 1
        canvas.put(end, 0, position, "muted")
        end = draw_way_back(canvas, end - 2, self.way_back) + 1
        canvas.put(x, 0, cut(clean(title), end - x - 1), "strong")


class Words(Static):
    """A text that may be too long. Only its size tells, and button and key line depend on that."""

    def on_resize(self) -> None:
        self.call_after_refresh(cast("Program", self.app).show)


class Picture(CanvasWidget):
    """The figure of a story, which is only looked at."""

    figures: Sequence[Figure] = ()

    def show(self, figures: Sequence[Figure]) -> None:
        if figures != self.figures:
            self.figures = figures
            self.redraw()

    def draw(self, canvas: Canvas) -> None:
        paint_figures(canvas, self.figures, canvas.height, "")


class LessonScreen(RunScreen, inherit_bindings=False):
    """A lesson. Enter always goes on; the rest of the program is behind escape."""

    DEFAULT_CSS = """
    LessonScreen > #page { padding: 0 1; align-horizontal: center; }
    LessonScreen #page > * { max-width: 140; }
    LessonScreen #lead { height: auto; scrollbar-size-vertical: 1; }
    LessonScreen #reading { display: none; height: 1fr; scrollbar-size-vertical: 1; }
    LessonScreen #reading Static { max-width: 100; padding-right: 1; }
    LessonScreen.-reading #reading { display: block; }
    LessonScreen.-reading FigureView { height: 3; }
    LessonScreen Picture { display: none; height: 1fr; max-height: 20; }
    LessonScreen.-story #lead { display: none; }
    LessonScreen.-story Picture { display: block; }
    LessonScreen.-story #reading { height: auto; max-height: 55%; }
    LessonScreen.-story FigureView { height: 1; margin-top: 1; }
    """
    BINDINGS = [
        bind("escape", "back", "lesson.program", "Explore the network and the other screens"),
        bind(f"{HELP_KEY},{TYPING_HELP_KEY}", "help", "lesson.help", "Hints, Show me, undo, and other lessons"),
        bind(BUTTON_KEY, "go_on", "lesson.button", "Press the lesson's button"),
        bind(OWN.key, OWN.action, "lesson.own", OWN.title),
        bind("down,pagedown", "read(1)", "lesson.down", "Scroll the text down"),
        bind("up,pageup", "read(-1)", "lesson.up", "Scroll the text up"),
    ]

    def __init__(self) -> None:
        super().__init__(classes="-lesson")
        self.page = Page("")
        self.figure_view = FigureView()
        self.picture = Picture()
        self.figure_view.can_focus = True
        self._lead = Words(markup=False)
        self._lead.auto_links = False  # a term keeps the colour of its sentence
        self._above = VerticalScroll(self._lead, id="lead", can_focus=False)
        self._reading = VerticalScroll(Words(markup=False), id="reading", can_focus=False)
        self._stakes: object = None
        self.form = object()
        """Stands for what enter would do, so that the guard drops the second half of a double press."""
        self.shown_s = -inf
        """When that last changed, on the clock of Textual's events."""

    def compose(self) -> ComposeResult:
        """Yield the lesson between its header and the key line."""
        yield LessonHeader()
        with Vertical(id="page"):
            yield self._above
            yield self.picture
            yield self._reading
            yield self.figure_view
        yield KeyHints()
        yield Static(id="too-small", markup=False)

    def on_mount(self) -> None:
        """Show the lesson as soon as there is something to show it on."""
        self.call_later(self.app.show)

    # What is shown ----------------------------------------------------------------------------------------------------

    def show_bars(self, bars: Bars, lesson: Content | None = None, reminder: Content | None = None) -> None:
        """Leave out the bars of the program's views."""

    def show_invitation(self, invitation: Invitation | None) -> None:
        """Leave out the tour."""

    def show(self, session: Session) -> None:
        """Show the lesson as it is now, also in a window that is too small, where the keys still work."""
        attempt = get_attempt(session)
        if attempt is None or not attempt.has_screen:
            return
        before = self.page
        page = self.page = build_page(self.app, attempt)
        if page.position != before.position:
            self.query_one(LessonHeader).show(attempt.lesson.title, page.position)
            self.figure_view.forget()
        elif page.phase != before.phase:
            self.figure_view.reset_cursor()
        if (page.lead, page.reading) != (before.lead, before.reading):
            self._show_texts(page)
        if (stakes := (page.stakes, self.is_unread)) != self._stakes:
            self._stakes = stakes
            self.form = object()
            self.shown_s = read_time_s()
        self.picture.show(page.picture or ())
        self.figure_view.show(page.figures, Button("Read on") if self.is_unread else page.button)
        self.show_hints()

    @property
    def is_unread(self) -> bool:
        """Whether a story or a summary goes on below the screen. The button then turns the page."""
        return self.page.reading is not None and has_more(self._reading)

    def _show_texts(self, page: Page) -> None:
        """A short window has no empty row above a step's text, unless there is one to spare."""
        columns, rows = self.app.size
        width = max(1, min(columns - 2, WIDEST))
        is_crowded = rows < TALL and page.is_step
        texts = [_join(paragraphs, width, is_crowded=is_crowded) for paragraphs in (page.lead, *page.room)]
        height = max(text.get_height({}, width) for text in texts)
        gap = int(not is_crowded or height < LEAD_ROWS - 1)
        self._lead.update(Content("\n" * gap) + texts[0])
        most = max(LEAD_ROWS, rows // 4 + 1)
        self._above.styles.min_height = min(most, max(LEAD_ROWS + (rows >= TALL), height + gap))
        self._above.styles.max_height = most if page.is_step else None
        self.set_class(page.reading is not None, "-reading")
        self.set_class(page.picture is not None, "-story")
        self._reading.query_one(Static).update(page.reading or "")
        for text in (self._above, self._reading):
            text.scroll_home(animate=False, immediate=True)

    def on_resize(self, event: events.Resize) -> None:  # as in the base class
        """Fit the text to the new size. The base class handles the event, too."""
        if self.is_ready:
            self._show_texts(self.page)

    def show_hints(self) -> None:
        """Show the keys of the figure, or those of a dialog above it."""
        if self.app.screen is not self:
            super().show_hints()
            return
        hints = self.figure_view.list_hints()
        if self.page.reading is not None and self._reading.max_scroll_y:
            hints.insert(0, Hint("lesson.down", "↑↓", "scroll", "down"))
        elif self.page.is_step and self._above.max_scroll_y:
            key, press = ("pgdn", "pagedown") if has_more(self._above) else ("pgup", "pageup")
            hints.insert(0, Hint("lesson.down", key, "more text", press, is_pinned=True))
        if self.page.is_step and isinstance(self.figure_view.control, Pick) and COMMIT in self.figure_view.list_stops():
            hints.append(Hint("lesson.button", BUTTON_KEY, "done", BUTTON_KEY))
        is_typing = self.figure_view.has_class("typed")
        way_back = f"esc {OWN.key}" if is_typing else OWN.key
        self.query_one(LessonHeader).show_way_back(way_back if self.app.is_visiting else "")
        key = TYPING_HELP_KEY if is_typing else HELP_KEY
        hints.append(Hint("lesson.help", key, "hint" if self.page.has_hints else "more", key, is_pinned=True))
        hints.append(Hint("lesson.program", "esc", "network", "escape", is_pinned=True))
        self.query_one(KeyHints).show([] if self.app.is_following else hints)

    # What the learner does --------------------------------------------------------------------------------------------

    def _drive(self, act: Callable[[], object]) -> None:
        attempt = get_attempt(self.app.run_shown)
        if attempt is None or attempt.session.is_copy:
            self.app.show_notice(ONLY_WATCHING)
            return
        try:
            with driving(self.app, attempt):
                act()
        except ChainroomError as error:
            self.app.report(error)
        self.app.arrange_lesson()
        self.app.show()

    @on(FigureView.Touched)
    def on_touched(self, message: FigureView.Touched) -> None:
        """Use a control, unless it has gone. Picking what is picked already leads to the button."""
        control = find_control(self.page.figures, message.control_id)
        if control is None:
            return
        before = self.page
        self._drive(partial(self.page.use, control, message.value))
        is_repeated = isinstance(control, Pick) and control.is_on and self.page.figures == before.figures
        if is_repeated and COMMIT in self.figure_view.list_stops():
            self.figure_view.go_to(COMMIT)

    @on(FigureView.Committed)
    def action_go_on(self) -> None:
        """Press the button."""
        button = self.page.button
        if self.is_unread:
            turn_page(self._reading)
            self.app.show()
        elif button is not None and (button.is_ready or button.needs_gesture):
            self._drive(self.page.press)

    def action_back(self) -> None:
        """Leave for the program's views. A run that has just replaced this one, as for a class, must not undo that."""
        if (attempt := get_attempt(self.app.run_shown)) is not None:
            attempt.is_screen_due = False
        super().action_back()

    def action_help(self) -> None:
        """Offer help with the step, or the other lessons."""
        self.app.start(ask_lesson, self.app)

    def action_read(self, direction: int) -> None:
        """Scroll the text that is too long."""
        text = self._above if self.page.reading is None else self._reading
        text.scroll_relative(y=SCROLLED_ROWS * direction, animate=False, immediate=True)
        self.app.show()

    def on_key(self, event: events.Key) -> None:
        """Keep a digit that was meant for a figure from opening a view."""
        if event.key.isdigit():
            event.stop()
            event.prevent_default()


def _join(paragraphs: Sequence[Content], width: int, *, is_crowded: bool) -> Content:
    apart = Content("\n").join(paragraphs)
    together = Content(" ").join(paragraphs)
    saves_a_row = apart.get_height({}, width) > max(LONG_LEAD_ROWS - 1, together.get_height({}, width))
    return together if is_crowded and saves_a_row else apart


def arrange(app: Program, attempt: Attempt | None) -> None:
    """Open the lesson's screen when the lesson comes to need it, and close it when it no longer does.

    In between, the learner may leave it and come back.
    """
    screen = next((stacked for stacked in app.screen_stack if isinstance(stacked, LessonScreen)), None)
    if screen is app.screen and (attempt is None or not attempt.has_screen):
        app.pop_screen()
    if attempt is None:
        return
    if not attempt.has_screen:
        attempt.is_screen_due = True
    elif attempt.is_screen_due and not app.screen.is_modal:
        attempt.is_screen_due = False
        attempt.session.go_live()
        if screen is None:
            app.push_screen(LessonScreen())
