"""A figure's preview in a tab, as a multiple of an arrow key on the terminal's Network screen.

Usage: python tests/bench/bench_preview.py [LESSON]

The site is the one in the folder `try`. The first step needs a scale with 30 values left. In the tab, time runs from
the key until Python's reply is laid out; in the terminal, until the end of the next frame. They are measured in turns.
"""

import os
import shutil
import statistics
import sys
from contextlib import closing
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.sync_api import Page, sync_playwright

ROOT = Path(__file__).parents[2]
sys.path.insert(0, str(ROOT))

from tests.bench.bench_interface import CHAINROOM, LEFT, RIGHT, Terminal, measure_key
from tests.bench.bench_tab import WARM_UP_MS, serve_folder
from tests.browser.player import UPRIGHT
from tests.conftest import CHROMIUM, QUIET

TURNS = 15
TARGET = 3
WATCH = """() => {
  const lesson = document.getElementById("lesson");
  addEventListener("keydown", ({ timeStamp }) => (window.pressedMs = timeStamp), { capture: true, once: true });
  window.tookMs = new Promise((resolve) => {
    const observer = new MutationObserver(() => {
      if (lesson.hasAttribute("data-busy")) return;
      observer.disconnect();
      lesson.getBoundingClientRect();
      resolve(performance.now() - pressedMs);
    });
    observer.observe(lesson, { attributeFilter: ["data-busy"] });
  });
}"""


def measure_preview(page: Page, key: str) -> float:
    """Return the seconds from a key until its preview is laid out."""
    page.evaluate(WATCH)
    page.keyboard.press(key)
    return page.evaluate("tookMs") / 1000


def main(lesson: str = "fees") -> None:
    chromium = next(filter(None, map(shutil.which, CHROMIUM)))
    with (
        sync_playwright() as playwright,
        serve_folder(ROOT / "try") as url,
        TemporaryDirectory() as home,
        closing(Terminal([*CHAINROOM, "play", "classroom", "--seed", "7"], home)) as network,
    ):
        network.wait_for(lambda seen: b"up to date" in seen)
        os.write(network.master, b" ")
        page = playwright.chromium.launch(executable_path=chromium, args=QUIET).new_page(**UPRIGHT)
        page.set_default_timeout(300_000)
        page.goto(f"{url}#lesson={lesson}")
        page.click("#start")
        page.locator("#answers button").first.click()
        page.get_by_role("slider").first.focus()
        page.wait_for_timeout(WARM_UP_MS)
        keys = [("ArrowRight", code) for code in (RIGHT, LEFT) * TURNS]  # each value is new, so none is remembered
        turns = [(measure_preview(page, name), measure_key(network, code)) for name, code in keys]
    preview_s, select_s = map(statistics.median, zip(*turns, strict=True))
    times = f"{preview_s * 1000:.1f} ms against {select_s * 1000:.1f} ms"
    print(f"preview in a tab {preview_s / select_s:5.2f} (at most {TARGET}): {times}")


if __name__ == "__main__":
    main(*sys.argv[1:])
