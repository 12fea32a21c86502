"""The last payment that was signed in a saved run. It tells similar futures apart without replaying them."""

from contextlib import suppress

import msgspec

from app.base.formatting import format_coins, plural
from app.base.storage.activity import name_saved_command
from app.base.storage.saves import SaveDocument
from app.run.address_holders import Holders
from app.run.blocks.movements import read_transfer
from app.run.names import name_time
from chain.errors import ChainroomError
from chain.ledger.actions import Action
from chain.ledger.transaction import decode_transaction


def describe_last_payment(document: SaveDocument, holders: Holders | None) -> str:
    """Return when it was signed, and with the ``holders`` of the run's network also what it pays. Empty without one."""
    payments = (entry for entry in reversed(document["commands"]) if name_saved_command(entry["command"]) == "payment")
    entry = next(payments, None)
    if entry is None:
        return ""
    signed_at = f"signed at {name_time(entry['time_us'])}"
    if holders is not None:
        with suppress(ChainroomError):  # a run also records commands that were refused as malformed
            signed = decode_transaction(msgspec.convert(entry["command"]["transaction"], bytes))
            return f"last payment: {_describe_action(signed.transaction.action, holders)}, {signed_at}"
    return f"last payment {signed_at}"


def _describe_action(action: Action, holders: Holders) -> str:
    if transfer := read_transfer(action):
        return f"tokens to {holders.describe(transfer.recipient)}"
    recipients = [holders.describe(payment.recipient) for payment in action.get_payments()]
    if not recipients:
        return "tokens"
    whom = recipients[0] if len(recipients) == 1 else plural(len(recipients), "recipient")
    return f"{format_coins(action.amount, holders.ledger)} to {whom}"
