"""What the wallet asks about contracts. The wallet is a layer below them, so the application hands it this object.

The contracts' modules are imported on first use, so that they don't delay a run without any.
"""

from typing import TYPE_CHECKING

from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from chain.ledger.actions import Call, Create
from chain.ledger.transaction import Transaction
from chain.units import Address

if TYPE_CHECKING:
    from app.run.contracts.calls import CallRow
    from app.run.payments.signing_warnings import Preview


class LibraryLookup:
    """Answers from the contract library and the shown run, at the cursor."""

    def __init__(self, app: WalletProgram) -> None:
        self._app = app

    def describe_call(self, action: Call | Create) -> list[CallRow]:
        """Return what a contract call does, for the dialogs in which it is signed."""
        from app.run.contracts.calls import describe_call
        from app.run.contracts.contracts import get_library

        app = self._app
        return describe_call(action, app.world, app.run_shown.cursor_us, get_library(), get_holders(app, app.world))

    def preview(self, sender: Address, transaction: Transaction) -> Preview:
        """Return what a transaction would do, and the warnings about it."""
        from app.run.payments.signing_warnings import SigningWarning
        from app.views.wallet.preview import preview_in_wallet

        preview = preview_in_wallet(self._app.payments, sender, transaction, self._app.own_addresses)
        if not isinstance(transaction.action, Call | Create):
            return preview
        from app.run.contracts.call_units import get_typed_warnings

        typed = get_typed_warnings(self._app.world).get(transaction.action, ())
        return preview._replace(warnings=(*preview.warnings, *(SigningWarning("loss", text) for text in typed)))

    def name_code(self, action: Call | Create) -> str:
        """Return the name of the called or created contract; empty if unknown."""
        from app.run.contracts.calls import name_code
        from app.run.contracts.contracts import get_library

        app = self._app
        return name_code(action, app.world, app.run_shown.cursor_us, get_library(), get_holders(app, app.world))
