"""Deleting a save for good, with the copies of its run that the program has made. A run can hold students' names."""

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from app.base.storage.database import backup_of, follow_links, get_lock_path
from app.base.storage.errors import DamagedFile, MissingFile, NewerFile, StorageError
from app.base.storage.saves import SaveDocument, SaveEntry, Saves, read_save_file
from app.run.classes.record import ClassRecord
from app.run.destroying import delete_confirmed, erase_file
from app.run.saves.journal import delete_abandoned
from app.run.saves.saved_classes import find_network, name_serve
from app.run.saves.states import list_states
from app.run.saves.transfer import find_saved_class
from app.run.snapshots.run_cache import keep_only
from app.run.work import contains, continues, has_commands
from chain.errors import ChainroomError
from chain.replay import RunDocument, read


def describe_class_left(saves: Saves, name: str) -> str:
    """Return what stays of a class if one of its saves is deleted, and how to delete that. Empty for other saves."""
    record = find_saved_class(saves, name)
    if record is None:
        return ""
    command = name_serve(saves, "--class", "--resume", record.id)
    loss = (
        "No other save contains the class's latest coins and payments. "
        if _is_only_network(saves, name, record)
        else ""
    )
    return (
        f"{loss}The names and answers from the class {record.title} are kept. To delete them too, press “Delete this "
        f"class” on the teacher's page after running: {command}"
    )


def _is_only_network(saves: Saves, name: str, record: ClassRecord) -> bool:
    states = list_states(saves)
    network = find_network(states, record)
    if network is None or network.entry.name != saves.get_entry(name).name or not network.document["commands"]:
        return False
    return not any(has_commands(state.document, network.document) for state in states if state is not network)


def erase_save(saves: Saves, confirmed: SaveEntry) -> Path:
    """Delete a save, its snapshots, and the journals and backups that hold no more than it did. Return its file.

    ``confirmed`` is the save as the user has seen it. Other saves stay, and so does the target of a link.
    Gives notice of a copy that can't be deleted. Raises ChangedFile, StorageError.
    """
    document = confirmed.document
    if document is None:
        with suppress(ChainroomError):  # a damaged save may still have a backup
            document = read_save_file(backup_of(confirmed.path))
    target = follow_links(confirmed.path)
    path = delete_confirmed(saves, confirmed)
    with suppress(StorageError):
        erase_file(get_lock_path(path))  # the name of homework includes the student's
    try:
        if document is not None:
            _delete_backups(saves, document, kept=backup_of(target))
            delete_abandoned(saves.directory, lambda other: _is_part(other, document))
        erase_snapshots(saves)
    except StorageError as error:
        saves.on_notice(f"The save was deleted, but a copy of its run may remain. {error}")
    return path


def erase_snapshots(saves: Saves) -> None:
    """Delete the snapshots that no save passes through. Raises StorageError."""
    keep_only(_iter_runs(saves))


def _iter_runs(saves: Saves) -> Iterator[RunDocument]:
    for entry in saves.get_entries():
        with suppress(ChainroomError):
            yield read(read_save_file(entry.path))


def _delete_backups(saves: Saves, document: SaveDocument, kept: Path) -> None:
    """Delete the backups of other saves that hold a run, such as that of ``last`` once another run has replaced it."""
    for entry in saves.get_entries():
        backup = backup_of(follow_links(entry.path))
        if entry.is_shipped or entry.problem:  # a damaged save needs its backup
            continue
        if backup == kept or not os.path.exists(backup):
            continue
        with saves.lock(entry.name), suppress(DamagedFile, NewerFile, MissingFile):
            if _is_part(read_save_file(backup), document):
                erase_file(backup)


def _is_part(other: SaveDocument, document: SaveDocument) -> bool:
    """Return whether a saved run has all the work of another one, and reaches at least as far."""
    return contains(document, other) and continues(document, other) and document["end_us"] >= other["end_us"]
