"""One Merkle proof for several payments."""

from collections.abc import Iterator

from msgspec.structs import replace

from app.base.formatting import join_names
from app.course.measurements.puzzles import measure_joint_proof
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._merkle import Tree, read_tree, shorten
from app.figures.model import Pick
from app.figures.tree import Node, TreeFigure
from chain.errors import InvalidInput


class Subject(BaseSubject, frozen=True):
    """The learner picks the hashes that prove several payments at once. The outcome shows those that are needed."""

    block: str
    """The amounts of 4 or 8 payments, which are named A, B, C and so on."""
    leaves: str
    """The payments to prove, such as `B G`."""
    pick: str
    """The input for the proof. Its choices are hashes, such as `E` and `GH`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        known = self.leaves.split()
        tree = moment.remember("joint proof", lambda: read_tree(self.block, next(iter(known), "")))
        if len(tree.amounts) not in (4, 8):
            raise InvalidInput("number of amounts", len(tree.amounts), "4, 8", choices=("4", "8"))
        field = moment.get_input(self.pick)
        picked = list_picked(moment, self.pick)
        picks = [
            Pick(
                id=name,
                label=f"Hash {name}",
                sets={self.pick: " ".join(toggle_with_room(field, picked, name))},
                is_on=name in picked,
            )
            for name in field.choices
            if name not in known
        ]
        sent = picked
        computed = known
        sentence = f"The phone has {join_names(known)}. You send {join_names(picked or ['nothing yet'])}."
        if moment.shows_outcome:
            sent = measure_joint_proof(moment.probe, self.leaves, len(tree.amounts)).split()
            computed = [name for name in tree.hashes if {*name} & {*known}]
            sentence = f"From {join_names(known)}, the phone climbs to the root with {join_names(sent)}."
        levels = [tuple(_mark(tree, node, computed, sent) for node in row) for row in tree.build_levels()]
        return TreeFigure(
            sentence=sentence,
            controls=tuple(picks),
            focus=picks[0].id,
            levels=tuple(reversed(levels)),
            climbs=True,
            header=tree.build_header("plain"),
        )


def _mark(tree: Tree, node: Node, computed: list[str], sent: list[str]) -> Node:
    value = shorten(tree.hashes[node.id])
    if node.id in computed:
        return replace(node, state="yours", value=value)
    return replace(node, value=value, is_sibling=True) if node.id in sent else node
