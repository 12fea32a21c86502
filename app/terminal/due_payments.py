"""Sends the user's scheduled payments when the run comes to their time."""

from app.base.storage.paths import get_home
from app.terminal.wallet_dialogs.program import WalletProgram
from chain.errors import ChainroomError, describe_error


class DuePayments:
    """Sends an application's due payments, and reports what became of them."""

    def __init__(self, app: WalletProgram) -> None:
        self._app = app
        self._problem = ""
        """Why a payment is delayed; empty if none is."""

    def send(self, *, may_read_disk: bool) -> None:
        """Send the payments that are due, and keep the run from going past the next one.

        The wallet's modules are slow to import. Until something else needs them, this only looks whether there is a
        schedule on the disk, and that only with ``may_read_disk``.
        """
        from app.views.wallet.scheduled_payments import SCHEDULE_FILE

        app = self._app
        if not (app.has_payments or (may_read_disk and (get_home() / SCHEDULE_FILE).exists())):
            return
        from app.views.wallet.payments import NotSent

        payments = app.payments
        problem = ""
        app.run_shown.due_us = payments.get_next_due_us()
        try:
            while (sent := payments.send_due()) is not None:
                app.show_notice(f"The scheduled payment of {sent.describe_amount(app.ledger)} has been sent.")
        except NotSent as error:
            app.show_notice(str(error), "error")
        except ChainroomError as error:
            problem = describe_error(error)
            if problem != self._problem:  # report a delay once, not in every frame
                app.show_notice(problem, "warning")
        self._problem = problem
