"""The Merkle tree of a few payments, whose nodes are named by the leaves below them: A, AB, ABCD."""

from typing import Final, NamedTuple

from msgspec.structs import replace

from app.course.playgrounds.exercises import name_levels, read_numbers
from app.figures.model import State
from app.figures.tree import Node, build_named_levels
from chain.crypto.merkle import compute_levels
from chain.errors import InvalidInput

SIZES: Final = range(2, 9)
SHOWN_DIGITS: Final = 4
UNKNOWN: Final = "?" * SHOWN_DIGITS


class Tree(NamedTuple):
    """Levels are counted from the leaves."""

    amounts: list[int]
    names: list[list[str]]
    hashes: dict[str, bytes]
    path: list[str]
    """From the leaf in question to the root. A hash without a partner is repeated, since it moves up unchanged."""

    @property
    def root(self) -> str:
        """The name of the root."""
        return self.path[-1]

    def build_levels(self) -> list[list[Node]]:
        """Return the nodes without their values."""
        return [
            [
                replace(node, id=self.identify(level, node.id), parent=self.identify(level + 1, node.parent))
                for node in row
            ]
            for level, row in enumerate(build_named_levels(self.names, self.amounts))
        ]

    def moves_up(self, level: int, name: str) -> bool:
        """Return whether a hash has no partner on a level."""
        return any(name in row for row in self.names[level + 1 :])

    def identify(self, level: int, name: str) -> str:
        """Return the id of a node. It is its name, except on the levels from which it moves up."""
        return f"{name}-{level}" if self.moves_up(level, name) else name

    def build_header(self, state: State) -> Node:
        """Return the root that the block's header has."""
        return Node("header", "The header's root", state, value=shorten(self.hashes[self.root]))


def shorten(digest: bytes) -> str:
    """Return as much of a hash as a node has room for."""
    return digest.hex()[:SHOWN_DIGITS]


def build_tree(amounts: list[int], leaf: str) -> Tree:
    """Return the tree over some amounts. Raises InvalidInput."""
    if len(amounts) not in SIZES:
        raise InvalidInput("number of amounts", len(amounts), between=(SIZES[0], SIZES[-1]))
    names = name_levels(len(amounts))
    if leaf not in names[0]:
        raise InvalidInput("leaf", leaf, choices=names[0])
    rows = zip(names, compute_levels([str(amount).encode() for amount in amounts]), strict=True)
    hashes: dict[str, bytes] = {name: digest for row in rows for name, digest in zip(*row, strict=True)}
    return Tree(amounts, names, hashes, [name for row in names for name in row if leaf in name])


def read_tree(block: str, leaf: str) -> Tree:
    """Return the tree over the amounts in a text. Raises InvalidInput."""
    return build_tree(read_numbers(block), leaf)
