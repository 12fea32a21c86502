"""The first visit to a lesson's link, in the processor time of all of headless Chromium's processes.

Usage: python tests/bench/bench_first_visit.py SITE OTHER_SITE [LESSON ...]

Both are folders that tools/build_site.py has built, without --quick; the other one from release 0.4.0. They are visited
in turns, each time in a new browser, and the question is answered as soon as it appears.
"""

import shutil
import sys
from pathlib import Path
from statistics import median
from typing import NamedTuple

from playwright.sync_api import Playwright, sync_playwright

sys.path.insert(0, str(Path(__file__).parents[2]))

from tests.browser.host import serve_folder
from tests.conftest import CHROMIUM, PHONE, QUIET

LESSONS = ("your-first-payment", "forks", "double-spend")
VISITS = 3
QUESTION_TARGET = 0.1
STEP_TARGET = 0.7
WAIT = """(selector) => new Promise((resolve) => {
  const check = () => document.querySelector(selector) && resolve();
  new MutationObserver(check).observe(document, { subtree: true, childList: true, attributes: true });
  check();
})"""
"""Playwright's own waiting polls, so it would be late and add work."""


class Visit(NamedTuple):
    """The processor time until each of three moments."""

    question_s: float
    engine_s: float
    step_s: float


def measure_visit(playwright: Playwright, link: str) -> Visit:
    chromium = next(filter(None, map(shutil.which, CHROMIUM)))
    with playwright.chromium.launch(executable_path=chromium, args=QUIET) as browser:
        session = browser.new_browser_cdp_session()
        page = browser.new_page(**PHONE)
        by_process: dict[int, float] = {}

        def read_clock(awaited: str) -> float:
            page.evaluate(WAIT, awaited)
            for process in session.send("SystemInfo.getProcessInfo")["processInfo"]:
                by_process[process["id"]] = process["cpuTime"]
            return sum(by_process.values())

        page.wait_for_timeout(1000)  # the browser's own start
        start_s = read_clock("html")
        page.goto(link, wait_until="commit")
        question_s = read_clock("#start, #answers button") - start_s
        page.evaluate("document.querySelector('#start')?.click()")  # earlier releases have no story
        page.evaluate(WAIT, "#answers button")
        page.evaluate("document.querySelector('#answers button').click()")
        engine_s = read_clock("html[data-engine=ready]") - start_s
        return Visit(question_s, engine_s, read_clock("#lesson[data-stage=step]") - start_s)


def main(site: str, other_site: str, *lessons: str) -> None:
    with sync_playwright() as playwright, serve_folder(Path(site)) as host, serve_folder(Path(other_site)) as other:
        for lesson in lessons or LESSONS:
            visits = []
            other_visits = []
            for _ in range(VISITS):
                visits.append(measure_visit(playwright, f"{host.url}#lesson={lesson}"))
                other_visits.append(measure_visit(playwright, f"{other.url}#lesson={lesson}"))
            question_s, engine_s, step_s = map(median, zip(*visits, strict=True))
            other_s = median(visit.step_s for visit in other_visits)
            print(lesson)
            print_ratio("question ÷ engine ready", question_s, engine_s, QUESTION_TARGET)
            print_ratio("first step ÷ the other site's", step_s, other_s, STEP_TARGET)


def print_ratio(label: str, cpu_s: float, reference_s: float, target: float) -> None:
    print(f"  {label:30} {cpu_s / reference_s:.2f} (target {target}): {cpu_s:.2f} s against {reference_s:.2f} s")


if __name__ == "__main__":
    main(*sys.argv[1:])
