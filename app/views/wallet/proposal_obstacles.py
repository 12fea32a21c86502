"""What keeps a partially signed payment from being ready to send, apart from its signatures."""

from typing import NamedTuple

from app.base.text import clean
from app.run.payments.transaction_view import TransactionViews
from app.views.wallet.multisig_proposals import MultisigProposal
from app.views.wallet.payments import Payments
from chain.ledger.fees import compute_replacement_fee
from chain.ledger.transaction import Transaction


class Obstacle(NamedTuple):
    """Why a payment can't simply be sent."""

    label: str
    """A few words for a list."""
    text: str
    is_refused: bool = True


def find_proposal_obstacle(proposal: MultisigProposal, payments: Payments) -> Obstacle | None:
    """Return why the wallet's node would refuse a payment now, or that it would replace a waiting one."""
    transaction = proposal.transaction
    sender = proposal.policy.address
    nonce = transaction.nonce
    ledger = payments.world.ledger.parameters
    if transaction.chain_id != ledger.chain_id:
        text = "This payment belongs to another chain, so your node would refuse it. Open the run in which it was made."
        return Obstacle("for another chain", text)
    problem = payments.find_problem(transaction, sender)
    if problem is not None and problem.rule == "ledger/nonce":
        return Obstacle(
            "nonce used", f"This account has already used nonce {nonce}, so your node would refuse this payment."
        )
    rival = _find_waiting(proposal, payments)
    if rival == transaction:
        return Obstacle("already sent", "This payment has already been sent, and is waiting for a block.")
    taken = f"A waiting payment from this account has taken nonce {nonce}"
    if rival is not None and not _outbids(transaction, rival, ledger.replacement_bump_percent):
        return Obstacle(
            "nonce taken", f"{taken}, so your node would refuse this one. To pay both, make this payment again."
        )
    if problem is not None:
        return Obstacle("would be refused", f"Your node would refuse this payment now: {clean(problem.message, 300)}.")
    if rival is not None:
        return Obstacle("replaces a payment", f"{taken}. Sending this one would replace it.", is_refused=False)
    return None


def _find_waiting(proposal: MultisigProposal, payments: Payments) -> Transaction | None:
    """Return the transaction in the node's mempool that has a payment's sender and nonce."""
    sent = TransactionViews(payments.world, payments.session.cursor_us, payments.node).get_sent(proposal.policy.address)
    waiting = (signed.transaction for signed in (*sent.pending, *(queued.signed for queued in sent.queued)))
    return next((other for other in waiting if other.nonce == proposal.transaction.nonce), None)


def _outbids(new: Transaction, old: Transaction, percent: int) -> bool:
    least_cap = compute_replacement_fee(old.max_fee_per_gas, percent)
    least_tip = compute_replacement_fee(old.max_tip_per_gas, percent)
    return new.max_fee_per_gas >= least_cap and new.max_tip_per_gas >= least_tip
