"""Finds the accounts of a restored recovery phrase that a run has seen.

As in BIP-44, accounts are tried in order until so many in a row are unused. Unlike there, the gap may be between
accounts, since this wallet lets people add one before they have used the last.
"""

from collections.abc import Iterator, Sequence
from itertools import count
from typing import Final

from app.base.formatting import join_names, plural
from app.base.storage.accounts import WalletAccount
from app.base.storage.auto_lock import Unlocked
from app.base.storage.keystore import Keystore
from app.run.blocks.index import get_index
from app.run.payments.tokens import read_holdings
from chain.errors import InvalidInput
from chain.simulation.world import World
from chain.units import Address
from chain.wallet.derivation import get_path

GAP_LIMIT: Final = 20
ETHEREUM: Final = "ethereum"
"""Every wallet can add accounts of this preset to those of its own."""
MAX_NAMED: Final = 4


def is_used(world: World, address: Address) -> bool:
    """Return whether an account has sent, received or mined anything, or holds coins or tokens."""
    index = get_index(world)
    if address in index.payments or address in index.token_transfers:
        return True
    has_coins = world.ledger.state(world.get_canonical().hash).get_account(address).balance > 0  # set by a test
    return has_coins or bool(read_holdings(world, address, world.now_us))


def add_used_accounts(keystore: Keystore, unlocked: Unlocked, preset: str, world: World) -> list[WalletAccount]:
    """Add the used accounts that a wallet lacks, and return them. Raises WalletLocked, StorageError."""
    added = []
    for scanned in dict.fromkeys((preset, ETHEREUM)):
        for number, path in _iter_used(unlocked, scanned, world):
            accounts = keystore.get_accounts()
            if all(account.path != path for account in accounts):
                label = f"{'Account' if scanned == preset else 'Ethereum'} {number + 1}"
                is_taken = any(account.label == label for account in accounts)
                added.append(keystore.add_account(unlocked, f"{label} (restored)" if is_taken else label, path))
    return added


def _iter_used(unlocked: Unlocked, preset: str, world: World) -> Iterator[tuple[int, str]]:
    """Yield the number and the path of each used account."""
    unused = 0
    for number in count():
        try:
            path = get_path(number, preset)
        except InvalidInput:  # the preset has a single account
            return
        if is_used(world, unlocked.derive(path).address):
            unused = 0
            yield number, path
        elif (unused := unused + 1) > GAP_LIMIT:
            return


def describe_found(added: Sequence[WalletAccount]) -> str:
    """Return what the search for used accounts has added to the first one."""
    if not added:
        return "None of this wallet's other accounts has been used in this run."
    names = f": {join_names([account.label for account in added])}" if len(added) <= MAX_NAMED else ""
    return f"Found {plural(len(added), 'more used account')} in this run{names}."
