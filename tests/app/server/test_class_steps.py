"""A class takes today's lessons through the routes of the teacher's page and the phones."""

import os
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio
from msgspec.structs import replace

from app.base.storage.saves import Saves
from app.course.catalogue import find_lesson, iter_lessons, read_lesson
from app.course.lesson import Lesson
from app.course.runs import compute_begin
from app.run.actions.language import parse_timed
from app.run.saves.last_run import CLASS_NODES
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.authentication import Authenticator
from app.server.host import SessionHost
from chain.scenario import apply_settings, build
from chain.simulation.commands import MineBlock
from chain.units import MINUTE, SECOND
from tests.app.server.class_driver import Class
from tests.helpers.lesson_files import FIRST_EDITION, choose_sample

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
OFFERED = [lesson for lesson in iter_lessons() if not lesson.needs_program]
STUDENTS = 38 if IS_FULL else 6


@pytest_asyncio.fixture
async def room(saves: Saves, access: Authenticator) -> AsyncIterator[Class]:
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    assert room.host.world.node_count == CLASS_NODES
    code = (await room.do("GET", "/class"))["code"]
    for number in range(STUDENTS):
        room.students.append(str(await room.do("POST", "/join", code=code, name=f"Student {number}")))
    yield room
    await room.host.close()


async def test_offers_the_lessons_of_the_first_edition(room: Class) -> None:
    offered = [name for name, _, _ in (await room.do("GET", "/class/choices"))["lessons"]]
    assert offered == [lesson.name for lesson in OFFERED]
    earlier = map(read_lesson, FIRST_EDITION.glob("*.toml"))
    merged_or_removed = {"partition", "robbed-bank", "soft-fork", "war-game"}
    assert {lesson.name for lesson in earlier if not lesson.needs_program} - set(offered) == merged_or_removed


@pytest.mark.parametrize(
    "lesson",
    choose_sample([lesson for lesson in OFFERED if lesson.name != "your-first-payment"]),
    ids=lambda lesson: lesson.name,
)
async def test_a_class_finishes_the_lesson(room: Class, lesson: Lesson) -> None:
    await room.do("PUT", "/class/lesson", name=lesson.name)
    for wrong in sorted(lesson.wrong, key=lambda wrong: wrong.step) if IS_FULL else ():
        if wrong.values and not wrong.do:
            while len(room.progress.reached) < wrong.step - 1:
                await room.solve_step()
            await room.fail_step(wrong.values)
    await room.finish()
    await room.check_answer(lesson.question.right_answer)
    await room.do("POST", "/class/lesson/review")
    await room.check_answer(lesson.review.right_answer)


async def test_the_coins_of_a_large_class_do_not_fill_the_blocks_of_a_lesson(room: Class) -> None:
    await room.do("PUT", "/class/lesson", name="gossip")
    await room.join("Latecomer")
    assert not room.host.world.transactions.open


async def test_each_student_makes_the_first_payment(room: Class) -> None:
    await room.do("PUT", "/class/lesson", name="your-first-payment")
    await room.do("POST", "/class/clock", is_playing=True)
    assert (await room.press({})).status_code == 422
    while not (await room.read_phone())["lesson"][3].startswith("Choose a name") or not room.progress.reached:
        room.run(20 * SECOND)
    for token in room.students:
        await room.do("POST", "/class/me/step", token, values={"to": "Omar (simulated)"})
    while (await room.read_phone())["lesson"][3] != "All steps are done.":
        room.run(20 * SECOND)


async def test_a_failed_attempt_says_why_and_can_be_tried_again(room: Class) -> None:
    await room.do("PUT", "/class/lesson", name="fees")
    assert (await room.send("DELETE", "/class/lesson/action")).status_code == 422
    assert (await room.press({"tip": "much"})).status_code == 422
    await room.press({"tip": str(room.progress.step.input[0].max)})
    assert (await room.press({"tip": "81"})).status_code == 422, "a second press"
    room.run()
    setback = (await room.read_phone())["setback"]
    assert setback
    await room.restart()
    seen = await room.do("GET", "/class")
    assert (seen["setback"], seen["is_playing"], seen["guide"]["can_retry"]) == (setback, False, True)
    assert (await room.do("GET", "/class/screen"))["setback"] == setback
    await room.do("DELETE", "/class/lesson/action")
    assert not (await room.read_phone())["setback"]
    await room.finish()


@pytest.mark.usefixtures("second_edition")
async def test_a_wrong_decision_is_explained_and_a_right_one_survives_a_restart(room: Class) -> None:
    await room.do("PUT", "/class/lesson", name="money")
    refusal = await room.press({"total": "Just under 40"})
    assert refusal.status_code == 409
    assert (await room.read_phone())["setback"] == room.progress.step.setback[0].says
    await room.solve_step()
    await room.restart()
    phone = await room.read_phone()
    assert (phone["lesson"][1], phone["setback"]) == (find_lesson("money").step[0].goal["says"], "")
    await room.solve_step()
    await room.fail_step({"change": "Larger blocks"})
    assert len(room.progress.reached) == 2, "the long second step is not repeated"


@pytest.mark.usefixtures("second_edition")
async def test_timed_actions_keep_their_times_across_a_restart(room: Class) -> None:
    await room.do("PUT", "/class/lesson", name="selfish-mining")
    step = room.progress.step
    await room.press(step.solution)
    pressed_us = room.host.now_us
    room.run(7 * SECOND)
    await room.restart()
    await room.do("POST", "/class/clock", is_playing=True)
    room.run()
    log = room.host.session.simulation.log
    times = [entry.time_us - pressed_us for entry in log if isinstance(entry.command, MineBlock)]
    planned = [parse_timed(action)[0] for action in step.do if "mine-block" in action]
    assert ([time_us for time_us in times if time_us >= 0], len(room.progress.reached)) == (planned, 1)


@pytest.mark.usefixtures("second_edition")
async def test_students_who_join_or_pay_are_not_part_of_the_experiment(room: Class) -> None:
    await room.do("PUT", "/class/lesson", name="ledger-rules")
    await room.do("POST", "/class/clock", is_playing=True)
    room.run(MINUTE)
    await room.join("Latecomer")
    await room.do("POST", "/class/me/payments", room.students[0], to="Student 1", amount="1")
    room.run(2 * SECOND)
    assert not [*room.progress.build_probe(room.host.world, room.host.now_us).iter_commands()]
    await room.finish()


async def test_a_class_of_an_earlier_release_continues_with_the_first_edition(
    saves: Saves, access: Authenticator
) -> None:
    lesson = read_lesson(FIRST_EDITION / "partition.toml")
    scenario = apply_settings(read_shipped_scenario(lesson.scenario), lesson.settings)
    run = build(replace(scenario, name="lesson-partition"), lesson.seed, rules_version=4)
    run.run_until(compute_begin(lesson))
    session = Session(run)
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    await room.join("Kim")
    await room.restart()
    assert room.progress.lesson.question == lesson.question
    while not room.progress.is_done:
        count = len(room.progress.reached)
        guide = (await room.do("GET", "/class"))["guide"]
        assert guide["step_form"] is None
        for text in guide["actions"]:
            await room.do("POST", "/run/actions", text=text)
        await room.do("POST", "/class/clock", is_playing=True)
        while len(room.progress.reached) == count:
            room.run(SECOND)
    await room.host.close()
