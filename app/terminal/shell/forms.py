"""Dialogs: a ``Form`` defines the fields and the action, a ``Dialog`` shows it over the live screen.

A form runs its own action (``act``) and closes only if that succeeds; errors appear at the field. The dialog returns
the result of ``act``. If that is another form, it replaces this one, and escape goes back. Slow work, such as deriving
a key from a password, is awaited; until it is done, enter and escape are ignored.

Secrets are never shown or copied, leave their field only as ``Secret``, and are cleared after every attempt.
"""

import unicodedata
from collections.abc import Callable, Sequence
from inspect import isawaitable
from typing import Any, Final

from textual import events, on, work
from textual.actions import SkipAction
from textual.app import ComposeResult
from textual.containers import Horizontal, VerticalScroll
from textual.content import Content
from textual.geometry import Offset, Size
from textual.layout import DockArrangeResult, WidgetPlacement
from textual.widget import Widget
from textual.widgets import Button, Input, Label, Static, TextArea

from app.base.commands import COMMANDS, GLOBAL, MENU, get_command, get_key
from app.base.models import Explanation
from app.base.storage.passwords import PastedSecret
from app.base.text import clean, list_offers
from app.run.advice import explain_mistake
from app.terminal.shell.accessibility import takes_letters
from app.terminal.shell.arrows import ARROW_BINDINGS, FORWARDS, VERTICAL, is_arrow_needed
from app.terminal.shell.presses import MOMENT_S, is_unread, read_time_s
from app.terminal.shell.program import Program
from app.terminal.widgets.buttons import ENTER, KeyButton
from app.terminal.widgets.filtering_list import DropDown
from app.terminal.widgets.internals import FocusedLast, get_border_title
from app.terminal.widgets.keys import bind, build_way_back
from app.terminal.widgets.modal import Modal
from app.terminal.widgets.plain_input import PlainInput
from chain.errors import ChainroomError, InvalidInput
from chain.wallet.secret import Secret

TALL_ROWS: Final = 30
MENU_KEYS: Final = f"{get_command(MENU).key},{get_command('app.palette').key}"
TAB_BINDINGS: Final = (
    bind("tab", "app.focus_next", "field.next", "Next field", priority=True),
    bind("shift+tab", "app.focus_previous", "field.last", "Previous field", priority=True),
)
"""Priority bindings, so that fast typing after tab goes to the next field."""


class Refused(ChainroomError):
    """An action failed: the reason as a sentence, and the field that caused it."""

    def __init__(self, message: str, thing: str = "") -> None:
        super().__init__(message)
        self.thing = thing


Values = dict[str, Any]
"""Input by field name: stripped text, or ``Secret`` for hidden fields."""
Act = Callable[[Values], object]


class SecretInput(PlainInput):
    """An input whose content can't be seen or copied."""

    def __init__(self, **options: Any) -> None:
        options.setdefault("select_on_focus", False)
        super().__init__(password=True, **options)
        self._paste: PastedSecret | None = None
        """The latest paste that earlier versions read differently."""

    def read_paste(self, text: str) -> str:
        """Also keep the reading of versions up to 0.13.0, with which a wallet may have been made."""
        line = super().read_paste(text)
        former = " ".join(text.splitlines())
        self._paste = PastedSecret(line, former) if line and line != former else None
        return line

    def watch_value(self, value: str) -> None:
        """Forget a paste together with the text."""
        super().watch_value(value)
        if not value:
            self._paste = None

    def read(self) -> Secret[str]:
        """Return the content. If earlier versions would have had another one, it is a ``PastedSecret``."""
        if self._paste is not None:
            pasted = self._paste.reveal()
            former = self._paste.former.reveal()
            if pasted in self.value and former not in self.value:
                return PastedSecret(self.value, self.value.replace(pasted, former))
        return Secret(self.value)

    def action_copy(self) -> None:
        """Keep secrets off the clipboard."""
        raise SkipAction

    action_cut = action_copy


class Field(Horizontal):
    """A line of a form: a label, and an input or a selection."""

    def __init__(
        self,
        name: str,
        label: str,
        value: str = "",
        hint: str = "",
        is_secret: bool = False,
        *,
        is_optional: bool = False,
        choices: Sequence[tuple[str, str]] = (),
        check: Act | None = None,
        **options: Any,
    ) -> None:
        """``hint`` describes the input in words, so it can't be mistaken for a value. ``choices`` are (text, value).

        ``check`` raises an error for invalid input. It runs during typing and before the form's action.
        """
        super().__init__(name=name)
        self.label = label
        self.caption = Label(Content(label))
        self.check = check
        self.is_optional = is_optional
        options = {"id": name.replace(".", "-"), "classes": "entry", "compact": True, **options}
        self.control: Input | DropDown
        if choices:
            self.control = DropDown(choices, value, **options)
        elif is_secret:
            self.control = SecretInput(placeholder=hint, **options)
        else:
            self.control = PlainInput(value, placeholder=hint, is_in_form=True, **options)

    def compose(self) -> ComposeResult:
        """Yield label and control."""
        if self.label:
            yield self.caption
        yield self.control

    @property
    def excess(self) -> str:
        """What to say if its text is too long; otherwise empty."""
        return self.control.excess if isinstance(self.control, PlainInput) else ""

    def read(self) -> str | Secret[str]:
        """Return the field's value."""
        return self.control.read() if isinstance(self.control, SecretInput) else str(self.control.value).strip()


class FormButton(KeyButton):
    """A button of a form. The dialog closes with the result of ``act`` unless that is None."""

    def __init__(self, title: str, act: Act, key: str = "", *, compact: bool = False, **options: Any) -> None:
        """A ``compact`` button has one row even on a touch screen."""
        super().__init__(title, key, is_tall_for_touch=not compact, **options)
        self.act = act


class _Buttons(Horizontal):
    """A row of buttons. Those that don't fit go on in the next row."""

    _room = 0

    def arrange(self, size: Size, optimal: bool = False) -> DockArrangeResult:
        """Keep the width for ``process_layout``."""
        self._room = size.width
        return super().arrange(size, optimal)

    def process_layout(self, placements: list[WidgetPlacement]) -> list[WidgetPlacement]:
        """Break the row."""
        shift = Offset()
        wrapped: list[WidgetPlacement] = []
        for button in placements:
            if wrapped and button.region.right + shift.x > self._room:
                shift = Offset(placements[0].region.x - button.region.x, shift.y + button.region.height)
            wrapped.append(button._replace(region=button.region.translate(shift)))
        return wrapped


class _Foot(FocusedLast):
    """The message and buttons, which stay in place when the fields scroll.

    By position, tab would come here before fields that are scrolled out of view.
    """


class Form(VerticalScroll, can_focus=False):
    """Fields or other widgets, with an error line and buttons below."""

    is_busy = False
    """Whether an action is running. Enter and escape are ignored meanwhile."""
    DEFAULT_CSS = """
    Form {
        width: 76; height: auto; max-height: 100%; padding: 0 2; scrollbar-size-vertical: 1;
        background: $surface; border: round $primary; border-title-color: $primary; border-title-style: bold;
        border-subtitle-color: $muted;
    }
    Form Static { height: auto; }
    Form .lead { margin: 1 1 1 0; }
    Form .wrong { color: $error; }
    Form .good { color: $success; }
    Form _Foot { dock: bottom; height: auto; }
    Form _Foot .lead { margin: 1 1 0 0; }
    Form .message { color: $error; text-style: bold; min-height: 1; }
    Form .message.-good { color: $success; }
    Form .buttons { height: auto; align-horizontal: right; }
    Form .buttons Button { margin-left: 1; min-width: 8; }
    Form OptionList {
        background: $surface; text-wrap: nowrap; text-overflow: ellipsis; max-height: 100%;
        scrollbar-size-vertical: 1;
    }
    Form DropDown > SelectOverlay { min-width: 36; max-height: 12; background: $panel; constrain: inside inside; }
    Form PlainArea { height: 14; }
    Form > .search { dock: top; }
    Form .in-full { height: 2; margin-right: 1; color: $foreground; }
    Form > .in-full { dock: bottom; }
    Form > PlainInput, Field PlainInput, Form SelectCurrent { width: 1fr; padding: 0 1; background: $panel; }
    Field { height: auto; margin-bottom: 1; }
    Field Label { width: 20; color: $muted; }
    Field Select { width: 1fr; }
    Field SelectCurrent Static#label { height: 1; text-wrap: nowrap; text-overflow: ellipsis; }
    """

    def __init__(
        self,
        title: str,
        lead: str | Content = "",
        fields: Sequence[Widget] = (),
        button: str = "",
        act: Act = lambda _: True,
        others: Sequence[FormButton] = (),
        *,
        way_back: str = "esc back",
        width: int = 76,
        is_private: bool = False,
        key: str = ENTER,
        variant: str = "primary",
        result: object = None,
        last: Sequence[Widget] = (),
        why: Callable[[], Explanation] | None = None,
    ) -> None:
        """``is_private`` hides the screen behind the dialog. ``result`` is returned if the user leaves at this step.

        ``last`` are widgets that stay beside the buttons while the rest scrolls. ``why`` answers ``?``.
        """
        super().__init__()
        self.border_title = Content(clean(title))
        self.border_subtitle = build_way_back(way_back, "screen.back")
        self.styles.width = width
        self.lead = lead
        self.fields = tuple(fields)
        self.is_private = is_private
        self.result = result
        self.last = last
        self.why = why
        self.foot = _Foot()
        self.main = FormButton(button, act, key, variant=variant)
        self.buttons = (*others, self.main) if button else tuple(others)

    def compose(self) -> ComposeResult:
        """Yield the lead, the fields and the foot."""
        if self.lead:
            yield Static(self.lead, classes="lead", markup=False)
        yield from self.fields
        with self.foot:
            self.foot.display = bool(self.buttons)
            yield from self.last
            yield Static(classes="message", markup=False)
            with _Buttons(classes="buttons"):
                yield from self.buttons

    def begin(self, name: str = "") -> None:
        """Focus the named field, or the first one, or the button."""
        entries = list(self.query(".entry"))
        named = [entry for entry in entries if entry.id == name]
        candidates = [*named, *entries, self.main]
        candidates[0].focus()

    def show_message(self, text: str, *, is_good: bool = False) -> None:
        """Show a plain-text message above the buttons."""
        line = self.query_one(".message", Static)
        line.set_class(is_good, "-good")
        line.update(clean(text, 400))

    def show_problem(self, field: Field, error: ChainroomError | None) -> None:
        """Show what is wrong with a field's input, or that nothing is."""
        self.show_message("" if error is None else f"✖ {explain_mistake(error)}")

    def read(self) -> Values:
        """Return all input by field name."""
        areas = {str(area.name): area.text for area in self.walk_children(TextArea)}
        return {str(field.name): field.read() for field in self.walk_children(Field)} | areas

    def _check(self, field: Field) -> bool:
        """Validate a field and show its error, if any. Return whether it is valid."""
        try:
            if field.excess:
                raise Refused(field.excess)
            if field.check is not None:
                field.check(self.read())
        except ChainroomError as error:
            self.show_problem(field, error)
            return False
        self.show_problem(field, None)
        return True

    @on(Input.Changed)
    @on(TextArea.Changed)
    def on_typing(self, event: Input.Changed | TextArea.Changed) -> None:
        """Validate while the user types."""
        field = event.control.parent
        if isinstance(event.control, SecretInput):  # what was wrong stays until it is right, or until the next try
            before = ""
            for secret in self.query(Field):
                if secret.check is None or not isinstance(secret.control, SecretInput) or not secret.control.value:
                    continue
                typed = unicodedata.normalize("NFKD", secret.control.value)
                if before.startswith(typed):  # the same again, as far as it has been typed
                    self.show_problem(secret, None)
                elif not self._check(secret):
                    break
                before = typed
        elif isinstance(field, Field) and (str(field.control.value) or field.is_optional):
            self._check(field)
        else:
            self.show_message("")

    def _find_next_stop(self, control: Input) -> Widget | None:
        """Return where enter leads from a text field; None if it submits.

        That is the next empty required field. If the main button has its own key, it is any next field, or that button.
        """
        fields = list(self.query(Field))
        behind = fields[fields.index(control.parent) + 1 :] if control.parent in fields else []
        if self.main.key != ENTER:
            return behind[0].control if behind else self.main
        return next((later.control for later in behind if not later.is_optional and not later.control.value), None)

    @on(Input.Submitted)
    def on_enter(self, event: Input.Submitted) -> None:
        """Move on, or submit."""
        if (stop := self._find_next_stop(event.input)) is not None:
            self.screen.set_focus(stop)  # at once, so that fast typing goes there
        elif self.main in self.buttons:
            self.submit()

    @on(Button.Pressed)
    def on_pressed(self, event: Button.Pressed) -> None:
        """Run the button's action."""
        if event.button is self.main:
            self.submit()
        elif isinstance(event.button, FormButton):
            self.do(event.button.act)

    def submit(self) -> None:
        """Run the form's action, or focus the first invalid field."""
        if self.is_busy:
            return
        wrong = next((field for field in self.query(Field) if not self._check(field)), None)
        if wrong is None:
            self.do(self.main.act, is_all=True)
        else:
            wrong.control.focus()
            if isinstance(wrong.control, Input) and not wrong.excess:
                wrong.control.select_all()  # so that typing replaces the invalid value, even if it is hidden

    def do(self, act: Act, *, is_all: bool = False) -> None:
        """Run an action on the input, then close with its result or show the error.

        ``is_all`` marks the form's main action: secrets are cleared, and the dialog closes even without a result.
        """
        overfilled = next((field for field in self.query(Field) if field.excess), None)
        if overfilled is not None:
            self._check(overfilled)
            overfilled.control.focus()
        elif not self.is_busy:
            self.is_busy = True  # now, since a second enter may be handled before the worker starts
            self._do(act, is_all)

    @work
    async def _do(self, act: Act, is_all: bool) -> None:
        values = self.read()
        dialog = self.screen
        assert isinstance(dialog, Dialog)
        for secret in self.query(SecretInput) if is_all else ():
            with secret.prevent(Input.Changed):
                secret.clear()
        self.show_message("")
        try:
            result = act(values)
            if isawaitable(result):
                self.show_message("one moment …", is_good=True)
                result = await result
        except ChainroomError as error:
            self.is_busy = False
            self.show_message(f"✖ {explain_mistake(error)}")
            self.begin(error.thing.replace(".", "-") if isinstance(error, InvalidInput | Refused) else "")
            if isinstance(focused := dialog.focused, Input) and not isinstance(focused, SecretInput):
                focused.select_all()  # so that typing replaces the invalid value
            return
        if isinstance(result, Form):
            await dialog.show(result)
        elif result is not None or is_all:
            dialog.dismiss(True if result is None else result)
            return  # stays busy: the action must not run twice
        self.is_busy = False


class Dialog(Modal[Any]):
    """Shows a form over the live screen. Returns its result, or None if the user went back."""

    app: Program
    AUTO_FOCUS = ""  # the form decides
    VERTICAL_BREAKPOINTS = [(0, "-short"), (TALL_ROWS, "-tall")]
    DEFAULT_CSS = """
    Dialog { align: center middle; background: $background 55%; }
    Dialog.-private { background: $background; }
    Dialog.-short Field { margin-bottom: 0; }
    Dialog.-new Button { text-opacity: 40%; }
    Dialog.-short PlainArea { height: 9; }
    """
    BINDINGS = [
        bind("escape", "back", "dialog.back", "Go back one step"),
        bind("ctrl+o", "app.jump", "dialog.jump", "Jump to a field or button by its letter"),
        bind(MENU_KEYS, "app.menu", "dialog.menu", "List the buttons"),
        bind("question_mark", "why", "dialog.why", "Explain this dialog"),
        *ARROW_BINDINGS,
        *TAB_BINDINGS,
    ]

    def __init__(self, form: Form) -> None:
        super().__init__()
        self.forms = [form]

    @property
    def form(self) -> Form:
        """The visible form."""
        return self.forms[-1]

    @property
    def is_busy(self) -> bool:  # type: ignore[override]
        """Whether the form's action is running."""
        return self.form.is_busy

    @property
    def is_question(self) -> bool:  # type: ignore[override]
        """Whether the form has only buttons."""
        return all(isinstance(entry, Button) for entry in self.form.query(".entry"))

    @property
    def has_secret(self) -> bool:
        """Whether the form has a masked field or recovery words."""
        return self.shows_secret or any(field.password for field in self.form.query(Input))

    @property
    def has_buttons(self) -> bool:
        """Whether its menu has entries."""
        return bool(self.form.buttons)

    def list_keys(self) -> list[tuple[str, str]]:
        """Return what enter and the buttons' keys do now."""
        focused = self.focused
        pressed = focused if isinstance(focused, FormButton) else self.form.main
        keys = [(button.key, button) for button in self.form.buttons if button.key != ENTER and not button.disabled]
        if takes_letters(focused):
            keys = [(key, button) for key, button in keys if len(key) > 1]
        if isinstance(focused, Input) and self.form.main.key != ENTER:
            return [("enter", "Next"), *((key, button.title) for key, button in keys if key)]
        if isinstance(focused, FormButton | Input) and pressed in self.form.buttons:
            keys = [("enter", pressed), *(pair for pair in keys if pair[1] is not pressed)]
        return [(key, button.title) for key, button in keys if key]

    def compose(self) -> ComposeResult:
        """Yield the first form. The classes come before it, since each later one has all fields styled again."""
        self.set_class(self.form.is_private, "-private")
        self.add_class("-tall" if self.app.size.height >= TALL_ROWS else "-short")
        yield self.form

    def on_mount(self) -> None:
        """Focus the first field, without the messages from before the key that opened the dialog."""
        pressed_s = self.app.pressed_s
        self.app.withdraw(lambda notice: notice.severity == "information" and notice.raised_at < pressed_s)
        self._begin()

    def on_screen_resume(self, event: events.ScreenResume) -> None:
        """Keep the styles that a new dialog has just been given. Textual would compute them again."""
        if not self.outer_size:
            event.refresh_styles = False

    def _begin(self, name: str = "") -> None:
        self.set_class(self.form.is_private, "-private")
        for form in self.forms:
            form.display = form is self.form
        self.form.begin(name)
        self._note_shown()
        self.call_after_refresh(self._note_shown)

    def on_descendant_focus(self) -> None:
        """Show what enter does now."""
        self.app.show_hints()

    def _note_shown(self) -> None:
        """Begin the moment in which a question can't be answered yet, and looks so."""
        self.shown_s = read_time_s()
        self.set_class(self.is_question, "-new")
        self.set_timer(MOMENT_S, lambda: self.remove_class("-new"))

    async def show(self, form: Form, *, instead: bool = False, focus: str = "") -> None:
        """Show the next step. With ``instead``, or if the step has its own result, the user can't go back from it."""
        before = self.forms if instead or form.result is not None else []
        self.forms = [*(form for form in self.forms if form not in before), form]
        await self.mount(form)
        self._begin(focus)
        for old in before:
            old.remove()  # not awaited: this may run in a worker of the old form

    def action_back(self) -> None:
        """Go back one step, or close at the first one."""
        if self.form.is_busy:
            return
        if len(self.forms) > 1:
            self.forms.pop().remove()
            self._begin()
        else:
            self.dismiss(self.form.result)

    def action_why(self) -> None:
        """Show the form's own explanation, or else the meaning of its technical terms, or else the help."""
        from app.course.glossary import define_terms
        from app.terminal.shell.help import HelpScreen

        if self.form.is_busy:
            return
        if self.form.why is not None:
            self.app.show_why(self.form.why())
        elif definitions := define_terms(" ".join([get_border_title(self.form), *self._list_texts()])):
            self.app.show_why(Explanation("Words in this dialog", text="\n\n".join(definitions)))
        else:
            self.app.push_screen(HelpScreen(self))

    def _list_texts(self) -> list[str]:
        return [str(line.content) for line in self.form.query(Static)]

    def action_step(self, arrow: str) -> None:
        """Move to the next or previous field or button, unless the arrow has work to do where the focus is."""
        scrolls_review = arrow in VERTICAL and self.is_question and self.form.max_scroll_y > 0
        if scrolls_review or is_arrow_needed(self.focused, arrow, self.form):
            raise SkipAction
        if arrow in FORWARDS:
            self.focus_next()
        else:
            self.focus_previous()

    def note_dropped(self, message: str) -> bool:
        """Say above the buttons why a key was dropped. Return whether there is such a line."""
        if self.has_buttons and self.form.is_mounted:
            self.form.show_message(message)
            return True
        return False

    def _is_advised(self, character: str) -> bool:
        """Return whether the form's text names a key that works on every page, as in "press 3, then f"."""
        named = {key for text in self._list_texts() for _, _, key in list_offers(text)}
        return character in named and any(get_key(spec) == character for spec in COMMANDS if spec.scope in GLOBAL)

    def on_key(self, event: events.Key) -> None:
        """Press the button with this key. Fields have already consumed the keys typed into them."""
        for button in self.form.query(FormButton):
            if event.key == button.key:
                event.stop()
                button.press()
                return
        is_stray = event.is_printable and self.is_question and event.key not in self.active_bindings
        if is_stray and self._is_advised(str(event.character)):
            event.stop()
            self.action_press(str(event.character))
        elif is_stray:
            self.form.show_message("There is no field here. Press esc to go back, or press enter twice to continue.")
            self.set_focus(None)  # an enter that ends this text is not an answer, but the next one is
        elif event.key == "enter" and self.focused is None:
            event.stop()
            if not is_unread(self, event):  # what was typed ahead answers nothing
                self.form.begin()
