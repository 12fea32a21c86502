"""``chainroom dev`` in a project, and ``chainroom debug`` in a second terminal."""

import os
import re
import socket
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import httpx2
import pytest
from click.testing import CliRunner

from app.cli.root import cli
from tests.app.views.contracts.built_projects import CREATION, REVERT_LINE, build_with_foundry, encode_call
from tests.helpers.real_terminal import ROOT, Terminal


class Node:
    """A development chain in a process of its own."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self._lines = process.stdout or []
        self.port = re.findall(r":(\d+)", self.wait_for("Listening on"))[0]

    def wait_for(self, text: str) -> str:
        return next(line for line in self._lines if text in line)

    def ask(self, method: str, *parameters: Any, **headers: str) -> Any:
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        response = httpx2.post(f"http://127.0.0.1:{self.port}", json=request, headers=headers, timeout=None).json()
        return response.get("result") or response["error"]


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Node]:
    build_with_foundry(tmp_path / "project")
    environment = {**os.environ, "CHAINROOM_HOME": str(tmp_path / "home"), "PYTHONPATH": str(ROOT)}
    command = [sys.executable, "-m", "app", "dev", "--port", "0"]
    with subprocess.Popen(
        command, cwd=tmp_path / "project", env=environment, stdout=subprocess.PIPE, encoding="utf-8"
    ) as process:
        try:
            yield Node(process)
        finally:
            process.kill()


def explain(*arguments: str) -> str:
    result = CliRunner().invoke(cli, ["debug", *arguments])
    assert result.exit_code != 0
    return result.output


@pytest.mark.e2e
def test_opens_a_reverted_estimate_at_its_line(node: Node, tmp_path: Path) -> None:
    assert "No transaction has run a contract yet" in explain("last", "--port", node.port)
    assert "The node has no transaction 0x1111" in explain("0x" + "11" * 32, "--port", node.port)
    created = node.ask("eth_getTransactionReceipt", node.ask("eth_sendTransaction", {"data": CREATION}))
    sent = node.ask("eth_sendTransaction", {"to": created["contractAddress"], "data": encode_call("half", 3)})
    [as_ape_asks] = node.ask("trace_transaction", sent)
    as_brownie_asks = node.ask("debug_traceTransaction", sent, {"disableStorage": True, "enableMemory": True})
    assert as_ape_asks["result"]["output"] == as_brownie_asks["returnValue"] == f"0x4e487b71{1:064x}"
    node.ask("eth_estimateGas", {"to": created["contractAddress"], "data": encode_call("take", 999)})
    assert f"Ledger.take(999) reverted at Ledger.sol:{REVERT_LINE}: Poor(" in node.wait_for("eth_estimateGas")
    assert "on its own machine" in node.ask("chainroom_debug", Origin="http://localhost:3000")["message"]
    terminal = Terminal(tmp_path / "home", "debug", "last", "--port", node.port)
    try:
        terminal.wait_for("a gas estimate")
        terminal.wait_for("if (has < amount) revert Poor(")
        terminal.press("2")  # there is no chain to show
        terminal.press("h")
        terminal.wait_for("Run one opcode")
        terminal.press("\x1b")
        terminal.wait_until(lambda shown: "Run one opcode" not in shown and "revert Poor" in shown, "the help stays")
        terminal.press("\x1b")
        assert terminal.leave() == 0
    finally:
        terminal.close()


def test_says_how_to_debug_a_served_run_instead_of_asking_for_a_token(serve) -> None:
    port = serve("workshop", "--nodes", "1").url.rpartition(":")[2]
    advice = " ".join(explain("last", "--port", port).split())
    assert "Only a development chain" in advice
    assert advice.endswith("can call debug_traceTransaction.")


def test_says_when_no_node_is_running_or_the_hash_is_incomplete() -> None:
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        port = str(unused.getsockname()[1])
        assert f"No node is running on port {port}" in explain("--port", port)
        assert "64 hexadecimal digits" in explain("0x1234", "--port", port)
