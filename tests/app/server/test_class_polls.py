"""Opinion polls are anonymous in all files, and everybody still has one vote."""

import csv

import pytest
import pytest_asyncio
from msgspec.structs import replace

from app.base.storage.errors import StorageError
from app.run.classes.record import read_records
from app.run.saves.saved_classes import open_class
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from chain.scenario import build
from tests.app.server.class_driver import Class

PLAN = 'title = "T"\n[[part]]\nask = "Whom do you trust?"\nanswers = ["Banks", "Nobody"]'


@pytest_asyncio.fixture
async def room(saves, access):
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    for name in "Ana", "Ben", "Cem":
        await room.join(name)
    await room.do("PUT", "/class/plan", name="t.toml", text=PLAN)
    yield room
    await room.host.close()


async def vote(room, student, answer):
    return (await room.send("POST", "/class/me/vote", room.students[student], answer=answer)).status_code


async def read_counts(room):
    """Return the counts that the server has. No route shows those of an open poll."""
    return room.room.question.count_votes()


def read_recorded(saves):
    """Return the question in the class's record."""
    [record] = read_records(saves)
    return replace(record.rounds[-1], id="", asked_ms=0)


async def test_the_record_is_the_same_whoever_has_cast_a_vote(room, saves):
    await vote(room, 0, 1)
    by_ana = read_recorded(saves)
    await room.do("POST", "/class/questions/1/again")
    await vote(room, 2, 1)
    assert read_recorded(saves) == by_ana
    assert by_ana.unnamed == {1: 1}
    assert {person["trouble"] for person in (await room.do("GET", "/class"))["participants"]} == {""}


async def test_nobody_votes_twice_after_a_restart(room, saves):
    assert [await vote(room, 0, 0), await vote(room, 0, 1)] == [200, 200]
    await room.restart()
    assert (await room.read_phone())["question"]["is_counted"]
    assert [await vote(room, 0, 0), await vote(room, 1, 0)] == [409, 200]
    await room.restart()
    assert [await vote(room, 0, 0), await vote(room, 1, 0), await vote(room, 2, 1)] == [409, 409, 200]
    assert await read_counts(room) == [1, 2]
    await room.press_next()
    room.host.follow()
    assert not [*saves.directory.glob("*.voters")]


async def test_a_poll_whose_voters_are_lost_keeps_its_counts_and_takes_no_more(room, saves):
    await vote(room, 0, 1)
    next(saves.directory.glob("*.voters")).unlink()
    await room.restart()
    assert (await vote(room, 0, 1), await read_counts(room)) == (409, [0, 1])


@pytest.mark.parametrize("outdated", ["*.voters", "*.class.json"])
async def test_a_poll_whose_voters_do_not_fit_its_totals_calls_no_vote_counted(room, saves, outdated):
    await vote(room, 0, 0)
    path = next(saves.directory.glob(outdated))
    before_the_kill = path.read_bytes()
    await vote(room, 1, 1)
    await room.host.close()
    path.write_bytes(before_the_kill)
    room.serve(SessionHost(open_class(saves, read_shipped_scenario("class"), None, lambda _: None), saves))
    for _ in range(2):
        question = (await room.do("GET", "/class/me", room.students[1]))["question"]
        assert (question["is_counted"], question["is_in_doubt"], await vote(room, 1, 1)) == (False, True, 409)
        assert "Ask it again." in (await room.do("GET", "/class"))["warnings"][0]
        await room.restart()
    await room.do("POST", "/class/questions/1/again")
    assert (await vote(room, 1, 1), (await room.do("GET", "/class"))["warnings"]) == (200, [])


async def test_a_voter_is_not_written_before_the_totals(room, saves, monkeypatch):
    def fail(*_):
        raise StorageError("is on a full disk")

    await vote(room, 0, 0)
    path = next(saves.directory.glob("*.voters"))
    before = path.read_bytes()
    with monkeypatch.context() as patch:
        patch.setattr("app.server.classroom.keeping.write_record", fail)
        assert await vote(room, 1, 1) == 503
        room.host.follow()
        await room.host.finish_writing()
        assert path.read_bytes() == before


async def test_leaving_gives_no_vote_away(room):
    await vote(room, 0, 1)
    await room.do("DELETE", "/class/me", room.students[0])
    assert await read_counts(room) == [0, 1]


async def test_the_report_has_only_counts_even_if_the_teacher_calls_an_answer_right(room):
    await vote(room, 0, 1)
    await room.do("POST", "/class/question/answer", right=1)
    table = (await room.send("GET", "/class/report.csv")).text
    assert ("Nobody" in table, '"Ana","0"' in table) == (False, True)
    head, *rows = csv.reader(table.splitlines())
    assert (head[4:], [row[4:] for row in rows]) == (["1. Whom do you trust?"], [[""]] * 3)
    people, _, questions = (await room.send("GET", "/class/report.html")).text.partition("<h2>Questions")
    assert ("B: Nobody" in questions, "✓" in people) == (True, False)
    assert ("<th><bdi>1</bdi></th>" in people, people.count("<td><bdi></bdi></td>")) == (True, 3)


async def test_the_next_student_on_a_node_has_a_vote_and_the_one_who_returns_has_no_second(room):
    await vote(room, 0, 1)
    code = await room.do("DELETE", "/class/me", room.students[0])
    await room.restart()
    await room.join("Dara")
    room.students[0] = await room.do("POST", "/join", code=code)
    assert ([await vote(room, 3, 0), await vote(room, 0, 0)], await read_counts(room)) == ([200, 409], [1, 1])
