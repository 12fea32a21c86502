"""Each flag of ``chainroom dev`` takes effect, or is refused by name."""

import json
import shutil
from collections.abc import Callable
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from tests.app.server.rpc.conftest import Node

PHRASE = "abandon " * 11 + "about"
FIRST_ACCOUNT = "0x9858effd232b4033e47d90003d41ec34ecaeda94"
STRANGER = "0x" + "77" * 20
LARGE_CONTRACT = "0x6170005ff3" + "00" * 50_000
"""Leaves 28 672 bytes of code. The initcode is over its limit, too."""


def test_the_flags_shape_the_chain_and_a_saved_one_continues(start_node: Callable[..., Node], tmp_path: Path) -> None:
    node = start_node(
        *("-a", "2", "--balance", "50000000", "-m", PHRASE, "--derivation-path", "m/44'/60'/0'/0"),
        *("--chain-id", "1337", "--gas-limit", "40000000", "--base-fee", "7", "--gas-price", "9"),
        *("--timestamp", "1900000000", "--hardfork", "prague", "--host", "127.0.0.1", "--steps-tracing"),
        *("--no-mining", "--disable-code-size-limit", "--auto-impersonate"),
    )
    ada, ben = node.ask("eth_accounts")
    assert (ada, node.ask("eth_getBalance", ben)) == (FIRST_ACCOUNT, hex(50_000_000 * 10**18))
    assert (node.ask("eth_chainId"), node.ask("eth_gasPrice")) == (hex(1337), "0x9")
    assert node.ask("anvil_nodeInfo")["hardFork"] == "Prague"
    assert node.ask("eth_getBlockByNumber", "earliest")["timestamp"] == hex(1_900_000_000)
    node.ask("anvil_setBalance", STRANGER, hex(10**18))
    created = node.ask("eth_sendTransaction", {"from": STRANGER, "data": LARGE_CONTRACT})
    assert node.ask("eth_getTransactionReceipt", created) is None
    node.ask("evm_mine")
    contract = node.ask("eth_getTransactionReceipt", created)["contractAddress"]
    assert len(node.ask("eth_getCode", contract)) == 2 + 2 * 0x7000
    block = node.ask("eth_getBlockByNumber", "latest")
    assert (block["gasLimit"], block["baseFeePerGas"]) == (hex(40_000_000), "0x7")

    node.process.terminate()
    node.process.wait()
    printed = node.output.read_text(encoding="utf-8")
    assert "Teacher" not in printed
    assert "dev last" in printed
    key = "1ab42cc412b618bdea3a599e3c9bae199ebf030895b039e9db1e30dafb12b727"
    written = printed + "".join(path.read_text(encoding="utf-8") for path in tmp_path.glob("home/saves/*.json"))
    assert "abandon" not in written
    assert key not in written

    node = start_node("last", "-m", PHRASE, "--block-time", "0.05")
    assert node.ask("eth_getBlockByNumber", "0x1")["hash"] == block["hash"]
    assert node.ask("anvil_getAutomine") is False
    node.wait_until(lambda: int(node.ask("eth_blockNumber"), 16) > 3)


def test_every_command_finds_a_killed_first_chain_as_last(start_node: Callable[..., Node], tmp_path: Path) -> None:
    node = start_node()
    node.ask("anvil_mine", 5)

    def has_all_blocks(journal: Path) -> bool:
        whole_lines = journal.read_bytes().rpartition(b"\n")[0]
        return whole_lines.count(b'"command":"mine-block"') >= 5

    node.wait_until(lambda: any(map(has_all_blocks, tmp_path.glob("home/saves/*.journal"))))
    node.process.kill()
    node.process.wait()
    commands = (["saves", "show", "last"], ["analyse", "last"], ["saves", "export", "last", str(tmp_path / "a.json")])
    for number, command in enumerate(commands):
        saves = shutil.copytree(tmp_path / "home/saves", tmp_path / f"saves-{number}")
        result = CliRunner().invoke(cli, [*command, "--saves", str(saves)])
        assert result.exit_code == 0, result.output

    node = start_node("last")
    assert node.ask("eth_blockNumber") == "0x5"
    assert "ended unexpectedly continues" in node.output.read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("flags", "reason"),
    [
        (["--fork-url", "http://127.0.0.1:1"], "--fork-url is not supported: chainroom does not fork"),
        (["--ipc"], "--ipc"),
        (["--chain-id", "1"], "mainnet"),
        (["--hardfork", "london"], "--hardfork"),
        (["--no-mining", "-b", "2"], "exclude each other"),
        (["split-and-heal", "--balance", "0"], "--balance only applies to a new chain"),
        (["--host", "somewhere"], "--host"),
        (["--derivation-path", "m/0"], "--derivation-path must be an Ethereum path"),
        (["-m", "abandon " * 12], "checksum"),
    ],
)
def test_refuses_a_flag_that_cannot_take_effect(flags: list[str], reason: str) -> None:
    result = CliRunner().invoke(cli, ["dev", "-p", "0", *flags])
    assert result.exit_code != 0
    assert reason in result.output
    assert "abandon abandon" not in result.output


def test_answers_the_question_for_its_version_that_ape_asks() -> None:
    result = CliRunner().invoke(cli, ["dev", "--version"])
    assert (result.exit_code, result.output.split()[0]) == (0, "chainroom")


def test_tells_ignition_when_the_chain_is_a_new_one(start_node) -> None:
    def ask_as(user_agent: str) -> dict:
        body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "hardhat_metadata"})
        node.connection.request("POST", "/", body, {"Content-Type": "application/json", "User-Agent": user_agent})
        return json.load(node.connection.getresponse())

    node = start_node("--timestamp", "1800000000")
    first = ask_as("Hardhat 3.18.0")["result"]["instanceId"]
    assert "--chain-id 1337" in ask_as("hardhat 2.29.0")["error"]["message"]
    node.ask("evm_mine")
    assert node.ask("hardhat_metadata")["instanceId"] == first
    node.ask("hardhat_reset")
    assert node.ask("hardhat_metadata")["instanceId"] != first
    assert start_node("--timestamp", "1800000000").ask("hardhat_metadata")["instanceId"] != first
