"""The lesson that Python runs in a tab of the built site."""

import json

from playwright.async_api import Page

from app.course.exploring import Gesture
from app.course.lesson import Values
from tests.browser.xterm import run_python

PREAMBLE = """
import json
from app.course.exploring import find_route
from app.tab.main import visit
lesson = visit.page.run
"""


class Tab:
    def __init__(self, page: Page) -> None:
        self.page = page

    async def ask(self, expression: str):
        return json.loads(await run_python(self.page, f"{PREAMBLE}json.dumps({expression})"))

    async def find_route(self, values: Values) -> list[Gesture]:
        return [Gesture(*gesture) for gesture in await self.ask(f"find_route(lesson.run, {values!r})")]

    async def finish_attempt(self) -> None:
        await run_python(self.page, f"{PREAMBLE}lesson.session.speed = 1000")
