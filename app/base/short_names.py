"""Shortens a name so that it keeps the part that distinguishes it: ``without…Omar (2)``."""

import re
from collections.abc import Collection
from functools import lru_cache
from itertools import groupby
from typing import Final

from rich.cells import cell_len

from app.base.text import truncate

_SEPARATORS: Final = " _-"
_WORD: Final = re.compile(f"[{_SEPARATORS}]*[^{_SEPARATORS}]+")
_NUMBER: Final = re.compile(r" \(\d+\)$")
"""The number that distinguishes namesakes."""


def shorten_name(name: str, width: int, others: Collection[str] = ()) -> str:
    """Return a clean name in at most ``width`` cells, with an ellipsis wherever something is left out.

    If any of the ``others`` would then look the same, the words in which they differ are kept first. So is any word
    that is the only difference from another name.
    """
    if cell_len(name) <= width:
        return name
    words = frozenset(_WORD.findall(name))
    short = _drop_words(name, width)
    lookalikes = [other for other in others if other != name and _drop_words(other, width) == short]
    if not lookalikes:
        return short
    differences = (words.difference(_WORD.findall(other)) for other in others)
    only_differences = (difference for difference in differences if len(difference) == 1)
    unshared = words - words.intersection(*map(_WORD.findall, lookalikes))
    return _drop_words(name, width, unshared.union(*only_differences))


@lru_cache(maxsize=2048)  # a list compares each of its names with all others
def _drop_words(name: str, width: int, distinctive: frozenset[str] = frozenset()) -> str:
    """Leave out the least important words until a name fits. Its number always stays."""
    if cell_len(name) <= width:
        return name
    stem = _NUMBER.sub("", name)
    number = name.removeprefix(stem)
    room = width - cell_len(number)
    words = _WORD.findall(stem)
    if room < 1 or not words:
        return _cut_middle(name, width)

    def rate(index: int) -> tuple[bool, ...]:
        word = words[index]
        is_proper_name = index > 0 and word != word.lower()
        has_digit = any(map(str.isdigit, word))
        return word in distinctive, is_proper_name, has_digit, index in (0, len(words) - 1)

    kept = sorted(range(len(words)), key=rate)
    while len(kept) > 1:
        del kept[0]
        if cell_len(short := _join(words, kept)) <= room:
            return short + number
    return _cut_middle(_join(words, kept), room) + number


def _join(words: list[str], kept: list[int]) -> str:
    """Return the words with these indices, and an ellipsis for each gap."""
    parts = []
    for is_kept, indices in groupby(range(len(words)), lambda index: index in kept):
        text = "".join(words[index] for index in indices)
        parts.append(text.lstrip(_SEPARATORS) if is_kept else "…")
    return "".join(parts)


def _cut_middle(text: str, width: int) -> str:
    if cell_len(text) <= width:
        return text
    end = text
    while end and cell_len(end) > width // 3:
        end = end[1:]
    return truncate(text, width - cell_len(end)) + end
