"""Saving a run under a name of the user's, and keeping the captions that they change in it.

A session may write over the saves that it is linked to (app/run/save_state.py), and no others, as long as nothing else
has changed them. Recordings of the program, files outside the saves and write-protected saves are never changed.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from typing import Final

import msgspec

from app.base.storage.errors import ExistingFile, StorageError
from app.base.storage.file_names import choose_free
from app.base.storage.saves import BEFORE, LAST, NAME_LIMIT, SaveDocument, Saves, check_name, fit_name
from app.run.futures.branches import propose_future
from app.run.saves.journal import NOTES, PAUSED, list_pauses
from app.run.saves.last_run import RESULT, continues
from app.run.save_state import NO_LINK, ORIGIN, SaveLink, digest_bookmarks, link_save
from app.run.session import Session
from app.run.saves.starting import is_automatic, record_session
from chain.errors import ChainroomError
from chain.replay import Bookmark, get_format_version, read
from chain.units import HOUR, MINUTE

_OF_THE_SAVE: Final = (NOTES, RESULT)
"""Kinds of highlights that stay with a save when it is replaced, and that a copy lacks."""


class _Unchangeable(Exception):
    """A run's save must stay as it is. The message says why, and is empty if the save is gone."""


def propose_name(saves: Saves, session: Session) -> str:
    """Return the name of the run's save. Without one, a free name: after its origin, or scenario, seed and duration."""
    link = session.save.lasting_link
    entry = saves.find_entry(link.identity, link.name)
    name = link.name if entry is None else entry.name
    if not name or is_automatic(name):
        hours = session.now_us // HOUR
        minutes = session.now_us % HOUR // MINUTE
        name = fit_name(f"{session.simulation.scenario.name}-{session.simulation.seed}-{hours}h{minutes:02d}")
    else:
        with suppress(_Unchangeable, StorageError), _hold(saves, link, _record(session)):
            return name
    return choose_free(name, [LAST, BEFORE, *(entry.name for entry in saves.get_entries())], NAME_LIMIT)


def save_session(saves: Saves, session: Session, name: str) -> None:
    """Save a run under a new name, or that of its own save. Raises ExistingFile, StorageError, InvalidInput."""
    name = check_name(name.strip())
    document = _record(session)
    document["highlights"] += list_pauses(session)
    with saves.lock(name):
        try:
            if saves.is_own(name):
                _replace_own(saves, session, name, document)
            else:
                saves.write(name, document)
        except _Unchangeable as error:
            reason = str(error) or f"A run named {name} already exists"
            raise ExistingFile(f"{reason}. Choose another name.") from None
        _set_origin(session, link_save(saves, name, document))


def _replace_own(saves: Saves, session: Session, name: str, document: SaveDocument) -> None:
    """Write a run over an existing save if that is its own. Raises _Unchangeable, StorageError."""
    identity = saves.get_entry(name).identity
    link = next((own for own in (session.save.origin, session.save.continued) if own.identity == identity), NO_LINK)
    with _hold(saves, link, document) as (own_name, saved):
        if own_name != name:  # a copy of its file
            raise _Unchangeable
        kept = tuple(highlight for highlight in saved.get("highlights", ()) if highlight["kind"] in _OF_THE_SAVE)
        saves.write(name, document | {"highlights": document["highlights"] + kept}, overwrite=True)


def keep_future(saves: Saves, session: Session, document: SaveDocument) -> None:
    """Write a future over its save, or else under a new name. Raises StorageError."""
    try:
        # A lesson adds records to its save by itself.
        with _hold(saves, session.save.future, document, checks_bookmarks=not session.is_lesson) as (name, _):
            saves.write(name, document, overwrite=True)
    except _Unchangeable:
        name = propose_future(saves, session)
        saves.write(name, document)
    link = link_save(saves, name, document)
    session.save.future = link
    session.save.update(link.identity, link)


def keep_captions(saves: Saves, session: Session) -> str:
    """Write changed bookmarks into the run's save, as far as that goes. Return its name if it has changed.

    A replay that has no such save gets one, since leaving it saves nothing. Raises StorageError.
    """
    session.save.has_unsaved_captions = session.replay is not None
    name = ""
    with suppress(_Unchangeable):
        name = _change_bookmarks(saves, session, session.save.continued)
    try:
        name = _change_bookmarks(saves, session, session.save.origin) or name
    except _Unchangeable as error:
        if str(error) and not session.is_lesson:
            saves.on_notice(f"{error}, so the change is not saved there.")
        if session.replay is not None:
            name = propose_name(saves, session)
            document = _record(session)
            saves.write(name, document)
            _set_origin(session, link_save(saves, name, document))
    session.save.has_unsaved_captions = False
    return name


def _change_bookmarks(saves: Saves, session: Session, link: SaveLink) -> str:
    """Return the name of a save if its bookmarks had to be changed. Raises _Unchangeable, StorageError."""
    if not link.identity:
        raise _Unchangeable
    document = _record(session)
    with _hold(saves, link, document) as (name, saved):
        if session.replay is not None and saved["end_us"] < document["end_us"]:  # no other save would have the rest
            raise _Unchangeable
        known = read(saved).bookmarks
        bookmarks = tuple(bookmark for bookmark in session.bookmarks if bookmark.time_us <= saved["end_us"] or bookmark in known)
        if bookmarks == known:
            return ""
        changed = saved | _write_bookmarks(bookmarks)
        saves.write(name, changed, overwrite=True)
        session.save.update(link.identity, link_save(saves, name, changed))
    return name


def _set_origin(session: Session, link: SaveLink) -> None:
    """Let a run belong to a save. The one that it has belonged to so far stays as it is from now on."""
    session.save.update(session.save.origin.identity, link)
    session.save.update(link.identity, link)
    session.save.origin = link
    session.save.continued = NO_LINK
    session.save.has_unsaved_captions = False


@contextmanager
def _hold(
    saves: Saves, link: SaveLink, document: SaveDocument, *, checks_bookmarks: bool = True
) -> Iterator[tuple[str, SaveDocument]]:
    """Lock a linked save that holds nothing which a run doesn't know, and yield its name and content.

    Raises _Unchangeable, StorageError.
    """
    entry = saves.find_entry(link.identity, link.name)
    if entry is None:
        raise _Unchangeable
    if entry.is_protected:
        raise _Unchangeable(f"The save {entry.name} is write-protected")
    with saves.lock(entry.name):
        try:
            saved = saves.read(entry.name)
            is_within = read(saved).end_us <= document["end_us"] and continues(document, saved, has_bookmarks=False)
            is_same = saves.get_entry(entry.name).identity == link.identity  # it was found without the lock
        except ChainroomError:
            raise _Unchangeable from None
        has_known_bookmarks = not checks_bookmarks or digest_bookmarks(saved) == link.bookmarks_digest
        if not (is_same and is_within and has_known_bookmarks):
            raise _Unchangeable(f"The save {entry.name} has been changed elsewhere")
        yield entry.name, saved


def _record(session: Session) -> SaveDocument:
    """Return the whole run, also of a replay that has not been computed to its end."""
    if session.replay is None:
        session.settle()
        return record_session(session) | _write_bookmarks(session.bookmarks.list_until(session.now_us))
    document: SaveDocument = msgspec.to_builtins(session.replay.document)
    highlights = tuple(kept for kept in document["highlights"] if kept["kind"] not in (PAUSED, ORIGIN, *_OF_THE_SAVE))
    return document | _write_bookmarks(session.bookmarks) | {"highlights": highlights}


def _write_bookmarks(bookmarks: Sequence[Bookmark]) -> SaveDocument:
    return {"bookmarks": msgspec.to_builtins(tuple(bookmarks)), "format_version": get_format_version(bookmarks)}
