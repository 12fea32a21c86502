"""The wall shows a lesson's story beside its first question."""

from playwright.async_api import expect

from app.base.storage.paths import get_home
from app.course.catalogue import get_own
from tests.app.server.stage_pages import PROJECTOR, connect, expect_legible, open_projector, press_next
from tests.helpers.web_lessons import CAST_LESSON


async def test_the_wall_has_the_story_until_the_first_step(serve, open_page, desktop):
    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / "sample.toml").write_text(CAST_LESSON, encoding="utf-8")
    served = serve("--class", "--seed", "5", CHAINROOM_HOME=str(get_home()))
    teacher = desktop
    screen = await open_page(PROJECTOR)
    await teacher.goto(served.teacher)
    await open_projector(teacher, screen)
    async with connect(served.url, await teacher.evaluate("sessionStorage.chainroom")) as api:
        await api.put("/class/lesson", json={"name": "sample"})
    await expect(screen.locator("#story")).to_contain_text("You pay through a rollup.")
    await expect(screen.locator("#story .cast")).to_contain_text("gathers them")
    await expect_legible(screen, "question")
    await press_next(teacher, "Go to step 1")
    await expect(screen.locator("#board")).to_be_visible()
    await expect(screen.locator("#story")).to_have_count(0)
    await expect(teacher.locator("#next")).to_have_text("Next: Show the solution")
