"""Names of participants: which ones are allowed, and which look alike.

Source: Unicode Technical Standard #39, sections 4 (confusable detection) and 5.2 (restriction levels), with the tables
of confusable-homoglyphs.
"""

import re
import unicodedata
from functools import cache, lru_cache
from typing import Final

from app.run.address_holders import MARK, PLAIN
from app.server.errors import Refusal
from chain.errors import CommandRefused
from chain.simulation.apply import JOINERS, NAME_LIMIT, is_name

_DIRECTION_MARKS: Final = re.compile("[\u061c\u200e\u200f]")
"""Keyboards for right-to-left scripts insert them."""
_INVISIBLE: Final = re.compile(
    "[\u034f\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200c\u200d\u2800\u3164\ufe00-\ufe0f\uffa0\U000e0100-\U000e01ef]"
)
"""Characters that pass for printable or joining, but have no shape of their own."""
_FIRST_INDIC: Final = "\u0900"
"""From here on, marks are vowels and tones that tell names apart. The accents before are often left out."""
_MORE_PROTOTYPES: Final = str.maketrans("\N{CYRILLIC SMALL LETTER PALOCHKA}", "l")
"""The library's table pairs it only with i, but most fonts draw it like l."""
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


def check_name(name: str, rules_version: int) -> None:
    """Refuse names that can't be read or belong to the network. Raises CommandRefused and Refusal."""
    if not any(unicodedata.category(letter)[0] in "LNPS" for letter in _INVISIBLE.sub("", name)):
        raise Refusal("name", "Type your name.")
    categories = "".join(unicodedata.category(letter)[0] for letter in name)
    if not is_name(name, rules_version) or "M" * (MAX_MARKS + 1) in categories:
        raise CommandRefused("command/name", f"Choose a name of up to {NAME_LIMIT} letters, digits or signs.")
    readings = (_to_ascii(_strip(name)), _strip(_to_ascii(name)))
    if any(re.fullmatch(rf"n\d+|faucet|.*{re.escape(MARK.strip())}", reading.casefold()) for reading in readings):
        raise CommandRefused("command/name", f"{name} is a part of the network. Choose another name.")


def check_scripts(name: str) -> None:
    """Refuse a word that mixes scripts, which also stops look-alikes that no table lists. Raises CommandRefused."""
    from confusable_homoglyphs.categories import alias  # slow import

    for word in re.split(r"[ ,()/-]", name):
        scripts = {alias(letter).upper() for letter in word if letter.isalpha()} - {"COMMON", "INHERITED", "UNKNOWN"}
        if len(scripts) > 1 and not any(scripts <= allowed for allowed in _SCRIPTS_IN_ONE_WORD):
            mixture = " and ".join(sorted(script.replace("_", " ").title() for script in scripts))
            raise CommandRefused("command/name", f"“{word}” mixes {mixture} letters. Write each word in one script.")


def are_confusable(name: str, other: str) -> bool:
    """Return whether a reader could take one name for the other. Case and accents don't tell names apart."""
    return not _build_skeletons(name).isdisjoint(_build_skeletons(other))


@lru_cache(maxsize=4096)
def _build_skeletons(name: str) -> frozenset[tuple[int, str]]:
    """Return the numbered forms of each way to read a name. Look-alikes share one."""
    readings = {name, name.translate(_MORE_PROTOTYPES)}
    return frozenset(form for reading in readings for form in enumerate(_list_forms(reading)))


def _list_forms(name: str) -> list[str]:
    """Return the standard's skeleton, and looser ones that also ignore case and compatibility forms.

    Case can't simply be folded after the mapping, which turns I into l: Ian would then be Lan.
    """
    bare = _strip(name)
    decomposed = unicodedata.normalize("NFD", name)  # NFKD would turn some look-alikes into letters that are none
    texts = (decomposed, bare, _strip(name.casefold()), _to_ascii(bare).casefold(), _to_ascii(decomposed).casefold())
    return [_to_prototypes(text) for text in texts]


def _strip(name: str) -> str:
    """Return a name without accents, spaces and invisible characters."""
    letters = unicodedata.normalize("NFKD", _INVISIBLE.sub("", name)).translate(PLAIN)
    kept = (letter for letter in letters if not (unicodedata.combining(letter) and letter < _FIRST_INDIC))
    return "".join("".join(kept).split())


def _to_prototypes(text: str) -> str:
    prototypes = _read_prototypes()
    return _strip("".join(prototypes.get(letter, letter) for letter in text))


def _to_ascii(text: str) -> str:
    """Replace only the characters beyond ASCII. Capitals whose prototype is l stand for I."""
    letters = []
    for letter in text:
        prototype = letter if letter.isascii() else _to_prototypes(letter)
        letters.append("I" if letter.isupper() and prototype == "l" else prototype)
    return "".join(letters)


@cache
def _read_prototypes() -> dict[str, str]:
    """Return the prototype of each confusable character.

    The library lists each pair in both directions, so a prototype is known by having several look-alikes. Of a single
    pair, either will do.
    """
    from confusable_homoglyphs.confusables import confusables_data  # slow import

    prototypes = {}
    for source, entries in confusables_data.items():
        target = entries[0]["c"]
        letter = _DIRECTION_MARKS.sub("", source)
        shape = _DIRECTION_MARKS.sub("", target)
        is_source = len(confusables_data[target]) > 1 or len(shape) > 1 or shape < letter
        if len(entries) == 1 and len(letter) == 1 and is_source:
            prototypes[letter] = shape
    return prototypes
