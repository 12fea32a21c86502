"""The guard against double presses: an enter or a click only answers what the user can have seen.

The second half of a double press neither signs what the first one opened, nor opens what lies under the dialog that it
closed. A press that is dropped says so, unless it is the second half of a double click, which is a habit, or
repeats the enter that has signed.

A held key is a series of presses that begins after the keyboard's delay, which may be seconds. Its first repeat can
only be told from a new press by those that follow it (``is_repeat``).
"""

from collections.abc import Callable, Sequence
from enum import Enum, auto
from math import inf
from typing import Final, NamedTuple

from textual import events
from textual.app import App
from textual.geometry import Offset
from textual.widget import Widget

from app.base.commands import get_command
from app.terminal.shell.accessibility import takes_letters
from app.terminal.widgets.modal import Modal

MOMENT_S: Final = 0.5
"""Time in which nobody can read a question and answer it, and longest time between the halves of a double press."""
FINGER_S: Final = (0.01, 0.07)
"""Two presses this far apart come from the keyboard: no finger is so fast. Closer ones were only sent together."""
QUIT, *_ = get_command("app.quit").key.split(",")
DROPPED: Final = {
    "enter": "You pressed enter too soon. Wait a moment, then press it again.",
    "click": "You clicked too soon. Wait a moment, then click again.",
    QUIT: f"chainroom didn't quit because {QUIT} was typed as part of a word.",
    "held": "Your key presses were ignored because the run is still opening.",
    "ctrl+z": "This field has no undo. Outside a field, ctrl+z suspends chainroom.",
    "alphabet": "Shortcuts use Latin letters. Switch your keyboard to English, or use the arrows and f10.",
}
"""What the user is told about a dropped press."""

Press = str | Offset
"""A key's name, or the position of a click."""


def read_time_s() -> float:
    """Return the time on the clock of Textual's events."""
    return events.Event().time


def is_unread(widget: Widget, event: events.Event) -> bool:
    """Return whether a screen or a widget has changed its offer too shortly before an event for the user to know.

    Those whose offer can change under a finger keep the time of that in ``shown_s``.
    """
    shown_s: float = getattr(widget, "shown_s", -inf)
    return event.time < shown_s + MOMENT_S


def is_repeat(times_s: Sequence[float]) -> bool:
    """Return whether presses of one key in quick succession come from holding it, rather than pressing it twice."""
    if len(times_s) == 2:
        return FINGER_S[0] <= times_s[1] - times_s[0] <= FINGER_S[1]
    return len(times_s) > 2


class InputState(NamedTuple):
    """The circumstances of a press."""

    previous: Press = ""
    is_early: bool = False
    """Whether the screen changed too recently for the user to have read it."""
    has_new_target: bool = False
    """Whether another screen or form would take this press than took the previous one."""
    is_in_dialog: bool = False
    is_question: bool = False
    """Whether that dialog asks for a confirmation."""
    is_in_word: bool = False
    """Whether this press follows the previous one as quickly as in typing."""
    is_in_field: bool = False
    hits_changed_widget: bool = False
    """Whether a click is on a widget whose offer has only just changed, or that is removed but still painted."""


class PressVerdict(Enum):
    """What happens to a press."""

    ACCEPT = auto()
    REFUSE = auto()
    """Dropped, but it counts as the previous press, so that a third one is refused, too."""
    IGNORE = auto()
    """Dropped as if it had never come."""


def judge_press(state: InputState, press: Press) -> PressVerdict:
    """Decide whether the user can have meant a press for what is on the screen.

    The target is *unread* if it is another one and the press is early. The first matching row applies.

    ============== ================================================== =======
    press          state                                              verdict
    ============== ================================================== =======
    q              in a word, after another character, not in a field IGNORE
    click          on a changed widget                                REFUSE
    click or enter target unread, and the same as the previous press  REFUSE
    click          target unread, and a dialog                        REFUSE
    enter          target unread, and a question                      REFUSE
    any            any other                                          ACCEPT
    ============== ================================================== =======
    """
    is_target_unread = state.is_early and state.has_new_target
    is_repeated = press == state.previous
    if press == QUIT:
        follows_character = isinstance(state.previous, str) and len(state.previous) == 1 and not is_repeated
        is_stray = state.is_in_word and follows_character and not state.is_in_field  # such as the q of an address
        return PressVerdict.IGNORE if is_stray else PressVerdict.ACCEPT
    if isinstance(press, Offset):
        is_refused = state.hits_changed_widget or (is_target_unread and (is_repeated or state.is_in_dialog))
    else:
        is_refused = press == "enter" and is_target_unread and (is_repeated or state.is_question)
    return PressVerdict.REFUSE if is_refused else PressVerdict.ACCEPT


def _is_near(click: Offset, previous: Press) -> bool:
    """Return whether a click is where the previous press was. A hand slips by a column between the two."""
    return isinstance(previous, Offset) and click.y == previous.y and abs(click.x - previous.x) <= 1


class PressGuard:
    """Judges each press by the previous one, and by how long its target has been on the screen."""

    def __init__(self, app: App[None]) -> None:
        self._app = app
        self._previous: Press = ""
        """The previous press; empty after a paste or a callback."""
        self._previous_target: object = None
        """The screen or form that took the previous press."""
        self._rested_s = -inf
        """When the effects of the previous press were complete."""
        self._pressed_s = -inf
        """When the previous key was pressed."""
        self._has_signed = False
        """Whether the latest accepted press was an enter in a dialog that signs."""
        self.is_double = False
        """Whether the current press repeats the previous one."""

    def may_be_held(self, event: events.Event) -> bool:
        """Return whether an event may be the first repeat of a held enter, and would be taken for a new press."""
        if not (isinstance(event, events.Key) and event.key == self._previous == "enter"):
            return False
        screen = self._app.screen
        state = self._read_state(event, getattr(screen, "form", screen))
        return not state.is_early and (state.has_new_target or not state.is_in_field)

    def accepts(self, event: events.Event, *, is_held: bool = False) -> bool:
        """Return whether to pass an event on, and remember it for the next decision. A held key's repeat is early."""
        screen = self._app.screen
        target = getattr(screen, "form", screen)
        if isinstance(event, events.Callback) or (isinstance(event, events.Paste) and event.text):
            self._previous = ""
            self._previous_target = target
        if not isinstance(event, events.Key | events.MouseDown):
            return True
        press = event.key if isinstance(event, events.Key) else event.screen_offset
        state = self._read_state(event, target)
        state = state._replace(is_early=state.is_early or is_held)
        verdict = judge_press(state, press)
        self.is_double = state.is_early and press == state.previous
        self._pressed_s = event.time
        if verdict is not PressVerdict.IGNORE:
            self._previous = press
        if verdict is PressVerdict.ACCEPT:
            self._previous_target = target
            self._has_signed = press == "enter" and isinstance(screen, Modal) and screen.signs
        elif isinstance(press, Offset):
            if not (state.is_in_word and _is_near(press, state.previous)):
                self.report_dropped("click")
        elif not (self._has_signed and self.is_double):
            self.report_dropped(press)
        return verdict is PressVerdict.ACCEPT

    def note_rest(self) -> None:
        """Note that the effects of the latest press are complete, and on the screen."""
        self._rested_s = read_time_s()

    def once(self, act: Callable[[], object]) -> None:
        """Do what the current press asks for, unless it is the second half of a double press.

        This is for presses that are often repeated on purpose and leave the screen in place, so that ``accepts`` lets
        them through. Only a dropped enter says so, since it may have been meant for the next offer.
        """
        if not self.is_double:
            act()
        elif self._previous == "enter":
            self.report_dropped("enter")

    def report_dropped(self, what: str) -> None:
        """Tell the user why a press was dropped. ``what`` is a key of ``DROPPED``."""
        self.report(DROPPED[what], lasts_s=3)

    def report(self, message: str, lasts_s: float | None = None) -> None:
        """Tell the user why a press did nothing."""
        screen = self._app.screen
        if not (isinstance(screen, Modal) and screen.note_dropped(message)):
            self._app.notify(message, timeout=lasts_s)

    def _read_state(self, event: events.Key | events.MouseDown, target: object) -> InputState:
        screen = self._app.screen
        clicked: list[Widget] = []
        if isinstance(event, events.MouseDown):
            clicked = [widget for widget, _ in screen.get_widgets_at(*event.screen_offset) if widget is not screen]
        return InputState(
            previous=self._previous,
            is_early=event.time < self._rested_s + MOMENT_S or is_unread(screen, event),
            has_new_target=target is not self._previous_target,
            is_in_dialog=isinstance(screen, Modal),
            is_question=isinstance(screen, Modal) and screen.is_question,
            is_in_word=event.time < self._pressed_s + MOMENT_S,
            is_in_field=takes_letters(self._app.focused),
            hits_changed_widget=any(not widget.is_attached or is_unread(widget, event) for widget in clicked),
        )
