"""Forgeries must be refused. Honest nodes send none, so a missing check would otherwise never show."""

from collections.abc import Callable
from functools import partial
from typing import Any, Final

from msgspec.structs import replace

from chain.consensus.block_tree import BlockRecord
from chain.errors import ChainroomError
from chain.lab.chaos.audits.base import Audit
from chain.lab.chaos.transactions import GAS_LIMIT, STRANGER, LockedPayer, Payer
from chain.lab.chaos.violation import Violation
from chain.ledger.actions import Transfer
from chain.ledger.block import Block, compute_transactions_root
from chain.ledger.execution import execute, execute_block
from chain.ledger.state_changes import StateChanges
from chain.ledger.transaction import SignedTransaction
from chain.simulation.world import World

COMMITMENTS: Final = (
    "height",
    "state_root",
    "transactions_root",
    "receipts_root",
    "gas_limit",
    "gas_used",
    "base_fee_per_gas",
)
"""The fields of a header that have only one right value."""


def check_forgeries(audit: Audit) -> None:
    """Alter transactions, blocks and messages of a run, and offer them to its ledger and its rules."""
    world = audit.world
    rules = world.consensus.rules
    _forge_transactions(world)
    _forge_policies(world)
    for block in (world.tree.records[:2][-1], world.tree.records[-1]):
        if block.parent is not None:
            _forge_header(world, block.parent, block)
            for flaw, forged in audit.iter_forgeries(block.parent, block):
                _expect_refusal(f"a block with {flaw}", partial(rules.check, block.parent.state, forged))
    latest = {type(record.message).__name__: record for record in world.messages.records.values()}
    for name, record in latest.items():
        if "signature" in getattr(record.message, "__struct_fields__", ()) and record.message.signature:
            message = replace(record.message, signature=_alter(record.message.signature))
            offer = partial(rules.check_message, world.view(record.origin), message)
            _expect_refusal(f"a message ({name}) with a forged signature", offer)


def _forge_transactions(world: World) -> None:
    ledger = world.ledger
    payer = Payer(world.setup.seed, ledger.parameters)
    head = world.get_canonical()
    state = ledger.state(head.hash)
    context = ledger.build_next_context(head.hash, world.now_us)
    for flaw, body in payer.build_invalid(state.get_account(payer.address), context.base_fee_per_gas).items():
        _expect_refusal(f"a block with {flaw}", partial(execute, state, context, body))


def _forge_policies(world: World) -> None:
    """Spend all that a locked account has: as soon and as cheaply as possible, a moment too soon, and with one key."""
    ledger = world.ledger
    head = world.get_canonical()
    context = ledger.build_next_context(head.hash, world.now_us)
    fee = context.base_fee_per_gas
    payers = [LockedPayer(world.setup.seed, ledger.parameters, world.now_us + wait_us) for wait_us in (0, 1)]
    changes = StateChanges(ledger.state(head.hash))
    for payer in payers:
        changes.credit(payer.address, GAS_LIMIT * fee + 1)
    offer = partial(execute, changes.build_state(), context)
    valid, early = (payer.sign(0, Transfer(STRANGER, 1), max_fee_per_gas=fee) for payer in payers)
    try:
        offer((valid,))
    except ChainroomError as error:
        raise Violation("validity", f"a payment that just keeps the rules is refused: {error}") from None
    first: Any = valid.signature[0]
    forged = {
        "a payment from an account that is still locked": early,
        "one signature where two are needed": SignedTransaction(valid.transaction, (first,)),
        "one signature twice": SignedTransaction(valid.transaction, (first, first)),
        "signatures for another payment": SignedTransaction(valid.transaction, early.signature),
    }
    for flaw, signed in forged.items():
        _expect_refusal(f"a block with {flaw}", partial(offer, (signed,)))
    bodies = [(valid,), (early,), (valid, early), (early, valid), (valid, early, valid), (valid, early, early)]
    if len(set(map(compute_transactions_root, bodies))) < len(bodies):
        raise Violation("validity", "different lists of transactions have the same Merkle root")


def _forge_header(world: World, parent: BlockRecord, block: BlockRecord) -> None:
    ledger = world.ledger
    context = ledger.build_next_context(parent.hash, world.now_us)
    header = block.block.header
    offer = partial(
        execute_block,
        parent.block.header,
        ledger.state(parent.hash),
        parameters=ledger.get_parameters(header.gas_limit),
        rewards=ledger.execution(block.hash).rewards,
        get_ancestor_hash=context.get_ancestor_hash,
    )
    try:
        offer(block.block)
    except ChainroomError as error:
        if ledger.parameters.is_for_tests:
            return  # its base fee or its parent's state was set by hand
        raise Violation("validity", f"block {block.height} is refused when it is executed again: {error}") from None
    wrong = {name: _alter(getattr(header, name)) for name in COMMITMENTS} | {"time_us": parent.block.header.time_us}
    for name, value in wrong.items():
        forged = Block(replace(header, **{name: value}), block.block.transactions)
        _expect_refusal(f"a block with a wrong {name}", partial(offer, forged))


def _alter(value: Any) -> Any:
    return value + 1 if isinstance(value, int) else bytes([value[0] ^ 1]) + value[1:]


def _expect_refusal(forgery: str, offer: Callable[[], object]) -> None:
    try:
        offer()
    except ChainroomError:
        return
    raise Violation("validity", f"{forgery} is accepted")
