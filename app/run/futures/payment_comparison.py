"""What became of the user's payments in two runs that were given the same commands.

The payments are followed in copies of the runs. Runs are deterministic, so that is what will happen unless the user
does something else.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Generator, Iterator
from itertools import count
from typing import Final, Literal, NamedTuple

from app.run.blocks.heads import get_canonical, get_node_head
from app.run.faults.sides import list_sides
from app.run.futures.switching import PATIENCE_BLOCKS, advance, get_patience_us
from app.run.payments.transaction_view import State, TransactionView, TransactionViews
from app.run.payments.transaction_words import describe_reason
from chain.ledger.actions import Action, Transfer
from chain.ledger.transaction import decode_transaction
from chain.node.transaction_records import TransactionRecord
from chain.simulation import commands as c
from chain.simulation.facts import is_ancestor, is_included, is_never_final
from chain.simulation.fault_kinds import HEAD_START_US
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NEVER, Address, Hash, NodeId, TimeUs, parse_span

MAX_PAYMENTS: Final = 20
"""Only the latest ones are compared."""
SETTLING_STEPS: Final = 12
"""Steps of about a block interval in which the nodes agree on one chain again after a fault."""
REPAIRS: Final = (c.Heal, c.StartNode, c.ReconnectNode, c.OpenLink, c.SetLag, c.SetLinkLag, c.TurnByzantine)
"""The commands with which a scenario can end a fault."""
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
    is_one_sided: bool = False
    """Whether the network is still split in the end, and running nodes lack it."""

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
    """A copy that has run on to the end of the forecast, which is the same for all compared runs."""
    payments: dict[PaymentKey, PaymentCourse]


def compare_runs(*runs: Simulation) -> Generator[None, None, list[RunCourse]]:
    """Return the courses of runs, all read at the same moment. Pauses every few milliseconds."""
    courses = list[RunCourse]()
    for run in runs:
        ahead = run.copy()
        ahead.feed([])  # the rest of a recording would reach only one of the runs
        latest = list(_iter_sent(ahead.world))[-2 * MAX_PAYMENTS :]  # the other run may have fewer
        courses.append(RunCourse(run.now_us, ahead, dict(latest)))
        yield
    yield from _run_ahead(courses)
    for course in courses:
        world = course.ahead.world
        for key, record in _get_accepted(course).items():
            view = TransactionViews(world, world.now_us).get(record)
            turns = yield from _list_turns(world, record, _find_settled_us(view))
            course.payments[key] = course.payments[key]._replace(
                state=view.state,
                reason=describe_reason(view.trouble, world),
                turns=turns,
                is_one_sided=_is_one_sided(world, record),
            )
    return courses


def follow_payments(simulation: Simulation) -> Generator[None, None, RunCourse]:
    """Return the course of one run's payments."""
    return (yield from compare_runs(simulation))[0]


def _run_ahead(courses: list[RunCourse]) -> Iterator[None]:
    """Run the copies side by side: past every fault that is known to end, and then while a payment is open."""
    patience_us = max(get_patience_us(course.ahead) for course in courses)
    step_us = patience_us // PATIENCE_BLOCKS
    start_us = max(course.now_us for course in courses)
    for at_us in count(start_us, step_us):
        views = list[TransactionView]()
        for course in courses:
            yield from advance(course.ahead, at_us)
            views += map(TransactionViews(course.ahead.world, TimeUs(at_us)).get, _get_accepted(course).values())
        calm_us = max(_find_last_change_us(course.ahead) for course in courses)
        if not views or at_us >= max(start_us, calm_us) + patience_us:
            return
        if at_us >= calm_us + SETTLING_STEPS * step_us and not any(map(_is_open, views)):
            return
        yield


def _find_last_change_us(simulation: Simulation) -> int:
    """Return the last time at which a command is given or a fault ends, as far as the run knows."""
    world = simulation.world
    times_us: list[int] = [entry.time_us for entry in simulation.log[-1:]]
    times_us += [time_us for time_us, command in world.setup.events if isinstance(command, REPAIRS)]
    times_us += [hold.release_us for hold in world.network.holds]
    for fault in world.faults:
        if fault.until_us < NEVER:
            times_us.append(fault.until_us)
        elif isinstance(fault.command, c.LongRange):
            times_us.append(fault.since_us + parse_span(fault.command.after) + HEAD_START_US)
        elif isinstance(fault.command, c.PassingFault) and fault.command.duration:
            times_us.append(fault.since_us + parse_span(fault.command.duration))
    return max(times_us, default=0)


def _get_accepted(course: RunCourse) -> dict[PaymentKey, TransactionRecord]:
    transactions = course.ahead.world.transactions
    sent = {key: transactions.get(payment.id) for key, payment in course.payments.items() if payment.state != "refused"}
    return {key: record for key, record in sent.items() if record is not None}


def _find_settled_us(view: TransactionView) -> int:
    """Return a time after which nothing happens to a payment. Being final isn't enough while a rival branch grows."""
    world = view.observer.world
    if view.block is None or view.final_us is None:
        return world.now_us
    later = world.tree.records[world.tree.count_published(TimeUs(view.final_us)) :]
    return view.final_us if all(is_ancestor(world, view.block, block) for block in later) else world.now_us


def _is_one_sided(world: World, record: TransactionRecord) -> bool:
    running = filter(world.network.links.is_online_now, range(world.node_count))
    heads = (get_node_head(world, node, world.now_us) for node in running)
    return len(list_sides(world, world.now_us)) > 1 and not all(is_included(world, record, head) for head in heads)


def _is_open(view: TransactionView) -> bool:
    """Return whether more will happen to a payment."""
    return view.is_waiting or (view.standing == "confirmed" and not is_never_final(view.observer.world))


def _iter_sent(world: World) -> Iterator[tuple[PaymentKey, PaymentCourse]]:
    """Yield the payments that commands have sent, as they were when their node had checked them."""
    seen = Counter[tuple[bytes, int]]()
    for index, command in world.history.commands.items():
        action: Action
        if isinstance(command, c.RequestCoins):
            action = Transfer(Address(command.address), command.amount)
            name = command.address, command.amount
        elif isinstance(command, c.SubmitTransaction):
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
            is_from_faucet=isinstance(command, c.RequestCoins),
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
    head = get_canonical(world, world.now_us)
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
