"""A distant moment, a slow lesson or a long hand-in says how far it is computed, and can be given up."""

from collections.abc import Iterator

import pytest
from playwright.async_api import Page, expect

from app.course.catalogue import SLOW_LESSON, adopt_text
from app.course.homework.assignment import Assignment
from app.course.homework.links import write_homework_link
from app.run.saves.starting import build_session
from app.run.sharing import write_line
from chain.units import HOUR
from tests.browser.host import Host, serve_folder
from tests.browser.xterm import run_python, see
from tests.helpers.file_drop import drop
from tests.helpers.idle_homework import LESSON as SILENT
from tests.helpers.idle_homework import play

SLOW = """
title = "Slow"
idea = "It has a history."
scenario = "classroom"
begin = "20s"

[[step]]
text = ""
task = "Stop a node."
goal = { is = "condition", holds = "online < nodes", says = "Done." }
"""


@pytest.fixture
def host(site: None, request: pytest.FixtureRequest) -> Iterator[Host]:
    with serve_folder(request.config.rootpath / "try") as served:
        yield served


async def test_a_distant_moment_can_be_cancelled_on_the_page_and_in_the_program(host: Host, phone: Page) -> None:
    line = write_line(build_session("classroom", 7, None).simulation, 20 * HOUR)
    cancel = phone.get_by_role("button", name="Cancel")
    progress = phone.get_by_role("progressbar")

    await phone.goto(f"{host.url}#{line}&view=network&on=page")
    await cancel.tap()
    await expect(phone.get_by_role("heading")).to_have_text("Now break it yourself")
    await expect(phone.get_by_role("button", name="Mend all")).to_be_visible()

    await phone.goto(f"{host.url}#{line}&view=chain")
    await expect(progress).to_be_visible()
    await cancel.tap()
    await see(phone, "Stopped at")
    await expect(progress).to_be_hidden()
    await expect(phone.locator("#caption")).not_to_contain_text("Recomputed")


@pytest.mark.parametrize("view", ["", "&view=network"])
async def test_a_slow_lesson_from_a_link_asks_whether_to_go_on(view: str, host: Host, phone: Page) -> None:
    endless, short = (
        write_homework_link(host.url, Assignment(adopt_text("slow", SLOW.replace("20s", begin)), "Ana"))
        for begin in ("300d", "20s")
    )
    question = phone.get_by_role("alert").filter(has_text=SLOW_LESSON)
    await phone.goto(f"{host.url}#course")
    await phone.wait_for_selector("html[data-engine=ready]")
    await run_python(phone, "from app.course.homework import assignment; assignment.START_WORK = 1000")

    await phone.goto(endless + view)
    await expect(question).to_be_visible()
    await phone.get_by_role("button", name="Go on").tap()
    await expect(phone.get_by_role("progressbar")).to_be_visible()
    await phone.get_by_role("button", name="Cancel").tap()
    await expect(phone).to_have_url(f"{host.url}#course")

    await phone.goto(short + view)
    await phone.get_by_role("button", name="Go on").tap()
    if view:
        await see(phone, "Slow")
    else:
        await phone.wait_for_selector("#lesson[data-stage]")


async def test_the_desk_skips_a_long_hand_in_and_goes_on_with_it(host: Host, desktop: Page) -> None:
    page = desktop
    await page.goto(f"{host.url}#desk")
    await page.set_input_files("#desk-own", {"name": "start.toml", "mimeType": "text/plain", "buffer": SILENT.encode()})
    await expect(page.locator("#desk-lessons")).to_contain_text("1 chosen")
    await drop(page, "#desk-files", "a.json", play("Ana", 50_000))
    await page.get_by_role("button", name="Skip this file").click()
    await expect(page.get_by_role("row", name="Ana")).to_contain_text("not judged")
    await expect(page.locator("#desk-marks")).to_contain_text("0 of 1 student marked")
    await page.get_by_role("button", name="Go on").click()
    await expect(page.get_by_role("row", name="Ana")).to_contain_text("completed")
