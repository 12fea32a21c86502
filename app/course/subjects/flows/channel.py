"""Paying through a channel, voucher by voucher."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.lesson import Short
from app.course.subjects.flows._channel import Channel
from app.course.subjects.subject import Moment
from app.figures.flows import Flow, FlowsFigure, Holder, Slot, route_flows
from app.figures.model import COMMIT, Pick
from chain.errors import InvalidInput

PAY: Final = "channel-pay"
SIGNATURE_DIGITS: Final = 6


class Subject(Channel, frozen=True, kw_only=True):
    """The learner pays through an open channel. Each payment signs a voucher for the total, and passes the chain by."""

    total: str
    """The input for the total in coins, from 0 up."""
    price: Annotated[int, Meta(ge=1)]
    """What each payment adds."""
    item: Annotated[str, Meta(min_length=1, max_length=12)] = "page"
    """What it buys."""
    payee: Short = "The shop"
    """What to call the other side."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.total

    def build(self, moment: Moment) -> FlowsFigure:
        field = moment.get_input(self.total)
        if field.choices or field.letters or field.min != 0 or field.max < self.price:
            raise InvalidInput("total", self.total, "an input for a number from 0 to at least the price")
        total = max(0, min(field.max, moment.read_number(self.total)))
        count = total // self.price
        owed = plural(total, "coin")
        signature = self.read_voucher(moment, str(total)).signature.hex()[:SIGNATURE_DIGITS]
        held = f"has a voucher: {owed} in all, signed {signature}…" if count else "has no voucher yet"
        contract = replace(self.build_contract(moment, Slot(0, 1)), note="is locked on the chain")
        holders = (
            Holder("payer", "You", "yours", Slot(0), note=f"have paid for {plural(count, self.item)}"),
            Holder("payee", self.payee, "plain", Slot(1), note=held),
            contract,
        )
        flows = (
            Flow("vouchers", str(total), "yours", "payer", "payee", note="off the chain", payments=count),
            Flow("opening", contract.balance, "holds", "payer", "channel"),
            Flow("closing", "on closing", "pending", "channel", "payee", shape="unpaid"),
        )
        controls = tuple(self._iter_controls(total, field.max))
        return FlowsFigure(
            sentence=f"{plural(count, 'payment')} so far, and still only one transaction: the deposit.",
            controls=controls,
            focus=PAY if total + self.price <= field.max else COMMIT,
            holders=holders,
            flows=route_flows(flows, holders),
        )

    def _iter_controls(self, total: int, most: int) -> Iterator[Pick]:
        if total + self.price <= most:
            sets = {self.total: str(total + self.price)}
            yield Pick(id=PAY, label=f"Pay {self.price}", sets=sets, is_in_bar=True)
        if total:
            yield Pick(id="channel-again", label="Reset", sets={self.total: "0"}, is_in_bar=True)
