"""Plans as teachers write them, and the mistakes that they make."""

import re
import shutil
from pathlib import Path

import msgspec
import pytest

from app.base.storage.paths import get_home
from app.course.catalogue import COURSE
from app.server.classroom.plans import ClassPlan, PlanPart, parse_plan

QUESTION = 'ask = "Why?"\nanswers = ["So", "No"]'


async def test_the_shipped_plans_fill_their_periods(ask) -> None:
    plans = (await ask("teacher").get("/class/plans")).json()
    found = [(plan["name"], plan["minutes"], plan["problem"]) for plan in plans]
    assert found == [("double-period", 90, ""), ("scams-and-uses", 90, ""), ("single-period", 45, "")]


async def test_the_guide_lists_the_shipped_plans_and_has_a_valid_example(ask) -> None:
    guide = (Path(__file__).parents[3] / "docs" / "teaching.md").read_text(encoding="utf-8")
    teacher = ask("teacher")
    for plan in (await teacher.get("/class/plans")).json():
        assert f"| {plan['title']} | {plan['minutes']} |" in guide
    example = re.search(r"### Plans.*?```toml\n(.*?)```", guide, re.DOTALL)[1]
    assert (await teacher.put("/class/plan", json={"name": "guide", "text": example})).status_code == 200


@pytest.mark.parametrize(
    ("part", "message"),
    [
        ('scene = "lobby', "line 5: "),
        ("scene = “lobby", "straight quotes"),
        ('scene = "lobby"\nminutes = 3 h', "line 6: part[1].minutes must be a whole number"),
        ('drill = "bonsu"', "Did you mean 'bonus'?"),
        ('scene = "lobby"\ntext = "Hello"', "line 6: part[1].text: it belongs to a part with drill or heading"),
        ('scene = "chain"\ncontrols = ["pools"]', 'line 6: part[1].controls: “pools” needs scene = "mining"'),
        ('scene = "loby"', "line 5: part[1].scene can't be 'loby'. Did you mean 'lobby'?"),
        (f'{QUESTION}\nright = "Yes"', "line 7: part[1].right must be a whole number"),
        ('scene = "lobby"\nminuts = 3', "Did you mean 'minutes'?"),
        ("minutes = 3", "line 4: part[1]: a part needs exactly one of scene, ask, lesson"),
        (f'scene = "lobby"\n{QUESTION}', "line 4: part[1]: a part needs exactly one of"),
        ('scene = "lobby"\nseconds = 30', "line 6: part[1].seconds: it belongs to a part with ask"),
        ('ask = "Why?"', "line 5: part[1].ask: add two to four answers, or repeat an earlier question"),
        (f"{QUESTION}\nright = 3", "line 7: part[1].right: this question has only 2 answers, numbered from 1"),
        ('ask = "Why?"\nanswers = ["So", "So"]', "line 6: part[1].answers: two answers are the same"),
        (f'ask = "Why?"\nanswers = ["{"o" * 121}", "No"]', "answers[0] must be text in quotes (1 to 120 characters)"),
        ('ask = "Why?"\nanswers = ["So"]', "a question needs two to four answers, but this one has 1"),
        ('lesson = "dubble-spend"', ".lesson: there is no lesson “dubble-spend”. Did you mean “double-spend”?"),
        ('lesson = "../forks"', "line 5: "),
    ],
)
async def test_refuses_a_faulty_plan_with_its_line(ask, part: str, message: str) -> None:
    teacher = ask("teacher")
    text = f'title = "Mine"\n[[part]]\nscene = "chain"\n[[part]]\n{part}\n'
    response = await teacher.put("/class/plan", json={"name": "mine.toml", "text": text})
    assert response.status_code == 422
    assert response.json()["detail"].startswith("mine.toml, line ")
    assert message in response.json()["detail"]
    assert (await teacher.get("/class")).json()["plan"] is None


@pytest.mark.parametrize(
    ("part", "advice", "wrong", "right"),
    [
        (f"{QUESTION}\nright = 3", "has only 2 answers, numbered from 1.", "3", "2"),
        (f"{QUESTION}\nright = 7", "has only 2 answers, numbered from 1.", "7", "1"),
        ('ask = "Why?"\nanswers = ["A", "B", "C", "D", "E"]', "two to four answers, but this one has 5.", ', "E"', ""),
        ('ask = "Why?"\nanswers = []', "two to four answers, but this one has 0.", "[]", '["So", "No"]'),
        ('lesson = "fork"', "there is no lesson “fork”. Did you mean “forks”?", "fork", "forks"),
        ('lesson = "zzz"', "To see all lessons, run “chainroom lesson list”.", "zzz", "forks"),
    ],
)
async def test_following_the_advice_mends_a_plan(ask, part: str, advice: str, wrong: str, right: str) -> None:
    teacher = ask("teacher")
    text = f'title = "Mine"\n[[part]]\n{part}\n'
    refused = await teacher.put("/class/plan", json={"name": "mine.toml", "text": text})
    assert refused.json()["detail"].endswith(advice)
    mended = await teacher.put("/class/plan", json={"name": "mine.toml", "text": text.replace(wrong, right)})
    assert mended.status_code == 200


async def test_reports_all_mistakes_of_a_plan_at_once(ask) -> None:
    text = 'title = “Mine\n[[part]]\nlesson = "fork"\nminutes = few\n[[part]]\nscene = "chain"\nright = 1'
    response = await ask("teacher").put("/class/plan", json={"name": "mine.toml", "text": text})
    assert re.findall(r"^mine.toml, line (\d)", response.json()["detail"], re.MULTILINE) == ["1", "3", "4", "7"]


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("scene\u00a0= “Lobby”  # first", 'scene = "lobby"'),
        ("Scene = lobby\nminutes = 3 min", 'scene = "lobby"\nminutes = 3'),
        ("heading = “Who said “it’s mine”?”", 'heading = "Who said “it’s mine”?"'),
        ('title = "Talk in pairs"', 'heading = "Talk in pairs"'),
        ("question = „Why?“\nanswers = [‘So’; «No»]\nseconds = 30s", f"{QUESTION}\nseconds = 30"),
        ('ask = "Why?"\nanswers = [\n  "So"\n  "No"\n]\nright = "no"', f"{QUESTION}\nright = 2"),
        ('ask = "Why?"\nanswers = "So", "No"\nright = B', f"{QUESTION}\nright = 2"),
        ('ask = "?"\nanswers = ["2", "1"]\nright = "2"', 'ask = "?"\nanswers = ["2", "1"]\nright = 2'),
        ('drill = true\nnotes = ["Say “a”, “b”" "c"]', 'drill = "bonus"\nnotes = ["Say “a”, “b”", "c"]'),
        ('lesson = "Double spending"', 'lesson = "double-spend"'),
        ('scene = "mining"\ncontrols = "Secret blocks"', 'scene = "mining"\ncontrols = ["secret-blocks"]'),
    ],
)
def test_accepts_the_obvious_forms(written: str, meant: str) -> None:
    start = 'title = "Mine"\n[[part]]\n'
    assert parse_plan(start + written) == msgspec.toml.decode(start + meant, type=ClassPlan)


def test_a_repeated_question_keeps_what_it_had_the_first_time() -> None:
    first = '[[part]]\nask = "Why?"\nanswers = [1, 2]\nright = "2"\nreveal = "So."\nseconds = 9\nnotes = "Ask."'
    plan = parse_plan(f'\ufefftitle = 7\r\n{first}\n[[part]]\nask = "Why?"\n[[part]]\nscene = "Lobby"')
    assert plan.part[1] == PlanPart(ask="Why?", answers=("1", "2"), right=2, reveal="So.", seconds=9)
    assert (plan.title, plan.part[0].notes, plan.part[2].scene) == ("7", ("Ask.",), "lobby")


async def test_lists_the_teachers_own_plans_with_their_problems(ask) -> None:
    folder = get_home() / "plans"
    folder.mkdir(parents=True)
    (folder / "good.toml").write_text(f'title = "Größe"\n[[part]]\n{QUESTION}\nminutes = 4', encoding="utf-16")
    (folder / "empty.toml").write_text('title = "Nothing"', encoding="utf-8")
    teacher = ask("teacher")
    plans = {plan["name"]: plan for plan in (await teacher.get("/class/plans")).json()}
    assert plans["good"] == {"name": "good", "title": "Größe", "minutes": 4, "problem": ""}
    assert plans["empty"]["problem"].startswith("empty.toml, line 1: 'part'")
    assert (await teacher.put("/class/plan", json={"name": "../plans/good"})).status_code == 404
    assert (await ask("reader").get("/class/plans/good")).status_code == 403


@pytest.mark.usefixtures("second_edition")
async def test_refuses_a_lesson_that_needs_the_whole_program(ask) -> None:
    text = 'title = "Mine"\n[[part]]\nlesson = "script"\n'
    response = await ask("teacher").put("/class/plan", json={"name": "mine.toml", "text": text})
    assert (response.status_code, "needs the whole program" in response.json()["detail"]) == (422, True)


async def test_plans_and_lessons_may_have_any_file_name(ask, tmp_path, monkeypatch) -> None:
    lessons = get_home() / "lessons"
    plans = get_home() / "plans"
    lessons.mkdir(parents=True)
    plans.mkdir()
    shutil.copy(COURSE / "forks.toml", lessons / "Ana's forks (1).toml")
    (lessons / "cut.toml").write_text('title = "')
    (plans / "Monday (1).TOML.txt").write_text('''title = "Mine"\n[[part]]\nlesson = "Ana's forks (1).toml"''')
    teacher = ask("teacher")
    ((_, _, problem),) = (await teacher.get("/class/choices")).json()["unreadable"]
    assert "cut.toml" in problem
    assert (await teacher.put("/class/plan", json={"name": "Monday (1)"})).is_success
    assert (await teacher.put("/class/lesson", json={"name": "Ana's forks (1)"})).is_success

    monkeypatch.chdir(tmp_path)
    shutil.copy(COURSE / "forks.toml", "unlisted.toml")
    assert (await teacher.put("/class/lesson", json={"name": "unlisted.toml"})).status_code == 404, "never a path"
