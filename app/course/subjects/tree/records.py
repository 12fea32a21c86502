"""What a chain records, beside what is so outside it."""

from collections.abc import Iterator
from typing import Annotated, Final, Literal

import msgspec
from msgspec import Meta, field
from msgspec.structs import replace

from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import MAX_CARDS, chain_levels, find_chosen
from app.course.subjects.tree._texts import Sentence, fill, measure
from app.figures.model import COMMIT, Pick
from app.figures.tree import Node, TreeFigure
from chain.errors import InvalidInput

MAX_ROWS: Final = 3


class Change(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What a card shows while a condition holds."""

    when: str
    """The condition."""
    value: str = ""
    """Another value."""
    note: str = ""
    """Another note."""
    state: Literal["", "holds", "broken", "pending", "faded"] = field(default="", name="is")
    """`holds`, `broken`, `pending` or `faded`."""


class Card(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A record, or a fact."""

    label: Annotated[str, Meta(min_length=1, max_length=24)]
    """Its title."""
    value: str
    """What it says, with measurements."""
    note: str = ""
    """A line below that, likewise."""
    choice: str = ""
    """The key of the choice that picking it makes."""
    changes: tuple[Change, ...] = ()
    """The first one whose condition holds applies."""


class Row(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Cards of one sort."""

    cards: Annotated[tuple[Card, ...], Meta(min_length=2, max_length=MAX_CARDS)]
    """Two to five."""
    via: Annotated[str, Meta(max_length=56)] = ""
    """The words on the arrow from the row above."""
    pick: str = ""
    """The input that picking a card fills."""
    by_name: bool = False
    """Whether its cards are sorted by their texts, so that dice which draw those shuffle them."""


class Subject(BaseSubject, frozen=True):
    """Rows of cards that set a contract's records beside facts that no chain can see. The learner picks cards.

    Records are measurements, such as `read`. Facts are the lesson's own texts and dice.

    Tags: the cards are `card-0-0` and so on, by row and position. `change=` has the number of the change that applies,
    from 1.
    """

    rows: Annotated[tuple[Row, ...], Meta(min_length=1, max_length=MAX_ROWS)]
    """Up to three."""
    says: Annotated[tuple[Sentence, ...], Meta(min_length=1)]
    """The first one that applies is shown, or else the last."""

    def iter_inputs(self) -> Iterator[str]:
        yield from (row.pick for row in self.rows if row.pick)

    def build(self, moment: Moment) -> TreeFigure:
        levels = []
        controls = []
        focus = ""
        for index, row in enumerate(self.rows):
            cards = sorted(row.cards, key=lambda card: (card.label, card.value)) if row.by_name else row.cards
            pairs = [(f"card-{index}-{position}", card) for position, card in enumerate(cards)]
            levels.append([_build_node(moment, row, card, card_id) for card_id, card in pairs])
            picks = [_build_pick(moment, row, card, card_id) for card_id, card in pairs if card.choice]
            controls += picks
            if picks and not (focus or find_chosen(moment, row.pick)):
                focus = picks[0].id
        sentence = next((said for said in self.says if not said.when or measure(moment, said.when)), self.says[-1])
        return TreeFigure(
            sentence=fill(moment, sentence.text),
            controls=tuple(controls),
            focus=focus or COMMIT,
            levels=chain_levels(levels),
            climbs=False,
        )


def _build_node(moment: Moment, row: Row, card: Card, card_id: str) -> Node:
    is_picked = bool(card.choice) and card.choice == find_chosen(moment, row.pick)
    applying = ((number, change) for number, change in enumerate(card.changes, 1) if measure(moment, change.when))
    number, change = next(applying, (0, Change("")))
    node = Node(
        card_id,
        card.label,
        "yours" if is_picked else "plain",
        value=fill(moment, change.value or card.value),
        note=fill(moment, change.note or card.note),
        via=row.via,
        is_verbatim=False,
        tags=(f"change={number}",) if number else (),
    )
    return replace(node, state=change.state) if change.state else node


def _build_pick(moment: Moment, row: Row, card: Card, card_id: str) -> Pick:
    asked = moment.get_input(row.pick)
    if card.choice not in asked.choices or asked.takes_several:
        raise InvalidInput("choice", card.choice, f"a single one of {', '.join(asked.choices)}")
    label = f"{asked.label}: {asked.labels[card.choice]}"
    return Pick(
        id=card_id, label=label, sets={row.pick: card.choice}, is_on=card.choice == find_chosen(moment, row.pick)
    )
