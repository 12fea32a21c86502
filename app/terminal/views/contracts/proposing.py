"""Plans a card's setup for the user's account: its transactions, and whether the faucet has to send coins first."""

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from app.base.commands import name_key
from app.base.formatting import format_coins
from app.base.storage.accounts import WalletAccount
from app.base.text import clean
from app.run.advice import describe_barred, get_advice
from app.run.contracts.contracts import get_library
from app.run.payments.fee_estimates import compute_fees
from app.run.payments.payment import FAUCET_AMOUNT
from app.terminal.wallet_dialogs.holders import get_holders, write_account
from app.terminal.wallet_dialogs.program import WalletProgram
from app.views.contracts.cards.answers import Answers
from app.views.contracts.cards.cast import Cast
from app.views.contracts.cards.model import Card, Step
from app.views.contracts.cards.plan import Plan, TooLarge, build_plan
from app.views.contracts.cards.progress import Progress
from chain.errors import ChainroomError, InvalidTransaction
from chain.ledger.multisig import Policy, get_address
from chain.units import Address

_ANY_KEY: Final = bytes(range(32))
"""Signs nothing. It stands for the user in a rehearsal, so that no account is made for one."""


class Proposed(NamedTuple):
    """A plan, and who signs and funds it."""

    plan: Plan
    signer: str
    faucet_amount: int = 0
    """What the faucet sends first."""


def build_cast(app: WalletProgram, you: Address | None = None) -> Cast:
    """Return the people of the run. By default, the user is the selected account."""
    account = app.wallets.account
    return Cast(app.run_shown, get_holders(app, app.world), you or (account.address if account else None))


def rehearse(app: WalletProgram, card: Card, texts: Mapping[str, str]) -> None:
    """Try a form's input without an account. Raises ChainroomError."""
    steps = card.list_steps(Answers(texts, build_cast(app, get_address(_ANY_KEY))))
    _count_faucet_coins(app, _plan(app, steps, _ANY_KEY, {}))


def fits_blocks(app: WalletProgram, card: Card) -> bool:
    """Return whether a card fits. Its prefilled form is rehearsed if the size of the code leaves a doubt."""
    if get_library().find_misfit(card.name, app.ledger.gas_limit) is None:
        return True
    try:
        rehearse(app, card, {question.name: question.value for question in card.list_questions(build_cast(app))})
    except ChainroomError as error:  # the form reports all others
        return not isinstance(error, TooLarge)
    return True


def propose(
    app: WalletProgram, card: Card, texts: Mapping[str, str], account: WalletAccount, progress: Progress | None
) -> Proposed:
    """Plan a setup, or with its ``progress`` the steps that are not done yet. Raises ChainroomError."""
    authority = _check_account(app, account)
    steps = card.list_steps(Answers(texts, build_cast(app, account.address)))
    if progress is not None:
        steps = [step for step, old in zip(steps, progress.steps, strict=True) if old.state != "done"]
    plan = _plan(app, steps, authority, progress.deployed if progress else {})
    for planned in plan.planned:
        app.wallets.check_action(planned.transaction.action)
    signer = f"{clean(account.label, 40)}  {write_account(account, app.ledger)}"
    return Proposed(plan, signer, _count_faucet_coins(app, plan))


def _check_account(app: WalletProgram, account: WalletAccount) -> bytes | Policy:
    """Return what signs for an account. Raises ChainroomError if it can't send a setup."""
    payments = app.payments
    if account.authority is None or app.wallets.get_signer(account) is None:
        way = f"Select another account in the Wallet: press esc, then {name_key('go.wallet')}."
        raise ChainroomError(f"This wallet can't sign alone for {clean(account.label, 40)}. {way}")
    if hindrance := payments.find_hindrance(account):
        raise ChainroomError(hindrance)
    head = payments.world.view(payments.node).get_head()
    try:
        payments.world.access.check_sender(account.address, head.height + 1)
    except InvalidTransaction as error:
        raise ChainroomError(f"{describe_barred(account.label)} {get_advice(error.rule)}") from None
    return account.authority


def _plan(
    app: WalletProgram, steps: Sequence[Step], authority: bytes | Policy, deployed: Mapping[str, Address]
) -> Plan:
    payments = app.payments
    _, normal, _ = compute_fees(payments.world, payments.node, payments.session.cursor_us, 0)
    nonce = payments.compute_balance(get_address(authority)).next_nonce
    return build_plan(
        payments.session, payments.node, steps, authority=authority, nonce=nonce, price=normal, deployed=deployed
    )


def _count_faucet_coins(app: WalletProgram, plan: Plan) -> int:
    """Return what the faucet must send. Raises ChainroomError if even that is too little."""
    balance = app.payments.compute_balance(plan.sender)
    expected = balance.spendable + balance.incoming
    gift = FAUCET_AMOUNT * app.ledger.gwei
    if plan.max_cost > expected + gift:
        cost, has, more = (format_coins(amount, app.ledger, 2) for amount in (plan.max_cost, expected, gift))
        raise ChainroomError(f"With its fees, this may cost {cost}. You have {has}, and the faucet adds only {more}.")
    return gift if plan.max_cost > expected else 0
