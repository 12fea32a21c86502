"""A name in a student's payment never means someone else than the classmate who has it."""

import pytest

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from chain.units import MINUTE
from tests.app.server.class_driver import Class
from tests.helpers.class_rooms import open_room


async def send_as_first(room: Class, path: str, to: str) -> dict:
    return (await room.send("POST", f"/class/me/{path}", room.students[0], to=to, amount="1")).json()


@pytest.mark.parametrize(
    ("name", "method", "ending"), [("Omar", "", ""), ("Ómar Khan", "DELETE", ""), ("omar", "POST", "/ban")]
)
async def test_an_absent_students_name_pays_no_simulated_person(
    saves: Saves, access: Authenticator, name: str, method: str, ending: str
) -> None:
    room = await open_room(saves, access, ["Bea", name])
    room.run(2 * MINUTE)
    absent = (await room.do("GET", "/class"))["participants"][1]
    if method:
        await room.do(method, f"/class/participants/{absent['node']}{ending}")
    else:
        await room.do("DELETE", "/class/me", room.students[1])
    await room.restart()
    for path in "payments", "previews":
        refusal = (await send_as_first(room, path, "Omar"))["detail"]
        assert refusal == "There is no “Omar” here. Choose a name from the list, or write “Omar (simulated)”."
    offered = (await room.read_phone())["people"]
    assert "Omar (simulated)" in offered
    for to in offered:
        assert (await send_as_first(room, "payments", to))["recipient"] == to
    assert (await send_as_first(room, "payments", absent["address"]))["address"] == absent["address"]
    await room.host.close()


async def test_a_name_that_fits_someone_present_still_means_them(saves: Saves, access: Authenticator) -> None:
    room = await open_room(saves, access, ["Bea", "Omar Khan", "Omar", "Hùng", "Hưng"])
    room.run(2 * MINUTE)
    await room.do("DELETE", "/class/me", room.students[1])
    assert (await send_as_first(room, "payments", "omar"))["recipient"] == "Omar"
    assert (await send_as_first(room, "payments", "Hung"))["candidates"] == ["Hùng", "Hưng"]
    await room.host.close()
