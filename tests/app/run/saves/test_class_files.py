"""Which files and keys belong to a class, and what deleting them leaves."""

import json
from base64 import b64encode
from pathlib import Path

import pytest

from app.base.storage.database import get_lock_path
from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.run.saves.class_files import erase_files, find_class_files
from app.run.tag import LESSON

OURS = "0000aaaa"
THEIRS = "0000bbbb"
ANA = b"a" * 20
BEN = b"b" * 20
CEM = b"c" * 20


@pytest.fixture
def saves(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Saves:
    """A folder other than the usual one, as with ``--saves``."""
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "home"))
    (tmp_path / "saves").mkdir()
    return Saves(tmp_path / "saves")


def build_run(class_id: str, *people: bytes, seed: int = 1, is_lesson: bool = False) -> dict:
    """Return the parts of a save that tell its class."""
    commands = [{"command": "take-node", "address": b64encode(address).decode()} for address in people]
    notes = [json.dumps({"id": class_id, "opened_s": 0})] if class_id else []
    return {"seed": seed, "scenario": {"name": LESSON if is_lesson else "class"}, "commands": commands, "notes": notes}


def write(folder: Path, name: str, run: dict) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / name).write_text(json.dumps(run), encoding="utf-8")
    return folder / name


def find_names(saves: Saves, *runs: dict, is_early: bool = False) -> set[str]:
    return {path.name for path in find_class_files(saves, OURS, runs, is_early=is_early).paths}


def test_keeps_the_key_of_a_student_who_is_also_in_another_class(saves: Saves) -> None:
    ours = write(saves.directory, "ours.json", build_run(OURS, ANA, BEN))
    write(saves.directory, "theirs.json", build_run(THEIRS, BEN, CEM))
    files = find_class_files(saves, OURS, [], is_early=False)
    assert (files.paths, files.addresses) == ([ours.resolve()], {ANA})


def test_knows_the_students_of_a_run_that_is_not_saved_yet(saves: Saves) -> None:
    assert find_class_files(saves, OURS, [build_run(OURS, ANA)], is_early=False).addresses == {ANA}


@pytest.mark.parametrize(
    ("run", "is_ours"),
    [
        (build_run("", ANA), True),
        (build_run("", ANA, BEN), True),
        (build_run("", ANA, CEM), False),
        (build_run("", ANA, seed=2), False),
        (build_run(""), False),
        (build_run(THEIRS, ANA, BEN), False),
    ],
    ids=["some students", "all students", "a stranger", "another seed", "nobody", "another id"],
)
def test_a_file_without_an_id_belongs_to_the_class_whose_seed_and_students_it_has(saves, run, is_ours) -> None:
    write(saves.directory, "ours.json", build_run(OURS, ANA, BEN))
    write(saves.directory, "other.json", run)
    assert ("other.json" in find_names(saves)) == is_ours


def test_only_a_class_of_an_early_release_owns_lessons_by_their_students_alone(saves: Saves) -> None:
    write(saves.directory, "lesson.json", build_run("", ANA, seed=2, is_lesson=True))
    write(saves.directory, "network.json", build_run("", ANA, seed=2))
    assert find_names(saves, build_run(OURS, ANA), is_early=True) == {"lesson.json"}
    assert find_names(saves, build_run(OURS, ANA), is_early=False) == set()


def test_finds_what_the_program_has_written_in_both_folders_but_no_file_of_the_user(saves: Saves) -> None:
    own = {"a.json.bak", "a.json.damaged-20260101", "a.json.unreadable-20260101", ".a.json.0123.tmp", "a.journal"}
    saved = {"a (1).json.txt"}  # it is listed as a save
    for name in (*own, *saved, "a.notes.txt"):
        write(saves.directory, name, build_run(OURS, ANA))
    write(get_saves(), "usual.json", build_run(OURS, ANA))
    assert find_names(saves) == own | saved | {"usual.json"}


def test_erasing_leaves_neither_backups_nor_locks_and_spares_other_files(saves: Saves) -> None:
    folder = saves.directory
    erased = [write(folder, name, build_run(OURS)) for name in ("a.json", "b.json.damaged-20260101", "c.journal")]
    kept = write(folder, "class 26 Dec, 1 payment.json", build_run(THEIRS))
    replaced = folder / "class 26 Dec, 2 payments.json"
    write(folder, "a.json.bak", build_run(OURS))
    for path in (*erased[:2], kept, replaced):
        get_lock_path(path).touch()
    erase_files(saves, erased)
    assert set(folder.iterdir()) == {kept, get_lock_path(kept)}
