"""The header ``Idempotency-Key``, which all routes with a token take. app/server/presses.py has the rules."""

import re
from collections.abc import Awaitable, Callable
from contextlib import suppress
from hashlib import blake2b
from typing import Final

from fastapi import HTTPException, Request, Response
from starlette.requests import ClientDisconnect

from app.server.authentication import Grant, count_request, read_grant, read_token
from app.server.errors import HANDLERS, build_error, handle_error
from app.server.presses import Press, Presses, Stamp, Subject
from app.server.routes.subjects import list_subjects

Handler = Callable[[Request], Awaitable[Response]]
KEY: Final = "Idempotency-Key"
TIME: Final = "Chainroom-Time"
STAMP: Final = re.compile(r'"([0-9a-f]{8})-([0-9]{1,15})"')
_STRING: Final = r'"(?:[^"\\]|\\.)*"'
_PARAMETER: Final = re.compile(rf"; *([a-z*][a-z0-9_.*-]*)(?:=({_STRING}|%{_STRING}|[^;\" ]+))?")
_ITEM: Final = re.compile(rf"({_STRING}|[^;\"]+)((?:{_PARAMETER.pattern})*)")
"""A Structured Field (RFC 9651): a value and its parameters. Their types are not checked."""
NEW_CLASS: Final = ("POST /class", "DELETE /class")
"""The routes that end the token with which they are called, and return the next one."""


async def answer_once(request: Request, route: str, handle: Handler) -> Response:
    """Answer a request that has a key. ``route`` is its method and the pattern of its path."""
    presses: Presses = request.app.state.presses
    grant = None if request.method == "GET" else read_token(request)
    if grant is None:
        response = await handle(request)
    else:
        first = await _find_response(request, route, handle, grant)
        response = Response(first.body, first.status_code, first.headers)
    response.headers[KEY] = request.headers[KEY]  # proves that no proxy strips it, and that no cache has answered
    response.headers[TIME] = f"{presses.clock.start_id}-{presses.clock.read_ms()}"
    return response


async def _find_response(request: Request, route: str, handle: Handler, grant: Grant) -> Response:
    """Return the response to the first request of a press, which may be this one. Raises HTTPException."""
    presses: Presses = request.app.state.presses
    count_request(request, grant)
    press = await _read_press(request, route)
    first = presses.find(grant, press.key)
    is_repeat = first is not None and first.fingerprint == press.fingerprint
    if read_grant(request) is None and not (is_repeat and route in NEW_CLASS):
        return await handle(request)  # which refuses the token of another class
    if first is None:
        await presses.carry_out(grant, press, lambda: _handle_to_the_end(request, handle))
        return press.response
    if not is_repeat:
        return build_error(422, f"This {KEY} belongs to another request. Give each press its own.", "press/key")
    await first.is_answered.wait()
    return first.response


async def _handle_to_the_end(request: Request, handle: Handler) -> Response:
    """Return a refusal as a response, so that it is kept, too."""
    try:
        return await handle(request)
    except tuple(HANDLERS) as error:
        return await handle_error(request, error)


def _parse_key(header: str) -> tuple[str, Stamp | None]:
    """Return the key in a header, and the time of its press. Other parameters are ignored. Raises HTTPException."""
    item = _ITEM.fullmatch(header)
    key, parameters = (header, {}) if item is None else (item[1], dict(_PARAMETER.findall(item[2])))
    if stamp := STAMP.fullmatch(parameters.get("pressed", "")):
        return key, Stamp(stamp[1], int(stamp[2]))
    if "pressed" in parameters or (item is None and re.search(r";\s*pressed", header, re.IGNORECASE)):
        raise HTTPException(400, f"In {KEY}, “pressed” must be a time like that of {TIME}, in double quotes.")
    return key, None


async def _read_press(request: Request, route: str) -> Press:
    """Wait for the whole request, so that a slow upload holds up no other. Raises HTTPException."""
    key, stamp = _parse_key(request.headers[KEY])
    try:
        body = await request.body()
    except ClientDisconnect:
        raise HTTPException(400, "The request has not arrived in full.") from None
    target = (request.method, request.scope["path"], request.scope["query_string"])
    return Press(
        key=_digest(key.strip('"').encode()),
        stamp=stamp,
        route=route,
        fingerprint=_digest(repr(target).encode() + body),
        subjects=await _read_subjects(request, route),
    )


async def _read_subjects(request: Request, route: str) -> frozenset[Subject]:
    with suppress(ValueError, RecursionError):  # it has no body, or the route's own validation explains this
        if isinstance(fields := await request.json(), dict):
            return list_subjects(route, fields | request.path_params)
    return list_subjects(route, request.path_params)


def _digest(data: bytes) -> bytes:
    return blake2b(data, digest_size=16).digest()
