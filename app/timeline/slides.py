"""A run's captions as a slide show: one step plays to the next caption and stops there, the other goes back.

The caption that the user has stepped to is ``Bookmarks.slide``, because two may share a moment. So is the one at which
a recording waits. Otherwise, the cursor says which one is shown.
Front ends add the caption's screen (app/timeline/locations.py).

A command that follows a bookmark comes a microsecond later, so that a time identifies a state.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from operator import attrgetter
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from app.base.formatting import plural
from app.base.storage.accounts import WalletAccount
from app.run.caption_labels import read_caption
from app.run.lesson_records import read_record
from app.run.playback import LONGEST_TICK_S
from app.run.session import FOUND, SPEEDS, Session
from app.run.tag import pin_tag
from app.timeline.locations import LOCATION, read_account, read_location
from chain.replay import Bookmark, read
from chain.units import SECOND

WAY_S: Final = 2.5
"""Real time from one caption to the next, however far apart they are in the run."""
STAYS_US: Final = 20 * SECOND
"""Minimum virtual time for which a caption or an important event is shown while the run plays."""
STAYS_S: Final = 6
"""Minimum real time for the same."""
GLANCE_S: Final = 2.0
LETTERS_PER_S: Final = 15
"""The time to read a caption is a glance at its screen, and its letters at the pace of subtitles."""
UNNAMED: Final = r"bookmark \d+"
"""Default names of bookmarks without a caption."""
_TIME: Final = attrgetter("time_us")


def is_caption(bookmark: Bookmark) -> bool:
    """Return whether a bookmark tells the audience anything. Of a lesson's records, only the outcomes in the run do."""
    record = read_record(bookmark)
    if record is not None:
        return record.kind in ("step", "end") and not record.fields
    return bool(bookmark.name.strip()) and not re.fullmatch(UNNAMED, bookmark.name)


def has_speaker_note(bookmark: Bookmark) -> bool:
    """Return whether a presenter has written a note. Earlier releases kept a lesson's record in the same field."""
    return bool(bookmark.note) and read_record(bookmark) == read_record(replace(bookmark, note=""))


def hide_notes(bookmarks: Iterable[Bookmark]) -> list[Bookmark]:
    """Return bookmarks for an audience."""
    return [replace(bookmark, note="") if has_speaker_note(bookmark) else bookmark for bookmark in bookmarks]


def drop_notes(document: dict[str, Any]) -> dict[str, Any]:
    """Return a saved run without its speaker notes. Raises InvalidReplay if it can't be read."""
    bookmarks = read(document).bookmarks
    if not any(map(has_speaker_note, bookmarks)):
        return document
    return pin_tag(document | {"bookmarks": msgspec.to_builtins(hide_notes(bookmarks))}, document)


def name_notes(bookmarks: Iterable[Bookmark]) -> str:
    """Return words such as “2 speaker notes”; empty if the bookmarks have none."""
    count = sum(map(has_speaker_note, bookmarks))
    return plural(count, "speaker note") if count else ""


def describe_notes(bookmarks: Iterable[Bookmark]) -> str:
    """Return the warning for a file with these bookmarks; empty if they have no speaker notes."""
    notes = name_notes(bookmarks)
    return f"The file contains {notes}, which anyone who gets it can read." if notes else ""


def list_slides(session: Session) -> list[Bookmark]:
    """Return the captions on a run's timeline, in their order. The program's own don't interrupt an author's story."""
    within = (bookmark for bookmark in session.shown_bookmarks if 0 <= bookmark.time_us <= session.end_us)
    captions = sorted(filter(is_caption, within), key=_TIME)
    return [*filter(_is_authored, captions)] or captions


def has_slides(session: Session) -> bool:
    """Return whether there are captions to step through. A lesson that is being taken has steps of its own."""
    return not (session.is_lesson and session.replay is None) and bool(list_slides(session))


def has_written_captions(session: Session) -> bool:
    """Return whether an author has captioned the run. A lesson's records and the program's own findings don't count."""
    return any(_is_authored(slide) and read_record(slide) is None for slide in list_slides(session))


def _is_authored(caption: Bookmark) -> bool:
    return FOUND not in caption.values or LOCATION in caption.values


def is_watched(session: Session, *, is_presenting: bool) -> bool:
    """Return whether a run is shown as a story: a recording, a presentation, or a rehearsal of one."""
    return (session.replay is not None or is_presenting or session.bookmarks.slide is not None) and has_slides(session)


def compute_reading_s(slide: Bookmark) -> float:
    """Return the real time that an audience needs for a caption."""
    return GLANCE_S + len(read_caption(slide)) / LETTERS_PER_S


def get_stay(session: Session) -> int:
    """Return the virtual time for which a caption or an event is shown."""
    return max(STAYS_US, round(STAYS_S * session.speed * SECOND))


def count_reached(session: Session, bookmarks: Sequence[Bookmark]) -> int:
    """Return how many of some bookmarks lie behind the audience, including the one on screen."""
    if (stepped := find_index(bookmarks, session.bookmarks.slide)) is not None:
        return stepped if session.is_on_way else stepped + 1
    passed = bisect_left(bookmarks, session.cursor_us, key=_TIME)
    is_at_bookmark = passed < len(bookmarks) and bookmarks[passed].time_us == session.cursor_us
    return passed + is_at_bookmark  # of those at the cursor, the first is on screen


def find_index(bookmarks: Sequence[Bookmark], wanted: Bookmark | None) -> int | None:
    """Return the position of this very bookmark, since two may be equal."""
    return next((index for index, bookmark in enumerate(bookmarks) if bookmark is wanted), None)


def find_slide(session: Session) -> Bookmark | None:
    """Return the caption on screen: the one stepped to, or else one that the cursor has just passed.

    What an author says about her screen ends with the next command, which may make it untrue.
    """
    slides = list_slides(session)
    reached = count_reached(session, slides)
    if session.is_on_way or not reached:
        return None
    slide = slides[reached - 1]
    log = session.simulation.log
    has_command = bisect_right(log, slide.time_us, key=_TIME) < bisect_right(log, session.cursor_us, key=_TIME)
    is_overtaken = has_command and LOCATION in slide.values
    return slide if session.cursor_us - slide.time_us < get_stay(session) and not is_overtaken else None


def is_narrated(session: Session, *, is_presenting: bool) -> bool:
    """Return whether the moment on screen belongs to a story. The present of a live run belongs to the user."""
    is_present = session.is_live and session.bookmarks.slide is None
    return not is_present and is_watched(session, is_presenting=is_presenting)


def find_authors_account(session: Session) -> WalletAccount | None:
    """Return the account of the latest caption that has one."""
    slides = list_slides(session)
    begun = slides[: count_reached(session, slides) + session.is_on_way]
    return next(filter(None, (read_account(read_location(slide)) for slide in reversed(begun))), None)


def find_later_account(session: Session) -> WalletAccount | None:
    """Return the first account of the story that a future has left, perhaps before any caption had one."""
    parent = session.parent
    if parent is None:
        return None
    accounts = (read_account(read_location(slide)) for slide in list_slides(parent))
    return next(filter(None, accounts), None) or find_later_account(parent)


def go_to_slide(session: Session, slide: Bookmark | None) -> None:
    """Stop at a caption at once, or with None at the start of the run."""
    session.is_playing = False
    session.seek(0 if slide is None else slide.time_us)
    session.bookmarks.slide = slide


def begin_slides(session: Session) -> None:
    """Stop at the start of a run, to present it. A moment that is still being computed has no captions, and stays."""
    session.is_playing = False
    if session.replay is not None:
        session.seek(0)


def play_to_slide(session: Session, slide: Bookmark) -> None:
    """Play to a later caption, and stop there."""
    way_s = (slide.time_us - session.cursor_us) / SECOND
    if way_s <= 0:
        go_to_slide(session, slide)
        return
    session.seek(session.cursor_us)  # gives up a moment that is still being computed
    session.bookmarks.slide = slide
    session.slide_speed = float(f"{max(SPEEDS[0], way_s / WAY_S):.2g}")
    session.is_playing = True


def step_on(session: Session) -> bool:
    """Play to the next caption, or arrive at once if the run is on its way there. Return whether there is one."""
    slides = list_slides(session)
    reached = count_reached(session, slides)
    if reached == len(slides):
        return False
    if session.is_on_way and (session.is_playing or session.awaited_us is not None):
        go_to_slide(session, slides[reached])
    else:
        play_to_slide(session, slides[reached])
    return True


def step_back(session: Session) -> None:
    """Go to the previous caption. Before the first one comes the start of the run."""
    slides = list_slides(session)
    reached = count_reached(session, slides)
    is_at_slide = reached > 0 and slides[reached - 1].time_us == session.cursor_us and not session.is_on_way
    earlier = slides[: reached - 1 if is_at_slide else reached]
    go_to_slide(session, earlier[-1] if earlier else None)


class Reader:
    """Holds a run that plays by itself at each caption, for the time that it takes to read it."""

    def __init__(self) -> None:
        self._slide: Bookmark | None = None
        """The caption that is being read."""
        self._left_s = 0.0

    def pace(self, session: Session, elapsed_s: float) -> float:
        """Return the part of some real time by which the run may advance. Any move of the user ends a wait."""
        elapsed_s = min(elapsed_s, LONGEST_TICK_S)
        is_reading = session.is_playing and self._slide is not None and self._slide is session.bookmarks.slide
        if is_reading and self._left_s > 0:
            self._left_s -= 0 if session.is_on_way else elapsed_s
            return 0.0
        self._slide = None
        is_steered = not session.is_playing or session.is_on_way or session.awaited_us is not None
        if is_steered or (not is_reading and (session.is_live or session.is_over)):
            return elapsed_s
        slide = _find_unread(session)
        if slide is None or slide.time_us > session.cursor_us + round(elapsed_s * session.current_speed * SECOND):
            session.is_playing = not session.is_over  # only the user continues a recording as a live run
            return elapsed_s
        go_to_slide(session, slide)
        session.is_playing = True
        self._slide = slide
        self._left_s = compute_reading_s(slide)
        return 0.0


def _find_unread(session: Session) -> Bookmark | None:
    """Return the caption after the one that was stepped to or waited at, or else the first from the cursor on."""
    slides = list_slides(session)
    index = find_index(slides, session.bookmarks.slide)
    unread = bisect_left(slides, session.cursor_us, key=_TIME) if index is None else index + 1
    return next(iter(slides[unread:]), None)
