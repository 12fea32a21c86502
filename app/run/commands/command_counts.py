"""Many commands in a few words: ``2 payments and a split``."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Final

from app.base.formatting import plural
from app.base.storage.activity import name_saved_commands

CHANGES: Final = {"partition": "split", "heal": "healing", "mine-block": "mined block"}
"""The changes that have a word of their own here, by the names of their commands."""


def count_commands(commands: Iterable[Mapping[str, Any]], bookmarks: int = 0) -> str:
    """Return how many of a save's commands there are of each kind, and how many bookmarks. Empty if there are none."""
    distinct = (saved for saved in name_saved_commands(commands) if saved.is_counted)
    nouns = (CHANGES.get(saved.command["command"], saved.noun) for saved in distinct)
    counts = Counter(nouns) + Counter(bookmark=bookmarks)
    return join_parts([_count(number, noun) for noun, number in counts.items()])


def _count(number: int, noun: str) -> str:
    if number > 1:
        return plural(number, noun)
    return f"an {noun}" if noun == "attack" else f"a {noun}"


def join_parts(parts: Sequence[str]) -> str:
    """Return ``a, b and c``."""
    return " and ".join(filter(None, [", ".join(parts[:-1]), *parts[-1:]]))
