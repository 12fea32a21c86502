"""Refuses text that no file or response could hold: JSON can express half of a surrogate pair, but UTF-8 can't."""

import re
from typing import Final

from starlette.requests import HTTPConnection, Request

from app.server.errors import Refusal

_SURROGATE: Final = re.compile(r"[\ud800-\udfff]")


async def check_text(connection: HTTPConnection) -> None:
    """Check all keys and values in the body of a request, if its route reads one. Raises Refusal."""
    if not isinstance(connection, Request) or connection.scope["route"].body_field is None:
        return
    try:
        pending: list[tuple[str, object]] = [("", await connection.json())]
    except ValueError, RecursionError:  # the route's own validation explains this
        return
    while pending:
        field, value = pending.pop()
        if isinstance(value, dict):
            pending += value.items()
            pending += ((field, key) for key in value)  # checked first, since the response names the field
        elif isinstance(value, list):
            pending += ((field, entry) for entry in value)
        elif isinstance(value, str) and _SURROGATE.search(value):
            raise Refusal(field, "The text contains an incomplete character, such as half an emoji. Please retype it.")
