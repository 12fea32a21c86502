"""Make the pictures of the README and the manual, docs/screenshots/*.svg.

::

    python tools/make_pictures.py [name ...]

Each has a new home, a fixed seed and a stopped clock, so it changes only if the program does.
"""

import argparse
import asyncio
import math
from pathlib import Path
from typing import Final

from pictures.film import Film, draw, read_frame
from pictures.stage import StillApp, open_program
from pictures.terminal import Photographer
from pictures.tour import film_tour
from textual.pilot import Pilot

from app.course.catalogue import adopt_lesson
from app.course.runs import build_start
from app.run.sharing import write_line
from app.terminal.course.attempt import get_attempt
from app.terminal.views.analytics.analytics import AnalyticsView
from chain.units import MINUTE, TimeUs
from tests.helpers.caption_walk import walk_captions

ROOT: Final = Path(__file__).resolve().parents[1]
FOLDER: Final = ROOT / "docs" / "screenshots"
DELIVERY_CAPTION: Final = 3
"""The caption of ``payment-taken-back`` at which the thief's chain is ahead, and still secret."""


async def take_still(app: StillApp, pilot: Pilot[None], title: str) -> Film:
    """Return the screen once it has settled."""
    for _ in range(8):  # slow views update only every few frames
        app.show()
        await pilot.pause()
    return Film(title, [read_frame(app)])


async def press_at(app: StillApp, pilot: Pilot[None], at_us: int, *keys: str) -> None:
    """Run until a time, and press keys."""
    app.run_shown.simulation.run_until(TimeUs(at_us))
    app.run_shown.go_live()
    app.follow_run()
    app.show()
    for key in keys:
        await pilot.press(key)
        app.show()


async def take_lesson() -> Film:
    """Solve the first step of the lesson on forks."""
    start = build_start(adopt_lesson("forks"))
    async with open_program(write_line(start, start.now_us), rows=30, seed=None) as (app, pilot):
        while app.run_shown.catch_up_us is not None:
            app.run_shown.tick(0)
        attempt = get_attempt(app.run_shown)
        assert attempt is not None
        attempt.start()
        attempt.guess(0)
        photographer = Photographer(app, pilot, attempt)
        await photographer.settle()
        await photographer.commit(attempt.lesson.step[0].solution)
        await photographer.settle()
        return await take_still(app, pilot, attempt.lesson.title)


async def take_recording() -> Film:
    """Present a double spend, up to the delivery of the goods."""
    async with open_program("classroom", rows=28) as (app, pilot):
        theme = app.theme
        app.set_presenting(True)
        app.apply_theme(theme, is_kept=False)
        captions = walk_captions(app, pilot, "payment-taken-back")
        for _ in range(DELIVERY_CAPTION):
            await anext(captions)
        return await take_still(app, pilot, "A payment is taken back")


async def take_debugger() -> Film:
    """Open the robbery of a vault."""
    async with open_program("attack-reentrancy", rows=30) as (app, pilot):
        await press_at(app, pilot, 15 * MINUTE, "a", "enter")
        return await take_still(app, pilot, "The debugger")


async def take_analytics() -> Film:
    """Open the diagnosis of a network that censors."""
    async with open_program("attack-censorship", rows=36) as (app, pilot):
        await press_at(app, pilot, 7 * MINUTE, "7")
        view = app.screen.query_one(AnalyticsView)
        view._readings.read(math.inf)  # how much it reads in a frame depends on the machine
        return await take_still(app, pilot, "Analytics")


PICTURES: Final = {
    "opening": film_tour,
    "lesson": take_lesson,
    "recording": take_recording,
    "debugger": take_debugger,
    "analytics": take_analytics,
}


def main() -> None:
    """Run the command line."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("names", nargs="*", help=f"only these pictures: {', '.join(PICTURES)}")
    names = parser.parse_args().names or PICTURES
    if unknown := [name for name in names if name not in PICTURES]:
        parser.error(f"no picture is called {', '.join(unknown)}; choose from {', '.join(PICTURES)}")
    for name in names:
        target = FOLDER / f"{name}.svg"
        target.write_text(draw(asyncio.run(PICTURES[name]())), encoding="utf-8")
        print(target.relative_to(ROOT))


if __name__ == "__main__":
    main()
