"""Ties an open run to the record of its class."""

from app.base.storage.saves import SaveDocument, Saves
from app.run.classes.migration import find_begun, find_class_of, is_migrated, is_unknown, migrate, name_beginning
from app.run.classes.record import ClassRecord, find_record, read_records
from app.run.session import Session
from app.run.tag import NOTES, read_highlight
from app.run.work import name_part
from chain.simulation.commands import TakeNode


def join_class(session: Session, record: ClassRecord) -> None:
    """Let a run refer to a class."""
    tag = session.tag
    if tag.class_id != record.id:
        tag.class_id = record.id
        tag.class_us = None
    if tag.class_us is None and record.has_begun:
        joins_us = (entry.time_us for entry in session.simulation.log if isinstance(entry.command, TakeNode))
        tag.class_us = next(joins_us, session.now_us)
    session.class_name = record.name if tag.id in (record.network, record.lesson) else ""


def find_class(saves: Saves, session: Session) -> ClassRecord | None:
    """Return the class of a run, and let the run refer to it, which one of an earlier release doesn't."""
    record = find_record(saves, session.tag.class_id)
    if record is None and session.tag.class_us is not None:  # its file can't be written in a read-only folder
        record = next((known for known in migrate(saves, lambda _: None) if known.id == session.tag.class_id), None)
    if record is not None and record.has_begun and not record.has_run(session.tag):
        session.tag.class_id = ""
        record = None
    run = session.simulation
    if not session.tag.class_id and (beginning := name_beginning(run.seed, run.log)):
        record = find_begun(migrate(saves, lambda _: None), beginning)
    if record is not None:
        join_class(session, record)
    return record


def link_class(saves: Saves, session: Session, document: SaveDocument) -> None:
    """Tie a run that has been continued from a save to its class. The save's notes are then no longer needed."""
    if notes := read_highlight(document, NOTES):
        records = read_records(saves)
        if is_unknown(records, document):
            records = migrate(saves, saves.on_notice, document)
        record = find_class_of(records, document)
        if record is not None:
            join_class(session, record)
            stored = find_record(saves, record.id)
            if stored is not None and is_migrated(stored, document):
                session.tag.dropped += (name_part(NOTES, notes),)
    find_class(saves, session)
