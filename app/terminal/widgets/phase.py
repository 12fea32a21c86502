"""The three phases in the life of a screen, a view or a run."""

from enum import Enum, auto
from typing import TYPE_CHECKING

from textual.widget import Widget

from app.terminal.widgets.internals import is_closing

if TYPE_CHECKING:
    _Base = Widget
else:
    _Base = object


class Phase(Enum):
    """Only what is ready gets input, is drawn and is written to disk."""

    OPENING = auto()
    READY = auto()
    CLOSING = auto()


class Phased(_Base):
    """Mixin that gives a screen or a view its phase."""

    @property
    def is_built(self) -> bool:
        """Whether its widgets have been mounted."""
        return self.is_mounted

    @property
    def phase(self) -> Phase:
        """Its phase, which is also closing while the program ends."""
        if is_closing(self) or not self.app.is_running:
            return Phase.CLOSING
        return Phase.READY if self.is_built else Phase.OPENING

    @property
    def is_ready(self) -> bool:
        """Whether its widgets are there, and will stay."""
        return self.phase is Phase.READY
