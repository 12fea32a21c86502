"""Recovery phrases: the official vectors in ten languages, and common mistakes."""

import unicodedata
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.errors import InvalidInput, InvalidMnemonic
from chain.wallet.mnemonic import (
    ENTROPY_BYTES,
    LANGUAGES,
    UnknownWord,
    WrongChecksum,
    WrongWordCount,
    build_phrase,
    check_phrase,
    complete_spelling,
    complete_word,
    contains_phrase,
    count_edits,
    find_nearest_words,
    get_word_list,
    to_seed,
)
from chain.wallet.secret import Secret
from tests.helpers.shared_vectors import with_vectors

ZEROS = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"
PUBLISHED = {
    "english": [
        (
            "00" * 16,
            ZEROS,
            "c55257c360c07c72029aebc1b53c05ed0362ada38ead3e3e9efa3708e5349553"
            "1f09a6987599d18264c1e1c92f2cf141630c7a3c4ab7c81b2f001698e7463b04",
        ),
        (
            "ff" * 32,
            "zoo " * 23 + "vote",
            "dd48c104698c30cfe2b6142103248622fb7bb0ff692eebb00089b32d22484e16"
            "13912f0a5b694407be899ffd31ed3992c456cdf60f5d4564b8ba3f05a69890ad",
        ),
    ],
    "spanish": [
        (
            "7f" * 16,
            "ligero vista talar yogur venta queso yacer trozo ligero vista talar zafiro",
            "1580aa5d5d67057b3a0a12253c283b93921851555529d0bbe9634349d6410292"
            "16f791ddce3527819d44d833a0df3500b15fd8ba4cae7ca24e1464b9167de633",
        )
    ],
}
"""Entropy, phrase and seed. Source: vectors.json of trezor/python-mnemonic, to which BIP-39 refers."""


def nfkd(text: str) -> str:
    return unicodedata.normalize("NFKD", text)


def group_by_language(file: dict[str, Any]) -> list[tuple[str, list[list[str]]]]:
    languages = sorted({row[0] for row in file["tests"]})
    return [(language, [row[1:] for row in file["tests"] if row[0] == language]) for language in languages]


@with_vectors("language, vectors", PUBLISHED.items(), "bip39_trezor.json", group_by_language)
def test_matches_trezor_vectors(language: str, vectors: list[list[str]]) -> None:
    for entropy, words, seed in vectors:
        assert nfkd(build_phrase(bytes.fromhex(entropy), language).reveal()) == nfkd(words)
        phrase = check_phrase(words, language)
        assert phrase.entropy.reveal().hex() == entropy
        assert to_seed(phrase, Secret("TREZOR")).reveal().hex() == seed


def test_normalizes_the_passphrase_of_a_japanese_vector() -> None:
    """The first vector of bip32JP, to which BIP-39 refers."""
    phrase = check_phrase("あいこくしん　" * 11 + "あおぞら")
    assert phrase.language == "japanese"
    seed = to_seed(phrase, Secret("㍍ガバヴァぱばぐゞちぢ十人十色")).reveal().hex()
    assert seed.startswith("a262d6fb6122ecf45be09c50492b31f92e9beb7d9a845987a02cefda57a15f9c")
    assert seed.endswith("467a17872029a9e92299b5cbdf306e3a0ee620245cbd508959b6cb7ca637bd55")


@given(st.sampled_from(LANGUAGES), st.sampled_from(ENTROPY_BYTES), st.data())
def test_a_phrase_read_without_its_language_gives_the_same_keys(
    language: str, length: int, data: st.DataObject
) -> None:
    entropy = data.draw(st.binary(min_size=length, max_size=length))
    words = build_phrase(entropy, language).reveal()
    phrase = check_phrase(words)
    assert check_phrase(words, language).entropy.reveal() == entropy
    assert phrase.text == check_phrase(words, language).text  # the seed depends on nothing else


def test_every_language_has_its_word_list() -> None:
    assert len(LANGUAGES) >= 12
    assert LANGUAGES[0] == "english"
    for language in LANGUAGES:
        words = get_word_list(language)
        assert len(words) == len(set(words)) == 2048
        assert all(check_phrase(build_phrase(bytes(16), language).reveal(), language).text for _ in "1")


@pytest.mark.parametrize(
    "typed",
    [ZEROS.upper(), f"  {ZEROS.replace(' ', '   ')}\n", ZEROS.replace(" ", "\u3000"), ZEROS.replace(" ", "\n", 3)],
)
def test_case_and_spaces_do_not_matter(typed: str) -> None:
    assert check_phrase(typed).text.reveal() == ZEROS


def test_composed_and_decomposed_accents_are_equivalent() -> None:
    words = build_phrase(b"\x01" * 16, "spanish").reveal()
    composed, decomposed = (unicodedata.normalize(form, words) for form in ("NFC", "NFD"))
    assert composed != decomposed
    assert check_phrase(composed).text == check_phrase(decomposed).text


def is_accepted(words: str, language: str) -> bool:
    try:
        check_phrase(words, language)
    except WrongChecksum:
        return False
    return True


def test_the_language_in_which_the_checksum_holds_is_preferred() -> None:
    """English and French share a hundred words, at different positions."""
    english = set(get_word_list("english"))
    shared = [word for word in get_word_list("french") if word in english]
    assert len(shared) == 100
    phrases = [" ".join([*shared[first : first + 11], last]) for first in range(8) for last in shared]
    french = {words for words in phrases if is_accepted(words, "french")}
    either = {words for words in french if is_accepted(words, "english")}
    assert either
    assert french - either
    assert {check_phrase(words).language for words in french - either} == {"french"}
    assert {check_phrase(words).language for words in either} == {"english"}  # the seed is the same


def test_shared_chinese_words_have_the_same_index_in_both_lists() -> None:
    pairs = zip(get_word_list("chinese_simplified"), get_word_list("chinese_traditional"), strict=True)
    same_index = {simplified for simplified, traditional in pairs if simplified == traditional}
    assert same_index == set(get_word_list("chinese_simplified")) & set(get_word_list("chinese_traditional"))


@pytest.mark.parametrize("count", [0, 1, 11, 13, 23, 25, 10_000])
def test_rejects_a_wrong_number_of_words(count: int) -> None:
    with pytest.raises(WrongWordCount, match=f"number of words: '{count}'") as caught:
        check_phrase("abandon " * count)
    assert caught.value.count == count


def test_an_unknown_word_gets_a_suggestion() -> None:
    with pytest.raises(UnknownWord, match=r"word 12: 'abuot' .* such as about") as caught:
        check_phrase(ZEROS.replace("about", "abuot"))
    error = caught.value
    assert (error.position, error.word, error.language, error.nearest[0]) == (12, "abuot", "english", "about")


def test_picks_the_language_with_the_most_matching_words() -> None:
    words = build_phrase(b"\x07" * 16, "french").reveal().split()
    with pytest.raises(UnknownWord) as caught:
        check_phrase(" ".join([*words[:5], "xylophone", *words[6:]]))
    assert (caught.value.language, caught.value.position) == ("french", 6)


def test_reports_a_wrong_checksum() -> None:
    with pytest.raises(
        WrongChecksum, match="every word is in the english list, but the checksum does not match"
    ) as caught:
        check_phrase("abandon " * 12)
    assert caught.value.language == "english"


def test_an_error_never_carries_the_phrase() -> None:
    secret_words = ["legal", "winner", "thank", "year", "wave", "sausage", "worth", "useful"]
    for typed in (
        secret_words,
        [*secret_words, "legal", "winner", "thank", "yellov"],
        [*secret_words, *secret_words[:4]],
    ):
        with pytest.raises(InvalidMnemonic) as caught:
            check_phrase(" ".join(typed))
        exposed = f"{caught.value} {caught.value!r} {vars(caught.value)}".replace("'", " ").split()
        assert not set(secret_words) & set(exposed)


@pytest.mark.parametrize(
    "hostile", ["\udc80 " * 12, "x" * 100_000 + " abandon" * 11, "\x1b[2J " * 12, "a\u0301" * 9 + " a" * 11]
)
def test_rejects_malformed_text(hostile: str) -> None:
    with pytest.raises(UnknownWord) as caught:
        check_phrase(hostile)
    str(caught.value).encode()


@pytest.mark.parametrize(
    ("typed", "language", "expected"),
    [
        ("abuot", "english", "about"),
        ("abandn", "english", "abandon"),
        ("zooo", "english", "zoo"),
        ("academie", "french", nfkd("académie")),
        ("あいこくしむ", "japanese", "あいこくしん"),
    ],
)
def test_suggests_the_nearest_word(typed: str, language: str, expected: str) -> None:
    assert find_nearest_words(typed, language)[0] == expected


def test_suggests_nothing_for_nonsense() -> None:
    assert find_nearest_words("qqqqqqqqqq", "english") == ()
    assert find_nearest_words("", "english") == ()
    assert find_nearest_words("龘", "chinese_simplified") == ()


def test_completes_word_prefixes() -> None:
    assert complete_word("aba", "english") == ("abandon",)
    assert complete_word("ABO", "english") == ("about", "above")
    assert nfkd("écarter") in complete_word("ec", "french")
    assert complete_word("zzz", "english") == ()
    assert len(complete_word("", "english")) == 2048


@pytest.mark.parametrize(
    ("left", "right", "edits"),
    [("", "", 0), ("", "abc", 3), ("abc", "abc", 0), ("abuot", "about", 1), ("kitten", "sitting", 3), ("ca", "abc", 3)],
)
def test_computes_edit_distance(left: str, right: str, edits: int) -> None:
    assert count_edits(left, right) == count_edits(right, left) == edits


def test_each_passphrase_gives_distinct_keys() -> None:
    phrase = check_phrase(ZEROS)
    passphrases = ["", " ", "a", "A", "é", "パスワード", "🔑", "x" * 10_000]
    assert len({to_seed(phrase, Secret(passphrase)).reveal() for passphrase in passphrases}) == len(passphrases)
    assert to_seed(phrase, Secret("é")) == to_seed(phrase, Secret("e\u0301"))
    assert to_seed(phrase) == to_seed(phrase, Secret(""))


def test_rejects_an_unencodable_passphrase_without_showing_it() -> None:
    with pytest.raises(InvalidInput, match="passphrase") as caught:
        to_seed(check_phrase(ZEROS), Secret("hunter2\udc80"))
    assert "hunter2" not in str(caught.value)


@pytest.mark.parametrize("length", [0, 15, 17, 33])
def test_rejects_entropy_of_the_wrong_length(length: int) -> None:
    with pytest.raises(InvalidInput, match="entropy length"):
        build_phrase(bytes(length))


def test_rejects_an_unknown_language() -> None:
    for use in (lambda: build_phrase(bytes(16), "klingon"), lambda: check_phrase(ZEROS, "../english")):
        with pytest.raises(InvalidInput, match="language"):
            use()


@pytest.mark.parametrize(
    "pattern",
    [
        "{0}\n",
        "{1}. {0}\n",
        "{1}){0} ",
        "#{1} {0}\t",
        "{0}, ",
        "{0};",
        "{2} ",
        "{1}: {2}\r\n",
        "'{0}', ",
        "• {0}\n",
        "{1}/{0}\n",
    ],
)
def test_parses_phrases_in_common_written_formats(pattern: str) -> None:
    phrase = build_phrase(bytes(range(16))).reveal()
    kept = "".join(pattern.format(word, number, word[:4]) for number, word in enumerate(phrase.split(), 1))
    assert check_phrase(kept).text.reveal() == phrase


def test_recognizes_phrases_of_other_standards() -> None:
    with pytest.raises(WrongChecksum, match="this is an Electrum phrase"):
        check_phrase("wild father tree among universe such mobile favorite target dynamic credit identify")
    with pytest.raises(WrongWordCount, match="25 words are usual for Monero"):
        check_phrase("abandon " * 25)


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_phrase_is_found_in_any_text(language: str) -> None:
    words = build_phrase(bytes(range(16)), language).reveal().split()
    assert contains_phrase("my words: " + " ".join(f"{number}. {word}" for number, word in enumerate(words, 1)))
    assert contains_phrase(" ".join([*words[:5], "mistyped", *words[6:], "thanks"]))
    assert not contains_phrase(" ".join(words[:11]))


@pytest.mark.parametrize("language", ["chinese_simplified", "chinese_traditional"])
def test_a_chinese_phrase_needs_no_spaces(language: str) -> None:
    phrase = build_phrase(bytes(range(16)), language).reveal()
    assert check_phrase(phrase.replace(" ", "")).entropy.reveal() == bytes(range(16))
    assert contains_phrase(f"我的助记词：{phrase.replace(' ', '')}。")
    assert not contains_phrase("谢谢你昨天请我吃午饭，我们下个星期再一起去公园散步吧")


def test_a_long_memo_is_not_a_phrase() -> None:
    assert not contains_phrase(
        "Thank you for the lunch in the garden, it was a long evening and we should do it again soon"
    )


def strip_marks(text):
    return "".join(letter for letter in unicodedata.normalize("NFKD", text) if not unicodedata.combining(letter))


@pytest.mark.parametrize("language", ["french", "spanish"])
def test_every_word_is_known_without_its_accents_and_by_four_letters(language):
    for word in get_word_list(language):
        plain = strip_marks(word)
        assert complete_spelling(plain, language) == complete_spelling(plain[:4].upper(), language) == word


@pytest.mark.parametrize("language", ["french", "spanish"])
@given(entropy=st.binary(min_size=16, max_size=16))
def test_a_phrase_without_accents_has_the_same_seed(language, entropy):
    exact = build_phrase(entropy, language).reveal()
    plain = strip_marks(exact)
    assert to_seed(check_phrase(plain, language)).reveal() == to_seed(check_phrase(exact, language)).reveal()
    assert contains_phrase(plain)


@pytest.mark.parametrize("language", ["japanese", "turkish"])
def test_marks_that_make_another_letter_are_never_guessed(language):
    exact = build_phrase(bytes(range(60, 92)), language).reveal()
    with pytest.raises(UnknownWord):
        check_phrase(strip_marks(exact))
