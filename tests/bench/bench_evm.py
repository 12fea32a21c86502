"""Contracts: processor time as a multiple of revm's, and of Anvil's for whole transactions. Linux only.

Run it by hand::

    python tests/bench/bench_evm.py [calls | short-calls] [transactions] [--anvil FILE] [--only TEXT]

It gets solc, Anvil and Uniswap's compiled contracts from npm, and pyrevm with uv, in the versions below. Both sides of
a comparison run in turns, so that other work on the machine matters little. Each row has the median and the range of
the turns' ratios, and the ratio of an earlier first turn, in which chainroom also translates the contracts.
"""

import argparse
import http.client
import json
import os
import platform
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from statistics import median
from typing import Any

from bench_interface import CHAINROOM, ROOT

from app.server.rpc.chains import list_accounts
from app.views.contracts.compiler import compile_vyper
from chain.contracts.abi import encode_arguments, read_abi
from chain.contracts.ethereum_transaction import EthereumEnvelope, sign_ethereum
from chain.contracts.evm import Account, Context, MemoryHost, Message, execute_message
from chain.crypto.keccak import compute_keccak
from chain.units import Address

REVM = ("--python", "3.12", "--with", "pyrevm==0.3.7")
SOLC = "solc@0.8.28"
ANVIL = f"@foundry-rs/anvil-linux-{'arm64' if platform.machine() == 'aarch64' else 'amd64'}@1.7.1"
V2_CORE = "@uniswap/v2-core@1.0.1"
V2_PERIPHERY = "@uniswap/v2-periphery@1.1.0-beta.0"
V3_CORE = "@uniswap/v3-core@1.0.1"
V3_PERIPHERY = "@uniswap/v3-periphery@1.4.4"
PACKAGES = Path.home() / ".cache" / "chainroom-bench"
SOURCES = Path(__file__).parent / "contracts"
TURNS = 5
TRANSACTIONS = 30
"""Per turn."""
ORDINARY = {
    "Sorting": 1500,
    "UnalignedSorting": 1500,
    "FixedPoint": 500,
    "Recursion": 200,
    "Text": 1000,
    "Token": 3000,
    "Heap": 1500,
    "ExternalCalls": 2000,
    "arithmetic": 30_000,
    "branch": 30_000,
    "array": 30_000,
    "mapping": 10_000,
    "internal_call": 30_000,
    "signed": 10_000,
}
ALLOCATING = {"Vectors": 5000, "Encoding": 5000, "HashChain": 20_000, "Sha256Chain": 2000, "copied_array": 5000}
"""The argument of each contract of Workloads.sol, and of each function of workloads.vy.

The hash chain is longer than the cache of hashes, so that a later turn gains nothing from an earlier one.
"""
LONG_CALLS = {
    "ordinary code (target: none above 8, median 5)": ORDINARY,
    "allocating, copying, hashing (target: 12)": ALLOCATING,
    "creating contracts": {"Factory": 60},
}
SHORT_CALLS = {"short calls": {name: argument // 50 for name, argument in ORDINARY.items()}}
"""Measured in a process of their own, since long calls would leave the contracts translated."""
COMPILE = """
const compile = require(process.argv[1]).cwrap("solidity_compile", "string", ["string", "number", "number"]);
process.stdout.write(compile(require("fs").readFileSync(0, "utf8"), 0, 0));
"""
CALLER = Address(b"\xaa" * 20)
CONTRACT = Address(b"\xc1" * 20)
DEADLINE = 2**40
Turn = Callable[[], tuple[float, int]]
"""Does some work, and returns its processor seconds and its gas."""


def get_package(package: str) -> Path:
    """Return the folder of an npm package, and download it the first time."""
    folder = PACKAGES / package.replace("/", "-")
    if not (folder / "package").exists():
        folder.mkdir(parents=True, exist_ok=True)
        name = subprocess.check_output(["npm", "pack", "--silent", package], cwd=folder, text=True).strip()
        with tarfile.open(folder / name) as archive:
            archive.extractall(folder, filter="data")
    return folder / "package"


def compare(name: str, ours: Turn, theirs: Turn, peer: str) -> float:
    """Print a row, and return its median."""
    ratios = []
    for _ in range(1 + TURNS):
        our_s, our_gas = ours()
        their_s, their_gas = theirs()
        assert our_gas == their_gas, f"{name} used {our_gas} gas, and {their_gas} on {peer}"
        ratios.append(our_s / their_s)
    first, *later = ratios
    spread = f"{min(later):4.1f} to {max(later):4.1f}"
    print(f"{name:38} {median(later):5.1f} × {peer}   {spread}   first turn {first:4.1f}   {our_gas} gas", flush=True)
    return median(later)


# Calls, beside revm ---------------------------------------------------------------------------------------------------


def compile_workloads() -> Iterator[tuple[str, str, bytes, str]]:
    """Yield the compiler, name, code and function of each workload."""
    sources = {"Workloads.sol": {"content": (SOURCES / "Workloads.sol").read_text(encoding="utf-8")}}
    for compiler, options in (("Solidity", {}), ("Solidity via IR", {"viaIR": True})):
        settings = {"optimizer": {"enabled": True}, "outputSelection": {"*": {"*": ["evm.deployedBytecode.object"]}}}
        request = json.dumps({"language": "Solidity", "sources": sources, "settings": settings | options})
        command = ["node", "-e", COMPILE, str(get_package(SOLC) / "soljson.js")]
        contracts = json.loads(subprocess.check_output(command, input=request, text=True))["contracts"]
        for name, contract in contracts["Workloads.sol"].items():
            yield compiler, name, bytes.fromhex(contract["evm"]["deployedBytecode"]["object"]), "run"
    source = (SOURCES / "workloads.vy").read_text(encoding="utf-8")
    artifact = compile_vyper(source, "workloads")
    for function in artifact.abi.functions:
        yield "Vyper", function.name, artifact.runtime, function.name


def call_ours(code: bytes, data: bytes) -> tuple[float, int]:
    host = MemoryHost(accounts={CALLER: Account(0, 0), CONTRACT: Account(1, 0)}, codes={CONTRACT: code})
    started_s = time.process_time()
    result = execute_message(host, Context(number=1), Message(CALLER, CONTRACT, 10**9, data=data))
    assert result.success
    return time.process_time() - started_s, result.gas_used


def start_revm() -> subprocess.Popen[str]:
    script = Path(__file__).with_name("revm_calls.py")
    command = [sys.executable, "-m", "uv", "run", "--quiet", "--no-project", *REVM, str(script)]
    return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


def call_revm(revm: subprocess.Popen[str], code: bytes, data: bytes) -> tuple[float, int]:
    print(CALLER.hex(), CONTRACT.hex(), code.hex(), data.hex(), file=revm.stdin, flush=True)
    seconds, gas = revm.stdout.readline().split()
    return float(seconds), int(gas)


def bench_calls(revm: subprocess.Popen[str], groups: dict[str, dict[str, int]], only: str) -> None:
    workloads = list(compile_workloads())
    for group, arguments in groups.items():
        ratios = []
        for compiler, name, code, function in workloads:
            label = f"{compiler}, {name}"
            if name in arguments and only in label:
                data = compute_keccak(f"{function}(uint256)".encode())[:4] + arguments[name].to_bytes(32)
                theirs = partial(call_revm, revm, code, data)
                ratios.append(compare(label, partial(call_ours, code, data), theirs, "revm"))
        if ratios:
            print(f"= {group}: {min(ratios):.1f} to {max(ratios):.1f}, median {median(ratios):.1f}\n")


# Transactions, beside Anvil -------------------------------------------------------------------------------------------


class DevNode:
    """A client of a development node, with the node's first account."""

    def __init__(self, process: int, port: int) -> None:
        self.account, self._key = next(iter(list_accounts().items()))
        self._clock = ~process << 3 | 2  # Linux's ID for the processor time of a process
        self._connection = http.client.HTTPConnection("127.0.0.1", port)
        self._nonce = 0
        for _ in range(600):
            try:
                self._connection.connect()
                break
            except OSError:
                time.sleep(0.1)
        self.ask("anvil_setBlockTimestampInterval", 1)  # Uniswap does less in blocks with the same timestamp
        self.start_s = time.clock_gettime(self._clock)

    def ask(self, method: str, *params: Any) -> Any:
        body = json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
        try:
            self._connection.request("POST", "/", body, {"Content-Type": "application/json"})
            answer = json.loads(self._connection.getresponse().read())
        except ConnectionError:  # the node has closed an idle connection
            self._connection.close()
            self._connection.connect()
            return self.ask(method, *params)
        assert "result" in answer, answer
        return answer["result"]

    def send(self, target: Address | None, data: bytes) -> Any:
        """Estimate a transaction's gas, send it and return its receipt."""
        request = {"from": "0x" + self.account.hex(), "to": target and "0x" + target.hex(), "data": "0x" + data.hex()}
        gas = int(self.ask("eth_estimateGas", request), 16)
        envelope = EthereumEnvelope(2, 31337, self._nonce, gas, 10**11, 10**9, target, 0, data)
        self._nonce += 1
        raw = sign_ethereum(envelope._replace(sender=self.account), self._key)
        key = self.ask("eth_sendRawTransaction", "0x" + raw.hex())
        while (receipt := self.ask("eth_getTransactionReceipt", key)) is None:
            time.sleep(0.01)
        assert receipt["status"] == "0x1"
        return receipt

    def deploy(self, package: str, path: str, *arguments: Any) -> Deployed:
        artifact = json.loads((get_package(package) / path).read_text(encoding="utf-8"))
        abi = read_abi(artifact["abi"])
        code = bytes.fromhex(artifact["bytecode"].removeprefix("0x"))
        receipt = self.send(None, code + encode_arguments(abi.constructor.inputs, arguments))
        return Deployed(self, Address(bytes.fromhex(receipt["contractAddress"][2:])), abi)

    def time_turn(self, transact: Callable[[int], Any]) -> tuple[float, int]:
        started_s = time.clock_gettime(self._clock)
        receipts = [transact(number) for number in range(TRANSACTIONS)]
        return time.clock_gettime(self._clock) - started_s, int(receipts[-1]["gasUsed"], 16)


class Deployed:
    """A contract on a node."""

    def __init__(self, node: DevNode, address: Address, abi: Any) -> None:
        self.address = address
        self._node = node
        self._abi = abi

    def send(self, function: str, *arguments: Any) -> Any:
        return self._node.send(self.address, self._abi.get_function(function).encode_call(arguments))

    def approve_for(self, spender: Deployed) -> Address:
        """Let a contract spend this token, and return the token's address."""
        self.send("approve", spender.address, 2**256 - 1)
        return self.address


def deploy_tokens(node: DevNode) -> list[Deployed]:
    tokens = [node.deploy(V2_CORE, "build/ERC20.json", 10**30) for _ in range(2)]
    return sorted(tokens, key=lambda token: token.address)


def prepare_transfer(node: DevNode) -> Callable[[int], Any]:
    token = deploy_tokens(node)[0]
    return lambda number: token.send("transfer", CALLER, 1 + number)


def prepare_v2_swap(node: DevNode) -> Callable[[int], Any]:
    tokens = deploy_tokens(node)
    factory = node.deploy(V2_CORE, "build/UniswapV2Factory.json", node.account)
    router = node.deploy(V2_PERIPHERY, "build/UniswapV2Router02.json", factory.address, CALLER)
    pair = [token.approve_for(router) for token in tokens]
    router.send("addLiquidity", *pair, *(10**24, 10**24, 0, 0), node.account, DEADLINE)

    def swap(number: int) -> Any:
        path = pair[::-1] if number % 2 else pair
        return router.send("swapExactTokensForTokens", 10**18, 0, path, node.account, DEADLINE)

    return swap


def prepare_v3_swap(node: DevNode, amount: int = 10**18) -> Callable[[int], Any]:
    """The pool has ten nested positions. A large amount crosses most of their ticks."""
    tokens = deploy_tokens(node)
    path = "artifacts/contracts/{0}.sol/{0}.json".format
    factory = node.deploy(V3_CORE, path("UniswapV3Factory"))
    router = node.deploy(V3_PERIPHERY, path("SwapRouter"), factory.address, CALLER)
    manager = node.deploy(V3_PERIPHERY, path("NonfungiblePositionManager"), factory.address, CALLER, CALLER)
    for token in tokens:
        token.approve_for(manager)
    pair = [token.approve_for(router) for token in tokens]
    manager.send("createAndInitializePoolIfNecessary", *pair, 3000, 2**96 + 2**85)
    for ticks in range(60, 601, 60):
        manager.send("mint", (*pair, 3000, -ticks, ticks, 10**22, 10**22, 0, 0, node.account, DEADLINE))

    def swap(number: int) -> Any:
        direction = pair[::-1] if number % 2 else pair
        return router.send("exactInputSingle", (*direction, 3000, node.account, DEADLINE, amount, 0, 0))

    return swap


@contextmanager
def open_node(command: list[str]) -> Iterator[DevNode]:
    """Start a node with a new chain."""
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    with tempfile.TemporaryDirectory() as home:
        environment = os.environ | {"CHAINROOM_HOME": home}
        process = subprocess.Popen(
            [*command, "--port", str(port)], cwd=ROOT, env=environment, stdout=subprocess.DEVNULL
        )
        try:
            yield DevNode(process.pid, port)
        finally:
            process.terminate()
            process.wait()


def bench_transactions(anvil: str | None, only: str) -> None:
    if anvil is None:
        program = get_package(ANVIL) / "bin" / "anvil"
        program.chmod(0o755)
        anvil = str(program)
    workloads = {
        "token transfer (target: 2)": prepare_transfer,
        "Uniswap v2 swap (target: 4)": prepare_v2_swap,
        "Uniswap v3 swap (target: 6)": prepare_v3_swap,
        "the same across ticks (target: 6)": partial(prepare_v3_swap, amount=9 * 10**22),
    }
    for name, prepare in workloads.items():
        if only in name:
            # New chains for each, because Anvil slows down with the number of blocks.
            with open_node([*CHAINROOM, "dev"]) as ours, open_node([anvil]) as theirs:
                print(f"starting: {ours.start_s:.2f} s, and {theirs.start_s:.2f} s for Anvil")
                compare(
                    name, partial(ours.time_turn, prepare(ours)), partial(theirs.time_turn, prepare(theirs)), "Anvil"
                )


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("parts", nargs="*", default=["calls", "transactions"])
    parser.add_argument("--anvil", help="Anvil's own program; the script in node_modules/.bin only starts it")
    parser.add_argument("--only", default="", help="measure only the rows with this text")
    asked = parser.parse_args()
    if {"calls", "short-calls"} & set(asked.parts):
        with start_revm() as revm:
            bench_calls(revm, LONG_CALLS if "calls" in asked.parts else SHORT_CALLS, asked.only)
    if "transactions" in asked.parts:
        bench_transactions(asked.anvil, asked.only)


if __name__ == "__main__":
    main()
