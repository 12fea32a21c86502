"""At 1280×720, a lesson's words have 20 px or more, and none is clipped, crossed or struck by a line."""

import os
from collections.abc import AsyncIterator

import pytest
from playwright.async_api import Page

from app.course.catalogue import iter_lessons
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.server.host import SessionHost
from chain.scenario import build
from tests.app.server.class_driver import Class
from tests.app.server.lesson_moments import iter_moments
from tests.app.server.stage_pages import LOOK, PROJECTOR, open_in_process
from tests.browser.flaws import FIND_FLAWS
from tests.conftest import page_fixture
from tests.helpers.lesson_files import list_planned

SMALLEST_PX = 20
IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
OTHER_KINDS = {"chart": "loan", "code": "script", "flows": "coins", "network": "gossip", "queue": "fees"}
"""For each kind of figure that no plan has, a lesson that begins with it."""


class Walls:
    """The projector's page, and the teacher's with “Present on this screen”. They look at the class when told to."""

    def __init__(self, room: Class, projector: Page, one_screen: Page) -> None:
        self.room = room
        self.projector = projector
        self.one_screen = one_screen

    async def open(self) -> None:
        link = (await self.room.do("GET", "/class"))["screen"]
        for page, path in (self.projector, link), (self.one_screen, f"/#token={self.room.teacher}"):
            await open_in_process(page, self.room, path)
        await self.one_screen.get_by_role("button", name="Present on this screen").press("Enter")

    async def find_flaws(self, moment: str) -> list[str]:
        flaws = []
        for name, page in ("projector", self.projector), ("one screen", self.one_screen):
            await page.evaluate(LOOK)
            await page.wait_for_selector("#screen")
            found = await page.evaluate(FIND_FLAWS, {"smallestPx": SMALLEST_PX})
            flaws += [f"{moment}, {name}: {flaw}" for flaw in found]
        return flaws


@page_fixture
async def walls(saves, access, open_page) -> AsyncIterator[Walls]:
    session = Session(build(read_shipped_scenario("class"), 5))
    session.go_live()
    room = Class(SessionHost(session, saves), access)
    walls = Walls(room, await open_page(PROJECTOR), await open_page(PROJECTOR))
    await walls.open()
    yield walls
    await room.host.close()


async def test_the_plans_lessons_and_every_kind_of_figure_are_legible(walls: Walls) -> None:
    flaws = []
    for name in list_planned():
        async for moment in iter_moments(walls.room, name, errs=False):
            if moment.endswith(("story", "entered")):
                flaws += await walls.find_flaws(f"{name}, {moment}")
    for kind, name in OTHER_KINDS.items():
        await walls.room.do("PUT", "/class/lesson", name=name)
        await walls.room.press_next()
        flaws += await walls.find_flaws(name)
        assert await walls.projector.locator(f".figure-{kind}").count() == 1
    assert flaws == []


@pytest.mark.skipif(not IS_FULL, reason="set CHAINROOM_FULL")
async def test_every_moment_of_the_course_is_legible(walls: Walls) -> None:
    flaws = []
    for lesson in iter_lessons():
        async for moment in iter_moments(walls.room, lesson.name):
            flaws += await walls.find_flaws(f"{lesson.name}, {moment}")
    assert flaws == []


async def test_a_charts_thin_zone_has_its_label(walls: Walls) -> None:
    await walls.projector.set_viewport_size({"width": 1280, "height": 720})
    await walls.room.do("PUT", "/class/lesson", name="optimistic-rollup")
    while not await walls.projector.locator(".chart-zone").count():
        await walls.room.press_next()
        assert await walls.find_flaws("rollup") == []
    assert await walls.projector.get_by_text("cheap enough").is_visible()


async def test_a_figure_takes_the_room_that_a_screen_has(walls: Walls) -> None:
    page = walls.projector
    await walls.room.do("PUT", "/class/lesson", name="fingerprints")
    await walls.room.press_next()
    for width, height in (1280, 720), (1024, 768), (1920, 1080):
        await page.set_viewport_size({"width": width, "height": height})
        assert await walls.find_flaws(f"{width}×{height}") == []
        assert (await page.locator(".hash-digest svg").first.bounding_box())["width"] > width / 5
        size = await page.locator(".hash-figure").evaluate("figure => parseFloat(getComputedStyle(figure).fontSize)")
        assert size > SMALLEST_PX * max(1, width / 1280)
