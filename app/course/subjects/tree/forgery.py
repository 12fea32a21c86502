"""Forging a leaf of a Merkle tree."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._merkle import Tree, build_tree, read_tree, shorten
from app.figures.model import COMMIT, Pick
from app.figures.tree import Node, TreeFigure
from chain.errors import InvalidInput

IN_VAIN: Final = "in_vain"
"""The entry for a hash that was computed again, and came out the same."""


class Subject(BaseSubject, frozen=True):
    """The learner forges a payment, and computes the hashes above it again. The root then clashes with the header's.

    Tags: a hash that has changed is `yours`, and the one above it `broken`. `header` is `holds` until the root has
    changed too.
    """

    block: str
    """The amounts of 2, 4 or 8 payments, which are named A, B, C and so on."""
    leaf: str
    """The payment to forge."""
    amount: Annotated[int, Meta(ge=0, le=9999)]
    """What it is changed to."""
    count: str
    """The input for the number of hashes that have changed: with 8 payments, from 0 to 4."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.count

    def build(self, moment: Moment) -> TreeFigure:
        true = read_tree(self.block, self.leaf)
        if len(true.amounts).bit_count() > 1:
            raise InvalidInput("number of amounts", len(true.amounts), "2, 4, 8", choices=("2", "4", "8"))
        pairs = zip(true.names[0], true.amounts, strict=True)
        forged = build_tree([self.amount if name == self.leaf else amount for name, amount in pairs], self.leaf)
        if forged.amounts == true.amounts:
            sentence = "The amount must differ from that of the payment."
            raise InvalidInput("amount", self.amount, "another one than the payment has", sentence=sentence)
        changed = true.path[: max(0, moment.read_number(self.count))]
        following = next((name for name in true.path if name not in changed), "")
        rows = (forged if changed else true).build_levels()
        levels = [tuple(_mark(node, true, forged, changed) for node in row) for row in rows]
        controls = (self._build_control(name, following, len(changed)) for row in true.names for name in row)
        return TreeFigure(
            sentence=self._describe(true, forged, changed, moment.entries.get(IN_VAIN, "")),
            controls=tuple(control for control in controls if following and control.id not in changed),
            focus=following or COMMIT,
            levels=tuple(reversed(levels)),
            climbs=True,
            header=true.build_header("holds" if following else "broken"),
        )

    def _build_control(self, name: str, following: str, changed: int) -> Pick:
        label = f"Change payment {name} to {self.amount}" if name == self.leaf else f"Compute hash {name} again"
        sets = {self.count: str(changed + 1), IN_VAIN: ""} if name == following else {IN_VAIN: name}
        return Pick(id=name, label=label, sets=sets)

    def _describe(self, true: Tree, forged: Tree, changed: list[str], in_vain: str) -> str:
        if len(changed) == len(true.path):
            roots = [shorten(tree.hashes[true.root]) for tree in (forged, true)]
            return f"Your tree fits together, but its root is {roots[0]}, and the header's is {roots[1]}."
        if in_vain in true.hashes:
            return f"That gives {shorten(true.hashes[in_vain])} again: what goes into this hash hasn't changed."
        if not changed:
            return "This is the true tree. Each hash follows from what is below it."
        name = changed[-1]
        return f"{name} now hashes to {shorten(forged.hashes[name])}, so the hash above it no longer fits."


def _mark(node: Node, true: Tree, forged: Tree, changed: list[str]) -> Node:
    if node.id in changed:
        is_stale_above = node.id == changed[-1]
        value = shorten(forged.hashes[node.id])
        return replace(node, state="yours", value=value, link="broken" if is_stale_above else "yours")
    is_stale = bool(changed) and node.id in true.path[: len(changed) + 1]
    return replace(node, state="broken" if is_stale else "plain", value=shorten(true.hashes[node.id]))
