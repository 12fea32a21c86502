"""The page ``/docs``: Swagger UI, served from here.

Its files come from fastapi-offline. That package's own page has an inline script, which our policy refuses, and
absolute paths, which miss a proxy's sub-path. Like the description that it shows, the page needs no token.
"""

from importlib.resources import files
from typing import Final, Literal

from fastapi import APIRouter
from fastapi.responses import FileResponse

from app.server.routes.participants import POLICY
from app.web.files import STATIC

docs: Final = APIRouter(include_in_schema=False)


@docs.get("/docs")
async def get_docs() -> FileResponse:
    """Return the page."""
    return FileResponse(STATIC / "docs" / "docs.html", headers={"Content-Security-Policy": POLICY})


@docs.get("/web/swagger/{name}")
async def get_swagger_file(name: Literal["swagger-ui-bundle.js", "swagger-ui.css"]) -> FileResponse:
    """Return a file of Swagger UI."""
    return FileResponse(str(files("fastapi_offline") / "static" / name))
