"""Whatever ends or replaces a drill closes it for good, and keeps its totals unless they would give a student away."""

import re
from types import SimpleNamespace

import pytest

from tests.helpers.class_client import SmallClass, open_class

NAMES = ("Ana", "Ben", "Cem", "Dara")
PLAN = 'title = "T"\n[[part]]\ndrill = "approval"\n[[part]]\nscene = "chain"'
QUIZ = {"ask": "Who checks?", "answers": ["Banks", "Nodes"], "is_poll": False, "seconds": 20}
ENDINGS = {
    "end": ("DELETE", "/class/bait", {}, "chain"),
    "drill": ("PUT", "/class/bait", {"name": "honest"}, "bait"),
    "question": ("PUT", "/class/question", QUIZ, "question"),
    "repeat": ("POST", "/class/questions/1/again", {}, "question"),
    "lesson": ("PUT", "/class/lesson", {"name": "forks"}, "question"),
    "plan": ("PUT", "/class/plan", {"name": "single-period"}, "lobby"),
    "class": ("PATCH", "/class/controls", {"is_ended": True}, "chain"),
}


@pytest.fixture
async def room(saves, access, monkeypatch):
    async with open_class(saves, access, monkeypatch, NAMES) as room:
        await teach(room, "PUT", "/class/question", **QUIZ)
        await teach(room, "PUT", "/class/plan", name="t", text=PLAN)
        yield room


async def teach(room: SmallClass, method: str, path: str, **body):
    room.now_s += 1
    return await room.do("teacher", method, path, **body)


async def answer(room: SmallClass, *choices: bool) -> None:
    for name, signs in zip(NAMES, choices, strict=False):
        await room.do(name, "POST", "/class/me/bait", signs=signs)


async def read_totals(room: SmallClass) -> list[int]:
    drills = (await room.send("teacher", "GET", "/class/report.html")).text.partition("Scam drills")[2]
    return [int(count) for count in re.findall(r'<meter value="(\d+)"', drills)]


async def decide(room: SmallClass, method: str, path: str, body: dict, *, shows: bool) -> None:
    """Send an order that has to wait for the teacher's decision."""
    before = await teach(room, "GET", "/class")
    problem = (await room.send("teacher", method, path, **body)).json()
    after = await teach(room, "GET", "/class")
    assert problem["rule"] == "command/few-answers"
    assert (after["location"], after["bait"]) == (before["location"], before["bait"])
    await teach(room, "PUT", "/class/bait/few-answers", id=problem["drill"], shows=shows)
    await teach(room, method, path, **body)


@pytest.mark.parametrize("ending", ENDINGS)
async def test_a_drill_that_ends_keeps_its_totals(room, ending):
    method, path, body, scene = ENDINGS[ending]
    await answer(room, True, False, False)
    await teach(room, method, path, **body)
    assert (await teach(room, "GET", "/class"))["scene"] == scene
    await room.restart()
    assert await read_totals(room) == [1, 2]


@pytest.mark.parametrize("ending", ENDINGS)
async def test_two_answers_wait_for_the_teachers_decision(room, ending):
    await answer(room, True, True)
    await decide(room, *ENDINGS[ending][:3], shows=True)
    assert await read_totals(room) == [2, 0]


async def test_discarding_keeps_only_the_hands(room):
    await answer(room, True)
    await teach(room, "PUT", "/class/bait/hands", signs=False, count=9)
    await decide(room, "DELETE", "/class/bait", {}, shows=False)
    assert await read_totals(room) == [0, 9]


async def test_a_decision_does_not_cover_a_later_answer(room):
    await answer(room, True)
    await teach(room, "PUT", "/class/bait/few-answers", shows=True)
    await answer(room, True, False)
    assert "Only 2 students" in await room.refuse("teacher", "DELETE", "/class/bait")


async def test_a_decision_can_be_taken_back(room):
    await answer(room, True)
    for shows in False, None:
        await teach(room, "PUT", "/class/bait/few-answers", shows=shows)
    assert "Only 1 student" in await room.refuse("teacher", "DELETE", "/class/bait")


async def test_a_drill_stays_open_within_its_plan_until_it_is_ended(room):
    await answer(room, True)
    for position in 1, 0:
        await teach(room, "PUT", "/class/plan/position", position=position)
        assert await read_totals(room) == []
    await answer(room, True, False, False)
    await teach(room, "DELETE", "/class/bait")
    for position in 1, 0:
        await teach(room, "PUT", "/class/plan/position", position=position)
    assert "closed" in await room.refuse("Dara", "POST", "/class/me/bait", signs=True)
    assert await read_totals(room) == [1, 2]


@pytest.mark.parametrize("order", [ENDINGS["class"][:3], ENDINGS["plan"][:3], ("DELETE", "/class/plan", {})])
async def test_a_drill_that_the_plan_has_left_open_closes_with_the_plan_or_the_class(room, order):
    await answer(room, True, False)
    await teach(room, "PUT", "/class/plan/position", position=1)
    await decide(room, *order, shows=True)
    assert await read_totals(room) == [1, 1]


async def test_a_drill_that_was_left_before_a_restart_is_kept_once(room):
    await teach(room, "PUT", "/class/bait/hands", signs=True, count=4)
    for position in 1, 0:
        await teach(room, "PUT", "/class/plan/position", position=position)
    await room.restart()
    await teach(room, "PUT", "/class/bait/hands", signs=True, count=5)
    await teach(room, "PATCH", "/class/controls", is_ended=True)
    assert await read_totals(room) == [5, 0]


async def test_the_next_part_closes_a_drill_that_is_not_in_the_plan(room):
    await teach(room, "PUT", "/class/bait", name="bonus")
    await answer(room, True, True, False)
    await teach(room, "PUT", "/class/plan/position", position=1)
    assert await read_totals(room) == [2, 1]


async def test_a_refused_order_leaves_the_drill_open(room):
    await room.refuse("teacher", "PUT", "/class/question", ask="Why?", answers=["One"])
    await room.refuse("teacher", "PUT", "/class/lesson", name="no such lesson")
    await room.refuse("teacher", "POST", "/class/questions/9/again")
    await room.refuse("teacher", "POST", "/class/lesson/review")
    await answer(room, True)


async def test_a_drill_stops_the_clock_of_a_question(room, monkeypatch):
    monkeypatch.setattr("app.server.classroom.questions.time", SimpleNamespace(monotonic=lambda: room.now_s))
    await room.do("teacher", "PUT", "/class/question", **QUIZ)
    room.now_s += 5
    await room.do("teacher", "PUT", "/class/bait")
    room.now_s += 60
    await room.restart()
    room.now_s += 60
    await room.do("teacher", "DELETE", "/class/bait")
    room.now_s += 3
    assert (await room.do("Ana", "GET", "/class/me"))["question"]["left_s"] == 12
    await room.do("Ana", "POST", "/class/me/vote", answer=1)
