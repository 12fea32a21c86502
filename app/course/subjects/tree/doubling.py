"""How a Merkle proof grows with its block."""

from collections.abc import Iterator, Sequence
from typing import Final

from app.base.formatting import format_count, plural
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._merkle import shorten
from app.figures.model import COMMIT, Pick
from app.figures.tree import ROOT, Node, Tray, TreeFigure
from chain.crypto.merkle import compute_levels

DOUBLE: Final = "double"
SHOWN_LEVELS: Final = 3
MAX_LEVELS: Final = 10


class Subject(BaseSubject, frozen=True):
    """The top of a real Merkle tree. The learner doubles its payments, and the first one's proof gains a hash.

    Tags: the caption has the number of `payments=`, and that of the `hashes=` in the proof.
    """

    count: str
    """The input for the number of levels below the root, from 3 to at most 10."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.count

    def build(self, moment: Moment) -> TreeFigure:
        most = min(MAX_LEVELS, moment.get_input(self.count).max)
        height = max(SHOWN_LEVELS, min(most, moment.read_number(self.count)))
        # The tree of a smaller block is the left part of the largest one's.
        hashes = moment.remember(self, lambda: compute_levels([str(amount).encode() for amount in range(2**most)]))
        levels: list[tuple[Node, ...]] = [(Node(f"path-{height}", ROOT, "yours", value=shorten(hashes[height][0])),)]
        levels += [_build_pair(hashes[height - depth], height - depth, depth) for depth in range(1, SHOWN_LEVELS)]
        proof = (
            Node(f"slot-{level}", "", "plain", value=shorten(hashes[level][1]), is_sibling=True)
            for level in range(height)
        )
        double = Pick(id=DOUBLE, label="Double the block", sets={self.count: str(height + 1)}, is_in_bar=True)
        payments = format_count(2**height)
        return TreeFigure(
            sentence=f"This tree has {payments} payments. A proof takes {plural(height, 'hash', 'hashes')}.",
            tags=(f"payments={2**height}", f"hashes={height}"),
            controls=(double,) if height < most else (),
            focus=DOUBLE if height < most else COMMIT,
            has_button=height == most,
            levels=tuple(levels),
            climbs=True,
            tray=Tray("Proof", tuple(proof)),
        )


def _build_pair(hashes: Sequence[bytes], level: int, depth: int) -> tuple[Node, ...]:
    """Return the hash on the path and its sibling, each with the number of payments below it."""
    width = 1 / 2**depth
    return tuple(
        Node(
            f"sibling-{level}" if side else f"path-{level}",
            str(2**level),
            "plain" if side else "yours",
            value=shorten(hashes[side]),
            is_sibling=bool(side),
            start=side * width,
            end=(side + 1) * width,
            parent=f"path-{level + 1}",
            link="yours",
        )
        for side in range(2)
    )
