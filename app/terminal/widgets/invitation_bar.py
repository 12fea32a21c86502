"""The tour's line: what has happened, and a button for what comes next."""

from textual.app import ComposeResult
from textual.containers import Horizontal, Vertical
from textual.widgets import Static

from app.base.models import Invitation
from app.terminal.widgets.buttons import ENTER, KeyButton
from app.terminal.widgets.keys import build_way_back
from app.terminal.widgets.prose import PROSE_CELLS


class InvitationBar(Horizontal):
    """Takes no focus, so that the page keeps its keys. The application hands enter and escape to the tour."""

    SCOPED_CSS = False  # a rule begins with the application's class
    DEFAULT_CSS = """
    InvitationBar { height: auto; padding: 0 1; background: $surface; border-left: thick $primary; }
    InvitationBar > Static { width: 1fr; height: auto; margin-right: 2; color: $foreground; }
    InvitationBar > Vertical { width: auto; height: auto; }
    InvitationBar Button { min-width: 18; }
    InvitationBar Vertical Static { width: auto; padding: 0 2; link-color: $muted; link-style: none; }
    .-touched InvitationBar > Vertical { height: 5; align-vertical: bottom; }
    .-touched InvitationBar Button { margin-bottom: 1; }
    """  # for fingers, the way out keeps its distance, and doesn't take the button's place while that is hidden

    def __init__(self, invitation: Invitation) -> None:
        super().__init__()
        self.invitation = invitation

    def compose(self) -> ComposeResult:
        """Yield the text beside the button and the way out."""
        text = Static(id="invitation-text", markup=False)
        text.styles.max_width = PROSE_CELLS
        yield text
        with Vertical():
            button = KeyButton(key=ENTER, is_tall_for_touch=True, variant="primary", action="app.tour('take')")
            button.can_focus = False
            yield button
            yield Static(build_way_back("esc leave tour", "app.tour('leave')"))

    def on_mount(self) -> None:
        """Show the first invitation."""
        self._fill()

    def show(self, invitation: Invitation) -> None:
        """Show a text and its button."""
        if invitation != self.invitation:
            self.invitation = invitation
            self.call_later(self._fill)

    def _fill(self) -> None:
        invitation = self.invitation
        self.query_one("#invitation-text", Static).update(invitation.text)
        button = self.query_one(KeyButton)
        button.relabel(invitation.button)
        button.display = bool(invitation.button)
