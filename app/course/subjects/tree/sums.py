"""A made-up customer with a negative balance in an exchange's list of debts, and who gets to see it."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import join_names
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._merkle import Tree, read_tree
from app.figures.model import COMMIT, Pick, State
from app.figures.tree import Node, TreeFigure
from chain.errors import InvalidInput

VIEWER: Final = "sums-viewer"
"""The entry for the customer whose proof is shown."""
CUSTOMERS: Final = 8


class Subject(BaseSubject, frozen=True):
    """The sums of a Merkle sum tree with a negative entry. A customer's proof has the sums beside their own path.

    With `drag`, the learner sets that entry, and taps customers to see their proofs. With `pick`, the learner picks
    the customers whose proofs have a negative sum.

    Tags: the caption has `covered` or `uncovered`. After a pick is committed, the customers with a negative sum in
    their proofs have `alarmed`, and also `picked` if they were.
    """

    debts: str
    """What eight customers are owed, with 0 for the made-up one. They are named A to H."""
    fake: str
    """The letter of the made-up customer."""
    reserves: Annotated[int, Meta(ge=0, le=9999)]
    """The coins that the root is compared with."""
    drag: str = ""
    """The input for how far the entry is below zero. Without one, it is just enough."""
    pick: str = ""
    """An input for several customers, whose choices are their letters."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag or self.pick

    def build(self, moment: Moment) -> TreeFigure:
        tree = read_tree(self.debts, self.fake)
        if len(tree.amounts) != CUSTOMERS:
            raise InvalidInput("debts", self.debts, f"{CUSTOMERS} numbers")
        hidden = moment.read_number(self.drag) if self.drag else sum(tree.amounts) - self.reserves
        listed = dict(zip(tree.names[0], tree.amounts, strict=True)) | {self.fake: -hidden}
        books = _List(tree, listed, self.fake)
        is_covered = books.add_up(tree.root) <= self.reserves
        figure = self._build_proof(moment, books) if self.drag else self._build_alarms(moment, books)
        return replace(
            figure,
            tags=("covered" if is_covered else "uncovered",),
            header=Node("header", "The reserves", "holds" if is_covered else "broken", value=str(self.reserves)),
        )

    def _build_proof(self, moment: Moment, books: _List) -> TreeFigure:
        viewer = moment.entries.get(VIEWER, books.customers[0])
        ruler, drag = build_ruler(moment, self.drag)
        drag = replace(drag, value=drag.most - drag.value, stops=drag.stops[::-1])  # the entry is the negated input
        text = _format(books.listed[self.fake])
        picks = [
            Pick(id=name, label=f"Show the proof of {name}", sets={VIEWER: name}, is_on=name == viewer)
            for name in books.customers
        ]
        proof = books.list_proof(viewer)
        sums = join_names([f"{name} ({_format(books.add_up(name))})" for name in proof])
        return TreeFigure(
            sentence=f"{viewer}'s own entry is right. To reach the top, {viewer} is shown only {sums}.",
            controls=(replace(drag, text=text), *picks),
            focus=drag.id,
            levels=books.build_levels([viewer], proof, []),
            climbs=True,
            ruler=replace(ruler, text=text, position=drag.value),
        )

    def _build_alarms(self, moment: Moment, books: _List) -> TreeFigure:
        asked = moment.get_input(self.pick)
        picked = list_picked(moment, self.pick)
        picks = [
            Pick(
                id=name,
                label=f"{name}, who is owed {books.listed[name]}",
                sets={self.pick: " ".join(toggle(asked, picked, name))},
                is_on=name in picked,
            )
            for name in books.customers
        ]
        alarmed = books.list_alarmed() if moment.shows_outcome else []
        sentence = f"You have picked {join_names(picked)}." if picked else f"Customer {self.fake} is made up."
        negative = [name for row in books.tree.names for name in row if alarmed and books.add_up(name) < 0]
        if alarmed:
            sentence = " ".join(map(books.describe_viewers, negative))
        return TreeFigure(
            sentence=sentence,
            controls=tuple(picks),
            focus=picks[0].id if moment.is_open else COMMIT,
            levels=books.build_levels(picked, negative, alarmed),
            climbs=True,
        )


@dataclass(frozen=True)
class _List:
    """The list as it is published. A node's name has the letters of the customers below it."""

    tree: Tree
    listed: dict[str, int]
    fake: str

    @property
    def customers(self) -> list[str]:
        return [name for name in self.listed if name != self.fake]

    def add_up(self, name: str) -> int:
        return sum(self.listed[letter] for letter in name)

    def list_proof(self, customer: str) -> list[str]:
        """Return the nodes beside a customer's path, from below."""
        index = self.tree.names[0].index(customer)
        return [row[(index >> level) ^ 1] for level, row in enumerate(self.tree.names[:-1])]

    def describe_viewers(self, name: str) -> str:
        viewers = [customer for customer in self.customers if name in self.list_proof(customer)]
        return f"{name} ({_format(self.add_up(name))}) is shown to {join_names(viewers)}."

    def list_alarmed(self) -> list[str]:
        return [name for name in self.customers if min(map(self.add_up, self.list_proof(name))) < 0]

    def build_levels(self, picked: list[str], marked: list[str], alarmed: list[str]) -> tuple[tuple[Node, ...], ...]:
        """Return the tree from the top. If a single proof is ``marked``, its path is lit."""
        has_path = bool(marked) and not alarmed
        notes = dict.fromkeys(alarmed, "alarm") | {self.fake: "fake"}

        def build_node(node: Node) -> Node:
            name = node.id
            is_lit = name in picked or (has_path and picked[0] in name)
            state: State = "yours" if is_lit else "plain"
            tags = ("alarmed", "picked") if name in picked else ("alarmed",)
            return replace(
                node,
                label=node.label if node.parent else "debts",
                state="broken" if name in marked and self.add_up(name) < 0 else state,
                value=_format(self.add_up(name)),
                note=notes.get(name, ""),
                is_sibling=name in marked and self.add_up(name) >= 0,
                link="yours" if has_path and (is_lit or name in marked) else "plain",
                tags=tags if name in alarmed else (),
            )

        return tuple(tuple(map(build_node, row)) for row in reversed(self.tree.build_levels()))


def _format(number: int) -> str:
    return str(number).replace("-", "−")
