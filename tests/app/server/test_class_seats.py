"""A class that only votes on a lesson plays it on the network of a single learner, and shares its nodes."""

import os

import msgspec
import pytest
import pytest_asyncio

from app.course.catalogue import find_lesson, iter_lessons
from app.course.gestures import list_figures
from app.course.runs import build_start
from app.course.solving import iter_solution
from app.run.saves.saved_classes import open_class
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from chain.errors import CommandRefused
from chain.scenario import apply_settings, build
from chain.simulation.commands import LeaveNode, PlayWarGame, StopNode, TakeNode
from chain.units import MINUTE
from tests.app.server.class_driver import Class

SAMPLE = ("crashes", "forks", "gossip")
LESSONS = [
    lesson
    for lesson in iter_lessons()
    if not any(step.is_personal for step in lesson.step) and (os.environ.get("CHAINROOM_FULL") or lesson.name in SAMPLE)
]
STUDENTS = 16
"""More than any lesson has nodes."""


@pytest_asyncio.fixture
async def room(saves, access):
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    code = (await room.do("GET", "/class"))["code"]
    for number in range(STUDENTS):
        room.students.append(str(await room.do("POST", "/join", code=code, name=f"Student {number}")))
    yield room
    await room.host.close()


async def find_last(room: Class) -> str:
    """Return the token of the student with the highest number."""
    numbers = {token: (await room.do("GET", "/class/me", token))["node"] for token in room.students}
    return max(numbers, key=numbers.__getitem__)


def read_drawn(figures: list) -> list[dict]:
    """Return figures as a page gets them, except for the keyboard's focus, which the wall doesn't have."""
    return [figure | {"focus": ""} for figure in msgspec.json.decode(msgspec.json.encode(figures))]


@pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.name)
async def test_the_wall_has_the_figures_of_a_single_learner(room, lesson):
    await room.do("PUT", "/class/lesson", name=lesson.name)
    await room.press_next()
    for alone in iter_solution(lesson):
        alone.go_on()
        board = (await room.do("GET", "/class/screen"))["board"]
        assert read_drawn(board["figures"]) == read_drawn(list_figures(alone)), board["number"]
        if board["number"] == len(lesson.step):
            return
        await room.press(room.build_entries(room.progress.step.solution))
        room.run()
        await room.press_next()


async def test_a_student_without_a_node_pays_leaves_and_returns(room):
    await room.do("PUT", "/class/lesson", name="crashes")
    last = await find_last(room)
    await room.host.submit(PlayWarGame(teams=2, coins=5))
    room.host.session.simulation.run_until(room.host.now_us + MINUTE)
    room.host.session.go_live()
    await room.do("POST", "/class/me/previews", last, to="Student 0", amount="3")
    await room.do("POST", "/class/me/payments", last, to="Student 0", amount="3")
    phone = await room.do("GET", "/class/me", last)
    assert (phone["node"] >= room.host.world.node_count, phone["coins"], len(phone["sent"])) == (True, "100 CR", 2)
    assert (await room.send("POST", "/class/me/blocks", last)).is_client_error
    code = await room.do("DELETE", "/class/me", last)
    back = await room.do("POST", "/join", code=code, name=phone["name"])
    assert (await room.do("GET", "/class/me", back))["address"] == phone["address"]
    await room.do("DELETE", "/class/lesson")
    assert (room.host.world.node_count, len(room.host.world.tables.owners)) == (40, STUDENTS)


@pytest.mark.parametrize("lesson", ["crashes", "forks"])
async def test_no_request_for_a_student_without_a_node_breaks_the_server(room, lesson):
    await room.do("PUT", "/class/lesson", name=lesson)
    await room.press_next()
    last = await find_last(room)
    seat = (await room.do("GET", "/class/me", last))["node"]
    by_student = [
        ("POST", "/class/me/taps", {"count": 3}),
        ("PUT", "/class/me/pool", {"name": "Otters"}),
        ("POST", "/class/me/withholding", {"is_on": True}),
        ("POST", "/class/me/strikes", {"text": f"stop n{seat}"}),
        ("POST", "/class/me/calls", {"text": "token transfer Ines 1"}),
        ("POST", "/class/me/step", {"values": {}}),
    ]
    by_teacher = [
        ("PUT", "/class/shown", {"node": seat}),
        ("GET", "/class/shown", {}),
        ("PUT", "/class/scene", {"scene": "mining"}),
        ("POST", "/class/taps", {}),
        ("GET", "/class/screen", {}),
        ("PUT", "/class/scene", {"scene": "podium"}),
        ("GET", "/class/screen", {}),
        ("GET", "/class", {}),
        ("GET", "/class/report.html", {}),
        ("GET", "/nodes", {}),
        ("GET", f"/nodes/{seat}", {}),
        ("DELETE", f"/class/participants/{seat}", {}),
    ]
    for token, requests in ((last, by_student), (room.teacher, by_teacher)):
        for method, path, body in requests:
            assert not (await room.send(method, path, token, **body)).is_server_error, path
    assert room.host.session.failure is None
    assert seat not in room.host.world.tables.owners


async def test_a_class_that_grows_during_a_lesson_leaves_it_its_network(room, saves):
    await room.do("PUT", "/class/lesson", name="crashes")
    await room.host.close()
    larger = open_class(saves, read_shipped_scenario("class"), None, lambda _: None, ["network.nodes=60"])
    room.serve(SessionHost(larger, saves))
    assert (room.host.world.node_count, room.host.world.seat_count) == (7, 60)
    await room.do("DELETE", "/class/lesson")
    assert (room.host.world.node_count, len(room.host.world.tables.owners)) == (60, STUDENTS)


async def test_a_lesson_that_others_join_keeps_its_network(saves, access):
    session = Session(build_start(find_lesson("crashes")))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    await room.room.make_room()
    assert (room.host.world.node_count, room.host.world.seat_count) == (7, 40)
    await room.host.close()


def test_a_seat_can_only_be_taken_and_left():
    run = build(apply_settings(read_shipped_scenario("classroom"), ["network.nodes=4", "seats=6"]), 1)
    run.submit(TakeNode(5, "Ana", bytes(20)))
    for command in (TakeNode(6, "Ben", bytes(20)), StopNode(4)):
        with pytest.raises(CommandRefused, match="there is no node"):
            run.submit(command)
    run.submit(LeaveNode(5))
    assert (run.world.tables.owners, len(run.world.tables.proposers)) == ({}, 4)
