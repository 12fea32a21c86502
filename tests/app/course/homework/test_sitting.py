"""Sitting an exam: what a student sees of an answer, who continues a try, and what the teacher can open."""

import csv
import io
import os
from pathlib import Path
from urllib.parse import quote

import msgspec
import pytest

from app.base.storage.saves import Saves
from app.course.catalogue import find_lesson, get_own
from app.course.homework.assignment import choose_seed
from app.course.homework.hand_in import build_set_hand_in
from app.course.sets import build_set
from app.course.syllabus import list_exams
from app.course.view import RECORDED
from app.timeline.slides import list_slides
from app.timeline.timeline import get_timeline
from app.web.desk import Choices, Desk
from app.web.hosted import HostedLesson
from app.web.web_lesson import WebLesson
from app.web.web_set import describe_list
from tests.app.course.homework.homework_files import play_homework, read_results, run_grade
from tests.helpers.own_lessons import OWN_EXAM
from tests.helpers.web_player import wait
from tests.released.releases import FILES

pytestmark = pytest.mark.slow

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
EXAM = list_exams()["exam-short-path"]
FIRST, SECOND = EXAM.task_names[:2]
SAMPLE = [FIRST, "exam-short-path-race", "exam-foundations-rumour"]
ALL_TASKS = [name for exam in list_exams().values() for name in exam.task_names]
TASKS = ALL_TASKS if IS_FULL else SAMPLE
ANA = "code=k7&student=Ana"


def open_saves(folder: Path) -> Saves:
    return Saves(folder / "saves", folder / "shipped", print)


def answer(page: WebLesson, *, is_right: bool) -> dict:
    progress = page.progress
    values = progress.step.solution if is_right else progress.lesson.wrong[0].values
    page.run.leave_moment()
    page.run.enter(progress.fill_values(values, page.world, page.session.now_us))
    page.act("commit", {})
    return wait(page)


def drop_answer(view: dict) -> dict:
    return view | {"step": view["step"] | {"answer": "", "figures": []}}


def drop_controls(figures: list[dict]) -> list[dict]:
    return [figure | {"controls": (), "focus": ""} for figure in msgspec.to_builtins(figures)]


@pytest.mark.parametrize("name", TASKS)
def test_an_assigned_task_shows_a_right_and_a_wrong_answer_alike(name: str, tmp_path: Path) -> None:
    seen = []
    for is_right in (True, False):
        saves = open_saves(tmp_path / str(is_right))
        page = WebLesson(f"{name}&{ANA}", saves)
        view = answer(page, is_right=is_right)
        assert page.run.is_task_over
        assert view["step"]["answer"].startswith(RECORDED)
        assert wait(WebLesson(f"{name}&{ANA}", saves)) == view
        unanswered = WebLesson(f"{name}&{ANA}", open_saves(tmp_path / "unanswered"))
        unanswered.run.enter(page.run.entries)
        assert drop_controls(view["step"]["figures"]) == drop_controls(unanswered.describe()["step"]["figures"])
        marks = [mark.text for mark in get_timeline(page.world).find(page.session) if mark.kind == "bookmark"]
        assert marks == list_slides(page.session) == []
        seen.append((drop_answer(view), describe_list(view["list"], saves)))
    assert seen[0] == seen[1]


@pytest.mark.parametrize("is_right", [True, False])
@pytest.mark.parametrize("name", TASKS)
def test_a_task_for_practice_opens_as_it_was_answered(name: str, is_right: bool, tmp_path: Path) -> None:
    target = f"{name}&student=Ana"
    step = answer(WebLesson(target, open_saves(tmp_path)), is_right=is_right)["step"]
    assert step["happened"] if is_right else step["setback"] or step["objection"]
    again = wait(WebLesson(target, open_saves(tmp_path)))["step"]
    assert again["answer"]
    assert again | {"answer": ""} == step


def test_a_platform_resumes_a_right_and_a_wrong_task_alike(tmp_path: Path) -> None:
    target = f"{FIRST}&set={EXAM.name}&{ANA}"
    seen = []
    for is_right in (True, False):
        state = answer(HostedLesson(target, open_saves(tmp_path), ""), is_right=is_right)["suspended"]["state"]
        seen.append(wait(HostedLesson(target, open_saves(tmp_path), state)) | {"suspended": None})
    assert seen[0] == seen[1]


def test_the_mark_comes_with_the_last_answer_and_the_file_says_wrong(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    saves = open_saves(tmp_path)
    for name in EXAM.task_names:
        assert describe_list(f"set={EXAM.name}&{ANA}", saves)["sections"][0]["result"] == ""
        answer(WebLesson(f"{name}&{ANA}", saves), is_right=name != SECOND)
    [section] = describe_list(f"set={EXAM.name}&{ANA}", saves)["sections"]
    assert section["result"] == f"{len(EXAM.task_names) - 1} of {len(EXAM.task_names)} right"
    assert {row["state"] for row in section["rows"]} == {"answered"}
    run_grade(dict([build_set_hand_in(saves, build_set([EXAM.name]), "Ana\tk7")]), "")
    rows = {row["LESSON"]: row for row in csv.DictReader(io.StringIO(Path("grades.csv").read_text("utf-8-sig")))}
    assert [(rows[name]["RESULT"], rows[name]["TITLE"]) for name in (FIRST, SECOND, EXAM.name)] == [
        ("done", find_lesson(FIRST).title),
        ("wrong", find_lesson(SECOND).title),
        ("done", EXAM.title),
    ]


def test_a_teachers_exam_tells_only_its_mark(tmp_path: Path) -> None:
    get_own().mkdir(parents=True)
    (get_own() / "sums.toml").write_text(OWN_EXAM, encoding="utf-8")
    seen = {}
    for total, mark in (("7", "3 of 3 points"), ("5", "1 of 3 points")):
        page = WebLesson(f"sums&{ANA}", open_saves(tmp_path / total))
        page.act("continue", {})
        seen[total] = []
        for _ in range(2):
            page.act("show", {})
            page.act("submit", {"sum": total})
            assert wait(page)["step"]["answer"] == f"{RECORDED} Sum: {total}."
            seen[total].append(drop_answer(wait(page)))
            page.act("continue", {})
        page.act("review", {"answer": str(page.run.lesson.review.right - 1)})
        assert wait(page)["summary"]["mark"] == mark
        assert wait(page)["progress"]["points"] == int(mark[0])
        assert "Secret" not in repr([seen, wait(page)])
    assert seen["7"] == seen["5"]


@pytest.mark.parametrize(
    ("begun", "typed", "is_same"),
    [
        ("zoe miller", "Zoe Miller", True),
        ("Zoë Miller", "ZOE MILLER", True),
        ("Zoe Miller", "Miller, Zoe", True),
        ("Zoe Miller", "miller zoë", True),
        ("Łukasz Wójcik", "Lukasz Wojcik", True),
        ("Zoe Miller", "Zoe Miller 1007", False),
        ("12-34", "34-12", False),
    ],
)
def test_another_spelling_continues_the_same_try(begun: str, typed: str, is_same: bool, tmp_path: Path) -> None:
    saves = open_saves(tmp_path)
    answer(WebLesson(f"{FIRST}&code=k7&student={quote(begun)}", saves), is_right=False)
    other = f"code=k7&student={quote(typed)}"
    assert WebLesson(f"{FIRST}&{other}", saves).run.is_task_over == is_same
    second = WebLesson(f"{SECOND}&{other}", saves)
    answer(second, is_right=True)
    assert (second.session.simulation.seed == choose_seed(find_lesson(SECOND), f"{begun}\tk7")) == is_same
    assert describe_list(f"set={EXAM.name}&{other}", saves)["done"] == 1 + is_same
    assert describe_list(f"set={EXAM.name}&code=k8&student={quote(begun)}", saves)["done"] == 0


@pytest.mark.parametrize(
    ("begun", "typed", "code", "is_asked"),
    [
        ("Hùng Trần", "Hưng Trần", "k7", True),
        ("Dung Le", "Le, Dũng", "k7", True),
        ("Đào Le", "Dào Le", "k7", True),
        ("Hùng Trần", "TRẦN, hùng", "k7", False),
        ("Zoë O'Neil", "zoë o neil", "k7", False),
        ("Hùng Trần", "Hưng Trần 2", "k7", False),
        ("Hùng Trần", "Hung Tran", "k7-1a2b3c", False),  # a personal link knows its student by the ID
    ],
)
def test_the_page_names_work_begun_under_other_accents(begun, typed, code, is_asked, tmp_path: Path) -> None:
    saves = open_saves(tmp_path)
    answer(WebLesson(f"{FIRST}&code={code}&student={quote(begun)}", saves), is_right=False)
    other = f"code={code}&student={quote(typed)}"
    views = describe_list(f"set={EXAM.name}&{other}", saves), WebLesson(f"{SECOND}&{other}", saves).describe()
    assert [view["begun_as"] for view in views] == 2 * [begun if is_asked else ""]


def test_a_miss_stays_where_two_spellings_have_left_saves(tmp_path: Path) -> None:
    saves = open_saves(tmp_path)
    saves.directory.mkdir(parents=True, exist_ok=True)
    (saves.directory / "a.json").write_bytes(play_homework("zoe miller\tk7", FIRST, is_careless=True))
    (saves.directory / "b.json").write_bytes(play_homework("Zoe Miller\tk7", FIRST))
    (saves.directory / "c.json").write_bytes(play_homework("zoe miller\tk7", SECOND))
    assert describe_list(f"set={EXAM.name}&code=k7&student=Zoe%20Miller", saves)["done"] == 2
    page = WebLesson(f"{FIRST}&code=k7&student=Zoe%20Miller", saves)
    assert page.run.is_missed
    assert wait(page)["step"]["answer"].startswith(RECORDED)


def test_a_name_without_its_strokes_is_found_in_the_list(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    run_grade({"a.json": play_homework("Lukasz Wojcik\tk7", FIRST)}, "Name\nŁukasz Wójcik\n")
    assert ("Łukasz Wójcik", "done") in read_results()


def iter_opened(files: dict[tuple[str, ...], bytes]):
    """Yield the verdict of each cell that can be opened at the desk, and its task."""
    desk = Desk("https://example.org/")
    for parts, content in files.items():
        desk.add_hand_in(parts, content)
    while desk.is_grading:
        desk.grade_next()
    for cell in (cell for row in desk.describe()["results"]["rows"] for cell in row["cells"]):
        if cell["label"] in ("right", "wrong"):
            desk.choices = Choices(opened=cell["submission"])
            yield cell["label"], desk.describe()["opened"]
    desk.close()


@pytest.mark.parametrize("name", TASKS)
def test_the_desk_shows_what_practice_would_with_the_students_numbers(name: str, tmp_path: Path, monkeypatch) -> None:
    files = {("a", "x", "task.json"): play_homework("Ana\tk7", name)}
    files["b", "x", "task.json"] = play_homework("Ana\tk7", name, is_careless=True)
    [(verdict, task)] = iter_opened(files)
    assert verdict == "wrong"
    monkeypatch.setattr("app.course.progress.is_sealed", lambda *_: False)
    for key, is_right in (("answered", False), ("solved", True)):
        step = answer(WebLesson(f"{name}&{ANA}", open_saves(tmp_path / key)), is_right=is_right)["step"]
        assert task[key]["answer"]
        assert task[key] | {"answer": ""} == {part: step[part] for part in task[key]}


@pytest.mark.parametrize("name", ALL_TASKS)
def test_the_desk_shows_the_question_as_the_student_saw_it(name: str, tmp_path: Path) -> None:
    page = WebLesson(f"{name}&{ANA}", open_saves(tmp_path))
    seen = page.describe()["step"]
    answer(page, is_right=False)
    [path] = tmp_path.glob("saves/*.json")
    [(_, task)] = iter_opened({(path.name,): path.read_bytes()})
    assert seen["figures"]
    for part in ("text", "task", "figures"):
        assert task["asked"][part] == seen[part]


def test_the_desk_has_the_tasks_in_order_and_halves_in_the_mark() -> None:
    desk = Desk("https://example.org/")
    for name in (SECOND, "fingerprints", FIRST):
        desk.add_hand_in((f"{name}.json",), play_homework("Ana\tk7", name, is_careless=name == FIRST))
    while desk.is_grading:
        desk.grade_next()
    results = desk.describe()["results"]
    desk.close()
    assert [column["title"] for column in results["columns"]][2:] == [f"Task {number}" for number in range(1, 9)]
    assert results["rows"][0]["cells"][0]["label"] == "12.5 %"


@pytest.mark.parametrize("path", sorted(FILES.glob("*/sets/exam-*.zip")), ids=lambda path: path.stem)
def test_the_desk_opens_the_tasks_of_earlier_releases(path: Path) -> None:
    opened = [*iter_opened({(path.name,): path.read_bytes()})]
    assert opened
    for verdict, task in opened:
        assert task["asked"]["figures"]
        assert task["answered"]["figures"]
        assert (task["solved"] if verdict == "wrong" else task["answered"])["happened"]
