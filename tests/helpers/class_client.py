"""A small class that is used through its API, with a clock that only the test moves."""

from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager
from types import SimpleNamespace
from typing import Any

import httpx2
import pytest

from app.base.storage.saves import Saves
from app.run.saves import saved_classes
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.api import build_api
from app.server.authentication import Authenticator
from app.server.classroom.room import Classroom
from app.server.host import SessionHost
from chain.scenario import apply_settings, build
from chain.units import SECOND, TimeUs

SETTINGS = ("network.nodes=12", "consensus.grind_hashes=0", "traffic.rate_per_s=0")


def get_room(program: Any) -> Classroom:
    """Return the class that a terminal serves."""
    from app.terminal.serve import _serving

    return _serving[program].room


class SmallClass:
    """The server of a class, and the tokens of its teacher and students by name."""

    def __init__(self, saves: Saves, access: Authenticator) -> None:
        self.access = access
        self.tokens = {"teacher": access.issue("teacher", "teacher")}
        self.nodes: dict[str, int] = {}
        self.now_s = 0.0
        self.saves = saves

    def serve(self, session: Session) -> None:
        session.go_live()
        self.host = SessionHost(session, self.saves)
        self.classroom = Classroom(self.host, self.access)
        self._transport = httpx2.ASGITransport(build_api(self.host, self.access, room=self.classroom))

    async def restart(self) -> None:
        await self.host.close()
        self.serve(saved_classes.open_class(self.saves, read_shipped_scenario("class"), None, lambda _: None))

    def wait(self, seconds: int) -> None:
        """Let time pass, in the network and in the room."""
        for _ in range(seconds):
            self.now_s += 1
            self.host.session.simulation.run_until(TimeUs(self.host.now_us + SECOND))
            self.host.session.go_live()
            self.host.on_tick()

    async def send(self, who: str, method: str, path: str, **body: object) -> httpx2.Response:
        headers = {"Authorization": f"Bearer {self.tokens.get(who, 'none')}"}
        request = httpx2.Request(method, f"http://localhost/api/v1{path}", headers=headers, json=body or None)
        response = await self._transport.handle_async_request(request)
        await response.aread()
        return response

    async def do(self, who: str, method: str, path: str, **body: object) -> Any:
        response = await self.send(who, method, path, **body)
        assert response.is_success, response.text
        return response.json()

    async def refuse(self, who: str, method: str, path: str, **body: object) -> str:
        """Return why a request is refused."""
        response = await self.send(who, method, path, **body)
        assert response.is_client_error, response.text
        return str(response.json()["detail"])

    async def read_code(self) -> str:
        return str((await self.do("teacher", "GET", "/class/controls"))["code"])

    async def join(self, name: str, **more: str) -> None:
        body = {"code": await self.read_code(), "name": name, "device": f"phone of {name}"} | more
        self.tokens[name] = await self.do("", "POST", "/join", **body)
        self.nodes[name] = (await self.do(name, "GET", "/class/me"))["node"]


@asynccontextmanager
async def open_class(
    saves: Saves, access: Authenticator, monkeypatch: pytest.MonkeyPatch, names: Iterable[str]
) -> AsyncIterator[SmallClass]:
    """Yield a running class whose students have their coins."""
    room = SmallClass(saves, access)
    monkeypatch.setattr("app.server.classroom.race.monotonic", lambda: room.now_s)
    monkeypatch.setattr("app.server.rate_limit.time", SimpleNamespace(monotonic=lambda: room.now_s))
    room.serve(Session(build(apply_settings(read_shipped_scenario("class"), SETTINGS), 1)))
    for name in names:
        await room.join(name)
    room.wait(90)
    yield room
    await room.host.close()


async def refuse_join(room: SmallClass, name: str, **more: str) -> str:
    return await room.refuse("", "POST", "/join", **{"code": await room.read_code(), "name": name} | more)
