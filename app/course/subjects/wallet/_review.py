"""The sheet of a wallet: the Wallet screen's preview of what the learner is about to sign."""

from collections.abc import Mapping, Sequence
from typing import Final

from app.base.formatting import format_amount, group_address
from app.course.measurements.scams import measure_tokens
from app.course.subjects.subject import Moment
from app.course.subjects.wallet._holdings import COINS, DECIMALS, Holdings
from app.figures.wallet import AddressLine, Bar, Caution, Review
from app.run.actions.accounts import LEARNER, read_lesson_account
from app.run.actions.language import NODE, build_own_action
from app.run.contracts.preview import build_preview
from app.run.lookalikes import split_difference
from app.run.payments.fee_estimates import compute_fees
from app.run.payments.signing_warnings import SigningWarning, find_party, is_approval
from app.run.payments.tokens import get_token
from chain.contracts.library import load_artifact
from chain.errors import InvalidInput
from chain.ledger.actions import Action, Call, Transfer
from chain.ledger.fees import compute_intrinsic_gas
from chain.units import Address

SIGN: Final = "sign"
REJECT: Final = "reject"
"""The ids of the sheet's buttons."""


def get_action(moment: Moment, text: str) -> Action:
    """Return what the learner would sign for a payment or a call. Raises InvalidInput."""
    return moment.remember(("action", text), lambda: build_own_action(moment.world, text))


def build_review(
    holdings: Holdings, actions: Sequence[Action], known: Mapping[str, Address], *, warns: bool = True
) -> Review:
    """Return the sheet for some actions. ``known`` has addresses to compare, by where the learner has them from."""
    world = holdings.probe.world
    at_us = holdings.probe.at_us
    authority = read_lesson_account(world, LEARNER).authority
    effects: list[str] = []
    warnings: list[SigningWarning] = []
    paid = 0
    fees = 0
    for action in actions:
        is_payment = isinstance(action, Transfer)
        gas = compute_intrinsic_gas(action, authority) if is_payment else world.setup.ledger.gas_limit // 2
        fee = compute_fees(world, NODE, at_us, gas)[1]
        transaction = fee.build_transaction(world, authority, 0, action)
        preview = build_preview(
            world, NODE, at_us, transaction, sender=holdings.address, holders=holdings.holders, coin_unit=COINS
        )
        effects += preview.effects
        warnings += preview.warnings if warns else ()
        if is_payment and action.recipient != holdings.address:
            paid += action.amount
            fees += fee.fee
    return Review(
        effects=tuple(effects),
        balance=_describe_balance(holdings, paid + fees, fees),
        warnings=tuple(map(_build_caution, dict.fromkeys(warnings))),
        addresses=_list_lookalikes(warnings) or _list_addresses(holdings, actions[0], known),
    )


def build_risk(moment: Moment, symbol: str, approval: Action) -> Bar:
    """Return how much of the learner's balance in a token an approval would put within its spender's reach."""
    assert isinstance(approval, Call)
    token = get_token(moment.world, approval.contract, moment.probe.at_us)
    if token is None or token.symbol != symbol:
        raise InvalidInput("at_risk", symbol, "the symbol of the token that the step approves", is_key=True)
    held = moment.remember(("held", symbol), lambda: measure_tokens(moment.start, symbol))
    _, allowed = load_artifact("token").abi.get_function("approve").decode_call(approval.data)
    reached = min(held, allowed / 10**token.decimal_count)
    return Bar("at-risk", f"Your {symbol} at risk", "broken", reached / held if held else 0, f"{reached:g} of {held:g}")


def describe_signing(action: Action) -> str:
    """Return the caption below a sheet."""
    if is_approval(action):
        return "An approval moves no tokens. It sets how many somebody else may take."
    if isinstance(action, Call) and find_party(action) == action.contract:
        return "Your wallet has tried this out on a copy of the ledger."
    return "Once a payment is in the ledger, you can't take it back."


def _build_caution(warning: SigningWarning) -> Caution:
    return Caution(warning.text, warning.is_serious, tags=("look-alike",) if warning.lookalikes else ())


def _describe_balance(holdings: Holdings, cost: int, fees: int) -> str:
    coins = holdings.coins
    if not 0 < cost <= coins:
        return ""
    before, after = (format_amount(amount, holdings.holders.ledger, DECIMALS) for amount in (coins, coins - cost))
    is_fee_visible = fees * 10**DECIMALS >= holdings.holders.ledger.coin
    return f"{before} → {after} with {'the' if is_fee_visible else 'a tiny'} fee"


def _list_lookalikes(warnings: Sequence[SigningWarning]) -> tuple[AddressLine, ...]:
    for this, other in filter(None, (warning.lookalikes for warning in warnings)):
        return AddressLine("this", *split_difference(this, other)), AddressLine("other", *split_difference(other, this))
    return ()


def _list_addresses(holdings: Holdings, action: Action, known: Mapping[str, Address]) -> tuple[AddressLine, ...]:
    """Return the addresses to compare on a sheet. The wallet hasn't seen the known ones, so it marks no difference."""
    party = find_party(action)
    if party is None or (holdings.holders.get(party) and not known):
        return ()
    addresses = (*known.items(), ("request" if known else "address", party))
    return tuple(AddressLine(label, group_address(holdings.holders.write(address))) for label, address in addresses)
