"""The API and its server. Both can be embedded in another program."""

import asyncio
import mimetypes
import os
import re
import socket
import time
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager
from importlib.metadata import version
from typing import Any, Final

import uvicorn
from fastapi import FastAPI, Response
from fastapi.responses import RedirectResponse
from starlette.middleware.cors import CORSMiddleware
from starlette.requests import HTTPConnection
from starlette.staticfiles import StaticFiles
from starlette.types import ASGIApp, Receive, Scope, Send
from uvicorn.protocols.http.auto import AutoHTTPProtocol

from app.base.storage.paths import get_shipped_site, list_site_folders
from app.server.authentication import BODY_LIMIT_BYTES, DEV_BODY_LIMIT_BYTES, Authenticator, Guard
from app.server.class_api import build_class_api
from app.server.classroom.room import Classroom
from app.server.description import describe
from app.server.forwarding import LocalForwarding
from app.server.host import SessionHost
from app.server.monitor import Monitor
from app.server.public_url import PublicUrl
from app.server.routes.analytics import analytics, broadcast_while_serving
from app.server.routes.base import PREFIX
from app.server.routes.docs import docs
from app.server.routes.health import health
from app.server.routes.jobs import jobs
from app.server.routes.joining import joining
from app.server.routes.ledger import addresses, blocks, contracts, transactions
from app.server.routes.lifecycle import classes
from app.server.routes.network import nodes
from app.server.routes.participants import page
from app.server.routes.websockets import live
from app.server.rpc.caller import Service
from app.server.rpc.chains import list_accounts
from app.server.rpc.console import Console
from app.server.rpc.transport import answer, meet, rpc
from app.web.files import STATIC

REQUEST_S: Final = 10
"""Minimum seconds that a request may take to arrive."""
KEEP_ALIVE_S: Final = 97
"""Seconds that an idle connection stays open. A request at that very moment is lost, so it is no usual interval."""
HEAD_LIMIT_BYTES: Final = 64 * 1024
"""Maximum size of a request's line and headers."""
UNREAD_MS: Final = 60_000
"""Time after which a client that doesn't read its response is disconnected (Linux only)."""
LOOPBACK: Final = ("127.0.0.1", "localhost", "[::1]")
HTTP2_OFFER: Final = re.compile(rb"(?i)(?<=\r\n)upgrade(?=: *h2c\r\n)")
"""Sent by Java's client with each request. httptools would take it for the end of HTTP, and drop the body."""
LOCAL_ORIGINS: Final = r"https?://(localhost|127\.0\.0\.1|\[::1\])(:\d+)?|[a-z-]+-extension://.+|(?!null$)[\w ]+"
"""Includes bare names, as Titanoboa's. Browsers never send those."""
SITE_TYPES: Final = {".html": "text/html", ".css": "text/css", ".js": "text/javascript"}
"""Browsers insist on these. Python would ask the Windows registry, where other programs change them."""


def build_api(
    host: SessionHost,
    access: Authenticator,
    names: Collection[str] = LOOPBACK,
    room: Classroom | None = None,
    is_dev: bool = False,
    print_line: Callable[[str], None] | None = None,
    service: Service | None = None,
    public_url: PublicUrl | None = None,
) -> Guard:
    """Return the application, which accepts requests for the host ``names``.

    ``is_dev`` makes it sign for the well-known development accounts, and accept local pages and browser extensions.
    ``print_line`` receives a line for each transaction and call from Ethereum tools. A ``service`` brings its own
    accounts and console. ``public_url`` is accepted, too, whichever host name a proxy passes on.
    """
    about: Any = {"title": "chainroom", "version": version("chainroom"), "openapi_url": f"{PREFIX}/openapi.json"}
    about |= {"docs": None}  # FastAPI's own pages load scripts from other sites
    if public_url is not None:  # redirects would name the server's own address
        about |= {"servers": [{"url": str(public_url)}], "redirect_slashes": False}
    max_body_bytes = DEV_BODY_LIMIT_BYTES if is_dev else BODY_LIMIT_BYTES
    room = room or Classroom(host, access)
    api = build_class_api(room, access, max_body_size=max_body_bytes, lifespan=broadcast_while_serving, **about)
    versioned = (nodes, blocks, transactions, addresses, contracts, live, jobs, analytics, joining, classes)
    for router in (*versioned, page, docs, rpc, health):
        api.include_router(router)
    api.state.service = service or Service(
        host, access, list_accounts() if is_dev else {}, console=Console(print_line) if print_line else None
    )
    monitor = api.state.monitor = Monitor(api)
    describe(api)
    for suffix, media_type in SITE_TYPES.items():
        mimetypes.add_type(media_type, suffix)
    api.mount("/web", _FreshFiles(directory=STATIC))
    if get_shipped_site().is_dir():
        site = _FreshFiles(directory=get_shipped_site(), html=True)
        site.all_directories.extend(list_site_folders()[1:])
        api.mount("/try", site)
    app: ASGIApp = monitor
    if is_dev:
        allowed: Any = {"allow_origin_regex": LOCAL_ORIGINS, "allow_methods": ["POST"], "allow_headers": ["*"]}
        app = CORSMiddleware(monitor, allow_private_network=True, **allowed)
    if "FASTAPI_OTEL_AUTO_CONFIGURE" not in os.environ:  # FastAPI traces only what passes through it
        app = _Shortcut(app, api, monitor, is_dev)
    if public_url is not None:
        return Guard(_SubPath(app, public_url), {*names, public_url.host}, max_body_bytes, re.escape(public_url.origin))
    return Guard(app, names, max_body_bytes, LOCAL_ORIGINS if is_dev else "")


class _SubPath:
    """Serves the application under the path of its public address."""

    def __init__(self, app: ASGIApp, public_url: PublicUrl) -> None:
        self._app = app
        self._public_url = public_url

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        app = self._app
        if "path" in scope:
            path = self._public_url.to_own_path(scope["path"])
            if scope.get("method") == "GET" and path in ("", "/try"):
                app = _add_slash(scope)
            scope["path"] = path or "/"
        await app(scope, receive, send)


def _add_slash(scope: Scope) -> Response:
    """Redirect to a folder, whose page has relative links. The target is relative, so it is right behind any proxy."""
    return RedirectResponse(f"./{scope['path'].rpartition('/')[2]}/")


class _FreshFiles(StaticFiles):
    """Files that browsers check before each use, so that a page never mixes the scripts of two releases."""

    async def get_response(self, path: str, scope: Scope) -> Response:
        response = await super().get_response(path, scope)
        if isinstance(response, RedirectResponse):
            response = _add_slash(scope)
        response.headers["Cache-Control"] = "no-cache"
        return response


class _Shortcut:
    """Answers JSON-RPC in front of the application, whose layers take longer than many calls.

    Requests of pages need CORS, and bodies without a stated size are measured on the way, so they go through it.
    """

    def __init__(self, app: ASGIApp, api: FastAPI, monitor: Monitor, is_dev: bool) -> None:
        self._app = app
        self._api = api
        self._monitor = monitor
        self._headers = [(b"content-type", b"application/json")]
        if is_dev:
            self._headers.append((b"vary", b"Origin"))

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        is_rpc = scope["type"] == "http" and scope["method"] == "POST" and scope["path"] in ("/", "/rpc")
        names = {name for name, _ in scope["headers"]} if is_rpc else set()
        if b"content-length" not in names or b"origin" in names:
            await self._app(scope, receive, send)
            return
        begun_s = time.perf_counter()
        scope["app"] = self._api
        parts = list[bytes]()
        is_arriving = True
        while is_arriving:
            message = await receive()
            if message["type"] == "http.disconnect":
                return
            parts.append(message.get("body", b""))
            is_arriving = message.get("more_body", False)
        found = await answer(meet(HTTPConnection(scope)), b"".join(parts))
        status = 200 if found else 204
        length = [(b"content-length", b"%d" % len(found))] if found else []
        await send({"type": "http.response.start", "status": status, "headers": length + self._headers})
        await send({"type": "http.response.body", "body": found})
        self._monitor.count(scope, status, begun_s)


def listen(address: str, port: int) -> socket.socket:
    """Return a listening socket."""
    listener = socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET)
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # avoids 40 ms delays from Nagle's algorithm
    if hasattr(socket, "TCP_USER_TIMEOUT"):  # or an unread response would hold its connection forever
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, UNREAD_MS)
    return listener


class _JoinedWrites:
    """A transport that sends a response's head with its body, because each write wakes the client."""

    def __init__(self, transport: asyncio.Transport) -> None:
        self._transport = transport
        self._head = b""
        self._loop = asyncio.get_running_loop()

    def __getattr__(self, name: str) -> Any:
        return getattr(self._transport, name)

    def write(self, data: bytes) -> None:
        if self._head:
            data = self._head + data
            self._head = b""
        elif data[:9] == b"HTTP/1.1 ":
            self._head = data
            self._loop.call_soon(self._flush)  # in case no body follows now
            return
        self._transport.write(data)

    def close(self) -> None:
        self._flush()
        self._transport.close()

    def _flush(self) -> None:
        if self._head:
            self.write(b"")


class _Connection(AutoHTTPProtocol):  # type: ignore[misc, valid-type]
    """Closes connections whose request never completes. uvicorn has no such timeout, and each one occupies a slot."""

    _head_bytes = 0

    def data_received(self, data: bytes) -> None:
        super().data_received(HTTP2_OFFER.sub(b"ignored", data) if b"h2c" in data else data)
        is_in_head = self.scope is not None and "method" not in self.scope
        self._head_bytes = self._head_bytes + len(data) if is_in_head else 0
        if self._head_bytes > HEAD_LIMIT_BYTES:  # httptools has no limit of its own
            self.transport.abort()

    def connection_made(self, transport: asyncio.Transport) -> None:
        super().connection_made(_JoinedWrites(transport))
        self._check_progress(before=self)

    def _check_progress(self, before: object) -> None:
        if self.transport.is_closing() or self not in self.connections:  # closed, or upgraded to a WebSocket
            return
        is_answering = self.cycle is not None and not (self.cycle.more_body or self.cycle.response_complete)
        is_arriving = self.timeout_keep_alive_task is None and not is_answering
        if self.cycle is before and is_arriving:  # uvicorn's own timeout covers the response
            self.transport.abort()
        self.loop.call_later(REQUEST_S, self._check_progress, self.cycle)


class Server(uvicorn.Server):
    """A server that leaves signals and the terminal to the program around it."""

    def __init__(self, api: Guard, proxies: Collection[str] = (), *, is_dev: bool = False, **tls: Any) -> None:
        """``proxies`` are the addresses or networks whose forwarded headers count. Without any, this machine's do."""
        limits: Any = {"ws_max_size": api.max_body_bytes, "limit_concurrency": 5000, "timeout_graceful_shutdown": 5}
        limits["timeout_keep_alive"] = 3600 if is_dev else KEEP_ALIVE_S  # a test suite may pause for any time
        protocols: Any = {"http": _Connection, "ws": "websockets-sansio"}
        protocols |= {"proxy_headers": bool(proxies), "forwarded_allow_ips": [*proxies]}
        app = api if proxies else LocalForwarding(api)
        super().__init__(uvicorn.Config(app, log_config=None, access_log=False, **protocols, **limits, **tls))

    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        yield
