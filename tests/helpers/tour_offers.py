"""Reads what the tour offers on a terminal's screen, and takes it."""

import re
import time

from app.terminal.shell.presses import MOMENT_S
from tests.helpers.real_terminal import Terminal

ENTER = "\r"
READING_S = MOMENT_S + 0.3
AGAIN_AFTER_S = 3.0
"""Time after which a press is repeated if the program says that it came too soon."""
OFFERS = re.compile(
    r"\[↵\] "
    "(Tour|Pay Omar 5 coins|Sign and send|Cut the network and pay again|Heal the network|See what happens next"
    "|Race it under Tendermint|Continue the tour|Watch your story|Share it|Done|OK|Finish the tour)"
)


def find_offer(shown: str) -> str:
    """Return the button that enter presses. A dialog's stands above the tour's line."""
    found = OFFERS.search(shown)
    return found[1] if found else ""


def read_offer(terminal: Terminal) -> str:
    """Return the first offer that stays long enough to be read. The run goes on, and may withdraw one."""
    offer = ""
    due_s = 0.0

    def has_stayed(shown: str) -> bool:
        nonlocal offer, due_s
        if find_offer(shown) != offer:
            offer = find_offer(shown)
            due_s = time.monotonic() + READING_S
        return bool(offer) and time.monotonic() > due_s

    terminal.wait_until(has_stayed, "no offer came")
    return offer


def take(terminal: Terminal, offer: str) -> None:
    """Press enter, and wait until the offer is gone. On a busy machine, the guard may ask for the press again."""
    terminal.press(ENTER)
    due_s = time.monotonic() + AGAIN_AFTER_S
    is_refused = False

    def is_taken(shown: str) -> bool:
        nonlocal due_s, is_refused
        is_refused = is_refused or "too soon" in shown  # the warning may be gone when the next press is due
        if find_offer(shown) == offer and is_refused and time.monotonic() > due_s:
            terminal.press(ENTER)
            due_s = time.monotonic() + AGAIN_AFTER_S
            is_refused = False
        return find_offer(shown) != offer

    terminal.wait_until(is_taken, f"{offer!r} stayed")
