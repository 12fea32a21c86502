"""What became of the user's payments in two runs that were given the same commands.

A payment that isn't final yet is followed in a copy of its run. Runs are deterministic, so that is what will happen
unless the user does something else.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Generator, Iterator
from typing import Final, Literal, NamedTuple

from app.run.switching import PATIENCE_BLOCKS, advance, get_patience_us
from app.run.transaction_view import State, TransactionView, TransactionViews
from app.run.transaction_words import describe_reason
from chain.ledger.actions import Action, Transfer
from chain.ledger.transaction import decode_transaction
from chain.node.transaction_records import TransactionRecord
from chain.simulation.commands import RequestCoins, SubmitTransaction
from chain.simulation.facts import is_ancestor, is_never_final
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NEVER, Address, Hash, NodeId, TimeUs

MAX_PAYMENTS: Final = 20
"""Only the latest ones are compared."""
PaymentKey = tuple[bytes, int, int]
"""What identifies a payment in both runs: sender and nonce, or for the faucet recipient and amount, and how many
such payments came before it. The hash would not, because the fees may differ."""
Stage = Literal["waiting", "in a block", "undone", "in a block again", "final", "dropped"]


class Turn(NamedTuple):
    """The beginning of a stage."""

    at_us: int
    stage: Stage


class PaymentCourse(NamedTuple):
    """What happened to a payment in one run."""

    id: Hash
    action: Action
    is_from_faucet: bool
    node: NodeId
    state: State
    """Where it ends, on the canonical chain."""
    reason: str
    """Why no block has it."""
    turns: tuple[Turn, ...]
    """It is in a block while the canonical chain or that of its own node has it, as either side of a cut does."""

    @property
    def sent_us(self) -> int:
        return self.turns[0].at_us

    @property
    def final_us(self) -> int:
        return self.turns[-1].at_us if self.turns[-1].stage == "final" else NEVER

    @property
    def is_undone(self) -> bool:
        return any(turn.stage == "undone" for turn in self.turns)


class RunCourse(NamedTuple):
    """A run and the user's payments in it."""

    now_us: TimeUs
    ahead: Simulation
    """A copy that has run on for as long as something happens to them."""
    payments: dict[PaymentKey, PaymentCourse]


def compare_runs(*runs: Simulation) -> Generator[None, None, list[RunCourse]]:
    """Return the courses of runs, each computed as far as the payments of the others, too."""
    courses = list[RunCourse]()
    for run in runs:
        courses.append((yield from follow_payments(run)))
    end_us = max((payment.turns[-1].at_us for course in courses for payment in course.payments.values()), default=0)
    for course in courses:
        limit_us = course.now_us + get_patience_us(course.ahead)
        yield from advance(course.ahead, max(course.ahead.now_us, min(end_us, limit_us)))
    return courses


def follow_payments(simulation: Simulation) -> Generator[None, None, RunCourse]:
    """Return the course of a run's payments. Pauses every few milliseconds."""
    ahead = simulation.copy()
    patience_us = get_patience_us(ahead)
    sent = dict(list(_iter_sent(ahead.world))[-2 * MAX_PAYMENTS :])  # the other run may have fewer
    records = {
        key: ahead.world.transactions.get(course.id) for key, course in sent.items() if course.state != "refused"
    }
    accepted = {key: record for key, record in records.items() if record is not None}
    while ahead.now_us < simulation.now_us + patience_us:
        views = TransactionViews(ahead.world, ahead.now_us)
        if not any(_is_open(views.get(record)) for record in accepted.values()):
            break
        yield from advance(ahead, ahead.now_us + patience_us // PATIENCE_BLOCKS)
        yield
    for key, record in accepted.items():
        view = TransactionViews(ahead.world, ahead.now_us).get(record)
        turns = yield from _list_turns(ahead.world, record, view.final_us or ahead.now_us)
        sent[key] = sent[key]._replace(state=view.state, reason=describe_reason(view.trouble, ahead.world), turns=turns)
    return RunCourse(simulation.now_us, ahead, sent)


def _is_open(view: TransactionView) -> bool:
    """Return whether more will happen to a payment."""
    return view.is_waiting or (view.standing == "confirmed" and not is_never_final(view.observer.world))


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
        is_accepted = event.kind == "transaction"
        course = PaymentCourse(
            id=Hash(event.subject),
            action=action,
            is_from_faucet=isinstance(command, RequestCoins),
            node=NodeId(command.node),
            state="pending" if is_accepted else "refused",
            reason=event.reason,
            turns=(Turn(event.time_us, "waiting" if is_accepted else "dropped"),),
        )
        yield (*name, seen[name]), course
        seen[name] += 1


def _list_turns(world: World, record: TransactionRecord, end_us: int) -> Generator[None, None, tuple[Turn, ...]]:
    """Sample a payment whenever a block appears or reaches its node, and search between samples that differ."""
    blocks = world.tree.records[_find_first_rival(world, record) : world.tree.count_published(TimeUs(end_us))]
    samples_us = {time_us for block in blocks for time_us in (block.published_us, block.get_known_us(record.origin))}
    turns = [Turn(record.submitted_us, "waiting")]
    seen: Stage = "waiting"
    before_us: int = record.submitted_us
    for sample_us in sorted(time_us for time_us in (*samples_us, end_us) if time_us <= end_us):
        while _find_stage(world, record, sample_us) != seen:
            before_us = _find_change(world, record, range(before_us, sample_us + 1), seen)
            seen = _find_stage(world, record, before_us)
            turns += _name_turns(turns, before_us, seen)
        before_us = max(before_us, sample_us)
        yield
    return tuple(turns)


def _find_first_rival(world: World, record: TransactionRecord) -> int:
    """Return the index from which blocks can matter to a payment. Those that undo it may be older than its own."""
    if not record.blocks:
        return len(world.tree.records)
    head = world.get_canonical()
    branch = world.tree.iter_branch(world.tree.records[min(record.blocks)])
    return next(block.index for block in branch if is_ancestor(world, block, head))


def _find_change(world: World, record: TransactionRecord, times_us: range, stage: Stage) -> int:
    """Return when a payment leaves a stage. At the last of these times, it has."""
    return times_us[bisect_left(times_us, True, key=lambda time_us: _find_stage(world, record, time_us) != stage)]


def _find_stage(world: World, record: TransactionRecord, at_us: int) -> Stage:
    """Return a payment's stage at a time, without regard to what came before."""
    view = TransactionViews(world, TimeUs(at_us)).get(record)
    if view.standing == "final":
        return "final"
    own = TransactionViews(world, TimeUs(at_us), record.origin).get(record)
    if own.block is not None or (view.block is not None and not own.is_undone):
        return "in a block"
    return "dropped" if view.is_void else "waiting"


def _name_turns(earlier: list[Turn], at_us: int, stage: Stage) -> list[Turn]:
    """Return the turns with which a payment enters a stage, given its earlier ones."""
    was_in_block = earlier[-1].stage in ("in a block", "in a block again", "final")
    if was_in_block and stage == "waiting":
        return [Turn(at_us, "undone")]
    if was_in_block and stage == "dropped":
        return [Turn(at_us, "undone"), Turn(at_us, "dropped")]
    if stage == "in a block" and any(turn.stage == "undone" for turn in earlier):
        return [Turn(at_us, "in a block again")]
    return [Turn(at_us, stage)]
