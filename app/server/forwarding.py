"""Whose request it is, if a proxy on this machine forwards it and ``--proxy`` names none.

Such a proxy is believed, so that the students behind it are told apart. But it may be a tunnel, or pass on a header
that a client has made up. So wrong codes have a second limit for all that it forwards (join_codes.py). Since only this
machine is believed, a header can't make a request from another one look local.
"""

from typing import Any, Final

from starlette.types import Receive, Scope, Send

LOCAL_PROXIES: Final = ["127.0.0.1", "::1", "::ffff:127.0.0.1"]
_PEER: Final = "chainroom.peer"


class LocalForwarding:
    """Applies the forwarded headers of this machine, and remembers who has really connected."""

    def __init__(self, app: Any) -> None:
        from uvicorn.middleware.proxy_headers import ProxyHeadersMiddleware  # a browser tab has no uvicorn

        self._app: Any = ProxyHeadersMiddleware(app, LOCAL_PROXIES)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Forward a request."""
        scope[_PEER] = scope.get("client")
        await self._app(scope, receive, send)


def has_unnamed_proxy(scope: Scope) -> bool:
    """Return whether a request's address is only what a program on this machine has said."""
    return _PEER in scope and scope[_PEER] != scope.get("client")
