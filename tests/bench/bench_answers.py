"""How soon a class's answers are confirmed: python tests/bench/bench_answers.py [PEOPLE] [QUESTIONS].

Starts its own server on the loopback address. An answer is confirmed once it is on disk. Each question is answered
within two seconds, as by a class that has been waiting for it. Asking for the phone's page, which stores nothing, is
the yardstick.
"""

import asyncio
import os
import re
import subprocess
import sys
import tempfile
import time
from statistics import median, quantiles

import httpx2

WITHIN_S = 2.0


async def time_request(client: httpx2.AsyncClient, token: str, route: str, after_s: float, **body: object) -> float:
    """Return the milliseconds until a request is answered."""
    await asyncio.sleep(after_s)
    method, path = route.split()
    began_s = time.perf_counter()
    response = await client.request(method, path, json=body or None, headers={"Authorization": f"Bearer {token}"})
    response.raise_for_status()
    return 1000 * (time.perf_counter() - began_s)


async def measure(url: str, code: str, teacher: str, people: int, questions: int) -> str:
    """Let people join and answer, and describe the result."""
    async with httpx2.AsyncClient(base_url=f"{url}/api/v1", timeout=60, trust_env=False) as client:
        tokens = []
        for number in range(people):
            joined = await client.post("/join", json={"code": code, "name": f"Pupil {number}", "device": str(number)})
            tokens.append(joined.raise_for_status().json())

        async def time_all(route: str, **body: object) -> list[float]:
            delays_s = (WITHIN_S * number / people for number in range(people))
            pairs = zip(tokens, delays_s, strict=True)
            return await asyncio.gather(
                *(time_request(client, token, route, after_s, **body) for token, after_s in pairs)
            )

        votes_ms = []
        for number in range(questions):
            question = {"ask": f"Question {number}", "answers": ["Yes", "No"], "is_poll": False}
            await time_request(client, teacher, "PUT /class/question", 0, **question)
            votes_ms += await time_all("POST /class/me/vote", answer=number % 2)
            await time_request(client, teacher, "POST /class/question/answer", 0, right=0)
        page_ms = median(await time_all("GET /class/me"))
    late_ms = quantiles(votes_ms, n=100)[94]
    return f"median {median(votes_ms):.1f} ms, 95 % within {late_ms:.1f} ms; {median(votes_ms) / page_ms:.2f} pages"


def main() -> None:
    """Measure, and print a line."""
    people = int(sys.argv[1]) if len(sys.argv) > 1 else 100
    questions = int(sys.argv[2]) if len(sys.argv) > 2 else 16
    with tempfile.TemporaryDirectory() as home:
        command = [sys.executable, "-m", "app", "serve", "--class", "--address", "127.0.0.1", "--port", "0"]
        command += ["--set", f"network.nodes={people}"]
        environment = {**os.environ, "CHAINROOM_HOME": home}
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as server:
            lines = iter(server.stdout.readline, "")
            found = next(filter(None, (re.search(r"Join at (\S+) with the code (\w+)", line) for line in lines)))
            try:
                teacher = next(line for line in lines if "token=" in line).partition("token=")[2].strip()
                result = asyncio.run(measure(found[1], found[2], teacher, people, questions))
            finally:
                server.terminate()
    print(f"{people} people answer {questions} questions: {result}")


if __name__ == "__main__":
    main()
