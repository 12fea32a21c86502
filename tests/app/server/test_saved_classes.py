"""A class continues by the commands that are shown for it, also after damage and on another computer."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import httpx2
import pytest

from app.base.storage.saves import Saves
from app.run.saves.journal import read_journal
from app.run.saves.saved_classes import open_class
from app.run.saves.starting import read_shipped_scenario
from app.server.authentication import Authenticator, read_secret
from app.server.classroom.room import Classroom
from app.server.host import SessionHost
from chain.rules_version import RULES_VERSION
from chain.scenario import apply_settings
from tests.helpers.served_class import PASSWORD, ask, join, kill


def list_people(served: Any) -> dict[str, dict[str, Any]]:
    return {person["name"]: person for person in ask(served, "GET", "/class").json()["participants"]}


def pay_when_funded(served: Any, name: str, token: str) -> None:
    ask(served, "POST", "/class/clock", is_playing=True, speed=60).raise_for_status()
    for _ in range(3000):
        if list_people(served)[name]["coins"] != "0 CR":
            break
        time.sleep(0.1)
    ask(served, "POST", "/class/me/payments", token, to="Ana", amount="1").raise_for_status()


def read_arguments(advice: str) -> list[str]:
    return shlex.split(advice.partition(" serve ")[2].splitlines()[0])


def run_in(home: Path, *words: object, password: str = PASSWORD) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-m", "app", *map(str, words)]
    environment = os.environ | {"CHAINROOM_HOME": str(home)}
    return subprocess.run(command, env=environment, input=password, capture_output=True, encoding="utf-8", check=False)


def test_the_shown_command_continues_its_class_and_a_full_one_grows(serve) -> None:
    first = serve("--class", "--new", "--set", "network.nodes=4")
    phones = {name: join(first, name) for name in ("Ana", "Ben", "Mia", "Tom")}
    page = ask(first, "GET", "/class").json()
    ask(first, "PUT", "/class/lesson", name="forks").raise_for_status()
    kill(first)

    second = serve("--class", "--new")
    join(second, "Ana")
    assert ask(second, "GET", "/class/me", phones["Ana"]).status_code == 403
    assert read_arguments(second.output.read_text())[-2:] == read_arguments(page["command"])[-2:]
    kill(second)

    grown = serve(*read_arguments(page["warnings"][0]))
    assert "now has room for 24. When the lesson ends" in grown.output.read_text()
    join(grown, "Zoe")
    ask(grown, "DELETE", "/class/lesson").raise_for_status()
    kill(grown)

    again = serve(*read_arguments(page["command"]))
    assert [*list_people(again)] == [*phones, "Zoe"]
    assert not ask(again, "GET", "/class").json()["lesson"]
    pay_when_funded(again, "Ben", phones["Ben"])
    kill(again)
    larger = serve(*read_arguments(page["command"]), "--set", "network.nodes=30")
    assert "now has 30 nodes" in larger.output.read_text()


@pytest.mark.parametrize("lesson", ["", "forks"])
def test_a_designed_network_only_gains_seats(serve, lesson: str) -> None:
    first = serve("--class", "--new", "cafe")
    join(first, "Zoe")
    if lesson:
        ask(first, "PUT", "/class/lesson", name=lesson).raise_for_status()
    kill(first)

    grown = serve("--class", "--set", "network.nodes=60")
    printed = grown.output.read_text()
    assert "The class now has room for 60." in printed
    assert "larger network" not in printed


def test_a_class_can_be_exported_without_the_notes_of_any_of_its_runs(serve, tmp_path: Path) -> None:
    home = tmp_path / "home"
    first = serve("--class", "--set", "network.nodes=4")
    join(first, "Ana")
    ask(first, "PUT", "/class/lesson", name="forks").raise_for_status()
    kill(first)
    carried = tmp_path / "monday.json"
    export = ("saves", "export", "last", carried, "--with-keys", "--password-stdin", "--force")
    assert "speaker note" not in run_in(home, *export).stderr
    saves = Saves(home / "saves")
    for entry in saves.get_entries():
        document = saves.read(entry.name)
        bookmarks = [*document.get("bookmarks", ()), {"time_us": 0, "name": "Start", "note": "Pelican"}]
        saves.write(entry.name, document | {"bookmarks": bookmarks, "format_version": 3}, overwrite=True)

    assert "2 speaker notes" in run_in(home, *export).stderr
    assert carried.read_text().count("Pelican") == 2
    assert "speaker note" not in run_in(home, *export, "--without-notes").stderr
    assert "Pelican" not in carried.read_text()
    other = tmp_path / "other"
    assert "To continue the class" in run_in(other, "saves", "import", carried, "--password-stdin").stdout


def test_a_class_moves_in_one_file_and_gets_new_accounts_without_its_keys(serve, tmp_path: Path) -> None:
    home = tmp_path / "home"
    first = serve("--class", "--set", "network.nodes=4")
    for name in ("Ana", "Ben"):
        join(first, name)
    address = list_people(first)["Ben"]["address"]
    ask(first, "PUT", "/class/lesson", name="forks").raise_for_status()
    kill(first)
    carried = tmp_path / "monday.json"
    assert run_in(home, "saves", "export", "last", carried, "--with-keys", "--password-stdin").returncode == 0
    key = Authenticator(read_secret(home / "server.key")).derive("key Ben").hex()
    shutil.rmtree(home)

    assert "not the password" in run_in(home, "saves", "import", carried, "--password-stdin", password="x").stderr
    arguments = read_arguments(run_in(home, "saves", "import", carried, "--password-stdin").stdout)
    assert not any(key in path.read_text() for path in (carried, *home.rglob("*.json")))
    assert "class" not in json.loads((home / "saves/monday.json").read_text())
    moved = serve(*arguments)
    ask(moved, "DELETE", "/class/lesson").raise_for_status()
    pay_when_funded(moved, "Ben", join(moved, "Ben", list_people(moved)["Ben"]["code"]))
    assert list_people(moved)["Ben"]["address"] == address
    assert "missing" not in moved.output.read_text()
    kill(moved)

    (home / "server.key").write_bytes(b"short")
    without = serve(*arguments)
    assert "keys of 2 people are missing" in without.output.read_text()
    [damaged] = home.glob("server.key.damaged-*")
    assert damaged.name in without.output.read_text()
    pay_when_funded(without, "Ben", join(without, "Ben", list_people(without)["Ben"]["code"]))
    assert list_people(without)["Ben"]["address"] != address


def test_a_killed_run_never_replaces_the_requested_one(serve) -> None:
    def start(*arguments: str) -> tuple[Any, dict[str, Any]]:
        served = serve(*arguments)
        run = ask(served, "GET", "/run").json()
        ask(served, "POST", "/run/actions", text="stop-node node=1").raise_for_status()
        kill(served)
        return served, run

    start("classroom")
    larger, run = start("classroom", "--set", "network.nodes=20", "--seed", "99")
    assert (run["node_count"], run["seed"]) == (20, 99)
    assert re.search(r"not resumed. It is saved as “classroom \d+", larger.output.read_text(encoding="utf-8"))


def test_a_dev_chain_begins_anew_unless_the_last_one_is_requested(serve) -> None:
    heights = []
    for arguments in (["--dev"], ["--dev"], ["--dev", "last"]):
        served = serve(*arguments)
        request = {"jsonrpc": "2.0", "id": 1, "params": []}
        heights.append(httpx2.post(served.url, json=request | {"method": "eth_blockNumber"}).json()["result"])
        httpx2.post(served.url, json=request | {"method": "evm_mine"}).raise_for_status()
        home = served.output.parent / "home"
        while not any(read_journal(path).get("commands") for path in home.glob("saves/*.journal")):
            time.sleep(0.1)
        kill(served)
    assert heights == ["0x0", "0x0", "0x1"]

    other = serve("--class")
    join(other, "Ana")
    kill(other)
    served = serve("--dev", "last")
    assert httpx2.post(served.url, json=request | {"method": "eth_chainId"}).json()["result"] == hex(31337)
    assert "Another run has been opened since then" in served.output.read_text(encoding="utf-8")


async def begin_class(saves: Saves, *names: str) -> SessionHost:
    host = SessionHost(
        open_class(saves, read_shipped_scenario("class"), len(names), lambda _: None, is_new=True), saves
    )
    room = Classroom(host, Authenticator(b"s" * 32))
    for name in names:
        await room.members.join(room.codes.compute(), name)
    return host


def count_people(folder: Path, notices: list[str]) -> int:
    session = open_class(Saves(folder, None, notices.append), read_shipped_scenario("class"), None, lambda _: None)
    return len(session.simulation.world.tables.owners)


async def test_file_times_do_not_choose_the_class(saves: Saves) -> None:
    for names in (["Ana"], ["Ben", "Mia"]):
        assert not await (await begin_class(saves, *names)).close()
    os.utime(saves.directory / "last.json", (1, 1))
    assert count_people(saves.directory, []) == 2
    assert max(saves.get_entries(), key=lambda entry: entry.changed_at).name == "last"


async def test_a_class_is_not_continued_for_a_scenario_that_has_changed(saves: Saves) -> None:
    assert not await (await begin_class(saves, "Ana")).close()
    for settings, people in (([], 1), (["consensus.interval=30s"], 0)):
        scenario = apply_settings(read_shipped_scenario("class"), settings)
        session = open_class(saves, scenario, None, lambda _: None, is_named=True)
        assert len(session.simulation.world.tables.owners) == people


async def test_unreadable_saves_are_named_kept_and_skipped(saves: Saves) -> None:
    assert not await (await begin_class(saves, "Ana")).close()
    saves.write("newer", saves.read("last") | {"rules_version": RULES_VERSION + 1})
    saves.write("no run", {"seed": 1})
    (saves.directory / "foreign.json").write_text("[1]")
    notices: list[str] = []
    assert count_people(saves.directory, notices) == 1
    assert [re.search(r"([\w ]+)\.json", text)[1] for text in notices] == ["foreign", "newer", "no run"]
    assert len(saves.get_entries()) == 4


@pytest.mark.parametrize(
    ("index", "old", "new", "people"),
    [
        (0, b"{", b"\0", 2),
        (0, b"scenario", b"\0", 0),
        (1, b"{", b"\0", 2),
        (1, b'"commands":[', b'"commands":[7,', 1),
        (0, b'"rules_version":', b'"rules_version":9', 0),
    ],
)
async def test_an_unreadable_journal_is_named_and_kept(
    saves: Saves, tmp_path: Path, index: int, old: bytes, new: bytes, people: int
) -> None:
    host = await begin_class(saves, "Ana", "Ben")
    folder = shutil.copytree(saves.directory, tmp_path / "killed")
    await host.close()
    [journal] = folder.glob("*.journal")
    lines = journal.read_bytes().splitlines(keepends=True)
    lines[index] = lines[index].replace(old, new, 1)
    journal.write_bytes(b"".join(lines))
    notices: list[str] = []
    assert count_people(folder, notices) == people
    assert journal.read_bytes() == b"".join(lines)
    assert journal.name in notices[0]
    assert count_people(folder, notices) == people
    reports = [notice for notice in notices if journal.name in notice]
    assert len(reports) == (2 if b"rules" in old else 1), "damage is reported once; an update can read a newer journal"


async def test_two_payments_into_a_saved_class_lose_no_data(saves: Saves, tmp_path: Path) -> None:
    assert not await (await begin_class(saves, "Ana")).close()
    document = saves.read("last")
    kept = [entry for entry in document["highlights"] if entry["kind"] == "tag"]
    kept.append({"time_us": 0, "kind": "of a later release", "text": "stays"})
    saves.write("lesson", document | {"highlights": kept}, other_tables={"later": {"1": {"a": 1}}})
    home = tmp_path / "wallet"
    assert run_in(home, "wallet", "create", "--label", "Main", "--password-stdin", "--show-words").returncode == 0
    command = [sys.executable, "-m", "app", "wallet", "send", "Main", "1", "--faucet", "--run", "lesson"]
    environment = os.environ | {"CHAINROOM_HOME": str(home), "CHAINROOM_SAVES": str(saves.directory)}
    with saves.lock("lesson"):  # until both have started
        senders = [subprocess.Popen(command, env=environment, stderr=subprocess.PIPE) for _ in range(2)]
        notes = [sender.stderr.readline() for sender in senders]
    for sender, note in zip(senders, notes, strict=True):
        sender.communicate()
        assert (sender.returncode, b"Waiting" in note) == (0, True)
    after = saves.read("lesson")
    assert len(after["commands"]) == len(document["commands"]) + 2
    assert [entry["text"] for entry in after["highlights"][-2:]] == [entry["text"] for entry in kept]
    assert saves.read_other_tables("lesson") == {"later": {"1": {"a": 1}}}
