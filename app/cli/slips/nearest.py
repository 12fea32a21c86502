"""Which names or spans a mistyped word may have been meant for."""

import re
from collections.abc import Iterable
from contextlib import suppress
from difflib import SequenceMatcher
from typing import Final

from chain.errors import InvalidInput
from chain.units import parse_span

MAX_OFFERS: Final = 4
LEAST_LIKENESS: Final = 0.66
"""Two swapped letters out of three still count."""
MARGIN: Final = 0.08
"""How much less alike than the best name another one may be."""
MAX_LETTERS: Final = 100
"""Longer words are data, such as a shared moment, and slow to compare."""
OTHER_WORDS: Final = {
    "delete": "rm del remove",
    "list": "ls",
    "create": "new init",
    "play": "open start tour demo tutorial",
    "start": "begin open play",
    "run": "simulate sim",
    "send": "pay transfer",
    "show": "cat view info",
    "until": "time duration for t",
    "consensus": "algorithm c",
    "nodes": "peers validators miners size n",
    "version": "v",
    "csv": "out output o",
    "proof-of-work": "bitcoin nakamoto",
    "proof-of-stake": "ethereum gasper casper",
    "proof-of-authority": "clique aura",
    "tendermint": "bft pbft cosmos",
    "snowman": "avalanche",
}
"""What people type for a name, when its letters don't tell."""
_UNITS: Final = {
    "ms": "milli[a-z]*|msecs?",
    "s": "sec[a-z]*",
    "m": "min[a-z]*",
    "h": "hours?|hrs?",
    "d": "days?",
    "w": "weeks?",
}


def fold(text: str) -> str:
    """Return only the letters and digits of a text, without capitals."""
    return re.sub(r"[\W_]", "", text.casefold())


def find_nearest(typed: str, names: Iterable[str]) -> list[str]:
    """Return the few names that are closest to a word, best first."""
    word = fold(typed)
    if not 0 < len(word) <= MAX_LETTERS:
        return []
    likeness = {name: _measure_likeness(word, name) for name in names}
    least = max(LEAST_LIKENESS, max(likeness.values(), default=0) - MARGIN)
    return sorted((name for name in likeness if likeness[name] >= least), key=lambda name: -likeness[name])[:MAX_OFFERS]


def _measure_likeness(word: str, name: str) -> float:
    """Return up to 1 for similar letters, and more for a known way to write the name."""
    last = re.split(r"[ .]", name)[-1].lstrip("-")  # of a key or a nested command
    parts = re.findall(r"[^\W_]+", name.casefold())
    if word == fold(name):
        return 3
    if word == fold(last) or word in OTHER_WORDS.get(last, "").split():
        return 2
    if len(parts) > 2 and word == "".join(part[0] for part in parts):
        return 2
    ratio = max(SequenceMatcher(None, word, fold(spelling)).ratio() for spelling in (name, last))
    is_part = len(word) > 2 and (word in parts or fold(name).startswith(word))
    return max(ratio, 0.8) if is_part else ratio


def correct_name(text: str, names: Iterable[str]) -> list[str]:
    """Return the nearest names, or nothing if the text is one of them."""
    names = list(names)
    return [] if text in names else find_nearest(text, names)


def is_span(text: str) -> bool:
    """Return whether a text is a span of time."""
    with suppress(InvalidInput):
        return parse_span(text) >= 0
    return False


def correct_span(text: str) -> list[str]:
    """Add the missing unit, or shorten one that was spelt out."""
    if is_span(text):
        return []
    short = text.strip().lower().replace(",", ".")
    for unit, words in _UNITS.items():
        short = re.sub(rf"(?<=\d)\s*({words}|{unit})(?![a-z])", unit, short)
    candidates = [f"{short}s", f"{short}m"] if short[-1:].isdecimal() else [short]
    return [candidate for candidate in candidates if is_span(candidate)]
