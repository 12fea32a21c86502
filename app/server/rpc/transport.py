"""JSON-RPC 2.0 over HTTP POST and WebSocket, with batches and limits.

Requests run in the server's event loop, which gets control back after each response, so that large batches don't block
other clients.
"""

import asyncio
from collections.abc import Callable
from inspect import isawaitable
from typing import Any, Final

import msgspec
from fastapi import APIRouter, Request, Response, WebSocket, WebSocketDisconnect
from starlette.exceptions import HTTPException
from starlette.requests import HTTPConnection

from app.base.commands import NOW_KEY, name_key
from app.base.crash_report import OUT_OF_MEMORY
from app.server.authentication import ROLES, Grant, Role, read_grant
from app.server.errors import build_rpc_error, explain_os_error
from app.server.monitor import log
from app.server.routes.websockets import PATIENCE_S
from app.server.rpc import values
from app.server.rpc.anvil_methods import TROUBLE
from app.server.rpc.caller import Caller, Service
from app.server.rpc.calls import CALLING
from app.server.rpc.debugging import DEBUGGING
from app.server.rpc.event_logs import FOLLOWING, Follower
from app.server.rpc.reading import READING
from app.server.rpc.sending import SENDING
from app.server.rpc.traces.methods import TRACING
from app.server.rpc.values import RpcError
from chain.errors import ChainroomError, InvalidInput, RuleBroken, describe_error

MAX_REQUESTS: Final = 1000
"""Maximum number of requests in a batch. Source: go-ethereum, BatchRequestLimit."""
MAX_BYTES: Final = 16 * 1024 * 1024
"""Response size of a batch after which its remaining requests are refused."""
METHODS: Final[dict[Role, values.Methods]] = {
    "reader": READING | FOLLOWING | CALLING | TRACING,
    "participant": SENDING,
    "teacher": DEBUGGING | TROUBLE,
}
"""Methods by the role that they require."""
ABSENT: Final = {
    "eth_getProof": "state roots commit to chainroom's own kind of tree, which Ethereum's tools can't verify",
    "anvil_setChainId": "start the chain with chainroom dev --chain-id …",
    "anvil_setRpcUrl": "chainroom does not fork other chains",
}
"""Why this server lacks some methods that Anvil has."""
FAMILIAR: Final = {
    "ledger/nonce": "nonce too low: ",
    "ledger/balance": "insufficient funds for gas * price + value: ",
    "evm/balance": "insufficient funds for transfer: ",
    "ledger/fee-cap": "max fee per gas less than block base fee: ",
    "mempool/known": "already known: ",
    "mempool/replacement": "replacement transaction underpriced: ",
}
"""go-ethereum's error prefixes by rule. Client libraries match on them."""
NOT_DEBUGGABLE: Final = (
    "Only a development chain can be debugged this way. "
    "Stop this server, open its run with 'chainroom play last' and the same --saves, if any, "
    f"press {NOW_KEY} to reach its end, find the transaction with {name_key('go.find')}, "
    f"and press {name_key('page.debug')}. "
    "While it runs, Ethereum tools with a token can call debug_traceTransaction."
)
rpc: Final = APIRouter(include_in_schema=False)


def _find_method(caller: Caller, name: Any) -> Callable[..., Any]:
    """Return a method by name. Raises RpcError if it is unknown, forbidden or over the rate limit."""
    service = caller.service
    grant = caller.grant
    count = caller.service.host.world.node_count
    if name in DEBUGGING and not service.keys:  # no token would help
        raise RpcError(NOT_DEBUGGABLE)
    if grant is None:
        raise RpcError("missing or invalid token; add one to the URL: /rpc?token=…")
    if not service.keys and (wait_s := service.access.rate_limit.count(grant)):
        raise RpcError(f"too many requests with this token: wait {wait_s:.1f} s", values.TOO_MUCH)
    if caller.node >= count:
        raise RpcError(f"node {caller.node} does not exist; nodes are 0 to {count - 1}")
    role = next((role for role, methods in METHODS.items() if name in methods), None)
    if role is None:
        why = f": {ABSENT[name]}" if name in ABSENT else ""
        raise RpcError(f"the method {name[:80]} does not exist or is not available{why}", values.UNKNOWN_METHOD)
    if ROLES.index(grant.role) < ROLES.index(role):
        raise RpcError(f"this method requires the role {role}; your token has the role {grant.role}")
    return METHODS[role][name]


async def _run(caller: Caller, request: Any) -> Any:
    """Run a request and return its result, or the RpcError that explains why there is none."""
    name = parameters = None
    if isinstance(request, dict):
        name = request.get("method")
        parameters = request.get("params")
    is_known = isinstance(name, str) and request.get("jsonrpc", "2.0") == "2.0"
    if not is_known or not isinstance(parameters, list | dict | None) or _get_id(request) != request.get("id"):
        return RpcError("a request needs jsonrpc, id, method and an array of params", values.INVALID_REQUEST)
    try:
        function = _find_method(caller, name)
        if isinstance(parameters, dict):
            raise RpcError("params must be an array, in the order of the method", values.INVALID_PARAMETERS)
        result = function(caller, *values.read_parameters(function, parameters or []))
        return await result if isawaitable(result) else result
    except RpcError as error:
        return error
    except OSError as error:
        return RpcError(explain_os_error(error))
    except (ChainroomError, msgspec.ValidationError) as error:
        is_input = isinstance(error, InvalidInput | msgspec.ValidationError)
        code = values.INVALID_PARAMETERS if is_input else values.REFUSED
        prefix = FAMILIAR.get(error.rule, "") if isinstance(error, RuleBroken) else ""
        return RpcError(f"{prefix}{describe_error(error)}", code)


def _get_id(request: Any) -> str | int | float | None:
    key = request.get("id") if isinstance(request, dict) else None
    return key if isinstance(key, str | int | float) and not isinstance(key, bool) else None


def _write(**members: Any) -> bytes:
    return msgspec.json.encode({"jsonrpc": "2.0", **members})


def _refuse(error: RpcError, request: Any = None) -> bytes:
    about = {"code": error.code, "message": str(error)} | ({} if error.data is None else {"data": error.data})
    return _write(id=_get_id(request), error=about)


async def _answer_one(caller: Caller, request: Any) -> bytes:
    """Return the response to a request, or no bytes for a notification."""
    is_notification = isinstance(request, dict) and isinstance(request.get("method"), str) and "id" not in request
    try:
        result = await _run(caller, request)
        if caller.service.console is not None and isinstance(request, dict):
            await caller.service.console.note(caller, str(request.get("method")), result)
        response = result if isinstance(result, RpcError) else values.write(result)
    except MemoryError:
        response = RpcError(OUT_OF_MEMORY, values.TOO_MUCH)
    except Exception:
        log.exception("JSON-RPC: %s", request.get("method"))
        response = RpcError("internal error: a bug in chainroom; see --log for details", values.BUG)
    if is_notification:
        return b""
    return _refuse(response, request) if isinstance(response, RpcError) else _write(id=request["id"], result=response)


async def answer(caller: Caller, body: bytes | str) -> bytes:
    """Return the response to a request or batch, or no bytes if there are only notifications."""
    try:
        asked = msgspec.json.decode(body)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        return _refuse(RpcError(f"invalid JSON: {error}", values.PARSE_ERROR))
    if not isinstance(asked, list):
        return await _answer_one(caller, asked)
    if not 1 <= len(asked) <= MAX_REQUESTS:
        return _refuse(RpcError(f"a batch must have 1 to {MAX_REQUESTS} requests", values.INVALID_REQUEST))
    answers = []
    size = 0
    refusal = RpcError("batch response too large; send fewer requests", values.TOO_MUCH)
    for request in asked:
        is_short = size < MAX_BYTES
        answers.append(await _answer_one(caller, request) if is_short else _refuse(refusal, request))
        size += len(answers[-1])
        await asyncio.sleep(0)
    return b"[" + b",".join(filter(None, answers)) + b"]" if any(answers) else b""


def meet(connection: HTTPConnection, subscriptions: dict[str, Follower] | None = None) -> Caller:
    """Return the caller behind a request or WebSocket."""
    service: Service = connection.app.state.service
    grant = Grant("teacher", "developer") if service.keys else read_grant(connection)
    peer = connection.client.host if connection.client else ""
    is_local = peer.startswith(("127.", "::ffff:127.")) or peer == "::1"
    is_page = any(name == b"origin" for name, _ in connection.scope["headers"])
    node = connection.path_params.get("node", 0)
    user_agent = connection.headers.get("user-agent", "")
    return Caller(service, node, grant, subscriptions, is_local=is_local and not is_page, user_agent=user_agent)


@rpc.post("/")
@rpc.post("/rpc")
@rpc.post("/rpc/{node:int}")
@rpc.post("/rpc/n{node:int}")
async def ask(request: Request) -> Response:
    """Answer a request or batch sent by POST."""
    try:
        body = await request.body()
    except HTTPException as error:  # a chunked body over the size limit
        return build_rpc_error(error.status_code, error.detail)
    found = await answer(meet(request), body)
    return Response(found, 200 if found else 204, media_type="application/json")


@rpc.websocket("/")
@rpc.websocket("/rpc")
@rpc.websocket("/rpc/{node:int}")
@rpc.websocket("/rpc/n{node:int}")
async def talk(socket: WebSocket) -> None:
    """Answer requests over a WebSocket and push subscription updates."""
    await socket.accept()
    caller = meet(socket, subscriptions := dict[str, Follower]())
    confirmed = set[str]()

    async def send(frame: bytes) -> None:
        async with asyncio.timeout(PATIENCE_S):
            await socket.send_text(frame.decode())

    async def hear() -> None:
        while (message := await socket.receive())["type"] != "websocket.disconnect":
            if found := await answer(caller, message.get("text") or message.get("bytes") or b""):
                await send(found)
            confirmed.update(subscriptions)  # a client must get the subscription ID before its first update
            await asyncio.sleep(0)
        raise WebSocketDisconnect

    async def send_news() -> None:
        while True:
            await caller.service.host.wait()
            for key, follower in [
                subscription for subscription in subscriptions.items() if subscription[0] in confirmed
            ]:
                for news in follower.read(caller.read_chain()):
                    about = {"subscription": key, "result": values.write(news)}
                    await send(_write(method="eth_subscription", params=about))

    try:
        async with asyncio.TaskGroup() as both:
            both.create_task(hear())
            both.create_task(send_news())
    except* RuntimeError, TimeoutError, WebSocketDisconnect:
        pass
