"""Errors have codes, and each client gets only its share of the server."""

import asyncio
import json
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any
from unittest.mock import Mock

import httpx2
import pytest
from fastapi import FastAPI
from starlette.types import Receive, Scope, Send
from websockets.asyncio.client import connect

from app.server.api import build_api
from app.server.authentication import BODY_LIMIT_BYTES, DEV_BODY_LIMIT_BYTES, Authenticator
from app.server.host import SessionHost
from app.server.rate_limit import BURST
from app.server.rpc.transport import MAX_REQUESTS, answer
from tests.app.server.rpc.conftest import meet, run

Call = Callable[..., Awaitable[Any]]


@pytest.fixture
def access() -> Authenticator:
    return Authenticator(b"s" * 32)


@pytest.mark.parametrize(
    ("body", "code"),
    [
        ("{", -32700),
        ("[" * 100_000, -32700),
        (b"\xff", -32700),
        ("[]", -32600),
        ("7", -32600),
        ('{"id": {}, "method": "eth_chainId"}', -32600),
        ('{"id": 1}', -32600),
        ('{"id": true, "method": "eth_chainId"}', -32600),
        ('{"id": 1, "method": "eth_chainId", "jsonrpc": "1.0"}', -32600),
        ('{"id": 1, "method": "eth_chainId", "params": {}}', -32602),
        ('{"id": 1, "method": "eth_nothing", "params": {"name": 5}}', -32601),
        ('{"id": 1, "method": "eth_nothing"}', -32601),
        ('{"id": 1, "method": "eth_chainId", "params": [1]}', -32602),
        ('{"id": 1, "method": "eth_getBalance"}', -32602),
        ('{"id": 1, "method": "eth_getBalance", "params": ["0x12"]}', -32602),
        ('{"id": 1, "method": "eth_getBlockByNumber", "params": ["newest"]}', -32602),
        ('{"id": 1, "method": "eth_getBlockByNumber", "params": [{"blockNumber": []}]}', -32602),
        ('{"id": 1, "method": "eth_getLogs", "params": [{"topics": 7}]}', -32602),
        ('{"id": 1, "method": "eth_getLogs", "params": [{"from": "0x1"}]}', -32602),
        ('{"id": 1, "method": "eth_getLogs", "params": [{"address": [{}]}]}', -32602),
        ('{"id": 1, "method": "eth_call", "params": [{"to": 5}]}', -32602),
        ('{"id": 1, "method": "eth_feeHistory", "params": [1, "latest", ["a"]]}', -32602),
        ('{"id": 1, "method": "eth_getFilterChanges", "params": [{}]}', -32602),
        ('{"id": 1, "method": "eth_sendRawTransaction", "params": ["0x02"]}', -32000),
        (json.dumps([{"id": 1, "method": "eth_chainId"}] * (MAX_REQUESTS + 1)), -32600),
    ],
)
async def test_invalid_requests_get_json_rpc_error_codes(host: SessionHost, body: str | bytes, code: int) -> None:
    assert json.loads(await answer(meet(host), body))["error"]["code"] == code


async def test_a_batch_is_answered_in_order_and_notifications_are_not(host: SessionHost) -> None:
    asked = [{"id": request_id, "method": "eth_blockNumber"} for request_id in "ab"] + [{"method": "eth_chainId"}, 5]
    responses = json.loads(await answer(meet(host), json.dumps(asked)))
    assert [response["id"] for response in responses] == ["a", "b", None]
    assert await answer(meet(host), '{"method": "eth_chainId"}') == b""


async def test_a_lack_of_memory_is_explained(host: SessionHost, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.server.rpc.values.write", Mock(side_effect=MemoryError))
    error = json.loads(await answer(meet(host), '{"id": 1, "method": "eth_blockNumber"}'))["error"]
    assert (error["code"], "Use fewer nodes" in error["message"]) == (-32005, True)


async def test_rate_limits_only_the_client_that_exceeds_the_limit(host: SessionHost, call: Call) -> None:
    asked = json.dumps([{"id": 1, "method": "eth_chainId"}] * (BURST + 5))
    responses = json.loads(await answer(meet(host), asked))
    assert [response["error"]["code"] for response in responses[-4:]] == [-32005] * 4
    assert await call("eth_chainId") == "0x1"


async def test_sends_subscription_notifications_over_a_websocket(
    host: SessionHost, access: Authenticator, port: int
) -> None:
    async with connect(f"ws://127.0.0.1:{port}/rpc/3?token={access.issue('reader', 'one')}") as socket:
        await socket.send(b'{"id": 1, "method": "eth_subscribe", "params": ["newHeads"]}')  # as web3.py does
        key = json.loads(await socket.recv())["result"]
        run(host, 100)
        ticking = asyncio.create_task(host.run())
        notification = json.loads(await socket.recv())["params"]
        ticking.cancel()
    assert notification["subscription"] == key
    assert int(notification["result"]["number"], 16) > 0


async def test_sends_the_subscription_id_before_the_first_notification(
    host: SessionHost, access: Authenticator, port: int
) -> None:
    asked = [{"id": 1, "method": "eth_subscribe", "params": ["newHeads"]}] + [{"id": 2, "method": "eth_chainId"}] * 9

    async def go_on() -> None:
        while True:
            run(host, 10)
            host.follow()
            await asyncio.sleep(0)

    url = f"ws://127.0.0.1:{port}/?token={access.issue('reader', 'one')}"
    async with connect(url, max_queue=None) as socket:  # otherwise it would not read the final response
        going_on = asyncio.create_task(go_on())
        await socket.send(json.dumps(asked))
        [subscribed, *_] = json.loads(await socket.recv())
        assert json.loads(await socket.recv())["params"]["subscription"] == subscribed["result"]
        going_on.cancel()


async def test_asks_unauthenticated_clients_for_a_token(port: int) -> None:
    async with connect(f"ws://127.0.0.1:{port}/") as socket:
        await socket.send('{"id": 1, "method": "eth_chainId"}')
        assert "token" in json.loads(await socket.recv())["error"]["message"]


async def _cut(*parts: str) -> AsyncIterator[bytes]:
    """Yield a body in chunks."""
    for part in parts:
        yield part.encode()


async def test_a_thousand_connections_are_answered_at_once(port: int) -> None:
    resource = pytest.importorskip("resource")
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    connections = await asyncio.gather(*(asyncio.open_connection("127.0.0.1", port) for _ in range(1001)))
    for _, writer in connections:
        writer.write(b"POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}")
    assert {await reader.readline() for reader, _ in connections} == {b"HTTP/1.1 200 OK\r\n"}
    for _, writer in connections:
        writer.close()


async def test_fastapi_sees_all_requests_if_it_traces_them(
    host: SessionHost, access: Authenticator, monkeypatch: pytest.MonkeyPatch
) -> None:
    paths = []
    call = FastAPI.__call__

    async def note(api: FastAPI, scope: Scope, receive: Receive, send: Send) -> None:
        paths.append(scope["path"])
        await call(api, scope, receive, send)

    monkeypatch.setattr(FastAPI, "__call__", note)
    for count in (0, 1):
        transport = httpx2.ASGITransport(build_api(host, access))
        async with httpx2.AsyncClient(transport=transport, base_url="http://localhost") as client:
            assert (await client.post("/rpc", content='{"id": 1, "method": "eth_chainId"}')).status_code == 200
        assert len(paths) == count
        monkeypatch.setenv("FASTAPI_OTEL_AUTO_CONFIGURE", "true")


async def test_rejects_oversized_bodies_and_foreign_origins(host: SessionHost, access: Authenticator) -> None:
    body = '{"id": 1, "method": "eth_chainId"}'
    local = {"Origin": "http://localhost:3000"}
    for is_dev in (False, True):
        transport = httpx2.ASGITransport(build_api(host, access, is_dev=is_dev))
        async with httpx2.AsyncClient(transport=transport, base_url="http://localhost") as client:
            large = json.dumps({"id": 1, "method": "web3_sha3", "params": ["0x" + "00" * BODY_LIMIT_BYTES]})
            assert ("result" in (await client.post("/rpc", content=large)).json()) == is_dev
            too_large = " " * (DEV_BODY_LIMIT_BYTES if is_dev else BODY_LIMIT_BYTES) + "7"
            assert (await client.post("/rpc", content=too_large)).json()["error"]["code"] == -32600
            assert (await client.post("/rpc", content=_cut(" " * BODY_LIMIT_BYTES, "7"))).json()["error"]
            assert (await client.post("/", content=_cut(*body))).status_code == 200  # without Content-Length
            for origin, status in ("http://other.example", 403), ("null", 403), ("Titanoboa", 200 if is_dev else 403):
                assert (await client.post("/", content=body, headers={"Origin": origin})).status_code == status
            answer = await client.post("/rpc/2", content=body, headers=local)
            assert answer.status_code == (200 if is_dev else 403)
            assert answer.headers.get("access-control-allow-origin") == (local["Origin"] if is_dev else None)


async def test_waiting_does_not_count_towards_the_time_limit_of_a_call(
    host: SessionHost, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("app.server.rpc.caller.PATIENCE_S", 0.5)
    caller = meet(host)
    async with caller.service.queues[caller.grant]:
        waiting = asyncio.create_task(answer(caller, '{"id": 1, "method": "eth_call", "params": [{"data": "0x"}]}'))
        await asyncio.sleep(0.6)
    assert json.loads(await waiting)["result"] == "0x"


async def test_expensive_calls_leave_time_for_others(host: SessionHost, call: Call) -> None:
    endless = {"data": "0x5b5f56"}  # JUMPDEST, PUSH0, JUMP
    slow = asyncio.create_task(call("eth_call", endless))
    answers = 0
    while not slow.done():
        assert await answer(meet(host), '{"id": 1, "method": "eth_chainId"}')
        answers += 1
        await asyncio.sleep(0)
    assert "gas" in slow.result()["message"]
    assert answers > 3
