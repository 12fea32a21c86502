"""Each student gets one result, however the files arrive and the names are written."""

from pathlib import Path

import pytest

from app.course.homework import submissions
from tests.app.course.homework.homework_files import do_homework, pack, read_results, run_grade

pytestmark = pytest.mark.usefixtures("third_edition")

ANA = "Ana Ruiz"
BEN = "Ben Okafor"
CLASS = f"Name\n{ANA}\n{BEN}\n"
IN_MOODLE = "Ben Okafor_102_assignsubmission_file/"


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("class_list", [CLASS, ""])
@pytest.mark.parametrize("is_zipped", [True, False])
def test_backups_copies_nested_archives_and_litter_do_no_harm(class_list: str, is_zipped: bool) -> None:
    files = {
        "forks Ana Ruiz.json": do_homework(ANA, steps=1),
        "forks Ana Ruiz (1).json": do_homework(ANA),
        "forks Ana Ruiz (2).json": do_homework(ANA)[:100],
        "forks Ana Ruiz.json.bak": do_homework(ANA, steps=0),
        "__MACOSX/._forks Ana Ruiz.json": b"\0\5\x16\7",
        ".DS_Store": b"\0",
        "task.pdf": b"%PDF",
        f"{IN_MOODLE}work.zip": pack({"inner": pack({"../../download": do_homework(BEN), "photo.png": b"\x89PNG"})}),
    }
    result = run_grade(files, class_list, is_zipped=is_zipped)
    assert read_results() == [(ANA, "done"), (BEN, "done")]
    assert "forks Ana Ruiz.json.bak (0 of 2)" in result.stderr


@pytest.mark.parametrize(
    ("listed", "typed"),
    [
        ('"Ruiz, Ana"', ANA),
        ("RUIZ Ana", ANA),
        ("Ana María Ruiz", ANA),
        ("Zoë O’Neil", "zoe oneil"),
        ("山田 太郎", "山田太郎"),
    ],
)
def test_finds_a_name_in_another_order_or_spelling(listed: str, typed: str) -> None:
    run_grade({"forks.json": do_homework(typed)}, f"Name\n{listed}\n{BEN}")
    assert dict(read_results()) == {listed.strip('"'): "done", BEN: "missing"}


def test_does_not_guess_between_similar_names() -> None:
    files = {"one.json": do_homework("Lee, Kim"), "two.json": do_homework(ANA)}
    result = run_grade(files, "Name\nLee Kim\nKim Lee\nAna María Ruiz\nAna Sofía Ruiz")
    assert [student for student, found in read_results() if found == "done"] == [ANA, "Kim Lee"]
    assert "Not in the class list: Ana Ruiz" in result.stderr


@pytest.mark.parametrize(
    ("name", "content", "reason"),
    [
        (f"{IN_MOODLE}forks.json", b"", "is empty"),
        (f"{IN_MOODLE}screenshot.png", b"\x89PNG", "not a saved lesson"),
        (f"{IN_MOODLE}essay.docx", pack({"word/document.xml": b""}), "not a saved lesson"),
        (f"{IN_MOODLE}work.zip", b"PK\3\4", "damaged zip file"),
        (f"{IN_MOODLE}work.zip", pack({"a.zip": pack({"b.zip": pack({"c.zip": pack({})})})}), "inside 4 others"),
        (f"{IN_MOODLE}work.zip", pack({"forks.json": b" " * 2**17}), "too large"),
        ("okaforben_LATE_18_905_forks.json", b'{"chainroom":', "cut off"),
        ("Okafor, Ben/forks.json", b"Dear teacher", "not JSON"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_unreadable_work_is_not_missing(name: str, content: bytes, reason: str, monkeypatch) -> None:
    monkeypatch.setattr(submissions, "MAX_BYTES", 2**20)
    run_grade({name: content, "z.json": do_homework(ANA)}, CLASS)
    ana, (student, result) = read_results()
    assert (ana, student) == ((ANA, "done"), BEN)
    assert result.startswith("unreadable: ")
    assert reason in result


def test_warns_that_a_nameless_file_may_be_a_missing_students() -> None:
    result = run_grade({"1.json": do_homework(ANA), "2.json": b""}, CLASS)
    assert "1 file without a name may be from a student who is listed as missing" in result.stderr


@pytest.mark.parametrize("copy", [f"{IN_MOODLE}forks Ana Ruiz.json", "okaforben_18_905_x.json", "Ben Okafor.json"])
def test_a_copy_counts_against_its_sender_and_not_its_author(copy: str) -> None:
    run_grade({"forks Ana Ruiz.json": do_homework(ANA), copy: do_homework(ANA)}, CLASS)
    assert read_results() == [(ANA, "done"), (BEN, "rejected: it is the homework of Ana Ruiz")]


@pytest.mark.parametrize(("typed", "result"), [("Ben", "done"), ("Kim Lee", "rejected: it is the homework of Kim Lee")])
def test_a_platform_vouches_for_a_short_name_but_not_for_a_strangers(typed: str, result: str) -> None:
    run_grade({f"{IN_MOODLE}forks.json": do_homework(typed)}, CLASS)
    assert read_results() == [(ANA, "missing"), (BEN, result)]


def test_ids_distinguish_namesakes() -> None:
    files = {"Ana Ruiz_7_assignsubmission_file/forks.json": do_homework(ANA)}  # the list has been sorted since
    run_grade(files, "Identifier,Full name\nParticipant 17,Ana Ruiz\nParticipant 7,Ana Ruiz")
    assert read_results() == [(ANA, "missing"), ("Ana Ruiz 2", "done")]


def test_says_why_the_only_zip_file_cannot_be_graded(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.base.storage.archives.MAX_FILES", 1)
    result = run_grade({"1.json": b"", "2.json": b""}, "")
    assert result.exit_code == 1
    assert "all.zip is unreadable: it contains too many files" in result.output
