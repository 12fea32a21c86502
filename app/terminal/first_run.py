"""Builds the run with which the program starts: the one that was asked for, or else the user's last one.

This happens in a thread, which also imports the engine.
"""

import gc
import time
from dataclasses import dataclass
from functools import partial
from typing import TYPE_CHECKING

from app.base.commands import get_command, name_key
from app.terminal.main_screen import MainScreen
from app.terminal.shell.program import Program
from app.terminal.shell.waiting import Cancelled
from chain.errors import ChainroomError, describe_error

if TYPE_CHECKING:
    from app.base.storage.saves import SaveDocument
    from app.run.session import Session
    from app.run.tag import SaveLink
    from chain.scenario import Scenario

OFFER_AFTER_S = 1.0
"""Time after which a new run is offered instead of resuming the last one."""


@dataclass
class FirstRun:
    """The run that an application starts with. ``scenario`` may be the name of a shipped one, or a shared moment."""

    app: Program
    scenario: Scenario | str | None
    seed: int | None
    document: SaveDocument | None
    is_continued: bool = False
    """Whether it has turned out to be the last run."""
    _is_new_offered: bool = False
    _is_new_wanted: bool = False

    @property
    def is_default(self) -> bool:
        """Whether no particular run was asked for."""
        return self.scenario is None and self.document is None

    def take_key(self, key: str) -> bool:
        """Accept the offer of a new run if this is its key. Return whether the key is used up."""
        is_taken = self._is_new_offered and key == get_command("run.new").key
        self._is_new_wanted |= is_taken
        return is_taken

    def build(self, home: MainScreen, origin: SaveLink | None, *, keeps_chain_id: bool) -> Session:
        """Save the runs that a crash has left behind, and build the first run. The home screen shows the progress."""
        from app.run.new_run import warn_of_line
        from app.run.saves.journal import take_abandoned
        from app.run.saves.last_run import continue_run, keep_killed, keep_last, report_percent
        from app.run.saves.starting import build_session

        if not gc.isenabled():  # what has been imported is not garbage
            gc.freeze()
            gc.enable()
        saves = self.app.saves
        show_notice = partial(self.app.call_from_thread, self.app.show_notice)
        abandoned = take_abandoned(saves.directory, partial(keep_killed, saves))
        unsaved = [journal for journal in abandoned if journal.problem]
        for message in dict.fromkeys(journal.describe() for journal in unsaved):
            show_notice(message, "warning")
        if self.is_default:
            try:
                session = continue_run(saves, partial(self._follow_resuming, home, time.monotonic()), unsaved)
            except Cancelled:
                show_notice(keep_last(saves))
            except ChainroomError as error:
                show_notice(f"The last run could not be continued: {describe_error(error)}", "warning")
            else:
                if session is not None:
                    self.is_continued = True
                    return session
            finally:
                self._is_new_offered = False
        if isinstance(self.scenario, str) and (warning := warn_of_line(self.scenario)):
            show_notice(warning, "warning")
        report = report_percent(partial(self._follow_opening, home))
        session = build_session(self.scenario, self.seed, self.document, report, keeps_chain_id=keeps_chain_id)
        if origin is not None:
            session.tag.save = origin
        return session

    def _follow_opening(self, home: MainScreen, percent: int) -> None:
        offer = f"\n\nPress {name_key('app.quit')} to quit."
        self.app.call_from_thread(home.show_progress, "opening the run", percent, offer)

    def _follow_resuming(self, home: MainScreen, began_s: float, percent: int) -> None:
        """Show the progress, and offer a new run if resuming takes long. Raises Cancelled if the user wants one."""
        if self._is_new_wanted:
            raise Cancelled
        offer = ""
        if time.monotonic() - began_s >= OFFER_AFTER_S:
            offer = f"\n\nPress {name_key('run.new')} to start a new run instead. This run will stay saved."
        self._is_new_offered = bool(offer)  # before it is shown, because the answer may come at once
        self.app.call_from_thread(home.show_progress, "resuming your last run", percent, offer)
