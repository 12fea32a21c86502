"""Lessons as the page in a tab plays them. tests/browser/test_pages.py does it with a finger."""

import re
from pathlib import Path

import pytest

from app.base.storage.errors import MissingFile
from app.base.storage.saves import Saves
from app.course.catalogue import get_own
from app.course.forms import is_offered, is_plain_payment
from app.course.homework.grading import grade
from app.course.progress import PRESS
from app.course.saving import build_hand_in
from app.web.history import read_visits
from app.web.web_lesson import WebLesson
from chain.errors import ChainroomError
from chain.units import SECOND
from tests.helpers.lesson_files import choose_sample, list_second_edition
from tests.helpers.web_lessons import CAST_LESSON, FIGURE_LESSON, LESSON
from tests.helpers.web_player import wait


@pytest.fixture
def saves(tmp_path: Path) -> Saves:
    get_own().mkdir(parents=True)
    (get_own() / "sample.toml").write_text(LESSON, encoding="utf-8")
    return Saves(tmp_path / "saves", tmp_path / "shipped", print)


def begin(saves: Saves) -> WebLesson:
    lesson = WebLesson("sample", saves)
    lesson.act("guess", {"answer": "0"})
    return lesson


def solve_step(lesson: WebLesson) -> None:
    step = lesson.progress.step
    values = lesson.progress.fill_templates(step.solution, lesson.world, lesson.session.now_us)
    if is_plain_payment(step):
        *_, amount, _, recipient = step.show[0].split()
        values = {"to": recipient, "amount": amount}
    if button := values.pop(PRESS, ""):
        lesson.act("press", values | {"button": button})
        values = {}
    lesson.act("submit", values)
    view = wait(lesson)
    assert view["stage"] == "reached", view["step"]
    assert lesson.session.now_us <= lesson.progress.reached[-1].time_us + SECOND, "the next step would lose its time"
    lesson.act("continue", {})


def test_a_setback_is_explained_and_can_be_tried_again(saves: Saves) -> None:
    lesson = begin(saves)
    lesson.act("submit", {"node": "1"})
    assert wait(lesson)["step"]["setback"] == "That was the wrong one."
    lesson.act("retry", {})
    assert lesson.session.simulation.log == []
    solve_step(lesson)
    assert lesson.describe()["number"] == 2


@pytest.mark.parametrize(
    ("name", "values", "sentence"),
    [
        ("look-alike", {"payee": "The newest entry"}, r"paid ADDRESS 38 CR\."),
        ("free-token", {"reply": "Sign, and claim"}, r"“sweep” of .* 500 GOLD went from Tomas to ADDRESS\."),
    ],
)
@pytest.mark.usefixtures("second_edition")
def test_the_page_shows_the_trail_that_a_setback_names(saves: Saves, name: str, values: dict, sentence: str) -> None:
    lesson = WebLesson(name, saves)
    lesson.act("guess", {"answer": "0"})
    lesson.act("submit", values)
    step = wait(lesson)["step"]
    [address] = re.findall(r"cr1\w+…\w+", step["setback"])
    assert re.search(sentence.replace("ADDRESS", address), step["blocks"][0]["sentences"][0])


@pytest.mark.usefixtures("second_edition")
def test_the_recovery_drill_counts_words_before_it_finds_fault(saves: Saves) -> None:
    lesson = WebLesson("fake-support", saves)
    lesson.act("guess", {"answer": "0"})
    solve_step(lesson)
    lesson.act("type", {"first": "legal winner"})
    assert [line["text"] for line in lesson.describe()["step"]["playground"]["lines"]] == ["2 of 12 so far"]


@pytest.mark.parametrize(("counts_tries", "mark"), [("true", "with retries"), ("false", "solved alone")])
def test_a_retry_shows_in_the_mark_if_the_lesson_counts_tries(saves: Saves, counts_tries: str, mark: str) -> None:
    (get_own() / "sample.toml").write_text(f"counts_tries = {counts_tries}{LESSON}", encoding="utf-8")
    lesson = begin(saves)
    lesson.act("submit", {"node": "1"})
    wait(lesson)
    lesson.act("retry", {})
    for _ in lesson.progress.lesson.step:
        solve_step(lesson)
    assert read_visits(saves).finished == {"sample": mark}


def test_refuses_a_value_outside_its_range_and_keeps_the_form(saves: Saves) -> None:
    lesson = begin(saves)
    with pytest.raises(ChainroomError):
        lesson.act("submit", {"node": "99"})
    assert lesson.describe()["step"]["form"]["label"] == "Stop it"


def test_a_wrong_puzzle_says_why_and_keeps_what_was_typed(saves: Saves) -> None:
    lesson = begin(saves)
    solve_step(lesson)
    with pytest.raises(ChainroomError, match="Not that word"):
        lesson.act("submit", {"text": "stoat"})
    before = lesson.describe()["step"]["playground"]["lines"]
    lesson.act("type", {"text": "otter"})
    assert lesson.describe()["step"]["playground"]["lines"] != before
    lesson.act("submit", {})
    assert lesson.describe()["step"]["happened"] == "You have typed it."


def test_a_payment_that_is_refused_can_be_corrected(saves: Saves) -> None:
    lesson = begin(saves)
    solve_step(lesson)
    solve_step(lesson)
    for amount in ("", "five", "99999999", "1 to Mei from"):
        with pytest.raises(ChainroomError):
            lesson.act("submit", {"to": "Omar", "amount": amount})
    lesson.act("submit", {"to": "Omar", "amount": "2,5"})
    assert wait(lesson)["payments"][0]["text"] == "-2.5 CR · Omar"


@pytest.mark.parametrize(("help_used", "mark"), [("", "solved alone"), ("hint", "with hints"), ("show", "shown")])
def test_a_later_visit_continues_with_the_mark(saves: Saves, help_used: str, mark: str) -> None:
    lesson = begin(saves)
    if help_used:
        lesson.act(help_used, {})
    if help_used == "show":
        wait(lesson)
    else:
        solve_step(lesson)
    assert read_visits(saves).resume == "lesson=sample"
    later = WebLesson("sample", saves)
    solve_step(later)
    solve_step(later)
    later.act("review", {"answer": "1"})
    later.act("review", {"answer": "0"})  # the second of a double tap
    summary = later.describe()["summary"]
    assert (summary["mark"], summary["guess"]["own"], summary["review"]["own"]) == ("", 0, 1)
    assert read_visits(saves).finished == {"sample": mark}
    assert [entry.name for entry in saves.get_entries()] == ["sample"]


def test_students_on_one_device_keep_their_own_homework(saves: Saves) -> None:
    targets = ["sample", "sample&student=Ana%20Ruiz", "sample&student=Ben"]
    for steps, target in enumerate(targets):
        lesson = WebLesson(target, saves)
        lesson.act("guess", {"answer": "0"})
        for _ in range(steps):
            solve_step(lesson)
    assert [WebLesson(target, saves).describe()["number"] for target in targets] == [1, 2, 3]
    saves.delete("sample")
    assert read_visits(saves).resume == "", "the next visitor isn't led into someone's homework"


def test_a_step_that_was_shown_is_complete_and_the_teacher_sees_the_help(saves: Saves, tmp_path: Path) -> None:
    lesson = WebLesson("sample&student=Ana", saves)
    lesson.act("guess", {"answer": "0"})
    lesson.act("hint", {})
    solve_step(lesson)
    assert lesson.describe()["step"]["price"] == "Your teacher will see that it was shown."
    lesson.act("show", {})
    name, content = build_hand_in(saves, lesson.session)
    (tmp_path / name).write_bytes(content)
    result = grade(tmp_path / "sample Ana.json")
    assert (result.steps, result.help, round(result.percent)) == ("2 of 3", "shown", 67)


def test_a_link_cannot_name_a_file(saves: Saves) -> None:
    with pytest.raises(MissingFile):
        WebLesson(str(get_own() / "sample.toml"), saves)


@pytest.mark.slow
@pytest.mark.usefixtures("second_edition")
@pytest.mark.parametrize("name", [lesson.name for lesson in choose_sample(list_second_edition())])
def test_each_step_that_the_page_offers_can_be_solved_there(saves: Saves, name: str) -> None:
    lesson = WebLesson(name, saves)
    lesson.act("guess", {"answer": "0"})
    while not lesson.progress.is_done and is_offered(lesson.progress.step):
        solve_step(lesson)
    view = lesson.describe()
    assert lesson.progress.is_done or (view["needs_program"] and view["step"]["lead"] == "program")


def test_a_later_visit_continues_the_attempt_as_the_learners_own(saves: Saves) -> None:
    begin(saves).act("submit", {"node": "2"})
    later = WebLesson("sample", saves)
    assert later.describe()["caption"].startswith("You delayed")
    later.act("clock", {})
    assert wait(later)["step"]["happened"] == "It has stopped."


def test_a_lesson_on_figures_computes_no_scene_and_ignores_late_gestures(saves: Saves) -> None:
    (get_own() / "sample.toml").write_text(FIGURE_LESSON, encoding="utf-8")
    lesson = WebLesson("sample", saves)
    assert not lesson.has_map
    assert "scene" not in lesson.describe()
    lesson.act("guess", {"answer": "0"})
    lesson.act("touch", {"control": "node", "value": "1"})
    assert lesson.describe()["step"]["button"]["label"] == "Stop 2"
    lesson.act("commit", {})
    lesson.act("touch", {"control": "node", "value": "5"})
    assert "scene" not in wait(lesson)
    lesson.act("commit", {})
    assert lesson.describe()["step"]["setback"] == "That was another one."
    lesson.act("retry", {})
    assert lesson.describe()["step"]["button"]["label"] == "Stop 2", "the choice is kept"
    assert not lesson.describe()["step"]["button"]["is_ready"]


def test_only_a_new_attempt_begins_with_the_story(saves: Saves) -> None:
    (get_own() / "sample.toml").write_text(CAST_LESSON, encoding="utf-8")
    lesson = WebLesson("sample", saves)
    view = lesson.describe()
    terms = [words for paragraph in view["story"]["paragraphs"] for words, is_term in paragraph if is_term]
    assert (view["stage"], terms, len(view["story"]["figures"])) == ("story", ["rollup", "batch"], 1)
    lesson.act("start", {})
    assert lesson.stage == "guess"
    lesson.act("guess", {"answer": "0"})
    assert WebLesson("sample", saves).stage == "step"


def test_a_story_without_a_picture_has_the_first_figure_without_controls(saves: Saves) -> None:
    (get_own() / "sample.toml").write_text(f"story.says = ['Nodes stop.']{FIGURE_LESSON}", encoding="utf-8")
    [figure] = WebLesson("sample", saves).describe()["story"]["figures"]
    assert (figure["kind"], figure["controls"]) == ("chart", ())
