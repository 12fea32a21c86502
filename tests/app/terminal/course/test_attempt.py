"""The attempt that a terminal makes at its run's lesson."""

from app.course.catalogue import adopt_lesson
from app.course.runs import build_start
from app.run.session import Session
from app.terminal.course.attempt import get_attempt
from chain.errors import InvalidInput


def test_a_lesson_that_does_not_fit_its_run_is_tried_once_and_left_out(monkeypatch):
    session = Session(build_start(adopt_lesson("forks")))
    tried = []

    def refuse(lesson, *_):
        tried.append(lesson.name)
        raise InvalidInput("dice", "those of this seed", "only such as fit the texts")

    monkeypatch.setattr("app.course.lesson.roll_lesson", refuse)
    assert get_attempt(session) is None
    count = len(tried)
    assert get_attempt(session) is None
    assert len(tried) == count > 0
