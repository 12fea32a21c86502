"""Says why a transaction of a card doesn't get into a block."""

from app.run.payments.transaction_view import TransactionView
from app.run.payments.transaction_words import describe_reason, describe_why
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.wallet_dialogs.program import WalletProgram


def explain_wait(app: WalletProgram, view: TransactionView | None) -> str:
    """Return what holds a transaction up, with the way on; empty if a block will come by itself."""
    outlook = app.payments.compute_outlook()
    session = app.run_shown
    if outlook.outage is not None:
        return describe_reason(outlook.outage, app.world)
    if view is not None and view.standing == "queued":
        return describe_why(view)
    if outlook.is_manual:
        return f"Here, blocks are made on request. Press {describe_way(app, 'do.mine')} to mine one."
    if not session.is_playing and not session.is_copy:
        return f"The run is paused. Press {describe_way(app, 'run.pause')} to continue."
    return ""
