"""Changing the course after ``tools/freeze.py``. All tests work on a copy of the course as a release had it."""

import csv
import json
import shutil
from functools import partial
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course import catalogue, editions, syllabus
from app.course.catalogue import find_known_lesson, find_last_revision, find_lesson, find_lesson_of, read_lesson
from app.course.homework.hand_in import build_set_hand_in
from app.course.homework.links import read_set
from app.course.homework.suspended import UnreadableProgress
from app.course.records import has_missed
from app.course.runs import build_start
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.authentication import Authenticator
from app.server.host import SessionHost
from app.web.history import read_visits
from app.web.hosted import HostedLesson, HostedSet
from app.web.web_lesson import WebLesson
from app.web.web_set import describe_list, retake_exam
from chain.replay import record
from chain.scenario import build
from tests.app.course.homework.homework_files import run_grade
from tests.app.server.class_driver import Class
from tests.helpers import released_course as released
from tests.helpers.terminal_sets import arrive, start
from tests.helpers.web_player import answer, begin, finish
from tools import freeze

pytestmark = pytest.mark.slow

RELEASE = released.FILES / "0.5.0"
WITH_EXAMS = released.FILES / "0.6.0"
NEW_STEP = """[[step]]
text = "This step is new."
task = "Pick seven."
button = "Answer"
input = [{ key = "number", label = "Number", max = 9 }]
solution = { number = "7" }
goal = { is = "puzzle", holds = "number('number') == 7", says = "Seven it is." }

"""


class Course:
    """A copy of the course, and changes that its next release might make."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def edit(self, name: str, old: str, new: str) -> None:
        path = self.folder / name
        text = path.read_text(encoding="utf-8")
        assert old in text
        path.write_text(text.replace(old, new, 1), encoding="utf-8")
        syllabus._read_unit_files.cache_clear()

    def change(self) -> None:
        """Add a step to fees, change one that exam-ledger uses, and remove gossip and the unit on voting."""
        (self.folder / "lessons/gossip.toml").unlink()
        (self.folder / "units/03-voting.toml").unlink()
        self.edit("units/02-ledger.toml", '"gossip", ', "")
        self.edit("lessons/fees.toml", "[[wrong]]", f"{NEW_STEP}[[wrong]]")
        self.edit("lessons/merkle.toml", "[[step]]", f"{NEW_STEP}[[step]]")

    def revise(self) -> None:
        self.change()
        freeze.main(["fees", "merkle", "gossip", "units"])


@pytest.fixture
def course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    folder = tmp_path / "course"
    monkeypatch.setattr(catalogue, "COURSE", shutil.copytree(RELEASE / "lessons", folder / "lessons"))
    monkeypatch.setattr(syllabus, "UNITS", shutil.copytree(RELEASE / "units", folder / "units"))
    shutil.copytree(editions.FOLDER, folder / "editions", ignore=shutil.ignore_patterns("revision_*", "__*"))
    monkeypatch.setattr(editions, "FOLDER", folder / "editions")
    monkeypatch.setattr(freeze, "RELEASE", RELEASE)
    monkeypatch.chdir(tmp_path)
    return Course(folder)


@pytest.fixture
def saves(tmp_path: Path) -> Saves:
    return Saves(tmp_path / "saves", tmp_path / "shipped", print)


def read_released(*names: str) -> dict[str, bytes]:
    return {f"{name}.json": (RELEASE / f"homework/{name} Ana Ruiz.json").read_bytes() for name in names}


def hand_in(saves: Saves, target: str) -> dict[str, bytes]:
    return dict([build_set_hand_in(saves, *read_set(target))])


def grade(files: dict[str, bytes], *options: str, class_list: str = "") -> dict[tuple[str, str], str]:
    """Return the steps, or else the result, of each student and lesson."""
    result = run_grade(files, class_list, "--csv", "grades.csv", "--force", *options)
    assert result.exit_code == 0, result.output
    with Path("grades.csv").open(encoding="utf-8-sig", newline="") as file:
        return {(row["STUDENT"], row["LESSON"]): row["STEPS"] or row["RESULT"] for row in csv.DictReader(file)}


def list_rows(target: str, saves: Saves) -> dict[str, str]:
    return {row["name"]: row["note"] for part in describe_list(target, saves)["sections"] for row in part["rows"]}


# The command -----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("check", "name", "command"),
    [
        (released.check_lesson, "fees", "tools/freeze.py fees”"),
        (released.check_lesson, "gossip", "tools/freeze.py gossip”"),
        (released.check_reused_step, "exam-ledger-3", "tools/freeze.py merkle”"),
        (released.check_unit, "ledger", "tools/freeze.py units”"),
    ],
)
def test_a_change_fails_a_test_until_the_command_that_it_names_is_run(course: Course, check, name, command) -> None:
    course.change()
    with pytest.raises(AssertionError, match=command):
        check(RELEASE.name, name)
    freeze.main(command.removesuffix("”").split()[1:])
    check(RELEASE.name, name)


@pytest.fixture
def latest(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    """The course of 0.6.0, which has written exams, with nothing of it frozen."""
    folder = tmp_path / "course"
    for name in ("lessons", "units", "exams"):
        shutil.copytree(WITH_EXAMS / name, folder / name)
    shutil.copytree(editions.FOLDER, folder / "editions", ignore=shutil.ignore_patterns("revision_[!1]", "__*"))
    monkeypatch.setattr(catalogue, "COURSE", folder / "lessons")
    monkeypatch.setattr(syllabus, "UNITS", folder / "units")
    monkeypatch.setattr(editions, "FOLDER", folder / "editions")
    monkeypatch.setattr(freeze, "RELEASE", WITH_EXAMS)
    monkeypatch.chdir(tmp_path)
    return Course(folder)


CAMPS = "exams/consensus/05-camps.toml"
CHANGES = {
    "a die": ("exam-consensus", lambda course: course.edit(CAMPS, "[6, 9, 12,", "[9, 6, 12,")),
    "a task's words": ("exam-consensus", lambda course: course.edit(CAMPS, "Pick every", "Pick no")),
    "a task's title": ("exam-consensus", lambda course: course.edit(CAMPS, "Five camps", "Camps")),
    "one task fewer": ("exam-consensus", lambda course: (course.folder / CAMPS).unlink()),
    "one task more": ("exam-design", lambda course: shutil.copy(course.folder / CAMPS, course.folder / "exams/design")),
    "one step more": ("fees", lambda course: course.edit("lessons/fees.toml", "[[wrong]]", f"{NEW_STEP}[[wrong]]")),
    "a lesson's title": ("fees", lambda course: course.edit("lessons/fees.toml", 'title = "', 'title = "On ')),
    "a unit's title": ("units", lambda course: course.edit("units/short-path.toml", "The short", "A short")),
    "an exam's title": ("units", lambda course: course.edit("units/short-path.toml", "Short path", "Short Path")),
}


@pytest.mark.parametrize(("name", "change"), CHANGES.values(), ids=CHANGES)
def test_a_change_needs_only_its_own_part_frozen(latest: Course, capsys, name: str, change) -> None:
    guards = {
        "fees": partial(released.check_lesson, WITH_EXAMS.name, name),
        "units": partial(released.check_unit, WITH_EXAMS.name, "short-path"),
    }
    key = name.removeprefix("exam-")
    guard = guards.get(name) or partial(released.check_exam, WITH_EXAMS.name, key)
    change(latest)
    with pytest.raises(AssertionError, match=f"tools/freeze.py {name}”"):
        guard()
    freeze.main([name])
    guard()
    frozen = [*editions.get_frozen_folder(2).rglob("*.toml")]
    assert all(key in (path.stem, path.parent.name) for path in frozen)
    assert f"{name}: copied {len(frozen)} file" in capsys.readouterr().out
    freeze.main([name])
    assert "nothing was copied" in capsys.readouterr().out


def test_freezing_everything_keeps_all_that_is_guarded(latest: Course) -> None:
    freeze.main([*freeze.list_released()])
    for release, name in released.LESSONS:
        if release == WITH_EXAMS.name:
            released.check_lesson(release, name)
    for exam in WITH_EXAMS.glob("exams/*"):
        released.check_exam(WITH_EXAMS.name, exam.name)


def test_a_frozen_exam_keeps_its_marks_and_the_others_are_the_same_in_both_revisions(latest: Course) -> None:
    CHANGES["a die"][1](latest)
    freeze.main(["exam-consensus"])
    [path] = WITH_EXAMS.glob("homework/exam-consensus-camps Ana*")
    assert grade({path.name: path.read_bytes()})["Ana Ruiz", "exam-consensus"] == "1 of 14 points"
    tasks = [find_known_lesson(name, "", revision=2) for name in ("exam-consensus-camps", "exam-design-band")]
    assert [*map(find_last_revision, tasks)] == [2, 3]


def test_only_the_named_lessons_are_frozen_and_only_once(course: Course) -> None:
    folder = editions.get_frozen_folder(1)
    with pytest.raises(SystemExit):
        freeze.main(["fees", "feez"])
    assert not folder.exists()
    freeze.main(["fees"])
    course.edit("editions/revision_1/fees.toml", "Transaction fees", "Fees")
    freeze.main(["fees"])
    assert [read_lesson(path).title for path in folder.glob("*.toml")] == ["Fees"]


def test_a_frozen_lesson_loses_its_checks_and_nothing_else(course: Course) -> None:
    paths = sorted(catalogue.COURSE.glob("*.toml"))
    freeze.main([path.stem for path in paths])
    for lesson in map(read_lesson, paths):
        steps = tuple(
            replace(step, setback=tuple(replace(setback, claim="", source="") for setback in step.setback))
            for step in lesson.step
        )
        frozen = read_lesson(editions.get_frozen_folder(1) / f"{lesson.name}.toml")
        assert frozen == replace(lesson, step=steps, claim=(), wrong=(), revision=1)


# Marks -----------------------------------------------------------------------------------------------------------


def test_finished_homework_keeps_its_mark_and_new_homework_has_the_new_step(course: Course, saves: Saves) -> None:
    course.revise()
    finish(begin("fees&student=Ben", saves))
    files = read_released("fees") | hand_in(saves, "lesson=fees&student=Ben")
    assert grade(files, "--set", "fees,coins") == {
        ("Ana Ruiz", "fees"): "3 of 3",
        ("Ana Ruiz", "fees,coins"): "4 of 8 points",
        ("Ben", "fees"): "4 of 4",
        ("Ben", "fees,coins"): "1 of 2 lessons",
    }
    assert "has done “Transaction fees” as an earlier release had it" in run_grade(files, "", "--force").output


def test_an_unchanged_lesson_is_the_same_in_both_revisions(course: Course, saves: Saves) -> None:
    before = record(build_start(find_lesson("coins")))
    course.revise()
    after = record(build_start(find_lesson("coins")))
    assert (after["scenario"].pop("course_revision"), after) == (2, before)
    answer(begin("coins&student=Ben", saves))
    result = run_grade(read_released("coins") | hand_in(saves, "lesson=coins&student=Ben"), "")
    assert result.exit_code == 0
    assert "earlier release" not in result.output


def test_an_exam_keeps_its_mark_when_a_step_changes(course: Course, saves: Saves) -> None:
    course.revise()
    task = WebLesson("exam-ledger-3&student=Ben", saves)
    assert task.progress.step.task == "Pick seven."
    answer(task)
    results = grade(read_released("exam-ledger-3") | hand_in(saves, "set=exam-ledger&student=Ben"))
    assert [results[student, "exam-ledger"] for student in ("Ana Ruiz", "Ben")] == ["1 of 5 points"] * 2


def test_a_unit_has_the_lessons_and_points_that_each_student_was_given(course: Course, saves: Saves) -> None:
    """Ana has not begun the lessons that change, so only her other saves can tell what she was given."""
    options = ("--set", "unit-ledger")
    before = grade(read_released("coins"), *options, class_list="Ana Ruiz\n")
    course.revise()
    answer(begin("coins&student=Ben", saves))
    files = read_released("coins") | hand_in(saves, "set=unit-ledger&student=Ben")
    after = grade(files, *options, class_list="Ana Ruiz\nBen\n")
    assert {key: steps for key, steps in after.items() if key[0] == "Ana Ruiz"} == before
    assert (after["Ana Ruiz", "gossip"], after["Ben", "fees"]) == ("missing", "missing")
    assert ("Ben", "gossip") not in after


def test_removed_lessons_and_exams_are_graded_and_open_but_are_not_listed(course: Course, saves: Saves) -> None:
    course.revise()
    results = grade(read_released("gossip", "exam-voting-1"))
    assert (results["Ana Ruiz", "gossip"], results["Ana Ruiz", "exam-voting"]) == ("3 of 3", "1 of 5 points")
    assert begin("gossip", saves).progress.step.task.startswith("Pick a node")
    assert len(list_rows("set=exam-voting", saves)) == 5
    assert "gossip" not in CliRunner().invoke(cli, ["lesson", "list", "--json"]).stdout
    assert "voting" not in CliRunner().invoke(cli, ["lesson", "list", "--units"]).stdout


def test_a_lesson_that_changes_twice_has_three_forms(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    starts = [build_start(find_lesson(name)) for name in ("fees", "coins")]
    course.revise()
    starts += [build_start(find_lesson(name)) for name in ("fees", "coins")]
    monkeypatch.setitem(freeze.RELEASES, course.folder.name, {"revision": 2})
    monkeypatch.setattr(freeze, "RELEASE", course.folder)
    freeze.main(["fees", "coins"])
    for name in ("fees", "coins"):
        course.edit(f"lessons/{name}.toml", "[[wrong]]", f"{NEW_STEP}[[wrong]]")
    starts += [build_start(find_lesson(name)) for name in ("fees", "coins")]
    assert [len(find_lesson_of(run).step) for run in starts] == [3, 3, 4, 3, 5, 4]


@pytest.mark.parametrize(("revision", "reason"), [(3, "from a later release"), (0, "damaged"), ("2", "damaged")])
def test_rejects_a_revision_that_the_course_lacks(course: Course, revision: object, reason: str) -> None:
    course.revise()
    save = json.loads(read_released("fees")["fees.json"])
    save["run"]["1"]["scenario"]["course_revision"] = revision
    [result] = grade({"fees.json": json.dumps(save).encode()}).values()
    assert result.startswith("rejected")
    assert reason in result


# Continuing ------------------------------------------------------------------------------------------------------


def test_the_page_continues_a_set_as_it_was_begun(course: Course, saves: Saves) -> None:
    target = "set=unit-ledger&student=Ana"
    for name in ("ledger-rules", "coins"):
        finish(begin(f"{name}&{target}", saves))
    before = list_rows(target, saves)
    course.revise()
    assert list_rows(target, saves) == before
    assert list_rows("set=unit-ledger&student=Ben", saves)["fees"] == "3 steps", "a link without a code is of 0.5.0"
    assert list_rows("set=unit-ledger&code=k7m2qx&student=Ben", saves)["fees"] == "4 steps"
    page = begin(f"merkle&{target}", saves)
    finish(page)
    assert page.describe()["onward"].target == f"lesson=gossip&{target}"
    answer(begin(f"gossip&{target}", saves))
    results = grade(hand_in(saves, target))
    assert (results["Ana", "merkle"], results["Ana", "gossip"]) == ("3 of 3", "1 of 3")


def test_a_new_unit_is_not_held_back_by_earlier_homework(course: Course, saves: Saves) -> None:
    answer(begin("merkle&student=Ana", saves))
    course.revise()
    (syllabus.UNITS / "02-ledger.toml").rename(syllabus.UNITS / "02-books.toml")
    syllabus._read_unit_files.cache_clear()
    rows = list_rows("set=merkle,fees,exam-books&student=Ana", saves)
    assert (rows["merkle"], rows["fees"]) == ("at step 2 of 3", "4 steps")


@pytest.mark.parametrize(("target", "steps"), [("merkle", 4), ("merkle&student=Ana", 3)])
def test_only_homework_begins_again_as_it_was(course: Course, saves: Saves, target: str, steps: int) -> None:
    answer(begin(target, saves))
    course.revise()
    page = WebLesson(target, saves)
    assert (page.progress.number, len(page.run.lesson.step)) == (2, 3)
    finish(page)
    page.act("restart", {})
    assert len(page.run.lesson.step) == steps


def test_a_miss_does_not_pass_to_another_revision(course: Course, saves: Saves, tmp_path: Path) -> None:
    """Saves from two devices meet on one."""
    other = Saves(tmp_path / "other", tmp_path / "shipped", print)
    answer(begin("merkle&student=Ana", other), is_right=False)
    course.revise()
    page = begin("merkle&student=Ana", saves)
    saves.write("imported", other.read("merkle Ana"))
    answer(page)
    assert WebLesson("merkle&student=Ana", saves).run.records == page.run.records
    assert not has_missed(page.run.records)


def test_a_sitting_of_an_exam_ends_as_it_began_and_the_next_is_new(course: Course, saves: Saves) -> None:
    answer(WebLesson("exam-ledger-1", saves))
    course.revise()
    unit = (course.folder / "units/02-ledger.toml").read_text(encoding="utf-8")
    course.edit("units/02-ledger.toml", unit[unit.rindex("[[exam]]") :], "")
    assert WebLesson("exam-ledger-3", saves).progress.step.task.startswith("Prove that")
    for number in range(2, 6):
        answer(WebLesson(f"exam-ledger-{number}", saves))
    assert read_visits(saves).finished == {"exam-ledger": "5 of 5 right"}
    retake_exam("set=exam-ledger", saves)
    assert WebLesson("exam-ledger-3", saves).progress.step.task == "Pick seven."


def test_a_learning_platform_continues_a_set_as_it_was_begun(course: Course, saves: Saves) -> None:
    def solve_first_step(state: str) -> str:
        page = HostedLesson(f"merkle&{target}", saves, state)
        page.act("guess", {"answer": "0"})
        answer(page)
        return page.describe()["suspended"].state

    target = "set=merkle,fees&student=s-1042"
    earlier = solve_first_step("")
    before = HostedSet(target, earlier).suspend()
    course.revise()
    later = solve_first_step("1")
    assert HostedSet(target, earlier).suspend() == before
    assert [len(HostedLesson(f"fees&{target}", saves, state).run.lesson.step) for state in (earlier, later)] == [3, 4]
    with pytest.raises(UnreadableProgress):
        HostedSet(target, later.replace("1.2;", "1.3;"))


@pytest.mark.ui
async def test_the_terminal_continues_a_set_as_it_was_begun(course: Course, still_app, monkeypatch) -> None:
    answer(begin("merkle&student=Ana", still_app().saves))
    course.revise()
    async with start(still_app, monkeypatch, "merkle", "fees", "--student", "Ana") as learner:
        assert (learner.attempt.seen, len(learner.attempt.lesson.step)) == (1, 3)
        await learner.choose("○ Transaction fees")
        await arrive(learner, "fees")
        assert len(learner.attempt.lesson.step) == 3


@pytest.mark.e2e
async def test_a_class_continues_its_lesson_and_then_begins_the_new_one(course: Course, saves: Saves) -> None:
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), Authenticator(bytes(32)))
    await room.join("Ana")
    await room.do("PUT", "/class/lesson", name="fees")
    await room.solve_step()
    course.revise()
    await room.restart()
    assert (len(room.progress.reached), len(room.progress.lesson.step)) == (1, 3)
    await room.do("PUT", "/class/lesson", name="fees")
    assert len(room.progress.lesson.step) == 4
    await room.host.close()
