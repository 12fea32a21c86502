"""Stored names may have exactly the printable characters, and those that Unicode may still assign."""

import unicodedata

from chain.characters import is_storable


def test_of_the_known_characters_it_refuses_those_that_are_not_printable() -> None:
    codes = (*range(0x20000), *range(0xE0000, 0xE0200), 0xF0000, 0x10FFFD)
    known = [chr(code) for code in codes if unicodedata.category(chr(code)) != "Cn"]
    assert [character for character in known if is_storable(character) != character.isprintable()] == []


def test_it_allows_what_may_be_assigned_later_but_no_noncharacter() -> None:
    assert is_storable("\U0001faea\U000323b0\U00050000")
    assert not any(map(is_storable, "\ufdd0\uffff\U0001fffe\U0010ffff"))
