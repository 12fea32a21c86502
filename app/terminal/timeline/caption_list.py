"""The command “Captions”: all captions of the run in one list, to go to, edit, delete and present from."""

from functools import partial
from typing import Final

from textual import events, on
from textual.content import Content
from textual.widgets import OptionList

from app.base.formatting import format_clock_seconds
from app.base.models import Choice
from app.base.text import clean, fit
from app.run.caption_labels import read_caption, rewrite_caption
from app.run.lesson_records import read_record
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog, Form, FormButton, Refused, Values
from app.terminal.timeline.caption_dialog import build_fields, keep_changes
from app.terminal.timeline.locations import get_screen_title
from app.terminal.timeline.slides import explain_no_steps
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.buttons import ENTER
from app.timeline.left_recording import PRESENT_KEY
from app.timeline.locations import read_location
from app.timeline.slides import count_reached, find_index, go_to_slide, has_speaker_note, list_slides
from chain.replay import Bookmark

ANY_SCREEN: Final = "any screen"
NOTE: Final = "note"
OF_LESSON: Final = "This caption records a step of the lesson, so it can't be changed."
CHANGED: Final = "The captions have changed meanwhile. Go back, and select one again."


class _Lines(OptionList):
    """A click on another line only selects it, so that the buttons can act on it. The search keeps the keys."""

    FOCUS_ON_CLICK = False

    def on_click(self, event: events.Click) -> None:
        line = event.style.meta.get("option")
        if line is not None and line != self.highlighted:
            event.prevent_default()
            self.highlighted = line


class CaptionList(ChoiceDialog):
    """Select a caption to go to, edit, delete or present from. Type to search."""

    DEFAULT_CSS = "CaptionList Form .in-full { height: 4; margin-top: 1; }"
    LIST = _Lines
    app: WalletProgram

    def __init__(self) -> None:
        session = self.app.run_shown
        exporting = "Write the run to a file, such as a handout or a GIF."
        presenting = "Switch to presenter mode, at this caption."
        buttons = [
            FormButton("Export", self._export, "f3", compact=True, tooltip=exporting),
            FormButton("Delete", self._ask_to_delete, "f8", compact=True, tooltip="Delete this caption."),
            FormButton("Edit", self._edit, "f2", compact=True, tooltip="Change this caption or its note."),
            FormButton("Present", self._present, PRESENT_KEY, compact=True, tooltip=presenting),
            FormButton("Go to", self._go, ENTER, compact=True, variant="primary"),
        ]
        choices = self._list_captions()
        on_screen = max(1, count_reached(session, self._slides))
        super().__init__("Captions", choices, str(on_screen), others=buttons)

    def _list_captions(self) -> list[Choice]:
        """Read the run's captions. A line's key is its caption's number."""
        self._slides = list_slides(self.app.run_shown)
        screens = [get_screen_title(self.app, read_location(slide)) or ANY_SCREEN for slide in self._slides]
        number_cells = len(str(len(screens)))
        screen_cells = max(map(len, screens), default=0)
        self._marker_cells = len(NOTE) + 2 if any(map(self._read_note, self._slides)) else 0
        return [
            Choice(
                str(number),
                read_caption(slide),
                f"{number:>{number_cells}}  {format_clock_seconds(slide.time_us)}  {screen:{screen_cells}}",
                detail=self._read_note(slide),
            )
            for number, (slide, screen) in enumerate(zip(self._slides, screens, strict=True), 1)
        ]

    def _read_note(self, slide: Bookmark) -> str:
        """Return a caption's note, unless an audience may see the list. It can't be searched for then, either."""
        return slide.note if has_speaker_note(slide) and not self.app.is_presenting else ""

    def build_line(self, choice: Choice, title_cells: int) -> Content:
        """Draw number, time and screen before the caption, which may be cut."""
        if not choice.key:
            return super().build_line(choice, title_cells)
        marker = fit(NOTE if choice.detail else "", self._marker_cells)
        return Content.assemble((f"{choice.note}  {marker}", "dim"), clean(choice.title, 400))

    def describe(self, choice: Choice) -> str:
        """Return the whole caption, and its note."""
        return f"{choice.title} · {NOTE}: {choice.detail}" if choice.detail else choice.title

    @on(OptionList.OptionHighlighted)
    def on_caption_highlighted(self) -> None:
        """Remove what was said about the line before."""
        self.form.show_message("")

    def _get_slide(self) -> Bookmark:
        """Return the highlighted caption itself, since two may be equal. Raises Refused."""
        if not (key := self._get_key()):
            raise Refused("Select a caption first.")
        return self._slides[int(key) - 1]

    # Showing ---------------------------------------------------------------------------------------------------------

    def choose(self, key: str) -> None:
        """Go to a line's caption."""
        self.form.do(self._go)

    def _go(self, _: Values) -> Bookmark:
        slide = self._get_slide()
        go_to_slide(self.app.run_shown, slide)
        return slide

    def _present(self, values: Values) -> Bookmark:
        slide = self._go(values)
        self.app.set_presenting(True)
        return slide

    def _export(self, _: Values) -> bool:
        self.app.call_later(self.app.run_command, "run.export")
        return True

    # Changing --------------------------------------------------------------------------------------------------------

    def _get_own_slide(self) -> Bookmark:
        """Return the highlighted caption if the user may change it. Raises Refused."""
        slide = self._get_slide()
        if read_record(slide) is not None:
            raise Refused(OF_LESSON)
        return slide

    def _number(self, slide: Bookmark) -> int:
        """Return a caption's number. Raises Refused if the run no longer has it."""
        index = find_index(list_slides(self.app.run_shown), slide)
        if index is None:
            raise Refused(CHANGED)
        return index + 1

    def _edit(self, _: Values) -> None:
        slide = self._get_own_slide()

        def save(values: Values) -> int:
            if not values["name"]:
                raise Refused("Write a caption. To delete this one, go back to the list.", "name")
            number = self._number(slide)
            written = rewrite_caption(slide, values["name"], values.get("note", slide.note))
            self.app.run_shown.bookmarks.replace(slide, written)
            return number

        title = f"Caption {self._number(slide)}, at {format_clock_seconds(slide.time_us)}"
        self._ask(Form(title, "It keeps its moment and its screen.", build_fields(self.app, slide), "Save", save))

    def _ask_to_delete(self, _: Values) -> None:
        slide = self._get_own_slide()

        def delete(_: Values) -> int:
            number = self._number(slide)
            self.app.run_shown.bookmarks.remove(slide)
            return number

        what = "The caption and its note are" if has_speaker_note(slide) else "The caption is"
        lead = f"“{clean(slide.name, 400)}”\n\n{what} deleted for good. The run itself doesn't change."
        title = f"Delete caption {self._number(slide)}?"
        self._ask(Form(title, lead, button="Delete", act=delete, variant="error"))

    def _ask(self, form: Form) -> None:
        """Open a form that changes a caption, and returns its number."""
        before = tuple(self.app.run_shown.bookmarks)
        self.app.push_screen(Dialog(form), partial(self._show_change, before))

    def _show_change(self, before: tuple[Bookmark, ...], number: int | None) -> None:
        if number is None:
            return
        self.app.attempt(partial(keep_changes, self.app, before))
        choices = self._list_captions()
        if choices:
            self.show_choices(choices, str(min(number, len(choices))))
        else:
            self.dismiss()


def ask_captions(app: WalletProgram) -> None:
    """List the captions, and show the screen of the one that the user goes to."""

    def show(result: object) -> None:
        if isinstance(result, Bookmark):
            app.follow_captions(is_asked=True)
            app.show()

    if reason := explain_no_steps(app):
        app.show_notice(reason)
    else:
        app.push_screen(CaptionList(), show)
