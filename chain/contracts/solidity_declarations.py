"""Reads the declarations of Solidity sources, for builds that have neither a storage layout nor syntax trees.

The result has the form of solc's syntax trees, as far as chain/contracts/solidity_layout.py needs them. A name that
can't be resolved, or an array whose length is an expression, leaves a type unknown. Nothing is guessed.

Source: Solidity documentation, "Layout of a Solidity Source File" and "Multiple Inheritance and Linearization".
"""

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import count
from typing import Any, Final

from chain.contracts.evm.frame import give_way
from chain.contracts.source_outline import SourceTokens

_Node = dict[str, Any]
_CONTRACTS: Final = frozenset({"contract", "library", "interface"})
_CODE: Final = frozenset({"function", "modifier", "constructor", "fallback", "receive"})
_BLOCKS: Final = _CONTRACTS | _CODE | {"abstract", "struct", "enum"}
_IGNORED: Final = _CODE | {"event", "error", "using", "pragma"}
_ATTRIBUTES: Final = frozenset({"external", "payable", "view", "pure", ")"})
"""What the declaration of a function ends with, unlike that of a variable of a function type."""
_ELEMENTARY: Final = re.compile(r"u?int\d+|bytes\d*|bool|address|string")
_ALIASES: Final = {"uint": "uint256", "int": "int256", "byte": "bytes1"}


@dataclass(eq=False)
class _Declaration:
    kind: str
    """file, import, contract, struct, enum, type or variable."""
    name: str
    tokens: SourceTokens
    first: int
    end: int
    """The token after a variable's name, the brace that opens a body, or the semicolon."""
    parent: _Declaration | None
    id: int
    children: list[_Declaration] = field(default_factory=list)

    @property
    def words(self) -> list[str]:
        return self.tokens.words[self.first : self.end]

    def get_child(self, name: str) -> _Declaration | None:
        return next((child for child in self.children if child.name == name), None)


class _Unresolved(Exception):
    """A name or a length that is not understood."""


@lru_cache(256)
def _read_tokens(text: str) -> SourceTokens:
    """The contracts of a project share most of their files."""
    return SourceTokens(text, 0, is_vyper=False)


def _classify(tokens: SourceTokens, first: int, end: int) -> tuple[str, str]:
    """Return the kind and the name of a declaration. The kind is empty if it has no bearing on storage."""
    word = tokens.get(first)
    if word == "abstract":
        return "contract", tokens.get(first + 2)
    if word in _CONTRACTS:
        return "contract", tokens.get(first + 1)
    if word in ("struct", "enum", "type"):
        return word, tokens.get(first + 1)
    if word == "import":
        return word, ""
    is_function_type = word == "function" and tokens.get(first + 1) == "(" and tokens.get(end) != "{"
    if word not in _IGNORED or (is_function_type and tokens.get(end - 1) not in _ATTRIBUTES):
        return "variable", tokens.get(end - 1)
    return "", ""


def _remap(path: str, importer: str, remappings: Sequence[str]) -> str:
    """Apply the remapping ``context:prefix=target`` with the longest context, and then the longest prefix."""
    options = [(0, 0, path)]
    for remapping in remappings:
        source, _, target = remapping.partition("=")
        context, _, prefix = source.rpartition(":")
        if importer.startswith(context) and path.startswith(prefix):
            options.append((len(context), len(prefix), target + path.removeprefix(prefix)))
    return max(options)[2]


def _build_type(node_type: str, label: str, key: str = "", **parts: object) -> _Node:
    return {"nodeType": node_type, "typeDescriptions": {"typeIdentifier": key or label, "typeString": label}, **parts}


def _join(template: str, *parts: _Node) -> tuple[str, str]:
    """Return the label and the key of a type that is made of others."""
    descriptions = [part["typeDescriptions"] for part in parts]
    label = template.format(*(description["typeString"] for description in descriptions))
    return label, template.format(*(description["typeIdentifier"] for description in descriptions))


class _Scopes:
    """The declarations of all files, and what a name means in each."""

    def __init__(self, texts: Mapping[str, str], remappings: Sequence[str]) -> None:
        self._remappings = remappings
        self._ids = count()
        self._linearized = dict[_Declaration, list[_Declaration]]()
        self.files = dict[str, _Declaration]()
        for path, text in texts.items():
            give_way()
            tokens = _read_tokens(text)
            self.files[path] = _Declaration("file", path, tokens, first=0, end=0, parent=None, id=next(self._ids))
            self._read_children(self.files[path], 0, len(tokens.words))

    def _read_children(self, parent: _Declaration, first: int, stop: int) -> None:
        tokens = parent.tokens
        while first < stop:
            is_block = tokens.words[first] in _BLOCKS
            end = tokens.find_end(first, ("{", ";", "=") if is_block else (";", "="))
            last = tokens.partners.get(end, stop) if tokens.get(end) == "{" else tokens.find_end(end, (";",))
            kind, name = _classify(tokens, first, end)
            if kind:
                child = _Declaration(kind, name, tokens, first=first, end=end, parent=parent, id=next(self._ids))
                parent.children.append(child)
                if kind in ("contract", "struct"):
                    self._read_children(child, end + 1, last)
            first = max(first, last) + 1

    def find(self, scope: _Declaration, index: int) -> tuple[_Declaration, int]:
        """Return what a name such as ``Library.Entry`` refers to, and the token after it."""
        tokens = scope.tokens
        found = None
        outer: _Declaration | None = scope
        while found is None and outer is not None:
            found = None if outer.kind == "struct" else self._find_member(outer, tokens.get(index), set())
            outer = outer.parent
        while found is not None and tokens.get(index + 1) == ".":
            index += 2
            found = self._find_member(found, tokens.get(index), set())
        if found is None:
            raise _Unresolved
        return found, index + 1

    def _find_member(self, scope: _Declaration, name: str, seen: set[tuple[int, str]]) -> _Declaration | None:
        if (scope.id, name) in seen:  # files may import each other
            return None
        seen.add((scope.id, name))
        for owner in self.linearize(scope) if scope.kind == "contract" else [scope]:
            if (child := owner.get_child(name)) is not None:
                return child
        imported = (self._find_imported(child, name, seen) for child in scope.children if child.kind == "import")
        return next(filter(None, imported), None)

    def _find_imported(self, statement: _Declaration, name: str, seen: set[tuple[int, str]]) -> _Declaration | None:
        words = statement.words
        if "{" not in words and "as" in words:
            return self._find_file(statement) if name in words[words.index("as") + 1 :][:1] else None
        if "{" in words:
            symbols = (symbol.split() for symbol in " ".join(words[2:-3]).split(","))
            name = next((symbol[0] for symbol in symbols if symbol[-1:] == [name]), "")
        return self._find_member(self._find_file(statement), name, seen) if name else None

    def _find_file(self, statement: _Declaration) -> _Declaration:
        importer = statement.parent.name if statement.parent else ""
        path = next((word[1:-1] for word in statement.words if word[0] in "\"'"), "")
        if path.startswith(("./", "../")):
            path = posixpath.normpath(posixpath.join(posixpath.dirname(importer), path))
        path = _remap(path, importer, self._remappings)
        if path not in self.files:
            raise _Unresolved
        return self.files[path]

    def _iter_bases(self, contract: _Declaration) -> Iterator[_Declaration]:
        tokens = contract.tokens
        index = tokens.find_end(contract.first, ("is", "{"))
        while index < contract.end and contract.parent is not None:
            base, index = self.find(contract.parent, index + 1)
            yield base
            index = tokens.find_end(index, (",", "{"))

    def linearize(self, contract: _Declaration) -> list[_Declaration]:
        """Return a contract and its bases, the most derived first (C3)."""
        if contract not in self._linearized:
            self._linearized[contract] = []  # stays empty if a base is unknown, or the contract itself
            bases = list(self._iter_bases(contract))[::-1]
            lists = [*map(self.linearize, bases), bases]
            order = [contract]
            while lists := list(filter(None, lists)):
                head = next((row[0] for row in lists if not any(row[0] in other[1:] for other in lists)), None)
                if head is None:
                    raise _Unresolved
                order.append(head)
                lists = [[base for base in row if base is not head] for row in lists]
            self._linearized[contract] = order
        if not self._linearized[contract]:
            raise _Unresolved
        return self._linearized[contract]


def _read_length(scopes: _Scopes, scope: _Declaration, first: int, end: int) -> int:
    """Return a number, or the value of a constant that is one."""
    tokens = scope.tokens
    if tokens.is_name(first):
        constant, after = scopes.find(scope, first)
        if after != end or "constant" not in constant.words or constant.parent is None:
            raise _Unresolved
        return _read_length(scopes, constant.parent, constant.end + 1, constant.tokens.find_end(constant.end))
    try:
        return int("".join(tokens.words[first:end]), 0)
    except ValueError:
        raise _Unresolved from None


def _read_base_type(scopes: _Scopes, scope: _Declaration, index: int) -> tuple[_Node, int]:
    """Return a type without the brackets of arrays, and the token after it."""
    tokens = scope.tokens
    word = _ALIASES.get(tokens.get(index), tokens.get(index))
    if word == "mapping":
        key = _read_type(scopes, scope, index + 2)
        value = _read_type(scopes, scope, tokens.find_end(index + 2, ("=>",)) + 1)
        node = _build_type("Mapping", *_join("mapping({} => {})", key, value), keyType=key, valueType=value)
        return node, tokens.find_end(index + 2, (")",)) + 1
    if word == "function":
        end = tokens.find_end(index, ("[", ";", "=", ")"))
        visibility = "external" if tokens.find_end(index, ("external", "[", ";", "=", ")")) < end else "internal"
        return _build_type("FunctionTypeName", f"function {visibility}", visibility=visibility), end
    if _ELEMENTARY.fullmatch(word):
        return _build_type("ElementaryTypeName", word), index + (2 if tokens.get(index + 1) == "payable" else 1)
    found, after = scopes.find(scope, index)
    label = found.name if found.kind == "type" else f"{found.kind} {found.name}"
    return _build_type("UserDefinedTypeName", label, f"{label} {found.id}", referencedDeclaration=found.id), after


def _read_type(scopes: _Scopes, scope: _Declaration, index: int) -> _Node:
    tokens = scope.tokens
    node, index = _read_base_type(scopes, scope, index)
    while tokens.get(index) == "[":
        end = tokens.find_end(index + 1, ("]",))
        length = "" if end == index + 1 else _read_length(scopes, scope, index + 1, end)
        node = _build_type("ArrayTypeName", *_join(f"{{}}[{length}]", node), baseType=node)
        index = end + 1
    return node


def _read_comment(declaration: _Declaration) -> str:
    tokens = declaration.tokens
    start = tokens.get_end(declaration.first - 1) if declaration.first else 0
    return tokens.text[start : tokens.starts[declaration.first]]


def _build_node(scopes: _Scopes, declaration: _Declaration) -> _Node:
    """Return a declaration's node. What is unresolved is left out of it."""
    words = declaration.words
    children = [_build_node(scopes, child) for child in declaration.children]
    node: _Node = {"id": declaration.id, "name": declaration.name}
    with suppress(_Unresolved, RecursionError):
        if declaration.kind == "struct":
            node |= {"nodeType": "StructDefinition", "documentation": {"text": _read_comment(declaration)}}
            node["members"] = children
        elif declaration.kind == "variable":
            is_stored = {"constant", "immutable", "transient"}.isdisjoint(words[:-1])
            node |= {"nodeType": "VariableDeclaration", "constant": not is_stored}
            node["typeName"] = _read_type(scopes, declaration.parent or declaration, declaration.first)
        elif declaration.kind == "type":
            node["underlyingType"] = _read_type(scopes, declaration, declaration.first + 3)
        elif declaration.kind == "contract":
            node |= {"nodes": children, "storageLayout": "layout" in words and "at" in words}
            node["linearizedBaseContracts"] = [base.id for base in scopes.linearize(declaration)]
        else:
            node["nodes"] = children
    return node


def read_declarations(texts: Mapping[str, str], remappings: Sequence[str] = ()) -> dict[str, _Node]:
    """Return what ``SyntaxTrees`` needs, from the texts of a contract's files and of all that they import, by path."""
    try:
        scopes = _Scopes(texts, remappings)
        return {path: {"ast": _build_node(scopes, file)} for path, file in scopes.files.items()}
    except RecursionError:
        return {}
