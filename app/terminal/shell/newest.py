"""The way back to the newest items, for every table, feed, strip and grid that is behind (``is_behind``).

What the user selects stays. While that hides newer items, the key line names a key that lets go. A key does so only
where it has nothing else to do:

======== ==============================================================================================
key      lets go
======== ==============================================================================================
0        in the present of a live run, unless it leaves a caption. So does every other way to Go to now
esc      on the home screen, but not in the tour, and not where it may come from a clicker
======== ==============================================================================================
"""

from typing import Any, Final

from textual.screen import Screen

from app.base.commands import NOW_KEY, format_key
from app.terminal.shell.keys_in_force import find_bindings
from app.terminal.shell.program import Program
from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.key_hints import Hint

COMMANDS_THAT_LET_GO: Final = ("run.live", "go.back")


def follow_newest(screen: Screen[Any]) -> None:
    """Let go of the lists that are on screen and behind."""
    for widget in _list_behind(screen):
        widget.follow_newest()


def is_now_free(app: Program) -> bool:
    """Return whether Go to now has nothing else to do."""
    session = app.session
    return session is not None and session.is_live and session.bookmarks.slide is None


def is_escape_free(app: Program) -> bool:
    """Return whether an escape that reaches the top screen has nothing else to do, and doesn't come from a clicker."""
    return app.session is not None and app.screen is app.screen_stack[0] and not _is_for_clicker(app)


def find_newest_hint(app: Program, *, is_in_tour: bool) -> Hint | None:
    """Return the sign for the top screen, if a list is behind and one of the keys is free."""
    screen = app.screen
    if screen.is_modal or not _list_behind(screen) or app.find_work() is not None or _is_for_clicker(app):
        return None
    if is_now_free(app):
        key = NOW_KEY
    elif is_escape_free(app) and not is_in_tour:
        key = "escape"
    else:
        return None
    _, binding = find_bindings(screen).get(key, (None, None))
    is_reached = binding is not None and binding.id in COMMANDS_THAT_LET_GO
    return Hint("run.newest", format_key(key), "newest", key, is_pinned=True) if is_reached else None


def _list_behind(screen: Screen[Any]) -> list[PaintedWidget]:
    view = screen.get_view() if hasattr(screen, "get_view") else None  # the hidden views needn't be searched
    widgets = (view or screen).walk_children(PaintedWidget)
    return [widget for widget in widgets if widget.is_behind and widget.is_on_screen]


def _is_for_clicker(app: Program) -> bool:
    """Return whether the screen is for an audience, or shows a caption that an author has selected things for."""
    from app.timeline.captions import is_under_caption

    return app.is_presenting or app.is_for_audience or (app.session is not None and is_under_caption(app.session))
