"""What the browser tests of the stage share: opening the projector, pressing “Next”, and checking legibility."""

from urllib.parse import urlsplit

import httpx2
from playwright.async_api import Page, Route, expect

from app.web.files import STATIC, build_page
from tests.app.server.class_driver import Class
from tests.browser.waiting import poll

PROJECTOR = {"viewport": {"width": 1280, "height": 720}}
SMALLEST_PX = 21
PATIENT = "AbortSignal.timeout = undefined"
"""With this, a page waits for a busy server for as long as the test does."""
HURRY = "window.setTimeout = ((wait) => (act, ms) => wait(act, ms < 1000 ? ms : ms / 5))(window.setTimeout)"
"""Most steps wait for the page's next look at the class. With this, it looks five times as often. Guards keep their
duration."""
NO_POLLING = "window.setTimeout = () => 0"
LOOK = "import('./web/class/api.js').then(({ refresh }) => refresh())"
FIND_ILLEGIBLE = """(smallestPx) => {
  const problems = [];
  const texts = document.createTreeWalker(document.getElementById("screen"), NodeFilter.SHOW_TEXT);
  const isOutside = (line, box) => {
    const slack = 2 + line.height / 8; // a font reserves more height than its letters have
    return line.top < box.top - slack || line.bottom > box.bottom + slack;
  };
  const isBeside = (line, box) => line.left < box.left - 2 || line.right > box.right + 2;
  while (texts.nextNode()) {
    const text = texts.currentNode;
    const element = text.parentElement;
    const range = new Range();
    range.selectNodeContents(text);
    const lines = [...range.getClientRects()];
    if (!text.data.trim() || !lines.length) continue;
    const sizePx = parseFloat(getComputedStyle(element).fontSize) * (element.getScreenCTM?.().a ?? 1);
    if (sizePx < smallestPx) problems.push(`${sizePx} px: ${text.data}`);
    let isShortened = false;
    for (let box = element; box; box = box.parentElement) {
      const style = getComputedStyle(box);
      if (style.overflow === "visible" && box.id !== "screen") continue;
      isShortened ||= style.textOverflow === "ellipsis";
      const edges = box.getBoundingClientRect();
      const isCut = lines.some((line) => isOutside(line, edges) || (!isShortened && isBeside(line, edges)));
      if (isCut) problems.push(`cut off by ${box.id || box.className}: ${text.data}`);
    }
  }
  return problems;
}"""


def connect(url: str = "", token: str = "", **options: object) -> httpx2.AsyncClient:
    """Return a client of the API. It keeps no connections, which the server may close at the moment of a request."""
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    limits = httpx2.Limits(max_keepalive_connections=0)
    return httpx2.AsyncClient(base_url=f"{url}/api/v1", headers=headers, limits=limits, timeout=None, **options)


async def open_in_process(page: Page, room: Class, link: str) -> None:
    """Open a page of a class whose clock is the test. It looks at the class only when it evaluates ``LOOK``."""

    async def answer(route: Route) -> None:
        request = route.request
        path = urlsplit(request.url).path
        if path.startswith("/api/v1/"):
            token = request.headers["authorization"].removeprefix("Bearer ")
            response = await room.send(request.method, path.removeprefix("/api/v1"), token)
            await route.fulfill(status=response.status_code, body=response.content)
        elif path == "/":
            await route.fulfill(body=build_page("class", has_site=False), content_type="text/html")
        else:
            await route.fulfill(path=STATIC / path.removeprefix("/web/"))

    await page.route("**/*", answer)
    await page.add_init_script(f"{PATIENT}; {NO_POLLING}")
    await page.goto(f"http://localhost{link}")


async def lose_answer(route: Route) -> None:
    """Let a request reach the server, but not its response the page."""
    await route.fetch()
    await route.abort()


async def expect_legible(screen: Page, scene: str) -> None:
    """Wait for a scene in which all texts are large and whole. Only names may end in an ellipsis."""
    await expect(screen.locator("#screen")).to_have_attribute("data-scene", scene)
    await poll(lambda: screen.evaluate(FIND_ILLEGIBLE, SMALLEST_PX), lambda problems: not problems)


async def open_projector(teacher: Page, screen: Page) -> None:
    """Follow the link on the teacher's page."""
    link = teacher.get_by_role("link", name="projector")
    await screen.goto(await link.evaluate("link => link.href"))


async def press_next(teacher: Page, label: str) -> None:
    """Press “Next” once it has this label. The keyboard needn't wait for a double click to pass."""
    await expect(teacher.locator("#next [aria-busy]")).to_have_count(0)
    async with teacher.expect_response("**/class/next") as sent:
        await teacher.get_by_role("button", name=f"Next: {label}", exact=True).press("Enter")
    response = await sent.value
    assert response.ok, await response.text()
