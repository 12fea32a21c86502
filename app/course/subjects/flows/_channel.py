"""What the figures of a payment channel share."""

from typing import Final

from msgspec import field

from app.course.subjects.flows._books import get_coin
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.flows import Holder, Slot
from app.run.actions.language import find_address, find_channel
from app.run.actions.vouchers import Voucher, compute_signer, read_voucher
from chain.units import Address
from chain.wallet.address import encode_address

SHOWN_DIGITS: Final = 4


class Channel(BaseSubject, frozen=True, kw_only=True):
    """The fields of such a figure."""

    payer: str = field(name="from")
    """The account whose latest `channel` it is."""

    def find_address(self, moment: Moment) -> Address:
        """Return the channel's address. Raises InvalidInput."""
        return moment.remember(("channel", self.payer), lambda: find_channel(moment.world, self.payer))

    def read_voucher(self, moment: Moment, text: str) -> Voucher:
        """Return one of the payer's vouchers. Raises InvalidInput."""
        return moment.remember(
            ("voucher", self.payer, text),
            lambda: read_voucher(moment.world, text, self.payer, self.find_address(moment), find_address),
        )

    def build_contract(self, moment: Moment, slot: Slot) -> Holder:
        """Return the channel as it was when the step began."""
        address = self.find_address(moment)
        coin = get_coin(moment.world)
        deposit = moment.world.ledger.state(moment.start.head.hash).get_account(address).balance
        signer = moment.remember(("signer", self.payer), lambda: compute_signer(moment.world, self.payer))
        note = describe_names(address, signer)
        balance = coin.format(deposit)
        return Holder("channel", "The deposit", "holds", slot, balance=balance, unit=coin.get_unit(deposit), note=note)


def describe_names(channel: Address, signer: bytes) -> str:
    """Return the ends of the two addresses that a voucher and its channel must agree on."""
    return f"channel {encode_address(channel)[-SHOWN_DIGITS:]}, key {signer.hex()[-SHOWN_DIGITS:]}"
