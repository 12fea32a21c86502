"""What the queues of a payment channel's vouchers share."""

from typing import Final

from app.course.subjects.flows._channel import Channel as ChannelFields
from app.course.subjects.subject import Moment
from app.figures.channel import Channel, Entry
from app.figures.model import Part, State
from chain.ledger.actions import Call

DEPOSIT_LENGTH: Final = 0.82
"""The rest of the width is for the vouchers' numbers, or for what one promises beyond the deposit."""


class Vouchers(ChannelFields, frozen=True, kw_only=True):
    """The fields of such a figure."""

    def count_deposit(self, moment: Moment) -> int:
        """Return the whole coins in the channel when the step began."""
        state = moment.world.ledger.state(moment.start.head.hash)
        return state.get_account(self.find_address(moment)).balance // moment.world.setup.ledger.coin

    def judge_closing(self, moment: Moment) -> State:
        """Return what the contract has made of the step's call; ``pending`` until a block has one."""
        for record in () if moment.is_open else moment.probe.iter_new_blocks():
            receipts = moment.world.ledger.execution(record.hash).receipts
            for signed, receipt in zip(record.block.transactions, receipts, strict=True):
                action = signed.transaction.action
                if isinstance(action, Call) and action.contract == self.find_address(moment):
                    return "holds" if receipt.is_success else "broken"
        return "pending"

    def build_channel(self, moment: Moment, total: int, *, is_payer: bool, link: str, control: str = "") -> Channel:
        """Return the deposit and the chain, if a voucher for this total is handed in."""
        deposit = self.count_deposit(moment)
        state = self.judge_closing(moment)
        is_known = state == "holds" or (state == "pending" and is_payer)
        paid = total if is_known else 0
        payee, payer = ("Shop", "You") if is_payer else ("You", self.payer)
        shares = (f"{payee}: {paid}", f"{payer}: {deposit - paid}")
        unpaid = ("refused",) if state == "broken" else ("?",)
        payer_label = shares[1] if is_known else f"{deposit} locked"
        return Channel(
            heading=f"The deposit: {deposit} coins",
            payee=Part("payee", shares[0], "holds" if is_payer else "yours"),
            payer=Part("payer", payer_label, "yours" if is_payer else "plain"),
            border=paid / deposit,
            control=control,
            link=link,
            chain="What the chain sees",
            opening=Entry("opening", "1. Open", "yours" if is_payer else "plain", (f"{deposit} coins", "locked")),
            between="no vouchers here",
            closing=Entry("closing", "2. Close", state, shares if is_known else unpaid),
        )
