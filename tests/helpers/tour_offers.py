"""Reads what the tour offers on a terminal's screen."""

import re

from app.terminal.shell.presses import MOMENT_S

READING_S = MOMENT_S + 0.3
OFFERS = re.compile(
    r"\[↵\] "
    "(Tour|Pay Omar 5 coins|Sign and send|Cut the network and pay again|Heal the network|See what happens next"
    "|Race it under Tendermint|Continue the tour|Watch your story|Share it|Done|OK|Finish the tour)"
)


def find_offer(shown: str) -> str:
    """Return the button that enter presses. A dialog's stands above the tour's line."""
    found = OFFERS.search(shown)
    return found[1] if found else ""
