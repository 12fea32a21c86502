"""The order of some words, such as the names of a function's lines, once two of them have changed places."""

from app.course.probe import Probe


def swap_words(words: str, pair: str) -> list[str]:
    """Return the words with two of them swapped; unchanged, unless the pair names two."""
    match pair.split():
        case [one, other]:
            return [{one: other, other: one}.get(word, word) for word in words.split()]
    return words.split()


def measure_in_order(_: Probe, words: str, pair: str, wanted: str) -> bool:
    """Return whether some of the words come in this order after a swap: `in_order('a b c', 'a c', 'c b')` holds."""
    sought = str(wanted).split()
    return [word for word in swap_words(str(words), str(pair)) if word in sought] == sought
