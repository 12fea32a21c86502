"""A recording is presented on the page with a clicker, wherever the focus is, or with the page's buttons."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.async_api import Page, expect

from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import read_save_file
from tests.browser.host import Host, serve_folder
from tests.browser.xterm import press, run_python, see


@pytest.fixture
def host(site: None, request: pytest.FixtureRequest) -> Iterator[Host]:
    with serve_folder(request.config.rootpath / "try") as served:
        yield served


async def test_a_recording_is_presented_with_a_clicker(host: Host, desktop: Page) -> None:
    page = desktop
    captions = [mark["name"] for mark in read_save_file(get_shipped_saves() / "a-fork.json")["bookmarks"]]
    spoken = page.locator("#slide-text")

    async def arrive(number: int) -> None:
        await expect(spoken).to_have_text(captions[number - 1])
        await expect(page.locator("#slides")).to_contain_text(f"{number}/{len(captions)}")
        await see(page, f"{number}/{len(captions)}", "paused")

    await page.set_viewport_size({"width": 1280, "height": 720})
    await page.goto(f"{host.url}#play=a-fork&present")
    await expect(page.get_by_role("button", name="Stop presenting")).to_be_visible()
    await see(page, "paused")
    begun = int((await page.locator("#slides span").inner_text()).partition("/")[0])
    await press(page, "PageDown")
    await arrive(begun + 1)
    await expect(page.locator(".xterm-rows > div").last).to_be_in_viewport(ratio=1)
    assert await page.evaluate("parseFloat(getComputedStyle(document.querySelector('.xterm-rows')).fontSize)") >= 20

    await press(page, "F6", "PageDown")  # the focus is on the page's bar
    await arrive(begun + 2)
    await page.get_by_role("button", name="Previous caption").click()
    await arrive(begun + 1)
    await page.get_by_role("button", name="Stop presenting").click()
    await expect(page.get_by_role("button", name="Present", exact=True)).to_be_visible()


async def test_a_visitor_edits_a_caption_and_downloads_the_run(host: Host, desktop: Page, tmp_path: Path) -> None:
    page = desktop
    await page.goto(f"{host.url}#play=a-fork&present")
    await see(page, "paused")
    await press(page, "M", *"Captions", "Enter")
    await see(page, "Miners race for each block.", "Go to")
    await press(page, "Home", "F2")
    await see(page, "It keeps its moment")
    await press(page, *"New words")
    await see(page, "New words")
    await page.wait_for_timeout(1000)  # an earlier enter wouldn't count
    await press(page, "Enter")
    await see(page, "This is a new copy")
    await press(page, "F3")
    await see(page, "save file (.json)")
    await press(page, "Tab", *"talk")
    await see(page, "talk ")
    await page.wait_for_timeout(1000)
    async with page.expect_download() as download:
        await press(page, "Enter")
    await see(page, "as the download talk.json")
    await (await download.value).save_as(tmp_path / "talk.json")
    assert read_save_file(tmp_path / "talk.json")["bookmarks"][0]["name"] == "New words"
    assert not await run_python(page, "import sys; 'PIL' in sys.modules")
