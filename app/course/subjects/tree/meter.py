"""What miners are paid, the halls that this keeps running, and their electricity meter."""

from collections.abc import Iterator
from math import ceil
from typing import Annotated, Final, Literal, NamedTuple

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.layers import Card, Layers, Link, Stretch, connect, spread
from app.figures.model import COMMIT, Caption, Drag, State
from app.figures.tree import TreeFigure
from chain.errors import InvalidInput

Cause = Literal["payments", "fee", "coins", "price", "chips"]
HALLS: Final = 10
HALL_KWH: Final = 10
"""What a hall uses in a minute. That costs a dollar."""
MILLS: Final = 1000
"""Tenths of a cent in a dollar."""
CENTS: Final = 100
TOUCHED: Final = "meter-touched"
"""The entry with the handles that have been used, the latest last."""


class Dial(NamedTuple):
    """How a cause is shown."""

    label: str
    name: str
    per_dot: int
    per_unit: int = 1
    digits: str = ".0f"
    unit: str = ""

    def format(self, value: int) -> str:
        return f"{value / self.per_unit:{self.digits}}"


DIALS: Final[dict[Cause, Dial]] = {
    "payments": Dial("Payments a minute", "the number of payments", 100),
    "fee": Dial("Fee for a payment", "the fee", 5, MILLS, digits="g", unit=" USD"),
    "coins": Dial("New coins a minute", "the number of new coins", 1),
    "price": Dial("Price of a coin", "the price", 10, CENTS, digits=".2f", unit=" USD"),
    "chips": Dial("Hashes for each kWh", "the chips", 1, unit=" ×"),
}


class Market(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """All that could move the meter."""

    payments: int = 100
    """In a minute."""
    fee: int = 1
    """For a payment, in tenths of a cent."""
    coins: int = 10
    """The new coins that the miners get in a minute."""
    price: int = 40
    """Of a coin, in cents."""
    chips: int = 1
    """How many times as many hashes a kWh buys as at first."""

    @property
    def fee_mills(self) -> int:
        return self.payments * self.fee

    @property
    def coin_mills(self) -> int:
        return self.coins * self.price * MILLS // CENTS

    @property
    def pay_mills(self) -> int:
        return self.fee_mills + self.coin_mills

    @property
    def halls(self) -> int:
        """As many as the pay covers."""
        return self.pay_mills // MILLS


class Subject(BaseSubject, frozen=True):
    """Two causes above the miners' pay, the halls of machines that it covers, and their meter.

    The pay is new coins times their price, plus fees. Each whole dollar a minute runs a hall, which uses 10 kWh.
    The learner drags the causes, and can go on after trying both; or predicts the meter.

    Tags: `meter` has the `kwh=` that it shows, and the caption the `hashes=` in per cent of those before.
    """

    causes: Annotated[tuple[Cause, ...], Meta(min_length=2, max_length=2)]
    """Two of `payments`, `fee`, `coins`, `price` and `chips`. Without `after`, inputs of these names are dragged."""
    before: Market = Market()
    """The values at first."""
    after: dict[Cause, int] = {}
    """New values, for which the learner drags the input `meter`. Its choices are 0, 10 and so on, up to 100."""

    def iter_inputs(self) -> Iterator[str]:
        yield from ("meter",) if self.after else self.causes

    def build(self, moment: Moment) -> TreeFigure:
        dragged = {cause: moment.read_number(cause, getattr(self.before, cause)) for cause in self.causes}
        now = replace(self.before, **(self.after or dragged))
        if (most := max(now.halls, self.before.halls)) > HALLS:
            raise InvalidInput("number of halls", most, f"up to {HALLS}")
        is_known = moment.shows_outcome
        running = now.halls if is_known else moment.read_number("meter") // HALL_KWH
        halls = [self._build_hall(index, running, is_known=is_known) for index in range(HALLS)]
        wire: State = "yours" if is_known else "pending"
        links = [
            *(self._link_cause(cause, now) if is_known else Link(cause, "pay", wire) for cause in self.causes),
            *(Link("pay", hall.id, wire, ending="arrow") for hall in halls[:running]),
            *(Link(hall.id, "meter", hall.state) for hall in halls[:running]),
        ]
        rows = [
            spread([self._build_dial(cause, now) for cause in self.causes]),
            [self._build_pay(now if is_known else None)],
            spread(halls),
            [self._build_meter(running, is_known=is_known)],
        ]
        touched = moment.entries.get(TOUCHED, "").split()
        untried = [key for key in self.iter_inputs() if key not in touched]
        caption = self._describe(now, touched) if is_known else self._describe_guess(running)
        return TreeFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=tuple(self._build_drag(moment, key, now, touched) for key in self.iter_inputs()),
            focus=next(iter(touched[-1:] or untried), COMMIT),
            has_button=bool(self.after) or not (untried and moment.is_open),
            layers=Layers(rows=connect(rows, links)),
        )

    def _build_drag(self, moment: Moment, key: str, now: Market, touched: list[str]) -> Drag:
        _, drag = build_ruler(moment, key)
        texts = {str(cause): self._build_dial(cause, now).value for cause in self.causes}
        order = [*(other for other in touched if other != key), key]
        return replace(drag, text=texts.get(key, drag.text), sets={TOUCHED: " ".join(order)})

    def _build_dial(self, cause: Cause, now: Market) -> Card:
        dial = DIALS[cause]
        old = getattr(self.before, cause)
        new = getattr(now, cause)
        values = " → ".join(map(dial.format, dict.fromkeys((old, new))))
        kept, most = sorted(ceil(value / dial.per_dot) for value in (old, new))
        dots: tuple[State, ...] = ("plain",) * kept + ("yours" if new > old else "pending",) * (most - kept)
        return Card(cause, dial.label, "plain", value=f"{values}{dial.unit}", dots=dots)

    def _link_cause(self, cause: Cause, now: Market) -> Link:
        if cause == "chips":
            return Link(cause, "pay", "plain", "adds no pay", "blocked")
        name, mills = ("fees", now.fee_mills) if cause in ("payments", "fee") else ("new coins", now.coin_mills)
        return Link(cause, "pay", "yours" if mills >= MILLS else "plain", f"{name}: {_format_usd(mills)}", "arrow")

    def _build_pay(self, now: Market | None) -> Card:
        if now is None:
            return Card("pay", "The miners' pay: ?", "pending", note=f"before: {_explain_pay(self.before)}")
        return Card("pay", f"The miners' pay: {_format_usd(now.pay_mills)}", "plain", note=_explain_pay(now))

    def _build_hall(self, index: int, running: int, *, is_known: bool) -> Card:
        if index >= running:
            return Card(f"hall-{index}", "off", "faded", shape="hall")
        added: State = "yours" if is_known else "pending"
        return Card(f"hall-{index}", "", "plain" if index < self.before.halls else added, shape="hall")

    def _build_meter(self, running: int, *, is_known: bool) -> Card:
        kept = min(running, self.before.halls)
        change = running - self.before.halls
        stretches = (
            Stretch("kept", f"{kept * HALL_KWH}" if is_known else "", "plain", kept / HALLS),
            Stretch(
                "change",
                f"{change * HALL_KWH:+}".replace("-", "−") if is_known else "",
                "yours" if change > 0 else "faded",
                abs(change) / HALLS,
            ),
        )
        return Card(
            "meter",
            f"{'The meter' if is_known else 'Your forecast'}: {running * HALL_KWH} kWh a minute",
            "plain",
            shape="bar",
            note=f"a hall: 1 USD for {HALL_KWH} kWh",
            stretches=tuple(stretch for stretch in stretches if stretch.share),
            tags=(f"kwh={running * HALL_KWH}",),
        )

    def _describe_guess(self, running: int) -> Caption:
        return Caption(f"So far, {plural(self.before.halls, 'hall')} ran. You expect {plural(running, 'hall')}.")

    def _describe(self, now: Market, touched: list[str]) -> Caption:
        """Say what the handle that was used last has done, or else both causes."""
        causes = [cause for cause in self.causes if self.after or cause in touched[-1:]]
        without = replace(now, **{cause: getattr(self.before, cause) for cause in causes})
        hashes = round(100 * now.halls * now.chips / max(1, self.before.halls * self.before.chips))
        change = now.halls - without.halls
        if now == without:
            sentence = f"The pay covers the bills of {plural(now.halls, 'hall')}."
        elif change:
            effect = "More pay has switched on" if change > 0 else "Less pay has switched off"
            sentence = f"{effect} {plural(abs(change), 'hall')}."
        else:
            sentence = f"Changing {DIALS[causes[0]].name} hasn't moved the meter."
        if now.chips != without.chips:
            sentence += f" Each hall makes {now.chips / without.chips:g} times the hashes."
        if len(touched) == 1 and not self.after:
            sentence += " Now try the other handle."
        return Caption(sentence, (f"hashes={hashes}",))


def _format_usd(mills: int) -> str:
    return f"{mills / MILLS:.2f} USD"


def _explain_pay(market: Market) -> str:
    coins = f"{plural(market.coins, 'new coin')} × {market.price / CENTS:.2f}"
    return f"{coins} + {market.fee_mills / MILLS:.2f} in fees"
