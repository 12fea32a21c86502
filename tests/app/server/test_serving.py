"""A real server on the loopback address: events over WebSockets, and the command itself."""

import asyncio
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import httpx2
import pytest
from websockets.asyncio.client import connect
from websockets.exceptions import InvalidStatus

from app.server.authentication import Authenticator
from app.server.host import SessionHost
from chain.simulation.commands import StartNode, StopNode
from chain.units import Address
from chain.wallet.address import encode_address
from tests.helpers.quiet_pilot import PATIENCE_S

pytestmark = pytest.mark.e2e


async def test_subscribers_receive_events(host: SessionHost, access: Authenticator, port: int) -> None:
    address = f"ws://127.0.0.1:{port}/api/v1/live?token={access.issue('reader', 'one')}"
    async with connect(address) as follower:
        while not host.followers:
            await asyncio.sleep(0)
        await host.submit(StopNode(4))
        host.tick(0.0)
        [event] = json.loads(await follower.recv())["events"]
        assert (event["kind"], event["node"], event["time_us"]) == ("command", 4, host.now_us)
    while host.followers:
        await asyncio.sleep(0)


@pytest.mark.parametrize(("token", "origin", "status"), [("", None, 401), ("valid", "http://other.example", 403)])
async def test_unauthenticated_clients_receive_no_events(
    access: Authenticator, port: int, token: str, origin: str | None, status: int
) -> None:
    token = token and access.issue("reader", "one")
    with pytest.raises(InvalidStatus) as refusal:
        await connect(f"ws://127.0.0.1:{port}/api/v1/live?token={token}", origin=origin)
    assert refusal.value.response.status_code == status


async def test_a_slow_subscriber_blocks_nobody(host: SessionHost) -> None:
    slow = asyncio.Queue[str](3)
    quick = asyncio.Queue[str](3)
    host.followers |= {slow, quick}
    for command in (StopNode(0), StartNode(0), StopNode(1), StartNode(1)):
        await host.submit(command)
        host.tick(0.0)
        assert json.loads(quick.get_nowait())["missed"] == 0
    assert [json.loads(slow.get_nowait())["events"][0]["node"] for _ in range(3)] == [0, 1, 1]


@contextmanager
def run_server(home: Path) -> Iterator[tuple[subprocess.Popen[str], httpx2.Client]]:
    """``chainroom serve classroom`` on a free port, and a client with the teacher's token."""
    command = [sys.executable, "-m", "app", "serve", "classroom", "--port", "0"]
    environment = {**os.environ, "CHAINROOM_HOME": str(home)}
    pipe = subprocess.PIPE
    with subprocess.Popen(command, env=environment, stdout=pipe, stderr=pipe, text=True) as process:
        assert process.stdout is not None
        try:
            link = re.search(r"(http://127.0.0.1:\d+/api/v1)/run\?token=(\S+)", process.stdout.readline())
            assert link is not None
            with httpx2.Client(base_url=link[1], headers={"Authorization": f"Bearer {link[2]}"}) as client:
                yield process, client
        finally:
            process.kill()


def test_a_confirmed_payment_survives_a_kill(tmp_path: Path) -> None:
    with run_server(tmp_path) as (process, client):
        request = {"node": 3, "amount": "1000000000"}
        paid = client.post(f"/addresses/{encode_address(Address(bytes(20)))}/coins", json=request).json()["id"]
        process.kill()
    with run_server(tmp_path) as (process, client):  # the same command line, and the same token
        assert client.get(f"/transactions/{paid}").status_code == 200
        process.terminate()
        assert process.wait() == 0
    assert (tmp_path / "saves" / "last.json").exists()
    assert not list((tmp_path / "saves").glob("*.journal"))


def test_a_class_is_in_the_same_lesson_after_a_kill(serve) -> None:
    for lesson in ("Forks and partitions", ""):
        served = serve("--class")
        headers = {"Authorization": f"Bearer {served.teacher.partition('token=')[2]}"}
        with httpx2.Client(base_url=f"{served.url}/api/v1", headers=headers, timeout=PATIENCE_S) as teacher:
            if lesson:
                teacher.post("/join", json={"code": served.code, "name": "Łucja"}).raise_for_status()
                teacher.put("/class/lesson", json={"name": "forks"}).raise_for_status()
            assert teacher.get("/class").json()["lesson"][0] == "Forks and partitions"
        served.process.kill()
        served.process.join()


@pytest.mark.needs("limits for other processes")
def test_reports_a_run_that_cannot_be_saved(tmp_path: Path) -> None:
    import resource

    with run_server(tmp_path) as (process, client):
        request = {"node": 3, "amount": "1000000000"}
        client.post(f"/addresses/{encode_address(Address(bytes(20)))}/coins", json=request).raise_for_status()
        resource.prlimit(process.pid, resource.RLIMIT_FSIZE, (1, 1))  # as if the disk were full
        process.terminate()
        shown, errors = process.communicate()
        assert process.returncode == 1
    assert "is saved" not in shown
    assert "not saved" in errors
    assert len(list((tmp_path / "saves").glob("*.journal"))) == 1


async def test_disconnects_a_client_that_stops_reading(
    host: SessionHost, access: Authenticator, port: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("app.server.routes.websockets.PATIENCE_S", 0.05)
    address = f"ws://127.0.0.1:{port}/api/v1/live?token={access.issue('reader', 'one')}"
    follower = await connect(address, max_queue=1, max_size=None)
    while not host.followers:
        await asyncio.sleep(0)
    while host.followers:
        for news in host.followers:
            if not news.full():
                news.put_nowait(os.urandom(500_000).hex())  # incompressible data
        await asyncio.sleep(0.01)
    follower.transport.abort()


async def test_disconnects_a_client_that_never_finishes_its_request(
    access: Authenticator, port: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("app.server.api.REQUEST_S", 0.1)
    address = f"127.0.0.1:{port}"
    half = f"POST /api/v1/join HTTP/1.1\r\nHost: {address}\r\nContent-Length: 9\r\n\r\n{{"
    async with connect(f"ws://{address}/api/v1/live?token={access.issue('reader', 'one')}") as follower:
        for text in ("", half[:30], half):
            reader, writer = await asyncio.open_connection("127.0.0.1", port)
            writer.write(text.encode())
            with suppress(ConnectionResetError):
                assert not await asyncio.wait_for(reader.read(), PATIENCE_S)
            writer.close()
        await (await follower.ping())  # a WebSocket may be silent


async def test_an_endless_header_is_cut_off(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.server.api.REQUEST_S", 3600)
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    writer.write(b"GET / HTTP/1.1\r\nX: ")
    with suppress(ConnectionResetError):
        for _ in range(20):
            writer.write(b"a" * 10_000)
            await writer.drain()
        await asyncio.wait_for(reader.read(), PATIENCE_S)
    writer.close()


async def test_a_slow_client_gets_the_whole_response(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    size = 8_000_000  # more than the system's buffers hold

    async def answer(*_: object) -> bytes:
        return bytes(size)

    monkeypatch.setattr("app.server.api.answer", answer)
    monkeypatch.setattr("app.server.api.REQUEST_S", 0.2)
    reader, writer = await asyncio.open_connection("127.0.0.1", port, limit=2**14)
    writer.write(b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}")
    await reader.readuntil(b"\r\n\r\n")
    await asyncio.sleep(0.5)
    assert len(await reader.readexactly(size)) == size
    writer.close()


async def test_the_body_arrives_when_a_client_also_offers_http2(port: int) -> None:
    head = "POST / HTTP/1.1\r\nConnection: Upgrade, HTTP2-Settings\r\nHost: localhost\r\nHTTP2-Settings: AAEA"
    head += "\r\nTransfer-Encoding: chunked\r\nUpgrade: h2c\r\nContent-Type: application/json\r\n\r\n"  # as Java's does
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    for number in (1, 2):
        body = json.dumps({"jsonrpc": "2.0", "id": number, "method": "web3_clientVersion"})
        writer.write(f"{head}{len(body):x}\r\n{body}\r\n0\r\n\r\n".encode())
        assert f'"id":{number}'.encode() in await asyncio.wait_for(reader.readuntil(b"}}"), PATIENCE_S)
    writer.close()


async def test_a_response_without_a_body_arrives_at_once(port: int) -> None:
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    async with asyncio.timeout(PATIENCE_S):
        writer.write(b"HEAD /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n")
        assert (await reader.readuntil(b"\r\n\r\n")).startswith(b"HTTP/1.1 200 OK")
        writer.write(b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n")
        assert await reader.readuntil(b"\r\n\r\n") == b"HTTP/1.1 100 Continue\r\n\r\n"
        writer.write(b"{}")
        assert (await reader.readuntil(b"}}")).startswith(b"HTTP/1.1 200 OK")
    writer.close()
