"""The teacher keeps order, students can leave, and no name or token stands for somebody else."""

from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from app.base.storage.saves import Saves
from app.server.actions import name_action
from app.server.authentication import Authenticator
from app.server.classroom.members import NAMES_PER_DEVICE
from tests.helpers.class_client import SmallClass, open_class, refuse_join


@pytest_asyncio.fixture
async def room(saves: Saves, access: Authenticator, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SmallClass]:
    async with open_class(saves, access, monkeypatch, ("Ana", "Ben", "Chen", "Dara")) as opened:
        yield opened


async def test_lock_code_ban_and_messages_survive_a_restart(room: SmallClass) -> None:
    old_code = await room.read_code()
    await room.do("Ben", "POST", "/class/me/payments", to="Ana", amount="٣٫٥", memo="psst")
    for method, path in ("PATCH", "controls"), ("POST", "code"), ("POST", "participants/0/ban"), ("GET", "messages"):
        assert "role teacher" in await room.refuse("Ben", method, f"/class/{path}")
    await room.do("teacher", "POST", f"/class/participants/{room.nodes['Ben']}/ban")
    await room.do("teacher", "POST", "/class/code")
    await room.do("teacher", "PATCH", "/class/controls", is_locked=True, has_messages=False)
    await room.restart()

    address = (await room.do("Ana", "GET", "/class/me"))["address"]
    assert (await room.send("Ben", "POST", f"/addresses/{address}/coins", node=0)).status_code == 403
    assert "wrong" in await refuse_join(room, "Eve", code=old_code)
    assert "locked" in await refuse_join(room, "Eve")
    await room.join("Ana")  # her phone has lost its token
    assert "switched messages off" in await room.refuse(
        "Ana", "POST", "/class/me/payments", to="Chen", amount="1", memo="hi"
    )
    assert (await room.do("Ana", "GET", "/class/me"))["sent"][0]["text"].startswith("+3.5 CR")
    assert "psst" not in (await room.send("Ana", "GET", "/class/me")).text
    message = {"sender": "Ben", "recipient": "Ana", "amount": "3.5 CR", "text": "psst"}
    assert await room.do("teacher", "GET", "/class/messages") == [message]

    await room.do("teacher", "PATCH", "/class/controls", is_locked=False)
    assert "banned" in await refuse_join(room, "Rude", device="phone of Ben")
    assert "banned" in await refuse_join(room, "ben", device="another phone")
    await room.do("teacher", "DELETE", "/class/bans", name="Ben")
    await room.join("Ben")


async def test_the_projector_never_shows_messages(room: SmallClass) -> None:
    await room.do("Ben", "POST", "/class/me/payments", to="Ana", amount="1", memo="psst")
    await room.do("teacher", "PUT", "/class/shown", node=room.nodes["Ana"])
    assert "psst" in (await room.send("Ana", "GET", "/class/me")).text
    assert "psst" not in (await room.send("teacher", "GET", "/class/shown")).text


async def test_a_removed_phone_never_becomes_the_next_person_of_that_name(room: SmallClass) -> None:
    room.tokens["the first Ana"] = room.tokens["Ana"]
    node = room.nodes["Ana"]
    await room.do("teacher", "DELETE", f"/class/participants/{node}")
    await room.join("Ana", device="another phone")
    assert room.nodes["Ana"] == node
    assert (await room.send("the first Ana", "GET", "/class/me")).status_code == 403


async def test_coins_wait_for_someone_who_has_left(room: SmallClass) -> None:
    await room.do("teacher", "PATCH", f"/class/participants/{room.nodes['Ana']}", name="Ana R")
    before = await room.do("Ana", "GET", "/class/me")
    own_code = await room.do("Ana", "DELETE", "/class/me")
    assert (await room.send("Ana", "GET", "/class/me")).status_code == 403
    await room.join("Eve", device="phone of Ana")
    assert (await room.do("Eve", "GET", "/class/me"))["address"] != before["address"]
    assert "has been in this class" in await refuse_join(room, "Ana R", device="phone of Ben")
    assert (await room.do("teacher", "PATCH", "/class/controls", is_locked=True))["left"] == {"Ana R": own_code}
    await room.join("Ana R", code=own_code)
    after = await room.do("Ana R", "GET", "/class/me")
    assert [after[key] for key in ("name", "address", "coins")] == [before[key] for key in ("name", "address", "coins")]


async def test_one_device_cannot_collect_coins_under_ever_new_names(room: SmallClass) -> None:
    for number in range(NAMES_PER_DEVICE):
        await room.join(f"Kim {number}", device="tablet")
        await room.do(f"Kim {number}", "DELETE", "/class/me")
    assert "Return as one of them" in await refuse_join(room, "Eve", device="tablet")
    await room.join("Kim 2", device="tablet")


async def test_lookalikes_cannot_join_and_real_names_can(room: SmallClass) -> None:
    for name in "\u0391na", "Ana\ufe0f", "A\u200cna", "\u0412en", "\uff21na", "Ana\u3164", "A na", "\u0421hen":
        assert "has already joined" in await refuse_join(room, name), name
    for name in "\u3164", "\u200c", "Z" + "\u0301" * 9, "f\u0430ucet":
        await refuse_join(room, name)
    for name in "علی\u200cرضا", "ශ්\u200dරී", "Ian", "Lan", "カン", "ガン", "ฝ้าย", "ฝาย":
        await room.join(name)
        assert (await room.do(name, "GET", "/class/me"))["name"] == name
        assert (await room.do("Ana", "POST", "/class/me/payments", to=name, amount="1"))["address"] == (
            await room.do(name, "GET", "/class/me")
        )["address"]
    assert "has already joined" in await refuse_join(room, "lan")
    assert "has already joined" in await refuse_join(room, "علي\u200cرضا"), "the Arabic yeh"


async def test_a_student_spends_only_a_part_of_the_budget_and_the_victim_sees_the_strike(room: SmallClass) -> None:
    await room.do("teacher", "POST", "/run/actions", text="play-war-game coins=20 teams=2")
    assert "you have 10 left" in await room.refuse("Ana", "POST", "/class/me/strikes", text="partition @Ben for 10m")
    await room.do("Ana", "POST", "/class/me/strikes", text="partition @Ben for 4m")
    await room.restart()
    assert "you have 2 left" in await room.refuse("Ana", "POST", "/class/me/strikes", text="stop @Ben for 1m")
    for minutes in 1, 2, 3:
        await room.do("Chen", "POST", "/class/me/strikes", text=f"lag @Dara 10s for {minutes}m")
    ben = await room.do("Ben", "GET", "/class/me")
    assert [fault["text"][:18] for fault in ben["own_faults"]] == ["Your node: cut off"]
    assert ben["game"]["allowance"] == 10


async def test_buttons_and_refusals_name_the_participant(room: SmallClass) -> None:
    run = room.host.session.simulation
    assert name_action(run, f"stop-node node={room.nodes['Ben']}") == "Switch off Ben"
    assert name_action(run, "stop maker") == "Switch off the newest block's maker"
    assert (
        await room.refuse("teacher", "POST", "/run/actions", text="start-node node=@Ben") == "Ben is already running."
    )
