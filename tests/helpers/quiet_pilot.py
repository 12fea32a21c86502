"""A pilot whose keys and clicks wait until they have taken effect, even on a busy machine.

Textual's pilot considers the program idle if its process has used little time for 20 ms. On a busy machine, a program
that gets no processor time looks the same, so tests continued too early; on an idle one, every key cost 40 ms.

Here, the program is at rest if the event loop has nothing to run, every message pump waits for its next message, and
nothing is left to lay out or paint.
If the clock ticks faster than the machine can paint, this never happens. Then it is enough that every pump has emptied
its queue several times. Work outside the messages (workers, timers, threads) needs a condition in the test.

The guard against double presses is always on. It goes by the time of Textual's events, which here is the user's own
(``UserTime``), so that its verdicts don't depend on how busy the machine is.
"""

import asyncio
import os
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from textual import events
from textual._context import visible_screen_stack
from textual.app import App, ReturnType
from textual.drivers.headless_driver import HeadlessDriver
from textual.message import Message
from textual.message_pump import MessagePump
from textual.pilot import OutOfBounds, Pilot
from textual.screen import Screen
from textual.widget import Widget

from app.terminal.main_screen import MainScreen
from app.terminal.shell.program import Program
from app.terminal.widgets.internals import is_loop_idle

PATIENCE_S = float(os.environ.get("CHAINROOM_PATIENCE", "180"))
"""A limit for what never comes; on a busy machine, a start can take a minute."""
BUSY_S = 1.0
"""Processor time after which the clock must be what keeps the program busy."""
_ROUNDS = 4
"""Number of rounds after which the driver has delivered a key."""
_GENERATIONS = 5
"""Number of times that the queues are emptied: a click presses, asks, answers, opens, paints."""
_TEXTUALS_PILOT: Any = Pilot
READING_S = 1.0
"""Time for which the user looks at the screen between two presses."""
NOTICE_S = 1800.0
"""Minimum duration of a message, which outlasts a test."""


class UserTime:
    """The clock of Textual's events. It moves only when a test has waited for something, or a pilot presses.

    So keys that a test posts together come at the same instant, as if typed ahead, and a pilot's never come too early.
    """

    def __init__(self) -> None:
        self._now_s = 0.0
        self._pressed_s = 0.0
        self._step_s = READING_S

    def get_time(self) -> float:
        return self._now_s

    def read_screen(self) -> None:
        """Let the user take the time to read the screen."""
        self._now_s = max(self._now_s, self._pressed_s) + self._step_s

    def stamp(self, press: Message) -> None:
        """Date a press after everything that the program does until the user reads the screen again."""
        self._pressed_s = press.time = max(self._now_s, self._pressed_s) + self._step_s

    @contextmanager
    def hurry(self) -> Iterator[None]:
        """Let everything in a block happen at one instant, before which the user has read the screen."""
        self.read_screen()
        self._step_s = 0.0
        try:
            yield
        finally:
            self._step_s = READING_S
            self.read_screen()


USER_TIME = UserTime()


def _is_at_work(pump: MessagePump) -> bool:
    """Whether a message pump is handling a message, for which it may wait for a thread."""
    ready = pump._message_queue.ready_event if pump._running and not pump._closing and not pump._closed else None
    return ready is not None and (ready._value or not ready._waiters)  # type: ignore[attr-defined]


def _is_to_paint(screen: Screen[Any]) -> bool:
    return bool(
        screen._callbacks
        or screen._layout_required
        or screen._scroll_required
        or screen._repaint_required
        or screen._recompose_required
        or screen._dirty_widgets
    )


async def _wait_for_keys(app: App[Any]) -> None:
    """Wait until queued keys have taken effect, which the program recognizes by its idle event loop."""
    end_s = time.monotonic() + PATIENCE_S
    while isinstance(app, Program) and app._running and not app.life_cycle.is_starting and app.input_queue.is_at_work:
        assert time.monotonic() < end_s, f"the keys never took effect:\n{get_text(app)}"
        await asyncio.sleep(0.001)


def paint(app: App[Any]) -> None:
    """Paint what has changed since the last time."""
    if app._exception is None and app._running and app._screen_stack and app.screen._compositor._dirty_regions:
        with app._context():
            app.screen._compositor.render_update(screen_stack=app._background_screens)


def get_text(app: App[Any]) -> str:
    """Paint the screen, and return it as text."""
    visible_screen_stack.set(app._background_screens)
    strips = app.screen._compositor.render_strips()
    return "\n".join(strip.text.rstrip() for strip in strips) + "\n"


async def wait_for_rest(app: App[Any]) -> None:
    """Run the program until it waits for input, and let the user read the screen."""
    await _wait_until_idle(app)
    USER_TIME.read_screen()


async def _wait_until_idle(app: App[Any]) -> None:
    busy_s = time.process_time() + BUSY_S
    is_at_rest = False
    while not is_at_rest:
        await _wait_for_keys(app)
        await asyncio.sleep(0)
        if app._exception is not None or not app._running or not app._screen_stack:
            return
        if time.process_time() > busy_s:
            await _wait_for_queues(app)
            return
        if not is_loop_idle() or app.animator._animations or any(map(_is_at_work, (app, *app._registry))):
            continue
        _update_background(app)
        if app._resize_event is not None:
            app._check_resize()
        elif _is_to_paint(app.screen):
            app.screen._on_timer_update()
        else:
            is_at_rest = is_loop_idle()


def _update_background(app: App[Any]) -> None:
    """Pass the changes of the screens behind a dialog on to it, which otherwise happens at their next frame."""
    for screen in app._background_screens:
        if screen._dirty_widgets or screen._layout_required:
            screen._on_timer_update()


async def _wait_for_queues(app: App[Any]) -> None:
    """Let every message pump process its queue, and the resulting messages."""
    for _ in range(_GENERATIONS):
        await _TEXTUALS_PILOT(app)._wait_for_screen(PATIENCE_S)
        await _wait_for_keys(app)
        app._check_resize()
        if app._screen_stack:
            _update_background(app)
            app.screen._on_timer_update()


def mount_only(home: MainScreen, views: tuple[str, ...]) -> None:
    """If views are named, mount only these: mounting all takes half of a start."""
    mount = home.mount_views

    async def mount_some(*names: str) -> None:
        missing = names or [view for view in views if home.get_view(view) is None]
        if missing or not views:
            await mount(*missing)

    home.mount_views = mount_some  # type: ignore[method-assign]


async def wait_until(holds: Callable[[], object], what: Callable[[], str] = lambda: "it") -> None:
    """Let the program work until the condition holds; ``what`` says what never came."""
    begin_s = time.monotonic()
    while not holds():
        waited_s = time.monotonic() - begin_s
        if waited_s > PATIENCE_S:
            raise AssertionError(f"{what()} never came in {PATIENCE_S:.0f} s")
        await asyncio.sleep(0.01 + min(0.1, waited_s / 10))  # on a busy machine, leave time for what is awaited
    USER_TIME.read_screen()


async def wait_for_posted(app: Program) -> None:
    """Wait until posted keys and clicks have taken effect. They may still be behind a slow message in the queue."""
    queued = asyncio.Event()
    app.call_later(queued.set)
    await wait_until(
        lambda: not app._running or (queued.is_set() and not app.input_queue.is_at_work), lambda: "the keys"
    )


class QuietPilot(Pilot[ReturnType]):
    """Textual's pilot, but it waits until the program is at rest."""

    async def press(self, *keys: str) -> None:
        """Press keys one by one, each after the effect of the previous one."""
        for key in keys:
            await self.app._press_keys([key])
            for _ in range(_ROUNDS):
                await asyncio.sleep(0)
            await wait_for_rest(self.app)

    async def type(self, text: str) -> None:
        """Type a text at once, and wait only after the last letter, because each wait paints the screen."""
        await self.app._press_keys(text)
        for _ in range(_ROUNDS):
            await asyncio.sleep(0)
        await wait_for_rest(self.app)

    async def _post_mouse_events(
        self, kinds: list[Any], widget: Any = None, offset: Any = (0, 0), *, times: int = 1, **buttons: Any
    ) -> bool:
        """Report the mouse as a terminal does. Textual's pilot would pass its events to the screen, past the guard."""
        app = self.app
        await self.pause()
        target = app.screen if widget is None else widget
        if not isinstance(target, Widget):
            target = app.screen.query_one(target)
        cell = target.region.offset + offset
        if cell not in app.screen.size.region:
            raise OutOfBounds(f"{cell} is outside the screen")
        is_hit = widget is None or app.get_widget_at(*cell)[0] is target
        modifiers = [buttons.get(name, False) for name in ("shift", "meta", "control")]
        reported = [kind for kind in kinds if kind is not events.Click] * times  # the program makes the click of these
        moves = [kind(None, *cell, 0, 0, buttons.get("button", 0), *modifiers, *cell) for kind in reported]
        USER_TIME.stamp(moves[0])
        for move in moves:
            move.time = moves[0].time
            app.post_message(move)
        await self.pause()
        return is_hit

    async def pause(self, delay: float | None = None) -> None:
        """Optionally let some time pass, then wait until the program is at rest."""
        if delay is not None:
            await asyncio.sleep(delay)
        await wait_for_rest(self.app)

    async def _wait_for_screen(self, timeout: float = 30.0) -> bool:
        await wait_for_rest(self.app)
        return True


async def _go_on(min_sleep: float = 0, max_sleep: float = 0) -> None:
    """Replaces Textual's ``wait_for_idle``, because this pilot waits itself."""


def keep_messages(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the program's messages in ``app.notices``, and on the screen until the program or the test removes them.

    Otherwise they would disappear after five seconds, so the machine's speed would decide what a test sees.
    """
    notify = App.notify

    def keep(app: Any, message: str, *, timeout: float | None = None, **options: Any) -> None:
        app.notices = (*app.notices, str(message))
        notify(app, message, timeout=max(timeout or 0, NOTICE_S), **options)

    monkeypatch.setattr(App, "notices", (), raising=False)
    monkeypatch.setattr(App, "notify", keep)


def install(monkeypatch: pytest.MonkeyPatch) -> None:
    """Use this pilot in every ``run_test``."""
    send_message = HeadlessDriver.send_message

    def send_in_time(driver: HeadlessDriver, message: Message) -> None:
        USER_TIME.stamp(message)
        send_message(driver, message)

    keep_messages(monkeypatch)
    monkeypatch.setattr("textual.message._time", USER_TIME)
    monkeypatch.setattr(HeadlessDriver, "send_message", send_in_time)
    monkeypatch.setattr("textual.pilot.Pilot", QuietPilot)
    monkeypatch.setattr("textual.app.wait_for_idle", _go_on)


def in_menu(title: str) -> tuple[str, ...]:
    """Return the keys that choose an entry of the menu."""
    return ("M", *title, "enter")
