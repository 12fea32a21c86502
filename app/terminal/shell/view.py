"""Base class of the numbered views, which show the run at the session's cursor and never change it.

The main screen calls ``show`` up to 12 times a second, only on the visible view. Views read the world at
``session.cursor_us``, submit commands with ``Program.submit``, and open pages with ``Program.open_entity``.
"""

from functools import cached_property

from textual.containers import Container
from textual.widget import Widget

from app.run.session import Session
from app.terminal.shell.panels import Choosing
from app.terminal.widgets.phase import Phased
from app.terminal.widgets.run_memory import OfRun


class View(Choosing, Phased, Container):
    """A numbered view."""

    @cached_property
    def _parts(self) -> OfRun[dict[str, object]]:
        return {}

    @property
    def is_built(self) -> bool:
        """Whether all its widgets are mounted."""
        return self.is_mounted and all(part.is_mounted for part in self.walk_children(Widget))

    def is_new(self, part: str, value: object) -> bool:
        """Remember a part's value. Return whether it has changed, or is the first of this run."""
        is_new = part not in self._parts or self._parts[part] != value
        self._parts[part] = value
        return is_new

    def begin(self, session: Session) -> bool:
        """Prepare for a newly opened run. Return whether to show this view first."""
        return False

    def show(self, session: Session) -> None:
        """Update the widgets to the run at the session's cursor."""
