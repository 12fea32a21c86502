"""The statements of a TOML text, with what tomli doesn't keep: the line of each key, and how its value is written.

The text need not be valid. A quote that isn't closed ends with its line, and a bracket before the next statement.
"""

import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Final, NamedTuple

from chain.schema import join_key

_QUOTED: Final = r""""(?:[^"\\\n]|\\.)*+"|'[^'\n]*+'"""
_PART: Final = rf"(?:[\w-]++|{_QUOTED})"
_KEY: Final = rf"{_PART}(?:[ \t]*+\.[ \t]*+{_PART})*+"
_LONG_TEXT: Final = r'"""(?:[^"\\]|\\[\s\S]?|"(?!""))*+"{0,5}' + r"|'''(?:[^']|'(?!''))*+'{0,5}"
_TOKEN: Final = re.compile(
    rf"""(?P<text>{_LONG_TEXT}|{_QUOTED})|(?P<unclosed>["'].*)|(?P<typographic>[“„«‘‚][^“”«»\n]*+[“”»]?|[”’»])"""
    r"""|(?P<comment>#.*)|(?P<mark>[\[\]{},=\n])|(?P<word>[^\s"'#\[\]{},=]+)"""
)
_WRONG_ESCAPE: Final = re.compile(r'\\(?![btnfre"\n]|x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8})')
_HEADER: Final = re.compile(rf"[ \t]*+(\[\[?)[ \t]*+({_KEY})[ \t]*+\]")
_ASSIGNMENT: Final = re.compile(rf"\s*+({_KEY})\s*+=")
_NEXT_HEADER: Final = re.compile(r"[ \t]*+\[\[?(?!true|false|inf|nan)[a-z][\w.]*+\]")
_NEXT_STATEMENT: Final = re.compile(rf"[ \t]*+{_KEY}[ \t]*+=|{_NEXT_HEADER.pattern}")
_TABLE_ADVICE: Final = 'Write a table as in { key = "text", other = 5 }'


class TomlToken(NamedTuple):
    """A text, a word or a mark. ``kind`` is the name of its group in the pattern."""

    kind: str
    text: str
    line: int

    @property
    def begins_value(self) -> bool:
        """Whether a value can begin with it."""
        return self.kind != "mark" or self.text in "[{"

    @property
    def ends_value(self) -> bool:
        """Whether a value can end with it."""
        return self.kind != "mark" or self.text in "]}"


class Location(NamedTuple):
    """Where a key or an entry of a list is."""

    line: int
    spelling: str = ""
    """Its value, if that is one word, such as a number."""


@dataclass
class Statement:
    """A header, an assignment with all its lines, or something that is neither."""

    line: int
    text: str
    tokens: list[TomlToken]
    key: str = ""
    """The whole key that it assigns to, such as ``step[1].goal``."""
    written_key: str = ""
    """What stands before its equals sign."""
    is_header: bool = False
    locations: dict[str, Location] = field(default_factory=dict)

    def find_advice(self) -> str:
        """Return how to correct a statement that isn't valid, if it has one of the usual mistakes."""
        marks = Counter(token.text for token in self.tokens if token.kind == "mark")
        texts = [token.text for token in self.tokens if token.kind == "text"]
        if re.search(r"[^\S \t\n]", _TOKEN.sub("", self.text)):
            return "It contains a special space character, which word processors often insert. Retype the spaces"
        if not self.key:
            return "Write key = value, or a header such as [name] or [[name]]. Begin a comment with #"
        if any(token.kind == "unclosed" for token in self.tokens):
            return 'Put text in straight quotes on a single line, "like this"'
        if any(_WRONG_ESCAPE.search(text.replace("\\\\", "")) for text in texts if text[0] == '"'):
            return "Write each backslash twice"
        if marks["["] + marks["{"] != marks["]"] + marks["}"]:
            return "Close each bracket that you open"
        if re.search("text (word )+text", " ".join(token.kind for token in self.tokens)):
            return 'Inside quoted text, write each quote as \\"'
        has_colon = any(token.kind == "word" and token.text[-1] == ":" for token in self.tokens)
        if marks["{"] and has_colon:
            return _TABLE_ADVICE
        lacks_comma = any(first.ends_value and second.begins_value for first, second in pairwise(self.tokens))
        if lacks_comma and (marks["["] or marks["{"]):
            return "Separate the entries with commas, and put text in quotes"
        if marks["{"]:
            return _TABLE_ADVICE
        return ""


def list_statements(text: str) -> list[Statement]:
    """Return the statements of a text in their order."""
    statements = list(_iter_unnamed(text))
    table = ""
    counts = Counter[str]()
    for statement in statements:
        if header := _HEADER.match(statement.text):
            table = _name_table(_split_key(header[2]), counts, is_list=header[1] == "[[")
            statement.is_header = True
            statement.locations[table] = Location(statement.line)
            statement.locations[table.removesuffix("[0]")] = Location(statement.line)
        elif assignment := _ASSIGNMENT.match(statement.text):
            statement.written_key = assignment[1]
            statement.key = _extend_key(table, assignment[1])
            statement.locations.update(_iter_locations(statement.tokens, table))
    return statements


def _iter_unnamed(text: str) -> Iterator[Statement]:
    tokens: list[TomlToken] = []
    brackets: list[re.Match[str]] = []
    closed = _find_closed_brackets(text)
    start = 0
    line = 1
    for match in _TOKEN.finditer(text + "\n"):
        if match[0] == "\n" and _ends_statement(text, match.end(), tokens, brackets, closed):
            if tokens:
                yield Statement(tokens[0].line, text[start : match.start()], tokens)
            tokens = []
            brackets = []
            start = match.end()
        elif match[0] != "\n" and match.lastgroup != "comment":
            tokens.append(TomlToken(str(match.lastgroup), match[0], line))
            if match[0] in ("[", "{"):
                brackets.append(match)
            elif match[0] in ("]", "}") and brackets:
                brackets.pop()
        line += match[0].count("\n")
    if tokens:
        yield Statement(tokens[0].line, text[start:], tokens)


def _find_closed_brackets(text: str) -> set[int]:
    """Return the positions of the opening brackets that are closed before the next header."""
    closed = set()
    positions: list[int] = []
    for match in _TOKEN.finditer(text):
        if match[0] in ("[", "{"):
            positions.append(match.start())
        elif match[0] in ("]", "}") and positions:
            closed.add(positions.pop())
        elif match[0] == "\n" and _NEXT_HEADER.match(text, match.end()):
            positions.clear()
    return closed


def _ends_statement(
    text: str, position: int, tokens: list[TomlToken], brackets: list[re.Match[str]], closed: set[int]
) -> bool:
    """Return whether a line break ends a statement. ``brackets`` are those that are still open."""
    if not brackets:
        return True
    is_in_table = brackets[-1][0] == "{"
    expects_key = tokens[-1].text in ("{", ",")
    if is_in_table and (expects_key or brackets[-1].start() in closed):
        return False
    return _NEXT_STATEMENT.match(text, position) is not None


def _split_key(written: str) -> list[str]:
    return [part[1:-1] if part[0] in "\"'" else part for part in re.findall(_PART, written)]


def _extend_key(key: str, written: str) -> str:
    for part in _split_key(written):
        key = join_key(key, part)
    return key


def _name_table(parts: list[str], counts: Counter[str], *, is_list: bool) -> str:
    """Return the key of a header's table. ``counts`` has the number of tables in each list so far."""
    key = ""
    for number, part in enumerate(parts, 1):
        key = join_key(key, part)
        if is_list and number == len(parts):
            counts[key] += 1
        if counts[key]:
            key = join_key(key, counts[key] - 1)
    return key


@dataclass
class _Bracket:
    """An open list or table."""

    key: str
    index: int | None
    """The current entry of a list; None in a table."""


def _iter_locations(tokens: list[TomlToken], table: str) -> Iterator[tuple[str, Location]]:
    """Yield the key of an assignment, and those of all lists and tables inside its value."""
    brackets = [_Bracket(table, None)]
    key = ""
    name: list[str] = []
    for token in tokens:
        inner = brackets[-1]
        if token.text in ("]", "}"):
            if len(brackets) > 1:
                key = brackets.pop().key
        elif token.text == ",":
            key = ""
            if inner.index is not None:
                inner.index += 1
        elif inner.index is None and not key:
            if token.text == "=":
                key = _extend_key(inner.key, "".join(name))
                name = []
                yield key, Location(token.line)
            else:
                name.append(token.text)
        else:
            key = key if inner.index is None else join_key(inner.key, inner.index)
            yield key, Location(token.line, token.text if token.kind == "word" else "")
            if token.text in ("[", "{"):
                brackets.append(_Bracket(key, 0 if token.text == "[" else None))
                key = ""
