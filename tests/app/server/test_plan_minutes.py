"""The minutes of the shipped plans follow from their votes and from the time that their simulations take.

A vote is allowed two minutes: to read, to choose, to see the result, and to talk about it. Lessons and the thief are
played, and their simulated time is divided by the class's speed. Other parts last as long as the teacher lets them.
"""

import pytest

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from app.server.classroom.plans import SHIPPED_PLANS, PlanPart, parse_plan
from app.server.classroom.pools import RECENT_FINDS
from app.server.classroom.race import ROUND_S
from chain.units import MINUTE, SECOND
from tests.app.server.class_driver import Class
from tests.helpers.class_rooms import open_room

VOTE_MINUTES = 2
TOLERANCE = 0.2
PLANS = {path.stem: parse_plan(path.read_text(encoding="utf-8")) for path in sorted(SHIPPED_PLANS.glob("*.toml"))}


async def play_lesson(room: Class) -> int:
    """Return the number of votes: the guess, the review, and each input of a step."""
    lesson = room.progress.lesson
    await room.press_next()
    for _ in lesson.step:
        (await room.press(room.build_entries(room.progress.step.solution))).raise_for_status()
        room.run()
        room.progress.go_on(room.host.session)
    assert room.progress.is_done
    return bool(lesson.question) + bool(lesson.review) + sum(max(1, len(step.input)) for step in lesson.step)


async def measure_minutes(room: Class, part: PlanPart) -> float:
    began_us = room.host.now_us
    votes = await play_lesson(room) if part.lesson else 1
    while part.scene and (await room.do("GET", "/class/screen"))["stage"]["robbery"]["phase"] != "robbed":
        room.run(10 * SECOND)
    return votes * VOTE_MINUTES + (room.host.now_us - began_us) / MINUTE / room.host.session.speed


@pytest.mark.parametrize("name", PLANS)
async def test_parts_take_about_the_minutes_that_they_say(saves: Saves, access: Authenticator, name: str) -> None:
    room = await open_room(saves, access, [])
    room.host.session.speed = 1
    await room.do("PUT", "/class/plan", name=name)
    said = {}
    measured = {}
    for position, part in enumerate(PLANS[name].part):
        await room.do("PUT", "/class/plan/position", position=position)
        if part.lesson or part.ask or part.drill or part.scene == "thief":
            said[position] = part.minutes
            measured[position] = await measure_minutes(room, part)
        elif part.scene == "mining":
            assert RECENT_FINDS <= 60 * part.minutes / ROUND_S <= 2 * RECENT_FINDS, "enough rounds to compare incomes"
    assert said == pytest.approx(measured, rel=TOLERANCE)
    await room.host.close()
