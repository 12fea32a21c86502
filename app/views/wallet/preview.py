"""The preview of a transaction that the user's wallet is about to sign."""

from app.run.address_holders import Holders
from app.run.contracts.preview import build_preview
from app.run.payments.signing_warnings import Preview
from app.views.wallet.payments import Payments
from chain.ledger.transaction import Transaction
from chain.units import Address


def preview_in_wallet(payments: Payments, sender: Address, transaction: Transaction) -> Preview:
    """Return the preview of a wallet's transaction, with its names and the history of all its accounts."""
    world = payments.world
    wallets = payments.wallets
    return build_preview(
        world,
        payments.node,
        payments.session.cursor_us,
        transaction,
        sender=sender,
        holders=Holders(world, wallets.get_labels()),
        accounts=[account.address for account in wallets.get_all() if not account.is_watch_only],
        known_tokens=[holding.token for holding in payments.list_holdings(sender)],
    )
