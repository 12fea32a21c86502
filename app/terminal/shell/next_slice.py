"""Long work that a screen does in slices, each time that it is shown. A paused run has too few frames for that."""

from typing import Final

from textual.widget import Widget

from app.terminal.shell.program import Program

SLICE_S: Final = 0.03
PAUSE_S: Final = 0.01


class NextSlice:
    """Has the screen shown again soon, but after any key. Asking twice counts once, or the slices would multiply."""

    def __init__(self, app: Program, owner: Widget) -> None:
        self._app = app
        self._owner = owner
        self._is_asked = False

    def ask(self) -> None:
        """Ask for one more slice."""
        if not self._is_asked:
            self._is_asked = True
            self._owner.set_timer(PAUSE_S, self._take_turn)

    def _take_turn(self) -> None:
        self._is_asked = False
        if self._app.input_queue.is_at_work:
            self.ask()
        else:
            self._app.show()
