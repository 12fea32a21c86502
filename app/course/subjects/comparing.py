"""What the figures share on which a lesson sets out some cases side by side, for the learner to judge."""

from collections.abc import Iterator, Mapping
from typing import Annotated

from msgspec import Meta

from app.base.formatting import join_names
from app.course.conditions import fill_template
from app.course.lesson import Long
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks
from app.figures.model import Pick, State
from chain.errors import InvalidInput

Words = Annotated[str, Meta(max_length=400)]


class Comparison(BaseSubject, frozen=True, kw_only=True):
    """The keys of such a figure."""

    says: Long
    """The caption, with measurements."""
    outcome: Words = ""
    """The caption once the outcome is shown. In it, `field('singled_out')` lists those cases."""
    pick: str = ""
    """An input whose choices have the cases' names as their keys."""
    singles_out: Words = ""
    """An expression for the names of some cases, such as `which(…)`. Once the outcome is shown, the others fade."""
    becomes: State = "broken"
    """The state that those cases then have."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick,))

    def list_picks(self, moment: Moment, labels: Mapping[str, str]) -> list[Pick]:
        """Return the controls of the cases, whose labels are given by name. Raises InvalidInput."""
        if not self.pick:
            return []
        if list(moment.get_input(self.pick).choices) != list(labels):
            raise InvalidInput("pick", self.pick, f"an input with the choices {', '.join(labels)}", is_key=True)
        return build_picks(moment, self.pick, labels)

    def identify(self, name: str) -> str:
        """Return the id of a case, which is also that of its control."""
        return f"{self.pick or 'case'}-{name}"

    def is_picked(self, moment: Moment, name: str) -> bool:
        """Return whether the learner has picked a case."""
        return name in list_picked(moment, self.pick)

    def find_state(self, moment: Moment, name: str) -> State:
        """Return how a case is drawn."""
        if self.singles_out and moment.shows_outcome:
            return self.becomes if name in self._list_singled_out(moment) else "faded"
        return "yours" if self.is_picked(moment, name) else "plain"

    def describe(self, moment: Moment) -> str:
        """Return the caption."""
        if not (self.outcome and moment.shows_outcome):
            return moment.fill(self.says)
        fields = {**moment.probe.fields, "singled_out": join_names(self._list_singled_out(moment) or ["none"])}
        return fill_template(self.outcome, moment.probe._replace(fields=fields))

    def _list_singled_out(self, moment: Moment) -> list[str]:
        return str(moment.measure(self.singles_out)).split() if self.singles_out else []
