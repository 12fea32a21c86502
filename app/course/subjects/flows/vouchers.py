"""The vouchers that a payee has to choose from."""

from collections.abc import Iterator
from typing import Final

from app.course.subjects.flows._books import get_coin
from app.course.subjects.flows._channel import Channel, describe_names
from app.course.subjects.subject import Moment
from app.figures.flows import MAX_HOLDERS, FlowsFigure, Holder, Slot
from app.figures.model import COMMIT, Pick
from chain.errors import InvalidInput

LANES: Final = 2
OPENING: Final = "Each voucher shows its total, its channel, and the key that its signature fits."


class Subject(Channel, frozen=True, kw_only=True):
    """A channel's deposit, and vouchers to pick from. Each shows the key that is recovered from its signature."""

    pick: str
    """An input with up to five choices, shown in the order of their labels. Each value is a voucher of `redeem`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> FlowsFigure:
        field = moment.get_input(self.pick)
        if field.takes_several or not 0 < len(field.choices) < MAX_HOLDERS:
            raise InvalidInput(
                "pick", self.pick, f"an input that takes one of up to {MAX_HOLDERS - 1} choices", is_key=True
            )
        keys = sorted(field.choices, key=field.get_label)
        cards = {key: self._build_card(moment, key, Slot(*divmod(index, LANES))) for index, key in enumerate(keys, 1)}
        controls = tuple(
            Pick(id=card.id, label=_describe(card), sets={self.pick: key}, is_on=card.is_chosen)
            for key, card in cards.items()
        )
        chosen = next((card for card in cards.values() if card.is_chosen), None)
        return FlowsFigure(
            sentence=f"{_describe(chosen)}." if chosen else OPENING,
            controls=controls,
            focus=COMMIT if chosen else controls[0].id,
            holders=(self.build_contract(moment, Slot(0)), *cards.values()),
        )

    def _build_card(self, moment: Moment, key: str, slot: Slot) -> Holder:
        field = moment.get_input(self.pick)
        voucher = self.read_voucher(moment, field.read(key))
        coin = get_coin(moment.world)
        return Holder(
            f"voucher-{slot.rank}-{slot.lane}",
            field.get_label(key),
            "plain",
            slot,
            balance=coin.format(voucher.total),
            unit=coin.get_unit(voucher.total),
            note=describe_names(voucher.channel, moment.remember(voucher, voucher.recover_signer)),
            is_chosen=moment.entries.get(self.pick) == key,
        )


def _describe(card: Holder) -> str:
    return f"{card.label}: {card.balance} {card.unit}, {card.note}"
