"""Balances and payments of an account, as the wallet's node sees them at any time of the run.

The run's index lists the payments. Their states are computed from the node's head, mempool and arrival times, so the
past looks as it did then.
"""

from bisect import bisect_left, insort
from collections.abc import Iterable, Mapping
from functools import cached_property
from itertools import chain, islice
from types import MappingProxyType
from typing import Final, NamedTuple

from app.run.blocks.index import get_index
from app.run.payments.income import Income, list_income
from app.run.payments.payment import Payment, iter_parts, read_payment
from app.run.payments.refusals import RefusedTransaction, list_refused
from app.run.payments.transaction_view import Submission, TransactionViews
from chain.lazy_list import LazyList
from chain.simulation.world import World
from chain.units import Address, Hash, NodeId, TimeUs

MAX_SHOWN: Final = 500
"""Maximum payments listed on a screen."""
NONE: Final[Mapping[Hash, Payment]] = MappingProxyType({})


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


class Listing:
    """An account's newest payments on one branch. It holds until the head changes or the account gets another.

    Only the ``view`` of a payment depends on the moment. Here, it is that of some earlier frame.
    """

    def __init__(self, views: TransactionViews, address: Address, most: int, earlier: Listing | None = None) -> None:
        self.views = views
        self.address = address
        self.most = most
        self.basis = _find_basis(views, address)
        index = get_index(views.world)
        known = earlier.whole if earlier is not None and earlier.views.world is views.world else ()
        included = (row for row in known if row.view.block and index.is_on_branch(row.view.block, views.head))
        published = index.get_history(address, views.at_us, views.head)[-most:]
        self.whole: list[Payment] = list_payments(views, address, published, {row.id: row for row in included})
        """One payment for each transaction, newest first."""
        self.outside = [payment for payment in self.whole if payment.view.block is None]

    @cached_property
    def parts(self) -> list[Payment]:
        """One payment for each transfer of coins."""
        return [*islice(chain.from_iterable(iter_parts(payment, self.address) for payment in self.whole), self.most)]

    @cached_property
    def with_tokens(self) -> list[Payment]:
        index = get_index(self.views.world)
        if not index.contracts and not index.logging_tokens:
            return self.parts
        from app.run.payments.token_payments import add_tokens  # slow import

        return add_tokens(self.views, self.address, self.parts, self.most)

    @cached_property
    def by_time(self) -> list[Payment | Income]:
        return sort_history(self.with_tokens)


def _find_basis(views: TransactionViews, address: Address) -> object:
    """Return all that a listing depends on."""
    world = views.world
    index = get_index(world)
    submitted = world.transactions.records.count_submitted(views.at_us)
    counts = [bisect_left(indices.get(address, ()), submitted) for indices in (index.payments, index.token_calls)]
    return world, views.head, counts, _list_refused(views, address)


class History(LazyList[Payment | Income]):
    """An account's payments and income, newest first. A screen needs few rows, so each is viewed when it is read."""

    def __init__(self, views: TransactionViews, listing: Listing) -> None:
        self._views = views
        self._viewed: dict[int, Payment | Income] = {}
        income = list_income(views, listing.address)
        self.listed = listing.by_time.copy()
        """The rows, for all that doesn't depend on the moment."""
        for row in income:
            insort(self.listed, row, key=_rank)
        self.version = listing, [(row.key, row.time_us) for row in income]
        """Changes with the rows or their order."""

    def __len__(self) -> int:
        return len(self.listed)

    def _build(self, index: int) -> Payment | Income:
        if index not in self._viewed:
            row = self.listed[index]
            self._viewed[index] = row if isinstance(row, Income) else _view_again(row, self._views)
        return self._viewed[index]


class AccountView:
    """An account at one time of the run."""

    def __init__(self, views: TransactionViews, listing: Listing) -> None:
        self.views = views
        self.listing = listing
        self.address = listing.address
        outside = [_view_again(row, views) for row in listing.outside]
        self.balance = _compute_balance(views, self.address, outside)
        self.has_pending = any(row.state == "pending" for row in outside)

    @property
    def has_payments(self) -> bool:
        return bool(self.listing.parts)

    @cached_property
    def payments(self) -> tuple[Payment, ...]:
        """Newest first. A payment of tokens is here only as its call."""
        return tuple(_view_again(payment, self.views) for payment in self.listing.parts)

    def list_payments(self) -> list[Payment]:
        """Return the payments of coins and of tokens."""
        return [_view_again(payment, self.views) for payment in self.listing.with_tokens]

    def list_history(self) -> History:
        """Return all payments and the income, newest first."""
        return History(self.views, self.listing)


def _view_again(payment: Payment, views: TransactionViews) -> Payment:
    return payment if payment.view.observer is views else payment._replace(view=views.get(payment.view.submission))


def sort_history(rows: Iterable[Payment | Income]) -> list[Payment | Income]:
    """Return rows newest first. Of simultaneous ones, income counts as earlier, since a payment may spend it."""
    return sorted(rows, key=_rank)


def _rank(row: Payment | Income) -> tuple[int, bool]:
    return -row.time_us, isinstance(row, Income)


def compute_account(
    world: World, node: NodeId, at_us: TimeUs, address: Address, most: int = MAX_SHOWN, earlier: Listing | None = None
) -> AccountView:
    """Return an account's balance and newest payments as a node sees them at a given time.

    An ``earlier`` listing for the same address and limit saves reading the payments that are still as they were.
    """
    views = TransactionViews(world, at_us, node)
    if earlier is not None and earlier.basis == _find_basis(views, address):
        return AccountView(views, earlier)
    return AccountView(views, Listing(views, address, most, earlier))


def list_payments(
    views: TransactionViews, address: Address, published: Iterable[Submission], known: Mapping[Hash, Payment] = NONE
) -> list[Payment]:
    """Return some of an account's transactions, newest first, with those that were refused."""
    submissions = [*published, *_list_refused(views, address)]
    submissions.sort(key=lambda submission: submission.submitted_us)
    submissions.reverse()  # also puts the later of two simultaneous payments first
    return [known.get(submission.id) or read_payment(views.get(submission), address) for submission in submissions]


def _list_refused(views: TransactionViews, address: Address) -> list[RefusedTransaction]:
    return [refused for refused in list_refused(views.world, views.at_us) if refused.signed.sender == address]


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
