"""A form of many parameters: one row for each, and one place for the focused field's help or error."""

from collections.abc import Sequence
from typing import Any

from rich.cells import cell_len
from textual.app import ComposeResult
from textual.content import Content
from textual.widget import Widget
from textual.widgets import Static

from app.base.text import clean
from app.run.advice import explain_beside_field
from app.terminal.shell.forms import Field, Form
from chain.errors import ChainroomError


class ParameterField(Field):
    """A field that is explained below the form, and marked while it is invalid."""

    def __init__(self, name: str, label: str, value: str, about: str, **options: Any) -> None:
        super().__init__(name, label, value, **options)
        self.about = about
        self.problem = ""
        self._mark = Static(classes="mark wrong")

    def compose(self) -> ComposeResult:
        """Yield label, control and mark."""
        yield from super().compose()
        yield self._mark

    def set_problem(self, problem: str) -> None:
        """Keep what is wrong with the value; empty if it is valid."""
        self.problem = problem
        self._mark.update("✖ invalid" if problem else "", layout=False)


class Heading(Widget):
    """A rule with the name of the fields below it."""

    ALLOW_SELECT = False
    DEFAULT_CSS = "Heading { height: 1; border-top: solid $line; border-title-color: $primary; }"

    def __init__(self, title: str) -> None:
        super().__init__()
        self.border_title = Content(f" {clean(title)} ")


class ParameterForm(Form):
    """Parameter fields under their headings. The foot says how many more there are below."""

    SCOPED_CSS = False  # a rule begins with the application's class
    DEFAULT_CSS = """
    ParameterForm { margin-bottom: 1; }
    ParameterForm > .lead { margin: 0; min-height: 3; }
    ParameterForm ParameterField { height: 1; margin-bottom: 0; }
    .-touched ParameterForm ParameterField { height: 2; }
    ParameterForm ParameterField > .entry { max-width: 48; }
    ParameterForm .mark { width: 10; height: 1; padding-left: 1; }
    ParameterForm _Foot { border-top: solid $line; border-title-align: right; border-title-color: $muted; }
    ParameterForm .field-help { min-height: 2; margin-right: 1; }
    ParameterForm _Foot .message { min-height: 0; }
    """

    def __init__(self, title: str, lead: str, rows: Sequence[ParameterField | Heading], **options: Any) -> None:
        self._about = Static(classes="field-help", markup=False)
        super().__init__(title, lead, rows, last=[self._about], **options)
        self._parameters = [row for row in rows if isinstance(row, ParameterField)]
        label_cells = max(cell_len(field.label) for field in self._parameters) + 2
        for field in self._parameters:
            field.caption.styles.width = label_cells

    def on_mount(self) -> None:
        """Give the message's row to the fields until there is a message."""
        self.show_message("")

    def show_message(self, text: str, *, is_good: bool = False) -> None:
        """Show a message about the whole form, below the help."""
        super().show_message(text, is_good=is_good)
        self.query_one(".message").display = bool(text)

    def show_problem(self, field: Field, error: ChainroomError | None) -> None:
        """Mark a field, and put its error in place of the help."""
        assert isinstance(field, ParameterField)
        problem = "" if error is None else explain_beside_field(error)
        if problem != field.problem:
            field.set_problem(problem)
            self._explain(field)

    def explain_focus(self) -> None:
        """Explain the field with the focus or, at the button, the first one that is invalid."""
        focused = (field for field in self._parameters if field.has_focus_within)
        invalid = (field for field in self._parameters if field.problem)
        self._explain(next(focused, None) or next(invalid, None))

    def _explain(self, field: ParameterField | None) -> None:
        if field is None:
            self._about.update("")
            return
        text = (clean(f"✖ {field.problem}", 300), "bold $error") if field.problem else field.about
        self._about.update(Content.assemble((f"{field.label}: ", "$muted"), text))
        self.call_after_refresh(self._keep_focus_in_view)

    def _keep_focus_in_view(self) -> None:
        """Scroll to the focused field, which a longer help may have covered."""
        if self._parameters[0].has_focus_within:
            self.scroll_home(animate=False, immediate=True)  # no key stops at the lead
        for field in self._parameters:
            if field.has_focus_within:
                self.scroll_to_widget(field, animate=False, immediate=True)
        self._count_hidden()

    def on_resize(self) -> None:
        """Follow the window's size."""
        self.call_after_refresh(self._keep_focus_in_view)

    def watch_virtual_size(self) -> None:
        """Follow the foot's height, which the help and the message change."""
        self.call_after_refresh(self._keep_focus_in_view)

    def watch_scroll_y(self, old_value: float, new_value: float) -> None:
        """Follow the scrolling."""
        super().watch_scroll_y(old_value, new_value)
        self._count_hidden()

    def _count_hidden(self) -> None:
        first_hidden_y = self.fields[-1].virtual_region.bottom - (self.max_scroll_y - round(self.scroll_y))
        count = sum(field.virtual_region.y >= first_hidden_y for field in self._parameters)
        self.foot.border_title = f" ↓ {count} more " if count else ""
