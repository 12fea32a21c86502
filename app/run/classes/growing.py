"""Repeats a run's commands on a larger network.

There, other nodes find the blocks, at other times, so coins may arrive later than they did. A payment therefore waits
until its sender can pay, and a gift of the faucet is requested again if it gets lost. What was refused, replaced or
has expired stays unpaid, since it could take the nonce or the coins of a payment that counted.
"""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.classes.unpaid import build_reminder
from app.run.payments.gifts import GIFT_TRIES, get_settled, is_agreed, is_lost
from app.run.payments.repeating import can_pay, find_block, find_informed, is_accepted, is_alive
from chain.consensus.block_tree import BlockRecord
from chain.errors import ChainroomError
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.node.transaction_records import TransactionRecord
from chain.replay import Bookmark
from chain.simulation.commands import Command, RequestCoins, SubmitTransaction
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import MINUTE, SECOND, Address, Hash, NodeId, Span, TimeUs

PATIENCE_US: Final = 5 * MINUTE
"""How long the larger run goes on past the end without confirming anything. Its network may have stopped."""


@dataclass(eq=False)
class _Payment:
    """A transaction that the smaller network has confirmed, or still could."""

    command: SubmitTransaction
    signed: SignedTransaction
    sent_us: TimeUs
    confirmed_us: TimeUs | None

    @property
    def is_transfer(self) -> bool:
        return bool(self.signed.transaction.action.get_payments())


@dataclass(eq=False)
class _Gift:
    """A request to the faucet, with its latest transaction in the larger run."""

    command: RequestCoins
    is_confirmed: bool
    sent: TransactionRecord | None = None
    tries: int = 0


@dataclass
class _Refusal:
    """A transaction that the smaller network has refused."""

    command: SubmitTransaction
    signed: SignedTransaction


_Step = _Payment | _Gift | _Refusal | Command


def _read_payment(world: World, command: SubmitTransaction, sent_us: TimeUs) -> _Payment | _Refusal | None:
    signed = decode_transaction(command.transaction)
    record = world.transactions.get(signed.id)
    if record is None or record.submitted_us != sent_us:
        return _Refusal(command, signed)
    if not is_alive(world, record):
        return None
    block = find_block(world, signed.id)
    return _Payment(command, signed, sent_us, None if block is None else block.published_us)


def _claim_gift(world: World, command: RequestCoins, sent_us: TimeUs, claimed: set[Hash]) -> TransactionRecord | None:
    """Return the faucet's transaction for a request. While the clock is paused, several have the same time."""
    for record in get_index(world).get_payments(Address(command.address), sent_us, TimeUs(sent_us - 1)):
        if record.signed.sender == world.faucet.address and record.signed.id not in claimed:
            claimed.add(record.signed.id)
            return record
    return None


def _iter_steps(run: Simulation) -> Iterator[tuple[TimeUs, _Step]]:
    """Yield what has to be repeated. A lost gift is left out if a later request has made up for it."""
    world = run.world
    last_requests = {entry.command.address: entry for entry in run.log if isinstance(entry.command, RequestCoins)}
    claimed = set[Hash]()
    for entry in run.log:
        command = entry.command
        if isinstance(command, SubmitTransaction):
            if (payment := _read_payment(world, command, entry.time_us)) is not None:
                yield entry.time_us, payment
        elif isinstance(command, RequestCoins):
            sent = _claim_gift(world, command, entry.time_us, claimed)
            if sent is not None and is_alive(world, sent):
                yield entry.time_us, _Gift(command, is_confirmed=find_block(world, sent.signed.id) is not None)
            elif entry is last_requests[command.address]:
                yield entry.time_us, _Gift(command, is_confirmed=False)
        else:
            yield entry.time_us, command


class Regrowth:
    """Brings a new, larger run to where a smaller one is."""

    def __init__(self, smaller: Simulation, larger: Simulation) -> None:
        """Read the smaller run, which may then go on while another thread calls ``repeat_all``."""
        self._steps = [*_iter_steps(smaller)]
        self._end_us = smaller.now_us
        self._larger = larger
        self._world = larger.world
        self._payments: list[_Payment] = []
        self._waiting: list[_Payment] = []
        self._gifts: list[_Gift] = []
        self._head: BlockRecord | None = None

    def repeat_all(self) -> list[Bookmark]:
        """Repeat the commands. Return a reminder for each payment that is left behind (unpaid.py)."""
        for time_us, step in self._steps:
            self._run_until(time_us)
            self._take(step)
        self._run_until(self._end_us)
        self._catch_up()
        behind = (payment for payment in self._payments if payment in self._waiting or self._is_missing(payment))
        return [build_reminder(payment.sent_us, payment.command) for payment in behind]

    def _take(self, step: _Step) -> None:
        match step:
            case _Payment():
                self._payments.append(step)
                if not self._send(step):
                    self._waiting.append(step)
            case _Gift():
                self._gifts.append(step)
                self._request(step)
            case _Refusal():  # a lesson's goal may be one
                if not is_accepted(self._world, NodeId(step.command.node), step.signed):
                    self._larger.submit(step.command)
            case _:
                with suppress(ChainroomError):  # it may not fit this network
                    self._larger.submit(step)

    def _run_until(self, end_us: int) -> None:
        """Advance the clock, and send what each new block has made possible."""
        while self._larger.now_us < end_us:
            self._larger.run_until(Span(min(end_us, self._larger.now_us + SECOND)))
            head = get_canonical(self._world, self._world.now_us)
            if head is not self._head:
                self._head = head
                self._repeat_gifts()
                self._waiting = [payment for payment in self._waiting if not self._send(payment)]

    def _catch_up(self) -> None:
        """Go on past the end until all that was confirmed is so again, as far as it is under way."""
        least_missing = self._count_missing()
        end_us = self._larger.now_us + PATIENCE_US
        while least_missing and self._larger.now_us < end_us and self._is_under_way():
            self._run_until(self._larger.now_us + SECOND)
            if (missing := self._count_missing()) < least_missing:
                least_missing = missing
                end_us = self._larger.now_us + PATIENCE_US

    def _is_missing(self, payment: _Payment) -> bool:
        return payment.confirmed_us is not None and find_block(self._world, payment.signed.id) is None

    def _has_arrived(self, gift: _Gift) -> bool:
        return gift.sent is not None and find_block(self._world, gift.sent.signed.id) is not None

    def _count_missing(self) -> int:
        gifts = sum(gift.is_confirmed and not self._has_arrived(gift) for gift in self._gifts)
        return gifts + sum(map(self._is_missing, self._payments))

    def _is_under_way(self) -> bool:
        """Return whether further blocks can bring anyone coins."""
        world = self._world
        unconfirmed = (payment.signed.id for payment in self._payments if find_block(world, payment.signed.id) is None)
        sent = filter(None, map(world.transactions.get, unconfirmed))
        expects_gift = any(gift.tries < GIFT_TRIES and not self._has_arrived(gift) for gift in self._gifts)
        return expects_gift or any(is_alive(world, record) for record in sent)

    # Payments ---------------------------------------------------------------------------------------------------------

    def _send(self, payment: _Payment) -> bool:
        """Send a payment if it can be paid now, and return whether the network has it."""
        if self._world.transactions.get(payment.signed.id) is not None:
            return True
        node = find_informed(self._world, payment.command.node)
        is_ready = can_pay(self._world, node, payment.signed) and not self._awaits_call(payment)
        if is_ready:
            self._larger.submit(SubmitTransaction(node, payment.command.transaction))
        return is_ready

    def _awaits_call(self, payment: _Payment) -> bool:
        """Return whether the chain lacks an earlier call that a call may build on, such as one that brought tokens."""
        if payment.is_transfer:
            return False
        calls = (other for other in self._payments if other is not payment and not other.is_transfer)
        earlier = (call for call in calls if call.confirmed_us is not None and call.confirmed_us < payment.sent_us)
        return any(map(self._is_missing, earlier))

    # Gifts ------------------------------------------------------------------------------------------------------------

    def _request(self, gift: _Gift) -> None:
        gift.tries += 1
        gift.sent = None
        node = find_informed(self._world, gift.command.node)  # one that is behind would use a nonce twice
        with suppress(ChainroomError):  # the faucet may be busy
            outcome = self._larger.submit(RequestCoins(node, gift.command.address, gift.command.amount))
            if outcome.kind == "transaction":
                gift.sent = self._world.transactions.get(Hash(outcome.subject))

    def _repeat_gifts(self) -> None:
        world = self._world
        for gift in self._gifts:
            is_undone = gift.sent is not None and is_lost(world, gift.sent, world.now_us)
            is_due = gift.sent is None or (is_undone and is_agreed(world, get_settled(world, world.now_us)))
            if is_due and gift.tries < GIFT_TRIES:
                self._request(gift)
