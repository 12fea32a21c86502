"""Importing into a browser's files (app/tab/merge.py), which needs no browser."""

from collections.abc import Callable
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import pytest

from app.base.storage.archives import UnreadableArchive
from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.base.storage.save_names import LAST
from app.base.storage.saves import Saves
from app.base.storage.settings import Settings
from app.base.storage.throwaway_file import StoredPhrase, ThrowawayFile
from app.base.storage.wallet_files import choose_path, list_wallets
from app.course.catalogue import find_lesson
from app.run.contracts.own_contracts import read_own, write_own
from app.tab.export import build_export
from app.tab.merge import Merge, import_archive, import_file, is_export, read_export
from app.views.wallet.address_book import AddressBook
from app.views.wallet.labels import LabelBook
from app.views.wallet.scheduled_payments import Schedule
from chain.ledger.actions import Transfer
from chain.replay import Bookmark, record
from chain.wallet.secret import Secret
from tests.app.course.homework.homework_files import play_homework
from tests.helpers.runs import begin

PHRASES = {
    "Maya": "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about",
    "Omar": "legal winner thank year wave sausage worth useful legal winner thank yellow",
}
PAYMENT = bytes(32)
Fill = Callable[[str], Path]


@pytest.fixture
def fill(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Fill:
    """Make a user's home the current one. Every file in it has the same name as the other user's."""
    monkeypatch.delenv("CHAINROOM_SAVES", raising=False)

    def fill_home(user: str) -> Path:
        home = tmp_path / user
        monkeypatch.setenv("CHAINROOM_HOME", str(home))
        keystore = Keystore(home / "wallet.json", cost=CHEAPEST)
        account = keystore.create(Secret(PHRASES[user]), Secret("violet tractor 81"), label=user)
        for name in (LAST, "homework"):
            run = record(begin("quiet", 1, seconds=1), (Bookmark(0, f"{user} {name}"),))
            Saves(home / "saves").write(name, run)
        AddressBook(home / "contacts.json").add("Friend", account.address_text)
        LabelBook(home / "labels.json").set_transaction_label(PAYMENT, f"{user}'s rent")
        Schedule(home / "schedule.json").add(
            "00", account.address, (Transfer(account.address, 1, ""),), "slow", 1, None
        )
        Settings(home / "settings.json").change("theme", user)
        write_own("drafts", "Token", f"# {user}")
        (home / "notes.txt").write_text(user, encoding="utf-8")
        return home

    return fill_home


def read_files(home: Path) -> dict[str, bytes]:
    paths = [path for path in home.rglob("*") if path.is_file() and path.suffix != ".lock"]
    return {path.relative_to(home).as_posix(): path.read_bytes() for path in paths}


def test_keeps_both_sides_of_every_conflict(fill: Fill) -> None:
    export = read_files(fill("Omar"))
    home = fill("Maya")
    message = import_archive(export)

    assert len({wallet.addresses for wallet in list_wallets(Keystore(home / "wallet.json"))}) == 2
    settings = Settings(home / "settings.json")
    assert Keystore(choose_path(home, settings)).get_accounts()[0].label == "Omar"
    saves = Saves(home / "saves")
    captions = {saves.read(entry.name)["bookmarks"][0]["name"] for entry in saves.get_entries()}
    assert captions == {"Maya last", "Maya homework", "Omar last", "Omar homework"}
    assert saves.read(LAST)["bookmarks"][0]["name"] == "Omar last"
    assert [contact.label for contact in AddressBook(home / "contacts.json").contacts] == ["Friend", "Friend-imported"]
    assert LabelBook(home / "labels.json").get_transaction_label(PAYMENT) == "Maya's rent / Omar's rent"
    assert len(Schedule(home / "schedule.json").entries) == 2
    assert read_own()[1] == {"Token": "# Maya", "Token-imported": "# Omar"}
    assert settings["theme"] == "Maya"
    assert Settings(home / "settings-imported.json")["theme"] == "Omar"
    assert [(home / name).read_text("utf-8") for name in ("notes.txt", "notes-imported.txt")] == ["Maya", "Omar"]
    for part in ("Wallet 2", "last run is saved as", "homework-imported", "Friend-imported", "theme stays Maya"):
        assert part in message


def test_importing_twice_adds_nothing(fill: Fill) -> None:
    export = read_files(fill("Omar"))
    home = fill("Maya")
    import_archive(export)
    before = read_files(home)
    import_archive(export)
    assert read_files(home) == before


def test_keeps_an_unreadable_list(fill: Fill) -> None:
    home = fill("Maya")
    own = (home / "contacts.json").read_bytes()
    assert "~/contacts-imported.json" in import_archive({"contacts.json": b"{"})
    assert (home / "contacts.json").read_bytes() == own
    assert (home / "contacts-imported.json").read_bytes() == b"{"


def test_reports_skipped_files(fill: Fill) -> None:
    home = fill("Maya")
    message = import_archive({"../beside.txt": b"", "notes.txt/below": b"", "good.txt": b""})
    assert message.startswith("Left out: ../beside.txt")
    assert "notes.txt/below" in message
    assert not (home.parent / "beside.txt").exists()
    assert (home / "good.txt").exists()


def pack(files: dict[str, bytes]) -> bytes:
    packed = BytesIO()
    with ZipFile(packed, "w") as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return packed.getvalue()


@pytest.mark.parametrize("folder", ["", "chainroom/", "Downloads\\chainroom 2\\"])
def test_imports_an_export_that_was_compressed_again(fill: Fill, folder: str) -> None:
    export = read_files(fill("Omar"))
    fill("Maya")
    repacked = {folder + name: content for name, content in export.items()} | {"__MACOSX/._chainroom": b""}
    files = read_export(pack(repacked))
    assert files == export
    assert import_archive(files).startswith("Loaded 1 wallet, 2 runs, contacts, labels, scheduled payments and")


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        (["contacts.json"], "Loaded contacts."),
        (["lessons/a.toml", "themes/a.toml", "themes/b.toml"], "Loaded 1 lesson and 2 themes."),
        (["saves/old/a.json", "saves/a.txt"], "No wallet or run was loaded."),
        (["wallet.json", "../beside.txt"], "your files). Loaded 1 wallet."),
    ],
)
def test_names_only_what_was_restored(fill: Fill, names: list[str], expected: str) -> None:
    export = read_files(fill("Omar"))
    fill("Maya")
    assert expected in import_archive({name: export.get(name, b"") for name in names})


def test_names_the_progress_as_the_map_does(fill: Fill) -> None:
    export = {"saves/merkle.json": play_homework("", "merkle"), "saves/a.json": play_homework("Ana", "merkle")}
    home = fill("Maya")
    (home / "saves/merkle.json").write_bytes(play_homework("Ben", "merkle"))
    assert import_archive(export | {"themes/a.toml": b""}, is_on_map=True) == (
        f"Your progress has arrived: 1 finished lesson (“{find_lesson('merkle').title}”), the homework of Ana. "
        "Loaded 1 theme."
    )


def test_the_map_says_when_no_progress_has_arrived(fill: Fill) -> None:
    fill("Maya")
    assert import_archive({"themes/a.toml": b""}, is_on_map=True) == "No progress was loaded. Loaded 1 theme."
    for content in (b"%PDF", pack({"xl/workbook.xml": b""})):
        assert not is_export(content)
        assert import_file("a", content, is_on_map=True).startswith("No progress was loaded. “a” is not an export.")
    assert is_export(pack({"saves/a.json": b""}))


def test_says_that_another_zip_file_is_not_an_export(fill: Fill) -> None:
    home = fill("Maya")
    message = import_archive(read_export(pack({"project/Token.sol": b"contract"})))
    assert message.startswith("This is not an export")
    assert (home / message.partition("~/")[2]).read_bytes() == b"contract"


@pytest.mark.parametrize(
    ("content", "reason"), [(b"PK", "damaged"), (pack({".DS_Store": b""}), "no files")], ids=["damaged", "empty"]
)
def test_rejects_a_damaged_or_empty_archive(content: bytes, reason: str) -> None:
    with pytest.raises(UnreadableArchive, match=reason):
        read_export(content)


def test_runs_of_any_name_are_imported_under_valid_ones(fill: Fill) -> None:
    saves = Saves(fill("Maya") / "saves")
    content = saves.write("mine", {"seed": 1}).read_bytes()
    said = import_archive({"saves/run (1).json": content, "saves/run [1].JSON": content + b" "})
    assert "Loaded 2 runs. The run run (1) is added as run 1. The run run [1].JSON is added as run 1-imported." in said
    assert saves.read("run 1") == saves.read("run 1-imported") == {"seed": 1}


def build_throwaway(folder: Path, user: str, count: int) -> bytes:
    file = ThrowawayFile(folder)
    file.store(StoredPhrase(Secret(PHRASES[user]), count))
    return file.path.read_bytes()


@pytest.mark.parametrize("has_own", [False, True])
def test_an_import_brings_no_throwaway_accounts(fill: Fill, tmp_path: Path, has_own: bool) -> None:
    export = read_files(fill("Omar"))
    export["saves/throwaway.json"] = export["saves/homework.json"]
    for name in ("throwaway.json", "./throwaway.json", "throwaway.json.bak", "old/throwaway.json"):
        export[name] = build_throwaway(tmp_path / "other", "Omar", 1)
    home = fill("Maya")
    own = build_throwaway(home, "Maya", 1) if has_own else None
    assert "throwaway accounts are never imported" in import_archive(export)
    files = read_files(home)
    assert files.get("throwaway.json") == own
    assert not any(PHRASES["Omar"].encode() in content for content in files.values())
    assert "saves/throwaway.json" in files


def test_an_export_has_everything_but_the_throwaway_phrase(fill: Fill) -> None:
    home = fill("Maya")
    (home / "saves/throwaway.json").write_bytes((home / "saves/homework.json").read_bytes())
    expected = read_files(home)
    content = build_throwaway(home, "Omar", 1)
    for name in (".throwaway.json.0a1b2c.tmp", "throwaway.json.damaged-20260101-000000"):
        (home / name).write_bytes(content)
    assert read_export(build_export(home)) == expected


def test_two_tabs_lose_neither_a_throwaway_phrase_nor_an_account(fill: Fill, tmp_path: Path) -> None:
    home = fill("Maya")
    build_throwaway(home, "Maya", 2)
    for index, (user, count) in enumerate([("Maya", 3), ("Maya", 1), ("Omar", 1)]):
        Merge("other tab").join_throwaway(build_throwaway(tmp_path / str(index), user, count))
    file = ThrowawayFile(home)
    assert file.read() == [(Secret(PHRASES["Maya"]), 3), (Secret(PHRASES["Omar"]), 1)]
    file.erase(Secret(PHRASES["Maya"]))
    assert file.read() == [(Secret(PHRASES["Omar"]), 1)]
    Merge("other tab").join_throwaway(b"damaged")
    assert [path.read_bytes() for path in home.glob("throwaway.json.*")] == [b"damaged"]
