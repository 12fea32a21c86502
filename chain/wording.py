"""Parts of messages about invalid values."""

import re
from collections.abc import Sequence
from typing import Final

MAX_SHOWN: Final = 80
"""Characters of an offending value that a message shows."""
MAX_LISTED: Final = 20
"""With more choices, a message offers only the closest."""
SPANS: Final = 'a span of time in quotes, such as "250ms", "30m", "1h30m", "7d"'
TYPED_SPANS: Final = "numbers with a unit, such as 250ms, 30m, 1h30m, 7d"
"""These two, like the result of ``format_value``, enter digests and must not change. People read ``phrase_span``."""


def format_value(value: object) -> str:
    """Return at most ``MAX_SHOWN`` printable characters, without control characters or line breaks."""
    shown = value if isinstance(value, str) else repr(value)
    shown = "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in shown[: MAX_SHOWN + 1])
    return shown if len(shown) <= MAX_SHOWN else shown[: MAX_SHOWN - 3] + "..."


def quote_value(value: object) -> str:
    """Return a value as a sentence has it: a text in quotes, a number without, and nothing for an empty text."""
    if isinstance(value, tuple | list):
        return format_value(list(value))
    shown = format_value(value)
    return shown if not shown or re.fullmatch(r"-?[0-9]{1,40}(\.[0-9]{1,40})?", shown) else f"'{shown}'"


def end_sentence(text: str) -> str:
    """Add a full stop if the text needs one."""
    return text if text.endswith((".", "?", "!")) else f"{text}."


def join_choices(names: Sequence[str], conjunction: str = "or") -> str:
    """Return ``a, b or c``."""
    return f"{', '.join(names[:-1])} {conjunction} {names[-1]}" if len(names) > 1 else "".join(names)


def quote_key(key: str) -> str:
    """Return a key as the subject of a sentence. It needs quotes if it could be taken for an ordinary word."""
    return f"'{key}'" if key.isalpha() else key or "The value"


def offer_nearest(word: str, names: Sequence[str], cutoff: float = 0.6) -> str:
    """Return ``Did you mean …?`` with the closest name, or an empty string."""
    from difflib import get_close_matches  # every command imports this module

    near = get_close_matches(word, names, 1, cutoff)
    return f"Did you mean '{near[0]}'?" if near else ""


def offer_choices(value: object, names: Sequence[str]) -> str:
    """Return a sentence with the name that was probably meant, or else with those to choose from."""
    from difflib import get_close_matches  # every command imports this module

    word = format_value(value).lower()
    if not word.isdecimal() and value not in names and (offer := offer_nearest(word, names, 0.7)):
        return offer
    if len(names) <= MAX_LISTED:
        return f"Choose {join_choices(names)}."
    closest = get_close_matches(word, names, 5, 0)
    return f"Of the {len(names)} choices, the closest are {join_choices(closest, 'and')}."


def phrase_span(*, is_in_file: bool) -> str:
    """Return what a span must be. Only files need quotes around it."""
    examples = [f'"{span}"' if is_in_file else span for span in ("30s", "3m", "1h30m")]
    return f"a time with units, such as {join_choices(examples)}"


def explain_span(value: object, given: str, *, is_in_file: bool) -> str:
    """Return the rest of a sentence about a value that is not a span. ``given`` names the value, and may be empty."""
    if re.fullmatch(r"[0-9]{1,9}(\.[0-9]+)?", number := format_value(value)):
        quote = '"' if is_in_file else ""
        return f"needs a unit, such as {quote}{number}s{quote} or {quote}{number}m{quote}."
    requirement = f"must be {phrase_span(is_in_file=is_in_file)}."
    return f"can't be {given}. It {requirement}" if given else requirement


def describe_unknown_node(node: int, count: int) -> str:
    """Say that a network of ``count`` nodes has no such node."""
    return f"There is no node {node}. The nodes are numbered from 0 to {count - 1}."
