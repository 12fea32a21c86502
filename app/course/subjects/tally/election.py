"""The candidates of delegated proof of stake, ranked by the stake behind them."""

from collections.abc import Iterator
from typing import Annotated

from msgspec import Meta

from app.base.formatting import plural
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks, find_focus
from app.course.subjects.tally._roster import MAX_MEMBERS
from app.figures.model import State
from app.figures.tally import Column, Line, Member, Segment, TallyFigure
from app.views.network.branches import number_node
from chain.consensus.delegated_proof_of_stake import DelegatedRules
from chain.consensus.producer_elections import elect
from chain.errors import InvalidInput
from chain.units import COIN


class Subject(BaseSubject, frozen=True):
    """The candidates of delegated proof of stake, ranked by their stake. The learner picks some to back.

    Until the commit, it shows who would be elected; afterwards, who holds a seat.

    Tags: the caption has the number of `seats=`, and the cartel's as `held=`; for a pick that isn't committed, as
    `foreseen=`.
    """

    pick: str
    """The input whose choices have keys such as `n05`, and stand for a `deposit-stake`."""
    coins: Annotated[int, Meta(ge=1)]
    """What each of those deposits adds."""
    cartel: str
    """The nodes whose seats are counted, such as `n00-n04`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TallyFigure:
        stakes, seated = self._rank(moment)
        picked = list_picked(moment, self.pick)
        cartel = {number_node(node) for node in moment.probe.read_nodes(self.cartel)}
        states: dict[str, State] = {name: "plain" if name in seated else "faded" for name in stakes}
        states |= dict.fromkeys(cartel & seated, "broken")
        states |= dict.fromkeys(picked, "yours")
        segments = (Segment(name, name, states[name], 1 / len(stakes), str(stakes[name])) for name in reversed(stakes))
        held = len(cartel & seated)
        verdict: State = "broken" if 2 * held > len(seated) else "holds"
        offered = sorted(stakes.keys() & moment.get_input(self.pick).choices)
        members = (
            Member(
                id=f"{self.pick}-{name}",
                label=name,
                state="yours" if name in picked else "plain",
                amount=stakes[name],
                unit="coins",
                note="backed" if name in picked else "",
            )
            for name in offered
        )
        picks = build_picks(moment, self.pick, {name: f"Back {name}, {stakes[name]} coins" for name in offered})
        is_foreseen = moment.is_open and bool(picked)
        verb = "would hold" if is_foreseen else "holds"
        return TallyFigure(
            sentence=f"The cartel {verb} {held} of {plural(len(seated), 'seat')}. Each seat makes one block a round.",
            tags=(f"{'foreseen' if is_foreseen else 'held'}={held}", f"seats={len(seated)}"),
            controls=tuple(picks),
            focus=find_focus(moment, self.pick, picks),
            columns=(Column("ranking", "Candidates, by stake", verdict, f"cartel: {held} seats", tuple(segments)),),
            line=Line(1 - len(seated) / len(stakes), f"top {len(seated)}", "get a seat"),
            members=tuple(members),
        )

    def _rank(self, moment: Moment) -> tuple[dict[str, int], set[str]]:
        """Return the candidates' coins, the largest first, and those who have a seat or would get one."""
        rules = moment.world.consensus.rules
        if not isinstance(rules, DelegatedRules) or rules.parameters.approvals != 1:
            sentence = "This figure needs delegated proof of stake in which each candidate votes once."
            raise InvalidInput(
                "figure", "election", "delegated proof of stake in which each candidate votes once", sentence=sentence
            )
        state = moment.probe.head.state
        stakes = state.electorate.book.compute_stakes()
        validators = rules.keyring.validators
        names = [number_node(validator.node) for validator in validators]
        for name, validator in zip(names, validators, strict=True):
            if moment.is_open and name in list_picked(moment, self.pick):
                stakes[validator.account] = stakes.get(validator.account, 0) + self.coins * COIN
        ranking = elect(dict(state.electorate.ballots), stakes, MAX_MEMBERS)
        is_forecast = moment.is_open and moment.shows_outcome
        seated = ranking[: rules.parameters.producers] if is_forecast else state.schedule.producers
        coins = {names[index]: stakes.get(validators[index].account, 0) // COIN for index in ranking}
        return coins, {names[index] for index in seated}
