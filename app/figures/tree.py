"""The figure ``tree``: hashes that climb to a root, keys that descend from a secret, or layers of things."""

from collections.abc import Iterator, Sequence
from typing import Final

import msgspec

from app.figures.layers import Layers
from app.figures.model import Figure, Part, Pick, State
from app.figures.ruler import Ruler

ROOT: Final = "root"
"""The label of a Merkle tree's top."""
SHOWN_DIGITS: Final = 4
Levels = tuple[tuple[str, ...], ...]
"""The hashes of a Merkle tree as text, leaves first."""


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
    is_verbatim: bool = True
    """False if its value is ordinary words, which a browser may translate."""


class Tray(msgspec.Struct, frozen=True):
    """A row below the tree: the hashes of a proof, or what there is to choose from."""

    label: str
    nodes: tuple[Node, ...]
    is_verbatim: bool = True
    """Whether the labels of its nodes must not be translated."""


class TreeFigure(Figure, frozen=True, kw_only=True, tag="tree"):
    """Levels of nodes, from the top."""

    levels: tuple[tuple[Node, ...], ...] = ()
    climbs: bool = False
    """Whether values travel up, as hashes do. Otherwise, each level follows from the one above. It is a row of
    cards if it has several nodes, and a text field if its node has a ``Type``."""
    header: Node | None = None
    """What the root is compared with."""
    tray: Tray | None = None
    ruler: Ruler | None = None
    layers: Layers | None = None
    """They take the place of all the rest."""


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


def _name_node(level: int, index: int) -> str:
    return f"{level}/{index}"


def identify_leaf(leaf: int) -> str:
    """Return the id of a leaf in ``build_path_figure``."""
    return _name_node(0, leaf)


def read_leaf(part_id: str) -> int:
    """Return the index of the leaf with an id."""
    return int(part_id.partition("/")[2])


def build_path_figure(levels: Levels, leaf: int, window: range) -> TreeFigure:
    """Return the tree over some leaves, which can be picked. Above it, only one's path and its siblings go on."""
    rows = [tuple(_iter_nodes(levels, level, leaf, window)) for level in range(len(levels))]
    controls = tuple(Pick(id=node.id, label=node.value) for node in rows[0])
    return TreeFigure(sentence="", controls=controls, levels=tuple(reversed(rows)), climbs=True)


def _iter_nodes(levels: Levels, level: int, leaf: int, window: range) -> Iterator[Node]:
    on_path = leaf >> level
    for index, (start, end) in _lay_out_level(level, on_path, window).items():
        if index < len(levels[level]):
            yield Node(
                _name_node(level, index),
                "",
                "yours" if index == on_path else "plain",
                value=levels[level][index][:SHOWN_DIGITS],
                is_sibling=index == on_path ^ 1,
                start=start,
                end=end,
                parent=_name_node(level + 1, index // 2),
                link="yours" if index // 2 == on_path // 2 else "plain",
            )


def _lay_out_level(level: int, on_path: int, window: range) -> dict[int, tuple[float, float]]:
    """Return the edges of a level's nodes. Once a single node covers the window, its sibling stands beside it."""
    leaves = 1 << level
    if leaves >= len(window):
        return {on_path: (1 / 3, 2 / 3), on_path ^ 1: (0, 1 / 3) if on_path % 2 else (2 / 3, 1)}
    share = leaves / len(window)
    indices = range(window.start >> level, (window[-1] >> level) + 1)
    return {index: (number * share, min(1, (number + 1) * share)) for number, index in enumerate(indices)}
