"""``chainroom dev`` answers as Anvil does, except for the differences in anvil_differences.toml.

CHAINROOM_ANVIL_SEEDS=100-300 tries other seeds. A failure shows the requests that led to it.
"""

import json
import math
import os
import platform
import re
import shutil
import subprocess
import sys
import time
import tomllib
from collections.abc import Callable, Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import pytest

from tests.app.server.rpc.conftest import Node
from tests.app.server.rpc.random_calls import DAY_S, IMPERSONATED, STRANGERS, RandomCalls

ANVIL_VERSION = "1.7.1"
START_S = 1_800_000_000
STEPS = 250
FIRST_SEED, LAST_SEED = map(int, os.environ.get("CHAINROOM_ANVIL_SEEDS", "1-20").split("-"))
DIFFERENCES = tomllib.loads(Path(__file__).with_name("anvil_differences.toml").read_text(encoding="utf-8"))
IGNORED = [pattern for difference in DIFFERENCES.values() for pattern in difference.get("ignore", ())]
OWN_VALUES = ("eth_newFilter", "anvil_dumpState", "evm_snapshot")
"""Methods whose results only the node that gave them can use."""
MISSING = "(missing)"

needs_anvil = pytest.mark.skipif(not os.environ.get("CHAINROOM_FULL"), reason="runs Anvil: set CHAINROOM_FULL=1")


@pytest.fixture(scope="module")
def anvil(tmp_path_factory: pytest.TempPathFactory) -> str:
    """The path of Anvil, from its makers' npm package for this system."""
    folder = tmp_path_factory.mktemp("anvil")
    machine = "arm64" if platform.machine().lower() in ("arm64", "aarch64") else "amd64"
    package = f"@foundry-rs/anvil-{sys.platform}-{machine}@{ANVIL_VERSION}"
    subprocess.run([shutil.which("npm") or "npm", "pack", "--silent", package], cwd=folder, check=True)
    subprocess.run(["tar", "-xzf", next(folder.glob("*.tgz")).name], cwd=folder, check=True)
    program = next(folder.glob("package/bin/anvil*"))
    program.chmod(0o755)
    return str(program)


def iter_differences(path: str, ours: Any, theirs: Any) -> Iterator[tuple[str, Any, Any]]:
    """Yield where two values differ, with paths such as ``eth_getLogs .result.address``."""
    if isinstance(ours, dict) and isinstance(theirs, dict):
        if "op" in ours:  # a step of a trace
            path += f":{ours['op']}:halted" if "error" in ours else f":{ours['op']}"
        for key in sorted(ours.keys() | theirs.keys()):
            yield from iter_differences(f"{path}.{key}", ours.get(key, MISSING), theirs.get(key, MISSING))
    elif isinstance(ours, list) and isinstance(theirs, list) and len(ours) == len(theirs):
        for pair in zip(ours, theirs, strict=True):
            yield from iter_differences(path, *pair)
    elif ours != theirs:
        yield path, ours, theirs


def is_ignored(path: str, ours: Any, theirs: Any) -> bool:
    paths = [path]
    if ours == MISSING:
        paths.append(f"{path} (only in Anvil)")
    elif theirs == MISSING and ours in (0, "0x", {}, []):
        paths.append(f"{path} (empty)")
    elif theirs != MISSING and isinstance(theirs, str):
        paths.append(f"{path} (text)")
    return any(fnmatchcase(name, pattern) for name in paths for pattern in IGNORED)


class Pair:
    """Sends each request to both nodes, and compares their responses."""

    def __init__(self, start_node: Callable[..., Node], anvil: str, *, follows_clock: bool = False) -> None:
        flags = ("--timestamp", str(START_S), "--steps-tracing")
        self.ours = start_node(*flags)
        self.theirs = start_node(*flags, program=[anvil])
        self.follows_clock = follows_clock
        self.requests = list[str]()
        self.own_values = dict[str, tuple[Any, Any]]()
        self.hashes = dict[str, str]()
        """Anvil's hashes of impersonated transactions, by ours."""

    def ask(self, method: str, *parameters: Any) -> Any:
        """Return Anvil's result, or None for an error. Fails the test if the responses differ."""
        differences, result = self.compare(method, *parameters)
        assert not differences, "\n".join([*self.requests[-40:], *(str(row)[:2000] for row in differences)])
        return result

    def compare(self, method: str, *parameters: Any) -> tuple[list[tuple[str, Any, Any]], Any]:
        """Return the differences that are not ignored, and Anvil's result."""
        self.requests.append(f"{method} {json.dumps(parameters)}")
        own = self.own_values.get(str(parameters[0])) if parameters else None
        ours = self.ours.request(method, *([own[0]] if own else parameters))
        theirs = self.theirs.request(method, *([own[1]] if own else parameters))
        if self.theirs.ask("anvil_getAutomine"):
            self.wait_for_anvil()
        if method in OWN_VALUES:
            name = f"{method} {len(self.own_values)}"
            self.own_values[name] = ours["result"], theirs["result"]
            return [], name
        if method == "eth_sendTransaction" and parameters[0]["from"] == IMPERSONATED and "result" in ours:
            self.hashes[ours["result"]] = theirs.get("result", "")
        tracer = "".join(":" + name for name in re.findall(r'"(\w+Tracer|onlyTopCall|withLog)"', self.requests[-1]))
        differences = iter_differences(f"{method}{tracer} ", self.align(ours), self.align(theirs))
        unexpected = [row for row in differences if not is_ignored(*row)]
        return unexpected, theirs.get("result")

    def wait_for_anvil(self) -> None:
        """Wait until Anvil has mined. After automine is turned on, it sometimes does so only if that is repeated."""
        repeat_s = time.monotonic() + 5

        def has_mined() -> bool:
            nonlocal repeat_s
            if self.theirs.ask("txpool_status")["pending"] == "0x0":
                return True
            if time.monotonic() > repeat_s:
                self.theirs.ask("evm_setAutomine", False)
                self.theirs.ask("evm_setAutomine", True)
                repeat_s = math.inf
            return False

        self.theirs.wait_until(has_mined)

    def align(self, response: dict[str, Any]) -> Any:
        """Use Anvil's hashes of impersonated transactions, sort access lists, and count the clock's time in days."""

        def to_days(match: re.Match[str]) -> str:
            return f"{match[1]}{round((int(match[2], 0) - START_S) / DAY_S)}"

        if isinstance(result := response.get("result"), dict) and result.keys() >= {"accessList", "gasUsed"}:
            result["accessList"] = sorted([row["address"], *sorted(row["storageKeys"])] for row in result["accessList"])
        text = re.sub(r"0x\w{64}\b", lambda match: self.hashes.get(match[0], match[0]), json.dumps(response))
        if self.follows_clock:
            text = re.sub(r'(imestamp": )"?(0x\w+|\d+)"?', to_days, text)
        return json.loads(text)


@needs_anvil
@pytest.mark.parametrize("seed", range(FIRST_SEED, LAST_SEED + 1))
def test_answers_random_requests_as_anvil_does(start_node: Callable[..., Node], anvil: str, seed: int) -> None:
    follows_clock = seed % 3 == 0
    pair = Pair(start_node, anvil, follows_clock=follows_clock)
    calls = RandomCalls(seed, pair.ask, follows_clock=follows_clock)
    for _ in range(STEPS):
        calls.step()


@needs_anvil
@pytest.mark.parametrize("name", [name for name, difference in DIFFERENCES.items() if "example" in difference])
def test_a_listed_difference_is_real(start_node: Callable[..., Node], anvil: str, name: str) -> None:
    pair = Pair(start_node, anvil)
    me = pair.ask("eth_accounts")[0]
    text = json.dumps(DIFFERENCES[name]["example"]).replace('"ME"', f'"{me}"').replace('"YOU"', f'"{STRANGERS[0]}"')
    *first, last = json.loads(text)
    for request in first:
        pair.ask(*request)
    differences, _ = pair.compare(*last)
    assert differences


def test_the_manual_shows_the_list(request: pytest.FixtureRequest) -> None:
    manual = (request.config.rootpath / "docs/ethereum.md").read_text(encoding="utf-8")
    shown = manual.partition("\n### From Anvil\n")[2].partition("\n## ")[0].split("\n- ")[1:]
    listed = [difference["text"] for difference in DIFFERENCES.values() if not difference.get("is_minor")]
    assert [item.split() for item in shown] == [text.split() for text in listed]
