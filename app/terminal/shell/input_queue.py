"""Takes one key or click after the other, so that what is typed fast ends up as typed.

Textual hands a key to the focused widget, and the effects follow through the queues of several widgets. A second key
would overtake them and reach the old field or screen. So all input waits in one queue, and the next key is taken when
the event loop has nothing left to run: then no effect of the previous one is pending. Letters for one field don't wait
for each other, and ctrl+q soon overtakes everything. Input also waits for a screen or a run that is not ready.
"""

import asyncio
import time
from collections import deque
from collections.abc import Callable
from functools import partial
from itertools import takewhile
from math import inf
from typing import Final

from textual import events
from textual.app import App
from textual.geometry import Offset
from textual.widget import Widget

from app.base.keyboards import find_latin_key, is_foreign
from app.terminal.shell.accessibility import is_field, takes_letters
from app.terminal.shell.caps_lock import find_meant_key
from app.terminal.shell.clipboard_access import Clipboards
from app.terminal.shell.life_cycle import LifeCycle
from app.terminal.shell.pointer import MIDDLE_BUTTON, RIGHT_BUTTON, Effect, has_field_at, judge_button, select_at
from app.terminal.shell.presses import MOMENT_S, QUIT, PressGuard, is_repeat, read_time_s
from app.terminal.shell.window_focus import WindowFocus
from app.terminal.widgets.internals import get_key_bindings, get_key_name, is_loop_idle, report_crash
from app.terminal.widgets.modal import Modal
from app.terminal.widgets.phase import Phase, Phased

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
REPEAT_S = 0.22
"""Time within which a held key repeats, at five times a second or more."""
_PAUSE_S: Final = 0.007
_get_work_s: Final = getattr(time, "thread_time", time.process_time)
"""Processor time of the event loop alone, because other threads may be at work. A browser tab has only one."""
_WORD_KEYS: Final = {"alt+d": "alt+delete", "alt+b": "ctrl+left", "alt+f": "ctrl+right"}
"""The shell's keys for words, and the keys that do the same in fields."""


class InputQueue:
    """The input that waits for its turn."""

    def __init__(
        self,
        app: App[None],
        life_cycle: LifeCycle,
        guard: PressGuard,
        focus: WindowFocus,
        clipboards: Clipboards,
        *,
        open_menu: Callable[[Offset], None],
    ) -> None:
        self._app = app
        self._life_cycle = life_cycle
        self._guard = guard
        self._focus = focus
        self._clipboards = clipboards
        self._open_menu = open_menu
        self._is_press_dropped = False
        """Whether the mouse's button is down, and its press was dropped."""
        self._middle_s = -inf
        """When the middle button was last reported."""
        self.intercept: Callable[[str], bool] = lambda _: False
        """Sees each key before the screen does, and returns whether it has used it up."""
        self._waiting: deque[events.Event] = deque()
        self._at_rest: list[Callable[[], object]] = []
        self._turns: asyncio.Task[None] | None = None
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

    @property
    def _must_wait(self) -> bool:
        """Whether the run is closing or the top screen is opening. ctrl+q doesn't wait long for a screen."""
        screen = self._app.screen
        is_opening = isinstance(screen, Phased) and screen.phase is Phase.OPENING
        return self._life_cycle.phase is Phase.CLOSING or (is_opening and time.monotonic() < self._leave_s)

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
        if self._life_cycle.is_starting and (key == "ctrl+q" or (key == QUIT and not self._waiting)):
            self._life_cycle.is_starting = False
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
        self.put(_build_callback(act))

    def call_at_rest(self, act: Callable[[], object]) -> None:
        """Call a function when the current press has taken effect, before the next one."""
        if self.is_at_work:
            self._at_rest.append(act)
        else:
            act()

    async def _take_turns(self) -> None:
        app = self._app
        end_s = time.process_time() + START_PATIENCE_S
        while self._life_cycle.is_starting and time.process_time() < end_s:
            await asyncio.sleep(_PAUSE_S)
        if app.screen_stack and (app.focused is None or self._life_cycle.is_switching):
            await self._rest()  # for a screen or a run that no key has opened
        while self._waiting and app.screen_stack and app.return_code is None:
            if self._must_wait:
                await asyncio.sleep(_PAUSE_S)
                continue
            event = self._waiting.popleft()
            if isinstance(event, events.Key) and event.key == "ctrl+q":
                self._leave_s = inf
            elif time.monotonic() > self._leave_s:
                continue
            if isinstance(event, events.Paste) and await self._is_for_pointer(event):
                select_at(app, app.mouse_position)
            if not await self._is_void(event):
                await self._take_turn(event)
            self._finish_turn()
        self._finish_turn()

    async def _take_turn(self, event: events.Event) -> None:
        try:
            await self._deliver(event)
        except Exception as error:
            report_crash(self._app, error)
        if isinstance(event, events.Key | events.Paste | events.MouseDown | events.MouseUp | events.Callback):
            await self._rest(self._app.focused if _is_letter(event) else None)
            self._guard.note_rest()

    def _finish_turn(self) -> None:
        while self._at_rest:
            self._at_rest.pop(0)()

    async def _is_void(self, event: events.Event) -> bool:
        """Return whether an event is a press that is no click, or the rest of a dropped press."""
        is_drag = isinstance(event, events.MouseMove) and bool(event.button)
        if isinstance(event, events.MouseEvent) and event.button in (MIDDLE_BUTTON, RIGHT_BUTTON):
            if _is_middle(event):
                self._middle_s = event.time
            if isinstance(event, events.MouseDown):
                await self._judge_press(event)
            return True
        if isinstance(event, events.MouseDown):
            self._is_press_dropped = await self._judge_press(event) is not Effect.CLICK
            return self._is_press_dropped
        if self._is_press_dropped and (is_drag or isinstance(event, events.MouseUp)):
            self._is_press_dropped = is_drag
            return True
        return False

    async def _judge_press(self, press: events.MouseDown) -> Effect:
        """Return what a press of the mouse does. What it does instead of a click has the next turns."""
        cell = press.screen_offset
        is_returning = await self._focus.is_returning(press)
        effect = judge_button(press.button, is_on_field=has_field_at(self._app, cell), is_returning=is_returning)
        if effect is Effect.MENU:
            self._waiting.appendleft(_build_callback(partial(self._open_menu, cell)))
        if effect in (Effect.MENU, Effect.FOCUS):  # first, so that the menu is about the item under the pointer
            self._waiting.appendleft(_build_callback(partial(select_at, self._app, cell)))
        return effect

    async def _is_for_pointer(self, paste: events.Paste) -> bool:
        """Return whether a paste comes from a middle click on another field than the focused one.

        Xfce Terminal pastes in place of reporting that press. Only the release tells, so this waits a moment for it.
        """
        app = self._app
        cell = app.mouse_position
        if not has_field_at(app, cell) or app.screen.get_focusable_widget_at(*cell) is app.focused:
            return False
        end_s = time.monotonic() + MOMENT_S
        while paste.time > self._middle_s + MOMENT_S:
            following = next((event for event in self._waiting if not isinstance(event, events.MouseMove)), None)
            if following is not None or time.monotonic() >= end_s:
                return isinstance(following, events.MouseUp) and _is_middle(following)
            await asyncio.sleep(_PAUSE_S)
        return True

    async def _deliver(self, event: events.Event) -> None:
        """Pass an event on. The terminal's own keys also work in dialogs, which hide the program's bindings."""
        app = self._app
        if isinstance(event, events.Key) and _is_foreign_key(event, app.focused):
            latin = _to_latin(event)
            if latin is None:
                self._guard.report_dropped("alphabet")
                return
            event = latin
        key = event.key if isinstance(event, events.Key) else ""
        if key == "ctrl+q" and app.screen.is_modal:
            await app.run_action("quit")
        elif key == "ctrl+z" and not get_key_bindings(app.focused or app, key):  # in an editor, it undoes
            await self._suspend()
        elif key == "ctrl+v":
            if (paste := await self._clipboards.fetch_paste()) is not None:
                await self._deliver(paste)
        elif await self._is_meant(event) and not self.intercept(key):
            if isinstance(event, events.Paste):  # a terminal that asks before pasting returns the focus afterwards
                app.app_focus = True
            await App.on_event(app, event)

    async def _suspend(self) -> None:
        if takes_letters(self._app.focused):
            self._guard.report_dropped("ctrl+z")
        else:
            await self._app.run_action("suspend_process")

    async def _is_meant(self, event: events.Event) -> bool:
        """Return whether the user has meant an event for what is on the screen. If not, they may be told why."""
        is_held = self._guard.may_be_held(event) and await self._is_repeated(event)
        if not self._guard.accepts(event, is_held=is_held):
            self._is_press_dropped |= isinstance(event, events.MouseDown)
            return False
        if isinstance(event, events.Key) and (meant := find_meant_key(self._app.screen, event.key)):
            self._guard.report(f"{event.key} does nothing here. If Caps Lock is on, turn it off and press {meant}.")
            return not self._app.screen.is_modal  # a dialog would put its own message in that place
        return True

    async def _is_repeated(self, press: events.Event) -> bool:
        """Wait a moment for what follows an enter, and return whether that shows the key to be held."""
        times_s = [press.time]
        end_s = time.monotonic() + REPEAT_S
        while True:
            presses = [event for event in self._waiting if isinstance(event, events.Key | events.MouseDown)]
            repeats = list(takewhile(lambda event: getattr(event, "key", "") == "enter", presses))
            if len(repeats) >= len(times_s):
                times_s = [press.time, *(repeat.time for repeat in repeats)]
                end_s = time.monotonic() + REPEAT_S
            if is_repeat(times_s) or len(repeats) < len(presses) or time.monotonic() >= end_s:
                return is_repeat(times_s)
            await asyncio.sleep(_PAUSE_S)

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
            is_held = self._is_occupied or self._life_cycle.is_switching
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
            if is_over and self._life_cycle.is_switching:  # the old run must not get what is meant for the next one
                self._life_cycle.is_switching = False
                self._dropped_s = read_time_s() if self._waiting else -inf
                if self._waiting:
                    self._guard.report_dropped("held")
                self._waiting.clear()


def _build_callback(act: Callable[[], object]) -> events.Callback:
    return events.Callback(act)  # type: ignore[arg-type]  # its result is awaited only if it can be


def _is_middle(event: events.MouseEvent) -> bool:
    return event.button == MIDDLE_BUTTON


def _is_letter(event: events.Event) -> bool:
    """Letters only add to a field; a digit or a space may choose a suggestion and move on."""
    return isinstance(event, events.Key) and event.character is not None and event.character.isalpha()


def _is_foreign_key(event: events.Key, focused: Widget | None) -> bool:
    """Return whether a letter of another alphabet is meant as a key, and not as text."""
    modifiers, _, letter = event.key.rpartition("+")
    return is_foreign(letter) and ("ctrl" in modifiers or not takes_letters(focused))


def _to_latin(event: events.Key) -> events.Key | None:
    """Return the press of the same key on a US keyboard; None if its place isn't known."""
    modifiers, _, letter = event.key.rpartition("+")
    is_chord = "ctrl" in modifiers
    character = find_latin_key(letter if is_chord else event.character or letter)
    if not character:
        return None
    name = get_key_name(character)
    latin = events.Key(f"{modifiers}+{name}", None) if is_chord else events.Key(name, character)
    latin.time = event.time
    return latin
