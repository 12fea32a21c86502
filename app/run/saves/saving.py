"""Saving a run under a name of the user's, and keeping the captions that they change in it.

A session may write over the save that its tag links to, and no other, as long as nothing else has changed it.
Recordings of the program, files outside the saves and write-protected saves are never changed.
"""

import hashlib
import json
import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path

import msgspec
from msgspec.structs import replace

from app.base.storage.errors import ExistingFile, StorageError
from app.base.storage.file_names import choose_free
from app.base.storage.save_names import BEFORE, LAST, NAME_LIMIT, check_lasting_name, fit_name, name_file
from app.base.storage.saves import SaveDocument, SaveEntry, Saves
from app.run.destroying import Request, replace_save
from app.run.saves.journal import list_pauses
from app.run.saves.starting import read_scheduled, record_session
from app.run.saves.states import find_state, list_states
from app.run.session import Session
from app.run.tag import NO_LINK, NOTES, SaveLink, pin_tag, put_tag, read_highlight, read_tag
from app.run.work import PAUSED, RESULT, continues, is_work, name_bookmarks
from chain.characters import is_unassigned
from chain.errors import ChainroomError
from chain.replay import Bookmark, get_format_version, read
from chain.simulation.commands import CommandEntry
from chain.units import HOUR, MINUTE


class _Unchangeable(Exception):
    """A run's save must stay as it is. The message says why, and is empty if the save is gone."""

    def report(self, saves: Saves) -> None:
        if str(self):
            saves.on_notice(f"{self}, so the change was not saved there.")


def link_save(saves: Saves, name: str, document: SaveDocument) -> SaveLink:
    """Return the link to a save that has just been read or written. Raises MissingFile, InvalidInput, InvalidReplay."""
    entry = saves.get_entry(name)
    digest = _digest(read(document).bookmarks)
    if not entry.is_automatic:
        return SaveLink(entry.name, entry.identity, digest)
    tag = read_tag(document)
    is_class = tag.class_id or read_highlight(document, NOTES)  # it may be open, and would write over the save
    run_id = "" if is_class else tag.id
    return SaveLink(entry.name, run_id, digest, is_automatic=True)


def link_file(saves: Saves, path: Path, document: SaveDocument) -> SaveLink:
    """Return the link to a file that has just been read. It only lends its name, unless it is one of the saves."""
    name = name_file(path)
    with suppress(ChainroomError, OSError):
        if os.path.samefile(saves.get_entry(name).path, path):
            return link_save(saves, name, document)
    return SaveLink(name)


def _digest(bookmarks: Sequence[Bookmark]) -> str:
    return hashlib.sha256(json.dumps(msgspec.to_builtins(bookmarks)).encode()).hexdigest()[:16]


def _find_entry(saves: Saves, link: SaveLink) -> SaveEntry | None:
    """Return a linked save, wherever it is now."""
    if not link.is_automatic:
        return saves.find_entry(link.identity, link.name)
    state = find_state(list_states(saves), link.identity)
    return state.entry if state is not None and state.entry.is_automatic else None


def propose_name(saves: Saves, session: Session) -> str:
    """Return the name of the run's save. Without one, a free name: after its origin, or scenario, seed and duration."""
    link = session.tag.save
    entry = _find_entry(saves, link)
    name = link.name if entry is None else entry.name
    if not name or link.is_automatic:
        hours = session.now_us // HOUR
        minutes = session.now_us % HOUR // MINUTE
        name = fit_name(f"{session.simulation.scenario.name}-{session.simulation.seed}-{hours}h{minutes:02d}")
    else:
        with suppress(_Unchangeable, StorageError), _hold(saves, link, record_whole_run(session)):
            return name
    taken = [LAST, BEFORE, *(entry.name for entry in saves.get_entries())]
    while not saves.is_free(free := choose_free(name, taken, NAME_LIMIT)):
        taken.append(free)
    return free


def save_session(saves: Saves, session: Session, name: str) -> None:
    """Save a run under a new name, or that of its own save. Raises ExistingFile, StorageError, InvalidInput."""
    has_stored_letters = all(letter in session.tag.save.name for letter in name if is_unassigned(letter))
    name = saves.find_spelling(check_lasting_name(name.strip(), is_stored=has_stored_letters))
    document = record_whole_run(session)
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
        session.tag.save = link_save(saves, name, document)
        session.tag.number = 0
        session.has_unsaved_captions = False


def _replace_own(saves: Saves, session: Session, name: str, document: SaveDocument) -> None:
    """Write a run over an existing save if that is its own. Raises _Unchangeable, StorageError."""
    link = session.tag.save
    if link.identity != saves.get_entry(name).identity:
        raise _Unchangeable
    with _hold(saves, link, document) as (own_name, saved):
        if own_name != name:  # a copy of its file
            raise _Unchangeable
        kinds = {highlight["kind"] for highlight in document["highlights"]}
        lacking = (highlight for highlight in saved.get("highlights", ()) if highlight["kind"] not in kinds)
        kept = tuple(highlight for highlight in lacking if is_work(highlight["kind"]))  # such as results
        replace_save(saves, name, document | {"highlights": document["highlights"] + kept}, Request.SAVE)


def keep_captions(saves: Saves, session: Session) -> str:
    """Write changed bookmarks into the run's save, as far as that goes. Return its name if it has changed.

    A replay that has no such save gets one, since leaving it saves nothing. Raises StorageError.
    """
    is_replay = session.has_unsaved_captions = session.replay is not None
    link = session.tag.save
    if not is_replay and (link.is_automatic or not link.identity):
        return ""
    name = ""
    try:
        session.tag.save = _change_bookmarks(saves, link, record_whole_run(session), needs_all=is_replay)
        name = session.tag.save.name if session.tag.save.bookmarks_digest != link.bookmarks_digest else ""
    except _Unchangeable as error:
        if not session.is_lesson:
            error.report(saves)
        if is_replay:
            name = propose_name(saves, session)
            document = record_whole_run(session)
            saves.write(name, document)
            session.tag.save = link_save(saves, name, document)
    session.has_unsaved_captions = False
    return name


def _change_bookmarks(saves: Saves, link: SaveLink, document: SaveDocument, *, needs_all: bool = False) -> SaveLink:
    """Give a save the bookmarks of a run, and return the new link. Raises _Unchangeable, StorageError."""
    with _hold(saves, link, document) as (name, saved):
        if needs_all and saved["end_us"] < document["end_us"]:  # no other save would have the rest
            raise _Unchangeable
        known = read(saved).bookmarks
        bookmarks = tuple(own for own in read(document).bookmarks if own.time_us <= saved["end_us"] or own in known)
        if bookmarks == known:
            return link
        changed = pin_tag(saved | _write_bookmarks(bookmarks, read(saved).commands), saved)
        if link.is_automatic:  # this is a new state of its run, which may have a named save
            tag = read_tag(saved)
            tag.revision += 1
            tag.dropped += tuple(sorted(name_bookmarks(known) - name_bookmarks(bookmarks)))
            try:
                tag.save = tag.save if tag.save.is_automatic else _change_bookmarks(saves, tag.save, changed)
            except _Unchangeable as error:
                error.report(saves)
            changed = put_tag(changed, tag)
        replace_save(saves, name, changed, Request.EDIT)
        return link_save(saves, name, changed)


def take_captions(saves: Saves, session: Session) -> None:
    """Give a run the captions that were changed in its named save meanwhile, unless it has changed them too."""
    link = session.tag.save
    with suppress(ChainroomError):  # then the run keeps its own
        if session.is_lesson or link.is_automatic or (entry := _find_entry(saves, link)) is None:
            return
        session.tag.save = link._replace(name=entry.name)
        saved = read(saves.read(entry.name))
        if _digest(saved.bookmarks) == link.bookmarks_digest or saved.end_us > session.end_us:
            return
        own = [*session.bookmarks]
        for count in range(len(own) + 1):  # those after the save's end are the run's alone
            if _digest(own[:count]) == link.bookmarks_digest:
                merged = [*saved.bookmarks, *(later for later in own[count:] if later not in saved.bookmarks)]
                session.bookmarks.replace_all(sorted(merged, key=lambda bookmark: bookmark.time_us))
                session.bookmarks.slide = None
                session.tag.save = SaveLink(entry.name, entry.identity, _digest(saved.bookmarks))
                return


@contextmanager
def _hold(saves: Saves, link: SaveLink, document: SaveDocument) -> Iterator[tuple[str, SaveDocument]]:
    """Lock a linked save that holds nothing which a run doesn't know, and yield its name and content.

    Raises _Unchangeable, StorageError.
    """
    entry = _find_entry(saves, link)
    if entry is None:
        raise _Unchangeable
    if entry.is_protected:
        raise _Unchangeable(f"The save {entry.name} is write-protected")
    with saves.lock(entry.name):
        try:
            saved = saves.read(entry.name)
            is_within = read(saved).end_us <= document["end_us"] and continues(document, saved)
            has_schedule = {*read_scheduled(saved)} <= {*read_scheduled(document)}
            is_same = link_save(saves, entry.name, saved) == link._replace(name=entry.name)
        except ChainroomError:
            raise _Unchangeable from None
        if not (is_same and is_within and has_schedule):
            raise _Unchangeable(f"The save {entry.name} has been changed elsewhere")
        yield entry.name, saved


def record_whole_run(session: Session) -> SaveDocument:
    """Return the whole run, also of a replay that has not been computed to its end."""
    if session.replay is None:
        session.settle()
        document = record_session(session) | _write_bookmarks(
            session.bookmarks.list_until(session.now_us), session.simulation.log
        )
    else:
        document = msgspec.to_builtins(session.replay.document)
        highlights = tuple(kept for kept in document["highlights"] if kept["kind"] not in (PAUSED, NOTES, RESULT))
        document |= _write_bookmarks(session.bookmarks, session.replay.document.commands) | {"highlights": highlights}
    return put_tag(document, replace(session.stamp().share(), home="", save=NO_LINK))  # the file may be given to others


def _write_bookmarks(bookmarks: Sequence[Bookmark], commands: Sequence[CommandEntry]) -> SaveDocument:
    return {
        "bookmarks": msgspec.to_builtins(tuple(bookmarks)),
        "format_version": get_format_version(bookmarks, commands),
    }
