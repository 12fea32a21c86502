"""A step on a figure in a real terminal, with its own clock, motion and guard against double presses."""

from contextlib import closing

import pytest

from app.course.catalogue import find_lesson
from tests.helpers.newcomer import ENTER, RIGHT, Typist
from tests.helpers.real_terminal import Terminal

pytestmark = [pytest.mark.e2e, pytest.mark.needs("pseudo-terminals")]


def test_a_newcomer_fails_goes_back_and_succeeds(tmp_path):
    tip = int(find_lesson("fees").step[0].solution["tip"])
    with closing(Terminal(tmp_path, "lesson", "start", "fees", columns=80, rows=24)) as terminal:
        newcomer = Typist(terminal)

        def press_enter(expected):
            newcomer.confirm(lambda: terminal.press(ENTER), expected)

        terminal.wait_for("the story")
        press_enter("your guess")
        press_enter("step 1 of")
        terminal.press(str(tip - 1))
        press_enter("Go back in time")
        press_enter("type it")
        terminal.press(RIGHT)
        press_enter("Next ↵")
        terminal.resize(120, 36)
        press_enter("step 2 of")
        terminal.press("q")
        assert terminal.leave() == 0
