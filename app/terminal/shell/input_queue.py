"""Takes one key or click after the other, so that what is typed fast ends up as typed.

Textual hands a key to the focused widget, and the effects follow through the queues of several widgets. A second key
would overtake them and reach the old field or screen. So all input waits in one queue, and the next key is taken when
the event loop has nothing left to run: then no effect of the previous one is pending. Letters for one field don't wait
for each other, and ctrl+q soon overtakes everything.

An enter or a click only answers what the user can have seen. The second half of a double press neither signs what the
first one opened, nor opens what lies under the dialog that it closed. A press that is dropped says so.
"""

import asyncio
import time
from collections import deque
from collections.abc import Callable
from enum import Enum, auto
from math import inf
from typing import Final, NamedTuple

from textual import events
from textual.app import App
from textual.geometry import Offset
from textual.widget import Widget

from app.base.commands import get_command
from app.terminal.shell.accessibility import is_field, takes_letters
from app.terminal.widgets.internals import get_key_bindings, is_loop_idle, report_crash
from app.terminal.widgets.modal import Modal

MOMENT_S = 0.5
"""Time in which nobody can read a question and answer it, and longest time between the halves of a double press."""
PATIENCE_S: Final = 5.0
"""Maximum delay of a key while a dialog works."""
START_PATIENCE_S: Final = 60.0
"""Processor time for which keys wait while the program starts, so that a busy machine gets as far as an idle one."""
MAX_WORK_S = 1.0
"""Processor time after which something other than the previous key keeps the event loop busy."""
MAX_ROUNDS: Final = 200
"""Rounds of the event loop in which any dialog has opened, however slow the computer is."""
LEAVE_AFTER_S: Final = 1.0
"""Time that ctrl+q leaves to the input before it. The rest is dropped."""
_PAUSE_S: Final = 0.007
_get_work_s: Final = getattr(time, "thread_time", time.process_time)
"""Processor time of the event loop alone, because other threads may be at work. A browser tab has only one."""
QUIT, *_ = get_command("app.quit").key.split(",")
DROPPED: Final = {
    "enter": "That enter came too fast to count. Wait a moment, then press it again.",
    "click": "That click came too fast to count. Wait a moment, then click again.",
    QUIT: f"The {QUIT} came in the middle of a word, so it didn't quit.",
    "held": "Your keys were dropped, because the run is still being opened.",
}
"""What the user is told about a dropped press."""
_WORD_KEYS: Final = {"alt+d": "alt+delete", "alt+b": "ctrl+left", "alt+f": "ctrl+right"}
"""The shell's keys for words, and the keys that do the same in fields."""


Press = str | Offset
"""A key's name, or the position of a click."""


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
    hits_removed_widget: bool = False
    """Whether a click is on a widget that has been removed but is still painted. Textual would fail on it."""


class PressVerdict(Enum):
    """What happens to a press."""

    ACCEPT = auto()
    REFUSE = auto()
    """Dropped, but it counts as the previous press, so that a third one is refused, too."""
    IGNORE = auto()
    """Dropped as if it had never come."""


def judge_press(state: InputState, press: Press) -> PressVerdict:
    """Decide whether the user can have meant a press for what is on the screen.

    The target is *unread* if it is new and the press is early. The first matching row applies.

    ============== ================================================== =======
    press          state                                              verdict
    ============== ================================================== =======
    q              in a word, after another character, not in a field IGNORE
    click          on a removed widget                                REFUSE
    click or enter target unread, and the same as the previous press  REFUSE
    click          target unread, and a dialog                        REFUSE
    enter          target unread, and a question                      REFUSE
    any            any other                                          ACCEPT
    ============== ================================================== =======
    """
    is_unread = state.is_early and state.has_new_target
    is_repeated = press == state.previous
    if press == QUIT:
        follows_character = isinstance(state.previous, str) and len(state.previous) == 1 and not is_repeated
        is_stray = state.is_in_word and follows_character and not state.is_in_field  # such as the q of an address
        return PressVerdict.IGNORE if is_stray else PressVerdict.ACCEPT
    if isinstance(press, Offset):
        is_refused = state.hits_removed_widget or (is_unread and (is_repeated or state.is_in_dialog))
    else:
        is_refused = press == "enter" and is_unread and (is_repeated or state.is_question)
    return PressVerdict.REFUSE if is_refused else PressVerdict.ACCEPT


class InputQueue:
    """The input that waits for its turn."""

    def __init__(self, app: App[None]) -> None:
        self._app = app
        self.is_starting = True
        """Whether keys have to wait, because nothing can take them yet."""
        self.is_held = False
        """Whether another run is being opened, so that the next keys are meant for that one."""
        self.intercept: Callable[[str], bool] = lambda _: False
        """Sees each key before the screen does, and returns whether it has used it up."""
        self.must_wait: Callable[[], bool] = lambda: False
        """Returns whether no input may take effect at the moment."""
        self._waiting: deque[events.Event] = deque()
        self._turns: asyncio.Task[None] | None = None
        self._previous: Press = ""
        """The previous press; empty after a paste or a callback."""
        self._previous_target: object = None
        """The screen or form that took the previous press."""
        self._rested_s = 0.0
        """When the effects of the previous press were complete, on the clock of Textual's events."""
        self._pressed_s = 0.0
        """When the previous key was pressed, on the same clock."""
        self.is_double = False
        """Whether the current press repeats the previous one."""
        self._dropped_s = -inf
        """When the beginning of a word was dropped, or a further letter of it."""
        self._leave_s = inf
        """When ctrl+q overtakes what still waits."""

    @property
    def is_at_work(self) -> bool:
        """Whether a press waits or is being handled."""
        return self._turns is not None and not self._turns.done()

    @property
    def _is_occupied(self) -> bool:
        """Whether the top dialog is running its action, so that the next key isn't meant for it."""
        return bool(self._app.screen_stack) and isinstance(self._app.screen, Modal) and self._app.screen.is_busy

    @property
    def _is_opening(self) -> bool:
        """Whether a key's messages are still on their way, or the screen that it opened can't take keys yet."""
        pumps = [pump for pump in (self._app, self._app.screen, self._app.focused) if pump is not None]
        return not self._app.screen.is_mounted or any(pump.message_queue_size for pump in pumps)

    def put(self, event: events.Event) -> None:
        """Handle an event when all before it have taken effect. To quit, nobody has to wait for the start.

        After other keys, q may belong to a word.
        """
        key = event.key if isinstance(event, events.Key) else ""
        if key in _WORD_KEYS and not self._waiting and is_field(self._app.focused):
            event = events.Key(_WORD_KEYS[key], None)
        elif isinstance(event, events.Key) and key.startswith("alt+") and event.is_printable:
            self.put(events.Key("escape", "\x1b"))  # it arrived together with the next key, which terminals call alt
            key = key.removeprefix("alt+")
            event = events.Key(key, event.character)
        if self.is_starting and (key == "ctrl+q" or (key == QUIT and not self._waiting)):
            self.is_starting = False
            self._waiting.clear()
        if isinstance(event, events.Key) and event.time < self._dropped_s + MOMENT_S and key != "ctrl+q":
            self._dropped_s = event.time
        elif not (self._is_occupied and key in ("enter", "escape")):  # out of impatience, not for the next dialog
            self._waiting.append(event)
            if key == "ctrl+q":
                self._leave_s = min(self._leave_s, time.monotonic() + LEAVE_AFTER_S)
            if not self.is_at_work:
                self._turns = asyncio.create_task(self._take_turns())

    def drop_waiting(self) -> None:
        """Forget the input that has not had its turn."""
        self._waiting.clear()
        self._leave_s = inf

    def call(self, act: Callable[[], object]) -> None:
        """Call a function when all input before it has taken effect."""
        self.put(events.Callback(act))  # type: ignore[arg-type]  # its result is awaited only if it can be

    async def _take_turns(self) -> None:
        app = self._app
        end_s = time.process_time() + START_PATIENCE_S
        while self.is_starting and time.process_time() < end_s:
            await asyncio.sleep(_PAUSE_S)
        if app.screen_stack and (app.focused is None or self.is_held):  # a screen or a run that no key has opened
            await self._rest()
        while self._waiting and app.screen_stack:
            if self.must_wait():
                await asyncio.sleep(_PAUSE_S)
                continue
            event = self._waiting.popleft()
            if isinstance(event, events.Key) and event.key == "ctrl+q":
                self._leave_s = inf
            elif time.monotonic() > self._leave_s:
                continue
            try:
                await self._deliver(event)
            except Exception as error:
                report_crash(app, error)
            if isinstance(event, events.Key | events.Paste | events.MouseDown | events.MouseUp | events.Callback):
                await self._rest(app.focused if _is_letter(event) else None)
                self._rested_s = events.Event().time

    async def _deliver(self, event: events.Event) -> None:
        """Pass an event on. The terminal's own keys also work in dialogs, which hide the program's bindings."""
        app = self._app
        key = event.key if isinstance(event, events.Key) else ""
        if key == "ctrl+q" and app.screen.is_modal:
            await app.run_action("quit")
        elif key == "ctrl+z" and not get_key_bindings(app.focused or app, key):  # in an editor, it undoes
            await app.run_action("suspend_process")
        elif self._accepts(event) and not self.intercept(key):
            await App.on_event(app, event)

    def _report_dropped(self, what: str) -> None:
        screen = self._app.screen
        if not (isinstance(screen, Modal) and screen.note_dropped(DROPPED[what])):
            self._app.notify(DROPPED[what], timeout=3)

    async def _rest(self, field: Widget | None = None) -> None:
        """Wait until nothing is left to do, or until another letter follows into the same field."""
        app = self._app
        calm = 0
        rounds = 0
        end_s = time.monotonic() + PATIENCE_S
        work_end_s = _get_work_s() + MAX_WORK_S
        while calm < 2 and app.screen_stack and time.monotonic() < self._leave_s:
            is_text = is_field(field) and field is app.focused
            if is_text and self._waiting and _is_letter(self._waiting[0]):
                break
            is_held = self._is_occupied or self.is_held
            await asyncio.sleep(_PAUSE_S if is_held else 0)
            rounds += 1
            is_late = _get_work_s() > work_end_s and (rounds > MAX_ROUNDS or not self._is_opening)
            is_over = time.monotonic() > end_s if is_held else is_late
            if is_over:
                calm = 2
            elif is_loop_idle() and not is_held:
                calm += 1
            else:
                calm = 0
            if is_over and self.is_held:  # the old run stays on the screen, and must not get what the next one should
                self.is_held = False
                self._dropped_s = events.Event().time if self._waiting else -inf
                if self._waiting:
                    self._report_dropped("held")
                self._waiting.clear()

    def _accepts(self, event: events.Event) -> bool:
        """Return whether to pass an event on, and remember it for the next decision."""
        screen = self._app.screen
        target = getattr(screen, "form", screen)
        if isinstance(event, events.Callback) or (isinstance(event, events.Paste) and event.text):
            self._previous = ""
            self._previous_target = target
        if not isinstance(event, events.Key | events.MouseDown):
            return True
        press = event.key if isinstance(event, events.Key) else event.screen_offset
        state = self._read_state(event, target)
        verdict = judge_press(state, press)
        self.is_double = state.is_early and press == state.previous
        self._pressed_s = event.time
        if verdict is not PressVerdict.IGNORE:
            self._previous = press
        if verdict is PressVerdict.ACCEPT:
            self._previous_target = target
        else:
            self._report_dropped(press if isinstance(press, str) else "click")
        return verdict is PressVerdict.ACCEPT

    def _read_state(self, event: events.Key | events.MouseDown, target: object) -> InputState:
        screen = self._app.screen
        changed_s = max(self._rested_s, getattr(screen, "shown_s", 0.0))
        clicked: list[Widget] = []
        if isinstance(event, events.MouseDown):
            clicked = [widget for widget, _ in screen.get_widgets_at(*event.screen_offset)]
        return InputState(
            previous=self._previous,
            is_early=event.time < changed_s + MOMENT_S,
            has_new_target=target is not self._previous_target,
            is_in_dialog=isinstance(screen, Modal),
            is_question=isinstance(screen, Modal) and screen.is_question,
            is_in_word=event.time < self._pressed_s + MOMENT_S,
            is_in_field=takes_letters(self._app.focused),
            hits_removed_widget=not all(widget.is_attached for widget in clicked),
        )


def _is_letter(event: events.Event) -> bool:
    """Letters only add to a field; a digit or a space may choose a suggestion and move on."""
    return isinstance(event, events.Key) and event.character is not None and event.character.isalpha()
