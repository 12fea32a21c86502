"""Drops a file on a page in a browser."""

from base64 import b64encode

from playwright.async_api import Page

DROP = """
async (zone, [name, content]) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([Uint8Array.from(atob(content), (letter) => letter.charCodeAt(0))], name));
  zone.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}
"""


async def drop(page: Page, section: str, name: str, content: bytes) -> None:
    await page.locator(f"{section} .drop").evaluate(DROP, [name, b64encode(content).decode()])
