"""Key bindings and buttons for the commands in the registry."""

from textual import events
from textual.app import ComposeResult
from textual.binding import Binding, BindingType
from textual.containers import Horizontal
from textual.widget import Widget

from app.base.commands import get_command, get_key, iter_commands, list_directions
from app.terminal.widgets.buttons import GAP, KeyButton


def get_bindings(scope: str) -> list[BindingType]:
    """Return the bindings of a scope."""
    return [
        Binding(spec.key, spec.action, spec.title, show=False, key_display=get_key(spec), id=spec.id, tooltip=spec.help)
        for command in iter_commands(scope)
        for spec in list_directions(command)
        if spec.key
    ]


class CommandButtons(Horizontal):
    """A button for each command of a page, which presses the command's key."""

    DEFAULT_CSS = """
    CommandButtons { height: 1; padding: 0 1; }
    CommandButtons Button { margin-right: 1; }
    """

    def __init__(self, scope: str, *before: Widget, also: tuple[str, ...] = ()) -> None:
        """``also`` has the ids of global commands that get a button, too."""
        super().__init__(*before, classes="commands")
        self._commands = [*iter_commands(scope), *map(get_command, also)]

    def compose(self) -> ComposeResult:
        for spec in self._commands:
            if not spec.back_key:
                yield KeyButton(
                    spec.title,
                    get_key(spec),
                    id=spec.id.replace(".", "-"),
                    tooltip=spec.help,
                    action=f"app.simulate_key({spec.key.partition(',')[0]!r})",
                )

    def on_resize(self, event: events.Resize) -> None:
        """Hide buttons that don't fit. Their keys still work. Which ones are displayed at all is up to the page."""
        room = event.size.width
        for button in self.query(KeyButton):
            if button.display:
                room -= button.measure() + GAP
            button.visible = room >= 0
