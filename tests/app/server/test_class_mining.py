"""Mining by tapping: real hashes, a difficulty that follows the class, no edge for scripts, and pools that pay."""

from collections.abc import AsyncIterator
from hashlib import sha256

import pytest
import pytest_asyncio

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from app.server.classroom.race import HASHES_PER_TAP, MIN_ODDS, ROUND_S, TAPS_PER_S
from chain.simulation.commands import MineBlock
from chain.units import COIN
from tests.helpers.class_client import SmallClass, open_class
from tests.helpers.class_mining import NAMES, race


@pytest_asyncio.fixture
async def room(saves: Saves, access: Authenticator, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SmallClass]:
    async with open_class(saves, access, monkeypatch, NAMES) as opened:
        yield opened


async def test_a_tap_tries_the_announced_hashes_and_the_winner_can_be_checked(room: SmallClass) -> None:
    answer = {"has_won": False}
    while not answer["has_won"]:
        room.wait(1)
        before = (await room.do("Ana", "GET", "/class/me"))["mining"]
        answer = await room.do("Ana", "POST", "/class/me/taps", count=2)
        assert answer["hashes"] == before["upcoming"][: len(answer["hashes"])]
        assert [found < before["target"] for found in answer["hashes"]].count(True) == answer["has_won"]
    screen = await room.do("teacher", "GET", "/class/screen")
    winner = screen["race"]["winner"]
    assert sha256(winner["text"].encode()).hexdigest() == winner["hash"] < winner["target"]
    assert ("Ana", winner["height"]) in [(block["name"], block["height"]) for block in screen["chain"]]


async def test_pages_say_when_the_winners_block_is_lost(room: SmallClass) -> None:
    await race(room, ("Ana",), 1)
    room.wait(60)
    assert not (await room.do("Ana", "GET", "/class/me"))["mining"]["winner"]["is_lost"]
    await room.do("teacher", "POST", "/run/actions", text="partition @Ana for 10m")
    await race(room, ("Ana",), 1)
    room.wait(120)
    assert (await room.do("Ana", "GET", "/class/me"))["mining"]["winner"]["is_lost"]


async def test_the_difficulty_follows_the_class(room: SmallClass) -> None:
    async def read_odds() -> int:
        return int((await room.do("teacher", "GET", "/class/screen"))["race"]["odds"])

    await race(room, NAMES, 5)
    due = len(NAMES) * TAPS_PER_S * HASHES_PER_TAP * ROUND_S
    assert due / 2 <= await read_odds() <= 2 * due
    room.wait(30)
    assert await read_odds() <= 2 * MIN_ODDS


async def test_a_script_gets_no_more_tries_than_a_thumb(room: SmallClass, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.server.classroom.race.MIN_ODDS", 10**7)  # one long round
    room.wait(1)
    for _ in range(5):
        room.wait(2)
        await room.do("Ana", "POST", "/class/me/taps", count=2 * TAPS_PER_S)
        for _ in range(3):
            await room.do("Ben", "POST", "/class/me/taps", count=1000)
            assert (await room.send("Chen", "POST", "/class/me/blocks")).status_code == 422
    tries = {one["name"]: one["tries"] for one in (await room.do("teacher", "GET", "/class/screen"))["race"]["leaders"]}
    assert tries["Ana"] <= tries["Ben"] == tries["Chen"] <= 1.1 * tries["Ana"]
    assert not any(isinstance(entry.command, MineBlock) for entry in room.host.session.simulation.log)


async def test_taps_do_not_count_while_the_network_is_paused_or_attacked(room: SmallClass) -> None:
    await room.do("teacher", "POST", "/class/clock", is_playing=False)
    assert "paused" in await room.refuse("Ana", "POST", "/class/me/taps")
    await room.do("teacher", "POST", "/run/actions", text="attack selfish-mining")
    room.wait(1)
    assert "secret" in await room.refuse("Ana", "POST", "/class/me/taps")


async def test_a_lone_secret_miner_cannot_outrun_the_network_for_long(room: SmallClass) -> None:
    await room.do("Ana", "POST", "/class/me/withholding", is_on=True)
    for _ in range(300):
        room.wait(2)
        if (answer := await room.send("Ana", "POST", "/class/me/taps", count=2 * TAPS_PER_S)).is_error:
            break
    assert "4 secret blocks" in answer.json()["detail"]


async def test_a_pool_pays_its_members_once_across_a_restart_and_going_back(room: SmallClass) -> None:
    members = NAMES[:3]
    for name in members:
        await room.do(name, "PUT", "/class/me/pool", name="Otters")
    assert "Choose one" in await room.refuse("Dara", "PUT", "/class/me/pool", name="Rude word")
    wins = await race(room, NAMES, 6)
    await room.restart()  # before the last block is confirmed
    room.wait(45)
    await room.do("teacher", "POST", "/class/past", span="44s")
    await room.do("teacher", "POST", "/class/clock", is_playing=True)
    room.wait(180)
    world = room.host.world
    state = world.ledger.state(world.get_canonical().hash)
    finds = room.classroom.mining.pools.list_recent()
    assert sum(find.pool == "Otters" for find in finds) >= 2, wins
    for name, node in room.nodes.items():
        me = await room.do(name, "GET", "/class/me")
        assert me["blocks"] == sum(find.node == node for find in finds)
        due = 100 * COIN + sum(find.compute_share(node) for find in finds)
        assert state.get_account(world.tables.owners[node].address).balance == pytest.approx(due, abs=COIN // 20)
        assert me["mining"]["pool"] == ("Otters" if name in members else "")
        shared = [part for part, find in zip(me["mining"]["income"], finds, strict=True) if find.pool]
        assert any(0 < part < 100 for part in shared) == (name in members)
        assert sum("your pool" in text for text in me["payments"]) == (name in members)
    assert await room.do("teacher", "GET", "/class/messages") == []


async def test_a_pool_gets_no_credit_for_what_its_member_has_earned_alone(room: SmallClass) -> None:
    async def count_paid() -> dict[str, int]:
        return {
            pool["name"]: pool["paid"] for pool in (await room.do("teacher", "GET", "/class/screen"))["race"]["pools"]
        }

    await race(room, ("Ana",), 1)
    assert await count_paid() == {"": 1}
    await room.do("Ana", "PUT", "/class/me/pool", name="Otters")
    assert await count_paid() == {"Otters": 0, "": 0}
    await race(room, ("Ana",), 2)
    assert await count_paid() == {"Otters": 1, "": 0}


async def test_leaving_a_pool_counts_from_the_next_round(room: SmallClass) -> None:
    await room.do("Ana", "PUT", "/class/me/pool", name="Bees")
    await race(room, ("Ana",), 1)
    await room.do("Ana", "PUT", "/class/me/pool", name="")
    assert (await room.do("Ana", "GET", "/class/me"))["mining"]["is_changing"]
    await race(room, ("Ana",), 2)
    assert not (await room.do("Ana", "GET", "/class/me"))["mining"]["winner"]["pool"]
