"""The top of Story for a card's contract or its setup: a picture, at most two buttons, and what is going on."""

from collections.abc import Callable
from typing import Final, NamedTuple

from textual import on
from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.widgets import Button, Static

from app.base.text import clean
from app.terminal.views.contracts.live_picture import LivePicture, count_rows
from app.terminal.widgets.buttons import KeyButton
from app.terminal.widgets.keys import link_keys
from app.terminal.widgets.run_memory import OfRun
from app.views.contracts.cards.model import MAX_OFFERS, Bars, Gate

_OTHER_ROWS: Final = 8
"""What the headline, the buttons and the least of the list need, with the empty rows between them."""


class StageButton(NamedTuple):
    """What a button says, and what it does."""

    title: str
    press: Callable[[], object]
    takes_focus: bool = True
    """False for one that an enter too many must not press."""


class Staged(NamedTuple):
    """The content of the stage."""

    picture: Bars | Gate
    buttons: tuple[StageButton, ...] = ()
    note: str = ""
    is_warning: bool = False


class Stage(Vertical):
    """Shows a picture, with what can be done about it."""

    DEFAULT_CSS = """
    Stage { height: auto; }
    Stage.-roomy { margin-top: 1; border-bottom: solid $line; }
    Stage #story-buttons { height: 1; padding: 0 1; }
    Stage.-roomy #story-buttons { margin-top: 1; }
    Stage KeyButton { margin-right: 2; }
    Stage #story-note { height: auto; max-height: 3; padding: 0 1; color: $pending; }
    Stage #story-note.-warning { color: $warning; }
    """
    staged: OfRun[Staged | None] = None

    def compose(self) -> ComposeResult:
        yield LivePicture(id="story-picture")
        with Horizontal(id="story-buttons"):
            for index in range(MAX_OFFERS):
                yield KeyButton(id=f"story-button-{index}")
        yield Static(id="story-note", markup=False)

    def show(self, staged: Staged | None) -> None:
        self.staged = staged
        self.display = staged is not None
        if staged is None:
            return
        self.query_one("#story-buttons").display = bool(staged.buttons)
        for index, button in enumerate(self.query(KeyButton)):
            button.display = index < len(staged.buttons)
            if button.display:
                button.relabel(clean(staged.buttons[index].title, 60))
        note = self.query_one("#story-note", Static)
        note.display = bool(staged.note)
        note.set_class(staged.is_warning, "-warning")
        if str(note.content) != (text := clean(staged.note, 400)):
            note.update(link_keys(text))

    def fit(self, rows: int) -> None:
        """Leave as many empty rows as a panel of this height can afford."""
        if self.staged is not None:
            picture = self.staged.picture
            self.set_class(count_rows(picture, 0) + _OTHER_ROWS <= rows, "-roomy")
            has_gaps = count_rows(picture, 1) + _OTHER_ROWS + 2 <= rows
            self.query_one(LivePicture).show(picture, int(has_gaps))

    def list_buttons(self) -> list[KeyButton]:
        """Return the buttons that are shown."""
        return list(self.query(KeyButton))[: len(self.staged.buttons) if self.staged else 0]

    def find_entry(self) -> KeyButton | None:
        """Return the button that gets the focus first."""
        buttons = self.staged.buttons if self.staged else ()
        return self.list_buttons()[0] if buttons and buttons[0].takes_focus else None

    @on(Button.Pressed)
    def on_pressed(self, event: Button.Pressed) -> None:
        event.stop()
        buttons = self.list_buttons()
        if self.staged is not None and isinstance(event.button, KeyButton) and event.button in buttons:
            self.staged.buttons[buttons.index(event.button)].press()
