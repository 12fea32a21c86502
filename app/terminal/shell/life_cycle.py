"""The phase of the run on screen, and whether the user's input is meant for a run that is still opening."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

from textual.app import App

from app.terminal.shell.waiting import Waits
from app.terminal.widgets.phase import Phase

if TYPE_CHECKING:
    from app.run.session import Session


class LifeCycle:
    """Says what the run can take at the moment. ``app/terminal/delivery.py`` acts on it."""

    def __init__(self, app: App[Any], waits: Waits, get_session: Callable[[], Session | None]) -> None:
        self._app = app
        self._waits = waits
        self._get_session = get_session
        self.is_starting = True
        """Whether the first run, or one of its views, is still opening. Input waits for them."""
        self.is_switching = False
        """Whether another run is opening. Input waits for that one, while the one on screen goes on."""
        self._closers = 0

    @property
    def phase(self) -> Phase:
        """The phase of the run on screen. It also counts as closing while a thread saves it, which reads all of it."""
        has_ended = self._app.return_code is not None or not self._app.is_running
        if self._closers or self._waits.is_saving or has_ended:
            return Phase.CLOSING
        return Phase.OPENING if self._get_session() is None else Phase.READY

    @contextmanager
    def closing(self) -> Iterator[None]:
        """Let nothing reach the run during a block, in which it is saved before it is left."""
        self._closers += 1
        try:
            yield
        finally:
            self._closers -= 1
