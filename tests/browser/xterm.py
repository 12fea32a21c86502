"""The whole program in a tab of the built site: its terminal, its Python and its stored files."""

import asyncio
import os
import re
import zipfile
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest
from playwright.async_api import Page, expect

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from chain.wallet.secret import Secret
from tests.browser.waiting import poll

PATIENCE_S = int(os.environ.get("CHAINROOM_PATIENCE", "300"))
"""Maximum time for a step without a limit of its own, on a busy machine."""
PASSWORD = "violet tractor 81"
PHRASE = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"
OTHER = "legal winner thank year wave sausage worth useful legal winner thank yellow"
KEPT = """
async () => {
  const databases = await indexedDB.databases();
  if (!databases.some(({ name }) => name === "/home/chainroom")) return "";
  const answer = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));
  const database = await answer(indexedDB.open("/home/chainroom"));
  const files = await answer(database.transaction("FILE_DATA").objectStore("FILE_DATA").getAll());
  database.close();
  return files.map(({ contents }) => new TextDecoder().decode(contents)).join("");
}
"""
"""Returns the contents of the browser's stored files. After they were cleared, read them from a new page."""


@asynccontextmanager
async def wait_for(what: str) -> AsyncIterator[None]:
    """Name what takes too long. Playwright has no limit for keys and scripts."""
    try:
        async with asyncio.timeout(PATIENCE_S):
            yield
    except TimeoutError:
        pytest.fail(f"waited in vain for {what}")


async def see(page: Page, *texts: str) -> None:
    for text in texts:
        try:
            await expect(page.locator(".xterm-rows")).to_contain_text(text)
        except AssertionError as error:  # its log has every frame, which would bury what was expected
            raise AssertionError(str(error).partition("Call log:")[0]) from None


async def read_matches(page: Page, pattern: str, count: int) -> list[Any]:
    """Return a pattern's matches once all are shown. Until then, parts of the previous screen may match too."""
    shown = await poll(page.locator(".xterm-rows").inner_text, lambda text: len(re.findall(pattern, text)) == count)
    return re.findall(pattern, shown)


async def run_python(page: Page, code: str) -> Any:
    async with wait_for("Python's answer"):
        return await page.workers[0].evaluate("(code) => python.runPython(code)", code)


async def wait_until_kept(page: Page, text: str) -> None:
    await poll(lambda: page.evaluate(KEPT), lambda files: text in files)


async def locate(page: Page, text: str, letters: float) -> tuple[float, float]:
    """Return the point that is so many letters into a text in the terminal, once the text stays in its place."""
    await see(page, text)
    row = page.locator(".xterm-rows > div").filter(has_text=text).first
    last = None
    while last != (box := await row.bounding_box()) or box is None:
        last = box
        await page.wait_for_timeout(600)
    line = (await row.inner_text()).replace("\xa0", " ")
    fraction = (line.index(text) + letters) / len(line)
    return box["x"] + box["width"] * fraction, box["y"] + box["height"] / 2


async def tap(page: Page, text: str) -> None:
    await page.touchscreen.tap(*await locate(page, text, len(text) / 2))


async def press(page: Page, *keys: str) -> None:
    async with wait_for(f"the page to take the keys {' '.join(keys)}"):
        for key in keys:
            await page.keyboard.press("Space" if key == " " else key)


async def paste(page: Page, text: str, key: str = "ControlOrMeta+v") -> None:
    """Paste from the browser's clipboard. A made-up event would leave out what the browser itself does with a paste."""
    await page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    await page.evaluate("(text) => navigator.clipboard.writeText(text)", text)
    await press(page, key)


async def load_wallet(page: Page, path: Path, phrase: str, password: str = PASSWORD) -> None:
    Keystore(path, cost=CHEAPEST).create(Secret(phrase), Secret(password), label=path.name)
    with zipfile.ZipFile(path.with_suffix(".zip"), "w") as archive:
        archive.write(path, "chainroom/wallet.json")  # as the Finder compresses an unpacked export
    await page.locator("#file").set_input_files(path.with_suffix(".zip"))
    await expect(page.locator("#notice")).to_contain_text("Loaded 1 wallet")
