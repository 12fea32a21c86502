"""A web lesson while it plays, as a multiple of the processor time of another site's `classroom` at 5×.

Usage: python tests/bench/bench_tab.py OTHER_SITE [LESSON ...]

Both sites are built by tools/build_site.py, ours into the folder `try`. They are watched in turns in headless Chromium,
with animations, and all of its processes count. A lesson plays its own solution, at the speeds that its steps choose.
"""

import shutil
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

from playwright.sync_api import Browser, Page, sync_playwright

ROOT = Path(__file__).parents[2]
sys.path.insert(0, str(ROOT))

from tests.conftest import CHROMIUM, DESKTOP, QUIET

LESSONS = ("your-first-payment", "forks", "double-spend", "fees")
WATCHED_S = 15
WARM_UP_MS = 8000
"""The browser compiles Python's WebAssembly in the background at first."""
TARGET = 0.5


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


@contextmanager
def serve_folder(folder: Path) -> Iterator[str]:
    """Yield the address of a folder."""
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(QuietHandler, directory=folder)) as server:
        Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()


class Meter:
    """Adds up the browser's processor time, and the time that has passed meanwhile."""

    def __init__(self, browser: Browser) -> None:
        self._session = browser.new_browser_cdp_session()
        self.cpu_s = 0.0
        self.wall_s = 0.0

    def _read(self) -> Counter[int]:
        processes = self._session.send("SystemInfo.getProcessInfo")["processInfo"]
        return Counter({process["id"]: process["cpuTime"] for process in processes})

    def watch(self, page: Page, until: str) -> None:
        """Measure until the page has this element, or the time is up."""
        before = self._read()
        started_s = time.monotonic()
        while self.wall_s + time.monotonic() - started_s < WATCHED_S and not page.query_selector(until):
            page.wait_for_timeout(500)
        self.wall_s += time.monotonic() - started_s
        self.cpu_s += (self._read() - before).total()


def watch_program(browser: Browser, url: str) -> float:
    """Return the share of a core that the terminal program takes."""
    meter = Meter(browser)
    with browser.new_context(**DESKTOP) as context:
        page = context.new_page()
        page.goto(f"{url}#scenario=classroom")
        page.get_by_text("miners at work").first.wait_for(timeout=300_000)
        page.wait_for_timeout(WARM_UP_MS)
        meter.watch(page, until="#never")
    return meter.cpu_s / meter.wall_s


def watch_lesson(browser: Browser, url: str, lesson: str) -> float:
    """Return the share of a core that a lesson takes while its clock runs."""
    meter = Meter(browser)
    with browser.new_context(**DESKTOP) as context:
        page = context.new_page()
        page.set_default_timeout(300_000)
        page.goto(f"{url}#lesson={lesson}")
        page.click("#start")
        page.locator("#answers button").first.click()
        page.wait_for_selector("#lesson[data-stage=step]")
        page.wait_for_timeout(WARM_UP_MS)
        while page.query_selector("#ask-to-show"):
            page.click("#ask-for-help")
            page.click("#ask-to-show")
            page.click("#confirm-show")
            page.wait_for_selector("#faster, #continue")
            meter.watch(page, until="#continue")
            if meter.wall_s >= WATCHED_S:
                break
            page.click("#continue")
            page.wait_for_selector("#continue", state="detached")
    return meter.cpu_s / meter.wall_s


def main(other_site: str, *lessons: str) -> None:
    chromium = next(filter(None, map(shutil.which, CHROMIUM)))
    with sync_playwright() as playwright, serve_folder(Path(other_site)) as other, serve_folder(ROOT / "try") as ours:
        browser = playwright.chromium.launch(executable_path=chromium, args=QUIET)
        for lesson in lessons or LESSONS:
            theirs = watch_program(browser, other)
            share = watch_lesson(browser, ours, lesson)
            print(f"{lesson:24} {share / theirs:5.2f} (target {TARGET}): {share:.0%} of a core against {theirs:.0%}")


if __name__ == "__main__":
    main(*sys.argv[1:])
