"""The report of a class that a release has saved has the same columns."""

import csv
from pathlib import Path

import pytest

from app.base.storage.saves import Saves
from app.run.saves.last_run import open_session
from app.server.authentication import Authenticator, read_secret
from app.server.host import SessionHost
from tests.app.server.class_driver import Class


@pytest.mark.slow
@pytest.mark.parametrize("release", ["0.4.0"])
async def test_a_question_without_a_right_answer_keeps_its_column(files: Path) -> None:
    saves = Saves(files / "home/saves")
    host = SessionHost(open_session(saves, None, None, lambda _: None), saves)
    room = Class(host, Authenticator(read_secret(files / "home/server.key")))
    table = (await room.send("GET", "/class/report.csv")).content.decode("utf-8-sig")
    await host.close()
    head, *rows = csv.reader(table.splitlines())
    assert head == ["Name", "Right answers", "Blocks", "Coins", "1. Who is right?"]
    assert [row[4:] for row in rows] == [[""]] * 4
