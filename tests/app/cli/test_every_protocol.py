"""Every command that takes ``--consensus`` starts under every protocol, and notes a ``--set`` without effect."""

import asyncio
import os
import shutil
from pathlib import Path
from types import SimpleNamespace

import click
import pytest

from app.base.storage.paths import get_shipped_manual
from app.cli.root import cli
from app.terminal.application import ChainroomApp
from app.terminal.widgets.phase import Phase
from chain.analytics.diagnosis.cases import MAX_NODES
from chain.consensus.registry import PROTOCOLS

pytestmark = pytest.mark.crossing

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
FILE = "starter.py"
ALL_PROTOCOLS = [*PROTOCOLS, FILE]
SHORT = "--nodes 4 --set consensus.interval=2s"
PAYEE = "0x" + "11" * 20
LINES = {
    "": SHORT,
    "play": f"classroom {SHORT}",
    "tell": f"classroom --until 10s {SHORT}",
    "scenario check": f"classroom {SHORT}",
    "run": f"classroom --until 10s {SHORT}",
    "analyse": f"classroom --set until=10s {SHORT}",
    "serve": f"classroom --port 0 {SHORT}",
    "dev": "--port 0",
    "lab compare": f"classroom --until 10s {SHORT}",
    "lab attack run": "censorship --until 70s --nodes 4 --set traffic.rate_per_s=0",
    "lab futures": f"classroom --at 2s --until 10s --count 2 {SHORT}",
    "lab sweep": f"classroom --until 10s --seeds 1 --vary network.degree=1,2 {SHORT}",
    "lab dataset": "--runs 1",
    "check": "--chaos 1 --seed 1",
}
"""What else each command needs that begins a run."""
SECRET = "--password-file password"
SAVE_LINES = {
    "replay": "saved",
    "wallet restore": f"--run saved --words-file words {SECRET}",
    "wallet send": "shared 50 --run saved --faucet --for 30s",
    "wallet balance": "--run saved",
    "wallet history": "--run saved",
    "wallet multisig propose": f"shared {PAYEE} 1 payment.json --run saved",
    "wallet multisig send": "signed.json --run saved --for 10s",
}
"""The same for those that open a saved run, in the order of their use."""
BEFORE = {
    "wallet send": "wallet multisig create shared --key 0",
    "wallet multisig send": f"wallet multisig sign payment.json signed.json --run saved {SECRET}",
}
REFUSALS = {
    ("lab attack run", "raft"): "This scenario can't be used",
    ("check", FILE): "1 of 1 run failed",  # the starter's holes are the exercise
    **{("lab dataset", name): "can't be" for name in ALL_PROTOCOLS if name not in MAX_NODES},
}
"""How a command ends that must not succeed. The diagnosis is trained on only some protocols."""
SLOW = ("", "check", "lab dataset")
CROSSED = [
    (command, protocol)
    for command in LINES
    for protocol in ALL_PROTOCOLS
    if IS_FULL or command not in SLOW or protocol == "raft"
]


def iter_commands(command=cli, words=()):
    """Yield the name and the options of each command."""
    yield " ".join(words), {name for parameter in command.params for name in parameter.opts}
    if isinstance(command, click.Group):
        context = click.Context(command)
        for name in command.list_commands(context):
            yield from iter_commands(command.get_command(context, name), (*words, name))


COMMANDS = {name: options for name, options in iter_commands() if "--consensus" in options}


@pytest.fixture
def shell(chainroom, tmp_path, monkeypatch):
    """Run a line in a folder with the starter file. The interface and servers end once they have begun."""

    async def open_screen(app):
        async with app.run_test() as pilot:
            while app.life_cycle.phase is not Phase.READY or not getattr(app.screen, "is_ready", False):
                await pilot.pause()
            await app.workers.wait_for_complete()

    async def serve(server, listeners):
        await asyncio.sleep(0.05)

    terminal = SimpleNamespace(isatty=lambda: True)
    monkeypatch.setattr("app.cli.root.sys", SimpleNamespace(stdin=terminal, stdout=terminal))
    monkeypatch.setattr("app.cli.root.gc", SimpleNamespace(disable=lambda: None))
    monkeypatch.setattr(ChainroomApp, "run", lambda app: asyncio.run(open_screen(app)))
    monkeypatch.setattr("app.server.api.Server.serve", serve)
    monkeypatch.setattr("app.cli.serve.signal", SimpleNamespace())
    monkeypatch.setattr("app.cli.tell.PIPE_S", 0)
    monkeypatch.setattr("app.cli.lab.experiments.work_on", lambda items, run, *_: map(run, items))
    monkeypatch.chdir(tmp_path)
    shutil.copy(get_shipped_manual() / FILE, tmp_path)

    def run(line, refusal=""):
        result = chainroom(*line.split())
        assert bool(result.exit_code) == bool(refusal), f"{line}\n{result.output}"
        assert refusal in result.stderr
        return result

    return run


def test_each_command_has_a_line():
    assert COMMANDS.keys() == LINES.keys() | SAVE_LINES.keys()


@pytest.mark.slow
@pytest.mark.parametrize(("command", "protocol"), CROSSED)
def test_starts_under_every_protocol(shell, command, protocol):
    idle = "--set network.rewire_per_mille=5" if "--set" in COMMANDS[command] else ""
    result = shell(f"{command} {LINES[command]} --consensus {protocol} {idle}", REFUSALS.get((command, protocol), ""))
    if idle:
        assert result.stderr.count("network.rewire_per_mille has no effect") == 1


@pytest.mark.slow
@pytest.mark.parametrize("protocol", ALL_PROTOCOLS)
def test_opens_a_saved_run_of_every_protocol(shell, protocol):
    Path("words").write_text("abandon " * 11 + "about")
    Path("password").write_text("eleven plums ride a tram")
    shell(f"run classroom --until 10s {SHORT} --set traffic.rate_per_s=0 --consensus {protocol} --save saved")
    for command, line in SAVE_LINES.items():
        if command in BEFORE:
            shell(BEFORE[command])
        shell(f"{command} {line} --consensus {FILE}" if protocol == FILE else f"{command} {line}")
