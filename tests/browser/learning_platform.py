"""A learning platform with one package and one student, and the tabs in which the student opens it.

Like Moodle, it is entered by a form, writes the stored values into its page, keeps what it gets in every mode, and
opens a completed attempt only for review.
"""

import asyncio
import io
import json
import re
import zipfile
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Event
from typing import NamedTuple

from playwright.async_api import BrowserContext, Page, expect

from app.course.sets import build_set
from app.web.scorm import Package, build_package
from tests.conftest import DESKTOP, PATIENCE_MS, OpenPage

STUDENT = "s-1042"
PROGRESS = "cmi.suspend_data"
SCORE = "cmi.core.score.raw"
STATUS = "cmi.core.lesson_status"
ALLOWED = {
    PROGRESS: r"[ -~]{1,4096}",
    STATUS: r"passed|completed|failed|incomplete|browsed",
    SCORE: r"100|\d\d?(\.\d+)?",
    "cmi.objectives.n.id": r"[!-~]{1,255}",
    "cmi.objectives.n.score.raw": r"100|\d\d?(\.\d+)?",
    "cmi.core.exit": r"time-out|suspend|logout|",
    "cmi.core.session_time": r"\d{2,4}:[0-5]\d:[0-5]\d",
}
"""SCORM 1.2's types for the elements that a package writes. scorm-again accepts longer texts than the standard."""
UNWAITING_MANNERS = ("doesn't wait", "requests without waiting", "sends beacons")
"""With ``fetch``, an asynchronous XMLHttpRequest, and ``sendBeacon``."""
PAGE = Path(__file__).with_suffix(".html").read_text(encoding="utf-8")
COURSE = '<form method="post" action="/play"><button>Enter</button></form>'
SITE = """<script>
  const post = (fields) => parent.postMessage({ source: "chainroom", version: 1, ...fields }, "*");
  const report = (fields) => new Promise((resolve) => {
    parent.addEventListener("message", resolve, { once: true });
    post({ type: "suspend", ...fields });
  });
  function reportState() {
    const score = state.split(";r").length - 1;
    return report({ state, score, is_complete: state.includes("last"), lessons_percent: null, exam_percent: score });
  }
  function answer(name) {
    state += `${state ? "" : "1"};${name}`;
    return reportState();
  }
  addEventListener("message", async ({ data }) => {
    window.state = data.state;
    if (state && data.wants_score) await reportState();
    window.isOpen = true;
  });
  post({ type: "ready" });
</script>"""
"""Stands in for the site. An answer whose name begins with ``r`` earns one percent, and ``last`` ends the exam."""
CONTROLS = """
const { now } = Date;
const { fetch } = window;
Object.assign(window, { skippedMs: 0, isHidden: false, timers: [], fetches: [] });
Date.now = () => now() + skippedMs;
if (/^.(play|package)/.test(location.pathname)) Object.defineProperty(document, "hidden", { get: () => top.isHidden });
if (location.pathname.startsWith("/package/")) {
  window.setInterval = (callback) => timers.push(callback);
  const { setTimeout } = window;
  window.longTimers = [];
  window.setTimeout = (callback, ms, ...parts) => {
    if (ms > 30_000) longTimers.push(callback);
    else return setTimeout(callback, ms, ...parts);
  };
  window.fetch = (...parts) => fetches[fetches.push(fetch(...parts)) - 1];
}
"""
"""Playwright keeps every page visible, and its clock would replace ``performance``."""
DENY_STORAGE = """
const deny = () => new DOMException("denied", "SecurityError");
IDBFactory.prototype.open = () => { throw deny(); };
CacheStorage.prototype.open = () => Promise.reject(deny());
for (const name of ["localStorage", "sessionStorage"]) Object.defineProperty(self, name, { get() { throw deny(); } });
"""
READ_COPIES = """() => new Promise((resolve) => {
  const opening = indexedDB.open("chainroom-scorm");
  opening.onupgradeneeded = () => opening.transaction.abort();
  opening.onerror = () => resolve([]);
  opening.onsuccess = () => {
    const request = opening.result.transaction("unsent").objectStore("unsent").getAll();
    request.onsuccess = () => resolve(request.result);
    opening.result.close();
  };
}).catch(() => [])"""
LIST_TRAFFIC = """async () => {
  const pause = () => new Promise((resolve) => setTimeout(resolve));
  await pause();
  await Promise.allSettled(frames[0]?.fetches ?? []);
  await pause();
  return { requests, unended: [...unended], probes: frames[0]?.fetches?.length };
}"""


def fake_timing(**fields: object) -> str:
    """Return a script that changes what a page is told about its own loading."""
    return "".join(
        f"Object.defineProperty(PerformanceNavigationTiming.prototype, '{name}', {{ value: {json.dumps(value)} }});"
        for name, value in fields.items()
    )


class Write(NamedTuple):
    """A change of the stored progress."""

    page: int
    before: str
    after: str


class Platform(ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, open_page: OpenPage, runtime: bytes) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.open_page = open_page
        self.files = {"/": COURSE.encode(), "/site/": SITE.encode(), "/scorm12.js": runtime}
        self.upload(build_package(f"{self.url}site/", build_set(["short-path"])))
        self.kept = {"cmi.core.student_id": STUDENT, "cmi.core.student_name": "Müller, Zoë"}
        self.folder = "/package"
        self.query = ""
        self.mode = "normal"
        self.credit = ""
        """Unless it is set, only the normal mode has credit."""
        self.manner = "waits"
        """How the page sends values: it ``waits``, ``throws``, ``sends later``, or has one of UNWAITING_MANNERS."""
        self.outage = ""
        """``503``, ``no connection``, ``writes break off``, or ``writes lead to a login``."""
        self.login = 1
        """The writes of pages from earlier logins are refused."""
        self.script = ""
        """Runs first in each new page."""
        self.pages: list[str] = []
        self.repeated_page: int | None = None
        """The page that is sent again instead of a new one."""
        self.requests: set[str] = set()
        self.delay: Event | None = None
        """The next write is held back until this is set."""
        self.held: set[str] = set()
        self.writes: list[Write] = []
        self.scores: set[str] = set()
        """Every score that was ever stored."""

    def upload(self, package: Package) -> None:
        with zipfile.ZipFile(io.BytesIO(package.content)) as archive:
            self.files |= {f"/package/{name}": archive.read(name) for name in archive.namelist()}

    def build_page(self) -> str:
        if self.repeated_page is not None:
            return self.pages[self.repeated_page]
        mode = "review" if self.mode == "normal" and self.kept.get(STATUS) == "completed" else self.mode
        credit = self.credit or ("credit" if mode == "normal" else "no-credit")
        given = self.kept | {"cmi.core.lesson_mode": mode, "cmi.core.credit": credit}
        given.pop("cmi.core.exit", None)
        settings = {"given": given, "address": f"/store/{self.login}/{len(self.pages)}", "manner": self.manner}
        address = f"{self.folder}/index.html{self.query}"
        self.pages.append(PAGE.replace("PACKAGE", address).replace("SETTINGS", json.dumps(settings)))
        return self.pages[-1]

    def store(self, page: int, changes: dict[str, str]) -> None:
        changes.pop("cmi.core.session_time", None)
        if PROGRESS in changes:
            self.writes.append(Write(page, self.kept.get(PROGRESS, "").strip(), changes[PROGRESS].strip()))
        if SCORE in changes:
            self.scores.add(changes[SCORE])
        self.kept |= changes

    def hold_next_write(self) -> Event:
        self.delay = Event()
        return self.delay

    async def release(self, delay: Event) -> None:
        delay.set()
        async with asyncio.timeout(PATIENCE_MS / 1000):
            while self.held:
                await asyncio.sleep(0.005)

    def get_result(self) -> tuple[str | None, ...]:
        return tuple(self.kept.get(name) for name in (PROGRESS, SCORE, STATUS))

    async def add_device(self, *, has_storage: bool = True) -> BrowserContext:
        page = await self.open_page(DESKTOP)
        await page.context.add_init_script(f"{{{CONTROLS}}}")
        page.context.set_default_timeout(PATIENCE_MS)
        if not has_storage:
            await page.context.add_init_script(DENY_STORAGE)  # a route would turn the cache off
        return page.context

    async def enter(self, device: BrowserContext | None = None) -> Tab:
        """Open the package in a new tab, by default on a device that has never seen it."""
        device = device or await self.add_device()
        blank = [page for page in device.pages if page.url == "about:blank"]
        tab = Tab(self, blank[0] if blank else await device.new_page())
        await tab.enter()
        return tab


class Handler(BaseHTTPRequestHandler):
    server: Platform

    def answer(self) -> None:
        platform = self.server
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.startswith("/store/"):
            self.answer_write(json.loads(body))
        elif platform.outage == "503":
            self.send(503)
        elif platform.outage == "no connection":
            return
        elif self.path == "/play":
            self.send(200, f"{platform.build_page()}<script>{platform.script}</script>".encode())
        else:
            self.send(200 if self.path in platform.files else 404, platform.files.get(self.path, b""))

    do_GET = do_POST = do_HEAD = answer  # noqa: N815

    def answer_write(self, request: dict) -> None:
        platform = self.server
        login, page = map(int, self.path.split("/")[2:])
        if delay := platform.delay:
            platform.delay = None
            platform.held.add(request["id"])
            delay.wait(PATIENCE_MS / 1000)
        if platform.outage == "503":
            self.send(503)
        elif platform.outage == "writes lead to a login":
            self.send(303)
        elif not platform.outage and login != platform.login:
            self.send(404)
        elif not platform.outage:
            platform.store(page, request["changes"])
            self.send(200)
        platform.requests.add(request["id"])
        platform.held.discard(request["id"])

    def send(self, status: int, content: bytes = b"") -> None:
        with suppress(ConnectionError):  # the page has been closed
            self.send_response(status)
            kind = "javascript" if self.path.endswith(".js") else "html"
            self.send_header("Content-Type", f"text/{kind}; charset=utf-8")
            if status == 303:
                self.send_header("Location", "/")
            self.send_header("Cache-Control", "private, max-age=0")
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(content)

    def log_message(self, *_: object) -> None:
        pass


class Tab:
    """Each method returns once the package and the server have done all that follows from it."""

    def __init__(self, platform: Platform, page: Page) -> None:
        self.platform = platform
        self.page = page
        self.device = page.context
        self.player = page.frame_locator("#course")
        self.lessons = self.player.frame_locator("iframe")
        self.alert = self.player.locator("#problem")
        self.question = self.player.get_by_role("region", name="Restore your answers?")

    async def settle(self) -> None:
        """Wait until nothing is on its way but held writes. The end of one request may cause another."""
        platform = self.platform
        before = None
        async with asyncio.timeout(PATIENCE_MS / 1000):
            while True:
                traffic = await self.page.evaluate(LIST_TRAFFIC)
                waiting = {*traffic["requests"]} - platform.requests | {*traffic["unended"]}
                if traffic == before and waiting <= platform.held and await self.is_storage_shared():
                    break
                before = traffic
        await self.list_copies()  # this waits for the package's transactions

    async def is_storage_shared(self) -> bool:
        """Each tab has its own copy of the storage, which lags a little."""
        pages = self.device.pages
        script = "JSON.stringify(Object.entries(localStorage).sort())"
        return len(pages) == 1 or len({await page.evaluate(script) for page in pages}) == 1

    async def wait_until_loaded(self) -> None:
        await self.page.wait_for_function("""() => {
          const frame = frames[0]?.document.getElementById("lessons");
          const isRealSite = frame?.src && !frame.src.includes("/site/");
          return frame && (frame.hidden || isRealSite || frame.contentWindow.isOpen);
        }""")
        await self.settle()

    async def enter(self) -> None:
        await self.page.goto(self.platform.url)
        async with self.page.expect_navigation():
            await self.page.evaluate("document.forms[0].submit()")
        await self.wait_until_loaded()

    async def leave(self) -> None:
        """End the package as leaving its page does, while its last requests can still be waited for."""
        await self.page.evaluate("""() => {
          dispatchEvent(new Event("beforeunload"));
          frames[0].dispatchEvent(new Event("beforeunload"));
          frames[0].dispatchEvent(new Event("pagehide"));
        }""")
        await self.settle()

    async def close(self) -> None:
        await self.leave()
        written, errors = await self.page.evaluate("[written, errors]")
        assert errors == []
        for name, value in written:
            assert re.fullmatch(ALLOWED[re.sub(r"\d+", "n", name)], value), name
        await self.page.close()

    async def reload(self) -> None:
        await self.leave()
        await self.page.reload()
        await self.wait_until_loaded()

    async def press_reload(self) -> None:
        async with self.page.expect_navigation():
            await self.player.get_by_role("button", name="Reload the page").click()
        await self.wait_until_loaded()

    async def go_away_and_back(self) -> None:
        await self.leave()
        await self.page.goto(self.platform.url)
        await self.page.go_back()
        await self.wait_until_loaded()

    async def restore(self) -> None:
        """Take the page from the cache, as Back does, but with the type that Chromium gives a restored tab."""
        await self.page.add_init_script(
            f"if (top.name === 'restored' && location.pathname === '/play') {{ {fake_timing(type='navigate')} }}"
        )
        await self.page.evaluate("name = 'restored'")
        await self.go_away_and_back()
        await self.page.evaluate("name = ''")

    async def duplicate(self, script: str = fake_timing(transferSize=0)) -> Tab:
        """Show this page again in another tab. Playwright can't do that, so the server repeats it."""
        platform = self.platform
        platform.repeated_page = await self.get_page_number()
        platform.script = script
        tab = await platform.enter(self.device)
        platform.repeated_page = None
        platform.script = ""
        return tab

    async def get_page_number(self) -> int:
        return int((await self.page.evaluate("address")).rpartition("/")[2])

    async def answer(self, *names: str) -> None:
        for name in names:
            await self.page.evaluate("name => frames[0].frames[0].answer(name)", name)
            await self.settle()

    async def report(self, fields: dict) -> None:
        await self.page.frames[2].evaluate("fields => report(fields)", fields)
        await self.settle()

    async def touch_task(self) -> None:
        await self.report({"type": "activity"})

    async def download(self) -> None:
        """Follow a link to a file, which fires ``beforeunload`` although the page stays."""
        await self.page.evaluate("for (const view of [top, frames[0]]) view.dispatchEvent(new Event('beforeunload'))")
        await self.settle()

    async def list_copies(self) -> list[dict]:
        return await self.page.evaluate(READ_COPIES)

    async def choose(self, answer: str) -> None:
        await self.question.get_by_role("button", name=answer).click()
        await self.wait_until_loaded()

    async def log_in_again(self) -> None:
        """Leave, and lose all that Moodle may clear."""
        await self.leave()
        self.platform.login += 1
        await self.page.evaluate("localStorage.clear(); sessionStorage.clear()")

    async def end_patience(self) -> None:
        """Run the package's timers of more than half a minute."""
        await self.page.evaluate("frames[0].longTimers.splice(0).forEach((callback) => callback())")
        await self.settle()

    async def get_state(self) -> str:
        return await self.page.evaluate("frames[0].frames[0].state")

    async def pass_time(self, minutes: float = 0) -> None:
        """Move the calendar's clock, and run the package's timer once."""
        await self.page.evaluate("ms => { frames[0].skippedMs += ms; }", minutes * 60_000)
        await self.page.evaluate("frames[0].timers.forEach((callback) => callback())")
        await self.settle()

    async def set_hidden(self, is_hidden: bool) -> None:
        await self.page.evaluate("value => (isHidden = value)", is_hidden)
        await self.page.evaluate("frames[0].document.dispatchEvent(new Event('visibilitychange'))")
        await self.settle()

    async def is_stopped(self) -> bool:
        return await self.player.locator("iframe").is_hidden() and await self.question.is_hidden()

    async def expect_stop(self) -> None:
        await expect(self.alert).to_contain_text("reload the whole page")
        assert await self.is_stopped()

    async def expect_open(self, state: str) -> None:
        shown = (await self.alert.text_content(), await self.get_state())
        assert shown == ("", state), shown
