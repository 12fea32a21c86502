"""Plays lessons as the page in a tab does, without a browser."""

import msgspec

from app.base.storage.saves import Saves
from app.course.solving import play_entries
from app.web.web_lesson import WebLesson

MAX_TICKS = 100_000


def wait(lesson: WebLesson) -> dict:
    lesson.session.speed = 1000
    for _ in range(MAX_TICKS):
        if not lesson.session.is_playing:
            break
        lesson.tick(0.01)
    return msgspec.to_builtins(lesson.describe())


def begin(target: str, saves: Saves) -> WebLesson:
    page = WebLesson(target, saves)
    page.act("guess", {"answer": "0"})
    return page


def answer(page: WebLesson, *, is_right: bool = True) -> None:
    run = page.run
    run.go_on()
    run.leave_moment()
    wrong = (wrong.values for wrong in run.lesson.wrong if wrong.step == run.progress.number and wrong.values)
    values = run.progress.step.solution if is_right else next(wrong)
    run.enter(run.progress.fill_values(values, run.world, run.session.now_us))
    assert play_entries(run) == is_right
    page.tick(0)


def finish(page: WebLesson) -> None:
    while not page.progress.is_done:
        answer(page)
    page.act("continue", {})
    if review := page.run.lesson.review:
        page.act("review", {"answer": str(review.right - 1)})
