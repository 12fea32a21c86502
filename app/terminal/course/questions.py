"""The dialogs that ask something in a lesson: its questions, a step's form, and the summary at its end."""

from collections.abc import Callable, Sequence
from typing import Final

from textual import on
from textual.containers import VerticalScroll
from textual.content import Content
from textual.widget import Widget
from textual.widgets import OptionList, Static

from app.base.text import clean_lines
from app.course.lesson import Question, StepInput, Story, Values
from app.course.story import Piece, describe_story
from app.course.view import ResultView, StepView, SummaryView
from app.run.session import Asked
from app.terminal.course.column import link_terms
from app.terminal.shell.forms import Dialog, Field, Form
from app.terminal.widgets.filtering_list import FilteringList
from app.terminal.widgets.keys import bind

GUESS_NOTE: Final = "You will find out at the end whether you guessed correctly."
REVIEW_NOTE: Final = "You can answer only once."


class OptionsForm(Form):
    """A text and some options, of which one is chosen. ``choose`` takes its index, and acts like a form's action."""

    DEFAULT_CSS = """
    OptionsForm OptionList { text-wrap: wrap; margin-bottom: 1; }
    """

    def __init__(
        self, title: str, lead: str | Content, options: Sequence[str | Content], choose: Callable[[int], object]
    ) -> None:
        self._options = options
        self._choose = choose
        super().__init__(title, lead, [FilteringList(compact=True, classes="entry")])

    def on_mount(self) -> None:
        """List the options."""
        assert isinstance(self.screen, Dialog)
        gap = self.screen.app.get_gap()
        options = self.query_one(OptionList)
        options.set_options(Content.assemble(option, gap) for option in self._options)
        options.action_first()

    def show_message(self, text: str, *, is_good: bool = False) -> None:
        """Show why the choice was refused. Otherwise the foot stays hidden, since it has no buttons."""
        super().show_message(text, is_good=is_good)
        self.query_one("_Foot").display = bool(text)

    @on(OptionList.OptionSelected)
    def on_selected(self, message: OptionList.OptionSelected) -> None:
        """Act on the selected option."""
        self.do(lambda _: self._choose(message.option_index))


class ScrollingText(VerticalScroll):
    """A text in a form, which takes the focus so that the arrow keys scroll it."""

    DEFAULT_CSS = """
    ScrollingText { height: auto; max-height: 70vh; margin-top: 1; scrollbar-size-vertical: 1; }
    ScrollingText Static { padding-right: 1; }
    """

    def __init__(self, text: Content) -> None:
        super().__init__(Static(text), classes="entry")


def has_more(text: Widget) -> bool:
    """Return whether a text goes on below its last visible row."""
    return text.scroll_target_y < text.max_scroll_y


def turn_page(text: Widget, direction: int = 1) -> None:
    """Scroll a text by all but one of its visible rows."""
    text.scroll_relative(y=direction * max(1, text.size.height - 1), animate=False, immediate=True)


class GuessDialog(Dialog):
    """A lesson's or the teacher's question. Returns the index of the chosen answer."""

    def __init__(self, question: Question | Asked, title: str = "Your guess", note: str = "") -> None:
        if isinstance(question, Asked):
            note = "You can change your answer until your teacher shows all votes."
        note = note or GUESS_NOTE
        lead = Content.assemble((question.ask, "bold"), "\n\n", (note, "$muted"))
        super().__init__(OptionsForm(title, lead, question.answers, lambda index: index))


def build_step_form(step: StepView, submit: Callable[[Values], object], entered: Values) -> Form:
    """Return the form that asks for a step's next input. After the last one, ``submit`` gets them all."""
    assert step.form is not None
    title = step.form.label
    inputs = step.form.inputs
    field = inputs[len(entered)]

    def go_on(entry: str) -> object:
        values = entered | {field.key: entry}
        if len(values) < len(inputs):
            return build_step_form(step, submit, values)
        submit(values)
        return True

    lines = [Content.assemble((f"{step.text} ", "$muted"), step.task)]
    lines += (Content.styled(f"Hint: {hint}", "$warning") for hint in step.hints[-1:])
    lines.append(Content())
    for done in inputs[: len(entered)]:
        entry = entered[done.key]
        answer = done.choices[done.keys.index(entry)] if done.choices else entry
        lines.append(Content.styled(f"{done.label.rstrip(':?')}: {answer}", "$muted"))
    if field.shows:
        lines.append(Content(f"{field.shows}\n"))
    lead = Content("\n").join([*lines, Content.styled(field.label, "bold")])
    if field.choices:
        return OptionsForm(title, lead, field.choices, lambda index: go_on(field.keys[index]))
    number = StepInput(field.key, field.label, field.min or 0, field.max or 0)
    box = Field(field.key, "", hint=f"a whole number from {field.min} to {field.max}")
    button = "Next" if len(entered) + 1 < len(inputs) else title
    return Form(title, lead, [box], button, act=lambda values: go_on(number.parse(values[field.key])))


class SummaryDialog(Dialog):
    """The answers to a lesson's questions, and its background. Returns True to go on to the next lesson."""

    BINDINGS = [bind("enter", "go_on", "summary.next", "Next lesson")]

    def __init__(self, title: str, summary: SummaryView) -> None:
        text = self._text = ScrollingText(build_summary(summary))
        title = f"{title} · {summary.mark or 'complete'}"
        super().__init__(Form(title, "", [text], "Next lesson", way_back="↑ ↓ scroll · esc back"))

    def action_go_on(self) -> None:
        """Press the button while the text has the focus, once all of it has been seen."""
        if has_more(self._text):
            turn_page(self._text)
        else:
            self.form.submit()


def build_story(story: Story) -> Content:
    """Return the paragraphs of a story, with its new terms in bold."""

    def style(piece: Piece) -> Content:
        return Content.styled(clean_lines(piece.words), "bold $primary" if piece.is_term else "")

    return Content("\n\n").join(Content().join(map(style, pieces)) for pieces in describe_story(story).paragraphs)


def build_summary(summary: SummaryView) -> Content:
    """Return where points were lost, the answers to a lesson's questions, and its background."""
    paragraphs = [Content.styled(summary.losses, "$muted")] if summary.losses else []
    paragraphs += (_build_verdict(result) for result in (summary.review, summary.guess) if result is not None)
    if summary.background:
        paragraphs.append(Content.styled("In the real world", "bold $primary"))
    paragraphs += map(link_terms, summary.background)
    return Content("\n\n").join(paragraphs)


def _build_verdict(result: ResultView) -> Content:
    lines = [Content.styled(result.ask, "bold")]
    if result.own is not None and result.own != result.right:
        lines.append(Content.styled(f"✗ You said: {result.answers[result.own]}", "$error"))
    lines.append(Content.styled(f"✓ {result.answers[result.right]}", "$success"))
    lines.append(link_terms(result.reveal))
    return Content("\n").join(lines)
