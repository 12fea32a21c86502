"""Flows: a few holders, and what passes between them.

The holders stand in a line of ranks, and some in a second lane beside it. A painter lets the line run to the right or
downwards, whichever suits its room.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import Final, Literal, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from app.figures.cast import Cast
from app.figures.model import Figure, Part, State

MAX_HOLDERS: Final = 6
MAX_RANKS: Final = 4
MAX_PILES: Final = 64
GUTTER: Final = 0.5
"""The lane of arrows that pass between the two lanes of holders."""
AMOUNT: Final = "flows-amount"
"""The id of the control that drags an amount."""
Shape = Literal["paid", "unpaid", "allowance"]
"""A broad arrow, a dashed one, or a dashed pipe."""


class Slot(NamedTuple):
    """Where a holder stands, or an arrow bends."""

    rank: int
    lane: float = 0


class Pile(NamedTuple):
    """Some of a holder's coins, drawn as one. A ``faded`` one has gone."""

    label: str
    state: State


class Holder(Part, frozen=True):
    """An account, a contract, or a person without either."""

    slot: Slot
    balance: str = ""
    unit: str = ""
    change: str = ""
    """With its sign; empty if there is none."""
    history: str = ""
    """The earlier balance, and what has changed it besides the arrows: “was 80, fees 0.5”."""
    address: str = ""
    note: str = ""
    piles: tuple[Pile, ...] = ()
    is_chosen: bool = False


class Flow(Part, frozen=True):
    """An arrow between two holders, by their ids. Its label is the amount."""

    source: str
    target: str
    shape: Shape = "paid"
    note: str = ""
    """The word before the amount: “refused”."""
    payments: int = 0
    """How many it adds up. A coin travels along it whenever this changes."""
    bends: tuple[Slot, ...] = ()
    shift: float = 0
    """How far it runs beside the middle of its holders, as a share of their size, to make room for other arrows."""


class Piece(Part, frozen=True):
    """An unspent output, or a stretch of a bar. Its label is the amount."""

    size: int
    note: str = ""


class Spending(Struct, frozen=True, kw_only=True):
    """A transaction that uses up whole outputs, and divides their sum anew."""

    heading: str
    unspent: tuple[Piece, ...]
    """What there is to pick from."""
    inputs: tuple[Piece, ...]
    outputs: tuple[Piece, ...]
    """The price, the change and the fee, which are also the figure's holders. ``AMOUNT`` runs along the last two."""
    space: tuple[Piece, ...] = ()
    """The parts of its size, if that matters."""
    cost: str = ""
    """That size and its fee rate, in words."""


class FlowsFigure(Figure, frozen=True, kw_only=True, tag="flows"):
    """Holders, and either arrows between them or the transaction that pays them."""

    holders: tuple[Holder, ...]
    flows: tuple[Flow, ...] = ()
    spending: Spending | None = None
    cast: Cast | None = None
    """Takes the place of all the rest."""


def route_flows(flows: Iterable[Flow], holders: Sequence[Holder]) -> tuple[Flow, ...]:
    """Return arrows with the bends and shifts that keep them clear of the holders and of each other."""
    slots = {holder.id: holder.slot for holder in holders}
    tracks = defaultdict[object, list[Flow]](list)
    for flow in flows:
        bends = _find_bends(slots[flow.source], slots[flow.target], set(slots.values()))
        track = GUTTER if len(bends) > 1 else frozenset((flow.source, flow.target))
        tracks[track].append(replace(flow, bends=bends))
    return tuple(
        replace(flow, shift=(index + 0.5) / len(sharing) - 0.5)
        for sharing in tracks.values()
        for index, flow in enumerate(sharing)
    )


def _find_bends(source: Slot, target: Slot, taken: set[Slot]) -> tuple[Slot, ...]:
    if abs(source.rank - target.rank) + abs(source.lane - target.lane) == 1:
        return ()
    inner, outer = sorted((source, target), key=lambda slot: slot.lane)
    passed = range(inner.rank, outer.rank, 1 if inner.rank < outer.rank else -1)
    if inner.lane != outer.lane and not any(Slot(rank, outer.lane) in taken for rank in passed):
        return (Slot(inner.rank, outer.lane),)
    return Slot(source.rank, GUTTER), Slot(target.rank, GUTTER)
