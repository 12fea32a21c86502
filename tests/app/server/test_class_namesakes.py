"""A lesson says and shows the same, whatever the students are called."""

import os
import re

import pytest

from app.base.storage.saves import Saves
from app.course.catalogue import find_lessons
from app.run.actions.language import find_address
from app.run.address_holders import MARK
from app.server.authentication import Authenticator
from chain.names import FIRST_NAMES
from tests.app.server.class_driver import Class
from tests.helpers.class_rooms import open_room

NAMESAKES = ("You", "Shop", "Twin", "Gold", "Token", "Wallet", "Bank", "Pool", *FIRST_NAMES[:6])
LESSONS = (
    {*find_lessons()} - {"your-first-payment"} if os.environ.get("CHAINROOM_FULL") else {"look-alike", "ledger-rules"}
)


async def play(room: Class, lesson: str) -> list[object]:
    """Return what the projector shows before each step, and at the end."""
    await room.do("PUT", "/class/lesson", name=lesson)
    await room.press_next()
    shown: list[object] = []
    for _ in room.progress.lesson.step:
        shown.append((await room.do("GET", "/class/screen"))["board"])
        (await room.press(room.build_entries(room.progress.step.solution))).raise_for_status()
        room.run()
        shown.append((await room.do("GET", "/class/screen"))["board"])
        room.progress.go_on(room.host.session)
    assert room.progress.is_done
    await room.do("DELETE", "/class/lesson")
    return shown


@pytest.mark.parametrize("lesson", sorted(LESSONS))
async def test_no_student_stands_in_for_a_lessons_person(saves: Saves, access: Authenticator, lesson: str) -> None:
    room = await open_room(saves, access, [f"Student {letter}" for letter in "ABCDEFGHJKMNPQ"])
    expected = await play(room, lesson)
    for node, name in zip(room.host.world.tables.owners, NAMESAKES, strict=True):
        await room.do("PATCH", f"/class/participants/{node}", name=name)
    assert repr(await play(room, lesson)).replace(MARK, "") == repr(expected)
    await room.host.close()


async def test_outside_lessons_a_name_means_the_student(saves: Saves, access: Authenticator) -> None:
    room = await open_room(saves, access, ["Ines"])
    [student] = room.host.world.tables.owners.values()
    assert find_address(room.host.world, "Ines") == student.address
    await room.host.close()


async def test_only_a_students_namesake_is_called_simulated(saves: Saves, access: Authenticator) -> None:
    room = await open_room(saves, access, ["Ben", "Làrs Ruiz", "Kenjii"])
    await room.do("PUT", "/class/lesson", name="tampering")
    await room.press_next()
    wagons = (await room.do("GET", "/class/screen"))["board"]["figures"][0]["wagons"]
    words = " ".join(wagon["content"] for wagon in wagons)
    assert "Omar" in words
    assert set(re.findall(r"(\w+) \(simulated\)", words)) == {"Lars"}
    await room.do("DELETE", "/class/lesson")
    response = await room.send("POST", "/class/me/payments", room.students[0], to="Kenji", amount="1")
    assert response.json()["candidates"] == ["Kenjii"]
    await room.host.close()
