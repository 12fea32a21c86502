"""Common dialogs: choose from a list, enter a name, read or write a text."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Final

from rich.cells import cell_len
from textual import events, on
from textual.content import Content
from textual.timer import Timer
from textual.widgets import Input, OptionList
from textual.widgets.option_list import Option

from app.base.models import Choice
from app.base.search import Terms, search
from app.base.storage.import_export import propose_path, read_target, write_text
from app.base.text import clean, fit
from app.terminal.shell.clipboard_access import Copy
from app.terminal.shell.copy_notices import PROBABLY_COPIED
from app.terminal.shell.forms import Dialog, Field, Form, FormButton, Refused, Values
from app.terminal.widgets.description import Description
from app.terminal.widgets.filtering_list import NOTHING_FOUND
from app.terminal.widgets.keys import bind
from app.terminal.widgets.modal import fit_width
from app.terminal.widgets.plain_input import PlainArea, PlainInput
from chain.errors import ChainroomError, describe_error
from chain.wallet.secret import Secret

WIDTH: Final = 104
LINE_CELLS: Final = 71
"""Room for a title and its note in a window of 80 columns."""
TITLE_CELLS: Final = 30
"""Titles may take this much of it even if notes are truncated."""
SUBMIT_KEY: Final = "f2"
"""Submits a text of several lines, in which enter begins a new line."""
WRITE_KEY: Final = "w"
REST_S: Final = 0.25
"""Delay before the highlighted line is previewed."""


class NameDialog(Dialog):
    """Asks for a name.

    Returns it once ``take`` has applied it. If that raises ChainroomError, the dialog shows why and stays open.
    """

    def __init__(self, title: str, lead: str, value: str, take: Callable[[str], object], button: str = "OK") -> None:
        def act(values: Values) -> object:
            try:
                take(values["name"])
            except ChainroomError as error:
                raise Refused(describe_error(error)) from None
            return values["name"]

        super().__init__(Form(title=title, lead=lead, fields=[Field("name", "", value)], button=button, act=act))


class ChoiceDialog(Dialog):
    """A list to choose from.

    Returns the key of the selected line; lines without a key are headings. ``preview`` is called with the highlighted
    line's key. Typing filters the list. Below the list is the highlighted line's detail or, if lines are
    truncated, its note in full.
    """

    DEFAULT_CSS = """
    ChoiceDialog OptionList > .option-list--option-highlighted {
        color: $block-cursor-foreground; background: $block-cursor-background; text-style: $block-cursor-text-style;
    }
    """
    BINDINGS = [
        bind("down", "move('cursor_down')", "choice.down", "Next line"),
        bind("up", "move('cursor_up')", "choice.up", "Previous line"),
        bind("pagedown", "move('page_down')", "choice.pagedown", "One page down"),
        bind("pageup", "move('page_up')", "choice.pageup", "One page up"),
        # priority over the search field, which would only move its own cursor
        bind("home", "move('first')", "choice.first", "First line", priority=True),
        bind("end", "move('last')", "choice.last", "Last line", priority=True),
    ]
    LIST: type[OptionList] = OptionList

    def __init__(
        self,
        title: str,
        choices: Sequence[Choice],
        current: str = "",
        preview: Callable[[str], None] | None = None,
        hint: str = "",
        *,
        others: Sequence[FormButton] = (),
        lead: str = "",
    ) -> None:
        self._choices = tuple(choices)
        self._found: Sequence[Choice] = ()
        """The lines that are listed now."""
        self._current = current
        self._preview = preview
        self._list = self.LIST(compact=True, classes="entry")
        self._in_full = Description(classes="in-full")
        self._rest: Timer | None = None
        """Starts the preview."""
        self.moved_in: OptionList | None = None
        """The list, once the user has moved in it: the terminal's cursor then leaves the search field."""
        field = PlainInput(placeholder=hint or "type to search", compact=True, classes="entry search")
        fields = [field, self._list] if others else [field, self._list, self._in_full]
        last = [self._in_full] if others else []
        super().__init__(Form(title, lead, fields, others=others, width=WIDTH, last=last))

    def note_dropped(self, message: str) -> bool:
        """Say it below the list. A notice would move the lines that the user is aiming at."""
        if self._in_full.display:
            self._in_full.show(message)
        return self._in_full.display or super().note_dropped(message)

    def list_keys(self) -> list[tuple[str, str]]:
        """Return what enter does in the list, and the buttons' keys."""
        keys = super().list_keys()
        return keys if isinstance(self.focused, FormButton) else [("enter", "choose"), *keys]

    def on_mount(self) -> None:
        """Highlight the current value."""
        self._make_room_for_description()
        # The field must stay where it is while the list shrinks.
        self._list.styles.height = max(1, len(self._choices)) * (2 if self.app.get_gap() else 1)
        self.show_choices(self._choices, self._current)
        super().on_mount()

    @on(events.Resize)
    def _make_room_for_description(self) -> None:
        room = fit_width(WIDTH, self.app.size.width) - 8
        title_cells = _measure_titles(self._choices)
        self._in_full.display = any(
            choice.detail or cell_len(choice.title) > title_cells or cell_len(choice.note) > room - title_cells
            for choice in self._choices
        )

    def show_choices(self, choices: Sequence[Choice], current: str) -> None:
        """List all of these choices, and highlight the one with a key."""
        self._choices = tuple(choices)
        for field in self.query(PlainInput):
            with field.prevent(Input.Changed):
                field.clear()
        self._show("")
        if current in (choice.key for choice in self._choices if choice.key):
            self._list.highlighted = self._list.get_option_index(current)

    def _show(self, text: str) -> None:
        """List the choices that match a text."""
        self._in_full.show("")
        found = self.find(text) or [Choice("", NOTHING_FOUND)]
        gap = self.app.get_gap()
        title_cells = _measure_titles(found)
        options = []
        for choice in found:
            line = self.build_line(choice, title_cells) + gap
            is_disabled = not choice.key or not choice.is_possible
            options.append(Option(line, id=choice.key or None, disabled=is_disabled))
        self._found = found
        self._list.set_options(options)
        best = found[0]
        if text.strip() and best.key and not best.is_possible:  # enter must not choose another line instead
            self._in_full.show(f"{best.title}: {best.note}")
        else:
            self._list.action_first()

    def _get_key(self) -> str:
        option = self._list.highlighted_option
        return "" if option is None else option.id or ""

    def build_line(self, choice: Choice, title_cells: int) -> Content:
        """Return how a heading or a choice is drawn."""
        if not choice.key:
            return Content.styled(f"── {choice.title} ", "$muted")
        return Content.assemble(fit(clean(choice.title), title_cells), "  ", (clean(choice.note, 120), "dim"))

    def find(self, text: str) -> list[Choice]:
        """Return the lines that have every word of a text, the best first."""
        if not text.strip():
            return [*self._choices]
        lines = (choice for choice in self._choices if choice.key)
        return search(((line, Terms(line.title, line.more, f"{line.note} {line.detail}")) for line in lines), text)

    @on(Input.Changed)
    def on_search(self, event: Input.Changed) -> None:
        """Filter the list."""
        self.moved_in = None
        self._show(event.value)

    def action_move(self, where: str) -> None:
        """Move in the list while the search field keeps the focus."""
        self.moved_in = self._list
        getattr(self._list, f"action_{where}")()

    @on(Input.Submitted)
    def on_found(self) -> None:
        """Choose the highlighted line."""
        self._list.action_select()

    @on(OptionList.OptionHighlighted)
    def on_highlighted(self, message: OptionList.OptionHighlighted) -> None:
        """Show the line in full, and schedule its preview."""
        if self._list.highlighted is None:
            return  # the list has changed since
        chosen = next((choice for choice in self._found if choice.key and choice.key == message.option_id), None)
        self._in_full.show("" if chosen is None else self.describe(chosen))
        if self._preview is not None and chosen is not None:
            if self._rest is not None:
                self._rest.stop()
            self._rest = self.set_timer(REST_S, partial(self._preview, chosen.key))

    def describe(self, choice: Choice) -> str:
        """Return what is said below the list about the highlighted line."""
        return f"{choice.title}: {choice.detail or choice.note}"

    @on(OptionList.OptionSelected)
    def on_selected(self, message: OptionList.OptionSelected) -> None:
        """Choose the line."""
        self.choose(str(message.option_id))

    def choose(self, key: str) -> None:
        """Close with a line's key."""
        self.dismiss(key)

    def action_back(self) -> None:
        """Close, and undo the preview."""
        if self._rest is not None:
            self._rest.stop()
        if self._preview is not None and self._current:
            self._preview(self._current)
        super().action_back()


def _measure_titles(choices: Sequence[Choice]) -> int:
    """Return the width of the column of titles: that of the longest one, if the notes leave room for it."""
    lines = [choice for choice in choices if choice.key]
    longest_title = max((cell_len(clean(line.title)) for line in lines), default=0)
    longest_note = max((cell_len(clean(line.note)) for line in lines), default=0)
    return min(longest_title, max(TITLE_CELLS, LINE_CELLS - longest_note))


class TextDialog(Dialog):
    """A text to read, copy or save; with ``act``, a text to type or paste, and ``others`` as more buttons.

    ``extra`` is the title of another button for a text to read; it returns ``"extra"``.
    """

    def __init__(
        self,
        title: str,
        lead: str,
        text: str = "",
        button: str = "",
        act: Callable[[str], object] | None = None,
        *,
        file_name: str = "text.txt",
        extra: str = "",
        others: Sequence[FormButton] = (),
    ) -> None:
        area = PlainArea(text, name="text", read_only=act is None, soft_wrap=True, classes="entry")
        self.area = area
        if act is not None:
            area.move_cursor(area.document.end)
            super().__init__(
                Form(
                    title=title,
                    lead=lead,
                    fields=[area],
                    button=button,
                    act=lambda values: act(values["text"]),
                    others=others,
                    key=SUBMIT_KEY,
                    width=100,
                )
            )
            return
        secret = Secret(text)
        others = [
            *others,
            FormButton("Write to a file", lambda _: self._write(file_name, secret), WRITE_KEY),
            FormButton("Copy", lambda _: self._copy(secret), "y", variant="primary"),
        ]
        if extra:
            others.insert(0, FormButton(extra, lambda _: "extra", "r"))
        super().__init__(Form(title, lead, [area], others=others, width=100))

    def _copy(self, text: Secret[str]) -> None:
        def report(copy: Copy) -> None:
            doubt = f"{PROBABLY_COPIED} it. If pasting doesn't work, write the text to a file. {copy.advice}"
            if self.is_active:  # the answer may come after the dialog was closed
                self.form.show_message("Copied." if copy.is_certain else doubt.strip(), is_good=True)

        self.app.clipboards.copy(text.reveal(), report)

    def _write(self, file_name: str, text: Secret[str]) -> None:
        self.app.push_screen(build_save_dialog(file_name, text.reveal()))


def build_save_dialog(
    file_name: str, text: str | Callable[[], str], message: str = "The file was saved as {}.", lead: str = ""
) -> Dialog:
    """Return a dialog that writes a text to a new file, and tells its path. A function returns the text then."""

    def write(path: str) -> None:
        dialog.app.show_notice(message.format(write_text(path, read())))

    read = Secret(text).reveal if isinstance(text, str) else text
    dialog = build_path_dialog(file_name, write, lead)
    return dialog


def build_path_dialog(file_name: str, write: Callable[[str], None], lead: str = "") -> Dialog:
    """Return a dialog that asks for the path of a new file, and passes it to ``write``."""

    def act(values: Values) -> None:
        write(str(read_target(values["path"], file_name)))

    lead = f"{lead} Existing files are never overwritten. On this computer, only you can read the new file."
    field = Field("path", "file", str(propose_path(file_name)))
    return Dialog(Form(title="Write to a file", lead=lead.lstrip(), fields=[field], button="Write", act=act))
