"""Base class of modal screens that return a result."""

from math import inf

from textual.await_complete import AwaitComplete
from textual.screen import ModalScreen, ScreenResultType

from app.terminal.widgets.phase import Phased


class Modal(Phased, ModalScreen[ScreenResultType]):
    """A modal screen that can be dismissed only once.

    Textual dismisses the top screen, so a second enter or click on a dialog would close the page below it.
    """

    is_busy = False
    """Whether an action is running, during which keys are ignored."""

    is_question = False
    """Whether there is nothing to type or select, so that enter only answers."""
    shown_s = -inf
    """When the screen, or its current step, appeared, on the clock of Textual's events."""

    def list_keys(self) -> list[tuple[str, str]]:
        """Return the keys for the key line, with what they do."""
        return []

    def note_dropped(self, message: str) -> bool:
        """Say why a key was dropped, if there is a line for that. Return whether there is."""
        return False

    def action_close(self) -> None:
        """Close without a result."""
        self.dismiss()

    def action_press(self, key: str) -> None:
        """Press a key that a text here names on the page below."""
        self.dismiss()
        self.app.call_later(self.app.run_action, f"press({key!r})")

    def dismiss(self, result: ScreenResultType | None = None) -> AwaitComplete:
        """Close with a result, after dismissing any screens above. Does nothing if closed or not mounted yet."""
        stack = self.app.screen_stack
        if self not in stack or not self.is_mounted:
            return AwaitComplete()
        for above in reversed(stack[stack.index(self) + 1 :]):
            above.dismiss()
        return super().dismiss(result)
