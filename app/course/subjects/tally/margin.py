"""A defender's margin of safety, tried against crowds of cases."""

from collections.abc import Hashable, Iterator, Sequence
from functools import lru_cache
from math import inf
from typing import Annotated, Final, NamedTuple

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import format_count
from app.course.conditions import evaluate, format_value
from app.course.lesson import Long, Short, StepInput
from app.course.probe import Probe
from app.course.subjects.planning import build_ruler, list_entries
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.margin import Band, Crowd, Margin
from app.figures.model import Caption
from app.figures.tally import Line, TallyFigure
from app.run.cache import per_world
from chain.errors import InvalidInput
from chain.randomness import draw
from chain.wording import quote_value

MAX_STOPS: Final = 61
CHART_TOP: Final = 2.5
"""Bars are cut off at this multiple of the limit, or the first ones would flatten all others."""
MAX_CHART_TOP: Final = 4
"""The chart grows up to this multiple, so that the slope towards its lower end stays whole."""
Words = Annotated[str, Meta(max_length=40)]
Size = Annotated[int, Meta(ge=0, le=10**12)]


class Cases(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A crowd. In its expressions, ``number('size')`` is the size of a case, and ``number('KEY')`` the margin."""

    name: Short
    """A plural, such as “thieves”."""
    chance: Long
    """That a case causes a loss: an expression from 0 to 1, or a condition."""
    cost: Long
    """What is then lost, as an expression."""
    hit: Short
    """Follows the number of such cases: “got a laptop”."""
    cause: Short
    """Their loss in the chart's legend: “thefts”."""
    note: Words = ""
    """Says what the dots mean: “bigger dot: faster miner”."""
    count: Annotated[int, Meta(ge=1, le=100)] = 100
    """How many cases there are."""
    sizes: tuple[Size, Size] = (1, 1)
    """The smallest and the largest size. The others are whole numbers between them, and the seed only shuffles them."""
    skew: Annotated[float, Meta(ge=0.1, le=10)] = 1
    """With 1, all sizes are equally common. With 2 or 3, most cases are small, and a few are large."""

    def list_sizes(self) -> list[int]:
        """Return the size of each case, in ascending order."""
        least, most = self.sizes
        shares = (((index + 0.5) / self.count) ** self.skew for index in range(self.count))
        return [least + int(share * (most + 1 - least)) for share in shares]


class Risk(NamedTuple):
    """What one case may cost."""

    chance: float
    cost: float


class Trial(NamedTuple):
    """What one margin leads to."""

    risks: list[list[Risk]]
    """By crowd, and by case in ascending order."""
    price: float
    averages: list[float]
    """The average loss by cause."""

    @property
    def average(self) -> float:
        return sum(self.averages)


class Survey(NamedTuple):
    """The trials of all margins."""

    values: list[str]
    trials: list[Trial]
    limit: float
    sensible: range
    """Indexes into the values."""

    @property
    def top(self) -> float:
        """The loss that fills the chart's height."""
        averages = [trial.average for trial in self.trials]
        lower_end = min(averages[0], averages[-1], MAX_CHART_TOP * self.limit)
        highest_shown = max(CHART_TOP * self.limit, lower_end)
        return min(max(averages), highest_shown) or 1


_get_surveys: Final = per_world(dict[Hashable, Survey])


class Subject(BaseSubject, frozen=True):
    """A margin of safety. The learner drags one number, and crowds of cases show who gets through and who is put off.

    A chart has the average loss for every value. After the commit, it also has the band of the sensible ones: from the
    first to the last whose average loss is within ``limit``. A prediction shows only the crowds until then. The dots
    are one draw of luck, so let the goal judge the band. In a step with this figure, goals, setbacks and solutions can
    use ``least_sensible``, ``most_sensible`` and ``average_loss(value)``.

    Tags: the crowds are `crowd-1` and `crowd-2`, with `hits=N`. The caption has `average=N`, and after the commit
    `too-low`, `sensible` or `too-high`. The band has `least=N` and `most=N`.
    """

    drag: str
    """The key of the margin's input: up to 61 numbers, or choices in ascending order whose values are numbers."""
    crowds: Annotated[tuple[Cases, ...], Meta(min_length=1, max_length=2)]
    """The first is drawn as a threat, and the second as something to lose by caution."""
    unit: Words = ""
    """Follows the margin."""
    singular: Words = ""
    """The unit after 1, if it differs."""
    currency: Words = ""
    """Follows a loss."""
    price: Annotated[str, Meta(max_length=400)] = ""
    """An expression for what the margin costs in any case, such as the rent of servers."""
    price_cause: Words = "cost of caution"
    """That price in the chart's legend."""
    limit: Long = "2 * number('best')"
    """The highest sensible average loss, as an expression in which ``number('best')`` is the lowest, rounded up."""
    says: Annotated[str, Meta(max_length=400)] = ""
    """A sentence with measurements, for as long as the outcome is hidden."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def survey(self, probe: Probe, inputs: Sequence[StepInput]) -> Survey:
        """Return the trials as of the step's beginning. They are computed only once. Raises InvalidInput."""
        field = next(field for field in inputs if field.key == self.drag)
        others = {other.key: probe.fields.get(other.key, "") for other in inputs if other is not field}
        values = [field.read(entry) for entry in list_entries(field)]
        surveys = _get_surveys(probe.world)
        key = (self, probe.since_us, *values, *others.items())
        if key not in surveys:
            surveys[key] = self._try_all(probe._replace(at_us=probe.since_us, fields=others, step=None), values)
        return surveys[key]

    def _try_all(self, probe: Probe, values: list[str]) -> Survey:
        if not (1 < len(values) <= MAX_STOPS and all(value.isdecimal() for value in values)):
            raise InvalidInput("drag", self.drag, f"an input with 2 to {MAX_STOPS} numbers from 0 up", is_key=True)
        trials = [self._try(_enter(probe, self.drag, value)) for value in values]
        best = min(trial.average for trial in trials)
        limit = _measure(self.limit, _enter(probe, "best", -int(-best // 1)))
        within = [stop for stop, trial in enumerate(trials) if trial.average <= limit]
        if not within:
            phrase = f"at least the lowest average loss ({format_value(best)})"
            raise InvalidInput(
                "limit", self.limit, f"at least the lowest average loss, {format_value(best)}", phrase=phrase
            )
        return Survey(values, trials, limit, range(within[0], within[-1] + 1))

    def _try(self, probe: Probe) -> Trial:
        risks = [_list_risks(cases, probe) for cases in self.crowds]
        averages = [sum(risk.chance * risk.cost for risk in crowd) for crowd in risks]
        if not self.price:
            return Trial(risks, 0, averages)
        price = _measure(self.price, probe)
        return Trial(risks, price, [*averages, price])

    def build(self, moment: Moment) -> TallyFigure:
        field = moment.get_input(self.drag)
        survey = self.survey(moment.probe, moment.step.input)
        ruler, drag = build_ruler(moment, self.drag)
        text = self._name_value(field, ruler.position)
        trial = survey.trials[ruler.position]
        drawn = [self._draw_crowd(moment, number, risks) for number, risks in enumerate(trial.risks)]
        band = None if moment.phase == "trying" else self._build_band(field, survey)
        if moment.shows_outcome:
            caption = self._describe(survey, ruler.position, trial.price + sum(loss for _, loss in drawn), band)
        else:
            caption = Caption(moment.fill(self.says) or f"{field.label}: {text}. The outcome shows afterwards.")
        margin = Margin(
            crowds=tuple(crowd for crowd, _ in drawn),
            title="Average loss",
            causes=(*(cases.cause for cases in self.crowds), *([self.price_cause] if self.price else [])),
            band=band,
            ruler=replace(ruler, text=text),
        )
        if moment.shows_outcome:
            margin = self._add_bars(margin, survey)
        return TallyFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(replace(drag, text=text),),
            focus=drag.id,
            columns=(),
            line=Line(0, ""),
            margin=margin,
        )

    def _add_bars(self, margin: Margin, survey: Survey) -> Margin:
        top = survey.top
        cut = tuple(stop for stop, trial in enumerate(survey.trials) if trial.average > top)
        scale = f"{'over' if cut else 'up to'} {self._format_loss(top)}"
        return replace(margin, bars=_build_bars(survey), cut=cut, scale=scale)

    def _draw_crowd(self, moment: Moment, number: int, risks: Sequence[Risk]) -> tuple[Crowd, float]:
        """Return a crowd, and what it costs this time."""
        cases = self.crowds[number]
        sizes = cases.list_sizes()
        span = sizes[-1] - sizes[0]
        lots = _draw_lots(moment.world.setup.seed, moment.step.id, number, cases.count)
        crowd = Crowd(
            f"crowd-{number + 1}",
            f"{cases.count} {cases.name}",
            "plain",
            note=cases.note,
            sizes=tuple(round((sizes[rank] - sizes[0]) / span, 2) if span else 1 for rank, _ in lots),
            hits=(),
            outcome="",
            loss="",
        )
        if not moment.shows_outcome:
            return crowd, 0
        costs = {stop: risks[rank].cost for stop, (rank, luck) in enumerate(lots) if luck < risks[rank].chance}
        total = sum(costs.values())
        is_uniform = len(costs) > 1 and len({*costs.values()}) == 1
        crowd = replace(
            crowd,
            hits=tuple(costs),
            outcome=f"{len(costs)} {cases.hit}",
            working=f"{len(costs)} × {_format(total / len(costs))} = " if is_uniform else "",
            loss=self._format_loss(total) if is_uniform else f"{self._format_loss(total)} lost",
            tags=(f"hits={len(costs)}",),
        )
        return crowd, total

    def _build_band(self, field: StepInput, survey: Survey) -> Band:
        first = survey.sensible[0]
        last = survey.sensible[-1]
        beginning = "" if first == last else f"{field.get_label(list_entries(field)[first])} to "
        return Band(
            label=f"sensible: {beginning}{self._name_value(field, last)}",
            first=first,
            last=last,
            tags=(f"least={survey.values[first]}", f"most={survey.values[last]}"),
        )

    def _describe(self, survey: Survey, stop: int, loss: float, band: Band | None) -> Caption:
        average = survey.trials[stop].average
        price = survey.trials[stop].price
        included = f", including {self._format_loss(price)} ({self.price_cause})" if price else ""
        sentence = f"You lose {self._format_loss(loss)} this time{included}."
        if _format(average) != _format(loss):
            sentence += f" That is partly luck: on average, you lose {self._format_loss(average)}."
        tags = [f"average={round(average)}"]
        if band and stop in survey.sensible:
            tags.append("sensible")
        elif band:
            tags.append("too-low" if stop < band.first else "too-high")
        return Caption(sentence, tuple(tags))

    def _name_value(self, field: StepInput, stop: int) -> str:
        label = field.get_label(list_entries(field)[stop])
        return f"{label} {self.singular if label == '1' and self.singular else self.unit}".strip()

    def _format_loss(self, loss: float) -> str:
        return f"{_format(loss)} {self.currency}".strip()


def _enter(probe: Probe, key: str, value: int | str) -> Probe:
    return probe._replace(fields={**probe.fields, key: str(value)})


def _measure(expression: str, probe: Probe) -> float:
    value = evaluate(expression, probe)
    if not (isinstance(value, int | float) and 0 <= value < inf):
        sentence = f"The expression {quote_value(expression)} must give a number from 0 up, not {value}."
        raise InvalidInput(
            "expression", expression, f"one that gives a number from 0 up, not {value}", sentence=sentence
        )
    return value


def _list_risks(cases: Cases, probe: Probe) -> list[Risk]:
    sizes = cases.list_sizes()
    by_size = {}
    for size in set(sizes):
        case = _enter(probe, "size", size)
        chance = min(1, _measure(cases.chance, case))
        by_size[size] = Risk(chance, _measure(cases.cost, case) if chance else 0)
    return [by_size[size] for size in sizes]


@lru_cache(maxsize=8)
def _draw_lots(seed: int, step: str, crowd: int, count: int) -> list[tuple[int, float]]:
    """Return for each dot the rank of its size, and its luck. Neither depends on the margin."""
    key = (step, crowd)
    ranks = sorted(range(count), key=lambda rank: draw(seed, "lesson", "place", *key, rank))
    return [(rank, draw(seed, "lesson", "luck", *key, rank) / 2**64) for rank in ranks]


def _build_bars(survey: Survey) -> tuple[tuple[float, ...], ...]:
    top = survey.top
    return tuple(
        tuple(round(average / max(top, trial.average), 3) for average in trial.averages) for trial in survey.trials
    )


def _format(loss: float) -> str:
    return format_count(round(loss)) if loss >= 10 else f"{round(loss, 2):g}"
