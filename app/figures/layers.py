"""A tree whose branches may join again: layers of drawn things, and lines from each layer down to the next."""

from collections.abc import Iterable, Sequence
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from app.figures.cast import Icon
from app.figures.model import Part, State
from chain.errors import InvalidInput

Shape = Literal["box", "pill", "sack", "hall", "bar"]
Ending = Literal["line", "arrow", "blocked", "none"]
"""How a link is drawn. With ``none``, only its label stands between the two cards, and a terminal leaves it out."""


class Stretch(Part, frozen=True):
    """A piece of a bar."""

    share: float


class Card(Part, frozen=True, kw_only=True):
    """A thing or a party. If a ``Drag`` has its id, it has a handle."""

    shape: Shape = "box"
    icon: Icon | None = None
    value: str = ""
    note: str = ""
    badge: str = ""
    """A slip of paper that has been put on it."""
    dots: tuple[State, ...] = ()
    """Its value as things to count."""
    stretches: tuple[Stretch, ...] = ()
    """What fills a bar, from the left."""
    start: float = 0
    end: float = 1
    """Its edges, as shares of the figure's width."""

    @property
    def middle(self) -> float:
        return (self.start + self.end) / 2


class Link(Struct, frozen=True):
    """A line from a card to one in the next layer, by their ids."""

    source: str
    target: str
    state: State = "plain"
    label: str = ""
    ending: Ending = "line"
    top: float = 0
    bottom: float = 0
    """Where its ends are, as shares of the figure's width."""


class Layer(Struct, frozen=True):
    """A row of cards, and the links that come down to it."""

    cards: tuple[Card, ...]
    links: tuple[Link, ...] = ()


class Frame(Struct, frozen=True):
    """A border around the layers from ``first`` to ``last``, such as those that are on the chain."""

    label: str
    first: int
    last: int
    state: State = "holds"


class Layers(Struct, frozen=True, kw_only=True):
    """The whole drawing, from the top."""

    rows: tuple[Layer, ...]
    frame: Frame | None = None
    heading: str = ""
    footing: str = ""
    """What the first layer is, and the last."""


def spread(cards: Sequence[Card], columns: int = 0) -> list[Card]:
    """Return cards side by side. If there are more ``columns`` than cards, they stand in the middle."""
    columns = max(columns, len(cards))
    margin = (columns - len(cards)) / 2
    return [
        replace(card, start=(margin + index) / columns, end=(margin + index + 1) / columns)
        for index, card in enumerate(cards)
    ]


def connect(rows: Sequence[Sequence[Card]], links: Iterable[Link]) -> tuple[Layer, ...]:
    """Return rows of spread cards as layers, each with its links in position. Raises InvalidInput."""
    cards = {card.id: card for row in rows for card in row}
    depths = {card.id: depth for depth, row in enumerate(rows) for card in row}
    incoming: list[list[Link]] = [[] for _ in rows]
    for link in links:
        if link.source not in depths or depths.get(link.target) != depths[link.source] + 1:
            raise InvalidInput("link", f"{link.source} to {link.target}", "one from a card to a card in the next row")
        incoming[depths[link.target]].append(_position(link, cards[link.source], cards[link.target]))
    return tuple(Layer(tuple(row), tuple(own)) for row, own in zip(rows, incoming, strict=True))


def _position(link: Link, source: Card, target: Card) -> Link:
    """Return a link from middle to middle; or straight down, if one card spans the other."""
    narrow, wide = sorted((source, target), key=lambda card: card.end - card.start)
    if wide.start <= narrow.start and narrow.end <= wide.end:
        return replace(link, top=narrow.middle, bottom=narrow.middle)
    return replace(link, top=source.middle, bottom=target.middle)
