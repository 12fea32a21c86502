"""Stand-ins for the pages of a class, which send the requests of app/web/static/class at the same times.

They use no client library: 300 clients would mainly measure themselves.
"""

import asyncio
import secrets
import time
from collections.abc import Awaitable, Callable
from typing import Any
from urllib.parse import quote

import msgspec

from app.server.classroom.race import TAPS_PER_S

# As in main.js. tests/app/server/test_hall.py compares them.
POLL_S = 1.0
PHONE_POLL_S = 2.0
FIGURE_POLL_S = 0.4


class Page:
    """A browser's connection, with its cache."""

    def __init__(self, url: str, token: str) -> None:
        self.seen: Any = None
        self.took_ms = list[float]()
        self.received_bytes = 0
        self._address = url.removeprefix("http://")
        self._token = token
        self._cache = dict[str, tuple[str, Any]]()
        self._idle = list[tuple[asyncio.StreamReader, asyncio.StreamWriter]]()

    async def send(self, route: str, body: object = None) -> Any:
        """Return the content of the response, or None if the class refuses."""
        begun_s = time.monotonic()
        reader, writer = self._idle.pop() if self._idle else await asyncio.open_connection(*self._address.split(":"))
        writer.write(self._write_request(route, body))
        status_line, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
        headers = dict(line.split(": ", 1) for line in lines)
        content = await reader.readexactly(int(headers.get("content-length", 0)))
        self._idle.append((reader, writer))
        self.took_ms.append(1000 * (time.monotonic() - begun_s))
        self.received_bytes += len(content)
        status = int(status_line.split()[1])
        if status == 304:
            return self._cache[route][1]
        if status in (409, 422):
            return None
        assert status < 300, (route, content)
        answer = msgspec.json.decode(content)
        if "etag" in headers:
            self._cache[route] = headers["etag"], answer
        return True if answer is None else answer

    def _write_request(self, route: str, body: object) -> bytes:
        method, path = route.split()
        content = b"" if body is None else msgspec.json.encode(body)
        headers = {
            "Host": self._address,
            "Authorization": f"Bearer {self._token}",
            "Idempotency-Key": f'"{secrets.token_hex(16)}"',
            "Content-Type": "application/json",
            "Content-Length": len(content),
        }
        if route in self._cache:
            headers["If-None-Match"] = self._cache[route][0]
        if method == "POST" and path.startswith("/class/me"):
            headers["Chainroom-Run"] = quote(self.seen["run"])
        lines = [f"{method} /api/v1{path} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items())]
        return "\r\n".join([*lines, "", ""]).encode() + content

    def close(self) -> None:
        """Close all connections."""
        while self._idle:
            self._idle.pop()[1].close()


class Phone(Page):
    """A student's page."""

    is_tapping = False

    async def follow(self, after_s: float) -> None:
        """Keep the page up to date."""
        await asyncio.sleep(after_s)
        while True:
            begun_s = time.monotonic()
            has_page = self.is_tapping and await self._send_taps()
            head_start_s = time.monotonic() - begun_s if has_page else 0
            if not has_page:
                await self.load()
            has_moving_figure = self.seen["board"] and self.seen["is_playing"]
            await asyncio.sleep((POLL_S if has_moving_figure else PHONE_POLL_S) - head_start_s)

    async def load(self) -> None:
        """Ask for the page."""
        self.seen = await self.send("GET /class/me")

    async def _send_taps(self) -> bool:
        """Return whether the answer has brought the page up to date. That of 0.15.0 doesn't, so its phones ask, too."""
        taps = {"count": round(TAPS_PER_S * PHONE_POLL_S), "version": self.seen.get("version")}
        answer = await self.send("POST /class/me/taps", taps)
        if answer is None or "page" not in answer:
            return False
        self.seen = answer["page"] or self.seen
        return True


Press = Callable[[Phone], Awaitable[Any]]


class Screen(Page):
    """The teacher's page or the projector."""

    async def follow(self, *paths: str) -> None:
        """Keep the page up to date. The first path has the state."""
        while True:
            self.seen, *_ = [await self.send(f"GET {path}") for path in paths]
            await asyncio.sleep(FIGURE_POLL_S if self.seen["board"] else POLL_S)
