"""The user's wallet files, of which one is selected.

They are named ``wallet.json``, ``wallet-2.json`` and so on. A wallet's display name is stored in its file, and is never
part of a path. The selection is a setting. If its file is missing, the first wallet is used.
"""

import re
from collections.abc import Sequence
from pathlib import Path
from typing import Final, NamedTuple

from app.base.storage.accounts import WalletAccount
from app.base.storage.errors import StorageError
from app.base.storage.keystore import Keystore
from app.base.storage.settings import Settings
from chain.errors import InvalidInput, format_value
from chain.units import Address

FIRST_FILE: Final = "wallet.json"
MAX_WALLETS: Final = 99
_FILE: Final = re.compile(r"wallet(?:-([2-9]|[1-9][0-9]))?\.json(?:\.bak)?")


class WalletSummary(NamedTuple):
    """A wallet as it was read. Its file and its first address identify it; its name may not be unique."""

    path: Path
    name: str
    """Display name, or a default based on the file name."""
    accounts: tuple[WalletAccount, ...]
    problem: str = ""
    """Reason that it cannot be read, or empty."""
    stamp: tuple[int, int] | None = None
    """Identifies a file that cannot be read."""

    @property
    def addresses(self) -> frozenset[Address]:
        return frozenset(account.address for account in self.accounts)

    @property
    def first_address(self) -> Address | None:
        return self.accounts[0].address if self.accounts else None


def list_wallets(keystore: Keystore) -> tuple[WalletSummary, ...]:
    """Return all wallets in the keystore's folder, by number."""
    folder = keystore.path.parent
    return tuple(read_summary(keystore.at(folder / name)) for name in find_files(folder))


def list_quietly(folder: Path) -> tuple[WalletSummary, ...]:
    """Return all wallets in a folder, without notices about files that the user hasn't asked for."""
    return list_wallets(Keystore(folder / FIRST_FILE, on_notice=lambda _: None))


def name_wallet(entries: Sequence[WalletSummary], wallet: WalletSummary) -> str:
    """Return a wallet's name for display, with its file if another wallet has the same name."""
    is_shared = any(entry.name == wallet.name and entry.path != wallet.path for entry in entries)
    return f"{wallet.name} ({wallet.path.name})" if is_shared else wallet.name


def name_for_command(entries: Sequence[WalletSummary], wallet: WalletSummary) -> str:
    """Return a text that selects this wallet and no other."""
    texts = (wallet.name, wallet.path.name)
    return next((text for text in texts if match_wallets(entries, text) == [wallet]), str(wallet.path))


def name_twins(entries: Sequence[WalletSummary], path: Path) -> str:
    """Return the names of other wallets that share an account with the one in a file."""
    addresses = next((entry.addresses for entry in entries if entry.path == path), frozenset())
    twins = (entry for entry in entries if entry.path != path and entry.addresses & addresses)
    return " and ".join(name_wallet(entries, twin) for twin in twins)


def match_wallets(entries: Sequence[WalletSummary], text: str) -> list[WalletSummary]:
    """Return the wallets with a typed name or, if there are none, the wallet in the file of that name."""
    text = text.strip()
    named = [entry for entry in entries if entry.name == text]
    return named or [entry for entry in entries if text in (entry.path.name, entry.path.stem, str(entry.path))]


def find_wallet(entries: Sequence[WalletSummary], name: str) -> WalletSummary:
    """Return the first wallet that a typed name matches. Raises InvalidInput listing the existing ones."""
    if matches := match_wallets(entries, name):
        return matches[0]
    names = [entry.name for entry in entries]
    allowed = ", ".join(names) or "none: there is no wallet yet"
    raise InvalidInput("wallet", name, allowed, choices=names, sentence="" if entries else "There is no wallet yet.")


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
        sentence = f"Another wallet is already called '{format_value(name)}'. Choose another name."
        raise InvalidInput("wallet name", name, "one that no other wallet has", sentence=sentence)


def choose_path(folder: Path, settings: Settings) -> Path:
    """Return the selected wallet's file, or the first wallet if that is missing."""
    names = find_files(folder)
    chosen = str(settings["wallet"])
    return folder / (chosen if chosen in names else next(iter(names), FIRST_FILE))


def find_files(folder: Path) -> tuple[str, ...]:
    """Return the names of the wallet files by number, including those with only a backup left."""
    names = {entry.name.removesuffix(".bak") for entry in folder.iterdir()} if folder.is_dir() else set()
    return tuple(sorted((name for name in names if _FILE.fullmatch(name)), key=_get_number))


def _get_number(name: str) -> int:
    match = _FILE.fullmatch(name)
    return int(match[1] or 1) if match else 1


def read_summary(keystore: Keystore) -> WalletSummary:
    """Return the summary of a wallet, readable or not."""
    return read_wallet(keystore)[0]


def read_wallet(keystore: Keystore) -> tuple[WalletSummary, StorageError | None]:
    """Return the summary of whichever wallet is in the keystore's file now, and the error if it cannot be read."""
    path = keystore.path
    number = _get_number(path.name)
    default = "Wallet" if number == 1 else f"Wallet {number}"
    try:
        name, accounts = keystore.at(path).get_public()
    except StorageError as error:
        return WalletSummary(path, default, (), str(error), read_stamp(path)), error
    return WalletSummary(path, name or default, tuple(accounts)), None


def read_stamp(path: Path) -> tuple[int, int] | None:
    """Return a value that changes whenever a file is written; None if it is missing."""
    try:
        status = path.stat()
    except OSError:
        return None
    return status.st_mtime_ns, status.st_ino
