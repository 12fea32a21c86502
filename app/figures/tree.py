"""The figure ``tree``: hashes that climb to a root, or keys that descend from a secret."""

from collections.abc import Sequence
from typing import Final

import msgspec

from app.figures.model import Figure, Part, State

ROOT: Final = "root"
"""The label of a Merkle tree's top."""


class Node(Part, frozen=True, kw_only=True):
    """A hash or a key."""

    value: str = ""
    """Empty if it is unknown."""
    words: tuple[Part, ...] = ()
    """A recovery phrase, instead of a value."""
    note: str = ""
    """An amount, or what else there is to say about it."""
    is_sibling: bool = False
    """Whether it belongs to a proof."""
    start: float = 0
    end: float = 1
    """Its edges, as shares of the figure's width."""
    parent: str = ""
    """The node in the level above to which it is linked."""
    link: State = "plain"
    """``plain`` unless a value travels along that link, or is about to."""
    via: str = ""
    """What that link does."""


class Tray(msgspec.Struct, frozen=True):
    """A row below the tree: the hashes of a proof, or what there is to choose from."""

    label: str
    nodes: tuple[Node, ...]
    is_verbatim: bool = True
    """Whether the labels of its nodes must not be translated."""


class TreeFigure(Figure, frozen=True, kw_only=True, tag="tree"):
    """Levels of nodes, from the top."""

    levels: tuple[tuple[Node, ...], ...]
    climbs: bool
    """Whether values travel up, as hashes do. Otherwise, each level follows from the one above. It is a row of
    cards if it has several nodes, and a text field if its node has a ``Type``."""
    header: Node | None = None
    """What the root is compared with."""
    tray: Tray | None = None


def build_named_levels(names: Sequence[Sequence[str]], amounts: Sequence[int]) -> list[list[Node]]:
    """Return the nodes of a Merkle tree whose names list the leaves below them, such as ``AB``. Leaves come first."""
    positions = {leaf: index for index, leaf in enumerate(names[0])}

    def build_node(level: int, index: int, name: str) -> Node:
        above = names[level + 1][index // 2] if level + 1 < len(names) else ""
        return Node(
            name,
            name if above else ROOT,
            "plain",
            note="" if level else str(amounts[index]),
            start=positions[name[0]] / len(positions),
            end=(positions[name[-1]] + 1) / len(positions),
            parent=above,
        )

    return [[build_node(level, index, name) for index, name in enumerate(row)] for level, row in enumerate(names)]
