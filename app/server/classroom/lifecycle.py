"""A class from its beginning to its deletion. A server always has one, so a new class follows a deleted one."""

import asyncio
from contextlib import suppress

from app.base.storage.saves import Saves
from app.run.saves.class_files import erase_files, find_class_files
from app.run.saves.last_run import CLASS_NODES, build_document
from app.run.saves.saved_classes import list_class_runs
from app.run.saves.starting import build_session, read_shipped_scenario
from app.run.session import Session
from app.server.classroom.controls import SavedClass
from app.server.classroom.room import Classroom, name_serve
from app.server.classroom.steps import load_own_run
from chain.errors import ChainroomError
from chain.scenario import apply_settings


def invite_class(room: Classroom, *, is_resumed: bool = False) -> None:
    """Give a new class its own teacher's link, and make a class the latest, even if the clock was once ahead."""
    if not (is_resumed or room.members.get_first_names()):
        room.controls.has_own_tokens = True
    saves = room.host.saves
    runs = list_class_runs(Saves(saves.directory, on_notice=lambda _: None))  # damaged ones have been reported
    room.rank_after(max((run.stamp.opened_s for run in runs), default=0.0))
    others: dict[str, SavedClass] = {}
    for run in runs:
        if run.has_begun and run.class_id not in ("", room.id, *others):
            command = name_serve(saves, "--class", *room.options, "--resume", run.class_id)
            others[run.class_id] = SavedClass(name=run.stamp.name, opened_s=run.stamp.opened_s, command=command)
    room.other_classes = [*others.values()]


def set_ended(room: Classroom, is_ended: bool) -> None:
    """End a class, or continue it. A lesson starts its clock itself."""
    if is_ended != room.controls.is_ended:
        room.controls.is_ended = is_ended
        room.host.session.is_playing = not is_ended and room.get_progress() is None


async def begin_class(room: Classroom, name: str) -> None:
    """Save the class, and replace it with a new one. Raises CommandRefused, StorageError."""
    session = await asyncio.to_thread(_build_network, room.host.world.seat_count)
    await room.host.leave()
    _replace_class(room, session, name)


async def delete_class(room: Classroom) -> None:
    """Delete all that this computer has of the class, and replace it with a new one.

    Raises CommandRefused and StorageError. The class is then still open, so that the teacher can try again.
    """
    host = room.host
    session = await asyncio.to_thread(_build_network, host.world.seat_count)
    known = [host.session]
    if room.members.is_early:
        with suppress(ChainroomError):
            known.append(await load_own_run(room))
    await host.finish_writing()  # no await from here on, or the class could be written again
    host.check_present()
    runs = filter(None, map(build_document, known))
    files = find_class_files(host.saves, room.id, runs, is_early=room.members.is_early)
    room.members.keys.remove(files.addresses)
    erase_files(host.saves, files.paths)
    room.poll_voters.store({})
    host.discard_journal()
    _replace_class(room, session, "")


def _build_network(node_count: int) -> Session:
    from app.server.rpc.chains import give_chain_id  # slow import

    scenario = apply_settings(read_shipped_scenario("class"), [f"network.nodes={max(CLASS_NODES, node_count)}"])
    return build_session(give_chain_id(scenario), None, None)


def _replace_class(room: Classroom, session: Session, name: str) -> None:
    room.replace_class(session)
    room.controls.name = name
    invite_class(room)
    room.on_new_class()
