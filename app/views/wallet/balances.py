"""Balances and payments of an account, as the wallet's node sees them at any time of the run.

The run's index lists the payments. Their states are computed from the node's head, mempool and arrival times, so the
past looks as it did then.
"""

from collections.abc import Iterable
from itertools import chain, islice
from typing import Final, NamedTuple

from app.run.blocks.index import get_index
from app.run.payments.income import Income, list_income
from app.run.payments.payment import Payment, iter_parts, read_payment
from app.run.payments.refusals import list_refused
from app.run.payments.transaction_view import Submission, TransactionViews
from chain.simulation.world import World
from chain.units import Address, NodeId, TimeUs

MAX_SHOWN: Final = 500
"""Maximum payments listed on a screen."""


class Balance(NamedTuple):
    """An account's balance and nonces. Amounts are in units."""

    confirmed: int
    """Balance at the node's head."""
    outgoing: int
    """Pending payments from the account: amounts and expected fees."""
    incoming: int
    """Pending payments to the account."""
    committed: int
    """Maximum cost of pending payments from the account."""
    returning: int
    """The part of that which the account pays to itself."""
    nonce: int
    """Transactions from the account on the chain."""
    next_nonce: int
    """Nonce for the next transaction."""

    @property
    def spendable(self) -> int:
        return max(0, self.confirmed - self.committed)

    @property
    def held(self) -> int:
        """What pending payments hold back."""
        return self.confirmed - self.spendable


class AccountView(NamedTuple):
    """An account at one time of the run."""

    balance: Balance
    payments: tuple[Payment, ...]
    """Newest first. A payment of tokens is here only as its call."""
    address: Address
    views: TransactionViews
    most: int
    """The limit on the number of payments."""

    def list_payments(self) -> list[Payment]:
        """Return the payments of coins and of tokens."""
        index = get_index(self.views.world)
        if not index.contracts and not index.logging_tokens:
            return list(self.payments)
        from app.run.payments.token_payments import add_tokens  # slow import

        return add_tokens(self.views, self.address, self.payments, self.most)

    def list_history(self) -> list[Payment | Income]:
        """Return all payments and the income, newest first."""
        return sort_history((*self.list_payments(), *list_income(self.views, self.address)))


def sort_history(rows: Iterable[Payment | Income]) -> list[Payment | Income]:
    """Return rows newest first. Of simultaneous ones, income counts as earlier, since a payment may spend it."""
    return sorted(rows, key=lambda row: (-row.time_us, isinstance(row, Income)))


def compute_account(world: World, node: NodeId, at_us: TimeUs, address: Address, most: int = MAX_SHOWN) -> AccountView:
    """Return an account's balance and newest payments as a node sees them at a given time."""
    views = TransactionViews(world, at_us, node)
    payments = list_payments(views, address, get_index(world).get_history(address, at_us, views.head)[-most:])
    parts = chain.from_iterable(iter_parts(payment, address) for payment in payments)
    return AccountView(_compute_balance(views, address, payments), tuple(islice(parts, most)), address, views, most)


def list_payments(views: TransactionViews, address: Address, published: Iterable[Submission]) -> list[Payment]:
    """Return some of an account's transactions, newest first, with those that were refused."""
    world = views.world
    submissions = [*published]
    submissions += (refused for refused in list_refused(world, views.at_us) if refused.signed.sender == address)
    submissions.sort(key=lambda submission: submission.submitted_us)
    submissions.reverse()  # also puts the later of two simultaneous payments first
    return [read_payment(views.get(submission), address) for submission in submissions]


def _compute_balance(views: TransactionViews, address: Address, payments: list[Payment]) -> Balance:
    account = views.world.ledger.state(views.head.hash).get_account(address)
    waiting = [payment for payment in payments if payment.view.is_waiting]
    pending = [signed.transaction for signed in views.get_sent(address).pending]
    transfers = (transfer for transaction in pending for transfer in transaction.action.get_payments())
    return Balance(
        confirmed=account.balance,
        outgoing=sum(payment.fee - payment.signed_amount for payment in waiting if payment.is_outgoing),
        incoming=sum(payment.amount for payment in waiting if not payment.is_outgoing),
        committed=sum(transaction.compute_max_cost() for transaction in pending),
        returning=sum(transfer.amount for transfer in transfers if transfer.recipient == address),
        nonce=account.nonce,
        next_nonce=views.get_next_nonce(address),
    )
