"""Homework from the teacher's list to a link, through a phone, and back into the list."""

import json
import os
from pathlib import Path

import pytest
from click.testing import CliRunner
from playwright.async_api import Page, expect

from app.cli.root import cli
from app.course.homework.assignment import choose_seed
from app.course.homework.links import read_assignment
from app.course.lesson import Lesson, roll_lesson
from tests.browser.host import serve_folder
from tests.browser.player import Player, make_guess
from tests.browser.tab import Tab
from tests.browser.xterm import run_python, see, wait_until_kept
from tests.conftest import PATIENCE_MS, Serve
from tests.helpers.own_lessons import OWN_LESSON
from tests.helpers.web_lessons import LESSON

WORKSHEET = "Identifier,Full name,Grade,Maximum Grade\nParticipant 1,Zoë Müller,{},10\nParticipant 2,Ben Okafor,{},10\n"


def assign(lesson: str, site: str) -> list[str]:
    Path("class.csv").write_text(WORKSHEET.format("", ""), encoding="utf-8")
    options = ["--class", "class.csv", "--site", site, "--code", "k7", "--json"]
    result = CliRunner().invoke(cli, ["lesson", "assign", lesson, *options])
    return [row["link"] for row in json.loads(result.stdout)]


def grade() -> str:
    result = CliRunner().invoke(cli, "lesson grade homework --class class.csv")
    assert result.exit_code == 0, result.output
    return Path("class-marks.csv").read_text(encoding="utf-8")


async def press(page: Page, name: str) -> None:
    await page.get_by_role("button", name=name, exact=True).tap()


async def solve(page: Page, button: str) -> None:
    await press(page, button)
    await page.locator("#continue").tap()


def roll(link: str) -> Lesson:
    """Return the lesson of a link with the student's own dice."""
    lesson, student = read_assignment(link.partition("#")[2])
    return roll_lesson(lesson, choose_seed(lesson, student))


async def pick_miner(page: Page, link: str, step: int) -> None:
    """Solve a step of ``forks``."""
    rolled = roll(link).step[step - 1]
    await page.get_by_role("button", name=f"Pick {rolled.solution['miner']}").tap()
    if delay := rolled.solution.get("delay"):
        await page.get_by_role("slider").fill(str(int(delay) - 1))
    await solve(page, rolled.fill_button(rolled.solution))


async def hand_in(page: Page, button: str) -> Path:
    async with page.expect_download() as waiting:
        await press(page, button)
    download = await waiting.value
    path = Path("homework", download.suggested_filename)
    await download.save_as(path)
    assert json.loads(path.read_bytes()).keys() == {"chainroom", "saved", "run"}, "one save, and no wallet"
    return path


async def test_two_students_do_their_homework_on_one_phone(site: None, phone: Page, tmp_path, monkeypatch, request):
    monkeypatch.chdir(tmp_path)
    with serve_folder(request.config.rootpath / "try") as host:
        zoe, ben = assign("forks", host.url)
        page = phone
        await page.goto(zoe)
        await expect(page.locator("#student")).to_have_text("Homework of Zoë Müller")
        await make_guess(page)
        await pick_miner(page, zoe, step=1)

        # Ben begins at the beginning, and hands in from the program what he has done.
        await page.goto(ben)
        await expect(page.locator("#lesson")).to_have_attribute("data-stage", "story")
        await make_guess(page)
        await pick_miner(page, ben, step=1)
        await wait_until_kept(page, "Ben Okafor")
        await press(page, "Help")
        await page.locator("#inside").tap()
        await see(page, "Network")
        await expect(page.get_by_role("button", name="Hand in", exact=True)).to_be_visible()
        assert await run_python(page, "from app.tab.main import visit; visit.app.find_attempt().seen") == 1
        assert not await run_python(page, "from app.tab.main import visit; visit.app.session.is_playing")
        await hand_in(page, "Hand in")

        # The tab is closed. Zoë's link continues her work.
        await page.close()
        page = await phone.context.new_page()
        page.set_default_timeout(PATIENCE_MS)
        await page.goto(zoe)
        await expect(page.locator("#lesson")).to_have_attribute("data-step", "2")
        await pick_miner(page, zoe, step=2)
        forks = roll(zoe)
        player = Player(page, Tab(page))
        for number in (3, 4):
            await page.wait_for_selector(f"#lesson[data-stage=step][data-step='{number}']")
            async for _ in player.play_step(forks, number, errs=False):
                pass
            await player.tap(page.locator("#continue"))
        await page.get_by_role("button", name=forks.review.right_answer).tap()
        await expect(page.get_by_role("button", name="Hand in", exact=True)).to_be_in_viewport()
        assert (await hand_in(page, "Hand in")).name == "forks Zoë Müller k7.json"
    assert grade() == WORKSHEET.format(10, 2.5)


async def test_a_lesson_in_toml_1_1_opens_for_a_name_from_a_later_unicode(site: None, serve: Serve, phone, tmp_path):
    path = tmp_path / "mine.toml"
    path.write_text(OWN_LESSON.replace('solution = { n = "4" }', 'solution = {\n  n = "\\x34",\n}'), encoding="utf-8")
    site_url = f"{serve('classroom', '--class').url}/try/"
    result = CliRunner().invoke(cli, ["lesson", "assign", str(path), "--site", site_url, "--code", "k7"])
    [link] = [word for word in result.stdout.split() if word.startswith(site_url)]
    await phone.goto(f"{link}&student=Ana%F0%9F%AB%AA")
    await expect(phone.locator("#answers button")).to_have_text(["This", "That"], timeout=PATIENCE_MS)


@pytest.mark.skipif(not os.environ.get("CHAINROOM_FULL"), reason="starts Python in another tab: set CHAINROOM_FULL=1")
async def test_a_teachers_own_lesson_runs_from_the_class_server(site: None, serve: Serve, phone, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("mine.toml").write_text(LESSON, encoding="utf-8")
    link, _ = assign("mine.toml", f"{serve('classroom', '--class').url}/try/")
    await phone.goto(link)
    await phone.locator("#answers button").first.tap()
    await phone.locator("[name=node]").fill("2")
    await solve(phone, "Stop it")
    await press(phone, "Help")
    await phone.get_by_text("Can't finish now?").tap()
    await hand_in(phone, "Hand in unfinished")
    assert grade().splitlines()[1:] == ["Participant 1,Zoë Müller,3.33,10"]  # an empty grade would erase Ben's
