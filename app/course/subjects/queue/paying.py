"""Paying through a channel, voucher by voucher."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import plural
from app.course.subjects.queue._channel import DEPOSIT_LENGTH, Vouchers
from app.course.subjects.queue._controls import build_drag
from app.course.subjects.subject import Moment
from app.figures.model import Part
from app.figures.queue import QueueFigure, Row
from chain.errors import InvalidInput

MAX_VOUCHERS: Final = 6


class Subject(Vouchers, frozen=True, kw_only=True):
    """The learner drags the border in a channel's deposit. Each step of it is a voucher for the total so far.

    Tags: the caption has the number of `vouchers=`. The part `closing` holds once the contract has paid out.
    """

    total: str
    """The input for the total in coins, from 0 to the deposit."""
    price: Annotated[int, Meta(ge=1)]
    """What each payment adds."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.total

    def build(self, moment: Moment) -> QueueFigure:
        drag = build_drag(moment, self.total, self.price)
        deposit = self.count_deposit(moment)
        if (drag.stops[0], drag.stops[-1]) != ("0", str(deposit)):
            raise InvalidInput("total", self.total, f"an input from 0 to the deposit of {deposit}, in whole prices")
        count = drag.value
        rows = (
            Row(
                id=f"voucher-{number}",
                label=f"{number * self.price} in all",
                state="holds" if number == count else "faded",
                size=DEPOSIT_LENGTH * number * self.price / deposit,
                amount=f"no. {number}",
                note="(the last)" if number == count else "",
            )
            for number in range(count, 0, -1)[:MAX_VOUCHERS]
        )
        link = "The shop hands in only the last one."
        paid = f"That takes {plural(count, 'voucher')}. The chain needs two transactions in all."
        return QueueFigure(
            sentence=paid if count else "Without a voucher, the whole deposit stays yours.",
            tags=(f"vouchers={count}",),
            controls=(drag,),
            focus=drag.id,
            box=Part("vouchers", "Signed vouchers, sent straight to the shop", "plain"),
            room=MAX_VOUCHERS,
            inside=tuple(rows),
            limit=DEPOSIT_LENGTH,
            channel=self.build_channel(moment, count * self.price, is_payer=True, link=link, control=drag.id),
        )
