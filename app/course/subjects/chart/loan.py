"""A chart of the price of a loan's collateral."""

from collections.abc import Iterator
from functools import partial
from typing import Annotated

from msgspec import Meta
from msgspec.structs import replace

from app.course.subjects._loan import Loan, Position, format_tokens
from app.course.subjects.chart._scales import read_y_range
from app.course.subjects.chart._trace import Coordinates, Trace
from app.course.subjects.planning import build_ruler, iter_planned_calls
from app.course.subjects.subject import Moment
from app.figures.chart import ChartFigure, Guide
from app.figures.model import State
from app.run.actions.accounts import LEARNER
from chain.errors import InvalidInput

Price = Annotated[float, Meta(ge=0, le=1e9)]


class Subject(Trace, frozen=True, kw_only=True):
    """The oracle's price from block to block, and the line below which the learner's loan can be liquidated.

    Until the commit, the line includes what the step's `do` would borrow. After a liquidation, it stays where it was.
    """

    market: str = "lending"
    """The contract's name, as in actions."""
    y_range: tuple[Price, Price]
    """The lowest and the highest price on the vertical axis."""
    earlier: Annotated[int, Meta(ge=0, le=100)] = 0
    """How many blocks before the step the curve begins."""
    drag: str = ""
    """The input for the debt, on a scale below the chart."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag,))

    def build(self, moment: Moment) -> ChartFigure:
        scale = read_y_range(self.y_range)
        loan = moment.remember(("loan", self), lambda: Loan(moment.start, self.market, LEARNER))
        first = max(0, moment.start.head.height - self.earlier)
        points = self._list_prices(moment, loan, first)
        position, liquidated_at = _follow(moment, loan)
        limit = loan.compute_limit(position)
        sentence = _describe(moment, loan, position, is_liquidated=bool(liquidated_at))
        end = max(self.until, points[-1][0])
        state: State = "holds" if moment.phase == "done" else "yours"
        is_over = moment.phase in ("failed", "done")
        label = f"liquidation below {loan.format_price(limit)}"
        guides = [
            Guide("limit", label, "broken" if liquidated_at else state, scale.locate(limit), is_labelled_left=is_over)
        ]
        if liquidated_at:
            guides.append(Guide("liquidated", "liquidated", "broken", (liquidated_at - first) / end, is_vertical=True))
        figure = replace(self.plot(points, "Blocks", end, scale, sentence), guides=tuple(guides))
        if not self.drag:
            return figure
        ruler, drag = build_ruler(moment, self.drag, loan.lent.unit)
        return replace(figure, ruler=ruler, controls=(drag,), focus=drag.id)

    def _list_prices(self, moment: Moment, loan: Loan, first: int) -> list[Coordinates]:
        head = moment.probe.head
        points = []
        for x, block in enumerate(map(head.get_ancestor, range(first, head.height + 1))):
            if price := moment.remember(("price", self, block.hash), partial(loan.read_price, block)):
                points.append((x, price))
        if not points:
            raise InvalidInput("market", self.market, "one whose oracle has a price")
        return points


def _read_position(moment: Moment, loan: Loan, height: int) -> Position:
    block = moment.probe.head.get_ancestor(height)
    return moment.remember(("position", loan.market, block.hash), partial(loan.read_position, block))


def _follow(moment: Moment, loan: Loan) -> tuple[Position, int]:
    """Return the position before the step's first liquidation, and the height of that; else the latest, and 0."""
    start = moment.start.head.height
    position = _read_position(moment, loan, start)
    if moment.is_open or moment.probe.head.height == start:
        calls = iter_planned_calls(moment, loan.market, loan.abi.get_function("borrow"))
        borrowed = sum(amount for sender, amount in calls if sender == loan.borrower)
        return position._replace(debt=position.debt + borrowed), 0
    for height in range(start + 1, moment.probe.head.height + 1):
        if loan.is_liquidated_in(moment.probe.head.get_ancestor(height)):
            return position, height
        position = _read_position(moment, loan, height)
    return position, 0


def _describe(moment: Moment, loan: Loan, position: Position, *, is_liquidated: bool) -> str:
    if is_liquidated:
        left = _read_position(moment, loan, moment.probe.head.height)
        repaid = format_tokens(loan.lent, position.debt - left.debt)
        seized = format_tokens(loan.pledged, position.collateral - left.collateral)
        return f"A liquidator repaid {repaid} of your debt, and took {seized} of yours for that."
    debt = format_tokens(loan.lent, position.debt)
    collateral = format_tokens(loan.pledged, position.collateral)
    limit = loan.format_price(loan.compute_limit(position))
    return f"With {debt} of debt on {collateral}, anyone can liquidate you at a price below {limit}."
