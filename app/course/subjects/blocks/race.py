"""The race of a double spend."""

from collections.abc import Iterator

from msgspec.structs import replace

from app.base.formatting import plural
from app.course.measurements.purchases import find_latest_purchase
from app.course.subjects.planning import build_ruler, list_planned
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import BlocksFigure
from app.run.attacks.race import Race, build_race_figure, measure_race
from app.run.protocols.presentation import get_hash_rate
from chain.errors import InvalidInput
from chain.simulation.commands import DoubleSpend, SetHashRate
from chain.theory.double_spend import compute_double_spend


class Subject(BaseSubject, frozen=True):
    """A thief's secret chain races the honest one, while the shop counts confirmations.

    The step's `do` needs a `double-spend`, and may set hash rates. Until then, dashed blocks show what to expect.

    Tags: the caption of a forecast has the number of `honest=` blocks, and the thief's `expected=` ones.
    """

    drag: str = ""
    """The input on the scale below the lanes, such as the thief's hash rate or the shop's confirmations."""
    you_steal: bool = False
    """Whether the learner is the thief."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag,))

    def build(self, moment: Moment) -> BlocksFigure:
        purchase = None if moment.is_open else find_latest_purchase(moment.probe)
        if purchase is None:
            figure = self._build_forecast(moment)
        else:
            figure = build_race_figure(measure_race(purchase), is_yours=self.you_steal)
        if not self.drag:
            return figure
        ruler, drag = build_ruler(moment, self.drag)
        return replace(figure, ruler=ruler, controls=(drag,), focus=drag.id)

    def _build_forecast(self, moment: Moment) -> BlocksFigure:
        commands = [command for _, command in list_planned(moment)]
        theft = next((command for command in commands if isinstance(command, DoubleSpend)), None)
        if theft is None or theft.eclipse_us or theft.confirmations < 1:
            raise InvalidInput(
                "do", "; ".join(moment.step.do), "a double-spend with confirmations and no eclipse", is_key=True
            )
        world = moment.world
        online = world.network.links.get_online(moment.probe.at_us).tolist()
        rates = {node: get_hash_rate(world, node, moment.probe.at_us) for node in online}
        rates |= {command.node: command.hash_rate_per_s for command in commands if isinstance(command, SetHashRate)}
        own = rates.pop(theft.node, 0)
        others = sum(rates.values())
        if own < 0 or others <= 0:
            sentence = f"The thief must race other miners, but the hash rates are {own} against {others}."
            raise InvalidInput(
                "hash rates", f"{own} against {others}", "a thief who races other miners", sentence=sentence
            )
        needed = theft.confirmations
        share = round(100 * own / (own + others))
        race = Race(honest=0, secret=0, paid_in=None, needed=needed, share=share, phase="waiting")
        if not moment.shows_outcome or not moment.is_open:
            return build_race_figure(race, is_yours=self.you_steal)
        expected = needed * own / others
        who = "you mine" if self.you_steal else "the thief mines"
        sentence = f"While the others mine {plural(needed, 'block')}, {who} about {round(expected, 1):g}."
        sentence += f" {_describe_chance(compute_double_spend(own / (own + others), needed, 1))}"
        figure = build_race_figure(race, is_yours=self.you_steal, expected=round(expected))
        return replace(figure, sentence=sentence, tags=(f"honest={needed}", f"expected={round(expected, 1):g}"))


def _describe_chance(chance: float) -> str:
    if chance == 1:
        return "The theft is sure to work in the end."
    wins = min(99, round(100 * chance))
    return f"The theft works {plural(wins, 'time')} in 100." if wins else "The theft hardly ever works."
