"""Run the main commands in another installation, and compare their results with those of this checkout.

Used by check_lowest.py and check_windows.py. Needs the extra ``test``, and a system with pseudo-terminals.
"""

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final
from urllib.request import ProxyHandler, Request, build_opener

import pexpect

ROOT: Final = Path(__file__).resolve().parents[1]
UV: Final = (sys.executable, "-m", "uv", "--quiet")
TIMEOUT_S: Final = 120
ROWS: Final = 40
COLUMNS: Final = 140
KEPT_BYTES: Final = 1 << 16
ESCAPE_SEQUENCE: Final = re.compile(rb"\x1b\[[0-?]*[@-~]")
PASSWORD: Final = "violet Straße 数学 81\n"
PHRASE: Final = "あいこくしん " * 11 + "あおぞら\n"


class CheckFailed(Exception):
    """A command didn't do what it should."""


def require(condition: object, problem: str) -> None:
    """Fail the current check unless a condition holds."""
    if not condition:
        raise CheckFailed(problem)


class Terminal:
    """A command in a pseudo-terminal.

    Its output is read as text, not as a screen: Wine's console breaks lines even within escape sequences.
    """

    def __init__(self, process: pexpect.spawn) -> None:
        self.process = process

    def wait_for(self, pattern: str) -> re.Match[str]:
        """Wait until new output, without line breaks and escape sequences, contains a pattern."""
        deadline_s = time.monotonic() + TIMEOUT_S
        output = b""
        text = ""
        while not (match := re.search(pattern, text)):
            require(time.monotonic() < deadline_s, f"{pattern!r} never appeared: {text[-2000:]}")
            try:
                output = output[-KEPT_BYTES:] + self.process.read_nonblocking(KEPT_BYTES, timeout=1)
            except pexpect.TIMEOUT:
                continue
            except pexpect.EOF:
                raise CheckFailed(f"The command ended before {pattern!r}: {text[-2000:]}") from None
            text = ESCAPE_SEQUENCE.sub(b"", output.translate(None, b"\r\n")).decode(errors="replace")
        return match

    def quit(self, keys: str) -> None:
        """Type keys that must end the command with exit code 0."""
        self.process.send(keys)
        self.process.expect(pexpect.EOF, timeout=TIMEOUT_S)
        self.process.wait()
        require(self.process.exitstatus == 0, f"The command ended badly: {self.process.before[-1000:]!r}")


@dataclass(frozen=True)
class Installation:
    """A Python that has chainroom, and an empty folder for its files."""

    python: tuple[str, ...]
    folder: Path
    variables: dict[str, str] = field(default_factory=dict)

    def run(self, line: str, stdin: str = "", exit_code: int = 0) -> str:
        """Run a command with redirected streams. Return its output, or its error if it should fail."""
        ended = subprocess.run(
            [*self.python, "-m", "app", *line.split()],
            input=stdin.encode(),
            capture_output=True,
            cwd=self.folder,
            env=self._build_environment("home"),
            timeout=TIMEOUT_S,
            check=False,
        )
        require(ended.returncode == exit_code, f"{line}: {ended.stderr.decode(errors='replace')}")
        return (ended.stderr if exit_code else ended.stdout).decode()

    @contextmanager
    def open_terminal(self, line: str, home: str = "home") -> Iterator[Terminal]:
        """Run a command in a terminal, and end it afterwards."""
        command = [*self.python, "-m", "app", *line.split()]
        environment = self._build_environment(home)
        process = pexpect.spawn(command[0], command[1:], cwd=self.folder, env=environment, dimensions=(ROWS, COLUMNS))
        try:
            yield Terminal(process)
        finally:
            process.close(force=True)

    def _build_environment(self, home: str) -> dict[str, str]:
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("CHAINROOM", "PYTHON"))}
        return inherited | {"CHAINROOM_HOME": home, "TERM": "xterm-256color", "LC_ALL": "C.UTF-8"} | self.variables


def compare(tested: Installation, reference: Installation, line: str, stdin: str = "") -> None:
    """Require the same bytes from both installations."""
    actual = tested.run(line, stdin)
    expected = reference.run(line, stdin)
    require(actual == expected, f"{line} printed\n{actual}\ninstead of\n{expected}")


def check_run(tested: Installation, reference: Installation) -> None:
    """run: the same results and digests"""
    for scenario in ("classroom", "classroom-pos", "exchange-pool"):
        line = f"run {scenario} --seed 7 --until 5m --json"
        actual = json.loads(tested.run(line))
        expected = json.loads(reference.run(line))
        differing = [key for key in expected if key != "wall_seconds" and actual[key] != expected[key]]
        require(not differing, f"{line}: other results for {differing}")


def check_saves(tested: Installation, reference: Installation) -> None:
    """save, replay, open from the cache, and export as a picture"""
    tested.run("run classroom --until 15m --save Übung")
    tested.run("replay Übung --verify")
    tested.run("replay split-and-heal --verify")
    reference.run(f"replay {tested.folder / 'home/saves/Übung.json'} --verify")
    require(any(tested.folder.glob("home/cache/runs/*.run")), "The run is not in the cache.")
    reference.run("run classroom --until 15m --save Übung")
    compare(tested, reference, "tell Übung --until 1m")
    tested.run("saves export Übung picture.png")
    require((tested.folder / "picture.png").read_bytes().startswith(b"\x89PNG"), "The picture is no PNG.")


def check_errors(tested: Installation, reference: Installation) -> None:
    """error messages"""
    for line, exit_code in (("run 数学", 1), ("run classroom --set network.nodes=x", 1), ("savs", 2)):
        message = tested.run(line, exit_code=exit_code)
        require(message == reference.run(line, exit_code=exit_code), f"{line}: {message}")


def check_wallet(tested: Installation, reference: Installation) -> None:
    """wallet: restore, pay, and the redirected history, backup and addresses"""
    for installation in (tested, reference):
        installation.run("wallet restore --password-stdin --words-stdin", PASSWORD + PHRASE)
        installation.run("wallet address --new Zoë --password-stdin", PASSWORD)
        installation.run("run classroom --until 1m --save paid")
        installation.run("wallet send Main 100 --faucet --run paid")
        installation.run("wallet send Zoë 25 --memo 数学 --run paid --password-stdin", PASSWORD)
    compare(tested, reference, "wallet history --run paid")
    compare(tested, reference, "wallet paper --show-words --password-stdin", PASSWORD)
    compare(tested, reference, "wallet addresses --password-stdin", PASSWORD)


def check_sweep(tested: Installation, reference: Installation) -> None:
    """lab sweep: the same table"""
    tables = []
    for installation in (tested, reference):
        installation.run("lab sweep classroom --vary network.degree=2,4 --seeds 2 --until 2m --csv sweep.csv")
        tables.append((installation.folder / "sweep.csv").read_bytes())
    require(tables[0] == tables[1], f"The tables differ: {tables}")


def check_interface(tested: Installation, _: Installation) -> None:
    """the interface: open, change the view, quit"""
    with tested.open_terminal("play classroom") as terminal:
        terminal.wait_for("Mempool")
        terminal.process.send("4")
        terminal.wait_for("(?i)waiting")
        terminal.quit("q")


def check_class(tested: Installation, _: Installation) -> None:
    """serve --class, with watch and join; Ctrl+C saves the class"""
    with tested.open_terminal("serve --class --address 127.0.0.1 --port 0") as server:
        url, code = server.wait_for(r"(http://127\.0\.0\.1:\d+) with the code (\w{6}).*teacher\.html").groups()
        with tested.open_terminal("watch") as projector:
            projector.wait_for("n00")
            post(f"{url}/api/v1/join", {"code": code, "name": "Quentin"})
            projector.wait_for("Quentin")
            projector.quit("q")
        with tested.open_terminal(f"join {url} {code} --name Maya") as student:  # with the wallet of check_wallet
            student.wait_for("Quentin")
            student.quit("q")
        server.quit("\x03")


def check_development_chain(tested: Installation, _: Installation) -> None:
    """serve --dev: a payment over JSON-RPC"""
    with tested.open_terminal("serve --dev --quiet --port 0") as server:
        url = server.wait_for(r"Listening on ([^;]+);")[1]
        sender, recipient, *_ = call(url, "eth_accounts")
        before = int(call(url, "eth_getBalance", recipient), 16)
        call(url, "eth_sendTransaction", {"from": sender, "to": recipient, "value": "0x7"})
        require(int(call(url, "eth_getBalance", recipient), 16) == before + 7, "The payment didn't arrive.")
        server.quit("\x03")


def check_debugger(tested: Installation, _: Installation) -> None:
    """dev: a deployment that continues after a restart, and debug"""
    with tested.open_terminal("dev --port 0") as server:
        url = server.wait_for(r"Listening on ([^;]+);")[1]
        sender, *_others = call(url, "eth_accounts")
        key = call(url, "eth_sendTransaction", {"from": sender, "data": "0x602a600155"})
        require(call(url, "eth_call", {"to": f"0x{11:040x}", "data": "0x" + "00" * 256}), "BLS12-381 is missing.")
        server.quit("\x03")
    with tested.open_terminal("dev last --port 0") as server:
        url, port = server.wait_for(r"Listening on ([^;]+:(\d+));").groups()
        with tested.open_terminal(f"debug {key} --port {port}") as debugger:
            debugger.wait_for("SSTORE")
            debugger.quit("q")
        server.quit("\x03")


def check_homework(tested: Installation, reference: Installation) -> None:
    """lesson assign: the same links"""
    for installation in (tested, reference):
        (installation.folder / "class.csv").write_text("Name\nZoë Müller\nBen Okafor\n", encoding="utf-8")
    compare(tested, reference, "lesson assign forks --class class.csv --code k7m2qx --site https://example.org/")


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


CHECKS: Final = (
    check_run,
    check_saves,
    check_errors,
    check_wallet,
    check_sweep,
    check_interface,
    check_class,
    check_development_chain,
    check_debugger,
    check_homework,
)


def build_wheel(folder: Path, *options: str) -> Path:
    """Build chainroom's wheel from this checkout."""
    subprocess.run([*UV, "build", "--out-dir", folder, *options, ROOT], check=True)
    return next(folder.glob("*.whl"))


def check_all(python: tuple[str, ...], variables: dict[str, str]) -> int:
    """Print a line for each check. Return 1 if any has failed."""
    exit_code = 0
    with TemporaryDirectory() as tested_folder, TemporaryDirectory() as reference_folder:
        tested = Installation(python, Path(tested_folder), variables)
        reference = Installation((sys.executable,), Path(reference_folder), {"PYTHONPATH": str(ROOT)})
        for check in CHECKS:
            try:
                check(tested, reference)
            except (CheckFailed, OSError, UnicodeError, subprocess.TimeoutExpired, pexpect.ExceptionPexpect) as error:
                print(f"FAILED  {check.__doc__}\n{error}", flush=True)
                exit_code = 1
            else:
                print(f"ok      {check.__doc__}", flush=True)
    return exit_code
