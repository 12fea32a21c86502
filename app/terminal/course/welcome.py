"""The welcome card for new users, shown below the map of the running network.

It offers the tour, the first lesson, a new wallet, and another run. Any other key of the screen behind it
closes the card and does its usual work there. The Wallet page also restores one.
"""

from typing import Final

from textual import events

from app.base.background import IS_POSSIBLE
from app.base.commands import name_key
from app.terminal.shell.forms import Dialog, Form, FormButton, Values
from app.terminal.widgets.buttons import ENTER
from app.terminal.widgets.prose import PROSE_CELLS

FIRST_LESSON: Final = "your-first-payment"


class FirstRunScreen(Dialog):
    """The welcome card."""

    DEFAULT_CSS = """
    FirstRunScreen { align: center bottom; background: transparent; }
    FirstRunScreen Form { margin-bottom: 1; padding: 0 1; }
    FirstRunScreen Form .lead { margin: 0; }
    FirstRunScreen Form .buttons { align-horizontal: left; }
    FirstRunScreen Form .buttons Button { margin: 0 1 0 0; }
    FirstRunScreen.-tall Form { min-height: 9; padding: 0 2; }
    FirstRunScreen.-tall Form .lead { margin: 1 0; }
    """

    def __init__(self) -> None:
        way = f"press {name_key('run.serve')}" if IS_POSSIBLE else "install chainroom"
        lead = (
            "A blockchain is an account book shared by many computers, shown as dots above. In the tour, you create "
            f"a key, make a payment and see a payment reversed. Teachers: {way} to let a class join."
        )
        buttons = [
            FormButton("Tour", self._begin_tour, ENTER, classes="entry", compact=True),
            FormButton("Lesson", self._begin_lesson, "l", compact=True),
            self._build_button("New wallet", "w", "wallet_dialogs.manage:make_wallet"),
            self._build_button("New run", "N", "timeline.new_run:NewRunScreen"),
        ]
        super().__init__(Form("Welcome to chainroom", lead, others=buttons, way_back="esc look around"))
        self.form.styles.width = "100%"

    def on_mount(self) -> None:
        """Keep the lines readable in a wide window."""
        self.form.query_one(".lead").styles.max_width = PROSE_CELLS

    def _build_button(self, title: str, key: str, page: str) -> FormButton:
        return FormButton(title, lambda _: self.app.call_later(self.app.action_page, page), key, compact=True)

    def _begin_tour(self, _: Values) -> bool:
        self.app.call_later(self.app.run_action, "tour('begin')")
        return True

    def _begin_lesson(self, _: Values) -> None:
        from app.course.catalogue import find_lesson
        from app.terminal.course.lesson import open_lesson

        self.app.call_later(open_lesson, self.app, find_lesson(FIRST_LESSON))

    def on_key(self, event: events.Key) -> None:
        """Close the card on a key of the screen behind it, and press that key there."""
        own = ("tab", "shift+tab", "enter", "escape", *(button.key for button in self.form.buttons))
        if event.key not in own and event.key in self.app.screen_stack[0].active_bindings:
            event.stop()
            self.app.pop_screen()
            self.app.call_later(self.app.simulate_key, event.key)
