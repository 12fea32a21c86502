"""Finds what is wrong with the layout of a lesson on the web page. flaws.js and obstacles.js have the checks."""

from pathlib import Path

from playwright.async_api import Page

FIND_FLAWS = Path(__file__).with_suffix(".js").read_text(encoding="utf-8")
FIND_OBSTACLES = Path(__file__).with_name("obstacles.js").read_text(encoding="utf-8")
PHONE = {"width": 390, "height": 664}
TURNED_PHONE = {"width": 664, "height": 340}
ENLARGED = {"viewport": {"width": 180, "height": 280}, "is_mobile": True, "has_touch": True}
"""A phone of 360×640 without the browser's bars, with text at 200 %. Android enlarges a page by narrowing it."""
NEXT_FRAME = "new Promise((resolve) => requestAnimationFrame(resolve))"


async def find_flaws(page: Page) -> list[str]:
    """Return the flaws at the page's size. On a turned phone, targets may be smaller than a finger."""
    return await page.evaluate(FIND_FLAWS, {"hasRoomForFingers": page.viewport_size != TURNED_PHONE})


async def find_obstacles(page: Page, moment: str) -> list[str]:
    """Return the texts and controls that can't be scrolled into view, or have something over them."""
    return [f"{moment}: {obstacle}" for obstacle in await page.evaluate(FIND_OBSTACLES)]


async def find_flaws_both_ways(page: Page) -> list[str]:
    """Return the flaws on an upright phone, and those that turning it brings."""
    upright = await find_flaws(page)
    await page.set_viewport_size(TURNED_PHONE)
    await page.evaluate(NEXT_FRAME)
    turned = await find_flaws(page)
    await page.set_viewport_size(PHONE)
    await page.evaluate(NEXT_FRAME)
    return upright + [f"at 664x340, {flaw}" for flaw in turned if flaw not in upright]
