"""Beside the column, enter presses the lesson's button, until the learner uses the program's own keys."""

from typing import Final

from app.base.commands import get_command
from app.terminal.course.attempt import get_attempt
from app.terminal.course.column import takes_enter
from app.terminal.course.lesson import press_button
from app.terminal.shell.program import Program

BUTTON_KEY: Final = get_command("go.answer").key
NEUTRAL_KEYS: Final = ("enter", get_command("go.lesson").key, get_command("run.pause").key)
"""They select nothing that enter could be meant for."""


def handle_key(app: Program, key: str) -> bool:
    """See a key before the screen does. Return whether it is used up."""
    attempt = get_attempt(app.run_shown)
    if attempt is None or not key or app.screen is not app.screen_stack[0]:
        return False
    if key not in NEUTRAL_KEYS:
        attempt.is_browsing = key != BUTTON_KEY
    if key != "enter" or not takes_enter(app, attempt):
        return False
    if attempt.progress.attempt is not None and attempt.session.is_playing:
        attempt.hurry()
    else:
        app.press_guard.once(lambda: app.start(press_button, app))
    return True
