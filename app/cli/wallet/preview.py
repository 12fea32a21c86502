"""The wallet's review and warnings on the command line."""

from collections.abc import Sequence
from typing import Final

import click

from app.base.formatting import format_coins
from app.cli.base import note
from app.cli.list_questions import can_ask
from app.run.address_holders import Holders
from app.run.payments.transaction_words import describe_reason
from app.views.wallet.payments import Draft, Payments
from app.views.wallet.preview import preview_in_wallet
from chain.ledger.actions import Transfer

LIKELY_LOSSES: Final = ("look-alike", "loss", "failure")

yes_option = click.option(
    "--yes", is_flag=True, help="Go on although the review warns of a likely loss, such as a look-alike address."
)


def print_list(payments: Sequence[Transfer], holders: Holders) -> None:
    """Print who gets how much on standard error."""
    for payment in payments:
        memo = f", memo “{payment.memo}”" if payment.memo else ""
        note(f"{format_coins(payment.amount, holders.ledger)} to {holders.describe_long(payment.recipient)}{memo}")


def print_preview(payments: Payments, draft: Draft, *, accepts_loss: bool) -> None:
    """Print warnings and effects on standard error. Raises ClickException or Abort unless a loss is accepted."""
    if draft.problem is not None and not draft.waits:
        return  # the refusal says it all
    preview = preview_in_wallet(payments, draft.account.address, draft.transaction)
    for warning in preview.warnings:
        for line in warning.text, *warning.details:
            note(line)
    for effect in preview.effects:
        note(effect)
    if outage := payments.compute_outlook().outage:
        note(describe_reason(outage, payments.world))
    is_loss_likely = any(warning.kind in LIKELY_LOSSES for warning in preview.warnings)
    if accepts_loss or not is_loss_likely:
        return
    if not can_ask():
        raise click.ClickException("Nothing was changed. Correct the payment, or add --yes to make it anyway.")
    click.confirm("Continue anyway?", abort=True, err=True)
