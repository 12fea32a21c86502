"""A tally of the miners' hash rate, and of the blocks that they make with it."""

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Annotated, Final

from msgspec import Meta

from app.actions.language import TERAHASH, parse_actions
from app.figures.model import Drag, State
from app.figures.tally import Column, Gauge, Line, Segment, TallyFigure
from app.formatting import name_node, plural
from app.lessons.conditions import format_value
from app.lessons.figures.subject import BaseSubject, Moment
from app.protocols.presentation import get_hash_rate
from chain.errors import InvalidInput
from chain.simulation.commands import SetHashRate

MAX_SEGMENTS: Final = 12
"""For each side. More miners than that share one segment."""
DRAGGED: Final = "last-dragged"


class Subject(BaseSubject, frozen=True):
    """The miners' hash rate against the half line, as the step's actions would set it.

    A second column fills with the blocks that they then make. The action ``spread {rate} TH/s over {names} of n04-n11``
    lets the learner grow a share, or split it.
    """

    yours: str
    """The learner's nodes, such as ``n04-n11``."""
    drag: Annotated[tuple[str, ...], Meta(max_length=3)] = ()
    """The keys of the inputs that get a slider."""
    blocks: Annotated[int, Meta(ge=1, le=100_000)] = 100
    """How many blocks fill the second column."""

    def iter_inputs(self) -> Iterator[str]:
        yield from self.drag

    def build(self, moment: Moment) -> TallyFigure:
        own = set(map(int, moment.probe.read_nodes(self.yours)))
        drags = [_build_drag(moment, key) for key in self.drag]
        rates = _plan_rates(moment)
        total = sum(rates.values())
        if not total:
            raise InvalidInput("figure", "hash_rate", "a run in which somebody mines")
        made = Counter(int(record.origin) for record in moment.probe.iter_new_blocks() if not moment.is_open)
        own_rate = sum(rates.get(node, 0) for node in own)
        own_blocks = sum(made[node] for node in own)
        terahashes = {node: rate / TERAHASH for node, rate in rates.items()}
        power = Column(
            id="rate",
            label="Hash rate, in TH/s",
            state="plain",
            note=f"You: {_format_share(own_rate, total)}",
            segments=_stack(moment, "rate", terahashes, own, total / TERAHASH),
        )
        blocks = Column(
            id="blocks",
            label="Blocks made",
            state="plain" if made else "pending",
            note=f"You: {own_blocks} of {made.total()}" if made else f"the next {self.blocks}",
            segments=_stack(moment, "blocks", made, own, max(self.blocks, made.total())),
        )
        names = plural(sum(node in own for node in rates), "name")
        sentence = f"With {names}, you have {_format_share(own_rate, total)} of the hash rate"
        if made:
            sentence += f", and made {own_blocks} of {plural(made.total(), 'block')}"
        return TallyFigure(
            sentence=f"{sentence}.",
            controls=tuple(drags),
            focus=moment.entries.get(DRAGGED, drags[0].id if drags else ""),
            columns=(power, blocks),
            line=Line(0.5, "half"),
            gauges=tuple(map(_build_gauge, drags)),
        )


def _plan_rates(moment: Moment) -> dict[int, int]:
    """Return the hash rate of each running miner once the step's actions have set it."""
    world = moment.world
    since_us = moment.probe.since_us
    running = (node for node in range(world.node_count) if world.network.links.is_online(node, since_us))
    rates = {node: get_hash_rate(world, node, since_us) for node in running}
    actions = moment.step.build_actions(moment.entries)
    for _, plan in parse_actions(text for text in actions if text.split()[1] in ("set-hash-rate", "spread")):
        for command in plan(moment.simulation):
            if isinstance(command, SetHashRate) and command.node in rates:
                rates[command.node] = command.hash_rate_per_s
    return {node: rate for node, rate in rates.items() if rate > 0}


def _stack(
    moment: Moment, column: str, amounts: Mapping[int, float], own: set[int], full: float
) -> tuple[Segment, ...]:
    """Return a segment for each miner, with the learner's at the foot."""
    sides: list[tuple[State, str, list[int]]] = [
        ("yours", "You", sorted(own.intersection(amounts))),
        ("plain", "Others", sorted(set(amounts) - own)),
    ]
    segments = []
    for state, side, nodes in sides:
        shares = [(str(node), name_node(moment.world, node), amounts[node]) for node in nodes]
        if len(shares) > MAX_SEGMENTS:
            shares = [(side, side, sum(amounts[node] for node in nodes))]
        for key, name, amount in shares:
            segments.append(Segment(f"{column}-{key}", name, state, amount / full, format_value(amount)))
    return tuple(segments)


def _format_share(part: int, whole: int) -> str:
    return f"{round(100 * part / whole)} %"


def _build_drag(moment: Moment, key: str) -> Drag:
    field = moment.get_input(key)
    if field.choices or field.letters or field.min >= field.max:
        raise InvalidInput("drag", key, "an input for a number, with more than one value")
    value = moment.read_number(key, field.min)
    return Drag(
        id=key,
        label=field.label,
        key=key,
        value=value,
        least=field.min,
        most=field.max,
        text=str(value),
        sets={DRAGGED: key},
    )


def _build_gauge(drag: Drag) -> Gauge:
    return Gauge(drag.id, drag.label, "yours", (drag.value - drag.least) / (drag.most - drag.least), drag.text)
