"""Recovery phrases: 12 to 24 common words that encode a key with a checksum, in a dozen languages.

The words encode the entropy and a checksum in groups of 11 bits. The seed is computed from the text of the phrase, so
the language is only needed to check it, not to derive keys.

Invariants: this module uses no randomness; entropy is an argument. Errors contain at most a single word of the phrase,
which is in no list. The seed does not depend on how the words are typed: case, spaces, composed or decomposed accents,
one per line, numbered, with commas, only their first four letters, or in French and Spanish without accents.

Source: BIP-39, with word lists and encoding from the package ``mnemonic`` (the reference implementation). Some phrases
are valid in several languages: English and French share a hundred words, the two Chinese lists 1275 at the same
positions. The first language in LANGUAGES with a correct checksum is used, preferably one that needs no accents added.
"""

import hashlib
import hmac
import re
import string
import unicodedata
from collections import Counter
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from itertools import takewhile
from types import MappingProxyType
from typing import Final

from mnemonic import Mnemonic

from chain.errors import InvalidInput, InvalidMnemonic
from chain.wallet.secret import Secret
from chain.wording import format_value, join_choices

LANGUAGES: Final = ("english", *sorted(set(Mnemonic.list_languages()) - {"english"}))
"""All languages of the package, English first."""
BIP39_LANGUAGES: Final = tuple(name for name in LANGUAGES if name not in ("russian", "turkish"))
"""Languages with a BIP-39 word list. Phrases in others are only read, as other wallets cannot restore them."""
WORD_COUNTS: Final = (12, 15, 18, 21, 24)
ENTROPY_BYTES: Final = (16, 20, 24, 28, 32)
"""Size of the entropy for each word count."""
SEED_BYTES: Final = 64
PBKDF2_ROUNDS: Final = 2048
NEAREST_COUNT: Final = 3

_KINDS_BY_COUNT: Final = {13: "Monero", 20: "a Shamir backup (SLIP-39)", 25: "Monero", 33: "a Shamir backup (SLIP-39)"}
_ELECTRUM_VERSIONS: Final = ("01", "100", "101", "102")
"""Prefixes of the version hash of Electrum phrases (electrum/version.py)."""
_AROUND_WORDS: Final = string.digits + string.punctuation.replace("?", "") + "•·–—“”‘’„«»\u200b\ufeff"
"""Excludes the question mark, which replaces damaged characters."""
_PRINTED: Final = re.compile(
    r"^words {2}([^\n]+)|^-{60,}\n(.+?)(?:^passphrase|\n\n(?!\n*\d))", re.MULTILINE | re.DOTALL
)
"""The words in the output of ``wallet export --show-words`` and ``wallet paper --show-words``."""
_UNSPACED: Final = re.compile(r"(?<![\u4e00-\u9fff])[\u4e00-\u9fff]{12,24}(?![\u4e00-\u9fff])")
"""A Chinese phrase without spaces, in which each character is a word."""
_SHORTENED: Final = 4
"""Number of letters that identify a word in a BIP-39 list."""

_WITH_OPTIONAL_ACCENTS: Final = ("french", "spanish")
"""BIP-39 has chosen their words to differ without accents, too. Elsewhere, a mark can make another letter, and another
word: Turkish lists both "acı" and "açı"."""

NO_PASSPHRASE: Final = Secret("")
_LONGEST_WORD: Final = 24  # longer than any listed word, so the rest does not affect suggestions


def name_language(language: str) -> str:
    """Return the name of a word list for a sentence: ``English``, ``Chinese Simplified``."""
    return language.replace("_", " ").title()


class UnknownWord(InvalidMnemonic):
    """A word that is not in the list, with its position and similar words."""

    def __init__(self, position: int, word: str, language: str, nearest: tuple[str, ...]) -> None:
        self.position = position
        self.word = word[:_LONGEST_WORD]
        self.language = language
        self.nearest = nearest
        allowed = f"words of the {language} list" + (f", such as {', '.join(nearest)}" if nearest else "")
        offer = f" Did you mean {join_choices(nearest)}?" if nearest else ""
        sentence = f"Word {position}, '{format_value(self.word)}', is not in the {name_language(language)} list.{offer}"
        super().__init__(f"word {position}", self.word, allowed, sentence=sentence)


class WrongWordCount(InvalidMnemonic):
    """A phrase with a wrong number of words."""

    def __init__(self, count: int) -> None:
        self.count = count
        kind = _KINDS_BY_COUNT.get(count, "")
        hint = f"; {count} words are usual for {kind}, which uses another format" if kind else ""
        counts = [*map(str, WORD_COUNTS)]
        sentence = f"A recovery phrase has {join_choices(counts)} words, but this one has {count}."
        if kind:
            sentence += f" That length is typical of {kind}, which uses a different format."
        super().__init__("number of words", count, ", ".join(counts) + hint, sentence=sentence)


class WrongChecksum(InvalidMnemonic):
    """A phrase of valid words with a wrong checksum: a word is wrong, or two are swapped."""

    def __init__(self, language: str, is_electrum: bool = False) -> None:
        self.language = language
        self.is_electrum = is_electrum
        sentence = (
            "This is an Electrum phrase, which uses a different format and can't be used here."
            if is_electrum
            else f"Every word is in the {name_language(language)} list, but the checksum does not match."
            " One word is wrong, or two are swapped."
        )
        super().__init__("checksum", "wrong", "the words that were written down, in their order", sentence=sentence)

    def __str__(self) -> str:
        if self.is_electrum:
            return "this is an Electrum phrase, which uses another format and cannot be used here"
        return (
            f"every word is in the {self.language} list, but the checksum does not match:"
            " one word is wrong, or two are swapped"
        )


@dataclass(frozen=True, slots=True)
class Phrase:
    """A valid phrase."""

    language: str
    text: Secret[str]
    """The words as hashed by BIP-39: lower case, NFKD, single spaces."""
    entropy: Secret[bytes]


@cache
def get_word_list(language: str) -> tuple[str, ...]:
    """Return the 2048 words of a language in NFKD. Raises InvalidInput for unknown languages."""
    if language not in LANGUAGES:
        raise InvalidInput("language", language, choices=LANGUAGES)
    return tuple(_normalize(word) for word in Mnemonic(language).wordlist)


@cache
def _get_word_index(language: str) -> Mapping[str, int]:
    return MappingProxyType({word: index for index, word in enumerate(get_word_list(language))})


def build_phrase(entropy: bytes, language: str = "english") -> Secret[str]:
    """Return the phrase for 16, 20, 24, 28 or 32 bytes of entropy, in the language's usual spelling.

    Raises InvalidInput for other lengths or an unknown language.
    """
    if len(entropy) not in ENTROPY_BYTES:
        lengths = f"{join_choices([*map(str, ENTROPY_BYTES)])} bytes"
        raise InvalidInput(
            "entropy length", len(entropy), ", ".join(map(str, ENTROPY_BYTES)) + " bytes", phrase=lengths
        )
    get_word_list(language)
    phrase = Mnemonic(language).to_mnemonic(entropy)
    return Secret(unicodedata.normalize("NFC", phrase))  # terminals render composed accents and syllables correctly


def check_phrase(text: str, language: str | None = None) -> Phrase:
    """Validate a phrase. The language is detected if it is not given.

    Raises WrongWordCount, UnknownWord or WrongChecksum (all InvalidMnemonic), or InvalidInput for an unknown language.
    """
    typed = split_words(_UNSPACED.sub(lambda match: " ".join(match[0]), text))
    if len(typed) not in WORD_COUNTS:
        raise WrongWordCount(len(typed))
    languages = LANGUAGES if language is None else (language,)
    whole = {name: [complete_spelling(word, name) for word in typed] for name in languages}
    known = {name: sum(word in _get_word_index(name) for word in words) for name, words in whole.items()}
    best_count = max(known.values())
    candidates = [name for name, count in known.items() if count == best_count]
    if best_count < len(typed):
        likeliest = candidates[0]
        word_index = _get_word_index(likeliest)
        for position, word in enumerate(whole[likeliest], start=1):
            if word not in word_index:
                raise UnknownWord(position, word, likeliest, find_nearest_words(word, likeliest))
    for name in sorted(candidates, key=lambda name: _needs_accents(typed, name)):
        with suppress(ValueError):  # the checksum is wrong
            entropy = Mnemonic(name, [*get_word_list(name)]).to_entropy(whole[name])
            return Phrase(name, Secret(" ".join(whole[name])), Secret(bytes(entropy)))
    version = hmac.digest(b"Seed version", " ".join(typed).encode(), "sha512").hex()
    raise WrongChecksum(candidates[0], version.startswith(_ELECTRUM_VERSIONS))


def split_words(text: str) -> list[str]:
    """Return the words of a phrase without surrounding bullets, quotes and commas.

    Numbered words are sorted by their numbers. From chainroom's own printouts, only the words are returned.
    """
    whole = "".join(f"{line.strip()}\n" for line in _normalize(text).splitlines())  # copying adds spaces to lines
    if printed := _PRINTED.search(whole):
        whole = printed[1] or printed[2]
    numbered = list[tuple[str, str]]()
    number = ""
    for part in re.split(r"[\s,;|、]+", whole):
        number = "".join(takewhile(str.isdecimal, part.lstrip("(["))) or number
        if word := part.strip(_AROUND_WORDS):
            numbered.append((number.zfill(2), word))
            number = ""
    if sorted(number for number, _ in numbered) == [f"{index + 1:02}" for index in range(len(numbered))]:
        numbered.sort()
    return [word for _, word in numbered]


def contains_phrase(text: str) -> bool:
    """Return whether a text contains a recovery phrase: twelve words in a row, one of which may be misspelled.

    Chinese phrases without spaces need a correct checksum, since most sentences consist of listed characters.
    """
    for found in _UNSPACED.findall(text):
        with suppress(InvalidMnemonic):
            check_phrase(found)
            return True
    words = split_words(text)
    fewest = WORD_COUNTS[0]
    for language in LANGUAGES if len(words) >= fewest else ():
        known = [complete_spelling(word, language) in _get_word_index(language) for word in words]
        if any(sum(known[start : start + fewest]) >= fewest - 1 for start in range(len(known) - fewest + 1)):
            return True
    return False


def complete_spelling(word: str, language: str) -> str:
    """Return the listed word for one that is abbreviated or lacks optional accents; if there is none, the word itself.

    The result is in lower case and NFKD.
    """
    whole = _complete(_normalize(word), language)
    if whole in _get_word_index(language) or language not in _WITH_OPTIONAL_ACCENTS:
        return whole
    return _get_plain_spellings(language).get(_strip_accents(whole), whole)


def _needs_accents(typed: list[str], language: str) -> bool:
    return any(_complete(word, language) not in _get_word_index(language) for word in typed)


@cache
def _get_plain_spellings(language: str) -> Mapping[str, str]:
    """Return the words by their spellings without accents, whole and abbreviated."""
    spellings = {}
    for listed, plain in zip(get_word_list(language), _get_plain_words(language), strict=True):
        for length in range(min(_SHORTENED, len(plain)), len(plain) + 1):
            spellings[plain[:length]] = listed
    return MappingProxyType(spellings)


def _complete(word: str, language: str) -> str:
    """Return the listed word for an abbreviation, or the word itself if there is none."""
    if len(word) < _SHORTENED or word in _get_word_index(language):
        return word
    listed = _get_beginnings(language).get(word[:_SHORTENED], "")
    return listed if listed.startswith(word) else word


@cache
def _get_beginnings(language: str) -> Mapping[str, str]:
    """Return the words by their first letters, if these are unique."""
    words = get_word_list(language)
    counts = Counter(word[:_SHORTENED] for word in words)
    return MappingProxyType({word[:_SHORTENED]: word for word in words if counts[word[:_SHORTENED]] == 1})


def to_seed(phrase: Phrase, passphrase: Secret[str] = NO_PASSPHRASE) -> Secret[bytes]:
    """Return the 64-byte seed of a phrase. Any passphrase is valid and gives different keys.

    Raises InvalidInput if the passphrase contains invalid Unicode.
    """
    try:
        salt = unicodedata.normalize("NFKD", "mnemonic" + passphrase.reveal()).encode()
    except UnicodeEncodeError:
        sentence = "The passphrase can contain only valid Unicode characters."
        raise InvalidInput("passphrase", "…", "Unicode characters", sentence=sentence) from None
    return Secret(hashlib.pbkdf2_hmac("sha512", phrase.text.reveal().encode(), salt, PBKDF2_ROUNDS, SEED_BYTES))


def find_nearest_words(word: str, language: str, count: int = NEAREST_COUNT) -> tuple[str, ...]:
    """Return the most similar listed words, best first: by number of edits, then by length of the common prefix.

    Accents are ignored, and words without any similarity are omitted.
    """
    typed = _strip_accents(_normalize(word)[:_LONGEST_WORD])
    letters = set(typed)
    words = get_word_list(language)
    # A letter that is missing on either side is an edit. Counting edits takes long, so the likeliest words come first.
    likeliest = sorted(
        (max(len(letters.difference(plain)), len(set(plain) - letters)), index, plain)
        for index, plain in enumerate(_get_plain_words(language))
    )
    ranked: list[tuple[int, int, int]] = []
    for least, index, plain in likeliest:
        if len(ranked) == count and least > ranked[-1][0]:
            break
        distance = count_edits(typed, plain)
        if distance < min(len(typed), len(plain)):
            ranked = sorted([*ranked, (distance, -_count_common_start(typed, plain), index)])[:count]
    return tuple(words[index] for *_, index in ranked)


def complete_word(prefix: str, language: str) -> tuple[str, ...]:
    """Return the listed words that start with a prefix, in the order of the list. Accents are ignored."""
    typed = _strip_accents(_normalize(prefix))
    pairs = zip(get_word_list(language), _get_plain_words(language), strict=True)
    return tuple(listed for listed, plain in pairs if plain.startswith(typed))


def count_edits(left: str, right: str) -> int:
    """Return the number of insertions, deletions, replacements and swaps of adjacent letters between two texts.

    Source: Damerau (1964), in the variant that edits no position twice (optimal string alignment).
    """
    before: list[int] = []
    row = list(range(len(right) + 1))
    for i, a in enumerate(left):
        older = before
        before = row
        row = [i + 1]
        for j, b in enumerate(right):
            edits = min(before[j] + (a != b), before[j + 1] + 1, row[j] + 1)
            if i and j and a == right[j - 1] and b == left[i - 1]:
                edits = min(edits, older[j - 1] + 1)
            row.append(edits)
    return row[-1]


def _normalize(text: str) -> str:
    """Return text in lower case and NFKD. Unpaired surrogates become question marks."""
    whole = text.encode("utf-8", "replace").decode()
    return unicodedata.normalize("NFKD", unicodedata.normalize("NFKD", whole).lower())


def _strip_accents(text: str) -> str:
    return "".join(character for character in text if not unicodedata.combining(character))


@cache
def _get_plain_words(language: str) -> tuple[str, ...]:
    return tuple(_strip_accents(word) for word in get_word_list(language))


def _count_common_start(left: str, right: str) -> int:
    return next((i for i, (a, b) in enumerate(zip(left, right, strict=False)) if a != b), min(len(left), len(right)))
