"""Slow work in a thread, for which the user waits. The bars say how far it is, and escape cancels it."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from textual.app import App

from app.base.models import WorkView

SHOW_EVERY_S = 0.15
"""Interval between updates of the progress. Work that takes less time is not shown."""


class Cancelled(BaseException):
    """Ends work that the user no longer wants. Like asyncio's, it passes through handlers of errors."""


@dataclass(eq=False)
class Wait:
    """One piece of work."""

    view: WorkView
    is_background: bool = False
    """Whether the user goes on meanwhile. Escape then closes a page, and cancels only on the home screen."""
    is_shown: bool = False
    is_cancelled: bool = False

    def report(self, share: float) -> None:
        """Note how far the work is, from any thread. Raises Cancelled."""
        if self.is_cancelled:
            raise Cancelled
        self.view = self.view._replace(share=share)


class Waits:
    """The work that is under way. ``show`` draws the bars."""

    def __init__(self, app: App[Any], show: Callable[[], None]) -> None:
        self._app = app
        self._show = show
        self.is_silent = False
        """Whether nothing may be drawn."""
        self._waits: list[Wait] = []

    @property
    def shown(self) -> Wait | None:
        """The work that the bars show."""
        return next((wait for wait in reversed(self._waits) if wait.is_shown), None)

    @property
    def is_saving(self) -> bool:
        """Whether a thread reads all of the run. Clock, input and drawing wait, since even reading fills caches."""
        return any(wait.view.state == "saving" for wait in self._waits)

    @property
    def takes_escape(self) -> bool:
        """Whether escape is meant for the work that is shown."""
        if self.shown is None:
            return False
        is_left_to_screen = len(self._app.screen_stack) > 1 if self.shown.is_background else self._app.screen.is_modal
        return self.is_saving or not is_left_to_screen

    def describe_abandoned(self) -> list[str]:
        """Return what quitting now would leave undone without the user's having waited for it."""
        return [
            f"{wait.view.title} was cancelled, so no file was written." for wait in self._waits if wait.is_background
        ]

    @contextmanager
    def begin(self, view: WorkView, *, is_background: bool = False) -> Iterator[Wait]:
        """Show work for the duration of a block."""
        wait = Wait(view, is_background)

        def show() -> None:
            wait.is_shown = not self.is_silent
            if wait.is_shown:
                self._show()

        self._waits.append(wait)
        timer = self._app.set_interval(SHOW_EVERY_S, show)
        try:
            yield wait
        finally:
            wait.is_cancelled = True  # a thread outlives the task that awaited it, and would delay quitting
            timer.stop()
            self._waits.remove(wait)
            if wait.is_shown:
                self._app.call_later(self._show)
