"""The preview of a transaction that the user's wallet is about to sign."""

from collections.abc import Collection

from app.base.formatting import name_simulated
from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.run.contracts.names import NamingHolders
from app.run.contracts.preview import build_preview
from app.run.payments.signing_warnings import Preview, SigningWarning
from app.run.payments.transaction_view import TransactionViews
from app.views.wallet.payments import Payments
from chain.ledger.transaction import Transaction
from chain.units import Address


def build_naming_holders(payments: Payments) -> NamingHolders:
    """Return a wallet's names, and those of deployed contracts."""
    holders = payments.wallets.get_holders(payments.world)
    return NamingHolders(holders, payments.session.cursor_us, _list_accounts(payments))


def _list_accounts(payments: Payments) -> list[Address]:
    return [account.address for account in payments.wallets.get_all() if not account.is_watch_only]


def preview_in_wallet(
    payments: Payments, sender: Address, transaction: Transaction, deployers: Collection[Address] = ()
) -> Preview:
    """Return the preview of a wallet's transaction, with its names and the history of all its accounts.

    ``deployers`` are the accounts whose contracts count as the user's own, by default the wallet's.
    """
    world = payments.world
    wallets = payments.wallets
    holders = Holders(world, wallets.get_labels(), elsewhere=wallets.build_holders_elsewhere())
    accounts = _list_accounts(payments)
    preview = build_preview(
        world,
        payments.node,
        payments.session.cursor_us,
        transaction,
        sender=sender,
        holders=NamingHolders(holders, payments.session.cursor_us, deployers or accounts),
        accounts=accounts,
        known_tokens=[holding.token for holding in payments.list_holdings(sender)],
    )
    return preview._replace(warnings=(*_warn_of_rival(payments, sender, transaction), *preview.warnings))


def _warn_of_rival(payments: Payments, sender: Address, transaction: Transaction) -> list[SigningWarning]:
    """A nonce seems free if the wallet's node hasn't heard of the payment that has it. Speeding up is no such case."""
    views = TransactionViews(payments.world, payments.session.cursor_us, payments.node)
    if any(signed.transaction.nonce == transaction.nonce for signed in views.get_sent(sender).pending):
        return []
    for rival in get_index(payments.world).get_sent(sender, transaction.nonce):
        is_unheard = rival.submitted_us <= views.at_us < rival.spread.arrival[payments.node]
        if is_unheard and views.get(rival).is_waiting:
            earlier = f"Your payment through {name_simulated(payments.world, rival.origin)} has the same nonce"
            return [SigningWarning("loss", f"{earlier}, so only one of the two can be paid.")]
    return []
