"""Pictures of a lesson in the terminal, cell by cell as a terminal draws them. Each flaw of the layout is printed."""

import asyncio
import sys
from argparse import Namespace
from functools import partial
from html import escape
from pathlib import Path
from typing import Any, Final

from rich.segment import Segment
from textual.pilot import Pilot

sys.path.insert(0, str(Path(__file__).parents[2]))  # the tests find the flaws

from app.course.catalogue import adopt_lesson
from app.course.exploring import find_route
from app.course.lesson import Values
from app.course.runs import build_start
from app.course.solving import MAX_STEP_US
from app.figures.model import COMMIT
from app.run.sharing import write_line
from app.terminal.application import ChainroomApp
from app.terminal.course.attempt import Attempt, get_attempt
from app.terminal.course.whole_screen import LessonScreen
from app.terminal.figures.view import FigureView
from app.terminal.widgets.screenshot import build_png
from tests.helpers.terminal_flaws import iter_flaws

CELL_WIDTH: Final = 9
CELL_HEIGHT: Final = 18
FONT_SIZE: Final = 15.2
BASELINE: Final = 14


class StillApp(ChainroomApp):
    """The program without its clock, and without the views that a lesson's screen hides."""

    def start_clock(self) -> None:
        """Keep the clock stopped."""
        self.home.mount_views = partial(asyncio.sleep, 0)  # type: ignore[assignment]


class Photographer:
    """Plays the lesson that a program has open."""

    def __init__(self, app: ChainroomApp, pilot: Pilot[None], attempt: Attempt) -> None:
        self.app = app
        self.pilot = pilot
        self.attempt = attempt
        self.pictures: dict[str, bytes] = {}

    async def settle(self) -> None:
        """Let the screen catch up with the lesson."""
        self.app.follow_run()
        self.app.arrange_lesson()
        await self.pilot.pause()
        self.app.show()
        await self.pilot.pause()

    async def take(self, name: str) -> None:
        """Take a picture of the screen."""
        await self.settle()
        self.pictures[name] = build_picture(self.app)
        for flaw in iter_flaws(self.screen) if self.app.is_in_lesson else ():
            print(f"{name}: {flaw}")

    async def play(self) -> None:
        """Go from the story to the summary."""
        attempt = self.attempt
        if attempt.lesson.is_task:
            await self.take("start")
            await self.commit(attempt.lesson.step[0].solution, "ready")
            await self.take("done")
            return
        if attempt.stage == "story":
            await self.take("story")
            attempt.start()
        await self.take("guess")
        attempt.guess(0)
        for number, step in enumerate(attempt.lesson.step, 1):
            await self.take(f"{number}-start")
            wrong = next((wrong for wrong in attempt.lesson.wrong if wrong.step == number and wrong.values), None)
            if step.figure and wrong:
                await self.commit(wrong.values)
                await self.take(f"{number}-wrong")
                self.screen.action_go_on()
            if step.figure:
                await self.commit(step.solution, f"{number}-ready")
            else:
                attempt.solve()
                self.wait()
            await self.take(f"{number}-done")
            if len(attempt.progress.reached) < number:
                print(f"The solution doesn't complete step {number}.")
                return
            attempt.go_on()
        if attempt.lesson.review:
            await self.take("review")
            attempt.review(0)
        await self.take("summary")

    @property
    def screen(self) -> LessonScreen:
        """The lesson's screen."""
        screen = self.app.screen
        assert isinstance(screen, LessonScreen)
        return screen

    async def commit(self, values: Values, name: str = "") -> None:
        """Enter values with the figure's controls, take a picture if it has a name, commit, and wait."""
        route = find_route(self.attempt, values)
        for index, gesture in enumerate(route, 1):
            if index == len(route) and name:
                await self.take(name)
            self.screen.figure_view.move_to(gesture.control)
            if gesture.control == COMMIT:
                self.screen.action_go_on()
            else:
                self.screen.on_touched(FigureView.Touched(*gesture))
        self.wait()

    def wait(self) -> None:
        """Let the clock run until the step has succeeded or failed."""
        session = self.attempt.session
        end_us = session.now_us + MAX_STEP_US
        while self.attempt.stage == "step" and self.attempt.due_us is not None and session.now_us < end_us:
            session.simulation.run_until(max(self.attempt.due_us, session.now_us))
            session.go_live()
            self.attempt.advance()


def build_picture(app: ChainroomApp) -> bytes:
    """Return the screen as a PNG."""
    rows = [list(strip) for strip in app.screen._compositor.render_strips()]
    return build_png(draw_cells(rows, *app.size))


def draw_cells(rows: list[list[Segment]], width: int, height: int) -> str:
    """Return rows of a screen as SVG. Textual's own screenshots have gaps between the rows, which break boxes."""
    backgrounds = []
    texts = []
    for y, row in enumerate(rows):
        x = 0
        for segment in row:
            background, text = _draw_segment(segment, x * CELL_WIDTH, y * CELL_HEIGHT)
            backgrounds.append(background)
            texts.append(text)
            x += segment.cell_length
    size = f'width="{width * CELL_WIDTH}" height="{height * CELL_HEIGHT}"'
    font = f'font-family="Fira Code, monospace" font-size="{FONT_SIZE}" xml:space="preserve"'
    return f'<svg xmlns="http://www.w3.org/2000/svg" {size} {font}>{"".join(backgrounds + texts)}</svg>'


def _draw_segment(segment: Segment, x: int, y: int) -> tuple[str, str]:
    style: Any = segment.style
    ink = style.color.get_truecolor().hex if style and style.color and not style.color.is_default else "white"
    paper = style.bgcolor.get_truecolor().hex if style and style.bgcolor and not style.bgcolor.is_default else "black"
    if style and style.reverse:
        ink, paper = paper, ink
    width = segment.cell_length * CELL_WIDTH
    background = f'<rect x="{x}" y="{y}" width="{width}" height="{CELL_HEIGHT}" fill="{paper}"/>'
    if not segment.text.strip():
        return background, ""
    attributes = ' font-weight="bold"' if style and style.bold else ""
    attributes += ' text-decoration="underline"' if style and style.underline else ""
    columns = " ".join(str(x + index * CELL_WIDTH) for index in range(len(segment.text)))
    return background, f'<text x="{columns}" y="{y + BASELINE}" fill="{ink}"{attributes}>{escape(segment.text)}</text>'


async def _take_pictures(name: str, size: tuple[int, int], options: Namespace) -> dict[str, bytes]:
    start = build_start(adopt_lesson(name))
    app = StillApp(write_line(start, start.now_us), ascii_glyphs=options.ascii)
    app.animation_level = "none"
    async with app.run_test(size=size) as pilot:
        while app.life_cycle.is_starting:
            await asyncio.sleep(0.01)
        if options.light:
            app.apply_theme("chainroom-light", is_kept=False)
        while app.run_shown.catch_up_us is not None:
            app.run_shown.tick(0)
        attempt = get_attempt(app.run_shown)
        assert attempt is not None
        photographer = Photographer(app, pilot, attempt)
        await photographer.play()
    return photographer.pictures


def take_pictures(name: str, size: tuple[int, int], options: Namespace) -> dict[str, bytes]:
    """Return a PNG of each moment of a lesson, by its name."""
    return asyncio.run(_take_pictures(name, size, options))
