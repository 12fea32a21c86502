"""A set with an exam on a phone, and homework that is open in two tabs."""

from pathlib import Path
from zipfile import ZipFile

from playwright.async_api import Page, expect

from app.course.catalogue import find_lesson
from app.course.homework.assignment import choose_seed
from app.course.lesson import Lesson, roll_lesson
from app.course.syllabus import list_exams
from tests.browser.host import serve_folder
from tests.browser.player import Player, make_guess
from tests.browser.tab import Tab
from tests.browser.xterm import wait_until_kept
from tests.conftest import PATIENCE_MS


def roll(name: str) -> Lesson:
    lesson = find_lesson(name)
    return roll_lesson(lesson, choose_seed(lesson, "Ana"))


async def commit(page: Page, values: dict[str, str]) -> None:
    await page.wait_for_selector("#lesson[data-stage=step] .figure-step")
    player = Player(page, Tab(page))
    async for _ in player.commit(values):
        assert await player.find_flaws() == []


async def test_a_lesson_and_an_exam_are_one_homework(site: None, phone: Page, tmp_path: Path, request) -> None:
    page = phone
    first, *others = list_exams()["exam-short-path"].task_names
    with serve_folder(request.config.rootpath / "try") as host:
        await page.goto(f"{host.url}#set=tampering,exam-short-path&student=Ana")
        await page.get_by_role("link", name="Start: ").tap()
        async for _ in Player(page, Tab(page)).play(roll("tampering")):
            pass
        await page.tap("#onward")
        await expect(page.locator("#done")).to_have_text(f"1 of {len(others) + 2} done")
        await page.get_by_role("link", name="Go on: Task 1").tap()
        await commit(page, roll(first).wrong[0].values)
        await page.reload()
        await expect(page.locator("#task .setback")).to_be_visible()
        for name in others:
            await page.get_by_role("link", name="Next task").tap()
            await expect(page.locator("#onward")).to_have_count(0)
            await commit(page, roll(name).step[0].solution)
        await page.get_by_role("link", name="See your result").tap()
        await expect(page.locator(".result")).to_contain_text(f"{len(others)} of {len(others) + 1} right")
        async with page.expect_download() as waiting:
            await page.get_by_role("button", name="Hand in", exact=True).tap()
        await (await waiting.value).save_as(tmp_path / "homework.zip")
    with ZipFile(tmp_path / "homework.zip") as archive:
        assert archive.namelist() == [f"{name} Ana.json" for name in ("tampering", first, *others)]


async def test_a_tab_that_takes_over_reloads_its_lesson(site: None, phone: Page, request) -> None:
    old = phone
    with serve_folder(request.config.rootpath / "try") as host:
        link = f"{host.url}#lesson=merkle&student=Ana"
        await old.goto(link)
        await make_guess(old)
        await old.wait_for_selector("#lesson[data-stage=step]")
        await wait_until_kept(old, "Your guess")
        new = await old.context.new_page()
        new.set_default_timeout(PATIENCE_MS)
        await new.goto(link)
        await commit(new, roll("merkle").step[0].solution)
        await wait_until_kept(new, "was right")
        await new.close()
        await old.locator("h1").tap()
        await expect(old.locator("#lesson")).to_have_attribute("data-step", "2")
