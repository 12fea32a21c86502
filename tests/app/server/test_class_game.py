"""What stands under a student's name is that student's doing, and a plan decides what can be done when."""

import csv
from collections.abc import AsyncIterator
from hashlib import sha256

import pytest
import pytest_asyncio

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from chain.errors import CommandRefused
from chain.simulation.commands import SetHashRate, SetPayee
from tests.helpers.class_client import SmallClass, open_class
from tests.helpers.class_mining import NAMES, race


@pytest_asyncio.fixture
async def room(saves: Saves, access: Authenticator, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SmallClass]:
    async with open_class(saves, access, monkeypatch, NAMES) as opened:
        yield opened


async def begin(room: SmallClass, *parts: str) -> None:
    await room.do("teacher", "PUT", "/class/plan", name="t", text="\n[[part]]\n".join(['title = "T"', *parts]))


async def press_next(room: SmallClass) -> None:
    await room.do("teacher", "POST", "/class/next", key=(await room.do("teacher", "GET", "/class"))["next"]["key"])


async def read_stage(room: SmallClass, who: str = "teacher") -> dict:
    return (await room.do(who, "GET", "/class/screen" if who == "teacher" else "/class/me"))["stage"]


async def test_students_who_do_nothing_get_nothing(room: SmallClass) -> None:
    room.wait(400)
    assert {block.origin for block in room.host.world.tree.records} & {*room.nodes.values()}
    await room.do("teacher", "POST", "/run/actions", text="mine-block node=@Ana")
    room.wait(2)
    await room.do("teacher", "PUT", "/class/scene", scene="podium")
    for name in NAMES:
        me = await room.do(name, "GET", "/class/me")
        assert (me["coins"], me["blocks"], me["stage"]["standing"]["position"]) == ("100 CR", 0, None)
        assert name not in f"{me['chain']} {me['legend']} {me['caption']}"
    assert (await read_stage(room))["podium"] == []


async def test_the_report_has_the_present_coins_while_the_podium_is_shown(room: SmallClass) -> None:
    async def list_coins() -> set[str]:
        report = await room.send("teacher", "GET", "/class/report.csv")
        return {row["Coins"] for row in csv.DictReader(report.text.splitlines())}

    room.wait(200)
    await room.do("teacher", "PUT", "/class/scene", scene="podium")
    await room.join("Late")
    assert await list_coins() == {"0", "100"}
    room.wait(200)
    assert await list_coins() == {"100"}


async def test_the_podium_stands_still_through_a_reorg_and_a_restart(room: SmallClass, monkeypatch) -> None:
    monkeypatch.setattr("app.server.classroom.race.HashRace._compute_odds", lambda _: 1)  # she outruns the network
    await room.do("teacher", "POST", "/run/actions", text="partition @Ana for 10m")
    await race(room, ("Ana",), 3)
    await room.do("teacher", "PUT", "/class/scene", scene="podium")
    before = await read_stage(room, "Ana")
    assert (before["standing"]["position"], before["standing"]["blocks"]) == (1, 3)
    room.wait(200)
    assert "isn't on" in await room.refuse("Ben", "POST", "/class/me/taps")
    await room.restart()
    assert await read_stage(room, "Ana") == before
    await room.do("teacher", "PUT", "/class/scene", scene="podium")
    assert (await read_stage(room))["podium"] == [], "her blocks have been overtaken since"


async def test_a_plan_introduces_the_controls(room: SmallClass) -> None:
    async def list_accepted() -> list[bool]:
        room.wait(1)
        return [
            (await room.send("Ana", "POST", "/class/me/taps")).is_success,
            (await room.send("Ana", "PUT", "/class/me/pool", name="Bees")).is_success,
            (await room.send("Ana", "POST", "/class/me/withholding", is_on=True)).is_success,
        ]

    mining = 'scene = "mining"'
    await begin(
        room, 'scene = "chain"', f"{mining}\ncontrols = mining", f"{mining}\ncontrols = pools", mining, "heading = Talk"
    )
    assert "isn't on" in await room.refuse("Ana", "POST", "/class/me/blocks")
    for count in range(4):
        assert await list_accepted() == [index < count for index in range(3)]
        await press_next(room)
    assert not any(await list_accepted())
    me = await room.do("Ana", "GET", "/class/me")
    assert (me["stage"]["title"], me["is_withholding"]) == ("Talk", False)


async def test_the_winning_block_has_the_payments_that_were_hashed(room: SmallClass, monkeypatch) -> None:
    monkeypatch.setattr("app.server.classroom.race.MIN_ODDS", 1)
    await begin(room, 'scene = "mining"', 'scene = "chain"')
    for node in range(room.host.world.node_count):  # no other block may take the payments
        await room.host.submit(SetHashRate(node, 0))
    await room.do("Ben", "POST", "/class/me/payments", to="Chen", amount="7", memo="private")
    room.wait(2)
    mining = (await room.do("Ana", "GET", "/class/me"))["mining"]
    assert mining["prefix"].split("\n")[1:3] == ["Ben pays Chen 7 CR", "Reward to Ana"]
    assert sha256(f"{mining['prefix']}1".encode()).hexdigest().startswith(mining["upcoming"][0])
    await room.do("Ana", "POST", "/class/me/payments", to="Dara", amount="2")
    after = (await room.do("Ana", "POST", "/class/me/taps"))["mining"]
    assert after["winner"]["text"] == f"{mining['prefix']}1"
    won = after["winner"]["hash"]
    shown = f"({won[:8]}…)" if won < after["target"] else f"(…{won[-8:]})"
    assert shown in after["prefix"], "the next text builds on it, and never on a hash that seems too high"
    await press_next(room)
    for who in "teacher", "Ana":
        waiting, block, _ = ledger = (await read_stage(room, who))["ledger"]
        assert [(entry["sender"], entry["is_own"]) for entry in waiting["entries"]] == [("Ana", who == "Ana")]
        assert (block["maker"], [entry["sender"] for entry in block["entries"]]) == ("Ana", ["Ben"])
        assert "private" not in str(ledger)


async def test_taps_saved_up_lapse_when_the_text_changes(room: SmallClass, monkeypatch) -> None:
    monkeypatch.setattr("app.server.classroom.race.MIN_ODDS", 10**7)
    room.wait(1)
    await room.do("Ana", "GET", "/class/me")
    room.wait(4)
    await room.do("Ana", "POST", "/class/me/payments", to="Ben", amount="1")
    await room.do("Ana", "GET", "/class/me")
    tried = [len((await room.do(name, "POST", "/class/me/taps", count=99))["hashes"]) for name in ("Ana", "Ben")]
    assert tried == [8, 48]


async def test_the_teacher_taps_for_a_class_without_phones(room: SmallClass) -> None:
    await room.refuse("Ana", "POST", "/class/taps")
    while not (winner := (await room.do("teacher", "GET", "/class/screen"))["race"]["winner"]):
        room.wait(1)
        await room.do("teacher", "POST", "/class/taps")
    assert winner["name"].startswith("The class")
    assert winner["node"] not in room.nodes.values()


async def test_a_planned_drill_counts_hands_and_saves_no_answer(room: SmallClass) -> None:
    await begin(room, 'drill = "approval"\ntext = "Free tickets!"', 'drill = "honest"')
    await room.do("Ana", "POST", "/class/me/bait", signs=True)
    await room.do("teacher", "PUT", "/class/bait/hands", signs=True, count=4)
    await room.do("teacher", "PUT", "/class/bait/hands", signs=False, count=9)
    await press_next(room)
    await room.restart()
    bait = (await room.do("Ana", "GET", "/class/me"))["bait"]
    assert (bait["story"], bait["signed"], bait["answered"], bait["has_signed"]) == ("Free tickets!", 5, 14, None)
    assert bait["preview"][1].startswith("Unlimited approval")
    assert "closed" in await room.refuse("Ben", "POST", "/class/me/bait", signs=True)
    await press_next(room)
    assert (await room.do("Ana", "GET", "/class/me"))["bait"]["preview"][0] == "You pay 3 CR to School café."


@pytest.mark.parametrize("coins", [None, 5])
async def test_the_quickest_leave_the_others_their_part_of_the_budget(room: SmallClass, coins: int | None) -> None:
    for name in "Eli", "Femi", "Gus", "Hui":
        await room.join(name)
    if coins is None:
        await room.do("teacher", "PUT", "/class/war-game")
    else:
        await room.do("teacher", "POST", "/run/actions", text=f"play-war-game coins={coins} teams=2")
    for name in room.nodes:
        game = (await room.do(name, "GET", "/class/me"))["game"]
        assert game["allowance"] == (1 if coins else 6)
        await room.do(name, "POST", "/class/me/strikes", text=f"lag @{game['rivals'][0]} 10s for {game['allowance']}m")


async def test_a_class_refuses_mining_into_a_wallet_before_anybody_has_joined(saves, access, monkeypatch) -> None:
    async with open_class(saves, access, monkeypatch, ()) as room:
        with pytest.raises(CommandRefused, match="in a class"):
            await room.host.submit(SetPayee(0, bytes(20)))
