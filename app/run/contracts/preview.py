"""Executes an unsigned transaction on a copy of the state, to say what it would do and what to beware of.

Reviews, the command line, phones and lessons all use it. The state may still change before a block includes it.
"""

from collections import Counter
from collections.abc import Collection, Iterator
from typing import Final

from app.base.formatting import format_amount
from app.base.text import clean
from app.run.address_holders import Holders
from app.run.blocks.movements import read_token_movement, read_transfer
from app.run.contracts.approvals import describe_approval
from app.run.contracts.failures import describe_failure
from app.run.contracts.shortfall_words import advise_on_shortfall, explain_shortfall
from app.run.contracts.shortfalls import find_shortfall
from app.run.payments.effects import Effects, Flow
from app.run.payments.signing_warnings import Preview, find_acquaintances, find_warnings
from app.run.payments.token_approvals import NOBODY, read_approval
from app.run.payments.token_units import distinguish_from_coin
from app.run.payments.tokens import Token, TokenReader
from chain.consensus.block_tree import BlockRecord
from chain.contracts.abi import Abi
from chain.contracts.evm.host import Host
from chain.contracts.evm.journal import get_delegate
from chain.contracts.evm.message import Log, Message
from chain.contracts.evm.transaction import execute_message
from chain.contracts.tracer import trace_message
from chain.errors import InvalidTransaction
from chain.ledger.actions import Action, Call, Create, Transfer
from chain.ledger.transaction import Transaction
from chain.simulation.world import World
from chain.units import COIN_SYMBOL, Address, NodeId, TimeUs

MAX_QUERIED_TOKENS: Final = 8
"""Contracts whose balances are compared, in case they move tokens without a log."""


def build_preview(
    world: World,
    node: NodeId,
    at_us: TimeUs,
    transaction: Transaction,
    *,
    sender: Address,
    holders: Holders,
    accounts: Collection[Address] = (),
    coin_unit: str = COIN_SYMBOL,
    known_tokens: Collection[Token] = (),
) -> Preview:
    """Return effects and warnings, as a node sees the chain. ``accounts`` are the other accounts of the user."""
    action = transaction.action
    head = world.view(node, at_us).get_head()
    runs_code = transaction.is_ethereum or not isinstance(action, Transfer)
    gas = transaction.gas_limit if runs_code else None
    effects = compute_effects(
        world, head, sender, action, gas=gas, at_us=at_us, coin_unit=coin_unit, known_tokens=known_tokens
    )
    own = {sender, *accounts}
    details: tuple[str, ...] = ()
    if effects.failure and isinstance(action, Call | Create):
        state = world.ledger.open_next(head.hash, max(at_us, head.block.header.time_us + 1))
        trace = trace_message(*state, _build_message(sender, action, transaction.gas_limit))
        if shortfall := find_shortfall(trace):
            details = (*explain_shortfall(shortfall, holders), *advise_on_shortfall(shortfall, holders))
    known = find_acquaintances(world, own, at_us)
    warnings = find_warnings(action, effects, known, own, holders, failure_details=details)
    sentences = effects.describe(holders.describe)
    if not sentences and isinstance(action, Call | Create):
        sentences = ("You pay only the fee and receive no coins or tokens.",)
    elif not sentences and action.amount and not effects.failure:
        sentences = ("You pay yourself, so only the fee leaves the account.",)
    return Preview(sentences, warnings, effects.gas_used)


def compute_effects(
    world: World,
    head: BlockRecord,
    sender: Address,
    action: Action,
    *,
    gas: int | None,
    at_us: int = 0,
    coin_unit: str = COIN_SYMBOL,
    known_tokens: Collection[Token] = (),
) -> Effects:
    """Return what an action would do to its sender after a block. Without ``gas``, no code runs."""

    def write_coins(amount: int) -> str:
        return f"{format_amount(amount, world.setup.ledger)} {coin_unit}"

    kept = sum(payment.amount for payment in action.get_payments() if payment.recipient == sender)
    spent = action.amount - kept
    paid = (Flow(write_coins(spent), True, _find_receiver(action, sender)),) if spent else ()
    keepers = _find_paid_contracts(world, head, action)
    if gas is None or not isinstance(action, Call | Create | Transfer):
        return Effects(paid, keepers=keepers)
    time_us = max(at_us, head.block.header.time_us + 1)
    before = TokenReader(*world.ledger.open_next(head.hash, time_us))
    after = TokenReader(*world.ledger.open_next(head.hash, time_us), known_tokens)
    message = _build_message(sender, action, gas)
    if message.target is not None and not before.host.get_code(message.target):
        return Effects(paid)
    try:
        result = execute_message(after.host, after.context, message)
    except InvalidTransaction:  # no block would include it, and the review gives the node's reason
        return Effects(paid)
    if not result.success:
        reason = clean(describe_failure(result, Abi()), 200).rstrip(".")
        what = "payment" if isinstance(action, Transfer) else "call"
        return Effects(failure=f"The {what} will fail: {reason}.", gas_used=result.gas_used)
    received = _get_balance(after.host, sender) - _get_balance(before.host, sender) + spent
    coins = (Flow(write_coins(abs(received)), is_outgoing=received < 0),) if received else ()
    contracts = [*filter(None, [message.target or result.created]), *(log.address for log in result.logs)]
    tokens = _iter_token_flows(result.logs, contracts, sender, before=before, after=after)
    approvals = filter(None, (read_approval(log, sender) for log in result.logs))
    permissions = [describe_approval(approval, after) for approval in approvals]
    flows = sorted((*paid, *coins, *tokens), key=lambda flow: not flow.is_outgoing)
    has_news = bool(result.logs) and read_transfer(action) is None  # a token logs every transfer
    is_answered = has_news or any(not flow.is_outgoing for flow in flows)
    return Effects(tuple(flows), tuple(permissions), keepers=() if is_answered else keepers, gas_used=result.gas_used)


def _find_paid_contracts(world: World, head: BlockRecord, action: Action) -> tuple[Address, ...]:
    """Return the recipients of coins or tokens that have code, and no key as an account that delegates has."""
    state = world.ledger.state(head.hash)
    payments = filter(None, (*action.get_payments(), read_transfer(action)))
    codes = {payment.recipient: state.get_code(payment.recipient) for payment in payments}
    return tuple(address for address, code in codes.items() if code and get_delegate(code) is None)


def _find_receiver(action: Action, sender: Address) -> Address | None:
    if isinstance(action, Call):
        return action.contract
    receivers = {payment.recipient for payment in action.get_payments()} - {sender}
    return receivers.pop() if len(receivers) == 1 else None


def _build_message(sender: Address, action: Call | Create | Transfer, gas: int) -> Message:
    if isinstance(action, Create):
        return Message(sender, None, gas, action.amount, action.code)
    data = action.data if isinstance(action, Call) else b""
    return Message(sender, action.recipient, gas, action.amount, data)


def _get_balance(host: Host, address: Address) -> int:
    account = host.get_account(address)
    return 0 if account is None else account.balance


def _iter_token_flows(
    logs: tuple[Log, ...], contracts: list[Address], owner: Address, *, before: TokenReader, after: TokenReader
) -> Iterator[Flow]:
    """Yield the owner's transfers in the logs, and then the changes of balances that the logs don't explain."""
    logged = Counter[Address]()
    for log in logs:
        movement = read_token_movement(log)
        if movement is None:
            continue
        source, receiver, amount, _, item = movement
        if (source == owner) == (receiver == owner):
            continue
        token = distinguish_from_coin(after.read_token(log.address))
        is_item = item is not None
        what = f"{token.format_whole(amount)} {token.unit}"
        if is_item:
            what = f"{token.unit} #{item}"
        logged[log.address] += -amount if source == owner else amount
        yield Flow(what, source == owner, None if receiver in (owner, NOBODY) else receiver, is_item=is_item)
    for contract in list(dict.fromkeys(contracts))[:MAX_QUERIED_TOKENS]:
        token = distinguish_from_coin(after.read_token(contract))
        old, new = (reader.read_number(contract, "balanceOf(address)", owner) or 0 for reader in (before, after))
        if token.title and (rest := new - old - logged[contract]):
            yield Flow(f"{token.format_whole(abs(rest))} {token.unit}", is_outgoing=rest < 0)
