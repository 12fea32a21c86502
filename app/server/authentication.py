"""Access control: tokens with roles, and a guard for all requests.

A token contains a role, a name and an HMAC under the server's secret. So tokens need no storage and stay valid after a
restart. Replacing the secret revokes them all.
"""

import hmac
import os
import re
from collections.abc import Callable, Collection, Coroutine
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple, get_args
from urllib.parse import parse_qsl, urlencode

from fastapi import Depends, HTTPException
from starlette.datastructures import Headers
from starlette.requests import HTTPConnection
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from app.base.storage.atomic import read_whole, write_whole
from app.base.storage.database import Notice, hold_file, log_notice, set_aside
from app.base.storage.errors import DamagedFile, MissingFile
from app.base.storage.paths import get_home
from app.server.errors import build_error, build_rpc_error
from app.server.rate_limit import RateLimit

Role = Literal["reader", "participant", "teacher"]
ROLES: Final[tuple[Role, ...]] = get_args(Role)  # each includes the permissions of those before it
SECRET_BYTES: Final = 32
BODY_LIMIT_BYTES: Final = 256 * 1024
DEV_BODY_LIMIT_BYTES: Final = 16 * 1024 * 1024
"""On a dev chain, where test suites load whole states."""
HEALTH: Final = ("/healthz", "/readyz")
"""Paths that accept any host name, since orchestrators use the container's address."""
_IS_COUNTED: Final = "chainroom.is_counted"
_GRANT: Final = "chainroom.grant"


class Grant(NamedTuple):
    """The content of a token."""

    role: Role
    name: str


class Authenticator:
    """Issues and verifies tokens, and limits the rate of their requests."""

    def __init__(self, secret: bytes, path: Path | None = None) -> None:
        self._secret = secret
        self._path = path
        self.rate_limit = RateLimit[Grant]()

    def issue(self, role: Role, name: str) -> str:
        """Return a token. The name must not contain a dot."""
        code = hmac.digest(self._secret, f"{role}.{name}".encode(), "sha256")[:16]
        return f"{role}.{name}.{code.hex()}"

    def derive(self, purpose: str) -> bytes:
        """Derive 32 secret bytes for a purpose, independent of any token's HMAC."""
        return hmac.digest(self._secret, f"derive.{purpose}".encode(), "sha256")

    def read(self, token: str) -> Grant | None:
        """Return a token's content, or None if it is invalid."""
        role, _, rest = token.partition(".")
        name = rest.partition(".")[0]
        grant = next((Grant(known, name) for known in ROLES if known == role), None)
        return grant if grant and hmac.compare_digest(self.issue(*grant).encode(), token.encode()) else None

    def restore_secret(self) -> bool:
        """Write the secret's file again if it is missing. Return False if it has another. Raises StorageError."""
        if self._path is None:
            return True
        with hold_file(self._path):
            if not os.path.lexists(self._path):
                write_whole(self._path, self._secret)
        with suppress(MissingFile, DamagedFile):
            return hmac.compare_digest(_read_key_file(self._path), self._secret)
        return False


def open_authenticator(on_notice: Notice) -> Authenticator:
    """Return the authenticator with the secret in the user's data directory. Raises StorageError."""
    path = get_home() / "server.key"
    return Authenticator(read_secret(path, on_notice), path)


def read_secret(path: Path, on_notice: Notice = log_notice) -> bytes:
    """Read the secret from a file that only its owner can access. Raises StorageError.

    A missing file is created. A damaged one is kept under another name and replaced.
    """
    with suppress(MissingFile, DamagedFile):
        return _read_key_file(path)
    with hold_file(path):  # two servers may start at the same time
        try:
            return _read_key_file(path)
        except MissingFile:
            pass
        except DamagedFile:
            kept = set_aside(path)
            on_notice(f"{path} is damaged, and is kept as {kept.name}. With the new key, earlier tokens are invalid.")
        write_whole(path, os.urandom(SECRET_BYTES))
        return _read_key_file(path)


def _read_key_file(path: Path) -> bytes:
    secret = read_whole(path, SECRET_BYTES)
    if len(secret) != SECRET_BYTES:
        raise DamagedFile("is cut off", path)
    return secret


def read_token(connection: HTTPConnection) -> Grant | None:
    """Return the content of a request's token, even if that is another class's, or None if it has no valid one."""
    access: Authenticator = connection.app.state.access
    scheme, _, token = connection.headers.get("authorization", "").partition(" ")
    return access.read(token.strip()) if scheme.lower() == "bearer" else None


def read_grant(connection: HTTPConnection) -> Grant | None:
    """Return the grant of a request's or WebSocket's token, or None if it has no valid one for this class."""
    grant = read_token(connection)
    limited: Grant | None = grant and connection.app.state.classroom.members.limit_grant(grant)
    return limited


async def find_grant(connection: HTTPConnection) -> Grant:
    """Return the grant of a request's token, and count the request. Raises HTTPException."""
    grant: Grant | None = connection.scope.get(_GRANT) or read_grant(connection)
    if grant is None and read_token(connection):
        raise HTTPException(403, "This token belongs to another class.")
    if grant is None:
        raise HTTPException(401, "This needs a valid token.", {"WWW-Authenticate": "Bearer"})
    count_request(connection, grant)
    connection.scope[_GRANT] = grant
    return grant


def count_request(connection: HTTPConnection, grant: Grant) -> None:
    """Count a request towards its token's rate, unless that has been done. Raises HTTPException."""
    if connection.scope.get(_IS_COUNTED):
        return
    connection.scope[_IS_COUNTED] = True
    if wait_s := connection.app.state.access.rate_limit.count(grant):
        raise HTTPException(
            429, "There were too many requests with this token. Wait a moment.", {"Retry-After": str(int(wait_s) + 1)}
        )


async def check_role(connection: HTTPConnection, role: Role) -> Grant:
    """Return the grant of a request that has a role, or one above it. Raises HTTPException."""
    grant = await find_grant(connection)
    if ROLES.index(grant.role) >= ROLES.index(role):
        return grant
    if grant != read_token(connection):
        raise HTTPException(403, "You are no longer in the class, so nothing was done.")
    raise HTTPException(403, f"This needs the role {role}, but the token has the role {grant.role}.")


def allow(role: Role) -> Callable[[HTTPConnection], Coroutine[Any, Any, Grant]]:
    """Return a dependency that allows a role and those above it."""

    async def check(connection: HTTPConnection) -> Grant:
        return await check_role(connection, role)

    return check


is_teacher: Final = [Depends(allow("teacher"))]
"""Dependencies for routes."""


class Guard:
    """Refuses requests for other hosts, from other sites' pages, or with large bodies, before they are read.

    Other sites' pages can make a browser send requests to a local server, which their Origin reveals. With DNS
    rebinding, Origin and Host match, so the Host must be on an allowlist.
    """

    def __init__(self, app: ASGIApp, hosts: Collection[str], max_body_bytes: int, origins: str = "") -> None:
        self._app = app
        self._hosts = hosts
        self.max_body_bytes = max_body_bytes
        self._is_allowed = re.compile(origins).fullmatch
        """Matches the origins of other sites that are allowed."""

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Forward or refuse a request."""
        if scope["type"] in ("http", "websocket"):
            _move_token(scope)
            refusal = self._find_refusal(scope["path"], headers := Headers(scope=scope))
            if refusal or "transfer-encoding" in headers:
                receive, send = _finish_upload(receive, send)
            if refusal:
                is_rpc = scope.get("method") == "POST" and re.fullmatch("/(rpc(/.*)?)?", scope["path"])
                return await (build_rpc_error if is_rpc else build_error)(*refusal)(scope, receive, send)
        return await self._app(scope, receive, send)

    def _find_refusal(self, path: str, headers: Headers) -> tuple[int, str] | None:
        host = headers.get("host", "")
        origin = headers.get("origin")
        length = headers.get("content-length", "0")
        if path not in HEALTH and re.sub(r":\d+$", "", host.lower()) not in self._hosts:
            return 421, "This server does not accept this host name. Add it with --allow-host."
        if origin is not None and origin.partition("://")[2] != host and not self._is_allowed(origin):
            return 403, "This server does not accept requests from other sites."
        if not length.isdecimal() or int(length) > self.max_body_bytes:
            return 413, f"The request body is larger than {self.max_body_bytes} bytes."
        return None


def _finish_upload(receive: Receive, send: Send) -> tuple[Receive, Send]:
    """Delay refusals of large bodies until they have arrived.

    If the server closed the connection before, its reset would reach the client before the refusal.
    """
    is_arriving = True

    async def receive_request() -> Message:
        nonlocal is_arriving
        message = await receive()
        is_arriving = message.get("more_body", False)
        return message

    async def send_response(message: Message) -> None:
        while is_arriving and message.get("status") == 413:
            await receive_request()
        await send(message)

    return receive_request, send_response


def _move_token(scope: Scope) -> None:
    """Move a token from the URL, where browsers' links and WebSockets have it, to a header, which isn't logged."""
    if not scope["query_string"]:
        return
    query = dict(parse_qsl(scope["query_string"].decode("latin-1"), keep_blank_values=True))
    if "token" in query:
        scope["headers"] = [(b"authorization", f"Bearer {query.pop('token')}".encode()), *scope["headers"]]
        scope["query_string"] = urlencode(query).encode()
