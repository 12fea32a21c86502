"""The console names what happens in a project's terms, and remembers it for the debugger."""

import json
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

import msgspec
import pytest

from app.base.storage.saves import Saves
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from app.server.rpc.caller import Caller, Service
from app.server.rpc.chains import CREATE2, build_dev_chain, list_accounts
from app.server.rpc.console import Console
from app.views.contracts.captured_call import CapturedCall
from app.views.contracts.project import BuiltProject
from chain.scenario import build
from tests.app.server.rpc.conftest import meet
from tests.app.views.contracts.built_projects import CREATION, REVERT_LINE, build_with_foundry, encode_call, write

Call = Callable[..., Awaitable[Any]]
ADA = "0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266"
LEDGER = "0x5FbDB2315678afecb367f032d93F642f64180aa3"
TAKE = {"from": ADA, "to": LEDGER, "data": encode_call("take", 999)}
REVERTED = f"Ledger.take(999) reverted at Ledger.sol:{REVERT_LINE}: Poor(who={ADA}, has=0, needs=999)"


@pytest.fixture
def host(tmp_path: Path) -> SessionHost:
    return SessionHost(Session(build(build_dev_chain(read_shipped_scenario("ethereum-dev")))), Saves(tmp_path / "dev"))


@pytest.fixture
def lines() -> list[str]:
    return []


@pytest.fixture
async def ask(call: Call, host: SessionHost, lines: list[str], tmp_path: Path) -> Call:
    """Ask a node in a Foundry project, whose contract has been deployed."""
    build_with_foundry(tmp_path)
    teacher = meet(host, role="teacher")
    service = Service(
        host, teacher.service.access, list_accounts(), console=Console(lines.append, BuiltProject(tmp_path))
    )
    caller = Caller(service, 0, teacher.grant, {}, is_local=True)
    await call("eth_sendTransaction", {"data": CREATION}, caller=caller)
    return lambda method, *parameters: call(method, *parameters, caller=caller)


async def capture(ask: Call, key: str | None = None) -> CapturedCall:
    return msgspec.json.decode(json.dumps(await ask("chainroom_debug", key)), type=CapturedCall)


async def test_names_deployments_calls_and_reverts(ask: Call, lines: list[str]) -> None:
    assert lines[-1] == f'  Ledger("Books", 7) deployed at {LEDGER}'
    await ask("eth_call", {"to": LEDGER, "data": encode_call("title")})
    assert lines[-1].endswith(' gas  Ledger.title() returned "Books"')
    for method in ("eth_estimateGas", "eth_call"):
        await ask(method, TAKE)
        assert lines[-1] == f"{method}  {REVERTED}"
    await ask("eth_sendTransaction", TAKE)
    assert lines[-2].endswith(" gas  failed")
    assert lines[-1] == f"  {REVERTED}"


async def test_explains_reverts_that_have_no_reason(ask: Call, lines: list[str]) -> None:
    clone = "0x" + "c1" * 20
    await ask("anvil_setCode", clone, f"0x363d3d373d3d3d363d73{LEDGER[2:]}5af43d82803e903d91602b57fd5bf3")  # EIP-1167
    starved = {"to": clone, "data": encode_call("less(uint256)", 5), "gas": hex(30_000)}
    for request, reason in [
        (TAKE | {"value": "0x1"}, ": Ledger.take is not payable"),
        (TAKE | {"data": "0x12345678"}, ": Ledger has no function 0x12345678"),
        (TAKE | {"data": "0x"}, ": Ledger has no receive function"),
        (starved, ": out of gas (through a proxy)"),
    ]:
        await ask("eth_call", request)
        assert lines[-1].endswith(reason)


async def test_does_not_print_hardhats_probe(ask: Call, lines: list[str]) -> None:
    assert "message" in await ask("hardhat_metadata", *range(9))
    assert "deployed at" in lines[-1]


async def test_names_contracts_behind_proxies_and_from_factories(ask: Call, lines: list[str]) -> None:
    clone = "0x" + "c1" * 20
    await ask("anvil_setCode", clone, f"0x363d3d373d3d3d363d73{LEDGER[2:]}5af43d82803e903d91602b57fd5bf3")  # EIP-1167
    await ask("eth_estimateGas", TAKE | {"to": clone})
    assert lines[-1] == f"eth_estimateGas  {REVERTED} (through a proxy)"
    await ask("eth_sendTransaction", {"to": CREATE2.address, "data": "0x" + "00" * 32 + CREATION[2:]})
    assert lines[-1].startswith("  Ledger deployed at 0x")


async def test_names_code_with_a_linked_library(ask: Call, lines: list[str], tmp_path: Path) -> None:
    unlinked = "0x73__$" + "ab" * 17 + "$__50" + "5b" * 80
    write(tmp_path / "out" / "Vault.sol" / "Vault.json", {"abi": [], "bytecode": {"object": unlinked}})
    await ask("eth_sendTransaction", {"data": f"0x73{LEDGER[2:]}50" + "5b" * 80})
    assert lines[-1].startswith("  Vault() deployed at 0x")


async def test_prints_a_pending_transaction_again_when_it_is_mined(ask: Call, lines: list[str]) -> None:
    await ask("evm_setAutomine", False)
    sent = await ask("eth_sendTransaction", TAKE)
    assert lines[-1] == f"eth_sendTransaction  {sent}  pending"
    assert "still pending" in (await ask("chainroom_debug", sent))["message"]
    await ask("evm_mine")
    assert (await capture(ask)).summary == REVERTED
    assert lines[-2].startswith(f"mined  {sent}  block 2")
    assert lines[-1] == f"  {REVERTED}"


async def test_the_last_thing_to_debug_is_a_transaction_or_a_later_failure(ask: Call) -> None:
    await ask("eth_call", {"to": LEDGER, "data": encode_call("title")})
    await ask("eth_call", {"to": LEDGER, "data": "0x01ffc9a7"})  # a wallet asks for supportsInterface
    paid = await ask("eth_sendTransaction", {"to": ADA, "value": "0x1"})
    assert "plain payment" in (await ask("chainroom_debug", paid))["message"]
    assert (await capture(ask)).title.endswith("in block 1")
    await ask("eth_estimateGas", TAKE)
    captured = await capture(ask)
    debugger = captured.open_debugger()
    assert captured.title.startswith("a gas estimate")
    assert debugger.trace.result == captured.result
    assert getattr(debugger.find_span(debugger.index), "line", 0) == REVERT_LINE
    await ask("eth_sendTransaction", TAKE)
    await ask("eth_call", TAKE)  # as clients do to learn the reason
    assert (await capture(ask)).title.endswith("in block 3")


async def test_the_last_transaction_is_the_latest_in_the_chain(ask: Call, monkeypatch: pytest.MonkeyPatch) -> None:
    put = {"to": LEDGER, "data": encode_call("put", 1)}
    note = Console.note

    async def note_after_the_next(console: Console, caller: Caller, method: str, result: Any) -> None:
        monkeypatch.setattr(Console, "note", note)
        await ask("eth_sendTransaction", TAKE)
        await note(console, caller, method, result)

    monkeypatch.setattr(Console, "note", note_after_the_next)
    await ask("eth_sendTransaction", put)
    assert (await capture(ask)).summary == REVERTED


async def test_a_transaction_can_be_debugged_after_the_chain_is_reverted(ask: Call) -> None:
    snapshot = await ask("evm_snapshot")
    await ask("eth_sendTransaction", {"to": LEDGER, "data": encode_call("put", 1), "value": "0x5"})
    sent = await ask("eth_sendTransaction", TAKE)
    await ask("evm_revert", snapshot)
    assert (await capture(ask, sent)).summary == REVERTED.replace("has=0", "has=5")
    assert "has no transaction" in (await ask("chainroom_debug", "0x" + "11" * 32))["message"]
