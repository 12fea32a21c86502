"""The API's error format, and handlers that convert exceptions to it."""

import errno
import os
from collections.abc import Mapping
from contextlib import suppress
from typing import Any, Final

from fastapi.exceptions import RequestValidationError
from fastapi.responses import JSONResponse
from pydantic import BaseModel, Field
from starlette.exceptions import HTTPException
from starlette.requests import Request

from app.base.crash_report import OUT_OF_MEMORY
from app.base.formatting import plural, to_sentence
from app.base.storage.errors import MissingFile, StorageError
from app.base.storage.paths import get_home
from app.run.advice import explain_mistake
from app.run.saves.journal import NotStored
from chain.errors import ChainroomError, CommandRefused, InvalidAddress, InvalidInput, RuleBroken, SimulationFailed


class Refusal(InvalidInput):
    """An input error with a full sentence for the user, for one field of a form."""

    has_own_message = True

    def __init__(self, field: str, sentence: str) -> None:
        super().__init__(field, "", "")
        self.args = (sentence,)


class FewAnswers(CommandRefused):
    """A drill would close with so few answers that the teacher has to decide about them first."""

    def __init__(self, drill_id: str, story: str, count: int) -> None:
        few = f"Only {plural(count, 'student has', 'students have')} answered this drill on a phone: “{story}”"
        choice = "Its totals may give away who signed. Show them in the report, or discard the answers from phones?"
        super().__init__("command/few-answers", f"{few}\n\n{choice}")
        self.drill_id = drill_id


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


def explain_os_error(error: OSError) -> str:
    """Return what a failure of the machine means for a request."""
    reason = "its disk is full" if error.errno in (errno.ENOSPC, errno.EDQUOT) else error.strerror or str(error)
    if isinstance(error, NotStored):
        return f"This has been done, so don't repeat it. But the server can't save it yet: {reason}. It keeps trying."
    return f"The server can't do this at the moment: {reason}."


def _hide_folders(request: Request, text: str) -> str:
    """Return a message without the places of the server's files, which have the name of the computer's user."""
    for folder in request.app.state.host.saves.directory.absolute(), get_home().absolute():
        text = text.replace(f"{folder}{os.sep}", "").replace(str(folder), folder.name)
    return text


async def _list_fields(request: Request) -> list[str]:
    """Return the names in a request's path, query and body."""
    names = [*request.path_params, *(name for name in request.query_params if name != "token")]
    with suppress(ValueError, RuntimeError):  # it has no body, or one that is not JSON
        if isinstance(body := await request.json(), dict):
            names += body
            names += (name for inner in body.values() if isinstance(inner, dict) for name in inner)
    return names


async def _find_field(request: Request, error: InvalidInput | RuleBroken) -> str:
    """Return the field of the request that an error is about, or an empty string.

    The pages of a class also act on what is no field of their request, such as ``run``, ``node`` or a missing name.
    """
    subject = error.rule.partition("/")[2] if isinstance(error, RuleBroken) else error.thing
    if isinstance(error, Refusal) or "class" in getattr(request.scope.get("route"), "tags", ()):
        return subject
    names = await _list_fields(request)
    if isinstance(error, InvalidAddress):
        subject = "address"
    if subject in names:
        return subject
    return names[0] if len(names) == 1 and isinstance(error, InvalidInput) else ""


async def handle_error(request: Request, error: Any) -> JSONResponse:
    """Return the response to an exception of a kind in ``HANDLERS``."""
    if isinstance(error, HTTPException):
        return build_error(error.status_code, error.detail, headers=error.headers)
    if isinstance(error, RequestValidationError):
        problems = error.errors()[:5]
        is_json = "json" in request.headers.get("content-type", "") and problems[0]["type"] != "json_invalid"
        if problems[0]["loc"][0] == "body" and not is_json:
            return build_error(422, "The body must be valid JSON, sent with 'Content-Type: application/json'.")
        names = [name for name in problems[0]["loc"][1:] if isinstance(name, str)]  # not the places in a list
        return build_error(
            422,
            "; ".join(f"{problem['loc'][-1]}: {problem['msg']}" for problem in problems),
            field=names[-1] if names else "",
        )
    if isinstance(error, FewAnswers):
        problem = Problem(status=409, rule=error.rule, detail=error.message)
        return JSONResponse(problem.model_dump() | {"drill": error.drill_id}, problem.status)
    if isinstance(error, RuleBroken):
        return build_error(409, error.message, error.rule, field=await _find_field(request, error))
    if isinstance(error, SimulationFailed):
        return build_error(500, str(error))
    if isinstance(error, MemoryError):
        return build_error(503, OUT_OF_MEMORY)
    if isinstance(error, OSError):
        return build_error(503, explain_os_error(error))
    if isinstance(error, StorageError):
        return build_error(404 if isinstance(error, MissingFile) else 503, _hide_folders(request, str(error)))
    is_plain = isinstance(error, Refusal) or not isinstance(error, InvalidInput)
    detail = str(error) if is_plain else to_sentence(explain_mistake(error))
    field = await _find_field(request, error) if isinstance(error, InvalidInput) else ""
    return build_error(422, _hide_folders(request, detail), field=field)


HANDLERS: Final[dict[Any, Any]] = dict.fromkeys(
    (HTTPException, RequestValidationError, ChainroomError, OSError, MemoryError), handle_error
)
