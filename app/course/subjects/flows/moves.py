"""Flows with moves that are yet to come, between which the learner steps in."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.course.subjects.flows import accounts
from app.course.subjects.flows._plan import Arrow
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import Moment
from app.figures.flows import AMOUNT, Flow, FlowsFigure, route_flows
from app.figures.model import State
from chain.errors import InvalidInput

MAX_MOVES: Final = 4


class Move(Arrow, frozen=True):
    """A payment that somebody intends."""

    label: Annotated[str, Meta(min_length=1, max_length=14)]
    """What its arrow says."""


class Subject(accounts.Subject, frozen=True, kw_only=True):
    """Like `accounts`, with a plan as dashed arrows. The learner drags through it, to the moment at which they act."""

    after: str
    """An input with a choice for each move, in the same order. Their labels continue its own: “Lock” “at once”."""
    moves: Annotated[tuple[Move, ...], Meta(min_length=2, max_length=MAX_MOVES)]
    """Each has `from`, `to` and `label`. Once the learner has committed, what really happens takes their place."""

    def iter_inputs(self) -> Iterator[str]:
        yield from super().iter_inputs()
        yield self.after

    def build(self, moment: Moment) -> FlowsFigure:
        figure = super().build(moment)
        _, drag = build_ruler(moment, self.after)
        if len(drag.stops) != len(self.moves):
            raise InvalidInput("moves", len(self.moves), f"one for each choice of '{self.after}'")
        if not moment.is_open:
            return figure
        flows = (self._draw(move, index, is_past=index <= drag.value) for index, move in enumerate(self.moves))
        return replace(
            figure,
            sentence=f"{drag.label} {drag.text}, which is move {drag.value + 1} of {len(self.moves)}.",
            controls=(replace(drag, id=AMOUNT, text=f"{drag.label} {drag.text}"),),
            focus=AMOUNT,
            flows=route_flows(flows, figure.holders),
        )

    def _draw(self, move: Move, index: int, *, is_past: bool) -> Flow:
        ids = {account.name: account.id for account in self.holders}
        if move.source == move.target or not {move.source, move.target} <= {*ids}:
            sentence = f"'from' and 'to' can't be '{move.source}, {move.target}'. They must be two of {', '.join(ids)}."
            raise InvalidInput(
                "from and to", f"{move.source}, {move.target}", f"two of {', '.join(ids)}", sentence=sentence
            )
        state: State = "yours" if is_past else "pending"
        return Flow(f"move {index}", move.label, state, ids[move.source], ids[move.target], shape="unpaid")
