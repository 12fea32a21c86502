"""Real blocks, which are not a part of the project, and a stand-in for an Esplora server."""

import os
import threading
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest


@pytest.fixture
def real_block() -> Callable[[int], Path]:
    def find(height: int) -> Path:
        folder = os.environ.get("CHAINROOM_REAL_BLOCKS")
        if not folder:
            pytest.skip("no folder of real blocks: set CHAINROOM_REAL_BLOCKS")
        return Path(folder) / f"block_{height}.bin"

    return find


class StandIn(ThreadingHTTPServer):
    """Answers the routes in ``bodies``, after the failures in ``failures``."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.bodies: dict[str, bytes] = {}
        self.failures: list[tuple[int, dict[str, str]]] = []
        self.once: dict[str, bytes] = {}
        """Bodies that are sent the first time instead."""
        self.statuses: dict[str, int] = {}
        self.asked: list[str] = []
        self.url = f"http://127.0.0.1:{self.server_port}/api"


class _Handler(BaseHTTPRequestHandler):
    server: StandIn

    def do_GET(self) -> None:
        route = self.path.removeprefix("/api/")
        self.server.asked.append(route)
        status = self.server.statuses.get(route, 200 if route in self.server.bodies else 404)
        status, headers = self.server.failures.pop(0) if self.server.failures else (status, {})
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(self.server.once.pop(route, self.server.bodies[route]) if status == 200 else b"<p>Not now</p>")

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def esplora(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[StandIn]:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    monkeypatch.setattr("app.views.explorer.inspector.esplora.PAUSE_S", 0.0)
    with StandIn() as server:
        monkeypatch.setattr("app.terminal.views.explorer.inspector.fetching.Fetching.server", server.url)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()
