"""The API's error format, and handlers that convert exceptions to it."""

import errno
from collections.abc import Mapping
from typing import Any, Final

from fastapi.exceptions import RequestValidationError
from fastapi.responses import JSONResponse
from pydantic import BaseModel, Field
from starlette.exceptions import HTTPException
from starlette.requests import Request

from app.base.crash_report import OUT_OF_MEMORY
from app.base.formatting import to_sentence
from app.base.storage.errors import MissingFile, StorageError
from app.run.advice import explain_mistake
from app.run.journal import NotStored
from chain.errors import ChainroomError, InvalidInput, RuleBroken, SimulationFailed


class Refusal(InvalidInput):
    """An input error with a full sentence for the user, for one field of a form."""

    def __init__(self, field: str, sentence: str) -> None:
        super().__init__(field, "", "")
        self.args = (sentence,)


class Problem(BaseModel):
    """Why a request failed."""

    status: int = Field(examples=[409])
    rule: str = Field(examples=["ledger/nonce"], description="The chain rule that refused it, if any.")
    detail: str
    field: str = Field(default="", examples=["amount"], description="The invalid field of the request, if known.")


def build_error(
    status: int, detail: str, rule: str = "", headers: Mapping[str, str] | None = None, field: str = ""
) -> JSONResponse:
    """Return an error response."""
    return JSONResponse(Problem(status=status, rule=rule, detail=detail, field=field).model_dump(), status, headers)


def build_rpc_error(status: int, detail: str) -> JSONResponse:
    """Return an error response for JSON-RPC."""
    return JSONResponse({"jsonrpc": "2.0", "id": None, "error": {"code": -32600, "message": detail}}, status)


def _explain_os_error(error: OSError) -> str:
    reason = "its disk is full" if error.errno in (errno.ENOSPC, errno.EDQUOT) else error.strerror or str(error)
    if isinstance(error, NotStored):
        return f"This has been done, so don't repeat it. But the server can't save it yet: {reason}. It keeps trying."
    return f"The server can't do this at the moment: {reason}."


async def _handle_error(request: Request, error: Any) -> JSONResponse:
    if isinstance(error, HTTPException):
        return build_error(error.status_code, error.detail, headers=error.headers)
    if isinstance(error, RequestValidationError):
        problems = error.errors()[:5]
        is_json = "json" in request.headers.get("content-type", "") and problems[0]["type"] != "json_invalid"
        if problems[0]["loc"][0] == "body" and not is_json:
            return build_error(422, "The body must be valid JSON, sent with 'Content-Type: application/json'.")
        return build_error(
            422,
            "; ".join(f"{problem['loc'][-1]}: {problem['msg']}" for problem in problems),
            field=str(problems[0]["loc"][-1]),
        )
    if isinstance(error, RuleBroken):
        return build_error(409, error.message, error.rule, field=error.rule.partition("/")[2])
    if isinstance(error, SimulationFailed):
        return build_error(500, str(error))
    if isinstance(error, MemoryError):
        return build_error(503, OUT_OF_MEMORY)
    if isinstance(error, OSError):
        return build_error(503, _explain_os_error(error))
    if isinstance(error, StorageError):
        return build_error(404 if isinstance(error, MissingFile) else 503, str(error))
    is_plain = isinstance(error, Refusal) or not isinstance(error, InvalidInput)
    detail = str(error) if is_plain else to_sentence(explain_mistake(error))
    return build_error(422, detail, field=error.thing if isinstance(error, InvalidInput) else "")


HANDLERS: Final[dict[Any, Any]] = dict.fromkeys(
    (HTTPException, RequestValidationError, ChainroomError, OSError, MemoryError), _handle_error
)
