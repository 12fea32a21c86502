"""The node, Try and the debugger agree on where and why a call fails, however it was compiled."""

import json
import re
from functools import partial
from pathlib import Path
from types import SimpleNamespace

import pytest

from app.run.contracts.contracts import ContractLibrary
from app.run.contracts.failures import explain_failure
from app.server.rpc.call_summary import ExecutedCall, summarise
from app.views.contracts.debugger_panels import describe_outcome
from app.views.contracts.solidity.toolchain import PINNED, get_toolchain
from chain.contracts.artifact import find_artifact, read_build
from chain.contracts.evm.host import Account, Context, MemoryHost
from chain.contracts.evm.message import Message
from chain.contracts.evm.transaction import execute_message

SOURCE = (Path(__file__).parents[3] / "chain/contracts/material/Failing.sol").read_text(encoding="utf-8")
CASES = [
    (number, found[1], int(found[2]), found[3].strip())
    for number, line in enumerate(SOURCE.splitlines(), 1)
    if (found := re.search(r"// (\w+) (\d+):(.*)", line))
]
LOST_VIA_IR = {("causes", argument) for argument in range(6, 11)}
"""These statements have no mapped code, or fail just like one that has none."""
CONTRACT = b"\x11" * 20


@pytest.mark.usefixtures("solidity")
@pytest.mark.parametrize("mode", ["plain", "optimized", "ir"])
async def test_names_the_line_and_the_cause(mode: str) -> None:
    outputs = {"*": {"*": ["abi", "evm.bytecode", "evm.deployedBytecode"]}}
    settings = {"optimizer": {"enabled": mode != "plain"}, "viaIR": mode == "ir", "outputSelection": outputs}
    request = {"language": "Solidity", "sources": {"Failing.sol": {"content": SOURCE}}, "settings": settings}
    built = read_build(request, await get_toolchain().run(json.dumps(request).encode(), PINNED))
    artifacts = {artifact.name: artifact for artifact in built}
    project = SimpleNamespace(find=partial(find_artifact, built), has_artifacts=True)
    abi = artifacts["Failing"].abi
    host = MemoryHost()
    host.set_account(CONTRACT, Account(1, 1))
    host.set_code(CONTRACT, artifacts["Failing"].runtime)
    assert CASES
    for line, function, argument, words in CASES:
        message = Message(b"\x22" * 20, CONTRACT, 10**7, 0, abi.get_function(function).encode_call([argument]))
        call = ExecutedCall(host, Context(), message, execute_message(host, Context(), message, write=False))
        printed = summarise(project, call)
        problem, location, _, debugger = explain_failure(*call, abi, ContractLibrary(artifacts))
        outcome = describe_outcome(debugger, None)
        assert all((words or " reason") in text for text in (printed, problem, outcome)), printed
        is_uncertain = mode == "ir" and (function, argument) in LOST_VIA_IR
        assert ["uncertain" in text for text in (printed, location, outcome)] == [is_uncertain] * 3, printed
        assert is_uncertain or (f"Failing.sol:{line}" in printed and f"line {line}:" in location), printed
