"""Each scene of the shipped plans shows what its notes promise within its minutes, whenever the teacher gets to it."""

import os
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from app.server.classroom.plans import SHIPPED_PLANS, PlanPart, parse_plan
from app.server.classroom.race import TAPS_PER_S
from tests.helpers.class_client import SmallClass, open_class

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
PAUSES_S = range(1, 100, 11) if IS_FULL else (1, 23)
"""Time that passes before each scene of a class."""
NAMES = ("Ana", "Ben", "Chen")
PLANS = {path.stem: parse_plan(path.read_text(encoding="utf-8")) for path in sorted(SHIPPED_PLANS.glob("*.toml"))}
STEP_S = 3


async def read_screen(room: SmallClass) -> dict:
    return await room.do("teacher", "GET", "/class/screen")


async def iter_screens(room: SmallClass, part: PlanPart) -> AsyncIterator[dict]:
    """Yield what the projector shows during a part's minutes. Fail if these run out."""
    for _ in range(60 * part.minutes // STEP_S):
        screen = await read_screen(room)
        assert screen["stage"]["scene"] == part.scene
        yield screen
        room.wait(STEP_S)
    pytest.fail(f"the scene's time is up: {screen['stage']}")


async def names_all_students(room: SmallClass, _: PlanPart) -> None:
    assert (await read_screen(room))["stage"]["names"] == [*NAMES]


async def takes_a_waiting_payment_into_a_block(room: SmallClass, part: PlanPart) -> None:
    waited = set()
    async for screen in iter_screens(room, part):
        waiting, *blocks = screen["stage"]["ledger"]
        if any(entry["id"] in waited for block in blocks for entry in block["entries"]):
            return
        waited |= {entry["id"] for entry in waiting["entries"]}


async def lets_a_student_win_a_block(room: SmallClass, part: PlanPart) -> None:
    async for _ in iter_screens(room, part):
        if (await room.do("Ana", "POST", "/class/me/taps", count=STEP_S * TAPS_PER_S))["has_won"]:
            assert (await read_screen(room))["race"]["winner"]["name"] == "Ana"
            return


async def robs_the_shop_with_a_longer_chain(room: SmallClass, part: PlanPart) -> None:
    async for screen in iter_screens(room, part):
        robbery = screen["stage"]["robbery"]
        assert robbery["share"] > 50
        assert robbery["phase"] != "failed"
        if robbery["phase"] == "robbed":
            assert robbery["secret"] > robbery["honest"] >= robbery["needed"]
            return


async def shows_the_podium(room: SmallClass, _: PlanPart) -> None:
    assert (await read_screen(room))["stage"]["scene"] == "podium"


async def says_in_the_wallet_who_gets_what(room: SmallClass, part: PlanPart) -> None:
    effects = {"bonus": "You pay 20 CR to", "approval": "all of your GOLD", "honest": "You pay 3 CR to School café"}
    assert effects[part.drill] in (await read_screen(room))["bait"]["preview"][0]


PROMISES = {
    "lobby": names_all_students,
    "chain": takes_a_waiting_payment_into_a_block,
    "mining": lets_a_student_win_a_block,
    "thief": robs_the_shop_with_a_longer_chain,
    "podium": shows_the_podium,
    None: says_in_the_wallet_who_gets_what,
}


@pytest_asyncio.fixture
async def room(saves: Saves, access: Authenticator, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SmallClass]:
    monkeypatch.setattr(
        "tests.helpers.class_client.SETTINGS", ["consensus.grind_hashes=0"]
    )  # with the simulated shoppers
    async with open_class(saves, access, monkeypatch, NAMES) as opened:
        yield opened


@pytest.mark.parametrize("pause_s", PAUSES_S)
@pytest.mark.parametrize("name", PLANS)
async def test_a_scene_keeps_its_promise(room: SmallClass, name: str, pause_s: int) -> None:
    await room.do("teacher", "PUT", "/class/plan", name=name)
    for position, part in enumerate(PLANS[name].part):
        if part.scene or part.drill:
            room.wait(pause_s)
            await room.do("teacher", "PUT", "/class/plan/position", position=position)
            await PROMISES[part.scene](room, part)
