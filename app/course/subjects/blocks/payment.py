"""A payment that gathers confirmations."""

from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import format_amount, plural
from app.base.glyphs import PAYMENT
from app.course.payment_goal import iter_sent
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from app.run.address_holders import Holders
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.run.payments.transaction_words import name_reason
from chain.ledger.actions import Transfer
from chain.units import TimeUs

MIN_COLUMNS: Final = 5
MAX_CONFIRMATIONS: Final = 60
"""Later ones are counted, but not drawn."""


class Subject(BaseSubject, frozen=True):
    """The learner's latest payment waits, enters a block, and gathers confirmations. It suits the goal `payment`."""

    blocks: Annotated[int, Meta(ge=1, le=MAX_CONFIRMATIONS)] = 1
    """The confirmations to wait for."""
    faucet: bool = False
    """Whether to show the faucet's payment to the learner instead."""

    def build(self, moment: Moment) -> BlocksFigure:
        views = TransactionViews(moment.world, moment.probe.at_us)
        payment = self._find_payment(moment, views)
        blocks = self._list_blocks(views, payment)
        return BlocksFigure(
            sentence=self._describe(payment),
            lanes=(Lane("chain", "The chain", "plain", blocks),),
            columns=max(MIN_COLUMNS, len(blocks)),
            banner=self._build_banner(moment, payment),
        )

    def _find_payment(self, moment: Moment, views: TransactionViews) -> TransactionView | None:
        end_us = TimeUs(views.at_us + 1)  # the clock may have stood still since the payment was signed
        sent = [*map(views.get, iter_sent(moment.world, TimeUs(0), end_us, is_gift=self.faucet))]
        if moment.phase == "done" and moment.step.goal["is"] == "payment":  # an earlier one may have reached the goal
            sent.sort(key=lambda payment: payment.confirmations < self.blocks)
        return next(iter(sent), None)

    def _list_blocks(self, views: TransactionViews, payment: TransactionView | None) -> tuple[Block, ...]:
        confirmations = payment.confirmations if payment else 0
        paid_height = views.head.height - confirmations + 1
        counted = min(MAX_CONFIRMATIONS, max(self.blocks, confirmations))
        first_height = max(0, paid_height - max(1, MIN_COLUMNS - counted))
        is_expected = payment is not None and not payment.is_void
        blocks = []
        for column, height in enumerate(range(first_height, paid_height + counted)):
            number = height - paid_height + 1
            state: State = "holds" if number > 0 else "plain"
            if number > confirmations:
                state = "pending"
            elif number == 1:
                state = "yours"
            mark = PAYMENT if number == 1 and is_expected else ""
            label = f"block {height}" if counted < MIN_COLUMNS else str(height)
            note = str(number) if number > 0 and self.blocks > 1 else ""
            blocks.append(Block(f"block-{height}", label, state, column, mark=mark, note=note))
        return tuple(blocks)

    def _build_banner(self, moment: Moment, payment: TransactionView | None) -> Banner:
        if payment is None:
            return Banner("payment", "No payment yet" if self.faucet else "You have not paid yet", "pending", "")
        label = f"{PAYMENT} {self._name(moment, payment)}"
        if payment.ending is not None:
            return Banner("payment", label, "broken", name_reason(payment.ending))
        if payment.block is None:
            return Banner("payment", label, "pending", "waiting for a block")
        if payment.confirmations >= self.blocks:
            return Banner("payment", label, "holds", plural(payment.confirmations, "confirmation"))
        return Banner("payment", label, "yours", f"{payment.confirmations} of {self.blocks} confirmations")

    def _name(self, moment: Moment, payment: TransactionView) -> str:
        action = payment.action
        if not isinstance(action, Transfer):
            return "The transaction"
        coins = f"{format_amount(action.amount, moment.world.setup.ledger)} coins"
        if self.faucet:
            return f"{coins} from the faucet"
        return f"{coins} to {Holders(moment.world).describe(action.recipient)}"

    def _describe(self, payment: TransactionView | None) -> str:
        if payment is None:
            return "Nothing has been sent yet. A payment counts once it is in a block."
        if payment.ending is not None:
            return f"The payment has no effect: {name_reason(payment.ending)}."
        if payment.block is None:
            return "The payment has been sent, but no block of the chain has it yet."
        if payment.confirmations == 1:
            return f"The payment is in block {payment.height}. That is its first confirmation."
        on_top = plural(payment.confirmations - 1, "block")
        return f"The payment is in block {payment.height}, with {on_top} on top: {payment.confirmations} confirmations."
