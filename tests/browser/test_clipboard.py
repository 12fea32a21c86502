"""Copying and pasting in the program in a tab, with real keys and the browser's clipboard."""

import json
from pathlib import Path

import pytest
from playwright.async_api import Page, expect

from app.base.storage.keystore import Keystore
from tests.browser.host import serve_folder
from tests.browser.waiting import poll
from tests.browser.xterm import PASSWORD, PHRASE, load_wallet, locate, paste, press, run_python, see, wait_for

ROOT = Path(__file__).parents[2]
RECORD_INPUT = """
import json
from app.tab.driver import TabDriver
received = []
driver = TabDriver.current
driver.feed = lambda data, age_s, feed=driver.feed: (received.append(data), feed(data, age_s))
"""
PASTES = {"Control+v": "one", "Control+Shift+V": "two", "Shift+Insert": "three", "Control+V": "4"}
"""The last key is ctrl+v with Caps Lock."""


async def expect_copied(page: Page, text: str) -> None:
    await poll(lambda: page.evaluate("navigator.clipboard.readText()"), lambda copied: copied == text)


async def click_to_copy(page: Page, button: str, text: str) -> None:
    """Click, and again only if the program says that it came too soon, as it does on a busy computer."""
    refusal = page.locator(".xterm-rows").filter(has_text="You clicked too soon")

    async def is_copied() -> bool:
        return await page.evaluate("navigator.clipboard.readText()") == text

    async def is_answered() -> bool:
        return await is_copied() or await refusal.is_visible()

    async with wait_for("the copy"):
        while not await is_copied():
            await expect(refusal).to_be_hidden()  # or it would pass for the answer to this click
            await page.mouse.click(*await locate(page, button, len(button) / 2))
            await poll(is_answered)


async def select_with_shift(page: Page, text: str) -> None:
    start = await locate(page, text, 0.1)
    end = await locate(page, text, len(text) - 0.1)
    await page.keyboard.down("Shift")
    await page.mouse.move(*start)
    await page.mouse.down()
    await page.mouse.move(*end, steps=3)
    await page.mouse.up()
    await page.keyboard.up("Shift")


@pytest.mark.usefixtures("site")
async def test_a_paste_arrives_once_and_a_copy_reaches_the_clipboard(desktop: Page, tmp_path: Path) -> None:
    page = desktop
    with serve_folder(ROOT / "try") as host:
        await page.goto(f"{host.url}#scenario=quiet&view=wallet")
        await see(page, "You don't have a wallet yet")

        # A password that was pasted in an earlier release is stored doubled, with a space for two line breaks.
        await load_wallet(page, tmp_path / "Maya", PHRASE, 2 * f"{PASSWORD} ")
        address = Keystore(tmp_path / "Maya").get_account(0).address_text
        await see(page, "Maya · locked")
        await press(page, "l")
        await see(page, "Unlock the wallet")
        await paste(page, PASSWORD[:-1])
        await press(page, "Enter")
        await see(page, "That is not the password")
        await press(page, "Tab")
        await page.mouse.click(*await locate(page, "of this wallet", 3), button="right")
        await paste(page, f"{PASSWORD}\n\n")  # as after a triple click. The menu's Paste does the same
        await see(page, "•" * len(PASSWORD))
        await press(page, "Enter")
        await see(page, "Maya · unlocked")

        await select_with_shift(page, address[2:-2])
        await page.mouse.move(600, 400)
        await press(page, "Control+c")
        await expect_copied(page, address[2:-2])
        await press(page, "Q")
        await click_to_copy(page, "[f2] Copy", address)

        await press(page, "Escape", "k")
        await see(page, "Add a contact")
        await run_python(page, RECORD_INPUT)
        for key, text in PASTES.items():
            await paste(page, text, key)
        await press(page, "Control+c", "!")  # without a selection, ctrl+c is the program's
        await see(page, " onetwothree4! ")
        pastes = "".join(f"\x1b[200~{text}\x1b[201~" for text in PASTES.values())
        assert json.loads(await run_python(page, "json.dumps(''.join(received))")) == f"{pastes}\x03!"
