"""An exchange pool as a rectangle whose area stays the same."""

import math
from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

from msgspec import Meta

from app.course.conditions import format_value
from app.course.subjects.chart._scales import build_falling_drag
from app.course.subjects.queue._controls import build_drag
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.area import Area, Patch, Portion
from app.figures.chart import Axis, ChartFigure, Point, Sample, Tick
from app.figures.model import Caption, Drag, Part, State
from app.run.actions.language import find_address
from app.run.actions.swaps import Pool
from chain.theory.amm import compute_amount_in, compute_amount_out

PORTION: Final = 10
MAX_PORTIONS: Final = 8
CURVE_SAMPLES: Final = 40
WIDTH: Final = 1.06
HEIGHT: Final = 1.25
"""Of the plot, as multiples of the widest and the highest rectangle."""
TICK_GAP: Final = 0.15


class Subject(BaseSubject, frozen=True):
    """What a pool holds of its two tokens, as the sides of a rectangle. A swap moves its corner along a curve.

    The learner drags the corner sideways to pay in, and sees what each ten cost. With `pays`, the new width is given,
    and the learner drags the height. All amounts follow the pool's own formula, with its fee.

    Tags: the caption has `bought=N` once that is shown. A portion that costs more than `market` is `broken`.
    """

    pool: str
    """The contract's name, as in actions."""
    token: str
    """The symbol of the token that is paid in."""
    drag: str
    """The input for the whole tokens that are paid in; with `pays`, for those of the other token that are left."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much it moves."""
    pays: Annotated[int, Meta(ge=0)] = 0
    """What is paid in, if that is given."""
    market: Annotated[int, Meta(ge=0)] = 0
    """The price for which the learner can sell elsewhere."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> ChartFigure:
        pool = moment.remember(self, lambda: self._open(moment))
        drag = (build_falling_drag if self.pays else build_drag)(moment, self.drag, self.step)
        entered = int(drag.stops[drag.value])
        first = int(drag.stops[0])
        last = int(drag.stops[-1])
        scene = _Scene(pool, self.pays or entered, self.pays or last)
        is_shown = moment.shows_outcome
        left = entered if self.pays else scene.height - scene.bought
        if self.pays:
            reach = (scene.locate_y(first), scene.locate_y(last))
        else:
            reach = (scene.locate_x(scene.width + first), scene.locate_x(scene.width + last))
        wide = scene.width + scene.paid
        caption = self._describe(moment, scene, drag)
        before = f"{format_value(scene.width)} × {format_value(scene.height)}"
        after = f"{format_value(wide)} × {format_value(left)}"
        return ChartFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(drag,),
            focus=drag.id,
            x_axis=Axis(f"{pool.paid.unit} in the pool", _list_ticks(scene.width, wide, scene.right)),
            y_axis=Axis(f"{pool.bought.unit} in the pool", _list_ticks(scene.height, left, HEIGHT * scene.height)),
            curve=scene.list_curve() if is_shown else (),
            point=Point(
                drag.id,
                drag.text,
                "yours",
                x=scene.locate_x(wide),
                y=scene.locate_y(left),
                reading="",
            ),
            has_stops=False,
            area=Area(
                patches=scene.list_patches(left),
                first_corner=(scene.locate_x(scene.width), scene.locate_y(scene.height)),
                notes=(Part("before", f"Before: {before}", "plain"), Part("after", f"After: {after}", "yours")),
                reach=reach,
                is_planned=moment.is_open,
                portions_label=f"{pool.paid.unit} per {pool.bought.unit}, in lots of {PORTION}" if is_shown else "",
                portions=tuple(scene.iter_portions(self.market))[:MAX_PORTIONS] if is_shown else (),
            ),
        )

    def _open(self, moment: Moment) -> Pool:
        pool, token = (find_address(moment.world, name) for name in (self.pool, self.token))
        return Pool(moment.world, moment.start.head, pool, token)

    def _describe(self, moment: Moment, scene: _Scene, drag: Drag) -> Caption:
        money = scene.pool.paid.unit
        goods = scene.pool.bought.unit
        if not moment.shows_outcome:
            return Caption(f"{drag.label}: {drag.text}. The curve will show afterwards.")
        if self.pays:
            left = format_value(scene.height - scene.bought)
            sentence = f"You expected {drag.text} {goods} to stay. The pool's corner stays on the curve, at {left}."
        elif self.market:
            price = format_value((scene.width + scene.paid) / (scene.height - scene.bought))
            profit = self.market * scene.bought - scene.paid
            result = f"{'gains' if profit >= 0 else 'loses'} you {abs(profit):.0f} {money}"
            sentence = f"This swap takes the pool's price to {price} {money}. Selling elsewhere {result}."
        else:
            price = format_value(scene.width / scene.height)
            average = format_value(scene.paid / scene.bought)
            pay = "would pay" if moment.is_open else "pay"
            sentence = f"One {goods} started at {price} {money}, but you {pay} {average} on average."
        return Caption(sentence, (f"bought={int(scene.bought)}",))


def _list_ticks(before: float, after: float, end: float) -> tuple[Tick, ...]:
    values = (before, after) if abs(after - before) / end > TICK_GAP else (before,)
    return tuple(Tick(value / end, format_value(value)) for value in values)


class _Scene(NamedTuple):
    """A swap, in whole tokens."""

    pool: Pool
    paid: int
    most_paid: int

    @property
    def paid_units(self) -> int:
        """The units in one of the tokens that are paid in."""
        return int(10**self.pool.paid.decimal_count)

    @property
    def bought_units(self) -> int:
        """The units in one of the others."""
        return int(10**self.pool.bought.decimal_count)

    @property
    def width(self) -> float:
        """Before the swap."""
        return self.pool.reserves.x / self.paid_units

    @property
    def height(self) -> float:
        """Before the swap."""
        return self.pool.reserves.y / self.bought_units

    @property
    def right(self) -> float:
        """Where the horizontal axis ends."""
        return WIDTH * (self.width + self.most_paid)

    @property
    def bought(self) -> float:
        """What comes out."""
        return compute_amount_out(self.paid * self.paid_units, *self.pool.reserves) / self.bought_units

    def locate_x(self, amount: float) -> float:
        """Return the place of a width."""
        return amount / self.right

    def locate_y(self, amount: float) -> float:
        """Return the place of a height."""
        return amount / (HEIGHT * self.height)

    def list_curve(self) -> tuple[Sample, ...]:
        """Return the corners of all rectangles with the same area."""
        first = self.width / HEIGHT
        widths = (first + (self.right - first) * index / CURVE_SAMPLES for index in range(CURVE_SAMPLES + 1))
        product = self.width * self.height
        return tuple(Sample(self.locate_x(x), self.locate_y(product / x), is_in_zone=False) for x in widths)

    def list_patches(self, left: float) -> tuple[Patch, ...]:
        """Return what stays, what comes out and what goes in, if so much is left."""
        middle = self.locate_x(self.width)
        level = self.locate_y(left)
        out = f"{format_value(self.height - left)} {self.pool.bought.unit}"
        paid = f"{self.paid} {self.pool.paid.unit}"
        right = self.locate_x(self.width + self.paid)
        return (
            Patch("stays", "stays", "plain", note="", left=0, right=middle, bottom=0, top=level),
            Patch("out", out, "holds", note="come out", left=0, right=middle, bottom=level, top=1 / HEIGHT),
            Patch("in", paid, "yours", note="go in", left=middle, right=right, bottom=0, top=level),
        )

    def iter_portions(self, market: int) -> Iterator[Portion]:
        """Yield each ten that is bought, and then the rest, with the price of one."""
        spent = 0.0
        for index in range(math.ceil(self.bought / PORTION)):
            count = min(PORTION, self.bought - index * PORTION)
            units = round((index * PORTION + count) * self.bought_units)
            cost = compute_amount_in(units, *self.pool.reserves) / self.paid_units - spent
            spent += cost
            price = cost / count
            state: State = "yours"
            if market:
                state = "holds" if price < market else "broken"
            rest = f"{round(count, 1):g} {self.pool.bought.unit}" if count < PORTION else ""
            yield Portion(f"portion-{index}", f"{price:.1f}", state, price, rest)
