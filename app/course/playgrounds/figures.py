"""What a playground shows: a figure if it has one, and the lines of output that the figure leaves to say."""

from collections.abc import Callable, Mapping, Sequence
from typing import Final

from msgspec.structs import replace

from app.base.text import clean
from app.course.playgrounds import exercises
from app.course.playgrounds.fields import OutputLine, Values, read_number
from app.course.playgrounds.playground import MAX_NONCE, MAX_ZEROS, Playground, build_levels, hash_in_run, split_leaves
from app.figures.hash import Digest, HashFigure, build_mined_digest, format_bits, mark_flipped
from app.figures.model import Figure, Part
from app.figures.tree import (
    SHOWN_DIGITS,
    Node,
    Tray,
    TreeFigure,
    build_named_levels,
    build_path_figure,
    identify_leaf,
    read_leaf,
)

LEAVES_SHOWN: Final = 8
LEAF_LETTERS: Final = 8
Lines = Mapping[str, OutputLine]
"""The output by label."""


def _build_avalanche(values: Values, _: Lines) -> Figure:
    first = hash_in_run(values, values["text"])
    second = hash_in_run(values, values["other"])
    digests = (
        Digest("original", "Hash", "plain", first.hex(), format_bits(first)),
        Digest("hash", "Other hash", "yours", second.hex(), mark_flipped(second, first)),
    )
    return HashFigure(sentence="A dot is a bit that differs.", digests=digests)


def _build_nonce(values: Values, _: Lines) -> Figure:
    text = f"{values['text']}{read_number(values['nonce'], 0, MAX_NONCE)}"
    mined = build_mined_digest("Hash of", hash_in_run(values, text), read_number(values["zeros"], 0, MAX_ZEROS))
    return HashFigure(sentence="A cross is a bit that should be zero.", digests=(replace(mined, text=clean(text, 80)),))


def _build_descent(sentence: str, nodes: Sequence[Node]) -> Figure:
    """Return a tree in which each node follows from the one before it."""
    parents = ("", *(node.id for node in nodes))
    levels = tuple((replace(node, parent=parent),) for node, parent in zip(nodes, parents, strict=False))
    return TreeFigure(sentence=sentence, levels=levels, climbs=False)


def _build_node(lines: Lines, label: str, via: str = "") -> Node:
    return Node(label.replace(" ", "-"), label, "plain", value=lines[label].text, via=via)


def _build_signature(_: Values, lines: Lines) -> Figure:
    verdict = _build_node(lines, "verdict", "with the public key, anyone can check it against the shown words")
    nodes = (
        _build_node(lines, "address"),
        _build_node(lines, "public key", "is a hash of the"),
        _build_node(lines, "signature", "whose private key has turned the signed words into a"),
        replace(verdict, state="holds" if lines["verdict"].tone == "good" else "broken"),
    )
    return _build_descent("The private key makes a signature; the public key is enough to check it.", nodes)


def _build_keys(_: Values, lines: Lines) -> Figure | None:
    if "problem" in lines:
        return None
    words = enumerate(lines["2 words"].text.split(), 1)
    phrase = tuple(Part(f"word-{number}", word, "plain") for number, word in words)
    nodes = (
        Node("phrase", "2 words", "yours", words=phrase),
        _build_node(lines, "3 seed", "2048 rounds of PBKDF2 over words and passphrase (BIP-39)"),
        _build_node(lines, "4 key", "one HMAC for each step of the path (SLIP-0010)"),
        _build_node(lines, "5 public", "one way only"),
        replace(_build_node(lines, "6 address", "its hash, with a checksum"), state="holds"),
    )
    return _build_descent("The words, the keys and the address are computed from the entropy.", nodes)


def _build_merkle(values: Values, lines: Lines) -> Figure | None:
    leaves = split_leaves(values["leaves"])
    if not leaves:
        return None
    leaf = read_number(values["place"], 1, len(leaves)) - 1
    first = leaf // LEAVES_SHOWN * LEAVES_SHOWN
    window = range(first, min(first + LEAVES_SHOWN, len(leaves)))
    tree = build_path_figure(build_levels(values["leaves"]), leaf, window)
    named = (replace(node, note=clean(leaves[read_leaf(node.id)], LEAF_LETTERS)) for node in tree.levels[-1])
    proof = tuple(
        Node(f"proof-{label}", f"{label}:", "plain", value=line.text[:SHOWN_DIGITS], is_sibling=True)
        for label, line in lines.items()
        if label.isdecimal()
    )
    return replace(
        tree,
        sentence="A leaf and the hashes of its proof lead to the root.",
        controls=tuple(replace(pick, sets={"place": str(read_leaf(pick.id) + 1)}) for pick in tree.controls),
        focus=identify_leaf(leaf),
        levels=(*tree.levels[:-1], tuple(named)),
        tray=Tray("Proof", proof) if proof else None,
    )


def _build_proof(values: Values, _: Lines) -> Figure | None:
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


_BUILDERS: Final[dict[str, Callable[[Values, Lines], Figure | None]]] = {
    "hash": _build_avalanche,
    "nonce": _build_nonce,
    "sign": _build_signature,
    "merkle": _build_merkle,
    "keys": _build_keys,
    "prove": _build_proof,
}


def build_output(playground: Playground, values: Values) -> tuple[list[OutputLine], list[Figure]]:
    """Return the lines and the figure of a playground for its fields."""
    output = [line._replace(text=line.shown or line.text) for line in playground.compute(values)]
    lines = {line.label.strip(): line for line in output}
    figure = _BUILDERS[playground.key](values, lines) if playground.key in _BUILDERS else None
    return [line for line in output if line.label.strip() not in playground.drawn], [figure] if figure else []
