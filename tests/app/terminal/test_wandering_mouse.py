"""In a real terminal, the screen equals a fresh paint through the tour and a lesson, while the mouse wanders."""

import re
from contextlib import closing

import pytest

from tests.helpers.careful_user import CarefulUser
from tests.helpers.tour_offers import ENTER, read_offer, take
from tests.helpers.watched_program import WatchedTerminal

pytestmark = [pytest.mark.e2e, pytest.mark.needs("pseudo-terminals")]
LESSON_PAGES = ("your guess", "step 1 of 4", "step 2 of 4", "step 3 of 4", "step 4 of 4", "Go back in time")
WANDERED = ("your guess", "step 2 of 4", "Go back in time", "Pick the key whose")
"""Only on some pages, since old rows need redraws with a resting pointer, too."""


def wander(terminal):
    for y in range(0, terminal.screen.lines, 3):
        for x in range(3, terminal.screen.columns, 20):
            terminal.move_mouse(x, y)
        terminal.read()
    terminal.check_fresh()


def test_the_tour_stays_fresh(tmp_path):
    with closing(WatchedTerminal(tmp_path, columns=80, rows=24)) as terminal:
        while (offer := read_offer(terminal)) != "Finish the tour":
            wander(terminal)
            if read_offer(terminal) == offer:
                take(terminal, offer)
        wander(terminal)


def test_a_lesson_stays_fresh(tmp_path):
    with closing(WatchedTerminal(tmp_path, "lesson", "start", "your-first-payment", columns=80, rows=24)) as terminal:
        user = CarefulUser(terminal)
        terminal.wait_for("Your first payment")
        for page in (*LESSON_PAGES, "Pick the key whose"):
            while page not in (shown := terminal.read()):
                user.confirm(lambda: terminal.press(ENTER), rf"(?s)\A(?!{re.escape(shown)}\Z)")
                terminal.check_fresh()
            if page in WANDERED:
                wander(terminal)
