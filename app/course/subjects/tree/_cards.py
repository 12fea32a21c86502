"""The inputs of a tree that descends: rows of cards to pick from, and text fields."""

from collections.abc import Iterable, Sequence
from typing import Final

from msgspec.structs import replace

from app.course.subjects.subject import Moment
from app.figures.model import Pick, Type
from app.figures.tree import Node
from chain.errors import InvalidInput

MAX_CARDS: Final = 5


def find_chosen(moment: Moment, key: str) -> str:
    """Return the key of an input's picked choice; empty if there is none."""
    entry = moment.entries.get(key, "")
    return entry if entry in moment.get_input(key).choices else ""


def list_cards(moment: Moment, key: str, via: str) -> list[tuple[Node, str]]:
    """Return a card for each choice of an input, and what it stands for. Raises InvalidInput."""
    field = moment.get_input(key)
    if not 2 <= len(field.choices) <= MAX_CARDS:
        raise InvalidInput("input", key, f"one with 2 to {MAX_CARDS} choices")
    chosen = find_chosen(moment, key)
    return [
        (Node(f"{key}-{choice}", label, "yours" if choice == chosen else "plain", via=via), field.meanings[choice])
        for choice, label in field.labels.items()
    ]


def build_picks(moment: Moment, key: str) -> list[Pick]:
    """Return the controls of those cards."""
    field = moment.get_input(key)
    chosen = find_chosen(moment, key)
    return [
        Pick(id=f"{key}-{choice}", label=f"{field.label}: {label}", sets={key: choice}, is_on=choice == chosen)
        for choice, label in field.labels.items()
    ]


def build_text_field(moment: Moment, key: str) -> tuple[Node, Type]:
    """Return the node in which an input is typed, and its control. Raises InvalidInput."""
    field = moment.get_input(key)
    if not field.letters:
        raise InvalidInput("input", key, "one with 'letters'")
    text = moment.entries.get(key, "")
    control = Type(id=key, label=field.label, key=key, value=text, letters=field.letters)
    return Node(key, field.label, "yours", value=text), control


def chain_levels(levels: Iterable[Sequence[Node]]) -> tuple[tuple[Node, ...], ...]:
    """Return levels of which each follows from the one above."""
    chained: list[tuple[Node, ...]] = []
    for level in levels:
        parent = chained[-1][0].id if chained else ""
        chained.append(tuple(replace(node, parent=parent) for node in level))
    return tuple(chained)
