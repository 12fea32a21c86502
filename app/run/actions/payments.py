"""The actions of lessons that send payments, honest or not: ``pay``, ``replay`` and ``bids``.

They only sign and submit. Whether a payment is valid is for the nodes to say.
"""

import re
from collections.abc import Callable, Mapping
from typing import Final

from msgspec.structs import replace

from app.base.formatting import read_amount
from app.run.actions.accounts import (
    LEARNER,
    SHARED,
    LessonAccount,
    build_personal_account,
    find_key,
    read_lesson_account,
    sign_with,
)
from app.run.actions.roles import check_is_free
from app.run.payments.fee_estimates import compute_fees
from app.run.payments.transaction_view import TransactionViews
from chain.errors import InvalidInput
from chain.ledger.actions import Action, Transfer
from chain.ledger.fees import compute_fee_cap, compute_intrinsic_gas
from chain.ledger.transaction import SignedTransaction, encode_transaction
from chain.simulation.commands import Command, SubmitTransaction
from chain.simulation.double_spend_attack import get_people
from chain.simulation.world import World
from chain.units import Address, NodeId

_OPTION: Final = r" (?:from \S+|(?:tip|cap|nonce) [0-9]{1,9}|via n[0-9]{1,5})"
PAY: Final = rf"pay (\S+) to (\S+)((?:{_OPTION})*)(?: by ([\w ]+))?"
REPLAY: Final = r"replay (\S+)((?: (?:to \S+|amount \S+|nonce [0-9]{1,9}|via n[0-9]{1,5}))*)"
BIDS: Final = r"bids((?: [0-9]{1,6})+)"
BID_CAP_FACTOR: Final = 10
"""Bidders accept this many times the present base fee, so that a rush doesn't price them out."""
FindAddress = Callable[[World, str], Address]


def build_payment(world: World, recipient: Address, amount: str, options: str, keys: str) -> Command:
    """Return the command for ``pay 5 to Ana from Omar tip 80 cap 3000 nonce 1 via n03 by Omar``."""
    chosen = _read_options(options)
    is_shared = re.fullmatch(r"[1-3] [1-3]", keys) is not None
    account = _read_sender(world, chosen.get("from", SHARED if is_shared else LEARNER))
    signing = [find_key(world, account, name) for name in keys.split()] or [*account.keys.values()]
    transfer = Transfer(recipient, read_amount(amount, world.setup.ledger))
    return _submit(world, account, transfer, chosen, signing)


def build_replay(world: World, name: str, options: str, find_address: FindAddress) -> Command:
    """Return the command that sends an account's latest payment again: with some fields changed, but not re-signed."""
    sender = read_lesson_account(world, name).address
    sent = (record.signed for record in reversed(world.transactions.records) if record.signed.sender == sender)
    signed = next(sent, None)
    if signed is None or not isinstance(transfer := signed.transaction.action, Transfer):
        raise InvalidInput("replay", name, "an account whose latest transaction is a payment")
    chosen = _read_options(options)
    if "amount" in chosen:
        transfer = replace(transfer, amount=read_amount(chosen["amount"], world.setup.ledger))
    if "to" in chosen:
        transfer = replace(transfer, recipient=find_address(world, chosen["to"]))
    changed = replace(signed.transaction, action=transfer, nonce=int(chosen.get("nonce", signed.transaction.nonce)))
    return SubmitTransaction(
        _read_node(world, chosen), encode_transaction(SignedTransaction(changed, signed.signature))
    )


def build_bids(world: World, tips: str) -> list[Command]:
    """Return a payment for each tip. Each is from a person who hasn't paid yet, so that none waits for another."""
    views = TransactionViews(world, world.now_us, NodeId(0))
    others = get_people(world)[:-1]
    idle = (person for person in reversed(others) if not views.get_next_nonce(person.address))
    base_fee = world.ledger.next_base_fee(world.get_canonical(world.now_us).hash) // world.setup.ledger.price_step
    commands = []
    for tip in tips.split():
        person = next(idle, None)
        if person is None:
            raise InvalidInput("bids", tips.strip(), "no more than there are people who haven't paid yet")
        account = build_personal_account(person)
        transfer = Transfer(others[len(others) // 2].address, world.setup.ledger.coin)
        fees = {"tip": tip, "cap": str(BID_CAP_FACTOR * base_fee + int(tip))}
        commands.append(_submit(world, account, transfer, fees, [*account.keys.values()]))
    return commands


def build_transaction_from(world: World, name: str, action: Action, tip: str = "", nonce: int | None = None) -> Command:
    """Return the command in which an account deploys or calls a contract."""
    account = _read_sender(world, name)
    options = {"tip": tip} if tip else {}
    if nonce is not None:
        options["nonce"] = str(nonce)
    return _submit(world, account, action, options, [*account.keys.values()], gas=world.setup.ledger.gas_limit // 2)


def _read_sender(world: World, name: str) -> LessonAccount:
    check_is_free(world, name)
    return read_lesson_account(world, name)


def _read_options(text: str) -> dict[str, str]:
    words = text.split()
    return dict(zip(words[::2], words[1::2], strict=True))


def _read_node(world: World, options: Mapping[str, str]) -> NodeId:
    node = int(options.get("via", "n00").removeprefix("n"))
    if node >= world.node_count:
        raise InvalidInput("via", options["via"], "a node of this run", is_key=True)
    return NodeId(node)


def _submit(
    world: World, account: LessonAccount, action: Action, options: Mapping[str, str], keys: list[bytes], gas: int = 0
) -> Command:
    """Sign with the normal fee and the next nonce, unless the options give others."""
    node = _read_node(world, options)
    step = world.setup.ledger.price_step
    fee = compute_fees(world, node, world.now_us, gas or compute_intrinsic_gas(action, account.authority))[1]
    if "tip" in options:
        tip = int(options["tip"]) * step
        fee = replace(fee, tip_per_gas=tip, max_fee_per_gas=compute_fee_cap(fee.base_fee_per_gas, tip))
    if "cap" in options:
        fee = replace(fee, max_fee_per_gas=int(options["cap"]) * step)
    next_nonce = TransactionViews(world, world.now_us, node).get_next_nonce(account.address)
    transaction = fee.build_transaction(world, account.authority, int(options.get("nonce", next_nonce)), action)
    return SubmitTransaction(node, encode_transaction(sign_with(transaction, keys)))
