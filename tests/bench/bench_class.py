"""The server's load with 200 students mining: python tests/bench/bench_class.py [PEOPLE] [SECONDS].

Starts its own server on the loopback address. As real pages do, each asks for its state and sends its taps every two
seconds. All tap as fast as counts, half of them in pools. The projector and the teacher's page are open, too.
"""

import asyncio
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import httpx2

from app.server.classroom.pools import POOLS
from app.server.classroom.race import TAPS_PER_S

EVERY_S = 2.0
WARM_UP_S = 8.0


def read_processor_s(process: int) -> float:
    """Return the processor time that a process has used (Linux only)."""
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:13])) / os.sysconf("SC_CLK_TCK")


class Page:
    """Sends requests as a browser does, without a client library: 200 clients would mainly measure themselves."""

    def __init__(self, url: str, token: str) -> None:
        self._address = url.removeprefix("http://")
        self._head = f"Host: {self._address}\r\nAuthorization: Bearer {token}\r\nContent-Type: application/json"
        self.took_ms = list[float]()
        self.wins = 0

    async def repeat(
        self, route: str, *, after_s: float, until_s: float, body: str = "", every_s: float = EVERY_S
    ) -> None:
        """Keep sending a request, on a connection of its own."""
        await asyncio.sleep(after_s)
        method, path = route.split()
        request = f"{method} /api/v1{path} HTTP/1.1\r\n{self._head}\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        reader, writer = await asyncio.open_connection(*self._address.split(":"))
        while (now_s := time.monotonic()) < until_s:
            writer.write(request.encode())
            head = await reader.readuntil(b"\r\n\r\n")
            content = await reader.readexactly(int(head.lower().partition(b"content-length: ")[2].split()[0]))
            assert b" 200 " in head, content
            self.wins += b'"has_won":true' in content
            self.took_ms.append(1000 * (time.monotonic() - now_s))
            await asyncio.sleep(now_s + every_s - time.monotonic())
        writer.close()


def join(url: str, code: str, people: int) -> list[Page]:
    """Let people join, and every second one choose a pool."""
    pages = []
    with httpx2.Client(base_url=f"{url}/api/v1", timeout=60) as client:
        for number in range(people):
            token = client.post("/join", json={"code": code, "name": f"Pupil {number}"}).raise_for_status().json()
            pool = {"name": POOLS[number % 3] if number % 2 else ""}
            client.put("/class/me/pool", json=pool, headers={"Authorization": f"Bearer {token}"}).raise_for_status()
            pages.append(Page(url, token))
    return pages


async def measure(students: list[Page], teacher: Page, seconds: float, server: int) -> str:
    """Let all pages run, and describe the result. The load counts only if nearly all answers that are due have come."""
    until_s = time.monotonic() + WARM_UP_S + seconds
    taps = json.dumps({"count": round(TAPS_PER_S * EVERY_S)})
    loops = [teacher.repeat("GET /class/screen", after_s=0, until_s=until_s, every_s=1)]
    loops += [teacher.repeat(f"GET {path}", after_s=0, until_s=until_s) for path in ("/class", "/class/controls")]
    for number, page in enumerate(students):
        after_s = EVERY_S * number / len(students)
        loops.append(page.repeat("GET /class/me", after_s=after_s, until_s=until_s))
        loops.append(page.repeat("POST /class/me/taps", after_s=after_s * 7.3 % EVERY_S, until_s=until_s, body=taps))
    running = asyncio.gather(*loops)
    await asyncio.sleep(WARM_UP_S)
    for page in students:
        page.took_ms = []
        page.wins = 0
    begun_s = time.monotonic()
    used_s = read_processor_s(server)
    await asyncio.sleep(until_s - begun_s)
    used_s = read_processor_s(server) - used_s
    wall_s = time.monotonic() - begun_s
    took_ms = sorted(took for page in students for took in page.took_ms)
    await running
    middle, late = (took_ms[int(share * len(took_ms))] for share in (0.5, 0.99))
    blocks = sum(page.wins for page in students)
    times = f"median {middle:.0f} ms, 99 % within {late:.0f} ms"
    due = round(2 * len(students) * wall_s / EVERY_S)
    load = f"the server used {used_s / wall_s:.2f} cores, {1000 * used_s / len(took_ms):.1f} ms per answer"
    return f"{len(took_ms)} of {due} answers, {blocks} blocks: {times}; {load}"


def main() -> None:
    """Measure, and print a line."""
    people = int(sys.argv[1]) if len(sys.argv) > 1 else 200
    seconds = int(sys.argv[2]) if len(sys.argv) > 2 else 20
    with tempfile.TemporaryDirectory() as home:
        command = [sys.executable, "-m", "app", "serve", "--class", "--address", "127.0.0.1", "--port", "0"]
        command += ["--set", f"network.nodes={people}"]
        environment = {**os.environ, "CHAINROOM_HOME": home}
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, text=True) as server:
            assert server.stdout is not None
            lines = iter(server.stdout.readline, "")
            found = next(filter(None, (re.search(r"Join at (\S+) with the code (\w+)", line) for line in lines)))
            try:
                link = next(line for line in lines if "token=" in line)
                teacher = Page(found[1], link.partition("token=")[2].strip())
                result = asyncio.run(measure(join(found[1], found[2], people), teacher, seconds, server.pid))
            finally:
                server.terminate()
    print(f"{people} people mining, {result}")


if __name__ == "__main__":
    main()
