"""The grammar of messages about invalid values.

An error has three parts: the thing, the value that it was given, and a phrase for what is allowed. Programs and
digests depend on these parts, so they stay as they are, and the functions here make sentences of them for people.
"""

import re
from collections.abc import Sequence
from typing import Final

MAX_SHOWN: Final = 80
"""Characters of an offending value that a message shows."""
MAX_LISTED: Final = 20
"""With more choices, a message offers only the closest."""
SPANS: Final = 'a span of time in quotes, such as "250ms", "30m", "1h30m", "7d"'
TYPED_SPANS: Final = "numbers with a unit, such as 250ms, 30m, 1h30m, 7d"

# Not compiled here, since valid input doesn't need them.
_NUMBER: Final = r"-?[0-9]{1,40}(\.[0-9]{1,40})?"
_QUANTITY: Final = rf"{_NUMBER}( (bytes|characters( after 0x)?|names|words|rates|claims))?"
_NOT_NOUNS: Final = (
    "at|by|do|drag|edit|every|from|is|max|of|pick|public|spendable|spent|spin|stale|to|until|via|wh.*|x|y"
)
_PROSE: Final = r"\b(a|an|and|as|at|because|each|for|in|of|one|or|since|the|to|unless|whose|with|without)\b(?!-)|[;:]"
_SUGGESTION: Final = r" \(did you mean (.+?)\?\)"
_PHRASES: Final = (
    (r'^(-?[\d.]+|"\w+") to ([\d.]+|"\w+")$', r"between \1 and \2"),
    (r"^such as ", "something like "),
    (r"(^(at most|up to|\d+ to) \d+ (printable )?characters$)", r"\1 long"),
    (r"^((?:[\w-]+, )+[\w-]+), ([\w-]+);", r"\1 or \2;"),
    (r"\ba text\b", "text"),
    (r" with ((?:at \w+ |\d+ to )?\d+) letter(s?)\b", r" (\1 character\2)"),
    (r", each entry ", " in which each entry is "),
)
"""How the short forms in ``allowed`` read after “must be”."""


def format_value(value: object) -> str:
    """Return at most ``MAX_SHOWN`` printable characters, without control characters or line breaks."""
    shown = value if isinstance(value, str) else repr(value)
    shown = "".join(letter if letter.isprintable() else ascii(letter)[1:-1] for letter in shown[: MAX_SHOWN + 1])
    return shown if len(shown) <= MAX_SHOWN else shown[: MAX_SHOWN - 3] + "..."


def quote_value(value: object) -> str:
    """Return a value as a sentence has it: a text in quotes, a quantity without, and nothing for an empty text."""
    if isinstance(value, tuple | list):
        return format_value(list(value))
    shown = format_value(value)
    return shown if not shown or re.fullmatch(_QUANTITY, shown) else f"'{shown}'"


def end_sentence(text: str) -> str:
    """Add a full stop if the text needs one."""
    return text if text.endswith((".", "?", "!")) else f"{text}."


def join_choices(names: Sequence[str], conjunction: str = "or") -> str:
    """Return ``a, b or c``."""
    return f"{', '.join(names[:-1])} {conjunction} {names[-1]}" if len(names) > 1 else "".join(names)


def quote_key(key: str) -> str:
    """Return a key as the subject of a sentence. It needs quotes if it could be taken for an ordinary word."""
    return f"'{key}'" if key.isalpha() else key or "The value"


def name_subject(thing: str) -> str:
    """Return a thing as the subject of a sentence: ``The amount``, ``Word 3``, ``network.nodes``."""
    first = thing.partition(" ")[0]
    if not first or re.search(r"^-|[._\[]|[a-z][A-Z]", first) or re.fullmatch(_NOT_NOUNS, thing):
        return quote_key(thing)
    if re.fullmatch(r"\w+ and \w+", thing):
        return f"The combination of {' and '.join(map(quote_key, thing.split(' and ')))}"
    return thing.capitalize() if re.fullmatch(r"[a-z]+ \d+", thing) else f"The {thing}"


def offer_choices(value: object, names: Sequence[str]) -> str:
    """Return a sentence with the name that was probably meant, or else with those to choose from."""
    from difflib import get_close_matches  # every command imports this module

    word = format_value(value).lower()
    if not word.isdecimal() and value not in names and (near := get_close_matches(word, names, 1, 0.7)):
        return f"Did you mean '{near[0]}'?"
    if len(names) <= MAX_LISTED:
        return f"Choose {join_choices(names)}."
    closest = get_close_matches(word, names, 5, 0)
    return f"Of the {len(names)} choices, the closest are {join_choices(closest, 'and')}."


def _list_choices(allowed: str) -> list[str]:
    """Return the names if that is all that a phrase consists of."""
    listed = re.sub(_SUGGESTION, "", allowed).removeprefix("one of ")
    names = listed.split(", ")
    is_prose = any(" " in name and re.search(_PROSE, name) for name in names)
    return names if len(names) > 1 and not is_prose else []


def phrase_allowed(allowed: str, *, is_in_file: bool = False) -> str:
    """Return what is allowed, to follow “must be”. Only files need quotes around their texts."""
    if names := _list_choices(allowed):
        return join_choices(names)
    for spans in (SPANS, TYPED_SPANS):
        allowed = allowed.replace(spans, 'a time with units, such as "30s", "3m" or "1h30m"')
    for pattern, replacement in _PHRASES:
        allowed = re.sub(pattern, replacement, allowed)
    allowed = re.sub(rf"{_SUGGESTION}$", r". Did you mean '\1'?", allowed)
    return allowed if is_in_file else allowed.replace(" in quotes", "").replace('"', "")


def state_requirement(value: object, allowed: str, given: str, *, subject: str = "", is_in_file: bool = False) -> str:
    """Return the rest of a sentence about a thing: ``must be between 1 and 9, not 0.``

    ``given`` names the value, and is empty if the sentence needn't repeat it.
    """
    if allowed in (SPANS, TYPED_SPANS) and re.fullmatch(r"[0-9]{1,9}(\.[0-9]+)?", number := format_value(value)):
        quote = '"' if is_in_file else ""
        return f"needs a unit, such as {quote}{number}s{quote} or {quote}{number}m{quote}."
    if not allowed:
        return f"can't be {given or 'empty'}. There is nothing to choose from."
    if given and (names := _list_choices(allowed)):
        return f"can't be {given}. {offer_choices(value, names)}"
    listed, _, alternative = allowed.rpartition(", or ")
    if given and len(names := _list_choices(listed)) > MAX_LISTED:
        return f"can't be {given}. {offer_choices(value, names)} You can also use {alternative}."
    phrase = phrase_allowed(allowed, is_in_file=is_in_file)
    if not given:
        return end_sentence(f"must be {phrase}")
    if not re.search(r"[,;:.] |\b(not|no|that|which|whose|such)\b", phrase):
        return f"must be {phrase}, not {given}."
    is_plural = re.fullmatch(r"The .*[^isu]s", re.split(" (?:of|in|for|with) ", subject)[0])
    return end_sentence(f"can't be {given}. {'They' if is_plural else 'It'} must be {phrase}")


def describe_unknown_node(node: int, count: int) -> str:
    """Say that a network of ``count`` nodes has no such node."""
    return f"There is no node {node}. The nodes are numbered from 0 to {count - 1}."
