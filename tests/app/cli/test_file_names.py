"""Files under the names that browsers, mail programs and people give them, files that can't be read, and links."""

import json
import os
import shutil
import sys
from pathlib import Path

import pytest

from app.base.storage.save_names import check_name
from app.base.storage.saves import Saves
from app.course.catalogue import COURSE, find_lesson_of
from app.course.homework.links import read_set
from app.course.runs import build_start, get_save_name
from tests.app.cli.conftest import Chainroom, CheckFailure

NAMES = {
    "run (1).json": "run 1",
    "run[2].json": "run 2",
    "Kopie von run.JSON": "Kopie von run",
    "run.json.txt": "run",
    "run.json (1)": "run",
    "run.json.json": "run",
    "run%20final.json": "run final",
    "Ana's run #3 & more.json": "Anas run 3 more",
    "#3.json": "3",
    "U\u0308bung.json": "\u00dcbung",
    "👩\u200d🏫.json": "run",
    ".run.json": "run",
    "download": "download",
    "last.JSON": "last 2",
}
if sys.platform != "win32":
    NAMES |= {"con.json": "run con", "x" * 250 + ".json": "x" * 64}


@pytest.fixture
def sent(chainroom: Chainroom, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A save with a backup, in a folder of downloads that is the current one."""
    folder = tmp_path / "downloads"
    for until in ("1s", "2s"):
        assert (
            chainroom("--saves", folder, "run", "quiet", "--until", until, "--save", "sent", "--force").exit_code == 0
        )
    monkeypatch.chdir(folder)
    (tmp_path / "home" / "saves").mkdir(parents=True)
    return folder / "sent.json"


def list_own(chainroom: Chainroom) -> dict[str, str | None]:
    entries = json.loads(chainroom("saves", "list", "--json").stdout)
    return {entry["name"]: entry["problem"] for entry in entries if not entry["shipped"]}


def read_folder(folder: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in folder.iterdir()}


@pytest.mark.parametrize("file_name", NAMES, ids=range(len(NAMES)))
def test_a_save_of_any_name_is_opened_and_imported(chainroom: Chainroom, sent: Path, file_name: str) -> None:
    shutil.copy(sent, file_name)
    assert chainroom("replay", file_name, "--verify").exit_code == 0
    assert chainroom("analyse", file_name).exit_code == 0
    assert chainroom("saves", "import", file_name).stdout == f"imported as {NAMES[file_name]}\n"
    assert list_own(chainroom) == {NAMES[file_name]: None}


def test_names_that_become_equal_overwrite_nothing(chainroom: Chainroom, sent: Path) -> None:
    for file_name in ("run (1).json", "run [1].json", "RUN {1}.json"):
        assert chainroom("saves", "import", shutil.copy(sent, file_name), "--force").exit_code == 0
    assert [*list_own(chainroom)] == ["run 1", "run 1 2", "RUN 1 3"]


def test_a_typed_name_must_still_be_valid(chainroom: Chainroom, check_failure: CheckFailure, sent: Path) -> None:
    check_failure(chainroom("saves", "import", sent, "--name", "run (1)"), "name can't contain '('")


@pytest.mark.parametrize("file_name", NAMES, ids=range(len(NAMES)))
def test_a_save_that_was_copied_into_the_folder_is_like_any_other(
    chainroom: Chainroom, home: Path, sent: Path, file_name: str
) -> None:
    name = NAMES[file_name]
    copy = home / "saves" / file_name
    shutil.copy(sent, copy)
    assert list_own(chainroom) == {name: None}
    assert chainroom("replay", name, "--verify").exit_code == 0
    assert "already exists" in chainroom("run", "quiet", "--until", "1s", "--save", name).stderr
    assert copy.exists(), "reading renames nothing"
    assert chainroom("saves", "delete", file_name, "--yes").exit_code == 0
    assert list_own(chainroom) == {}

    shutil.copy(sent, copy)
    assert chainroom("run", "quiet", "--until", "1s", "--save", name, "--force").exit_code == 0
    assert list_own(chainroom) == {name: None}


def test_a_copied_save_never_takes_the_name_of_another(chainroom: Chainroom, home: Path, sent: Path) -> None:
    shutil.copy(sent, home / "saves" / "run 1.json")
    (home / "saves" / "run (1).json").write_text("{")
    listed = list_own(chainroom)
    assert listed["run 1"] is None
    assert "run (1).json is cut off" in str(listed["run 1 2"])
    chainroom("saves", "delete", "run (1)", "--yes")
    assert list_own(chainroom) == {"run 1": None}


@pytest.mark.needs("symbolic links")
@pytest.mark.parametrize("is_in_folder", [False, True])
def test_deleting_a_link_leaves_its_target_and_backup(
    chainroom: Chainroom, home: Path, sent: Path, is_in_folder: bool
) -> None:
    folder = sent.parent if is_in_folder else home / "saves"
    before = read_folder(sent.parent)
    (folder / "link.json").symlink_to(sent)
    deleted = chainroom("--saves", folder, "saves", "delete", "link", "--yes")
    assert f"link.json was a link. The file it pointed to has been kept: {sent}" in deleted.stderr
    assert not (folder / "link.json").is_symlink()
    assert read_folder(sent.parent) == before


@pytest.mark.needs("symbolic links")
def test_a_renamed_link_is_still_a_link(home: Path, sent: Path) -> None:
    before = read_folder(sent.parent)
    (home / "saves" / "link.json").symlink_to(sent)
    Saves(home / "saves").rename("link", "renamed")
    assert os.listdir(home / "saves") == ["renamed.json"]
    assert (home / "saves" / "renamed.json").readlink() == sent
    assert read_folder(sent.parent) == before


@pytest.mark.needs("symbolic links")
@pytest.mark.parametrize(("target", "reason"), [("gone/run.json", "a file that is missing"), ("link.json", "levels")])
def test_a_link_to_nothing_is_listed_and_deleted(
    chainroom: Chainroom, home: Path, sent: Path, target: str, reason: str
) -> None:
    (home / "saves" / "link.json").symlink_to(target)
    assert reason in str(list_own(chainroom)["link"])
    assert "already exists" in chainroom("saves", "import", sent, "--name", "link").stderr
    assert chainroom("saves", "delete", "link", "--yes").exit_code == 0
    assert os.listdir(home / "saves") == []


@pytest.mark.needs("symbolic links")
def test_a_wallet_that_cannot_be_read_is_named_and_deleted(chainroom: Chainroom, home: Path) -> None:
    home.mkdir()
    (home / "wallet.json").write_text("{")
    (home / "wallet-2.json").symlink_to("gone.json")
    assert "wallet.json is cut off" in chainroom("wallet", "wallets").stderr
    assert chainroom("wallet", "wallets", "--delete", "Wallet 2", "--yes").exit_code == 0
    assert not (home / "wallet-2.json").is_symlink()


@pytest.mark.parametrize("file_name", ["mine.TOML", "mine.toml.txt", "mine"])
def test_a_scenario_of_any_name_is_run(chainroom: Chainroom, sent: Path, file_name: str) -> None:
    Path(file_name).write_text('until = "10s"\nnetwork.nodes = 4')
    assert chainroom("scenario", "check", file_name).stdout.startswith("mine is valid")
    assert chainroom("analyse", file_name).exit_code == 0


@pytest.mark.parametrize(
    ("file_name", "name"),
    [
        ("mine (1).toml.txt", "mine (1)"),
        ("mine", "mine"),
        (".Forks, part 2.TOML", ".Forks, part 2"),
        ("🍴.toml", "🍴"),
        ("y" * 120 + ".toml", "y" * 120),
    ],
    ids=range(5),
)
def test_a_lesson_of_any_name_is_assigned_and_found_again(
    chainroom: Chainroom, sent: Path, file_name: str, name: str
) -> None:
    shutil.copy(COURSE / "forks.toml", file_name)
    Path("class.csv").write_text("Name\nAna Ruiz\n")
    options = ("--class", "class.csv", "--site", "https://example.org/", "--json")
    (row,) = json.loads(chainroom("lesson", "assign", file_name, "fees", *options).stdout)
    chosen, _ = read_set(row["link"].partition("#")[2])
    assert chosen.names == (name, "fees")
    run = build_start(chosen.lessons[0])
    assert find_lesson_of(run) == chosen.lessons[0]
    check_name(get_save_name(run))


def test_the_list_of_lessons_names_the_files_that_it_cannot_read(chainroom: Chainroom, home: Path) -> None:
    folder = home / "lessons"
    folder.mkdir(parents=True)
    for file_name in ("mine.toml", "mine.toml.txt"):
        shutil.copy(COURSE / "forks.toml", folder / file_name)
    (folder / "cut (1).toml").write_text('title = "')
    (folder / "old.toml").write_bytes(b"\xe9t\xe9")
    listed = chainroom("lesson", "list", "--json")
    assert [lesson["name"] for lesson in json.loads(listed.stdout) if not lesson["unit"]] == ["mine", "mine 2"]
    cut, old = listed.stderr.splitlines()
    assert "cut (1).toml" in cut
    assert "old.toml is not UTF-8 or UTF-16 text" in old


def test_a_protocol_file_of_any_name_is_loaded(chainroom: Chainroom, sent: Path) -> None:
    Path("mine (1).PY.txt").write_text("x = ")
    assert "mine (1).PY.txt, line 1" in chainroom("run", "quiet", "--protocol", "mine (1).PY.txt").stderr
