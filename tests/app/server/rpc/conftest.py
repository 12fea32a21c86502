"""A JSON-RPC caller with a token, without a socket; and nodes in processes of their own."""

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import ExitStack
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import pytest

from app.base.storage.saves import Saves
from app.run.session import Session
from app.server.authentication import Authenticator, Grant, Role
from app.server.host import SessionHost
from app.server.rpc.caller import Caller, Service
from app.server.rpc.transport import answer
from chain.units import SECOND, TimeUs
from tests.helpers.runs import begin

Call = Callable[..., Awaitable[Any]]
PATIENCE_S = float(os.environ.get("CHAINROOM_PATIENCE", "180"))


@pytest.fixture
def host(tmp_path: Path) -> SessionHost:
    """The launch of a token after a minute and a half."""
    session = Session(begin("token-launch", 5, seconds=90))
    session.go_live()
    return SessionHost(session, Saves(tmp_path / "saves"))


def run(host: SessionHost, seconds: int) -> None:
    """Advance virtual time."""
    host.session.simulation.run_until(TimeUs(host.now_us + seconds * SECOND))
    host.session.go_live()


def meet(host: SessionHost, node: int = 0, role: Role = "reader") -> Caller:
    """Return a client connected to a node over a WebSocket."""
    return Caller(Service(host, Authenticator(b"s" * 32)), node, Grant(role, "client"), {})


@pytest.fixture
def call(host: SessionHost) -> Call:
    """``await call("eth_getBalance", address)`` returns the result, or the error with its code."""
    client = meet(host)

    async def ask(method: str, *parameters: Any, caller: Caller = client) -> Any:
        request = {"jsonrpc": "2.0", "id": 7, "method": method, "params": parameters}
        response = json.loads(await answer(caller, json.dumps(request)))
        assert response["id"] == 7
        return response["result"] if "result" in response else response["error"]

    return ask


class Node:
    """A node in a process of its own."""

    def __init__(self, process: subprocess.Popen[bytes], output: Path) -> None:
        self.process = process
        self.output = output
        until_s = time.monotonic() + PATIENCE_S
        while not (found := re.search(r"Listening on (?:http://)?([\d.]+:\d+)\D", output.read_text(encoding="utf-8"))):
            assert process.poll() is None, output.read_text(encoding="utf-8")
            assert time.monotonic() < until_s, "the node doesn't start"
            time.sleep(0.05)
        self.address = found[1]
        self.connection = HTTPConnection(self.address, timeout=PATIENCE_S)

    def request(self, method: str, *parameters: Any) -> dict[str, Any]:
        """Return the response to a JSON-RPC request."""
        body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters})
        self.connection.request("POST", "/", body, {"Content-Type": "application/json"})
        return json.load(self.connection.getresponse())

    def ask(self, method: str, *parameters: Any) -> Any:
        """Return the result of a request that must succeed."""
        response = self.request(method, *parameters)
        assert "result" in response, (method, response)
        return response["result"]

    def wait_until(self, is_reached: Callable[[], Any]) -> None:
        """Wait for something that the node does on its own."""
        until_s = time.monotonic() + PATIENCE_S
        while not is_reached():
            assert time.monotonic() < until_s
            time.sleep(0.005)


@pytest.fixture
def start_node(tmp_path: Path) -> Iterator[Callable[..., Node]]:
    """``start_node("--no-mining")`` runs ``chainroom dev``, or another ``program``, until the test ends."""
    with ExitStack() as stack:

        def start(*flags: str, program: Sequence[str] = (sys.executable, "-m", "app", "dev")) -> Node:
            output = tmp_path / f"node-{time.monotonic_ns()}.txt"
            environment = os.environ | {"CHAINROOM_HOME": str(tmp_path / "home"), "PYTHONUTF8": "1"}
            with output.open("wb") as file:
                process = subprocess.Popen([*program, "-p", "0", *flags], env=environment, stdout=file, stderr=file)
            stack.enter_context(process)
            stack.callback(process.kill)
            node = Node(process, output)
            stack.callback(node.connection.close)
            return node

        yield start
