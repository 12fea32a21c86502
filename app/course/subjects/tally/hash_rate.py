"""A tally of the miners' hash rate, and of the blocks that they make with it."""

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Annotated, Final, NamedTuple

from msgspec import Meta

from app.base.formatting import plural
from app.course.conditions import evaluate, format_value
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_picks, build_slider, find_focus
from app.figures.model import Pick, State
from app.figures.tally import Column, Gauge, Group, Line, Member, Segment, TallyFigure
from app.run.actions.language import TERAHASH, parse_actions
from app.run.protocols.presentation import get_hash_rate
from chain.errors import InvalidInput
from chain.simulation.commands import SetHashRate, StopNode
from chain.units import TimeUs

PLANNED: Final = ("set-hash-rate", "spread", "stop-node")
"""The actions whose effect is shown before the commit."""
Rates = dict[int, float]
"""In TH/s, by node."""


class _Side(NamedTuple):
    """The miners whose share is counted."""

    name: str
    state: State
    nodes: set[int]

    def add(self, amounts: Mapping[int, float]) -> float:
        return sum(amount for node, amount in amounts.items() if node in self.nodes)


class Subject(BaseSubject, frozen=True):
    """The miners' hash rate against the half line, as the step's actions would set it.

    A second column fills with the blocks that they then make. The action ``spread {rate} TH/s over {names} of n04-n11``
    lets the learner grow a share, or split it.

    Tags: the gauge of the cost has `spent=` and `limit=`.
    """

    yours: str = ""
    """The learner's nodes, such as ``n04-n11``."""
    thief: str = ""
    """Or those of a thief, whose share is counted instead."""
    drag: Annotated[tuple[str, ...], Meta(max_length=3)] = ()
    """The keys of the inputs that get a slider."""
    pick: str = ""
    """The input whose choices are miners, by keys such as ``n03``. Unless the step stops them, they become yours."""
    cost: str = ""
    """What the entries cost in coins, as an expression."""
    cost_label: str = "Coins spent"
    """What that is called."""
    budget: Annotated[float, Meta(gt=0)] = 1
    """The coins that there are for it. Let the goal check this too."""
    blocks: Annotated[int, Meta(ge=0, le=100_000)] = 100
    """How many blocks fill the second column; 0 leaves it out."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, *self.drag))

    def build(self, moment: Moment) -> TallyFigure:
        before = _list_rates(moment)
        planned = _keep_miners(_plan_rates(moment, before))
        picked = {int(moment.probe.read_node(key)) for key in list_picked(moment, self.pick)}
        own = {*map(int, moment.probe.read_nodes(self.thief or self.yours)), *(picked & set(planned))}
        side = _Side("Thief", "broken", own) if self.thief else _Side("You", "yours", own)
        rates = planned if moment.shows_outcome else _keep_miners(before)
        total = sum(rates.values())
        if not total:
            sentence = "This figure needs a run in which somebody mines."
            raise InvalidInput("figure", "hash_rate", "a run in which somebody mines", sentence=sentence)
        height = total / max(total, sum(before.values()))  # the columns shrink when miners leave
        made = Counter(int(record.origin) for record in moment.probe.iter_new_blocks() if not moment.is_open)
        segments = _stack("rate", rates, side, total / height)
        power = Column("rate", "Hash rate, in TH/s", "plain", f"{side.name}: {_format_share(side, rates)}", segments)
        blocks = Column(
            id="blocks",
            label="Blocks in the chain",
            state="plain" if made else "pending",
            note=f"{side.name}: {side.add(made)} of {made.total()}" if made else f"the next {self.blocks}",
            segments=_stack("blocks", made, side, max(self.blocks, made.total()) / height),
        )
        members, picks = self._offer(moment, before, planned) if self.pick else ([], [])
        sliders = [build_slider(moment, key) for key in self.drag]
        controls = (*picks, *(drag for _, drag in sliders))
        return TallyFigure(
            sentence=self._describe(moment, side, rates, made),
            controls=controls,
            focus=find_focus(moment, self.pick, controls),
            columns=(power, blocks) if self.blocks else (power,),
            line=Line(height / 2, "half"),
            members=tuple(members),
            gauges=(*(gauge for gauge, _ in sliders), *self._iter_cost(moment)),
        )

    def _offer(self, moment: Moment, before: Rates, planned: Rates) -> tuple[list[Member], list[Pick]]:
        picked = list_picked(moment, self.pick)
        members = []
        labels = {}
        for key, label in moment.get_input(self.pick).labels.items():
            node = moment.probe.read_node(key)
            rate = before.get(node, 0)
            state: State = "plain"
            note = ""
            if key in picked:
                state = "yours"
                note = "yours" if node in planned else "stopped"
            members.append(Member(f"{self.pick}-{key}", label, state, amount=round(rate), unit="TH/s", note=note))
            labels[key] = f"{label}, {format_value(rate)} TH/s"
        return members, build_picks(moment, self.pick, labels)

    def _iter_cost(self, moment: Moment) -> Iterator[Gauge]:
        if not self.cost:
            return
        cost = evaluate(self.cost, moment.start)
        if not (isinstance(cost, int | float) and cost >= 0):
            raise InvalidInput("cost", self.cost, "an expression that gives a number from 0 up")
        state: State = "broken" if cost > self.budget else "yours"
        text = f"{format_value(cost)} of {self.budget:g}"
        tags = (f"spent={format_value(cost)}", f"limit={self.budget:g}")
        yield Gauge("cost", self.cost_label, state, min(1, cost / self.budget), text, tags=tags)

    def _describe(self, moment: Moment, side: _Side, rates: Rates, made: Counter[int]) -> str:
        share = f"{_format_share(side, rates)} of the hash rate"
        names = len(side.nodes & set(rates))
        if not moment.shows_outcome:
            return f"Until your plan is carried out, you have {share}."
        if self.thief:
            sentence = f"Against {plural(len(rates) - names, 'honest miner')}, the thief has {share}"
        elif names:
            sentence = f"With {plural(names, 'name')}, you have {share}"
        else:
            sentence = f"You have none of the {format_value(sum(rates.values()))} TH/s"
        if made:
            sentence += f", and {side.add(made)} of {plural(made.total(), 'new block')}"
        return f"{sentence}."


def _list_rates(moment: Moment) -> Rates:
    """Return the hash rate of each running node just before the step."""
    world = moment.world
    before_us = TimeUs(max(0, moment.probe.since_us - 1))
    running = world.network.links.get_online(before_us).tolist()
    return {node: get_hash_rate(world, node, before_us) / TERAHASH for node in running}


def _keep_miners(rates: Rates) -> Rates:
    return {node: rate for node, rate in rates.items() if rate > 0}


def _plan_rates(moment: Moment, before: Rates) -> Rates:
    """Return the hash rate of each running node once the step's actions are done."""
    rates = dict(before)
    has_picks = all(len(list_picked(moment, field.key)) >= field.least for field in moment.step.input if field.choices)
    actions = moment.step.build_actions(moment.entries) if has_picks else []
    for _, plan in parse_actions(text for text in actions if text.split()[1] in PLANNED):
        for command in plan(moment.simulation):
            if isinstance(command, SetHashRate) and command.node in rates:
                rates[command.node] = command.hash_rate_per_s / TERAHASH
            elif isinstance(command, StopNode):
                rates.pop(command.node, None)
    return rates


def _stack(column: str, amounts: Mapping[int, float], own: _Side, full: float) -> tuple[Segment, ...]:
    """Return a segment for each miner, with those of the counted side at the foot."""
    segments = []
    for side in (own, _Side("Others", "plain", set(amounts) - own.nodes)):
        shares = {node: amounts[node] for node in sorted(side.nodes.intersection(amounts))}
        segments += Group(side.name, side.state, shares).stack(column, full, format_value)
    return tuple(segments)


def _format_share(side: _Side, rates: Rates) -> str:
    return f"{round(100 * side.add(rates) / sum(rates.values()))} %"
