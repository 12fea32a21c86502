"""The results of JSON-RPC match the run's tables, as seen by the node that is asked."""

from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

from app.base.storage.saves import Saves
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from chain.crypto.keccak import compute_keccak
from chain.scenario import apply_settings, build
from chain.simulation.commands import Partition
from chain.units import COIN
from tests.app.server.rpc.conftest import meet, run

Call = Callable[..., Awaitable[Any]]
TRANSFER = "0x" + compute_keccak(b"Transfer(address,address,uint256)").hex()


async def test_blocks_transactions_and_logs_are_consistent(host: SessionHost, call: Call) -> None:
    head = host.world.view(0).get_head()
    block = await call("eth_getBlockByNumber", "latest", False)
    assert (int(block["number"], 16), block["hash"]) == (head.height, "0x" + head.hash.hex())
    logs = await call("eth_getLogs", {"fromBlock": "earliest", "topics": [[TRANSFER]]})
    for log in logs:
        receipt = await call("eth_getTransactionReceipt", log["transactionHash"])
        assert log in receipt["logs"]
        transaction = await call("eth_getTransactionByHash", log["transactionHash"])
        assert transaction["blockHash"] == receipt["blockHash"] == log["blockHash"]
        full = await call("eth_getBlockByHash", log["blockHash"], True)
        assert full["transactions"][int(log["transactionIndex"], 16)] == transaction
        assert int(full["logsBloom"], 16) | int(receipt["logsBloom"], 16) == int(full["logsBloom"], 16)
    assert len(logs) > 1


async def test_reports_balances_in_wei(host: SessionHost, call: Call) -> None:
    address, units = next(iter(host.world.setup.allocations.items()))
    assert await call("eth_getBalance", "0x" + address.hex(), "earliest") == hex(units * 10**9)
    fees = await call("eth_feeHistory", 2, "0x1", [50])
    assert [int(fee, 16) for fee in fees["baseFeePerGas"][:2]] == [10 * COIN, 9 * COIN]
    payer = "0x" + address.hex()
    payment = {"from": payer, "to": "0x" + "11" * 20, "value": hex(7 * COIN)}
    value = hex(7 * COIN)
    assert (await call("debug_traceCall", payment, "latest", {"tracer": "callTracer"}))["value"] == value
    before = await call("debug_traceCall", payment, "latest", {"tracer": "prestateTracer"})
    assert before[payer]["balance"] == await call("eth_getBalance", payer)
    [block] = await call("eth_simulateV1", {"blockStateCalls": [{"calls": [payment]}], "traceTransfers": True})
    assert int(block["calls"][0]["logs"][0]["data"], 16) == 7 * COIN


async def test_calls_return_results_and_revert_data(host: SessionHost, call: Call) -> None:
    [log, *_] = await call("eth_getLogs", {"fromBlock": "0x0"})
    supply = {"to": log["address"], "data": "0x18160ddd"}
    assert await call("eth_call", supply, "latest") == "0x" + (100_000 * 10**18).to_bytes(32).hex()
    pay = "0xa9059cbb" + (bytes(31) + b"\1" + b"\1" * 32).hex()
    for method in ("eth_call", "eth_estimateGas"):
        error = await call(method, {"to": log["address"], "data": pay})
        assert error["code"] == 3
        assert bytes.fromhex(error["data"][2:])[:4] == compute_keccak(b"Error(string)")[:4]
        assert error["message"] == "execution reverted: more than there is"


async def test_blocks_are_safe_before_they_are_final(call: Call, tmp_path: Path) -> None:
    short = ["consensus.slots_per_epoch=4", "network.nodes=8"]
    session = Session(build(apply_settings(read_shipped_scenario("ethereum"), short), 5))
    run(host := SessionHost(session, Saves(tmp_path / "saves")), 300)
    blocks = [await call("eth_getBlockByNumber", tag, caller=meet(host)) for tag in ("finalized", "safe", "latest")]
    heights = [int(block["number"], 16) for block in blocks]
    assert 0 < heights[0] < heights[1] < heights[2]


async def test_two_sides_of_a_partition_see_two_chains(host: SessionHost, call: Call) -> None:
    await host.submit(Partition(groups=((0, 1, 2, 3, 4, 5),)))
    run(host, 300)
    here, there = [await call("eth_getBlockByNumber", "latest", caller=meet(host, node)) for node in (0, 11)]
    assert here["hash"] != there["hash"]
    assert await call("eth_getBlockByHash", there["hash"]) is None
    safe = await call("eth_getBlockByNumber", "safe")
    assert int(here["number"], 16) - int(safe["number"], 16) == host.world.consensus.depth - 1
