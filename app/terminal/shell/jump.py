"""Jump mode: each panel, field, button and tab gets a letter; typing it moves the focus there."""

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any, Final

from textual import events
from textual.app import ComposeResult
from textual.geometry import Offset
from textual.screen import Screen
from textual.widgets import Static

from app.terminal.widgets.modal import Modal

LETTERS: Final = "asdfghjklqwertyuiopzxcvbnmASDFGHJKLQWERTYUIOPZXCVBNM"
Jump = Callable[[], object]


class JumpScreen(Modal[Jump]):
    """Letters over a screen. A digit opens a numbered view, a click goes to the nearest letter, another key cancels."""

    DEFAULT_CSS = """
    JumpScreen { background: $background 50%; }
    JumpScreen Static { position: absolute; width: 1; height: 1; background: $accent; color: auto; text-style: bold; }
    JumpScreen #jump-note { position: relative; dock: bottom; width: 100%; text-align: center; }
    """

    def __init__(self, screen: Screen[Any]) -> None:
        super().__init__()
        self._targets = dict(zip(LETTERS, find_targets(screen), strict=False))

    def compose(self) -> ComposeResult:
        for letter, (offset, _) in self._targets.items():
            label = Static(letter, markup=False)
            label.styles.offset = offset
            yield label
        yield Static("Press a letter to jump to that item.", id="jump-note", markup=False)

    def on_key(self, event: events.Key) -> None:
        """Jump to the target of the key."""
        event.stop()
        _, jump = self._targets.get(event.character or "", (None, None))
        if (event.character or "").isdigit():
            jump = partial(self.app.simulate_key, event.key)
        self.dismiss(jump)

    def on_click(self, event: events.Click) -> None:
        """Jump to what was clicked."""
        near = min(
            self._targets.values(), key=lambda target: target[0].get_distance_to(event.screen_offset), default=None
        )
        self.dismiss(near and near[1])


def find_targets(screen: Screen[Any]) -> Iterator[tuple[Offset, Jump]]:
    """Yield the jump targets: focusable widgets, then the tabs of folded panels."""
    for widget in screen.focus_chain:
        if screen.region.contains_region(widget.region) and widget.region:
            yield widget.region.offset, widget.focus
    for node in (screen, *screen.query("*")):
        if find_tabs := getattr(node, "find_tabs", None):  # subclasses of ``Panels``, which can't be imported here
            yield from find_tabs()
