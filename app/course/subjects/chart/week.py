"""A week in the life of a loan."""

from collections.abc import Iterator, Sequence
from functools import partial
from itertools import pairwise
from typing import Annotated, Final, NamedTuple

from msgspec import Meta

from app.course.conditions import format_value
from app.course.subjects._loan import Loan, Position, format_tokens
from app.course.subjects.chart._scales import build_falling_drag, read_y_range
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.chart import Axis, ChartFigure, Point, Sample, Tick
from app.figures.limit import Limit, Snapshot, Stock
from app.figures.model import Caption, State
from app.run.actions.accounts import LEARNER
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidInput

DAYS: Final = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
LAST: Final = len(DAYS) - 1
MAX_THINGS: Final = 12
Price = Annotated[float, Meta(ge=0, le=1e9)]


class _Day(NamedTuple):
    """The end of a day."""

    price: float
    position: Position
    is_liquidated: bool = False


class Subject(BaseSubject, frozen=True, kw_only=True):
    """The oracle's price through a week, and the line below which the learner's loan can be liquidated.

    The learner drags the line to choose a debt. The step's `do` borrows it in its first block, which is Monday, and
    each further block is a day. Below the chart are the loan on three days, and the up to twelve tokens of collateral.

    Tags: the caption has `liquidations=N`.
    """

    market: str = "lending"
    """The contract's name, as in actions."""
    y_range: tuple[Price, Price]
    """The lowest and the highest price on the vertical axis."""
    drag: str
    """The input for the debt, in whole tokens."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much it moves."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> ChartFigure:
        scale = read_y_range(self.y_range)
        loan = moment.remember(("loan", self), lambda: Loan(moment.start, self.market, LEARNER))
        drag = build_falling_drag(moment, self.drag, self.step)
        start, *later = (
            moment.remember(("day", self, block.hash), partial(_read_day, loan, block))
            for block in (moment.start.head, *reversed([*moment.probe.iter_new_blocks()]))
        )
        first, last, chosen = (
            start.position._replace(debt=int(debt) * 10**loan.lent.decimal_count)
            for debt in (drag.stops[0], drag.stops[-1], drag.stops[drag.value])
        )
        days = [start._replace(position=chosen), *later[1 : len(DAYS)]]
        week = _Week(loan, days)
        line = loan.compute_limit(chosen)
        moves = (
            (index / LAST, scale.locate(loan.compute_limit(day.position)))
            for index, day in enumerate(days)
            if day.is_liquidated
        )
        caption = week.describe()
        ticks = tuple(Tick(scale.locate(value), format_value(value)) for value in scale.list_round_values())
        label = f"Debt: {drag.text} {loan.lent.unit}"
        return ChartFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(drag,),
            focus=drag.id,
            x_axis=Axis("", tuple(Tick(index / LAST, name) for index, name in enumerate(DAYS))),
            y_axis=Axis(f"Price of {loan.pledged.unit}, in {loan.lent.unit}", ticks),
            curve=tuple(
                Sample(index / LAST, scale.locate(day.price), day.is_liquidated) for index, day in enumerate(days)
            ),
            point=Point(drag.id, label, "yours", x=0.2, y=scale.locate(line), reading=f"{line:.2f}"),
            has_stops=False,
            limit=Limit(
                zone="Below the line: liquidation",
                reach=(scale.locate(loan.compute_limit(first)), scale.locate(loan.compute_limit(last))),
                moves=tuple(moves),
                unknown_from=0 if len(days) == 1 else 1,
                snapshots=week.list_snapshots(),
                stock=week.build_stock(),
            ),
        )


def _read_day(loan: Loan, block: BlockRecord) -> _Day:
    price = loan.read_price(block)
    position = loan.read_position(block)
    if not (price and 0 < position.collateral <= MAX_THINGS * 10**loan.pledged.decimal_count):
        raise InvalidInput("market", loan.market.hex(), f"one with a price, and up to {MAX_THINGS} tokens of yours")
    return _Day(price, position, loan.is_liquidated_in(block))


class _Week(NamedTuple):
    """Puts the days so far into parts and words."""

    loan: Loan
    days: Sequence[_Day]

    def count_collateral(self, day: _Day) -> float:
        """Return the collateral in whole tokens."""
        return float(day.position.collateral / 10**self.loan.pledged.decimal_count)

    def list_snapshots(self) -> tuple[Snapshot, ...]:
        """Return Monday, the day of the first liquidation before that happens, and Sunday."""
        unknown = Snapshot("liquidation", "Midweek", "pending", share="?")
        crossings = (
            self._build_snapshot(index, day._replace(position=earlier.position))
            for index, (earlier, day) in enumerate(pairwise(self.days), 1)
            if day.is_liquidated
        )
        sunday = Snapshot(DAYS[LAST], DAYS[LAST], "pending", share="?")
        if len(self.days) > LAST:
            sunday = self._build_snapshot(LAST, self.days[LAST])
            lowest = min(range(1, LAST), key=lambda index: self.days[index].price)
            unknown = self._build_snapshot(lowest, self.days[lowest])
        return self._build_snapshot(0, self.days[0]), next(crossings, unknown), sunday

    def _build_snapshot(self, index: int, day: _Day) -> Snapshot:
        highest = self.days[0].price * self.count_collateral(self.days[0])
        worth = day.price * self.count_collateral(day)
        debt = day.position.debt / 10**self.loan.lent.decimal_count
        state: State = "broken" if day.is_liquidated else "holds"
        return Snapshot(
            DAYS[index],
            DAYS[index],
            state,
            share=f"{100 * debt / worth:.0f} %",
            worth=f"{worth:.0f}",
            debt=f"{debt:.0f}",
            worth_size=min(1, worth / highest),
            debt_size=debt / highest,
            limit_size=min(1, worth * self.loan.threshold / highest),
        )

    def build_stock(self) -> Stock:
        """Return the collateral as things to count."""
        total = self.count_collateral(self.days[0])
        kept = self.count_collateral(self.days[-1])
        lost = f"{total - kept:.1f} gone" if kept < total else ""
        return Stock(round(total), kept, f"{round(kept, 1):g} {self.loan.pledged.unit} yours", lost)

    def describe(self) -> Caption:
        """Return where the line is, or what liquidators have done."""
        loan = self.loan
        first = self.days[0].position
        last = self.days[-1].position
        count = sum(day.is_liquidated for day in self.days)
        line = loan.format_price(loan.compute_limit(first))
        debt = format_tokens(loan.lent, first.debt)
        worth = f"{self.count_collateral(self.days[0]):g} × {line}"
        sentence = f"You are safe down to a price of {line}, since {debt} is {100 * loan.threshold:g} % of {worth}."
        if count:
            repaid = format_tokens(loan.lent, first.debt - last.debt)
            seized = format_tokens(loan.pledged, first.collateral - last.collateral)
            sentence = f"A stranger has repaid {repaid} of your debt, and taken {seized} for that."
            if count > 1:
                sentence = f"In {count} liquidations, a stranger has repaid {repaid} of your debt and taken {seized}."
        return Caption(sentence, (f"liquidations={count}",))
