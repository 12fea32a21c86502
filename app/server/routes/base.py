"""Shared by all routes: access, models filled from the run's tables, pagination and ETags."""

from collections.abc import Callable, Coroutine, Sequence
from dataclasses import dataclass
from hashlib import blake2b
from typing import Annotated, Any, Final

from fastapi import APIRouter, Body, Depends, Query, Request, Response
from fastapi.routing import APIRoute
from fastapi.security import HTTPBearer
from pydantic import BaseModel, BeforeValidator, Field, PlainSerializer
from starlette.requests import HTTPConnection

from app.server.authentication import check_role
from app.server.errors import Problem
from app.server.host import SessionHost
from app.server.routes.once import KEY, answer_once
from app.server.text_check import check_text
from chain.units import Address
from chain.wallet.address import encode_address

Hex = Annotated[str, BeforeValidator(lambda value: value.hex() if isinstance(value, bytes) else value)]
AddressText = Annotated[
    str, BeforeValidator(lambda value: encode_address(Address(value)) if isinstance(value, bytes) else value)
]
Units = Annotated[int, PlainSerializer(str), Field(examples=["2500000000"])]
"""An amount in units. Serialized as a string, since JavaScript's numbers are exact only up to 2⁵³."""
NodeNumber = Annotated[int, Body(ge=0, lt=2**31, description="The node to submit it to.")]

PREFIX: Final = "/api/v1"
ERRORS: Final[dict[int | str, dict[str, Any]]] = {"4XX": {"model": Problem}}


async def _get_host(connection: HTTPConnection) -> SessionHost:
    host: SessionHost = connection.app.state.host
    return host


Run = Annotated[SessionHost, Depends(_get_host)]
"""The host. Routes that use it must be ``async``: the event loop keeps the run from changing in the meantime."""


def fill[M: BaseModel](model: type[M], *sources: object, **values: object) -> M:
    """Return a model whose fields come from ``values``, or else from the first source with such an attribute."""
    for name in model.model_fields.keys() - values.keys():
        source = next((source for source in sources if hasattr(source, name)), None)
        if source is not None:
            values[name] = getattr(source, name)
    return model(**values)


class ListPage[M: BaseModel](BaseModel):
    """A page of a list."""

    items: list[M]
    next: int | None = Field(description="Cursor of the next page; null at the end.")


@dataclass
class Paging:
    """The requested page of a list."""

    cursor: Annotated[int | None, Query(ge=0)] = None
    limit: Annotated[int, Query(ge=1, le=200)] = 50

    def cut[T, M: BaseModel](self, rows: Sequence[T], show: Callable[[T], M]) -> ListPage[M]:
        """Return the page, last rows first. Cursors stay valid when rows are appended."""
        end = len(rows) if self.cursor is None else min(self.cursor, len(rows))
        start = max(0, end - self.limit)
        return ListPage(items=[show(row) for row in reversed(rows[start:end])], next=start or None)


Part = Annotated[Paging, Depends()]


class _Route(APIRoute):
    """Takes a repeated write only once. Adds ETags, and answers "not modified" if the client has the current one."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        handle = super().get_route_handler()

        async def answer_with_tag(request: Request) -> Response:
            response = await handle(request)
            if request.method == "GET" and response.status_code == 200:
                response.headers["ETag"] = tag = f'"{blake2b(response.body, digest_size=12).hexdigest()}"'
                if tag in request.headers.get("if-none-match", ""):
                    return Response(status_code=304, headers={"ETag": tag})
            return response

        async def answer(request: Request) -> Response:
            if not request.headers.get(KEY):
                return await answer_with_tag(request)
            return await answer_once(request, f"{request.method} {self.path.removeprefix(PREFIX)}", answer_with_tag)

        return answer


class _Admission(HTTPBearer):
    """The checks of every request. They are one dependency, since FastAPI takes longer for each than they do."""

    async def __call__(self, request: HTTPConnection) -> None:
        await check_role(request, "reader")
        await check_text(request)


def build_router(name: str) -> APIRouter:
    """Return the router of a resource, readable with any valid token."""
    checks = [Depends(_Admission(scheme_name="HTTPBearer"))]
    path = f"{PREFIX}/{name}"
    return APIRouter(prefix=path, tags=[name], route_class=_Route, dependencies=checks, responses=ERRORS)
