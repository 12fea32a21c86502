"""A host with a small run, and clients that call its API in the same event loop, without a socket."""

import asyncio
import socket
from collections.abc import AsyncIterator, Callable, Iterator
from pathlib import Path

import httpx2
import pytest
import pytest_asyncio

from app.base.storage.saves import Saves
from app.run.session import Session
from app.server.api import Server, build_api
from app.server.authentication import Authenticator, Role
from app.server.host import SessionHost
from tests.app.server.nginx import Proxy, run_nginx
from tests.helpers.runs import begin

Ask = Callable[..., httpx2.AsyncClient]


@pytest.fixture(autouse=True, scope="session")
def patient_server() -> Iterator[None]:
    """On a busy machine, requests, clients and contract calls are slow. Only the tests of it hang up on them."""
    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setattr("app.terminal.participant.FIRST_LINE_S", 3600)
        monkeypatch.setattr("app.server.api.REQUEST_S", 3600)
        monkeypatch.setattr("app.server.routes.websockets.PATIENCE_S", 3600)
        monkeypatch.setattr("app.server.rpc.caller.PATIENCE_S", 3600)
        monkeypatch.setattr("app.server.rpc.transport.PATIENCE_S", 3600)
        yield


@pytest.fixture
def proxy(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Proxy]:
    with run_nginx(tmp_path_factory.mktemp("nginx")) as running:
        yield running


@pytest.fixture
def saves(tmp_path: Path) -> Saves:
    return Saves(tmp_path / "saves")


@pytest.fixture
def host(saves: Saves) -> SessionHost:
    """The classroom scenario after five minutes."""
    session = Session(begin("classroom", 5, seconds=300))
    session.go_live()
    return SessionHost(session, saves)


@pytest.fixture
def access() -> Authenticator:
    return Authenticator(b"s" * 32)


@pytest_asyncio.fixture
async def ask(host: SessionHost, access: Authenticator) -> AsyncIterator[Ask]:
    """``ask("reader")`` returns a client with a token of this role."""
    transport = httpx2.ASGITransport(build_api(host, access, ("localhost", "[::1]")))
    clients: list[httpx2.AsyncClient] = []

    def connect(role: Role = "reader", **headers: str) -> httpx2.AsyncClient:
        headers = {"Authorization": f"Bearer {access.issue(role, 'client')}", **headers}
        clients.append(httpx2.AsyncClient(transport=transport, base_url="http://localhost/api/v1", headers=headers))
        return clients[-1]

    yield connect
    for client in clients:
        await client.aclose()


@pytest_asyncio.fixture
async def port(host: SessionHost, access: Authenticator) -> AsyncIterator[int]:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        server = Server(build_api(host, access))
        serving = asyncio.create_task(server.serve([listener]))
        yield listener.getsockname()[1]
        server.should_exit = True
        await serving
