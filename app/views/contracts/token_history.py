"""The token transfers in an account's history, for the Wallet screen and the wallet of a lesson."""

from collections.abc import Callable, Iterator
from functools import partial
from itertools import islice

from app.run.blocks.index import get_index
from app.run.contracts.tokens import Token, get_token, read_transfer
from app.run.payments.payment import Payment
from app.run.payments.transaction_view import TransactionViews
from chain.units import Address

FindToken = Callable[[Address], Token | None]


def iter_pending_token_payments(views: TransactionViews, address: Address, find: FindToken) -> Iterator[Payment]:
    """Yield an account's own transfers of tokens that wait for a block, and so have no log yet."""
    for signed in reversed(views.get_sent(address).pending):
        action = signed.transaction.action
        transfer = read_transfer(action)
        token = find(action.recipient) if transfer and action.recipient else None
        record = views.world.transactions.get(signed.id)
        if transfer and token and record:
            yield Payment(
                view=views.get(record),
                is_outgoing=True,
                is_own=transfer.recipient == address,
                other=transfer.recipient,
                amount=0,
                fee=0,
                memo="",
                part=1,
                tokens=token.write(transfer.amount),
            )


def iter_token_payments(
    views: TransactionViews, address: Address, most: int, find: FindToken | None = None
) -> Iterator[Payment]:
    """Yield what tokens have logged about an account in its latest transactions, newest first.

    Like common wallets, this lists all of it, whoever signed the call. So a stranger can plant an entry.
    """
    world = views.world
    find = find or partial(get_token, world, at_us=views.at_us)
    records = map(world.transactions.records.find, reversed(get_index(world).token_transfers.get(address, {})))
    earlier = (record for record in records if record is not None and record.submitted_us <= views.at_us)
    for view in map(views.get, islice(earlier, most)):
        for part, movement in reversed([*enumerate(view.token_movements, 1)]):
            if movement.token is None or address not in (movement.source, movement.target):
                continue
            if token := find(movement.token):
                is_outgoing = movement.source == address
                yield Payment(
                    view=view,
                    is_outgoing=is_outgoing,
                    is_own=movement.source == movement.target,
                    other=movement.target if is_outgoing else movement.source,
                    amount=0,
                    fee=0,
                    memo="" if any(movement.source) else "newly made",
                    part=part,
                    tokens=token.write(movement.amount),
                )
