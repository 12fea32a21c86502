"""Shows that a long experiment is still at work, also while it has no new result."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from app.base.formatting import format_span
from app.run.session import Session
from app.terminal.shell.program import Program
from chain.units import SECOND

TICK_S: Final = 1.0
QUIET_S: Final = 4.0
"""An experiment that takes no longer needs no clock."""


class ExperimentProgress:
    """What an experiment is doing, and for how long it has run."""

    def __init__(self, app: Program, experiment: str, stage: str) -> None:
        self._app = app
        self._session: Session = app.run_shown
        self._experiment = experiment
        self._stage = stage
        self._began_s = time.monotonic()
        self._location = self._find_location()
        self._notice = ""

    def _find_location(self) -> tuple[object, str]:
        return self._app.screen, self._app.get_view_name()

    def _describe(self) -> str:
        """The time comes first, since a notice may be cut to one line."""
        elapsed_s = int(time.monotonic() - self._began_s)
        return self._stage if elapsed_s < QUIET_S else f"{format_span(elapsed_s * SECOND)} so far. {self._stage}"

    def report(self, stage: str) -> None:
        """Tell the Lab what the experiment is doing now."""
        self._stage = stage
        self._session.progress[self._experiment] = self._describe()

    def _tick(self) -> None:
        """Outside the Lab, keep a notice up for as long as the user waits where the experiment was started."""
        self.report(self._stage)
        self._withdraw_notice()
        text = self._describe()
        is_in_lab = self._app.get_view_name() == "lab" and self._app.screen is self._app.screen_stack[0]
        if text != self._stage and self._find_location() == self._location and not is_in_lab:
            self._notice = text
            self._app.show_notice(text, is_answer=True)
        self._app.show()

    def _withdraw_notice(self) -> None:
        self._app.withdraw(lambda notice: str(notice.message) == self._notice)

    @contextmanager
    def running(self) -> Iterator[ExperimentProgress]:
        """Show the progress until the work ends."""
        self.report(self._stage)
        timer = self._app.set_interval(TICK_S, self._tick)
        try:
            yield self
        finally:
            timer.stop()
            self._withdraw_notice()
            self._session.progress.pop(self._experiment, None)
