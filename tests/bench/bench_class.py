"""The server's load in each scene of a class: python -m tests.bench.bench_class [PEOPLE ...]. Needs Linux.

Starts its own server on the loopback address, and takes one class through all scenes. The phones, the projector and the
teacher's page send what the real pages do. While mining, all tap as fast as counts, half of them in pools. Where
there is something else to press, such as a payment or a vote, the scene is timed twice: while each student presses it
once in half a minute, and right after that.

With --beside, another installation's class mines all the while, and each row has its ratio to that.
"""

import argparse
import asyncio
import os
import random
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import AsyncIterator, Coroutine, Iterable, Iterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager
from pathlib import Path
from statistics import quantiles
from typing import Any, NamedTuple

from app.server.classroom.pools import POOLS
from tests.bench.class_pages import PHONE_POLL_S, Page, Phone, Press, Screen

WARM_UP_S = 6.0
PRESS_EVERY_S = 30.0
FIRST_NAMES = ["Amara", "Bao", "Chiara", "Dmitri", "Elif", "Femi", "Greta", "Hamid", "Inés", "Jun", "Kwame", "Lucía"]
SURNAMES = ["Abara", "Brandt", "Costa", "Dubois", "Eriksen", "Fischer", "García", "Haddad", "Ito", "Jansen", "Kowalski"]
SURNAMES += ["Larsen", "Moreau", "Novak", "Okafor", "Petrov", "Quinn", "Rossi", "Singh", "Tanaka", "Ueda", "Varga"]
SURNAMES += ["Weber", "Xu", "Yilmaz", "Zhou", "Mbeki", "Nguyen", "Silva", "Park", "Khan", "Meyer", "Sato", "Cruz"]
chance = random.Random(23)


async def pay(phone: Phone) -> Any:
    payment = {"to": chance.choice(phone.seen["people"]), "amount": "0.5"}
    for _ in ("recipient", "amount", "before signing"):
        await phone.send("POST /class/me/previews", payment)
    return await phone.send("POST /class/me/payments", payment | {"memo": "lunch"})


async def answer(phone: Phone) -> Any:
    return await phone.send("POST /class/me/vote", {"answer": chance.randrange(2), "id": phone.seen["question"]["id"]})


async def judge_bait(phone: Phone) -> Any:
    return await phone.send("POST /class/me/bait", {"signs": chance.random() < 0.3, "id": phone.seen["bait"]["id"]})


async def strike(phone: Phone) -> Any:
    rival = chance.choice(phone.seen["game"]["rivals"])
    fault = chance.choice([*phone.seen["game"]["prices"]]).replace("half", f"@{rival}")
    return await phone.send("POST /class/me/strikes", {"text": f"{fault} for 1m"})


async def vote(phone: Phone) -> Any:
    values = {field["key"]: chance.choice(field["keys"]) for field in phone.seen["decision_form"]["inputs"]}
    return await phone.send("PUT /class/me/ballot", {"number": phone.seen["vote"]["number"], "values": values})


async def take_step(phone: Phone) -> Any:
    if phone.seen["step_form"] is None:
        return None
    values = {"to": chance.choice(phone.seen["people"]), "amount": "1"}
    return await phone.send("POST /class/me/step", {"values": values})


class Scene(NamedTuple):
    """What the class is doing."""

    name: str
    part: str = ""
    """Its part of a plan. The first scene has no plan, so phones show all controls."""
    press: Press | None = None
    is_mining: bool = False
    goes_on: int = 0
    """How often the teacher presses “Next” first."""


SCENES = (
    Scene("mining", is_mining=True),
    Scene("lobby", 'scene = "lobby"'),
    Scene("paying", 'scene = "chain"', pay),
    Scene("mining in a plan", 'scene = "mining"', pay, is_mining=True),
    Scene("question", 'ask = "Who can take a payment back?"\nanswers = ["The bank", "Nobody"]\nright = 2', answer),
    Scene("drill", 'drill = "bonus"', judge_bait),
    Scene("heading", 'heading = "A short break"'),
    Scene("lesson: a vote on a figure", 'lesson = "gossip"', vote, goes_on=1),
    Scene("lesson: a step for each", 'lesson = "your-first-payment"', take_step, goes_on=1),
    Scene("war game", 'scene = "war-game"', strike),
    Scene("podium", 'scene = "podium"'),
    Scene("thief", 'scene = "thief"'),
)


class Server(NamedTuple):
    """A class that is being served."""

    url: str
    code: str
    token: str
    process: int

    def read_processor_s(self) -> float:
        """Return the processor time that it has used."""
        fields = Path(f"/proc/{self.process}/stat").read_text().rpartition(")")[2].split()
        return sum(map(int, fields[11:13])) / os.sysconf("SC_CLK_TCK")


class Load(NamedTuple):
    """What a scene has cost."""

    cores: float
    requests_per_s: float
    megabits_per_s: float
    median_ms: float
    late_ms: float


@contextmanager
def serve(python: str, people: int) -> Iterator[Server]:
    """Run the class server of a Python's installation."""
    command = [python, "-m", "app", "serve", "--class", "--address", "127.0.0.1", "--port", "0", "--seed", "23"]
    command += ["--set", f"network.nodes={people}"]
    with tempfile.TemporaryDirectory() as home:
        environment = {**os.environ, "CHAINROOM_HOME": home}
        with subprocess.Popen(command, cwd=home, env=environment, stdout=subprocess.PIPE, text=True) as server:
            assert server.stdout is not None
            lines = iter(server.stdout.readline, "")
            try:
                found = next(filter(None, (re.search(r"Join at (\S+) with the code (\w+)", line) for line in lines)))
                link = next(line for line in lines if "token=" in line)
                yield Server(found[1], found[2], link.partition("token=")[2].strip(), server.pid)
            finally:
                server.terminate()


async def join(server: Server, people: int) -> list[Phone]:
    """Let people join and get their coins. Every second one chooses a pool."""
    names = [f"{first} {last}" for last in SURNAMES for first in FIRST_NAMES]
    entrance = Page(server.url, "none")
    phones = []
    for number in range(people):
        name = names[number] if number < len(names) else f"Student {number}"
        phone = Phone(server.url, await entrance.send("POST /join", {"code": server.code, "name": name}))
        assert await phone.send("PUT /class/me/pool", {"name": POOLS[number % 3] if number % 2 else ""})
        phones.append(phone)
    teacher = Page(server.url, server.token)
    while (await phones[-1].send("GET /class/me"))["coins"] == "0 CR":
        await asyncio.sleep(1)
        await teacher.send("POST /run/actions", {"text": "mine-block node=0"})
    entrance.close()
    teacher.close()
    return phones


async def begin(scene: Scene, teacher: Screen) -> None:
    if scene.part:
        plan = {"name": "hall.toml", "text": f'title = "A full hall"\n[[part]]\n{scene.part}\n'}
        assert await teacher.send("PUT /class/plan", plan), scene.name
    for _ in range(scene.goes_on):
        button = (await teacher.send("GET /class"))["next"]
        assert await teacher.send("POST /class/next", {"key": button["key"]}), scene.name


async def keep_pressing(phone: Phone, press: Press) -> None:
    await asyncio.sleep(chance.uniform(0, PRESS_EVERY_S))
    while True:
        await press(phone)
        await phone.load()
        await asyncio.sleep(PRESS_EVERY_S)


class Hall(NamedTuple):
    """A class and its phones."""

    server: Server
    phones: list[Phone]


@asynccontextmanager
async def open_hall(python: str, people: int) -> AsyncIterator[Hall]:
    with serve(python, people) as server:
        yield Hall(server, await join(server, people))


@asynccontextmanager
async def running(loops: Iterable[Coroutine[Any, Any, None]]) -> AsyncIterator[None]:
    async with asyncio.TaskGroup() as group:
        tasks = [group.create_task(loop) for loop in loops]
        yield
        for task in tasks:
            task.cancel()


@asynccontextmanager
async def showing(hall: Hall, scene: Scene) -> AsyncIterator[None]:
    """Begin a scene, and let all pages follow it."""
    server, phones = hall
    teacher = Screen(server.url, server.token)
    projector = Screen(server.url, server.token)
    await begin(scene, teacher)
    for phone in phones:
        await phone.load()
        phone.is_tapping = scene.is_mining
    loops = [teacher.follow("/class", "/class/controls"), projector.follow("/class/screen")]
    loops += [phone.follow(PHONE_POLL_S * number / len(phones)) for number, phone in enumerate(phones)]
    async with running(loops):
        yield
    for page in (teacher, projector, *phones):
        page.close()


async def measure(hall: Hall, seconds: float) -> Load:
    server, phones = hall
    for phone in phones:
        phone.took_ms = []
        phone.received_bytes = 0
    begun_s = time.monotonic()
    used_s = server.read_processor_s()
    await asyncio.sleep(seconds)
    used_s = server.read_processor_s() - used_s
    wall_s = time.monotonic() - begun_s
    took_ms = [took for phone in phones for took in phone.took_ms]
    percentiles = quantiles(took_ms, n=100, method="inclusive")
    return Load(
        cores=used_s / wall_s,
        requests_per_s=len(took_ms) / wall_s,
        megabits_per_s=8e-6 * sum(phone.received_bytes for phone in phones) / wall_s,
        median_ms=percentiles[49],
        late_ms=percentiles[98],
    )


def print_cells(*cells: object) -> None:
    print(f"| {' | '.join(map(str, cells))} |", flush=True)


async def print_row(name: str, halls: Sequence[Hall], seconds: float) -> None:
    """Measure the first class, and at the same time the one beside it."""
    load, *others = await asyncio.gather(*(measure(hall, seconds) for hall in halls))
    traffic = f"{load.requests_per_s:.0f}", f"{load.megabits_per_s:.1f}"
    waits = f"{load.median_ms:.0f}", f"{load.late_ms:.0f}"
    cells = [len(halls[0].phones), name, f"{load.cores:.2f}", *traffic, *waits]
    for other in others:
        cells += [f"{other.cores:.2f}", f"{other.requests_per_s:.0f}", f"{load.cores / other.cores:.2f}"]
    print_cells(*cells)


async def time_scene(scene: Scene, halls: Sequence[Hall], seconds: float) -> None:
    async with showing(halls[0], scene):
        if scene.press is None:
            await asyncio.sleep(WARM_UP_S)
        else:
            async with running(keep_pressing(phone, scene.press) for phone in halls[0].phones):
                await asyncio.sleep(WARM_UP_S)
                await print_row(f"{scene.name}, all pressing", halls, seconds)
        await print_row(scene.name, halls, seconds)


async def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("people", nargs="*", type=int, default=[30, 300], metavar="PEOPLE")
    parser.add_argument("--seconds", type=float, default=15, help="for which each row is measured")
    parser.add_argument("--scene", action="append", choices=[scene.name for scene in SCENES], help="only this one")
    parser.add_argument("--beside", metavar="PYTHON", help="the Python of another installation")
    options = parser.parse_args()
    scenes = [scene for scene in SCENES if scene.name in (options.scene or [scene.name])]
    titles = ["students", "scene", "cores", "requests/s", "Mbit/s", "median wait, ms", "99 % within, ms"]
    if options.beside:
        titles += ["cores beside", "requests/s beside", "ratio"]
    print_cells(*titles)
    print_cells(*("---" for _ in titles))
    for people in options.people:
        async with AsyncExitStack() as stack:
            halls = [await stack.enter_async_context(open_hall(sys.executable, people))]
            if options.beside:
                halls.append(await stack.enter_async_context(open_hall(options.beside, people)))
                await stack.enter_async_context(showing(halls[1], SCENES[0]))
            for scene in scenes:
                await time_scene(scene, halls, options.seconds)


if __name__ == "__main__":
    asyncio.run(main())
