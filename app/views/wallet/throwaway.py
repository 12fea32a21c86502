"""Throwaway accounts: those that the user has without making a wallet. Their phrase has no password.

They follow their file, which other windows change too. Where it can't be written, they exist only in memory.
"""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, nullcontext, suppress
from pathlib import Path
from typing import Final

from app.base.storage.accounts import WalletAccount
from app.base.storage.database import Notice
from app.base.storage.errors import ChangedFile, StorageError
from app.base.storage.persistence import PERSISTENCE
from app.base.storage.throwaway_file import LANGUAGE, THROWAWAY_FILE, StoredPhrase, ThrowawayFile
from app.base.storage.wallet_files import WalletSummary, read_stamp
from app.views.wallet.new_phrases import build_new_phrase
from chain.wallet.derivation import DEFAULT_PRESET, derive_key, get_path
from chain.wallet.mnemonic import check_phrase, to_seed
from chain.wallet.secret import Secret

NAME: Final = "Throwaway accounts"
"""Their name in the list of wallets."""
CHANGED: Final = "Another window has changed the throwaway accounts. Look at them, and try again."


class Throwaway:
    """The accounts of one phrase."""

    def __init__(self, phrase: Secret[str]) -> None:
        self.phrase = phrase
        self.seed = to_seed(check_phrase(phrase.reveal(), LANGUAGE))
        self.accounts: tuple[WalletAccount, ...] = ()
        self.stored_count = 0
        """How many of the accounts the file has."""
        self.grow(1)

    @property
    def is_stored(self) -> bool:
        return self.stored_count == len(self.accounts)

    def is_at_risk(self, account: WalletAccount) -> bool:
        """Return whether an account would end with the program or the browser tab."""
        return account.number >= self.stored_count or THROWAWAY_FILE in PERSISTENCE.unsaved

    def grow(self, count: int) -> None:
        """Derive accounts until there are so many."""
        for number in range(len(self.accounts), count):
            key = derive_key(self.seed, get_path(number, DEFAULT_PRESET))
            label = f"Throwaway {number + 1}" if number else "Throwaway"
            self.accounts += (WalletAccount(number, label, key.address, key.path, key.public_key),)


class Throwaways:
    """The throwaway accounts in a file. Without one, there are none until they are made, and they are not stored."""

    def __init__(self, file: ThrowawayFile | None, on_notice: Notice) -> None:
        self._file = file
        self._on_notice = on_notice
        self._known: list[Throwaway] = []
        """One object for each phrase, which dialogs can hold on to."""
        self.stored: tuple[Throwaway, ...] = ()
        self.open: Throwaway | None = None
        """The accounts that are used in place of a wallet."""

    def read_stamp(self) -> object:
        """Return a value that changes whenever the file does."""
        return None if self._file is None else read_stamp(self._file.path)

    @property
    def unstored(self) -> Throwaway | None:
        """The open accounts, if closing them would lose any."""
        opened = self.open
        is_safe = opened is None or opened.is_stored or self.is_gone(opened)
        return None if is_safe else opened

    def synchronize(self) -> bool:
        """Read the file, and store open accounts that it lacks. Return whether closing them would lose nothing."""
        self._read()
        if self.unstored is None:
            return True
        with self.hold():
            if (unstored := self.unstored) is not None:  # a thread may have moved them into a wallet meanwhile
                self._store(unstored)
        return self.unstored is None

    def _read(self) -> None:
        try:
            phrases = [] if self._file is None else self._file.read()
        except StorageError as error:
            self._on_notice(f"Your throwaway accounts cannot be read: {error}")
            phrases = []
            for throwaway in self._known:
                throwaway.stored_count = 0  # they weren't deleted, so they may be stored again
        found = []
        for phrase, count in phrases:
            throwaway = self._take(phrase)
            throwaway.grow(count)
            throwaway.stored_count = count
            found.append(throwaway)
        self.stored = tuple(found)

    def _take(self, phrase: Secret[str]) -> Throwaway:
        throwaway = next((known for known in self._known if known.phrase == phrase), None)
        if throwaway is None:
            throwaway = Throwaway(phrase)
            self._known.append(throwaway)
        return throwaway

    def is_gone(self, throwaway: Throwaway) -> bool:
        """Return whether accounts have been kept or deleted since they were stored."""
        return throwaway.stored_count > 0 and throwaway not in self.stored

    def list_summaries(self) -> dict[Throwaway, WalletSummary]:
        """Return the stored and the open accounts as the list of wallets shows them."""
        path = Path(THROWAWAY_FILE)
        listed = dict.fromkeys(filter(None, (*self.stored, self.open)))
        return {
            throwaway: WalletSummary(path, f"{NAME} {index + 1}" if index else NAME, throwaway.accounts)
            for index, throwaway in enumerate(listed)
        }

    @contextmanager
    def hold(self) -> Iterator[None]:
        """Read the file, and keep other windows from changing it. If it can't be locked, nobody can write it."""
        self._read()  # once a damaged file is set aside, its accounts would look deleted
        with ExitStack() as stack:
            if self._file is not None:
                with suppress(StorageError):
                    stack.enter_context(self._file.hold())
            self._read()
            yield

    def begin(self) -> Throwaway:
        """Open the stored accounts, or else make the first one."""
        with self.hold():
            self.open = self.stored[0] if self.stored else self._take(build_new_phrase(12, LANGUAGE))
            self._store(self.open)
            return self.open

    def add(self, throwaway: Throwaway) -> WalletAccount:
        """Derive another account. Raises ChangedFile if another window has kept or deleted the others."""
        with self.hold():
            if self.is_gone(throwaway):
                raise ChangedFile(CHANGED)
            throwaway.grow(len(throwaway.accounts) + 1)
            self._store(throwaway)
            return throwaway.accounts[-1]

    def _store(self, throwaway: Throwaway) -> None:
        """Write the accounts that the file lacks. If that fails, say why."""
        if self._file is None or throwaway.is_stored:
            return
        try:
            self._file.store(StoredPhrase(throwaway.phrase, len(throwaway.accounts)))
        except StorageError as error:
            self._on_notice(f"Your throwaway account was not saved: {error}")
        self._read()

    def erase(self, throwaway: Throwaway, account_count: int) -> None:
        """Delete accounts for good. Raises StorageError, such as ChangedFile if their number is another by now."""
        with self.hold():
            if len(throwaway.accounts) != account_count:
                raise ChangedFile(CHANGED)
            if self._file is not None:
                # Without a file that can be written, accounts in memory have nothing to delete.
                with nullcontext() if throwaway.stored_count else suppress(StorageError):
                    self._file.erase(throwaway.phrase)
            self._read()
