"""A learner at a terminal of 80×24, who reads the screen, follows printed instructions, and takes time for each key."""

import re
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from typing import Any

import pytest
from textual.pilot import Pilot
from textual.widgets import Button, Input, OptionList, Static

from app.course.exploring import Gesture, find_route
from app.course.hints import iter_entries
from app.course.lesson import Lesson, Values
from app.course.runs import build_start
from app.figures.model import COMMIT, Drag, Type
from app.run.sharing import write_line
from app.terminal.course.attempt import Attempt, get_attempt
from app.terminal.figures.view import FigureView

KEY_S = 1.0
"""Time before each key, and before each typed text."""
FRAME_S = 0.25
PATIENCE_S = 90
"""How long a learner waits for a step."""
SENTENCE = re.compile(r"(Press|Type|Choose|Set|Wait) ?((?:“[^”]*”|[^“.])*)\.")
ARROWS = ("left", "right", "up", "down")
MAX_ARROWS = 60
"""How often a learner presses an arrow for one number, rather than type it."""
KEYS = {"Enter": "enter", "Tab": "tab", "Esc": "escape", "←": "left", "→": "right", "↑": "up", "↓": "down"}


class Learner:
    def __init__(self, app: Any, pilot: Pilot[None]) -> None:
        self.app = app
        self.pilot = pilot

    @property
    def attempt(self) -> Attempt:
        attempt = get_attempt(self.app.run_shown)
        assert attempt is not None
        return attempt

    def read_column(self) -> str:
        """Return the lesson's column as one line, after checking that none of it is cut off."""
        self.app.show()
        screen = next(screen for screen in reversed(self.app.screen_stack) if screen.query("#lesson"))
        column = screen.query_one("#lesson", Static)
        assert column.visual.get_height(column.styles, 24) <= 24, f"too long for the column: {column.content}"
        return " ".join(str(column.content).split())

    def spend(self, seconds: float, until: Callable[[], object] = lambda: False) -> None:
        """Let the run go on for some seconds of the learner's time."""
        for _ in range(round(seconds / FRAME_S)):
            if until():
                break
            session = self.app.run_shown
            session.clock = lambda: 0.0  # a busy machine gets as far as an idle one
            session.tick(FRAME_S)
            session.settle()
            self.app.follow_run()

    async def press(self, *keys: str) -> None:
        for key in keys:
            self.spend(KEY_S)
            self.app.show()
            await self.pilot.press(key)
            await self.app.wait_until(lambda: not getattr(self.app.screen, "is_busy", False))
            await self.pilot.pause()

    async def type(self, text: str) -> None:
        self.spend(KEY_S)
        await self.pilot.press(*text)

    async def choose(self, label: str) -> None:
        options = self.app.screen.query(OptionList).last()
        prompts = [str(option.prompt).strip() for option in options.options]
        found = [index for index, prompt in enumerate(prompts) if prompt == label]
        found += [index for index, prompt in enumerate(prompts) if prompt.startswith(label)]
        assert found, f"no “{label}” among {prompts}"
        for _ in prompts:
            if options.highlighted != found[0]:
                await self.pilot.press("down")
        await self.press("enter")

    async def fill(self, label: str, text: str) -> None:
        for _ in self.app.screen.focus_chain:
            field = self.app.focused
            if isinstance(field, Input) and str(field.parent.children[0].content) == label:
                await self.pilot.press("end", "ctrl+u")
                await self.type(text)
                return
            await self.pilot.press("tab")
        pytest.fail(f"there is no field “{label}”")

    async def click(self, label: str) -> None:
        self.spend(KEY_S)
        button = next(button for button in self.app.screen.query(Button) if str(button.label) == label)
        assert await self.pilot.click(button), f"“{label}” is not on the screen"

    async def follow(self, instructions: str) -> None:
        """Do what some sentences say, to the letter."""
        assert not SENTENCE.sub("", instructions).strip(), f"not an instruction: {SENTENCE.sub('', instructions)}"
        for verb, rest in SENTENCE.findall(instructions):
            quoted = re.findall(r"“([^”]*)”", rest)
            if verb == "Wait":
                self.spend(20)
            elif verb == "Press" and not quoted:
                await self.press(KEYS.get(rest, rest))
            else:
                await {"Press": self.click, "Type": self.type, "Choose": self.choose, "Set": self.fill}[verb](*quoted)

    async def read_last_hint(self) -> str:
        for _ in range(len(self.attempt.progress.step.hints) + 1 - len(self.attempt.hints)):
            await self.press("i")
            await self.choose("Hint")
            column = self.read_column()
        return re.split(r" (?:\[E\]|E|i|◌) (?!“)(?=[A-Z]|help|watch)", column.partition("Hint: ")[2])[0]

    async def solve_step(self) -> None:
        """Follow the last hint. In a challenge, it has no values, so take them from the author."""
        progress = self.attempt.progress
        step = progress.step
        solved = len(progress.reached)
        if solved:
            assert progress.reached[-1].text in self.read_column()
        if "[E] Continue" in self.read_column() and step.text not in self.read_column():
            await self.press("E")
        column = self.read_column()
        assert step.text in column, f"step {solved + 1}: its text doesn't fit: {column}"
        assert step.task in column
        assert f"[E] {step.button}" in column
        session = self.app.run_shown
        values = progress.fill_templates(step.solution, session.simulation.world, session.now_us)
        hint = await self.read_last_hint()
        await self.follow(hint.replace("What to enter there is up to you.", " ".join(iter_entries(progress, values))))
        await self.wait_for_outcome(solved)
        assert len(self.attempt.progress.reached) > solved, f"step {solved + 1} is not done:\n{self.app.get_text()}"

    async def wait_for_outcome(self, solved: int) -> None:
        self.spend(PATIENCE_S, lambda: len(self.attempt.progress.reached) > solved or self.attempt.progress.setback)
        self.app.show()
        await self.pilot.pause()

    # On the lesson's own screen

    @property
    def figure(self) -> FigureView:
        return self.app.screen.query_one(FigureView)

    def read_screen(self) -> str:
        """Return the screen as one line."""
        return " ".join(self.app.get_text().split())

    def find_ways(self) -> dict[str, list[str]]:
        """Return the arrows that lead from the cursor to each control that they can reach."""
        ways = {self.figure.cursor: []}
        reached = [self.figure.cursor]
        for control in reached:
            for arrow in ARROWS:
                if (neighbour := self.figure.find_neighbour(control, arrow)) not in ways:
                    ways[neighbour] = [*ways[control], arrow]
                    reached.append(neighbour)
        return ways

    async def go_to(self, control: str) -> None:
        """Move the cursor with arrows. The figure may change on the way, as a list does that scrolls."""
        for _ in self.figure.list_stops():
            ways = self.find_ways()
            assert ways.keys() == set(self.figure.list_stops())
            assert control in ways, f"there is no {control}:\n{self.app.get_text()}"
            if not ways[control]:
                return
            await self.pilot.press(ways[control][0])
        pytest.fail(f"the arrows never lead to {control}")

    async def drag(self, value: int) -> None:
        less, more = ("up", "down") if self.figure.control.is_vertical else ("left", "right")
        if self.figure.control.value == value:
            await self.pilot.press(less if value > self.figure.control.least else more)
        for _ in range(MAX_ARROWS):
            scale = self.figure.control
            if not isinstance(scale, Drag) or scale.value == value:
                return
            is_far = abs(value - scale.value) > (scale.most - scale.least) / 20 + 1
            await self.pilot.press(("shift+" if is_far else "") + (more if value > scale.value else less))
        await self.pilot.press(*(scale.stops[value] if scale.stops else str(value)))

    async def perform(self, gesture: Gesture) -> None:
        if gesture.control != COMMIT or not isinstance(self.figure.control, Drag | Type):
            await self.go_to(gesture.control)
        control = self.figure.control
        if gesture.control == COMMIT or not isinstance(control, Drag | Type):
            await self.press("enter")
        elif isinstance(control, Drag):
            await self.drag(int(gesture.value))
        else:
            await self.pilot.press(*["backspace"] * max(1, len(control.value)), *gesture.value)

    async def read_on(self) -> None:
        """Turn the pages of a long text."""
        while self.figure.button.label == "Read on":
            await self.press("enter")

    async def commit(self, values: Values, when_ready: Callable[[], Awaitable[None]] | None = None) -> None:
        """Enter values on the figure, commit them, and wait for the outcome."""
        progress = self.attempt.progress
        solved = len(progress.reached)
        *entering, committing = find_route(self.attempt, values)
        for gesture in entering:
            await self.perform(gesture)
        if when_ready is not None:
            await when_ready()
        await self.perform(committing)
        if not progress.objection:
            await self.wait_for_outcome(solved)


@asynccontextmanager
async def begin_lesson(
    still_app: Callable[..., Any],
    lesson: Lesson,
    seed: int | None = None,
    *,
    guesses: bool = True,
    **more: str,
) -> AsyncIterator[Learner]:
    """Open a lesson as ``lesson start`` does, and guess."""
    start = build_start(lesson, seed, **more)
    app = still_app(scenario=write_line(start, start.now_us))
    async with app.run_test(size=(80, 24), notifications=True) as pilot:
        await app.wait_for_run()
        while app.run_shown.catch_up_us is not None:
            app.run_shown.tick(0.1)
        learner = Learner(app, pilot)
        if learner.attempt.has_screen:
            app.show()
            await pilot.pause()
            if lesson.story and guesses:
                await learner.press("enter")
            if lesson.question and guesses:
                assert lesson.story or lesson.idea in learner.read_screen()
                await learner.press("enter")
        elif guesses:
            assert lesson.idea in learner.read_column()
            await learner.press("enter", "enter")
        yield learner
