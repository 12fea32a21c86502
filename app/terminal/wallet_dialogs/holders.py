"""Names for the addresses in the current run. The user's own labels take precedence."""

from app.base.storage.accounts import WalletAccount
from app.run.address_holders import Holders, has_ethereum_addresses, write_address
from app.run.contracts.names import NamingHolders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.views.wallet.wallet import get_kind
from chain.ledger.parameters import LedgerParameters
from chain.simulation.world import World


def get_holders(app: WalletProgram, world: World) -> NamingHolders:
    """Return the address names for a world, with those of its contracts at the moment shown."""
    session = app.session
    at_us = session.cursor_us if session is not None and session.simulation.world is world else world.now_us
    return NamingHolders(get_plain_holders(app, world), at_us, app.own_addresses)


def get_plain_holders(app: WalletProgram, world: World) -> Holders:
    """Return the address names without those of deployed contracts, as for an export."""
    kinds = {account.address: get_kind(account) for account in app.wallets.get_all()}
    labels = app.wallets.get_labels()
    if author := app.authors_account:
        labels = {**labels, author.address: author.label}
        kinds[author.address] = get_kind(author)
    return Holders(
        world=world,
        labels=labels,
        notes={} if app.is_presenting else app.wallets.labels.transactions,
        kinds=kinds,
        name_code=app.contract_lookup.name_code,
        elsewhere=app.wallets.build_holders_elsewhere(),
    )


def write_account(account: WalletAccount, ledger: LedgerParameters) -> str:
    """Return an account's full address, as Ethereum's tools write it if the run or the account is for them."""
    return write_address(account.address, ledger) if has_ethereum_addresses(ledger) else account.address_text
