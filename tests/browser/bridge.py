"""The site's page without a build and without Pyodide: its worker is replaced by a ``WebLesson`` in this process."""

import json
from collections.abc import Iterator
from functools import cache
from mimetypes import guess_type
from pathlib import Path
from unittest.mock import patch
from urllib.parse import urlsplit

import msgspec
from playwright.async_api import Page, Route

from app.base.formatting import to_sentence
from app.base.storage.saves import Saves
from app.course.exploring import Gesture, find_route
from app.course.lesson import Values
from app.run.advice import explain_mistake
from app.web.files import STATIC, build_colours
from app.web.scene import build_geography
from app.web.web_lesson import WebLesson
from chain.errors import ChainroomError
from tools.site.previews import STYLES

SITE = "http://localhost/"
"""No request for it leaves the browser."""
MAX_TICKS = 100_000
STORY = {
    "scenes": [{"line": ""}],
    "shortPath": {"lessons": ["next"]},
    "units": [{"title": "", "objectives": [], "reading": [], "lessons": [{"name": "next", "title": "Another lesson"}]}],
}
WORKER = """
window.Worker = class {
  calls = Promise.resolve();
  constructor() {
    const receive = ([name, value]) => this.onmessage({ data: { name, value } });
    window.deliver = (messages) => JSON.parse(messages).forEach(receive);
  }
  postMessage({ name, values }) {
    const wait = () => name === "act" && (window.awaited = window.isHeld);
    this.calls = this.calls.then(wait).then(() => answer(name, values)).then(deliver);
  }
};
delete Navigator.prototype.serviceWorker;
"""
"""While ``isHeld`` is a pending promise, no action is answered. ``awaited`` is the one that an action waits for."""


@cache
def read_file(name: str) -> str:
    """Return a file of the site, as tools/build_site.py would write it."""
    made = {"story.js": f"export default {json.dumps(STORY)}", "colours.css": build_colours(), "xterm.css": ""}
    if name in made:
        return made[name]
    head = "".join(f'<link rel="stylesheet" href="{sheet}">' for sheet in STYLES)
    text = (STATIC / name).read_text(encoding="utf-8")
    return text.replace("<!-- head -->", head).replace("OURS/", "/").replace("PACKAGES/", "/")


class Bridge:
    """Answers the calls that app/tab/page.py answers in a tab. The clock runs only in ``finish_attempt``."""

    def __init__(self, page: Page, folder: Path) -> None:
        self.page = page
        self.saves = Saves(folder / "saves", folder / "shipped", print)
        self.actions: list[tuple[str, Values]] = []
        """What the page has sent."""
        self._ticket = 0

    async def open(self, target: str) -> None:
        """``target`` is what follows ``#lesson=`` in a link. Dice show the same in every run of a test."""
        with patch("app.course.homework.assignment.roll_seed", lambda lesson: lesson.seed):
            self.lesson = WebLesson(target, self.saves)
        await self.page.route("**/*", self._serve)
        await self.page.expose_function("answer", lambda *call: msgspec.json.encode([*self._answer(*call)]).decode())
        await self.page.add_init_script(WORKER)
        await self.page.goto(f"{SITE}#lesson={target}")
        await self.page.wait_for_selector("#lesson[data-stage]")

    async def _serve(self, route: Route) -> None:
        name = urlsplit(route.request.url).path.lstrip("/") or "site/index.html"
        await route.fulfill(body=read_file(name), content_type=guess_type(name)[0])

    def _answer(self, name: str, values: list) -> Iterator[tuple[str, object]]:
        if name == "start":
            yield "ready", None
        elif name == "open_page":
            self._ticket = values[0]
            yield "page", {"ticket": self._ticket, "geography": build_geography(self.lesson.world)}
            yield self._report()
        elif name == "act":
            refusal = self._act(values[0], json.loads(values[1]))
            yield self._report()
            yield "acted", refusal

    def _act(self, action: str, values: Values) -> str | None:
        self.actions.append((action, values))
        try:
            self.lesson.act(action, values)
        except ChainroomError as error:
            return to_sentence(explain_mistake(error))
        return None

    def _report(self) -> tuple[str, object]:
        return "page", {"ticket": self._ticket, "view": self.lesson.describe()}

    async def find_route(self, values: Values) -> list[Gesture]:
        return find_route(self.lesson.run, values)

    async def finish_attempt(self) -> None:
        """Let the clock run until the step has succeeded or failed."""
        self.lesson.session.speed = 1000
        for _ in range(MAX_TICKS):
            self.lesson.tick(0.01)
            if not self.lesson.session.is_playing:
                break
        await self.page.evaluate("messages => deliver(messages)", msgspec.json.encode([self._report()]).decode())
