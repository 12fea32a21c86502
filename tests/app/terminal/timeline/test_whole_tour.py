"""A newcomer installs chainroom and takes the tour in a real terminal with enter alone. A friend pastes its line."""

import json
import os
import re
import shutil
import subprocess
from base64 import b64decode
from contextlib import closing
from pathlib import Path

import pytest

from tests.helpers.installing import ROOT, ROUTES, find_packages, install
from tests.helpers.real_terminal import Terminal
from tests.helpers.tour_offers import read_offer, take

pytestmark = [pytest.mark.e2e, pytest.mark.needs("pseudo-terminals")]
ENTER = "\r"
CAPTION = "You paid Omar 5 CR."
BESIDE_OTHER_MODULES = """
import chainroom
from chainroom._app.base.storage import paths
chainroom.build(chainroom.load_scenario("", "mine"), seed=7).run_until("1m")
print(paths.get_shipped_manual(), paths.get_shipped_saves(), paths.get_shipped_themes(), sep="\\n")
"""


@pytest.fixture(scope="module", params=ROUTES)
def installed(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A virtual environment outside the checkout."""
    if request.param != "wheel" and not os.environ.get("CHAINROOM_FULL"):
        pytest.skip("another build and another tour: set CHAINROOM_FULL=1")
    return install(request.param, tmp_path_factory.mktemp(request.param))


def take_until(terminal: Terminal, last: str) -> list[str]:
    """Take offers until one is on the screen, and return those before it."""
    taken = []
    while (offer := read_offer(terminal)) != last:
        take(terminal, offer)
        taken.append(offer)
    return taken


def test_enter_alone_goes_through_the_tour_and_its_line_plays_the_story(installed: Path, tmp_path: Path) -> None:
    home = tmp_path / "newcomer"
    with closing(Terminal(home, columns=80, rows=24, installed=installed)) as terminal:
        assert take_until(terminal, "Cut the network and pay again") == ["Tour", "Pay Omar 5 coins", "Sign and send"]
        assert "Heal the network" in take_until(terminal, "Continue the tour")
        for text in ("The network is split", "5 CR to Mei", "✕ undone", "undoes", "✔ final", "final after"):
            terminal.wait_for(text)
        take_until(terminal, "Watch your story")
        take(terminal, "Watch your story")
        terminal.wait_for(CAPTION)
        take_until(terminal, "Finish the tour")
        terminal.wait_for("twelve words")
        take(terminal, "Finish the tour")
        terminal.wait_for("live")
        terminal.wait_for("you are in “my story”. To switch to “under")
        terminal.press("M")
        terminal.wait_for("All commands")
        terminal.press(f"Futures{ENTER}")
        terminal.wait_for(" under Tendermint  ")
        line = b64decode(re.findall(rb"\x1b]52;c;([\w+/=]+)", terminal.raw)[-1]).decode()
    assert json.loads((home / "settings.json").read_bytes())["settings"]["1"]["tour"] == "over"
    assert not (home / "wallet.json").exists()

    with closing(Terminal(tmp_path / "friend", columns=80, rows=24, installed=installed)) as terminal:
        terminal.wait_for("Welcome to chainroom")
        terminal.press("o")
        terminal.wait_for("Replay or open a run")
        terminal.press(f"\x1b[200~{line}\x1b[201~")
        terminal.wait_for("the moment you pasted")
        terminal.press(ENTER)
        terminal.wait_for("replaying")
        terminal.wait_for(CAPTION)


def test_the_command_and_its_workers_start_beside_a_users_modules(installed: Path, tmp_path: Path) -> None:
    for name in ("app.py", "chain.py"):
        (tmp_path / name).write_text("1 / 0")
    (tmp_path / "handed-in").mkdir()
    shutil.copy(ROOT / "docs/starter.py", tmp_path / "handed-in")
    variables = os.environ | {"PYTHONPATH": str(tmp_path), "CHAINROOM_HOME": str(tmp_path / "home")}

    def run(line: str) -> str:
        command = [installed / "bin/chainroom", *line.split()]
        return subprocess.run(command, cwd=tmp_path, env=variables, capture_output=True, text=True, check=False).stdout

    assert run("--version").startswith("chainroom 0.")
    assert json.loads(run("run classroom --until 1m --json"))["digest"]
    [row] = json.loads(run("check --chaos 1 --protocol handed-in --json"))["files"]
    assert row["verdict"] != "error"


def list_files(folder: Path) -> set[Path]:
    paths = [path.relative_to(folder) for path in folder.rglob("*") if path.is_file()]
    return {path for path in paths if path.parts[0] not in ("__pycache__", "screenshots")}


def test_the_installation_has_its_data_inside_app_and_finds_it_under_another_name(
    installed: Path, tmp_path: Path
) -> None:
    packages = find_packages(installed)
    assert {path.name for path in packages.glob("[a-z]*/") if not path.suffix} == {"app", "chain", "chainroom"}
    for name in ("app.py", "chain.py"):
        (tmp_path / name).touch()
    command = [installed / "bin/python", "-E", "-c", BESIDE_OTHER_MODULES]
    for folder in map(Path, subprocess.check_output(command, cwd=tmp_path, text=True).splitlines()):
        assert folder.parent.samefile(packages / "app/shipped")
        assert list_files(folder) == list_files(ROOT / folder.name)
