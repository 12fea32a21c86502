"""Run the main commands in an installation, and compare their results with the recorded ones.

usage: python tools/main_commands.py --record        rewrites main_commands.json with the results of this checkout

The checks are run by check_installed.py, check_lowest.py and check_windows.py. They need only Python on any system,
except for TERMINAL_CHECKS, which need the extra ``test`` and pseudo-terminals.
"""

import json
import subprocess
import sys
from collections.abc import Callable, Iterable
from difflib import unified_diff
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final
from urllib.request import ProxyHandler, Request, build_opener

from installation import TIMEOUT_S, CheckFailed, Installation, require

ROOT: Final = Path(__file__).resolve().parents[1]
UV: Final = (sys.executable, "-m", "uv", "--quiet")
RECORDED: Final = Path(__file__).with_suffix(".json")
FROZEN_DIGEST: Final = "309d436d518213eb38e7c6fde510836bd7918f2212dfde6ba982cd02e4d3d6bd"
"""Of the recording split-and-heal. Its rules version is frozen, so ``--record`` must never change this."""
PASSWORD: Final = "violet Straße 数学 81\n"
PHRASE: Final = "あいこくしん " * 11 + "あおぞら\n"
SERVE_CLASS: Final = "serve --class --address 127.0.0.1 --port 0"
CLASS_ADDRESS: Final = r"(?s)(http://127\.0\.0\.1:\d+) with the code (\w{6}).*keep it private"
CHAIN_ADDRESS: Final = r"Listening on ([^;]+:(\d+));"
STORE_42: Final = "0x602a600155"
"""The code of a deployment that writes 42 to slot 1."""

Results = dict[str, str]
"""Texts that must be the same on every system, byte for byte, by the command line that made them."""
Check = Callable[[Installation], Results | None]


def check_run(tested: Installation) -> Results:
    """run: the recorded digests and results, under the current rules"""
    results = {}
    for scenario in ("classroom", "classroom-pos", "exchange-pool"):
        line = f"run {scenario} --seed 7 --until 5m --json"
        report = json.loads(tested.run(line))
        del report["wall_seconds"]
        results[line] = "\n".join(f"{key}: {value}" for key, value in report.items())
    return results


def check_replay(tested: Installation) -> None:
    """replay: the fixed digest, under frozen rules"""
    digest = json.loads(tested.run("replay split-and-heal --verify --json"))["digest"]
    require(digest == FROZEN_DIGEST, f"The digest is {digest} instead of {FROZEN_DIGEST}.")


def check_saves(tested: Installation) -> Results:
    """save, replay, open from the cache, and export as a picture"""
    tested.run("run classroom --until 15m --save Übung")
    tested.run("replay Übung --verify")
    require(any(tested.folder.glob("home/cache/runs/*.run")), "The run is not in the cache.")
    tested.run("saves export Übung picture.png")
    require((tested.folder / "picture.png").read_bytes().startswith(b"\x89PNG"), "The picture is no PNG.")
    line = "tell Übung --until 1m"
    return {line: tested.run(line)}


def check_errors(tested: Installation) -> Results:
    """error messages"""
    exit_codes = {"run 数学": 1, "run classroom --set network.nodes=x": 1, "savs": 2}
    return {line: tested.run(line, exit_code=exit_code) for line, exit_code in exit_codes.items()}


def restore_wallet(tested: Installation) -> None:
    """Give an installation the wallet of a known phrase."""
    tested.run("wallet restore --password-stdin --words-stdin", PASSWORD + PHRASE)


def check_wallet(tested: Installation) -> Results:
    """wallet: restore, pay, and the redirected history, backup and addresses"""
    restore_wallet(tested)
    tested.run("wallet address --new Zoë --password-stdin", PASSWORD)
    tested.run("run classroom --until 1m --save paid")
    tested.run("wallet send Main 100 --faucet --run paid")
    tested.run("wallet send Zoë 25 --memo 数学 --run paid --password-stdin", PASSWORD)
    lines = ["wallet history --run paid", "wallet paper --show-words --password-stdin"]
    if tested.can_import("bip_utils"):
        lines.append("wallet addresses --password-stdin")
    return {line: tested.run(line, PASSWORD) for line in lines}


def check_sweep(tested: Installation) -> Results:
    """lab sweep: the recorded table"""
    line = "lab sweep classroom --vary network.degree=2,4 --seeds 2 --until 2m --csv sweep.csv"
    tested.run(line)
    return {line: (tested.folder / "sweep.csv").read_bytes().decode()}


def check_homework(tested: Installation) -> Results:
    """lesson assign: the recorded links"""
    (tested.folder / "class.csv").write_text("Name\nZoë Müller\nBen Okafor\n", encoding="utf-8")
    line = "lesson assign forks --class class.csv --code k7m2qx --site https://example.org/"
    return {line: tested.run(line)}


def check_class(tested: Installation) -> None:
    """serve --class: a student joins, and stopping saves the class"""
    with tested.start_server(SERVE_CLASS) as server:
        url, code = server.wait_for(CLASS_ADDRESS).groups()
        post(f"{url}/api/v1/join", {"code": code, "name": "Quentin"})
        server.stop()
    saves = tested.folder.glob("home/saves/*.json")
    require(any(b"Quentin" in save.read_bytes() for save in saves), "The class was not saved.")


def check_development_chain(tested: Installation) -> None:
    """dev: a payment over JSON-RPC, which is still there after a restart"""
    with tested.start_server("dev --port 0") as server:
        url = server.wait_for(CHAIN_ADDRESS)[1]
        sender, recipient, *_ = call(url, "eth_accounts")
        before = int(call(url, "eth_getBalance", recipient), 16)
        call(url, "eth_sendTransaction", {"from": sender, "to": recipient, "value": "0x7"})
        if tested.can_import("py_arkworks_bls12381"):
            require(call(url, "eth_call", {"to": f"0x{11:040x}", "data": "0x" + "00" * 256}), "BLS12-381 has failed.")
        server.stop()
    with tested.start_server("dev last --port 0") as server:
        url = server.wait_for(CHAIN_ADDRESS)[1]
        require(int(call(url, "eth_getBalance", recipient), 16) == before + 7, "The payment didn't arrive.")
        server.stop()


def check_interface(tested: Installation) -> None:
    """the interface: open, change the view, quit"""
    with tested.open_terminal("play classroom") as terminal:
        terminal.wait_for("Mempool")
        terminal.process.send("4")
        terminal.wait_for("Bids")
        terminal.quit("\x11")  # ctrl+q: so soon after another key, q would count as part of a word


def check_class_terminals(tested: Installation) -> None:
    """watch and join a class; Ctrl+C stops its server"""
    restore_wallet(tested)
    with tested.open_terminal(SERVE_CLASS) as server:
        url, code = server.wait_for(CLASS_ADDRESS).groups()
        with tested.open_terminal("watch") as projector:
            projector.wait_for("n00")
            post(f"{url}/api/v1/join", {"code": code, "name": "Quentin"})
            projector.wait_for("Quentin")
            projector.quit("q")
        with tested.open_terminal(f"join {url} {code} --name Maya") as student:
            student.wait_for("Quentin")
            student.quit("q")
        server.quit("\x03")


def check_debugger(tested: Installation) -> None:
    """debug a deployment on serve --dev"""
    with tested.open_terminal("serve --dev --quiet --port 0") as server:
        url, port = server.wait_for(CHAIN_ADDRESS).groups()
        sender, *_ = call(url, "eth_accounts")
        key = call(url, "eth_sendTransaction", {"from": sender, "data": STORE_42})
        with tested.open_terminal(f"debug {key} --port {port}") as debugger:
            debugger.wait_for("SSTORE")
            debugger.quit("q")
        server.quit("\x03")


def post(url: str, body: object) -> Any:
    """Send JSON to the server under test, and return its answer."""
    request = Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
    with build_opener(ProxyHandler({})).open(request, timeout=TIMEOUT_S) as answer:
        return json.load(answer)


def call(url: str, method: str, *params: object) -> Any:
    """Return the result of a JSON-RPC method."""
    answer = post(url, {"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
    require("result" in answer, f"{method}: {answer}")
    return answer["result"]


COMMAND_CHECKS: Final = (check_run, check_replay, check_saves, check_errors, check_wallet, check_sweep, check_homework)
SERVER_CHECKS: Final = (check_class, check_development_chain)
TERMINAL_CHECKS: Final = (check_interface, check_class_terminals, check_debugger)
CHECKS: Final = (*COMMAND_CHECKS, *SERVER_CHECKS, *(() if sys.platform == "win32" else TERMINAL_CHECKS))
"""All that this system can run."""


def build_wheel(folder: Path, *options: str) -> Path:
    """Build chainroom's wheel from this checkout."""
    subprocess.run([*UV, "build", "--out-dir", folder, *options, ROOT], check=True)
    return next(folder.glob("*.whl"))


def compare(results: Results | None) -> None:
    """Require results to be the recorded ones."""
    recorded = json.loads(RECORDED.read_bytes())
    for line, text in (results or {}).items():
        difference = "\n".join(unified_diff(recorded.get(line, []), text.split("\n"), "recorded", "here", lineterm=""))
        require(not difference, f"{line}\n{difference}\nIf this is intended, run tools/main_commands.py --record.")


def run_check(check: Check, python: tuple[str, ...], variables: dict[str, str]) -> Results | None:
    """Run a check in an empty folder outside the checkout."""
    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        return check(Installation(python, Path(folder), variables))


def check_all(python: tuple[str, ...], variables: dict[str, str], checks: Iterable[Check] = CHECKS) -> int:
    """Print a line for each check. Return 1 if any has failed."""
    exit_code = 0
    for check in checks:
        try:
            compare(run_check(check, python, variables))
        except (CheckFailed, OSError, UnicodeError, subprocess.TimeoutExpired) as error:
            print(f"FAILED  {check.__doc__}\n{error}", flush=True)
            exit_code = 1
        else:
            print(f"ok      {check.__doc__}", flush=True)
    return exit_code


def record() -> None:
    """Write the results of this checkout, as lists of lines so that a change is easy to review."""
    results: Results = {}
    for check in COMMAND_CHECKS:
        results |= run_check(check, (sys.executable,), {"PYTHONPATH": str(ROOT)}) or {}
    lines = {line: text.split("\n") for line, text in results.items()}
    RECORDED.write_bytes(json.dumps(lines, indent=2, ensure_ascii=False).encode() + b"\n")


if __name__ == "__main__":
    if sys.argv[1:] != ["--record"]:
        sys.exit(__doc__)
    record()
