"""The table by which the input queue accepts, refuses or ignores a key or a click."""

import pytest
from textual.geometry import Offset

from app.terminal.shell.presses import InputState, Press, PressVerdict, judge_press

CLICK = Offset(3, 4)
UNREAD = InputState(previous="s", is_early=True, has_new_target=True)
DIALOG = UNREAD._replace(is_in_dialog=True)
QUESTION = DIALOG._replace(is_question=True)
IN_WORD = InputState(previous="a", is_in_word=True)
VERDICTS = {
    "q in a word": (IN_WORD, "q", PressVerdict.IGNORE),
    "q in a field": (IN_WORD._replace(is_in_field=True), "q", PressVerdict.ACCEPT),
    "q after a pause": (IN_WORD._replace(is_in_word=False), "q", PressVerdict.ACCEPT),
    "q after q": (IN_WORD._replace(previous="q"), "q", PressVerdict.ACCEPT),
    "q after escape": (IN_WORD._replace(previous="escape"), "q", PressVerdict.ACCEPT),
    "q after a click": (IN_WORD._replace(previous=CLICK), "q", PressVerdict.ACCEPT),
    "another letter in a word": (IN_WORD, "m", PressVerdict.ACCEPT),
    "click on a changed widget": (InputState(hits_changed_widget=True), CLICK, PressVerdict.REFUSE),
    "second click on an unread page": (UNREAD._replace(previous=CLICK), CLICK, PressVerdict.REFUSE),
    "second enter on an unread page": (UNREAD._replace(previous="enter"), "enter", PressVerdict.REFUSE),
    "second enter on the same page": (InputState(previous="enter", is_early=True), "enter", PressVerdict.ACCEPT),
    "first click on an unread page": (UNREAD, CLICK, PressVerdict.ACCEPT),
    "click on an unread dialog": (DIALOG, CLICK, PressVerdict.REFUSE),
    "enter in an unread dialog": (DIALOG, "enter", PressVerdict.ACCEPT),
    "enter on an unread question": (QUESTION, "enter", PressVerdict.REFUSE),
    "enter after reading a question": (QUESTION._replace(is_early=False), "enter", PressVerdict.ACCEPT),
    "escape on an unread question": (QUESTION, "escape", PressVerdict.ACCEPT),
}


@pytest.mark.parametrize(("state", "press", "verdict"), VERDICTS.values(), ids=VERDICTS)
def test_judges_a_press_by_its_circumstances(state: InputState, press: Press, verdict: PressVerdict) -> None:
    assert judge_press(state, press) is verdict
