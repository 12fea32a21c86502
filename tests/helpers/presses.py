"""Sends a class's writes as presses, with keys, to a server whose clock the test sets."""

import secrets

import httpx2
import pytest

from tests.app.server.class_driver import Class


class Presser:
    """Its clock stands still, apart from one millisecond for each press."""

    def __init__(self, room: Class, monkeypatch: pytest.MonkeyPatch) -> None:
        self.room = room
        self.now_ms = 1_000_000
        monkeypatch.setattr("app.server.presses.Clock.read_ms", lambda _: self.now_ms)

    async def make_key(self) -> str:
        """Return the key of a press that is made now."""
        self.now_ms += 1
        response = await self.send('"probe"', "GET", "/run", self.room.access.issue("reader", "probe"))
        return f'"{secrets.token_hex(16)}";pressed="{response.headers["Chainroom-Time"]}"'

    async def send(self, key: str, method: str, path: str, token: str = "", /, **body: object) -> httpx2.Response:
        headers = {"Authorization": f"Bearer {token or self.room.teacher}", "Idempotency-Key": key}
        return await self.room.client.request(method, path, json=body or None, headers=headers)

    async def press(self, method: str, path: str, token: str = "", **body: object) -> httpx2.Response:
        return await self.send(await self.make_key(), method, path, token, **body)
