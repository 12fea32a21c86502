"""Stakes, and how much of them slashing destroys."""

from collections.abc import Iterator, Mapping, Sequence

from app.base.formatting import plural
from app.course.measurements.stake import get_stake_rules, measure_stake_left
from app.course.measurements.weights import read_weights
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks, find_focus
from app.figures.model import State
from app.figures.tally import Gauge, Pile, Piles, Segment, TallyFigure
from chain.consensus.validator_rewards import compute_correlation_penalty
from chain.units import COIN


class Subject(BaseSubject, frozen=True):
    """The stakes of up to seven validators, of which the learner picks some to vote twice.

    It shows the penalty that the run's rules give for stake that is slashed together. In a step that isn't a puzzle,
    the stakes are those of the run, and after the commit it shows what they have lost there.

    Tags: each pile has the coins that are `lost=`.
    """

    stakes: str
    """The coins of n00, n01 and so on, such as `20 35 45`."""
    pick: str
    """The input whose choices are validators, by their keys."""
    yours: str = ""
    """The learner's validator, which votes twice anyway."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TallyFigure:
        stakes = read_weights(self.stakes)
        cheats = [*self.yours.split(), *list_picked(moment, self.pick)]
        losses = _compute_losses(moment, stakes, cheats) if moment.shows_outcome else {}
        offered = moment.get_input(self.pick).choices
        labels = {name: f"{name}, {plural(stakes[name], 'coin')}" for name in offered}
        picks = build_picks(moment, self.pick, labels)
        piles = (self._build_pile(name, stakes, losses.get(name, 0), is_cheat=name in cheats) for name in stakes)
        slashed = sum(stakes[name] for name in cheats)
        total = sum(stakes.values())
        sentence = f"{slashed} of the {total} staked coins vote twice."
        if losses:
            sentence += f" Slashing destroys {round(100 * sum(losses.values()) / slashed)} % of those {slashed}."
        share = slashed / total
        return TallyFigure(
            sentence=sentence if cheats else "Nobody votes twice, so nobody loses anything.",
            controls=tuple(picks),
            focus=find_focus(moment, self.pick, picks),
            piles=Piles("The validators' stakes, in coins", tuple(piles)),
            gauges=(Gauge("slashed", "Votes twice", "broken", share, f"{round(100 * share)} % of all"),),
        )

    def _build_pile(self, name: str, stakes: Mapping[str, int], loss: float, *, is_cheat: bool) -> Pile:
        state: State = "yours" if is_cheat else "plain"
        full = max(stakes.values())
        lost = round(loss)
        kept = stakes[name] - lost
        segments = (
            Segment(f"{name}-kept", "", state, kept / full, str(kept)),
            Segment(f"{name}-lost", "", "broken", lost / full, f"−{lost}"),
        )
        return Pile(
            f"{self.pick}-{name}",
            "You" if name == self.yours else name,
            state,
            tuple(segment for segment in segments if segment.size),
            "cheats" if is_cheat else "honest",
            tags=(f"lost={lost}",),
        )


def _compute_losses(moment: Moment, stakes: Mapping[str, int], cheats: Sequence[str]) -> dict[str, float]:
    if not (moment.is_open or moment.step.is_puzzle):
        return {name: max(0, stakes[name] - measure_stake_left(moment.probe, name)) for name in cheats}
    constants = get_stake_rules(moment.probe).constants
    slashed = sum(stakes[name] for name in cheats) * COIN
    total = sum(stakes.values()) * COIN
    return {name: compute_correlation_penalty(stakes[name] * COIN, slashed, total, constants) / COIN for name in cheats}
