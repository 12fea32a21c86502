"""Rows of drawn parties and things, with lines between them, as a lesson describes them."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, Final

import msgspec
from msgspec import Meta, field
from msgspec.structs import replace

from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import MAX_CARDS
from app.course.subjects.tree._texts import fill, measure
from app.figures.cast import Icon
from app.figures.layers import Card, Ending, Frame, Layers, Link, Shape, connect, spread
from app.figures.model import COMMIT, Control, Drag, Pick, State
from app.figures.tree import TreeFigure
from chain.errors import InvalidInput

MAX_ROWS: Final = 4
TOUCHED: Final = "layers-touched"
"""The entry with the card that was dragged last."""


class Change(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """What a card, a line or the caption shows in some case. A prediction shows none before the commit."""

    picked: str = ""
    """The choices that must be picked."""
    when: str = ""
    """A condition that must hold."""
    text: str = ""
    """A card's note, a line's label, or the caption; with measurements."""
    state: State | None = field(default=None, name="is")
    """Another state."""
    ending: Ending | None = None
    """Another end for a line."""


UNKNOWN: Final = Change(text="?", state="pending")


class Thing(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A card."""

    id: str
    """What lines and claims call it. If it is a choice of `pick`, it can be picked; if it is in `drag`, dragged."""
    label: Annotated[str, Meta(max_length=40)]
    """Its title."""
    note: str = ""
    """A line below that."""
    icon: Icon | None = None
    """As in a cast."""
    shape: Shape = "box"
    """`box`, `pill` or `sack`."""
    dots: Annotated[int, Meta(ge=0, le=5)] = 0
    """Coins to draw on it."""
    state: State = field(default="plain", name="is")
    """Its state at first."""
    changes: tuple[Change, ...] = ()
    """The first one that applies is shown."""


class Line(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A line from a card to one in the next row. Unless one of its changes applies, it has a question mark."""

    source: str = field(name="from")
    target: str = field(name="to")
    changes: tuple[Change, ...] = ()
    label: str | None = None
    """With one, even an empty one, it is known from the start, and has that instead of the question mark."""


class Subject(BaseSubject, frozen=True):
    """Rows of parties and things, of which the learner picks or drags some. Lines show what the picked ones can reach.

    Tags: a card has its `id`.
    """

    rows: Annotated[
        tuple[Annotated[tuple[Thing, ...], Meta(min_length=1, max_length=MAX_CARDS)], ...],
        Meta(min_length=2, max_length=MAX_ROWS),
    ]
    """Two to four, from the top."""
    opening: str
    """The caption, unless one of `says` applies."""
    pick: str = ""
    """The input whose choices are the ids of cards."""
    drag: tuple[str, ...] = ()
    """Inputs that are dragged, each on the card that has its key as the id."""
    says: tuple[Change, ...] = ()
    """Other captions."""
    lines: tuple[Line, ...] = ()
    """Each has `from` and `to`, and `changes` or a `label`."""
    badge: Annotated[str, Meta(max_length=8)] = ""
    """The word on a slip of paper that is put on picked cards."""
    frame: Frame | None = None
    """A border with a `label`, around the rows from `first` to `last`. They count from 0."""
    heading: str = ""
    """What the first row is."""
    footing: str = ""
    """What the last row is."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, *self.drag))

    def build(self, moment: Moment) -> TreeFigure:
        things = {thing.id: thing for row in self.rows for thing in row}
        if not {*self.drag} <= {*things}:
            raise InvalidInput(
                "drag", ", ".join(self.drag), f"inputs whose keys are among {', '.join(things)}", is_key=True
            )
        picked = list_picked(moment, self.pick)
        drags = {key: replace(build_ruler(moment, key)[1], sets={TOUCHED: key}) for key in self.drag}
        controls = (*self._iter_picks(moment, things, picked), *drags.values())
        rows = [
            spread([self._build_card(moment, thing, picked, drags.get(thing.id)) for thing in row]) for row in self.rows
        ]
        links = [_build_link(moment, line, picked) for line in self.lines]
        said = _find_change(moment, self.says, picked)
        return TreeFigure(
            sentence=fill(moment, said.text if said else self.opening),
            controls=controls,
            focus=self._find_focus(moment, picked, controls),
            layers=Layers(rows=connect(rows, links), frame=self.frame, heading=self.heading, footing=self.footing),
        )

    def _iter_picks(self, moment: Moment, things: Mapping[str, Thing], picked: list[str]) -> Iterator[Pick]:
        if not self.pick:
            return
        asked = moment.get_input(self.pick)
        if not asked.choices or not {*asked.choices} <= {*things}:
            raise InvalidInput("pick", self.pick, f"an input whose choices are among {', '.join(things)}", is_key=True)
        for choice, label in asked.labels.items():
            spoken = ", ".join(filter(None, (f"{asked.label}: {label}", fill(moment, things[choice].note))))
            sets = {self.pick: " ".join(toggle_with_room(asked, picked, choice))}
            yield Pick(id=choice, label=spoken, sets=sets, is_on=choice in picked)

    def _find_focus(self, moment: Moment, picked: list[str], controls: Sequence[Control]) -> str:
        """Return the first card until enough are picked, then a handle or the button."""
        if self.pick and len(picked) < moment.get_input(self.pick).most:
            return moment.entries.get(TOUCHED, controls[0].id)
        return moment.entries.get(TOUCHED, next(iter(self.drag), COMMIT))

    def _build_card(self, moment: Moment, thing: Thing, picked: list[str], drag: Drag | None) -> Card:
        change = _find_change(moment, thing.changes, picked) or Change()
        state = change.state or ("yours" if drag or thing.id in picked else thing.state)
        return Card(
            thing.id,
            thing.label,
            state,
            shape=thing.shape,
            icon=thing.icon,
            value=drag.text if drag else "",
            note=fill(moment, change.text or thing.note),
            badge=self.badge if thing.id in picked else "",
            dots=(state,) * thing.dots,
        )


def _build_link(moment: Moment, line: Line, picked: list[str]) -> Link:
    given = UNKNOWN if line.label is None else Change(text=line.label)
    change = _find_change(moment, line.changes, picked) or given
    return Link(line.source, line.target, change.state or "plain", fill(moment, change.text), change.ending or "arrow")


def _find_change(moment: Moment, changes: Sequence[Change], picked: list[str]) -> Change | None:
    for change in changes if moment.shows_outcome else ():
        if {*change.picked.split()} <= {*picked} and (not change.when or measure(moment, change.when)):
            return change
    return None
