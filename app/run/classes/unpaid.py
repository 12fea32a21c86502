"""The payments that a class's move to a larger network has left behind (growing.py).

Each has a bookmark at the time when it was first sent, so it stays with the run, and going back before it undoes it.
Whether it is still unpaid follows from the chain.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Final

from app.run.blocks.heads import get_canonical
from app.run.blocks.index import BEFORE, get_index
from app.run.payments.repeating import can_pay, find_informed, is_alive, is_nonce_used
from app.run.session import Session
from chain.errors import ChainroomError
from chain.ledger.transaction import SignedTransaction, decode_transaction, encode_transaction
from chain.replay import Bookmark
from chain.simulation.commands import SubmitTransaction
from chain.simulation.world import World
from chain.units import Hash, TimeUs

_KEY: Final = "unpaid"


def build_reminder(sent_us: TimeUs, command: SubmitTransaction) -> Bookmark:
    """Return the bookmark for a payment that is left behind."""
    return Bookmark(
        sent_us, "On the smaller network, a payment was sent here.", values={_KEY: command.transaction.hex()}
    )


def _iter_reminded(bookmarks: Iterable[Bookmark]) -> Iterator[SignedTransaction]:
    for bookmark in bookmarks:
        if _KEY in bookmark.values:
            with suppress(ValueError, ChainroomError):  # the save has been edited
                yield decode_transaction(bytes.fromhex(str(bookmark.values[_KEY])))


def _read_purpose(signed: SignedTransaction) -> object:
    """Return what a transaction has in common with one that its sender makes to replace it."""
    action = signed.transaction.action
    return [(payment.recipient, payment.amount) for payment in action.get_payments()] or action


def list_unpaid(session: Session) -> list[SignedTransaction]:
    """Return those that are neither in the chain nor on their way, and that their senders haven't made anew."""
    world = session.simulation.world
    reminded = {signed.id: signed for signed in _iter_reminded(session.bookmarks)}
    first_nonces: dict[bytes, int] = {}
    claimed = set(reminded)
    unpaid = []
    for signed in sorted(reminded.values(), key=lambda signed: signed.transaction.nonce):
        record = world.transactions.get(signed.id)
        if record is not None and is_alive(world, record):
            continue
        first_nonce = first_nonces.setdefault(signed.sender, signed.transaction.nonce)
        if (anew := _find_made_anew(world, signed, first_nonce, claimed)) is None:
            unpaid.append(signed)
        else:
            claimed.add(anew)
    return unpaid


def _find_made_anew(world: World, signed: SignedTransaction, first_nonce: int, claimed: set[Hash]) -> Hash | None:
    for record in get_index(world).list_sent_from(signed.sender, first_nonce, world.now_us, BEFORE):
        is_same = record.signed.id not in claimed and _read_purpose(record.signed) == _read_purpose(signed)
        if is_same and is_alive(world, record):
            return record.signed.id
    return None


def can_repeat(world: World, signed: SignedTransaction) -> bool:
    """Return whether an unpaid payment can still be sent as it was signed."""
    is_known = world.transactions.get(signed.id) is not None
    return not is_known and not is_nonce_used(world, signed, get_canonical(world, world.now_us))


def repeat_unpaid(session: Session) -> None:
    """Send those whose senders can pay now. The session must be at work."""
    world = session.simulation.world
    for signed in list_unpaid(session):
        node = find_informed(world, 0)
        if can_pay(world, node, signed):
            with suppress(ChainroomError):  # it is tried again after the next block
                session.submit(SubmitTransaction(node, encode_transaction(signed)))
