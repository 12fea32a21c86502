"""Traces show calls, steps and changes of state as other nodes do."""

from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import pytest

from app.base.storage.saves import Saves
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from app.server.rpc.caller import Caller, Service
from app.server.rpc.chains import build_dev_chain, list_accounts
from app.server.rpc.traces import methods
from chain.scenario import build
from tests.app.server.rpc.conftest import meet

Call = Callable[..., Awaitable[Any]]
OUTER = "0x" + "c1" * 20
INNER = "0x" + "c2" * 20
HEIR = "0x" + "77" * 20
CALLS = {"tracer": "callTracer", "tracerConfig": {"withLog": True}}
LOG = "5f5fa0"
STORE_AND_RETURN = "602a5f55" + "602a5f52" + "60205ff3"  # 42, to slot 0 and to the caller
SAY_HI = "6308c379a060e01b5f52" + "6020600452" + "6002602452" + "61686960f01b604452" + "60645ffd"  # revert("hi")


def word(number: int) -> str:
    return f"0x{number:064x}"


def call_to(target: str, value: int = 0) -> str:
    return f"5f5f5f5f60{value:02x}73{target[2:]}5af150"


def delegate_to(target: str) -> str:
    return f"5f5f5f5f73{target[2:]}5af450"


@pytest.fixture
def ask(call: Call, tmp_path: Path) -> Call:
    """Ask a development chain."""
    host = SessionHost(Session(build(build_dev_chain(read_shipped_scenario("ethereum-dev")))), Saves(tmp_path / "dev"))
    teacher = meet(host, role="teacher")
    caller = Caller(Service(host, teacher.service.access, list_accounts()), 0, teacher.grant, {})
    return lambda method, *parameters: call(method, *parameters, caller=caller)


async def send(ask: Call, outer: str, inner: str = "", value: int = 0) -> str:
    """Call OUTER after giving it and INNER their code, and return the transaction's hash."""
    await ask("anvil_setCode", OUTER, "0x" + outer)
    await ask("anvil_setCode", INNER, "0x" + inner)
    return await ask("eth_sendTransaction", {"to": OUTER, "gas": hex(500_000), "value": hex(value)})


async def test_a_delegate_call_goes_from_the_proxy_to_its_implementation(ask: Call) -> None:
    sent = await send(ask, delegate_to(INNER), LOG + STORE_AND_RETURN, value=9)
    [inner] = (await ask("debug_traceTransaction", sent, CALLS))["calls"]
    assert (inner["type"], inner["from"], inner["to"], inner["value"]) == ("DELEGATECALL", OUTER, INNER, "0x9")
    assert inner["logs"][0]["address"] == OUTER
    top, flat = await ask("trace_transaction", sent)
    assert (top["subtraces"], top["traceAddress"], top["blockNumber"], top["transactionHash"]) == (1, [], 1, sent)
    action = {"callType": "delegatecall", "from": OUTER, "to": INNER, "value": "0x9", "input": "0x"}
    assert flat["action"] == action | {"gas": inner["gas"]}
    assert flat["result"] == {"gasUsed": inner["gasUsed"], "output": word(42)}


async def test_a_reverted_call_has_a_reason_and_no_logs(ask: Call) -> None:
    sent = await send(ask, LOG + call_to(INNER) + LOG, LOG + SAY_HI)
    top = await ask("debug_traceTransaction", sent, CALLS)
    assert [(log["position"], log["index"]) for log in top["logs"]] == [("0x0", "0x0"), ("0x1", "0x1")]
    [inner] = top["calls"]
    assert (inner["error"], inner["revertReason"]) == ("execution reverted", "hi")
    assert "logs" not in inner
    assert "logs" not in await ask("debug_traceTransaction", sent, {"tracer": "callTracer"})
    _, flat = await ask("trace_transaction", sent)
    assert (flat["error"], flat["result"]["output"]) == ("Reverted", inner["output"])


async def test_lists_self_destructs_and_calls_that_never_begin(ask: Call) -> None:
    create_empty = "5f5f5f5ff550"  # CREATE2 with the same salt
    code = call_to(INNER, value=2) + call_to(INNER, value=200) + create_empty * 2
    sent = await send(ask, code, f"73{HEIR[2:]}ff", value=9)
    _, _, destroyed, too_poor, created, collided = await ask("trace_transaction", sent)
    assert destroyed["action"] == {"address": INNER, "refundAddress": HEIR, "balance": "0x2"}
    assert destroyed["traceAddress"] == [0, 0]
    assert (too_poor["error"], too_poor["action"]["value"]) == ("Insufficient balance for transfer", hex(200))
    assert await ask("eth_getTransactionCount", created["result"]["address"]) == "0x1"
    assert (collided["action"]["creationMethod"], collided["result"]) == ("create2", None)


async def test_long_outputs_are_not_cut(ask: Call) -> None:
    sent = await send(ask, call_to(INNER), "6120005ff3")
    [inner] = (await ask("debug_traceTransaction", sent, CALLS))["calls"]
    assert inner["output"] == "0x" + "00" * 0x2000


async def test_steps_show_what_the_options_ask_for(ask: Call) -> None:
    sent = await send(ask, call_to(INNER), STORE_AND_RETURN)
    everything = {"enableMemory": True, "enableReturnData": True, "stepsTracing": True}
    steps = (await ask("debug_traceTransaction", sent, everything))["structLogs"]
    by_name = {step["op"]: step for step in steps}
    assert (by_name["SSTORE"]["storage"], by_name["SSTORE"]["gasCost"]) == ({word(0): word(42)}, 22_100)
    assert (by_name["MSTORE"]["memory"], by_name["RETURN"]["memory"]) == ([], [word(42)])
    assert (by_name["POP"]["returnData"], by_name["POP"]["stack"]) == (word(42), ["0x1"])
    first_inner = next(step for step in steps if step["depth"] == 2)
    assert by_name["CALL"]["gasCost"] == 2600 + first_inner["gas"]
    bare = await ask("debug_traceTransaction", sent, {"disableStack": True, "disableStorage": True})
    assert {name for step in bare["structLogs"] for name in step} == {"pc", "op", "gas", "gasCost", "depth", "refund"}
    assert (await ask("debug_traceCall", {"to": HEIR}))["structLogs"] == []


async def test_differences_of_state_include_the_fees(ask: Call) -> None:
    ada = (await ask("eth_accounts"))[0]
    await ask("anvil_setStorageAt", OUTER, "0x0", word(7))
    sent = await send(ask, STORE_AND_RETURN, value=9)
    balance = await ask("eth_getBalance", ada)
    options = {"tracer": "prestateTracer", "tracerConfig": {"diffMode": True, "disableCode": True}}
    difference = await ask("debug_traceTransaction", sent, options)
    assert difference["post"][OUTER] == {"balance": "0x9", "storage": {word(0): word(42)}}
    assert difference["pre"][OUTER]["storage"] == {word(0): word(7)}
    assert "code" not in difference["pre"][OUTER]
    assert difference["post"][ada] == {"balance": balance, "nonce": 1}
    changes = (await ask("trace_replayTransaction", sent, ["stateDiff"]))["stateDiff"]
    assert changes[OUTER]["storage"] == {word(0): {"*": {"from": word(7), "to": word(42)}}}
    assert (changes[ada]["balance"]["*"]["to"], changes[ada]["code"]) == (balance, "=")
    creation = await ask("trace_call", {"data": "0x" + STORE_AND_RETURN}, ["trace", "stateDiff"])
    assert creation["stateDiff"][creation["trace"][0]["result"]["address"]]["code"] == {"+": word(42)}


async def test_each_transaction_of_a_block_sees_those_before_it(ask: Call) -> None:
    await ask("evm_setAutomine", False)
    count = "5f54600101805f555f5260205ff3"  # returns ++storage[0]
    sent = [await send(ask, count), await ask("eth_sendTransaction", {"to": OUTER, "gas": hex(500_000)})]
    assert "pending" in (await ask("trace_transaction", sent[0]))["message"]
    await ask("evm_mine")
    traces = await ask("debug_traceBlockByNumber", "latest", CALLS)
    assert [(trace["txHash"], trace["result"]["output"]) for trace in traces] == [
        (sent[0], word(1)),
        (sent[1], word(2)),
    ]
    flat = await ask("trace_block", "latest")
    assert [row["result"]["output"] for row in flat] == [word(1), word(2)]
    assert await ask("debug_traceBlockByHash", flat[0]["blockHash"], CALLS) == traces
    assert await ask("trace_filter", {"toAddress": [OUTER], "after": 1, "count": 5}) == flat[1:]
    assert await ask("trace_filter", {"toAddress": [OUTER], "fromAddress": [HEIR], "mode": "intersection"}) == []
    replayed = await ask("trace_replayBlockTransactions", "latest", ["stateDiff"])
    assert replayed[1]["stateDiff"][OUTER]["storage"][word(0)]["*"] == {"from": word(1), "to": word(2)}


async def test_traces_the_payments_of_simulated_people(call: Call, host: SessionHost) -> None:
    rows = await call("trace_filter", {})
    assert len({row["transactionHash"] for row in rows}) > 1
    for row in rows[-3:]:
        transaction = await call("eth_getTransactionByHash", row["transactionHash"])
        top = await call("debug_traceTransaction", transaction["hash"], CALLS)
        assert (top["from"], top["value"]) == (transaction["from"], transaction["value"])
    assert "up to 10s" in (await call("debug_traceCall", {}, "latest", {"timeout": "1m"}))["message"]


@pytest.mark.parametrize(
    ("options", "named"),
    [
        ({"limit": 5}, "limit"),
        ({"tracer": "muxTracer"}, "muxTracer"),
        ({"tracer": "callTracer", "tracerConfig": {"diffMode": True}}, "diffMode"),
        ({"tracerConfig": {"withLog": True}}, "withLog"),
        ({"timeout": "soon"}, "soon"),
    ],
)
async def test_refuses_options_by_name(ask: Call, options: dict[str, Any], named: str) -> None:
    error = await ask("debug_traceCall", {"to": OUTER}, "latest", options)
    assert error["code"] == -32602
    assert named in error["message"]


async def test_limits_the_time_and_size_of_a_trace(ask: Call, monkeypatch: pytest.MonkeyPatch) -> None:
    await ask("anvil_setCode", OUTER, "0x5b5f56")  # loops for ever
    late = await ask("debug_traceCall", {"to": OUTER}, "latest", {"tracer": "callTracer", "timeout": "1ms"})
    assert "aborted after 0.001 seconds" in late["message"]
    monkeypatch.setattr(methods, "DEV_MEGABYTES", 1)
    assert "larger than 1 MB" in (await ask("debug_traceCall", {"to": OUTER}))["message"]
