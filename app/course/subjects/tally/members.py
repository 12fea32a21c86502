"""A tally of nodes or named members, in the columns that a lesson describes."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from app.course.conditions import fill_template, format_value
from app.course.subjects.picking import list_picked
from app.course.subjects.subject import Moment
from app.course.subjects.tally._controls import build_picks, build_slider, find_focus
from app.course.subjects.tally._holders import add_weights, list_counted, list_holders, weigh
from app.course.subjects.tally._roster import Meter, Roster, Stack
from app.figures.model import Pick, State
from app.figures.tally import Column, Gauge, Line, Member, Segment, TallyFigure

_FRACTIONS: Final = {"half": 2, "third": 3}
"""The lines that must be exceeded, with the parts into which they divide the whole."""
_LINE_LABELS: Final = {"half": "half", "third": "a third", "quorum": "quorum"}


class Subject(Roster, frozen=True):
    """Nodes or named members with their weights, stacked against a line. The learner picks some, or drags a number.

    The weights follow the run, and nodes that are off are faded.

    Tags: the columns are `column-0` and `column-1`, and each has its `sum=`.
    """

    def build(self, moment: Moment) -> TallyFigure:
        total = add_weights(list_holders(self, moment))
        _, unit = weigh(self, moment)
        members, picks = self._offer(moment, unit) if self.pick else ([], [])
        sliders = [build_slider(moment, key) for key in self.drag]
        controls = (*picks, *(drag for _, drag in sliders))
        return TallyFigure(
            sentence=self._describe(moment, total, unit),
            controls=controls,
            focus=find_focus(moment, self.pick, controls),
            columns=tuple(self._build_column(moment, index, unit) for index in range(len(self.columns))),
            line=self._build_line(moment, total),
            members=tuple(members),
            gauges=(*(gauge for gauge, _ in sliders), *self._iter_meters(moment)),
        )

    def _compute_needed(self, moment: Moment, total: float) -> float:
        if self.line in _FRACTIONS:
            return total / _FRACTIONS[self.line]
        if self.line == "quorum":
            return moment.world.consensus.rules.get_quorum(round(total)).amount
        return float(moment.measure(self.line))

    def _build_line(self, moment: Moment, total: float) -> Line:
        needed = self._compute_needed(moment, total)
        position = needed / max(total, needed)
        has_two_totals = any(stack.seen_by for stack in self.columns)
        label = "" if has_two_totals else _format(needed)
        return Line(position, label, self.line_label or _LINE_LABELS.get(self.line, "needed"))

    def _build_column(self, moment: Moment, index: int, unit: str) -> Column:
        stack = self.columns[index]
        holders = list_holders(self, moment, stack.seen_by)
        counted = list_counted(self, moment, stack)
        needed = self._compute_needed(moment, add_weights(holders))
        full = max(add_weights(holders), needed)
        shows_rest = len(self.columns) == 1 or stack.seen_by
        rest = [holder._replace(state="faded") for holder in holders if shows_rest and holder not in counted]
        shown = [holder for holder in (*counted, *rest) if holder.weight]
        are_equal = all(holder.weight in (0, 1) for holder in holders)
        segments = tuple(
            Segment(
                id=f"{index}-{holder.name}",
                label=holder.label,
                state=holder.state,
                size=holder.weight / full,
                amount="" if are_equal else _format(holder.weight),
            )
            for holder in shown
        )
        amount = add_weights(counted)
        verdict, state = self._judge(moment, stack, amount, needed)
        note = f"{_format(amount)}: {verdict}" if verdict else _count(amount, unit)
        return Column(
            f"column-{index}", moment.fill(stack.label), state, note, segments, tags=(f"sum={_format(amount)}",)
        )

    def _judge(self, moment: Moment, stack: Stack, amount: float, needed: float) -> tuple[str, State]:
        passes = amount > needed if self.line in _FRACTIONS else amount >= needed
        if stack.holds and not moment.is_open:
            passes = bool(moment.measure(stack.holds))
        verdict = stack.passes if passes else stack.fails
        if not (verdict and moment.shows_outcome):
            return "", "plain"
        return verdict, "holds" if passes != stack.is_threat else "broken"

    def _list_prices(self, moment: Moment) -> dict[str, float]:
        """Return what the members cost. A weight counts as it was when the step began."""
        weights, _ = weigh(self, replace(moment, probe=moment.start))
        return weights | self.prices

    def _compute_spent(self, moment: Moment) -> float:
        prices = self._list_prices(moment)
        return sum(prices.get(name, 0) for name in list_picked(moment, self.pick))

    def _iter_meters(self, moment: Moment) -> Iterator[Gauge]:
        yield from (_build_meter(moment, meter) for meter in self.meters)
        if self.budget:
            spent = self._compute_spent(moment)
            yield Gauge("budget", "Spent", "yours", min(1, spent / self.budget), f"{spent:g} of {self.budget:g} coins")

    def _offer(self, moment: Moment, unit: str) -> tuple[list[Member], list[Pick]]:
        field = moment.get_input(self.pick)
        prices = self._list_prices(moment)
        left = self.budget - (self._compute_spent(moment) if field.takes_several else 0)
        members = []
        labels = {}
        for holder in (holder for holder in list_holders(self, moment) if holder.name in field.choices):
            note = f"costs {prices[holder.name]:g}" if self.prices else ""
            state = holder.state
            if holder.name in self.absent.split():
                note = "down"
            elif self.budget and not holder.is_picked and prices[holder.name] > left:
                state = "faded" if moment.is_open else state
            else:
                labels[holder.name] = ", ".join(filter(None, (holder.label, _count(holder.weight, unit), note)))
            if holder.is_picked and self.picked_is == "absent":
                state = "yours"  # a faded card can't be picked
            note = self.picked if holder.is_picked else note
            card_id = f"{self.pick}-{holder.name}"
            amount = round(holder.weight)
            members.append(Member(card_id, holder.label, state, amount=amount, unit=_inflect(unit, amount), note=note))
        return members, build_picks(moment, self.pick, labels)

    def _describe(self, moment: Moment, total: float, unit: str) -> str:
        sums = [_format(add_weights(list_counted(self, moment, stack))) for stack in self.columns]
        template = self.says if moment.is_open else self.says_afterwards or self.says
        if not template:
            pairs = zip(self.columns, sums, strict=True)
            whole = _count(total, unit)
            return " ".join(f"{moment.fill(stack.label)}: {amount} of {whole}." for stack, amount in pairs)
        fields = {"first": sums[0], "second": sums[-1], "total": _format(total)}
        return fill_template(template, moment.probe._replace(fields={**moment.probe.fields, **fields}))


def _build_meter(moment: Moment, meter: Meter) -> Gauge:
    value = float(moment.measure(meter.value))
    state: State = "plain"
    if meter.is_limit and value > meter.most:
        state = "broken"
    elif not meter.is_limit and value >= meter.most:
        state = "holds"
    share = max(0, min(1, value / meter.most))
    return Gauge(f"meter-{meter.label}", meter.label, state, share, f"{_format(value)} of {meter.most:g}")


def _format(amount: float) -> str:
    return format_value(float(amount))


def _count(amount: float, unit: str) -> str:
    return f"{_format(amount)} {_inflect(unit, amount)}".strip()


def _inflect(unit: str, amount: float) -> str:
    return unit.removesuffix("s") if amount == 1 and unit.isalpha() else unit
