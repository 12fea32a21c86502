"""Make the pictures of the README and the manual in docs/screenshots.

::

    python tools/make_pictures.py [--site FOLDER] [name ...]

Pictures of the terminal use a new data directory, a fixed seed and a stopped clock. Pictures of web pages need
Chromium, and show a different port and code each time.
"""

import argparse
import asyncio
import math
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

from pictures.film import Film, draw, read_frame
from pictures.labels import add_labels
from pictures.stage import StillApp, open_program
from pictures.teaching import take_desk, take_teacher
from pictures.terminal import Photographer, build_picture
from pictures.tour import film_tour, fund_wallet, wait_for
from textual.pilot import Pilot

from app.course.catalogue import adopt_lesson
from app.course.runs import build_start
from app.run.sharing import write_line
from app.terminal.course.attempt import get_attempt
from app.terminal.views.analytics.analytics import AnalyticsView
from chain.ledger.actions import Transfer
from chain.units import COIN, MINUTE, SECOND, TimeUs
from tests.helpers.caption_walk import walk_captions

ROOT: Final = Path(__file__).resolve().parents[1]
FOLDER: Final = ROOT / "docs" / "screenshots"
DELIVERY_CAPTION: Final = 3
"""The caption of ``payment-taken-back`` at which the thief's chain is ahead, and still secret."""
SCREEN_PARTS: Final = {
    "HeaderBar": "Header",
    "TabBar": "Tabs",
    "NetworkView": "Screen",
    "LiveStrip": "Latest blocks",
    "TransportBar": "Timeline",
    "KeyHints": "Key line",
}
"""The widgets that First steps explains, with its names for them."""


async def settle(app: StillApp, pilot: Pilot[None]) -> None:
    """Let the screen catch up with the run."""
    for _ in range(8):  # slow views update only every few frames
        app.show()
        await pilot.pause()


async def take_still(app: StillApp, pilot: Pilot[None], title: str) -> Film:
    """Return the screen once it has settled."""
    await settle(app, pilot)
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


def catch_up(app: StillApp) -> None:
    """Finish opening a run, which the stopped clock would never do."""
    while app.run_shown.catch_up_us is not None:
        app.run_shown.tick(0)


async def take_lesson() -> Film:
    """Solve the first step of the lesson on forks."""
    start = build_start(adopt_lesson("forks"))
    async with open_program(write_line(start, start.now_us), rows=30, seed=None) as (app, pilot):
        catch_up(app)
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


def pay(app: StillApp, coins: int, memo: str) -> None:
    """Pay the wallet's first contact."""
    payment = Transfer(app.wallets.contacts[0].address, coins * COIN, memo)
    app.payments.submit(app.payments.sign(app.payments.prepare(app.wallets.accounts[0], payment)))


async def take_screen() -> Film:
    """Name the parts of the Network screen, after a payment."""
    async with open_program("sandbox", rows=28) as (app, pilot):
        fund_wallet(app)
        await press_at(app, pilot, 4 * MINUTE)
        pay(app, 5, "two loaves")
        await press_at(app, pilot, 5 * MINUTE)
        await settle(app, pilot)
        labels = {app.screen.query_one(widget).region.y: name for widget, name in SCREEN_PARTS.items()}
        return Film("The parts of the screen", [add_labels(read_frame(app), labels)])


async def take_wallet() -> bytes:
    """Show the Wallet after two payments."""
    async with open_program("sandbox", rows=24) as (app, pilot):
        fund_wallet(app)
        await press_at(app, pilot, 3 * MINUTE)
        pay(app, 5, "two loaves")
        await press_at(app, pilot, 6 * MINUTE)
        pay(app, 12, "a cake")
        await press_at(app, pilot, 6 * MINUTE + 30 * SECOND, "3")
        await settle(app, pilot)
        return build_picture(app)


async def take_runs() -> bytes:
    """Pay, branch from an earlier moment, and pay another amount. Then select the first run in Futures."""
    async with open_program("sandbox", rows=26) as (app, pilot):
        fund_wallet(app)
        await press_at(app, pilot, 4 * MINUTE)
        pay(app, 5, "two loaves")
        await press_at(app, pilot, 6 * MINUTE)
        first = app.run_shown
        first.seek(TimeUs(3 * MINUTE))
        await pilot.press("B")
        await wait_for(pilot, lambda: app.run_shown is not first)
        catch_up(app)
        await press_at(app, pilot, 4 * MINUTE)
        pay(app, 12, "a cake")
        await press_at(app, pilot, 6 * MINUTE)
        await app.run_command("run.futures")
        await wait_for(pilot, lambda: app.screen.is_modal)
        await pilot.press("up")
        await settle(app, pilot)
        return build_picture(app)


SVG_PICTURES: Final = {
    "opening": film_tour,
    "screen": take_screen,
    "lesson": take_lesson,
    "recording": take_recording,
    "debugger": take_debugger,
    "analytics": take_analytics,
}
PNG_PICTURES: Final = {"wallet": take_wallet, "runs": take_runs, "teacher": take_teacher}
NAMES: Final = (*SVG_PICTURES, *PNG_PICTURES, "desk")


def make_picture(name: str, site: Path | None) -> bytes:
    """Return the content of a picture's file. The desk needs a site, which is built if none is given."""
    if name in SVG_PICTURES:
        return draw(asyncio.run(SVG_PICTURES[name]())).encode()
    if name in PNG_PICTURES:
        return asyncio.run(PNG_PICTURES[name]())
    with TemporaryDirectory() as folder:
        if site is None:
            subprocess.run([sys.executable, ROOT / "tools" / "build_site.py", "--quick", folder], check=True)
        return asyncio.run(take_desk(site or Path(folder)))


def main() -> None:
    """Run the command line."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("names", nargs="*", help=f"only these pictures: {', '.join(NAMES)}")
    parser.add_argument("--site", type=Path, help="take the desk's picture from this site instead of building one")
    options = parser.parse_args()
    if unknown := [name for name in options.names if name not in NAMES]:
        parser.error(f"no picture is called {', '.join(unknown)}; choose from {', '.join(NAMES)}")
    for name in options.names or NAMES:
        target = (FOLDER / name).with_suffix(".svg" if name in SVG_PICTURES else ".png")
        target.write_bytes(make_picture(name, options.site))
        print(target.relative_to(ROOT))


if __name__ == "__main__":
    main()
