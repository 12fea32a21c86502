"""Finds what is wrong with the layout of a lesson on the web page."""

from playwright.async_api import Page

FIND_FLAWS = """() => {
  const TARGET = 43.5, SLACK = 2, BLEED = 8;
  const flaws = [];
  const isSeen = (element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
  const reach = (box, around) =>
    Math.max(around.left - box.left, box.right - around.right, around.top - box.top, box.bottom - around.bottom);
  const root = document.documentElement;
  const screen = new DOMRect(0, 0, root.clientWidth, root.clientHeight);
  if (root.scrollWidth > screen.width || root.scrollHeight > screen.height)
    flaws.push(`the page scrolls: ${root.scrollWidth}x${root.scrollHeight}`);
  for (const control of document.querySelectorAll("#lesson :is(button, a, input:not([type=range]))")) {
    const box = control.getBoundingClientRect();
    const name = control.ariaLabel ?? control.textContent;
    if (!isSeen(control)) continue;
    if (Math.min(box.width, box.height) < TARGET)
      flaws.push(`small target “${name}”: ${box.width.toFixed(0)}x${box.height.toFixed(0)}`);
    if (reach(box, screen) > SLACK) flaws.push(`“${name}” is off the screen`);
  }
  const texts = document.createTreeWalker(document.querySelector(".figure-step"), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { data, parentElement } = texts.currentNode;
    const range = new Range();
    range.selectNode(texts.currentNode);
    const { x, y, width, height } = range.getBoundingClientRect();
    if (!data.trim() || !width || !isSeen(parentElement) || parentElement.closest(".unseen")) continue;
    const face = parentElement.closest(".flows-address")?.closest(".flows-face");
    if (face && x >= face.getBoundingClientRect().right) continue; // an address gives way, but is never cut in half
    const leading = parseFloat(getComputedStyle(parentElement).fontSize) / 5;
    const ink = new DOMRect(x, y + leading, width, height - 2 * leading);
    if (parentElement.closest("svg")) flaws.push(`“${data}” is SVG, which browsers don't translate`);
    for (let around = parentElement; around.id !== "lesson"; around = around.parentElement) {
      const beyond = reach(ink, around.getBoundingClientRect());
      const isClipped = beyond > SLACK && getComputedStyle(around).overflow !== "visible";
      if (isClipped || (beyond > BLEED && around.matches(".figure, .figure-bar > *"))) {
        flaws.push(`“${data}” ${isClipped ? "is clipped by" : "overflows"} .${around.classList[0]}`);
        break;
      }
    }
  }
  return [...new Set(flaws)];
}"""


async def find_flaws(page: Page) -> list[str]:
    return await page.evaluate(FIND_FLAWS) if await page.locator(".figure-step").count() else []
