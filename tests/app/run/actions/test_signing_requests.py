"""The challenge “sign or reject?”: other requests for each seed, shown as what their transactions would do."""

from pathlib import Path

import pytest

from app.base.storage.saves import Saves
from app.course.catalogue import find_lesson
from app.course.conditions import evaluate
from app.course.probe import Probe
from app.course.runs import build_start
from app.run.actions.signing_requests import draw_requests
from app.web.web_lesson import WebLesson
from tests.helpers.learner import begin_lesson


def test_each_seed_has_its_own_mixture() -> None:
    draws = [draw_requests(seed) for seed in range(50)]
    assert len(set(draws)) == 50
    for requests in draws:
        assert len({request.action for request in requests}) == 10
        assert 4 <= sum(bool(request.flaw) for request in requests) <= 6


def test_a_preview_comes_from_executing_the_call() -> None:
    run = build_start(find_lesson("sign-or-reject"))
    probe = Probe(run.world, run.now_us, run.now_us)
    assert evaluate("preview('call token_shop_2 buy with 7')", probe).endswith(" You receive 7 GOLDe.")
    assert "any amount of your GOLD" in evaluate("preview('call GOLD approve airdrop 1e30')", probe)
    assert evaluate("preview('call GOLD transfer Ana 501e9')", probe) == "The call will fail: more than there is."
    assert evaluate("allowance('GOLD', 'airdrop')", probe) == 0


@pytest.mark.usefixtures("second_edition")
def test_a_web_page_shows_the_requests(tmp_path: Path) -> None:
    lesson = WebLesson("sign-or-reject", Saves(tmp_path / "saves", tmp_path / "shipped", print))
    lesson.act("guess", {"answer": "0"})
    labels = [entry["shows"] for entry in lesson.describe()["step"]["form"]["inputs"]]
    assert ["If you sign: " in label and "{" not in label for label in labels] == [True] * 3


@pytest.mark.usefixtures("second_edition")
async def test_a_learner_who_signs_everything_sees_what_was_wrong(still_app) -> None:
    seed = next(seed for seed in range(50) if draw_requests(seed)[0].flaw)
    async with begin_lesson(still_app, find_lesson("sign-or-reject"), seed) as learner:
        await learner.press("E")
        for _ in range(3):
            assert "If you sign: " in learner.app.get_text()
            await learner.choose("Sign")
        await learner.wait_for_outcome(0)
        assert f"You signed request 1. {draw_requests(seed)[0].flaw}" in learner.read_column()
        assert "Try again" in learner.read_column()


@pytest.mark.parametrize(
    ("word", "title"), [("scam", "Look-alike"), ("phishing", "Keys and recovery"), ("approval", "Approvals and free")]
)
async def test_searching_the_commands_finds_the_lessons(word: str, title: str, start_still) -> None:
    async with start_still((120, 50)) as (app, pilot):
        await pilot.press("ctrl+p", *word)
        await app.wait_until(lambda: f"Lesson: {title}" in app.get_text())
