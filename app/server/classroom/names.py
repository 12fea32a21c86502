"""Names of participants: which ones are allowed, and which look alike.

Source: Unicode Technical Standard #39, sections 4 (confusable detection) and 5.2 (restriction levels), with the tables
of confusable-homoglyphs. The standard is about identifiers, which have no spaces or punctuation (section 3.1), so these
don't tell names apart. Neither does case.
"""

import re
import unicodedata
from functools import cache, lru_cache
from operator import add
from typing import Final

from app.run.address_holders import MARK
from app.server.errors import Refusal
from chain.characters import JOINERS, is_unassigned
from chain.errors import CommandRefused
from chain.simulation.apply import NAME_LIMIT, is_name

_DIRECTION_MARKS: Final = re.compile("[\u061c\u200e\u200f]")
"""Keyboards for right-to-left scripts insert them."""
_SHAPELESS: Final = re.compile(r"FILLER|VARIATION SELECTOR|GRAPHEME JOINER|VOWEL INHERENT")
"""In Unicode's names of the letters and marks that are default ignorable. Python doesn't have that property."""
_BLANK: Final = re.compile(r"BLANK$|\bNULL \w+$|^OBJECT REPLACEMENT")
"""In the names of symbols without a shape. Beside a letter, no symbol but an emoji tells names apart anyway."""
_SCRIPTS_IN_ONE_WORD: Final = (
    {"LATIN", "HAN", "HIRAGANA", "KATAKANA"},
    {"LATIN", "HAN", "BOPOMOFO"},
    {"LATIN", "HAN", "HANGUL"},
)
"""The mixtures that the level “highly restrictive” allows."""
MAX_MARKS: Final = 4
"""On one letter. More of them would cover other names on the projector."""


def tidy_name(name: str, rules_version: int) -> str:
    """Return a name as it is stored."""
    name = _DIRECTION_MARKS.sub("", name)
    if rules_version < 5:
        name = re.sub(f"[{JOINERS}]", "", name)
    return " ".join(name.split())


def check_name(name: str, rules_version: int, *, is_stored: bool = False) -> None:
    """Refuse names that can't be read or belong to the network. Raises CommandRefused and Refusal.

    A stored name may have letters that only a later Python knows.
    """
    has_later_letters = any(map(is_unassigned, name))
    is_unknown = has_later_letters and not is_stored
    has_known_letters = any(unicodedata.category(letter)[0] in "LNPS" for letter in _drop_invisible(name))
    if not (has_known_letters or has_later_letters):
        raise Refusal("name", "Type your name.")
    categories = "".join(unicodedata.category(letter)[0] for letter in name)
    if not is_name(name, rules_version) or is_unknown or "M" * (MAX_MARKS + 1) in categories:
        raise CommandRefused("command/name", f"Choose a name of up to {NAME_LIMIT} letters, digits or signs.")
    if _is_reserved(name):
        raise CommandRefused("command/name", f"{name} is a part of the network. Choose another name.")


def _is_reserved(name: str) -> bool:
    """Return whether a name looks like a node's, the faucet's or a simulated person's."""
    node = f"n[{_build_skeleton('0123456789')}]{{2,}}"
    pattern = f"{node}|{_build_skeleton('faucet')}|.*{re.escape(_build_skeleton(MARK.strip()))}"
    is_alike = any(re.fullmatch(pattern, skeleton) for _, skeleton in _build_skeletons(name))
    return is_alike or bool(re.fullmatch(r"[nN] ?\d", name))


def check_scripts(name: str) -> None:
    """Refuse a word that mixes scripts, which also stops look-alikes that no table lists. Raises CommandRefused."""
    from confusable_homoglyphs.categories import alias  # slow import

    for word in "".join(letter if _is_in_word(letter) else " " for letter in _drop_invisible(name)).split():
        scripts = {alias(letter).upper() for letter in word if letter.isalpha()} - {"COMMON", "INHERITED", "UNKNOWN"}
        if len(scripts) > 1 and not any(scripts <= allowed for allowed in _SCRIPTS_IN_ONE_WORD):
            mixture = " and ".join(sorted(script.replace("_", " ").title() for script in scripts))
            raise CommandRefused("command/name", f"“{word}” mixes {mixture} letters. Write each word in one script.")


def are_confusable(name: str, other: str) -> bool:
    """Return whether a reader could take one name for the other."""
    return not _build_skeletons(name).isdisjoint(_build_skeletons(other))


class TakenNames:
    """Names that others must not look like. Asking takes the same time, however many there are."""

    def __init__(self) -> None:
        self._skeletons: set[tuple[int, str]] = set()

    def add(self, name: str) -> None:
        """Take a name."""
        self._skeletons |= _build_skeletons(name)

    def is_taken(self, stem: str, ending: str) -> bool:
        """Return whether a stem looks like one of the names when it has an ending: none, or a space and a number."""
        # Both are cached, unlike the whole.
        joined = map(add, _list_skeletons(stem), _list_skeletons(ending), strict=True)
        return not self._skeletons.isdisjoint(enumerate(joined))


@lru_cache(maxsize=4096)
def _build_skeletons(name: str) -> frozenset[tuple[int, str]]:
    """Return the numbered skeletons of a name, without the empty ones."""
    return frozenset((number, skeleton) for number, skeleton in enumerate(_list_skeletons(name)) if skeleton)


@lru_cache(maxsize=4096)
def _list_skeletons(name: str) -> tuple[str, ...]:
    """Return the skeletons of a name: as written and with case folded, each also as a bare identifier.

    One would not do. Folding first loses that a Greek capital Beta looks like B, and folding last makes Ian into Lan.
    """
    written = _drop_invisible(name)
    folded = unicodedata.normalize("NFD", written).casefold()
    texts = [written, folded, *("".join(filter(_is_in_word, text)) for text in (written, folded))]
    return tuple(map(_build_skeleton, texts))


def _build_skeleton(text: str) -> str:
    """Return the standard's skeleton of a text without invisible characters."""
    prototypes = _read_prototypes()
    mapped = "".join(prototypes.get(letter, letter) for letter in unicodedata.normalize("NFD", text))
    return unicodedata.normalize("NFD", mapped)


def _is_in_word(letter: str) -> bool:
    """Return whether a character is a letter, a mark, a digit or an emoji."""
    category = unicodedata.category(letter)
    return category[0] in "LMN" or (category == "So" and unicodedata.east_asian_width(letter) == "W")


def _drop_invisible(name: str) -> str:
    return "".join(letter for letter in name if not _is_invisible(letter))


def _is_invisible(letter: str) -> bool:
    """Return whether a character is default ignorable, or a blank symbol."""
    category = unicodedata.category(letter)
    name = unicodedata.name(letter, "")
    if category == "So":
        return bool(_BLANK.search(name))
    return category == "Cf" or (category[0] in "LM" and bool(_SHAPELESS.search(name)))


@cache
def _read_prototypes() -> dict[str, str]:
    """Return the prototype of each confusable character.

    The library lists each pair in both directions. A prototype is known by having several look-alikes, or by being
    a part of a longer one. Of another pair, either will do, if it can be in a decomposed text.
    """
    from confusable_homoglyphs.confusables import confusables_data  # slow import

    table = {
        _DIRECTION_MARKS.sub("", text): [_DIRECTION_MARKS.sub("", entry["c"]) for entry in entries]
        for text, entries in confusables_data.items()
    }
    parts = {letter for text in table if len(text) > 1 for letter in text}

    def rank(text: str) -> tuple[bool, bool, bool, str]:
        return len(table[text]) > 1 or len(text) > 1, text in parts, unicodedata.is_normalized("NFD", text), text

    singles = {letter: shapes[0] for letter, shapes in table.items() if len(letter) == len(shapes) == 1}
    return {letter: shape for letter, shape in singles.items() if rank(letter) < rank(shape)}
