"""The user's wallet: accounts, lock state and contacts.

Sits between the encrypted file (``app.base.storage.keystore``) and the screens. Accounts and address book are read at
the start and after each change, never while drawing a frame. Keys are available only between ``unlock`` and ``lock``,
and the wallet locks itself after a period without input. Passwords and phrases arrive as ``Secret`` and are not kept.

A user can have several wallets, each in its own file. They share the address book, labels and scheduled payments.
Throwaway accounts can be open in place of a wallet. They open by themselves only if there is no wallet.
"""

import math
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Final
from weakref import WeakSet

from app.base.formatting import plural
from app.base.storage.accounts import WalletAccount, check_label
from app.base.storage.auto_lock import IdleTimer, Unlocked
from app.base.storage.database import Notice, log_notice
from app.base.storage.errors import ChangedFile, StorageError, WalletLocked
from app.base.storage.keystore import Keystore, WalletReplaced
from app.base.storage.passwords import PasswordMark, check_password
from app.base.storage.settings import Settings
from app.base.storage.throwaway_file import ThrowawayFile
from app.base.storage.wallet_files import (
    WalletSummary,
    check_name_is_free,
    find_files,
    get_free_path,
    list_quietly,
    list_wallets,
    name_wallet,
    read_stamp,
    read_summary,
    read_wallet,
)
from app.base.text import clean
from app.run.address_holders import Holder, HolderKind, Holders
from app.views.wallet.address_book import CONTACTS_FILE, AddressBook, Contact
from app.views.wallet.address_names import find_named
from app.views.wallet.labels import LABELS_FILE, LabelBook
from app.views.wallet.multisig_proposals import MultisigProposal, sign_proposal
from app.views.wallet.scheduled_payments import SCHEDULE_FILE, Schedule
from app.views.wallet.throwaway import Throwaway, Throwaways
from app.views.wallet.unsent_proposals import UnsentProposals
from app.views.wallet.used_accounts import add_used_accounts
from chain.errors import ChainroomError, InvalidInput
from chain.ledger.actions import Action
from chain.ledger.multisig import Policy, build_policy
from chain.simulation.world import World
from chain.units import Address
from chain.wallet.address import decode_address, is_address
from chain.wallet.derivation import DEFAULT_PRESET, DerivedKey
from chain.wallet.mnemonic import NO_PASSPHRASE, check_phrase, contains_phrase, to_seed
from chain.wallet.secret import Secret

PUBLIC: Final = "Everyone can read this text, and it contains"
PHRASE_REMAINS: Final = "The wallet is stored, but its recovery phrase also remains unencrypted"
DELETE_THROWAWAYS: Final = "To remove it, switch to the throwaway accounts, and delete them."


class Wallets:
    """The model behind the wallet screen."""

    def __init__(
        self,
        keystore: Keystore,
        on_notice: Notice = log_notice,
        clock: Callable[[], float] = time.monotonic,
        settings: Settings | None = None,
        throwaway_file: ThrowawayFile | None = None,
    ) -> None:
        self.keystore = keystore
        self.settings = settings
        self._clock = clock
        self._on_notice = self._report_once
        self._given_notice = on_notice
        self._reported = set[str]()
        folder = keystore.path.parent
        self.address_book = AddressBook(folder / CONTACTS_FILE, self._on_notice)
        self.labels = LabelBook(folder / LABELS_FILE, self._on_notice)
        self.schedule = Schedule(folder / SCHEDULE_FILE, self._on_notice)
        self.unsent = UnsentProposals(folder)
        self.throwaways = Throwaways(throwaway_file, self._on_notice)
        self.summary: WalletSummary | None = None
        """The open wallet; None if there is none, or if the accounts are throwaway accounts."""
        self.others: tuple[WalletSummary, ...] = ()
        """The wallets and throwaway accounts that are not open."""
        self.chosen = 0
        """Index of the selected account in ``accounts``."""
        self.problem: StorageError | None = None
        """Why the wallet file cannot be read; empty if it can, or if there is no file."""
        self.has_timed_out = False
        """Whether the auto-lock timer locked the wallet."""
        self._unlocked: Unlocked | None = None
        self._timers = WeakSet[IdleTimer]()
        self._password: PasswordMark | None = None
        self._state: tuple[object, ...] = ()
        self.reload()

    def _report_once(self, text: str) -> None:
        """Report each problem only once, since every change reads the files again."""
        if text not in self._reported:
            self._reported.add(text)
            self._given_notice(text)

    # Reading ---------------------------------------------------------------------------------------------------------

    @property
    def throwaway(self) -> Throwaway | None:
        """The throwaway accounts, if they are open."""
        return self.throwaways.open

    @property
    def exists(self) -> bool:
        return bool(self.accounts) or bool(self.problem)

    @property
    def name(self) -> str:
        """The open wallet's name as it is listed; empty if there is none."""
        return "" if self.summary is None else self.name_wallet(self.summary)

    @property
    def is_one_of_several(self) -> bool:
        return self.summary is not None and bool(self.others)

    @property
    def noun(self) -> str:
        """What follows "the" in a message: ``wallet``, or ``wallet “Club”`` if there are several."""
        return f"wallet “{self.name}”" if self.is_one_of_several else "wallet"

    def name_wallet(self, wallet: WalletSummary) -> str:
        """Return the name under which any of the wallets is listed."""
        return name_wallet((*self.others, self.summary or wallet), wallet)

    @property
    def accounts(self) -> tuple[WalletAccount, ...]:
        """Visible accounts, by number."""
        return tuple(account for account in self.get_all() if not account.is_hidden)

    @property
    def account(self) -> WalletAccount | None:
        """The selected account."""
        accounts = self.accounts  # once, since a thread may replace them
        return accounts[min(self.chosen, len(accounts) - 1)] if accounts else None

    @property
    def contacts(self) -> tuple[Contact, ...]:
        """The address book, by label."""
        return self.address_book.contacts

    @property
    def is_locked(self) -> bool:
        """Whether the keys are unavailable."""
        if self._unlocked is not None and self._unlocked.is_locked:
            self._unlocked = None
            self._password = None
            self.has_timed_out = True
        return self._unlocked is None

    def reload(self, number: int | None = None) -> None:
        """Reload all files and select an account by number, by default the same one. Sets ``problem`` on failure."""
        if number is None:
            number = self.account.number if self.account is not None else 0
        self._state = self._get_state()
        wallets = list_quietly(self.keystore.path.parent)
        self._follow_throwaways(wallets)
        if self.throwaway is None:
            self._read_wallet()
        open_path = None if self.summary is None else self.summary.path
        closed = [entry for owner, entry in self.throwaways.list_summaries().items() if owner is not self.throwaway]
        self.others = (*(entry for entry in wallets if entry.path != open_path), *closed)
        self.chosen = next((index for index, account in enumerate(self.accounts) if account.number == number), 0)
        self.address_book.reload()
        self.labels.reload()
        self.schedule.reload()

    def _follow_throwaways(self, wallets: Sequence[WalletSummary]) -> None:
        """Close throwaway accounts that another window has kept or deleted. Without a wallet, open the stored ones."""
        self.throwaways.synchronize()
        opened = self.throwaway
        if opened is not None and self.throwaways.is_gone(opened):
            self.lock()
            kept = _find_kept(opened, wallets)
            if kept is None:
                self._given_notice("Another program has deleted the throwaway accounts.")
            else:
                self.keystore = self.keystore.at(kept.path)
        if self.throwaway is None and self.throwaways.stored and not wallets:
            self._open_throwaway(self.throwaways.stored[0])

    def _open_throwaway(self, throwaway: Throwaway) -> None:
        self.lock()
        self.throwaways.open = throwaway
        self.summary = None
        self.problem = None
        self._unlocked = Unlocked(throwaway.seed, self._clock, math.inf)

    def _read_wallet(self) -> None:
        """Read the wallet's file, and lock if its keys are no longer the same."""
        keystore = self.keystore  # once, since a thread may replace it
        summary, self.problem = read_wallet(keystore) if keystore.exists() else (None, None)
        self.summary = summary
        if self.problem is None:
            first_address = None if summary is None else summary.first_address
            if keystore.first_address not in (None, first_address):
                self.lock()
            keystore.first_address = first_address

    def guard[**P, T](self, action: Callable[P, T]) -> Callable[P, T]:
        """Tie a dialog's action to the wallet that is open now. With any other, it raises WalletReplaced."""
        selected = self.keystore.path, self.keystore.first_address, self.throwaway

        def guarded(*args: P.args, **kwargs: P.kwargs) -> T:
            self.poll()
            if (self.keystore.path, self.keystore.first_address, self.throwaway) != selected:
                raise WalletReplaced
            return action(*args, **kwargs)

        return guarded

    def poll(self) -> None:
        """Reload if another process has changed the files."""
        if self._state != self._get_state():
            self.reload()

    def _get_state(self) -> tuple[object, ...]:
        folder = self.keystore.path.parent
        names = (self.keystore.path.name, *find_files(folder), CONTACTS_FILE, LABELS_FILE, SCHEDULE_FILE)
        return (*(read_stamp(folder / name) for name in names), self.throwaways.read_stamp())

    def get_all(self) -> tuple[WalletAccount, ...]:
        """Return all accounts by number, including hidden ones."""
        opened = self.throwaway or self.summary
        return () if opened is None else opened.accounts

    def get_labels(self) -> Mapping[Address, str]:
        """Return the names of all known addresses. The user's accounts take precedence over the address book."""
        labels = {contact.address: contact.label for contact in self.contacts}
        return labels | {account.address: account.label for account in self.get_all()}

    def list_accounts_elsewhere(self) -> list[tuple[WalletAccount, str]]:
        """Return the visible accounts that only other wallets have, each with its wallet's name."""
        own = {account.address for account in self.get_all() if not account.is_watch_only}
        found = [
            (account, self.name_wallet(wallet))
            for wallet in self.others
            for account in wallet.accounts
            if not account.is_hidden and account.address not in own
        ]
        return sorted(found, key=lambda entry: entry[0].is_watch_only)  # a wallet with the key names it first

    def build_holders_elsewhere(self) -> dict[Address, Holder]:
        """Return the names of the accounts that only other wallets have."""
        holders: dict[Address, Holder] = {}
        for account, wallet_name in self.list_accounts_elsewhere():
            holders.setdefault(account.address, build_holder_elsewhere(account, wallet_name))
        return holders

    def get_holders(self, world: World) -> Holders:
        """Return the names of a run's addresses, including the user's own labels."""
        kinds = {account.address: get_kind(account) for account in self.get_all()}
        return Holders(world, self.get_labels(), kinds=kinds)

    def find_address(self, text: str, find_in_run: Callable[[str], Address | None] = lambda _: None) -> Address:
        """Resolve an address, an account's name or number, a contact's name, or else a name in a run.

        Raises InvalidAddress, StorageError, ChainroomError. No message repeats the text, which may be a secret.
        """
        if is_address(text):
            return decode_address(text)
        if self.problem:
            raise StorageError(self.problem.reason, self.problem.where)
        if not self.address_book.is_whole:  # a lost contact's namesake in the run would be paid
            raise StorageError(f"Names can't be looked up. Enter an address, or repair or move {CONTACTS_FILE}.")
        return find_named(text, self.get_all(), self.contacts, find_in_run)

    def take_account(self) -> WalletAccount:
        """Return the selected account. Without a wallet, that is a throwaway account, which is made if necessary.

        Raises StorageError if the wallet file cannot be read.
        """
        self.poll()
        if self.problem:
            raise StorageError(self.problem.reason, self.problem.where)
        if (account := self.account) is not None:
            return account
        throwaway = self.throwaways.begin()
        self._open_throwaway(throwaway)
        return self._choose(throwaway.accounts[0])

    def add_throwaway(self) -> WalletAccount:
        """Derive another throwaway account, or the first, and select it. Raises ChainroomError if a wallet is open."""
        if not self.exists:
            return self.take_account()
        if self.throwaway is None:
            raise ChainroomError("You already have a wallet, so add the account there.")
        return self._choose(self.throwaways.add(self.throwaway))

    def get_account(self, address: Address) -> WalletAccount | None:
        return next((account for account in self.get_all() if account.address == address), None)

    # Opening and closing ---------------------------------------------------------------------------------------------

    def create(
        self,
        phrase: Secret[str],
        password: Secret[str],
        passphrase: Secret[str] = NO_PASSPHRASE,
        label: str = "Main",
        preset: str = DEFAULT_PRESET,
        name: str = "",
        further_labels: Sequence[str] = (),
    ) -> WalletAccount:
        """Create another wallet from a phrase, then select and unlock it.

        An unreadable file is renamed, never deleted. Slow on purpose (Argon2id). Raises InvalidMnemonic, WeakPassword,
        InvalidInput, ExistingFile, StorageError.
        """
        check_password(password)
        check_label(label)
        if self.problem:
            self.keystore.set_aside()
        keystore = self._get_free_keystore()
        if name:
            check_name_is_free(keystore, name)
        account = keystore.create(
            phrase, password, passphrase, label=label, preset=preset, name=name, further_labels=further_labels
        )
        seed = to_seed(check_phrase(phrase.reveal()), passphrase)  # avoids a second Argon2id run
        unlocked = Unlocked(seed, self._clock, keystore.auto_lock_s)
        self._open_keystore(keystore)
        self._unlocked = unlocked
        self._password = PasswordMark(password)
        return account

    def keep_throwaway(self, throwaway: Throwaway, password: Secret[str], label: str) -> WalletAccount:
        """Create a wallet with all the throwaway accounts in one write, and only then delete those.

        Raises ChangedFile, and as ``create`` does. No wallet has then been made.
        """
        selected = self.chosen
        with self.throwaways.hold():  # another window may have added an account, or be about to
            if self.throwaways.is_gone(throwaway) and _find_kept(throwaway, list_quietly(self.keystore.path.parent)):
                raise ChangedFile("Another window has kept these accounts. Use the password that you chose there.")
            labels = [f"{label[:30].strip()} {account.number + 1}" for account in throwaway.accounts[1:]]
            first = self.create(throwaway.phrase, password, label=label, further_labels=labels)
            try:
                self.throwaways.erase(throwaway, len(throwaway.accounts))
            except StorageError as error:
                self._on_notice(f"{PHRASE_REMAINS}: {_give_reason(error)}. {DELETE_THROWAWAYS}")
        self.reload(selected)
        return first

    def delete_throwaway(self, throwaway: Throwaway, account_count: int) -> None:
        """Delete as many throwaway accounts as the user has confirmed, and open a wallet. Raises StorageError."""
        self.throwaways.erase(throwaway, account_count)
        self._open_first()

    # Several wallets -------------------------------------------------------------------------------------------------

    def list_wallets(self) -> tuple[WalletSummary, ...]:
        return list_wallets(self.keystore)

    def switch(self, selected: WalletSummary) -> None:
        """Lock this wallet and switch to another, or to throwaway accounts. Raises WalletReplaced."""
        self.poll()
        for throwaway, entry in self.throwaways.list_summaries().items():
            if (entry.path, entry.first_address) == (selected.path, selected.first_address):
                self._open_throwaway(throwaway)
                self.reload(0)
                return
        keystore = self.keystore.at(selected.path)
        if read_summary(keystore).first_address != selected.first_address:
            raise WalletReplaced
        if selected != self.summary:
            self._open_keystore(keystore)

    def rename_wallet(self, name: str) -> None:
        """Rename the wallet. Raises InvalidInput, StorageError."""
        check_name_is_free(self.keystore, name)
        self.keystore.rename(name)
        self.reload()

    def delete_wallet(self, confirmed: WalletSummary) -> None:
        """Delete the wallet's file and backup, then switch to another wallet if there is one. Raises StorageError."""
        from app.run.destroying import erase_wallet  # slow import

        self.poll()  # if this request is refused, the next question shows what has changed
        erase_wallet(self.keystore, confirmed)
        self._open_first()

    def _open_first(self) -> None:
        rest = self.list_wallets()
        self._open_keystore(self.keystore.at(rest[0].path if rest else get_free_path(self.keystore)))

    def import_file(self, source: Path) -> int:
        """Import an exported copy as another wallet, switch to it and return its number of accounts.

        Raises the errors of `Keystore.import_file`.
        """
        keystore = self._get_free_keystore()
        count = len(keystore.import_file(source))
        self._open_keystore(keystore)
        return count

    def _get_free_keystore(self) -> Keystore:
        return self.keystore.at(get_free_path(self.keystore) if self.keystore.exists() else self.keystore.path)

    def _open_keystore(self, keystore: Keystore, number: int = 0) -> None:
        self.lock()
        self.keystore = keystore
        if self.settings is not None:
            try:
                self.settings.change("wallet", keystore.path.name)
            except StorageError as error:  # the wallet is open even if the choice cannot be saved
                self._on_notice(f"Another wallet than this one may open next time: {_give_reason(error)}.")
        self.reload(number)

    def unlock(self, password: Secret[str]) -> None:
        """Unlock the wallet. Slow on purpose. Raises WrongPassword, MissingFile, DamagedFile, StorageError."""
        self._unlocked = self.keystore.unlock(password)
        self._password = PasswordMark(password)

    def lock(self) -> None:
        """Forget the keys, and close the throwaway accounts."""
        if self._unlocked is not None:
            self._unlocked.lock()
        self._unlocked = None
        self._password = None
        self.throwaways.open = None
        self.has_timed_out = False

    def change_password(self, old: Secret[str], new: Secret[str]) -> None:
        """Re-encrypt the wallet with a new password. Slow on purpose. Raises WrongPassword, WeakPassword, …"""
        self.keystore.change_password(old, new)
        self._password = None if self.is_locked else PasswordMark(new)

    def set_auto_lock(self, minutes: int) -> None:
        """Set the minutes without input after which the wallet locks. Raises InvalidInput, StorageError."""
        if self.settings is not None:
            self.settings.change("auto_lock_min", minutes)
        self.keystore.auto_lock_s = 60.0 * minutes
        if self._unlocked is not None and self.throwaway is None:
            self._unlocked.set_auto_lock(self.keystore.auto_lock_s)

    def describe_auto_lock(self) -> str:
        """Return when the wallet locks itself: ``after 15 minutes of inactivity``."""
        return f"after {plural(round(self.keystore.auto_lock_s / 60), 'minute')} of inactivity"

    def start_timer(self) -> IdleTimer:
        """Return a timer that runs like that of the auto-lock, also while the wallet is locked."""
        timer = IdleTimer(self._clock, self.keystore.auto_lock_s)
        self._timers.add(timer)
        return timer

    def touch(self) -> None:
        """Restart the auto-lock timers."""
        for timer in self._timers:
            timer.restart()
        if not self.is_locked:
            self._get_unlocked().touch()

    # Using keys ------------------------------------------------------------------------------------------------------

    def add_account(self, label: str, preset: str = "") -> WalletAccount:
        """Derive the phrase's next account and select it. Raises WalletLocked, InvalidInput, StorageError."""
        return self._choose(self.keystore.add_account(self._get_unlocked(), label, preset=preset))

    def add_used(self, preset: str, world: World) -> list[WalletAccount]:
        """Add the phrase's accounts that a run has seen, and return them. Raises WalletLocked, StorageError."""
        added = add_used_accounts(self.keystore, self._get_unlocked(), preset, world)
        self.reload()
        return added

    def copy_accounts(self, source: WalletSummary) -> None:
        """Give a new wallet the accounts and names of one with the same keys. Raises WalletLocked, StorageError."""
        self.keystore.rename_account(self.get_all()[0], source.accounts[0].label)
        for account in source.accounts[1:]:
            label = account.label
            if account.policy is not None:
                added = self.keystore.add_policy(account.policy, label)
            elif account.path is not None:
                added = self.keystore.add_account(self._get_unlocked(), label, account.path)
            else:
                added = self.keystore.add_watch_only(account.address_text, label)
            if account.is_hidden:
                self.keystore.hide_account(added, is_hidden=True)
        self.reload()

    def add_watched(self, label: str, address: str) -> WalletAccount:
        """Add a watch-only account. Raises InvalidAddress, InvalidInput, ExistingFile, StorageError."""
        return self._choose(self.keystore.add_watch_only(address, label))

    def rename_account(self, account: WalletAccount, label: str) -> None:
        """Rename an account. Raises InvalidInput, StorageError."""
        self.keystore.rename_account(account, label)
        self.reload(account.number)

    def hide_account(self, account: WalletAccount, *, is_hidden: bool) -> None:
        """Hide an account, or show it again. Raises InvalidInput, StorageError."""
        self.keystore.hide_account(account, is_hidden=is_hidden)
        self.reload(account.number)

    def add_policy(self, policy: Policy, label: str) -> WalletAccount:
        """Add a multisig or time-locked account. Raises InvalidTransaction, …"""
        return self._choose(self.keystore.add_policy(policy, label))

    def _choose(self, account: WalletAccount) -> WalletAccount:
        self.reload(account.number)
        return account

    def get_signers(self, policy: Policy) -> tuple[WalletAccount, ...]:
        """Return this wallet's accounts whose keys are in the policy."""
        return tuple(account for account in self.get_all() if account.public_key in policy.public_keys)

    def get_signer(self, account: WalletAccount) -> WalletAccount | None:
        """Return the account whose key can sign alone; None if more signatures are needed or the key is elsewhere."""
        return find_signer(account, self.get_all())

    def sign_proposal(self, proposal: MultisigProposal) -> MultisigProposal:
        """Add the missing signatures that this wallet can make. Raises WalletLocked, DamagedFile."""
        self.check_action(proposal.transaction.action)
        for account in self.get_missing_signers(proposal):
            proposal = sign_proposal(proposal, self.get_key(account))
        return proposal

    def get_missing_signers(self, proposal: MultisigProposal) -> tuple[WalletAccount, ...]:
        """Return this wallet's accounts that still have to sign a payment."""
        mine = [signer for signer in self.get_signers(proposal.policy) if signer.public_key not in proposal.signed_keys]
        return tuple(mine[: proposal.missing_count])

    def find_key(self, text: str) -> bytes:
        """Resolve a hexadecimal public key, or an account of this wallet, to a public key. Raises InvalidInput."""
        for account in self.get_all():
            if account.public_key is not None and text in (str(account.number), account.label, account.address_text):
                return account.public_key
        try:
            key = bytes.fromhex(text)
        except ValueError:
            key = b""
        if len(key) != 32:
            raise InvalidInput("public key", text, "64 hexadecimal digits, or the name of an account with a key")
        return key

    def build_policy(self, threshold: int, keys: Sequence[str], not_before_us: int = 0) -> Policy:
        """Build a policy from public keys or accounts as typed. Raises InvalidInput, InvalidTransaction."""
        found: dict[bytes, str] = {}
        for text in keys:
            if (key := self.find_key(text)) in found:
                sentence = f"This is the same key as {found[key]}. List each key only once."
                raise InvalidInput("keys", text, f"listed once; it is the same key as {found[key]}", sentence=sentence)
            found[key] = text
        return build_policy(threshold, tuple(found), not_before_us)

    def check_action(self, action: Action) -> None:
        """Refuse to publish a phrase or the password in a memo or a contract's arguments. Raises ChainroomError."""
        data = action.data.decode("utf-8", "ignore").replace("\0", " ")
        for text in (*(payment.memo for payment in action.get_payments()), data):
            self.check_public(text)

    def check_public(self, text: str) -> None:
        """Refuse a public text that contains a phrase or the password. Raises ChainroomError.

        The password is recognized only while the wallet is unlocked.
        """
        if contains_phrase(text):
            raise ChainroomError(f"{PUBLIC} a recovery phrase: anyone could take its coins.")
        if not self.is_locked and self._password is not None and self._password.is_in(text):
            raise ChainroomError(f"{PUBLIC} your password. Remove it.")

    def get_key(self, account: WalletAccount) -> DerivedKey:
        """Return an account's key. Raises WalletLocked, InvalidInput, DamagedFile."""
        self.touch()
        return self._get_unlocked().get_key(account)

    def _get_unlocked(self) -> Unlocked:
        if self.is_locked or self._unlocked is None:
            raise WalletLocked(f"The {self.noun} is locked. Unlock it with its password.")
        return self._unlocked


def _give_reason(error: StorageError) -> str:
    """Return why a later write has failed. The error's own “Nothing was changed” would deny the earlier ones."""
    from app.run.saves.journal import to_not_stored  # slow import

    return str(to_not_stored(error))


def _find_kept(throwaway: Throwaway, wallets: Sequence[WalletSummary]) -> WalletSummary | None:
    """Return the wallet that has the phrase of some throwaway accounts."""
    return next((entry for entry in wallets if entry.first_address == throwaway.accounts[0].address), None)


def find_signer(account: WalletAccount, accounts: Sequence[WalletAccount]) -> WalletAccount | None:
    """Return the one of a wallet's accounts whose key can sign alone for ``account``, if there is one."""
    if account.policy is None:
        return account if account.path is not None else None
    signers = (signer for signer in accounts if signer.public_key in account.policy.public_keys)
    return next(signers, None) if account.policy.threshold == 1 else None


def build_holder_elsewhere(account: WalletAccount, wallet_name: str) -> Holder:
    """Return the holder of an account in another wallet, with a name such as ``Main (Club)``."""
    return Holder(
        clean(f"{account.label} ({wallet_name})", 100), "watched" if account.is_watch_only else "other wallet"
    )


def get_kind(account: WalletAccount) -> HolderKind:
    """Return whether an account is only watched or the wallet has its key."""
    return "watched" if account.is_watch_only else "own account"
