"""The one place through which input, ticks of the clock, drawing and writes reach a screen or a run.

Each goes only to what is ready, and never to a screen that is still being built or already gone.

======== ================================== =========================================================
what     needs                              otherwise
======== ================================== =========================================================
input    the top screen and its run         it waits in the queue, which also judges double presses
a tick   the run                            it is left out, and its time is not made up for
drawing  the top screen and the run         it is left out, and only the progress of saving is shown
a write  the run                            it is left out, and the next one includes it
======== ================================== =========================================================

Before anything reaches another run than the last time, all screens forget the former one. They also forget what
they have read while a run was still being computed up to its moment.
"""

import time
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING

from textual import events
from textual.widget import Widget

from app.terminal.shell.program import Program
from app.terminal.shell.run_screen import RunScreen
from app.terminal.widgets.internals import list_screens
from app.terminal.widgets.phase import Phase
from app.terminal.widgets.run_memory import forget_run

if TYPE_CHECKING:
    from app.run.session import Session
    from chain.simulation.world import World


class Delivery:
    """Delivers to an application's screens and run. ``draw_bars`` updates everything around a screen's body."""

    def __init__(self, app: Program, draw_bars: Callable[[RunScreen, Session], None]) -> None:
        self._app = app
        self._draw_bars = draw_bars
        self._run: tuple[Session, World, bool] | None = None
        """What the screens remember things of. A session gets another world when it is turned into a replay."""
        self.input_s = 0.0
        """When the latest key or click came, by ``time.perf_counter``."""

    def _find_screen(self) -> RunScreen | None:
        """Return the top screen, or the one below a dialog, if it is ready."""
        top = next((screen for screen in reversed(self._app.screen_stack) if isinstance(screen, RunScreen)), None)
        return top if top is not None and top.is_ready else None

    def _find_run(self) -> Session | None:
        """Return the run on screen if it is ready."""
        if self._app.life_cycle.phase is not Phase.READY:
            return None
        former = self._run
        self._run = self._app.run_shown, self._app.world, self._app.run_shown.catch_up_us is None
        if former not in (None, self._run):
            self._forget_run()
        return self._app.session

    def _forget_run(self) -> None:
        for screen in list_screens(self._app):
            if isinstance(screen, RunScreen):
                for widget in screen.walk_children(Widget, with_self=True):
                    forget_run(widget)

    def send_input(self, event: events.InputEvent | events.Paste) -> None:
        """Queue a key, a paste or an event of the mouse. An escape that cancels a thread's work acts at once."""
        app = self._app
        if not app.screen_stack:  # the program has ended
            return
        if isinstance(event, events.Key | events.MouseDown):
            self.input_s = time.perf_counter()
            app.pressed_s = time.time()
        wait = app.waits.shown
        is_escape = isinstance(event, events.Key) and event.key == "escape"
        if is_escape and wait is not None and app.waits.takes_escape:
            wait.is_cancelled = True
        else:
            app.input_queue.put(event)

    def send_tick(self, tick: Callable[[Session], None]) -> None:
        """Let the clock act on the run."""
        if (session := self._find_run()) is not None:
            tick(session)

    def draw(self, *, has_bars: bool) -> None:
        """Update the screen to the run, and to the work for which the user is waiting."""
        screen = self._find_screen()
        if screen is None or self._app.life_cycle.phase is Phase.OPENING:
            return
        if (session := self._find_run()) is not None:
            if has_bars:
                self._draw_bars(screen, session)
            screen.show(session)
        if (work := self._app.find_work()) is not None:
            screen.show_work(work)

    def draw_hints(self) -> None:
        """Update only the key line."""
        if (screen := self._find_screen()) is not None:
            screen.show_hints()

    async def write(self, write: Callable[[Session], Awaitable[None]]) -> None:
        """Let a function write the run to disk."""
        if (session := self._find_run()) is not None:
            await write(session)
