"""What the wallet asks about contracts. The wallet is a layer below them, so the application hands it this object.

The contracts' modules are imported on first use, so that they don't delay a run without any.
"""

from functools import cache, partial
from typing import TYPE_CHECKING, Final

from app.run.blocks.index import get_index
from app.run.payments.payment import Payment
from app.run.payments.transaction_view import TransactionViews
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from chain.ledger.actions import Call, Create
from chain.ledger.transaction import Transaction
from chain.units import Address

if TYPE_CHECKING:
    from app.run.contracts.calls import CallRow
    from app.run.payments.signing_warnings import Preview

MAX_TOKEN_PAYMENTS: Final = 100


class LibraryLookup:
    """Answers from the contract library and the shown run, at the cursor."""

    def __init__(self, app: WalletProgram) -> None:
        self._app = app

    def describe_call(self, action: Call | Create) -> "list[CallRow]":
        """Return what a contract call does, for the dialogs in which it is signed."""
        from app.run.contracts.calls import describe_call
        from app.run.contracts.contracts import get_library

        app = self._app
        return describe_call(action, app.world, app.run_shown.cursor_us, get_library(), get_holders(app, app.world))

    def preview(self, sender: Address, transaction: Transaction) -> "Preview":
        """Return what a transaction would do, and the warnings about it."""
        from app.views.wallet.preview import preview_in_wallet

        return preview_in_wallet(self._app.payments, sender, transaction)

    def name_code(self, action: Call | Create) -> str:
        """Return the name of the called or created contract; empty if unknown."""
        from app.run.contracts.calls import name_code
        from app.run.contracts.contracts import get_library

        app = self._app
        return name_code(action, app.world, app.run_shown.cursor_us, get_library(), get_holders(app, app.world))

    def list_token_payments(self, owner: Address) -> list[Payment]:
        """Return the token transfers from and to an account, as the wallet's node sees them, newest first."""
        app = self._app
        if owner not in get_index(app.world).token_transfers:
            return []
        from app.views.contracts.token_history import iter_pending_token_payments, iter_token_payments
        from app.views.wallet.holdings import find_token

        views = TransactionViews(app.world, app.run_shown.cursor_us, app.payments.node)
        find = cache(partial(find_token, views, owner))
        pending = iter_pending_token_payments(views, owner, find)
        return [*pending, *iter_token_payments(views, owner, MAX_TOKEN_PAYMENTS, find)]
