"""Undoing a payment: where to branch so that it was never signed, and what else stays behind in the other future."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from msgspec.structs import replace

from app.base.formatting import plural
from app.run.address_holders import Holders
from app.run.blocks.movements import read_transfer
from app.run.commands.command_counts import join_parts
from app.run.commands.command_words import name_command
from app.run.payments.transaction_view import TransactionViews, find_submission
from app.run.session import FOUND, Session
from chain.ledger.actions import Call, Create, Transfer
from chain.ledger.transaction import SignedTransaction, Transaction, decode_transaction
from chain.simulation.commands import Command, LeaveNode, RequestCoins, SubmitTransaction, TakeNode
from chain.simulation.world import World
from chain.units import Hash, TimeUs

MAX_NAMED: Final = 4
"""Later actions that are named one by one."""
ONLY_HERE: Final = "Only a simulator can undo a payment. In a real wallet, you can cancel one only while it is pending."


class Undoing(NamedTuple):
    """How to undo a payment."""

    signed: SignedTransaction
    """As it was first signed."""
    kept: int
    """How many of the run's commands came before that."""
    at_us: TimeUs


def _iter_signed(session: Session) -> Iterator[tuple[int, SignedTransaction]]:
    for index, entry in enumerate(session.simulation.log):
        if isinstance(entry.command, SubmitTransaction):
            yield index, decode_transaction(entry.command.transaction)


def _is_version(signed: SignedTransaction, other: SignedTransaction) -> bool:
    """Return whether two transactions are the same, or one speeds the other up or cancels it.

    The nonce alone doesn't tell: each side of a split can have another payment with it.
    """
    if (signed.sender, signed.transaction.nonce) != (other.sender, other.transaction.nonce):
        return False
    if signed.sender in (signed.transaction.action.recipient, other.transaction.action.recipient):
        return True
    smaller, larger = sorted((signed.transaction, other.transaction), key=lambda version: version.action.amount)
    return smaller.action == larger.action or _has_fee_deducted(smaller, larger)


def _has_fee_deducted(faster: Transaction, original: Transaction) -> bool:
    """Return whether a payment is another one, less its higher fee, as when all coins of an account are sped up."""
    whole = original.action.amount
    if not isinstance(faster.action, Transfer) or replace(faster.action, amount=whole) != original.action:
        return False
    return whole - faster.action.amount <= faster.gas_limit * faster.max_fee_per_gas


def find_undoing(session: Session, transaction: Hash) -> Undoing | None:
    """Return how to undo a transaction, or None if nobody has signed it by hand."""
    given = list(_iter_signed(session))
    wanted = next((signed for _, signed in given if signed.id == transaction), None)
    if wanted is None:
        return None
    accepted = session.simulation.world.transactions
    versions = ((index, signed) for index, signed in given if _is_version(signed, wanted))
    index, first = next(version for version in versions if version[1] is wanted or accepted.get(version[1].id))
    return Undoing(first, index, session.simulation.log[index].time_us)


def find_latest_signed(session: Session, senders: frozenset[bytes]) -> Hash | None:
    """Return the last transaction that one of some accounts has signed up to the cursor."""
    log = session.simulation.log
    given = reversed(list(_iter_signed(session)))
    own = (signed.id for index, signed in given if signed.sender in senders and log[index].time_us <= session.cursor_us)
    return next(own, None)


def name_undone_payment(undoing: Undoing, holders: Holders) -> str:
    """Return ``the payment to Omar``, also for tokens."""
    action = undoing.signed.transaction.action
    transfer = read_transfer(action)
    if transfer is None and isinstance(action, Call | Create):
        contract = holders.describe_contract(action)
        return f"the call to {contract}" if isinstance(action, Call) else f"the deployment of {contract}"
    first, *others = (transfer,) if transfer else action.get_payments() or (None,)
    if first is None:
        return "the transaction"
    more = f" and {plural(len(others), 'other')}" if others else ""
    return f"the payment to {holders.describe(first.recipient)}{more}"


def list_left_behind(session: Session, undoing: Undoing, scheduled: int, holders: Holders | None = None) -> list[str]:
    """Return what else only the present future would have. ``scheduled`` counts the payments that wait in it."""
    world = session.simulation.world
    log = session.simulation.log if session.replay is None else session.replay.document.commands
    later = [entry.command for entry in log[undoing.kept :] if not _is_payment(entry.command, undoing)]
    students = {entry.command.address for entry in log if isinstance(entry.command, TakeNode)}
    seated = {entry.command.address for entry in log[: undoing.kept] if isinstance(entry.command, TakeNode)}
    later = _drop_welcome_gifts(later, students - seated)
    if session.is_served:  # the class takes its seats along
        later = [command for command in later if not isinstance(command, TakeNode | LeaveNode)]
    own = [command for command in later if not _is_by_student(command, students)]
    lines = [_name_later(world, command, holders) for command in own[:MAX_NAMED]]
    bookmarks = [mark for mark in session.bookmarks if mark.time_us > undoing.at_us and FOUND not in mark.values]
    counts = {
        "more action": len(own) - len(lines),
        "scheduled payment": scheduled,
        "bookmark": len(bookmarks),
    }
    if others := [plural(number, noun) for noun, number in counts.items() if number]:
        lines.append(join_parts(others))
    if by_students := len(later) - len(own):
        lines.append(f"{plural(by_students, 'later action')} by your students")
    return lines


def _name_later(world: World, command: Command, holders: Holders | None) -> str:
    """Return a command's name. A transaction that pays nobody must not read like a payment."""
    name = name_command(world, command, holders=holders)
    if not isinstance(command, SubmitTransaction):
        return name
    submission = find_submission(world, decode_transaction(command.transaction).id, world.now_us)
    if submission is None:  # a replay hasn't reached it yet
        return name
    view = TransactionViews(world, world.now_us, submission.origin).get(submission)
    if view.cancelled is not None:
        name = "Cancel a payment"
    return f"{name} ({view.state})" if view.is_void or view.has_failed else name


def _drop_welcome_gifts(commands: list[Command], newcomers: set[bytes]) -> list[Command]:
    """Return the commands without the first coins of some students, which are a part of joining."""
    others = []
    waiting = set(newcomers)
    for command in commands:
        if isinstance(command, RequestCoins) and command.address in waiting:
            waiting.remove(command.address)
        else:
            others.append(command)
    return others


def _is_payment(command: Command, undoing: Undoing) -> bool:
    if not isinstance(command, SubmitTransaction):
        return False
    return _is_version(decode_transaction(command.transaction), undoing.signed)


def _is_by_student(command: Command, students: set[bytes]) -> bool:
    if isinstance(command, SubmitTransaction):
        return decode_transaction(command.transaction).sender in students
    return isinstance(command, TakeNode | LeaveNode)
