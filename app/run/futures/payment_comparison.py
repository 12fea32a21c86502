"""What became of the user's payments in two runs that were given the same commands, and what each has cost.

The payments are followed in copies of the runs. Runs are deterministic, so that is what will happen unless the user
does something else.
"""

from bisect import bisect_left
from collections import Counter
from collections.abc import Generator, Iterator
from itertools import count
from typing import Final, Literal, NamedTuple

from app.base.formatting import format_span
from app.run.blocks.heads import get_node_head
from app.run.faults.sides import list_sides
from app.run.faults.verdict_words import name_failure
from app.run.futures.branches import count_stale
from app.run.futures.switching import PATIENCE_BLOCKS, advance, get_patience_us
from app.run.payments.transaction_view import Move, State, TransactionView, TransactionViews
from app.run.payments.transaction_words import describe_reason
from chain.encoding import encode
from chain.ledger.actions import Action, Transfer
from chain.ledger.transaction import decode_transaction
from chain.node.transaction_records import TransactionRecord
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.facts import is_included, is_never_final
from chain.simulation.fault_kinds import HEAD_START_US
from chain.simulation.joining import Joining
from chain.simulation.planned_payment import Pay, read_planned
from chain.simulation.report import compute_reorgs, compute_transactions, compute_verdict
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import HOUR, NEVER, Address, Hash, NodeId, TimeUs, parse_span

MAX_PAYMENTS: Final = 20
"""Only the latest ones are compared."""
SETTLING_STEPS: Final = 12
"""Steps of about a block interval in which the nodes agree on one chain again after a fault."""
HORIZON_US: Final = HOUR
"""A fault that ends later than this from now is treated as lasting, unless blocks are so slow that an hour is short."""
REPAIRS: Final = (c.Heal, c.StartNode, c.ReconnectNode, c.OpenLink, c.SetLag, c.SetLinkLag, c.TurnByzantine)
"""The commands with which a scenario can end a fault."""
PaymentKey = tuple[bytes, int, int]
"""What identifies a payment in both runs: sender with action and nonce, or for the faucet recipient and amount, and
how many such payments came before it. The hash would not, because the fees may differ."""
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
    """As its own node lives them."""
    is_one_sided: bool = False
    """Whether the network is still split in the end, and running nodes lack it."""
    lacks_coins: bool = False
    """Whether it was refused because of its sender's balance."""
    planned_payer: Address | None = None
    """The simulated person who makes it, if the scenario has planned it."""

    @property
    def sent_us(self) -> int:
        return self.turns[0].at_us

    @property
    def final_us(self) -> int:
        return self.turns[-1].at_us if self.turns[-1].stage == "final" else NEVER

    @property
    def is_undone(self) -> bool:
        return any(turn.stage == "undone" for turn in self.turns)


class Cost(NamedTuple):
    """What a setup has cost the whole network."""

    at_us: int = 0
    """The same for all compared runs: the present of the one that is furthest."""
    stale_blocks: int = 0
    reorgs: int = 0
    waiting_payments: int = 0
    failure: str = ""
    """Such as ``halted``."""


class RunCourse(NamedTuple):
    """A run and the user's payments in it."""

    now_us: TimeUs
    ahead: Simulation
    """A copy that has run on to the end of the forecast, which is the same for all compared runs."""
    payments: dict[PaymentKey, PaymentCourse]
    cost: Cost = Cost()

    @property
    def is_cut_short(self) -> bool:
        """Whether a fault is due to end after the forecast."""
        return any(time_us > self.ahead.now_us for time_us in _list_changes(self.ahead))


def compare_runs(*runs: Simulation, selected: Hash | None = None) -> Generator[str | None, None, list[RunCourse]]:
    """Return the courses of runs, all read at the same moment. Pauses often, at times with its progress.

    They have the latest payments, and the ``selected`` one of the first run.
    """
    courses = list[RunCourse]()
    kept = set[PaymentKey]()
    latest_us = max(run.now_us for run in runs)
    for run in runs:
        ahead = run.copy()
        ahead.feed([])  # the rest of a recording would reach only one of the runs
        sent = list(_iter_sent(ahead.world))
        kept.update(key for key, payment in sent if payment.id == selected)
        latest = dict(sent[-2 * MAX_PAYMENTS :])  # the other run may have fewer
        payments = {key: payment for key, payment in sent if key in latest or key in kept}
        for _ in advance(ahead, latest_us):
            yield f"Catching up … {format_span(latest_us - ahead.now_us)} to go"
        courses.append(RunCourse(run.now_us, ahead, payments, _measure_cost(ahead.world)))
        yield None
    yield from _run_ahead(courses)
    for course in courses:
        world = course.ahead.world
        for key, record in _get_accepted(course).items():
            view = TransactionViews(world, world.now_us).get(record)
            turns = yield from _list_turns(world, record, view.at_node.moves)
            course.payments[key] = course.payments[key]._replace(
                state=view.state,
                reason=describe_reason(view.at_node.trouble, world),
                turns=turns,
                is_one_sided=_is_one_sided(world, record),
            )
    return courses


def _measure_cost(world: World) -> Cost:
    waiting = compute_transactions(world, Joining(world).get_head())["pending"]
    failure = name_failure(compute_verdict(world))
    return Cost(world.now_us, count_stale(world), compute_reorgs(world)["count"], waiting, failure)


def _run_ahead(courses: list[RunCourse]) -> Iterator[str | None]:
    """Run the copies side by side: past every fault that ends within the horizon, and then while a payment is open."""
    patience_us = max(get_patience_us(course.ahead) for course in courses)
    step_us = patience_us // PATIENCE_BLOCKS
    start_us = max(course.now_us for course in courses)
    horizon_us = start_us + max(HORIZON_US, patience_us)
    for at_us in count(start_us, step_us):
        views = list[TransactionView]()
        for course in courses:
            yield from advance(course.ahead, at_us)
            views += map(TransactionViews(course.ahead.world, TimeUs(at_us)).get, _get_accepted(course).values())
        changes_us = (time_us for course in courses for time_us in _list_changes(course.ahead))
        calm_us = max((time_us for time_us in changes_us if time_us <= horizon_us), default=0)
        if not views or at_us >= max(start_us, calm_us) + patience_us:
            return
        if at_us >= calm_us + SETTLING_STEPS * step_us and not any(_is_open(view.at_node) for view in views):
            return
        yield f"Following the payments … {format_span(at_us + step_us - start_us)} ahead"


def _list_changes(simulation: Simulation) -> list[int]:
    """Return when the last command is given and when faults end, as far as the run knows."""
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
    return times_us


def _get_accepted(course: RunCourse) -> dict[PaymentKey, TransactionRecord]:
    transactions = course.ahead.world.transactions
    sent = {key: transactions.get(payment.id) for key, payment in course.payments.items() if payment.state != "refused"}
    return {key: record for key, record in sent.items() if record is not None}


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
        planned_payer = None
        if isinstance(command, c.RequestCoins):
            action = Transfer(Address(command.address), command.amount)
            name = command.address, command.amount
        elif isinstance(command, c.SubmitTransaction):
            signed = decode_transaction(command.transaction)
            action = signed.transaction.action
            name = signed.sender + encode(action), signed.transaction.nonce
        elif isinstance(command, Pay):
            action = read_planned(world, command)
            name = encode(action), command.payer
            planned_payer = get_people(world)[command.payer].address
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
            lacks_coins=event.rule == "ledger/balance",
            planned_payer=planned_payer,
        )
        yield (*name, seen[name]), course
        seen[name] += 1


def _list_turns(world: World, record: TransactionRecord, moves: list[Move]) -> Generator[None, None, tuple[Turn, ...]]:
    """Sample a payment on both sides of each move at its node, and search between samples that differ."""
    samples_us = {world.now_us, *(time_us for move in moves for time_us in (move.time_us - 1, move.time_us))}
    turns = [Turn(record.submitted_us, "waiting")]
    seen: Stage = "waiting"
    before_us: int = record.submitted_us
    for sample_us in sorted(time_us for time_us in samples_us if time_us >= record.submitted_us):
        while _find_stage(world, record, sample_us) != seen:
            before_us = _find_change(world, record, range(before_us, sample_us + 1), seen)
            seen = _find_stage(world, record, before_us)
            turns += _name_turns(turns, before_us, seen)
        before_us = max(before_us, sample_us)
        yield
    return tuple(turns)


def _find_change(world: World, record: TransactionRecord, times_us: range, stage: Stage) -> int:
    """Return when a payment leaves a stage. At the last of these times, it has."""
    return times_us[bisect_left(times_us, True, key=lambda time_us: _find_stage(world, record, time_us) != stage)]


def _find_stage(world: World, record: TransactionRecord, at_us: int) -> Stage:
    """Return a payment's stage at its node at a time, without regard to what came before."""
    view = TransactionViews(world, TimeUs(at_us), record.origin).get(record)
    if view.standing == "final":
        return "final"
    if view.block is not None:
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
