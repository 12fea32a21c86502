"""A visitor takes the tour in the built page, with enter alone."""

from playwright.async_api import Page

from tests.browser.host import serve_folder
from tests.browser.xterm import press, see, wait_for
from tests.helpers.tour_offers import READING_S, find_offer


async def read_offer(page: Page) -> str:
    """Return the first offer that stays long enough to be read."""
    earlier = ""
    async with wait_for("an offer of the tour"):
        while True:
            offer = find_offer((await page.locator(".xterm-rows").inner_text()).replace("\xa0", " "))
            if offer and offer == earlier:
                return offer
            earlier = offer
            await page.wait_for_timeout(1000 * READING_S)


async def test_enter_alone_goes_through_the_tour(site: None, desktop: Page, pytestconfig) -> None:
    with serve_folder(pytestconfig.rootpath / "try") as host:
        await take_tour(desktop, host.url)


async def take_tour(desktop: Page, url: str) -> None:
    await desktop.context.grant_permissions(["clipboard-read", "clipboard-write"])
    await desktop.goto(f"{url}#program")
    await see(desktop, "Welcome")
    taken = []
    while "Finish the tour" not in taken:
        assert len(taken) < 60, taken
        taken.append(await read_offer(desktop))
        await press(desktop, "Enter")
    assert {"Sign and send", "Heal the network", "Continue the tour", "Watch your story"} <= {*taken}
    await see(desktop, "my story", "live")
    assert (await desktop.evaluate("navigator.clipboard.readText()")).count("moment:") == 1
