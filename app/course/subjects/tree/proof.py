"""Building a Merkle proof."""

from collections.abc import Iterator
from itertools import accumulate, chain

from msgspec.structs import replace

from app.base.formatting import plural
from app.course.playgrounds.exercises import check_proof
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._merkle import UNKNOWN, Tree, read_tree, shorten
from app.figures.model import COMMIT, Pick, State
from app.figures.tree import ROOT, Node, Tray, TreeFigure


class Subject(BaseSubject, frozen=True):
    """The learner picks a hash from each level. The leaf's hash climbs with them, to the header's root or another.

    Tags: once the proof reaches the root, `header` is `holds` or `broken`.
    """

    block: str
    """The amounts of 2 to 8 payments, which are named A, B, C and so on. A hash without a partner moves up."""
    leaf: str
    """The payment to prove."""
    pick: str
    """The input for the proof. Its choices are the hashes beside the path, such as `E` and `GH`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        tree = read_tree(self.block, self.leaf)
        choices = moment.get_input(self.pick).choices
        offered = [
            [name for name in row if name in choices and name not in tree.path and not tree.moves_up(level, name)]
            for level, row in enumerate(tree.names[:-1])
        ]
        picked = moment.entries.get(self.pick, "").split()
        slots = [next((name for name in row if name in picked), "") for row in offered]
        needed = [level for level, name in enumerate(slots) if name or not tree.moves_up(level, tree.path[level])]
        missing = [level for level in needed if not slots[level]]
        used = slots[: min(missing, default=len(slots))] if moment.shows_outcome else []
        path = self._climb(tree, used)
        top = path[-1]
        levels = [
            tuple(path[level] if node.id == path[level].id else _mark_sibling(tree, node, slots) for node in row)
            for level, row in enumerate(tree.build_levels())
        ]
        return TreeFigure(
            sentence=self._describe(tree, path, used),
            controls=tuple(self._iter_controls(offered, slots)),
            focus=next(chain(*offered), COMMIT) if missing else COMMIT,  # moving on by itself would point at answers
            levels=tuple(reversed(levels)),
            climbs=True,
            header=tree.build_header("plain" if top.state == "pending" else top.state),
            tray=Tray("Your proof", tuple(_build_slot(tree, level, slots[level]) for level in needed)),
        )

    def _climb(self, tree: Tree, used: list[str]) -> list[Node]:
        """Return the nodes of the path, as far as the picked hashes compute them. An empty one is a level skipped."""
        amount = tree.amounts[tree.names[0].index(self.leaf)]
        check = check_proof(tree.amounts, self.leaf, amount, " ".join(used))
        reached = dict(check.steps)
        values = [*accumulate(used, lambda value, name: reached.get(name, value), initial=tree.hashes[self.leaf])]
        verdict: State = "holds" if check.is_valid else "broken"
        names = _name_path(tree, used)
        path = []
        for level, row in enumerate(tree.build_levels()):
            node = row[tree.names[level].index(tree.path[level])]
            has_moved_up = level > 0 and names[level] == names[level - 1]
            node = replace(node, label=f"{names[level]} ↑" if has_moved_up else names[level])
            is_root = node.id == tree.root
            if level >= len(values):
                path.append(replace(node, state="pending", value=UNKNOWN, link="pending"))
                continue
            link: State = "yours" if level < len(used) else "pending"
            state = verdict if is_root else "yours"
            path.append(replace(node, state=state, value=shorten(values[level]), link=link))
        return path

    def _iter_controls(self, offered: list[list[str]], slots: list[str]) -> Iterator[Pick]:
        for level, row in enumerate(offered):
            for name in row:
                is_on = name == slots[level]
                proof = (*slots[:level], "" if is_on else name, *slots[level + 1 :])
                yield Pick(id=name, label=f"Hash {name}", sets={self.pick: " ".join(filter(None, proof))}, is_on=is_on)

    def _describe(self, tree: Tree, path: list[Node], used: list[str]) -> str:
        reached = path[len(used)]
        names = _name_path(tree, used)
        if not used:
            return f"Payment {self.leaf} hashes to {reached.value}. Each hash that it meets on its way up is needed."
        if not used[-1]:
            return f"{names[len(used)]} has no partner on its level, and moves up unchanged."
        step = f"{names[len(used) - 1]} and {used[-1]} give {reached.value}"
        if reached.state == "holds":
            return f"{step}: the root in the header."
        if reached.state == "broken":
            return f"{step}, but the header's root is {shorten(tree.hashes[tree.root])}."
        return f"{step}. {plural(len(path) - len(used) - 1, 'level')} to go."


def _name_path(tree: Tree, used: list[str]) -> list[str]:
    """Return the names of the hashes on the path. One that has been computed is named by what went into it."""
    computed = ["".join(sorted(tree.path[0] + "".join(used[:level]))) for level in range(len(used) + 1)]
    names = [*computed, *tree.path[len(computed) :]]
    return [*names[:-1], ROOT]


def _mark_sibling(tree: Tree, node: Node, slots: list[str]) -> Node:
    if node.id not in slots:
        return node
    level = slots.index(node.id) + 1
    parent = tree.identify(level, tree.path[level])
    return replace(node, value=shorten(tree.hashes[node.id]), is_sibling=True, parent=parent, link="yours")


def _build_slot(tree: Tree, level: int, name: str) -> Node:
    if not name:
        return Node(f"slot-{level}", "", "pending")
    return Node(f"slot-{level}", name, "plain", value=shorten(tree.hashes[name]), is_sibling=True)
