"""Joins a class through its page in a browser."""

from playwright.async_api import Page, expect


async def join(phone: Page, url: str, code: str, name: str) -> None:
    await phone.goto(f"{url}/#code={code}")
    await phone.get_by_label("Your name").fill(name)
    await phone.get_by_role("button", name="Join").tap()
    await expect(phone.locator("#name")).to_have_text(name)
