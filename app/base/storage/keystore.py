"""The wallet file, with encrypted keys and public account data.

The recovery phrase and its passphrase are encrypted with the password (``app.base.storage.encryption``). The accounts'
labels, paths, public keys and addresses are not, so that balances can be shown while the wallet is locked.

Invariants: Secrets never appear in messages, ``repr``, logs or other files. An unlocked wallet forgets its seed when it
is locked or times out. A key is returned only if it matches the address in the file, so tampering with the file cannot
redirect payments. Existing wallets are never overwritten, only renamed.
"""

import contextlib
import os
import time
import unicodedata
from collections.abc import Callable, Iterator, Sequence
from copy import copy
from pathlib import Path
from typing import Any, Final

from tinydb import TinyDB

from app.base.storage.accounts import (
    LABEL_LIMIT,
    WalletAccount,
    add_account,
    check_label,
    check_label_is_free,
    pick_account,
    read_accounts,
)
from app.base.storage.atomic import read_whole, write_new
from app.base.storage.auto_lock import AUTO_LOCK_S, Unlocked
from app.base.storage.database import (
    FileKind,
    Notice,
    Tables,
    backup_of,
    change_database,
    delete_database,
    get_document,
    hold_file,
    log_notice,
    open_tables,
    parse_tables,
    put_document,
    read_database,
    replace_file,
    set_aside,
    write_tables,
)
from app.base.storage.encryption import MODERATE, Cost, check_vault, close_box, open_box
from app.base.storage.errors import DamagedFile, ExistingFile, MissingFile, StorageError
from app.base.storage.installation import name_program
from app.base.storage.passwords import check_password
from chain.characters import is_storable
from chain.ledger.multisig import Policy, check_policy
from chain.units import Address
from chain.wallet.address import decode_address
from chain.wallet.derivation import DEFAULT_PRESET, derive_key, get_path, normalize_path
from chain.wallet.mnemonic import NO_PASSPHRASE, check_phrase, to_seed
from chain.wallet.secret import Secret

WALLET: Final = FileKind("wallet", format=1, is_checked=True)
IMPORT_LIMIT_BYTES: Final = 4 * 1024 * 1024


class WalletReplaced(StorageError):
    """A file no longer contains the wallet that the user selected."""

    def __init__(self) -> None:
        super().__init__("Another program has replaced or deleted this wallet. Nothing was changed.")


class Keystore:
    """A wallet file."""

    def __init__(
        self,
        path: Path,
        *,
        cost: Cost = MODERATE,
        clock: Callable[[], float] = time.monotonic,
        auto_lock_s: float = AUTO_LOCK_S,
        on_notice: Notice = log_notice,
    ) -> None:
        self.path = path
        self.first_address: Address | None = None
        """Identifies the wallet's keys. If it is set, using a file with other keys raises WalletReplaced."""
        self.cost = cost
        self.auto_lock_s = auto_lock_s
        self._clock = clock
        self._on_notice = on_notice

    def exists(self) -> bool:
        """Return whether the wallet exists, readable or not."""
        return self.path.exists() or backup_of(self.path).exists()

    def create(
        self,
        phrase: Secret[str],
        password: Secret[str],
        passphrase: Secret[str] = NO_PASSPHRASE,
        *,
        label: str = "Main",
        preset: str = DEFAULT_PRESET,
        name: str = "",
        further_labels: Sequence[str] = (),
    ) -> WalletAccount:
        """Create a wallet from a recovery phrase, and return its first account. ``name`` is optional.

        The phrase's next accounts, one for each of ``further_labels``, are stored in the same write.
        Raises InvalidMnemonic, WeakPassword, InvalidInput, ExistingFile, StorageError, with no changes made.
        """
        checked = check_phrase(phrase.reveal())
        check_password(password)
        seed = to_seed(checked, passphrase)
        labels = [check_label(text) for text in (label, *further_labels)]
        keys = [derive_key(seed, get_path(number, preset)) for number in range(len(labels))]
        name = check_label(name) if name else ""
        self._check_absent()
        vault = close_box(checked.text, passphrase, password, self.cost)
        with self._make() as database:
            put_document(database, "vault", vault | {"preset": normalize_path(preset)})
            if name:
                put_document(database, "about", {"name": name})
            accounts = [add_account(database, text, key.address, key) for text, key in zip(labels, keys, strict=True)]
            return accounts[0]

    def get_accounts(self) -> list[WalletAccount]:
        """Return all accounts by number. No password is needed. Raises MissingFile, StorageError."""
        return self.get_public()[1]

    def get_account(self, name: str | int) -> WalletAccount:
        """Return an account by number, label or address. Raises InvalidInput, MissingFile, StorageError."""
        return pick_account(self.get_accounts(), name)

    def unlock(self, password: Secret[str]) -> Unlocked:
        """Unlock the wallet. Raises WrongPassword, MissingFile, DamagedFile, StorageError."""
        phrase, passphrase = self._open(password)
        return Unlocked(to_seed(check_phrase(phrase.reveal()), passphrase), self._clock, self.auto_lock_s)

    def reveal_phrase(self, password: Secret[str]) -> tuple[Secret[str], Secret[str]]:
        """Return the recovery phrase and its passphrase for backups. Raises the errors of ``unlock``."""
        phrase, passphrase = self._open(password)
        return Secret(unicodedata.normalize("NFC", phrase.reveal())), passphrase

    def change_password(self, old: Secret[str], new: Secret[str]) -> None:
        """Re-encrypt the wallet and its backup with a new password. Raises WeakPassword, and as ``unlock`` does."""
        check_password(new)
        with self._change(forget_previous=True) as database:
            vault = _read_vault(database, self.path)
            phrase, passphrase = open_box(vault, old, self.path)
            put_document(database, "vault", vault | close_box(phrase, passphrase, new, self.cost))

    def add_account(self, unlocked: Unlocked, label: str, path: str | None = None, preset: str = "") -> WalletAccount:
        """Add the account at ``path``, by default the next unused path of ``preset`` or the wallet's own preset.

        Raises WalletLocked, InvalidInput, ExistingFile if the account already exists, StorageError.
        """
        label = check_label(label)
        with self._change() as database:
            taken = {account.path for account in read_accounts(database, self.path)}
            preset = preset or _read_vault(database, self.path).get("preset", DEFAULT_PRESET)
            index = 0
            while path is None:
                candidate = get_path(index, preset)
                path = None if candidate in taken else candidate
                index = index + 1
            key = unlocked.derive(path)
            return add_account(database, label, key.address, key)

    def add_watch_only(self, address: str, label: str) -> WalletAccount:
        """Add a watch-only account. Raises InvalidAddress, InvalidInput, ExistingFile, StorageError."""
        decoded = decode_address(address)
        label = check_label(label)
        with self._change() as database:
            return add_account(database, label, decoded, None)

    def add_policy(self, policy: Policy, label: str) -> WalletAccount:
        """Add a multisig account. Raises InvalidTransaction, InvalidInput, ExistingFile, StorageError."""
        check_policy(policy)
        label = check_label(label)
        with self._change() as database:
            return add_account(database, label, policy.address, policy=policy)

    def hide_account(self, account: WalletAccount, *, is_hidden: bool) -> None:
        """Hide an account from lists, or show it again. One must stay visible. Raises InvalidInput, StorageError."""
        with self._change() as database:
            others = self._read_other_accounts(database, account)
            if is_hidden and all(other.is_hidden for other in others):
                raise StorageError("You cannot hide your only visible account.")
            database.table("accounts").update({"hidden": is_hidden}, doc_ids=[account.number + 1])

    def get_public(self) -> tuple[str, list[WalletAccount]]:
        """Return the wallet's name (empty if unset) and accounts in a single read. Raises MissingFile, StorageError."""
        database = self._read()
        return _read_name(database), read_accounts(database, self.path)

    def rename(self, name: str) -> None:
        """Rename the wallet. Raises InvalidInput, MissingFile, StorageError."""
        name = check_label(name)
        with self._change() as database:
            put_document(database, "about", {"name": name})

    def hold(self) -> contextlib.AbstractContextManager[None]:
        """Keep others from changing the file before it is deleted. A link needs no lock, because its target stays."""
        return contextlib.nullcontext() if self.path.is_symlink() else hold_file(self.path)

    def delete(self) -> None:
        """Delete the file and its backup. Raises MissingFile, StorageError."""
        if not self.path.is_symlink():  # a link can be deleted without its target
            self._check_present()
        delete_database(self.path, self._on_notice)

    def at(self, path: Path, first_address: Address | None = None) -> Keystore:
        """Return a keystore with the same options for a file. Without an address, it accepts any wallet there."""
        other = copy(self)
        other.path = path
        other.first_address = first_address
        return other

    def rename_account(self, account: WalletAccount, label: str) -> None:
        """Rename an account. Raises InvalidInput, StorageError."""
        label = check_label(label)
        with self._change() as database:
            check_label_is_free(label, self._read_other_accounts(database, account))
            database.table("accounts").update({"label": label}, doc_ids=[account.number + 1])

    def export(self, target: Path) -> None:
        """Write an encrypted copy to a new file. Raises ExistingFile, StorageError."""
        write_new(target, write_tables(self._read().storage.read() or {}, WALLET))

    def import_file(self, source: Path, name: str = "") -> list[WalletAccount]:
        """Create the wallet from an exported copy, optionally under a new name. Return its accounts.

        Raises MissingFile, DamagedFile, NewerFile, ExistingFile, StorageError, with no changes made.
        """
        tables, accounts = _read_copy(source)
        with self._make() as database:
            database.storage.write(tables)
            if name:
                put_document(database, "about", {"name": check_label(name)})
        return accounts

    @staticmethod
    def check_file(source: Path) -> None:
        """Check that an exported copy can be imported. Raises the same errors as ``import_file``."""
        _read_copy(source)

    def set_aside(self) -> Path:
        """Rename the wallet to make way for a new one. Return the new name. Raises StorageError."""
        return set_aside(self.path, "replaced")

    @contextlib.contextmanager
    def replacing(self) -> Iterator[Keystore]:
        """Yield a temporary keystore for creating a new wallet, which then replaces this one. The old file is kept."""
        if not self.exists():
            yield self.at(self.path)
            return
        if self.first_address is not None:
            self._read()  # refuses a wallet that has taken its place
        new = self.at(self.path.resolve().with_name(f".{self.path.name}.{os.urandom(4).hex()}"))
        yield new
        self._on_notice(f"The previous wallet was kept as {replace_file(new.path, self.path, 'replaced')}")

    def _read(self) -> TinyDB:
        self._check_present()
        database = read_database(self.path, WALLET, self._on_notice)
        self._check_keys(database)
        return database

    def _check_keys(self, database: TinyDB) -> None:
        if self.first_address is None:
            return
        accounts = read_accounts(database, self.path)
        if not accounts or accounts[0].address != self.first_address:
            raise WalletReplaced

    def _read_other_accounts(self, database: TinyDB, selected: WalletAccount) -> list[WalletAccount]:
        """Return all accounts but one. Raises WalletReplaced if the file no longer has that account."""
        accounts = {account.number: account for account in read_accounts(database, self.path)}
        stored = accounts.pop(selected.number, None)
        if stored is None or stored.address != selected.address:
            raise WalletReplaced
        return list(accounts.values())

    @contextlib.contextmanager
    def _change(self, *, forget_previous: bool = False) -> Iterator[TinyDB]:
        self._check_present()
        with change_database(self.path, WALLET, on_notice=self._on_notice, forget_previous=forget_previous) as database:
            self._check_keys(database)
            yield database

    @contextlib.contextmanager
    def _make(self) -> Iterator[TinyDB]:
        self._check_absent()
        with change_database(self.path, WALLET, on_notice=self._on_notice) as database:
            if database.tables():  # created by another process meanwhile
                self._check_absent()
            yield database

    def _open(self, password: Secret[str]) -> tuple[Secret[str], Secret[str]]:
        return open_box(_read_vault(self._read(), self.path), password, self.path)

    def _check_present(self) -> None:
        if not self.exists():
            raise MissingFile(f"There is no wallet yet. Create one with '{name_program()} wallet create'.")

    def _check_absent(self) -> None:
        if self.exists():
            raise ExistingFile("A wallet already exists. It was not overwritten.", self.path)


def _read_copy(source: Path) -> tuple[Tables, list[WalletAccount]]:
    """Read and check an exported wallet. Raises MissingFile, DamagedFile, NewerFile, StorageError."""
    tables = parse_tables(read_whole(source, IMPORT_LIMIT_BYTES), WALLET, str(source))
    database = open_tables(tables)
    check_vault(_read_vault(database, source), source)
    accounts = read_accounts(database, source)
    if not accounts:
        raise DamagedFile("contains no accounts", source)
    return tables, accounts


def _read_name(database: TinyDB) -> str:
    name = (get_document(database, "about") or {}).get("name")
    return name if isinstance(name, str) and 0 < len(name) <= LABEL_LIMIT and is_storable(name) else ""


def _read_vault(database: TinyDB, where: Path) -> dict[str, Any]:
    vault = get_document(database, "vault")
    if vault is None:
        raise DamagedFile("contains no encrypted recovery phrase", where)
    return vault
