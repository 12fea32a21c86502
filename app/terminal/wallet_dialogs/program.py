"""The application as screens see it that know the user's wallet.

Storage and the engine are imported on first use, so that they don't delay the first paint.
"""

from abc import abstractmethod
from collections.abc import Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Protocol

from app.base.storage.paths import NOWHERE, get_home
from app.terminal.shell.program import Program

if TYPE_CHECKING:
    from app.base.storage.accounts import WalletAccount
    from app.base.storage.keystore import Keystore
    from app.run.payments.signing_warnings import Preview
    from app.run.session import Session
    from app.terminal.shell.view import View
    from app.timeline.locations import Arrival
    from app.views.wallet.payments import Payments
    from app.views.wallet.wallet import Wallets
    from chain.ledger.actions import Call, Create
    from chain.ledger.transaction import Transaction
    from chain.units import Address


class ContractLookup(Protocol):
    """What the wallet needs to know about contracts, which are a layer above it."""

    def describe_call(self, action: Call | Create) -> Sequence[tuple[str, str, bool]]:
        """Return what a contract call does, for the dialogs in which it is signed."""

    def preview(self, sender: Address, transaction: Transaction) -> Preview:
        """Return what a transaction would do, and the warnings about it."""

    def name_code(self, action: Call | Create) -> str:
        """Return the name of the called or created contract; empty if unknown."""


class WalletProgram(Program):
    """Adds the user's wallet and payments."""

    has_throwaway_file = True
    """Whether the program opens and stores the user's throwaway accounts."""
    arrival: Arrival | None = None
    """None unless the moment on screen has a bookmark."""
    has_shown_journey = False
    """Whether a payment has opened its journey by itself since the program started."""
    _payments: Payments | None = None
    _first_selected: tuple[str, Address | None] | None = None
    """The id of a recording's future, and the account that was selected when it was opened."""

    @property
    @abstractmethod
    def contract_lookup(self) -> ContractLookup:
        """What the wallet knows about contracts."""

    @cached_property
    def keystore(self) -> Keystore:
        """The selected wallet. Labels, contacts and the other wallets are in its folder, and an audience has none."""
        from app.base.storage.keystore import Keystore
        from app.base.storage.wallet_files import choose_path

        folder = NOWHERE if self.is_for_audience else get_home()
        auto_lock_s = 60.0 * int(self.settings["auto_lock_min"] or 15)
        return Keystore(choose_path(folder, self.settings), auto_lock_s=auto_lock_s, on_notice=self.show_notice)

    @cached_property
    def wallets(self) -> Wallets:
        """The user's accounts, address book and labels, and the keys while the wallet is unlocked."""
        from app.base.storage.throwaway_file import ThrowawayFile
        from app.views.wallet.wallet import Wallets

        has_file = self.has_throwaway_file and not self.is_for_audience
        file = ThrowawayFile(self.keystore.path.parent, self.show_notice) if has_file else None
        return Wallets(
            self.keystore, lambda text: self.show_notice(text, "error"), settings=self.settings, throwaway_file=file
        )

    @property
    def is_paying_for_tour(self) -> bool:
        """Whether a payment that is signed now is one of the tour's."""
        return False

    @property
    def lesson_account(self) -> WalletAccount | None:
        """The learner's account while they play a lesson on figures. It is in no wallet file."""
        return None

    @property
    def account(self) -> WalletAccount | None:
        """The account with which the user acts."""
        return self.lesson_account or self.wallets.account

    @property
    def authors_account(self) -> WalletAccount | None:
        """The account with which the captions on screen were written, unless the wallet has it. It is only shown."""
        session = self.session
        if session is None or not (session.bookmarks or session.parent):
            return None
        from app.timeline.slides import find_authors_account, find_later_account

        is_narrated = self.is_in_story
        is_future_of_story = session.tag.is_visit and not session.is_lesson
        account = find_authors_account(session) if is_narrated or is_future_of_story else None
        if account is None and is_future_of_story:
            account = find_later_account(session)
        if account is None or self.is_for_audience:
            return account
        is_own = any(own.address == account.address for own in self.wallets.accounts)
        return None if is_own or (not is_narrated and self._has_own_account(session)) else account

    @property
    def is_in_story(self) -> bool:
        """Whether the moment on screen belongs to the captions' author, so that the user can't act with an account."""
        from app.timeline.slides import is_narrated

        return is_narrated(self.run_shown, is_presenting=self.is_presenting)

    def _has_own_account(self, session: Session) -> bool:
        """Return whether the user has payments in a run, or has made or selected an account since it was opened."""
        if session.has_own_account or session.catch_up_us is not None:
            return session.has_own_account
        selected = self.wallets.account
        address = None if selected is None else selected.address
        if self._first_selected is None or self._first_selected[0] != session.tag.id:
            self._first_selected = (session.tag.id, address)
            views = (self.payments.compute_account(own.address, 1) for own in self.wallets.accounts)
            session.has_own_account = any(view.payments for view in views)
        session.has_own_account |= address != self._first_selected[1]
        return session.has_own_account

    @property
    def shown_account(self) -> WalletAccount | None:
        """The account that the Wallet screen shows."""
        return self.authors_account or self.account

    @property
    def own_addresses(self) -> tuple[Address, ...]:
        if lent := self.authors_account or self.lesson_account:
            return (lent.address,)
        return tuple(account.address for account in self.wallets.get_all() if not account.is_watch_only)

    @property
    def shows_author(self) -> bool:
        return self.authors_account is not None

    @abstractmethod
    def get_view(self, name: str = "") -> View | None:
        """Return a numbered view; by default, the visible one."""

    async def run_in_wallet(self, action: str) -> None:
        """Go to the wallet and run one of its actions."""
        self.action_go("wallet")
        await self.run_action(action, default_namespace=self.get_view("wallet"))

    @property
    def has_payments(self) -> bool:
        """Whether anything has asked for ``payments`` yet."""
        return self._payments is not None

    @property
    def payments(self) -> Payments:
        """The user's payments in the current run, which must exist."""
        from app.views.wallet.payments import Payments

        if self._payments is None or self._payments.session is not self.run_shown:
            self._payments = Payments(self.run_shown, self.wallets)
        return self._payments
