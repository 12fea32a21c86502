"""What became of the user's payments in two runs that were given the same commands.

A payment that isn't final yet is followed in a copy of its run. Runs are deterministic, so that is what will happen
unless the user does something else.
"""

from collections import Counter
from collections.abc import Generator, Iterator
from typing import Final, NamedTuple

from app.run.switching import PATIENCE_BLOCKS, advance, get_patience_us
from app.run.transaction_view import State, TransactionViews
from app.run.transaction_words import describe_reason
from chain.ledger.actions import Action, Transfer
from chain.ledger.transaction import decode_transaction
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.facts import is_never_final
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NEVER, Address, Hash, TimeUs

MAX_PAYMENTS: Final = 20
"""Only the latest ones are compared."""
PaymentKey = tuple[bytes, int, int]
"""What identifies a payment in both runs: sender and nonce, or for the faucet recipient and amount, and how many
such payments came before it. The hash would not, because the fees may differ."""


class PaymentCourse(NamedTuple):
    """What happened to a payment in one run."""

    id: Hash
    action: Action
    is_from_faucet: bool
    sent_us: TimeUs
    state: State
    reason: str = ""
    """Why no block has it."""
    height: int = 0
    included_us: int = NEVER
    final_us: int = NEVER


class RunCourse(NamedTuple):
    """A run's canonical blocks up to now, and the user's payments in it."""

    protocol: str
    now_us: TimeUs
    blocks_us: tuple[TimeUs, ...]
    final_height: int
    payments: dict[PaymentKey, PaymentCourse]


def follow_payments(simulation: Simulation) -> Generator[None, None, RunCourse]:
    """Return the course of a run's payments. Pauses every few milliseconds."""
    world = simulation.world
    blocks = list(world.tree.iter_branch(world.get_canonical()))[-2::-1]
    ahead = simulation.copy()
    patience_us = get_patience_us(ahead)
    payments = _read_payments(ahead.world)
    while ahead.now_us < simulation.now_us + patience_us and _is_open(ahead.world, payments):
        yield from advance(ahead, ahead.now_us + patience_us // PATIENCE_BLOCKS)
        payments = _read_payments(ahead.world)
        yield
    return RunCourse(
        protocol=world.consensus.name,
        now_us=simulation.now_us,
        blocks_us=tuple(block.published_us for block in blocks),
        final_height=0 if is_never_final(world) else world.get_finalized().height,
        payments=payments,
    )


def _is_open(world: World, payments: dict[PaymentKey, PaymentCourse]) -> bool:
    """Return whether more will happen to a payment."""
    for course in payments.values():
        is_unsure = course.included_us < NEVER <= course.final_us and not is_never_final(world)
        if is_unsure or course.state in ("pending", "queued"):
            return True
    return False


def _iter_sent(world: World) -> Iterator[tuple[PaymentKey, PaymentCourse]]:
    """Yield the payments that commands have sent, as they were when their node had checked them."""
    seen = Counter[tuple[bytes, int]]()
    for index, command in world.history.commands.items():
        action: Action
        if isinstance(command, RequestCoins):
            action = Transfer(Address(command.address), command.amount)
            name = command.address, command.amount
        elif isinstance(command, SubmitTransaction):
            signed = decode_transaction(command.transaction)
            action = signed.transaction.action
            name = signed.sender, signed.transaction.nonce
        else:
            continue
        event = world.history.records[index + 1]
        state: State = "pending" if event.kind == "transaction" else "refused"
        course = PaymentCourse(
            id=Hash(event.subject),
            action=action,
            is_from_faucet=isinstance(command, RequestCoins),
            sent_us=event.time_us,
            state=state,
            reason=event.reason,
        )
        yield (*name, seen[name]), course
        seen[name] += 1


def _read_payments(world: World) -> dict[PaymentKey, PaymentCourse]:
    views = TransactionViews(world, world.now_us)
    payments = {}
    for key, sent in list(_iter_sent(world))[-2 * MAX_PAYMENTS :]:  # the other run may have fewer
        record = world.transactions.get(sent.id)
        course = sent
        if sent.state != "refused" and record is not None:
            view = views.get(record)
            course = course._replace(state=view.state, reason=describe_reason(view.trouble, world))
            if view.block is not None:
                course = course._replace(height=view.block.height, included_us=view.block.published_us)
            if view.final_us is not None:
                course = course._replace(final_us=view.final_us)
        payments[key] = course
    return payments
