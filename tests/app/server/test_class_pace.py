"""Whatever a whole class presses, blocks keep coming, or the pages say why not."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import httpx2
import pytest

from app.base.storage.saves import Saves
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.api import build_api
from app.server.authentication import Authenticator
from app.server.host import SessionHost
from chain.scenario import apply_settings, build
from chain.simulation.commands import MineBlock, StopNode, TurnByzantine
from chain.units import MINUTE, SECOND, TimeUs

NODES = 8


class Room:
    """A class in which every node has a student."""

    def __init__(self, host: SessionHost, client: httpx2.AsyncClient, tokens: list[str]) -> None:
        self.host = host
        self.client = client
        self.headers = [{"Authorization": f"Bearer {token}"} for token in tokens]

    async def press(self, student: int, button: str, **body: object) -> httpx2.Response:
        return await self.client.post(f"/class/me/{button}", json=body, headers=self.headers[student % NODES])

    async def read_caption(self) -> str:
        return (await self.client.get("/class/me", headers=self.headers[0])).json()["caption"]

    def count_blocks(self, span_us: int) -> int:
        """Let time pass, and return the number of new blocks."""
        before = self.host.world.get_canonical().height
        self.host.session.simulation.run_until(TimeUs(self.host.now_us + span_us))
        self.host.session.go_live()
        return self.host.world.get_canonical().height - before


@asynccontextmanager
async def open_room(saves: Saves, access: Authenticator, rules_version: int) -> AsyncIterator[Room]:
    settings = [f"network.nodes={NODES}", "consensus.grind_hashes=0", "traffic.rate_per_s=0"]
    session = Session(build(apply_settings(read_shipped_scenario("class"), settings), 1, rules_version=rules_version))
    session.go_live()
    host = SessionHost(session, saves)
    transport = httpx2.ASGITransport(build_api(host, access))
    async with httpx2.AsyncClient(transport=transport, base_url="http://localhost/api/v1") as client:
        teacher = {"Authorization": f"Bearer {access.issue('teacher', 'teacher')}"}
        code = (await client.get("/class", headers=teacher)).json()["code"]
        joined = [await client.post("/join", json={"code": code, "name": f"Kim {node}"}) for node in range(NODES)]
        yield Room(host, client, [answer.raise_for_status().json() for answer in joined])


@pytest.mark.parametrize(("rules_version", "accepted"), [(4, 15), (5, 130)])
async def test_blocks_keep_coming_after_a_class_has_found_many(
    saves: Saves, access: Authenticator, monkeypatch: pytest.MonkeyPatch, rules_version: int, accepted: int
) -> None:
    monkeypatch.setattr("app.server.classroom.mining.MINE_EVERY_S", 0)  # counts real seconds
    async with open_room(saves, access, rules_version) as room:
        answers = []
        for turn in range(130):
            answers.append(await room.press(turn, "blocks"))
            room.count_blocks(SECOND)
        assert sum(answer.status_code == 201 for answer in answers) == accepted
        assert room.count_blocks(20 * MINUTE) >= 55  # 80 are due
        assert (await room.press(0, "blocks")).status_code == 201


async def test_not_everybody_can_withhold_blocks(saves: Saves, access: Authenticator) -> None:
    async with open_room(saves, access, 5) as room:
        answers = [await room.press(student, "withholding", is_on=True) for student in range(NODES)]
        assert [answer.status_code for answer in answers] == [200] * 6 + [409] * 2
        assert "must keep publishing" in answers[-1].json()["detail"]
        assert room.count_blocks(20 * MINUTE) >= 10


async def test_the_page_says_why_no_block_comes(saves: Saves, access: Authenticator) -> None:
    async with open_room(saves, access, 5) as room:
        room.count_blocks(2 * MINUTE)
        assert "no new block" not in await room.read_caption()
        for node in range(NODES):
            await room.host.submit(TurnByzantine(node, "selfish") if node < 3 else StopNode(node))
        room.count_blocks(5 * MINUTE)
        reasons = "Switched off: 5 of 8 nodes. Withholding blocks or breaking other rules: 3 of 8 nodes."
        assert reasons in await room.read_caption()


async def test_the_page_explains_a_difficulty_that_an_earlier_release_has_raised(
    saves: Saves, access: Authenticator
) -> None:
    async with open_room(saves, access, 4) as room:
        for _ in range(300):
            room.host.session.simulation.submit(MineBlock(0))
        room.count_blocks(3 * MINUTE)
        assert "At the present difficulty, a block takes" in await room.read_caption()
