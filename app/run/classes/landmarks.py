"""Landmarks tell apart the saves of one run, which has the same id on every computer that continues it.

A landmark is the length of a run's digests and their last bytes. Later states of the run pass it, while earlier states
and copies that went another way don't.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from msgspec.structs import replace

from app.base.storage.errors import StorageError
from app.base.storage.saves import SaveDocument, Saves
from app.run.classes.record import ClassRecord, find_record, hold_class, read_held_record, write_record
from app.run.tag import read_tag
from chain.simulation.simulation import Simulation

Landmark = tuple[int, str]
_LANDMARK_BYTES: Final = 8


def find_landmark(run: Simulation) -> Landmark:
    """Return the landmark at the end of an open run."""
    digests = run.history.short_digests
    return 2 * len(digests), digests[-_LANDMARK_BYTES:].hex()


def read_landmark(document: SaveDocument) -> Landmark:
    """Return the landmark at the end of a saved run."""
    digests = str(document["digests"]["short"])
    return len(digests), digests[-2 * _LANDMARK_BYTES :]


def passes_landmark(document: SaveDocument, record: ClassRecord) -> bool:
    """Return whether a save has one of a class's runs at least as far as the class has taken it."""
    run_id = read_tag(document).id
    end, digest = record.landmarks.get(run_id, (0, ""))
    digests = str(document["digests"]["short"])
    return run_id in (record.network, record.lesson) and len(digests) >= end and digests.endswith(digest, 0, end)


def advance_landmarks(record: ClassRecord, documents: Sequence[SaveDocument]) -> ClassRecord:
    """Return a record whose landmarks have moved to the ends of those saves that pass them."""
    ends = {read_tag(run).id: read_landmark(run) for run in documents if passes_landmark(run, record)}
    return replace(record, landmarks=record.landmarks | ends)


def store_landmarks(saves: Saves, class_id: str, documents: Sequence[SaveDocument]) -> None:
    """Advance the landmarks in a class's file, unless it is read-only or the class is open."""
    record = find_record(saves, class_id)
    if record is None or advance_landmarks(record, documents) == record:
        return
    with suppress(StorageError), hold_class(saves, class_id):
        if (held := read_held_record(saves, class_id, saves.on_notice)) is not None:
            write_record(saves, advance_landmarks(held, documents))
