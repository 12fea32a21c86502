"""How soon a class's answers are confirmed late in a term, and whether a kill loses any.

    python tests/bench/bench_answers.py [PEOPLE] [QUESTIONS] [--earlier 200] [--against OTHER/bin/python]

Starts its own servers on the loopback address. An answer is confirmed once it is on disk. Each question is answered
within two seconds, as by a class that has been waiting for it. Two installations take turns, so that other work on the
computer slows both alike.
"""

import argparse
import asyncio
import csv
import io
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from statistics import median, quantiles

import httpx2

WITHIN_S = 2.0
TURNS = 2
CHOICES = ("Yes", "No", "It depends")
FILLING_SERVER = """
import runpy
from app.server import rate_limit
from app.server.classroom.room import Classroom
from app.server.host import SessionHost

async def store_nothing(host, **options):
    pass

async def vote_for_all(room, node, answer, *more, vote=Classroom.vote):
    for seat in room.host.world.tables.owners:
        await vote(room, seat, (seat + answer) % 3, *more)

rate_limit.BURST = 10**6
SessionHost.store = store_nothing
Classroom.vote = vote_for_all
runpy.run_module("app", run_name="__main__")
"""
"""Gives a class its earlier answers in seconds: one request answers for everyone, and none waits for the disk.

The servers that are measured are not changed.
"""


class BenchClass:
    """A class of one installation."""

    def __init__(self, python: str, home: str) -> None:
        self.python = python
        self.home = home
        self.tokens: dict[str, str] = {}
        self.asked = 0
        self.answers_ms: list[float] = []
        self.pages_ms: list[float] = []

    @asynccontextmanager
    async def serve(self, *options: str, program: tuple[str, str] = ("-m", "app")) -> AsyncIterator[subprocess.Popen]:
        """Run the server in its home folder: in a checkout, Python would import that instead of the installation."""
        command = [self.python, *program, "serve", "--class", "--address", "127.0.0.1", "--port", "0", *options]
        environment = {**os.environ, "CHAINROOM_HOME": self.home}
        environment.pop("CHAINROOM_SAVES", None)
        with subprocess.Popen(command, env=environment, cwd=self.home, stdout=subprocess.PIPE, text=True) as server:
            try:
                lines = iter(server.stdout.readline, "")
                found = next(filter(None, (re.search(r"Join at (\S+) with the code (\w+)", line) for line in lines)))
                url, self.code = found.groups()
                self.teacher = next(line for line in lines if "token=" in line).partition("token=")[2].strip()
                async with httpx2.AsyncClient(base_url=f"{url}/api/v1", timeout=60, trust_env=False) as self.client:
                    yield server
            finally:
                server.terminate()
                server.communicate()

    async def send(self, token: str, route: str, **body: object) -> httpx2.Response:
        method, path = route.split()
        headers = {"Authorization": f"Bearer {token}"}
        return (await self.client.request(method, path, json=body or None, headers=headers)).raise_for_status()

    async def ask(self) -> None:
        self.asked += 1
        question = {"ask": f"Question {self.asked}", "answers": CHOICES, "is_poll": False}
        await self.send(self.teacher, "PUT /class/question", **question)

    async def reveal(self) -> None:
        await self.send(self.teacher, "POST /class/question/answer", right=0)

    async def read_answers(self) -> dict[str, list[str]]:
        report = await self.send(self.teacher, "GET /class/report.csv")
        _, *rows = csv.reader(io.StringIO(report.text))
        return {row[0]: row[4:] for row in rows}

    async def fill(self, people: int, questions: int) -> None:
        """Let people join, and answer the earlier questions."""
        async with self.serve("--set", f"network.nodes={people}", program=("-c", FILLING_SERVER)):
            for number in range(people):
                name = f"Student {number}"
                joined = await self.send("none", "POST /join", code=self.code, name=name, device=str(number))
                self.tokens[name] = joined.json()
            for number in range(questions):
                await self.ask()
                await self.send(self.tokens["Student 0"], "POST /class/me/vote", answer=number % len(CHOICES))
                await self.reveal()

    async def time_all(self, route: str, **body: object) -> list[float]:
        """Return the milliseconds until each student's request is answered."""

        async def time_one(number: int, token: str) -> float:
            await asyncio.sleep(WITHIN_S * number / len(self.tokens))
            began_s = time.perf_counter()
            await self.send(token, route, **body)
            return 1000 * (time.perf_counter() - began_s)

        return await asyncio.gather(*(time_one(*student) for student in enumerate(self.tokens.values())))

    async def measure(self, questions: int) -> None:
        async with self.serve():
            stored = sum(bool(answer) for row in (await self.read_answers()).values() for answer in row)
            assert stored == self.asked * len(self.tokens), f"The class has only {stored} earlier answers."
            for number in range(questions):
                await self.ask()
                self.answers_ms += await self.time_all("POST /class/me/vote", answer=number % len(CHOICES))
                await self.reveal()
            self.pages_ms += await self.time_all("GET /class/me")

    async def kill_amid_answers(self, share: float) -> int:
        """Kill the server once a share of the answers is confirmed. Return how many are lost, also of earlier ones."""
        confirmed = []

        async def answer(number: int, name: str) -> None:
            choice = number % len(CHOICES)
            await asyncio.sleep(WITHIN_S / 4 * number / len(self.tokens))  # so fast that several are under way
            with suppress(httpx2.TransportError):
                await self.send(self.tokens[name], "POST /class/me/vote", answer=choice)
                expected[name].append(CHOICES[choice])
                confirmed.append(name)
                if len(confirmed) >= share * len(self.tokens):
                    server.kill()

        async with self.serve() as server:
            expected = await self.read_answers()
            await self.ask()
            await asyncio.gather(*(answer(*student) for student in enumerate(self.tokens)))
        async with self.serve():
            found = await self.read_answers()
        lost = sum(len({*enumerate(row)} - {*enumerate(found.get(name, []))}) for name, row in expected.items())
        print(f"Killed after {len(confirmed)} of {len(self.tokens)} answers were confirmed: {lost} lost")
        return lost

    def compute_figures_ms(self) -> dict[str, float]:
        return {
            "median answer": median(self.answers_ms),
            "95th percentile": quantiles(self.answers_ms, n=100)[94],
            "median page": median(self.pages_ms),
        }


async def run(options: argparse.Namespace, folder: str) -> int:
    """Print the figures, and return the number of lost answers."""
    pythons = filter(None, (sys.executable, options.against))
    classes = [BenchClass(python, tempfile.mkdtemp(dir=folder)) for python in pythons]
    for room in classes:
        await room.fill(options.people, options.earlier)
    questions = max(1, options.questions // TURNS)
    for room in classes * TURNS:
        await room.measure(questions)
    print(f"{options.people} people answer {questions * TURNS} questions, after {options.earlier} earlier ones")
    own, *others = (room.compute_figures_ms() for room in classes)
    for name, own_ms in own.items():
        ratios = (f", against {other[name]:.1f} ms: ratio {own_ms / other[name]:.2f}" for other in others)
        print(f"{name}: {own_ms:.1f} ms{''.join(ratios)}")
    return sum([await classes[0].kill_amid_answers(share) for share in (0.2, 0.6)])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("people", type=int, nargs="?", default=100)
    parser.add_argument("questions", type=int, nargs="?", default=6, help="how many are timed")
    parser.add_argument("--earlier", type=int, default=200, help="questions that the class has already answered")
    parser.add_argument("--against", type=os.path.abspath, metavar="PYTHON", help="that of another installation")
    with tempfile.TemporaryDirectory() as folder:
        if asyncio.run(run(parser.parse_args(), folder)):
            sys.exit("A kill has lost confirmed answers.")


if __name__ == "__main__":
    main()
