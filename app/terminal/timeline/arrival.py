"""What was on screen when the user reached a bookmark's moment, or wrote its caption.

“Bookmark” edits the caption until they open or select something else. The screen is noted before the first key or click
at that moment, so a page that the program has opened for the caption doesn't count as the user's change.
"""

from app.run.lesson_records import read_record
from app.run.session import Session
from app.terminal.timeline.locations import find_selection
from app.terminal.wallet_dialogs.program import WalletProgram
from app.timeline.locations import Arrival
from chain.replay import Bookmark


def list_current(session: Session) -> list[Bookmark]:
    """Return the bookmarks of the moment on screen, beginning with the one that the user has stepped to."""
    stepped = _find_stepped(session)
    others = (other for other in session.bookmarks if other.time_us == session.cursor_us and other is not stepped)
    return [bookmark for bookmark in (stepped, *others) if bookmark is not None and read_record(bookmark) is None]


def _find_stepped(session: Session) -> Bookmark | None:
    """Return the caption that the user has stepped to, even if a refused command has moved the cursor a little."""
    return None if session.is_on_way else session.bookmarks.slide


def _name_moment(session: Session) -> object:
    return session.tag.id, _find_stepped(session) or session.cursor_us


def note_arrival(app: WalletProgram) -> None:
    """Note the screen, unless that has been done at this moment."""
    session = app.run_shown
    if not list_current(session):
        app.arrival = None
    elif app.arrival is None or app.arrival.moment != _name_moment(session):
        app.arrival = Arrival(_name_moment(session), find_selection(app).selection)


def has_moved(app: WalletProgram) -> bool:
    """Return whether the user has changed the page or the selection since then."""
    note_arrival(app)
    return app.arrival is not None and app.arrival.selection != find_selection(app).selection
