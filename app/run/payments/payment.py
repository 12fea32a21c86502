"""A transaction from the side of one account, for every list of an account's payments."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Final, NamedTuple

from app.base.formatting import format_amount
from app.run.payments.transaction_view import State, TransactionView
from chain.ledger.actions import Action, Batch, SetBalance
from chain.ledger.block_run import runs_code
from chain.ledger.parameters import LedgerParameters
from chain.units import COIN, Address, Hash, TimeUs

if TYPE_CHECKING:
    from app.run.payments.tokens import Token

FAUCET_AMOUNT: Final = 100 * COIN
"""In 10⁻⁹ coins."""


class TokenAmount(NamedTuple):
    """The tokens of a payment."""

    token: Token
    units: int
    is_declined: bool = False
    """Whether the token has answered ``false`` and moved nothing, which ERC-20 allows instead of failing."""

    def __str__(self) -> str:
        return self.token.write(self.units)


class Payment(NamedTuple):
    """What a transaction means to an account that sends it, that it addresses, or whose coins its code moves."""

    view: TransactionView
    is_outgoing: bool
    is_own: bool
    """Whether sender and recipient are the same account."""
    other: Address | None
    """Counterparty, if there is exactly one."""
    amount: int
    """Units paid to others, or received, if it succeeds. Once a call has, what the contract paid back is deducted."""
    fee: int
    """The transaction's fee, whoever pays it."""
    memo: str
    part: int = 0
    """Position among the account's payments in the same transaction."""
    tokens: TokenAmount | None = None
    """What it pays instead of coins. Its amount is then 0."""

    @property
    def id(self) -> Hash:
        return self.view.id

    @property
    def key(self) -> tuple[Hash, int]:
        """What tells it from the other rows of a history."""
        return self.id, self.part

    @property
    def action(self) -> Action:
        return self.view.action

    @property
    def state(self) -> State:
        return "failed" if self.is_declined else self.view.state

    @property
    def is_at_risk(self) -> bool:
        """Whether it has been paid, but is final only on its node's side."""
        return self.view.is_at_risk and not self.is_declined

    @property
    def is_declined(self) -> bool:
        return self.tokens is not None and self.tokens.is_declined

    @property
    def signed_tokens(self) -> int:
        """Its effect on the balance of its token if it succeeds, in units."""
        if self.tokens is None or self.is_own:
            return 0
        return -self.tokens.units if self.is_outgoing else self.tokens.units

    @property
    def time_us(self) -> TimeUs:
        """Time of submission."""
        return self.view.submission.submitted_us

    @property
    def signed_amount(self) -> int:
        """Its effect on the balance if it succeeds, apart from the fee."""
        if self.is_own:
            return 0
        return -self.amount if self.is_outgoing else self.amount

    @property
    def shown_amount(self) -> int:
        """The amount for a list: what has moved once a block has it, and what it is meant to move until then."""
        return 0 if self.view.has_failed else self.signed_amount

    @property
    def own_fee(self) -> int:
        """The fee that the account has paid, or is expected to."""
        return self.fee if self.is_outgoing and not self.view.is_void else 0


def read_payment(view: TransactionView, address: Address) -> Payment:
    """Return a whole transaction as one payment of an account."""
    action = view.action
    is_outgoing = view.sender == address
    is_own = is_outgoing and view.is_to_self
    transfers = action.get_payments()
    received = sum(transfer.amount for transfer in transfers if transfer.recipient == address)
    amount = action.amount - received if is_outgoing and not is_own else received
    others = view.recipients if is_outgoing else (view.sender,)
    is_indirect = runs_code(view.signed.transaction) or isinstance(action, SetBalance)
    if is_indirect and view.block is not None and not view.has_failed:
        change = view.compute_change(address)
        is_own = is_own and not change
        if not is_own:
            amount = -change if is_outgoing else change
        if change > 0 and address not in (view.sender, *view.recipients):
            others = (_find_payer(view),)
    memos = (transfer.memo for transfer in transfers if is_outgoing or transfer.recipient == address)
    return Payment(
        view=view,
        is_outgoing=is_outgoing,
        is_own=is_own,
        other=others[0] if len(others) == 1 else None,
        amount=amount,
        fee=view.fee,
        memo=" · ".join(dict.fromkeys(filter(None, memos))),
    )


def _find_payer(view: TransactionView) -> Address:
    """Return the only account whose coins a call has paid out, or else the contract that was called."""
    payers = [address for address, change in view.coin_changes.items() if change < 0]
    return payers[0] if len(payers) == 1 else view.action.recipient or view.sender


def iter_parts(payment: Payment, address: Address) -> Iterator[Payment]:
    """Yield a payment for each of a batch's transfers that concerns the account, last first. The first has the fee."""
    action = payment.action
    if not isinstance(action, Batch):
        yield payment
        return
    transfers = [transfer for transfer in action.transfers if payment.is_outgoing or transfer.recipient == address]
    for part, transfer in reversed(list(enumerate(transfers))):
        yield payment._replace(
            other=transfer.recipient if payment.is_outgoing else payment.other,
            is_own=payment.is_outgoing and transfer.recipient == address,
            amount=transfer.amount,
            fee=0 if part else payment.fee,
            memo=transfer.memo,
            part=part,
        )


def format_change(payment: Payment, ledger: LedgerParameters, decimals: int | None = None) -> str:
    """Return a payment's signed effect on the account's balance."""
    if payment.tokens:
        sign = "−" if payment.is_outgoing else "+"
        return str(payment.tokens) if payment.is_own else f"{sign}{payment.tokens}"
    if payment.is_own or payment.view.has_failed:
        return format_amount(0, ledger)
    return format_signed(payment.signed_amount, ledger, decimals)


def format_signed(amount: int, ledger: LedgerParameters, decimals: int | None) -> str:
    """Return an amount with its sign: ``−25``, ``+3.5``."""
    return ("−" if amount < 0 else "+") + format_amount(abs(amount), ledger, decimals)
