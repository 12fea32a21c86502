"""The tasks of the exams on a phone, over a native lesson."""

from pathlib import Path

import pytest
from playwright.async_api import expect

from app.course.catalogue import get_own
from app.course.lesson import Lesson
from tests.browser.bridge import Bridge
from tests.browser.flaws import find_flaws_both_ways
from tests.browser.player import UPRIGHT, Player
from tests.helpers.lesson_files import sample_tasks
from tests.helpers.own_lessons import OWN_EXAM


@pytest.mark.parametrize("task", sample_tasks(), ids=lambda task: task.name)
async def test_a_finger_solves_a_task_that_fits_the_phone(task: Lesson, open_page, tmp_path: Path) -> None:
    bridge = Bridge(await open_page(UPRIGHT), tmp_path)
    await bridge.open(task.name)
    async for moment in Player(bridge.page, bridge).play(task):
        assert await find_flaws_both_ways(bridge.page) == [], moment


async def test_a_wrong_prediction_in_a_lesson_offers_another_try(open_page, tmp_path: Path) -> None:
    get_own().mkdir(parents=True)
    (get_own() / "sums.toml").write_text(OWN_EXAM.replace('kind = "exam"', ""), encoding="utf-8")
    bridge = Bridge(await open_page(UPRIGHT), tmp_path)
    await bridge.open("sums")
    player = Player(bridge.page, bridge)
    async for _ in player.commit({"sum": "5"}):
        pass
    await player.tap(bridge.page.get_by_role("button", name="Try again"))
    await expect(bridge.page.get_by_text("Add 3 and 4.")).to_be_visible()
    await expect(bridge.page.locator("#task .setback, #retry")).to_have_count(0)
