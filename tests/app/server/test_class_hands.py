"""A class without phones: the teacher counts hands, and does the steps that are meant for each student."""

import os

import pytest
import pytest_asyncio

from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.classroom.plans import SHIPPED_PLANS
from app.server.host import SessionHost
from chain.scenario import build
from chain.units import SECOND
from tests.app.server.class_driver import Class

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
PLANS = [path.stem for path in sorted(SHIPPED_PLANS.glob("*.toml")) if IS_FULL or path.stem == "single-period"]


@pytest_asyncio.fixture
async def room(saves, access):
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    yield room
    await room.host.close()


async def test_hands_are_added_to_the_votes_from_phones(room):
    await room.join("Ana")
    await room.do("PUT", "/class/question", ask="Why?", answers=["So", "No"])
    await room.do("POST", "/class/me/vote", room.students[0], answer=1)

    async def send(answer, count, token=""):
        return (await room.send("PUT", "/class/questions/1/hands", token, answer=answer, count=count)).status_code

    assert [await send(0, 999), await send(0, 12), await send(1, 3)] == [200, 200, 200]
    refused = [await send(0, 1000), await send(0, -1), await send(2, 1), await send(0, 1, room.students[0])]
    assert refused == [422, 422, 409, 403]
    assert (await room.read_phone())["question"]["hands"] == {}
    await room.restart()
    assert await room.press_next() == "Show the votes"
    question = (await room.do("GET", "/class/screen"))["question"]
    assert (question["counts"], question["voted"]) == ([12, 4], 16)


async def test_the_teacher_does_personal_steps_on_the_figure_and_a_latecomer_watches(room):
    await room.do("PUT", "/class/lesson", name="your-first-payment")
    for number in range(1, 5):
        if number == 3:
            await room.join("Ana")
            await room.restart()
        else:
            assert await room.press_next() == f"Go to step {number}"
        assert (await room.press(room.build_entries(room.progress.step.solution))).is_success
        room.run()
        board = (await room.do("GET", "/class/screen"))["board"]
        assert (board["number"], bool(board["happened"])) == (number, True)
    assert room.progress.is_done


async def test_whoever_joins_before_the_first_step_does_it(room):
    await room.do("PUT", "/class/lesson", name="your-first-payment")
    await room.join("Ana")
    assert room.progress.is_personal


@pytest.mark.usefixtures("first_edition")
@pytest.mark.parametrize("name", ["your-first-payment", "contract"])
async def test_next_leads_through_personal_steps_without_figures(room, name):
    await room.do("PUT", "/class/lesson", name=name)
    for _ in range(40):
        state = await room.do("GET", "/class")
        assert "0 of 0" not in state["lesson_words"]["happened"]
        if room.progress.is_done:
            break
        if not state["next"]["is_waiting"]:
            await room.press_next()
        room.run(10 * SECOND)
    assert room.progress.is_done


@pytest.mark.parametrize("name", PLANS)
async def test_shows_of_hands_lead_through_a_shipped_plan(room, name):
    await room.do("PUT", "/class/plan", name=name)
    for _ in range(300):
        state = await room.do("GET", "/class")
        if state["next"] is None:
            break
        if state["scene"] == "lesson" and state["vote"]:
            values = room.build_entries(room.progress.step.solution)
            await room.do("PUT", "/class/lesson/hands", number=state["vote"]["number"], values=values, count=20)
        assert " 0 have" not in (await room.send("GET", "/class/screen")).text
        await room.press_next()
        if room.progress is not None:
            room.run()
    assert state["next"] is None
