"""The usual files have the latest result, no input is moved, and a failure of this computer writes no marks."""

import errno
import os
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from app.base.storage import atomic
from app.cli.root import cli
from app.course.homework import grading
from tests.app.course.homework.homework_files import pack, play_homework

OUTPUTS = ("grades.csv", "class-marks.csv", "misconceptions.csv")


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")
    Path("class.csv").write_text("Name\nAna\nBen\n", encoding="utf-8")
    Path("ana.zip").write_bytes(pack({"a.json": play_homework("Ana", "merkle")}))


def grade(*options: str) -> Result:
    """Grade the folder that the results are written to."""
    return CliRunner().invoke(cli, ["lesson", "grade", ".", "--class", "class.csv", "--misconceptions", *options])


def read_folder() -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in Path().iterdir()}


def add_ben() -> None:
    Path("ben.json").write_bytes(play_homework("Ben", "merkle"))


def test_grading_again_moves_aside_only_what_differs() -> None:
    grade()
    first = read_folder()
    assert (grade().exit_code, read_folder()) == (0, first)
    add_ben()
    result = grade()
    assert Path("class-marks.csv").read_text("utf-8") == "Name,Merkle trees\nAna,100\nBen,100\n"
    for name in OUTPUTS:
        [earlier] = Path().glob(f"{name}.earlier-*")
        assert earlier.read_bytes() == first[name] != Path(name).read_bytes()
        assert earlier.name in result.stderr
    second = read_folder()
    assert (grade().exit_code, read_folder()) == (0, second)


def test_earlier_marks_do_not_stay_when_there_are_none() -> None:
    grade()
    grade("--set", "coins", "--force")
    assert [path.name.partition("-2")[0] for path in Path().glob("class-marks*")] == ["class-marks.csv.earlier"]


def test_an_earlier_marks_file_may_be_the_class_list() -> None:
    grade()
    first = Path("class-marks.csv").read_bytes()
    Path("ana.zip").unlink()
    add_ben()
    grade("--class", "class-marks.csv", "--points", "100")
    assert Path("class-marks.csv").read_bytes() == first
    assert Path("class-marks-marks.csv").read_text("utf-8") == "Name,Merkle trees\nAna,100\nBen,100\n"


@pytest.mark.parametrize("option", ["--csv", "--marks"])
def test_a_named_file_needs_force(option: str) -> None:
    grade(option, "named.csv")
    add_ben()
    before = read_folder()
    assert (grade(option, "named.csv").exit_code, read_folder()) == (1, before)
    grade(option, "named.csv", "--force")
    assert read_folder().keys() == before.keys()
    assert read_folder()["named.csv"] != before["named.csv"]


@pytest.mark.parametrize(
    ("source", "options"), [("class.csv", ("--class", "grades.csv")), ("ana.zip", ()), ("class.csv", ("grades.csv",))]
)
def test_an_input_with_a_default_name_stays(source: str, options: tuple[str, ...]) -> None:
    Path("grades.csv").write_bytes(Path(source).read_bytes())
    before = read_folder()
    for force in ((), ("--force",)):
        result = grade(*options, *force)
        assert (result.exit_code, read_folder(), "with --csv FILE" in result.stderr) == (1, before, True)
    assert grade(*options, "--csv", "table.csv").exit_code == 0
    assert Path("grades.csv").read_bytes() == before["grades.csv"]


def test_only_a_whole_list_may_replace_the_class_list() -> None:
    assert grade("--marks", "class.csv", "--force").exit_code == 0
    export = "Name,Email address,Quiz: Essay (Real)\nAna,a@b.org,-\nBen,b@b.org,-\n"
    Path("class.csv").write_text(export, encoding="utf-8")
    assert grade("--marks", "class.csv", "--force").exit_code == 1
    assert Path("class.csv").read_text("utf-8") == export


def test_two_results_do_not_share_a_file() -> None:
    assert "Two results" in grade("--csv", "class-marks.csv").stderr


def test_a_full_disk_leaves_all_earlier_results(monkeypatch: pytest.MonkeyPatch) -> None:
    grade()
    add_ben()
    before = read_folder()
    room = iter(OUTPUTS[1:])

    def sync(_descriptor: int) -> None:
        if next(room, None) is None:
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    monkeypatch.setattr(atomic, "_sync", sync)
    assert (grade().exit_code, read_folder()) == (1, before)


@pytest.mark.parametrize(
    ("owner", "name", "error", "advice"),
    [
        (atomic, "open", OSError(errno.EIO, "Input/output error"), "Check the drive"),
        (grading, "read_save_file", MemoryError(), "not enough memory"),
        (grading, "find_named_lesson", OSError(errno.EMFILE, "Too many open files"), "Close other programs"),
        (grading, "Replay", MemoryError(), "not enough memory"),
    ],
)
def test_a_failure_of_this_computer_ends_the_grading(owner, name, error, advice, monkeypatch) -> None:
    def fail(*_arguments: object) -> None:
        raise error

    before = read_folder()
    with monkeypatch.context() as patch:
        patch.setattr(owner, name, fail, raising=name != "open")
        result = CliRunner().invoke(cli, ["lesson", "grade", "ana.zip"])
    assert (result.exit_code, read_folder()) == (1, before)
    assert "This computer failed at a.json" in result.stderr
    assert advice in result.stderr


def test_no_room_to_unpack_is_not_blamed_on_the_hand_in(monkeypatch: pytest.MonkeyPatch) -> None:
    class Full:
        def __enter__(self) -> Full:
            return self

        def __exit__(self, *_error: object) -> None:
            pass

        def write(self, _data: bytes) -> None:
            raise OSError(errno.ENOSPC, "No space left on device")

    opening = Path.open
    monkeypatch.setattr(
        Path, "open", lambda path, mode="r", **rest: Full() if mode == "wb" else opening(path, mode, **rest)
    )
    before = read_folder()
    result = grade()
    assert (result.exit_code, read_folder()) == (1, before)
    assert "Free some disk space" in result.stderr
