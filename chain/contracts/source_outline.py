"""Finds the functions of Solidity and Vyper sources, and the statements that may write to storage or revert.

It reads tokens, not a syntax tree, so it needs no compiler and works for any text. What it finds is only used to check
and complete a compiler's source map (see chain/contracts/source_steps.py).
"""

import re
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Final, NamedTuple

from chain.contracts.evm.frame import give_way
from chain.contracts.source_map import SourceFile, SourceRange

CONSTRUCTORS: Final = ("constructor", "__init__")
_TOKEN: Final = (
    r"""|("(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?|[\w$]+|\+\+|--|[=-]>|(?:<<|>>|\*\*|[-+*/%&|^=!<>:])=|\S"""
)
_SOLIDITY_TOKEN: Final = re.compile(r"//[^\n]*|/\*.*?(?:\*/|\Z)" + _TOKEN + ")", re.DOTALL)
_VYPER_TOKEN: Final = re.compile(r'#[^\n]*|""".*?(?:"""|\Z)' + _TOKEN + r"|\n)", re.DOTALL)
_VYPER_FUNCTION: Final = re.compile(r"^def \w+\(", re.MULTILINE)
_NAME: Final = re.compile(r"[A-Za-z_$][\w$]*")
_ASSIGNMENTS: Final = frozenset({"=", "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=", "<<=", ">>=", "**="})
_RESIZING: Final = frozenset({"push", "pop", "append"})
_CHECKS: Final = frozenset({"require", "revert", "assert", "raise"})
_BEFORE_EXPRESSION: Final = frozenset({"else", "do", "return", "delete", "if", "for", "while"})
_CONTRACTS: Final = frozenset({"contract", "library", "interface"})
_NAMED: Final = frozenset({"function", "modifier"})
_UNNAMED: Final = frozenset({"constructor", "fallback", "receive"})
_TRUTH: Final = {"true": 1, "True": 1, "false": 0, "False": 0}
_DIRECTIONS: Final = {"+": 1, "+=": 1, "++": 1, "push": 1, "append": 1, "-": -1, "-=": -1, "--": -1, "pop": -1}
PANIC_TOKENS: Final = {
    0x01: frozenset({"assert"}),
    0x11: frozenset({"+", "-", "*", "**", "+=", "-=", "*=", "++", "--"}),
    0x12: frozenset({"/", "%", "/=", "%=", "addmod", "mulmod"}),
    0x31: frozenset({"pop"}),
    0x32: frozenset({"["}),
}
"""What can raise a panic of Solidity's, by its code."""
_CAN_PANIC: Final = frozenset().union(*PANIC_TOKENS.values())
_MAX_TOKENS: Final = 200
"""Bounds every search around a token, so that no text takes long."""


@dataclass(frozen=True, slots=True, eq=False)
class SourceFunction:
    """A function, modifier or constructor with a body."""

    name: str
    contract: str
    """The contract, library or module that defines it; empty for a free function."""
    span: SourceRange
    mentions: frozenset[str]
    """The words in it, which include the names of all that it calls."""
    is_modifier: bool = False

    def __str__(self) -> str:
        return f"{self.contract}.{self.name}" if self.contract else self.name


class WriteStatement(NamedTuple):
    """An assignment, or another statement that changes a variable."""

    span: SourceRange
    """From its target to the end of the statement."""
    target: str
    """As in the source: ``entries[key].owner``. Empty for ``sstore``."""
    names: tuple[str, ...]
    """The variable and its members: ``entries``, ``owner``. A local reference is replaced by what it refers to."""
    literal: int | None = None
    """The assigned value, if it is a number or a bool."""
    direction: int = 0
    """1 if it adds or appends, -1 if it subtracts or removes, else 0."""
    is_declaration: bool = False

    @property
    def is_indirect(self) -> bool:
        """Whether it may write through a reference, which can have any name."""
        return self.names != (self.target,)


class CheckStatement(NamedTuple):
    """A statement that can revert with a reason."""

    span: SourceRange
    words: frozenset[str]
    """Its names, and its strings without their quotation marks."""
    condition: SourceRange | None = None
    """What decides whether it reverts: the statement itself, or the head of the ``if`` around a ``revert``."""
    lead_in: SourceRange | None = None
    """For a ``revert``, the statements before it in its block, which may branch too."""
    is_bare: bool = False
    """Whether it gives no reason."""


class SourceTokens:
    """The tokens of a file, without comments. In Vyper, the end of a statement is a token ``;``."""

    def __init__(self, text: str, file: int, is_vyper: bool) -> None:
        self.text = text
        self.words: list[str] = []
        self.starts: list[int] = []
        self.partners: dict[int, int] = {}
        """The index of each bracket's counterpart."""
        self._file = file
        self._lines = [0, *(found.end() for found in re.finditer("\n", text))]
        opened = list[int]()
        for found in (_VYPER_TOKEN if is_vyper else _SOLIDITY_TOKEN).finditer(text):
            word = found[1]
            if word is None or (word == "\n" and (opened or self.get(len(self.words) - 1) == ";")):
                continue
            if word in ("(", "[", "{"):
                opened.append(len(self.words))
            elif word in (")", "]", "}") and opened:
                self.partners[opened[-1]] = len(self.words)
                self.partners[len(self.words)] = opened.pop()
            self.words.append(";" if word == "\n" else word)
            self.starts.append(found.start())

    def get(self, index: int) -> str:
        return self.words[index] if 0 <= index < len(self.words) else ";"

    def is_name(self, index: int) -> bool:
        return bool(_NAME.fullmatch(self.get(index))) and self.get(index) not in _BEFORE_EXPRESSION

    def get_position(self, offset: int) -> tuple[int, int]:
        line = bisect_right(self._lines, offset)
        return line, offset - self._lines[line - 1]

    def get_end(self, index: int) -> int:
        return self.starts[index] + len(self.words[index])

    def build_span(self, first: int, last: int) -> SourceRange:
        return SourceRange(*self.get_position(self.starts[first]), *self.get_position(self.get_end(last)), self._file)

    def find_end(self, index: int, ends: Sequence[str] = (";", ")", "]", "}")) -> int:
        """Return the next of some tokens, skipping what is in brackets."""
        for _ in range(_MAX_TOKENS):
            if index >= len(self.words) or self.words[index] in ends:
                break
            index = max(index, self.partners.get(index, index)) + 1
        return index

    def read_target(self, last: int) -> tuple[int, tuple[str, ...]]:
        """Read a target such as ``a[i].b`` backwards from its last token. Return its first token and its names."""
        names = list[str]()
        index = last
        for _ in range(_MAX_TOKENS):
            if self.get(index) in (")", "]") and index in self.partners:
                index = self.partners[index] - 1
            elif self.is_name(index):
                names.insert(0, self.words[index])
                if self.get(index - 1) != ".":
                    return index, tuple(names)
                index -= 2
            else:
                break
        return last, ()


class SourceOutline:
    """The functions and statements of a contract's files."""

    def __init__(self, files: Sequence[SourceFile]) -> None:
        self.is_vyper = files[0].path.endswith(".vy") or bool(_VYPER_FUNCTION.search(files[0].text))
        self.functions: list[SourceFunction] = []
        """In the order of the files and of their text."""
        self.writes: list[WriteStatement] = []
        self.checks: list[CheckStatement] = []
        self.operations: list[CheckStatement] = []
        """The tokens that can raise a panic."""
        for index, file in enumerate(files):
            give_way()
            tokens = SourceTokens(file.text, index, self.is_vyper)
            module = file.name.removesuffix(".vy")
            self.functions += _iter_vyper_functions(tokens, module) if self.is_vyper else _iter_functions(tokens)
            self.writes += _iter_writes(tokens, self.is_vyper)
            self.checks += _iter_checks(tokens)
            self.operations += _iter_operations(tokens)
        self._starts = [(function.span.file, *function.span[:2]) for function in self.functions]
        self.writes = [write for write in self.writes if not (write.is_declaration and self.find_function(write.span))]
        self._named: dict[str, list[SourceFunction]] = {}
        for function in self.functions:
            self._named.setdefault(function.name, []).append(function)
        self._routes: dict[SourceFunction, dict[SourceFunction, SourceFunction]] = {}

    def list_named(self, name: str) -> list[SourceFunction]:
        """Return the functions of a name: overloads, and overrides with what they override."""
        return self._named.get(name, [])

    def find_function(self, span: SourceRange) -> SourceFunction | None:
        """Return the function in which a range begins."""
        index = bisect_right(self._starts, (span.file, span.line, span.column)) - 1
        if index < 0:
            return None
        function = self.functions[index]
        is_inside = function.span.file == span.file and span[:2] < function.span[2:4]
        return function if is_inside else None

    def find_route(self, caller: SourceFunction, callee: SourceFunction) -> list[SourceFunction]:
        """Return the shortest chain of calls that leads to a function, without the caller. Empty if there is none."""
        callers = self._map_callers(caller)
        route = [callee] if callee in callers else []
        while route and callers[route[0]] is not caller:
            route.insert(0, callers[route[0]])
        return route

    def _map_callers(self, start: SourceFunction) -> dict[SourceFunction, SourceFunction]:
        """Return the functions that one can reach, each with its caller on the shortest way."""
        if start not in self._routes:
            callers = dict[SourceFunction, SourceFunction]()
            queue = [start]
            for caller in queue:
                for name in sorted(caller.mentions & self._named.keys()):
                    new = [callee for callee in self._named[name] if callee not in callers and callee is not caller]
                    callers.update(dict.fromkeys(new, caller))
                    queue += new
            self._routes[start] = callers
        return self._routes[start]


@lru_cache(32)
def read_outline(files: tuple[SourceFile, ...]) -> SourceOutline:
    """Return the outline of an artifact's ``sources``."""
    return SourceOutline(files)


def _iter_functions(tokens: SourceTokens) -> Iterator[SourceFunction]:
    contract = ""
    contract_end = 0
    index = 0
    while index < len(tokens.words):
        word = tokens.words[index]
        if word in _CONTRACTS:
            contract = tokens.get(index + 1)
            contract_end = tokens.partners.get(tokens.find_end(index, "{;"), 0)
        elif word in _NAMED or (word in _UNNAMED and tokens.get(index + 1) == "("):
            body = tokens.find_end(index, "{;")
            if tokens.get(body) == "{" and body in tokens.partners:
                name = index + 1 if word in _NAMED else index
                yield SourceFunction(
                    name=tokens.words[name] if tokens.is_name(name) else "fallback",
                    contract=contract if index < contract_end else "",
                    span=tokens.build_span(index, tokens.partners[body]),
                    mentions=frozenset(tokens.words[name + 1 : tokens.partners[body]]),
                    is_modifier=word == "modifier",
                )
                index = tokens.partners[body]
        index += 1


def _iter_vyper_functions(tokens: SourceTokens, module: str) -> Iterator[SourceFunction]:
    """Yield the functions, each of which ends where a line begins without indentation."""
    tops = [
        index
        for index, start in enumerate(tokens.starts)
        if tokens.get(index - 1) == ";" and tokens.words[index] != ";" and tokens.get_position(start)[1] == 0
    ]
    for first, following in zip(tops, [*tops[1:], len(tokens.words)], strict=False):
        if tokens.words[first] == "def":
            mentions = frozenset(tokens.words[first + 2 : following])
            yield SourceFunction(tokens.get(first + 1), module, tokens.build_span(first, following - 1), mentions)


def _list_target_ends(tokens: SourceTokens, index: int) -> list[int]:
    """Return the last token of each target that the operator at an index changes."""
    word = tokens.words[index]
    before = tokens.get(index - 1)
    if word == "=" and before == ")" and index - 1 in tokens.partners:  # a tuple
        first = max(tokens.partners[index - 1], index - _MAX_TOKENS)
        return [inner - 1 for inner in range(first, index) if tokens.words[inner] == "," or inner == index - 1]
    if word in _ASSIGNMENTS or (word in ("++", "--") and not tokens.is_name(index + 1)):
        return [index - 1]
    if word in ("++", "--", "delete"):
        return [tokens.find_end(index + 1, (";", ")", "]", ",", "<", ">", "==", "!=", "<=", ">=", "+", "-")) - 1]
    return [index - 2] if word in _RESIZING and before == "." else []


def _iter_writes(tokens: SourceTokens, is_vyper: bool) -> Iterator[WriteStatement]:
    references = dict[str, tuple[str, ...]]()
    for index, word in enumerate(tokens.words):
        if word in _NAMED:
            references.clear()
        elif word == "sstore":
            yield WriteStatement(tokens.build_span(index, tokens.partners.get(index + 1, index)), "", ())
        for last in _list_target_ends(tokens, index):
            first, names = tokens.read_target(last)
            if is_vyper:  # storage is always reached through self or a module
                names = names[1:]
            if not names:
                continue
            end = tokens.find_end(index)
            target = "".join(tokens.words[first : last + 1]) + ("[]" if word in _RESIZING else "")
            if target == names[0]:
                references.pop(target, None)
                start, referred = tokens.read_target(end - 1)
                if tokens.get(first - 1) == "storage" and start == index + 1:
                    references[target] = referred
            else:
                names = references.get(names[0], names[:1]) + names[1:]
            is_declaration = word == "=" and (tokens.is_name(first - 1) or tokens.get(first - 1) == "]")
            span = tokens.build_span(min(first, index), end - 1)
            yield WriteStatement(span, target, names, *_read_effect(tokens, index, end), is_declaration=is_declaration)


def _read_effect(tokens: SourceTokens, index: int, end: int) -> tuple[int | None, int]:
    """Return the literal and the direction of the statement with an operator."""
    word = tokens.words[index]
    if word == "delete":
        return 0, -1
    if word == "=" and end == index + 2:
        return _read_literal(tokens.words[index + 1]), 0
    if word == "=" and end == index + 4:  # such as "= balance - amount"
        word = tokens.words[index + 2]
    return None, _DIRECTIONS.get(word, 0)


def _read_literal(word: str) -> int | None:
    return int(word) if word.isascii() and word.isdecimal() and len(word) < 80 else _TRUTH.get(word)


def _iter_checks(tokens: SourceTokens) -> Iterator[CheckStatement]:
    heads = dict(_iter_branches(tokens))
    blocks = [0]
    for index, word in enumerate(tokens.words):
        if word == "{":
            blocks.append(index)
        elif word == "}" and len(blocks) > 1:
            blocks.pop()
        elif word in _CHECKS:
            end = min(tokens.find_end(index), index + _MAX_TOKENS)
            words = frozenset(inner.strip("\"'") for inner in tokens.words[index:end])
            span = tokens.build_span(index, end - 1)
            if word == "revert":
                start = index if index in heads else blocks[-1]
                is_bare = words <= {"revert", "(", "0", ",", ")"}
                lead_in = tokens.build_span(start, index - 1) if start < index else None
                yield CheckStatement(span, words, heads.get(start), lead_in, is_bare)
            else:
                is_bare = word == "require" and tokens.get(tokens.find_end(index + 2, (",", ")"))) == ")"
                yield CheckStatement(span, words, condition=span, is_bare=is_bare)


def _iter_branches(tokens: SourceTokens) -> Iterator[tuple[int, SourceRange]]:
    """Yield the first token of each branch of an ``if`` in Solidity or its assembly, with the head of that ``if``."""
    for index, word in enumerate(tokens.words):
        if word == "if":
            has_brackets = tokens.get(index + 1) == "("
            body = tokens.partners.get(index + 1, index) + 1 if has_brackets else tokens.find_end(index, "{;")
            head = tokens.build_span(index, body - 1)
            yield body, head
            end = tokens.partners.get(body, body) if tokens.get(body) == "{" else tokens.find_end(body)
            if tokens.get(end + 1) == "else":
                yield end + 2, head


def _iter_operations(tokens: SourceTokens) -> Iterator[CheckStatement]:
    for index, word in enumerate(tokens.words):
        if word in _CAN_PANIC and tokens.get(index + 1) != "]":  # empty brackets belong to a type
            yield CheckStatement(tokens.build_span(index, index), frozenset({word}))
