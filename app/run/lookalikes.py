"""Addresses that resemble each other: recognize them, mark the difference, and shorten them so that they differ."""

from collections.abc import Collection
from typing import Final

MIN_SHARED_BITS: Final = 30
"""What the ends of two look-alikes have in common. A thousand random addresses have such a pair once in 300 trials."""
MIN_PREFIX: Final = 12
"""Characters of a shortened look-alike: with its ellipsis, it is as wide as any shortened address."""
PART: Final = 4


def _count_shared(text: str, other: str) -> int:
    for index, (character, counterpart) in enumerate(zip(text, other, strict=False)):
        if character != counterpart:
            return index
    return len(text)


def _count_shared_ends(text: str, other: str) -> tuple[int, int]:
    first = text.lower()
    second = other.lower()
    return _count_shared(first, second), _count_shared(first[::-1], second[::-1])


def are_lookalikes(text: str, other: str) -> bool:
    """Return whether two different addresses share more of their ends than chance explains."""
    fixed, bits_per_character = (len("0x"), 4) if text.startswith("0x") else (len("cr1q"), 5)
    shared = sum(_count_shared_ends(text, other)) - fixed
    return text != other and shared * bits_per_character >= MIN_SHARED_BITS


def split_difference(text: str, other: str) -> tuple[str, str, str]:
    """Return the beginning that an address shares with another, the part that differs, and the end that they share."""
    start, shared_end = _count_shared_ends(text, other)
    end = len(text) - shared_end
    return text[:start], text[start:end], text[end:]


def mark_difference(text: str, other: str) -> str:
    """Return an address with brackets around the part between the ends that it shares with another."""
    return "{}[{}]{}".format(*split_difference(text, other))


def shorten_apart(text: str, others: Collection[str]) -> str:
    """Return a beginning of an address that none of the others has."""
    shared = max(_count_shared_ends(text, other)[0] for other in others)
    return f"{text[: max(MIN_PREFIX, shared + 1)]}…"


def find_distinct_parts(texts: Collection[str]) -> dict[str, str]:
    """Return a few characters of each address, for very narrow columns: the last ones in which they all differ."""
    length = min(map(len, texts), default=0)
    for end in range(length, PART, -1):
        rest = "" if end == length else "…"
        parts = {text: f"…{text[end - PART : end]}{rest}" for text in texts}
        if len(set(parts.values())) == len(parts):
            return parts
    return {text: text for text in texts}
