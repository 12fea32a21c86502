"""The last payment that was signed in a saved run. It tells similar futures apart without replaying them."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

import msgspec

from app.base.formatting import format_coins, plural
from app.base.storage.activity import SavedCommand, name_saved_commands
from app.base.storage.saves import SaveDocument
from app.run.address_holders import Holders
from app.run.blocks.movements import read_transfer
from app.run.names import name_time
from chain.errors import ChainroomError
from chain.ledger.actions import Action
from chain.ledger.transaction import SignedTransaction, decode_transaction


def describe_last_payment(document: SaveDocument, holders: Holders | None) -> str:
    """Return when it was signed, and with the ``holders`` of the run's network also what it pays. Empty without one."""
    entries = document["commands"]
    named = zip(entries, name_saved_commands(entry["command"] for entry in entries), strict=True)
    payments = [(entry["time_us"], saved) for entry, saved in named if saved.noun == "payment"]
    if not payments:
        return ""
    time_us, last = payments[-1]
    signed_at = f"signed at {name_time(time_us)}"
    if holders is not None:
        with suppress(ChainroomError):  # a run also records commands that were refused as malformed
            return f"last payment: {_describe_payment(last, holders)}, {signed_at}"
    return f"last payment {signed_at}"


def _decode(command: Mapping[str, Any]) -> SignedTransaction:
    return decode_transaction(msgspec.convert(command["transaction"], bytes))


def _describe_payment(saved: SavedCommand, holders: Holders) -> str:
    signed = _decode(saved.command)
    action = signed.transaction.action
    original = _decode(saved.replaced or saved.command).transaction.action
    payments = [(payment.recipient, payment.amount) for payment in action.get_payments()]
    is_cancellation = payments == [(signed.sender, 1)] and action != original  # the wallet pays itself one unit
    if is_cancellation:  # only a replay could tell which of the two got into a block
        return f"an attempt to cancel {_describe_action(original, holders)}"
    return _describe_action(action, holders)


def _describe_action(action: Action, holders: Holders) -> str:
    if transfer := read_transfer(action):
        return f"tokens to {holders.describe(transfer.recipient)}"
    recipients = [holders.describe(payment.recipient) for payment in action.get_payments()]
    if not recipients:
        return "tokens"
    whom = recipients[0] if len(recipients) == 1 else plural(len(recipients), "recipient")
    return f"{format_coins(action.amount, holders.ledger)} to {whom}"
