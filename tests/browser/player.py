"""Plays a lesson's figures on the web page with a finger."""

import re
import time
from collections.abc import AsyncIterator
from typing import Protocol

from playwright.async_api import FrameLocator, Locator, Page, expect

from app.course.exploring import Gesture
from app.course.lesson import Lesson, Values
from tests.browser.flaws import find_flaws

UPRIGHT = {"viewport": {"width": 390, "height": 664}, "is_mobile": True, "has_touch": True}
SIDEWAYS = {"width": 844, "height": 390}
MAX_TABS = 200
REST_S = 0.15
"""A finger that is lifted while it moves starts a fling, and the next tap would only stop that."""
OPENING_MS = 400
"""How long the page takes a second tap for part of a double tap."""
FIND_SPOT = """(control) => {
  const { x, y, width, height } = control.getBoundingClientRect();
  const shares = [0.5, 0.25, 0.75];
  const spots = shares.flatMap((down) => shares.map((across) => [x + across * width, y + down * height]));
  return spots.find((spot) => control.contains(document.elementFromPoint(...spot)));
}"""
"""Returns where a finger reaches a button, without scrolling."""
TWO_FRAMES = "() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))"
FIND_STROKE = """(input, target) => {
  const { x, y, width, height } = input.getBoundingClientRect();
  const locate = (value) => {
    const share = (value - input.min) / (input.max - input.min || 1);
    return input.ariaOrientation ? [x + width / 2, y + share * height] : [x + share * width, y + height / 2];
  };
  return [input.valueAsNumber, (input.valueAsNumber + target) / 2, target].map(locate);
}"""
CENTRE = "(control) => control.scrollIntoView({ block: 'center', inline: 'center' })"
SCROLL_TO_SPOT = """(input, [x, y]) => {
  input.closest(".figure-area").scrollBy(x - innerWidth / 2, 0);
  scrollBy(0, y - innerHeight / 2);
}"""


class Engine(Protocol):
    """The lesson behind a page."""

    async def find_route(self, values: Values) -> list[Gesture]: ...

    async def finish_attempt(self) -> None: ...


async def wait_until_ready(page: Page) -> None:
    """Wait until the page takes a tap anywhere. A locator's ``tap`` and ``click`` wait by themselves."""
    await page.wait_for_selector("html[data-phase=ready]", state="attached")


async def make_guess(page: Page | FrameLocator) -> None:
    """Leave a lesson's story, and give the first answer."""
    await page.locator("#start").click()
    await page.locator("#answers button").first.click()


async def stop_clock(page: Page) -> None:
    """Stop the page's timers, so that all taps come at once until ``page.clock.run_for``, however slow the machine."""
    await wait_until_ready(page)
    await page.clock.install(time=0)
    await page.clock.pause_at(3600)


async def swipe(page: Page, *points: tuple[float, float]) -> None:
    """Move a finger through points. The moves are dated back, so that it has rested when it is lifted."""
    finger = await page.context.new_cdp_session(page)
    for index, (x, y) in enumerate(points):
        kind = "touchMove" if index else "touchStart"
        event = {"type": kind, "touchPoints": [{"x": x, "y": y}], "timestamp": time.time() - REST_S}
        await finger.send("Input.dispatchTouchEvent", event)
    await finger.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})
    await finger.detach()


async def reach(control: Locator) -> None:
    """Press Tab until a control has the focus."""
    for _ in range(MAX_TABS):
        if await control.evaluate("control => control === document.activeElement"):
            return
        await control.page.keyboard.press("Tab")
    raise AssertionError(f"Tab doesn't reach {control}")


class Player:
    def __init__(self, page: Page, engine: Engine) -> None:
        self.page = page
        self.engine = engine

    def find(self, control: str) -> Locator:
        return self.page.locator(f'[data-control="{control}"]').first

    async def settle(self) -> None:
        await self.page.wait_for_selector("#lesson:not([data-busy])")

    async def find_flaws(self) -> list[str]:
        return await find_flaws(self.page)

    async def tap(self, button: Locator) -> None:
        spot = await button.evaluate(FIND_SPOT)
        if not spot:
            await wait_until_ready(self.page)
            spot = await button.evaluate(FIND_SPOT)
        assert spot, f"a finger can't reach {button}"
        await self.page.touchscreen.tap(*spot)
        await self.settle()

    async def drag(self, slider: Locator, value: int) -> None:
        await wait_until_ready(self.page)
        await self.page.evaluate(TWO_FRAMES)  # touches are aimed at what has been painted
        await swipe(self.page, *await slider.evaluate(FIND_STROKE, value))

    async def type(self, field: Locator, text: str) -> None:
        await self.tap(field)
        await field.fill(text)
        await field.blur()

    async def perform(self, gesture: Gesture) -> None:
        control = self.find(gesture.control)
        await expect(control, f"the figure draws no control “{gesture.control}”").not_to_have_count(0)
        kind = await control.evaluate("control => control.type")
        if kind == "button":
            await self.tap(control)
            return
        if kind == "range":
            await self.drag(control, int(gesture.value))
        else:
            await self.type(control, gesture.value)
        await self.settle()
        if await control.count():
            message = f"“{gesture.control}” didn't follow the finger"
            await expect(control, message).to_have_value(gesture.value)

    async def commit(self, values: Values) -> AsyncIterator[None]:
        """Enter values, and wait for their outcome. Yield once before the gesture that commits them."""
        *entering, committing = await self.engine.find_route(values)
        for gesture in entering:
            await self.perform(gesture)
        yield
        await self.perform(committing)
        await self.engine.finish_attempt()
        await self.page.wait_for_selector("#task :is(.happened, .setback, .given)")

    async def play_step(self, lesson: Lesson, number: int, *, errs: bool = True) -> AsyncIterator[str]:
        """Make the first listed mistake, go back, and solve the step. Yield the name of each moment worth a look."""
        page = self.page
        yield "start"
        wrong = next((wrong for wrong in lesson.wrong if wrong.step == number and wrong.values), None)
        if wrong and errs:
            async for _ in self.commit(wrong.values):
                pass
            yield "wrong"
            assert await page.locator("#task .setback").count(), f"“{wrong.name}” has no setback"
            if await page.locator("#retry").count():
                await self.tap(page.get_by_role("button", name=re.compile("Go back in time|Try again")))
        async for _ in self.commit(lesson.step[number - 1].solution):
            yield "ready"
        yield "done"
        assert await page.locator("#task .happened").count(), await page.inner_text("#task")

    async def show(self) -> None:
        await self.page.click("#ask-for-help")
        await self.page.click("#ask-to-show")
        await self.page.click("#confirm-show")
        await self.settle()
        await self.engine.finish_attempt()

    async def play(self, lesson: Lesson) -> AsyncIterator[str]:
        """Go from the story to the summary. A step without a figure is shown, and a task of an exam is only solved."""
        page = self.page
        if lesson.is_task:
            await page.wait_for_selector("#lesson[data-stage=step]")
            async for moment in self.play_step(lesson, 1, errs=False):
                yield moment
            return
        if lesson.story:
            await page.wait_for_selector("#lesson[data-stage=story]")
            yield "story"
            await self.tap(page.locator("#start"))
            await page.wait_for_selector("#lesson[data-stage=guess]")
        yield "guess"
        await page.locator("#answers button").first.tap()
        for number, step in enumerate(lesson.step, 1):
            await page.wait_for_selector(f"#lesson[data-stage=step][data-step='{number}']")
            if step.figure:
                async for moment in self.play_step(lesson, number):
                    yield f"{number}-{moment}"
                await self.tap(page.locator("#continue"))
            else:
                yield f"{number}-start"
                await self.show()
                await page.tap("#continue")
        if lesson.review:
            await page.wait_for_selector("#lesson[data-stage=review]")
            yield "review"
            await page.locator("#answers button").first.tap()
        await page.wait_for_selector("#lesson[data-stage=summary]")
        yield "summary"


class Scroller(Player):
    """Plays with a finger on a page that is larger than the screen."""

    async def tap(self, button: Locator) -> None:
        await button.evaluate(CENTRE)
        await self.page.evaluate(TWO_FRAMES)
        await super().tap(button)

    async def drag(self, slider: Locator, value: int) -> None:
        """Tap the value's place, since the slider may be longer than the screen."""
        await wait_until_ready(self.page)
        await slider.evaluate(CENTRE)
        *_, spot = await slider.evaluate(FIND_STROKE, value)
        await slider.evaluate(SCROLL_TO_SPOT, spot)
        await self.page.evaluate(TWO_FRAMES)
        *_, spot = await slider.evaluate(FIND_STROKE, value)
        await swipe(self.page, spot)


class Typist(Player):
    """Plays with the keyboard alone."""

    async def tap(self, button: Locator) -> None:
        await reach(button)
        await self.page.keyboard.press("Enter")
        await self.settle()

    async def drag(self, slider: Locator, value: int) -> None:
        await reach(slider)
        change = value - int(await slider.input_value())
        back, forth = ("Up", "Down") if await slider.get_attribute("aria-orientation") else ("Left", "Right")
        arrows = [forth if change > 0 else back] * abs(change)
        there_and_back = [back, forth] if str(value) == await slider.get_attribute("max") else [forth, back]
        for arrow in arrows or there_and_back:
            await self.page.keyboard.press(f"Arrow{arrow}")

    async def type(self, field: Locator, text: str) -> None:
        await reach(field)
        await self.page.keyboard.press("ControlOrMeta+a")
        await self.page.keyboard.insert_text(text)
