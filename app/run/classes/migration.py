"""Takes into the records what saves hold of a class: the notes of releases up to 0.7.0, and those of an export.

It changes no save. Each record is written at once, with a list of what it has taken in, so this can be repeated.
"""

import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

import msgspec
from msgspec.structs import replace

from app.base.formatting import plural
from app.base.storage.database import Notice
from app.base.storage.errors import StorageBusy, StorageError
from app.base.storage.save_names import LAST
from app.base.storage.saves import SaveDocument, Saves
from app.run.classes.landmarks import advance_landmarks
from app.run.classes.merging import merge
from app.run.classes.poll_voters import PollVoters, Voters
from app.run.classes.record import (
    ClassRecord,
    convert_record,
    find_record,
    get_path,
    hold_class,
    list_record_files,
    read_held_record,
    read_record_file,
    read_records,
    sort_records,
    write_record,
)
from app.run.classes.version_1 import list_members
from app.run.tag import CLASS_ID, NOTES, is_lesson, read_highlight, read_tag
from app.run.work import name_part
from chain.errors import ChainroomError, InvalidReplay, describe_error
from chain.replay import check_rules_version, read
from chain.simulation.commands import CommandEntry, TakeNode

_MALFORMED = (msgspec.MsgspecError, UnicodeError, RecursionError)


class _Carried(NamedTuple):
    """A state of a class, as a file has it."""

    record: ClassRecord
    where: str
    saved_s: float
    rank: tuple[float, bool, int]
    is_class: bool = True
    """Whether it may get a record of its own. A run without notes may be somebody else's, sent as a replay."""
    voters: Voters | None = None
    """Who has voted in its open poll. Up to 0.4.0, the notes had that."""


def name_beginning(seed: int, commands: Sequence[CommandEntry]) -> str:
    """Return what a run shares with its copies and branches: its seed, and who joined first. Empty if nobody has."""
    joins = [entry for entry in commands if isinstance(entry.command, TakeNode)]
    first = [(entry.time_us, entry.command) for entry in joins if entry.time_us == joins[0].time_us]
    return name_part("beginning", (seed, first)) if first else ""


def _read_beginning(document: SaveDocument) -> str:
    has_people = any(entry["command"]["command"] == "take-node" for entry in document["commands"])
    return name_beginning(document["seed"], read(document).commands) if has_people else ""


def _name_notes(document: SaveDocument, beginning: str) -> str:
    return name_part(beginning, read_highlight(document, NOTES))


def is_migrated(record: ClassRecord, document: SaveDocument) -> bool:
    """Return whether a record has the notes of a readable run."""
    return _name_notes(document, _read_beginning(document)) in record.migrated


def is_unknown(records: Sequence[ClassRecord], document: SaveDocument) -> bool:
    """Return whether a readable run has notes that no record has yet."""
    return bool(read_highlight(document, NOTES)) and not any(is_migrated(record, document) for record in records)


def find_class_of(records: Sequence[ClassRecord], document: SaveDocument) -> ClassRecord | None:
    """Return the class of a readable run, which earlier releases didn't record in its tag."""
    if (tag := read_tag(document)).class_id:
        return next((record for record in records if record.has_run(tag)), None)
    beginning = _read_beginning(document)
    notes = _name_notes(document, beginning)
    return next((record for record in records if notes in record.migrated), None) or find_begun(records, beginning)


def find_begun(records: Iterable[ClassRecord], beginning: str) -> ClassRecord | None:
    """Return the first class that has a run with this beginning."""
    return next((record for record in records if beginning in record.beginnings), None)


def migrate(
    saves: Saves, on_notice: Notice, wanted: SaveDocument | None = None, *, is_teaching: bool = False
) -> list[ClassRecord]:
    """Bring the records up to date, and return them as ``read_records`` does. ``on_notice`` hears what can't be read.

    Up to 0.2.0, a class had no notes. Such a run gets a record if it is the ``wanted`` one, which needn't be saved, or
    if it is an automatic save and the user ``is_teaching``. A class that another program holds has to wait.
    A record that can't be written, as in a read-only folder, is returned all the same.
    """
    records = read_records(saves)
    known = {notes for record in records for notes in record.migrated}
    found = [*_iter_saved(saves, on_notice, wanted, is_teaching=is_teaching), *_iter_copies(saves, on_notice)]
    new = [carried for carried in found if not known.issuperset(carried.record.migrated)]
    earliest_s = min((record.opened_s for record in records), default=time.time())
    unwritten = {}
    for class_id, states in _group(records, sorted(new, key=_get_rank, reverse=True)).items():
        earliest_s = min(earliest_s - 1, states[0].record.opened_s or states[0].saved_s or earliest_s)
        try:
            with suppress(StorageBusy), hold_class(saves, class_id):
                _update_record(saves, class_id, states, earliest_s)
        except StorageError as error:
            saves.on_notice(f"A separate file for the class in {states[0].where} can't be created: {error}")
            unwritten[class_id] = _merge_states(find_record(saves, class_id), states, earliest_s)
    if not new:
        return records
    stored = {record.id: record for record in read_records(saves)}
    return sort_records((stored | unwritten).values())


def _get_rank(carried: _Carried) -> tuple[object, ...]:
    return *carried.rank, carried.saved_s


def _group(records: Sequence[ClassRecord], states: Iterable[_Carried]) -> dict[str, list[_Carried]]:
    """Return the states by the ids of their classes. Releases up to 0.3.0 gave none, nor did named saves have one."""
    known = [*records]
    groups: dict[str, list[_Carried]] = {}
    for carried in states:
        record = carried.record
        if not record.id:
            owner = find_begun(known, record.beginnings[0]) or _find_by_people(known, record)
            if owner is None and not carried.is_class:
                continue
            record = replace(record, id=record.beginnings[0][:8] if owner is None else owner.id)
        known.append(record)
        groups.setdefault(record.id, []).append(carried._replace(record=record))
    return groups


def _find_by_people(known: Sequence[ClassRecord], record: ClassRecord) -> ClassRecord | None:
    """Return the early class that a lesson belongs to, or that has only lessons and belongs to a network."""
    people = {member.address for member in record.members}
    with_network = {other.id for other in known if other.network}
    for other in known:
        theirs = {member.address for member in other.members}
        may_belong = not other.salt and (record.lesson or other.id not in with_network)
        if may_belong and people and theirs and (people <= theirs or theirs <= people):
            return other
    return None


def _merge_states(stored: ClassRecord | None, states: Sequence[_Carried], opened_s: float) -> ClassRecord:
    """Return the record of a class with some states, of which the first is the latest."""
    latest = states[0].record
    record = stored or replace(latest, opened_s=latest.opened_s or opened_s)
    for carried in states:
        record = merge(record, carried.record)
    return record


def _update_record(saves: Saves, class_id: str, states: Sequence[_Carried], opened_s: float) -> None:
    """Write what ``_merge_states`` returns. Raises StorageError."""
    stored = read_held_record(saves, class_id, saves.on_notice)
    latest = states[0]
    if stored is None and latest.voters:
        PollVoters(saves.directory, class_id).store(latest.voters)
    record = _merge_states(stored, states, opened_s)
    write_record(saves, record)
    if stored is None and (added := len(record.rounds) - len(latest.record.rounds)):
        saves.on_notice(f"Recovered {plural(added, 'question')} for the class {record.title} from its older saves.")


def _iter_saved(
    saves: Saves, on_notice: Notice, wanted: SaveDocument | None, *, is_teaching: bool
) -> Iterator[_Carried]:
    runs = [] if wanted is None else [("this run", wanted, 0.0, True)]
    for entry in saves.get_own_entries():
        try:
            saved_s = entry.changed_at.timestamp()
            runs.append((str(entry.path), saves.read(entry.name), saved_s, is_teaching and entry.is_automatic))
        except ChainroomError as error:
            on_notice(f"A save was skipped: {describe_error(error)}")
    for where, document, saved_s, is_class in runs:
        try:
            read(document)
            check_rules_version(document["rules_version"])
            carried = _read_saved(where, document, saved_s)
        except InvalidReplay as error:
            on_notice(f"A save was skipped: {where}: {error}")
        except _MALFORMED:
            on_notice(f"The class data in {where} can't be read. The file was not changed.")
        else:
            if carried is not None:
                yield carried._replace(is_class=is_class or bool(read_highlight(document, NOTES)))


def read_carried(document: SaveDocument) -> ClassRecord | None:
    """Return the copy of a class that a readable run holds itself, if it has one that can be read."""
    with suppress(*_MALFORMED):
        carried = _read_saved("", document, 0.0)
        return None if carried is None else carried.record
    return None


def _read_saved(where: str, document: SaveDocument, saved_s: float) -> _Carried | None:
    """Return the class that a save holds itself. Raises one of ``_MALFORMED``."""
    notes = read_highlight(document, NOTES)
    tag = read_tag(document)
    if tag.class_id and not notes:
        return None
    beginning = _read_beginning(document)
    content = msgspec.json.decode(notes or "{}", type=dict[str, Any])
    if not (content.get("id") or beginning):
        return None
    is_whole = content.get("id") and (content.get("network") or content.get("lesson"))  # as in an export
    if not is_whole:
        content |= {
            "members": list_members(read(document).commands),
            "network": "" if is_lesson(document) else tag.id,
            "lesson": tag.id if is_lesson(document) else "",
            "beginnings": [beginning] if beginning else [],
        }
    record = convert_record(content)
    if is_whole:  # up to 0.9.0, an export after a kill had the landmarks of the sitting before
        record = advance_landmarks(record, [document])
    voters = _list_voters(record)
    record = replace(record, rounds=tuple(asked.hide_voters() for asked in record.rounds))
    if record.id and not CLASS_ID.fullmatch(record.id):  # it names a file
        record = replace(record, id=name_part("id", record.id)[:8])
    record = replace(record, migrated=[*record.migrated, _name_notes(document, beginning)])
    end_us = document["end_us"] if record.id else 0  # copies of one run may have been saved later
    rank = (record.opened_s, Path(where).stem == LAST, end_us)
    return _Carried(record, where, saved_s, rank, voters=voters)


def _iter_copies(saves: Saves, on_notice: Notice) -> Iterator[_Carried]:
    """Yield the records that lie beside those of their classes, as after a tab's Import."""
    for path in list_record_files(saves):
        try:
            record = read_record_file(path, lambda _: None)
        except StorageError as error:
            on_notice(f"A class was skipped: {error}")
            continue
        if record is not None and path != get_path(saves, record.id):
            record = replace(record, migrated=[*record.migrated, name_part("record", record)])
            yield _Carried(record, str(path), record.opened_s, (record.opened_s, False, 0))


def _list_voters(record: ClassRecord) -> Voters:
    polls = (asked for asked in record.rounds if asked.id == record.question and asked.is_anonymous)
    return {poll.id: sorted(poll.list_votes()) for poll in polls if poll.answers and poll.right is None}
