"""The figures below the output of some playgrounds."""

from collections.abc import Callable
from typing import Final

from msgspec.structs import replace

from app.course.playgrounds import exercises
from app.course.playgrounds.fields import Values, read_number
from app.course.playgrounds.playground import MAX_NONCE, MAX_ZEROS, hash_in_run
from app.figures.hash import Digest, HashFigure, build_mined_digest, format_bits, mark_flipped
from app.figures.model import Figure
from app.figures.tree import Node, TreeFigure, build_named_levels


def _build_avalanche(values: Values) -> Figure:
    first = hash_in_run(values, values["text"])
    second = hash_in_run(values, values["other"])
    digests = (
        Digest("original", "Text", "plain", first.hex(), format_bits(first)),
        Digest("hash", "Other text", "yours", second.hex(), mark_flipped(second, first)),
    )
    return HashFigure(sentence="A dot is a bit that differs.", digests=digests)


def _build_nonce(values: Values) -> Figure:
    digest = hash_in_run(values, f"{values['text']}{read_number(values['nonce'], 0, MAX_NONCE)}")
    mined = build_mined_digest("Its hash", digest, read_number(values["zeros"], 0, MAX_ZEROS))
    return HashFigure(sentence="A cross is a bit that should be zero.", digests=(mined,))


def _build_proof(values: Values) -> Figure | None:
    amounts = exercises.read_numbers(values["block"])
    if not amounts:
        return None
    leaf = values["leaf"].strip().upper()
    siblings = exercises.split_siblings(values["siblings"])

    def mark(node: Node) -> Node:
        if not node.parent:
            return node
        return replace(node, state="yours" if node.id == leaf else "plain", is_sibling=node.id in siblings)

    levels = build_named_levels(exercises.name_levels(len(amounts)), amounts)
    marked = tuple(tuple(map(mark, level)) for level in reversed(levels))
    return TreeFigure(sentence="Each hash is named by the leaves below it.", levels=marked, climbs=True)


_BUILDERS: Final[dict[str, Callable[[Values], Figure | None]]] = {
    "hash": _build_avalanche,
    "nonce": _build_nonce,
    "prove": _build_proof,
}


def list_playground_figures(key: str, values: Values) -> list[Figure]:
    """Return the figure of a playground for its fields, if it has one."""
    figure = _BUILDERS[key](values) if key in _BUILDERS else None
    return [figure] if figure else []
