"""A class from its beginning to its deletion. A server always has one, so a new class follows a deleted one."""

import asyncio
from contextlib import suppress

from app.base.storage.database import get_lock_path
from app.base.storage.errors import StorageError
from app.base.storage.saves import Saves
from app.run.classes.migration import migrate
from app.run.classes.record import get_hold_path
from app.run.destroying import Request, erase_file
from app.run.saves.class_files import ClassFiles, erase_files, find_class_files
from app.run.saves.last_run import build_document
from app.run.saves.saved_classes import name_serve
from app.run.session import Session
from app.server.classroom.controls import SavedClass
from app.server.classroom.room import Classroom
from app.server.classroom.stage import end_all_drills, list_drills
from app.server.classroom.steps import build_network, load_own_run
from chain.errors import ChainroomError


def invite_class(room: Classroom, *, is_resumed: bool = False) -> None:
    """Give a new class its own teacher's link, and make a class the latest, even if the clock was once ahead."""
    if not (is_resumed or room.roster.get_key_names()):
        room.controls.has_own_tokens = True
    saves = room.host.saves
    others = [record for record in migrate(saves, lambda _: None) if record.id != room.id]
    room.keeper.is_saved = True  # its code and its link are about to be shown
    room.keeper.open_after(max((record.opened_s for record in others), default=0.0))
    room.other_classes = [
        SavedClass(
            name=record.name,
            opened_s=record.opened_s,
            command=name_serve(saves, "--class", *room.options, "--resume", record.id),
        )
        for record in others
        if record.has_begun
    ]


def set_ended(room: Classroom, is_ended: bool) -> None:
    """End a class, or continue it. A lesson starts its clock itself. Raises FewAnswers."""
    if is_ended != room.controls.is_ended:
        if is_ended:
            end_all_drills(room)
        room.controls.is_ended = is_ended
        room.time_question()
        if is_ended and room.question is not None and room.questions.is_open_poll(room.question):
            room.questions.close()  # or the last report would lack its totals
        room.host.session.is_playing = not is_ended and room.get_progress() is None


async def begin_class(room: Classroom, name: str) -> None:
    """Save the class, and replace it with a new one. Raises CommandRefused, StorageError."""
    session = await asyncio.to_thread(build_network, room.host.world.seat_count)
    if any(bait.result is None for bait in list_drills(room)):  # their answers are only in memory
        await room.host.check_leaving()
        end_all_drills(room)
    await room.host.leave()
    _replace_class(room, session, name)
    await room.host.store()


async def _list_runs(room: Classroom) -> list[Session]:
    """Return the runs by which the files of a class are recognised."""
    known = [room.host.session]
    if room.members.is_early:
        with suppress(ChainroomError):
            known.append(await load_own_run(room))
    return known


def _find_files(room: Classroom, runs: list[Session]) -> ClassFiles:
    documents = filter(None, map(build_document, runs))
    return find_class_files(room.host.saves, room.id, documents, is_early=room.members.is_early)


async def list_named_saves(room: Classroom) -> list[str]:
    """Return the named saves that ``delete_class`` would delete. Raises StorageError."""
    paths = set(_find_files(room, await _list_runs(room)).paths)
    entries = (entry for folder in {path.parent for path in paths} for entry in Saves(folder).get_own_entries())
    return sorted(entry.name for entry in entries if entry.path in paths and not entry.is_automatic)


async def delete_class(room: Classroom) -> None:
    """Delete all that this computer has of the class, and replace it with a new one.

    Raises CommandRefused and StorageError. The class is then still open, so that the teacher can try again.
    """
    host = room.host
    session = await asyncio.to_thread(build_network, host.world.seat_count)
    known = await _list_runs(room)
    await host.finish_writing()  # no await from here on, or the class could be written again
    host.check_present()
    host.release_journal()
    files = _find_files(room, known)
    room.members.accounts.keys.remove(files.addresses)
    erase_files(host.saves, files.paths)
    room.keeper.poll_voters.store({})
    host.session.given_up = Request.DELETE
    room.keeper.close()
    with suppress(StorageError):
        erase_file(get_lock_path(get_hold_path(host.saves, room.id)))
    _replace_class(room, session, "")


def _replace_class(room: Classroom, session: Session, name: str) -> None:
    room.replace_class(session)
    room.controls.name = name
    invite_class(room)
    room.on_new_class()
