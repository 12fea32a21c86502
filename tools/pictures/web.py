"""Pictures of a lesson on the web page. Each flaw of the layout is printed."""

import asyncio
import shutil
import sys
from argparse import Namespace
from pathlib import Path
from typing import Final

from playwright.async_api import Page, async_playwright

sys.path.insert(0, str(Path(__file__).parents[2]))  # the tests' player takes the lesson

from app.base.storage.paths import get_home
from app.course.catalogue import adopt_lesson
from app.course.homework.assignment import Assignment
from app.course.homework.links import LESSON_KEY, write_homework_link
from tests.browser.bridge import SITE, Bridge
from tests.browser.flaws import PHONE, find_flaws, find_flaws_both_ways
from tests.browser.player import Player
from tests.conftest import CHROMIUM, QUIET

PATIENCE_MS: Final = 30_000


async def play(page: Page, name: str) -> dict[str, bytes]:
    """Return the pictures up to the end of the lesson, or up to the one where it is stuck."""
    lesson = adopt_lesson(name)
    link = write_homework_link(SITE, Assignment(lesson, ""))
    bridge = Bridge(page, get_home())
    player = Player(page, bridge)
    pictures = {}
    await bridge.open(link.partition(LESSON_KEY)[2])
    try:
        async for moment in player.play(lesson):
            pictures[moment] = await page.screenshot()
            for flaw in await (find_flaws_both_ways if page.viewport_size == PHONE else find_flaws)(page):
                print(f"{moment}: {flaw}")
    except AssertionError as error:
        print(f"stuck: {error}")
        pictures["stuck"] = await page.screenshot()
    return pictures


async def _take_pictures(name: str, size: tuple[int, int], options: Namespace) -> dict[str, bytes]:
    chromium = next(filter(None, map(shutil.which, CHROMIUM)), None)
    async with async_playwright() as playwright:
        browser = await playwright.chromium.launch(executable_path=chromium, args=QUIET)
        page = await browser.new_page(
            viewport={"width": size[0], "height": size[1]},
            color_scheme="light" if options.light else "dark",
            reduced_motion="reduce",
            has_touch=True,
        )
        page.set_default_timeout(PATIENCE_MS)
        page.on("pageerror", lambda error: print(f"error: {error.stack}"))
        return await play(page, name)


def take_pictures(name: str, size: tuple[int, int], options: Namespace) -> dict[str, bytes]:
    """Return a PNG of each moment of a lesson, by its name."""
    return asyncio.run(_take_pictures(name, size, options))
