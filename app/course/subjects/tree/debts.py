"""Leaving customers out of an exchange's list of debts."""

from collections.abc import Iterator
from typing import Annotated

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import join_names
from app.course.lesson import StepInput
from app.course.subjects.picking import toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._merkle import read_tree
from app.figures.model import COMMIT, Caption, Pick, State
from app.figures.tree import Node, TreeFigure
from chain.errors import InvalidInput


class Subject(BaseSubject, frozen=True):
    """The sums of a Merkle sum tree, without its hashes. The learner picks customers to leave out.

    Those who check their entries notice: in a practice step at once, and otherwise after the commit. `listed_debts`
    and `complaints` judge the same list.

    Tags: the caption has `noticed` if a customer's check fails, and otherwise `covered` or `uncovered`.
    """

    debts: str
    """What 2 to 8 customers are owed. They are named A, B, C and so on."""
    checking: str
    """The customers who check their entries, such as `A C D`."""
    reserves: Annotated[int, Meta(ge=0, le=9999)]
    """The coins that the root is compared with."""
    pick: str
    """The input for those who are left out. Its choices are their letters."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        tree = read_tree(self.debts, "A")
        field = moment.get_input(self.pick)
        owed = dict(zip(tree.names[0], tree.amounts, strict=True))
        if not {*field.choices, *self.checking.split()} <= {*owed}:
            sentence = f"'pick' and 'checking' must name customers among {', '.join(owed)}."
            raise InvalidInput(
                "pick and checking", self.checking, f"customers among {', '.join(owed)}", sentence=sentence
            )
        left_out = moment.entries.get(self.pick, "").split()
        listed = {name: 0 if name in left_out else amount for name, amount in owed.items()}
        is_checked = moment.phase != "trying" or moment.step.practice
        alarmed = sorted({*left_out} & {*self.checking.split()}) if is_checked else []
        total = sum(listed.values())
        levels = []
        for level, (names, row) in enumerate(zip(tree.names, tree.build_levels(), strict=True)):
            nodes = []
            for below, node in zip(names, row, strict=True):
                note = "checks" if level == 0 and below in self.checking.split() else ""
                nodes.append(_add_up(replace(node, note=note), below, listed, left_out, alarmed))
            levels.append(tuple(nodes))
        controls = [self._offer(name, owed[name], left_out, field) for name in field.choices]
        caption = self._describe(total, alarmed)
        return TreeFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=tuple(controls),
            focus=COMMIT if len(left_out) == field.most else next(iter(field.choices), COMMIT),
            levels=tuple(reversed(levels)),
            climbs=True,
            header=Node(
                "header", "The reserves", "holds" if total <= self.reserves else "broken", value=str(self.reserves)
            ),
        )

    def _offer(self, name: str, amount: int, left_out: list[str], field: StepInput) -> Pick:
        """Return the control for a customer."""
        is_on = name in left_out
        entry = " ".join(toggle_with_room(field, left_out, name))
        habit = "checks" if name in self.checking.split() else "never checks"
        return Pick(
            id=name, label=f"Leave out {name}, who is owed {amount} and {habit}", sets={self.pick: entry}, is_on=is_on
        )

    def _describe(self, total: int, alarmed: list[str]) -> Caption:
        if alarmed:
            sentence = f"The check fails for {join_names(alarmed)}: the list has 0 instead of the true balance."
            return Caption(sentence, ("noticed",))
        if total > self.reserves:
            sentence = f"The list adds up to {total}, which is {total - self.reserves} more than the reserves."
            return Caption(sentence, ("uncovered",))
        return Caption(f"The list adds up to {total}, and the reserves of {self.reserves} cover that.", ("covered",))


def _add_up(node: Node, below: str, listed: dict[str, int], left_out: list[str], alarmed: list[str]) -> Node:
    """Return a node with the sum of the leaves below it, whose letters ``below`` has."""
    is_changed = any(name in below for name in left_out)
    state: State = "yours" if is_changed else "plain"
    return replace(
        node,
        label=node.label if node.parent else "debts",
        state="broken" if below in alarmed else state,
        value=str(sum(listed[name] for name in below)),
        link=state,
    )
