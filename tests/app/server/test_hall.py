"""A full lecture hall: its phones share the server's work, and none of them sees anything later for that."""

import cProfile
import random
import re
from collections.abc import AsyncIterator
from types import SimpleNamespace
from typing import Any, get_args

import pytest
import pytest_asyncio

from app.base.storage.saves import Saves
from app.server.authentication import Authenticator
from app.server.classroom.scenes import SceneName
from app.server.routes.own_page import _chains
from app.web.files import STATIC
from tests.bench import class_pages
from tests.bench.bench_class import SCENES, Scene, begin
from tests.helpers import class_client
from tests.helpers.class_client import SmallClass, open_class
from tests.helpers.class_mining import NAMES, race


class Device:
    """Stands in for a page of the benchmark, so that these tests press what it does."""

    def __init__(self, room: SmallClass, who: str) -> None:
        self.room = room
        self.who = who
        self.seen: Any = None

    async def send(self, route: str, body: dict | None = None) -> Any:
        response = await self.room.send(self.who, *route.split(), **body or {})
        assert response.status_code in (200, 201, 409, 422), response.text
        return response.is_success and (response.json() or True)

    async def load(self) -> Any:
        self.seen = await self.send("GET /class/me")
        return self.seen


@pytest.fixture(autouse=True)
def stopped_watch(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nothing that the pages share is renewed merely because real time has passed."""
    monkeypatch.setattr("app.server.classroom.room.time", SimpleNamespace(monotonic=lambda: 0.0))
    monkeypatch.setattr("app.server.classroom.race_pages.monotonic", lambda: 0.0)
    monkeypatch.setattr("app.server.rate_limit.BURST", 100_000)


@pytest_asyncio.fixture
async def room(saves: Saves, access: Authenticator, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SmallClass]:
    async with open_class(saves, access, monkeypatch, NAMES) as opened:
        yield opened


async def load_anew(room: SmallClass, name: str) -> Any:
    """Return a page for which nothing was remembered, and leave the memory of each phone's chain as it was."""
    chains = _chains(room.host.world)
    kept = dict(chains)
    chains.clear()
    room.classroom.forget_shared()
    page = await room.do(name, "GET", "/class/me")
    chains.update(kept)
    return page


async def enter(room: SmallClass, scene: Scene) -> None:
    await begin(scene, Device(room, "teacher"))
    if "step for each" in scene.name:
        room.wait(90)  # for the lesson's coins


@pytest.mark.parametrize("scene", SCENES, ids=lambda scene: scene.name)
async def test_every_page_shows_a_press_at_once(room: SmallClass, scene: Scene) -> None:
    await race(room, NAMES, 1)
    room.wait(1)
    phones = [Device(room, name) for name in NAMES]

    async def check_pages() -> None:
        shown = [await phone.load() for phone in phones]
        for phone, page in zip(phones, shown, strict=True):
            assert page == await load_anew(room, phone.who)

    await check_pages()
    await enter(room, scene)
    await check_pages()
    for phone in phones[:3] if scene.press else ():
        before = phone.seen
        assert await scene.press(phone)
        await check_pages()
        assert phone.seen != before


async def test_a_change_outside_the_run_shows_at_once(room: SmallClass) -> None:
    assert not (await room.do("Ana", "GET", "/class/me"))["stage"]["is_locked"]
    await room.do("teacher", "PATCH", "/class/controls", is_locked=True)
    assert (await room.do("Ana", "GET", "/class/me"))["stage"]["is_locked"]
    await room.do("Ben", "PUT", "/class/me/pool", name="Otters")
    assert (await room.do("Ana", "GET", "/class/me"))["mining"]["pools"][0]["name"] == "Otters"


async def count_calls(room: SmallClass, names: list[str]) -> int:
    """Return how many functions the server calls for one more phone."""
    for name in names:
        await room.do(name, "GET", "/class/me")
    with cProfile.Profile(builtins=False) as profile:
        await room.do(names[-1], "GET", "/class/me")
    return sum(entry.callcount for entry in profile.getstats())


async def test_a_phone_costs_hardly_more_in_a_class_ten_times_as_large(saves, access, monkeypatch) -> None:
    calls: dict[str, list[int]] = {scene.name: [] for scene in SCENES}
    shown = set()
    for size in 12, 120:
        monkeypatch.setattr(class_client, "SETTINGS", (*class_client.SETTINGS, f"network.nodes={size}"))
        names = [f"Student {number}" for number in range(size)]
        async with open_class(saves, access, monkeypatch, names) as room:
            await race(room, tuple(names[:2]), 1)
            for scene in SCENES:
                await enter(room, scene)
                if "step for each" in scene.name:
                    room.wait(120)  # its blocks are too small for all gifts at once
                calls[scene.name].append(await count_calls(room, names[:2]))
                shown.add((await room.do(names[0], "GET", "/class/me"))["stage"]["scene"])
    assert {name: counts for name, counts in calls.items() if counts[1] > 1.3 * counts[0]} == {}
    assert shown == {*get_args(SceneName)}, "the benchmark has every scene"


async def test_the_answer_to_taps_has_the_page_only_if_that_has_changed(room: SmallClass) -> None:
    version = (await room.do("Ana", "GET", "/class/me"))["version"]
    assert (await room.do("Ana", "POST", "/class/me/taps", version=version))["page"] is None
    await room.do("Ben", "POST", "/class/me/payments", to="Ana", amount="2")
    await room.do("teacher", "PUT", "/class/question", ask="Who checks?", answers=["Banks", "Nodes"])
    room.wait(2)
    assert (await room.do("Ana", "POST", "/class/me/taps"))["page"] is None, "it wasn't asked for"
    room.wait(1)
    answer = await room.do("Ana", "POST", "/class/me/taps", version=version)
    assert answer["page"]["question"]["ask"] == "Who checks?"
    assert answer["page"]["sent"][0]["text"] == "+2 CR · Ben"
    assert answer["mining"] == answer["page"]["mining"]


ACTIONS = ("partition half for 40s", "lag @Ana by 4s for 1m", "stop @Ben for 20s", "churn for 30s", "mine-block node=0")


@pytest.mark.parametrize("seed", range(4))
async def test_no_page_is_outdated_and_those_of_one_version_are_equal(saves, access, monkeypatch, seed: int) -> None:
    monkeypatch.setattr(class_client, "SETTINGS", (*class_client.SETTINGS, "traffic.rate_per_s=0.2"))
    dice = random.Random(seed)
    pages: dict[str, Any] = {}
    repeats = 0
    async with open_class(saves, access, monkeypatch, NAMES) as room:
        await room.do("Ana", "PUT", "/class/me/pool", name="Otters")
        await room.do("Ben", "PUT", "/class/me/pool", name="Otters")
        happenings = [
            lambda: room.send("teacher", "POST", "/run/actions", text=dice.choice(ACTIONS)),
            lambda: room.send("teacher", "PUT", "/class/scene", scene=dice.choice(["lobby", "chain", "mining"])),
            lambda: room.send("teacher", "PUT", "/class/shown", node=room.nodes[dice.choice(NAMES)]),
            lambda: room.send("Ben", "POST", "/class/me/payments", to="Ana", amount="1"),
            lambda: room.send("Ana", "POST", "/class/me/withholding", is_on=dice.random() < 0.5),
        ]
        for _ in range(150):
            room.wait(1)
            await room.send(dice.choice(NAMES), "POST", "/class/me/taps", count=2)
            if dice.random() < 0.08:
                await dice.choice(happenings)()
            for name in NAMES[:2]:
                page = await room.do(name, "GET", "/class/me") | {"mining": None}
                assert page == await load_anew(room, name) | {"mining": None}
                repeats += page["version"] in pages
                assert page == pages.setdefault(page["version"], page)
    assert repeats > 30


async def test_a_phone_says_that_blocks_are_overdue_although_nothing_has_happened(saves, access, monkeypatch) -> None:
    settings = ("consensus.protocol=tendermint", "network.nodes=12", "traffic.rate_per_s=0")
    monkeypatch.setattr(class_client, "SETTINGS", settings)
    async with open_class(saves, access, monkeypatch, NAMES) as room:
        room.wait(3)
        await room.do("Ana", "POST", "/class/me/payments", to="Ben", amount="3")
        room.wait(1)
        await room.do("teacher", "POST", "/run/actions", text="lag all by 10m for 20m")
        texts = set()
        for _ in range(12):
            room.wait(20)
            page = await room.do("Ana", "GET", "/class/me")
            assert page == await load_anew(room, "Ana")
            texts.add(page["sent"][0]["where"])
    assert any("no block for" in text for text in texts), texts


async def test_a_phone_shows_a_secret_block_that_nobody_else_has_heard_of(room: SmallClass) -> None:
    await room.do("Ana", "POST", "/class/me/withholding", is_on=True)
    await room.do("teacher", "POST", "/run/actions", text="set-hash-rate node=@Ana hash_rate_per_s=20000000000000")
    states = set()
    for _ in range(60):
        room.wait(1)
        page = await room.do("Ana", "GET", "/class/me")
        assert page == await load_anew(room, "Ana")
        states |= {block["state"] for block in page["chain"]}
    assert "secret" in states


async def test_a_block_takes_in_payments_as_soon_as_the_race_is_on(room: SmallClass) -> None:
    plan = 'title = "Two parts"\n[[part]]\nscene = "chain"\n[[part]]\nscene = "mining"\n'
    await room.do("teacher", "PUT", "/class/plan", name="two.toml", text=plan)
    await room.do("Ana", "GET", "/class/me")
    await room.do("Ana", "POST", "/class/me/payments", to="Ben", amount="3")
    room.now_s += 5
    assert "No payments" in (await room.do("Ana", "GET", "/class/me"))["mining"]["prefix"]
    await room.do("teacher", "PUT", "/class/plan/position", position=1)
    assert "Ana pays Ben 3 CR" in (await room.do("Ana", "GET", "/class/me"))["mining"]["prefix"]


def test_the_benchmark_asks_as_often_as_the_pages() -> None:
    script = (STATIC / "class" / "main.js").read_text("utf-8")
    intervals_ms = dict(re.findall(r"const (\w*POLL)_MS = (\d+);", script))
    assert len(intervals_ms) == 3
    for name, interval_ms in intervals_ms.items():
        assert 1000 * getattr(class_pages, f"{name}_S") == int(interval_ms)
