"""Reads the arguments and local variables of Solidity's functions from the compiler's syntax trees.

solc doesn't report where they are. But in code that is not optimized, each keeps one position on the stack, which a
trace reveals at certain source ranges (see chain/contracts/local_variables.py).
"""

import re
from collections.abc import Iterator, Mapping, Sequence, Set
from contextlib import suppress
from typing import Any, Final, Literal

import msgspec

from chain.contracts.compiler_output import dig, get_list
from chain.contracts.solidity_layout import SyntaxTrees
from chain.contracts.source_map import SourceFile, SourceRange, build_range

_BLOCKS: Final = ("Block", "UncheckedBlock", "ForStatement")
_PARAMETER_OWNERS: Final = ("FunctionDefinition", "ModifierDefinition", "TryCatchClause")
_QUALIFIER: Final = re.compile(r"\b(?:struct|enum|contract) (?:[\w$]+\.)?")
_Node = Mapping[str, Any]


class LocalVariable(msgspec.Struct, frozen=True, omit_defaults=True):
    """An argument, a result or a local variable."""

    name: str
    type: str
    """As in the source: ``Terms[]``."""
    abi: dict[str, Any] = {}
    """Its type in the form of an ABI's parameter. Empty for functions and references to storage."""
    location: str = ""
    """memory, calldata or storage if the stack only has a reference."""
    words: Literal[1, 2] = 1
    """Its size on the stack."""
    nesting: int = 0
    """For a reference to storage: how many members and indices lead from it to the value in its first slot."""


class VariableGroup(msgspec.Struct, frozen=True, omit_defaults=True):
    """Variables that are next to each other on the stack, and the ranges that show where."""

    variables: tuple[LocalVariable, ...]
    scope: SourceRange
    """Where they have a value."""
    declaration: SourceRange | None = None
    """The code with this range pushes them."""
    entry: SourceRange | None = None
    """They are on top of the stack after a jump into the function with this range."""
    reads: tuple[tuple[SourceRange, int], ...] = ()
    """Ranges that copy the group's word of this index. No jump leads into modifiers and constructors."""

    @property
    def words(self) -> int:
        return sum(variable.words for variable in self.variables)


Scopes = dict[int, tuple[VariableGroup, ...]]
"""By the index of their file, in the order of the source."""


def unpack_scopes(document: object) -> Scopes:
    """Return the scopes in a stored artifact; none if they are damaged."""
    try:
        return msgspec.convert(document, Scopes, str_keys=True)
    except msgspec.ValidationError, RecursionError:
        return {}


def read_scopes(trees: SyntaxTrees, files: Sequence[SourceFile], mapped: Set[SourceRange]) -> Scopes:
    """Return the variables in some files that a contract uses, whose code has the ``mapped`` ranges."""

    def is_used(group: VariableGroup) -> bool:
        return not mapped.isdisjoint((group.declaration, group.entry, *(span for span, _ in group.reads)))

    scopes = {}
    for index, file in enumerate(files):
        with suppress(ValueError, RecursionError):  # not a tree of solc's
            tree = trees.parse_tree(file.path)
            if groups := tuple(filter(is_used, _FileReader(trees, file.text, index).iter_groups(tree, tree))):
                scopes[index] = tuple(sorted(groups, key=lambda group: group.declaration or group.scope))
    return scopes


def _iter_children(node: _Node) -> Iterator[_Node]:
    for value in node.values():
        for child in value if isinstance(value, list) else (value,):
            if isinstance(child, dict) and "nodeType" in child:
                yield child


def _iter_identifiers(node: _Node) -> Iterator[_Node]:
    if node.get("nodeType") == "Identifier":
        yield node
    for child in _iter_children(node):
        yield from _iter_identifiers(child)


def _read_offsets(node: object) -> tuple[int, int]:
    start, length, _ = map(int, str(dig(node, "src")).split(":"))
    return start, start + length


class _FileReader:
    def __init__(self, trees: SyntaxTrees, text: str, file: int) -> None:
        self._trees = trees
        self._text = text
        self._file = file

    def _get_range(self, node: object) -> SourceRange:
        return build_range(self._text, *_read_offsets(node), self._file)

    def iter_groups(self, node: _Node, block: _Node) -> Iterator[VariableGroup]:
        """Yield the variables in a node, which is part of a block."""
        kind = node.get("nodeType")
        if kind in _PARAMETER_OWNERS and get_list(node, "parameters", "parameters"):
            yield self._read_parameters(node)
        if kind == "FunctionDefinition" and node.get("body"):
            yield from self._iter_declared(
                get_list(node, "returnParameters", "parameters"), self._get_range(node["body"])
            )
        if kind == "VariableDeclarationStatement":
            rest = build_range(self._text, _read_offsets(node)[1], _read_offsets(block)[1], self._file)
            yield from self._iter_declared(get_list(node, "declarations"), rest)
        for child in _iter_children(node):
            yield from self.iter_groups(child, node if kind in _BLOCKS else block)

    def _iter_declared(self, declarations: list[Any], scope: SourceRange) -> Iterator[VariableGroup]:
        for node in declarations:
            if dig(node, "name"):
                yield VariableGroup((self._read_variable(node),), scope, declaration=self._get_range(node))

    def _read_parameters(self, owner: _Node) -> VariableGroup:
        nodes = get_list(owner, "parameters", "parameters")
        variables = tuple(map(self._read_variable, nodes))
        scope = self._get_range(owner.get("block", owner))
        if owner.get("kind") in ("function", "freeFunction"):
            return VariableGroup(variables, scope, entry=scope)
        positions = {
            str(dig(node, "id")): sum(variable.words for variable in variables[:index])
            for index, node in enumerate(nodes)
        }
        uses = ((use, positions.get(str(use.get("referencedDeclaration")))) for use in _iter_identifiers(owner))
        reads = tuple((self._get_range(use), position) for use, position in uses if position is not None)
        return VariableGroup(variables, scope, reads=reads)

    def _read_variable(self, node: object) -> LocalVariable:
        label = str(dig(node, "typeDescriptions", "typeString"))
        location = str(dig(node, "storageLocation")).removesuffix("default")
        has_length = location == "calldata" and (label in ("string", "bytes") or label.endswith("[]"))
        has_selector = dig(node, "typeName", "visibility") == "external"
        return LocalVariable(
            name=str(dig(node, "name")),
            type=_QUALIFIER.sub("", label),
            abi={} if location == "storage" else self._trees.build_parameter(node),
            location=location,
            words=2 if has_length or has_selector else 1,
            nesting=self._trees.count_nesting(node) if location == "storage" else 0,
        )
