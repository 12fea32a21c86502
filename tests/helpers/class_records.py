"""Records of classes, and runs that carry them, made without a server."""

from pathlib import Path

import msgspec

from app.base.storage.database import write_tables
from app.base.storage.saves import SaveDocument
from app.run.classes.record import RECORD, ClassRecord, convert_record
from app.run.classes.rounds import Round
from app.run.saves.last_run import build_document
from app.run.saves.starting import build_session
from app.run.session import Session
from app.run.tag import NOTES
from chain.simulation.commands import TakeNode
from chain.units import SECOND

CLASS = "7a7a7a7a"
OTHER_CLASS = "8b8b8b8b"


def get_address(name: str) -> bytes:
    return name.encode().ljust(20)


def build_member(node: int, name: str, first_name: str = "") -> dict:
    first_name = first_name or name
    return {"node": node, "name": name, "first_name": first_name, "address": get_address(first_name)}


def build_version_1(*names: str, **fields: object) -> dict:
    """Return a class as 0.8.0 stored it. Its members have the nodes from 0 on."""
    members = [build_member(node, name) for node, name in enumerate(names)]
    return msgspec.to_builtins({"id": CLASS, "members": members} | fields, str_keys=True)


def build_record(*names: str, **fields: object) -> ClassRecord:
    """Return the class of ``build_version_1`` after its migration."""
    return convert_record(build_version_1(*names, **fields))


def write_version_1(path: Path, *names: str, **fields: object) -> None:
    path.write_bytes(write_tables({"class": {"1": build_version_1(*names, **fields)}}, RECORD._replace(format=1)))


def name_votes(record: ClassRecord, asked: Round) -> dict[str, int]:
    names = {student.id: student.name for student in record.students}
    return {names[student]: choice for student, choice in asked.list_votes().items()}


def build_question(ask: str = "Why?", **fields: object) -> dict:
    """Return a question of version 1. By default, its first answer has been revealed as right."""
    return msgspec.to_builtins({"ask": ask, "answers": ["yes", "no"], "right": 0} | fields, str_keys=True)


def join(session: Session, node: int, name: str) -> None:
    """Let someone join, a second later."""
    session.simulation.run_until(session.now_us + SECOND)
    session.go_live()
    session.submit(TakeNode(node, name, get_address(name)))


def build_run(*names: str, seed: int = 1) -> Session:
    session = build_session("quiet", seed, None)
    for node, name in enumerate(names):
        join(session, node, name)
    return session


def build_noted(session: Session, **notes: object) -> SaveDocument:
    """Return a run with the class in its notes, as 0.7.0 saved it."""
    document = build_document(session)
    text = msgspec.json.encode({"id": CLASS} | notes).decode()
    document["highlights"] += ({"time_us": document["end_us"], "kind": NOTES, "text": text},)
    return document
