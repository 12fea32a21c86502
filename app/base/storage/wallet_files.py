"""The user's wallet files, of which one is selected.

They are named ``wallet.json``, ``wallet-2.json`` and so on. A wallet's display name is stored in its file, and is never
part of a path. The selection is a setting. If its file is missing, the first wallet is used.
"""

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Final, NamedTuple

from app.base.storage.errors import StorageError
from app.base.storage.keystore import Keystore
from app.base.storage.settings import Settings
from chain.errors import InvalidInput
from chain.units import Address

FIRST_FILE: Final = "wallet.json"
MAX_WALLETS: Final = 99
_FILE: Final = re.compile(r"wallet(?:-([2-9]|[1-9][0-9]))?\.json(?:\.bak)?")


class WalletSummary(NamedTuple):
    """Summary of a wallet."""

    path: Path
    name: str
    """Display name, or a default based on the file name."""
    addresses: frozenset[Address]
    problem: str
    """Reason that it cannot be read, or empty."""


def list_wallets(keystore: Keystore) -> tuple[WalletSummary, ...]:
    """Return all wallets in the keystore's folder, by number."""
    folder = keystore.path.parent
    return tuple(read_summary(keystore.at(folder / name)) for name in _find_files(folder))


def name_twins(entries: Sequence[WalletSummary], path: Path) -> str:
    """Return the names of other wallets that share an account with the one in a file."""
    addresses = next((entry.addresses for entry in entries if entry.path == path), frozenset())
    return " and ".join(entry.name for entry in entries if entry.path != path and entry.addresses & addresses)


def find_wallet(keystore: Keystore, name: str) -> WalletSummary:
    """Return a wallet by name or file name. Raises InvalidInput listing the existing ones."""
    entries = list_wallets(keystore)
    wanted = name.strip()
    for entry in entries:
        if wanted in (entry.name, entry.path.name, entry.path.stem):
            return entry
    raise InvalidInput("wallet", name, ", ".join(entry.name for entry in entries) or "none: there is no wallet yet")


def get_free_path(keystore: Keystore) -> Path:
    """Return the path for a new wallet. Raises StorageError if there are too many."""
    folder = keystore.path.parent
    for number in range(1, MAX_WALLETS + 1):
        path = folder / (FIRST_FILE if number == 1 else f"wallet-{number}.json")
        if not keystore.at(path).exists():
            return path
    raise StorageError(f"You already have {MAX_WALLETS} wallets, the maximum. Delete one first.")


def check_name_is_free(keystore: Keystore, name: str) -> None:
    """Check that no other wallet has the name. Raises InvalidInput."""
    if any(entry.name == name.strip() and entry.path != keystore.path for entry in list_wallets(keystore)):
        raise InvalidInput("wallet name", name, "one that no other wallet has")


def choose_path(folder: Path, settings: Settings) -> Path:
    """Return the selected wallet's file, or the first wallet if that is missing."""
    names = _find_files(folder)
    chosen = str(settings["wallet"])
    return folder / (chosen if chosen in names else next(iter(names), FIRST_FILE))


def _find_files(folder: Path) -> tuple[str, ...]:
    """Return the names of the wallet files by number, including those with only a backup left."""
    names = {entry.name.removesuffix(".bak") for entry in folder.iterdir()} if folder.is_dir() else set()
    return tuple(sorted((name for name in names if _FILE.fullmatch(name)), key=_get_number))


def _get_number(name: str) -> int:
    match = _FILE.fullmatch(name)
    return int(match[1] or 1) if match else 1


def read_summary(keystore: Keystore) -> WalletSummary:
    """Return the summary of a wallet, readable or not."""
    number = _get_number(keystore.path.name)
    default = "Wallet" if number == 1 else f"Wallet {number}"
    try:
        name, accounts = keystore.get_public()
        return WalletSummary(keystore.path, name or default, frozenset(account.address for account in accounts), "")
    except StorageError as error:
        return WalletSummary(keystore.path, default, frozenset(), str(error))
