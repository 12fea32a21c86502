"""Solidity and Vyper are told apart, and each has its own colours."""

import pytest

from app.base.syntax import blank_comments, detect_language, find_texts, tokenize
from chain.contracts.library import iter_names, load_artifact


@pytest.mark.parametrize(
    ("source", "language"),
    [
        ("/**\n * A token.\n */\npragma solidity ^0.8.0;", "Solidity"),
        ("contract A\n{\n}", "Solidity"),
        ("  abstract contract A is B {}", "Solidity"),
        ("interface A {}", "Solidity"),
        ('import {A} from "./A.sol";', "Solidity"),
        ('"""\ncontract for a token\n"""\ninterface A:\n    def f(): view', "Vyper"),
        ("# SPDX-License-Identifier: MIT\nx: public(uint256)", "Vyper"),
        ("hello", None),
    ],
)
def test_detects_the_language(source: str, language: str | None) -> None:
    assert detect_language(source) == language


def test_the_shipped_contracts_are_vyper() -> None:
    assert {detect_language(load_artifact(name).source) for name in iter_names()} == {"Vyper"}


def test_a_comment_in_solidity_spans_lines() -> None:
    lines = ('string s = "/*";', "/** if it's", " * for you", " */ return 1e18;", "// /*", "x")
    assert find_texts(lines, "Solidity") == {2, 3}
    assert tokenize(lines[1], language="Solidity") == [("muted", lines[1])]
    tokens = tokenize(lines[3], is_text=True, language="Solidity")
    assert tokens[::2] == [("muted", " */"), ("title", "return"), ("warning", "1e18")]


def test_blanks_comments_but_not_strings() -> None:
    assert blank_comments('a /* b */ "//" // c') == 'a         "//"     '
