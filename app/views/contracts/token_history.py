"""The token transfers in an account's history, for the Wallet screen and the wallet of a lesson."""

from collections.abc import Iterator
from itertools import islice

from app.run.blocks.index import get_index
from app.run.contracts.tokens import get_token
from app.run.payments.payment import Payment
from app.run.payments.transaction_view import TransactionViews
from chain.units import Address


def iter_token_payments(views: TransactionViews, address: Address, most: int) -> Iterator[Payment]:
    """Yield what tokens have logged about an account in its latest transactions, newest first.

    Like common wallets, this lists all of it, whoever signed the call. So a stranger can plant an entry.
    """
    world = views.world
    records = map(world.transactions.records.find, reversed(get_index(world).token_transfers.get(address, {})))
    earlier = (record for record in records if record is not None and record.submitted_us <= views.at_us)
    for view in map(views.get, islice(earlier, most)):
        for part, movement in reversed([*enumerate(view.token_movements, 1)]):
            if movement.token is None or address not in (movement.source, movement.target):
                continue
            if token := get_token(world, movement.token, views.at_us):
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
                    tokens=f"{token.format_whole(movement.amount)} {token.unit}",
                )
