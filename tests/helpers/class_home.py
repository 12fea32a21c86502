"""A teacher's folder of saves, whose classes are opened as ``serve --class`` does it, and used through their API."""

import csv
import io
import json
import shutil
import signal
from collections import Counter
from pathlib import Path
from types import SimpleNamespace

import msgspec

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.cli.serve import serve_until_signal
from app.cli.served_run import ServeRequest, open_served
from app.run.classes.record import ClassRecord
from app.run.saves.last_run import build_document
from app.run.saves.saving import save_session
from app.run.tag import put_tag, read_tag
from app.server.authentication import Authenticator
from app.server.classroom.lifecycle import invite_class
from tests.helpers.class_client import SETTINGS, SmallClass


def build_released_notes(record: ClassRecord) -> dict:
    """Return a class as 0.7.0 stored it: with votes by node, and without the students who are absent."""
    nodes = {student.id: student.node for student in record.members}
    questions = {}
    for number, asked in enumerate(record.rounds, 1):
        votes = {nodes[student]: choice for student, choice in asked.list_votes().items() if student in nodes}
        former = [*(asked.count_phones() - Counter(votes.values())).elements()]
        same = {key: getattr(asked, key) for key in ("ask", "right", "expected", "is_poll", "hands")}
        questions[asked.id] = same | {
            "number": number,
            "answers": asked.choices,
            "votes": votes,
            "former_votes": former,
        }
    notes = {key: getattr(record, key) for key in ("speed", "id", "opened_s", "salt", "wallets")}
    return notes | {
        "question": questions.pop(record.question, None),
        "closed_questions": [*questions.values()],
        "devices": {student.node: student.device for student in record.members},
        "parts": {"controls": {"name": record.name, "has_own_tokens": True}},
    }


class ClassHome(SmallClass):
    """The class that is open in one folder."""

    def __init__(self, folder: Path, access: Authenticator | None = None) -> None:
        self.notices: list[str] = []
        super().__init__(Saves(folder, None, self.notices.append), access or Authenticator(b"s" * 32))

    def open(self, source: str | None = None, *, is_new: bool = False, class_id: str = "") -> None:
        settings = SETTINGS if is_new and source is None else ()
        request = ServeRequest(source, None, settings, is_class=True, is_new=is_new, class_id=class_id, is_dev=False)
        with cli.make_context("chainroom", ["--saves", str(self.saves.directory), "serve"]):
            self.serve(open_served(request, self.saves, lambda _: None))
        invite_class(self.classroom, is_resumed=bool(class_id))
        self.tokens["teacher"] = self.classroom.members.issue_teacher_token()

    async def begin(self, *names: str) -> str:
        """Begin a class with these students, and return its id."""
        self.open(is_new=True)
        for name in names:
            await self.join(name)
        return self.classroom.id

    async def stop(self) -> None:
        assert await self.host.close() == ""

    async def hang_up(self) -> None:
        """End the server by closing its terminal. Windows has no signal for that, so it gets Ctrl+Break."""
        hangup = getattr(signal, "SIGHUP", None) or signal.SIGBREAK
        exits = []

        async def serve(_listeners: object) -> None:
            for _ in range(2):
                signal.raise_signal(hangup)
            assert exits, "the server wasn't told to stop"

        server = SimpleNamespace(serve=serve, handle_exit=lambda number, _: exits.append(number))
        before = {number: signal.signal(number, lambda *_: None) for number in (hangup, signal.SIGINT, signal.SIGTERM)}
        try:
            assert await serve_until_signal(server, self.host, []) == ""
        finally:
            for number, handler in before.items():
                signal.signal(number, handler)

    async def kill(self) -> None:
        """End the server, and leave the files as they are now."""
        folder = self.saves.directory
        left = shutil.copytree(folder, folder.with_name("after the kill"))
        await self.host.close()
        shutil.rmtree(folder)
        left.rename(folder)

    async def teach(self, method: str, path: str, **body: object) -> dict:
        return await self.do("teacher", method, f"/class{path}", **body)

    async def quiz(self, ask: str, **answers: int) -> None:
        """Ask a question whose first answer is right, and let students answer it."""
        await self.teach("PUT", "/question", ask=ask, answers=["yes", "no"], is_poll=False)
        for name, answer in answers.items():
            await self.do(name, "POST", "/class/me/vote", answer=answer)
        await self.teach("POST", "/question/answer", right=0)
        await self.teach("DELETE", "/question")

    async def read_report(self) -> dict[str, dict[str, str]]:
        """Return each student's answers by the words of the questions."""
        text = (await self.send("teacher", "GET", "/class/report.csv")).text.lstrip("\ufeff")
        report = {}
        for row in csv.DictReader(io.StringIO(text)):
            questions = (column for column in row if column[0].isdigit() and row[column])
            report[row["Name"]] = {column.partition(". ")[2]: row[column] for column in questions}
        return report

    def save_as(self, name: str) -> None:
        save_session(self.saves, self.host.session, name)

    def save_as_released(self, name: str, folder: Path, **changes: object) -> Path:
        """Write the run into another folder as 0.7.0 did: with the class in its notes. ``changes`` go into those."""
        notes = json.dumps(build_released_notes(self.classroom.keeper.record) | changes)
        document = build_document(self.host.session)
        document["highlights"] += ({"time_us": document["end_us"], "kind": "notes", "text": notes},)
        tag = msgspec.structs.replace(read_tag(document).copy(), class_id="", class_us=None)
        return Saves(folder).write(name, put_tag(document, tag), is_automatic=True)
