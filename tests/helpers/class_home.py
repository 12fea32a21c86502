"""A teacher's folder of saves, whose classes are opened as ``serve --class`` does it, and used through their API."""

import csv
import io
import json
import shutil
from pathlib import Path

import msgspec

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.cli.served_run import ServeRequest, open_served
from app.run.saves.last_run import build_document
from app.run.saves.saving import save_session
from app.run.tag import put_tag, read_tag
from app.server.authentication import Authenticator
from app.server.classroom.lifecycle import invite_class
from tests.helpers.class_client import SETTINGS, SmallClass

RELEASED_KEYS = ("question", "closed_questions", "speed", "id", "opened_s", "devices", "salt", "wallets", "parts")


class ClassHome(SmallClass):
    """The class that is open in one folder."""

    def __init__(self, folder: Path, access: Authenticator | None = None) -> None:
        self.notices: list[str] = []
        super().__init__(Saves(folder, None, self.notices.append), access or Authenticator(b"s" * 32))

    def open(self, source: str | None = None, *, is_new: bool = False, class_id: str = "") -> None:
        settings = SETTINGS if is_new else ()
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
        record = msgspec.to_builtins(self.classroom.keeper.record, str_keys=True)
        notes = json.dumps({key: record[key] for key in RELEASED_KEYS} | changes)
        document = build_document(self.host.session)
        document["highlights"] += ({"time_us": document["end_us"], "kind": "notes", "text": notes},)
        tag = msgspec.structs.replace(read_tag(document).copy(), class_id="", class_us=None)
        return Saves(folder).write(name, put_tag(document, tag), is_automatic=True)
