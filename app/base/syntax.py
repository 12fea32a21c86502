"""Tells Solidity from Vyper, and splits their lines into coloured tokens."""

import re
from functools import lru_cache
from typing import Final, Literal

from app.base.text import clean

Language = Literal["Solidity", "Vyper"]
MAX_LINE_CELLS: Final = 400
_QUOTED: Final = r""""(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?"""
_NUMBER_OR_TEXT: Final = r"""
    |(?P<warning>\b0x[0-9a-fA-F]+\b|\b\d[\d_]*(?:\.\d+)*(?:e\d+)?\b)
    |(?P<text>\w+|\s+|.)"""
_TOKENS: Final[dict[Language, re.Pattern[str]]] = {
    "Vyper": re.compile(
        rf"""(?P<muted>\#.*|//.*)
        |(?P<good>\"{{3}}.*?(?:\"{{3}}|$)|{_QUOTED})
        |(?P<accent>@\w+)
        |(?P<title>\b(?:def|event|struct|interface|flag|import|from|as|if|elif|else|for|in|while|return|assert|raise|log
            |pass|break|continue|and|or|not|extcall|staticcall|implements|uses|initializes|exports|constant|immutable
            |public|indexed|contract|function|returns|require|emit|mapping|modifier|constructor|external|internal|view
            |payable|pure|nonreentrant)\b)
        |(?P<key>\b(?:True|False|self|msg|block|tx|empty|max_value|min_value|unsafe_add|unsafe_sub|raw_call|send)\b)
        {_NUMBER_OR_TEXT}""",
        re.VERBOSE,
    ),
    "Solidity": re.compile(
        rf"""(?P<muted>//.*|/\*.*?(?:\*/|$))
        |(?P<good>{_QUOTED})
        |(?P<accent>\b(?:external|public|internal|private|view|pure|payable|virtual|override|constant|immutable
            |transient|indexed|anonymous|memory|storage|calldata)\b)
        |(?P<title>\b(?:pragma|import|as|abstract|contract|interface|library|is|using|struct|enum|event|error|mapping
            |constructor|function|modifier|receive|fallback|returns|return|if|else|for|while|do|break|continue|try
            |catch|new|delete|emit|require|revert|assert|unchecked|assembly|let|switch|case|default)\b)
        |(?P<key>\b(?:true|false|this|super|msg|block|tx|abi|type|wei|gwei|ether)\b)
        {_NUMBER_OR_TEXT}""",
        re.VERBOSE,
    ),
}
_SIGNS: Final = re.compile(
    r"""^[ \t]*(?:
        (?P<Solidity>pragma[ \t]+solidity\b|//[ \t]*SPDX|import[ \t]*["'{*]|(?:abstract[ \t]+)?contract[ \t]+\w+
            [ \t]*(?:\{|is\b|$)|(?:library|interface)[ \t]+\w+[ \t]*(?:\{|is\b))
        |(?P<Vyper>\#[ \t]*(?:pragma\b|@version\b)|@(?:external|internal|deploy)\b|def[ \t]+\w+\(|\w+:[ \t]*public\()
    )""",
    re.VERBOSE | re.MULTILINE,
)
_DOCSTRING: Final = '"""'
_COMMENT_OR_STRING: Final = re.compile(rf"//[^\n]*|/\*.*?(?:\*/|\Z)|{_QUOTED}", re.DOTALL)


def detect_language(source: str) -> Language | None:
    """Return the language of the first line that only one of them can have."""
    sign = _SIGNS.search(source)
    if sign is None:
        return None
    return "Solidity" if sign["Solidity"] else "Vyper"


def blank_comments(source: str) -> str:
    """Return Solidity with spaces in place of its comments, so that all positions stay the same."""
    return _COMMENT_OR_STRING.sub(lambda found: " " * len(found[0]) if found[0][0] == "/" else found[0], source)


@lru_cache(4)
def find_texts(lines: tuple[str, ...], language: Language = "Vyper") -> frozenset[int]:
    """Return the lines of Vyper's multi-line strings, or those that continue a comment in Solidity."""
    if language == "Solidity":
        return _find_continued_comments("\n".join(lines))
    found = set[int]()
    in_text = False
    for index, line in enumerate(lines):
        quotes = line[:MAX_LINE_CELLS].count(_DOCSTRING)
        if in_text or (quotes == 1 and line.lstrip().startswith(_DOCSTRING)):
            found.add(index)
        in_text ^= quotes % 2 == 1
    return frozenset(found)


def _find_continued_comments(source: str) -> frozenset[int]:
    found = set[int]()
    index = 0
    offset = 0
    for match in _COMMENT_OR_STRING.finditer(source):
        if match[0].startswith("/*"):
            index += source.count("\n", offset, match.start())
            offset = match.start()
            found.update(range(index + 1, index + 1 + match[0].count("\n")))
    return frozenset(found)


def tokenize(line: str, is_text: bool = False, language: Language = "Vyper") -> list[tuple[str, str]]:
    """Split a line into (pen, clean text) tokens. ``is_text`` says whether ``find_texts`` has returned it."""
    shown = clean(line, MAX_LINE_CELLS)
    tokens = []
    if is_text and language == "Vyper":
        return [("good", shown)]
    if is_text:
        comment, end, shown = shown.partition("*/")
        tokens.append(("muted", comment + end))
    return tokens + [(match.lastgroup or "text", match[0]) for match in _TOKENS[language].finditer(shown)]
