"""A lesson's story and question before Python has loaded."""

import re
from pathlib import Path

import pytest
from msgspec.structs import replace
from playwright.async_api import Page, expect

from app.base.storage.saves import Saves
from app.course.catalogue import adopt_text, find_lesson, get_own, iter_lessons
from app.course.homework.assignment import Assignment, choose_seed
from app.course.homework.links import write_homework_link
from app.course.lesson import fill_lesson
from app.course.syllabus import read_short_path
from app.web.history import read_visits
from app.web.web_lesson import WebLesson
from tests.browser.host import serve_folder
from tests.browser.tab import Tab
from tests.browser.waiting import poll
from tests.browser.xterm import run_python, wait_until_kept
from tests.conftest import IS_FULL
from tests.helpers.lesson_files import RELEASED
from tools.site.story import describe_first_view

NAME = "your-first-payment"
HOLD_PYTHON = """
const { postMessage } = Worker.prototype;
const released = new Promise((resolve) => (window.startPython = resolve));
Worker.prototype.postMessage = function (message) {
  released.then(() => postMessage.call(this, message));
};
"""
HAS_MEMORY = """async () => {
  const folders = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
  return folders.flat().some(({ url }) => url.endsWith("/page-memory"));
}"""
GUESSES = "[record.text for record in lesson.run.records if record.kind == 'guess']"


@pytest.fixture
def url(site: None, request: pytest.FixtureRequest):
    with serve_folder(request.config.rootpath / "try") as host:
        yield host.url


def find_student_with_another_order() -> str:
    lesson = find_lesson(NAME)
    usual = fill_lesson(lesson, lesson.seed).question.answers[0]
    students = (f"Student{number}" for number in range(20))
    return next(
        name for name in students if fill_lesson(lesson, choose_seed(lesson, name)).question.answers[0] != usual
    )


async def expect_no_question(page: Page) -> None:
    await expect(page.get_by_role("progressbar")).to_be_visible()
    assert await page.locator("#answers, #start").count() == 0


async def test_an_early_guess_is_recorded_once_and_as_it_was_read(url: str, phone: Page) -> None:
    page = phone
    answers = page.locator("#answers button")
    await page.add_init_script(HOLD_PYTHON)
    await page.goto(f"{url}#lesson={NAME}&student={find_student_with_another_order()}")
    await expect(page.locator("#story-words")).to_contain_text(find_lesson(NAME).story.says[0])
    await expect(page.locator(".cast")).to_be_visible()
    await page.tap("#start")
    guess = f"Your guess: {await answers.first.inner_text()}"
    await answers.first.tap()
    await expect(page.get_by_role("progressbar")).to_be_in_viewport()
    await page.reload()
    await expect(answers.first).to_have_attribute("aria-pressed", "true")
    await page.evaluate("startPython()")
    await page.wait_for_selector("#lesson[data-stage=step]")
    assert await Tab(page).ask(GUESSES) == [guess]
    assert not await run_python(page, "import sys; 'textual' in sys.modules")
    await wait_until_kept(page, "Your guess")
    await poll(lambda: page.evaluate(HAS_MEMORY))

    await page.reload()
    await expect_no_question(page)

    # The page has lost its notes, but the lesson's save is still there.
    await page.evaluate("localStorage.clear()")
    await page.reload()
    await answers.last.tap()
    await page.evaluate("startPython()")
    await expect(page.locator("#notice")).to_contain_text("That guess isn't recorded")
    assert await Tab(page).ask(GUESSES) == [guess]

    await page.get_by_role("button", name="Help").tap()
    await page.locator("#inside").tap()
    await expect(page.locator("html")).to_have_attribute("data-digest", re.compile(r"\w+"))


async def test_answers_and_focus_stay_when_python_catches_up(url: str, desktop: Page) -> None:
    page = desktop
    answers = page.locator("#answers button")
    await page.add_init_script(HOLD_PYTHON)
    own = adopt_text(NAME, (RELEASED / "lessons" / f"{NAME}.toml").read_text(encoding="utf-8"))
    await page.goto(write_homework_link(url, Assignment(own, "Ana")))
    await expect_no_question(page)  # a teacher's file may ask anything

    await page.goto(f"{url}#lesson={NAME}&student=Ana")
    await page.click("#start")
    await answers.last.click()  # not the next student's guess
    await page.goto(f"{url}#lesson={NAME}&student={find_student_with_another_order()}")
    await expect(page.locator("#student")).to_contain_text("Student")
    await page.click("#start")
    await answers.first.focus()
    shown = await answers.all_inner_texts()
    await page.evaluate("startPython()")
    await page.wait_for_selector("#lesson[data-stage=guess]")
    assert await answers.all_inner_texts() == shown
    await page.keyboard.press("Enter")
    await page.wait_for_selector("#lesson[data-stage=step]")
    assert await Tab(page).ask(GUESSES) == [f"Your guess: {shown[0]}"]


def test_the_recorded_view_is_that_of_a_new_run(tmp_path: Path) -> None:
    for lesson in iter_lessons() if IS_FULL else map(find_lesson, read_short_path().lessons[:2]):
        recorded = describe_first_view(lesson)
        view = WebLesson(f"{lesson.name}&student=Ana", Saves(tmp_path, None, print)).describe()
        for question in (recorded["question"], view["question"]):
            question["answers"] = sorted(question["answers"])
        if not recorded["story"]["figures"]:  # it needs the run
            view["story"]["figures"] = []
        assert recorded == {key: view[key] for key in recorded}
        assert "scene" not in view


def test_a_question_with_dice_is_not_recorded() -> None:
    lesson = find_lesson(NAME)
    assert describe_first_view(replace(lesson, question=replace(lesson.question, ask="Is {digit} even?"))) is None


def test_homework_and_own_files_count_as_stored(tmp_path: Path) -> None:
    saves = Saves(tmp_path / "saves", None, print)
    assert read_visits(saves).stored == []
    WebLesson(f"{NAME}&student=Ana", saves).act("guess", {"answer": "0"})
    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / "forks.toml").touch()
    assert read_visits(saves).stored == ["forks", NAME]
